package flare.background.repair.check;

import flare.background.repair.check.RestartScan.Visit;
import flare.background.repair.copies.BadCopyHandler;
import flare.background.worker.Alarm;
import flare.background.worker.BlockingMetadata;
import flare.background.worker.SavedScan;
import flare.background.worker.Worker;
import flare.data.DataNode;
import flare.data.DataNode.NodeHealth;
import flare.data.DataNodes;
import flare.metadata.Command;
import flare.metadata.Query;
import flare.metadata.WorkerCursor;
import flare.model.NodeId;
import flare.model.text.Plurals;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks after each restart of a data node that the node still has its recorded copies. This detects a disk that was
 * rolled back to a recent snapshot. The node's incarnation number (its start count) does not reveal the rollback if the
 * snapshot was taken during the node's previous run. Without this check, the lost writes would go unnoticed until a
 * read or a scrub. Copies of uploads that are in flight during the check are verified only by the scrub.
 */
public final class RestartCheck implements Worker {

    public static final String NAME = "start-check";

    private static final Logger LOG = LoggerFactory.getLogger(RestartCheck.class);

    /**
     * Initial backoff before an incomplete check is repeated, as a multiple of the repair interval. It is long because
     * a check reads all chunk records.
     */
    static final int RETRY_INTERVALS = 150;

    /** The backoff after an incomplete check. It lasts {@code polls} polling rounds, until round {@code until}. */
    private record Wait(String start, long until, long polls) {}

    private record Called(DataNode node, CompletionStage<NodeHealth> health) {}

    private final BlockingMetadata metadata;
    private final DataNodes dataNodes;
    private final BadCopyHandler badCopies;
    private final Duration interval;
    private final int batch;
    private final long term;
    private final SavedScan saved;

    /** For each node, the process id at its last complete check, or an empty string if it was never checked. */
    private final Map<NodeId, String> checked = new HashMap<>();

    private final Map<NodeId, Wait> waits = new TreeMap<>();
    /** For each checked node, the number of chunks that were found to have no good copy. */
    private final Map<NodeId, Long> damaged = new TreeMap<>();

    /** The checked nodes that may still hold their trash for repair. */
    private final Set<NodeId> holdingTrash = new HashSet<>();

    /** The start number of this worker. A request to start it ends all backoffs. */
    private long lastRequest;

    private long polls;
    private boolean allResponded;
    private @Nullable RestartScan walk;
    private long done;

