package flare.placement;

import flare.model.NodeId;
import java.util.Set;

/**
 * Nodes that must not receive a new copy of a chunk.
 *
 * @param holders nodes that keep or are receiving a copy; new copies also avoid their zones if possible
 * @param avoided nodes that are excluded without affecting their zones; may overlap with the holders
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
