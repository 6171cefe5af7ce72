package flare.admin;

import static org.assertj.core.api.Assertions.assertThat;

import flare.admin.json.NodeStatus;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DiskLossRiskTest {

    /** A node is written as {@code state:disk}; an empty disk name means that the disk is not known. A path may follow. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            1 | active:a active:a active:a    | one copy on one disk
            1 | active:                       | one copy on one disk
            1 | active:a removed:b lost:c     | one copy on one disk
            1 | active:a draining:b           | one copy only
            1 | active: active:               | one copy only
            3 | active:a active:a active:a    | all 3 copies are on one disk
            2 | active:a active:b             | none
            2 | active: active:               | none
            1 | removed:a                     | none
            """)
    void warnsIfOneDiskFailureLosesData(int copies, String nodes, String expected) {
        List<NodeStatus> parsed =
                Arrays.stream(nodes.split(" ")).map(DiskLossRiskTest::node).toList();

        assertThat(DiskLossRisk.warning(copies, false, parsed, false).orElse("none:"))
                .startsWith(expected + ":");
    }

    @Test
    void warnsIfSomeListedDirectoriesShareADisk() {
        List<NodeStatus> nodes = List.of(node("active:a:/d1"), node("active:b:/d2"), node("active:a:/d3"));

        assertThat(DiskLossRisk.warning(3, true, nodes, false).orElseThrow())
                .startsWith("/d1 on a, /d3 on a are on one disk");
        assertThat(DiskLossRisk.warning(3, true, nodes.subList(0, 2), false)).isEmpty();
    }

    private static NodeStatus node(String text) {
        String[] parts = text.split(":", -1);
        return new NodeStatus(
                1,
                "u",
                "http://a",
                "",
                1,
                parts[0],
                true,
                true,
                null,
                null,
                null,
                0,
                0,
                10,
                100,
                0,
                0,
                parts[1],
                parts.length > 2 ? parts[2] : null,
                null,
                null);
    }
}
