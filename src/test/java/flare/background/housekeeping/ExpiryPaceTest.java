package flare.background.housekeeping;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class ExpiryPaceTest {

    private Duration now = Duration.ZERO;
    private final ExpiryPace pace = new ExpiryPace(2000, () -> now.toNanos());

    @Test
    void theTimeOfTheWorkDoesNotLowerTheRate() {
        for (int step = 0; step < 100; step++) {
            now = now.plusMillis(step % 2 == 0 ? 150 : 10);
            now = now.plus(pace.pauseAfter(200));
        }
        assertThat(now).isEqualTo(Duration.ofSeconds(10));
    }

    @Test
    void anIdlePeriodAllowsOnlyAShortBurst() {
        now = now.plusDays(1);
        assertThat(pace.pauseAfter(2000)).isEqualTo(Duration.ofMillis(750));
    }
}
