package flare.background.repair.nodes;

import flare.background.worker.BlockingMetadata;
import flare.data.health.NodeView;
import flare.metadata.ClusterSettings;
import flare.metadata.Command;
import flare.metadata.Query;
import flare.metadata.WorkerCursor;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.NodeId;
import flare.model.NodeState;
import flare.model.layout.Coding;
import java.util.List;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drains and removes the data nodes of a single directory that has become a listed disk, because they would fail
 * together with that disk. It runs in the process that has the disk, since no other process can identify these nodes.
 */
public final class FormerNodeDrain {

    private static final Logger LOG = LoggerFactory.getLogger(FormerNodeDrain.class);

    private final BlockingMetadata metadata;
    private final ProtectionGoal configured;
    private final Predicate<UUID> isFormer;
    private final Supplier<List<NodeView>> views;

    public FormerNodeDrain(
            BlockingMetadata metadata,
            ProtectionGoal configured,
            Predicate<UUID> isFormer,
            Supplier<List<NodeView>> views) {
        this.metadata = metadata;
        this.configured = configured;
        this.isFormer = isFormer;
        this.views = views;
    }

    /** Advances the drain by one step. Returns true if all former nodes are removed. */
    public boolean step() {
        List<Query.NodeUsage> all = metadata.read(new Query.ListNodes());
        List<Query.NodeUsage> former = all.stream()
                .filter(usage -> usage.node().state() != NodeState.REMOVED
                        && isFormer.test(usage.node().uuid()))
                .toList();
        if (former.isEmpty() || !mayDrain()) {
            return former.isEmpty();
        }
        // Repair stops if too large a share of the nodes is lost, and each removal raises that share.
        boolean mayRemove = Query.NodeUsage.lostWithCopies(all).isEmpty();
        for (Query.NodeUsage usage : former) {
            NodeId node = usage.node().id();
            if (usage.node().state() == NodeState.ACTIVE) {
                metadata.submit(new Command.SetNodeState(node, NodeState.DRAINING));
                LOG.info("Draining data node {}, because its directory is now inside a listed disk", node);
            } else if (usage.copies() == 0 && mayRemove) {
                remove(node);
            }
        }
        return false;
    }

    private boolean mayDrain() {
        ClusterSettings current =
                metadata.read(new Query.GetCluster()).orElseThrow().settings();
        ProtectionGoal goal = configured.withoutChosen(metadata, current);
        int needed = Stream.concat(
                        current.coding().scheme().stream(),
                        metadata.read(new Query.GetStripeCounts()).bytesByScheme().keySet().stream())
                .mapToInt(Coding::width)
                .reduce(Math.max(2, current.wantedCopies()), Math::max);
        long others = views.get().stream()
                .filter(view -> view.node().state() == NodeState.ACTIVE && DiskSizes.isHealthy(view))
                .filter(view -> !isFormer.test(view.node().uuid()))
                .count();
        return others >= needed
                && (current.wantedCopies() > 1 || goal.lacksRedundancy(current))
                && !metadata.isPaused(WorkerCursor.RECLAIM);
    }

    private void remove(NodeId node) {
        try {
            metadata.submit(new Command.SetNodeState(node, NodeState.REMOVED));
            LOG.info("Removed data node {}, which has no copies left", node);
        } catch (FlareException e) {
            if (e.fault() != Fault.CONFLICT) {
                throw e;
            }
            LOG.debug("Data node {} still has copies to delete", node, e);
        }
    }
}
