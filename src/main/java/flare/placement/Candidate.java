package flare.placement;

import flare.model.NodeId;

/** A data node as input to placement. It is usable for new copies if it is healthy, ACTIVE and not full. */
public record Candidate(NodeId node, String zone, double weight, boolean usable) {}
