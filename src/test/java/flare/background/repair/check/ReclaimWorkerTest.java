package flare.background.repair.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.background.repair.MemoryNode;
import flare.background.repair.World;
import flare.background.worker.Worker;
import flare.background.worker.WorkerActor;
import flare.data.DataNodeException;
import flare.metadata.Command;
import flare.metadata.Query;
import flare.metadata.Session;
import flare.model.BlobId;
import flare.model.ChunkId;
import flare.model.FlareException;
import flare.model.NodeId;
import flare.model.NodeState;
import flare.model.layout.ChunkRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class ReclaimWorkerTest {

    private final World world = new World(3, 2);
    private final ReclaimWorker reclaim = world.reclaim(world.metadata);

    @Test
    void deletesADeadBlobsCopiesOnceEveryReadMarkHasPassed() {
        world.put("key", 9, 2, 1, 2);
        world.delete("key");
        World.untilIdle(reclaim);
        assertThat(world.freed(1)).hasSize(9);
        assertThat(world.node(1).copies).hasSize(9);
        assertThat(reclaim.stats().left()).isEqualTo(18);
        renewTwice();
        World.untilIdle(reclaim);
        assertThat(world.node(1).copies).isEmpty();
        assertThat(world.node(2).copies).isEmpty();
        assertThat(world.freed(1)).isEmpty();
        assertThat(world.records()).isEmpty();
        assertThat(reclaim.stats()).isEqualTo(new Worker.Stats(18, 0, "", java.util.Optional.empty()));
    }

    @Test
    void doesNotSleepWhileCopiesWaitForAReadMark() {
        world.put("key", 1, 2, 1, 2);
        world.delete("key");
        World.untilIdle(reclaim);
        assertThat(reclaim.step()).isEqualTo(new Worker.Step.Idle(World.SETTINGS.interval()));

        renewTwice();
        World.untilIdle(reclaim);
        assertThat(reclaim.step()).isEqualTo(Worker.Step.Idle.untilChange(World.SETTINGS.interval()));
    }

    /** The commands share one log entry, which every peer applies as a unit. */
    @Test
    void aStepFreesAtMostOneBatchOfChunksFromLargeBlobs() {
        int batch = World.SETTINGS.batch();
        for (int i = 0; i < batch; i++) {
            world.put("large-" + i, batch, 2, 1, 2);
            world.delete("large-" + i);
        }
        reclaim.step();
        assertThat(world.freed(1)).hasSize(batch);
        World.untilIdle(reclaim);
        assertThat(world.freed(1)).hasSize(batch * batch);
    }

    @Test
    void aStepFreesAFullBatchOfSmallBlobs() {
        int batch = World.SETTINGS.batch();
        for (int i = 0; i < batch; i++) {
            world.put("small-" + i, 1, 2, 1, 2);
            world.delete("small-" + i);
        }
        reclaim.step();
        assertThat(world.freed(1)).hasSize(batch);
        assertThat(world.blockingMetadata.read(new Query.ListDeadBlobs(1))).isEmpty();
    }

    @Test
    void aPinnedReadDelaysTheDeletionOfCopiesFreedAfterIt() {
        world.put("key", 1, 2, 1, 2);
        Session.Pin pin = world.metadata.session().pin();
        world.delete("key");
        world.metadata.renew();
        World.untilIdle(reclaim);
        world.metadata.renew();
        World.untilIdle(reclaim);
        assertThat(world.node(1).copies).hasSize(1);
        pin.close();
        world.metadata.renew();
        world.metadata.renew();
        World.untilIdle(reclaim);
        assertThat(world.node(1).copies).isEmpty();
    }

    @Test
    void aNodeThatIsDownKeepsItsRowsAndDoesNotBlockOthers() {
        world.put("key", 3, 2, 1, 2);
        world.delete("key");
        World.untilIdle(reclaim);
        renewTwice();
        world.node(1).up = false;
        World.untilIdle(reclaim);
        assertThat(world.freed(1)).hasSize(3);
        assertThat(world.freed(2)).isEmpty();
        assertThat(reclaim.stats().note()).contains("node 1 is down");
        world.node(1).up = true;
        World.untilIdle(reclaim);
        assertThat(world.node(1).copies).isEmpty();
        assertThat(world.freed(1)).isEmpty();
    }

    @Test
    void aNodeThatConfirmsNothingIsAskedForOneCopyAtATime() {
        List<String> calls = new ArrayList<>();
        World counted = new World(3, 2, call -> {
            calls.add(call);
        });
        ReclaimWorker worker = counted.reclaim(counted.metadata);
        counted.put("key", 4, 1, 1);
        counted.delete("key");
        World.untilIdle(worker);
        counted.metadata.renew();
        counted.metadata.renew();
        counted.node(1).up = false;
        World.untilIdle(worker);
        assertThat(calls).hasSize(World.SETTINGS.parallel());
        calls.clear();
        World.untilIdle(worker);
        assertThat(calls).containsExactly("delete");
        counted.node(1).up = true;
        World.untilIdle(worker);
        assertThat(counted.freed(1)).isEmpty();
    }

    @Test
    void aCopyThatCannotBeDeletedDoesNotBlockOthers() {
        Set<ChunkId> bad = new HashSet<>();
        World worn = new World(3, 2, new MemoryNode.Hooks() {
            @Override
            public void before(String call) {}

            @Override
            public void deleting(MemoryNode node, ChunkId chunk, long freedIndex) {
                if (bad.contains(chunk)) {
                    throw new DataNodeException(DataNodeException.Kind.REFUSED, "chunk " + chunk + " can't be read");
                }
            }
        });
        ReclaimWorker worker = worn.reclaim(worn.metadata);
        worn.put("key", 5 * World.SETTINGS.parallel(), 1, 1);
        worn.records().stream()
                .limit(World.SETTINGS.parallel())
                .map(ChunkRecord::id)
                .forEach(bad::add);
        worn.delete("key");
        World.untilIdle(worker);
        worn.metadata.renew();
        worn.metadata.renew();
        for (int i = 0; i < 2 + bad.size(); i++) {
            World.untilIdle(worker);
        }
        assertThat(worn.freed(1)).hasSize(bad.size());
    }

    @Test
    void clearsTheRowsOfALostNodeWithoutConfirmation() {
        world.put("key", 2, 2, 1, 2);
        world.delete("key");
        World.untilIdle(reclaim);
        renewTwice();
        world.node(1).up = false;
        world.blockingMetadata.submit(new Command.SetNodeState(new NodeId(1), NodeState.LOST));
        World.untilIdle(reclaim);
        assertThat(world.freed(1)).isEmpty();
        assertThat(world.records()).isEmpty();
    }

    @Test
    void aDeposedCoordinatorFreesNothing() {
        world.put("key", 1, 2, 1, 2);
        world.delete("key");
        world.metadata.elect();
        assertThatThrownBy(reclaim::step).isInstanceOf(FlareException.class);
        assertThat(world.freed(1)).isEmpty();
    }

    @Test
    void reclaimNowLeavesExactlyTheReferencedCopiesAndReportsCompletion() {
        world.put("kept", 2, 2, 1, 2);
        world.put("gone", 2, 2, 2, 3);
        world.delete("gone");
        BlobId aborted = world.metadata.session().newBlob();
        List<ChunkRecord> reported = world.write(aborted, 3, 1, 3);
        world.metadata.session().abandon(aborted, reported);
        world.metadata.renew();
        BlobId unreported = world.metadata.session().newBlob();
        world.write(unreported, 2, 3);
        world.metadata.session().settle(unreported);
        world.node(1).trashBytes = 600;
        world.node(2).trashBytes = 80;
        ReclaimReport report = reclaimNow().run(Duration.ofHours(1));
        assertThat(report.trashBytes()).isEqualTo(680);
        assertThat(report.left()).isEmpty();
        assertThat(report.complete()).isTrue();
        assertThat(report.orphansDeleted()).isEqualTo(2);
        for (int node = 1; node <= 3; node++) {
            assertThat(world.node(node).copies.keySet()).isEqualTo(world.referencedOn(node));
        }
        assertThat(world.node(3).copies).isEmpty();
        for (int node = 1; node <= 3; node++) {
            assertThat(world.node(node).trashEmptied).isEqualTo(1);
        }
    }

    @Test
    void reclaimNowReportsWhyItCannotFinish() {
        world.put("gone", 1, 2, 1, 2);
        try (Session.Pin pin = world.metadata.session().pin()) {
            world.delete("gone");
            BlobId uploading = world.metadata.session().newBlob();
            world.write(uploading, 1, 3);
            world.node(2).up = false;
            ReclaimReport report = reclaimNow().run(Duration.ofMillis(1));
            assertThat(report.complete()).isFalse();
            assertThat(String.join("\n", report.left()))
                    .contains("1 copy belongs to an upload whose outcome is not known yet")
                    .contains("not swept: node 2")
                    .contains("session " + pin.session() + " may still be reading it");
        }
    }

    /** The first renewal reports the last index as its read mark, and the second reports a higher one. */
    private void renewTwice() {
        world.metadata.renew();
        world.metadata.renew();
    }

    /** Returns a worker for which all copies are FREED and no longer pinned by any session. */
    private static ReclaimWorker aboutToDelete(World world) {
        ReclaimWorker reclaim = world.reclaim(world.metadata);
        World.untilIdle(reclaim);
        world.metadata.renew();
        world.metadata.renew();
        return reclaim;
    }

    @Test
    void aSlowNodeDoesNotBlockOthers() {
        World[] slow = new World[1];
        slow[0] = new World(2, 1, new MemoryNode.Hooks() {
            @Override
            public void before(String call) {}

            @Override
            public void deleting(MemoryNode node, ChunkId chunk, long freedIndex) {
                slow[0].nowNanos += node.number == 1 ? Duration.ofMillis(600).toNanos() : 0;
            }
        });
        slow[0].put("many", 10 * World.SETTINGS.batch(), 1, 1);
        slow[0].put("few", 2, 1, 2);
        slow[0].delete("many");
        ReclaimWorker deleting = aboutToDelete(slow[0]);
        deleting.step();
        slow[0].delete("few");
        deleting.step();
        slow[0].metadata.renew();
        slow[0].metadata.renew();
        deleting.step();
        deleting.step();
        assertThat(slow[0].node(2).copies).isEmpty();
        assertThat(slow[0].node(1).copies).hasSizeGreaterThan(5 * World.SETTINGS.batch());
        World.untilIdle(deleting);
        assertThat(slow[0].node(1).copies).isEmpty();
    }

    /** This process may have been paused while a new leader adopted one of the copies. */
    @Test
    void stopsDeletingWhenItsListIsStale() {
        World[] slow = new World[1];
        slow[0] = new World(1, 1, call -> {
            if (call.equals("delete")) {
                slow[0].nowNanos += World.SETTINGS.callTimeout().toNanos();
            }
        });
        slow[0].put("key", 9, 1, 1);
        slow[0].delete("key");
        ReclaimWorker deleting = aboutToDelete(slow[0]);
        deleting.step();
        assertThat(slow[0].node(1).copies).hasSizeBetween(1, 8);
        World.untilIdle(deleting);
        assertThat(slow[0].node(1).copies).isEmpty();
    }

    @Test
    void reclaimNowTimesOutEvenIfNodesAreNotSweptYet() {
        AtomicInteger pages = new AtomicInteger();
        World[] large = new World[1];
        large[0] = new World(3, 2, call -> {
            if (call.equals("inventory")) {
                pages.incrementAndGet();
                large[0].nowNanos += Duration.ofMinutes(1).toNanos();
            }
        });
        large[0].put("kept", 10 * World.SETTINGS.batch(), 2, 1, 2);
        ReclaimReport report = reclaimNow(large[0], World.SETTINGS.rate().bytes(), new ArrayList<>())
                .run(Duration.ofMinutes(5));
        assertThat(pages).hasValue(5);
        assertThat(report.left()).containsExactly("timed out before all nodes were swept");
    }

    @Test
    void reclaimNowVerifiesUnrecordedCopiesWithinTheRateLimit() {
        BlobId kept = world.put("kept", 2, 2, 1, 2);
        world.metadata.renew();
        for (int ordinal = 0; ordinal < 2; ordinal++) {
            ChunkId chunk = new ChunkId(kept, ordinal);
            world.node(3).copies.put(chunk, world.node(1).copies.get(chunk));
        }
        List<Duration> pauses = new ArrayList<>();
        ReclaimReport report = reclaimNow(world, World.CHUNK_BYTES, pauses).run(Duration.ofHours(1));
        assertThat(report.complete()).isTrue();
        assertThat(world.node(3).copies).isEmpty();
        assertThat(pauses)
                .as("three copies of two chunks at one copy per second")
                .contains(Duration.ofSeconds(6));
    }

    private ReclaimNow reclaimNow() {
        return reclaimNow(world, World.SETTINGS.rate().bytes(), new ArrayList<>());
    }

    /** Creates a ReclaimNow whose pauses advance the clock and renew the sessions. */
    private static ReclaimNow reclaimNow(World world, long bytesPerSecond, List<Duration> pauses) {
        return new ReclaimNow(
                world.blockingMetadata,
                world.dataNodes(),
                world.reclaim(world.metadata),
                world.sweep(world.metadata),
                new ReclaimNow.Timing(
                        () -> world.nowNanos,
                        pause -> {
                            pauses.add(pause);
                            world.metadata.renew();
                            world.nowNanos += pause.toNanos();
                        },
                        new WorkerActor.Pace(bytesPerSecond, Duration.ofSeconds(1))));
    }

    @Test
    void idlesWhenSeveralPagesOfRowsAreAllPinned() {
        world.put("a", 13, 2, 1, 2);
        world.put("b", 5, 2, 2, 3);
        world.delete("a");
        world.delete("b");
        World.untilIdle(reclaim);
        World.untilIdle(reclaim);
        assertThat(reclaim.stats().left()).isEqualTo(36);
        assertThat(world.blockingMetadata.read(new Query.ListDeadBlobs(1))).isEmpty();
    }
}
