package flare.repair.nodes;

import flare.config.RepairSettings;
import flare.metadata.Command;
import flare.metadata.Query;
import flare.model.Durations;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.NodeId;
import flare.model.NodeInfo;
import flare.model.NodeState;
import flare.worker.BlockingMetadata;
import flare.worker.Worker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Failure detector for data nodes. Marks an ACTIVE node LOST if it has not responded for the configured time, or
 * DRAINING if it has reported a failed disk for the configured time (the disk may still be readable). Reactivates a
 * node that a coordinator marked LOST once it has been healthy for a while without restarting.
 *
 * <p>Time is measured on this process's monotonic clock, starting at its election. Time during which this process was
 * paused is not counted. No node is marked LOST while most nodes are unreachable, because this process is then probably
 * partitioned. At most a third of the nodes are taken out of service automatically; further failures raise an alarm.
 */
public final class NodeWatch implements Worker {

    private static final Logger LOG = LoggerFactory.getLogger(NodeWatch.class);

    /** A gap between checks of more than the timeout divided by this means that this process was paused. */
    private static final int BLIND_PART = 3;

    private static final int LOOKS_A_LIMIT = 10;

    /**
     * This process's view of the nodes.
     *
     * @param answers true if the expected node responds, even if its disk has failed
     * @param diskFailed true if the node responds and reports a failed disk
     * @param healthy true if the node is healthy, regardless of its state
     * @param trusted true if the node's identity is not in doubt
     */
    public record NodeChecks(
            Predicate<NodeId> answers,
            Predicate<NodeId> diskFailed,
            Predicate<NodeId> healthy,
            Predicate<NodeId> trusted) {}

    private record Answering(long incarnation, long sinceNanos) {}

    private final BlockingMetadata ask;
    private final NodeChecks sight;
    private final long lostAfterNanos;
    private final long drainAfterNanos;
    private final long returnAfterNanos;
    private final Duration look;
    private final LongSupplier nanoTime;
    private final long term;

    /** The time at which each ACTIVE node last responded, or its timer was restarted. */
    private Map<NodeId, Long> seenNanos = new HashMap<>();
    /** The time since which each ACTIVE node has continuously reported a failed disk. */
    private Map<NodeId, Long> failedSinceNanos = new TreeMap<>();
    /** LOST nodes that respond again. */
    private Map<NodeId, Answering> answering = new HashMap<>();
    /** The reasons why responding LOST nodes were not reactivated. */
    private final Map<NodeId, String> kept = new TreeMap<>();

    private final List<String> refusals = new ArrayList<>();
    private final Map<NodeId, Long> silentNanos = new TreeMap<>();
    private long members;
    private long away;
    private Optional<String> aloneNote = Optional.empty();
    private long lastLookNanos;
    private long inCompanyNanos;
    private long done;

    public NodeWatch(
            BlockingMetadata ask, NodeChecks sight, RepairSettings settings, LongSupplier nanoTime, long term) {
        this.ask = ask;
        this.sight = sight;
        this.lostAfterNanos = settings.lostAfter().toNanos();
        this.drainAfterNanos = settings.drainAfter().toNanos();
        this.returnAfterNanos = settings.returnAfter().toNanos();
        this.look = Stream.of(
                        settings.interval(),
                        settings.lostAfter().dividedBy(LOOKS_A_LIMIT),
                        settings.drainAfter().dividedBy(LOOKS_A_LIMIT),
                        settings.returnAfter().dividedBy(LOOKS_A_LIMIT))
                .min(Duration::compareTo)
                .orElseThrow();
        this.nanoTime = nanoTime;
        this.term = term;
        this.lastLookNanos = nanoTime.getAsLong();
        this.inCompanyNanos = lastLookNanos;
    }

    @Override
    public String name() {
        return "node-watch";
    }

    @Override
    public Step step() {
        List<Query.NodeUsage> usages = ask.read(new Query.ListNodes());
        List<NodeInfo> nodes = usages.stream().map(Query.NodeUsage::node).toList();
        long now = nanoTime.getAsLong();
        long unseenNanos = now - lastLookNanos;
        lastLookNanos = now;
        members =
                nodes.stream().filter(node -> node.state() != NodeState.REMOVED).count();
        away = usages.stream().filter(this::isAway).count();
        refusals.clear();
        markSilent(in(NodeState.ACTIVE, nodes), now, unseenNanos > lostAfterNanos / BLIND_PART);
        drainFailed(in(NodeState.ACTIVE, nodes), now, unseenNanos > drainAfterNanos / BLIND_PART);
        takeBack(in(NodeState.LOST, nodes), now, unseenNanos > returnAfterNanos / BLIND_PART);
        return new Step.Idle(look);
    }

    private static List<NodeInfo> in(NodeState state, List<NodeInfo> nodes) {
        return nodes.stream().filter(node -> node.state() == state).toList();
    }

    /** A draining node is out of service only while it has copies. After that, another node may be drained. */
    private boolean isAway(Query.NodeUsage usage) {
        NodeInfo node = usage.node();
        return node.state() == NodeState.LOST
                || (node.state() == NodeState.DRAINING
                        && usage.copies() > 0
                        && !sight.healthy().test(node.id()));
    }

