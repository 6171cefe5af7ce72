package flare.repair.copies;

import flare.metadata.CopyStatus;
import flare.metadata.Query;
import flare.model.ChunkId;
import flare.model.ChunkRecord;
import flare.model.NodeId;
import flare.repair.copies.CopyVerifier.Verdict;
import flare.worker.BlockingMetadata;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has nodes read their copies, and acts on what they say. A bad copy's location is dropped where another copy has just been
 * found good, and healing makes it anew; where none is, all locations stay.
 */
public final class BadCopyHandler {

    private static final Logger LOG = LoggerFactory.getLogger(BadCopyHandler.class);

    private final BlockingMetadata ask;
    private final CopyVerifier verifier;
    private final CopyRemoval retirement;

    public BadCopyHandler(BlockingMetadata ask, CopyVerifier verifier) {
        this.ask = ask;
        this.verifier = verifier;
        this.retirement = new CopyRemoval(ask);
    }

    /** @param found of this chunk alone */
    public record Judged(ChunkId chunk, ScrubPass found) {}

    /** @param lost nodes whose copies count as gone: healing replaces them */
    public List<Judged> judge(List<ChunkRecord> chunks, Set<NodeId> lost) {
        long checkedAt = ask.appliedIndex();
        List<ChunkRecord> answering =
                chunks.stream().map(chunk -> without(lost, chunk)).toList();
        Map<ChunkId, Map<NodeId, Verdict>> verdicts = verifier.verify(answering);
        return answering.stream()
                .map(chunk ->
                        new Judged(chunk.id(), judge(chunk, verdicts.getOrDefault(chunk.id(), Map.of()), checkedAt)))
                .toList();
    }

    /** Those of which the node has no good copy, or says nothing. */
    public List<ChunkRecord> lacking(NodeId node, List<ChunkRecord> chunks) {
        Map<ChunkId, Map<NodeId, Verdict>> verdicts = verifier.verify(chunks.stream()
                .map(chunk -> new ChunkRecord(chunk.id(), chunk.length(), chunk.crc32c(), List.of(node)))
                .toList());
        return chunks.stream()
                .filter(chunk -> verdicts.getOrDefault(chunk.id(), Map.of()).get(node) != Verdict.GOOD)
                .toList();
    }

    private static ChunkRecord without(Set<NodeId> lost, ChunkRecord chunk) {
        List<NodeId> nodes =
                chunk.nodes().stream().filter(node -> !lost.contains(node)).toList();
        return new ChunkRecord(chunk.id(), chunk.length(), chunk.crc32c(), nodes);
    }

    private ScrubPass judge(ChunkRecord chunk, Map<NodeId, Verdict> verdicts, long checkedAt) {
        List<NodeId> corrupt = located(chunk, verdicts, Verdict.CORRUPT);
        List<NodeId> missing = located(chunk, verdicts, Verdict.MISSING);
        long answered = verdicts.values().stream().filter(Verdict::isKnown).count();
        long unanswered = verdicts.size() - answered;
        List<NodeId> bad = new ArrayList<>(corrupt);
        bad.addAll(missing);
        boolean anyGood = verdicts.containsValue(Verdict.GOOD);
        long kept = 0;
        for (NodeId node : bad) {
            LOG.warn(
                    "The copy of chunk {} on node {} is {}",
                    chunk.id(),
                    node,
                    corrupt.contains(node) ? "corrupt" : "missing");
            kept += anyGood && isGone(chunk, node, checkedAt) ? 0 : 1;
        }
        // One that has moved away since the record was read may be good where it is now.
        boolean isDamaged = !bad.isEmpty() && !anyGood && bad.size() == verdicts.size();
        if (isDamaged) {
            LOG.error(
                    "Chunk {} has no good copy: corrupt on nodes {}, missing on nodes {}. What is left of it is kept",
                    chunk.id(),
                    corrupt,
                    missing);
        }
        return new ScrubPass(
                0,
                0,
                answered,
                answered * chunk.length(),
                corrupt.size(),
                missing.size(),
                kept,
                isDamaged ? 1 : 0,
                unanswered);
    }

    /** Looks again where the chunk was given a copy since: perhaps this one, made anew. */
    private boolean isGone(ChunkRecord chunk, NodeId node, long checkedAt) {
        if (retirement.dropBad(chunk.id(), node, checkedAt)) {
            return true;
        }
        long again = ask.appliedIndex();
        ChunkRecord alone = new ChunkRecord(chunk.id(), chunk.length(), chunk.crc32c(), List.of(node));
        Verdict now = verifier.verify(List.of(alone))
                .getOrDefault(chunk.id(), Map.of())
                .getOrDefault(node, Verdict.UNANSWERED);
        return now == Verdict.GOOD || (now.isKnown() && retirement.dropBad(chunk.id(), node, again));
    }

    /** Whether the chunk's record, as it is now, has a copy there. */
    public boolean isLocated(ChunkId chunk, NodeId node) {
        return ask.read(new Query.ExplainCopies(node, List.of(chunk))).equals(List.of(CopyStatus.LOCATED));
    }

    /** Without those that were moved away or deleted while they were checked. */
    private List<NodeId> located(ChunkRecord chunk, Map<NodeId, Verdict> verdicts, Verdict bad) {
        List<NodeId> found = new ArrayList<>();
        for (NodeId node : chunk.nodes()) {
            if (verdicts.get(node) == bad && isLocated(chunk.id(), node)) {
                found.add(node);
            }
        }
        return found;
    }
}
