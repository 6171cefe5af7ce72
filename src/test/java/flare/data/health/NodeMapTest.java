package flare.data.health;

import static org.assertj.core.api.Assertions.assertThat;

import flare.data.DataNode.DiskState;
import flare.model.DiskClass;
import flare.model.NodeId;
import flare.model.NodeInfo;
import flare.model.NodeState;
import java.net.URI;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class NodeMapTest {

    @Test
    void countsOnlyFullNodesThatMoreSpaceWouldMakeUsable() {
        NodeMap map = new NodeMap(() -> {});

        map.publish(List.of(
                view(1, NodeState.ACTIVE, true, DiskState.FULL),
                view(2, NodeState.ACTIVE, true, DiskState.OK),
                view(3, NodeState.ACTIVE, true, DiskState.FAILED),
                view(4, NodeState.ACTIVE, false, DiskState.FULL),
                view(5, NodeState.DRAINING, true, DiskState.FULL)));

        assertThat(map.fullNodes(DiskClass.DEFAULT)).isEqualTo(1);
        assertThat(map.fullNodes(DiskClass.HDD)).isZero();
    }

    private static NodeView view(int id, NodeState state, boolean responding, DiskState disk) {
        NodeInfo node = new NodeInfo(new NodeId(id), new UUID(1, id), URI.create("http://node" + id), "", 1, 1, state);
        NodeView.Health health = responding ? NodeView.Health.HEALTHY : NodeView.Health.UNHEALTHY;
        return new NodeView(node, health, responding, disk, "", DiskSpace.UNKNOWN);
    }
}
