package flare.admin.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import flare.data.DataNode.DiskState;
import flare.data.health.DiskSpace;
import flare.data.health.NodeView;
import flare.metadata.Query.StripeCounts;
import flare.model.NodeId;
import flare.model.NodeInfo;
import flare.model.NodeState;
import flare.model.layout.Coding;
import flare.model.layout.CodingPolicy;
import flare.model.layout.FailureDomain;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CodingCheckTest {

    @Test
    void isSilentWithoutErasureCoding() {
        assertThat(CodingCheck.findings(CodingPolicy.OFF, StripeCounts.NONE, nodes("abc")))
                .isEmpty();
    }

    @Test
    void saysHowNewObjectsAreStored() {
        assertThat(newObjects(FailureDomain.ZONE, "aabbcc")).isEqualTo("4+2 on 6 usable nodes");
        assertThat(newObjects(FailureDomain.ZONE, "aaabbb")).endsWith("stored as 2+2");
        assertThat(newObjects(FailureDomain.DISK, "aaa")).endsWith("stored as copies");
        assertThat(newObjects(FailureDomain.DISK, "aaabbb")).contains("if a zone fails");
    }

    @Test
    void reportsMissingShardsAlsoAfterCodingIsTurnedOff() {
        assertThat(stored(0, Map.of(2, 9L)).severity()).isEqualTo(Severity.OK);
        assertThat(stored(2, Map.of(0, 1L, 2, 8L)).severity()).isEqualTo(Severity.WARN);
        assertThat(stored(3, Map.of(-1, 1L, 2, 8L)).severity()).isEqualTo(Severity.FAIL);
    }

    private static String newObjects(FailureDomain domain, String zones) {
        CodingPolicy policy = new CodingPolicy(Optional.of(new Coding(4, 2)), false, domain);
        return CodingCheck.findings(policy, StripeCounts.NONE, nodes(zones))
                .get(0)
                .value();
    }

    private static Finding stored(long missingShards, Map<Integer, Long> stripesByTolerance) {
        StripeCounts counts = new StripeCounts(Map.of(new Coding(4, 2), 100L), 50, missingShards, stripesByTolerance);
        return CodingCheck.findings(CodingPolicy.OFF, counts, List.of()).get(0);
    }

    /** Returns one usable node for each letter. The letter is the node's zone. */
    private static List<NodeView> nodes(String zones) {
        return IntStream.range(0, zones.length())
                .mapToObj(i -> new NodeView(
                        new NodeInfo(
                                new NodeId(i + 1),
                                new UUID(0, i),
                                URI.create("http://h:1"),
                                zones.substring(i, i + 1),
                                1,
                                1,
                                NodeState.ACTIVE),
                        NodeView.Health.HEALTHY,
                        true,
                        DiskState.OK,
                        "",
                        new DiskSpace(50, 100, 5, 0, "")))
                .toList();
    }
}
