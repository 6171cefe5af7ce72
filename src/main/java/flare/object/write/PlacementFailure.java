package flare.object.write;

import flare.metadata.ClusterSettings;
import flare.model.Fault;
import flare.model.FlareException;

/**
 * Determines why placement returned too few nodes: either disks are full, or nodes are down. Like placement, it uses the
 * latest probe results. A new probe could find the space that the rejected uploads have just released.
 */
final class PlacementFailure {

    private PlacementFailure() {}

    /** Returns INSUFFICIENT_STORAGE if the full nodes would complete the quorum, and UNAVAILABLE otherwise. */
    static FlareException explain(UploadContext upload, int quorum, int found) {
        ClusterSettings cluster = upload.cluster();
        int full = upload.environment().fullNodeCount().applyAsInt(cluster.diskClass());
        String inClass = cluster.nameOf(cluster.diskClass())
                .map(name -> " of the class " + name)
                .orElse("");
        boolean outOfSpace = found + full >= quorum;
        return new FlareException(
                        outOfSpace ? Fault.INSUFFICIENT_STORAGE : Fault.UNAVAILABLE,
                        "Not enough data nodes" + inClass + ": " + quorum + " required, " + found + " available"
                                + (outOfSpace ? ", " + full + " full" : ""))
                .shownToClients();
    }
}
