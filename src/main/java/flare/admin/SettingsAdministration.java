package flare.admin;

import flare.admin.json.Status;
import flare.metadata.ClusterState;
import flare.metadata.Command;
import flare.metadata.CommitLimit;
import flare.metadata.FeatureLevel;
import flare.metadata.Query;
import flare.model.Fault;
import flare.model.FlareException;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Reads and changes the cluster-wide settings. */
public final class SettingsAdministration {
    private final MetadataReader reader;

    SettingsAdministration(MetadataReader reader) {
        this.reader = reader;
    }

    public CompletionStage<Status.Cluster> get() {
        return reader.read(new Query.GetCluster())
                .thenApply(cluster -> cluster.map(SettingsAdministration::toJson)
                        .orElseThrow(
                                () -> new FlareException(Fault.UNAVAILABLE, "The cluster is not initialized yet")));
    }

    /**
     * Changes the settings; stored data is adjusted in the background. Fails with CONFLICT if the number of copies
     * would exceed the number of active nodes.
     */
    public CompletionStage<Status.Cluster> change(Command.SetClusterSettings change) {
        return CommitLimit.submitAdmin(reader.metadata(), change).thenApply(SettingsAdministration::toJson);
    }

    /** Raises the feature level to complete an upgrade. Fails with CONFLICT if a voter is down or too old. */
    public CompletionStage<Status.Cluster> raiseFeatureLevel(int level) {
        return reader.read(new Query.ListSessions()).thenCompose(sessions -> {
            List<String> missing =
                    FeatureLevel.votersWithout(level, reader.metadata().status().voters(), sessions.live());
            if (!missing.isEmpty()) {
                throw new FlareException(
                        Fault.CONFLICT,
                        "Cannot raise the feature level to " + level
                                + ", because these voters are down or do not support it: " + String.join(", ", missing)
                                + ". Start them with a version that supports it, or remove them");
            }
            return get().thenCompose(cluster -> raise(cluster.featureLevel(), level));
        });
    }

    /** Raises the feature level one step at a time, because the state machine rejects jumps and downgrades. */
    private CompletionStage<Status.Cluster> raise(int from, int to) {
        int next = Math.min(from + 1, to);
        return CommitLimit.submitAdmin(reader.metadata(), new Command.RaiseFeatureLevel(next))
                .thenCompose(done -> next < to ? raise(next, to) : get());
    }

    static Status.Cluster toJson(ClusterState cluster) {
        return new Status.Cluster(
                cluster.clusterId().toString(),
                cluster.epoch(),
                cluster.featureLevel(),
                cluster.settings().wantedCopies(),
                cluster.settings().chunkBytes(),
                cluster.settings().placementStrategy());
    }
}
