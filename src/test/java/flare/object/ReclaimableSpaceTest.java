package flare.object;

import static org.assertj.core.api.Assertions.assertThat;

import flare.model.Fault;
import flare.model.FlareException;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ReclaimableSpaceTest {

    private long nowNanos;
    private long deletedBytes;
    private final ReclaimableSpace space =
            new ReclaimableSpace(() -> CompletableFuture.completedStage(deletedBytes), () -> nowNanos);

    @Test
    void disksWithoutEnoughDeletedDataAreFull() {
        assertThat(reject(0)).isEqualTo(Fault.INSUFFICIENT_STORAGE);
        deletedBytes = 99;
        assertThat(reject(100)).isEqualTo(Fault.INSUFFICIENT_STORAGE);
    }

    @Test
    void clientsRetryWhileDeletedDataIsBeingFreed() {
        for (deletedBytes = 500; deletedBytes > 100; deletedBytes -= 50) {
            assertThat(reject(100)).isEqualTo(Fault.SLOW_DOWN);
            nowNanos += ReclaimableSpace.FREED_WITHIN.toNanos() / 2;
        }
        assertThat(reject(100)).isEqualTo(Fault.SLOW_DOWN);
        deletedBytes = 0;
        assertThat(reject(100)).as("until probes report the space").isEqualTo(Fault.SLOW_DOWN);
    }

    @Test
    void deletedDataThatStaysDoesNotHideFullDisks() {
        deletedBytes = 500;
        assertThat(reject(100)).isEqualTo(Fault.SLOW_DOWN);
        nowNanos += ReclaimableSpace.FREED_WITHIN.toNanos();
        assertThat(reject(100)).isEqualTo(Fault.INSUFFICIENT_STORAGE);
    }

    @Test
    void otherErrorsAreUnchanged() {
        deletedBytes = 500;
        FlareException error = new FlareException(Fault.NO_SUCH_KEY, "missing");

        assertThat(space.classify(error, 0).toCompletableFuture().join()).isSameAs(error);
    }

    private Fault reject(long bytes) {
        return space.classify(new FlareException(Fault.INSUFFICIENT_STORAGE, "full"), bytes)
                .toCompletableFuture()
                .join()
                .fault();
    }
}
