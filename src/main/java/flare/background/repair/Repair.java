package flare.background.repair;

import flare.background.housekeeping.Lifecycle;
import flare.background.housekeeping.SessionExpiry;
import flare.background.housekeeping.SpaceWorker;
import flare.background.housekeeping.UpgradeWorker;
import flare.background.housekeeping.UploadExpiry;
import flare.background.repair.check.DiskFsck;
import flare.background.repair.check.DiskRepair;
import flare.background.repair.check.OrphanSweep;
import flare.background.repair.check.ReclaimNow;
import flare.background.repair.check.ReclaimReport;
import flare.background.repair.check.ReclaimWorker;
import flare.background.repair.check.RemovalReport;
import flare.background.repair.check.RestartCheck;
import flare.background.repair.check.Scrub;
import flare.background.repair.check.UnlocatedCopies;
import flare.background.repair.copies.BadCopyHandler;
import flare.background.repair.copies.CopyVerifier;
import flare.background.repair.heal.Copier;
import flare.background.repair.heal.CopyPlanningLock;
import flare.background.repair.heal.HealTargets;
import flare.background.repair.heal.HealWorker;
import flare.background.repair.heal.PolicyWorker;
import flare.background.repair.heal.Rebalance;
import flare.background.repair.heal.RebalanceWorker;
import flare.background.repair.heal.RebuildTracker;
import flare.background.repair.heal.ReturnWatch;
import flare.background.repair.heal.ZoneCheckWorker;
import flare.background.repair.nodes.AutoCodingWorker;
import flare.background.repair.nodes.ClassCodingWorker;
import flare.background.repair.nodes.DiskReplacements;
import flare.background.repair.nodes.NodeAdmission;
import flare.background.repair.nodes.NodeSync;
import flare.background.repair.nodes.NodeWatch;
import flare.background.repair.recode.RecodeConditions;
import flare.background.repair.recode.RecodeJob;
import flare.background.repair.recode.RecodeWorker;
import flare.background.worker.BlockingMetadata;
import flare.background.worker.Coordinator;
import flare.background.worker.DeferredWorker;
import flare.background.worker.PausableWorker;
import flare.background.worker.PausableWorker.Flag;
import flare.background.worker.Progress;
import flare.background.worker.ProgressBoard;
import flare.background.worker.Worker;
import flare.background.worker.WorkerActor;
import flare.background.worker.YieldingWorker;
import flare.config.LifecycleSettings;
import flare.config.RepairSettings;
import flare.config.ScrubSettings;
import flare.config.SessionSettings;
import flare.data.DataNode.NodeHealth;
import flare.data.DataNodes;
import flare.data.health.NodeMap;
import flare.data.health.NodeMapActor;
import flare.data.health.NodeView;
import flare.metadata.Metadata;
import flare.metadata.Query;
import flare.metadata.StoreFlag;
import flare.metadata.WorkerCursor;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.NodeId;
import flare.model.NodeState;
import flare.placement.Placement;
import flare.telemetry.audit.AuditLog;
import flare.util.CpuLoad;
import io.micrometer.core.instrument.MeterRegistry;
import java.net.URI;
import java.time.Duration;
import java.time.InstantSource;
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
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.jspecify.annotations.Nullable;

/** Entry point for background work: creates the workers, reports their progress and accepts operator commands. */
public final class Repair {

    /**
     * Pause between the rounds of an on-demand reclaim. It is short because idle rounds are cheap, and because more
     * copies can be deleted as soon as a session reports that its older reads have finished.
     */
    private static final Duration RECLAIM_PAUSE = Duration.ofMillis(250);

    private static final int VERIFICATIONS_PER_NODE = 4;

    /** Retries per repair interval after a failed step. Most failures end as soon as a leader is elected. */
    private static final int RETRIES_PER_INTERVAL = 4;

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
    private final SessionSettings sessions;
    private final Scrub scrub;
    private final Lifecycle lifecycle;
    private final ProgressBoard board;
    private final BlockingMetadata metadata;
    private final CopyPlanningLock planningLock;
    private final LongSupplier nanoTime = System::nanoTime;
    private final NodeTrust trust;
    private final AnnouncedNodes announced;
    private @Nullable CompletionStage<ReclaimReport> reclaiming;

