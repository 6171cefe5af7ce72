package flare.object.read;

import flare.model.NodeId;
import flare.object.read.CopyReader.OpenCopy;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.Cancellable;

/**
 * Opens one copy of a chunk. It tries the copies in order, and sends a hedged request to the next copy if one is slow.
 * The first copy to open is used, and any other is released.
 */
final class HedgedOpening {

    private final ChunkRangeRead read;
    private final long offset;
    private final CompletableFuture<OpenCopy> result = new CompletableFuture<>();
    private int running;
    private Cancellable timer = Cancellable.alreadyCancelled();

    private HedgedOpening(ChunkRangeRead read, long offset) {
        this.read = read;
        this.offset = offset;
    }

    static CompletionStage<OpenCopy> of(ChunkRangeRead read, long offset) {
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
        Optional<NodeId> node = read.takeNext();
        if (node.isPresent()) {
            open(node.get());
        } else if (endAttempt()) {
            result.completeExceptionally(read.noCopyError());
        }
    }

    private synchronized boolean endAttempt() {
        running--;
        return running == 0;
    }

    private void open(NodeId node) {
        long startNanos = read.hedging().nanos();
        CompletionStage<OpenCopy> opening = read.openOn(node, offset);
        if (!opening.toCompletableFuture().isDone()) {
            scheduleHedge(node, opening.toCompletableFuture());
        }
        opening.whenComplete((copy, failure) -> {
            read.hedging().recordLatency(node, read.hedging().nanos() - startNanos);
            if (failure == null) {
                onOpened(copy);
            } else {
                onFailed(node, failure);
            }
        });
    }

    private void scheduleHedge(NodeId node, CompletableFuture<OpenCopy> opening) {
        read.hedgeDelayNanos().ifPresent(delay -> {
            Cancellable armed = read.hedging().schedule(delay, () -> onOverdue(node, opening));
            synchronized (this) {
                timer = armed;
            }
            if (opening.isDone()) {
                armed.cancel();
            }
        });
    }

    private void onOverdue(NodeId node, CompletableFuture<OpenCopy> opening) {
        if (!opening.isDone() && !result.isDone()) {
            read.recordSlow(node);
            if (read.hedging().tryAcquire()) {
                tryNext();
            }
        }
    }

    private void onOpened(OpenCopy copy) {
        // Do not decrement the count of running attempts. Otherwise, another attempt that fails at the same time could
        // wrongly report that all copies have failed.
        synchronized (this) {
            timer.cancel();
        }
        if (!result.complete(copy)) {
            read.release(copy);
        }
    }

    private void onFailed(NodeId node, Throwable failure) {
        read.recordFailure(node, failure);
        // Try a copy that has not failed yet, even if a slow attempt is still pending. The new attempt replaces the
        // failed one, so the count of running attempts stays the same.
        Optional<NodeId> fresh = result.isDone() ? Optional.empty() : read.takeFresh();
        if (fresh.isPresent()) {
            open(fresh.get());
        } else if (endAttempt() && !result.isDone()) {
            tryNext();
        }
    }
}
