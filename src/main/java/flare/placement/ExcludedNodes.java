package flare.placement;

import flare.model.NodeId;
import java.util.Set;

/**
 * Nodes that must not receive a new copy of a chunk.
 *
 * @param holders nodes that have or are receiving a copy. Their zones are also avoided if possible.
 * @param avoided nodes to exclude, although their zones may still be used. This set may overlap with the holders.
 */
public record ExcludedNodes(Set<NodeId> holders, Set<NodeId> avoided) {

    public static final ExcludedNodes NONE = new ExcludedNodes(Set.of(), Set.of());

    public ExcludedNodes {
        holders = Set.copyOf(holders);
        avoided = Set.copyOf(avoided);
    }

    public boolean isEmpty() {
        return holders.isEmpty() && avoided.isEmpty();
    }

    public boolean contains(NodeId node) {
        return holders.contains(node) || avoided.contains(node);
    }
}
