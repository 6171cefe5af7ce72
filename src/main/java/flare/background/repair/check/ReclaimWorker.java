package flare.background.repair.check;

import flare.background.worker.BlockingMetadata;
import flare.background.worker.Worker;
import flare.config.RepairSettings;
import flare.data.DataNode;
import flare.data.DataNodes;
import flare.metadata.Command;
import flare.metadata.CopyStatus;
import flare.metadata.Query;
import flare.metadata.RecodeBackups;
import flare.model.BlobId;
import flare.model.ChunkId;
import flare.model.FlareException;
import flare.model.NodeId;
import flare.model.NodeInfo;
import flare.model.NodeState;
import flare.telemetry.CrashPoint;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/**
 * Reclaims the space of unreferenced data. It first marks the copies of dead blobs as FREED. It deletes a FREED copy
 * once no reader can be using it, that is, once every live session's read mark has passed the log index at which the
 * copy was freed (invariant I13). The FREED row is cleared only when the node confirms the deletion (invariant I12), so
 * the rows of a node that is down or has a failed disk are kept. {@link KeptCopies} postpones deletions during a rebuild.
 * Blobs that recoding has replaced are kept for as long as the newest metadata backup needs them (invariant E15).
 */
public class ReclaimWorker implements Worker {

    private static final Duration HUNG_BACKOFF = Duration.ofMinutes(1);
    /** Backoff for a node whose calls take a long time to fail, for example because its machine is powered off. */
    private static final Duration UNREACHABLE_BACKOFF = Duration.ofSeconds(15);

    /**
     * Number of scans per repair interval while there are copies to delete. Pausing between scans lets deletions
     * accumulate into batches. This reduces overhead, because each scan must skip all recently cleared rows and writes
     * one or two log entries.
     */
    private static final int BATCHES_PER_INTERVAL = 10;

    /** Maximum time to spend on one node in a step. The limit keeps a slow node from delaying the other nodes. */
    private static final Duration STEP_BUDGET = Duration.ofSeconds(1);

    private final BlockingMetadata metadata;
    private final DataNodes dataNodes;
    private final RepairSettings settings;
    private final LongSupplier nanoTime;
    private final long term;
    private final KeptCopies keptCopies;
    /** The position in each node's FREED rows. A node without an entry starts from the beginning. */
    private final Map<NodeId, ChunkId> cursors = new HashMap<>();
    /** Nodes that the current scan has finished. The scan ends, and the worker pauses, when all nodes are finished. */
    private final Set<NodeId> walked = new HashSet<>();
    /**
     * Number of consecutive attempts in which each node failed to delete anything. The next attempt on a failing node
     * starts with a single copy. That copy differs each time, in case one particular copy causes the failures.
     */
    private final Map<NodeId, Integer> consecutiveFailures = new HashMap<>();

    private final Map<NodeId, Long> backoffUntilNanos = new HashMap<>();

    /** Number of rows per node that the current scan has seen but not cleared. */
    private final Map<NodeId, Integer> waiting = new HashMap<>();

    private List<BlobId> lastDead = List.of();
    private boolean progress;
    private long done;
    private String note = "";

    public ReclaimWorker(
            BlockingMetadata metadata, DataNodes dataNodes, RepairSettings settings, LongSupplier nanoTime, long term) {
        this.metadata = metadata;
        this.dataNodes = dataNodes;
        this.settings = settings;
        this.nanoTime = nanoTime;
        this.term = term;
        this.keptCopies = new KeptCopies(metadata, term);
    }

    @Override
    public String name() {
        return "reclaim";
    }

    @Override
    public Step step() {
        progress |= freeDeadBlobs();
        keptCopies.freeUnneeded();
        boolean more = false;
        // Read the sessions before the FREED rows. It is safe to miss a session that opens after this read, because a
        // session never uses copies that were freed before it opened (invariant I13).
        long below = freeableBelow(metadata.read(new Query.ListSessions()));
        List<Deletion> deletions = new ArrayList<>();
        for (Query.NodeUsage usage : metadata.read(new Query.ListNodes())) {
            if (usage.node().state() != NodeState.REMOVED
                    && !walked.contains(usage.node().id())) {
                deletions.add(begin(usage.node(), below));
            }
        }
        deleteOnAll(deletions);
        clear(deletions);
        List<String> silent = new ArrayList<>();
        for (Deletion deletion : deletions) {
            more |= advanceCursor(deletion);
            silent.addAll(deletion.errors);
        }
        note = silent.isEmpty()
                ? ""
                : "waiting for nodes that currently cannot delete copies: " + String.join("; ", silent);
        if (more || (progress && lastDead.size() == settings.batch())) {
            return new Step.Busy(0);
        }
        boolean madeProgress = progress;
        progress = false;
        walked.clear();
        if (madeProgress) {
            return new Step.Paced(settings.interval().dividedBy(BATCHES_PER_INTERVAL));
        }
        // Keep polling while rows wait, because a read mark advances without raising the change signal.
        boolean settled = lastDead.isEmpty() && stats().left() == 0;
        return settled ? Step.Idle.untilChange(settings.interval()) : new Step.Idle(settings.interval());
    }

