package flare.placement;

import flare.model.DiskClass;
import flare.model.NodeId;

/**
 * A data node as input to placement. It is usable for new copies if it is healthy, ACTIVE and not full.
 *
 * @param disk an id that is equal for the nodes on one physical disk, or empty if the disk is unknown
 * @param stopping true if the node is unusable only because its process has announced its stop
 */
public record Candidate(
        NodeId node, String zone, String disk, double weight, boolean usable, boolean stopping, DiskClass diskClass) {

    /** Creates a running node on an unknown disk. This constructor is public API (docs/embedding.md). */
    public Candidate(NodeId node, String zone, double weight, boolean usable) {
        this(node, zone, "", weight, usable, false, DiskClass.DEFAULT);
    }

    /** A node on an unknown disk is assumed to have that disk to itself. */
    String assumedDisk() {
        return disk.isEmpty() ? "node " + node : disk;
    }

    Candidate usableIfStopping() {
        return new Candidate(node, zone, disk, weight, usable || stopping, false, diskClass);
    }
}
