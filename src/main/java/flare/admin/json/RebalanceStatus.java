package flare.admin.json;

import java.util.List;

/**
 * The JSON of {@code /admin/rebalance}.
 *
 * @param state balanced, moving or called_off (canceled)
 * @param nodes the active nodes
 */
public record RebalanceStatus(String state, List<NodeFill> nodes) {

    /** The bytes that a node stores, and the bytes that it should store according to its weight. */
    public record NodeFill(int id, long bytes, long shareBytes) {}

    public RebalanceStatus {
        nodes = List.copyOf(nodes);
    }
}
