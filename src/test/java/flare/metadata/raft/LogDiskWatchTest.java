package flare.metadata.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LogDiskWatchTest {

    private boolean leads = true;
    private long appended = 5;
    private long flushed = 5;
    private long seconds;
    private int givenUp;

    private final LogDiskWatch watch = new LogDiskWatch(
            new LogDiskWatch.Log() {
                @Override
                public boolean leads() {
                    return leads;
                }

                @Override
                public long appended() {
                    return appended;
                }

                @Override
                public long flushed() {
                    return flushed;
                }
            },
            () -> givenUp++,
            () -> TimeUnit.SECONDS.toNanos(seconds));

    private int lookFor(int more) {
        int before = givenUp;
        for (int i = 0; i < more; i++) {
            seconds++;
            watch.check();
        }
        return givenUp - before;
    }

    @Test
    void aLeaderWithAHungDiskKeepsTryingToTransferLeadership() {
        assertThat(lookFor(60)).as("nothing to write").isZero();
        appended = 9;
        assertThat(lookFor(7)).isZero();
        assertThat(lookFor(1)).isEqualTo(1);
        assertThat(lookFor(8)).isEqualTo(1);
        flushed = 9;
        assertThat(lookFor(60)).isZero();
    }

    @Test
    void ignoresASlowDiskAndAFollowersDisk() {
        appended = 1000;
        for (int i = 0; i < 20; i++) {
            flushed++;
            assertThat(lookFor(7)).isZero();
        }
        leads = false;
        assertThat(lookFor(60)).isZero();
    }
}
