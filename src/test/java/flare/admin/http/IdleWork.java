package flare.admin.http;

import flare.admin.BackgroundWork;
import flare.admin.DiskCheckLines;
import flare.admin.json.DiskComparison;
import flare.admin.json.LifecycleStatus;
import flare.admin.json.RebalanceStatus;
import flare.admin.json.ReclaimResult;
import flare.admin.json.RepairStatus;
import flare.admin.json.ScrubStatus;
import flare.admin.json.WorkerStatus;
import flare.background.repair.check.DiskReport;
import flare.metadata.Referent;
import flare.model.BucketName;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.NodeId;
import flare.model.ObjectKey;
import flare.model.VersionId;
import java.net.URI;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Fake background work that reports fixed progress and acknowledges every request. */
final class IdleWork implements BackgroundWork {

    @Override
    public List<WorkerStatus> workers() {
        return List.of(new WorkerStatus("heal", "busy", 40, 11, 2.5, 4L, "", null, null, false));
    }

    @Override
    public CompletionStage<ReclaimResult> reclaimNow() {
        return CompletableFuture.completedStage(new ReclaimResult(true, 12, 1, 0, List.of()));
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
    public CompletionStage<RebalanceStatus> rebalance() {
        return CompletableFuture.completedStage(
                new RebalanceStatus("moving", List.of(new RebalanceStatus.NodeFill(2, 30 << 20, 20 << 20))));
    }

    @Override
    public CompletionStage<RebalanceStatus> setRebalance(boolean wanted) {
        return CompletableFuture.completedStage(new RebalanceStatus(wanted ? "balanced" : "called_off", List.of()));
    }

    @Override
    public List<Pausable> pausable() {
        return List.of(
                new Pausable(
                        "repair",
                        () -> repairStatus("running", 5),
                        () -> repairStatus("paused", 5),
                        () -> repairStatus("running", 0)),
                new Pausable("scrub", this::scrubbing, () -> scrub("pause"), () -> scrub("resume")),
                new Pausable(
                        "lifecycle",
                        () -> lifecycle("waiting"),
                        () -> lifecycle("paused"),
                        () -> lifecycle("waiting")));
    }

    @Override
    public CompletionStage<RepairStatus> resumeWithOrphanSweep() {
        return repairStatus("running", 1);
    }

    private static CompletionStage<RepairStatus> repairStatus(String state, long lacking) {
        return CompletableFuture.completedStage(new RepairStatus(state, lacking, 0, 0, List.of()));
    }

    @Override
    public Iterator<DiskComparison> compareDisks(boolean repair) {
        DiskReport report = new DiskReport(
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
                List.of("chunk 1/0: node 2 lacks its copy"),
                List.of(new Referent.Version(new BucketName("photos"), ObjectKey.of("cat"), VersionId.NULL, true)));
        return List.of(DiskCheckLines.progress(report), DiskCheckLines.finished(report))
                .iterator();
    }

    private CompletionStage<ScrubStatus> scrubbing() {
        return CompletableFuture.completedStage(
                new ScrubStatus("waiting", false, null, null, 7, 70, 100, "2026-01-01T00:00:00Z"));
    }

    private static CompletionStage<LifecycleStatus> lifecycle(String state) {
        return CompletableFuture.completedStage(new LifecycleStatus(
                state,
                3,
                List.of("photos"),
                1,
                "2026-01-02T00:00:00Z",
                new LifecycleStatus.Pass("2026-01-01T00:05:00Z", 5, 4, 3, 2)));
    }

    @Override
    public CompletionStage<ScrubStatus> startScrub() {
        return scrub("start");
    }

    private static CompletionStage<ScrubStatus> scrub(String state) {
        return CompletableFuture.completedStage(new ScrubStatus(state, true, null, null, 7, 70, 100, null));
    }
}
