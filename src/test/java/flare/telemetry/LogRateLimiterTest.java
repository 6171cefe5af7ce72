package flare.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.spi.FilterReply;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class LogRateLimiterTest {

    private static final Duration PERIOD = Duration.ofMinutes(1);
    private static final Instant NOW = Instant.parse("2026-01-02T03:04:05Z");

    private final LogRateLimiter repetitions = new LogRateLimiter(PERIOD);

    private boolean passes(String logger, String message, Instant when) {
        LoggingEvent event = new LoggingEvent();
        event.setLoggerName(logger);
        event.setLevel(Level.WARN);
        event.setMessage(message);
        event.setInstant(when);
        return repetitions.decide(event) != FilterReply.DENY;
    }

    @Test
    void logsRepeatedLibraryMessageOncePerPeriod() {
        assertThat(passes("org.library", "peer 1 is away", NOW)).isTrue();
        assertThat(passes("org.library", "peer 2 is away", NOW.plusSeconds(1))).isFalse();
        assertThat(passes("org.library", "disk 1 is full", NOW.plusSeconds(1))).isTrue();
        assertThat(passes("org.library", "peer 1 is away", NOW.plus(PERIOD))).isTrue();
        assertThat(passes("flare.data", "peer 1 is away", NOW)).isTrue();
        assertThat(passes("flare.data", "peer 1 is away", NOW)).isTrue();
    }

    @Test
    void logsOwnRepeatingMessageOncePerPeriod() {
        for (int i = 0; i < 2; i++) {
            LoggingEvent event = new LoggingEvent();
            event.setLoggerName("flare.repair");
            event.setLevel(Level.WARN);
            event.setMessage("no leader is known");
            event.setInstant(NOW.plusSeconds(i));
            event.addMarker(LogMarkers.REPEATING);
            assertThat(repetitions.decide(event)).isEqualTo(i == 0 ? FilterReply.NEUTRAL : FilterReply.DENY);
        }
    }

    @Test
    void clockSetBackDoesNotSuppressMessages() {
        assertThat(passes("org.library", "peer 1 is away", NOW)).isTrue();
        Instant setBack = NOW.minus(Duration.ofDays(1));
        assertThat(passes("org.library", "peer 1 is away", setBack)).isTrue();
        assertThat(passes("org.library", "peer 1 is away", setBack.plusSeconds(1)))
                .isFalse();
    }
}
