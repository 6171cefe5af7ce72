package flare.repair.check;

import flare.config.RepairSettings;
import flare.data.DataNode;
import flare.data.DataNodes;
import flare.metadata.Command;
import flare.metadata.Query;
import flare.model.BlobId;
import flare.model.ChunkId;
import flare.model.FlareException;
import flare.model.NodeId;
import flare.model.NodeInfo;
import flare.model.NodeState;
import flare.telemetry.CrashPoint;
import flare.worker.BlockingMetadata;
import flare.worker.Worker;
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

/**
 * Gives back the room of what nobody refers to: chunks of dead blobs become FREED, FREED copies are deleted once every
 * live session's read mark is past their index (I13), and their rows are cleared once the node has confirmed (I12). A node
 * that is down, or whose disk failed, keeps its rows; so do copies a reader may still need.
 */
public class ReclaimWorker implements Worker {

    private static final Duration HUNG_FOR = Duration.ofMinutes(1);
    /** Of one that took time to say nothing, as a machine without power does. */
    private static final Duration SILENT_FOR = Duration.ofSeconds(15);

    /**
     * What is deleted in this share of an interval goes together: each step looks past all rows that were cleared lately, and is
     * an entry of the log or two.
     */
    private static final int GATHERING = 10;

    /** Others wait for the step's end. */
    private static final Duration STEP = Duration.ofSeconds(1);

    private final BlockingMetadata ask;
    private final DataNodes dataNodes;
    private final RepairSettings settings;
    private final LongSupplier nanoTime;
    private final long term;
    /** Where the listing of a node's rows goes on; absent: from the start. */
    private final Map<NodeId, ChunkId> cursors = new HashMap<>();
    /** Nodes whose rows have all been seen in the walk under way: it ends when all have, or it would never rest. */
    private final Set<NodeId> walked = new HashSet<>();
    /**
     * Nodes that confirmed nothing of what they were last asked for, and how often: such a one is asked for a single copy, each
     * time another, since that one may be what is wrong.
     */
    private final Map<NodeId, Integer> unconfirming = new HashMap<>();
    /** Until when nodes that let time run out are not asked again. */
    private final Map<NodeId, Long> restUntilNanos = new HashMap<>();

    /** Rows seen and left in the current walk of each node. */
    private final Map<NodeId, Integer> waiting = new HashMap<>();

    private List<BlobId> lastDead = List.of();
    private boolean progress;
    private long done;
    private String note = "";

    public ReclaimWorker(
            BlockingMetadata ask, DataNodes dataNodes, RepairSettings settings, LongSupplier nanoTime, long term) {
        this.ask = ask;
        this.dataNodes = dataNodes;
        this.settings = settings;
        this.nanoTime = nanoTime;
        this.term = term;
    }

    @Override
    public String name() {
        return "reclaim";
    }

    @Override
    public Step step() {
        progress |= freeDeadBlobs();
        boolean more = false;
        // Sessions first: a session opened after this read pins nothing that a row listed below could name (I13).
        long below = freeableBelow(ask.read(new Query.ListSessions()));
        List<Deletion> deletions = new ArrayList<>();
        for (Query.NodeUsage usage : ask.read(new Query.ListNodes())) {
            if (usage.node().state() != NodeState.REMOVED
                    && !walked.contains(usage.node().id())) {
                deletions.add(begin(usage.node(), below));
            }
        }
        deleteOnAll(deletions);
        clear(deletions);
        List<String> silent = new ArrayList<>();
        for (Deletion deletion : deletions) {
            more |= goOn(deletion);
            silent.addAll(deletion.silent);
        }
        note = silent.isEmpty() ? "" : "waits for nodes that delete nothing now: " + String.join("; ", silent);
        if (more || (progress && lastDead.size() == settings.batch())) {
            return new Step.Busy(0);
        }
        boolean goOn = progress;
        progress = false;
        walked.clear();
        return goOn ? new Step.Paced(settings.interval().dividedBy(GATHERING)) : new Step.Idle(settings.interval());
    }

    /** Copies freed at a lower index may go. */
    protected long freeableBelow(Query.Sessions sessions) {
        return sessions.lowestReadMark();
    }

    /** Whether that changed anything. */
    private boolean freeDeadBlobs() {
        List<BlobId> dead = ask.read(new Query.ListDeadBlobs(settings.batch()));
        boolean changed = !dead.equals(lastDead);
        lastDead = dead;
        // They share an entry of the log, which each peer applies in one go: so they share the batch, too.
        int chunksEach = settings.batch() / Math.max(1, dead.size());
        List<CompletionStage<Boolean>> orders = new ArrayList<>();
        for (BlobId blob : dead) {
            orders.add(ask.start(new Command.FreeBlob(blob, chunksEach, term)));
        }
        for (CompletionStage<Boolean> order : orders) {
            changed |= ask.await(order);
        }
        if (!dead.isEmpty()) {
            CrashPoint.FREED_COMMITTED.reached();
        }
        return changed;
    }

    /** One page of a node's rows, and how far the node is with those that are due. */
    private static final class Deletion {
        final NodeInfo node;
        final List<Command.FreedCopy> rows;
        final boolean firstPage;
        final long listedNanos;
        final List<Command.FreedCopy> gone = new ArrayList<>();
        final List<String> silent = new ArrayList<>();
        List<Command.FreedCopy> due = List.of();
        int atOnce;
        int refusals = -1;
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

