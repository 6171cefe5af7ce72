package flare.metadata.group;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class JoinBackoffTest {

    private long seconds;
    private final JoinBackoff backoff = new JoinBackoff(Duration.ofMinutes(1), () -> TimeUnit.SECONDS.toNanos(seconds));

    @Test
    void delaysOnlyAfterLongAttempts() {
        assertThat(Stream.of(0, 29, 29, 58, 1, 60, 60, 60, 60, 60, 60, 60).map(this::delayAfterAttemptOf))
                .containsExactly(0L, 0L, 0L, 10L, 0L, 20L, 40L, 80L, 160L, 320L, 640L, 640L);
    }

    private long delayAfterAttemptOf(int length) {
        seconds += length;
        long ended = seconds;
        while (!backoff.tryStart()) {
            seconds++;
        }
        return seconds - ended;
    }
}
