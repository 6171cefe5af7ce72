package flare.node;

import flare.StartFailedException;
import flare.config.MinioBehavior;
import flare.config.Settings;
import flare.metadata.ClusterSettings;
import flare.metadata.ClusterState;
import flare.metadata.Command;
import flare.metadata.FeatureLevel;
import flare.metadata.Metadata;
import flare.metadata.MeteredMetadata;
import flare.metadata.Query;
import flare.metadata.RaftStatus;
import flare.metadata.WorkerCursor;
import flare.metadata.peer.RaftMetadata;
import flare.metadata.peer.RaftSupervisor;
import flare.metadata.peer.RetiredDirectories;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.layout.CodingChoice;
import flare.node.disks.MetadataDisks;
import flare.telemetry.Metrics;
import flare.util.io.DiskSet;
import flare.util.io.IoReason;
import flare.util.io.SpaceReserve;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens this process's Raft peer, and initializes the cluster if it is new. */
final class OpenedMetadata {

    private static final Logger LOG = LoggerFactory.getLogger(OpenedMetadata.class);
    private static final Duration START_LIMIT = Duration.ofSeconds(60);
    private static final Duration LOG_INTERVAL = Duration.ofSeconds(30);
    private static final Duration RESERVE_PERIOD = Duration.ofSeconds(1);
    private static final Duration RETRY_PAUSE = Duration.ofMillis(100);

    private final ActorSystem<?> system;
    private final Settings settings;
    private final Optional<DiskSet> disks;
    private final Metrics metrics;
    private final NodesTls nodesTls;
    private final ShutdownStack shutdown;
    private volatile Supplier<String> step = () -> "is opening its metadata";
    private volatile @Nullable RaftSupervisor raft;
    private volatile Supplier<List<String>> directoryProblems = List::of;
    private @Nullable Metadata metadata;

    private boolean createdCluster;
    private boolean incomplete;
    private boolean restored;
    private boolean upgradedByRestore;
    private boolean hadRootCredentials;
    private boolean backsUpByDefault;
    private boolean createdForMinio;

    OpenedMetadata(
            ActorSystem<?> system,
            Settings settings,
            Optional<DiskSet> disks,
            Metrics metrics,
            NodesTls nodesTls,
            ShutdownStack shutdown) {
        this.system = system;
        this.settings = settings;
        this.disks = disks;
        this.metrics = metrics;
        this.nodesTls = nodesTls;
        this.shutdown = shutdown;
    }

    /** @param known the id of the cluster that this process's data directories belong to, if any */
    ClusterState open(Optional<UUID> known, Consumer<Throwable> onFailure) {
        if (disks.isEmpty()) {
            rejectMovedMetadata();
            known.ifPresent(this::rejectSecondBootstrap);
        }
        RaftSupervisor opened = shutdown.runInterruptibly(() -> start(known, onFailure));
        raft = opened;
        metadata = new MeteredMetadata(opened.metadata(), metrics.registry(), System::nanoTime);
        ClusterState state = shutdown.runInterruptibly(this::initialize);
        known.filter(cluster -> !cluster.equals(state.clusterId())).ifPresent(cluster -> {
            throw new StartFailedException("The data directories of this process belong to cluster " + cluster
                    + ", but the metadata in "
                    + (disks.isPresent() ? disks.get().directories() : metaDirectory())
                    + (createdCluster ? " was empty" : " belongs to cluster " + state.clusterId())
                    + ". No chunk was changed. Restore the correct metadata directory, or move the current "
                    + "one away and import a backup ('flare metadata import').");
        });
        opened.setCluster(state.clusterId());
        return state;
    }

    RaftSupervisor raft() {
        return Objects.requireNonNull(raft);
    }

    Metadata metadata() {
        return Objects.requireNonNull(metadata);
    }

    /** Returns true if this start has created the cluster, or continues its first start. */
    boolean createdCluster() {
        return createdCluster || incomplete;
    }

    /** Returns true if the store still lacked its voters or its coding when it was opened. See {@link NewStore}. */
    boolean isIncomplete() {
        return incomplete;
    }

    /** Returns true if the store was restored, and still lacked its voters when it was opened. */
    boolean isRestored() {
        return restored;
    }

    boolean isUpgradedByRestore() {
        return upgradedByRestore;
    }

    boolean hadRootCredentials() {
        return hadRootCredentials;
    }

    boolean backsUpByDefault() {
        return backsUpByDefault;
    }

    boolean isCreatedForMinio() {
        return createdForMinio;
    }

    void setStep(String phrase) {
        step = () -> phrase;
    }

    /** Describes the current startup step, as a phrase such as "is opening its ports". */
    String step() {
        RaftSupervisor opened = raft;
        return opened == null || opened.notReadyReasons().isEmpty()
                ? step.get()
                : "is waiting, because " + opened.notReadyReasons().get(0);
    }