    public Repair(
            Dependencies dependencies, NodeSources sources, WorkerSettings workerSettings, MeterRegistry metrics) {
        this.dependencies = dependencies;
        this.sources = sources;
        this.settings = workerSettings.repair();
        this.sessions = workerSettings.session();
        this.scrub = new Scrub(
                dependencies.metadata(),
                dependencies.dataNodes(),
                dependencies.nodeMap(),
                workerSettings.scrub(),
                settings,
                metrics);
        this.lifecycle =
                new Lifecycle(dependencies.metadata(), workerSettings.lifecycle(), metrics, dependencies.audit());
        this.board = new ProgressBoard(metrics);
        this.metadata = new BlockingMetadata(dependencies.metadata(), settings.callTimeout());
        this.trust = new NodeTrust(sources.nodeMap());
        this.announced = new AnnouncedNodes(dependencies.metadata(), sources, nanoTime);
        this.planningLock = new CopyPlanningLock(settings);
    }

    /**
     * Returns the coordinator's behavior. Each API process spawns it once.
     *
     * @param otherWorkers creates the leader's workers of other features for a term. Pausing repair does not pause them.
     */
    public Behavior<?> coordinator(LongFunction<List<Worker>> otherWorkers) {
        return Coordinator.create(
                dependencies.metadata()::status,
                dependencies.metadata().changes(),
                new Coordinator.Workers(
                        this::localWorkers,
                        term -> Stream.concat(leaderWorkers(term).stream(), otherWorkers.apply(term).stream())
                                .toList(),
                        new WorkerActor.Pace(
                                settings.rate().bytes(), settings.interval().dividedBy(RETRIES_PER_INTERVAL))),
                board,
                nanoTime);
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
        return scrub;
    }

    public Lifecycle lifecycle() {
        return lifecycle;
    }

    /** Creates a check that compares the chunk records with the disks, and optionally repairs missing copies. */
    public DiskFsck diskCheck(boolean repairs) {
        return new DiskFsck(
                metadata,
                dependencies.dataNodes(),
                verifier(),
                repairs
                        ? Optional.of(
                                new DiskRepair(new BadCopyHandler(metadata, verifier()), settings, ReclaimNow::sleep))
                        : Optional.empty(),
                dependencies.metadata()::referents,
                settings.batch());
    }

    /** Repairs what the disks allow, and blocks until it knows the rest. */
    public LostBlobs findLostBlobs() {
        return new LostBlobs(diskCheck(true), new ReadabilityCheck(metadata, verifier()::verify));
    }

    /** Lists the unreadable objects. If {@code confirmed}, repairs what it can and removes the others. */
    public Iterator<RemovalReport> removeUnreadable(boolean confirmed) {
        return new UnreadableRemoval(
                metadata, diskCheck(confirmed), new ReadabilityCheck(metadata, verifier()::verify), confirmed);
    }

    private CopyVerifier verifier() {
        return new CopyVerifier(dependencies.dataNodes(), node -> true, VERIFICATIONS_PER_NODE, settings.callTimeout());
    }

