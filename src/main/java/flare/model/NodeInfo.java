package flare.model;

import java.net.URI;
import java.util.Objects;
import java.util.UUID;

/**
 * A data node's entry in the node map. The UUID identifies the node; its URL can change.
 *
 * @param zone the failure domain; copies of a chunk are placed in different zones if possible
 * @param weight the node's share of new chunks relative to other nodes; must be positive
 * @param incarnation the highest start count that the node has reported. If the node later reports a lower count, its
 *     disk was restored to an earlier state.
 */
public record NodeInfo(
        NodeId id,
        UUID uuid,
        URI url,
        String zone,
        double weight,
        long incarnation,
        NodeState state,
        DiskClass diskClass) {

    /** Creates a node of the default class. */
    public NodeInfo(NodeId id, UUID uuid, URI url, String zone, double weight, long incarnation, NodeState state) {
        this(id, uuid, url, zone, weight, incarnation, state, DiskClass.DEFAULT);
    }

    public NodeInfo {
        Objects.requireNonNull(uuid);
        Objects.requireNonNull(url);
        if (!(weight > 0) || Double.isInfinite(weight)) {
            throw new IllegalArgumentException("Node weight must be a positive number: " + weight);
        }
    }
}
