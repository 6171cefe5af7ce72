package flare.admin.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import flare.data.DataNode.DiskState;
import flare.data.health.DiskSpace;
import flare.data.health.NodeView;
import flare.model.NodeId;
import flare.model.NodeInfo;
import flare.model.NodeState;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class WeightsCheckTest {

    private static final long TERABYTE = 1_000_000_000_000L;

    private final List<NodeView> nodes = new ArrayList<>();
    private int copies = 2;

    private void node(double weight, long terabytes, String volume) {
        int id = nodes.size() + 1;
        NodeInfo info = new NodeInfo(
                new NodeId(id),
                new UUID(1, id),
                URI.create("http://10.0.0." + id + ":9000"),
                "",
                weight,
                1,
                NodeState.ACTIVE);
        DiskSpace room = new DiskSpace(1, terabytes * TERABYTE, 0, 0, volume);
        nodes.add(new NodeView(info, NodeView.Health.HEALTHY, true, DiskState.OK, "", room));
    }

    private List<Finding> look() {
        return new WeightsCheck(() -> CompletableFuture.completedFuture(copies), () -> nodes)
                .run()
                .toCompletableFuture()
                .join();
    }

    @Test
    void warnsOfSmallDiskWithSameWeightAsLargeOnes() {
        node(1, 1, "");
        node(1, 4, "");
        node(1, 4, "");
        Finding finding = look().get(0);
        assertThat(finding.severity()).isEqualTo(Severity.WARN);
        assertThat(finding.subject()).startsWith("1 at");
        assertThat(finding.value()).contains("25 %");
        assertThat(finding.wayOut()).contains("flare node set 1 --weight 0.25");
    }

    @Test
    void acceptsWeightsProportionalToDisks() {
        node(1, 1, "");
        node(4, 4, "");
        node(0.5, 1, "shared");
        node(0.5, 1, "shared");
        assertThat(look()).singleElement().extracting(Finding::severity).isEqualTo(Severity.OK);
    }

    @Test
    void ignoresTheSizeOfAFailedDisk() {
        node(1, 1, "");
        node(1, 1, "");
        node(1, 70, "root");
        NodeView gone = nodes.removeLast();
        nodes.add(new NodeView(gone.node(), NodeView.Health.UNHEALTHY, true, DiskState.FAILED, "gone", gone.space()));
        assertThat(look()).singleElement().extracting(Finding::severity).isEqualTo(Severity.OK);
    }

    @Test
    void countsSharedDiskOnce() {
        node(1, 1, "shared");
        node(1, 1, "shared");
        node(1, 1, "shared");
        node(1, 4, "");
        assertThat(look()).hasSize(3).allMatch(finding -> finding.toString().contains("--weight 0.083'"));
    }

    @Test
    void ignoresTheFormerNodesInsideAListedDisk() {
        for (int disk : new int[] {1, 1, 1, 1, 2, 3, 4, 5, 6}) {
            node(1, 1, "disk" + disk);
        }
        nodes.replaceAll(view -> view.node().id().value() <= 3
                ? view
                : new NodeView(
                        view.node(),
                        view.health(),
                        true,
                        view.disk(),
                        "",
                        new DiskSpace(
                                1,
                                TERABYTE,
                                0,
                                0,
                                view.space().volume(),
                                "/" + view.space().volume(),
                                List.of())));

        assertThat(look()).extracting(Finding::severity).containsExactly(Severity.OK);
    }

    @Test
    void suggestsNoWeightIfEveryNodeStoresEverything() {
        copies = 3;
        node(1, 1, "");
        node(4, 4, "");
        node(4, 4, "");
        assertThat(look())
                .singleElement()
                .extracting(Finding::wayOut)
                .asString()
                .contains("Add a node");
    }

    @Test
    void ignoresNodesWithUnknownDiskSize() {
        node(1, -1, "");
        assertThat(look()).isEmpty();
    }
}