        /** Whether the node has confirmed any, and is asked for more. */
        boolean confirm(List<CompletableFuture<Boolean>> calls, int nextAtOnce) {
            int before = gone.size();
            for (int i = 0; i < calls.size(); i++) {
                try {
                    // Nothing that old is left there, also where something newer stands that restored metadata may not
                    // know: the sweep judges it once no row bars it.
                    var unused = calls.get(i).join();
                    gone.add(due.get(i));
                } catch (CompletionException | CancellationException e) {
                    Throwable cause = FlareException.unwrap(e);
                    hangs |= cause instanceof TimeoutException;
                    if (silent.isEmpty()) {
                        silent.add(
                                hangs ? "node " + node.id() + " gives no answer" : String.valueOf(cause.getMessage()));
                    }
                }
            }
            due = due.subList(calls.size(), due.size());
            atOnce = nextAtOnce;
            unconfirmed = gone.size() == before;
            return !unconfirmed;
        }
    }

    private Deletion begin(NodeInfo node, long below) {
        Optional<ChunkId> after = Optional.ofNullable(cursors.get(node.id()));
        long listedNanos = nanoTime.getAsLong();
        List<Command.FreedCopy> rows = ask.read(new Query.ListFreed(node.id(), after, settings.batch()));
        Deletion deletion = new Deletion(node, rows, after.isEmpty(), listedNanos);
        List<Command.FreedCopy> due =
                rows.stream().filter(row -> row.index() < below).toList();
        if (node.state() == NodeState.LOST) {
            // Nobody can confirm. Should the node come back, its files have no row and the sweep finds them as orphans.
            deletion.gone.addAll(due);
        } else if (isHung(node.id())) {
            deletion.silent.add("node " + node.id() + " gave no answer");
            unconfirming.putIfAbsent(node.id(), 0);
        } else if (dataNodes.find(node.id()).isPresent()) {
            deletion.due = due;
            deletion.atOnce = settings.parallel();
            Integer refusals = unconfirming.remove(node.id());
            if (refusals != null && !due.isEmpty()) {
                deletion.refusals = refusals;
                deletion.due = due.subList(refusals % due.size(), due.size());
                deletion.atOnce = 1;
            }
        } else if (!due.isEmpty()) {
            deletion.silent.add("node " + node.id() + " is not known here");
            unconfirming.putIfAbsent(node.id(), 0);
        }
        return deletion;
    }

    /** Lately: to ask it costs all others the time that it is waited for. */
    private boolean isHung(NodeId node) {
        Long until = restUntilNanos.get(node);
        return until != null && nanoTime.getAsLong() - until < 0;
    }

    /** On all nodes beside each other, and no longer than a slow one may hold up the others. */
    private void deleteOnAll(List<Deletion> deletions) {
        Duration limit = settings.callTimeout();
        List<CompletionStage<Void>> chains = deletions.stream()
                .map(one -> {
                    one.beganNanos = nanoTime.getAsLong();
                    return deleteOn(one, limit.toNanos());
                })
                .toList();
        // The last calls may begin just before the list is old.
        chains.forEach(chain -> ask.await(chain, limit.multipliedBy(3)));
        for (Deletion one : deletions) {
            if (one.unconfirmed) {
                unconfirming.put(one.node.id(), one.refusals + 1);
            }
            if (one.hangs || (one.unconfirmed && one.tookNanos > STEP.toNanos())) {
                Duration rest = one.hangs ? HUNG_FOR : SILENT_FOR;
                restUntilNanos.put(one.node.id(), nanoTime.getAsLong() + rest.toNanos());
            }
        }
    }

    /**
     * Some copies at a time. Once the list is old no more of it goes: where this process was stopped for a while another leads,
     * and a copy may have been found again and count since.
     */
    private CompletionStage<Void> deleteOn(Deletion one, long limitNanos) {
        Optional<DataNode> node = dataNodes.find(one.node.id());
        long now = nanoTime.getAsLong();
        boolean isOver = now - one.listedNanos > limitNanos || one.tookNanos > STEP.toNanos();
        if (one.due.isEmpty() || node.isEmpty() || isOver) {
            return CompletableFuture.completedFuture(null);
        }
        List<CompletableFuture<Boolean>> calls = one.due.stream()
                .limit(one.atOnce)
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
                .thenCompose(goesOn -> goesOn ? deleteOn(one, limitNanos) : CompletableFuture.completedStage(null));
    }

    private void clear(List<Deletion> deletions) {
        List<CompletionStage<Command.Done>> cleared = new ArrayList<>();
        for (Deletion one : deletions) {
            if (!one.gone.isEmpty()) {
                CrashPoint.FREED_CONFIRMED.reached();
                cleared.add(ask.start(new Command.ClearFreed(one.gone)));
                done += one.gone.size();
                progress = true;
            }
        }
        cleared.forEach(ask::await);
    }

    /** Answers whether there is more to do at once. */
    private boolean goOn(Deletion one) {
        NodeId node = one.node.id();
        boolean answering = !unconfirming.containsKey(node);
        boolean isBehind = answering && !one.due.isEmpty();
        int seen = isBehind ? one.rows.indexOf(one.due.get(0)) : one.rows.size();
        int left = seen - one.gone.size();
        waiting.merge(node, left, (before, now) -> one.firstPage ? now : before + now);
        boolean lastPage = one.rows.size() < settings.batch();
        if (isBehind) {
            // A slow one, which is asked for the rest in the next step: those that are done would wait for all its
            // pages.
            if (seen > 0) {
                cursors.put(node, one.rows.get(seen - 1).chunk());
            }
            walked.clear();
            return true;
        }
        if (lastPage || !answering) {
            cursors.remove(node);
            walked.add(node);
        } else {
            cursors.put(node, one.rows.get(one.rows.size() - 1).chunk());
        }
        return !lastPage && answering;
    }

    @Override
    public Tally tally() {
        long left = waiting.values().stream().mapToLong(Integer::intValue).sum();
        return new Tally(done, left, note, Optional.empty());
    }
}
