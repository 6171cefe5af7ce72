package flare.repair.copies;

import flare.data.DataNode;
import flare.data.DataNode.CopyReceipt;
import flare.data.DataNodeException;
import flare.data.DataNodes;
import flare.model.ChunkId;
import flare.model.ChunkRecord;
import flare.model.FlareException;
import flare.model.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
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
        /** The node responded but could not check this copy, because it was busy or could not read the file. */
        UNANSWERED,
        /** The node did not respond, so its other copies cannot be checked either. */
        SILENT;

        public boolean isKnown() {
            return this != UNANSWERED && this != SILENT;
        }

        public static Verdict of(DataNodeException refused) {
            return switch (refused.kind()) {
                case CORRUPT -> CORRUPT;
                case NOT_FOUND -> MISSING;
                case UNREACHABLE -> SILENT;
                default -> UNANSWERED;
            };
        }
    }

    private record Question(ChunkRecord chunk, Map<NodeId, Verdict> verdicts) {}

    private final DataNodes dataNodes;
    private final Predicate<NodeId> mayAnswer;
    private final int perNode;
    private final Duration limit;

    /**
     * @param mayAnswer false for nodes that are known to be down
     * @param perNode maximum number of concurrent checks per node
     * @param limit timeout for one check
     */
    public CopyVerifier(DataNodes dataNodes, Predicate<NodeId> mayAnswer, int perNode, Duration limit) {
        this.dataNodes = dataNodes;
        this.mayAnswer = mayAnswer;
        this.perNode = perNode;
        this.limit = limit;
    }

    /** Returns the verdict for every copy of each chunk. Blocks, and never throws. */
    public Map<ChunkId, Map<NodeId, Verdict>> verify(List<ChunkRecord> chunks) {
        Map<ChunkId, Map<NodeId, Verdict>> verdicts = new TreeMap<>();
        Map<NodeId, List<Question>> byNode = new HashMap<>();
        for (ChunkRecord chunk : chunks) {
            Map<NodeId, Verdict> ofChunk = new ConcurrentHashMap<>();
            verdicts.put(chunk.id(), ofChunk);
            chunk.nodes()
                    .forEach(node -> byNode.computeIfAbsent(node, id -> new ArrayList<>())
                            .add(new Question(chunk, ofChunk)));
        }
        Set<NodeId> silent = ConcurrentHashMap.newKeySet();
        List<CompletableFuture<Void>> chains = new ArrayList<>();
        byNode.forEach((node, onNode) -> {
            for (int first = 0; first < Math.min(perNode, onNode.size()); first++) {
                CompletableFuture<Void> chain = CompletableFuture.completedFuture(null);
                for (int i = first; i < onNode.size(); i += perNode) {
                    Question question = onNode.get(i);
                    chain = chain.thenCompose(done -> verify(question.chunk, node, silent))
                            .thenAccept(verdict -> question.verdicts.put(node, verdict));
                }
                chains.add(chain);
            }
        });
        CompletableFuture.allOf(chains.toArray(CompletableFuture[]::new)).join();
        return verdicts;
    }

    private CompletableFuture<Verdict> verify(ChunkRecord chunk, NodeId id, Set<NodeId> silent) {
        Optional<DataNode> node = dataNodes.find(id);
        if (node.isEmpty() || silent.contains(id) || !mayAnswer.test(id)) {
            return CompletableFuture.completedFuture(Verdict.SILENT);
        }
        return CompletableFuture.completedFuture(node.get())
                .thenCompose(asked -> asked.verify(chunk.id()))
                .orTimeout(limit.toMillis(), TimeUnit.MILLISECONDS)
                .handle((receipt, failure) -> {
                    Verdict verdict = verdict(chunk, receipt, failure);
                    if (verdict == Verdict.SILENT) {
                        silent.add(id);
                    }
                    return verdict;
                });
    }

    private static Verdict verdict(ChunkRecord chunk, @Nullable CopyReceipt receipt, @Nullable Throwable failure) {
        if (receipt != null) {
            return receipt.isOf(chunk) ? Verdict.GOOD : Verdict.CORRUPT;
        }
        Throwable cause = failure == null ? null : FlareException.unwrap(failure);
        if (cause instanceof DataNodeException refused) {
            return Verdict.of(refused);
        }
        return cause instanceof TimeoutException ? Verdict.SILENT : Verdict.UNANSWERED;
    }
}
