package flare.background.repair;

import flare.background.housekeeping.Lifecycle;
import flare.background.repair.check.DiskFsck;
import flare.background.repair.check.DiskRepair;
import flare.background.repair.check.ReclaimNow;
import flare.background.repair.check.ReclaimReport;
import flare.background.repair.check.ReclaimWorker;
import flare.background.repair.check.RemovalReport;
import flare.background.repair.check.Scrub;
import flare.background.repair.copies.BadCopyHandler;
import flare.background.repair.heal.Rebalance;
import flare.background.repair.nodes.NodeAdmission;
import flare.background.repair.recode.RecodeWorker;
import flare.background.worker.BlockingMetadata;
import flare.background.worker.Progress;
import flare.background.worker.Worker;
import flare.background.worker.WorkerActor;
import flare.config.LifecycleSettings;
import flare.config.RepairSettings;
import flare.config.ScrubSettings;
import flare.config.SessionSettings;
import flare.data.DataNode.NodeHealth;
import flare.data.DataNodes;
import flare.data.health.NodeMap;
import flare.data.health.NodeMapActor;
import flare.metadata.Metadata;
import flare.metadata.Query;
import flare.metadata.WorkerCursor;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.NodeId;
import flare.placement.Placement;
import flare.telemetry.audit.AuditLog;
import io.micrometer.core.instrument.MeterRegistry;
import java.net.URI;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.jspecify.annotations.Nullable;

/** Entry point for background work: starts the workers, reports their progress and accepts operator commands. */
public final class Repair {

    /**
     * Pause between the rounds of an on-demand reclaim. It is short because idle rounds are cheap, and because more
     * copies can be deleted as soon as a session reports that its older reads have finished.
     */
    private static final Duration RECLAIM_PAUSE = Duration.ofMillis(250);

    /**
     * The services that the workers use.
     *
     * @param founded true if this process has just bootstrapped the cluster. The feature level is then raised
     *     immediately, because a new cluster has no older version to downgrade to.
     */
    public record Dependencies(
            Metadata metadata,
            DataNodes dataNodes,
            Placement placement,
            NodeMap nodeMap,
            RecodeWorker.Rewriter rewriter,
            AuditLog audit,
            boolean founded) {}

    /**
     * Inputs for data node discovery.
     *
     * @param configured the configured node addresses, plus the addresses of this process's own data nodes
     * @param withCurrentScheme converts a registered address to the URL scheme (HTTP or HTTPS) that is currently in use
     * @param identify requests the health and identity of the node at an address
     * @param nodeMap the actor to notify of nodes that must not receive new copies
     * @param namedPeers true if the cluster is configured with {@code flare.peers}
     */
    public record NodeSources(
            Supplier<List<URI>> configured,
            UnaryOperator<URI> withCurrentScheme,
            Function<URI, CompletionStage<NodeHealth>> identify,
            ActorRef<NodeMapActor.Command> nodeMap,
            boolean namedPeers) {}

    public record WorkerSettings(
            RepairSettings repair, SessionSettings session, ScrubSettings scrub, LifecycleSettings lifecycle) {}

    private final Dependencies dependencies;
    private final NodeSources sources;
    private final RepairSettings settings;
    private final BlockingMetadata metadata;
    private final LongSupplier nanoTime = System::nanoTime;
    private final AnnouncedNodes announced;
    private final RepairWorkers workers;
    private @Nullable CompletionStage<ReclaimReport> reclaiming;

    public Repair(
            Dependencies dependencies, NodeSources sources, WorkerSettings workerSettings, MeterRegistry metrics) {
        this.dependencies = dependencies;
        this.sources = sources;
        this.settings = workerSettings.repair();
        this.metadata = new BlockingMetadata(dependencies.metadata(), settings.callTimeout());
        this.announced = new AnnouncedNodes(dependencies.metadata(), sources, nanoTime);
        this.workers = new RepairWorkers(dependencies, sources, workerSettings, announced, metrics);
    }

    /**
     * Returns the coordinator's behavior. Each API process spawns it once.
     *
     * @param otherWorkers creates the leader's workers of other features for a term. Pausing repair does not pause them.
     */
    public Behavior<?> coordinator(LongFunction<List<Worker>> otherWorkers) {
        return workers.coordinator(otherWorkers);
    }

    /** Adds the data node at the URL to the node map. See {@link NodeAdmission#admit} for the errors. */
    public CompletionStage<NodeId> addNode(URI url, String zone, Optional<Double> weight) {
        return new NodeAdmission(dependencies.metadata(), sources.identify(), dependencies.nodeMap()::nodes)
                .admit(url, zone, weight);
    }

