package flare.background.repair.heal;

import static org.assertj.core.api.Assertions.assertThat;

import flare.background.repair.World;
import flare.config.PlacementSettings.Strategy;
import flare.metadata.Command;
import flare.metadata.Query;
import flare.model.NodeId;
import flare.model.NodeState;
import flare.model.layout.ChunkRecord;
import flare.placement.Candidate;
import flare.placement.Candidates;
import flare.placement.FakePlacement;
import flare.placement.Placement;
import flare.placement.PlacementActor;
import flare.placement.SlowNodeTracker;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.testkit.typed.javadsl.BehaviorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class EvacuationTest {

    private final World world = new World(4, 2);
    private final HealWorker heal = world.heal(world.metadata, world.placement());

    @ParameterizedTest
    @EnumSource(names = {"LOST", "DRAINING"})
    void keepsBothCopiesInSeparateZones(NodeState leaves) {
        for (int node = 1; node <= 4; node++) {
            String zone = node <= 2 ? "a" : "b";
            world.blockingMetadata.submit(new Command.PlaceNode(new NodeId(node), Optional.of(zone), Optional.empty()));
        }
        world.put("key", 100, 2, 1, 3);
        world.blockingMetadata.submit(new Command.SetNodeState(new NodeId(1), leaves));

        World.untilIdle(world.heal(world.metadata, overZones()));

        assertThat(world.records())
                .hasSize(100)
                .allSatisfy(chunk -> assertThat(chunk.nodes()).containsExactlyInAnyOrder(new NodeId(2), new NodeId(3)));
    }

    /** Lowering the copies setting can fill the queue with days of trimming. */
    @Test
    void aLongQueueDoesNotHoldUpALostNodesChunks() {
        world.put("lost", 8, 2, 1, 2);
        world.put("queue", 400, 2, 1, 3, 4);
        lose(2);
        steps(12);
        assertThat(world.referencedOn(2)).isEmpty();
        assertThat(world.blockingMetadata.read(new Query.GetCounts()).repairs()).isGreaterThan(300);
    }

    @Test
    void underReplicatedWritesDoNotHoldUpADrain() {
        world.put("drained", 40, 2, 1, 2);
        drain(2);
        for (int i = 0; i < 60; i++) {
            world.put("new" + i, World.SETTINGS.batch(), 2, 3);
            steps(1);
        }
        assertThat(world.referencedOn(2)).isEmpty();
        assertThat(world.blockingMetadata.read(new Query.GetCounts()).repairs())
                .isBetween(1L, 40L * World.SETTINGS.batch());
    }

    @Test
    void createsNoNewCopyIfHealingWillRemoveTheExcessAnyway() {
        world.put("key", 100, 2, 1, 2, 3);
        drain(2);
        steps(80);
        assertThat(world.records())
                .allSatisfy(chunk -> assertThat(chunk.nodes()).containsExactly(new NodeId(1), new NodeId(3)));
        assertThat(world.node(4).copies).isEmpty();
    }

    @Test
    void aNewlyLostNodeHasPriorityOverADrainingNode() {
        world.put("lost", 4, 2, 1, 4);
        world.put("drained", 400, 2, 1, 3);
        drain(3);
        steps(12);
        lose(4);
        steps(12);
        assertThat(world.referencedOn(4)).isEmpty();
        assertThat(world.referencedOn(3)).hasSizeGreaterThan(300);
    }

    @Test
    void resumesImmediatelyWhenASourceReturns() {
        world.put("key", 8, 2, 1, 2);
        lose(2);
        world.node(1).up = false;
        World.untilIdle(heal);
        assertThat(world.referencedOn(2)).hasSize(8);
        assertThat(heal.stats().note()).contains("no node with a copy of chunk");
        world.node(1).up = true;
        World.untilIdle(heal);
        assertThat(world.referencedOn(2)).isEmpty();
    }

    @Test
    void ignoresChunksThatAreBeingDeleted() {
        world.put("gone", 3, 2, 3, 4);
        world.put("key", 8, 2, 1, 2);
        world.delete("gone");
        world.metadata.renew();
        world.node(3).up = false;
        World.untilIdle(world.reclaim(world.metadata));
        assertThat(world.records()).extracting(ChunkRecord::nodes).contains(List.of());
        drain(2);
        steps(1);
        assertThat(heal.stats().note()).isEmpty();
    }

    private void lose(int node) {
        world.node(node).up = false;
        world.blockingMetadata.submit(new Command.SetNodeState(new NodeId(node), NodeState.LOST));
    }

    private void drain(int node) {
        world.blockingMetadata.submit(new Command.SetNodeState(new NodeId(node), NodeState.DRAINING));
    }

    /** Runs steps, advancing the clock by the time that each step's bytes take at the rate limit. */
    private void steps(int count) {
        for (int i = 0; i < count; i++) {
            heal.step();
            world.nowNanos += Duration.ofMillis(250).toNanos();
        }
    }

    /** Returns the placement actor's decisions, computed in the calling thread. */
    private Placement overZones() {
        BehaviorTestKit<PlacementActor.Command> actor = BehaviorTestKit.create(PlacementActor.create(
                Strategy.ROUND_ROBIN, new SlowNodeTracker("writes", () -> world.nowNanos, NodeId::toString)));
        List<Candidate> candidates = world.blockingMetadata.read(new Query.ListNodes()).stream()
                .map(Query.NodeUsage::node)
                .map(node -> Candidates.of(node.id(), node.zone(), 1, node.state() == NodeState.ACTIVE))
                .toList();
        actor.run(new PlacementActor.CandidatesChanged(candidates));
        return (FakePlacement) (chunk, copies, barred) -> {
            TestInbox<PlacementActor.Placed> inbox = TestInbox.create();
            actor.run(new PlacementActor.Place(chunk, copies, barred, inbox.getRef()));
            return CompletableFuture.completedStage(inbox.receiveMessage().nodes());
        };
    }
}
