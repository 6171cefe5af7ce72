package flare.object.read;

import flare.chunk.CorruptBlockException;
import flare.data.DataNodeException;
import flare.data.DataNodeException.Kind;
import flare.model.ChunkRecord;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.NodeId;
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
 * The reading of one part through its chunk's copies: which copy comes next, and what was wrong with those before. Every
 * copy is tried; one that could not be reached or broke off is tried once more after the others, and again whenever it
 * has given something since. In the middle of a download those that were made elsewhere meanwhile follow, and for some
 * seconds those on nodes that are merely busy. Thread-safe: a copy that is asked beside a slow one answers when it likes.
 */
final class ChunkRangeRead {

    private static final long FIRST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    /** Each twice as long as the one before: 13 seconds in all. */
    private static final int MOST_PAUSES = 8;

    private final CopyReader reader;
    private final DamageReport damage;
    private final ObjectMetrics metrics;
    private final ChunkRange part;
    private final ArrayDeque<NodeId> untried;
    private final Set<NodeId> triedAgain = new HashSet<>();
    private final Set<NodeId> late = new HashSet<>();
    private final List<NodeId> suspects = new ArrayList<>();
    private final List<String> reasons = new ArrayList<>();
    private final Set<NodeId> known;
    private final List<NodeId> busy = new ArrayList<>();
    private int pauses;
    private boolean locatedAgain;
    private boolean someUnreached;
    private @Nullable CompletionStage<OpenCopy> opening;

    ChunkRangeRead(CopyReader reader, DamageReport damage, ObjectMetrics metrics, ChunkRange part) {
        this.reader = reader;
        this.damage = damage;
        this.metrics = metrics;
        this.part = part;
        this.untried = new ArrayDeque<>(reader.order(part.chunk()));
        this.known = new HashSet<>(untried);
        hedging().begun();
    }

    ChunkRange part() {
        return part;
    }

    Hedging hedging() {
        return reader.hedging();
    }

    /** Begins to open a copy before its bytes are wanted. */
    synchronized CompletionStage<OpenCopy> open() {
        CompletionStage<OpenCopy> begun = opening;
        if (begun == null) {
            begun = openNext(part.wanted().offset());
            opening = begun;
        }
        return begun;
    }

    /** Gives up what {@link #open} began, for a part nobody will read. */
    synchronized void discard() {
        CompletionStage<OpenCopy> begun = opening;
        if (begun != null) {
            begun.thenAccept(this::giveBack);
        }
    }

    /** The copy was opened and is not needed, for now. */
    void giveBack(OpenCopy unused) {
        unused.discard(reader.materializer());
        passedOver(unused.node());
    }

    /** Another copy was faster: this one is a last resort. */
    synchronized void passedOver(NodeId node) {
        untried.addLast(node);
    }

    /**
     * Opens the next copy that can be, to go on from an offset in the chunk. Fails when none is left: DATA_DAMAGED if
     * all of them are missing or wrong, UNAVAILABLE if a good one may be where it can't be reached.
     */
    CompletionStage<OpenCopy> openNext(long offset) {
        return HedgedOpening.of(this, offset);
    }

    CompletionStage<OpenCopy> openOn(NodeId node, long offset) {
        return reader.open(part.chunk(), node, part.from(offset));
    }

    synchronized Optional<NodeId> takeNext() {
        return Optional.ofNullable(untried.poll());
    }

    /** One that has not failed yet: second tries are for when nothing else is waited for. */
    synchronized Optional<NodeId> takeFresh() {
        Optional<NodeId> fresh =
                untried.stream().filter(node -> !triedAgain.contains(node)).findFirst();
        fresh.ifPresent(untried::remove);
        return fresh;
    }

    /** How long to wait for a copy before the next is asked; empty if there is none, or it never is. */
    synchronized OptionalLong patienceNanos() {
        NodeId next = untried.peek();
        long patience = next == null ? Long.MAX_VALUE : hedging().patienceNanos(next);
        return patience == Long.MAX_VALUE ? OptionalLong.empty() : OptionalLong.of(patience);
    }

    /** The copy gives nothing for longer than another would take. */
    synchronized void late(NodeId node) {
        if (late.add(node)) {
            hedging().ended(node, true);
        }
    }

    /** The copy gave bytes that were right. */
    synchronized void progressed(NodeId node) {
        triedAgain.remove(node);
    }

    /** The copy failed; {@link #openNext} will pass it over, or come back to it. */
    synchronized void failed(NodeId node, Throwable wrapped) {
        Throwable failure = FlareException.unwrap(wrapped);
        Kind kind = kindOf(failure);
        metrics.failedOver(kind.name());
        reasons.add("node " + node + ": " + failure.getMessage());
        if (kind == Kind.CORRUPT || kind == Kind.NOT_FOUND) {
            suspects.add(node);
        } else if (triedAgain.add(node)) {
            untried.addLast(node);
        } else if (kind == Kind.BUSY) {
            busy.add(node);
        } else {
            someUnreached = true;
        }
    }

    /** Once all copies have failed, for a reader that has had bytes already: whether there is more to try now. Never fails. */
    CompletionStage<Boolean> findMore() {
        synchronized (this) {
            if (locatedAgain) {
                return busyAgain();
            }
            locatedAgain = true;
        }
        return reader.locate(part.chunk().id())
                .exceptionally(this::unlocated)
                .thenCompose(nodes -> addNew(nodes) ? CompletableFuture.completedStage(true) : busyAgain());
    }

    private synchronized List<NodeId> unlocated(Throwable failure) {
        someUnreached = true;
        reasons.add("where else there are copies is not known: "
                + FlareException.unwrap(failure).getMessage());
        return List.of();
    }

    private synchronized boolean addNew(List<NodeId> nodes) {
        nodes.stream().filter(known::add).forEach(untried::addLast);
        return !untried.isEmpty();
    }

    private synchronized CompletionStage<Boolean> busyAgain() {
        if (busy.isEmpty() || pauses == MOST_PAUSES) {
            return CompletableFuture.completedStage(false);
        }
        List<NodeId> again = List.copyOf(busy);
        CompletableFuture<Boolean> paused = new CompletableFuture<>();
        hedging().after(FIRST_PAUSE_NANOS << pauses++, () -> {
            synchronized (this) {
                busy.removeAll(again);
                untried.addAll(again);
            }
            paused.complete(true);
        });
        return paused;
    }

    private static Kind kindOf(Throwable failure) {
        if (failure instanceof DataNodeException named) {
            return named.kind();
        }
        return failure instanceof CorruptBlockException ? Kind.CORRUPT : Kind.UNREACHABLE;
    }

    /** All bytes were given by good copies, the last by this one: those that turned out bad can be spared. */
    synchronized void completed(NodeId last) {
        if (!late.contains(last)) {
            hedging().ended(last, false);
        }
        ChunkRecord chunk = part.chunk();
        suspects.forEach(node -> damage.suspect(chunk, node));
    }

    /** Why no copy can be opened any more. */
    synchronized FlareException nothingLeft() {
        ChunkRecord chunk = part.chunk();
        return new FlareException(
                someUnreached || !busy.isEmpty() ? Fault.UNAVAILABLE : Fault.DATA_DAMAGED,
                "no copy of chunk " + chunk.id() + " can be read: "
                        + (reasons.isEmpty() ? "none is left" : String.join("; ", reasons)));
    }
}
