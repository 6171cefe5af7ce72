package flare.admin;

import flare.admin.json.NodeStatus;
import flare.admin.json.Status;
import flare.metadata.ClusterState;
import flare.metadata.Command;
import flare.metadata.CommitLimit;
import flare.metadata.FeatureLevel;
import flare.metadata.Query;
import flare.metadata.WorkerCursor;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.layout.Coding;
import flare.model.layout.CodingChoice;
import flare.model.layout.CodingPolicy;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Reads and changes the cluster-wide settings. */
public final class SettingsAdministration {
    private final MetadataReader reader;
    private final ClusterNodes dataNodes;

    SettingsAdministration(MetadataReader reader, ClusterNodes dataNodes) {
        this.reader = reader;
        this.dataNodes = dataNodes;
    }

    public CompletionStage<Status.Cluster> get() {
        return readCluster().thenApply(SettingsAdministration::toJson);
    }

    private CompletableFuture<ClusterState> readCluster() {
        return reader.read(new Query.GetCluster())
                .thenApply(cluster -> cluster.orElseThrow(
                        () -> new FlareException(Fault.UNAVAILABLE, "The cluster is not initialized yet")));
    }

    /**
     * Changes the settings; stored data is adjusted in the background. Fails with CONFLICT if the number of copies
     * would exceed the number of active nodes.
     */
    public CompletionStage<Status.Cluster> change(Command.SetClusterSettings change) {
        return CommitLimit.submitAdmin(reader.metadata(), change).thenApply(SettingsAdministration::toJson);
    }

    /**
     * Changes how new objects are stored. Fails with CONFLICT if the feature level is too low or the nodes cannot hold
     * a stripe. A new cluster no longer waits for its configured scheme after {@code coding} has been set.
     */
    public CompletionStage<Status.Cluster> changeCoding(CodingChange change) {
        CompletableFuture<ClusterState> cluster = readCluster();
        CompletableFuture<List<NodeStatus>> nodes = dataNodes.list();
        CompletableFuture<Query.Space> space = reader.read(new Query.GetSpace());
        return CompletableFuture.allOf(cluster, nodes, space)
                .thenApply(read -> change.resolve(
                        cluster.join(), nodes.join(), space.join().blobBytes()))
                .thenCompose(policy ->
                        CommitLimit.submitAdmin(reader.metadata(), new Command.SetCoding(policy, OptionalLong.empty())))
                .thenCompose(changed -> change.choice().isEmpty()
                        ? CompletableFuture.completedStage(changed)
                        : clearInitialCoding().thenApply(done -> changed))
                .thenApply(SettingsAdministration::toJson);
    }

    private CompletionStage<Command.Done> clearInitialCoding() {
        return CommitLimit.submitAdmin(
                reader.metadata(), new Command.ControlWorker(WorkerCursor.INITIAL_CODING, Command.WorkerAction.RESUME));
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
        CodingPolicy coding = cluster.settings().coding();
        return new Status.Cluster(
                cluster.clusterId().toString(),
                cluster.epoch(),
                cluster.featureLevel(),
                cluster.settings().wantedCopies(),
                cluster.settings().chunkBytes(),
                cluster.settings().placementStrategy(),
                CodingChoice.of(coding).toString(),
                coding.scheme().map(Coding::toString).orElse(null),
                coding.domain().name().toLowerCase(Locale.ROOT));
    }
}
