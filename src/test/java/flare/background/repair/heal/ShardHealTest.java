package flare.background.repair.heal;

import static org.assertj.core.api.Assertions.assertThat;

import flare.background.repair.MemoryNode;
import flare.background.repair.MemoryStripes;
import flare.background.repair.World;
import flare.background.worker.Alarm;
import flare.background.worker.Worker;
import flare.metadata.Command;
import flare.metadata.Query;
import flare.model.BlobId;
import flare.model.NodeId;
import flare.model.NodeState;
import flare.model.layout.ChunkRecord;
import flare.model.layout.Coding;
import flare.model.layout.CodingPolicy;
import flare.model.layout.FailureDomain;
import flare.placement.Candidates;
import flare.placement.FakePlacement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** Heals and evacuates the shards of 4+2 stripes (invariants E3 and E5). */
@SuppressWarnings("NullAway.Init") // Each test calls start().
class ShardHealTest {

    private static final Coding CODING = new Coding(4, 2);

    private final List<String> calls = new ArrayList<>();
    private World world;
    private MemoryStripes stripes;
    private HealWorker heal;

    /** Starts a cluster whose nodes have the given zones, one letter each. */
    private void start(String zones) {
        world = new World(zones.length(), 3, calls::add);
        stripes = new MemoryStripes(world);
        heal = world.heal(
                world.metadata,
                FakePlacement.over(() -> world.blockingMetadata.read(new Query.ListNodes()).stream()
                        .map(Query.NodeUsage::node)
                        .filter(node -> node.state() == NodeState.ACTIVE)
                        .map(node -> Candidates.of(
                                node.id(),
                                "" + zones.charAt(node.id().value() - 1),
                                1,
                                world.node(node.id().value()).up))
                        .toList()));
    }

    /** Runs healing and reclaim for long enough that deferred shards are retried. */
    private void repair() {
        for (int round = 0; round < 12; round++) {
            World.untilIdle(heal);
            world.metadata.renew();
            world.metadata.renew();
            World.untilIdle(world.reclaim(world.metadata));
            world.nowNanos += Duration.ofMinutes(1).toNanos();
        }
    }

    private void setState(NodeState state, int... nodes) {
        for (int node : nodes) {
            world.node(node).up = state != NodeState.LOST;
            world.blockingMetadata.submit(new Command.SetNodeState(new NodeId(node), state));
        }
    }

    private ChunkRecord shard(int index) {
        return world.records().get(index);
    }

    @Test
    void reconstructsMissingShardsOnExactlyAsManyNodesAsTheStripeIsWide() {
        start("abcdef");
        stripes.put("data", CODING, 10, 1, 0, 3, 4, 5, 6);
        stripes.put("parity", CODING, 4, 1, 2, 3, 4, 5, 0);
        World.untilIdle(heal);
        stripes.assertHealthy();
        assertThat(calls).hasSize(4).containsOnly("reconstruct");
        assertThat(heal.stats().left()).isZero();
    }

    @Test
    void rebuildsTwoShardsOfAStripeOnDifferentNodes() {
        start("abcdefgh");
        stripes.put("key", CODING, 40, 1, 2, 3, 4, 5, 6);
        setState(NodeState.LOST, 2, 5);
        long before = world.metadata.status().appliedIndex();
        World.untilIdle(heal);
        stripes.assertHealthy();
        assertThat(stripes.all()).allMatch(stripe -> stripe.nodes().containsAll(List.of(new NodeId(7), new NodeId(8))));
        assertThat(calls).hasSize(20).containsOnly("reconstruct");
        // No plan was rejected: each shard took one command to plan it, one to commit it and one to drop the old copy.
        assertThat(world.metadata.status().appliedIndex() - before).isEqualTo(3 * 20);
    }

    @Test
    void rebuildsTheStripesWithoutASpareShardFirst() {
        start("abcdefghi");
        stripes.put("one lost", CODING, 4, 1, 3, 4, 5, 6, 7);
        BlobId urgent = stripes.put("two lost", CODING, 4, 1, 2, 3, 4, 5, 6);
        setState(NodeState.LOST, 1, 2);
        for (int step = 0; step < 10 && calls.isEmpty(); step++) {
            heal.step();
        }
        assertThat(world.referencedOn(1))
                .hasSize(1)
                .noneMatch(chunk -> chunk.blob().equals(urgent));
    }

    @Test
    void waitsForANodeOutsideTheStripeAndKeepsTheLostLocation() {
        start("abcdefg");
        stripes.put("key", CODING, 4, 1, 2, 3, 4, 5, 6);
        world.node(7).up = false;
        setState(NodeState.LOST, 2);
        List<ChunkRecord> before = world.records();
        repair();
        assertThat(world.records()).isEqualTo(before);
        assertThat(heal.stats().note()).contains("no node can accept a copy of shard " + shard(1).id());

        world.node(7).up = true;
        World.untilIdle(heal);
        assertThat(shard(1).nodes()).containsExactly(new NodeId(7));
    }