    /** Adds the data nodes of a data-only machine in the background, and reports those that are not members. */
    public CompletionStage<JoinReport> join(Map<UUID, URI> nodes) {
        return announced.announce(nodes);
    }

    /** Returns true if this process has finished a round of registering its configured data nodes. */
    public boolean hasRegisteredNodes() {
        return progress().stream()
                .anyMatch(report -> report.worker().equals("node-sync") && report.state() == Progress.State.IDLE);
    }

    public Rebalance rebalance() {
        return new Rebalance(dependencies.metadata());
    }

    public Scrub scrub() {
        return workers.scrub();
    }

    public Lifecycle lifecycle() {
        return workers.lifecycle();
    }

    /** Creates a check that compares the chunk records with the disks, and optionally repairs missing copies. */
    public DiskFsck diskCheck(boolean repairs) {
        return new DiskFsck(
                metadata,
                dependencies.dataNodes(),
                workers.verifier(),
                repairs
                        ? Optional.of(new DiskRepair(
                                new BadCopyHandler(metadata, workers.verifier()), settings, ReclaimNow::sleep))
                        : Optional.empty(),
                dependencies.metadata()::referents,
                settings.batch());
    }

    /** Repairs what the disks allow, and blocks until it knows the rest. */
    public LostBlobs findLostBlobs() {
        return new LostBlobs(diskCheck(true), new ReadabilityCheck(metadata, workers.verifier()::verify));
    }

    /** Lists the unreadable objects. If {@code confirmed}, repairs what it can and removes the others. */
    public Iterator<RemovalReport> removeUnreadable(boolean confirmed) {
        return new UnreadableRemoval(
                metadata, diskCheck(confirmed), new ReadabilityCheck(metadata, workers.verifier()::verify), confirmed);
    }

    /** Returns the reports of all workers that have run in this process. Workers from an earlier term are STOPPED. */
    public List<Progress> progress() {
        return workers.progress();
    }

    public RepairControl control() {
        return new RepairControl(dependencies.metadata());
    }

    /**
     * Reclaims as much space as possible. Completes when nothing is left or the timeout expires, and reports what
     * remains. Fails with UNAVAILABLE unless this process is the leader. Concurrent calls share one run.
     */
    public synchronized CompletionStage<ReclaimReport> reclaimNowAndWait(Duration limit, ActorSystem<?> system) {
        CompletionStage<ReclaimReport> running = reclaiming;
        if (running != null && !running.toCompletableFuture().isDone()) {
            return running;
        }
        OptionalLong term = dependencies.metadata().status().leadingTerm();
        if (term.isEmpty()) {
            String leader = dependencies.metadata().status().leader().orElse("unknown");
            return dependencies
                    .metadata()
                    .read(new Query.GetWorker(WorkerCursor.RECLAIM))
                    .thenApply(state -> {
                        throw state.paused()
                                ? new FlareException(Fault.CONFLICT, WorkerCursor.RESTORED)
                                : new FlareException(
                                        Fault.UNAVAILABLE,
                                        "Reclaim can only run on the Raft leader, which is " + leader);
                    });
        }
        Executor blocking = system.dispatchers().lookup(DispatcherSelector.blocking());
        ReclaimNow now = new ReclaimNow(
                metadata,
                dependencies.dataNodes(),
                new ReclaimWorker(metadata, dependencies.dataNodes(), settings, nanoTime, term.getAsLong()),
                workers.sweep(term.getAsLong()),
                new ReclaimNow.Timing(
                        nanoTime,
                        ReclaimNow::sleep,
                        new WorkerActor.Pace(settings.rate().bytes(), RECLAIM_PAUSE)));
        CompletionStage<ReclaimReport> started = CompletableFuture.supplyAsync(
                        () -> {
                            if (metadata.isPaused(WorkerCursor.RECLAIM)) {
                                throw new FlareException(Fault.CONFLICT, WorkerCursor.RESTORED);
                            }
                            return now.run(limit);
                        },
                        blocking)
                .thenCompose(report -> purgeRaftLogs().thenApply(purged -> report));
        reclaiming = started;
        return started;
    }

    private CompletionStage<Void> purgeRaftLogs() {
        Metadata raft = dependencies.metadata();
        return raft.peers().purgeLogs(raft.status().appliedIndex());
    }
}
