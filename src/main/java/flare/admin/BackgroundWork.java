package flare.admin;

import flare.admin.json.RepairStatus;
import flare.admin.json.WorkerStatus;
import flare.background.repair.JoinReport;
import flare.background.repair.check.DiskReport;
import flare.background.repair.check.ReclaimReport;
import flare.background.repair.check.RemovalReport;
import flare.background.repair.check.ScrubReport;
import flare.background.repair.heal.RebalanceReport;
import flare.model.NodeId;
import java.net.URI;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Controls the background workers. A pause is stored in the metadata and survives a leader change. */
public interface BackgroundWork {
    /** A worker that can be queried, paused and resumed at {@code /admin/{name}}. Each operation returns its status. */
    record Pausable(
            String name,
            Supplier<CompletionStage<?>> status,
            Supplier<CompletionStage<?>> pause,
            Supplier<CompletionStage<?>> resume) {}

    List<Pausable> pausable();

    /** Returns the progress of this process's workers, or an empty list if no worker has run in this process. */
    List<WorkerStatus> workers();

    /** Reclaims all reclaimable space in the cluster. Fails with UNAVAILABLE if there is no leader. */
    CompletionStage<ReclaimReport> reclaimNow();

    /** Asks the data node at the URL for its identity and adds it to the node map. */
    CompletionStage<NodeId> addNode(URI url, String zone, Optional<Double> weight);

    /** Registers the data nodes of a data-only machine, given with their addresses. Repeating it changes nothing. */
    CompletionStage<JoinReport> join(Map<UUID, URI> nodes);

    CompletionStage<RebalanceReport> rebalance();

    /** Starts or cancels rebalancing. A cancellation stays in effect until rebalancing is started again. */
    CompletionStage<RebalanceReport> setRebalance(boolean enabled);

    /** Resumes repair and the orphan sweep. The next sweep ignores the safety limit on the number of orphans. */
    CompletionStage<RepairStatus> resumeWithOrphanSweep();

    CompletionStage<ScrubReport> startScrub();

    /**
     * Compares the chunk records with the disks. Each call of {@code next} blocks while it performs one step.
     *
     * @param repair whether to recreate missing copies
     */
    Iterator<DiskReport> compareDisks(boolean repair);

    /** Lists the unreadable objects, and removes them if {@code confirmed}. Blocks like {@link #compareDisks}. */
    Iterator<RemovalReport> removeUnreadable(boolean confirmed);
}
