package flare.object.read;

import flare.data.DataNodeException.Kind;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.NodeId;
import flare.model.layout.ChunkRecord;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CancellationException;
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
 * <p>For a shard, a {@link Reconstruction} takes the place of one more copy. It starts only when the download has
 * reached the shard. If read-ahead could start it, downloads could hold all memory for later shards while they wait for
 * memory for their current ones.
 *
 * <p>Thread-safe, because hedged requests complete concurrently.
 */
final class ChunkRangeRead {

    private static final long MIN_BACKOFF_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    /** Maximum number of backoff pauses. The pause doubles each time, and all pauses total about 13 seconds. */
    private static final int MAX_BACKOFFS = 8;

    private final ReadContext context;
    private final CopyReader reader;
    private final ChunkRange range;
    private final Optional<StripeRead> shared;
    private final ArrayDeque<Origin> untried = new ArrayDeque<>();
    private final Set<Origin> retried = new HashSet<>();
    private final Set<Origin> recordSlow = new HashSet<>();
    private final List<NodeId> suspects = new ArrayList<>();
    private final List<String> reasons = new ArrayList<>();
    private final Set<NodeId> known;
    private final List<Origin> busy = new ArrayList<>();
    private int backoffs;
    private boolean locatedAgain;
    private boolean anyUnreachable;
    private boolean completed;
    private boolean closed;
    private volatile boolean responseBegun;
    private @Nullable CompletionStage<OpenRange> opening;
    private @Nullable Reconstruction reconstruction;
    /** Completes when the download has reached this range. */
    private final CompletableFuture<Void> reached = new CompletableFuture<>();

    ChunkRangeRead(ReadContext context, ChunkRange range, Optional<StripeRead> shared) {
        this.shared = shared;
        this.context = context;
        this.reader = context.reader();
        this.range = range;
        List<NodeId> nodes = reader.order(range.chunk());
        this.known = new HashSet<>(nodes);
        nodes.forEach(node -> untried.add(new Origin.Copy(node)));
        range.stripe().ifPresent(stripe -> {
            Origin others = new Origin.OtherShards(stripe.dataShards());
            if (hedging().prefersReconstruction(range.chunk(), stripe)) {
                untried.addFirst(others);
            } else {
                untried.addLast(others);
            }
        });
        hedging().recordRead();
    }

    ChunkRange range() {
        return range;
    }

    Hedging hedging() {
        return reader.hedging();
    }

    /** Starts opening the first copy before its bytes are needed. Repeated calls return the same stage. */
    synchronized CompletionStage<OpenRange> openAhead() {
        CompletionStage<OpenRange> started = opening;
        if (started == null) {
            started = shared.isPresent()
                    ? openShared(shared.get())
                    : openNext(range.wanted().offset());
            opening = started;
        }
        return started;
    }

    private CompletionStage<OpenRange> openShared(StripeRead stripe) {
        return stripe.open(range, reached)
                .thenCompose(decoded -> decoded.isPresent()
                        ? CompletableFuture.completedFuture(decoded.get())
                        : openNext(range.wanted().offset()));
    }

    /** Returns the first copy for a download whose response has begun. */
    CompletionStage<OpenRange> openForStream() {
        responseBegun = true;
        return open();
    }

    /** Returns the first copy, whose bytes are needed now. */
    CompletionStage<OpenRange> open() {
        CompletionStage<OpenRange> started = openAhead();
        reached.complete(null);
        return started;
    }

    /** Releases the copy that was opened first, if the range will not be read. */
    void discard() {
        CompletionStage<OpenRange> started;
        synchronized (this) {
            started = opening;
        }
        close();
        if (started != null) {
            started.thenAccept(this::release);
        }
    }

    /** Stops any reconstruction, releases its memory and prevents new attempts. */
    void close() {
        Reconstruction last;
        synchronized (this) {
            closed = true;
            last = reconstruction;
        }
        if (last != null) {
            last.close();
        }
        shared.ifPresent(stripe -> stripe.onClosed(range));
    }

    /** Closes a copy that is not needed now. It can be opened again later. */
    void release(OpenRange unused) {
        unused.discard().run();
        requeue(unused.origin());
    }

    /** Moves a copy to the end of the queue. Called when another copy was faster. */
    synchronized void requeue(Origin origin) {
        untried.addLast(origin);
    }

    /**
     * Opens the next available copy at an offset in the chunk. If none is left, fails with DATA_DAMAGED if all copies
     * are missing or corrupt, and with UNAVAILABLE if a good copy may exist on an unreachable node.
     */
    CompletionStage<OpenRange> openNext(long offset) {
        return HedgedOpening.of(this, offset);
    }

    CompletionStage<OpenRange> openCopy(Origin.Copy origin, long offset) {
        return reader.open(range.chunk(), origin.node(), range.from(offset).wanted())
                .thenApply(copy -> new OpenRange(
                        origin, copy.bytes(), copy.buffered(), () -> copy.discard(reader.materializer())));
    }

    /** Creates a reconstruction that starts as soon as the download has reached this range. */
    Reconstruction reconstruct(Origin origin, long offset) {
        ChunkRange rest = range.from(offset);
        Reconstruction next = new Reconstruction(context, origin, rest, List.of(rest));
        Reconstruction obsolete;
        synchronized (this) {
            obsolete = closed ? next : reconstruction;
            reconstruction = next;
        }
        if (obsolete != null) {
            obsolete.close();
        }
        whenReached(() -> next.start(responseBegun));
        return next;
    }

