package flare.background.repair.nodes;

import flare.background.worker.BlockingMetadata;
import flare.data.health.NodeView;
import flare.metadata.Command;
import flare.metadata.Query;
import flare.metadata.WorkerCursor;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.NodeId;
import flare.model.NodeInfo;
import flare.model.NodeState;
import flare.model.layout.Machine;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Retires a data node when another node reports that it has taken the node's place in {@code flare.disks}. The old node
 * becomes LOST at once, and is removed when its data has been rebuilt. The limit of one third does not apply, because
 * it guards against network failures, and the node's own process has seen that the disk is gone.
 *
 * <p>If the old disk is put back before its node is removed, the node becomes ACTIVE again, unless an operator has
 * drained it or marked it LOST (invariant D3). The node's record cannot show that once this class has changed its state,
 * so cursors store the replaced nodes and the operator's decisions.
 */
public final class DiskReplacements {

    private static final Logger LOG = LoggerFactory.getLogger(DiskReplacements.class);
    /** Keeps the cursor within its size limit. Further nodes are handled like any other silent node. */
    private static final int MAX_REPLACED = 300;

    /** One page of the repair queue is enough, because the chunks with the fewest copies come first. */
    private static final int REPAIR_PAGE_SIZE = 100;

    private final BlockingMetadata metadata;
    private final Function<NodeId, Optional<NodeView>> views;
    private final Predicate<NodeId> trusted;
    private final boolean recognizesReinstalls;
    private final long term;

    /** @param recognizesReinstalls true if the cluster is configured with {@code flare.peers} */
    public DiskReplacements(
            BlockingMetadata metadata,
            Function<NodeId, Optional<NodeView>> views,
            Predicate<NodeId> trusted,
            boolean recognizesReinstalls,
            long term) {
        this.metadata = metadata;
        this.views = views;
        this.trusted = trusted;
        this.recognizesReinstalls = recognizesReinstalls;
        this.term = term;
    }

    /** Advances all replacements, and returns the replaced nodes that are not removed yet. */
    public Set<NodeId> step() {
        List<Query.NodeUsage> members = metadata.read(new Query.ListNodes()).stream()
                .filter(usage -> usage.node().state() != NodeState.REMOVED)
                .toList();
        Set<NodeId> stored = nodesIn(WorkerCursor.REPLACED_DISKS);
        Set<NodeId> storedDraining = nodesIn(WorkerCursor.REPLACED_DRAINING);
        Set<NodeId> storedLost = nodesIn(WorkerCursor.REPLACED_LOST);
        Set<NodeId> replaced = new HashSet<>();
        Set<NodeId> draining = new HashSet<>();
        Set<NodeId> lost = new HashSet<>();
        for (Query.NodeUsage usage : members) {
            NodeInfo node = usage.node();
            boolean known = stored.contains(node.id());
            boolean wasDraining = node.state() == NodeState.DRAINING || storedDraining.contains(node.id());
            boolean lostByOperator =
                    node.state() == NodeState.LOST && (known ? storedLost.contains(node.id()) : !usage.timedOut());
            if (known && isBack(node)) {
                if (node.state() == NodeState.LOST && !lostByOperator) {
                    reactivate(node, wasDraining ? NodeState.DRAINING : NodeState.ACTIVE);
                }
            } else if (known || isReplaced(node, members, replaced.size())) {
                replaced.add(node.id());
                if (wasDraining) {
                    draining.add(node.id());
                }
                if (lostByOperator) {
                    lost.add(node.id());
                }
            }
        }
        // Save the cursors first, so that a new leader never finds a LOST node without knowing the reason.
        save(WorkerCursor.REPLACED_DRAINING, storedDraining, draining);
        // Keep the decision for a returning node until the next step, in case the last cursor cannot be saved.
        storedLost.stream()
                .filter(id -> stored.contains(id) && !replaced.contains(id))
                .forEach(lost::add);
        save(WorkerCursor.REPLACED_LOST, storedLost, lost);
        save(WorkerCursor.REPLACED_DISKS, stored, replaced);
        members.stream().filter(usage -> replaced.contains(usage.node().id())).forEach(this::retire);
        return replaced;
    }

    private Set<NodeId> nodesIn(String cursor) {
        return metadata.read(new Query.GetWorker(cursor)).cursor().nodes();
    }

    private void save(String cursor, Set<NodeId> before, Set<NodeId> after) {
        if (!after.equals(before)) {
            metadata.submit(new Command.SaveCursor(cursor, WorkerCursor.ofNodes(after), term));
        }
    }

