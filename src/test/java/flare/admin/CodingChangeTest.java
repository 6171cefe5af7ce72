package flare.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.admin.json.NodeStatus;
import flare.metadata.ClusterSettings;
import flare.metadata.ClusterState;
import flare.metadata.FeatureLevel;
import flare.model.layout.Coding;
import flare.model.layout.CodingChoice;
import flare.model.layout.CodingPolicy;
import flare.model.layout.CopyIncrease;
import flare.model.layout.FailureDomain;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CodingChangeTest {

    private static final long DISK_BYTES = 1 << 20;
    private static final CodingPolicy ON_DISKS =
            new CodingPolicy(Optional.of(new Coding(4, 2)), false, FailureDomain.DISK);

    @Test
    void threeZonesBecomeTheFailureDomainWhenCodingIsTurnedOn() {
        assertThat(coding("auto").resolve(cluster(CodingPolicy.OFF), nodes("aabbcc"), 0))
                .isEqualTo(new CodingPolicy(Optional.of(new Coding(4, 2)), true, FailureDomain.ZONE));
        assertThat(coding("4+2").resolve(cluster(CodingPolicy.OFF), nodes("aaabbb"), 0))
                .isEqualTo(ON_DISKS);
    }

    @Test
    void failureDomainStaysWhenTheSchemeChanges() {
        assertThat(coding("3+2").resolve(cluster(ON_DISKS), nodes("aabbcc"), 0).domain())
                .isEqualTo(FailureDomain.DISK);
    }

    @Test
    void autoWaitsForEnoughNodes() {
        assertThat(coding("auto").resolve(cluster(CodingPolicy.OFF), nodes("aa"), 0))
                .isEqualTo(new CodingPolicy(Optional.empty(), true, FailureDomain.DISK));
    }

    @Test
    void autoDoesNotCountAFailedDiskAndItsReplacementAsTwo() {
        List<NodeStatus> nodes = new ArrayList<>(nodes("aaaaaa"));
        nodes.add(node(7, "a", "lost", false));
        assertThat(coding("auto").resolve(cluster(ON_DISKS), nodes, 0).scheme()).contains(new Coding(4, 2));

        nodes.set(6, node(7, "a", "active", false));
        assertThatThrownBy(() -> coding("auto").resolve(cluster(ON_DISKS), nodes, 0))
                .hasMessageContaining("node 7 is not healthy");
    }

    @Test
    void additionalCopiesMustFitOnDifferentNodes() {
        Coding scheme = new Coding(2, 2);
        CopyIncrease increase = CopyIncrease.of(1, scheme, 3 * DISK_BYTES, Map.of(new Coding(2, 1), 2 * DISK_BYTES))
                .orElseThrow();
        assertThat(increase.additionalBytes()).isEqualTo(2 * DISK_BYTES);
        CodingChange.requireSpaceForCopies(scheme, increase, nodes("aaa"));
        assertThatThrownBy(() -> CodingChange.requireSpaceForCopies(scheme, increase, nodes("aa")))
                .hasMessageContaining("cannot hold 3 copies on different nodes");
    }

    @Test
    void rejectsASchemeThatTheZonesCannotHold() {
        assertThatThrownBy(() -> coding("6+2").resolve(cluster(CodingPolicy.OFF), nodes("aaabbbccc"), 0))
                .hasMessageContaining("3 zones can hold only 6 of its 8 shards")
                .hasMessageContaining("failure-domain=disk");
    }

    @Test
    void rejectsZonesThatCannotHoldTheStoredData() {
        CodingChange zone = new CodingChange(Optional.empty(), Optional.of(FailureDomain.ZONE));
        assertThat(zone.resolve(cluster(ON_DISKS), nodes("aaaaaabbcc"), 4 * DISK_BYTES)
                        .domain())
                .isEqualTo(FailureDomain.ZONE);
        assertThatThrownBy(() -> zone.resolve(cluster(ON_DISKS), nodes("aaaaaabbcc"), 5 * DISK_BYTES))
                .hasMessageContaining("the zones can hold only 4.0 MiB, but 5.0 MiB are stored");
    }

    @Test
    void rejectsAFailureDomainThatTurningCodingOnWouldOverwrite() {
        CodingChange disk = new CodingChange(Optional.empty(), Optional.of(FailureDomain.DISK));
        assertThatThrownBy(() -> disk.resolve(cluster(CodingPolicy.OFF), nodes("abc"), 0))
                .hasMessageContaining("Set both together");
    }

    private static CodingChange coding(String text) {
        return new CodingChange(Optional.of(CodingChoice.parse(text)), Optional.empty());
    }

    private static ClusterState cluster(CodingPolicy policy) {
        return new ClusterState(
                new UUID(0, 1), FeatureLevel.ERASURE_CODING, 0, new ClusterSettings(3, 1 << 23, "round-robin", policy));
    }

    /** Returns one node with its own disk for each letter. The letter is the node's zone. */
    private static List<NodeStatus> nodes(String zones) {
        return IntStream.range(0, zones.length())
                .mapToObj(i -> node(i + 1, zones.substring(i, i + 1), "active", true))
                .toList();
    }

    private static NodeStatus node(int id, String zone, String state, boolean healthy) {
        return new NodeStatus(
                id,
                "u",
                "http://h",
                zone,
                1,
                state,
                healthy,
                healthy,
                null,
                null,
                null,
                0,
                0,
                DISK_BYTES,
                DISK_BYTES,
                0,
                0,
                "v" + id,
                null,
                null,
                null);
    }
}
