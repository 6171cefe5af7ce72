package flare.object.read;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.Cancellable;
import org.jspecify.annotations.Nullable;

/**
 * Opens one copy of a chunk. It tries the copies in order, and sends a hedged request to the next copy if one is slow.
 * The first copy to open is used, and any other is released. A reconstruction that is still running is canceled.
 */
final class HedgedOpening {

    private final ChunkRangeRead read;
    private final long offset;
    private final CompletableFuture<OpenRange> result = new CompletableFuture<>();
    private int running;
    /** True once a copy has opened. This is set shortly before the result completes. */
    private volatile boolean opened;

    private volatile @Nullable Reconstruction reconstruction;
    private Cancellable timer = Cancellable.alreadyCancelled();

    private HedgedOpening(ChunkRangeRead read, long offset) {
        this.read = read;
        this.offset = offset;
    }

    static CompletionStage<OpenRange> of(ChunkRangeRead read, long offset) {
        HedgedOpening opening = new HedgedOpening(read, offset);
        opening.tryNext();
        return opening.result;
    }

    /**
     * Tries the next copy. The attempt is counted as running before a copy is chosen. Otherwise, another attempt that
     * fails at the same time could wrongly report that all copies have failed.
     */
    private void tryNext() {
        synchronized (this) {
            running++;
        }
        Optional<Origin> origin = read.takeNext();
        if (origin.isPresent()) {
            open(origin.get());
        } else if (endAttempt()) {
            result.completeExceptionally(read.noCopyError());
        }
    }

    private synchronized boolean endAttempt() {
        running--;
        return running == 0;
    }

    private void open(Origin origin) {
        long startNanos = read.hedging().nanos();
        CompletionStage<OpenRange> opening =
                origin instanceof Origin.Copy copy ? read.openCopy(copy, offset) : reconstruct(origin);
        if (origin instanceof Origin.Copy) {
            scheduleHedge(origin, opening.toCompletableFuture());
        } else {
            // A prefetched reconstruction cannot be overdue before it has started.
            read.whenReached(() -> scheduleHedge(origin, opening.toCompletableFuture()));
        }
        opening.whenComplete((copy, failure) -> {
            read.recordLatency(origin, read.hedging().nanos() - startNanos);
            if (failure == null) {
                onOpened(copy);
            } else {
                onFailed(origin, failure);
            }
        });
    }

    private CompletionStage<OpenRange> reconstruct(Origin origin) {
        Reconstruction started = read.reconstruct(origin, offset);
        reconstruction = started;
        if (opened) {
            started.close();
        }
        return started.result();
    }

    private void scheduleHedge(Origin origin, CompletableFuture<OpenRange> opening) {
        if (opening.isDone()) {
            return;
        }
        read.hedgeDelayNanos()
                .ifPresent(delay -> watch(origin, opening, read.hedging().nanos(), Math.max(1, delay)));
    }

    /**
     * Checks an attempt periodically until it ends or is hedged.
     *
     * @param leftNanos the rest of the hedge delay; not positive if the attempt was already overdue at the last check
     */
    private void watch(Origin origin, CompletableFuture<OpenRange> opening, long sinceNanos, long leftNanos) {
        boolean becomesOverdue = leftNanos > 0 && leftNanos <= Hedging.POLL_NANOS;
        long pauseNanos = becomesOverdue ? leftNanos : Hedging.POLL_NANOS;
        Cancellable armed = read.hedging().schedule(pauseNanos, () -> {
            if (opening.isDone() || isDecided()) {
                return;
            }
            if (read.tryHedge(origin, sinceNanos, becomesOverdue)) {
                tryNext();
            } else {
                watch(origin, opening, sinceNanos, leftNanos - pauseNanos);
            }
        });
        synchronized (this) {
            timer = armed;
        }
        if (opening.isDone()) {
            armed.cancel();
        }
    }

    private void onOpened(OpenRange copy) {
        // Do not decrement the count of running attempts. Otherwise, another attempt that fails at the same time could
        // wrongly report that all copies have failed.
        boolean isFirst;
        synchronized (this) {
            timer.cancel();
            isFirst = !opened;
            opened = true;
        }
        // Cancel the reconstruction first, so that it is back in the queue in case the opened copy fails.
        Reconstruction slower = reconstruction;
        if (isFirst && slower != null && copy.origin() instanceof Origin.Copy) {
            slower.close();
        }
        if (!isFirst || !result.complete(copy)) {
            read.release(copy);
        }
    }

    private boolean isDecided() {
        return opened || result.isDone();
    }

    private void onFailed(Origin origin, Throwable failure) {
        read.recordFailure(origin, failure);
        // Try a copy that has not failed yet, even if a slow attempt is still pending. The new attempt replaces the
        // failed one, so the count of running attempts stays the same.
        Optional<Origin> fresh = isDecided() ? Optional.empty() : read.takeFresh();
        if (fresh.isPresent()) {
            open(fresh.get());
        } else if (endAttempt() && !isDecided()) {
            tryNext();
        }
    }
}