    private boolean isReplaced(NodeInfo node, List<Query.NodeUsage> members, int alreadyReplaced) {
        Optional<NodeInfo> successor = members.stream()
                .map(Query.NodeUsage::node)
                // If a disk was moved to another machine, the disk in its former place still reports its node as
                // replaced.
                .filter(other -> Machine.of(other.url()).equals(Machine.of(node.url())))
                .filter(other -> views.apply(other.id())
                        .filter(view -> view.responding()
                                && (view.space().replaces().contains(node.uuid()) || isReinstalled(node, view)))
                        .isPresent())
                .findFirst();
        if (successor.isEmpty() || !isSilent(node) || alreadyReplaced >= MAX_REPLACED) {
            return false;
        }
        if (!successor.get().zone().equals(node.zone()) && !node.zone().isEmpty()) {
            metadata.submit(new Command.PlaceNode(successor.get().id(), Optional.of(node.zone()), Optional.empty()));
        }
        return true;
    }

    /**
     * A reinstalled machine has no record of its former nodes. It is recognized by a listed disk at the node's address.
     * If a node that is older than that disk still responds at an address of its own, the machine has kept its disks, and
     * the silent one may only be unmounted.
     */
    private boolean isReinstalled(NodeInfo node, NodeView successor) {
        if (!recognizesReinstalls
                || !tookAddress(successor.node(), node)
                || successor.space().directory().isEmpty()) {
            return false;
        }
        List<NodeInfo> onMachine = metadata.nodes().stream()
                .filter(other -> Machine.of(other.url()).equals(Machine.of(node.url())))
                .toList();
        return onMachine.stream()
                .filter(other -> other.state() != NodeState.REMOVED && !isSilent(other))
                .filter(other -> other.id().compareTo(successor.node().id()) < 0)
                .allMatch(other -> other.id().compareTo(node.id()) > 0
                        && onMachine.stream().anyMatch(former -> tookAddress(other, former)));
    }

    private static boolean tookAddress(NodeInfo newer, NodeInfo older) {
        return newer.url().equals(older.url()) && newer.id().compareTo(older.id()) > 0;
    }

    private boolean isSilent(NodeInfo node) {
        return views.apply(node.id()).filter(NodeView::isUnresponsive).isPresent();
    }

    private boolean isBack(NodeInfo node) {
        return trusted.test(node.id())
                && views.apply(node.id())
                        .filter(view -> view.health() == NodeView.Health.HEALTHY)
                        .isPresent();
    }

    private void reactivate(NodeInfo node, NodeState state) {
        setState(node, state);
        LOG.info("The replaced disk of node {} is back, so the node is {} again", node.id(), state);
    }

    private void retire(Query.NodeUsage usage) {
        NodeInfo node = usage.node();
        if (!isSilent(node)) {
            return;
        }
        if (node.state() != NodeState.LOST) {
            setState(node, NodeState.LOST);
            LOG.warn("Marked node {} LOST, because its disk was replaced. Its data is being rebuilt.", node.id());
        } else if (usage.copies() == 0 && !isRebuildPending()) {
            remove(node);
        }
    }

    /** Returns true if a chunk lacks a copy. The old disk may hold that copy, because dropped copies are not recorded. */
    private boolean isRebuildPending() {
        return metadata.read(new Query.ListRepairs(Optional.empty(), REPAIR_PAGE_SIZE)).stream()
                .anyMatch(item -> item.chunk().nodes().size() < item.wanted());
    }

    /**
     * Changes the state only if this worker's term is still current. After an election, the old and the new worker would
     * otherwise both make the change. SetNodeState carries no term, so a command that changes nothing checks it first.
     */
    private void setState(NodeInfo node, NodeState state) {
        WorkerCursor unchanged = WorkerCursor.ofNodes(nodesIn(WorkerCursor.REPLACED_DISKS));
        metadata.submit(new Command.SaveCursor(WorkerCursor.REPLACED_DISKS, unchanged, term));
        metadata.submit(new Command.SetNodeState(node.id(), state));
    }

    private void remove(NodeInfo node) {
        try {
            metadata.submit(new Command.SetNodeState(node.id(), NodeState.REMOVED));
            LOG.info("Removed node {}, because all data of its replaced disk has been rebuilt", node.id());
        } catch (FlareException e) {
            if (e.fault() != Fault.CONFLICT) {
                throw e;
            }
            LOG.debug("Cannot remove node {} yet: {}", node.id(), e.getMessage());
        }
    }
}
