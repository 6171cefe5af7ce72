package flare.node;

import flare.StartFailedException;
import flare.admin.ProcessStatus;
import flare.admin.declare.Applier;
import flare.admin.declare.Cluster;
import flare.admin.declare.ConfiguredDeclaration;
import flare.admin.declare.DeclarationKeeper;
import flare.admin.declare.DeclaredTarget;
import flare.admin.doctor.Doctor;
import flare.config.InvalidSettingException;
import flare.config.MinioBehavior;
import flare.config.Settings;
import flare.metadata.peer.RaftMetadata;
import flare.node.process.Await;
import flare.node.process.ShutdownStack;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Wires the declared state of an API node. */
final class DeclaredStartup {

    private static final Logger LOG = LoggerFactory.getLogger(DeclaredStartup.class);
    private static final Duration WAIT_LIMIT = Duration.ofSeconds(30);
    private static final Duration WRITABLE_LIMIT = Duration.ofSeconds(10);
    private static final Duration POLL_PAUSE = Duration.ofMillis(20);
    private static final Duration RETRY_PAUSE = Duration.ofMillis(500);

    private final Settings settings;
    private final Optional<ConfiguredDeclaration> configured;
    private final boolean hadMetadata;
    private Optional<DeclarationKeeper> keeper = Optional.empty();
    private boolean isNewStore;

    /** Checks the whole declaration. Call it before anything is opened, so that a mistake leaves no trace. */
    DeclaredStartup(Settings settings, List<DeclaredTarget> targets) {
        this.settings = settings;
        this.configured = settings.node().isApi() && (!settings.declare().isEmpty() || !targets.isEmpty())
                ? Optional.of(read(settings, targets))
                : Optional.empty();
        this.hadMetadata = expectsEarlyClients()
                && RaftMetadata.isUsed(settings.node().dataDir().resolve("meta"));
    }

    /** Returns true if scripts are likely to use a new store as soon as its S3 port accepts a connection. */
    private boolean expectsEarlyClients() {
        return configured.isPresent() || settings.s3().minioCompatible() != MinioBehavior.Choice.FALSE;
    }

    private static ConfiguredDeclaration read(Settings settings, List<DeclaredTarget> targets) {
        try {
            return new ConfiguredDeclaration(settings.declare(), settings.s3().rootAccessKey(), targets);
        } catch (InvalidSettingException e) {
            throw StartFailedException.misconfigured("Invalid declaration: " + e.getMessage(), e);
        }
    }

    /**
     * Applies the declaration, and keeps applying it in the background. Call it before the S3 port is bound. A change
     * that the cluster rejects does not stop the startup, because a rolling upgrade could then never finish.
     *
     * @param knewCluster true if the data directories of this process already belonged to a cluster when it started
     * @param isFounder false if this process has joined an existing cluster, whose feature level may stay low for a day
     * @return the service for the admin API
     */
    Applier start(
            ActorSystem<?> system, Cluster cluster, boolean knewCluster, boolean isFounder, ShutdownStack shutdown) {
        var dispatcher = system.dispatchers().lookup(DispatcherSelector.blocking());
        Applier applier = new Applier(cluster, settings.s3().rootAccessKey(), settings.oidc(), dispatcher);
        isNewStore = !knewCluster && !hadMetadata;
        long deadlineNanos = System.nanoTime() + WAIT_LIMIT.toNanos();
        // A new cluster raises its feature level in the background, as soon as all of its founders are running.
        if (expectsEarlyClients() && isNewStore && isFounder) {
            shutdown.runInterruptibly(() -> Await.until(applier::supportsAllFeatures, POLL_PAUSE, deadlineNanos));
        }
        keeper = configured.map(declaration -> new DeclarationKeeper(declaration, applier));
        keeper.ifPresent(
                present -> shutdown.runInterruptibly(() -> Await.until(present::apply, RETRY_PAUSE, deadlineNanos)));
        // An empty declaration withdraws what FLARE_BUCKETS has granted before. That need not delay the start.
        Optional<DeclarationKeeper> polled = isNewStore
                ? keeper
                : keeper.or(() -> Optional.of(new DeclarationKeeper(read(settings, List.of()), applier)));
        polled.ifPresent(present -> {
            Duration interval = settings.declare().reloadInterval();
            Cancellable polls = system.scheduler()
                    .scheduleWithFixedDelay(
                            keeper.isPresent() ? interval : Duration.ZERO, interval, () -> poll(present), dispatcher);
            shutdown.add("declaration", polls::cancel);
        });
        return applier;
    }

    /** Gives a new store time to register its data nodes. */
    void awaitWritable(ProcessStatus status, Runnable refreshNodes) {
        if (!expectsEarlyClients() || !isNewStore || !settings.node().isData()) {
            return;
        }
        BooleanSupplier isWritable = () -> {
            refreshNodes.run();
            return Await.orElse(
                    "Checking readiness", status.notReadyReasons().thenApply(List::isEmpty), WAIT_LIMIT, false);
        };
        Await.until(isWritable, POLL_PAUSE, System.nanoTime() + WRITABLE_LIMIT.toNanos());
    }

    private static void poll(DeclarationKeeper keeper) {
        try {
            keeper.poll();
        } catch (RuntimeException e) {
            // An exception would cancel all later polls.
            LOG.error("Cannot apply the declaration", e);
        }
    }

    /** Adds the check of the declaration, if this process has one. */
    Doctor addCheck(Doctor doctor) {
        return keeper.map(doctor::with).orElse(doctor);
    }
}
