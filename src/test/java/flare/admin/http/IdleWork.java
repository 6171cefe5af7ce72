package flare.admin.http;

import flare.admin.BackgroundWork;
import flare.admin.json.RepairStatus;
import flare.admin.json.WorkerStatus;
import flare.background.housekeeping.LifecycleReport;
import flare.background.repair.JoinReport;
import flare.background.repair.check.DiskReport;
import flare.background.repair.check.ReclaimReport;
import flare.background.repair.check.RemovalReport;
import flare.background.repair.check.ScrubReport;
import flare.background.repair.heal.RebalanceReport;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.NodeId;
import java.net.URI;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Fake background work that reports fixed progress and acknowledges every request. */
final class IdleWork implements BackgroundWork {

    @Override
    public List<WorkerStatus> workers() {
        return List.of(new WorkerStatus("heal", "busy", 40, 11, 2.5, 4L, "", null, null, false));
    }

    @Override
    public CompletionStage<ReclaimReport> reclaimNow() {
        return CompletableFuture.completedStage(new ReclaimReport(12, 1, 0, List.of()));
    }

    @Override
    public CompletionStage<NodeId> addNode(URI url, String zone, Optional<Double> weight) {
        return url.getPort() == 9003
                ? CompletableFuture.completedStage(new NodeId(3))
                : CompletableFuture.failedStage(new FlareException(
                        Fault.UNAVAILABLE,
                        "nobody answers at " + url + zone
                                + weight.map(String::valueOf).orElse("")));
    }

    @Override
    public CompletionStage<JoinReport> join(Map<UUID, URI> nodes) {
        List<String> problems = nodes.values().stream().map(URI::toString).toList();
        return CompletableFuture.completedStage(new JoinReport(List.of(), problems));
    }

    @Override
    public CompletionStage<RebalanceReport> rebalance() {
        return CompletableFuture.completedStage(new RebalanceReport(
                RebalanceReport.State.MOVING, List.of(new RebalanceReport.NodeFill(2, 30 << 20, 20 << 20))));
    }

    @Override
    public CompletionStage<RebalanceReport> setRebalance(boolean wanted) {
        return CompletableFuture.completedStage(new RebalanceReport(
                wanted ? RebalanceReport.State.BALANCED : RebalanceReport.State.CALLED_OFF, List.of()));
    }

    @Override
    public List<Pausable> pausable() {
        return List.of(
                new Pausable(
                        "repair",
                        () -> repairStatus("running", 5),
                        () -> repairStatus("paused", 5),
                        () -> repairStatus("running", 0)),
                new Pausable(
                        "scrub",
                        this::scrubbing,
                        () -> scrub(ScrubReport.State.PAUSED),
                        () -> scrub(ScrubReport.State.RUNNING)),
                new Pausable(
                        "lifecycle",
                        () -> lifecycle(LifecycleReport.State.WAITING),
                        () -> lifecycle(LifecycleReport.State.PAUSED),
                        () -> lifecycle(LifecycleReport.State.WAITING)));
    }

    @Override
    public CompletionStage<RepairStatus> resumeWithOrphanSweep() {
        return repairStatus("running", 1);
    }

    private static CompletionStage<RepairStatus> repairStatus(String state, long lacking) {
        return CompletableFuture.completedStage(new RepairStatus(state, lacking, 0, 0, List.of()));
    }

    @Override
    public Iterator<DiskReport> compareDisks(boolean repair) {
        return List.of(diskReport(false, repair), diskReport(true, repair)).iterator();
    }

    private static DiskReport diskReport(boolean finished, boolean repair) {
        return new DiskReport(
                finished,
                null,
                8,
                9,
                16,
                15,
                0,
                1,
                repair ? 1 : 0,
                0,
                0,
                0,
                0,
                0,
                List.of(),
                finished ? List.of("chunk 1/0: node 2 lacks its copy") : List.of(),
                List.of(new DiskReport.Damaged("photos", "cat", "null", true, null, 0)));
    }

    private CompletionStage<ScrubReport> scrubbing() {
        return CompletableFuture.completedStage(
                new ScrubReport(ScrubReport.State.WAITING, false, null, null, 7, 70, 100, "2026-01-01T00:00:00Z"));
    }

    private static CompletionStage<LifecycleReport> lifecycle(LifecycleReport.State state) {
        return CompletableFuture.completedStage(new LifecycleReport(
                state,
                3,
                List.of("photos"),
                1,
                "2026-01-02T00:00:00Z",
                new LifecycleReport.Pass("2026-01-01T00:05:00Z", 5, 4, 3, 2, 1)));
    }

    @Override
    public CompletionStage<ScrubReport> startScrub() {
        return scrub(ScrubReport.State.ORDERED);
    }

    private static CompletionStage<ScrubReport> scrub(ScrubReport.State state) {
        return CompletableFuture.completedStage(new ScrubReport(state, true, null, null, 7, 70, 100, null));
    }

    @Override
    public Iterator<RemovalReport> removeUnreadable(boolean confirmed) {
        return List.of(new RemovalReport(true, null, List.of())).iterator();
    }
}
