package flare.background.housekeeping;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Limits the rate of expiries. The time spent on the work counts toward each pause. Not thread-safe. */
final class ExpiryPace {

    /** The most unused time that is carried over, which limits the burst after an idle period. */
    private static final long MAX_CREDIT_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private final int perSecond;
    private final LongSupplier nanoTime;
    private long dueNanos;

    ExpiryPace(int perSecond, LongSupplier nanoTime) {
        this.perSecond = perSecond;
        this.nanoTime = nanoTime;
        this.dueNanos = nanoTime.getAsLong();
    }

    /** Records removed items, and returns the pause that keeps the rate within the limit. */
    Duration pauseAfter(long removed) {
        long now = nanoTime.getAsLong();
        dueNanos = now + Math.max(dueNanos - now, -MAX_CREDIT_NANOS) + TimeUnit.SECONDS.toNanos(removed) / perSecond;
        return Duration.ofNanos(Math.max(0, dueNanos - now));
    }
}
