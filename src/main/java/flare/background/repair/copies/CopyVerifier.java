package flare.background.repair.copies;

import flare.data.DataNode;
import flare.data.DataNode.CopyReceipt;
import flare.data.DataNodeException;
import flare.data.DataNodeException.Kind;
import flare.data.DataNodes;
import flare.model.ChunkId;
import flare.model.FlareException;
import flare.model.NodeId;
import flare.model.layout.ChunkRecord;
import flare.util.Futures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import org.apache.pekko.stream.Materializer;
import org.jspecify.annotations.Nullable;

/**
 * Asks data nodes to read and verify their copies, on all nodes in parallel and a few at a time on each. After a node
 * times out, its remaining copies in the batch are skipped.
 */
public final class CopyVerifier {

    public enum Verdict {
        GOOD,
        CORRUPT,
        MISSING,
        /** The disk returned an error that may be temporary. If the error lasts, a later check returns CORRUPT. */
        UNREADABLE,
        /** The node responded but could not check this copy, for example because it was busy. */
        UNKNOWN,
        /** The node did not respond, so its other copies cannot be checked either. */
        NO_RESPONSE;

        public boolean isKnown() {
            return this == GOOD || this == CORRUPT || this == MISSING;
        }

        public static Verdict of(DataNodeException error) {
            return switch (error.kind()) {
                case CORRUPT -> CORRUPT;
                case NOT_FOUND -> MISSING;
                case UNREADABLE -> UNREADABLE;
                case UNREACHABLE -> NO_RESPONSE;
                default -> UNKNOWN;
            };
        }
    }

    /** Maximum number of calls per restore. Each waits a few seconds, so a search may take several minutes. */
    private static final int MAX_RESTORE_CALLS = 150;

    private interface Call {
        CompletionStage<CopyReceipt> send(DataNode node, ChunkRecord chunk);
    }

    private record Check(ChunkRecord chunk, Map<NodeId, Verdict> verdicts) {}

    private final DataNodes dataNodes;
    private final Predicate<NodeId> mayRespond;
    private final int perNode;
    private final Duration timeout;

    /** Runs up to {@code perNode} checks per node at once, and skips nodes for which {@code mayRespond} is false. */
    public CopyVerifier(DataNodes dataNodes, Predicate<NodeId> mayRespond, int perNode, Duration timeout) {
        this.dataNodes = dataNodes;
        this.mayRespond = mayRespond;
        this.perNode = perNode;
        this.timeout = timeout;
    }

    /** Returns the verdict for every copy of each chunk. Blocks, and never throws. */
    public Map<ChunkId, Map<NodeId, Verdict>> verify(List<ChunkRecord> chunks) {
        return start(chunks).join();
    }

    /** Like {@link #verify}, but does not block. */
    public CompletableFuture<Map<ChunkId, Map<NodeId, Verdict>>> start(List<ChunkRecord> chunks) {
        return callAll(chunks, (node, chunk) -> withTimeout(node.verify(chunk.id())));
    }

    /** Like {@link #verify}, but reads only the checksums and the first block of each copy. */
    public Map<ChunkId, Map<NodeId, Verdict>> probe(List<ChunkRecord> chunks, Materializer materializer) {
        return callAll(
                        chunks,
                        (node, chunk) -> withTimeout(node.get(chunk.id(), 0, 1)
                                .thenCompose(copy -> copy.bytes()
                                        .run(materializer)
                                        .thenApply(done -> new CopyReceipt(
                                                copy.chunkLength(), copy.crcs().fold(copy.chunkLength()))))))
                .join();
    }

    /** Like {@link #verify}, but a node without a good copy first tries to restore one from its trash or quarantine. */
    Map<ChunkId, Map<NodeId, Verdict>> restore(List<ChunkRecord> chunks) {
        return callAll(chunks, (node, chunk) -> restoreOn(node, chunk, MAX_RESTORE_CALLS))
                .join();
    }

    private CompletionStage<CopyReceipt> restoreOn(DataNode node, ChunkRecord chunk, int callsLeft) {
        return withTimeout(node.restore(chunk.id(), new CopyReceipt(chunk.length(), chunk.crc32c())))
                .exceptionallyCompose(failure -> {
                    if (!(FlareException.unwrap(failure) instanceof DataNodeException error)
                            || error.kind() != Kind.BUSY) {
                        return CompletableFuture.failedStage(failure);
                    }
                    return callsLeft > 1
                            ? restoreOn(node, chunk, callsLeft - 1)
                            : CompletableFuture.failedStage(new TimeoutException());
                });
    }

    private CompletionStage<CopyReceipt> withTimeout(CompletionStage<CopyReceipt> call) {
        return Futures.withTimeout(call, timeout);
    }

    private CompletableFuture<Map<ChunkId, Map<NodeId, Verdict>>> callAll(List<ChunkRecord> chunks, Call call) {
        Map<ChunkId, Map<NodeId, Verdict>> verdicts = new TreeMap<>();
        Map<NodeId, List<Check>> byNode = new HashMap<>();
        for (ChunkRecord chunk : chunks) {
            Map<NodeId, Verdict> ofChunk = new ConcurrentHashMap<>();
            verdicts.put(chunk.id(), ofChunk);
            chunk.nodes()
                    .forEach(node -> byNode.computeIfAbsent(node, id -> new ArrayList<>())
                            .add(new Check(chunk, ofChunk)));
        }
        Set<NodeId> unreachable = ConcurrentHashMap.newKeySet();
        List<CompletableFuture<Void>> chains = new ArrayList<>();
        byNode.forEach((node, onNode) -> {
            for (int first = 0; first < Math.min(perNode, onNode.size()); first++) {
                CompletableFuture<Void> chain = CompletableFuture.completedFuture(null);
                for (int i = first; i < onNode.size(); i += perNode) {
                    Check check = onNode.get(i);
                    chain = chain.thenCompose(done -> callOne(call, check.chunk, node, unreachable))
                            .thenAccept(verdict -> check.verdicts.put(node, verdict));
                }
                chains.add(chain);
            }
        });
        return CompletableFuture.allOf(chains.toArray(CompletableFuture[]::new)).thenApply(done -> verdicts);
    }

    private CompletableFuture<Verdict> callOne(Call call, ChunkRecord chunk, NodeId id, Set<NodeId> unreachable) {
        Optional<DataNode> node = dataNodes.find(id);
        if (node.isEmpty() || unreachable.contains(id) || !mayRespond.test(id)) {
            return CompletableFuture.completedFuture(Verdict.NO_RESPONSE);
        }
        return CompletableFuture.completedFuture(node.get())
                .thenCompose(dataNode -> call.send(dataNode, chunk))
                .handle((receipt, failure) -> {
                    Verdict verdict = verdict(chunk, receipt, failure);
                    if (verdict == Verdict.NO_RESPONSE) {
                        unreachable.add(id);
                    }
                    return verdict;
                });
    }

    private static Verdict verdict(ChunkRecord chunk, @Nullable CopyReceipt receipt, @Nullable Throwable failure) {
        if (receipt != null) {
            return receipt.matches(chunk) ? Verdict.GOOD : Verdict.CORRUPT;
        }
        Throwable cause = failure == null ? null : FlareException.unwrap(failure);
        if (cause instanceof DataNodeException error) {
            return Verdict.of(error);
        }
        return cause instanceof TimeoutException ? Verdict.NO_RESPONSE : Verdict.UNKNOWN;
    }
}
