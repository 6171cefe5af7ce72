package flare.background.repair.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import flare.background.repair.World;
import flare.data.DataNode.DiskState;
import flare.data.health.DiskSpace;
import flare.data.health.NodeView;
import flare.metadata.ClusterSettings;
import flare.metadata.Command;
import flare.metadata.Query;
import flare.model.NodeId;
import flare.model.NodeInfo;
import flare.model.NodeState;
import flare.model.layout.Coding;
import flare.model.layout.CodingPolicy;
import flare.model.layout.FailureDomain;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AutoCodingWorkerTest {

    private final World world = new World(0, 1);
    private final Map<NodeId, NodeView> views = new HashMap<>();
    private final AutoCodingWorker worker = new AutoCodingWorker(
            world.blockingMetadata,
            node -> Optional.ofNullable(views.get(node)),
            World.SETTINGS,
            () -> world.nowNanos,
            world.metadata.term());

    @Test
    void widensTheSchemeAsDisksAreAdded() {
        setAuto(FailureDomain.DISK);
        List<String> schemes = new ArrayList<>();
        for (int disks = 1; disks <= 11; disks++) {
            add("", 8);
            schemes.add(step());
        }
        assertThat(schemes)
                .containsExactly("none", "none", "2+1", "2+2", "3+2", "4+2", "5+2", "6+2", "7+2", "8+2", "8+2");
        assertThat(settings().wantedCopies()).isEqualTo(3);
        assertThat(settings().coding().auto()).isTrue();
        assertThat(worker.stats().done()).isEqualTo(8);
    }

    @Test
    void followsTheSizesOfTheDisks() {
        setAuto(FailureDomain.DISK);
        add("", 4, 4, 8, 8, 8, 8, 16, 16);
        assertThat(step()).isEqualTo("3+2");
    }

    @Test
    void keepsTheZoneLimit() {
        setAuto(FailureDomain.ZONE);
        add("a", 8, 8, 8, 8);
        assertThat(step()).isEqualTo("none");
        assertThat(worker.stats().note()).contains("too few data nodes or zones");
        add("b", 8, 8, 8, 8);
        add("c", 8, 8, 8, 8);
        assertThat(step()).isEqualTo("4+2");
        assertThat(settings().coding().domain()).isEqualTo(FailureDomain.ZONE);
    }

    @Test
    void neverNarrowsTheScheme() {
        setAuto(FailureDomain.DISK);
        add("", 4, 4, 4, 4, 4, 4);
        assertThat(step()).isEqualTo("4+2");
        world.blockingMetadata.submit(new Command.SetNodeState(new NodeId(1), NodeState.DRAINING));
        assertThat(step()).isEqualTo("4+2");
        world.blockingMetadata.submit(new Command.SetNodeState(new NodeId(1), NodeState.REMOVED));
        assertThat(step()).as("although only five disks remain").isEqualTo("4+2");

        add("", 100, 100, 100, 100);
        assertThat(step()).as("although 2+2 would now give more space").isEqualTo("4+2");
    }

    @Test
    void doesNotCountAFailedDiskAndItsReplacementAsTwo() {
        setAuto(FailureDomain.DISK);
        add("", 8, 8, 8, 8, 8, 8);
        assertThat(step()).isEqualTo("4+2");
        NodeId failed = new NodeId(1);
        views.computeIfPresent(
                failed,
                (id, view) ->
                        new NodeView(view.node(), NodeView.Health.UNHEALTHY, false, view.disk(), "down", view.space()));
        add("", 8);
        assertThat(step()).isEqualTo("4+2");
        assertThat(worker.stats().note()).contains("waiting until node 1 is healthy");

        world.blockingMetadata.submit(new Command.MarkLost(failed, OptionalLong.empty()));
        assertThat(step()).isEqualTo("4+2");
        add("", 8);
        assertThat(step()).isEqualTo("5+2");
    }

    @Test
    void choosesTheFirstSchemeAtOnceAndWidensItAfterTheLastChange() {
        setAuto(FailureDomain.DISK);
        add("", 8, 8, 8, 8, 8, 8);
        assertThat(stepAfter(0)).isEqualTo("4+2");
        add("", 8);
        assertThat(stepAfter(600)).isEqualTo("4+2");
        add("", 8);
        assertThat(stepAfter(59)).isEqualTo("4+2");
        assertThat(stepAfter(59)).isEqualTo("4+2");
        assertThat(worker.stats().note()).contains("widens to 6+2 in 1 min");
        assertThat(stepAfter(1)).isEqualTo("6+2");
    }

    @Test
    void doesNotWidenWhileWorkingDisksAreReplaced() {
        setAuto(FailureDomain.DISK);
        add("", 8, 8, 8, 8, 8, 8);
        assertThat(step()).isEqualTo("4+2");
        add("", 8, 8);
        assertThat(stepAfter(0)).isEqualTo("4+2");
        for (int id = 1; id <= 2; id++) {
            assertThat(stepAfter(30)).isEqualTo("4+2");
            world.blockingMetadata.submit(new Command.SetNodeState(new NodeId(id), NodeState.DRAINING));
            assertThat(step()).isEqualTo("4+2");
            world.blockingMetadata.submit(new Command.SetNodeState(new NodeId(id), NodeState.REMOVED));
        }
        assertThat(step()).isEqualTo("4+2");
    }

    @Test
    void waitsUntilTheAdditionalCopiesFit() {
        World stored = new World(3, 1);
        stored.put("key", 3, 1, 1);
        stored.blockingMetadata.submit(new Command.SetCoding(
                new CodingPolicy(Optional.empty(), true, FailureDomain.DISK), OptionalLong.empty()));
        AutoCodingWorker auto = new AutoCodingWorker(
                stored.blockingMetadata,
                node -> Optional.ofNullable(views.get(node)),
                World.SETTINGS,
                () -> 0,
                stored.metadata.term());
        for (long free : new long[] {0, 1L << 30}) {
            for (Query.NodeUsage usage : stored.blockingMetadata.read(new Query.ListNodes())) {
                DiskSpace space = new DiskSpace(free, 1L << 30, 0, 0, "");
                views.put(
                        usage.node().id(),
                        new NodeView(usage.node(), NodeView.Health.HEALTHY, true, DiskState.OK, "", space));
            }
            auto.step();
            assertThat(auto.stats().done()).isEqualTo(free == 0 ? 0 : 1);
            assertThat(auto.stats().note().contains("do not fit")).isEqualTo(free == 0);
        }
    }

    @ParameterizedTest
    @CsvSource({"a a a a a a, 4+2", "a a a b b b, 2+2", "a a b b c c, 4+2", "a a a b c d, 2+2", "a a b,       none"})
    void choosesASchemeThatSurvivesTheLossOfAPartitionedDevice(String devices, String scheme) {
        setAuto(FailureDomain.DISK);
        addPartitions(devices);

        assertThat(step()).isEqualTo(scheme);
    }

    @ParameterizedTest
    @CsvSource({"a a a b b b, 2+2", "a a a a a b, none", "a b c d e, 4+2"})
    void narrowsASchemeOnlyIfASharedDeviceDefeatsIt(String devices, String scheme) {
        addPartitions(devices);
        add("", 8);
        world.blockingMetadata.submit(new Command.SetCoding(
                new CodingPolicy(Optional.of(new Coding(4, 2)), true, FailureDomain.DISK), OptionalLong.empty()));
        world.blockingMetadata.submit(new Command.SetNodeState(new NodeId(views.size()), NodeState.LOST));

        assertThat(step()).isEqualTo(scheme);
    }

    @Test
    void changesNothingUnlessThePolicyIsAuto() {
        add("", 8, 8, 8, 8, 8, 8);
        assertThat(step()).isEqualTo("none");
        set(new CodingPolicy(Optional.of(new Coding(2, 1)), false, FailureDomain.DISK));
        assertThat(step()).isEqualTo("2+1");
    }

    /** Runs the worker until the delay for widening has passed, and returns the scheme. */
    private String step() {
        stepAfter(0);
        return stepAfter(60);
    }

    private String stepAfter(int minutes) {
        world.nowNanos += Duration.ofMinutes(minutes).toNanos();
        worker.step();
        return settings().coding().scheme().map(Coding::toString).orElse("none");
    }

    private ClusterSettings settings() {
        return world.blockingMetadata.read(new Query.GetCluster()).orElseThrow().settings();
    }

    private void setAuto(FailureDomain domain) {
        set(new CodingPolicy(Optional.empty(), true, domain));
    }

    private void set(CodingPolicy policy) {
        world.blockingMetadata.submit(new Command.SetCoding(policy, OptionalLong.empty()));
    }

    private void addPartitions(String devices) {
        for (String device : devices.split(" ", -1)) {
            add("", "boot/" + views.size() + "/" + device, 8);
        }
    }

    private void add(String zone, long... terabytes) {
        for (long size : terabytes) {
            add(zone, "volume-" + views.size(), size);
        }
    }

    private void add(String zone, String volume, long terabytes) {
        UUID uuid = new UUID(1, views.size());
        URI url = URI.create("http://127.0.0.1:" + (20_000 + views.size()));
        NodeId id = world.blockingMetadata.submit(new Command.AddNode(uuid, url, zone, 1));
        NodeInfo node = new NodeInfo(id, uuid, url, zone, 1, 0, NodeState.ACTIVE);
        DiskSpace space = new DiskSpace(0, terabytes * 1_000_000_000_000L, 0, 0, volume);
        views.put(id, new NodeView(node, NodeView.Health.HEALTHY, true, DiskState.OK, "", space));
    }
}