    protected long freeableBelow(Query.Sessions sessions) {
        return sessions.lowestReadMark();
    }

    /** Frees the chunks of a batch of dead blobs. Returns true if anything changed. */
    private boolean freeDeadBlobs() {
        List<BlobId> dead = metadata.read(new Query.ListDeadBlobs(settings.batch()));
        // Read the state of the backups second, so that it reflects the replacement of every listed blob.
        if (!dead.isEmpty()
                && RecodeBackups.of(metadata.read(RecodeBackups.QUERY)).needsOldBlobs()) {
            dead = metadata.read(new Query.FindDeadBlobs(false, settings.batch()));
        }
        boolean changed = !dead.equals(lastDead);
        lastDead = dead;
        // The commands share one log entry, which is applied as a unit, so divide the batch size among them.
        int chunksEach = settings.batch() / Math.max(1, dead.size());
        List<CompletionStage<Boolean>> commands = new ArrayList<>();
        for (BlobId blob : dead) {
            commands.add(metadata.start(new Command.FreeBlob(blob, chunksEach, term)));
        }
        for (CompletionStage<Boolean> command : commands) {
            changed |= metadata.await(command);
        }
        if (!dead.isEmpty()) {
            CrashPoint.FREED_COMMITTED.reached();
        }
        return changed;
    }

    private static final class Deletion {
        final NodeInfo node;
        final List<Command.FreedCopy> rows;
        final boolean firstPage;
        final long listedNanos;
        final List<Command.FreedCopy> deleted = new ArrayList<>();
        final List<String> errors = new ArrayList<>();
        List<Command.FreedCopy> due = List.of();
        int kept;
        int parallelism;
        int failures = -1;
        boolean unconfirmed;
        boolean hangs;
        long beganNanos;
        long tookNanos;

        Deletion(NodeInfo node, List<Command.FreedCopy> rows, boolean firstPage, long listedNanos) {
            this.node = node;
            this.rows = rows;
            this.firstPage = firstPage;
            this.listedNanos = listedNanos;
        }

        /** Collects the results of the calls. Returns true if the node confirmed at least one deletion. */
        boolean confirm(List<CompletableFuture<Boolean>> calls, int nextAtOnce) {
            int before = deleted.size();
            for (int i = 0; i < calls.size(); i++) {
                try {
                    // Ignore the result, because the freed copy is gone either way. After a metadata restore, the node
                    // may still hold a newer, unrecorded copy. The orphan sweep handles that copy once the FREED row is
                    // cleared.
                    var _ = calls.get(i).join();
                    deleted.add(due.get(i));
                } catch (CompletionException | CancellationException e) {
                    Throwable cause = FlareException.unwrap(e);
                    hangs |= cause instanceof TimeoutException;
                    if (errors.isEmpty()) {
                        errors.add(
                                hangs ? "node " + node.id() + " does not respond" : String.valueOf(cause.getMessage()));
                    }
                }
            }
            due = due.subList(calls.size(), due.size());
            parallelism = nextAtOnce;
            unconfirmed = deleted.size() == before;
            return !unconfirmed;
        }
    }

    private Deletion begin(NodeInfo node, long below) {
        Optional<ChunkId> after = Optional.ofNullable(cursors.get(node.id()));
        long listedNanos = nanoTime.getAsLong();
        // A confirmed read calls the other voters, so one for each idle node would make that traffic grow with the
        // nodes.
        boolean hasRows =
                !metadata.readLocal(new Query.ListFreed(node.id(), after, 1)).isEmpty();
        List<Command.FreedCopy> rows =
                hasRows ? metadata.read(new Query.ListFreed(node.id(), after, settings.batch())) : List.of();
        Deletion deletion = new Deletion(node, rows, after.isEmpty(), listedNanos);
        List<Command.FreedCopy> unread =
                rows.stream().filter(row -> row.index() < below).toList();
        Set<Command.FreedCopy> kept = keptCopies.keepNeeded(unread);
        List<Command.FreedCopy> due = retainFreed(
                node.id(), unread.stream().filter(row -> !kept.contains(row)).toList());
        deletion.kept = kept.size();
        if (node.state() == NodeState.LOST) {
            // A LOST node cannot confirm deletions, so clear its rows now. If the node comes back, the orphan sweep
            // finds the leftover copies.
            deletion.deleted.addAll(due);
        } else if (isHung(node.id())) {
            deletion.errors.add("node " + node.id() + " is skipped because a recent request failed or timed out");
            consecutiveFailures.putIfAbsent(node.id(), 0);
        } else if (dataNodes.find(node.id()).isPresent()) {
            deletion.due = due;
            deletion.parallelism = settings.parallel();
            Integer failures = consecutiveFailures.remove(node.id());
            if (failures != null && !due.isEmpty()) {
                deletion.failures = failures;
                deletion.due = due.subList(failures % due.size(), due.size());
                deletion.parallelism = 1;
            }
        } else if (!due.isEmpty()) {
            deletion.errors.add("node " + node.id() + " is unknown to this process");
            consecutiveFailures.putIfAbsent(node.id(), 0);
        }
        return deletion;
    }

