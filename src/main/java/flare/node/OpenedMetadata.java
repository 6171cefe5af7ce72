package flare.node;

import flare.StartFailedException;
import flare.background.housekeeping.BaselineUpgrade;
import flare.config.Settings;
import flare.metadata.ClusterState;
import flare.metadata.Metadata;
import flare.metadata.MeteredMetadata;
import flare.metadata.RaftStatus;
import flare.metadata.StartupWrites;
import flare.metadata.peer.RaftMetadata;
import flare.metadata.peer.RaftSupervisor;
import flare.metadata.recovery.RetiredDirectories;
import flare.node.disks.MetadataDisks;
import flare.node.process.Await;
import flare.node.process.ListenPort;
import flare.node.process.ShutdownStack;
import flare.node.startup.ClusterInitializer;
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
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens this process's Raft peer, and reports the progress of the start. */
final class OpenedMetadata {

    private static final Logger LOG = LoggerFactory.getLogger(OpenedMetadata.class);
    private static final Duration RESERVE_PERIOD = Duration.ofSeconds(1);

    /** The time that the start waits for other machines, in addition to the expiry of a killed process's session. */
    private static final Duration BASELINE_WAIT = Duration.ofSeconds(30);

    private final ActorSystem<?> system;
    private final Settings settings;
    private final Optional<DiskSet> disks;
    private final Metrics metrics;
    private final NodesTls nodesTls;
    private final ShutdownStack shutdown;
    private final StartupWrites startupWrites = new StartupWrites();
    private volatile Supplier<String> step = () -> "is opening its metadata";
    private volatile @Nullable RaftSupervisor raft;
    private volatile Supplier<List<String>> directoryProblems = List::of;
    private @Nullable Metadata metadata;
    private ClusterInitializer.@Nullable Result initial;
    private @Nullable BaselineUpgrade baseline;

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
        shutdown.add("startup writes", startupWrites);
        metadata = startupWrites.guard(new MeteredMetadata(opened.metadata(), metrics.registry(), System::nanoTime));
        step = () -> describeWait(metadata().status(), settings.raft().peers());
        initial = shutdown.runInterruptibly(
                new ClusterInitializer(metadata, settings, disks.isPresent(), this::step)::initialize);
        setStep("is opening its ports");
        ClusterState state = initial().state();
        known.filter(cluster -> !cluster.equals(state.clusterId())).ifPresent(cluster -> {
            throw new StartFailedException("The data directories of this process belong to cluster " + cluster
                    + ", but the metadata in "
                    + (disks.isPresent() ? disks.get().directories() : metaDirectory())
                    + (initial().created() ? " was empty" : " belongs to cluster " + state.clusterId())
                    + ". No chunk was changed. Restore the correct metadata directory, or move the current "
                    + "one away and import a backup ('flare metadata import').");
        });
        opened.setCluster(state.clusterId());
        return state;
    }

    /**
     * Raises a new or older store to the baseline feature level. If that takes long or the disk is full, it continues in
     * the background, so that the process serves reads and the admin API.
     *
     * @param afterWait see {@link BaselineUpgrade}
     */
    void raiseToBaseline(IntConsumer afterWait) {
        baseline = new BaselineUpgrade(
                metadata(),
                settings.session(),
                settings.repair().callTimeout(),
                settings.raft().peers().isEmpty(),
                afterWait);
        shutdown.add("feature level", baseline());
        baseline().start(initial().state().featureLevel());
        if (!raft().isReadOnly()) {
            BaselineUpgrade upgrade = baseline();
            step = () -> upgrade.waitReason()
                    .map(reason -> "is waiting, because " + reason)
                    .orElse("is opening its ports");
            Duration limit = settings.session().expireAfter().plus(BASELINE_WAIT);
            shutdown.runInterruptibly(() -> Await.done("Raising the feature level", upgrade.whenReached(), limit));
            setStep("is opening its ports");
        }
    }

    BaselineUpgrade baseline() {
        return Objects.requireNonNull(baseline);
    }

    RaftSupervisor raft() {
        return Objects.requireNonNull(raft);
    }

    Metadata metadata() {
        return Objects.requireNonNull(metadata);
    }

    ClusterInitializer.Result initial() {
        return Objects.requireNonNull(initial);
    }

    StartupWrites startupWrites() {
        return startupWrites;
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
        return !initial().isFirstStart()
                || !settings.raft().peers().isEmpty()
                || ClusterInitializer.hasSupportedLevel(metadata());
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
        shutdown.repeat("space reserve", Duration.ZERO, RESERVE_PERIOD, reserve::maintain);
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

    static String describeWait(RaftStatus status, List<?> peers) {
        return status.leader().isPresent()
                ? "is catching up with the metadata. " + status.describe()
                : "is waiting for a Raft leader, which requires a majority of the peers " + peers;
    }
}