    /**
     * Returns false while a newly created standalone cluster is still below the supported feature level. Always returns
     * true for a cluster with several peers, because its level cannot rise until all peers are up.
     */
    boolean hasInitialLevel() {
        return !createdCluster()
                || !settings.raft().peers().isEmpty()
                || Await.started("Reading the cluster state", metadata().read(new Query.GetCluster()), START_LIMIT)
                        .filter(state -> state.featureLevel() < FeatureLevel.SUPPORTED)
                        .isEmpty();
    }

    /**
     * Fails the startup if this process belongs to a cluster but would bootstrap new, empty metadata. The other peers
     * would not notice that this peer has lost its metadata, and would treat it as the original peer.
     */
    private void rejectSecondBootstrap(UUID cluster) {
        if (settings.raft().bootstrapsAlone() && !RaftMetadata.isUsed(metaDirectory())) {
            throw new StartFailedException("The data directories of this process belong to cluster " + cluster
                    + ", but its metadata is not in " + metaDirectory()
                    + ". Put the metadata directory back, or restore a backup with 'flare metadata import'. "
                    + "If other peers still have the metadata, join them with flare.raft.join = true.");
        }
    }

    /** Fails the startup if the process has used {@code flare.disks} before. It would otherwise create a second store. */
    private void rejectMovedMetadata() {
        try {
            if (RetiredDirectories.hasMovedToDisks(metaDirectory())) {
                throw new StartFailedException("The metadata in " + metaDirectory()
                        + " has moved to the disks in flare.disks. Start the server with the same disks as before, as in"
                        + " 'flare server DIR...'.");
            }
        } catch (IOException e) {
            throw new StartFailedException("Cannot open the metadata: " + IoReason.of(e), e);
        }
    }

    private Path metaDirectory() {
        return settings.node().dataDir().resolve("meta");
    }

    private RaftSupervisor start(Optional<UUID> known, Consumer<Throwable> onFailure) {
        if (!settings.node().peers().isEmpty()) {
            logOwnName();
            step = () -> "is looking for its cluster on " + settings.node().peers()
                    + ". The log shows which machines are missing";
        } else if (!settings.raft().peers().isEmpty()) {
            step = () -> "is opening its metadata. The first start waits for every peer in flare.raft.peers, "
                    + settings.raft().peers() + ". The log shows which peers are missing";
        }
        ListenPort.RAFT.requireFree(raftBind(), settings.raft().port());
        // The S3 port is bound last. Check it now, so that a conflict is not buried under the metadata's log messages.
        ListenPort.OBJECTS.requireFree(settings.node().bind(), settings.http().port());
        try {
            RaftMetadata.Options options = new RaftMetadata.Options(
                    settings.raft(), settings.session(), metaDirectory(), raftBind(), adminPort(), nodesTls.raft());
            RaftSupervisor opened = RaftSupervisor.start(
                    system,
                    options,
                    disks.map(set -> new RaftMetadata.Disks(
                            withMetadataDirs(set, known.isEmpty()),
                            known,
                            otherPorts(),
                            this::setStep,
                            settings.node().advertise())),
                    Clock.systemUTC(),
                    onFailure);
            shutdown.add("metadata", opened);
            if (disks.isEmpty() && settings.raft().reserve() > 0) {
                maintainReserve();
            }
            opened.measure(metrics.registry());
            return opened;
        } catch (IOException e) {
            throw new StartFailedException("Cannot open the metadata: " + IoReason.of(e), e);
        }
    }

    private DiskSet withMetadataDirs(DiskSet data, boolean isFirstStart) {
        MetadataDisks all = new MetadataDisks(data, settings.node().metadataDirs(), settings.data());
        shutdown.add("metadata directories", all);
        directoryProblems = all::problems;
        if (isFirstStart && !all.problems().isEmpty()) {
            throw new StartFailedException(String.join(" ", all.problems()));
        }
        return all;
    }

    List<String> directoryProblems() {
        return directoryProblems.get();
    }

    /** With {@code flare.disks}, the monitor of each disk does this instead. */
    private void maintainReserve() {
        SpaceReserve reserve = new SpaceReserve(metaDirectory());
        reserve.create();
        Cancellable checks = system.scheduler()
                .scheduleWithFixedDelay(
                        Duration.ZERO,
                        RESERVE_PERIOD,
                        reserve::maintain,
                        system.dispatchers().lookup(DispatcherSelector.blocking()));
        shutdown.add("space reserve", checks::cancel);
    }

    private void logOwnName() {
        String name = settings.node().advertise().orElseThrow();
        if (settings.raft().join()) {
            LOG.info(
                    "This machine is {}, which is not in flare.peers {}, so it joins the cluster of those machines."
                            + " If it should be one of them, correct its host name or set FLARE_ADVERTISE.",
                    name,
                    settings.node().peers());
        } else {
            LOG.info(
                    "This machine is {} in flare.peers {}",
                    name,
                    settings.node().peers());
        }
    }

    /** Returns the ports that are bound later, or that stay unbound while their disks are missing. */
    private Set<Integer> otherPorts() {
        int firstData = settings.data().port();
        return IntStream.concat(
                        IntStream.of(settings.http().port()),
                        IntStream.range(
                                firstData, firstData + settings.node().disks().size()))
                .boxed()
                .collect(Collectors.toSet());
    }

