package flare.background.repair.heal;

import static org.assertj.core.api.Assertions.assertThat;

import flare.background.repair.MemoryStripes;
import flare.background.repair.World;
import flare.background.worker.BlockingMetadata;
import flare.background.worker.Worker;
import flare.metadata.Command;
import flare.metadata.Query;
import flare.metadata.WorkerCursor;
import flare.model.NodeId;
import flare.model.layout.Coding;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Runs {@link ZoneCheckWorker} on nine nodes: 1 to 3 in zone a, 4 to 6 in zone b, and 7 to 9 in zone c. */
class ZoneCheckWorkerTest {

    private static final Coding CODING = new Coding(4, 2);

    private final World world = new World(9, 3);
    private final MemoryStripes stripes = new MemoryStripes(world);
    private final Worker worker =
            new ZoneCheckWorker(world.blockingMetadata, World.SETTINGS, () -> world.nowNanos, world.metadata.term());

    @BeforeEach
    void storeDataInAllZones() {
        for (int node = 1; node <= 9; node++) {
            place(world.blockingMetadata, node, "aaabbbccc".substring(node - 1, node));
        }
        stripes.put("striped", CODING, 12, 1, 2, 4, 5, 7, 8);
        world.put("replicated", 5, 3, 3, 6, 9);
    }

    @Test
    void staysConfirmedWhileNewDataIsSpread() {
        assertThat(isConfirmed()).isFalse();
        World.untilIdle(worker);

        stripes.put("more", CODING, 4, 2, 3, 5, 6, 8, 9);
        world.put("two copies", 1, 3, 1, 4);

        assertThat(isConfirmed()).isTrue();
    }

    @Test
    void concentratedStripeWithdrawsTheResultUntilItIsGone() {
        World.untilIdle(worker);

        stripes.put("crowded", CODING, 4, 1, 2, 3, 4, 5, 7);

        assertThat(isConfirmed()).isFalse();
        runAfterBackoff();
        assertThat(isConfirmed()).isFalse();
        assertThat(worker.stats().note()).contains("would be lost with a single zone");

        world.delete("crowded");
        World.untilIdle(world.reclaim(world.metadata));
        World.untilIdle(worker);
        assertThat(isConfirmed()).isTrue();
    }

    @Test
    void copiesInOneZoneWithdrawTheResult() {
        World.untilIdle(worker);

        world.put("crowded", 1, 3, 1, 2);

        assertThat(isConfirmed()).isFalse();
    }

    @Test
    void zoneChangeBehindTheScanIsNotMissed() {
        worker.step();
        for (int stripe = 0; stripe < 3; stripe++) {
            worker.step();
        }

        place(world.blockingMetadata, 4, "a");

        runAfterBackoff();
        assertThat(isConfirmed()).isFalse();

        place(world.blockingMetadata, 4, "b");

        runAfterBackoff();
        assertThat(isConfirmed()).isTrue();
    }

    private void runAfterBackoff() {
        World.untilIdle(worker);
        world.nowNanos += Duration.ofMinutes(1).toNanos();
        World.untilIdle(worker);
    }

    private boolean isConfirmed() {
        Query.WorkerState state = world.blockingMetadata.read(new Query.GetWorker(WorkerCursor.ZONE_CHECK));
        return state.cursor().confirmsZones(state.started());
    }

    private static void place(BlockingMetadata metadata, int node, String zone) {
        metadata.submit(new Command.PlaceNode(new NodeId(node), Optional.of(zone), Optional.empty()));
    }
}
