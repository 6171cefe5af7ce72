package flare.background.repair;

import flare.background.housekeeping.Lifecycle;
import flare.background.housekeeping.SessionExpiry;
import flare.background.housekeeping.SpaceWorker;
import flare.background.housekeeping.UpgradeWorker;
import flare.background.housekeeping.UploadExpiry;
import flare.background.repair.check.OrphanSweep;
import flare.background.repair.check.ReclaimWorker;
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
import flare.background.repair.heal.RebalanceWorker;
import flare.background.repair.heal.RebuildTracker;
import flare.background.repair.heal.ReturnWatch;
import flare.background.repair.heal.ZoneCheckWorker;
import flare.background.repair.nodes.AutoCodingWorker;
import flare.background.repair.nodes.ClassCodingWorker;
import flare.background.repair.nodes.DiskReplacements;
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
import flare.config.RepairSettings;
import flare.config.SessionSettings;
import flare.data.health.NodeView;
import flare.metadata.StoreFlag;
import flare.model.NodeId;
import flare.model.NodeState;
import flare.util.CpuLoad;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.Behavior;

/** Creates the background workers of a process, and those of each term in which it leads. */
final class RepairWorkers {

    private static final int VERIFICATIONS_PER_NODE = 4;

    /** Retries per repair interval after a failed step. Most failures end as soon as a leader is elected. */
    private static final int RETRIES_PER_INTERVAL = 4;

    private final Repair.Dependencies dependencies;
    private final Repair.NodeSources sources;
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

    RepairWorkers(
            Repair.Dependencies dependencies,
            Repair.NodeSources sources,
            Repair.WorkerSettings workerSettings,
            AnnouncedNodes announced,
            MeterRegistry metrics) {
        this.dependencies = dependencies;
        this.sources = sources;
        this.announced = announced;
        this.settings = workerSettings.repair();
        this.metadata = new BlockingMetadata(dependencies.metadata(), settings.callTimeout());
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
        this.trust = new NodeTrust(sources.nodeMap());
        this.planningLock = new CopyPlanningLock(settings);
    }

    Behavior<?> coordinator(LongFunction<List<Worker>> otherWorkers) {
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

    Scrub scrub() {
        return scrub;
    }

    Lifecycle lifecycle() {
        return lifecycle;
    }

    List<Progress> progress() {
        return board.reports();
    }

    CopyVerifier verifier() {
        return new CopyVerifier(dependencies.dataNodes(), node -> true, VERIFICATIONS_PER_NODE, settings.callTimeout());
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
                heal, metadata, nodesWhere(RepairWorkers::isHealthy), nanoTime, InstantSource.system(), term);
        RebalanceWorker.Conditions balance = new RebalanceWorker.Conditions(usable, disks, heal::evacuatedCopies);
        return List.of(
                new SessionExpiry(metadata, sessions, nanoTime, term),
                new NodeWatch(
                        metadata,
                        new NodeWatch.NodeChecks(
                                responding,
                                nodesWhere(NodeView::diskFailed),
                                nodesWhere(RepairWorkers::isHealthy),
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

    OrphanSweep sweep(long term) {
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