    /** Returns the reports of all workers that have run in this process. Workers from an earlier term are STOPPED. */
    public List<Progress> progress() {
        return board.reports();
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
                sweep(term.getAsLong()),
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

    private List<Worker> leaderWorkers(long term) {
        Predicate<NodeId> usable = nodesWhere(NodeView::usable);
        Predicate<NodeId> unusable = nodesWhere(view -> view.health() != NodeView.Health.UNKNOWN && !view.usable());
        Predicate<NodeId> responding = nodesWhere(NodeView::responding);
        Function<NodeId, String> disks = node -> dependencies
                .nodeMap()
                .find(node)
                .map(view -> view.space().disk())
                .orElse("");
        Worker expiry =
                new DeferredWorker(lifecycle.worker(metadata, settings.batch(), term), StoreFlag.REHEARSAL, metadata);
        Copier copier = copier(term);
        HealWorker heal = new HealWorker(
                metadata, copier, new HealTargets.NodeChecks(responding, usable, disks), settings, nanoTime);
        Worker trackedHeal = new RebuildTracker(
                heal, metadata, nodesWhere(Repair::isHealthy), nanoTime, InstantSource.system(), term);
        RebalanceWorker.Conditions balance = new RebalanceWorker.Conditions(usable, disks, heal::evacuatedCopies);
        return List.of(
                new SessionExpiry(metadata, sessions, nanoTime, term),
                new NodeWatch(
                        metadata,
                        new NodeWatch.NodeChecks(
                                responding,
                                nodesWhere(NodeView::diskFailed),
                                nodesWhere(Repair::isHealthy),
                                trust::isTrusted,
                                nodesWhere(view -> !view.space().directory().isEmpty()),
                                dependencies.nodeMap()::name),
                        new DiskReplacements(
                                        metadata,
                                        dependencies.nodeMap()::find,
                                        trust::isTrusted,
                                        sources.namedPeers(),
                                        term)::step,
                        settings,
                        nanoTime,
                        term),
                new ReturnWatch(metadata, new ReturnWatch.NodeChecks(usable, unusable), settings.interval(), term),
                upgrade(settings.finishUpgradeAfter()),
                new UploadExpiry(metadata, settings, term),
                // Pause lifecycle expiration after a metadata restore, because the restored rules may be outdated.
                pausedAfterRestore(pausable(expiry, Flag.resumedBy(expiry.name(), "lifecycle"))),
                pausedAfterRestore(new ReclaimWorker(metadata, dependencies.dataNodes(), settings, nanoTime, term)),
                pausedAfterRestore(sweep(term)),
                pausable(planningLock.forHealing(trackedHeal), RepairControl.REPAIR_PAUSE),
                pausable(
                        planningLock.forRebalancing(
                                new RebalanceWorker(metadata, copier, balance, settings, nanoTime, term)),
                        RepairControl.REPAIR_PAUSE),
                new PolicyWorker(metadata, settings.interval(), settings.batch(), term),
                new ZoneCheckWorker(metadata, settings, nanoTime, term),
                recode(RecodeJob.RECODE, term),
                recode(RecodeJob.TRANSITION, term),
                new AutoCodingWorker(metadata, dependencies.nodeMap()::find, settings, nanoTime, term),
                new ClassCodingWorker(metadata, dependencies.nodeMap()::find, settings, nanoTime, term),
                new SpaceWorker(metadata, settings.batch(), settings.interval(), term),
                scrub.worker(metadata, term),
                new RestartCheck(
                        metadata,
                        dependencies.dataNodes(),
                        new BadCopyHandler(metadata, verifier()),
                        settings.interval(),
                        settings.batch(),
                        nanoTime,
                        term));
    }

    private Worker recode(RecodeJob job, long term) {
        LongSupplier repaired = () -> board.reports().stream()
                .filter(report -> report.worker().equals(HealWorker.NAME))
                .mapToLong(Progress::done)
                .sum();
        RecodeConditions conditions =
                new RecodeConditions(metadata, dependencies.nodeMap()::nodes, repaired, settings, nanoTime);
        Worker worker = new RecodeWorker(
                metadata,
                job,
                new RecodeWorker.Services(dependencies.rewriter(), conditions, dependencies.metadata()::referents),
                settings,
                nanoTime,
                term);
        return job == RecodeJob.TRANSITION
                ? new YieldingWorker(worker, () -> CpuLoad.isSaturated() && !conditions.areSsdsFilling(), nanoTime)
                : worker;
    }

    private List<Worker> localWorkers() {
        return dependencies.founded() ? List.of(nodeSync(), upgrade(Duration.ZERO)) : List.of(nodeSync());
    }

    private Worker upgrade(Duration finishAfter) {
        return new UpgradeWorker(
                metadata, () -> dependencies.metadata().status().voters(), settings.interval(), finishAfter, nanoTime);
    }

    /**
     * Creates the node sync worker. It runs in every API process, because each process may have its own data nodes and
     * needs to know which nodes must not receive copies.
     */
    private Worker nodeSync() {
        return new NodeSync(
                metadata,
                () -> Stream.concat(sources.configured().get().stream(), announced.urls().stream())
                        .toList(),
                sources.withCurrentScheme(),
                sources.identify(),
                trust.newListener(),
                settings.interval());
    }

    private Worker pausable(Worker worker, Flag flag) {
        return new PausableWorker(worker, flag, metadata, settings.interval());
    }

    private Worker pausedAfterRestore(Worker worker) {
        return pausable(worker, RepairControl.DELETION_PAUSE);
    }

    private Copier copier(long term) {
        Copier.Sources copySources = new Copier.Sources(
                nodesWhere(view -> isHealthy(view) && view.node().state() != NodeState.LOST),
                nodesWhere(view -> view.node().state() == NodeState.DRAINING));
        return new Copier(metadata, dependencies.dataNodes(), dependencies.placement(), copySources, settings, term);
    }

    private OrphanSweep sweep(long term) {
        return new OrphanSweep(
                metadata,
                dependencies.dataNodes(),
                new UnlocatedCopies(metadata, copier(term), term),
                settings,
                nanoTime,
                term);
    }

    private Predicate<NodeId> nodesWhere(Predicate<NodeView> condition) {
        return node -> dependencies.nodeMap().find(node).filter(condition).isPresent();
    }

    private static boolean isHealthy(NodeView view) {
        return view.health() == NodeView.Health.HEALTHY;
    }
}
