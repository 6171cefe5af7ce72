package flare.background.repair.copies;

import flare.background.repair.copies.CopyVerifier.Verdict;
import flare.background.worker.BlockingMetadata;
import flare.metadata.Command.ShardLocation;
import flare.metadata.CopyStatus;
import flare.metadata.Query;
import flare.model.ChunkId;
import flare.model.NodeId;
import flare.model.NodeState;
import flare.model.layout.ChunkRecord;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies copies and handles the bad ones. A bad copy is removed from its chunk's record only if another copy has just
 * been verified, and healing then rebuilds it. If no copy is good, the record is left unchanged.
 *
 * <p>A bad shard without another good copy is removed only if enough other shards of its stripe have just been verified
 * to reconstruct it (invariant E6). Otherwise the whole stripe is left unchanged.
 *
 * <p>No chunk is reported as damaged before {@link CopyRecovery} has searched for it.
 */
public final class BadCopyHandler {

    private static final Logger LOG = LoggerFactory.getLogger(BadCopyHandler.class);

    private final BlockingMetadata metadata;
    private final CopyVerifier verifier;
    private final CopyRemoval removal;
    private final CopyRecovery recovery;

    public BadCopyHandler(BlockingMetadata metadata, CopyVerifier verifier) {
        this.metadata = metadata;
        this.verifier = verifier;
        this.removal = new CopyRemoval(metadata);
        this.recovery = new CopyRecovery(metadata, verifier);
    }

    /** @param unreadable true if a copy had a read error, so that the chunk needs another check */
    public record Result(ChunkId chunk, ScrubPass found, boolean unreadable) {}

    public Set<NodeId> lostNodes() {
        return new HashSet<>(metadata.nodesIn(NodeState.LOST));
    }

    /** Verifies the chunks' copies and drops bad ones. Copies on {@code lost} nodes are left to healing. */
    public List<Result> check(List<ChunkRecord> chunks, Set<NodeId> lost) {
        Round first = verify(chunks, lost);
        Set<ChunkId> recovered =
                recover(findUnavailable(chunks, first, first::lacksGoodCopy)).keySet();
        if (recovered.isEmpty()) {
            return resolve(first);
        }
        List<ChunkRecord> current = chunks.stream()
                .flatMap(chunk ->
                        recovered.contains(chunk.id()) ? lookUp(List.of(chunk.id())).stream() : Stream.of(chunk))
                .toList();
        return resolve(verify(current, lost));
    }

    /** See {@link CopyRecovery#recover}. */
    public Map<ChunkId, List<NodeId>> recover(Collection<ChunkRecord> chunks) {
        return recovery.recover(chunks);
    }

    /** Searches for the chunks that cannot be read or rebuilt now, for whatever reason. Returns true if any was found. */
    public boolean recoverUnavailable(List<ChunkId> ids) {
        List<ChunkRecord> chunks = lookUp(ids);
        Round round = verify(chunks, lostNodes());
        return !recover(findUnavailable(chunks, round, chunk -> !round.hasGoodCopy(chunk)))
                .isEmpty();
    }

    /** Like {@link #recoverUnavailable}, but reads the recorded copies of a chunk only if a dropped copy is good. */
    public boolean recoverFromDropped(List<ChunkId> ids) {
        return recoverUnavailable(recovery.findWithUnrecordedCopy(lookUp(ids)));
    }

    private Round verify(List<ChunkRecord> chunks, Set<NodeId> lost) {
        long checkedAt = metadata.appliedIndex();
        List<ChunkRecord> reachable =
                chunks.stream().map(chunk -> without(lost, chunk)).toList();
        return new Round(
                reachable, checkedAt, lost, new HashSet<>(reachable), new HashMap<>(verifier.verify(reachable)));
    }