    private void markSilent(List<NodeInfo> active, long now, boolean wasStopped) {
        silentNanos.clear();
        List<NodeId> silent = active.stream()
                .map(NodeInfo::id)
                .filter(node -> !sight.answers().test(node))
                .toList();
        boolean alone = 2 * silent.size() > active.size();
        inCompanyNanos = alone ? inCompanyNanos : now;
        aloneNote = alone
                ? Optional.of(silent.size() + " of " + active.size()
                        + " nodes do not respond, which suggests a network partition; no node is marked LOST")
                : Optional.empty();
        Map<NodeId, Long> latest = new HashMap<>();
        for (NodeInfo node : active) {
            Long before = seenNanos.get(node.id());
            boolean seen = wasStopped || alone || !silent.contains(node.id());
            latest.put(node.id(), before == null || seen ? Long.valueOf(now) : before);
        }
        seenNanos = latest;
        for (NodeId node : silent) {
            long silentFor = now - latest.getOrDefault(node, now);
            silentNanos.put(node, silentFor);
            if (silentFor > lostAfterNanos) {
                mark(node, Duration.ofNanos(silentFor));
            }
        }
    }

    private void mark(NodeId node, Duration silentFor) {
        String refused = "node " + node + " does not respond but was not marked LOST: ";
        if (leaves(new Command.MarkLost(node, OptionalLong.of(term)), refused)) {
            LOG.warn(
                    "Marked node {} LOST after no response for {}. Its copies will be rebuilt on other nodes.",
                    node,
                    Durations.format(silentFor));
            silentNanos.remove(node);
        }
    }

    private void drainFailed(List<NodeInfo> active, long now, boolean wasStopped) {
        Map<NodeId, Long> before = wasStopped ? Map.of() : failedSinceNanos;
        failedSinceNanos = new TreeMap<>();
        for (NodeInfo node : active) {
            if (!sight.diskFailed().test(node.id())) {
                continue;
            }
            long since = before.getOrDefault(node.id(), now);
            if (now - since <= drainAfterNanos || !drain(node.id(), Duration.ofNanos(now - since))) {
                failedSinceNanos.put(node.id(), since);
            }
        }
    }

    private boolean drain(NodeId node, Duration failedFor) {
        String refused = "the disk of node " + node
                + " has failed, but its copies will not be rebuilt until you run 'flare node drain " + node + "': ";
        Command<Command.Done> order = new Command.DrainNode(node, term);
        boolean drained = leaves(order, refused);
        if (drained) {
            LOG.warn(
                    "Marked node {} DRAINING after it reported a failed disk for {}. Its copies will be "
                            + "rebuilt on other nodes.",
                    node,
                    Durations.format(failedFor));
        }
        return drained;
    }

    /** Submits a command that takes a node out of service. Returns true if it was applied. */
    private boolean leaves(Command<Command.Done> order, String refused) {
        if (3 * (away + 1) > members) {
            refusals.add(refused + (away + 1) + " of " + members
                    + " nodes would be out of service, and more than a third suggests a mistake or a network failure");
            return false;
        }
        try {
            ask.submit(order);
        } catch (FlareException e) {
            if (e.fault() != Fault.CONFLICT && e.fault() != Fault.NOT_IMPLEMENTED) {
                throw e;
            }
            refusals.add(refused + e.getMessage());
            return false;
        }
        away++;
        done++;
        return true;
    }

    private void takeBack(List<NodeInfo> lost, long now, boolean wasStopped) {
        Map<NodeId, Answering> latest = new HashMap<>();
        for (NodeInfo node : lost) {
            if (!sight.healthy().test(node.id()) || !sight.trusted().test(node.id())) {
                continue;
            }
            Answering before = answering.get(node.id());
            Answering since = before == null || wasStopped || before.incarnation != node.incarnation()
                    ? new Answering(node.incarnation(), now)
                    : before;
            if (now - since.sinceNanos > returnAfterNanos) {
                takeBack(node);
                // If the command is rejected, wait a full period before retrying, because each try is a log entry.
                since = new Answering(node.incarnation(), now);
            }
            latest.put(node.id(), since);
        }
        answering = latest;
        kept.keySet().retainAll(latest.keySet());
    }

    private void takeBack(NodeInfo node) {
        try {
            ask.submit(new Command.ReturnNode(node.id(), node.incarnation(), term));
            LOG.info("Node {} is responding again and is now ACTIVE", node.id());
            kept.remove(node.id());
            done++;
        } catch (FlareException e) {
            if (e.fault() != Fault.CONFLICT) {
                throw e;
            }
            kept.put(node.id(), e.getMessage());
        }
    }

    @Override
    public Tally tally() {
        List<String> notes = new ArrayList<>();
        aloneNote.ifPresent(notes::add);
        silentNanos.forEach((node, nanos) -> notes.add("node " + node + " has not responded for "
                + Duration.ofNanos(nanos).toSeconds() + " s"));
        failedSinceNanos.forEach((node, since) -> notes.add("node " + node + " has reported a failed disk for "
                + Duration.ofNanos(lastLookNanos - since).toSeconds() + " s"));
        notes.addAll(kept.values());
        List<String> alarms = new ArrayList<>(refusals);
        aloneNote
                .filter(note -> lastLookNanos - inCompanyNanos > lostAfterNanos)
                .ifPresent(alarms::add);
        return new Tally(
                done,
                silentNanos.size() + failedSinceNanos.size(),
                String.join("; ", notes),
                alarms.isEmpty() ? Optional.empty() : Optional.of(String.join("; ", alarms)));
    }
}
