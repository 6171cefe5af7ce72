package flare.background.repair.check;

import static org.assertj.core.api.Assertions.assertThat;

import flare.background.repair.MemoryStripes;
import flare.background.repair.World;
import flare.background.repair.heal.HealWorker;
import flare.background.worker.Alarm;
import flare.config.Settings;
import flare.metadata.Command;
import flare.model.ChunkId;
import flare.model.NodeId;
import flare.model.NodeState;
import flare.model.layout.ChunkRecord;
import flare.model.layout.Coding;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Runs the scrub, the restart check, the orphan sweep and fsck on 4+2 stripes on exactly six nodes (invariant E6). */
class ShardChecksTest {

    private final List<String> calls = new ArrayList<>();
    private final World world = new World(6, 3, calls::add);
    private final MemoryStripes stripes = new MemoryStripes(world);
    private final HealWorker heal = world.heal(world.metadata, world.placement());

    private void put(String key, int dataShards) {
        stripes.put(key, new Coding(4, 2), dataShards, 1, 2, 3, 4, 5, 6);
        world.metadata.renew();
    }

    private ChunkRecord shard(int index) {
        return world.records().get(index);
    }

    private void remove(int... shards) {
        for (int index : shards) {
            world.node(shard(index).nodes().get(0).value())
                    .copies
                    .remove(shard(index).id());
        }
    }

    /** Runs one pass at a rate that allows less than one stripe per step. */
    private ScrubWorker scrub() {
        ScrubWorker scrub = new ScrubWorker(
                world.blockingMetadata,
                world.badCopyHandler(),
                new ScrubPace(Settings.load("flare.scrub.floor = 64KiB").scrub(), World.SETTINGS),
                new ScrubMetrics(new SimpleMeterRegistry()),
                new ScrubWorker.Clocks(() -> 0, () -> 1_700_000_000_000L),
                world.metadata.term());
        World.untilIdle(scrub);
        return scrub;
    }

    private void repair() {
        for (int round = 0; round < 3; round++) {
            World.untilIdle(heal);
            world.metadata.renew();
            world.metadata.renew();
            World.untilIdle(world.reclaim(world.metadata));
            world.nowNanos += Duration.ofMinutes(1).toNanos();
        }
    }

    private void sweep() {
        OrphanSweep sweep = world.sweep(world.metadata);
        sweep.passNow();
        World.untilIdle(sweep);
    }

    private static DiskReport run(DiskFsck check) {
        for (int step = 0; check.step(); step++) {
            assertThat(step).isLessThan(100);
        }
        return check.report();
    }

    /** Returns the set that receives the chunks whose objects fsck looks up. */
    private Set<ChunkId> searchedChunks() {
        Set<ChunkId> searched = new HashSet<>();
        world.referents = (chunks, limit) -> {
            searched.addAll(chunks);
            return CompletableFuture.completedStage(List.of());
        };
        return searched;
    }

    @Test
    void rebuildsCorruptAndVanishedShardsOnTheirOwnNodes() {
        put("key", 12);
        List<ChunkRecord> before = world.records();
        stripes.corrupt(shard(1));
        remove(11);
        assertThat(scrub().stats().alarm()).isEmpty();
        assertThat(calls).hasSize(18).containsOnly("verify");
        assertThat(shard(1).nodes()).isEmpty();
        repair();
        stripes.assertHealthy();
        assertThat(world.records()).isEqualTo(before);
    }

    @Test
    void rebuildsAsManyBadShardsAsThereIsParity() {
        put("key", 4);
        stripes.corrupt(shard(0));
        stripes.corrupt(shard(3));
        scrub();
        repair();
        stripes.assertHealthy();
    }

    @Test
    void keepsEverythingInAStripeWithTooFewGoodShardsAndRaisesAnAlarm() {
        put("key", 8);
        List<ChunkRecord> before = world.records();
        IntStream.of(0, 2, 5, 7).forEach(index -> stripes.corrupt(shard(index)));
        assertThat(World.alarmOf(scrub(), Alarm.Kind.UNREADABLE_DATA)).contains("3 chunks have no good copy");
        repair();
        assertThat(world.records()).isEqualTo(before);
        assertThat(world.nodes).allMatch(node -> node.copies.size() == 2);
        assertThat(world.good(shard(7))).hasSize(1);
    }

