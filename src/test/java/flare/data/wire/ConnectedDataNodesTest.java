package flare.data.wire;

import static org.assertj.core.api.Assertions.assertThat;

import flare.model.NodeId;
import flare.model.NodeInfo;
import flare.model.NodeState;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ConnectedDataNodesTest {

    /** An open upload's copies on a LOST node remain valid, because the node may return. */
    @Test
    void aLostNodeIsNotReadAndIsAMemberUntilItIsRemoved() {
        try (NodePort port = new NodePort()) {
            ConnectedDataNodes nodes = new ConnectedDataNodes(Map.of(), port.clients);
            NodeId id = new NodeId(1);
            for (NodeState state : NodeState.values()) {
                nodes.update(List.of(new NodeInfo(id, port.fake.uuid, port.url(), "", 1, 1, state)));
                boolean away = state == NodeState.LOST || state == NodeState.REMOVED;
                assertThat(nodes.find(id).isPresent()).as("%s", state).isEqualTo(!away);
                assertThat(nodes.isMember(id)).as("%s", state).isEqualTo(state != NodeState.REMOVED);
            }
        }
    }
}
