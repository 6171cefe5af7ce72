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
 * Has the copies of ACTIVE nodes that fail made elsewhere: marks those LOST that have not answered this process for the set
 * time, and those DRAINING that have said for the set time that their disk failed, since it may still be read. Makes those
 * ACTIVE again that a coordinator had marked LOST and that have been healthy for a while, with one incarnation. All on this
 * process's monotonic clock, counted from its own election. Time in which it was stopped counts for no node, nor for silent ones does
 * time in which most nodes seem gone: then it is rather this process that is cut off. No more than a third of the members
 * is ever away by its hand, and the alarm tells of the rest.
 */
public final class NodeWatch implements Worker {

    private static final Logger LOG = LoggerFactory.getLogger(NodeWatch.class);

    /** So much of a limit may pass between two looks at most; a look comes much sooner. */
    private static final int BLIND_PART = 3;

    private static final int LOOKS_A_LIMIT = 10;

    /**
     * What this process sees of the nodes.
     *
     * @param answers whether the node itself answers, be it that its disk failed
     * @param diskFailed whether it answers so
     * @param healthy whatever its state
     * @param trusted whether it is the one it claims to be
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

    /** When each ACTIVE node was last seen, or began to count. */
    private Map<NodeId, Long> seenNanos = new HashMap<>();
    /** Since when each ACTIVE node has said at every look that its disk failed. */
    private Map<NodeId, Long> failedSinceNanos = new TreeMap<>();
    /** LOST nodes that answer. */
    private Map<NodeId, Answering> answering = new HashMap<>();
    /** Why LOST nodes that answer do not return. */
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

    /** One that is drained counts while it has copies: with all of them elsewhere, the next node's may be made, too. */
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
                        + " nodes do not answer here, rather for the network's sake: none is marked LOST")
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
        String refused = "node " + node + " does not answer and is not marked LOST: ";
        if (leaves(new Command.MarkLost(node, OptionalLong.of(term)), refused)) {
            LOG.warn("Node {} is LOST: it has not answered for {}", node, Durations.format(silentFor));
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
                + " failed and its copies are not made elsewhere until 'flare node drain " + node + "': ";
        Command<Command.Done> order = new Command.DrainNode(node, term);
        boolean drained = leaves(order, refused);
        if (drained) {
            LOG.warn("Node {} is DRAINING: its disk has been failed for {}", node, Durations.format(failedFor));
        }
        return drained;
    }

    /** Answers whether the order took effect. */
    private boolean leaves(Command<Command.Done> order, String refused) {
        if (3 * (away + 1) > members) {
            refusals.add(refused + "with it " + (away + 1) + " of " + members
                    + " nodes would be away, and more than a third is rather a mistake or the network");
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
                // Refused, it is asked about again after as long, not at each look: each question is an entry of the
                // log.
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
            LOG.info("Node {} answers again and is ACTIVE", node.id());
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
        silentNanos.forEach((node, nanos) -> notes.add("node " + node + " has not answered for "
                + Duration.ofNanos(nanos).toSeconds() + " s"));
        failedSinceNanos.forEach((node, since) -> notes.add("the disk of node " + node + " has been failed for "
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
