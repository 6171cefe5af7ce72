package flare.node;

import flare.admin.BackgroundWork;
import flare.admin.DiskCheckLines;
import flare.admin.json.RepairStatus;
import flare.admin.json.WorkerStatus;
import flare.background.repair.JoinReport;
import flare.background.repair.Repair;
import flare.background.repair.RepairControl;
import flare.background.repair.check.DiskReport;
import flare.background.repair.check.ReclaimReport;
import flare.background.repair.check.RemovalReport;
import flare.background.repair.check.ScrubReport;
import flare.background.repair.heal.RebalanceReport;
import flare.background.worker.Alarm;
import flare.background.worker.Progress;
import flare.metadata.Command.WorkerAction;
import flare.model.NodeId;
import java.net.URI;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;

/** Adapts {@link Repair} to the admin API. */
record RepairAdmin(Repair repair, ActorSystem<?> system) implements BackgroundWork {

    private static final Set<String> REPAIR_WORKERS =
            Set.of("heal", "node-watch", "orphan-sweep", "protect", "rebalance", "reclaim");

    private static final Duration RECLAIM_TIMEOUT = Duration.ofMinutes(5);

    @Override
    public List<Pausable> pausable() {
        return List.of(
                new Pausable(
                        "repair",
                        () -> repair.control().report().thenApply(this::toJson),
                        () -> repair.control().pause().thenApply(this::toJson),
                        () -> repair.control().resume(false).thenApply(this::toJson)),
                new Pausable(
                        "scrub",
                        () -> repair.scrub().report(),
                        () -> repair.scrub().control(WorkerAction.PAUSE),
                        () -> repair.scrub().control(WorkerAction.RESUME)),
                new Pausable(
                        "lifecycle",
                        () -> repair.lifecycle().report(),
                        () -> repair.lifecycle().pause(true),
                        () -> repair.lifecycle().pause(false)));
    }

    @Override
    public List<WorkerStatus> workers() {
        return repair.progress().stream().map(RepairAdmin::worker).toList();
    }

    private static WorkerStatus worker(Progress progress) {
        return new WorkerStatus(
                progress.worker(),
                progress.state().name().toLowerCase(Locale.ROOT),
                progress.done(),
                progress.left(),
                progress.perSecond(),
                progress.estimatedEnd().map(Duration::toSeconds).orElse(null),
                progress.note(),
                progress.alarm().map(Alarm::text).orElse(null),
                progress.alarm().map(alarm -> alarm.kind().label()).orElse(null),
                progress.routineNote());
    }

    @Override
    public CompletionStage<ReclaimReport> reclaimNow() {
        return repair.reclaimNowAndWait(RECLAIM_TIMEOUT, system);
    }

    @Override
    public Iterator<DiskReport> compareDisks(boolean repairs) {
        return new DiskCheckLines(repair.diskCheck(repairs));
    }

    @Override
    public Iterator<RemovalReport> removeUnreadable(boolean confirmed) {
        return repair.removeUnreadable(confirmed);
    }

    @Override
    public CompletionStage<NodeId> addNode(URI url, String zone, Optional<Double> weight) {
        return repair.addNode(url, zone, weight);
    }

    @Override
    public CompletionStage<JoinReport> join(Map<UUID, URI> nodes) {
        return repair.join(nodes);
    }

    @Override
    public CompletionStage<RebalanceReport> rebalance() {
        return repair.rebalance().report();
    }

    @Override
    public CompletionStage<RebalanceReport> setRebalance(boolean enabled) {
        return enabled ? repair.rebalance().start() : repair.rebalance().cancel();
    }

    @Override
    public CompletionStage<RepairStatus> resumeWithOrphanSweep() {
        return repair.control().resume(true).thenApply(report -> toJson(report).withDeletionResumed());
    }

    private RepairStatus toJson(RepairControl.Report report) {
        return new RepairStatus(
                report.paused() ? "paused" : "running",
                report.lacking(),
                report.pulling(),
                report.freed(),
                workers().stream()
                        .filter(worker -> REPAIR_WORKERS.contains(worker.name()))
                        .toList());
    }

    @Override
    public CompletionStage<ScrubReport> startScrub() {
        return repair.scrub().control(WorkerAction.START);
    }
}
