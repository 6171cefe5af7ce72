package flare.background.repair;

import flare.background.repair.check.OrphanSweep;
import flare.background.repair.heal.HealWorker;
import flare.background.worker.Alarm;
import flare.background.worker.PausableWorker.Flag;
import flare.metadata.Command;
import flare.metadata.CommitLimit;
import flare.metadata.Metadata;
import flare.metadata.Query;
import flare.metadata.WorkerCursor;
import flare.model.NodeState;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Reports on repair, and pauses or resumes it. The pause is stored in the metadata, so it survives leader changes. */
public final class RepairControl {

    /** Pauses healing. Also pauses rebalancing, because missing copies must be replaced before any are moved. */
    static final Flag REPAIR_PAUSE = Flag.resumedBy(HealWorker.NAME, "repair");

    /** Pauses all workers that delete data. A metadata restore sets this flag. */
    static final Flag DELETION_PAUSE =
            new Flag(WorkerCursor.RECLAIM, "paused", Optional.of(Alarm.deletionStopped(WorkerCursor.RESTORED)));

    /**
     * The status of repair.
     *
     * @param lacking chunks with too few or too many copies, plus copies on LOST nodes
     * @param pulling copies that are being created
     * @param freed copies that are waiting to be deleted
     */
    public record Report(boolean paused, long lacking, long pulling, long freed) {}

    private final Metadata metadata;

    public RepairControl(Metadata metadata) {
        this.metadata = metadata;
    }

    public CompletionStage<Report> report() {
        CompletableFuture<Query.WorkerState> state =
                metadata.read(new Query.GetWorker(HealWorker.NAME)).toCompletableFuture();
        CompletableFuture<Query.Counts> counts =
                metadata.read(new Query.GetCounts()).toCompletableFuture();
        CompletableFuture<Long> lost = metadata.read(new Query.ListNodes())
                .thenApply(RepairControl::copiesOnLost)
                .toCompletableFuture();
        return CompletableFuture.allOf(state, counts, lost).thenApply(all -> {
            Query.Counts now = counts.join();
            return new Report(state.join().paused(), now.repairs() + lost.join(), now.pending(), now.freed());
        });
    }

    private static long copiesOnLost(List<Query.NodeUsage> nodes) {
        return nodes.stream()
                .filter(usage -> usage.node().state() == NodeState.LOST)
                .mapToLong(Query.NodeUsage::copies)
                .sum();
    }

    /** Pauses repair once the copies in flight have finished. Lost copies are not replaced while repair is paused. */
    public CompletionStage<Report> pause() {
        return control(HealWorker.NAME, Command.WorkerAction.PAUSE).thenCompose(done -> report());
    }

    /**
     * Resumes repair.
     *
     * @param orphans true to also resume the deletion of data after a metadata restore, and to run one orphan sweep
     *     with no limit on the number of orphans
     */
    public CompletionStage<Report> resume(boolean orphans) {
        CompletionStage<Command.Done> resumed = control(HealWorker.NAME, Command.WorkerAction.RESUME);
        return (orphans
                        ? resumed.thenCompose(done -> control(WorkerCursor.RECLAIM, Command.WorkerAction.RESUME))
                                .thenCompose(done -> control(OrphanSweep.NAME, Command.WorkerAction.START))
                        : resumed)
                .thenCompose(done -> report());
    }

    private CompletionStage<Command.Done> control(String worker, Command.WorkerAction action) {
        return CommitLimit.submitAdmin(metadata, new Command.ControlWorker(worker, action));
    }
}