    @Test
    void keepsABadShardWithoutAnAlarmWhileTooFewOthersCanBeVerified() {
        put("key", 4);
        stripes.corrupt(shard(0));
        world.node(2).up = false;
        world.node(3).up = false;
        assertThat(scrub().stats().alarm()).isEmpty();
        assertThat(shard(0).nodes()).hasSize(1);
    }

    @Test
    void refillsANodeThatRestartedWithoutItsShards() {
        put("key", 10);
        RestartCheck check = world.startCheck(4);
        World.untilIdle(check);
        world.node(2).copies.clear();
        world.node(2).process = new UUID(9, 9);
        world.nowNanos += Duration.ofMinutes(1).toNanos();
        World.untilIdle(check);
        assertThat(world.referencedOn(2)).isEmpty();
        repair();
        stripes.assertHealthy();
    }

    @Test
    void deletesAnUnlocatedShardOnlyIfTheRecordedOneIsGood() {
        put("key", 2);
        stripes.store(shard(1), 5);
        stripes.store(shard(2), 6);
        remove(2);
        sweep();
        repair();
        assertThat(world.node(5).copies).isEmpty();
        assertThat(shard(2).nodes()).containsExactly(new NodeId(6));
    }

    @Test
    void adoptsASecondShardOnANodeOnlyIfTheStripeNeedsIt() {
        put("key", 4);
        stripes.store(shard(0), 6);
        remove(0);
        sweep();
        assertThat(shard(0).nodes()).containsExactly(new NodeId(1));
        assertThat(world.freed(6)).isEmpty();

        remove(1, 2);
        sweep();
        assertThat(shard(0).nodes()).contains(new NodeId(6));
    }

    @Test
    void fsckLooksUpTheObjectsOfUnrecoverableStripesOnly() {
        put("key", 12);
        Set<ChunkId> searched = searchedChunks();
        remove(0, 1, 7, 10);
        world.blockingMetadata.submit(new Command.SetNodeState(new NodeId(1), NodeState.LOST));
        world.node(1).up = false;
        DiskReport report = run(world.diskCheck(4));
        assertThat(report.lost()).isEqualTo(1);
        assertThat(report.first())
                .contains("stripe " + shard(6).id() + ": lost, only 3 of its 6 shards are left, but 4 are needed");
        assertThat(searched).containsExactlyInAnyOrder(shard(6).id(), shard(7).id());
    }

    @Test
    void fsckReportsMissingShardsButNotThoseOfDeletedObjects() {
        put("deleted", 4);
        world.delete("deleted");
        world.blockingMetadata.submit(new Command.FreeBlob(shard(0).id().blob(), 100, world.metadata.term()));
        stripes.put("key", new Coding(4, 2), 4, 1, 0, 3, 4, 5, 6);
        DiskReport report = run(world.diskCheck(4));
        assertThat(report.lost()).isZero();
        assertThat(report.missing()).isEqualTo(1);
        assertThat(report.first())
                .containsExactly("chunk " + shard(7).id() + ": the shard is missing and is queued for healing");
    }

    @Test
    void fsckRepairsVanishedShardsAndFindsStripesWhoseOtherShardsAreCorrupt() {
        put("key", 8);
        Set<ChunkId> searched = searchedChunks();
        remove(0, 11);
        stripes.corrupt(shard(6));
        stripes.corrupt(shard(7));
        DiskReport report = run(world.repairingCheck(4));
        assertThat(report.repaired()).isEqualTo(1);
        assertThat(report.lost()).isEqualTo(1);
        assertThat(searched).contains(shard(6).id(), shard(7).id()).doesNotContain(shard(0).id());
        repair();
        assertThat(world.good(shard(0))).hasSize(1);
    }
}
