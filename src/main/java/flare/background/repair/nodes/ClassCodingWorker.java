package flare.background.repair.nodes;

import flare.background.worker.BlockingMetadata;
import flare.background.worker.Worker;
import flare.config.RepairSettings;
import flare.data.health.NodeView;
import flare.metadata.ClusterSettings;
import flare.metadata.ClusterSettings.DeclaredClass;
import flare.metadata.ClusterState;
import flare.metadata.Command;
import flare.metadata.Query;
import flare.model.NodeId;
import flare.model.NodeInfo;
import flare.model.NodeState;
import flare.model.layout.ActiveDisks;
import flare.model.layout.Coding;
import flare.sync.copy.Step;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the best scheme for the ACTIVE nodes of the declared disk class. Like {@link AutoCodingWorker}, it waits until the nodes
 * have been unchanged for a while, so that a disk and its replacement do not count as two. A class without data need not wait.
 */
public final class ClassCodingWorker implements Worker {

    private static final Logger LOG = LoggerFactory.getLogger(ClassCodingWorker.class);

    private final BlockingMetadata metadata;
    private final Function<NodeId, Optional<NodeView>> views;
    private final RepairSettings settings;
    private final LongSupplier nanoTime;
    private final long term;

    private Map<NodeId, NodeState> lastStates = Map.of();
    private long unchangedSinceNanos;
    private long changes;
    private String note = "";

    public ClassCodingWorker(
            BlockingMetadata metadata,
            Function<NodeId, Optional<NodeView>> views,
            RepairSettings settings,
            LongSupplier nanoTime,
            long term) {
        this.metadata = metadata;
        this.views = views;
        this.settings = settings;
        this.nanoTime = nanoTime;
        this.term = term;
    }

    @Override
    public String name() {
        return "class-coding";
    }

    @Override
    public Step step() {
        note = "";
        metadata.read(new Query.GetCluster())
                .map(ClusterState::settings)
                .ifPresent(cluster -> cluster.declared().ifPresent(declared -> review(cluster, declared)));
        return note.isEmpty() ? Step.Idle.untilChange(settings.interval()) : new Step.Idle(settings.interval());
    }

    private void review(ClusterSettings cluster, DeclaredClass declared) {
        List<Query.NodeUsage> all = metadata.read(new Query.ListNodes());
        List<Query.NodeUsage> own = Query.NodeUsage.inClass(all, declared.kind());
        Map<NodeId, NodeState> states =
                own.stream().map(Query.NodeUsage::node).collect(Collectors.toMap(NodeInfo::id, NodeInfo::state));
        if (!states.equals(lastStates)) {
            lastStates = states;
            unchangedSinceNanos = nanoTime.getAsLong();
        }
        ActiveDisks disks = new ActiveDisks(own.stream()
                .map(usage ->
                        AutoCodingWorker.toDisk(usage, views.apply(usage.node().id())))
                .toList());
        if (disks.unhealthyNode().isPresent()) {
            note = "waiting until all " + declared.kind().label() + " disks are healthy or removed";
            return;
        }
        // Copies spread over machines, so stripes must not take their place unless the store's own stripes do.
        boolean mayCode = cluster.coding().scheme().isPresent()
                || all.stream().map(usage -> usage.node().zone()).distinct().count() == 1;
        Optional<Coding> best = disks.bestScheme(cluster.coding().domain()).filter(_ -> mayCode);
        if (best.equals(declared.scheme())) {
            return;
        }
        // A drain cannot finish before the scheme fits the remaining disks.
        boolean isDraining = states.containsValue(NodeState.DRAINING);
        boolean narrows = declared.scheme()
                .filter(scheme -> scheme.width() > best.map(Coding::width).orElse(0))
                .isPresent();
        boolean isSettled = !isDraining
                && !states.containsValue(NodeState.LOST)
                && (declared.scheme().isEmpty()
                        || own.stream().allMatch(usage -> usage.copies() == 0)
                        || nanoTime.getAsLong() - unchangedSinceNanos
                                >= settings.widenCodingAfter().toNanos());
        if (!isSettled && !(isDraining && narrows) && mayCode) {
            note = "the scheme of the " + declared.kind().label()
                    + " class changes once its disks have been stable for flare.repair.widen-coding-after";
            return;
        }
        metadata.submit(new Command.SetClassCoding(best, term));
        changes++;
        LOG.info(
                "New writes to the {} class use {}",
                declared.kind().label(),
                best.map(scheme -> "the coding scheme " + scheme).orElse("copies"));
    }

    @Override
    public Stats stats() {
        return new Stats(changes, 0, note, Optional.empty());
    }
}
