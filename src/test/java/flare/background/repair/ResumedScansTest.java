package flare.background.repair;

import static org.assertj.core.api.Assertions.assertThat;

import flare.background.repair.check.OrphanSweep;
import flare.background.worker.SavedScan;
import flare.background.worker.Worker;
import flare.metadata.Command;
import flare.metadata.Query;
import flare.model.BlobId;
import flare.model.ChunkId;
import flare.model.NodeId;
import flare.model.NodeState;
import org.junit.jupiter.api.Test;

/** A worker is replaced in the middle of a long scan, as happens at an election. */
class ResumedScansTest {

    private static final int CHUNKS = 200;
    private static final int STEPS_BEFORE = 30;

    private final World world = new World(4, 2);

    @Test
    void theRestartCheckContinuesAndFindsALaterFault() {
        BlobId blob = world.put("key", CHUNKS, 2, 1, 2);
        ChunkId last = new ChunkId(blob, CHUNKS - 1);
        world.node(1).copies.remove(last);
        interrupt(world.startCheck(4));

        run(world.startCheck(4), STEPS_BEFORE);

        assertThat(world.referencedOn(1)).hasSize(CHUNKS - 1).doesNotContain(last);
    }

    @Test
    void theEvacuationContinues() {
        world.put("first", CHUNKS, 2, 1, 2);
        world.put("last", 1, 2, 1, 3);
        world.blockingMetadata.submit(new Command.SetNodeState(new NodeId(3), NodeState.DRAINING));
        interrupt(world.heal(world.metadata, world.placement()));
        assertThat(world.referencedOn(3)).hasSize(1);

        run(world.heal(world.metadata, world.placement()), STEPS_BEFORE);

        assertThat(world.referencedOn(3)).isEmpty();
    }

    @Test
    void theRebalanceContinuesAtItsPosition() {
        world.put("key", CHUNKS, 4, 1, 2, 3, 4);
        interrupt(world.rebalance(world.metadata));
        int before = savedOrdinal("rebalance-scan");

        run(world.rebalance(world.metadata), 3);

        assertThat(savedOrdinal("rebalance-scan")).isGreaterThan(before);
    }

    @Test
    void theSweepContinuesButASweepOnDemandStartsOver() {
        world.put("key", CHUNKS, 1, 1);
        interrupt(world.sweep(world.metadata));
        OrphanSweep onDemand = world.sweep(world.metadata);
        onDemand.passNow();
        OrphanSweep scheduled = world.sweep(world.metadata);

        run(onDemand, 40);
        run(scheduled, 40);

        assertThat(onDemand.stats().note()).isEqualTo("node 1");
        assertThat(scheduled.stats().note()).contains("0 orphans among 200 chunks");
    }

    private int savedOrdinal(String cursor) {
        return ChunkId.parse(world.blockingMetadata
                        .read(new Query.GetWorker(cursor))
                        .cursor()
                        .position())
                .ordinal();
    }

    private void interrupt(Worker worker) {
        run(worker, STEPS_BEFORE);
    }

    private void run(Worker worker, int steps) {
        for (int step = 0; step < steps; step++) {
            worker.step();
            world.nowNanos += SavedScan.INTERVAL.toNanos();
        }
    }
}
