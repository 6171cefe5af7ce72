package flare.object.write;

import flare.model.Fault;
import flare.model.FlareException;
import flare.object.common.ObjectEnvironment;

/**
 * Determines why placement returned too few nodes: either disks are full, or nodes are down. It uses the same probe
 * results as placement, because a nearly full node may already report free space again when it is asked.
 */
final class PlacementFailure {

    private PlacementFailure() {}

    /** Returns INSUFFICIENT_STORAGE if the full nodes would complete the quorum, and UNAVAILABLE otherwise. */
    static FlareException explain(ObjectEnvironment environment, int quorum, int found) {
        long full = environment.fullNodeCount().getAsLong();
        boolean outOfSpace = found + full >= quorum;
        return new FlareException(
                        outOfSpace ? Fault.INSUFFICIENT_STORAGE : Fault.UNAVAILABLE,
                        "Not enough data nodes: " + quorum + " required, " + found + " available"
                                + (outOfSpace ? ", " + full + " full" : ""))
                .shownToClients();
    }
}
