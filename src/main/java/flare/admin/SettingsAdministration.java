package flare.admin;

import flare.admin.json.NodeStatus;
import flare.admin.json.Status;
import flare.metadata.ClusterSettings;
import flare.metadata.ClusterState;
import flare.metadata.Command;
import flare.metadata.CommitLimit;
import flare.metadata.DefaultClassData;
import flare.metadata.FeatureLevel;
import flare.metadata.Query;
import flare.metadata.StoreFlag;
import flare.model.DiskClass;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.layout.Coding;
import flare.model.layout.CodingChoice;
import flare.model.layout.CodingPolicy;
import flare.model.layout.CopyIncrease;
import flare.model.layout.StripeCapacity;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Reads and changes the cluster-wide settings. */
public final class SettingsAdministration {
    private final MetadataReader reader;
    private final ClusterNodes dataNodes;
    private final Function<ClusterSettings, CompletionStage<?>> awaitInUse;

    /** @param awaitInUse completes when this process uses the given settings for uploads, or after a timeout */
    public SettingsAdministration(
            MetadataReader reader, ClusterNodes dataNodes, Function<ClusterSettings, CompletionStage<?>> awaitInUse) {
        this.reader = reader;
        this.dataNodes = dataNodes;
        this.awaitInUse = awaitInUse;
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
     * would exceed the number of active nodes, or would be too low for the coding scheme.
     */
    public CompletionStage<Status.Cluster> change(Command.SetClusterSettings change) {
        return apply(change).thenApply(SettingsAdministration::toJson);
    }

    /**
     * Changes how new objects are stored. Fails with CONFLICT if the nodes cannot hold
     * a stripe. A new cluster no longer waits for its configured scheme after {@code coding} has been set.
     * Unless {@code forced} is set, the change also fails if it raises the number of copies and the existing data would
     * then not fit.
     */
    public CompletionStage<Status.Cluster> changeCoding(CodingChange change, boolean forced) {
        CompletableFuture<ClusterState> cluster = readCluster();
        CompletableFuture<List<NodeStatus>> nodes =
                dataNodes.list().thenApply(all -> NodeStatus.inClass(all, DiskClass.DEFAULT));
        CompletableFuture<Query.Space> space = reader.read(new Query.GetSpace());
        CompletableFuture<Query.StripeCounts> stripes = reader.read(new Query.GetStripeCounts());
        return CompletableFuture.allOf(cluster, nodes, space, stripes).thenCompose(read -> {
            int copies = cluster.join().settings().wantedCopies();
            DefaultClassData data = DefaultClassData.of(
                    cluster.join().settings(), space.join(), stripes.join(), CodingChange.disks(nodes.join()));
            CodingPolicy policy = change.resolve(cluster.join(), nodes.join(), data.storedBytes());
            Optional<CopyIncrease> increase = policy.scheme()
                    .flatMap(scheme -> CopyIncrease.of(copies, scheme, data.storedBytes(), data.codedBytes()));
            if (increase.isPresent() && !forced) {
                CodingChange.requireSpaceForCopies(policy.scheme().orElseThrow(), increase.get(), nodes.join());
            }
            return apply(new Command.SetCoding(policy, OptionalLong.empty()))
                    .thenCompose(changed -> change.choice().isEmpty()
                            ? CompletableFuture.completedStage(changed)
                            : CommitLimit.submitAdmin(reader.metadata(), StoreFlag.INITIAL_CODING.clear())
                                    .thenApply(done -> changed))
                    .thenApply(changed -> toJson(changed, warning(changed.settings(), increase)));
        });
    }

    /**
     * Records that an operator has chosen the settings, so that Flare does not raise them, and then makes the change.
     * The order keeps the protection worker from undoing the change.
     *
     * @param flags the {@link StoreFlag#CHOSEN_COPIES} and similar flags of the changed settings
     */
    public CompletionStage<Status.Cluster> choose(
            List<StoreFlag> flags, Supplier<CompletionStage<Status.Cluster>> change) {
        if (flags.isEmpty()) {
            return change.get();
        }
        StoreFlag flag = flags.get(0);
        Supplier<CompletionStage<Status.Cluster>> rest = () -> choose(flags.subList(1, flags.size()), change);
        return flag.read(reader::read)
                .thenCompose(wasSet -> wasSet
                        ? rest.get()
                        : CommitLimit.submitAdmin(reader.metadata(), flag.set())
                                .thenCompose(done -> rest.get())
                                .exceptionallyCompose(
                                        failure -> CommitLimit.submitAdmin(reader.metadata(), flag.clear())
                                                .handle((done, ignored) -> failure)
                                                .thenCompose(CompletableFuture::failedStage)));
    }

    /** Commits the change and waits for it to take effect, so that the caller's next upload gets the new redundancy. */
    private CompletionStage<ClusterState> apply(Command<ClusterState> change) {
        return CommitLimit.submitAdmin(reader.metadata(), change)
                .thenCompose(changed -> awaitInUse.apply(changed.settings()).thenApply(done -> changed));
    }

    private static @Nullable String warning(ClusterSettings settings, Optional<CopyIncrease> increase) {
        Optional<Coding> scheme = settings.coding().scheme();
        if (scheme.isPresent()) {
            return increase.map(added -> "Coding " + scheme.get() + " " + added.describe() + ".")
                    .orElse(null);
        }
        return settings.coding().auto() && settings.wantedCopies() <= StripeCapacity.AUTO_PARITY
                ? "When there are enough data nodes for a scheme, Flare raises copies to as many as "
                        + (StripeCapacity.AUTO_PARITY + 1) + ", also for existing data, provided that the data fits."
                : null;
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
        return toJson(cluster, null);
    }

    private static Status.Cluster toJson(ClusterState cluster, @Nullable String warning) {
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
                coding.domain().name().toLowerCase(Locale.ROOT),
                warning);
    }
}
