package flare.background.repair.copies;

import flare.background.repair.copies.CopyVerifier.Verdict;
import flare.background.worker.BlockingMetadata;
import flare.metadata.Command;
import flare.metadata.CopyStatus;
import flare.metadata.Query;
import flare.model.ChunkId;
import flare.model.NodeId;
import flare.model.NodeState;
import flare.model.layout.ChunkRecord;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Searches the data nodes for chunks that cannot be rebuilt, including their trash and quarantine. The nodes in a
 * chunk's record are asked first. The other nodes may have a copy that was dropped, or that was created after the
 * backup from which the metadata was restored. Such a copy is added to the record.
 */
final class CopyRecovery {

    private final BlockingMetadata metadata;
    private final CopyVerifier verifier;

    CopyRecovery(BlockingMetadata metadata, CopyVerifier verifier) {
        this.metadata = metadata;
        this.verifier = verifier;
    }

    /** Returns the chunks that were found, each with the nodes that now have a verified and recorded copy. */
    Map<ChunkId, List<NodeId>> recover(Collection<ChunkRecord> chunks) {
        Map<ChunkId, List<NodeId>> found = new HashMap<>();
        if (chunks.isEmpty()) {
            return found;
        }
        List<NodeId> nodes = metadata.nodesIn(NodeState.ACTIVE, NodeState.DRAINING);
        cancelDeletions(chunks, nodes);
        // No other status qualifies: the chunk may have been deleted, or a transfer or deletion may be in flight.
        for (CopyStatus status : List.of(CopyStatus.LOCATED, CopyStatus.UNLOCATED)) {
            List<ChunkRecord> wanted = chunks.stream()
                    .filter(chunk -> !found.containsKey(chunk.id()))
                    .sorted(Comparator.comparing(ChunkRecord::id))
                    .toList();
            if (wanted.isEmpty()) {
                break;
            }
            verifier.restore(onNodesWith(status, wanted, nodes))
                    .forEach((chunk, verdicts) -> verdicts.forEach((node, verdict) -> {
                        if (verdict == Verdict.GOOD && (status == CopyStatus.LOCATED || adopt(chunk, node))) {
                            found.computeIfAbsent(chunk, id -> new ArrayList<>())
                                    .add(node);
                        }
                    }));
        }
        return found;
    }

    /** Returns the chunks that have a good copy on a node outside their record. Does not search the trash. */
    List<ChunkId> findWithUnrecordedCopy(List<ChunkRecord> chunks) {
        List<NodeId> nodes = metadata.nodesIn(NodeState.ACTIVE, NodeState.DRAINING);
        List<ChunkRecord> unrecorded = chunks.stream()
                .map(chunk -> chunk.withNodes(nodes.stream()
                        .filter(node -> !chunk.nodes().contains(node))
                        .toList()))
                .toList();
        return verifier.verify(unrecorded).entrySet().stream()
                .filter(chunk -> chunk.getValue().containsValue(Verdict.GOOD))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Clears the FREED rows of chunks that await a rebuild. Reclaim does the same, but it may be paused or behind. */
    private void cancelDeletions(Collection<ChunkRecord> chunks, List<NodeId> nodes) {
        List<ChunkId> needed = metadata.read(new Query.FindUnderReplicated(
                chunks.stream().map(ChunkRecord::id).toList()));
        List<ChunkRecord> records =
                chunks.stream().filter(chunk -> needed.contains(chunk.id())).toList();
        List<Command.FreedCopy> rows = new ArrayList<>();
        for (ChunkRecord chunk : onNodesWith(CopyStatus.FREED, records, nodes)) {
            chunk.nodes()
                    .forEach(node ->
                            metadata.read(new Query.FindFreed(node, chunk.id())).ifPresent(rows::add));
        }
        if (!rows.isEmpty()) {
            metadata.submit(new Command.ClearFreed(rows));
        }
    }

    /** Replaces the locations of each chunk with the nodes on which its copy has the given status. */
    private List<ChunkRecord> onNodesWith(CopyStatus status, List<ChunkRecord> chunks, List<NodeId> nodes) {
        List<ChunkId> ids = chunks.stream().map(ChunkRecord::id).toList();
        Map<ChunkId, List<NodeId>> matching = new HashMap<>();
        for (NodeId node : nodes) {
            List<CopyStatus> statuses = metadata.read(new Query.ExplainCopies(node, ids));
            for (int i = 0; i < ids.size(); i++) {
                if (statuses.get(i) == status) {
                    matching.computeIfAbsent(ids.get(i), id -> new ArrayList<>())
                            .add(node);
                }
            }
        }
        return chunks.stream()
                .map(chunk -> chunk.withNodes(matching.getOrDefault(chunk.id(), List.of())))
                .toList();
    }

    private boolean adopt(ChunkId chunk, NodeId node) {
        return metadata.submit(new Command.AdoptCopies(node, List.of(chunk), metadata.term())) > 0;
    }
}
