package flare.repair.heal;

import flare.data.DataNode;
import flare.data.DataNodes;
import flare.metadata.ClusterState;
import flare.metadata.Query;
import flare.model.ChunkId;
import flare.model.NodeId;
import flare.model.NodeInfo;
import flare.model.layout.ChunkRecord;
import flare.model.layout.CodingPolicy;
import flare.model.layout.Stripe;
import flare.placement.ExcludedNodes;
import flare.placement.Placement;
import flare.worker.BlockingMetadata;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Chooses the node for each new copy. A shard goes to a node outside its stripe (invariant E3). It stays within the
 * zone limit if possible, but exceeds the limit rather than wait, because rebalancing can move it later.
 */
final class CopyTargets {

    record Target(NodeId id, DataNode node) {}

    private final BlockingMetadata metadata;
    private final DataNodes dataNodes;
    private final Placement placement;
    private final PullTargets pullTargets;
    private final FailedTargets failedTargets = new FailedTargets();

    CopyTargets(BlockingMetadata metadata, DataNodes dataNodes, Placement placement, PullTargets pullTargets) {
        this.metadata = metadata;
        this.dataNodes = dataNodes;
        this.placement = placement;
        this.pullTargets = pullTargets;
    }

    Batch newBatch(Map<NodeId, NodeInfo> nodes, boolean hasShards) {
        Optional<ClusterState> cluster = hasShards ? metadata.read(new Query.GetCluster()) : Optional.empty();
        return new Batch(nodes, cluster.map(state -> state.settings().coding()).orElse(CodingPolicy.OFF));
    }

    /** Returns the node as a target, or empty if it is hung or unknown. */
    Optional<Target> available(NodeId id) {
        return pullTargets.isHung(id) ? Optional.empty() : dataNodes.find(id).map(node -> new Target(id, node));
    }

    void failed(ChunkId chunk, NodeId target, RuntimeException cause) {
        if (cause instanceof Reconstructions.RefusedException) {
            failedTargets.exclude(chunk, target);
        } else {
            failedTargets.add(chunk, target);
        }
    }

    void succeeded(ChunkId chunk) {
        failedTargets.forget(chunk);
    }

    /** The choices for one batch of chunks, which may contain several shards of the same stripe. */
    final class Batch {
        private final Map<NodeId, NodeInfo> nodes;
        private final CodingPolicy policy;
        /** The latest target of each shard in this batch. These targets are not in the stripes' records yet. */
        private final Map<ChunkId, NodeId> chosen = new HashMap<>();

        private Batch(Map<NodeId, NodeInfo> nodes, CodingPolicy policy) {
            this.nodes = nodes;
            this.policy = policy;
        }

        Optional<Target> choose(ChunkRecord chunk, Optional<Stripe> stripe, Set<NodeId> rejected) {
            chosen.remove(chunk.id());
            Set<NodeId> staying = new HashSet<>(stripe.map(this::occupied).orElse(Set.of()));
            staying.addAll(chunk.nodes());
            Set<NodeId> avoided = new HashSet<>(staying);
            // Copies on LOST or DRAINING nodes will be dropped, so the new copy may share a zone with them.
            staying.removeIf(node -> Evacuation.isLeaving(nodes.get(node)));
            avoided.addAll(rejected);
            Set<NodeId> failed = failedTargets.of(chunk.id());
            avoided.addAll(failed);
            while (true) {
                List<NodeId> placed = place(chunk, stripe, new ExcludedNodes(staying, avoided));
                if (placed.isEmpty()) {
                    failedTargets.forget(chunk.id());
                    return failed.isEmpty() ? Optional.empty() : choose(chunk, stripe, rejected);
                }
                Optional<Target> target = available(placed.get(0));
                if (target.isPresent()) {
                    chosen.put(chunk.id(), placed.get(0));
                    return target;
                }
                avoided.add(placed.get(0));
            }
        }

        private Set<NodeId> occupied(Stripe stripe) {
            Set<NodeId> occupied = new HashSet<>(stripe.nodes());
            stripe.shards().stream()
                    .flatMap(shard -> Stream.ofNullable(chosen.get(shard.id())))
                    .forEach(occupied::add);
            return occupied;
        }

        private List<NodeId> place(ChunkRecord chunk, Optional<Stripe> stripe, ExcludedNodes excluded) {
            if (stripe.isEmpty()) {
                return metadata.await(placement.place(chunk.id(), 1, excluded));
            }
            ChunkId first = stripe.get().id();
            int zoneLimit = policy.zoneLimit(stripe.get().coding());
            List<NodeId> placed = metadata.await(placement.placeStripe(first, 1, zoneLimit, excluded));
            return placed.isEmpty()
                    ? metadata.await(
                            placement.placeStripe(first, 1, excluded.holders().size() + 1, excluded))
                    : placed;
        }
    }
}
