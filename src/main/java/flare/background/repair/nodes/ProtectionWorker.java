package flare.background.repair.nodes;

import flare.background.worker.BlockingMetadata;
import flare.background.worker.Worker;
import flare.data.health.NodeView;
import flare.metadata.ClusterSettings;
import flare.metadata.ClusterState;
import flare.metadata.Command;
import flare.metadata.DefaultClassData;
import flare.metadata.Query;
import flare.metadata.RecodeProgress;
import flare.metadata.StoreFlag;
import flare.metadata.WorkerCursor;
import flare.model.DiskClass;
import flare.model.NodeId;
import flare.model.NodeState;
import flare.model.layout.ActiveDisks;
import flare.model.layout.Coding;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Raises the copies, the coding and the failure domain to those of a new store, and recodes stripes that are too weak
 * for them (decision 0092). Other workers then move the data. In the statistics, {@code left} is 1 while this worker has
 * work. A note without work describes protection that only an operator can add.
 */
public final class ProtectionWorker implements Worker {

    private static final Logger LOG = LoggerFactory.getLogger(ProtectionWorker.class);

    /** The time without a change of the nodes after which the worker stops waiting for disks that are expected. */
    private static final Duration SETTLE_TIME = Duration.ofMinutes(1);

    /** The pause before a recode is repeated, for example because it had to skip open uploads. */
    private static final Duration RECODE_BACKOFF = Duration.ofDays(1);

    /** @param expectsMore returns true while listed disks or machines have not registered */
    public record Nodes(Function<NodeId, Optional<NodeView>> views, BooleanSupplier expectsMore) {}

    private final BlockingMetadata metadata;
    private final ProtectionGoal configured;
    private final Nodes nodes;
    private final Duration interval;
    private final LongSupplier nanoTime;
    private List<NodeId> lastUsable = List.of();
    private long unchangedSinceNanos;
    private OptionalLong recodeStartedNanos = OptionalLong.empty();
    private long changes;
    private long left = -1;
    private String note = "";

    public ProtectionWorker(
            BlockingMetadata metadata,
            ProtectionGoal configured,
            Nodes nodes,
            Duration interval,
            LongSupplier nanoTime) {
        this.metadata = metadata;
        this.configured = configured;
        this.nodes = nodes;
        this.interval = interval;
        this.nanoTime = nanoTime;
        this.unchangedSinceNanos = nanoTime.getAsLong();
    }

    @Override
    public String name() {
        return WorkerCursor.PROTECT;
    }

    @Override
    public Step step() {
        Optional<ClusterState> cluster = metadata.read(new Query.GetCluster());
        if (cluster.isEmpty() || (!configured.coding().isOff() && metadata.isSet(StoreFlag.INITIAL_CODING))) {
            return working("setting up a new store");
        }
        ClusterSettings current = cluster.get().settings();
        ProtectionGoal goal = configured.withoutChosen(metadata, current);

        List<Query.NodeUsage> usages = Query.NodeUsage.inClass(metadata.read(new Query.ListNodes()), DiskClass.DEFAULT);
        List<ActiveDisks.Node> all = usages.stream()
                .map(usage -> AutoCodingWorker.toDisk(
                        usage, nodes.views().apply(usage.node().id())))
                .toList();
        ProtectionPlan plan = plan(goal, current, all);
        boolean isSettled = isSettled(all, plan.nodes());
        if (!isSettled && (goal.lacksRedundancy(current) || plan.lacksZones())) {
            return working("waiting for all disks and machines before raising the redundancy");
        }
        Optional<Command<ClusterState>> change = plan.nextChange();
        if (change.isPresent()) {
            apply(change.get());
            return new Step.Busy(0);
        }
        List<String> zones = all.stream()
                .filter(node -> node.state() != NodeState.REMOVED)
                .map(ActiveDisks.Node::zone)
                .toList();
        return plan.needsRecode(zones)
                ? recode(current.coding().scheme())
                : idle(plan.describeShortfall().orElseGet(() -> describeChoice(plan)));
    }

