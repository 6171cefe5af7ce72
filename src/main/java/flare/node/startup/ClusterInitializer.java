package flare.node.startup;

import flare.config.MinioBehavior;
import flare.config.Settings;
import flare.metadata.ClusterSettings;
import flare.metadata.ClusterState;
import flare.metadata.Command;
import flare.metadata.FeatureLevel;
import flare.metadata.Metadata;
import flare.metadata.Query;
import flare.metadata.StoreFlag;
import flare.model.layout.CodingChoice;
import flare.node.process.Await;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates the cluster if it is new, and reads the flags that earlier starts have stored. */
public final class ClusterInitializer {

    /**
     * The cluster state and the stored flags at startup.
     *
     * @param created true if this start has created the cluster
     * @param incomplete true if the store still lacked its voters or its coding. See {@code NewStore}.
     * @param restored true if the store was restored, and still lacked its voters
     * @param fetchesData true if the restore of a whole store has not fetched all object data
     */
    public record Result(
            ClusterState state,
            boolean created,
            boolean incomplete,
            boolean restored,
            boolean fetchesData,
            boolean createdForMinio,
            boolean hadRootCredentials,
            boolean upgradedByRestore) {

        /** Returns true if this start has created the cluster, or continues its first start. */
        public boolean isFirstStart() {
            return created || incomplete;
        }

        /** Until the feature level is raised, the previous start may have been one of an older version. */
        public boolean isUpgrading() {
            return upgradedByRestore || (!isFirstStart() && state.featureLevel() < FeatureLevel.REVOCATIONS);
        }
    }

    private static final Logger LOG = LoggerFactory.getLogger(ClusterInitializer.class);
    private static final Duration READ_LIMIT = Duration.ofSeconds(60);

    private final Metadata metadata;
    private final Settings settings;
    private final boolean usesDisks;
    private final StartupRequests requests;

    /** @param step supplies the current startup step for log messages */
    public ClusterInitializer(Metadata metadata, Settings settings, boolean usesDisks, Supplier<String> step) {
        this.metadata = metadata;
        this.settings = settings;
        this.usesDisks = usesDisks;
        this.requests = new StartupRequests("Initializing the cluster", step);
    }

    /**
     * Waits for a leader and creates the cluster if it does not exist. It waits indefinitely, because after a power outage the
     * other hosts may take an hour to return, and a process that had given up would need a manual restart.
     */
    public Result initialize() {
        CodingChoice coding = settings.coding().choice();
        boolean fetchesData = isFlagSet(StoreFlag.FETCHING_DATA);
        if (!coding.isOff()) {
            requests.retry(() -> markIfNew(StoreFlag.INITIAL_CODING));
        }
        // Also check the object count, because older versions store objects without clearing NEW_STORE.
        boolean incomplete = usesDisks
                && requests.retry(() -> markIfNew(StoreFlag.NEW_STORE))
                && (fetchesData
                        || requests.retry(() -> metadata.read(new Query.GetCounts()))
                                        .objects()
                                == 0);
        boolean restored = usesDisks && isFlagSet(StoreFlag.RESTORED_STORE);
        boolean createdForMinio = settings.s3().minioCompatible() == MinioBehavior.Choice.AUTO
                && requests.retry(() -> markIfNew(StoreFlag.MINIO_STORE));
        UUID proposed = UUID.randomUUID();
        ClusterState state = requests.retry(() -> metadata.submit(new Command.InitCluster(proposed, seed(settings))));
        warnIfCopiesAreIgnored(state.settings().wantedCopies());
        return new Result(
                state,
                state.clusterId().equals(proposed),
                incomplete,
                restored,
                fetchesData,
                createdForMinio,
                isFlagSet(StoreFlag.ROOT_CREDENTIALS),
                isFlagSet(StoreFlag.RESTORED_UPGRADE));
    }

    /** Returns the settings with which a new store begins. */
    public static ClusterSettings seed(Settings settings) {
        // Start with the number of copies that the scheme will require, so that no early write has too few.
        return new ClusterSettings(
                Math.max(
                        settings.object().copies(),
                        settings.coding()
                                .choice()
                                .scheme()
                                .map(scheme -> scheme.parity() + 1)
                                .orElse(1)),
                settings.object().chunkSize().toInt(),
                settings.placement().strategy().spelling());
    }

    /** Returns false if the level is lower or cannot be read at the moment, for example during an election. */
    public static boolean hasSupportedLevel(Metadata metadata) {
        CompletionStage<Boolean> reached = metadata.read(new Query.GetCluster())
                .thenApply(cluster -> cluster.filter(state -> state.featureLevel() < FeatureLevel.SUPPORTED)
                        .isEmpty());
        return Await.orElse(
                        "Reading the cluster state",
                        StartupRequests.unlessUnavailable(reached),
                        READ_LIMIT,
                        Optional.empty())
                .orElse(false);
    }

    private void warnIfCopiesAreIgnored(int copies) {
        if (settings.object().copies() > copies
                && !settings.isDerivedFromDisks("flare.copies")
                && isFlagSet(StoreFlag.CHOSEN_COPIES)) {
            LOG.warn(
                    "Ignoring flare.copies = {}, because an operator has set"
                            + " copies={}. To change the number of copies for new and existing objects, run "
                            + "'flare settings set copies={}'.",
                    settings.object().copies(),
                    copies,
                    settings.object().copies());
        }
    }

    /** The read is linearizable, because a peer that is still catching up would miss the flag. */
    private boolean isFlagSet(StoreFlag flag) {
        return requests.retry(() -> flag.read(metadata::read));
    }

    /** Sets a flag if the cluster does not exist yet. Returns true if the flag is set, also from an earlier start. */
    private CompletionStage<Boolean> markIfNew(StoreFlag flag) {
        return metadata.read(new Query.GetCluster())
                .thenCompose(cluster -> cluster.isPresent()
                        ? flag.read(metadata::read)
                        : metadata.submit(flag.set()).thenApply(done -> true));
    }
}
