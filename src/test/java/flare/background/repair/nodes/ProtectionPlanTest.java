package flare.background.repair.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import flare.metadata.ClusterSettings;
import flare.metadata.ClusterState;
import flare.metadata.Command;
import flare.model.NodeId;
import flare.model.NodeState;
import flare.model.layout.ActiveDisks;
import flare.model.layout.Coding;
import flare.model.layout.CodingChoice;
import flare.model.layout.CodingPolicy;
import flare.model.layout.FailureDomain;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class ProtectionPlanTest {
    private static final ProtectionGoal DISKS = new ProtectionGoal(3, CodingChoice.AUTO, false, false);
    private static final ProtectionGoal MACHINES = new ProtectionGoal(3, CodingChoice.AUTO, true, false);
    private static final Coding WIDE = new Coding(8, 2);

    private final List<ActiveDisks.Node> nodes = new ArrayList<>();

    @Test
    void turnsOnTheSchemeOfANewStore() {
        add("", 6, 1000);

        assertThat(plan(DISKS, 1, CodingPolicy.OFF, Map.of()).nextChange())
                .contains(setCoding(auto(4, 2, FailureDomain.DISK)));
        assertThat(plan(DISKS, 3, CodingPolicy.OFF, Map.of()).nextChange()).isEmpty();
        assertThat(plan(DISKS, 5, CodingPolicy.OFF, Map.of()).nextChange()).isEmpty();
    }

    @Test
    void twoDisksGetTwoCopies() {
        add("", 2, 1000);

        assertThat(plan(DISKS, 1, CodingPolicy.OFF, Map.of()).nextChange()).contains(setCopies(2));
        assertThat(plan(DISKS, 2, CodingPolicy.OFF, Map.of()).describeShortfall())
                .isEmpty();
    }

    @Test
    void addsOnlyTheCopiesThatFit() {
        add("", 1, 1000);
        add("", 3, 50);

        assertThat(plan(DISKS, 1, CodingPolicy.OFF, Map.of()).nextChange()).contains(setCopies(2));
        ProtectionPlan raised = plan(DISKS, 2, CodingPolicy.OFF, Map.of());
        assertThat(raised.nextChange()).isEmpty();
        assertThat(raised.describeShortfall()).get().asString().contains("cannot hold 3 copies");
    }

    @Test
    void spreadsOverThreeMachinesAndRecodesStripesThatAreTooWideForThem() {
        List.of("a", "b", "c").forEach(zone -> add(zone, 6, 1000));
        CodingPolicy before = new CodingPolicy(Optional.of(WIDE), true, FailureDomain.DISK);
        CodingPolicy after = auto(4, 2, FailureDomain.ZONE);

        assertThat(plan(MACHINES, 3, before, Map.of(WIDE, 9L)).nextChange()).contains(setCoding(after));
        assertThat(plan(DISKS, 3, before, Map.of(WIDE, 9L)).nextChange()).isEmpty();
        assertThat(needsRecode(3, after, WIDE)).isTrue();
        assertThat(needsRecode(3, after, new Coding(2, 1))).isTrue();
        assertThat(needsRecode(3, after, new Coding(3, 2))).isFalse();
    }

    @Test
    void recodesStripesThatDoNotSurviveTheLossOfAPartitionedDevice() {
        for (int node = 1; node <= 6; node++) {
            String volume = "boot/" + node + "/device-" + node % 2;
            nodes.add(new ActiveDisks.Node(new NodeId(node), "", NodeState.ACTIVE, true, volume, 1000, 1000, 0));
        }

        assertThat(needsRecode(3, auto(2, 2, FailureDomain.DISK), new Coding(4, 2)))
                .isTrue();
        assertThat(needsRecode(3, auto(4, 2, FailureDomain.DISK), new Coding(4, 2)))
                .isFalse();
    }

    @Test
    void neverRecodesToLessRedundancy() {
        List.of("a", "b", "c").forEach(zone -> add(zone, 6, 1000));

        assertThat(needsRecode(3, auto(4, 2, FailureDomain.ZONE), new Coding(12, 3)))
                .isFalse();
        assertThat(needsRecode(4, auto(4, 2, FailureDomain.ZONE), WIDE)).isFalse();
    }

    @Test
    void keepsAFixedSchemeThatTheMachinesCannotSpread() {
        List.of("a", "b", "c").forEach(zone -> add(zone, 6, 1000));
        ProtectionPlan plan =
                plan(MACHINES, 3, new CodingPolicy(Optional.of(WIDE), false, FailureDomain.DISK), Map.of());

        assertThat(plan.nextChange()).isEmpty();
        assertThat(plan.describeShortfall()).get().asString().contains("one of them may fail");
    }

    private boolean needsRecode(int copies, CodingPolicy policy, Coding stored) {
        return plan(MACHINES, copies, policy, Map.of(stored, 9L))
                .needsRecode(nodes.stream().map(ActiveDisks.Node::zone).toList());
    }

    private ProtectionPlan plan(ProtectionGoal goal, int copies, CodingPolicy policy, Map<Coding, Long> coded) {
        return new ProtectionPlan(
                goal, new ClusterSettings(copies, 1 << 20, "round-robin", policy), nodes, 100, coded, Long.MAX_VALUE);
    }

    private void add(String zone, int count, long bytes) {
        for (int disk = 0; disk < count; disk++) {
            NodeId id = new NodeId(nodes.size() + 1);
            nodes.add(new ActiveDisks.Node(id, zone, NodeState.ACTIVE, true, "volume-" + id, bytes, bytes, 0));
        }
    }

    private static CodingPolicy auto(int data, int parity, FailureDomain domain) {
        return new CodingPolicy(Optional.of(new Coding(data, parity)), true, domain);
    }

    private static Command<ClusterState> setCoding(CodingPolicy policy) {
        return new Command.SetCoding(policy, OptionalLong.empty());
    }

    private static Command<ClusterState> setCopies(int copies) {
        return new Command.SetClusterSettings(Optional.of(copies), Optional.empty());
    }
}
