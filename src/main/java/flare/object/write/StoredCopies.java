package flare.object.write;

import flare.model.NodeId;
import java.util.List;

/**
 * The result of writing one chunk.
 *
 * @param nodes nodes with a durable copy, at least as many as the quorum
 * @param failed nodes whose copy failed or was dropped
 */
record StoredCopies(List<NodeId> nodes, List<NodeId> failed) {}
