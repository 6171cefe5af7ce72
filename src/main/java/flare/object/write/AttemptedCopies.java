package flare.object.write;

import flare.metadata.Session;
import flare.model.BlobId;
import flare.model.ChunkId;
import flare.model.ChunkRecord;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * Tracks every copy that one upload has started, because each may exist on a data node whatever its outcome. If the
 * blob is abandoned, all of them are reported for deletion. If it is committed, only the unused ones are. Thread-safe.
 */
final class AttemptedCopies {

    private static final long UNKNOWN_LENGTH = 1;

    private final Map<ChunkId, List<NodeId>> begun = new TreeMap<>();
    private final List<CompletableFuture<?>> answers = new ArrayList<>();

    /** Records a copy. The stage completes, normally or not, when the data node has responded. */
    synchronized void begin(ChunkId chunk, NodeId node, CompletionStage<?> answer) {
        begun.computeIfAbsent(chunk, id -> new ArrayList<>()).add(node);
        answers.removeIf(CompletableFuture::isDone);
        answers.add(answer.toCompletableFuture());
    }

    /** Records a chunk that is being placed. The stage completes when no further copy of it will be started. */
    synchronized void expect(CompletionStage<?> end) {
        answers.removeIf(CompletableFuture::isDone);
        answers.add(end.toCompletableFuture());
    }

    /**
     * Abandons the blob once every node has responded, so that no copy appears after the report, or when {@code limit}
     * expires. The orphan sweep finds copies that appear later. No chunk may be started after this call.
     */
    void abandon(Session session, BlobId blob, Duration limit) {
        whenAnswered(limit, () -> session.abandon(blob, begunChunks()));
    }

    /**
     * Reports the copies that were started but are not among the committed locations. Waits like {@link #abandon},
     * because a node may still be writing a dropped copy.
     */
    void leaveOver(Session session, BlobId blob, List<ChunkRecord> committed, Duration limit) {
        List<ChunkRecord> others = begunOtherThan(committed);
        if (!others.isEmpty()) {
            whenAnswered(limit, () -> session.reportUnusedCopies(blob, others));
        }
    }

    private void whenAnswered(Duration limit, Runnable report) {
        CompletableFuture<Void> answered = new CompletableFuture<>();
        awaitAnswers(answered);
        CompletionStage<Void> inTime = answered.orTimeout(limit.toMillis(), TimeUnit.MILLISECONDS);
        inTime.whenComplete((all, late) -> report(report));
    }

    /** Waits until no response is pending. Checks repeatedly, because a chunk may start new copies in the meantime. */
    private void awaitAnswers(CompletableFuture<Void> answered) {
        CompletableFuture<?>[] open;
        synchronized (this) {
            answers.removeIf(CompletableFuture::isDone);
            open = answers.toArray(CompletableFuture<?>[]::new);
        }
        if (open.length == 0 || answered.isDone()) {
            answered.complete(null);
            return;
        }
        CompletionStage<Void> all = CompletableFuture.allOf(open);
        all.whenComplete((done, failure) -> awaitAnswers(answered));
    }

    private synchronized List<ChunkRecord> begunChunks() {
        return begun.entrySet().stream()
                .map(entry -> new ChunkRecord(entry.getKey(), UNKNOWN_LENGTH, 0, entry.getValue()))
                .toList();
    }

    private synchronized List<ChunkRecord> begunOtherThan(List<ChunkRecord> committed) {
        List<ChunkRecord> others = new ArrayList<>();
        for (ChunkRecord chunk : committed) {
            List<NodeId> nodes = new ArrayList<>(begun.getOrDefault(chunk.id(), List.of()));
            nodes.removeAll(chunk.nodes());
            if (!nodes.isEmpty()) {
                others.add(new ChunkRecord(chunk.id(), UNKNOWN_LENGTH, 0, nodes));
            }
        }
        return others;
    }

    /** Runs a call to the session and ignores that the session has ended. The orphan sweep then handles its blobs. */
    static void report(Runnable call) {
        try {
            call.run();
        } catch (FlareException e) {
            if (e.fault() != Fault.UNAVAILABLE) {
                throw e;
            }
        }
    }
}
