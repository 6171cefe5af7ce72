package flare.metadata.state;

import flare.metadata.ClusterSettings;
import flare.metadata.ClusterState;
import flare.metadata.Command;
import flare.model.BucketName;
import flare.model.ChunkId;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.NodeId;
import flare.model.NodeInfo;
import flare.model.NodeState;
import flare.model.layout.ChunkRecord;
import flare.model.layout.Coding;
import flare.model.layout.CodingPolicy;
import flare.model.layout.Stripe;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The model's cluster: its identity, settings and feature level. */
final class ModelCluster {

    private static final BucketName FIRST_BUCKET = new BucketName("object");

    /** Null until the cluster is initialized. */
    @Nullable
    ClusterState state;

    private final ModelWorkers workers;

    ModelCluster(ModelWorkers workers) {
        this.workers = workers;
    }

    ClusterState init(Command.InitCluster init, ModelBuckets buckets) {
        if (state == null) {
            state = new ClusterState(init.clusterId(), 1, 0, init.settings());
            if (buckets.named(FIRST_BUCKET).isEmpty()) {
                buckets.create(new Command.CreateBucket(FIRST_BUCKET));
            }
        }
        return state;
    }

    Command.Done raise(int level, ModelSessions sessions) {
        ClusterState old = initialized();
        if (level != old.featureLevel()) {
            ModelEntry.require(level == old.featureLevel() + 1 && sessions.support(level), Fault.CONFLICT, "level");
            state = new ClusterState(old.clusterId(), level, old.epoch(), old.settings());
        }
        return new Command.Done();
    }

    ClusterState set(Command.SetClusterSettings set, ModelNodes nodes) {
        ClusterState cluster = initialized();
        ClusterSettings old = cluster.settings();
        int copies = set.copies().orElse(old.wantedCopies());
        String strategy = set.strategy().orElse(old.placementStrategy());
        int parity = old.coding().scheme().map(Coding::parity).orElse(0);
        ModelEntry.require(
                cluster.featureLevel() < 7 || copies >= Math.min(old.wantedCopies(), parity + 1),
                Fault.CONFLICT,
                "too few copies for the scheme");
        if (copies != old.wantedCopies()) {
            long active = nodes.all.values().stream()
                    .filter(node -> node.state() == NodeState.ACTIVE)
                    .count();
            ModelEntry.require(copies <= active, Fault.CONFLICT, "too few nodes");
            workers.copiesChanged();
        }
        if (!strategy.equals(old.placementStrategy())) {
            workers.nodesChanged();
        }
        state = new ClusterState(
                cluster.clusterId(),
                cluster.featureLevel(),
                cluster.epoch(),
                new ClusterSettings(copies, old.chunkBytes(), strategy, old.coding()));
        return state;
    }

    /** Restarts the zone check if the loss of one zone would destroy the chunk, or more shards than there is parity. */
    void onLocationsChanged(ChunkRecord chunk, Optional<Stripe> stripe, ModelNodes nodes) {
        for (NodeInfo node : nodes.all.values()) {
            Predicate<NodeId> inZone = other -> nodes.get(other).zone().equals(node.zone());
            boolean concentrated = stripe.isPresent()
                    ? stripe.get().shards().stream()
                                    .filter(shard -> shard.nodes().stream().anyMatch(inZone))
                                    .count()
                            > stripe.get().coding().parity()
                    : chunk.nodes().size() > 1 && chunk.nodes().stream().allMatch(inZone);
            if (concentrated) {
                workers.restartZoneCheck();
            }
        }
    }

    ClusterState setCoding(Command.SetCoding set, ModelNodes nodes) {
        requireCodingLevel();
        ClusterState cluster = initialized();
        ClusterSettings old = cluster.settings();
        CodingPolicy policy = set.policy();
        if (set.term().isPresent()) {
            ModelEntry.require(
                    old.coding().auto() && old.coding().domain() == policy.domain(), Fault.CONFLICT, "changed");
        }
        int copies = old.wantedCopies();
        if (policy.scheme().isPresent()) {
            Coding scheme = policy.scheme().get();
            List<String> zones = new ArrayList<>();
            for (NodeInfo node : nodes.all.values()) {
                boolean leaving = node.state() == NodeState.REMOVED || node.state() == NodeState.DRAINING;
                if (!leaving && Collections.frequency(zones, node.zone()) < policy.zoneLimit(scheme)) {
                    zones.add(node.zone());
                }
            }
            ModelEntry.require(zones.size() >= scheme.width(), Fault.CONFLICT, "too few nodes");
            if (copies <= scheme.parity()) {
                copies = scheme.parity() + 1;
                workers.copiesChanged();
            }
        }
        if (policy.domain() != old.coding().domain()) {
            workers.nodesChanged();
        }
        state = new ClusterState(
                cluster.clusterId(),
                cluster.featureLevel(),
                cluster.epoch(),
                new ClusterSettings(copies, old.chunkBytes(), old.placementStrategy(), policy));
        return state;
    }

    void requireCodingLevel() {
        ModelEntry.require(initialized().featureLevel() >= 6, Fault.CONFLICT, "feature level");
    }

    private ClusterState initialized() {
        if (state == null) {
            throw new FlareException(Fault.CONFLICT, "no cluster");
        }
        return state;
    }

    /** Requests a rebalance if an ACTIVE node's new shard shares that node or exceeds the zone limit. */
    void onShardLocated(Stripe stripe, ChunkId shard, NodeId node, ModelNodes nodes) {
        if (state != null
                && ModelStripes.isMisplaced(
                        stripe, shard, node, nodes, state.settings().coding())) {
            workers.shardMisplaced();
        }
    }

    /** Restarts the policy worker if a new blob has an outdated number of wanted copies. */
    void onBlobCreated(int wantedCopies) {
        if (state != null && state.settings().wantedCopies() != wantedCopies) {
            workers.otherCopies();
        }
    }
}
