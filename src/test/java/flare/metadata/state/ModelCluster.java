package flare.metadata.state;

import flare.metadata.ClusterSettings;
import flare.metadata.ClusterState;
import flare.metadata.Command;
import flare.model.BucketName;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.NodeState;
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
                new ClusterSettings(copies, old.chunkBytes(), strategy));
        return state;
    }

    private ClusterState initialized() {
        if (state == null) {
            throw new FlareException(Fault.CONFLICT, "no cluster");
        }
        return state;
    }

    /** Restarts the policy worker if a new blob has an outdated number of wanted copies. */
    void onBlobCreated(int wantedCopies) {
        if (state != null && state.settings().wantedCopies() != wantedCopies) {
            workers.otherCopies();
        }
    }
}
