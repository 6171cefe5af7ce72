package flare.background.repair.nodes;

import flare.background.worker.BlockingMetadata;
import flare.background.worker.Worker;
import flare.config.RepairSettings;
import flare.data.health.DiskSpace;
import flare.data.health.NodeView;
import flare.metadata.ClusterSettings;
import flare.metadata.ClusterState;
import flare.metadata.Command;
import flare.metadata.DefaultClassData;
import flare.metadata.Query;
import flare.model.DiskClass;
import flare.model.NodeId;
import flare.model.NodeInfo;
import flare.model.NodeState;
import flare.model.layout.ActiveDisks;
import flare.model.layout.Coding;
import flare.model.layout.CodingPolicy;
import flare.model.layout.CopyIncrease;
import flare.model.layout.FailureDomain;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the best scheme for the ACTIVE nodes while the coding policy is {@code auto}. It narrows the scheme only if
 * too many nodes share a device, so a wrong choice would be permanent. It therefore widens the scheme only while all ACTIVE nodes are healthy, and after the
 * nodes have been unchanged for a while, with none draining. Otherwise a disk and its replacement would count as two
 * disks. Time is measured on this process's monotonic clock, so the delay starts again when the leader changes.
 */
public final class AutoCodingWorker implements Worker {

    private static final Logger LOG = LoggerFactory.getLogger(AutoCodingWorker.class);

    private final BlockingMetadata metadata;
    private final Function<NodeId, Optional<NodeView>> views;
    private final Duration interval;
    private final Duration widenAfter;
    private final LongSupplier nanoTime;
    private final long term;
    private Map<NodeId, NodeState> lastStates = Map.of();
    private long unchangedSinceNanos;
    private long changes;
    private String note = "";

    public AutoCodingWorker(
            BlockingMetadata metadata,
            Function<NodeId, Optional<NodeView>> views,
            RepairSettings settings,
            LongSupplier nanoTime,
            long term) {
        this.metadata = metadata;
        this.views = views;
        this.interval = settings.interval();
        this.widenAfter = settings.widenCodingAfter();
        this.nanoTime = nanoTime;
        this.term = term;
    }

    @Override
    public String name() {
        return "auto-coding";
    }

    @Override
    public Step step() {
        note = "";
        metadata.read(new Query.GetCluster())
                .map(ClusterState::settings)
                .filter(settings -> settings.coding().auto())
                .ifPresent(this::widen);
        return note.isEmpty() ? Step.Idle.untilChange(interval) : new Step.Idle(interval);
    }

    private void widen(ClusterSettings settings) {
        CodingPolicy policy = settings.coding();
        List<Query.NodeUsage> nodes = Query.NodeUsage.inClass(metadata.read(new Query.ListNodes()), DiskClass.DEFAULT);
        trackChanges(nodes);
        ActiveDisks disks = new ActiveDisks(nodes.stream()
                .map(usage -> toDisk(usage, views.apply(usage.node().id())))
                .toList());
        Optional<NodeId> unhealthy = disks.unhealthyNode();
        if (unhealthy.isPresent()) {
            note = "waiting until node " + unhealthy.get() + " is healthy or no longer active";
            return;
        }
        Optional<Coding> best = disks.bestScheme(policy.domain());
        if (policy.scheme().isEmpty()) {
            note = "too few data nodes or zones for erasure coding; new objects are replicated";
            best.ifPresent(first -> store(first, settings, disks));
        } else if (policy.domain() == FailureDomain.DISK
                && disks.isDefeatedBySharedDevice(policy.scheme().get())) {
            narrow(best, settings, disks);
        } else if (best.isPresent() && isWider(best.get(), policy.scheme().get())) {
            reasonToDelay(best.get())
                    .ifPresentOrElse(reason -> note = reason, () -> store(best.get(), settings, disks));
        }
    }

    /** Waits like a widening, because the shared device may be about to be drained or joined by further disks. */
    private void narrow(Optional<Coding> best, ClusterSettings settings, ActiveDisks disks) {
        if (lastStates.containsValue(NodeState.DRAINING)
                || nanoTime.getAsLong() - unchangedSinceNanos < widenAfter.toNanos()) {
            note =
                    "too many data nodes share a disk for the scheme, which changes after flare.repair.widen-coding-after, or immediately with 'flare settings set coding=auto'";
        } else if (best.isPresent()) {
            store(best.get(), settings, disks);
        } else {
            metadata.submit(new Command.SetCoding(
                    new CodingPolicy(Optional.empty(), true, FailureDomain.DISK), OptionalLong.of(term)));
            changes++;
            LOG.info(
                    "New objects are stored as copies, because no coding scheme survives the loss of the disk that most data nodes share");
        }
    }

    private void trackChanges(List<Query.NodeUsage> nodes) {
        Map<NodeId, NodeState> states =
                nodes.stream().map(Query.NodeUsage::node).collect(Collectors.toMap(NodeInfo::id, NodeInfo::state));
        if (!states.equals(lastStates)) {
            lastStates = states;
            unchangedSinceNanos = nanoTime.getAsLong();
        }
    }

    private Optional<String> reasonToDelay(Coding wider) {
        if (lastStates.containsValue(NodeState.DRAINING)) {
            return Optional.of("the scheme is not widened to " + wider + " until the draining nodes are removed");
        }
        Duration left = widenAfter.minusNanos(nanoTime.getAsLong() - unchangedSinceNanos);
        return left.isNegative() || left.isZero()
                ? Optional.empty()
                : Optional.of("the scheme widens to " + wider + " in " + left.toMinutes()
                        + " min, or immediately with 'flare settings set coding=auto'");
    }

    private void store(Coding scheme, ClusterSettings settings, ActiveDisks disks) {
        DefaultClassData data = DefaultClassData.of(
                settings, metadata.read(new Query.GetSpace()), metadata.read(new Query.GetStripeCounts()), disks);
        Optional<CopyIncrease> increase =
                CopyIncrease.of(settings.wantedCopies(), scheme, data.storedBytes(), data.codedBytes());
        if (increase.isPresent() && !disks.canHold(increase.get())) {
            note = "coding " + scheme + " " + increase.get().describe()
                    + ", which do not fit. Add disks, or run 'flare settings set coding=auto --force'";
            return;
        }
        metadata.submit(new Command.SetCoding(
                new CodingPolicy(Optional.of(scheme), true, settings.coding().domain()), OptionalLong.of(term)));
        note = "";
        changes++;
        LOG.info("New writes use the coding scheme {}, which fits the active data nodes best", scheme);
        increase.ifPresent(added -> LOG.info("Coding {} {}", scheme, added.describe()));
    }

    static ActiveDisks.Node toDisk(Query.NodeUsage usage, Optional<NodeView> view) {
        NodeInfo node = usage.node();
        Optional<DiskSpace> space = view.map(NodeView::space);
        return new ActiveDisks.Node(
                node.id(),
                node.zone(),
                node.state(),
                view.filter(DiskSizes::isHealthy).isPresent(),
                space.map(DiskSpace::volume).orElse(""),
                space.map(DiskSpace::totalBytes).orElse(0L),
                space.map(known -> known.freeBytes() - known.reserveBytes()).orElse(0L),
                usage.bytes());
    }

    private static boolean isWider(Coding next, Coding current) {
        return !next.equals(current) && next.data() >= current.data() && next.parity() >= current.parity();
    }

    @Override
    public Stats stats() {
        return new Stats(changes, 0, note, Optional.empty());
    }
}