    public RestartCheck(
            BlockingMetadata metadata,
            DataNodes dataNodes,
            BadCopyHandler badCopies,
            Duration interval,
            int batch,
            LongSupplier nanoTime,
            long term) {
        this.metadata = metadata;
        this.dataNodes = dataNodes;
        this.badCopies = badCopies;
        this.interval = interval;
        this.batch = batch;
        this.term = term;
        this.saved = new SavedScan(metadata, NAME, nanoTime, term);
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public Step step() {
        RestartScan now = walk;
        if (now == null) {
            Map<NodeId, Visit> started = findRestarted();
            if (started.isEmpty()) {
                releaseTrash();
                return waits.isEmpty() && allResponded ? Step.Idle.untilChange(interval) : new Step.Idle(interval);
            }
            walk = new RestartScan(metadata, badCopies, started, saved, batch);
            return new Step.Busy(0);
        }
        if (!now.hasEnded()) {
            return now.step(interval);
        }
        end(now.visits());
        saved.end();
        walk = null;
        return new Step.Busy(0);
    }

    /** Releases the trash once no copy is missing, and a restore is finished. If a call fails, deletions end the node's hold. */
    private void releaseTrash() {
        if (holdingTrash.isEmpty() || !waits.isEmpty() || !allResponded || isRepairPending()) {
            return;
        }
        holdingTrash.forEach(id -> dataNodes.find(id).ifPresent(DataNode::releaseTrash));
        holdingTrash.clear();
    }

    private boolean isRepairPending() {
        return metadata.isPaused(WorkerCursor.RECLAIM)
                || !metadata.read(new Query.ListRepairs(Optional.empty(), 1)).isEmpty()
                || !metadata.lostNodesWithCopies().isEmpty();
    }

    /** Returns the nodes that have restarted since their last complete check, except those that are in backoff. */
    private Map<NodeId, Visit> findRestarted() {
        polls++;
        long request = waits.isEmpty()
                ? lastRequest
                : metadata.read(new Query.GetWorker(NAME)).started();
        // The chunks of removed objects count as missing until reclaim has freed their blobs.
        if (request != lastRequest && metadata.read(new Query.GetCounts()).deadBlobs() == 0) {
            lastRequest = request;
            waits.replaceAll((node, wait) -> new Wait(wait.start, polls, wait.polls));
        }
        allResponded = true;
        Map<NodeId, Called> called = new TreeMap<>();
        for (Query.NodeUsage usage : metadata.read(new Query.ListNodes())) {
            NodeId id = usage.node().id();
            dataNodes.find(id).ifPresent(node -> called.put(id, new Called(node, node.health())));
        }
        waits.keySet().retainAll(called.keySet());
        damaged.keySet().retainAll(called.keySet());
        // A previous leader may have checked a node without releasing its trash.
        called.keySet().stream().filter(id -> !checked.containsKey(id)).forEach(holdingTrash::add);
        Map<NodeId, Visit> started = new TreeMap<>();
        called.forEach((id, call) -> startOf(call.health)
                .filter(start -> isDue(id, start))
                .ifPresent(start -> started.put(id, new Visit(call.node, start))));
        return started;
    }

    /** Returns the node's process id, or empty if the node does not respond (it may be starting). */
    private Optional<String> startOf(CompletionStage<NodeHealth> health) {
        try {
            return Optional.of(metadata.await(health).process().toString());
        } catch (RuntimeException e) {
            allResponded = false;
            LOG.debug("A data node did not respond to the restart check", e);
            return Optional.empty();
        }
    }

    private boolean isDue(NodeId node, String start) {
        Wait wait = waits.get(node);
        return !checked.computeIfAbsent(node, this::storedProcess).equals(start)
                && (wait == null || !wait.start.equals(start) || polls >= wait.until);
    }

    private String storedProcess(NodeId node) {
        return metadata.read(new Query.GetWorker(cursor(node))).cursor().position();
    }

    /** Returns the node's cursor name. Names cannot contain digits, so 0-9 are replaced by the letters a-j. */
    private static String cursor(NodeId node) {
        StringBuilder letters = new StringBuilder(NAME + "-");
        node.toString().chars().forEach(digit -> letters.append((char) ('a' + digit - '0')));
        return letters.toString();
    }

    private void end(Map<NodeId, Visit> visits) {
        visits.forEach((node, visit) -> {
            if (!visit.incomplete) {
                metadata.submit(new Command.SaveCursor(cursor(node), new WorkerCursor(visit.start, Map.of()), term));
            }
        });
        visits.forEach((node, visit) -> {
            if (visit.incomplete) {
                waits.put(node, nextBackoff(waits.get(node), visit.start));
            } else {
                checked.put(node, visit.start);
                holdingTrash.add(node);
                waits.remove(node);
            }
            damaged.merge(node, visit.damaged, (before, now) -> visit.doubtful ? Math.max(before, now) : now);
            done += visit.bad;
            if (visit.bad > 0) {
                LOG.warn(
                        "After node {} restarted, {} of its chunks had missing or corrupt copies, possibly "
                                + "because its disk was restored from an image. {} of them have no good copy; the "
                                + "others will be repaired from a good copy.",
                        node,
                        visit.bad,
                        visit.damaged);
            }
        });
    }

    private Wait nextBackoff(@Nullable Wait before, String start) {
        long next = before != null && before.start.equals(start) ? 2 * before.polls : RETRY_INTERVALS;
        return new Wait(start, polls + next, next);
    }

    @Override
    public Stats stats() {
        RestartScan now = walk;
        String note = "";
        if (now != null) {
            note = "checking the copies on restarted nodes " + now.visits().keySet();
        } else if (!waits.isEmpty()) {
            note = "some copies on nodes " + waits.keySet() + " could not be checked or repaired; will retry later";
        }
        long without = damaged.values().stream().mapToLong(Long::longValue).sum();
        Optional<Alarm> alarm = without == 0
                ? Optional.empty()
                : Optional.of(Alarm.unreadableData(Plurals.count(without, "chunk has", "chunks have")
                        + " no good copy after a node restart; see the log for their ids"));
        return new Stats(done, now == null ? waits.size() : now.visits().size(), note, alarm);
    }
}
