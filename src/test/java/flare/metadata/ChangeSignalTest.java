package flare.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class ChangeSignalTest {

    private final AtomicLong nowNanos = new AtomicLong();
    private final ChangeSignal signal = new ChangeSignal(nowNanos::get);
    private final AtomicInteger wakeUps = new AtomicInteger();
    private final Runnable wake = wakeUps::incrementAndGet;

    @Test
    void wakesASleepingTaskOnce() {
        nowNanos.addAndGet(ChangeSignal.SETTLE_TIME.toNanos());
        assertThat(signal.trySleep(wake, Duration.ZERO)).isTrue();
        assertThat(signal.trySleep(wake, Duration.ZERO)).isTrue();

        signal.raise();
        signal.raise();

        assertThat(wakeUps).hasValue(1);
        assertThat(signal.trySleep(wake, Duration.ZERO)).isFalse();
    }

    @Test
    void keepsATaskAwakeIfAChangeHappenedDuringItsLongPoll() {
        signal.raise();
        nowNanos.addAndGet(Duration.ofMinutes(1).toNanos());

        assertThat(signal.trySleep(wake, Duration.ofSeconds(61))).isFalse();
        assertThat(signal.trySleep(wake, Duration.ofSeconds(1))).isTrue();
    }

    @Test
    void doesNotWakeACanceledTask() {
        nowNanos.addAndGet(ChangeSignal.SETTLE_TIME.toNanos());
        assertThat(signal.trySleep(wake, Duration.ZERO)).isTrue();

        signal.cancel(wake);
        signal.raise();

        assertThat(wakeUps).hasValue(0);
    }
}
