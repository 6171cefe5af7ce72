package flare.background.repair.check;

import static org.assertj.core.api.Assertions.assertThat;

import flare.background.repair.MemoryNode;
import flare.background.repair.World;
import flare.background.worker.Alarm;
import flare.data.DataNodeException;
import flare.metadata.Command;
import flare.metadata.Query;
import flare.model.BlobId;
import flare.model.ChunkId;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class OrphanSweepTest {

    private final World world = new World(3, 2);
    private final OrphanSweep sweep = world.sweep(world.metadata);

    @Test
    void freesOnlyOrphans() {
        world.put("kept", 6, 2, 1, 2);
        BlobId uploading = world.metadata.session().newBlob();
        world.write(uploading, 1, 1);
        BlobId cutOff = world.metadata.session().newBlob();
        world.write(cutOff, 5, 1);
        world.metadata.session().settle(cutOff);
        world.metadata.renew();
        World.untilIdle(sweep);
        // The upload in flight keeps the write mark below the interrupted upload.
        assertThat(world.freed(1)).isEmpty();
        assertThat(sweep.lastPass().orElseThrow().inFlight()).isEqualTo(6);
        world.metadata.session().settle(uploading);
        world.metadata.renew();
        world.nowNanos += World.SETTINGS.orphanInterval().toNanos();
        World.untilIdle(sweep);
        assertThat(world.freed(1)).hasSize(6);
        assertThat(world.freed(2)).isEmpty();
        assertThat(sweep.lastPass().orElseThrow().orphans()).isEqualTo(6);
    }

    @Test
    void adoptsAnUnrecordedCopyIfOtherCopiesAreMissing() {
        BlobId moved = world.put("moved", 3, 2, 1, 2);
        world.metadata.renew();
        for (int ordinal = 0; ordinal < 3; ordinal++) {
            ChunkId chunk = new ChunkId(moved, ordinal);
            world.node(3).copies.put(chunk, world.node(1).copies.get(chunk));
            world.node(1).copies.remove(chunk);
        }
        World.untilIdle(sweep);
        assertThat(sweep.adopted()).isEqualTo(3);
        assertThat(world.freed(3)).isEmpty();
        assertThat(world.blockingMetadata.read(new Query.ListChunks(moved, 0, 3)))
                .allSatisfy(chunk ->
                        assertThat(chunk.nodes()).containsExactly(new NodeId(1), new NodeId(2), new NodeId(3)));
        // ExcessCopies removes the location whose copy is missing.
        World.untilIdle(world.heal(world.metadata, world.placement()));
        assertThat(world.blockingMetadata.read(new Query.ListChunks(moved, 0, 3)))
                .allSatisfy(chunk -> assertThat(chunk.nodes()).containsExactly(new NodeId(2), new NodeId(3)));
    }

    @Test
    void freesAnUnrecordedCopyOnceTheWantedCopiesAreVerified() {
        copyToNode3(world, 2);
        world.node(2).up = false;
        World.untilIdle(sweep);
        assertThat(sweep.adopted()).as("one of the two nodes is unreachable").isEqualTo(2);
        World.untilIdle(sweep);
        assertThat(world.freed(3)).isEmpty();
        world.node(2).up = true;
        World.untilIdle(world.heal(world.metadata, world.placement()));
        assertThat(world.records())
                .hasSize(2)
                .allSatisfy(chunk -> assertThat(chunk.nodes()).hasSize(2));
    }

    /** The copies that make it redundant could be lost while the rest of the page is verified. */
    @Test
    void freesARedundantCopyBeforeVerifyingTheRestOfItsPage() {
        List<Integer> freedAtCall = new ArrayList<>();
        World[] watched = new World[1];
        watched[0] = withVerifications(() -> freedAtCall.add(watched[0].freed(3).size()));
        copyToNode3(watched[0], World.SETTINGS.parallel() + 1);
        World.untilIdle(watched[0].sweep(watched[0].metadata));
        assertThat(watched[0].freed(3)).hasSize(World.SETTINGS.parallel() + 1);
        assertThat(freedAtCall).endsWith(World.SETTINGS.parallel());
    }

    /** Each attempt can take a full call timeout. */
    @Test
    void asksAnUnresponsiveNodeForOnlyOneCopyPerPage() {
        AtomicInteger asked = new AtomicInteger();
        World worn = withVerifications(asked::incrementAndGet);
        int page = World.SETTINGS.batch();
        copyToNode3(worn, page);
        worn.node(2).up = false;
        OrphanSweep patient = worn.sweep(worn.metadata);
        World.untilIdle(patient);
        assertThat(patient.adopted()).isEqualTo(page);
        assertThat(asked).as("nodes 1 and 3 for each copy").hasValue(2 * page + 1);
    }

    @Test
    void anUnreadableFileDoesNotPreventAdoptingTheNodesOtherCopies() {
        AtomicInteger asked = new AtomicInteger();
        World worn = withVerifications(() -> {
            if (asked.incrementAndGet() == 3) {
                throw new DataNodeException(DataNodeException.Kind.REFUSED, "a bad sector");
            }
        });
        copyToNode3(worn, 3);
        worn.node(2).up = false;
        OrphanSweep sweeping = worn.sweep(worn.metadata);
        World.untilIdle(sweeping);
        assertThat(sweeping.adopted()).isEqualTo(2);
    }

    /** Writes chunks with their wanted copies on nodes 1 and 2, and an unrecorded copy on node 3. */
    private static void copyToNode3(World world, int chunks) {
        BlobId kept = world.put("kept", chunks, 2, 1, 2);
        world.metadata.renew();
        for (int ordinal = 0; ordinal < chunks; ordinal++) {
            ChunkId chunk = new ChunkId(kept, ordinal);
            world.node(3).copies.put(chunk, world.node(1).copies.get(chunk));
        }
    }

    private static World withVerifications(Runnable before) {
        return new World(3, 2, call -> {
            if (call.equals("verify")) {
                before.run();
            }
        });
    }

    @Test
    void neitherAdoptsNorFreesABadUnrecordedCopyWhileOthersAreMissing() {
        BlobId missed = world.put("missed", 1, 2, 1, 2);
        world.metadata.renew();
        ChunkId chunk = new ChunkId(missed, 0);
        world.node(3).copies.put(chunk, new MemoryNode.Copy(0, World.CHUNK_BYTES, 7));
        world.node(2).copies.remove(chunk);
        World.untilIdle(sweep);
        assertThat(sweep.adopted()).isZero();
        assertThat(world.freed(3)).isEmpty();
    }

    @Test
    void treatsUploadsOfAnEndedSessionAsOrphans() {
        BlobId uploading = world.metadata.session().newBlob();
        world.write(uploading, 3, 2);
        world.metadata.replaceSession();
        World.untilIdle(sweep);
        assertThat(world.freed(2)).hasSize(3);
    }

    @Test
    void stopsAtAChunkFromAnUnknownSession() {
        world.node(1).copies.put(new ChunkId(new BlobId(99_999, 1), 0), new MemoryNode.Copy(0, World.CHUNK_BYTES, 1));
        BlobId cutOff = world.metadata.session().newBlob();
        world.write(cutOff, 1, 1, 2);
        world.metadata.session().settle(cutOff);
        world.metadata.renew();
        World.untilIdle(sweep);
        assertThat(sweep.alarm().orElseThrow()).contains("unknown session").contains("node 1");
        assertThat(sweep.stats().alarm()).isPresent();
        assertThat(world.freed(1)).isEmpty();
        world.nowNanos += World.SETTINGS.orphanInterval().toNanos() * 2;
        World.untilIdle(sweep);
        assertThat(world.freed(2)).isEmpty();
    }

    @Test
    void stopsBeforeExceedingTheLimitAndContinuesWhenAnOperatorConfirms() {
        int tooMany = World.SETTINGS.orphanStopCount() + 1;
        BlobId cutOff = world.metadata.session().newBlob();
        world.write(cutOff, tooMany, 1);
        world.metadata.session().settle(cutOff);
        world.metadata.renew();
        World.untilIdle(sweep);
        assertThat(sweep.alarm().orElseThrow()).contains("more than 20 orphans");
        assertThat(world.freed(1)).isEmpty();
        World.untilIdle(sweep);
        assertThat(world.freed(1)).isEmpty();
        world.resumeSweep();
        World.untilIdle(sweep);
        assertThat(sweep.alarm()).isEmpty();
        assertThat(world.freed(1)).hasSize(tooMany);
    }

    @Test
    void countsTheOrphansOfAllNodesBeforeItFreesTheFirst() {
        int most = World.SETTINGS.orphanStopCount();
        for (int node = 1; node <= 2; node++) {
            BlobId cutOff = world.metadata.session().newBlob();
            world.write(cutOff, most / 2 + 1, node);
            world.metadata.session().settle(cutOff);
        }
        world.metadata.renew();
        World.untilIdle(sweep);
        assertThat(sweep.alarm().orElseThrow()).contains("more than 20 orphans").contains("node 2");
        assertThat(world.freed(1)).isEmpty();
        assertThat(world.freed(2)).isEmpty();
        world.resumeSweep();
        World.untilIdle(sweep);
        assertThat(world.freed(1)).hasSize(most / 2 + 1);
        assertThat(world.freed(2)).hasSize(most / 2 + 1);
    }

    @Test
    void ignoresAConfirmationGivenBeforeItStopped() {
        world.resumeSweep();
        BlobId cutOff = world.metadata.session().newBlob();
        world.write(cutOff, World.SETTINGS.orphanStopCount() + 1, 1);
        world.metadata.session().settle(cutOff);
        world.metadata.renew();
        World.untilIdle(sweep);
        World.untilIdle(sweep);
        assertThat(World.alarmOf(sweep, Alarm.Kind.DELETION_STOPPED)).contains("flare repair resume --orphans");
        assertThat(world.freed(1)).isEmpty();
    }

    @Test
    void freesUpToTheLimitWithoutAsking() {
        int most = World.SETTINGS.orphanStopCount();
        BlobId cutOff = world.metadata.session().newBlob();
        world.write(cutOff, most, 1);
        world.metadata.session().settle(cutOff);
        world.metadata.renew();
        World.untilIdle(sweep);
        assertThat(world.freed(1)).hasSize(most);
    }

    @Test
    void doesNotCountOrphansLeftOnALostNodeTowardTheLimit() {
        int tooMany = World.SETTINGS.orphanStopCount() + 1;
        loseWithAllDeleted(tooMany);
        World.untilIdle(sweep);
        assertThat(sweep.alarm()).isEmpty();
        assertThat(world.freed(1)).hasSize(tooMany);
        assertThat(world.blockingMetadata.read(new Query.ListNodes())).allMatch(usage -> usage.leftBehind() == 0);
    }

    @Test
    void stopsAtTooManyOrphansBeyondThoseLeftOnALostNode() {
        int tooMany = World.SETTINGS.orphanStopCount() + 1;
        loseWithAllDeleted(tooMany);
        BlobId cutOff = world.metadata.session().newBlob();
        world.write(cutOff, tooMany, 1);
        world.metadata.session().settle(cutOff);
        world.metadata.renew();
        World.untilIdle(sweep);
        assertThat(sweep.alarm()).isPresent();
        assertThat(world.freed(1)).isEmpty();
    }

    /** Node 1 comes back with chunks that were deleted while it was LOST. */
    private void loseWithAllDeleted(int chunks) {
        ReclaimWorker reclaim = world.reclaim(world.metadata);
        world.put("key", chunks, 2, 1, 2);
        world.blockingMetadata.submit(new Command.MarkLost(new NodeId(1), OptionalLong.of(world.metadata.term())));
        world.delete("key");
        World.untilIdle(reclaim);
        world.metadata.renew();
        world.metadata.renew();
        World.untilIdle(reclaim);
        assertThat(world.freed(1)).isEmpty();
        assertThat(world.node(1).copies).hasSize(chunks);
        assertThat(world.blockingMetadata.read(new Query.ListNodes()).get(0).leftBehind())
                .isEqualTo(chunks);
        world.blockingMetadata.submit(new Command.ReturnNode(new NodeId(1), 9, world.metadata.term()));
    }

    @Test
    void skipsAndReportsANodeThatIsDown() {
        world.node(2).up = false;
        BlobId cutOff = world.metadata.session().newBlob();
        world.write(cutOff, 1, 1, 3);
        world.metadata.session().settle(cutOff);
        world.metadata.renew();
        World.untilIdle(sweep);
        assertThat(world.freed(1)).hasSize(1);
        assertThat(world.freed(3)).hasSize(1);
        assertThat(sweep.lastPass().orElseThrow().skippedNodes())
                .singleElement()
                .asString()
                .contains("node 2");
    }

    /** On a disk with very many chunks, the first page takes longer than the call timeout. */
    @Test
    void retriesASlowInventory() {
        World slow = withInventoriesAfter(5);
        BlobId cutOff = slow.metadata.session().newBlob();
        slow.write(cutOff, 9, 1, 2);
        slow.metadata.session().settle(cutOff);
        slow.metadata.renew();
        OrphanSweep patient = slow.sweep(slow.metadata);
        untilPassed(patient);
        assertThat(patient.lastPass().orElseThrow()).isEqualTo(new OrphanSweep.Findings(18, 18, 0, List.of()));
        assertThat(slow.freed(1)).hasSize(9);
        assertThat(slow.freed(2)).hasSize(9);
    }

    @Test
    void skipsNodesWhoseInventoryNeverArrives() {
        OrphanSweep vain = withInventoriesAfter(Integer.MAX_VALUE).sweep(world.metadata);
        untilPassed(vain);
        assertThat(vain.lastPass().orElseThrow().skippedNodes()).hasSize(3);
    }

    private static void untilPassed(OrphanSweep sweep) {
        do {
            sweep.step();
        } while (!sweep.passEnded());
    }

    private static World withInventoriesAfter(int calls) {
        return new World(3, 2, new MemoryNode.Hooks() {
            private int asked;

            @Override
            public void before(String call) {
                if (call.equals("inventory") && asked++ < calls) {
                    throw new FlareException(Fault.UNAVAILABLE, "no answer in time");
                }
            }
        });
    }

    @Test
    void waitsBetweenPasses() {
        World.untilIdle(sweep);
        BlobId cutOff = world.metadata.session().newBlob();
        world.write(cutOff, 1, 1);
        world.metadata.session().settle(cutOff);
        world.metadata.renew();
        world.nowNanos +=
                World.SETTINGS.orphanInterval().minus(Duration.ofSeconds(1)).toNanos();
        World.untilIdle(sweep);
        assertThat(world.freed(1)).isEmpty();
        world.nowNanos += Duration.ofSeconds(1).toNanos();
        World.untilIdle(sweep);
        assertThat(world.freed(1)).hasSize(1);
    }
}