    /** Returns the chunks that lack a good copy and cannot be rebuilt, including other such shards of their stripes. */
    private Collection<ChunkRecord> findUnavailable(
            List<ChunkRecord> chunks, Round round, Predicate<ChunkRecord> lacksGoodCopy) {
        Map<ChunkId, ChunkRecord> unavailable = new HashMap<>();
        for (ChunkRecord chunk : chunks) {
            if (!lacksGoodCopy.test(chunk) || unavailable.containsKey(chunk.id())) {
                continue;
            }
            if (chunk.shard().isPresent()) {
                checkStripe(chunk, round)
                        .filter(check -> check.sourcesFor(chunk.id()).isEmpty())
                        .stream()
                        .flatMap(check -> check.stripe().shards().stream())
                        .filter(lacksGoodCopy)
                        .forEach(shard -> unavailable.put(shard.id(), shard));
            } else if (!chunk.nodes().isEmpty()) {
                unavailable.put(chunk.id(), chunk);
            }
        }
        return unavailable.values();
    }

    private List<Result> resolve(Round round) {
        Map<ChunkId, Map<NodeId, Verdict>> verdicts = Map.copyOf(round.verdicts);
        return round.chunks.stream()
                .map(chunk -> {
                    Map<NodeId, Verdict> byNode = verdicts.getOrDefault(chunk.id(), Map.of());
                    return new Result(
                            chunk.id(), check(chunk, byNode, round), byNode.containsValue(Verdict.UNREADABLE));
                })
                .toList();
    }

    /**
     * The state of one call of {@link #check}. It lets the bad shards of a stripe share the verification of the others.
     *
     * @param verified the records, without their LOST nodes, whose results are in {@code verdicts}
     */
    private record Round(
            List<ChunkRecord> chunks,
            long checkedAt,
            Set<NodeId> lost,
            Set<ChunkRecord> verified,
            Map<ChunkId, Map<NodeId, Verdict>> verdicts) {

        boolean hasGoodCopy(ChunkRecord chunk) {
            return verdicts.getOrDefault(chunk.id(), Map.of()).containsValue(Verdict.GOOD);
        }

        /** Returns true if no copy is good. Returns false if the chunk has copies, but none could be checked. */
        boolean lacksGoodCopy(ChunkRecord chunk) {
            Collection<Verdict> found =
                    verdicts.getOrDefault(chunk.id(), Map.of()).values();
            return !found.contains(Verdict.GOOD)
                    && (found.isEmpty() || found.stream().anyMatch(Verdict::isKnown));
        }
    }

    /** Returns the chunks whose copy on the node is missing, corrupt or could not be verified. */
    public List<ChunkRecord> withoutGoodCopy(NodeId node, List<ChunkRecord> chunks) {
        Map<ChunkId, Map<NodeId, Verdict>> verdicts = verifier.verify(chunks.stream()
                .map(chunk -> new ChunkRecord(chunk.id(), chunk.length(), chunk.crc32c(), List.of(node)))
                .toList());
        return chunks.stream()
                .filter(chunk -> verdicts.getOrDefault(chunk.id(), Map.of()).get(node) != Verdict.GOOD)
                .toList();
    }

    private static ChunkRecord without(Set<NodeId> lost, ChunkRecord chunk) {
        return chunk.withNodes(
                chunk.nodes().stream().filter(node -> !lost.contains(node)).toList());
    }

