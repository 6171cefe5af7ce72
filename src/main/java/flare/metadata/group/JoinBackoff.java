package flare.metadata.group;

import java.time.Duration;
import java.util.OptionalLong;
import java.util.function.LongSupplier;

/**
 * Delays the next attempt after a long join has failed. Otherwise a peer that can never catch up would leave no time for
 * other membership changes. Not thread-safe.
 */
final class JoinBackoff {

    /** The first delay is a sixth of the stall limit, and the longest is about ten times that limit. */
    private static final int FIRST_DELAY_DIVISOR = 6;

    private static final int MAX_DOUBLINGS = 6;

    private final long stallLimitNanos;
    private final LongSupplier nanoTime;
    private OptionalLong startedNanos = OptionalLong.empty();
    private long retryNanos;
    private int failures;

    JoinBackoff(Duration stallLimit, LongSupplier nanoTime) {
        this.stallLimitNanos = stallLimit.toNanos();
        this.nanoTime = nanoTime;
        this.retryNanos = nanoTime.getAsLong();
    }

    /** Ends the previous attempt, and returns true if the next one starts now. */
    boolean tryStart() {
        long now = nanoTime.getAsLong();
        // Ratis may give up on a silent peer a little before the limit.
        if (now - startedNanos.orElse(now) >= stallLimitNanos / 2) {
            retryNanos = now + ((stallLimitNanos / FIRST_DELAY_DIVISOR) << Math.min(failures++, MAX_DOUBLINGS));
        }
        startedNanos = now - retryNanos >= 0 ? OptionalLong.of(now) : OptionalLong.empty();
        return startedNanos.isPresent();
    }
}