    @Test
    void keepsTheZoneLimitButExceedsItRatherThanWait() {
        start("aabbccab");
        world.blockingMetadata.submit(new Command.SetCoding(
                new CodingPolicy(Optional.empty(), false, FailureDomain.ZONE), OptionalLong.empty()));
        stripes.put("key", CODING, 40, 1, 2, 3, 4, 5, 6);
        setState(NodeState.LOST, 3);
        World.untilIdle(heal);
        assertThat(world.referencedOn(8)).hasSize(10);

        setState(NodeState.LOST, 5);
        repair();
        assertThat(world.referencedOn(7)).hasSize(10);
        stripes.assertHealthy();
    }

    /** Stores a stripe on zones of three, two and two nodes, and drops a corrupt shard from node 3 in zone b. */
    private void dropShardInFullZone() {
        String zones = "aabbcca";
        start(zones);
        for (int node = 1; node <= zones.length(); node++) {
            world.blockingMetadata.submit(new Command.PlaceNode(
                    new NodeId(node), Optional.of(zones.substring(node - 1, node)), Optional.empty()));
        }
        world.blockingMetadata.submit(new Command.SetCoding(
                new CodingPolicy(Optional.empty(), false, FailureDomain.ZONE), OptionalLong.empty()));
        stripes.put("key", CODING, 4, 1, 2, 3, 4, 5, 6);
        stripes.corrupt(shard(2));
        world.badCopyHandler().check(List.of(shard(2)), world.badCopyHandler().lostNodes());
        assertThat(shard(2).nodes()).isEmpty();
    }

    @Test
    void rebuildsADroppedShardOnItsNodeRatherThanExceedTheZoneLimit() {
        dropShardInFullZone();
        World.untilIdle(heal);
        assertThat(shard(2).nodes()).containsExactly(new NodeId(3));
        stripes.assertHealthy();
    }

    @Test
    void waitsForTheDeletionOfTheOldCopyRatherThanExceedTheZoneLimit() {
        dropShardInFullZone();
        world.metadata.renew();
        world.metadata.renew();
        repair();
        assertThat(shard(2).nodes()).containsExactly(new NodeId(3));
    }

    @Test
    void waitsOnlyOnceAndRebalancingThenRestoresTheZoneLimit() {
        dropShardInFullZone();
        world.metadata.renew();
        world.metadata.renew();
        RebalanceWorker rebalance = world.rebalance(world.metadata);
        World.untilIdle(rebalance);
        World.untilIdle(heal);
        assertThat(shard(2).nodes()).isEmpty();
        world.nowNanos += Duration.ofMinutes(1).toNanos();
        World.untilIdle(heal);
        assertThat(shard(2).nodes()).containsExactly(new NodeId(7));

        repair();
        World.untilIdle(rebalance);
        assertThat(world.referencedOn(3)).hasSize(1);
        assertThat(world.blockingMetadata
                        .await(new Rebalance(world.metadata).report())
                        .state())
                .isEqualTo(RebalanceReport.State.BALANCED);
    }

    /** Corrupts the shards in different ways, because two equal errors cancel out in a reconstruction. */
    private void corruptTwoShards() {
        stripes.corrupt(shard(2));
        world.node(4).copies.put(shard(3).id(), new MemoryNode.Copy(0, World.CHUNK_BYTES, shard(3).crc32c() ^ 1));
    }

    @Test
    void throttlesAndReportsAStripeWithTooManyCorruptShards() {
        start("abcdef");
        stripes.put("key", CODING, 4, 0, 2, 3, 4, 5, 6);
        corruptTwoShards();
        assertThat(heal.step()).isEqualTo(new Worker.Step.Busy(5L * World.CHUNK_BYTES));
        World.untilIdle(heal);
        assertThat(World.alarmOf(heal, Alarm.Kind.UNREADABLE_DATA))
                .startsWith("some data cannot be rebuilt")
                .contains(
                        "'flare fsck --disks'",
                        "too few good shards",
                        shard(0).id().toString());

        world.delete("key");
        World.untilIdle(heal);
        assertThat(heal.stats().alarm()).isEmpty();
    }

    @Test
    void lostShardGetsTheOnlyTargetBeforeAReadableShard() {
        start("abcdefg");
        stripes.put("key", CODING, 4, 1, 2, 3, 4, 5, 6);
        setState(NodeState.DRAINING, 1);
        setState(NodeState.LOST, 2);
        repair();
        assertThat(world.referencedOn(7)).containsExactly(shard(1).id());
        assertThat(world.referencedOn(1)).containsExactly(shard(0).id());
    }

    @Test
    void readableShardGetsTheOnlyTargetIfTheLostShardIsUnrecoverable() {
        start("abcdefg");
        stripes.put("key", CODING, 4, 1, 2, 3, 4, 5, 6);
        corruptTwoShards();
        setState(NodeState.DRAINING, 1);
        setState(NodeState.LOST, 2);
        repair();
        assertThat(world.referencedOn(7)).containsExactly(shard(0).id());
    }