    /** Runs the action as soon as the download has reached this range, which may be at once. */
    void whenReached(Runnable action) {
        CompletionStage<Void> start = reached;
        start.thenRun(action);
    }

    synchronized Optional<Origin> takeNext() {
        return closed ? Optional.empty() : Optional.ofNullable(untried.poll());
    }

    /** Takes the next copy that has not failed yet. Failed copies are retried only when no other request is pending. */
    synchronized Optional<Origin> takeFresh() {
        Optional<Origin> fresh = untried.stream()
                .filter(origin -> !closed && !retried.contains(origin))
                .findFirst();
        fresh.ifPresent(untried::remove);
        return fresh;
    }

    /** Returns the delay before a hedged request, or empty if no other copy is left or hedging is disabled. */
    synchronized OptionalLong hedgeDelayNanos() {
        Origin next = untried.peek();
        long delay =
                next == null || isFailedShard(next) ? Long.MAX_VALUE : hedging().delayNanos(next);
        return delay == Long.MAX_VALUE ? OptionalLong.empty() : OptionalLong.of(delay);
    }

    /** Returns true for a shard's own node if that node is failing, so that a hedged request to it would be wasted. */
    private boolean isFailedShard(Origin origin) {
        return range.stripe().isPresent()
                && origin instanceof Origin.Copy copy
                && (retried.contains(copy)
                        || context.environment().unresponsive().test(copy.node()));
    }

    /**
     * Returns true if a read that has waited since the given time should now send a hedged request to the next copy.
     *
     * @param becameOverdue true once per wait, when the hedge delay has passed
     */
    synchronized boolean tryHedge(Origin current, long sinceNanos, boolean becameOverdue) {
        boolean isSilent = current instanceof Origin.Copy copy && hedging().isSilent(copy.node(), sinceNanos);
        if (!isSilent && !becameOverdue) {
            return false;
        }
        recordSlow(current);
        Origin next = untried.peek();
        if (next != null && isSilent) {
            hedging().recordHedgeWithoutToken();
            return true;
        }
        return next != null && hedging().tryAcquire(next);
    }

    /** Records that a copy has delivered nothing for longer than the hedge delay. */
    private void recordSlow(Origin origin) {
        if (origin instanceof Origin.Copy copy && recordSlow.add(copy)) {
            hedging().recordTransfer(copy.node(), true);
        }
    }

    /** Records how long a copy took to respond. A reconstruction measures its own latency. */
    void recordLatency(Origin origin, long nanos) {
        if (origin instanceof Origin.Copy) {
            hedging().recordLatency(origin, nanos);
        }
    }

    /** Records that a copy delivered valid bytes, which makes the copy eligible for another retry if it fails. */
    synchronized void recordProgress(Origin origin) {
        retried.remove(origin);
        if (origin instanceof Origin.Copy copy) {
            hedging().recordResponse(copy.node());
        }
    }

    /** Records a failed copy, and queues it for a retry unless it is corrupt, missing or already retried. */
    synchronized void recordFailure(Origin origin, Throwable wrapped) {
        Throwable failure = FlareException.unwrap(wrapped);
        if (origin instanceof Origin.OtherShards && failure instanceof CancellationException) {
            requeue(origin);
            return;
        }
        Kind kind = CopyReader.kindOf(failure);
        boolean isDamaged = kind == Kind.CORRUPT || kind == Kind.NOT_FOUND;
        reasons.add(origin + ": " + failure.getMessage());
        if (origin instanceof Origin.Copy copy) {
            context.metrics().failedOver(kind.name());
            if (isDamaged || kind == Kind.UNREADABLE) {
                suspects.add(copy.node());
                reportSuspects();
            }
        }
        if (isDamaged) {
            return;
        }
        if (retried.add(origin)) {
            untried.addLast(origin);
        } else if (kind == Kind.BUSY) {
            busy.add(origin);
        } else {
            anyUnreachable = true;
        }
    }

    /**
     * Reports bad copies as soon as a good copy is known to exist. A hedged read can complete before a slower request
     * finds its copy damaged. A shard is reported at once, because its stripe is verified before it is dropped.
     */
    private void reportSuspects() {
        if (completed || range.stripe().isPresent()) {
            suspects.forEach(node -> context.damage().report(range.chunk(), node));
            suspects.clear();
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
        nodes.stream().filter(known::add).map(Origin.Copy::new).forEach(untried::addLast);
        return !untried.isEmpty();
    }

    private synchronized CompletionStage<Boolean> retryBusyNodes() {
        if (busy.isEmpty() || backoffs == MAX_BACKOFFS) {
            return CompletableFuture.completedStage(false);
        }
        List<Origin> toRetry = List.copyOf(busy);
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

    /** Records that the whole range was read, and reports any bad copies now that a good copy is known to exist. */
    synchronized void recordCompletion(Origin last) {
        if (last instanceof Origin.Copy copy && !recordSlow.contains(copy)) {
            hedging().recordTransfer(copy.node(), false);
        }
        completed = true;
        reportSuspects();
    }

    synchronized FlareException noCopyError() {
        ChunkRecord chunk = range.chunk();
        boolean isTemporary = anyUnreachable || !busy.isEmpty();
        if (!isTemporary) {
            context.failedReads().add(chunk.id());
        }
        return new FlareException(
                isTemporary ? Fault.UNAVAILABLE : Fault.DATA_DAMAGED,
                (range.stripe().isEmpty()
                                ? "No copy of chunk " + chunk.id() + " can be read: "
                                : "Shard " + chunk.id() + " cannot be read: ")
                        + (reasons.isEmpty() ? "the chunk has no copies" : String.join("; ", reasons)));
    }
}
