package flare.background.repair.nodes;

import flare.background.worker.Alarm;
import flare.background.worker.BlockingMetadata;
import flare.background.worker.Worker;
import flare.config.RepairSettings;
import flare.metadata.Command;
import flare.metadata.Query;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.NodeId;
import flare.model.NodeInfo;
import flare.model.NodeState;
import flare.model.text.Durations;
import flare.model.text.Plurals;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Failure detector for data nodes. Marks an ACTIVE node LOST if it has not responded for the configured time, or
 * DRAINING if it has reported a failed disk for the configured time (the disk may still be readable). A node that was
 * marked LOST automatically becomes ACTIVE again once it has been healthy for a while without restarting.
 *
 * <p>Time is measured on this process's monotonic clock, starting at its election. Time during which this process was
 * paused is not counted. No node is marked LOST while most nodes are unreachable, because this process is then probably
 * partitioned. At most a third of the nodes are taken out of service automatically; further failures raise an alarm.
 */
public final class NodeWatch implements Worker {

    private static final Logger LOG = LoggerFactory.getLogger(NodeWatch.class);

    /** This process is assumed to have been paused if the gap between two checks exceeds a third of the timeout. */
    private static final int PAUSE_DIVISOR = 3;

    private static final int POLLS_PER_TIMEOUT = 10;

    /**
     * This process's view of the nodes.
     *
     * @param responding true if the expected node responds, even if its disk has failed
     * @param diskFailed true if the node responds and reports a failed disk
     * @param healthy true if the node passes its health checks, even if it is marked DRAINING or LOST
     * @param trusted true if the node's identity is not in doubt
     * @param reopens true if a failed disk returns to service by itself. Its drain then waits for lost-after.
     */
    public record NodeChecks(
            Predicate<NodeId> responding,
            Predicate<NodeId> diskFailed,
            Predicate<NodeId> healthy,
            Predicate<NodeId> trusted,
            Predicate<NodeId> reopens,
            Function<NodeId, String> names) {}

    private record Responding(long incarnation, long sinceNanos) {}

    private final BlockingMetadata metadata;
    private final NodeChecks checks;
    private final Supplier<Set<NodeId>> replacements;
    private final long lostAfterNanos;
    private final long drainAfterNanos;
    private final long returnAfterNanos;
    private final Duration pollInterval;
    private final LongSupplier nanoTime;
    private final long term;

    /** For each ACTIVE node, the time of its last response or of the last reset of its timeout. */
    private Map<NodeId, Long> seenNanos = new HashMap<>();
    /** The time since which each ACTIVE node has continuously reported a failed disk. */
    private Map<NodeId, Long> failedSinceNanos = new TreeMap<>();
    /** LOST nodes that respond again. */
    private Map<NodeId, Responding> responding = new HashMap<>();

    private final Map<NodeId, String> reactivationErrors = new TreeMap<>();

    private final List<String> rejections = new ArrayList<>();
    private final Map<NodeId, Long> silentNanos = new TreeMap<>();
    private long members;
    private long outOfService;
    private Optional<String> partitionNote = Optional.empty();
    private long lastCheckNanos;
    private long lastConnectedNanos;
    private long done;

    /** True if no timeout was running after the last check, so that this worker may have slept since then. */
    private boolean settled;

    /** @param replacements runs {@link DiskReplacements#step} */
    public NodeWatch(
            BlockingMetadata metadata,
            NodeChecks checks,
            Supplier<Set<NodeId>> replacements,
            RepairSettings settings,
            LongSupplier nanoTime,
            long term) {
        this.replacements = replacements;
        this.metadata = metadata;
        this.checks = checks;
        this.lostAfterNanos = settings.lostAfter().toNanos();
        this.drainAfterNanos = settings.drainAfter().toNanos();
        this.returnAfterNanos = settings.returnAfter().toNanos();
        this.pollInterval = Stream.of(
                        settings.interval(),
                        settings.lostAfter().dividedBy(POLLS_PER_TIMEOUT),
                        settings.drainAfter().dividedBy(POLLS_PER_TIMEOUT),
                        settings.returnAfter().dividedBy(POLLS_PER_TIMEOUT))
                .min(Duration::compareTo)
                .orElseThrow();
        this.nanoTime = nanoTime;
        this.term = term;
        this.lastCheckNanos = nanoTime.getAsLong();
        this.lastConnectedNanos = lastCheckNanos;
    }

