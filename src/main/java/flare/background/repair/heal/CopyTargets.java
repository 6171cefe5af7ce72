package flare.background.repair.heal;

import flare.background.worker.BlockingMetadata;
import flare.data.DataNode;
import flare.data.DataNodes;
import flare.metadata.ClusterState;
import flare.metadata.Query;
import flare.model.ChunkId;
import flare.model.DiskClass;
import flare.model.NodeId;
import flare.model.NodeInfo;
import flare.model.layout.ChunkRecord;
import flare.model.layout.CodingPolicy;
import flare.model.layout.Stripe;
import flare.placement.ExcludedNodes;
import flare.placement.Placement;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Chooses the node for each new copy. A shard goes to a node outside its stripe (invariant E3). It stays within the
 * zone limit if possible, but exceeds the limit rather than wait, because rebalancing can move it later. The only
 * exception is one short wait for a node that is deleting its old copy of the shard.
 */
final class CopyTargets {

    private static final int MAX_WAITING = 5_000;

    record Target(NodeId id, DataNode node) {}

    private final BlockingMetadata metadata;
    private final DataNodes dataNodes;
    private final Placement placement;
    private final PullTargets pullTargets;
    private final FailedTargets failedTargets = new FailedTargets();
    /** Shards that have already waited for the deletion of their old copy, oldest first. */
    private final Set<ChunkId> waited = new LinkedHashSet<>();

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
        waited.remove(chunk);
    }

    /** Returns true if the shard may wait until its next attempt. Each shard may wait only once per repair. */
    boolean tryWait(ChunkId shard) {
        if (waited.size() < MAX_WAITING) {
            return waited.add(shard);
        }
        waited.remove(waited.iterator().next());
        return false;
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

        /** Returns true if the target's zone already has as many other shards of the stripe as it may hold. */
        boolean exceedsZoneLimit(ChunkId shard, Stripe stripe, NodeId target) {
            Set<NodeId> others = new HashSet<>();
            for (ChunkRecord other : stripe.shards()) {
                if (!other.id().equals(shard)) {
                    NodeId moved = chosen.get(other.id());
                    others.addAll(moved == null ? other.nodes() : List.of(moved));
                }
            }
            long inZone = others.stream()
                    .filter(node ->
                            !Evacuation.isLeaving(nodes.get(node)) && zone(node).equals(zone(target)))
                    .count();
            return inZone >= policy.zoneLimit(stripe.coding());
        }

        /** Replaces the target that {@link #choose} returned for the shard. */
        void reserve(ChunkId shard, NodeId target) {
            chosen.put(shard, target);
        }

        /** Returns true if the stripe can lose another shard and still be reconstructed. */
        boolean hasSpareShard(Stripe stripe) {
            long healthy = stripe.shards().stream()
                    .filter(shard -> shard.nodes().stream().anyMatch(pullTargets::isAvailable))
                    .count();
            return healthy > stripe.dataShards();
        }

        private Optional<String> zone(NodeId node) {
            return Optional.ofNullable(nodes.get(node)).map(NodeInfo::zone);
        }

        private Set<NodeId> occupied(Stripe stripe) {
            Set<NodeId> occupied = new HashSet<>(stripe.nodes());
            stripe.shards().stream()
                    .flatMap(shard -> Stream.ofNullable(chosen.get(shard.id())))
                    .forEach(occupied::add);
            return occupied;
        }

        private List<NodeId> place(ChunkRecord chunk, Optional<Stripe> stripe, ExcludedNodes excluded) {
            Placement inClass = placement.in(
                    Stream.concat(chunk.nodes().stream(), stripe.stream().flatMap(all -> all.nodes().stream()))
                            .flatMap(holder -> Stream.ofNullable(nodes.get(holder)))
                            .map(NodeInfo::diskClass)
                            .findFirst()
                            .orElse(DiskClass.DEFAULT));
            if (stripe.isEmpty()) {
                return metadata.await(inClass.place(chunk.id(), 1, excluded));
            }
            ChunkId first = stripe.get().id();
            int zoneLimit = policy.zoneLimit(stripe.get().coding());
            List<NodeId> placed = metadata.await(inClass.placeStripe(first, 1, zoneLimit, excluded));
            return placed.isEmpty()
                    ? metadata.await(
                            inClass.placeStripe(first, 1, excluded.holders().size() + 1, excluded))
                    : placed;
        }
    }
}
