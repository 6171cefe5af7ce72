package flare.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.admin.json.NodeStatus;
import flare.admin.json.Status;
import flare.admin.json.StripeStatus;
import flare.admin.json.Survives;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class LayoutPlanTest {
    private final List<NodeStatus> nodes = new ArrayList<>();
    private int survivedMachines;

    @Test
    void oneSmallDiskLimitsTheSpaceForCopies() {
        addMachines(3, 1, 1000);
        add("node4", "node4/0", "/disk0", 10);

        assertThatThrownBy(() -> LayoutPlan.toRetire(status(3, "off", null, "disk", Map.of()), "node1"))
                .hasMessageContaining("can hold only");
    }

    @Test
    void threeMachinesAreProtectedOnlyIfOneMayFail() {
        addMachines(3, 2, 1000);
        assertThat(LayoutPlan.isProtected(status(3, "auto", "4+2", "zone", Map.of())))
                .isFalse();

        survivedMachines = 1;
        assertThat(LayoutPlan.isProtected(status(3, "auto", "4+2", "zone", Map.of())))
                .isTrue();
    }

    @Test
    void retiringNarrowsOnlyAnAutomaticScheme() {
        addMachines(4, 2, 1000);

        assertThat(LayoutPlan.toRetire(status(3, "auto", "6+2", "zone", Map.of("6+2", 600L)), "node1"))
                .isEqualTo(new LayoutPlan(nodes.subList(0, 2), List.of("coding=auto"), true));
        assertThatThrownBy(() -> LayoutPlan.toRetire(status(3, "6+2", "6+2", "zone", Map.of()), "node1"))
                .hasMessageContaining("cannot hold the stripes of coding 6+2");
    }

    @Test
    void refusesToLoseAParityShard() {
        addMachines(4, 1, 1000);

        assertThatThrownBy(() -> LayoutPlan.toRetire(status(3, "auto", "2+2", "zone", Map.of()), "node1"))
                .hasMessageContaining("cannot hold the stripes of coding 2+2");
    }

    @Test
    void countsTheSpaceThatANarrowerSchemeAdds() {
        addMachines(4, 2, 40);

        assertThat(LayoutPlan.toRetire(status(3, "auto", "4+2", "zone", Map.of("4+2", 533L)), "node1")
                        .leaving())
                .hasSize(2);
        assertThatThrownBy(() -> LayoutPlan.toRetire(status(3, "auto", "6+2", "zone", Map.of("6+2", 600L)), "node1"))
                .hasMessageContaining("needs 900 bytes, but the other machines can hold only 840 bytes");
    }

    @Test
    void aShortNameMustIdentifyOneMachine() {
        List<String> machines = List.of("node1.a", "node10.a", "node2.a", "node2.b", "10.0.0.1");

        assertThat(MachineCommand.resolve("Node1", machines)).isEqualTo("node1.a");
        for (String name : List.of("node2", "node", "10", "")) {
            assertThatThrownBy(() -> MachineCommand.resolve(name, machines))
                    .hasMessageContaining("does not name one machine");
        }
    }

    private void addMachines(int machines, int disks, long freeBytes) {
        for (int machine = 1; machine <= machines; machine++) {
            for (int disk = 0; disk < disks; disk++) {
                add("node" + machine, "node" + machine + "/" + disk, "/disk" + disk, freeBytes);
            }
        }
    }

    private NodeStatus add(String host, String volume, @Nullable String directory, long freeBytes) {
        NodeStatus node = new NodeStatus(
                nodes.size() + 1,
                "",
                "http://" + host + ":9000",
                host,
                1,
                "active",
                true,
                true,
                null,
                null,
                null,
                1,
                100,
                freeBytes,
                100 + freeBytes,
                0,
                0,
                volume,
                directory,
                null,
                null);
        nodes.add(node);
        return node;
    }

    private Status status(int copies, String coding, @Nullable String scheme, String domain, Map<String, Long> stored) {
        Status.Cluster cluster = new Status.Cluster("", 0, 11, copies, 1, "", coding, scheme, domain, null);
        return new Status(
                "",
                cluster,
                null,
                nodes,
                null,
                null,
                null,
                null,
                new Survives(2, survivedMachines, 2, 1, 2, 2, 2, false, ""),
                new StripeStatus(stored, 0, 0),
                null,
                null,
                null,
                List.of(),
                List.of(),
                null,
                null,
                List.of(),
                List.of(),
                List.of());
    }
}
