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
final class CopyFailures {

    private final ObjectMetrics metrics;
    private final Set<NodeId> nodes = new HashSet<>();
    private final List<String> reasons = new ArrayList<>();
    private int fullNodes;
    private int busyNodes;

    CopyFailures(ObjectMetrics metrics) {
        this.metrics = metrics;
    }

    void add(NodeId node, Throwable failure) {
        nodes.add(node);
        reasons.add("node " + node + ": " + failure.getMessage());
        if (failure instanceof DataNodeException nodeFailure) {
            fullNodes += nodeFailure.kind() == Kind.FULL ? 1 : 0;
            busyNodes += nodeFailure.kind() == Kind.BUSY ? 1 : 0;
            metrics.copyFailed(nodeFailure.kind().name());
        } else {
            metrics.copyFailed("OTHER");
        }
    }

    Set<NodeId> nodes() {
        return nodes;
    }

    FlareException quorumFailure(ChunkWritePlan plan, int copiesLeft) {
        String target = plan.stripe().isPresent() ? "shard " : "the " + plan.quorum() + " required copies of chunk ";
        return new FlareException(
                fault(plan.quorum() - copiesLeft),
                "Cannot write " + target + plan.chunk() + ": " + String.join("; ", reasons));
    }

    private Fault fault(int missingCopies) {
        if (fullNodes >= missingCopies) {
            return Fault.INSUFFICIENT_STORAGE;
        }
        return fullNodes + busyNodes >= missingCopies ? Fault.SLOW_DOWN : Fault.UNAVAILABLE;
    }
}
