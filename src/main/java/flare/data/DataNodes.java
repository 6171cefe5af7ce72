package flare.data;

import flare.model.NodeId;
import java.util.Optional;

/** Provides a {@link DataNode} for each node in the node map. */
public interface DataNodes {

    /** Returns the node, or empty if it is unknown, LOST or REMOVED. */
    Optional<DataNode> find(NodeId node);

    /** Returns true if the node belongs to the cluster. This includes LOST nodes, whose copies are still recorded. */
    boolean isMember(NodeId node);

    /** Returns true if the node runs in this process, so that reading from it needs no network. */
    boolean isLocal(NodeId node);
}
