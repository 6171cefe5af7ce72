package flare.node;

import flare.StartFailedException;
import flare.config.Settings;
import flare.io.IoReason;
import flare.metadata.ClusterSettings;
import flare.metadata.ClusterState;
import flare.metadata.Command;
import flare.metadata.FeatureLevel;
import flare.metadata.Metadata;
import flare.metadata.MeteredMetadata;
import flare.metadata.Query;
import flare.metadata.peer.RaftMetadata;
import flare.telemetry.Metrics;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** This process's part of the metadata: opened, and with a cluster in it. */
final class OpenedMetadata {

    private static final Logger LOG = LoggerFactory.getLogger(OpenedMetadata.class);
    private static final Duration START_LIMIT = Duration.ofSeconds(60);
    private static final Duration TELL_PERIOD = Duration.ofSeconds(30);

    private final ActorSystem<?> system;
    private final Settings settings;
    private final Metrics metrics;
    private final NodesTls nodesTls;
    private final ShutdownStack closing;
    private volatile String step = "opens its metadata";
    private @Nullable RaftMetadata raft;
    private @Nullable Metadata metadata;
    /** Whether the cluster was made by this process, just now. */
    private boolean founded;

    /** Opens nothing yet. */
    OpenedMetadata(
            ActorSystem<?> system, Settings settings, Metrics metrics, NodesTls nodesTls, ShutdownStack closing) {
        this.system = system;
        this.settings = settings;
        this.metrics = metrics;
        this.nodesTls = nodesTls;
        this.closing = closing;
    }

    /** @param known what the data directories of this process belong to */
    ClusterState open(Optional<UUID> known, Consumer<Throwable> onFailure) {
        known.ifPresent(this::refuseToFoundAgain);
        RaftMetadata opened = closing.interrupts(() -> start(onFailure));
        raft = opened;
        metadata = new MeteredMetadata(opened, metrics.registry(), System::nanoTime);
        ClusterState state = closing.interrupts(this::initialise);
        known.filter(cluster -> !cluster.equals(state.clusterId())).ifPresent(cluster -> {
            throw new StartFailedException("The data directories of this process belong to cluster " + cluster
                    + ", but the metadata in " + metaDirectory()
                    + (founded ? " was empty" : " belongs to cluster " + state.clusterId())
                    + ". No chunk was changed. Put the right metadata directory back, or move this one away and import a"
                    + " backup ('flare metadata import').");
        });
        return state;
    }

    RaftMetadata raft() {
        return Objects.requireNonNull(raft);
    }

    Metadata metadata() {
        return Objects.requireNonNull(metadata);
    }

    boolean founded() {
        return founded;
    }

    /** What the start is at or waits for: the end of a sentence that begins with "it". */
    String step() {
        return step;
    }

    /** A new store begins with all that this version can do. With several peers that waits for the last of them. */
    boolean hasItsLevel() {
        return !founded
                || !settings.raft().peers().isEmpty()
                || Await.started("the cluster", metadata().read(new Query.GetCluster()), START_LIMIT)
                        .filter(state -> state.featureLevel() < FeatureLevel.SUPPORTED)
                        .isEmpty();
    }

    /** The other peers, if any have joined, would take the empty one for the one they know. */
    private void refuseToFoundAgain(UUID cluster) {
        if (settings.raft().foundsAlone() && !RaftMetadata.isUsed(metaDirectory())) {
            throw new StartFailedException(
                    "the metadata of cluster " + cluster + ", which the data directories of this process"
                            + " belong to, is not in " + metaDirectory()
                            + ". Put it back; or bring it in from a backup ('flare metadata"
                            + " import'); or, if other peers have it, join them (flare.raft.join = true)");
        }
    }

    private Path metaDirectory() {
        return settings.node().dataDir().resolve("meta");
    }

    private RaftMetadata start(Consumer<Throwable> onFailure) {
        if (!settings.raft().peers().isEmpty()) {
            step = "opens its metadata; at a first start that takes all of flare.raft.peers, "
                    + settings.raft().peers() + ", and the log says who is missing";
        }
        ListenPort.RAFT.requireFree(raftBind(), settings.raft().port());
        // Bound last, but told before the metadata's start fills the log.
        ListenPort.OBJECTS.requireFree(settings.node().bind(), settings.http().port());
        try {
            RaftMetadata opened = RaftMetadata.start(
                    system,
                    new RaftMetadata.Options(
                            settings.raft(),
                            settings.session(),
                            metaDirectory(),
                            raftBind(),
                            adminPort(),
                            nodesTls.raft()),
                    Clock.systemUTC(),
                    onFailure);
            closing.add("metadata", opened);
            opened.measure(metrics.registry());
            return opened;
        } catch (IOException e) {
            throw new StartFailedException("the metadata can't be started: " + IoReason.of(e), e);
        }
    }

    /** Any free one is not known to others. */
    private OptionalInt adminPort() {
        int port = settings.admin().port();
        return port == 0 ? OptionalInt.empty() : OptionalInt.of(port);
    }

    /** A peer that is alone is reached by nobody, whatever address the other ports listen on. */
    private String raftBind() {
        return settings.raft().peers().isEmpty()
                ? InetAddress.getLoopbackAddress().getHostAddress()
                : settings.node().bind();
    }

    /**
     * Waits for a leader, whoever it is and however long it takes, and has the cluster exist: after a power cut the other
     * hosts may come back in an hour, and a process that gave up would have to be started once more then.
     */
    private ClusterState initialise() {
        ClusterSettings seed = new ClusterSettings(
                settings.object().copies(),
                settings.object().chunkSize().toInt(),
                settings.placement().strategy().spelling());
        step = "waits for a leader of the metadata, which needs a majority of its peers "
                + settings.raft().peers();
        UUID proposed = UUID.randomUUID();
        CompletionStage<ClusterState> cluster = metadata().submit(new Command.InitCluster(proposed, seed));
        while (!Await.done("the cluster", cluster, TELL_PERIOD)) {
            LOG.warn("Not started yet: this process {}", step);
        }
        ClusterState state = Await.started("the cluster", cluster, START_LIMIT);
        founded = state.clusterId().equals(proposed);
        int copies = state.settings().wantedCopies();
        if (seed.wantedCopies() > copies) {
            LOG.warn(
                    "flare.copies = {} counts when a cluster is first made, and this one keeps {}: 'flare settings set copies={}'"
                            + " changes that, of old objects as well",
                    seed.wantedCopies(),
                    copies,
                    seed.wantedCopies());
        }
        step = "opens its ports";
        return state;
    }
}
