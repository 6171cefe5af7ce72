package flare.background.repair.heal;

import flare.background.repair.copies.CopyVerifier;
import flare.background.repair.copies.CopyVerifier.Verdict;
import flare.background.repair.heal.Pulls.PlannedPull;
import flare.chunk.ParityMatrix;
import flare.data.DataNode.CopyReceipt;
import flare.data.DataNode.ReconstructRequest;
import flare.data.DataNode.ShardSource;
import flare.data.DataNodeException;
import flare.data.DataNodeException.Kind;
import flare.model.ChunkId;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.NodeId;
import flare.model.NodeInfo;
import flare.model.NodeState;
import flare.model.layout.ChunkRecord;
import flare.model.layout.Stripe;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Instructs a data node to reconstruct a shard from other shards of its stripe.
 *
 * <p>The first attempt trusts the records. If it fails, all other shards are verified on their nodes, and a second
 * attempt uses only good ones. This avoids trying every combination of sources.
 */
final class Reconstructions {

    /** The number of consecutive calls in the worst case: an attempt, the verification and another attempt. */
    static final int MAX_CALLS = 3;

    private static final Logger LOG = LoggerFactory.getLogger(Reconstructions.class);

    /** Thrown if the target rejects the request itself, so that other sources would not help. */
    static final class RefusedException extends RuntimeException {
        RefusedException(PlannedPull plan, DataNodeException cause) {
            super("node " + plan.target() + " refused to reconstruct shard "
                    + plan.chunk().id() + ": " + cause.getMessage());
        }
    }

    private record Location(ChunkRecord shard, NodeInfo node) {}

    private final PullTargets targets;
    private final Copier.Sources sources;
    private final CopyVerifier verifier;

    Reconstructions(PullTargets targets, Copier.Sources sources, CopyVerifier verifier) {
        this.targets = targets;
        this.sources = sources;
        this.verifier = verifier;
    }

    /** Reconstructs the planned shard. Returns the other shards that turned out to be corrupt or missing. */
    CompletionStage<List<ChunkRecord>> run(PlannedPull plan, Stripe stripe, Map<NodeId, NodeInfo> nodes) {
        List<Location> candidates = candidates(plan.chunk().id(), stripe, nodes);
        return attempt(plan, stripe, candidates)
                .thenApply(receipt -> List.<ChunkRecord>of())
                .exceptionallyCompose(failure -> mayBeCausedBySource(plan, failure)
                        ? retryWithVerified(plan, stripe, candidates, failure)
                        : CompletableFuture.failedStage(failure));
    }

    List<NodeId> firstSources(ChunkId wanted, Stripe stripe, Map<NodeId, NodeInfo> nodes) {
        return candidates(wanted, stripe, nodes).stream()
                .limit(stripe.dataShards())
                .map(location -> location.node.id())
                .toList();
    }

    /** Returns the locations of the other shards, best first. Data shards come before parity, which costs more CPU. */
    private List<Location> candidates(ChunkId wanted, Stripe stripe, Map<NodeId, NodeInfo> nodes) {
        List<Location> candidates = new ArrayList<>();
        for (ChunkRecord shard : stripe.shards()) {
            for (NodeId id : shard.nodes()) {
                NodeInfo node = nodes.get(id);
                if (!shard.id().equals(wanted) && node != null && node.state() != NodeState.LOST) {
                    candidates.add(new Location(shard, node));
                }
            }
        }
        candidates.sort(Comparator.comparing(location -> location.node.id(), sources.bestFirst()));
        return candidates;
    }

    private boolean mayBeCausedBySource(PlannedPull plan, Throwable failure) {
        return targets.isAvailable(plan.target())
                && FlareException.unwrap(failure) instanceof DataNodeException error
                && error.kind() != Kind.FULL;
    }

