package flare.admin;

import flare.admin.json.DiskComparison;
import flare.admin.json.RebalanceStatus;
import flare.admin.json.ReclaimResult;
import flare.admin.json.RepairStatus;
import flare.admin.json.ScrubStatus;
import flare.admin.json.WorkerStatus;
import flare.model.NodeId;
import java.net.URI;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Controls the background workers. A pause is stored in the metadata and survives a leader change. */
public interface BackgroundWork {
    /** A worker that is served at {@code /admin/{name}}. All three operations return the worker's status record. */
    record Pausable(
            String name,
            Supplier<CompletionStage<?>> status,
            Supplier<CompletionStage<?>> pause,
            Supplier<CompletionStage<?>> resume) {}

    List<Pausable> pausable();

    /** Returns the progress of the workers of this process, or an empty list if none has run here. */
    List<WorkerStatus> workers();

    /** Reclaims space in the whole cluster until nothing more can be freed. Fails with UNAVAILABLE without a leader. */
    CompletionStage<ReclaimResult> reclaimNow();

    /** Asks the data node at the URL for its identity and adds it to the node map. */
    CompletionStage<NodeId> addNode(URI url, String zone, double weight);

    CompletionStage<RebalanceStatus> rebalance();

    /** Starts rebalancing, or cancels it until it is started again. */
    CompletionStage<RebalanceStatus> setRebalance(boolean enabled);

    /** Resumes repair and a stopped orphan sweep. The next sweep ignores the safety limit on the number of orphans. */
    CompletionStage<RepairStatus> resumeWithOrphanSweep();

    CompletionStage<ScrubStatus> startScrub();

    /**
     * Compares the chunk records with the disks. Each call of {@code next} blocks while it performs one step.
     *
     * @param repair whether to recreate missing copies
     */
    Iterator<DiskComparison> compareDisks(boolean repair);
}
