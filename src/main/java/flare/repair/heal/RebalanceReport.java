package flare.repair.heal;

import flare.model.NodeId;
import java.util.List;

/** The rebalance status as stored in the metadata. Any API process can produce it. */
public record RebalanceReport(State state, List<NodeFill> nodes) {

    public enum State {
        /** Every copy is on a node where the placement strategy wants it. */
        BALANCED,
        /** Copies are being moved, or will be after healing, because of a node change or a request. */
        MOVING,
        /** Canceled until an operator starts it again. */
        CALLED_OFF
    }

    /** The bytes that an ACTIVE node stores, and its fair share according to its weight. */
    public record NodeFill(NodeId node, long bytes, long shareBytes) {}

    public RebalanceReport {
        nodes = List.copyOf(nodes);
    }
}
