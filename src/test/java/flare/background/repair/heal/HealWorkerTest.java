package flare.background.repair.heal;

import static org.assertj.core.api.Assertions.assertThat;

import flare.background.repair.MemoryNode;
import flare.background.repair.World;
import flare.background.worker.Alarm;
import flare.background.worker.Worker;
import flare.metadata.Command;
import flare.metadata.Query;
import flare.metadata.WorkerCursor;
import flare.model.ByteSize;
import flare.model.ChunkId;
import flare.model.NodeId;
import flare.model.NodeState;
import flare.model.layout.ChunkRecord;
import flare.placement.ExcludedNodes;
import flare.placement.FakePlacement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class HealWorkerTest {

    private final World world = new World(4, 3);
    private final HealWorker heal = world.heal(world.metadata, world.placement());

    @Test
    void bringsAChunkToItsWantedCopies() {
        world.put("key", 7, 3, 1);
        World.untilIdle(heal);
        assertThat(world.records()).hasSize(7).allSatisfy(record -> {
            assertThat(record.nodes()).containsExactlyInAnyOrder(new NodeId(1), new NodeId(2), new NodeId(3));
            record.nodes()
                    .forEach(node -> assertThat(world.node(node.value()).copies).containsKey(record.id()));
        });
        assertThat(heal.stats().done()).isEqualTo(14);
        assertThat(heal.stats().left()).isZero();
    }

    @Test
    void sleepsOnlyWhenNoChunkWaitsForRepair() {
        world.put("key", 1, 3, 1);
        world.node(1).up = false;
        World.untilIdle(heal);
        assertThat(heal.step())
                .isInstanceOfSatisfying(
                        Worker.Step.Idle.class,
                        idle -> assertThat(idle.maxSleep()).isEqualTo(idle.pause()));

        world.node(1).up = true;
        world.nowNanos += Duration.ofMinutes(1).toNanos();
        World.untilIdle(heal);
        assertThat(heal.step())
                .isInstanceOfSatisfying(
                        Worker.Step.Idle.class,
                        idle -> assertThat(idle.maxSleep()).isGreaterThan(idle.pause()));
    }

    @Test
    void countsRemainingWorkBeyondTheCurrentPage() {
        world.put("key", 2 * World.SETTINGS.batch(), 2, 1);
        heal.step();
        assertThat(heal.stats().left()).isEqualTo(World.SETTINGS.batch());
    }

    @Test
    void spreadsThePullsOfAStepOverTime() {
        List<Long> pulls = new ArrayList<>();
        World slow = new World(3, 2, call -> {
            if (call.equals("pull")) {
                pulls.add(System.nanoTime());
            }
        });
        slow.put("key", 3, 2, 1);
        // At one chunk per 50 ms, one step moves all three, and their pulls start 25 ms apart.
        HealWorker paced = slow.heal(new ByteSize(20L * World.CHUNK_BYTES));
        // The first pull may start late, so it cannot serve as the reference.
        long start = System.nanoTime();
        paced.step();
        assertThat(pulls).hasSize(3);
        assertThat(pulls.get(2) - start).isGreaterThan(45_000_000L);
    }

    @Test
    void aPulledCopysGenerationIsItsPendingIndex() {
        world.put("key", 1, 2, 1);
        World.untilIdle(heal);
        ChunkRecord record = world.records().get(0);
        assertThat(world.node(2).copies.values())
                .singleElement()
                .satisfies(copy -> assertThat(copy.generation()).isPositive());
        assertThat(world.node(1).copies.get(record.id())).isEqualTo(copyOfAnUpload(record.id()));
    }

    private static MemoryNode.Copy copyOfAnUpload(ChunkId chunk) {
        return new MemoryNode.Copy(0, World.CHUNK_BYTES, World.crc(chunk));
    }

    @Test
    void usesAnotherSourceIfOneIsBadAndThenDropsTheBadCopy() {
        world.put("key", 1, 3, 1, 2);
        ChunkId chunk = world.records().get(0).id();
        world.node(1).copies.put(chunk, new MemoryNode.Copy(0, World.CHUNK_BYTES, 0));
        World.untilIdle(heal);
        assertThat(world.records().get(0).nodes())
                .containsExactlyInAnyOrder(new NodeId(2), new NodeId(3), new NodeId(4));
        assertThat(world.freed(1)).hasSize(1);
    }

    @Test
    void keepsAllLocationsWhenNoSourceIsGood() {
        world.put("key", 1, 3, 1, 2);
        ChunkId chunk = world.records().get(0).id();
        world.node(1).copies.remove(chunk);
        world.node(2).copies.put(chunk, new MemoryNode.Copy(0, World.CHUNK_BYTES, 0));
        World.untilIdle(heal);
        assertThat(world.records().get(0).nodes()).containsExactly(new NodeId(1), new NodeId(2));
        assertThat(world.blockingMetadata.read(new Query.ListPending(1))).isEmpty();
        assertThat(heal.stats().note()).contains("supplied a good copy of chunk " + chunk);
        assertThat(heal.stats().left()).isEqualTo(1);
    }

    @Test
    void anUnhealableChunkDoesNotBlockOthers() {
        for (int i = 0; i < 12; i++) {
            world.put("hopeless-" + i, 1, 3, 4);
        }
        world.node(4).up = false;
        world.put("hopeful", 2, 3, 1);
        World.untilIdle(heal);
        assertThat(world.records().stream().filter(record -> record.nodes().size() == 3))
                .hasSize(2);
    }

    private void wantTwoCopies() {
        world.blockingMetadata.submit(new Command.SetClusterSettings(Optional.of(2), Optional.empty()));
    }

    /** The chunk's row reflects the new setting only after the policy worker's scan. */
    @Test
    void removesNoCopiesAfterTheCopiesSettingIsRaisedAgain() {
        world.put("key", 1, 2, 1, 2, 3);
        World.untilIdle(heal);
        assertThat(world.records().get(0).nodes()).hasSize(3);
    }

    @Test
    void removesExcessCopies() {
        wantTwoCopies();
        world.put("key", 3, 2, 1, 2, 3);
        World.untilIdle(heal);
        assertThat(world.records())
                .as("always the copy on the fullest node, and the newest copy on a tie")
                .extracting(ChunkRecord::nodes)
                .containsExactly(
                        List.of(new NodeId(1), new NodeId(2)),
                        List.of(new NodeId(1), new NodeId(3)),
                        List.of(new NodeId(2), new NodeId(3)));
        assertThat(world.blockingMetadata.read(new Query.GetCounts()).repairs()).isZero();
    }

    @Test
    void removesTheBadCopyWhenThereAreTooMany() {
        wantTwoCopies();
        world.put("key", 1, 2, 1, 2, 3);
        ChunkId chunk = world.records().get(0).id();
        world.node(1).copies.put(chunk, new MemoryNode.Copy(0, World.CHUNK_BYTES, 0));
        World.untilIdle(heal);
        assertThat(world.records().get(0).nodes()).containsExactly(new NodeId(2), new NodeId(3));
    }

    @Test
    void keepsAllCopiesIfFewerThanWantedAreKnownToBeGood() {
        wantTwoCopies();
        world.put("key", 1, 2, 1, 2, 3);
        ChunkId chunk = world.records().get(0).id();
        world.node(1).copies.put(chunk, new MemoryNode.Copy(0, World.CHUNK_BYTES, 0));
        world.node(2).up = false;
        World.untilIdle(heal);
        assertThat(world.records().get(0).nodes()).hasSize(3);
        assertThat(heal.stats().note()).contains("too few of its copies are verified to be good");
        world.node(2).up = true;
        world.nowNanos += World.SETTINGS.interval().toNanos() * 5;
        World.untilIdle(heal);
        assertThat(world.records().get(0).nodes()).containsExactly(new NodeId(2), new NodeId(3));
    }

    @Test
    void removesTheCopyOnALeavingNodeFirst() {
        wantTwoCopies();
        world.put("key", 1, 2, 1, 2, 3);
        world.blockingMetadata.submit(new Command.SetNodeState(new NodeId(1), NodeState.DRAINING));
        World.untilIdle(heal);
        assertThat(world.records().get(0).nodes()).containsExactly(new NodeId(2), new NodeId(3));
        assertThat(world.node(4).copies).isEmpty();
    }

    @Test
    void replacesALostNodesCopies() {
        world.put("key", 5, 2, 1, 2);
        world.node(2).up = false;
        world.blockingMetadata.submit(new Command.SetNodeState(new NodeId(2), NodeState.LOST));
        World.untilIdle(heal);
        assertThat(world.records())
                .allSatisfy(
                        record -> assertThat(record.nodes()).containsExactlyInAnyOrder(new NodeId(1), new NodeId(3)));
    }

    @Test
    void startsWithChunksThatHaveOneCopyOutsideLostNodes() {
        world.put("two", World.SETTINGS.batch(), 3, 1, 3, 2);
        world.put("one", 1, 2, 3, 2);
        world.node(2).up = false;
        world.blockingMetadata.submit(new Command.SetNodeState(new NodeId(2), NodeState.LOST));
        int last = World.SETTINGS.batch();
        while (world.records().get(last).nodes().contains(new NodeId(2))) {
            heal.step();
        }
        assertThat(world.records().get(0).nodes()).contains(new NodeId(2));
    }

    @Test
    void makesTheNewCopyBeforeItDropsTheLostOne() {
        world.put("key", 5, 2, 1, 2);
        world.node(2).up = false;
        world.blockingMetadata.submit(new Command.SetNodeState(new NodeId(2), NodeState.LOST));
        for (int i = 0; i < 10; i++) {
            heal.step();
            assertThat(world.records())
                    .allSatisfy(record -> assertThat(record.nodes()).hasSizeGreaterThanOrEqualTo(2));
        }
    }

    /** The node may return after the other copies are lost, and a dropped copy would then be deleted. */
    @Test
    void keepsALostCopyIfNoNodeCanAcceptAReplacement() {
        world.put("key", 1, 4, 1, 2, 3, 4);
        world.node(2).up = false;
        world.blockingMetadata.submit(new Command.SetNodeState(new NodeId(2), NodeState.LOST));
        World.untilIdle(heal);
        assertThat(world.records().get(0).nodes()).hasSize(4);
        assertThat(world.freed(2)).isEmpty();
        assertThat(heal.stats().note()).startsWith("cannot move some copies off LOST or DRAINING nodes: ");
    }

    @Test
    void keepsALostNodesLocationIfItIsTheLast() {
        world.put("key", 1, 2, 2);
        world.node(2).up = false;
        world.blockingMetadata.submit(new Command.SetNodeState(new NodeId(2), NodeState.LOST));
        World.untilIdle(heal);
        assertThat(world.records().get(0).nodes()).containsExactly(new NodeId(2));
    }

    @Test
    void reportsAChunkWithCopiesOnlyOnLostNodes() {
        world.put("key", 1, 1, 2);
        world.put("other", 5, 2, 1, 2);
        world.node(2).up = false;
        world.blockingMetadata.submit(new Command.SetNodeState(new NodeId(2), NodeState.LOST));
        World.untilIdle(heal);
        ChunkId chunk = world.records().get(0).id();
        assertThat(heal.stats().left()).isEqualTo(1);
        assertThat(heal.stats().note())
                .isEqualTo("cannot move some copies off LOST or DRAINING nodes: chunk " + chunk
                        + " has copies only on LOST nodes [2]");
        assertThat(World.alarmOf(heal, Alarm.Kind.UNREADABLE_DATA)).startsWith("some data cannot be rebuilt");
    }

    @ParameterizedTest
    @EnumSource(names = {"LOST", "DRAINING"})
    void countsCopiesOnLeavingNodesAsRemainingWork(NodeState leaves) {
        world.put("key", 100, 2, 1, 2);
        world.blockingMetadata.submit(new Command.SetNodeState(new NodeId(2), leaves));
        heal.step();
        assertThat(heal.stats().left()).isEqualTo(100);
        World.untilIdle(heal);
        assertThat(heal.stats().left()).isZero();
    }

    @Test
    void remainingWorkIsNeverNegative() {
        world.put("key", World.SETTINGS.batch() - 1, 3, 1);
        heal.step();
        heal.step();
        assertThat(heal.stats().left()).isZero();
    }

    /** If the location were dropped, the sweep would delete the only good copy when the node returns. */
    @Test
    void keepsALostNodesLocationWhileNoOtherCopyIsKnownToBeGood() {
        world.put("key", 1, 2, 1, 2);
        ChunkId chunk = world.records().get(0).id();
        world.node(1).copies.put(chunk, new MemoryNode.Copy(0, World.CHUNK_BYTES, 0));
        world.node(2).up = false;
        world.blockingMetadata.submit(new Command.SetNodeState(new NodeId(2), NodeState.LOST));
        World.untilIdle(heal);
        assertThat(world.records().get(0).nodes()).containsExactly(new NodeId(1), new NodeId(2));
    }

    @Test
    void stopsAndAlarmsWhenMoreThanAThirdIsLost() {
        world.put("key", 1, 3, 1);
        world.put("theirs", 1, 2, 3, 4);
        world.blockingMetadata.submit(new Command.SetNodeState(new NodeId(3), NodeState.LOST));
        world.blockingMetadata.submit(new Command.SetNodeState(new NodeId(4), NodeState.LOST));
        World.untilIdle(heal);
        assertThat(World.alarmOf(heal, Alarm.Kind.OTHER)).contains("2 of 4 nodes are LOST");
        assertThat(world.records().get(0).nodes()).hasSize(1);
    }

    @Test
    void replacedDisksDoNotStopRepair() {
        world.put("key", 1, 2, 1, 3);
        world.put("other", 1, 2, 2, 4);
        Set<NodeId> replaced = Set.of(new NodeId(3), new NodeId(4));
        world.blockingMetadata.submit(new Command.SaveCursor(
                WorkerCursor.REPLACED_DISKS, WorkerCursor.ofNodes(replaced), world.metadata.term()));
        replaced.forEach(node -> world.blockingMetadata.submit(new Command.SetNodeState(node, NodeState.LOST)));
        World.untilIdle(heal);
        assertThat(heal.stats().alarm()).isEmpty();
        assertThat(world.records())
                .allSatisfy(chunk -> assertThat(chunk.nodes()).containsExactlyInAnyOrder(new NodeId(1), new NodeId(2)));
    }

    @Test
    void aLostNodeWithoutCopiesDoesNotStopRepair() {
        world.put("key", 1, 2, 1);
        world.blockingMetadata.submit(new Command.SetNodeState(new NodeId(3), NodeState.LOST));
        world.blockingMetadata.submit(new Command.SetNodeState(new NodeId(4), NodeState.LOST));
        World.untilIdle(heal);
        assertThat(heal.stats().alarm()).isEmpty();
        assertThat(world.records().get(0).nodes()).hasSize(2);
    }

    @Test
    void emptiesADrainingNodeAndNeverHasFewerCopiesThanBefore() {
        world.put("key", 5, 2, 1, 2);
        world.blockingMetadata.submit(new Command.SetNodeState(new NodeId(1), NodeState.DRAINING));
        world.node(4).up = false;
        HealWorker draining = world.heal(world.metadata, (FakePlacement)
                (chunk, copies, barred) -> world.placement().place(chunk, copies, with(barred, new NodeId(1))));
        for (int i = 0; i < 20; i++) {
            draining.step();
            assertThat(world.records())
                    .allSatisfy(record -> assertThat(record.nodes()).hasSize(2));
        }
        assertThat(world.referencedOn(1)).isEmpty();
        assertThat(world.referencedOn(3)).hasSize(5);
    }

    @Test
    void backsOffForFourTimesTheDurationOfAScanWithoutProgress() {
        world.put("key", 5, 2, 1, 2);
        world.blockingMetadata.submit(new Command.SetNodeState(new NodeId(1), NodeState.DRAINING));
        List<ChunkId> asked = new ArrayList<>();
        HealWorker blocked = world.heal(world.metadata, (FakePlacement) (chunk, copies, barred) -> {
            asked.add(chunk);
            world.nowNanos += Duration.ofMinutes(1).toNanos();
            return CompletableFuture.completedStage(List.of());
        });
        World.untilIdle(blocked);
        assertThat(asked).hasSize(5);
        assertThat(blocked.stats().note())
                .startsWith("cannot move some copies off LOST or DRAINING nodes: no node can accept a copy of");
        world.nowNanos += Duration.ofMinutes(19).toNanos();
        World.untilIdle(blocked);
        assertThat(asked).hasSize(5);
        world.nowNanos += Duration.ofMinutes(1).toNanos();
        World.untilIdle(blocked);
        assertThat(asked).hasSize(10);
    }

    private static ExcludedNodes with(ExcludedNodes barred, NodeId one) {
        Set<NodeId> avoided = new HashSet<>(barred.avoided());
        avoided.add(one);
        return new ExcludedNodes(barred.holders(), avoided);
    }
}
