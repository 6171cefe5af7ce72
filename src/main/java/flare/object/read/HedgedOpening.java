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
        opening.next();
        return opening.result;
    }

    /** Tries the next copy. The attempt is counted first, so that a concurrent failure does not end the opening. */
    private void next() {
        synchronized (this) {
            running++;
        }
        Optional<NodeId> node = read.takeNext();
        if (node.isPresent()) {
            open(node.get());
        } else if (isLastToEnd()) {
            result.completeExceptionally(read.nothingLeft());
        }
    }

    private synchronized boolean isLastToEnd() {
        running--;
        return running == 0;
    }

    private void open(NodeId node) {
        long begunNanos = read.hedging().nanos();
        CompletionStage<OpenCopy> opening = read.openOn(node, offset);
        if (!opening.toCompletableFuture().isDone()) {
            arm(node, opening.toCompletableFuture());
        }
        opening.whenComplete((copy, failure) -> {
            read.hedging().waited(node, read.hedging().nanos() - begunNanos);
            if (failure == null) {
                opened(copy);
            } else {
                failed(node, failure);
            }
        });
    }

    private void arm(NodeId node, CompletableFuture<OpenCopy> opening) {
        read.patienceNanos().ifPresent(patience -> {
            Cancellable armed = read.hedging().after(patience, () -> overdue(node, opening));
            synchronized (this) {
                timer = armed;
            }
            if (opening.isDone()) {
                armed.cancel();
            }
        });
    }

    private void overdue(NodeId node, CompletableFuture<OpenCopy> opening) {
        if (!opening.isDone() && !result.isDone()) {
            read.late(node);
            if (read.hedging().isGranted()) {
                next();
            }
        }
    }

    private void opened(OpenCopy copy) {
        // Leave this attempt counted, so that a concurrent failure does not report that no copy is left.
        synchronized (this) {
            timer.cancel();
        }
        if (!result.complete(copy)) {
            read.giveBack(copy);
        }
    }

    private void failed(NodeId node, Throwable failure) {
        read.failed(node, failure);
        // Try a fresh copy even if an overdue attempt is still pending. The new attempt takes over this one's count.
        Optional<NodeId> fresh = result.isDone() ? Optional.empty() : read.takeFresh();
        if (fresh.isPresent()) {
            open(fresh.get());
        } else if (isLastToEnd() && !result.isDone()) {
            next();
        }
    }
}
