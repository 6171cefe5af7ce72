package flare.sync.backup;

import static org.assertj.core.api.Assertions.assertThat;

import flare.metadata.Session;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class ReclaimHoldTest {

    private final AtomicLong nanos = new AtomicLong();
    private final AtomicBoolean nearlyFull = new AtomicBoolean();
    private final AtomicInteger openPins = new AtomicInteger();
    private final ReclaimHold hold = new ReclaimHold(this::pin, nearlyFull::get, nanos::get);

    @Test
    void endsAfterAnHour() {
        hold.begin();

        assertThat(pinsAfter(Duration.ofMinutes(59))).isOne();
        assertThat(pinsAfter(Duration.ofMinutes(2))).isZero();
    }

    @Test
    void endsSoonIfADiskIsNearlyFull() {
        hold.begin();
        nearlyFull.set(true);
        assertThat(pinsAfter(Duration.ofMinutes(5))).isOne();
        hold.beginSending();

        assertThat(pinsAfter(Duration.ofSeconds(10))).isOne();
        assertThat(pinsAfter(Duration.ofSeconds(30))).isZero();
    }

    @Test
    void aRunThatWasGivenUpCannotHoldAgain() {
        hold.begin();
        hold.close();
        hold.begin();

        assertThat(openPins).hasValue(0);
    }

    private int pinsAfter(Duration time) {
        nanos.addAndGet(time.toNanos());
        hold.endIfTooLong();
        return openPins.get();
    }

    private Session.Pin pin() {
        openPins.incrementAndGet();
        return new Session.Pin() {
            @Override
            public long session() {
                return 1;
            }

            @Override
            public void close() {
                openPins.decrementAndGet();
            }
        };
    }
}