    private CompletionStage<List<ChunkRecord>> retryWithVerified(
            PlannedPull plan, Stripe stripe, List<Location> candidates, Throwable failure) {
        LOG.warn(
                "Failed to reconstruct shard {} on node {}: {}",
                plan.chunk().id(),
                plan.target(),
                FlareException.unwrap(failure).getMessage());
        List<ChunkRecord> others =
                candidates.stream().map(Location::shard).distinct().toList();
        return verifier.start(others).thenCompose(verdicts -> {
            List<Location> good = new ArrayList<>();
            Set<ChunkRecord> bad = new LinkedHashSet<>();
            for (Location location : candidates) {
                Verdict verdict = verdicts.getOrDefault(location.shard.id(), Map.of())
                        .getOrDefault(location.node.id(), Verdict.UNKNOWN);
                if (verdict == Verdict.GOOD || verdict == Verdict.CORRUPT) {
                    plan.verifiedBytes().addAndGet(location.shard.length());
                }
                if (verdict == Verdict.GOOD) {
                    good.add(location);
                } else if (verdict.isKnown()) {
                    bad.add(location.shard);
                }
            }
            // Vary the sources between retries, because the target may be unable to reach a node that looks good here.
            Collections.shuffle(good, new Random(plan.generation()));
            return attempt(plan, stripe, good).thenApply(receipt -> List.copyOf(bad));
        });
    }

    private CompletionStage<CopyReceipt> attempt(PlannedPull plan, Stripe stripe, List<Location> candidates) {
        ChunkRecord shard = plan.chunk();
        Map<Integer, Location> byPosition = new LinkedHashMap<>();
        candidates.forEach(location -> byPosition.putIfAbsent(stripe.positionOf(location.shard.id()), location));
        if (byPosition.size() < stripe.dataShards()) {
            return CompletableFuture.failedStage(new FlareException(
                    Fault.DATA_DAMAGED, HealTargets.tooFewShards(shard, byPosition.size(), stripe.dataShards())));
        }
        if (!targets.isAvailable(plan.target())) {
            return CompletableFuture.failedStage(PullTargets.unavailable(plan.target()));
        }
        List<Location> used =
                byPosition.values().stream().limit(stripe.dataShards()).toList();
        return targets.withTimeout(plan.target(), plan.node().reconstruct(shard.id(), request(plan, stripe, used)))
                .exceptionallyCompose(failure -> CompletableFuture.failedStage(translate(plan, failure)))
                .thenApply(receipt -> {
                    if (!receipt.matches(shard)) {
                        throw new DataNodeException(
                                Kind.CHECKSUM_MISMATCH,
                                "the reconstructed shard " + shard.id() + " does not match its record");
                    }
                    return receipt;
                });
    }

    private static ReconstructRequest request(PlannedPull plan, Stripe stripe, List<Location> used) {
        int[] factors = ParityMatrix.factors(
                stripe.positionOf(plan.chunk().id()),
                used.stream()
                        .map(location -> stripe.positionOf(location.shard.id()))
                        .toList());
        List<ShardSource> sources = new ArrayList<>();
        for (int i = 0; i < factors.length; i++) {
            ChunkRecord shard = used.get(i).shard;
            NodeInfo node = used.get(i).node;
            sources.add(new ShardSource(
                    shard.id().ordinal(), factors[i], node.uuid(), node.url(), shard.length(), shard.crc32c()));
        }
        return new ReconstructRequest(
                sources, plan.chunk().length(), plan.chunk().crc32c(), plan.generation());
    }

    /** Converts every failure to an exception that {@link Copier} handles, so that one shard cannot fail a batch. */
    private static RuntimeException translate(PlannedPull plan, Throwable failure) {
        Throwable cause = FlareException.unwrap(failure);
        if (cause instanceof DataNodeException error) {
            return error.kind() == Kind.REFUSED ? new RefusedException(plan, error) : error;
        }
        return new DataNodeException(
                Kind.UNREACHABLE,
                "node " + plan.target() + " failed to reconstruct shard "
                        + plan.chunk().id() + ": " + cause);
    }
}
