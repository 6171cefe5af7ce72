package flare.object.read;

import flare.chunk.CorruptBlockException;
import flare.data.DataNodeException;
import flare.data.DataNodeException.Kind;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.NodeId;
import flare.model.layout.ChunkRecord;
import flare.object.common.ObjectMetrics;
import flare.object.read.CopyReader.OpenCopy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The failover state for reading one {@link ChunkRange}: the copies left to try, and the failures so far.
 *
 * <p>Every copy is tried. If a copy was unreachable or its transfer was interrupted, it is retried once, after the
 * other copies. A copy earns another retry if it has delivered data since its last failure. If all copies fail in the
 * middle of a download, the read looks up newly created copies and retries busy nodes with backoff.
 *
 * <p>Thread-safe, because hedged requests complete concurrently.
 */
final class ChunkRangeRead {

    private static final long MIN_BACKOFF_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    /** Maximum number of backoff pauses. The pause doubles each time, and all pauses total about 13 seconds. */
    private static final int MAX_BACKOFFS = 8;

    private final CopyReader reader;
    private final DamageReport damage;
    private final ObjectMetrics metrics;
    private final ChunkRange range;
    private final ArrayDeque<NodeId> untried;
    private final Set<NodeId> retried = new HashSet<>();
    private final Set<NodeId> recordSlow = new HashSet<>();
    private final List<NodeId> suspects = new ArrayList<>();
    private final List<String> reasons = new ArrayList<>();
    private final Set<NodeId> known;
    private final List<NodeId> busy = new ArrayList<>();
    private int backoffs;
    private boolean locatedAgain;
    private boolean anyUnreachable;
    private @Nullable CompletionStage<OpenCopy> opening;

    ChunkRangeRead(CopyReader reader, DamageReport damage, ObjectMetrics metrics, ChunkRange range) {
        this.reader = reader;
        this.damage = damage;
        this.metrics = metrics;
        this.range = range;
        this.untried = new ArrayDeque<>(reader.order(range.chunk()));
        this.known = new HashSet<>(untried);
        hedging().recordRead();
    }

    ChunkRange range() {
        return range;
    }

    Hedging hedging() {
        return reader.hedging();
    }

    /** Starts opening the first copy, possibly before its bytes are needed. Repeated calls return the same stage. */
    synchronized CompletionStage<OpenCopy> open() {
        CompletionStage<OpenCopy> started = opening;
        if (started == null) {
            started = openNext(range.wanted().offset());
            opening = started;
        }
        return started;
    }

    /** Releases the copy that {@link #open} opened, if the range will not be read. */
    synchronized void discard() {
        CompletionStage<OpenCopy> started = opening;
        if (started != null) {
            started.thenAccept(this::release);
        }
    }

    /** Closes a copy that is not needed now. It can be opened again later. */
    void release(OpenCopy unused) {
        unused.discard(reader.materializer());
        requeue(unused.node());
    }

    /** Moves a copy to the end of the queue. Called when another copy was faster. */
    synchronized void requeue(NodeId node) {
        untried.addLast(node);
    }

    /**
     * Opens the next available copy at an offset in the chunk. If none is left, fails with DATA_DAMAGED if all copies
     * are missing or corrupt, and with UNAVAILABLE if a good copy may exist on an unreachable node.
     */
    CompletionStage<OpenCopy> openNext(long offset) {
        return HedgedOpening.of(this, offset);
    }

    CompletionStage<OpenCopy> openOn(NodeId node, long offset) {
        return reader.open(range.chunk(), node, range.from(offset));
    }

    synchronized Optional<NodeId> takeNext() {
        return Optional.ofNullable(untried.poll());
    }

    /** Takes the next copy that has not failed yet. Failed copies are retried only when no other request is pending. */
    synchronized Optional<NodeId> takeFresh() {
        Optional<NodeId> fresh =
                untried.stream().filter(node -> !retried.contains(node)).findFirst();
        fresh.ifPresent(untried::remove);
        return fresh;
    }

