package flare.placement;

import flare.model.NodeId;

public final class Candidates {

    private Candidates() {}

    /** Returns a node on an unknown disk that has not announced a stop. */
    public static Candidate of(NodeId node, String zone, double weight, boolean usable) {
        return new Candidate(node, zone, weight, usable);
    }
}
