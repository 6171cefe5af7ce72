package flare.background.repair.nodes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.background.repair.World;
import flare.data.DataNode.DiskState;
import flare.data.health.DiskSpace;
import flare.data.health.NodeView;
import flare.metadata.Command;
import flare.metadata.Query;
import flare.metadata.WorkerCursor;
import flare.model.NodeId;
import flare.model.NodeInfo;
import flare.model.NodeState;
import java.net.URI;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DiskReplacementsTest {

    private final World world = new World(3, 3);
    private final Map<NodeId, NodeView> views = new HashMap<>();
    private boolean namedPeers = true;

    @Test
    void marksAnyNumberOfReplacedNodesLostAndRemovesOnlyEmptyOnes() {
        world.put("key", 1, 2, 1, 2);
        List.of(1, 2, 3).forEach(this::replace);

        step();
        assertThat(List.of(state(1), state(2), state(3))).containsOnly(NodeState.LOST);
        step();
        assertThat(List.of(state(1), state(2), state(3)))
                .containsExactly(NodeState.LOST, NodeState.LOST, NodeState.REMOVED);
    }

    @Test
    void keepsAReplacedNodeUntilItsDroppedCopiesAreRebuilt() {
        world.put("key", 1, 2, 1, 3);
        world.blockingMetadata.submit(
                new Command.DropCopy(world.records().get(0).id(), new NodeId(3), OptionalLong.empty()));
        world.metadata.renew();
        world.metadata.renew();
        World.untilIdle(world.reclaim(world.metadata));
        replace(3);

        step();
        step();
        assertThat(state(3)).isEqualTo(NodeState.LOST);

        world.blockingMetadata.submit(new Command.AdoptCopies(
                new NodeId(2), List.of(world.records().get(0).id()), world.metadata.term()));
        step();
        assertThat(state(3)).isEqualTo(NodeState.REMOVED);
    }

    @Test
    void reactivatesADiskThatIsPutBackButNotOneThatAnOperatorMarkedLost() {
        world.put("key", 1, 3, 1, 2);
        replace(1);
        step();
        world.blockingMetadata.submit(new Command.SetNodeState(new NodeId(2), NodeState.LOST));

        show(1, true, List.of());
        show(2, true, List.of());
        step();

        assertThat(List.of(state(1), state(2))).containsExactly(NodeState.ACTIVE, NodeState.LOST);
    }

    @ParameterizedTest
    @CsvSource({"true, LOST", "false, ACTIVE"})
    void aNodeThatWasLostBeforeItsReplacementReturnsOnlyIfItHadTimedOut(boolean byOperator, NodeState expected) {
        world.put("key", 1, 3, 1, 2);
        world.blockingMetadata.submit(new Command.MarkLost(
                new NodeId(1), byOperator ? OptionalLong.empty() : OptionalLong.of(world.metadata.term())));
        replace(1);
        step();
        step();

        show(1, true, List.of());
        step();
        step();

        assertThat(state(1)).isEqualTo(expected);
        assertThat(world.blockingMetadata
                        .read(new Query.GetWorker(WorkerCursor.REPLACED_LOST))
                        .cursor()
                        .nodes())
                .isEmpty();
    }

    @Test
    void aNodeThatAnOperatorMarkedLostIsStillRemovedAfterItsReplacement() {
        world.blockingMetadata.submit(new Command.SetNodeState(new NodeId(1), NodeState.LOST));
        replace(1);
        step();
        assertThat(state(1)).isEqualTo(NodeState.REMOVED);
    }

    @Test
    void aDrainingDiskThatIsPutBackKeepsDraining() {
        world.put("key", 1, 3, 1, 2);
        world.blockingMetadata.submit(new Command.SetNodeState(new NodeId(1), NodeState.DRAINING));
        replace(1);
        step();
        step();
        assertThat(state(1)).isEqualTo(NodeState.LOST);

        show(1, true, List.of());
        step();
        assertThat(state(1)).isEqualTo(NodeState.DRAINING);
    }

    @Test
    void leavesANodeThatRespondsOrHasMovedToAnotherMachine() {
        replace(1);
        show(1, true, List.of());
        replace(2);
        world.blockingMetadata.submit(new Command.UpdateNode(new NodeId(2), URI.create("http://elsewhere:9000"), 9));

        step();

        assertThat(List.of(state(1), state(2))).containsOnly(NodeState.ACTIVE);
    }

    @Test
    void theWorkerOfAnEarlierTermMarksNoNodeLost() {
        replace(1);
        long term = world.metadata.term();
        world.blockingMetadata.submit(
                new Command.SaveCursor(WorkerCursor.REPLACED_DISKS, WorkerCursor.ofNodes(Set.of(new NodeId(1))), term));
        world.metadata.elect();

        assertThatThrownBy(() -> step(term)).hasMessageContaining("term");
        assertThat(state(1)).isEqualTo(NodeState.ACTIVE);
        step();
        assertThat(state(1)).isEqualTo(NodeState.LOST);
    }

    @Test
    void theNewNodeInheritsTheZone() {
        world.blockingMetadata.submit(new Command.PlaceNode(new NodeId(1), Optional.of("shelf"), Optional.empty()));
        replace(1);
        step();
        assertThat(node(4).zone()).isEqualTo("shelf");
    }

    @Test
    void retiresTheNodesOfAReinstalledMachineOnlyIfNoOlderNodeRespondsThere() {
        URI first = URI.create("http://machine:9000");
        URI second = URI.create("http://machine:9001");
        world.blockingMetadata.submit(new Command.UpdateNode(new NodeId(1), first, 9));
        world.blockingMetadata.submit(new Command.UpdateNode(new NodeId(2), second, 9));
        world.blockingMetadata.submit(new Command.AddNode(UUID.randomUUID(), second, "", 1));
        show(1, true, List.of());
        show(2, false, List.of());
        show(4, true, List.of());
        step();
        assertThat(state(2)).isEqualTo(NodeState.ACTIVE);

        show(1, false, List.of());
        step();

        assertThat(List.of(state(1), state(2), state(4)))
                .containsExactly(NodeState.ACTIVE, NodeState.LOST, NodeState.ACTIVE);
    }

    @Test
    void leavesAnUnmountedFirstDiskWhoseAddressANewDiskHasTaken() {
        moveToOneMachine(1, 2);
        addAtAddressOf(1);
        show(2, true, List.of());

        step();

        assertThat(state(1)).isEqualTo(NodeState.ACTIVE);
    }

    @Test
    void retiresAllDisksOfAReinstalledMachineEvenIfOneIsRemovedFirst() {
        moveToOneMachine(1, 2);
        show(2, false, List.of());
        addAtAddressOf(1);
        step();
        step();
        assertThat(state(1)).isEqualTo(NodeState.REMOVED);

        addAtAddressOf(2);
        step();

        assertThat(state(2)).isEqualTo(NodeState.LOST);
    }

    @Test
    void doesNotAssumeAReinstallInAManuallyConfiguredCluster() {
        namedPeers = false;
        moveToOneMachine(1);
        addAtAddressOf(1);

        step();

        assertThat(state(1)).isEqualTo(NodeState.ACTIVE);
    }

    private void moveToOneMachine(int... ids) {
        for (int id : ids) {
            world.blockingMetadata.submit(
                    new Command.UpdateNode(new NodeId(id), URI.create("http://machine:900" + id), 9));
        }
    }

    /** Adds a node that has no record of the silent node at its address. */
    private void addAtAddressOf(int old) {
        NodeId added = world.blockingMetadata.submit(
                new Command.AddNode(UUID.randomUUID(), node(old).url(), "", 1));
        show(old, false, List.of());
        show(added.value(), true, List.of());
    }

    /** Runs one step with a new instance, as after a change of the leader. */
    private void step() {
        step(world.metadata.term());
    }

    private void step(long term) {
        new DiskReplacements(
                        world.blockingMetadata, id -> Optional.ofNullable(views.get(id)), id -> true, namedPeers, term)
                .step();
    }

    private void replace(int old) {
        NodeId added = world.blockingMetadata.submit(
                new Command.AddNode(UUID.randomUUID(), node(old).url(), "", 1));
        show(old, false, List.of());
        show(added.value(), true, List.of(node(old).uuid()));
    }

    private void show(int id, boolean responding, List<UUID> replaces) {
        NodeView.Health health = responding ? NodeView.Health.HEALTHY : NodeView.Health.UNHEALTHY;
        DiskSpace space = new DiskSpace(1, 1, 0, 0, "", "/disk", replaces);
        views.put(new NodeId(id), new NodeView(node(id), health, responding, DiskState.OK, "", space));
    }

    private NodeState state(int id) {
        return node(id).state();
    }

    private NodeInfo node(int id) {
        return world.blockingMetadata.read(new Query.ListNodes()).get(id - 1).node();
    }
}