    private ProtectionPlan plan(ProtectionGoal goal, ClusterSettings current, List<ActiveDisks.Node> all) {
        DefaultClassData data = DefaultClassData.of(
                current,
                metadata.read(new Query.GetSpace()),
                metadata.read(new Query.GetStripeCounts()),
                new ActiveDisks(all));
        List<Query.NodeUsage> declared = metadata.read(new Query.ListNodes()).stream()
                .filter(usage -> usage.node().diskClass() != DiskClass.DEFAULT)
                .toList();
        long maxCopies = declared.stream().anyMatch(usage -> usage.copies() > 0)
                ? declared.stream()
                        .filter(usage -> usage.node().state() == NodeState.ACTIVE)
                        .count()
                : Long.MAX_VALUE;
        return new ProtectionPlan(
                goal,
                current,
                all.stream()
                        .filter(node -> node.state() == NodeState.ACTIVE && node.healthy())
                        .toList(),
                data.storedBytes(),
                data.codedBytes(),
                maxCopies);
    }

    /** A scheme that is chosen too early would be too narrow, or would count the nodes of a former directory as disks. */
    private boolean isSettled(List<ActiveDisks.Node> all, List<ActiveDisks.Node> usable) {
        List<NodeId> ids = usable.stream().map(ActiveDisks.Node::id).toList();
        if (!ids.equals(lastUsable)) {
            lastUsable = ids;
            unchangedSinceNanos = nanoTime.getAsLong();
        }
        List<NodeView> views =
                ids.stream().flatMap(id -> nodes.views().apply(id).stream()).toList();
        return nanoTime.getAsLong() - unchangedSinceNanos >= SETTLE_TIME.toNanos()
                || (!nodes.expectsMore().getAsBoolean()
                        && new ActiveDisks(all).unhealthyNode().isEmpty()
                        && views.stream().noneMatch(view -> view.isInsideListedDisk(views)));
    }

    private void apply(Command<ClusterState> change) {
        ClusterSettings changed = metadata.submit(change).settings();
        changes++;
        left = 1;
        LOG.info(
                "Raised the redundancy to that of a new store: copies={}, coding={}, failure-domain={}",
                changed.wantedCopies(),
                changed.coding().scheme().map(Coding::toString).orElse("off"),
                changed.coding().domain().name().toLowerCase(Locale.ROOT));
    }

    private Step recode(Optional<Coding> scheme) {
        Query.WorkerState state = metadata.read(new Query.GetWorker(WorkerCursor.RECODE));
        RecodeProgress progress = RecodeProgress.of(state, scheme);
        if (state.started() > 0 && progress.scheme().equals(scheme)) {
            if (!state.paused() && progress.phase() != RecodeProgress.Phase.DONE) {
                return working("recoding the stripes that survive fewer failures than new ones");
            }
            boolean isRecent = recodeStartedNanos.isPresent()
                    && nanoTime.getAsLong() - recodeStartedNanos.getAsLong() < RECODE_BACKOFF.toNanos();
            if (state.paused() || isRecent) {
                return idle("some stripes survive fewer failures than new ones. See 'flare recode status', and run"
                        + " 'flare recode start'");
            }
        }
        metadata.submit(new Command.ControlWorker(WorkerCursor.RECODE, Command.WorkerAction.START));
        recodeStartedNanos = OptionalLong.of(nanoTime.getAsLong());
        LOG.info("Recoding the stored objects, because some stripes survive fewer failures than new ones");
        return working("starting a recode");
    }

    private String describeChoice(ProtectionPlan plan) {
        int copies = plan.current().wantedCopies();
        if (copies < Math.min(configured.copies(), plan.nodes().size())
                && plan.current().coding().scheme().isEmpty()) {
            return "copies=" + copies
                    + " stays, because an operator has set it. For more redundancy, run 'flare settings set "
                    + (plan.nodes().size() > Coding.MIN_DATA ? "coding=auto'" : "copies=2'");
        }
        return plan.lacksParity()
                ? "the scheme gets more parity after flare.repair.widen-coding-after, or at once with 'flare settings set coding=auto'"
                : "";
    }

    private Step working(String activity) {
        left = 1;
        note = activity;
        return new Step.Idle(interval);
    }

    private Step idle(String shortfall) {
        left = 0;
        note = shortfall;
        return Step.Idle.untilChange(interval);
    }

    @Override
    public Stats stats() {
        return new Stats(changes, left, note, Optional.empty());
    }
}