    private ScrubPass check(ChunkRecord chunk, Map<NodeId, Verdict> verdicts, Round round) {
        List<NodeId> corrupt = located(chunk, verdicts, Verdict.CORRUPT);
        List<NodeId> missing = located(chunk, verdicts, Verdict.MISSING);
        long checked = verdicts.values().stream().filter(Verdict::isKnown).count();
        long unanswered = verdicts.size() - checked;
        List<NodeId> bad = new ArrayList<>(corrupt);
        bad.addAll(missing);
        boolean anyGood = verdicts.containsValue(Verdict.GOOD);
        Optional<StripeCheck> stripe =
                bad.isEmpty() || anyGood || chunk.shard().isEmpty() ? Optional.empty() : checkStripe(chunk, round);
        Optional<List<ShardLocation>> sources = stripe.flatMap(check -> check.sourcesFor(chunk.id()));
        long kept = 0;
        for (NodeId node : bad) {
            LOG.warn(
                    "The copy of chunk {} on node {} is {}",
                    chunk.id(),
                    node,
                    corrupt.contains(node) ? "corrupt" : "missing");
            boolean dropped = sources.isPresent()
                    ? removal.dropShard(chunk.id(), node, sources.get(), round.checkedAt)
                    : anyGood && dropIfStillBad(chunk, node, round.checkedAt);
            kept += dropped ? 0 : 1;
        }
        // Report damage only if every copy is confirmed bad. A copy that has just moved may be good on its new node.
        boolean isDamaged = !bad.isEmpty() && !anyGood && bad.size() == verdicts.size();
        if (chunk.shard().isPresent()) {
            isDamaged = stripe.filter(StripeCheck::isUnrecoverable).isPresent();
            stripe.filter(StripeCheck::isUnrecoverable).ifPresent(check -> logUnrecoverable(chunk, check));
        } else if (isDamaged) {
            LOG.error(
                    "Chunk {} has no good copy: corrupt on nodes {}, missing on nodes {}. The corrupt "
                            + "copies are kept. Run 'flare fsck --disks' to list objects with lost chunks.",
                    chunk.id(),
                    corrupt,
                    missing);
        }
        return new ScrubPass(
                0,
                0,
                checked,
                checked * chunk.length(),
                corrupt.size(),
                missing.size(),
                kept,
                isDamaged ? 1 : 0,
                unanswered);
    }

    /** Verifies those shards of the chunk's stripe that this round has not verified at their current locations. */
    private Optional<StripeCheck> checkStripe(ChunkRecord chunk, Round round) {
        return metadata.read(new Query.GetStripe(chunk.id())).map(stripe -> {
            List<ChunkRecord> unverified = stripe.shards().stream()
                    .map(shard -> without(round.lost, shard))
                    .filter(shard -> !round.verified.contains(shard))
                    .toList();
            round.verdicts.putAll(verifier.verify(unverified));
            round.verified.addAll(unverified);
            return StripeCheck.of(stripe, round.verdicts);
        });
    }

    private static void logUnrecoverable(ChunkRecord shard, StripeCheck check) {
        LOG.error(
                "Shard {} cannot be reconstructed: its stripe needs {} good shards, but has {}. All of its "
                        + "shards are kept. Run 'flare fsck --disks' to list the affected objects.",
                shard.id(),
                check.stripe().dataShards(),
                check.good().size());
    }

    /**
     * Drops a bad copy. If the chunk has gained a copy since the check, the bad copy is first verified again, because
     * it may have been rewritten.
     */
    private boolean dropIfStillBad(ChunkRecord chunk, NodeId node, long checkedAt) {
        if (removal.dropBad(chunk.id(), node, checkedAt)) {
            return true;
        }
        long again = metadata.appliedIndex();
        ChunkRecord alone = new ChunkRecord(chunk.id(), chunk.length(), chunk.crc32c(), List.of(node));
        Verdict now = verifier.verify(List.of(alone))
                .getOrDefault(chunk.id(), Map.of())
                .getOrDefault(node, Verdict.UNKNOWN);
        return now == Verdict.GOOD || (now.isKnown() && removal.dropBad(chunk.id(), node, again));
    }

    /** Returns the current records of those chunks that still exist. */
    public List<ChunkRecord> lookUp(List<ChunkId> chunks) {
        return chunks.stream().flatMap(id -> metadata.findChunk(id).stream()).toList();
    }

    public boolean isLocated(ChunkId chunk, NodeId node) {
        return metadata.read(new Query.ExplainCopies(node, List.of(chunk))).equals(List.of(CopyStatus.LOCATED));
    }

    /** Returns the nodes with the given verdict, except those whose copy was moved or deleted meanwhile. */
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