    /** Returns the delay before a hedged request, or empty if no other copy is left or hedging is disabled. */
    synchronized OptionalLong hedgeDelayNanos() {
        NodeId next = untried.peek();
        long delay = next == null ? Long.MAX_VALUE : hedging().delayNanos(next);
        return delay == Long.MAX_VALUE ? OptionalLong.empty() : OptionalLong.of(delay);
    }

    /** Records that a copy has delivered nothing for longer than the hedge delay. */
    synchronized void recordSlow(NodeId node) {
        if (recordSlow.add(node)) {
            hedging().recordTransfer(node, true);
        }
    }

    /** Records that a copy delivered valid bytes, which makes the copy eligible for another retry if it fails. */
    synchronized void recordProgress(NodeId node) {
        retried.remove(node);
    }

    /** Records a failed copy, and queues it for a retry unless it is corrupt, missing or already retried. */
    synchronized void recordFailure(NodeId node, Throwable wrapped) {
        Throwable failure = FlareException.unwrap(wrapped);
        Kind kind = kindOf(failure);
        metrics.failedOver(kind.name());
        reasons.add("node " + node + ": " + failure.getMessage());
        if (kind == Kind.CORRUPT || kind == Kind.NOT_FOUND) {
            suspects.add(node);
        } else if (retried.add(node)) {
            untried.addLast(node);
        } else if (kind == Kind.BUSY) {
            busy.add(node);
        } else {
            anyUnreachable = true;
        }
    }

    /**
     * Looks for more copies to try after all known copies have failed in the middle of a download. The stage completes
     * with true if there are any, and never fails.
     */
    CompletionStage<Boolean> findMore() {
        synchronized (this) {
            if (locatedAgain) {
                return retryBusyNodes();
            }
            locatedAgain = true;
        }
        return reader.locate(range.chunk().id())
                .exceptionally(this::onLookupFailure)
                .thenCompose(nodes -> addNew(nodes) ? CompletableFuture.completedStage(true) : retryBusyNodes());
    }

    private synchronized List<NodeId> onLookupFailure(Throwable failure) {
        anyUnreachable = true;
        reasons.add(
                "cannot look up other copies: " + FlareException.unwrap(failure).getMessage());
        return List.of();
    }

    private synchronized boolean addNew(List<NodeId> nodes) {
        nodes.stream().filter(known::add).forEach(untried::addLast);
        return !untried.isEmpty();
    }

    private synchronized CompletionStage<Boolean> retryBusyNodes() {
        if (busy.isEmpty() || backoffs == MAX_BACKOFFS) {
            return CompletableFuture.completedStage(false);
        }
        List<NodeId> toRetry = List.copyOf(busy);
        CompletableFuture<Boolean> paused = new CompletableFuture<>();
        hedging().schedule(MIN_BACKOFF_NANOS << backoffs++, () -> {
            synchronized (this) {
                busy.removeAll(toRetry);
                untried.addAll(toRetry);
            }
            paused.complete(true);
        });
        return paused;
    }

    private static Kind kindOf(Throwable failure) {
        if (failure instanceof DataNodeException nodeFailure) {
            return nodeFailure.kind();
        }
        return failure instanceof CorruptBlockException ? Kind.CORRUPT : Kind.UNREACHABLE;
    }

    /** Records that the whole range was read, and reports any bad copies now that a good copy is known to exist. */
    synchronized void recordCompletion(NodeId last) {
        if (!recordSlow.contains(last)) {
            hedging().recordTransfer(last, false);
        }
        ChunkRecord chunk = range.chunk();
        suspects.forEach(node -> damage.report(chunk, node));
    }

    synchronized FlareException noCopyError() {
        ChunkRecord chunk = range.chunk();
        return new FlareException(
                anyUnreachable || !busy.isEmpty() ? Fault.UNAVAILABLE : Fault.DATA_DAMAGED,
                "No copy of chunk " + chunk.id() + " can be read: "
                        + (reasons.isEmpty() ? "the chunk has no copies" : String.join("; ", reasons)));
    }
}
