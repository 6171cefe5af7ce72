package flare.background.repair.check;

import flare.background.worker.BlockingMetadata;
import flare.background.worker.Worker.Step;
import flare.background.worker.WorkerActor;
import flare.data.DataNode;
import flare.data.DataNodeException;
import flare.data.DataNodes;
import flare.metadata.Command;
import flare.metadata.Query;
import flare.metadata.RecodeBackups;
import flare.model.FlareException;
import flare.model.NodeState;
import flare.model.text.Plurals;
import flare.util.Interrupts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Reclaims space on demand. Each round runs the reclaim worker and the orphan sweep. Rounds repeat until nothing is
 * left to reclaim and the nodes' trash is empty, or until the timeout expires. The repair rate limit applies.
 *
 * <p>Between rounds, this class waits for sessions to be renewed. Space can be freed only after a renewal has reported
 * which reads have finished and which uploads were aborted.
 */
public final class ReclaimNow {

    /** The clock and the rate limit. The retry backoff of {@code pace} is used as the pause between rounds. */
    public record Timing(LongSupplier nanoTime, Consumer<Duration> sleep, WorkerActor.Pace pace) {

        boolean isOver(long end) {
            return nanoTime.getAsLong() - end >= 0;
        }
    }

    private final BlockingMetadata metadata;
    private final DataNodes dataNodes;
    private final ReclaimWorker reclaim;
    private final OrphanSweep sweep;
    private final Timing timing;
    private long orphans;
    private long trashBytes;

    public ReclaimNow(
            BlockingMetadata metadata, DataNodes dataNodes, ReclaimWorker reclaim, OrphanSweep sweep, Timing timing) {
        this.metadata = metadata;
        this.dataNodes = dataNodes;
        this.reclaim = reclaim;
        this.sweep = sweep;
        this.timing = timing;
    }

    public ReclaimReport run(Duration timeout) {
        long end = timing.nanoTime.getAsLong() + timeout.toNanos();
        Duration pause = timing.pace.retry();
        while (true) {
            List<String> remains = runRound(end);
            boolean stopped = sweep.alarm().isPresent();
            // Do not start another round just before the deadline. It would be cut short and give an incomplete report.
            if (remains.isEmpty() || stopped || timing.isOver(end - pause.toNanos())) {
                return new ReclaimReport(reclaim.stats().done(), orphans, trashBytes, remains);
            }
            timing.sleep.accept(pause);
        }
    }

    private List<String> runRound(long end) {
        drainReclaim(end);
        List<String> remains = new ArrayList<>(sweepOnce(end));
        drainReclaim(end);
        remains.addAll(unreclaimed());
        if (remains.isEmpty()) {
            remains.addAll(emptyTrash());
        }
        return remains;
    }

    /**
     * Empties the trash of all nodes, and returns the failures. The trash normally protects against mistakes, but an
     * operator who reclaims on demand wants that space back too.
     */
    private List<String> emptyTrash() {
        List<String> remains = new ArrayList<>();
        for (Query.NodeUsage usage : metadata.read(new Query.ListNodes())) {
            Optional<DataNode> node = dataNodes.find(usage.node().id());
            if (node.isPresent()) {
                try {
                    long before = metadata.await(node.get().health()).trashBytes();
                    metadata.await(node.get().emptyTrash());
                    trashBytes += Math.max(
                            0, before - metadata.await(node.get().health()).trashBytes());
                } catch (DataNodeException | FlareException e) {
                    remains.add("cannot empty the trash of node " + usage.node().id() + ": " + e.getMessage());
                }
            }
        }
        return remains;
    }

    /** Runs reclaim until it is idle or the deadline passes. Under load it may never become idle. */
    private void drainReclaim(long end) {
        while (!(reclaim.step() instanceof Step.Idle) && !timing.isOver(end)) {
            // The loop condition does the work. Each step is bounded, and makes progress unless it is idle.
        }
    }

    private List<String> sweepOnce(long end) {
        sweep.passNow();
        Step step = sweepStep(end);
        while (step instanceof Step.Busy && !sweep.passEnded() && !timing.isOver(end)) {
            step = sweepStep(end);
        }
        if (sweep.alarm().isPresent()) {
            return List.of("the orphan sweep stopped: " + sweep.alarm().get());
        }
        if (!sweep.passEnded()) {
            return List.of(
                    step instanceof Step.Busy
                            ? "timed out before all nodes were swept"
                            : "a node is slow to list its chunks, so not all nodes have been swept");
        }
        List<String> remains = new ArrayList<>();
        sweep.lastPass().ifPresent(pass -> {
            orphans += pass.orphans();
            pass.skippedNodes().forEach(node -> remains.add("not swept: " + node));
            if (pass.inFlight() > 0) {
                remains.add(Plurals.count(pass.inFlight(), "copy belongs to an upload", "copies belong to uploads")
                        + " whose outcome is not known yet");
            }
        });
        return remains;
    }

    private Step sweepStep(long end) {
        long started = timing.nanoTime.getAsLong();
        Step step = sweep.step();
        if (step instanceof Step.Busy busy && busy.bytesMoved() > 0) {
            long now = timing.nanoTime.getAsLong();
            Duration delay = timing.pace.delayAfter(busy, now - started);
            Duration left = Duration.ofNanos(Math.max(0, end - now));
            timing.sleep.accept(delay.compareTo(left) < 0 ? delay : left);
        }
        return step;
    }

    private List<String> unreclaimed() {
        List<String> remains = new ArrayList<>();
        if (!metadata.read(new Query.ListDeadBlobs(1)).isEmpty()) {
            remains.add(
                    RecodeBackups.of(metadata.read(RecodeBackups.QUERY)).needsOldBlobs()
                            ? "the newest metadata backup needs the data that recoding has replaced. With"
                                    + " FLARE_BACKUP=never, or if backups fail, run 'flare metadata export FILE'"
                            : "some unreferenced blobs have not been freed yet");
        }
        if (!metadata.read(new Query.ListPending(1)).isEmpty()) {
            remains.add("some copies are still being created");
        }
        Query.Sessions sessions = metadata.read(new Query.ListSessions());
        for (Query.NodeUsage usage : metadata.read(new Query.ListNodes())) {
            if (usage.node().state() != NodeState.REMOVED) {
                List<Command.FreedCopy> rows =
                        metadata.read(new Query.ListFreed(usage.node().id(), Optional.empty(), 1));
                rows.forEach(row -> remains.add("node " + row.node() + ", " + describeDelay(row, sessions)));
            }
        }
        return remains;
    }

    private String describeDelay(Command.FreedCopy row, Query.Sessions sessions) {
        Query.@Nullable SessionInfo oldest = sessions.live().stream()
                .min(Comparator.comparingLong(Query.SessionInfo::readMark))
                .orElse(null);
        String copy = "chunk " + row.chunk() + " freed at log index " + row.index();
        if (oldest != null && row.index() >= oldest.readMark()) {
            return copy + ": session " + oldest.id() + " may still be reading it (read mark " + oldest.readMark() + ")";
        }
        return copy + ": the node has not confirmed the deletion. "
                + reclaim.stats().note();
    }

    public static void sleep(Duration pause) {
        Interrupts.sleep(pause, e -> new IllegalStateException("interrupted", e));
    }
}
