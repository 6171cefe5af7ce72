package flare.metadata.ratis;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Generates unique Raft call ids for this process. Each id is the current monotonic time in microseconds, so that
 * {@link LateCalls} can estimate the age of a call.
 */
public final class CallIds {

    /** Offset that distinguishes these ids from those of release 0.1.0, whose call ids start at 0. */
    static final long FIRST = 1L << 52;

    private final LongSupplier nanoTime;
    private final long startNanos;
    private final AtomicLong last = new AtomicLong(FIRST);

    public CallIds(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.startNanos = nanoTime.getAsLong();
    }

    public long next() {
        long now = FIRST + TimeUnit.NANOSECONDS.toMicros(nanoTime.getAsLong() - startNanos);
        return last.updateAndGet(previous -> Math.max(previous + 1, now));
    }
}