    @Override
    public String name() {
        return "node-watch";
    }

    @Override
    public Step step() {
        Set<NodeId> replaced = replacements.get();
        List<Query.NodeUsage> usages = metadata.read(new Query.ListNodes()).stream()
                .filter(usage -> !replaced.contains(usage.node().id()))
                .toList();
        List<NodeInfo> nodes = usages.stream().map(Query.NodeUsage::node).toList();
        long now = nanoTime.getAsLong();
        long unseenNanos = now - lastCheckNanos;
        lastCheckNanos = now;
        if (settled && unseenNanos > pollInterval.toNanos()) {
            // A node that stops responding wakes this worker, so the time asleep does not count as silence.
            lastConnectedNanos = now - pollInterval.toNanos();
            seenNanos.replaceAll((node, seen) -> lastConnectedNanos);
        }
        members =
                nodes.stream().filter(node -> node.state() != NodeState.REMOVED).count();
        outOfService = usages.stream().filter(this::isOutOfService).count();
        rejections.clear();
        markSilent(in(NodeState.ACTIVE, nodes), now, unseenNanos > lostAfterNanos / PAUSE_DIVISOR);
        drainFailed(in(NodeState.ACTIVE, nodes), now, unseenNanos > drainAfterNanos / PAUSE_DIVISOR);
        reactivate(in(NodeState.LOST, nodes), now, unseenNanos > returnAfterNanos / PAUSE_DIVISOR);
        settled = silentNanos.isEmpty() && failedSinceNanos.isEmpty() && responding.isEmpty() && replaced.isEmpty();
        return settled ? Step.Idle.untilChange(pollInterval) : new Step.Idle(pollInterval);
    }

    private String nameOf(NodeId node) {
        return checks.names().apply(node);
    }

    private static List<NodeInfo> in(NodeState state, List<NodeInfo> nodes) {
        return nodes.stream().filter(node -> node.state() == state).toList();
    }

    /**
     * Returns true if the node counts toward the limit on nodes that are out of service. A DRAINING node counts only
     * while it is unhealthy and still has copies.
     */
    private boolean isOutOfService(Query.NodeUsage usage) {
        NodeInfo node = usage.node();
        return node.state() == NodeState.LOST
                || (node.state() == NodeState.DRAINING
                        && usage.copies() > 0
                        && !checks.healthy().test(node.id()));
    }

    private void markSilent(List<NodeInfo> active, long now, boolean wasPaused) {
        silentNanos.clear();
        List<NodeId> silent = active.stream()
                .map(NodeInfo::id)
                .filter(node -> !checks.responding().test(node))
                .toList();
        boolean partitioned = 2 * silent.size() > active.size();
        lastConnectedNanos = partitioned ? lastConnectedNanos : now;
        partitionNote = partitioned
                ? Optional.of(silent.size() + " of " + active.size()
                        + " nodes do not respond, which suggests a network partition; no node is marked LOST")
                : Optional.empty();
        Map<NodeId, Long> latest = new HashMap<>();
        for (NodeInfo node : active) {
            Long before = seenNanos.get(node.id());
            boolean seen = wasPaused || partitioned || !silent.contains(node.id());
            latest.put(node.id(), before == null || seen ? Long.valueOf(now) : before);
        }
        seenNanos = latest;
        for (NodeId node : silent) {
            long silentFor = now - latest.getOrDefault(node, now);
            silentNanos.put(node, silentFor);
            if (silentFor > lostAfterNanos) {
                markLost(node, Duration.ofNanos(silentFor));
            }
        }
    }

    private void markLost(NodeId node, Duration silentFor) {
        String rejectionPrefix = "node " + nameOf(node) + " does not respond but was not marked LOST: ";
        if (takeOutOfService(new Command.MarkLost(node, OptionalLong.of(term)), rejectionPrefix)) {
            LOG.warn(
                    "Marked node {} LOST after no response for {}. Its copies will be rebuilt on other nodes.",
                    nameOf(node),
                    Durations.format(silentFor));
            silentNanos.remove(node);
        }
    }

