package flare.background.repair.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.background.repair.MemoryNode;
import flare.background.repair.World;
import flare.background.repair.copies.ScrubPass;
import flare.background.worker.Alarm;
import flare.background.worker.Worker.Step;
import flare.config.ScrubSettings;
import flare.data.DataNode;
import flare.data.DataNodeException.Kind;
import flare.metadata.Command;
import flare.metadata.Command.WorkerAction;
import flare.metadata.Query;
import flare.model.ByteSize;
import flare.model.ChunkId;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.NodeId;
import flare.model.NodeState;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class ScrubWorkerTest {

    private static final long START = 1_750_000_000_000L;
    private static final Duration PERIOD = Duration.ofDays(7);
    private static final int CHUNK_BYTES = World.CHUNK_BYTES;
    /** A rate of two chunk copies per second. */
    private static final ScrubSettings SETTINGS = new ScrubSettings(true, PERIOD, new ByteSize(2L * CHUNK_BYTES), 2);

    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
    private final ScrubMetrics metrics = new ScrubMetrics(registry);
    private final List<String> calls = new ArrayList<>();
    private final World world = new World(4, 2, calls::add);

    private ScrubWorker scrub = worker(SETTINGS);

    private ScrubWorker worker(ScrubSettings settings) {
        return new ScrubWorker(
                world.blockingMetadata,
                world.badCopyHandler(),
                new ScrubPace(settings, World.SETTINGS),
                metrics,
                new ScrubWorker.Clocks(() -> world.nowNanos, () -> START + world.nowNanos / 1_000_000),
                world.metadata.term());
    }

    /** Runs the worker until it is idle, advancing the clock by each pause. */
    private void untilIdle() {
        for (int i = 0; i < 10_000; i++) {
            if (!go()) {
                return;
            }
        }
        throw new AssertionError("the worker never becomes idle: " + scrub.stats());
    }

    /** Runs one step and returns true if more work remains. */
    private boolean go() {
        if (scrub.step() instanceof Step.Paced paced) {
            world.nowNanos += paced.pause().toNanos();
            return true;
        }
        return false;
    }

    private void elect() {
        world.metadata.elect();
        scrub = worker(SETTINGS);
    }

    private ScrubState kept() {
        return ScrubState.of(world.blockingMetadata
                .read(new Query.GetWorker(ScrubWorker.NAME))
                .cursor());
    }

    private void order(WorkerAction order) {
        world.blockingMetadata.submit(new Command.ControlWorker(ScrubWorker.NAME, order));
    }

    private ChunkId chunk(int number) {
        return world.records().get(number).id();
    }

    private void corrupt(int node, ChunkId chunk) {
        world.node(node).copies.put(chunk, new MemoryNode.Copy(0, CHUNK_BYTES, 0));
    }

    private double counted(String name, String... tags) {
        return registry.get(name).tags(tags).counter().count();
    }

    @Test
    void checksEveryCopyOnceAndThenIdles() {
        world.put("key", 30, 2, 1, 2);
        world.put("other", 5, 2, 3, 4);
        untilIdle();
        assertThat(calls).hasSize(70).containsOnly("verify");
        ScrubPass last = kept().last();
        assertThat(last.copies()).isEqualTo(70);
        assertThat(last.bytes()).isEqualTo(70L * CHUNK_BYTES);
        assertThat(last.corrupt() + last.missing() + last.damaged() + last.unanswered())
                .isZero();
        assertThat(scrub.stats().alarm()).isEmpty();
        assertThat(scrub.stats().left()).isZero();
        assertThat(counted("flare.scrub.copies")).isEqualTo(70);
        assertThat(registry.get("flare.scrub.last.pass.end").gauge().value()).isEqualTo(last.endedMillis() / 1e3);
        untilIdle();
        assertThat(calls).hasSize(70);
        world.nowNanos += PERIOD.toNanos();
        untilIdle();
        assertThat(calls).hasSize(140);
    }

    @Test
    void dropsAnUnreadableCopyOnlyIfTheErrorLasts() {
        world.put("key", 3, 2, 1, 2);
        world.records().forEach(record -> world.node(1).readErrors.put(record.id(), Kind.UNREADABLE));
        world.node(2).readErrors.put(chunk(2), Kind.UNREADABLE);
        untilIdle();
        assertThat(world.records()).allMatch(record -> record.nodes().size() == 2);
        assertThat(scrub.stats().alarm()).isEmpty();

        world.node(1).readErrors.replaceAll((chunk, kind) -> Kind.CORRUPT);
        world.node(2).readErrors.replaceAll((chunk, kind) -> Kind.CORRUPT);
        world.node(1).readErrors.remove(chunk(0));
        world.nowNanos += DataNode.RECHECK_DELAY.toNanos();
        scrub.step();
        assertThat(world.records()).extracting(record -> record.nodes().size()).containsExactly(2, 1, 2);
        assertThat(World.alarmOf(scrub, Alarm.Kind.UNREADABLE_DATA)).contains("1 chunk has no good copy");
    }

    @Test
    void keepsToItsRate() {
        world.put("key", 30, 2, 1, 2);
        untilIdle();
        assertThat(Duration.ofNanos(world.nowNanos)).isBetween(Duration.ofSeconds(29), Duration.ofSeconds(31));
    }

    @Test
    void dropsCorruptOrMissingCopiesAndHealingRebuildsThem() {
        world.put("key", 10, 2, 1, 2);
        corrupt(1, chunk(3));
        world.node(2).copies.remove(chunk(7));
        untilIdle();
        assertThat(kept().last().corrupt()).isEqualTo(1);
        assertThat(kept().last().missing()).isEqualTo(1);
        assertThat(kept().last().kept()).isZero();
        assertThat(counted("flare.scrub.found", "kind", "corrupt")).isEqualTo(1);
        assertThat(counted("flare.scrub.found", "kind", "missing")).isEqualTo(1);
        assertThat(world.records().get(3).nodes()).containsExactly(new NodeId(2));
        assertThat(world.records().get(7).nodes()).containsExactly(new NodeId(1));
        World.untilIdle(world.heal(world.metadata, world.placement()));
        assertThat(world.records()).allSatisfy(record -> {
            assertThat(record.nodes()).hasSize(2);
            record.nodes()
                    .forEach(node -> assertThat(world.node(node.value()).copies)
                            .hasEntrySatisfying(
                                    record.id(),
                                    copy -> assertThat(copy.crc32c()).isEqualTo(record.crc32c())));
        });
        order(WorkerAction.START);
        untilIdle();
        assertThat(kept().last().corrupt() + kept().last().missing()).isZero();
        assertThat(kept().last().copies()).isEqualTo(20);
    }

    @Test
    void keepsTheLastCopyAndRaisesAnAlarm() {
        world.put("key", 3, 1, 1);
        corrupt(1, chunk(1));
        untilIdle();
        assertThat(world.records().get(1).nodes()).containsExactly(new NodeId(1));
        assertThat(world.freed(1)).isEmpty();
        assertThat(World.alarmOf(scrub, Alarm.Kind.UNREADABLE_DATA))
                .isEqualTo("1 chunk has no good copy (for example [" + chunk(1) + "])");
        assertThat(counted("flare.scrub.found", "kind", "damaged")).isEqualTo(1);
        elect();
        scrub.step();
        assertThat(World.alarmOf(scrub, Alarm.Kind.UNREADABLE_DATA))
                .contains("1 chunk has no good copy (see the log for their ids)");
        world.node(1).copies.put(chunk(1), new MemoryNode.Copy(0, CHUNK_BYTES, World.crc(chunk(1))));
        order(WorkerAction.START);
        untilIdle();
        assertThat(scrub.stats().alarm()).isEmpty();
    }

    @Test
    void keepsAllLocationsWhereAllCopiesAreBad() {
        world.put("key", 1, 2, 1, 2);
        corrupt(1, chunk(0));
        world.node(2).copies.clear();
        untilIdle();
        assertThat(world.records().get(0).nodes()).containsExactly(new NodeId(1), new NodeId(2));
        assertThat(kept().last().kept()).isEqualTo(2);
        assertThat(kept().last().damaged()).isEqualTo(1);
    }

    @Test
    void keepsABadCopyWhileNoOtherIsKnownToBeGoodAndRechecksSoon() {
        world.put("key", 1, 2, 1, 2);
        corrupt(1, chunk(0));
        world.node(2).up = false;
        untilIdle();
        assertThat(world.records().get(0).nodes()).hasSize(2);
        assertThat(kept().last().kept()).isEqualTo(1);
        assertThat(kept().last().unanswered()).isEqualTo(1);
        assertThat(kept().last().damaged()).isZero();
        assertThat(scrub.stats().alarm()).isEmpty();
        world.node(2).up = true;
        world.nowNanos += PERIOD.dividedBy(8).toNanos();
        untilIdle();
        assertThat(world.records().get(0).nodes()).containsExactly(new NodeId(2));
    }

    @Test
    void skipsLostNodes() {
        world.put("key", 4, 2, 1, 2);
        world.blockingMetadata.submit(new Command.SetNodeState(new NodeId(2), NodeState.LOST));
        world.node(2).up = false;
        untilIdle();
        assertThat(kept().last().copies()).isEqualTo(4);
        assertThat(kept().last().unanswered()).isZero();
    }

    @Test
    void ignoresCopiesThatAreDeletedDuringTheCheck() {
        world.put("key", 4, 2, 1, 2);
        world.put("other", 1, 2, 1, 2);
        scrub.step();
        // The page that the worker has already read contains all of the chunks.
        world.delete("key");
        World.untilIdle(world.reclaim(world.metadata));
        world.metadata.renew();
        world.metadata.renew();
        World.untilIdle(world.reclaim(world.metadata));
        assertThat(world.node(1).copies).hasSize(1);
        untilIdle();
        assertThat(kept().last().missing()).isZero();
        assertThat(kept().last().damaged()).isZero();
        assertThat(kept().last().endedMillis()).isPositive();
    }

    @Test
    void resumesAnotherCoordinatorsPass() {
        world.put("key", 60, 2, 1, 2);
        corrupt(1, chunk(2));
        for (int i = 0; i < 25; i++) {
            assertThat(go()).isTrue();
        }
        ScrubState before = kept();
        assertThat(before.running()).isTrue();
        assertThat(before.pass().copies()).isBetween(20L, 50L);
        elect();
        calls.clear();
        untilIdle();
        ScrubPass last = kept().last();
        assertThat(last.startedMillis()).isEqualTo(before.pass().startedMillis());
        assertThat(last.corrupt()).isEqualTo(1);
        assertThat(last.copies()).isEqualTo(120);
        assertThat(calls).hasSize((int) (120 - before.pass().copies()));
    }

    @Test
    void aDeposedCoordinatorCannotOverwriteProgress() {
        world.put("key", 60, 2, 1, 2);
        scrub.step();
        ScrubState before = kept();
        world.metadata.elect();
        world.nowNanos += Duration.ofMinutes(1).toNanos();
        assertThatThrownBy(scrub::step)
                .isInstanceOfSatisfying(
                        FlareException.class, e -> assertThat(e.fault()).isEqualTo(Fault.CONFLICT));
        assertThat(kept()).isEqualTo(before);
    }

    @Test
    void skipsNothingAfterAFailedStep() {
        world.put("key", 10, 2, 1, 2);
        corrupt(1, chunk(0));
        assertThat(go()).isTrue();
        corrupt(2, chunk(5));
        for (int i = 0; i < 3; i++) {
            world.metadata.setUnavailable(true);
            assertThatThrownBy(scrub::step).isInstanceOf(FlareException.class);
            world.metadata.setUnavailable(false);
            assertThat(go()).isTrue();
        }
        untilIdle();
        assertThat(kept().last().copies()).isEqualTo(20);
        assertThat(kept().last().corrupt()).isEqualTo(2);
    }

    @Test
    void idlesWhilePausedAndResumesAtTheSamePosition() {
        world.put("key", 60, 2, 1, 2);
        go();
        order(WorkerAction.PAUSE);
        assertThat(go()).isFalse();
        assertThat(scrub.stats().note()).isEqualTo("paused");
        calls.clear();
        order(WorkerAction.RESUME);
        untilIdle();
        assertThat(kept().last().copies()).isEqualTo(120);
        assertThat(calls.size()).isLessThan(120);
    }

    @Test
    void aStartCommandRestartsThePassAndEndsAPause() {
        world.put("key", 20, 2, 1, 2);
        go();
        go();
        order(WorkerAction.PAUSE);
        go();
        calls.clear();
        order(WorkerAction.START);
        assertThat(go()).isTrue();
        assertThat(kept().manual()).isTrue();
        untilIdle();
        assertThat(calls).hasSize(40);
        untilIdle();
        assertThat(calls).hasSize(40);
    }

    @Test
    void aRestartedPassKeepsTheDamageThatThePreviousOneFound() {
        world.put("key", 20, 1, 1);
        corrupt(1, chunk(0));
        go();
        assertThat(scrub.stats().alarm()).isPresent();
        world.node(1).up = false;
        order(WorkerAction.START);
        go();
        assertThat(World.alarmOf(scrub, Alarm.Kind.UNREADABLE_DATA)).startsWith("1 chunk has no good copy");
    }

    @Test
    void startsNoScheduledPassWhenDisabled() {
        world.put("key", 2, 2, 1, 2);
        scrub = worker(new ScrubSettings(false, PERIOD, ByteSize.mebibytes(1), 1));
        assertThat(go()).isFalse();
        assertThat(calls).isEmpty();
        assertThat(scrub.stats().note()).contains("flare.scrub.enabled");
        order(WorkerAction.START);
        untilIdle();
        assertThat(calls).hasSize(4);
    }

    @Test
    void aLatePassSkipsChunksWrittenSinceItStarted() {
        world.put("old", 30, 2, 1, 2);
        world.metadata.renew();
        go();
        world.put("new", 30, 2, 1, 2);
        world.nowNanos += PERIOD.toNanos();
        for (int i = 0; i < 1_000 && kept().last().endedMillis() == 0; i++) {
            assertThat(go()).isTrue();
        }
        assertThat(kept().last().copies()).isEqualTo(60);
        untilIdle();
        assertThat(kept().last().copies()).isEqualTo(120);
    }

    @Test
    void raisesAnAlarmWhenCopiesWereNotCheckedInTime() {
        world.put("key", 60, 2, 1, 2);
        go();
        order(WorkerAction.PAUSE);
        go();
        assertThat(scrub.stats().alarm()).isEmpty();
        world.nowNanos += PERIOD.plusSeconds(1).toNanos();
        go();
        assertThat(World.alarmOf(scrub, Alarm.Kind.OTHER))
                .isEqualTo("not all copies were scrubbed within 7 d: scrubbing is paused");
        assertThat(scrub.stats().routineNote()).isFalse();
        order(WorkerAction.RESUME);
        untilIdle();
        assertThat(scrub.stats().alarm()).isEmpty();
    }

    @Test
    void reportsItsProgress() {
        ScrubPace pace = new ScrubPace(SETTINGS, World.SETTINGS);
        world.put("key", 20, 2, 1, 2);
        assertThat(report(pace).state()).isEqualTo(ScrubReport.State.WAITING);
        corrupt(1, chunk(0));
        go();
        ScrubReport running = report(pace);
        assertThat(running.state()).isEqualTo(ScrubReport.State.RUNNING);
        assertThat(Objects.requireNonNull(running.pass()).corrupt()).isEqualTo(1);
        assertThat(running.last()).isNull();
        assertThat(running.heldCopies()).isEqualTo(39);
        assertThat(running.bytesPerSecond()).isEqualTo(SETTINGS.floor().bytes());
        order(WorkerAction.PAUSE);
        assertThat(report(pace).state()).isEqualTo(ScrubReport.State.PAUSED);
        order(WorkerAction.START);
        assertThat(report(pace).state()).isEqualTo(ScrubReport.State.ORDERED);
        order(WorkerAction.PAUSE);
        assertThat(report(pace).state()).as("paused before the pass began").isEqualTo(ScrubReport.State.PAUSED);
        order(WorkerAction.RESUME);
        untilIdle();
        assertThat(report(pace).state()).isEqualTo(ScrubReport.State.WAITING);
        assertThat(report(pace).pass()).isNull();
        assertThat(report(pace).next()).isNotNull();
    }

    private ScrubReport report(ScrubPace pace) {
        return ScrubReport.of(
                world.blockingMetadata.read(new Query.GetWorker(ScrubWorker.NAME)),
                world.blockingMetadata.read(new Query.ListNodes()),
                pace,
                START + world.nowNanos / 1_000_000);
    }

    @Test
    void completesAPassOverAnEmptyCluster() {
        untilIdle();
        assertThat(kept().last().endedMillis()).isPositive();
    }
}
