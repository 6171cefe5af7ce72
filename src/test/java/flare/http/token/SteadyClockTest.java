package flare.http.token;

import static org.assertj.core.api.Assertions.assertThat;

import flare.testing.SetClock;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class SteadyClockTest {

    private final SetClock wall = new SetClock();
    private long nanos = -7;

    @Test
    void startsAtTheWallClockAndIgnoresItsJumps() {
        wall.set(Instant.parse("2026-01-02T03:04:05Z"));
        SteadyClock clock = new SteadyClock(wall, () -> nanos);
        assertThat(clock.instant()).isEqualTo(wall.instant());
        wall.move(Duration.ofDays(1));
        nanos += TimeUnit.SECONDS.toNanos(3);
        assertThat(clock.instant()).isEqualTo(Instant.parse("2026-01-02T03:04:08Z"));
        wall.set(Instant.EPOCH);
        nanos += TimeUnit.MILLISECONDS.toNanos(2);
        assertThat(clock.millis())
                .isEqualTo(Instant.parse("2026-01-02T03:04:08.002Z").toEpochMilli());
    }
}
