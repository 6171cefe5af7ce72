package flare.admin;

import static org.assertj.core.api.Assertions.assertThat;

import flare.admin.json.NodeStatus;
import flare.admin.json.SpaceTotals;
import flare.metadata.Query;
import flare.model.layout.Coding;
import flare.model.layout.CodingPolicy;
import flare.model.layout.FailureDomain;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SpaceSumsTest {

    private static NodeStatus node(int id, String state, boolean usable, long free, long total, String volume) {
        return new NodeStatus(
                id,
                "u",
                "http://h",
                "",
                1,
                state,
                usable,
                usable,
                usable ? null : "away",
                null,
                null,
                1,
                10,
                free,
                total,
                5,
                2,
                volume,
                null,
                null,
                null);
    }

    private static SpaceTotals of(int copies, NodeStatus... nodes) {
        return SpaceSums.of(
                new Query.Space(true, 1, 2, 3, 4, 5, 6, List.of()), List.of(nodes), copies, CodingPolicy.OFF, 0);
    }

    private static NodeStatus disk(int id, long room) {
        return node(id, "active", true, room + 5, room + 5, "v" + id);
    }

    @Test
    void smallNodeLimitsUsableCapacity() {
        assertThat(of(1, disk(1, 100), disk(2, 30)).room().freeBytes()).isEqualTo(130);
        assertThat(of(2, disk(1, 100), disk(2, 30)).room().freeBytes()).isEqualTo(30);
        assertThat(of(2, disk(1, 100), disk(2, 30), disk(3, 20)).room().freeBytes())
                .isEqualTo(50);
        assertThat(of(2, disk(1, 40), disk(2, 40), disk(3, 40)).room().freeBytes())
                .isEqualTo(60);
        assertThat(of(3, disk(1, 40), disk(2, 40)).room().freeBytes()).isZero();
        assertThat(of(1).room().totalBytes()).isZero();
    }

    @Test
    void capacityFollowsTheCodingScheme() {
        CodingPolicy policy = new CodingPolicy(Optional.of(new Coding(4, 2)), false, FailureDomain.DISK);
        Query.Space space = new Query.Space(true, 1, 2, 3, 4, 5, 6, List.of());
        List<NodeStatus> six =
                IntStream.rangeClosed(1, 6).mapToObj(id -> disk(id, 90)).toList();
        List<NodeStatus> shared = IntStream.rangeClosed(1, 6)
                .mapToObj(id -> node(id, "active", true, 95, 95, "v"))
                .toList();

        assertThat(SpaceSums.of(space, six, 3, policy, 0).room())
                .isEqualTo(new SpaceTotals.Capacity(3, 360, 360, "4+2"));
        assertThat(SpaceSums.of(space, shared, 3, policy, 0).room().freeBytes())
                .as("one disk")
                .isEqualTo(60);
        assertThat(SpaceSums.of(space, six.subList(0, 5), 3, policy, 0).room().freeBytes())
                .as("narrowed to 3+2")
                .isEqualTo(270);
        assertThat(SpaceSums.of(space, six.subList(0, 3), 3, policy, 0).room().freeBytes())
                .as("three copies")
                .isEqualTo(90);
    }

    /** Compares with a reference that puts each byte's copies on the disks with the most free space. */
    @Test
    void capacityMatchesOptimalPlacement() {
        for (long seed = 1; seed <= 200; seed++) {
            Random random = new Random(seed);
            int copies = 1 + random.nextInt(3);
            long[] room = random.longs(1 + random.nextInt(5), 0, 40).toArray();
            NodeStatus[] nodes = IntStream.range(0, room.length)
                    .mapToObj(i -> disk(i + 1, room[i]))
                    .toArray(NodeStatus[]::new);
            long placed = 0;
            long[] left = room.clone();
            while (true) {
                java.util.Arrays.sort(left);
                if (left.length < copies || left[left.length - copies] == 0) {
                    break;
                }
                for (int copy = 1; copy <= copies; copy++) {
                    left[left.length - copy]--;
                }
                placed++;
            }
            assertThat(of(copies, nodes).room().freeBytes()).as("seed %d", seed).isEqualTo(placed);
        }
    }

    @ParameterizedTest
    @CsvSource({"active, 0, 40", "lost, 0, 40", "active, 3, 0"})
    void reportsFreeSpaceDuringAnOutageIfWritesReachTheirQuorum(String state, int writeQuorum, long freeBytes) {
        CodingPolicy policy = new CodingPolicy(Optional.of(new Coding(2, 1)), false, FailureDomain.DISK);
        Query.Space space = new Query.Space(true, 1, 2, 3, 4, 5, 6, List.of());
        List<NodeStatus> nodes = List.of(disk(1, 40), disk(2, 40), node(3, state, false, 45, 45, "v3"));

        SpaceTotals.Capacity capacity =
                SpaceSums.of(space, nodes, 3, policy, writeQuorum).room();

        assertThat(capacity.freeBytes()).isEqualTo(freeBytes).isLessThanOrEqualTo(capacity.totalBytes());
    }

    @Test
    void countsSharedFileSystemOnce() {
        SpaceTotals shared = of(2, node(1, "active", true, 45, 100, "v"), node(2, "active", true, 45, 100, "v"));
        assertThat(shared.raw().totalBytes()).isEqualTo(100);
        assertThat(shared.raw().freeBytes()).isEqualTo(45);
        assertThat(shared.raw().trashBytes()).isEqualTo(4);
        assertThat(shared.room()).isEqualTo(new SpaceTotals.Capacity(2, 47, 20, null));
        SpaceTotals unknown = of(2, node(1, "active", true, 45, 100, ""), node(2, "active", true, 45, 100, ""));
        assertThat(unknown.room()).isEqualTo(new SpaceTotals.Capacity(2, 95, 40, null));
    }

    @Test
    void excludesUnusableNodesFromFreeSpaceAndLostNodesFromTotals() {
        SpaceTotals totals = of(
                1,
                disk(1, 40),
                node(2, "active", false, 45, 45, "v2"),
                node(3, "draining", false, 45, 45, "v3"),
                node(4, "lost", false, 45, 45, "v4"),
                node(5, "active", false, -1, -1, ""));
        assertThat(totals.raw()).isEqualTo(new SpaceTotals.Raw(135, 135, 15, 40, 0, 0, 8, 1));
        assertThat(totals.room()).isEqualTo(new SpaceTotals.Capacity(1, 80, 40, null));
        assertThat(totals.stored().bytes()).isEqualTo(6);
    }
}
