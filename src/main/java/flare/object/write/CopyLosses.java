package flare.object.write;

import flare.data.DataNodeException;
import flare.data.DataNodeException.Kind;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.NodeId;
import flare.object.common.ObjectMetrics;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Collects the reasons why copies of one chunk failed, for metrics and for the error message. */
final class CopyLosses {

    private final ObjectMetrics metrics;
    private final Set<NodeId> nodes = new HashSet<>();
    private final List<String> reasons = new ArrayList<>();
    private int fullNodes;
    private int busyNodes;

    CopyLosses(ObjectMetrics metrics) {
        this.metrics = metrics;
    }

    void add(NodeId node, Throwable failure) {
        nodes.add(node);
        reasons.add("node " + node + ": " + failure.getMessage());
        if (failure instanceof DataNodeException refusal) {
            fullNodes += refusal.kind() == Kind.FULL ? 1 : 0;
            busyNodes += refusal.kind() == Kind.BUSY ? 1 : 0;
            metrics.copyFailed(refusal.kind().name());
        } else {
            metrics.copyFailed("OTHER");
        }
    }

    Set<NodeId> nodes() {
        return nodes;
    }

    /** Returns the error for a missed quorum. Its fault says whether full, busy or unreachable nodes caused it. */
    FlareException tooMany(ChunkWritePlan order, int copiesLeft) {
        return new FlareException(
                fault(order.quorum() - copiesLeft),
                "Cannot write the " + order.quorum() + " required copies of chunk " + order.chunk() + ": "
                        + String.join("; ", reasons));
    }

    private Fault fault(int lacking) {
        if (fullNodes >= lacking) {
            return Fault.INSUFFICIENT_STORAGE;
        }
        return fullNodes + busyNodes >= lacking ? Fault.SLOW_DOWN : Fault.UNAVAILABLE;
    }
}
