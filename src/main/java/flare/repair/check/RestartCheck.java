package flare.repair.check;

import flare.data.DataNode;
import flare.data.DataNode.NodeHealth;
import flare.data.DataNodes;
import flare.metadata.Command;
import flare.metadata.Query;
import flare.metadata.WorkerCursor;
import flare.model.NodeId;
import flare.repair.check.StartWalk.Visit;
import flare.repair.copies.BadCopyHandler;
import flare.worker.BlockingMetadata;
import flare.worker.Worker;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks, after each start of a data node, for the copies that are recorded there. A disk that was put back from an image of its
 * present life starts like any other, and lacks what was written since: nothing else tells before somebody reads it, or a scrub
 * pass comes to it. What an upload that was open meanwhile had put there is left to scrubbing.
 */
public final class RestartCheck implements Worker {

    private static final String NAME = "start-check";

    private static final Logger LOG = LoggerFactory.getLogger(RestartCheck.class);

    /** Until a start that left something open is looked at again, at first: that reads the records of all chunks. */
    static final int OPEN_INTERVALS = 150;

    /**
     * Of a start that left something open.
     *
     * @param until the look for new starts by which it is looked at again
     * @param looks how many there are until then
     */
    private record Wait(String start, long until, long looks) {}

    private record Called(DataNode node, CompletionStage<NodeHealth> health) {}

    private final BlockingMetadata ask;
    private final DataNodes dataNodes;
    private final BadCopyHandler judge;
    private final Duration interval;
    private final int batch;
    private final long term;

    /** The process of each node that was looked at last; empty: none. */
    private final Map<NodeId, String> checked = new HashMap<>();

    private final Map<NodeId, Wait> waits = new TreeMap<>();
    /** Chunks without a good copy that were met as each node was looked at. */
    private final Map<NodeId, Long> damaged = new TreeMap<>();

    private long looks;
    private @Nullable StartWalk walk;
    private long done;

    /** @param batch chunks a page */
    public RestartCheck(
            BlockingMetadata ask, DataNodes dataNodes, BadCopyHandler judge, Duration interval, int batch, long term) {
        this.ask = ask;
        this.dataNodes = dataNodes;
        this.judge = judge;
        this.interval = interval;
        this.batch = batch;
        this.term = term;
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public Step step() {
        StartWalk now = walk;
        if (now == null) {
            Map<NodeId, Visit> started = started();
            if (started.isEmpty()) {
                return new Step.Idle(interval);
            }
            walk = new StartWalk(ask, judge, started, batch);
            return new Step.Busy(0);
        }
        if (!now.hasEnded()) {
            return now.step(interval);
        }
        end(now.visits());
        walk = null;
        return new Step.Busy(0);
    }

    /** The nodes that answer as a process which was not looked at, or not lately. */
    private Map<NodeId, Visit> started() {
        looks++;
        Map<NodeId, Called> called = new TreeMap<>();
        for (Query.NodeUsage usage : ask.read(new Query.ListNodes())) {
            NodeId id = usage.node().id();
            dataNodes.find(id).ifPresent(node -> called.put(id, new Called(node, node.health())));
        }
        waits.keySet().retainAll(called.keySet());
        damaged.keySet().retainAll(called.keySet());
        Map<NodeId, Visit> started = new TreeMap<>();
        called.forEach((id, call) -> startOf(call.health)
                .filter(start -> isDue(id, start))
                .ifPresent(start -> started.put(id, new Visit(call.node, start))));
        return started;
    }

    /** Empty for one that does not answer: it may be about to start. */
    private Optional<String> startOf(CompletionStage<NodeHealth> health) {
        try {
            return Optional.of(ask.await(health).process().toString());
        } catch (RuntimeException e) {
            LOG.debug("A node does not answer", e);
            return Optional.empty();
        }
    }

    private boolean isDue(NodeId node, String start) {
        Wait wait = waits.get(node);
        return !checked.computeIfAbsent(node, this::kept).equals(start)
                && (wait == null || !wait.start.equals(start) || looks >= wait.until);
    }

    private String kept(NodeId node) {
        return ask.read(new Query.GetWorker(cursor(node))).cursor().position();
    }

    /** One for each node; its name has letters only, a to j here for the digits. */
    private static String cursor(NodeId node) {
        StringBuilder letters = new StringBuilder(NAME + "-");
        node.toString().chars().forEach(digit -> letters.append((char) ('a' + digit - '0')));
        return letters.toString();
    }

    private void end(Map<NodeId, Visit> visits) {
        visits.forEach((node, visit) -> {
            if (!visit.open) {
                ask.submit(new Command.SaveCursor(cursor(node), new WorkerCursor(visit.start, Map.of()), term));
            }
        });
        visits.forEach((node, visit) -> {
            if (visit.open) {
                waits.put(node, longer(waits.get(node), visit.start));
            } else {
                checked.put(node, visit.start);
                waits.remove(node);
            }
            damaged.merge(node, visit.damaged, (before, now) -> visit.doubtful ? Math.max(before, now) : now);
            done += visit.bad;
            if (visit.bad > 0) {
                LOG.warn(
                        "After a start of node {} {} of its chunks had missing or corrupt copies, as where a disk is put back from an"
                                + " image. {} of them have no good one; others are made again where another copy is good",
                        node,
                        visit.bad,
                        visit.damaged);
            }
        });
    }

    private Wait longer(@Nullable Wait before, String start) {
        long next = before != null && before.start.equals(start) ? 2 * before.looks : OPEN_INTERVALS;
        return new Wait(start, looks + next, next);
    }

    @Override
    public Tally tally() {
        StartWalk now = walk;
        String note = "";
        if (now != null) {
            note = "looks at what nodes " + now.visits().keySet() + " have since their start";
        } else if (!waits.isEmpty()) {
            note = "not all copies on nodes " + waits.keySet() + " could be judged: looked at again later";
        }
        long without = damaged.values().stream().mapToLong(Long::longValue).sum();
        Optional<String> alarm = without == 0
                ? Optional.empty()
                : Optional.of(without + " chunks have no good copy since a node started: the log names them");
        return new Tally(done, now == null ? waits.size() : now.visits().size(), note, alarm);
    }
}
