package flare.background.repair.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import flare.background.repair.World;
import flare.data.DataNode;
import flare.data.DataNode.DiskState;
import flare.data.DataNode.NodeHealth;
import flare.data.health.DiskSpace;
import flare.data.health.NodeView;
import flare.metadata.Command;
import flare.metadata.Query;
import flare.metadata.StoreFlag;
import flare.model.NodeId;
import flare.model.NodeInfo;
import flare.model.layout.CodingPolicy;
import flare.model.layout.FailureDomain;
import java.net.URI;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** Tests the weights that discovered and manually added nodes get. */
class DefaultWeightTest {

    private final World world = new World(0, 1);
    private final Map<URI, NodeHealth> disks = new LinkedHashMap<>();
    private final Set<URI> down = new HashSet<>();
    private final NodeSync sync = new NodeSync(
            world.blockingMetadata,
            () -> List.copyOf(disks.keySet()),
            url -> url,
            this::identify,
            reasons -> {},
            Duration.ofSeconds(2));
    private final NodeAdmission admission = new NodeAdmission(world.metadata, this::identify, this::views);

    @Test
    void isOneWithoutErasureCoding() {
        discover(4, 16);
        admit(8, Optional.empty());
        assertThat(weights()).containsExactly(1.0, 1.0, 1.0);
    }

    @Test
    void isTheSizeInTerabytesInANewClusterThatWillUseCoding() {
        world.blockingMetadata.submit(StoreFlag.INITIAL_CODING.set());
        discover(4.0008, 4.0003, 0.5);
        discover(16);
        assertThat(weights()).containsExactly(4.0, 4.0, 0.5, 16.0);
    }

    @Test
    void keepsTheScaleOfTheExistingNodesAndIgnoresAnOutlier() {
        discover(8, 8, 8);
        world.blockingMetadata.submit(new Command.PlaceNode(new NodeId(1), Optional.empty(), Optional.of(0.01)));
        enableCoding();
        discover(16);
        admit(4, Optional.empty());
        admit(4, Optional.of(7.0));
        assertThat(weights()).containsExactly(0.01, 1.0, 1.0, 2.0, 0.5, 7.0);
    }

    @Test
    void dividesAFileSystemAmongItsNodes() {
        enableCoding();
        attach(8, "shared");
        attach(8, "shared");
        discover(8);
        assertThat(weights()).containsExactly(4.0, 4.0, 8.0);
    }

    @Test
    void isTheMedianWeightIfThereAreNoSizesToCompare() {
        enableCoding();
        discover(2, 3, 9);
        discover(0);
        down.addAll(disks.keySet());
        discover(16);
        assertThat(weights()).containsExactly(2.0, 3.0, 9.0, 3.0, 3.0);
    }

    @Test
    void replacementDoesNotShareTheVolumeIdOfTheDeadDisk() {
        enableCoding();
        URI dead = attach(8, "boot/1");
        discover(8);
        down.add(dead);
        admission
                .admit(attach(8, "boot/1"), "", Optional.empty())
                .toCompletableFuture()
                .join();
        assertThat(weights()).containsExactly(8.0, 8.0, 8.0);
    }

    private void enableCoding() {
        CodingPolicy auto = new CodingPolicy(Optional.empty(), true, FailureDomain.DISK);
        world.blockingMetadata.submit(new Command.SetCoding(auto, OptionalLong.empty()));
    }

    private void discover(double... terabytes) {
        for (double size : terabytes) {
            attach(size, "");
        }
        sync.step();
    }

    private void admit(double terabytes, Optional<Double> weight) {
        admission.admit(attach(terabytes, ""), "", weight).toCompletableFuture().join();
    }

    private URI attach(double terabytes, String volume) {
        URI url = URI.create("http://127.0.0.1:" + (20_000 + disks.size()));
        UUID uuid = new UUID(1, disks.size());
        long bytes = (long) (terabytes * 1e12);
        disks.put(
                url,
                new NodeHealth(
                        uuid,
                        Optional.empty(),
                        1,
                        uuid,
                        bytes,
                        bytes,
                        DiskState.OK,
                        0,
                        0,
                        0,
                        0,
                        volume,
                        true,
                        DataNode.Slot.NONE));
        return url;
    }

    private CompletionStage<NodeHealth> identify(URI url) {
        return down.contains(url)
                ? CompletableFuture.failedStage(new IllegalStateException("The node is down"))
                : CompletableFuture.completedStage(Objects.requireNonNull(disks.get(url)));
    }

    private List<NodeView> views() {
        return nodes().stream()
                .map(node -> {
                    NodeHealth disk = Objects.requireNonNull(disks.get(node.url()));
                    DiskSpace space = new DiskSpace(0, disk.totalBytes(), 0, 0, disk.volume());
                    boolean up = !down.contains(node.url());
                    return new NodeView(
                            node,
                            up ? NodeView.Health.HEALTHY : NodeView.Health.UNHEALTHY,
                            up,
                            DiskState.OK,
                            "",
                            space);
                })
                .toList();
    }

    private List<Double> weights() {
        return nodes().stream().map(NodeInfo::weight).toList();
    }

    private List<NodeInfo> nodes() {
        return world.blockingMetadata.read(new Query.ListNodes()).stream()
                .map(Query.NodeUsage::node)
                .toList();
    }
}
