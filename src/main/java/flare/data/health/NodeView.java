package flare.data.health;

import flare.data.DataNode.DiskState;
import flare.model.NodeId;
import flare.model.NodeInfo;
import flare.model.NodeState;
import flare.model.layout.Machine;
import flare.placement.Candidate;
import java.util.List;

/**
 * This process's current view of a data node: its entry in the node map and the latest probe results.
 *
 * @param responding true if the expected node responds, even if its disk has failed
 * @param disk the last reported disk state
 * @param reason why the node is not usable; empty if it is usable
 * @param space the last reported disk space
 */
public record NodeView(
        NodeInfo node, Health health, boolean responding, DiskState disk, String reason, DiskSpace space) {

    public enum Health {
        /** The node has not responded to a probe yet. */
        UNKNOWN,
        HEALTHY,
        UNHEALTHY
    }

    /** Returns true if the node can accept new copies: it is healthy, ACTIVE and not full. */
    public boolean usable() {
        return health == Health.HEALTHY && node.state() == NodeState.ACTIVE && disk == DiskState.OK && reason.isEmpty();
    }

    /** Returns true if the node is not a listed disk, but shares the file system of one, as a grown store's first nodes do. */
    public boolean isInsideListedDisk(List<NodeView> nodes) {
        return space.directory().isEmpty()
                && !space.volume().isEmpty()
                && nodes.stream()
                        .map(NodeView::space)
                        .anyMatch(other ->
                                !other.directory().isEmpty() && other.volume().equals(space.volume()));
    }

    /** Returns the id, the path and the machine for messages, as in "3 (/mnt/d1 on node2)". */
    public String name() {
        Machine machine = Machine.of(node.url());
        String place = (space.directory() + (machine.isLoopback() ? "" : " on " + machine.host())).strip();
        return node.id() + (place.isEmpty() ? "" : " (" + place + ")");
    }

    /** Returns true if the node does not respond to probes. A node with a failed disk still responds. */
    public boolean isUnresponsive() {
        return health == Health.UNHEALTHY && !responding;
    }

    /** Returns true if the node responds and reports a failed disk. Its copies may still be readable. */
    public boolean diskFailed() {
        return responding && disk == DiskState.FAILED;
    }

    /**
     * Returns the instructions for removing a node with a failed disk. The node must be marked LOST first, because it
     * cannot confirm pending deletions, and a node with pending deletions cannot be removed.
     */
    public static String failedDiskInstructions(NodeId node) {
        return "when it has no copies left, run 'flare node lost " + node + "', then 'flare node remove " + node
                + "'; if copies remain, add a node that can store them";
    }

    /** Compares everything that is not a measure of disk usage. */
    boolean hasSameCondition(NodeView other) {
        return node.equals(other.node)
                && health == other.health
                && responding == other.responding
                && disk == other.disk
                && reason.equals(other.reason)
                && space.replaces().equals(other.space.replaces());
    }

    Candidate candidate() {
        boolean stopping = node.state() == NodeState.ACTIVE && disk == DiskState.OK && reason.equals(Prober.STOPPING);
        return new Candidate(node.id(), node.zone(), space.disk(), node.weight(), usable(), stopping, node.diskClass());
    }
}
