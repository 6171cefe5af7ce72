package flare.worker;

import flare.metadata.Command;
import flare.metadata.CommitLimit;
import flare.metadata.Metadata;
import flare.metadata.Query;
import flare.metadata.WorkerCursor;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.NodeState;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * An operator's orders to repair, which stand in the metadata: whoever leads obeys them. A pause rests healing, and
 * rebalancing with it, which may not move copies while some are lacking.
 */
public final class RepairOrders {

    /** Whose order the pause is. */
    public static final String HEAL = "heal";

    /** Whose order the start is that takes any number of orphans. */
    public static final String ORPHAN_SWEEP = "orphan-sweep";

    /**
     * @param paused until {@link #resume}
     * @param lacking what waits for repair: chunks with fewer copies than wanted or more, and copies on LOST nodes
     * @param pulling copies being made
     * @param freed copies that wait to be deleted
     */
    public record Report(boolean paused, long lacking, long pulling, long freed) {}

    private final Metadata metadata;

    public RepairOrders(Metadata metadata) {
        this.metadata = metadata;
    }

    public CompletionStage<Report> report() {
        CompletableFuture<Query.WorkerState> standing =
                metadata.read(new Query.GetWorker(HEAL)).toCompletableFuture();
        CompletableFuture<Query.Counts> counts =
                metadata.read(new Query.GetCounts()).toCompletableFuture();
        CompletableFuture<Long> lost = metadata.read(new Query.ListNodes())
                .thenApply(RepairOrders::copiesOnLost)
                .toCompletableFuture();
        return CompletableFuture.allOf(standing, counts, lost).thenApply(all -> {
            Query.Counts now = counts.join();
            return new Report(standing.join().paused(), now.repairs() + lost.join(), now.pending(), now.freed());
        });
    }

    private static long copiesOnLost(List<Query.NodeUsage> nodes) {
        return nodes.stream()
                .filter(usage -> usage.node().state() == NodeState.LOST)
                .mapToLong(Query.NodeUsage::copies)
                .sum();
    }

    /** Ends after the copies under way. A chunk that loses copies meanwhile stays short of them. */
    public CompletionStage<Report> pause() {
        return order(HEAL, Command.WorkerAction.PAUSE).thenCompose(done -> report());
    }

    /** @param orphans whether deleting goes on after a restore, and an orphan sweep that has stopped, which takes any number of orphans this once */
    public CompletionStage<Report> resume(boolean orphans) {
        CompletionStage<Command.Done> resumed = order(HEAL, Command.WorkerAction.RESUME);
        return (orphans
                        ? resumed.thenCompose(done -> order(WorkerCursor.RECLAIM, Command.WorkerAction.RESUME))
                                .thenCompose(done -> order(ORPHAN_SWEEP, Command.WorkerAction.START))
                        : resumed)
                .thenCompose(done -> report());
    }

    private CompletionStage<Command.Done> order(String worker, Command.WorkerAction order) {
        return CommitLimit.submitAdmin(metadata, new Command.ControlWorker(worker, order));
    }

    /** The worker, resting while repair is paused. */
    public static Worker obeying(Worker worker, BlockingMetadata ask, Duration interval) {
        return new Obeying(worker, ask, interval, HEAL);
    }

    /** The worker, which deletes, resting after a restore. */
    public static Worker deleting(Worker worker, BlockingMetadata ask, Duration interval) {
        return new Obeying(worker, ask, interval, WorkerCursor.RECLAIM);
    }

    /** The worker, resting while an operator has paused just that one. */
    public static Worker pausable(Worker worker, BlockingMetadata ask, Duration interval) {
        return new Obeying(worker, ask, interval, worker.name());
    }

    /** Throws CONFLICT while nothing may be deleted. */
    public static void requireDeleting(BlockingMetadata ask) {
        if (isDeletingPaused(ask)) {
            throw new FlareException(Fault.CONFLICT, WorkerCursor.RESTORED);
        }
    }

    /** Whether nothing is deleted from disks, since a restore. */
    public static boolean isDeletingPaused(BlockingMetadata ask) {
        return ask.read(new Query.GetWorker(WorkerCursor.RECLAIM)).paused();
    }

    private static final class Obeying implements Worker {

        private final Worker worker;
        private final BlockingMetadata ask;
        private final Duration interval;
        private final String order;
        private boolean paused;

        private Obeying(Worker worker, BlockingMetadata ask, Duration interval, String order) {
            this.order = order;
            this.worker = worker;
            this.ask = ask;
            this.interval = interval;
        }

        @Override
        public String name() {
            return worker.name();
        }

        @Override
        public Step step() {
            paused = ask.read(new Query.GetWorker(order)).paused();
            return paused ? new Step.Idle(interval) : worker.step();
        }

        @Override
        public Tally tally() {
            Tally tally = worker.tally();
            if (!paused) {
                return tally;
            }
            return switch (order) {
                case HEAL ->
                    new Tally(tally.done(), tally.left(), "paused; 'flare repair resume' goes on", tally.alarm());
                case WorkerCursor.RECLAIM ->
                    new Tally(tally.done(), tally.left(), "paused", Optional.of(WorkerCursor.RESTORED));
                default ->
                    new Tally(
                            tally.done(), tally.left(), "paused; 'flare " + order + " resume' goes on", tally.alarm());
            };
        }
    }
}
