package flare.background.repair.check;

import static org.assertj.core.api.Assertions.assertThat;

import flare.background.repair.World;
import flare.background.worker.Alarm;
import flare.metadata.Command;
import flare.metadata.WorkerCursor;
import flare.model.ChunkId;
import flare.model.NodeId;
import flare.model.NodeState;
import flare.model.layout.ChunkRecord;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RestartCheckTest {

    private static final int CHUNKS = 10;
    private static final int BATCH = 3;
    private static final NodeId SECOND = new NodeId(2);

    private final World world = new World(3, 1);
    private final RestartCheck check = world.startCheck(BATCH);

    @BeforeEach
    void storeAndCheck() {
        world.put("key", CHUNKS, 2, 1, 2);
        World.untilIdle(check);
    }

    /** Also covers an image from the previous start, after which the incarnation equals the recorded one. */
    @Test
    void dropsTheCopiesThatARestoredDiskLacks() {
        world.put("since", CHUNKS, 2, 2, 3);
        loseSince();
        restart();
        World.untilIdle(check);
        assertThat(onSecond()).isEqualTo(CHUNKS);
        assertThat(check.stats().alarm()).isEmpty();
        World.untilIdle(world.heal(world.metadata, world.placement()));
        assertThat(world.records()).allMatch(chunk -> world.good(chunk).count() == 2);
    }

    @Test
    void releasesTheTrashOnlyWhenNoCopyIsMissing() {
        assertThat(world.node(2).trashReleased).isOne();
        world.put("since", CHUNKS, 2, 2, 3);
        loseSince();
        restart();
        World.untilIdle(check);
        assertThat(world.node(2).trashReleased).as("before the rebuild").isOne();

        World.untilIdle(world.heal(world.metadata, world.placement()));
        world.node(3).up = false;
        World.untilIdle(check);
        assertThat(world.node(2).trashReleased).as("while a node is down").isOne();

        world.node(3).up = true;
        World.untilIdle(check);
        World.untilIdle(check);
        assertThat(world.node(2).trashReleased).isEqualTo(2);
    }

    @Test
    void holdsTheTrashAfterARestoreUntilDeletionIsResumed() {
        world.blockingMetadata.submit(new Command.ControlWorker(WorkerCursor.RECLAIM, Command.WorkerAction.PAUSE));
        restart();
        World.untilIdle(check);
        assertThat(world.node(2).trashReleased).isOne();

        world.blockingMetadata.submit(new Command.ControlWorker(WorkerCursor.RECLAIM, Command.WorkerAction.RESUME));
        World.untilIdle(check);
        assertThat(world.node(2).trashReleased).isEqualTo(2);
    }

    @Test
    void alsoChecksChunksWrittenDuringASlowUpload() {
        world.metadata.session().newBlob();
        world.put("since", CHUNKS, 2, 2, 3);
        loseSince();
        restart();
        World.untilIdle(check);
        assertThat(onSecond()).isEqualTo(CHUNKS);
    }

    @Test
    void checksOncePerRestartAcrossLeaderChanges() {
        world.put("since", CHUNKS, 2, 2, 3);
        loseSince();
        World.untilIdle(check);
        World.untilIdle(world.startCheck(BATCH));
        assertThat(onSecond()).as("left to scrubbing").isEqualTo(2 * CHUNKS);
    }

    @Test
    void keepsAndReportsCopiesOfChunksWithoutAGoodCopy() {
        world.put("since", CHUNKS, 2, 2, 3);
        loseSince();
        world.node(3).copies.clear();
        restart();
        World.untilIdle(check);
        assertThat(onSecond()).isEqualTo(2 * CHUNKS);
        assertThat(World.alarmOf(check, Alarm.Kind.UNREADABLE_DATA)).startsWith(CHUNKS + " chunks have no good copy");
    }

    @Test
    void rechecksANodeThatWentDownDuringTheCheck() {
        world.put("since", CHUNKS, 2, 2, 3);
        loseSince();
        restart();
        check.step();
        world.node(2).up = false;
        World.untilIdle(check);
        assertThat(onSecond()).isEqualTo(2 * CHUNKS);
        world.node(2).up = true;
        waitOnce();
        assertThat(onSecond()).isEqualTo(CHUNKS);
    }

    /** This happens after a power loss, when this node is the first to return. */
    @Test
    void rechecksOnceTheOtherCopiesAreReachable() {
        world.put("since", CHUNKS, 2, 2, 3);
        loseSince();
        restart();
        world.node(3).up = false;
        World.untilIdle(check);
        assertThat(onSecond()).isEqualTo(2 * CHUNKS);
        assertThat(check.stats().left()).isEqualTo(1);
        world.node(3).up = true;
        waitOnce();
        assertThat(onSecond()).isEqualTo(CHUNKS);
        assertThat(check.stats().left()).isZero();
    }

    /** The other node's copies are valid again when it returns, so the missing copy can then be dropped. */
    @Test
    void rechecksOnceTheNodeWithTheOtherCopiesIsNoLongerLost() {
        world.put("since", CHUNKS, 2, 2, 3);
        loseSince();
        restart();
        world.blockingMetadata.submit(new Command.SetNodeState(new NodeId(3), NodeState.LOST));
        World.untilIdle(check);
        assertThat(onSecond()).isEqualTo(2 * CHUNKS);
        world.blockingMetadata.submit(new Command.SetNodeState(new NodeId(3), NodeState.ACTIVE));
        waitOnce();
        assertThat(onSecond()).isEqualTo(CHUNKS);
        assertThat(check.stats().alarm()).isEmpty();
    }

    @Test
    void readsEachPageOfAnInventoryOnceInALargeCluster() {
        int nodes = 20;
        int pagesPerNode = 3;
        int batch = 10;
        List<String> calls = new ArrayList<>();
        World large = new World(nodes, 1, calls::add);
        for (int i = 0; i < nodes * pagesPerNode * batch; i++) {
            large.put("key" + i, 1, 1, 1 + i % nodes);
        }
        ChunkId missing = List.copyOf(large.node(2).copies.keySet()).get(batch + 1);
        large.node(2).copies.remove(missing);

        RestartCheck largeCheck = large.startCheck(batch);
        World.untilIdle(largeCheck);

        assertThat(Collections.frequency(calls, "inventory")).isEqualTo(nodes * pagesPerNode);
        assertThat(Collections.frequency(calls, "verify"))
                .as("only the missing copy is verified")
                .isBetween(1, 3);
        assertThat(largeCheck.stats().done()).isEqualTo(1);
    }

    private void waitOnce() {
        for (int look = 0; look <= RestartCheck.RETRY_INTERVALS; look++) {
            World.untilIdle(check);
        }
    }

    private void loseSince() {
        List<ChunkRecord> since = world.records().stream()
                .filter(chunk -> chunk.nodes().contains(new NodeId(3)))
                .toList();
        since.forEach(chunk -> world.node(2).copies.remove(chunk.id()));
    }

    private void restart() {
        world.node(2).process = UUID.randomUUID();
    }

    private long onSecond() {
        return world.records().stream()
                .filter(chunk -> chunk.nodes().contains(SECOND))
                .count();
    }
}
