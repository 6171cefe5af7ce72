package flare.object.write;

import flare.metadata.Session;
import flare.model.BlobId;
import flare.model.ChunkId;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.NodeId;
import flare.model.layout.ChunkRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * Tracks every copy that one upload has started, because even a failed copy may have left data on its node. If the blob
 * is abandoned, all copies are reported for deletion. If the blob is committed, only the copies that the commit does
 * not include are reported. Thread-safe.
 */
final class AttemptedCopies {

    private static final long UNKNOWN_LENGTH = 1;

    private final Map<ChunkId, List<NodeId>> started = new TreeMap<>();
    private final List<CompletableFuture<?>> pendingResponses = new ArrayList<>();

    /** Records a copy. {@code response} completes when the data node has responded or the request has failed. */
    synchronized void addCopy(ChunkId chunk, NodeId node, CompletionStage<?> response) {
        started.computeIfAbsent(chunk, id -> new ArrayList<>()).add(node);
        pendingResponses.removeIf(CompletableFuture::isDone);
        pendingResponses.add(response.toCompletableFuture());
    }

    /** Records a chunk that is being written. {@code end} completes when no more copies of it can be started. */
    synchronized void addChunk(CompletionStage<?> end) {
        pendingResponses.removeIf(CompletableFuture::isDone);
        pendingResponses.add(end.toCompletableFuture());
    }

    /**
     * Abandons the blob and reports its copies for deletion. It first waits up to {@code limit} for all nodes to
     * respond, so that no copy is created after the report. The orphan sweep finds any copy that still appears later.
     * No chunk may be started after this call.
     */
    void abandon(Session session, BlobId blob, Duration limit) {
        afterResponses(limit, () -> session.abandon(blob, startedChunks()));
    }

    /**
     * Reports the copies that were started but are not among the committed locations. Waits like {@link #abandon},
     * because a node may still be writing a dropped copy.
     */
    void reportUnused(Session session, BlobId blob, List<ChunkRecord> committed, Duration limit) {
        List<ChunkRecord> unused = unusedCopies(committed);
        if (!unused.isEmpty()) {
            afterResponses(limit, () -> session.reportUnusedCopies(blob, unused));
        }
    }

    private void afterResponses(Duration limit, Runnable report) {
        CompletableFuture<Void> responded = new CompletableFuture<>();
        awaitResponses(responded);
        CompletionStage<Void> bounded = responded.orTimeout(limit.toMillis(), TimeUnit.MILLISECONDS);
        bounded.whenComplete((all, timeout) -> ignoreEndedSession(report));
    }

    /** Waits until no response is pending. Checks repeatedly, because a chunk may start new copies in the meantime. */
    private void awaitResponses(CompletableFuture<Void> responded) {
        CompletableFuture<?>[] pending;
        synchronized (this) {
            pendingResponses.removeIf(CompletableFuture::isDone);
            pending = pendingResponses.toArray(CompletableFuture<?>[]::new);
        }
        if (pending.length == 0 || responded.isDone()) {
            responded.complete(null);
            return;
        }
        CompletionStage<Void> all = CompletableFuture.allOf(pending);
        all.whenComplete((done, failure) -> awaitResponses(responded));
    }

    private synchronized List<ChunkRecord> startedChunks() {
        return started.entrySet().stream()
                .map(entry -> new ChunkRecord(entry.getKey(), UNKNOWN_LENGTH, 0, entry.getValue()))
                .toList();
    }

    private synchronized List<ChunkRecord> unusedCopies(List<ChunkRecord> committed) {
        List<ChunkRecord> unused = new ArrayList<>();
        for (ChunkRecord chunk : committed) {
            List<NodeId> nodes = new ArrayList<>(started.getOrDefault(chunk.id(), List.of()));
            nodes.removeAll(chunk.nodes());
            if (!nodes.isEmpty()) {
                unused.add(new ChunkRecord(chunk.id(), UNKNOWN_LENGTH, 0, nodes));
            }
        }
        return unused;
    }

    /** Ignores the error from a session that has ended, because the orphan sweep cleans up that session's blobs. */
    static void ignoreEndedSession(Runnable call) {
        try {
            call.run();
        } catch (FlareException e) {
            if (e.fault() != Fault.UNAVAILABLE) {
                throw e;
            }
        }
    }
}
