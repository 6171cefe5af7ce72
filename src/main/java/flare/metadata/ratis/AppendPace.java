package flare.metadata.ratis;

import java.time.Duration;
import java.util.function.LongSupplier;

/** Measures how long one follower takes to append entries, and decides how long they wait if it is a spare peer. */
final class AppendPace {

    static final Duration MAX_DELAY = Duration.ofMillis(200);
    static final int MAX_BACKLOG = 64;
    /** The commit timeout, as a multiple of the average append time. After it, a spare peer gets its entries at once. */
    static final int TIMEOUT_FACTOR = 2;

    private static final long MIN_TIMEOUT_NANOS = Duration.ofMillis(5).toNanos();
    private static final int AVERAGED_APPENDS = 8;
    private static final long NONE = Long.MAX_VALUE;

    private final LongSupplier nanoTime;
    private long averageNanos;
    private long sentNanos;
    private long timedIndex = NONE;
    private long timedSinceNanos;
    private long watchedIndex = -1;
    private long watchedUntilNanos;
    private long seenIndex = -1;
    private long quietAtNanos;

    AppendPace(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        sentNanos = nanoTime.getAsLong() - MAX_DELAY.toNanos();
    }

    /** @param lastIndex the end of the leader's log, so that a follower that is catching up counts as slow */
    synchronized void sent(long lastIndex) {
        sentNanos = nanoTime.getAsLong();
        if (timedIndex == NONE) {
            timedIndex = lastIndex;
            timedSinceNanos = sentNanos;
        }
    }

    synchronized void acknowledged(long matchIndex) {
        if (matchIndex >= timedIndex) {
            long nanos = Math.min(nanoTime.getAsLong() - timedSinceNanos, MAX_DELAY.toNanos());
            averageNanos += (nanos - averageNanos) / AVERAGED_APPENDS;
            timedIndex = NONE;
        }
    }

    /** Returns the usual time of an append, or the time of the pending one if that is longer. */
    synchronized long appendNanos() {
        return timedIndex == NONE ? averageNanos : Math.max(averageNanos, nanoTime.getAsLong() - timedSinceNanos);
    }

    /** Returns the time until the entries from {@code nextIndex} on must be checked again, or 0 if they are due. */
    synchronized long delayNanos(long nextIndex, long lastIndex, long committedIndex) {
        long now = nanoTime.getAsLong();
        long timeout = Math.max(MIN_TIMEOUT_NANOS, TIMEOUT_FACTOR * averageNanos);
        if (lastIndex > seenIndex) {
            seenIndex = lastIndex;
            // A leadership transfer and a shutdown stop the writes, and then need all peers to be up to date.
            quietAtNanos = now + 2 * timeout;
        }
        if (committedIndex >= watchedIndex) {
            watchedIndex = lastIndex;
            watchedUntilNanos = now + timeout;
        }
        long due = Math.min(sentNanos + MAX_DELAY.toNanos() - now, quietAtNanos - now);
        return lastIndex - nextIndex >= MAX_BACKLOG ? 0 : Math.max(0, Math.min(due, watchedUntilNanos - now));
    }
}
