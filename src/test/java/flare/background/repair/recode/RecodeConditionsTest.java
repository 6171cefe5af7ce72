package flare.background.repair.recode;

import static org.assertj.core.api.Assertions.assertThat;

import flare.data.DataNode.DiskState;
import flare.data.health.DiskSpace;
import flare.data.health.NodeView;
import flare.metadata.ClusterSettings;
import flare.model.DiskClass;
import flare.model.NodeId;
import flare.model.NodeInfo;
import flare.model.NodeState;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RecodeConditionsTest {

    @ParameterizedTest
    @CsvSource({
        "HDD, DEFAULT, 21, false",
        "HDD, DEFAULT, 19, true",
        "HDD, HDD, 19, false",
        "SSD, SSD, 19, true",
        "SSD, DEFAULT, 19, false"
    })
    void ssdsAreFillingBelowFifteenPercentBeyondTheReserve(
            DiskClass declared, DiskClass own, long freeGibibytes, boolean filling) {
        ClusterSettings cluster = new ClusterSettings(3, 8 << 20, "round-robin")
                .withDeclared(Optional.of(new ClusterSettings.DeclaredClass(declared, Optional.empty())));
        NodeInfo node = new NodeInfo(
                new NodeId(1), new UUID(1, 1), URI.create("http://node.invalid"), "", 1, 1, NodeState.ACTIVE, own);
        DiskSpace space = new DiskSpace(freeGibibytes << 30, 100L << 30, 5L << 30, 0, "");
        NodeView view = new NodeView(node, NodeView.Health.HEALTHY, true, DiskState.OK, "", space);

        assertThat(RecodeConditions.areSsdsFilling(cluster, List.of(view))).isEqualTo(filling);
    }
}
