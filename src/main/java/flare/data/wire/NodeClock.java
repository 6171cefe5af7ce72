package flare.data.wire;

import java.time.Clock;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The offset between a remote node's monotonic clock and the local one, measured with each {@code /health} response.
 * Changes to wall clocks do not affect the offset, so it stays valid until the node restarts.
 *
 * <p>Token expiry is not based on the wall clock, because a token issued while that clock is a day ahead could be
 * replayed for a day.
 */
final class NodeClock {

    private final Clock clock;
    private volatile @Nullable Long offsetMillis;

    NodeClock(Clock clock) {
        this.clock = clock;
    }

    /** A measurement in progress. The node is assumed to read its clock halfway through the round trip. */
    final class Reading {

        private final long sentMillis = clock.millis();

        /** Stores the measured offset for later calls and returns it. */
        long end(long nodeMillis) {
            long offset = nodeMillis - (sentMillis + clock.millis()) / 2;
            offsetMillis = offset;
            return offset;
        }
    }

    Reading begin() {
        return new Reading();
    }

    /** Returns the cached offset, or calls {@code measure} and returns its result if no offset is cached. */
    CompletionStage<Long> offsetMillis(Supplier<CompletionStage<Long>> measure) {
        Long known = offsetMillis;
        return known == null ? measure.get() : CompletableFuture.completedFuture(known);
    }

    /** Invalidates the offset after the node has restarted, so that the next call measures it again. */
    void invalidate() {
        offsetMillis = null;
    }
}