    /** Omits the copies that repair has adopted since they were listed. Their chunks no longer appear to need them. */
    private List<Command.FreedCopy> retainFreed(NodeId node, List<Command.FreedCopy> rows) {
        if (rows.isEmpty()) {
            return rows;
        }
        List<CopyStatus> statuses = metadata.read(new Query.ExplainCopies(
                node, rows.stream().map(Command.FreedCopy::chunk).toList()));
        return IntStream.range(0, rows.size())
                .filter(i -> statuses.get(i) == CopyStatus.FREED)
                .mapToObj(rows::get)
                .toList();
    }

    /** Returns true if the node timed out recently. Such a node is skipped, because it would delay the others. */
    private boolean isHung(NodeId node) {
        Long until = backoffUntilNanos.get(node);
        return until != null && nanoTime.getAsLong() - until < 0;
    }

    /** Deletes on all nodes in parallel, with a time limit so that a slow node cannot hold up the others. */
    private void deleteOnAll(List<Deletion> deletions) {
        Duration limit = settings.callTimeout();
        List<CompletionStage<Void>> chains = deletions.stream()
                .map(one -> {
                    one.beganNanos = nanoTime.getAsLong();
                    return deleteOn(one, limit.toNanos());
                })
                .toList();
        // Wait longer than the limit. A call can start just before the limit expires and then run for a full timeout.
        chains.forEach(chain -> metadata.await(chain, limit.multipliedBy(3)));
        for (Deletion one : deletions) {
            if (one.unconfirmed) {
                consecutiveFailures.put(one.node.id(), one.failures + 1);
            }
            if (one.hangs || (one.unconfirmed && one.tookNanos > STEP_BUDGET.toNanos())) {
                Duration backoff = one.hangs ? HUNG_BACKOFF : UNREACHABLE_BACKOFF;
                backoffUntilNanos.put(one.node.id(), nanoTime.getAsLong() + backoff.toNanos());
            }
        }
    }

    /**
     * Deletes copies on one node, a few at a time. Stops once the list of FREED rows is too old to be trusted. This
     * process may have been suspended in the meantime, and a new leader may have put one of the copies back into use.
     */
    private CompletionStage<Void> deleteOn(Deletion one, long limitNanos) {
        Optional<DataNode> node = dataNodes.find(one.node.id());
        long now = nanoTime.getAsLong();
        boolean isOver = now - one.listedNanos > limitNanos || one.tookNanos > STEP_BUDGET.toNanos();
        if (one.due.isEmpty() || node.isEmpty() || isOver) {
            return CompletableFuture.completedFuture(null);
        }
        List<CompletableFuture<Boolean>> calls = one.due.stream()
                .limit(one.parallelism)
                .map(row -> node.get()
                        .delete(row.chunk(), row.index())
                        .toCompletableFuture()
                        .copy()
                        .orTimeout(limitNanos, TimeUnit.NANOSECONDS))
                .toList();
        return CompletableFuture.allOf(calls.toArray(CompletableFuture[]::new))
                .handle((all, failure) -> {
                    one.tookNanos = nanoTime.getAsLong() - one.beganNanos;
                    return one.confirm(calls, settings.parallel());
                })
                .thenCompose(
                        confirmed -> confirmed ? deleteOn(one, limitNanos) : CompletableFuture.completedStage(null));
    }

    private void clear(List<Deletion> deletions) {
        List<CompletionStage<Command.Done>> cleared = new ArrayList<>();
        for (Deletion one : deletions) {
            if (!one.deleted.isEmpty()) {
                CrashPoint.FREED_CONFIRMED.reached();
                cleared.add(metadata.start(new Command.ClearFreed(one.deleted)));
                done += one.deleted.size();
                progress = true;
            }
        }
        cleared.forEach(metadata::await);
    }

    /** Advances the node's cursor. Returns true if more work can be done immediately. */
    private boolean advanceCursor(Deletion one) {
        NodeId node = one.node.id();
        boolean responding = !consecutiveFailures.containsKey(node);
        boolean isBehind = responding && !one.due.isEmpty();
        int seen = isBehind ? one.rows.indexOf(one.due.get(0)) : one.rows.size();
        int left = Math.max(0, seen - one.deleted.size() - one.kept);
        waiting.merge(node, left, (before, now) -> one.firstPage ? now : before + now);
        boolean lastPage = one.rows.size() < settings.batch();
        if (isBehind) {
            // Continue with this slow node in the next step. Also rescan the finished nodes, so that their new
            // deletions are not delayed.
            if (seen > 0) {
                cursors.put(node, one.rows.get(seen - 1).chunk());
            }
            walked.clear();
            return true;
        }
        if (lastPage || !responding) {
            cursors.remove(node);
            walked.add(node);
        } else {
            cursors.put(node, one.rows.getLast().chunk());
        }
        return !lastPage && responding;
    }

    @Override
    public Stats stats() {
        long left = waiting.values().stream().mapToLong(Integer::intValue).sum();
        return new Stats(done, left, note, Optional.empty());
    }
}
