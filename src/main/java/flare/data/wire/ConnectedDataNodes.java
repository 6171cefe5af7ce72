package flare.data.wire;

import flare.data.DataNode;
import flare.data.DataNodes;
import flare.model.NodeId;
import flare.model.NodeInfo;
import flare.model.NodeState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/** The data nodes of the latest node map. Nodes in this process are called directly, and others over HTTP. */
public final class ConnectedDataNodes implements DataNodes {

    private final Map<UUID, DataNode> local;
    private final DataNodeClients clients;

    private volatile Known known = new Known(Map.of(), Map.of());

    private record Known(Map<NodeId, DataNode> connected, Map<NodeId, DataNode> lost) {}

    /** @param local a thread-safe view of the nodes in this process, which changes when a disk fails or is replaced */
    public ConnectedDataNodes(Map<UUID, DataNode> local, DataNodeClients clients) {
        this.local = local;
        this.clients = clients;
    }

    /** Switches to a new node map. Transfers in flight to nodes that left the map are not interrupted. */
    public void update(List<NodeInfo> map) {
        Map<NodeId, DataNode> connected = new HashMap<>();
        Map<NodeId, DataNode> away = new HashMap<>();
        for (NodeInfo node : map) {
            if (node.state() != NodeState.REMOVED) {
                Map<NodeId, DataNode> to = node.state() == NodeState.LOST ? away : connected;
                to.put(node.id(), clients.at(node.uuid(), node.url()));
            }
        }
        known = new Known(Map.copyOf(connected), Map.copyOf(away));
    }

    /** Like {@link #find}, but includes LOST nodes. Use the result only for health checks. */
    public Optional<DataNode> findToProbe(NodeId node) {
        Known now = known;
        return Optional.ofNullable(now.connected.get(node))
                .or(() -> Optional.ofNullable(now.lost.get(node)))
                .map(this::preferLocal);
    }

    @Override
    public boolean isMember(NodeId node) {
        return findToProbe(node).isPresent();
    }

    @Override
    public Optional<DataNode> find(NodeId node) {
        return Optional.ofNullable(known.connected.get(node)).map(this::preferLocal);
    }

    private DataNode preferLocal(DataNode remote) {
        return local.getOrDefault(remote.uuid(), remote);
    }

    @Override
    public boolean isLocal(NodeId node) {
        DataNode connected = known.connected.get(node);
        return connected != null && local.containsKey(connected.uuid());
    }
}