    /** Returns the admin port to advertise, or empty if it is chosen dynamically. */
    private OptionalInt adminPort() {
        int port = settings.admin().port();
        return port == 0 ? OptionalInt.empty() : OptionalInt.of(port);
    }

    /** A standalone peer needs no Raft connections, so it listens on loopback regardless of the bind address. */
    private String raftBind() {
        return settings.raft().peers().isEmpty()
                ? InetAddress.getLoopbackAddress().getHostAddress()
                : settings.node().bind();
    }

    /**
     * Waits for a leader and creates the cluster if it does not exist. It waits indefinitely, because after a power outage the
     * other hosts may take an hour to return, and a process that had given up would need a manual restart.
     */
    private ClusterState initialize() {
        CodingChoice coding = settings.coding().choice();
        // Start with the number of copies that the scheme will require, so that no early write has too few.
        ClusterSettings seed = new ClusterSettings(
                Math.max(
                        settings.object().copies(),
                        coding.scheme().map(scheme -> scheme.parity() + 1).orElse(1)),
                settings.object().chunkSize().toInt(),
                settings.placement().strategy().spelling());
        step = () -> describeWait(metadata().status(), settings.raft().peers());
        if (!coding.isOff()) {
            retry(() -> markIfNew(WorkerCursor.INITIAL_CODING));
        }
        // An older version ignores the flag, and may have stored objects without clearing it.
        incomplete = disks.isPresent()
                && retry(() -> markIfNew(WorkerCursor.NEW_STORE))
                && retry(() -> metadata().read(new Query.GetCounts())).objects() == 0;
        restored = disks.isPresent() && isFlagSet(WorkerCursor.RESTORED_STORE);
        backsUpByDefault = settings.node().hasSeveralDisks() && retry(() -> markIfNew(WorkerCursor.DEFAULT_BACKUPS));
        createdForMinio = settings.s3().minioCompatible() == MinioBehavior.Choice.AUTO
                && retry(() -> markIfNew(WorkerCursor.MINIO_STORE));
        UUID proposed = UUID.randomUUID();
        ClusterState state = retry(() -> metadata().submit(new Command.InitCluster(proposed, seed)));
        createdCluster = state.clusterId().equals(proposed);
        hadRootCredentials = isFlagSet(RootCredentialsFlag.NAME);
        upgradedByRestore = isFlagSet(WorkerCursor.RESTORED_UPGRADE);
        int copies = state.settings().wantedCopies();
        if (settings.object().copies() > copies && !settings.isDerivedFromDisks("flare.copies")) {
            LOG.warn(
                    "Ignoring flare.copies = {}, which applies only when a cluster is created. This cluster"
                            + " uses copies={}. To change the number of copies for new and existing objects, run "
                            + "'flare settings set copies={}'.",
                    settings.object().copies(),
                    copies,
                    settings.object().copies());
        }
        setStep("is opening its ports");
        return state;
    }

    /** The read is linearizable, because a peer that is still catching up would miss the flag. */
    private boolean isFlagSet(String flag) {
        return retry(() -> metadata().read(new Query.GetWorker(flag))).paused();
    }

    /** Sets a flag if the cluster does not exist yet. Returns true if the flag is set, also from an earlier start. */
    private CompletionStage<Boolean> markIfNew(String flag) {
        return metadata()
                .read(new Query.GetCluster())
                .thenCompose(cluster -> cluster.isPresent()
                        ? metadata().read(new Query.GetWorker(flag)).thenApply(state -> state.paused())
                        : metadata()
                                .submit(new Command.ControlWorker(flag, Command.WorkerAction.PAUSE))
                                .thenApply(done -> true));
    }

    /** Repeats a request while it fails for lack of a leader, a session or a writable disk. */
    private <R> R retry(Supplier<CompletionStage<R>> request) {
        long warnAtNanos = System.nanoTime() + LOG_INTERVAL.toNanos();
        while (true) {
            Optional<R> result = await(request.get()
                    .thenApply(Optional::of)
                    .exceptionallyCompose(failure -> FlareException.unwrap(failure) instanceof FlareException error
                                    && error.fault() == Fault.UNAVAILABLE
                            ? CompletableFuture.completedStage(Optional.empty())
                            : CompletableFuture.failedStage(failure)));
            if (result.isPresent()) {
                return result.get();
            }
            if (System.nanoTime() - warnAtNanos > 0) {
                LOG.warn("Still starting: this process {}", step());
                warnAtNanos = System.nanoTime() + LOG_INTERVAL.toNanos();
            }
            Await.pause(RETRY_PAUSE);
        }
    }

    static String describeWait(RaftStatus status, List<?> peers) {
        return status.leader().isPresent()
                ? "is catching up with the metadata. " + status.describe()
                : "is waiting for a Raft leader, which requires a majority of the peers " + peers;
    }

    private <R> R await(CompletionStage<R> result) {
        while (!Await.done("Initializing the cluster", result, LOG_INTERVAL)) {
            LOG.warn("Still starting: this process {}", step());
        }
        return Await.started("Initializing the cluster", result, START_LIMIT);
    }
}
