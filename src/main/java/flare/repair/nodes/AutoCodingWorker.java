package flare.repair.nodes;

import flare.cluster.NodeView;
import flare.metadata.Command;
import flare.metadata.Query;
import flare.model.NodeId;
import flare.model.NodeInfo;
import flare.model.NodeState;
import flare.model.layout.Coding;
import flare.model.layout.CodingPolicy;
import flare.model.layout.StripeCapacity;
import flare.worker.BlockingMetadata;
import flare.worker.Worker;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the best scheme for the ACTIVE nodes while the coding policy is {@code auto}. It never narrows the scheme, so a
 * wrong choice would be permanent. It therefore widens the scheme only while all ACTIVE nodes are healthy. Otherwise a
 * failed disk and its replacement would count as two disks.
 */
public final class AutoCodingWorker implements Worker {

    private static final Logger LOG = LoggerFactory.getLogger(AutoCodingWorker.class);

    private final BlockingMetadata metadata;
    private final Function<NodeId, Optional<NodeView>> views;
    private final Duration interval;
    private final long term;
    private long changes;
    private String note = "";

    public AutoCodingWorker(
            BlockingMetadata metadata, Function<NodeId, Optional<NodeView>> views, Duration interval, long term) {
        this.metadata = metadata;
        this.views = views;
        this.interval = interval;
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
                .map(cluster -> cluster.settings().coding())
                .filter(CodingPolicy::auto)
                .ifPresent(this::widen);
        return new Step.Idle(interval);
    }

    private void widen(CodingPolicy policy) {
        List<NodeInfo> active = metadata.read(new Query.ListNodes()).stream()
                .map(Query.NodeUsage::node)
                .filter(node -> node.state() == NodeState.ACTIVE)
                .toList();
        DiskSizes sizes = new DiskSizes();
        for (NodeInfo node : active) {
            Optional<NodeView> view = views.apply(node.id()).filter(AutoCodingWorker::isHealthy);
            if (view.isEmpty()) {
                note = "waiting until node " + node.id() + " is healthy or no longer active";
                return;
            }
            sizes.add(view.get());
        }
        List<StripeCapacity.Disk> disks = active.stream()
                .map(node -> new StripeCapacity.Disk(node.zone(), sizes.of(node.uuid())))
                .toList();
        Optional<Coding> best = StripeCapacity.bestScheme(disks, policy.domain());
        if (best.isPresent()
                && policy.scheme().map(current -> isWider(best.get(), current)).orElse(true)) {
            metadata.submit(
                    new Command.SetCoding(new CodingPolicy(best, true, policy.domain()), OptionalLong.of(term)));
            changes++;
            LOG.info(
                    "New writes use the coding scheme {}, which fits the {} active data nodes best",
                    best.get(),
                    active.size());
        } else if (policy.scheme().isEmpty()) {
            note = "too few data nodes or zones for erasure coding; new objects are replicated";
        }
    }

    private static boolean isHealthy(NodeView view) {
        return view.health() == NodeView.Health.HEALTHY && !view.diskFailed();
    }

    private static boolean isWider(Coding next, Coding current) {
        return !next.equals(current) && next.data() >= current.data() && next.parity() >= current.parity();
    }

    @Override
    public Stats stats() {
        return new Stats(changes, 0, note, Optional.empty());
    }
}
