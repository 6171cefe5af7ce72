package flare.cluster;

import flare.model.NodeId;
import flare.model.NodeInfo;
import flare.model.NodeState;
import flare.placement.Candidate;

/**
 * A data node as this process sees it now: its entry in the node map, and what probes say.
 *
 * @param answers whether it answers as itself, be it that its disk failed
 * @param disk its own word on it, as last heard
 * @param reason why it is not usable, one sentence; empty when it is
 * @param room as last heard
 */
public record NodeView(NodeInfo node, Health health, boolean answers, Probe.Disk disk, String reason, DiskSpace room) {

    public enum Health {
        /** Not answered yet. */
        UNKNOWN,
        HEALTHY,
        UNHEALTHY
    }

    /** Healthy, ACTIVE and not full: may take new copies. */
    public boolean usable() {
        return health == Health.HEALTHY
                && node.state() == NodeState.ACTIVE
                && disk == Probe.Disk.OK
                && reason.isEmpty();
    }

    /** Probes get no usable answer from it, unlike from one whose disk failed. */
    public boolean isSilent() {
        return health == Health.UNHEALTHY && !answers;
    }

    /** It answers, and says that its disk failed: what it has can be read as far as the disk still can. */
    public boolean diskFailed() {
        return answers && disk == Probe.Disk.FAILED;
    }

    /**
     * What an operator does about a failed disk once the copies on it are made elsewhere. LOST, because it can't confirm what it was told to delete, and
     * is removed only with nothing to confirm.
     */
    public static String replacingFailedDisk(NodeId node) {
        return "once it has none: 'flare node lost " + node + "', then 'flare node remove " + node
                + "'; if they stay, add a node that can take them";
    }

    Candidate candidate() {
        return new Candidate(node.id(), node.zone(), node.weight(), usable());
    }
}