    @Test
    void shardOnAnUnreachableDrainingNodeIsNotSpare() {
        start("abcdefghi");
        stripes.put("one lost", CODING, 4, 1, 3, 4, 5, 6, 7);
        BlobId urgent = stripes.put("two gone", CODING, 4, 1, 2, 3, 4, 5, 6);
        setState(NodeState.LOST, 1);
        setState(NodeState.DRAINING, 2);
        world.node(2).up = false;
        for (int step = 0; step < 10 && calls.isEmpty(); step++) {
            heal.step();
        }
        assertThat(world.referencedOn(1))
                .hasSize(1)
                .noneMatch(chunk -> chunk.blob().equals(urgent));
    }

    @Test
    void drainsByPullingAndReconstructsOnlyUnreadableShards() {
        start("abcdefg");
        stripes.put("key", CODING, 12, 1, 2, 3, 4, 5, 6);
        stripes.corrupt(shard(6));
        setState(NodeState.DRAINING, 1);
        repair();
        stripes.assertHealthy();
        assertThat(world.node(1).copies).isEmpty();
        assertThat(world.node(7).copies).hasSize(3);
        assertThat(world.node(7).reconstructed).isEqualTo(1);
    }

    @Test
    void avoidsACorruptSourceAndRebuildsItToo() {
        start("abcdef");
        stripes.put("key", CODING, 4, 0, 2, 3, 4, 5, 6);
        stripes.corrupt(shard(2));
        repair();
        stripes.assertHealthy();
    }

    @Test
    void triesOtherSourcesIfTheTargetCannotReachOne() {
        start("abcdef");
        stripes.put("key", CODING, 4, 0, 2, 3, 4, 5, 6);
        world.node(1).cutOff.add(2);
        for (int attempt = 0; attempt < 5; attempt++) {
            repair();
        }
        stripes.assertHealthy();
    }

    @Test
    void reportsANodeThatRefusesAndUsesAnotherTarget() {
        start("abcdefg");
        stripes.put("key", CODING, 4, 0, 2, 3, 4, 5, 6);
        world.node(1).refusesToReconstruct = true;
        world.node(7).up = false;
        World.untilIdle(heal);
        assertThat(heal.stats().note()).contains("node 1 refused to reconstruct shard");

        world.node(7).up = true;
        repair();
        assertThat(shard(0).nodes()).containsExactly(new NodeId(7));
    }

    @Test
    void leavesAnUnrecoverableStripeAloneButMovesItsGoodShardsAndHealsOtherStripes() {
        start("abcdefghij");
        stripes.put("lost", CODING, 4, 1, 2, 3, 4, 5, 6);
        stripes.put("other", CODING, 4, 1, 4, 5, 6, 7, 8);
        setState(NodeState.LOST, 1, 2, 3);
        setState(NodeState.DRAINING, 4);
        repair();
        for (int position = 0; position < 3; position++) {
            assertThat(world.referencedOn(position + 1))
                    .containsExactly(shard(position).id());
        }
        assertThat(world.node(4).copies).isEmpty();
        assertThat(World.alarmOf(heal, Alarm.Kind.UNREADABLE_DATA))
                .startsWith("some data cannot be rebuilt")
                .contains(
                        "'flare fsck --disks'", "too few shards", shard(0).id().toString());

        setState(NodeState.ACTIVE, 1);
        repair();
        stripes.assertHealthy();
        assertThat(heal.stats().alarm()).isEmpty();
    }

    @Test
    void dropsTheExcessCopyThatSharesANodeWithAnotherShard() {
        start("abcdef");
        stripes.put("key", CODING, 4, 1, 2, 3, 4, 5, 6);
        world.metadata.renew();
        stripes.store(shard(0), 2);
        world.blockingMetadata.submit(
                new Command.AdoptCopies(new NodeId(2), List.of(shard(0).id()), world.metadata.term()));
        assertThat(shard(0).nodes()).hasSize(2);
        repair();
        stripes.assertHealthy();
    }

    @Test
    void reportsASmallObjectThatHasNoCopyLeft() {
        start("abcdefghij");
        world.blockingMetadata.submit(new Command.SetCoding(
                new CodingPolicy(Optional.of(CODING), false, FailureDomain.DISK), OptionalLong.empty()));
        world.put("small", 1, 1, 1, 2, 3);
        setState(NodeState.LOST, 1, 2, 3);
        repair();
        assertThat(World.alarmOf(heal, Alarm.Kind.UNREADABLE_DATA))
                .startsWith("some data cannot be rebuilt")
                .contains("no copy left");

        setState(NodeState.ACTIVE, 1);
        repair();
        assertThat(heal.stats().alarm()).isEmpty();
    }
}