    private void drainFailed(List<NodeInfo> active, long now, boolean wasPaused) {
        Map<NodeId, Long> before = wasPaused ? Map.of() : failedSinceNanos;
        failedSinceNanos = new TreeMap<>();
        for (NodeInfo node : active) {
            if (!checks.diskFailed().test(node.id())) {
                continue;
            }
            long since = before.getOrDefault(node.id(), now);
            long limitNanos = checks.reopens().test(node.id()) ? lostAfterNanos : drainAfterNanos;
            if (now - since <= limitNanos || !drain(node.id(), Duration.ofNanos(now - since))) {
                failedSinceNanos.put(node.id(), since);
            }
        }
    }

    private boolean drain(NodeId node, Duration failedFor) {
        String rejectionPrefix = "the disk of node " + nameOf(node)
                + " has failed, but its copies will not be rebuilt until you run 'flare node drain " + node + "': ";
        Command<Command.Done> command = new Command.DrainNode(node, term);
        boolean drained = takeOutOfService(command, rejectionPrefix);
        if (drained) {
            LOG.warn(
                    "Marked node {} DRAINING after it reported a failed disk for {}. Its copies will be "
                            + "rebuilt on other nodes.",
                    nameOf(node),
                    Durations.format(failedFor));
        }
        return drained;
    }

    private boolean takeOutOfService(Command<Command.Done> command, String rejectionPrefix) {
        if (3 * (outOfService + 1) > members) {
            rejections.add(rejectionPrefix + (outOfService + 1) + " of " + Plurals.count(members, "node")
                    + " would be out of service, which exceeds the safety limit of one third");
            return false;
        }
        try {
            metadata.submit(command);
        } catch (FlareException e) {
            if (e.fault() != Fault.CONFLICT) {
                throw e;
            }
            rejections.add(rejectionPrefix + e.getMessage());
            return false;
        }
        outOfService++;
        done++;
        return true;
    }

    private void reactivate(List<NodeInfo> lost, long now, boolean wasPaused) {
        Map<NodeId, Responding> latest = new HashMap<>();
        for (NodeInfo node : lost) {
            if (!checks.healthy().test(node.id()) || !checks.trusted().test(node.id())) {
                continue;
            }
            Responding before = responding.get(node.id());
            Responding since = before == null || wasPaused || before.incarnation != node.incarnation()
                    ? new Responding(node.incarnation(), now)
                    : before;
            if (now - since.sinceNanos > returnAfterNanos) {
                reactivate(node);
                // If reactivation was rejected, wait a full period before retrying. Each attempt adds a log entry.
                since = new Responding(node.incarnation(), now);
            }
            latest.put(node.id(), since);
        }
        responding = latest;
        reactivationErrors.keySet().retainAll(latest.keySet());
    }

    private void reactivate(NodeInfo node) {
        try {
            metadata.submit(new Command.ReturnNode(node.id(), node.incarnation(), term));
            LOG.info("Node {} is responding again and is now ACTIVE", nameOf(node.id()));
            reactivationErrors.remove(node.id());
            done++;
        } catch (FlareException e) {
            if (e.fault() != Fault.CONFLICT) {
                throw e;
            }
            reactivationErrors.put(node.id(), e.getMessage());
        }
    }

    @Override
    public Stats stats() {
        List<String> notes = new ArrayList<>();
        partitionNote.ifPresent(notes::add);
        silentNanos.forEach((node, nanos) -> notes.add("node " + nameOf(node) + " has not responded for "
                + Duration.ofNanos(nanos).toSeconds() + " s"));
        failedSinceNanos.forEach((node, since) -> notes.add("node " + nameOf(node) + " has reported a failed disk for "
                + Duration.ofNanos(lastCheckNanos - since).toSeconds() + " s"));
        notes.addAll(reactivationErrors.values());
        List<String> alarms = new ArrayList<>(rejections);
        partitionNote
                .filter(note -> lastCheckNanos - lastConnectedNanos > lostAfterNanos)
                .ifPresent(alarms::add);
        return new Stats(
                done,
                silentNanos.size() + failedSinceNanos.size(),
                String.join("; ", notes),
                alarms.isEmpty() ? Optional.empty() : Optional.of(Alarm.other(String.join("; ", alarms))));
    }
}
