package flare.node;

import flare.background.worker.Alarm;
import flare.admin.BackgroundWork;
import flare.admin.DiskCheckLines;
import flare.admin.json.DiskComparison;
import flare.admin.json.LifecycleStatus;
import flare.admin.json.RebalanceStatus;
import flare.admin.json.ReclaimResult;
import flare.admin.json.RepairStatus;
import flare.admin.json.ScrubStatus;
import flare.admin.json.WorkerStatus;
import flare.background.housekeeping.LifecycleReport;
import flare.background.repair.Repair;
import flare.background.repair.RepairControl;
import flare.background.repair.check.ScrubReport;
import flare.background.repair.copies.ScrubPass;
import flare.background.repair.heal.RebalanceReport;
import flare.background.worker.Progress;
import flare.metadata.Command.WorkerAction;
import flare.model.NodeId;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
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
                        () -> repair.scrub().report().thenApply(RepairAdmin::toJson),
                        () -> controlScrub(WorkerAction.PAUSE),
                        () -> controlScrub(WorkerAction.RESUME)),
                new Pausable(
                        "lifecycle",
                        () -> repair.lifecycle().report().thenApply(RepairAdmin::toJson),
                        () -> repair.lifecycle().pause(true).thenApply(RepairAdmin::toJson),
                        () -> repair.lifecycle().pause(false).thenApply(RepairAdmin::toJson)));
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
    public CompletionStage<ReclaimResult> reclaimNow() {
        return repair.reclaimNowAndWait(RECLAIM_TIMEOUT, system)
                .thenApply(report -> new ReclaimResult(
                        report.complete(),
                        report.freedCopies(),
                        report.orphans(),
                        report.trashBytes(),
                        report.remains()));
    }

    @Override
    public Iterator<DiskComparison> compareDisks(boolean repairs) {
        return new DiskCheckLines(repair.diskCheck(repairs));
    }

    @Override
    public CompletionStage<NodeId> addNode(URI url, String zone, Optional<Double> weight) {
        return repair.addNode(url, zone, weight);
    }

    @Override
    public CompletionStage<RebalanceStatus> rebalance() {
        return repair.rebalance().report().thenApply(RepairAdmin::toJson);
    }

    @Override
    public CompletionStage<RebalanceStatus> setRebalance(boolean enabled) {
        return (enabled ? repair.rebalance().start() : repair.rebalance().cancel()).thenApply(RepairAdmin::toJson);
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
    public CompletionStage<ScrubStatus> startScrub() {
        return controlScrub(WorkerAction.START);
    }

    private CompletionStage<ScrubStatus> controlScrub(WorkerAction action) {
        return repair.scrub().control(action).thenApply(RepairAdmin::toJson);
    }

    private static ScrubStatus toJson(ScrubReport report) {
        return new ScrubStatus(
                report.state().name().toLowerCase(Locale.ROOT),
                report.byHand(),
                report.pass().map(RepairAdmin::toJson).orElse(null),
                report.last().map(RepairAdmin::toJson).orElse(null),
                report.heldCopies(),
                report.heldBytes(),
                report.bytesPerSecond(),
                report.next().map(Instant::toString).orElse(null));
    }

    private static ScrubStatus.Pass toJson(ScrubPass pass) {
        return new ScrubStatus.Pass(
                Instant.ofEpochMilli(pass.startedMillis()).toString(),
                pass.endedMillis() == 0
                        ? null
                        : Instant.ofEpochMilli(pass.endedMillis()).toString(),
                pass.copies(),
                pass.bytes(),
                pass.corrupt(),
                pass.missing(),
                pass.kept(),
                pass.damaged(),
                pass.unanswered());
    }

    private static LifecycleStatus toJson(LifecycleReport report) {
        return new LifecycleStatus(
                report.state().name().toLowerCase(Locale.ROOT),
                report.buckets(),
                report.waiting(),
                report.waitingBuckets(),
                report.midnight().toString(),
                report.last()
                        .map(pass -> new LifecycleStatus.Pass(
                                pass.ended().toString(),
                                pass.objects(),
                                pass.noncurrent(),
                                pass.deleteMarkers(),
                                pass.uploads()))
                        .orElse(null));
    }

    private static RebalanceStatus toJson(RebalanceReport report) {
        return new RebalanceStatus(
                report.state().name().toLowerCase(Locale.ROOT),
                report.nodes().stream()
                        .map(fill -> new RebalanceStatus.NodeFill(fill.node().value(), fill.bytes(), fill.shareBytes()))
                        .toList());
    }
}
