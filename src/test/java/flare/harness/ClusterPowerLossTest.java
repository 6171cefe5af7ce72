package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flare.testing.Results;
import flare.testing.Seed;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Repeatedly cuts the power of the whole cluster while clients write, so that unflushed data is lost on all nodes at
 * once. Needs root and loop devices.
 */
@Tag("full")
class ClusterPowerLossTest {

    private static final int PEERS = 3;
    private static final int CYCLES = Integer.getInteger("storm.power-cycles", 5);
    private static final int CHUNK_BYTES = 256 * 1024;
    private static final int WRITERS = 6;
    private static final int WRITING_MILLIS = 3_000;
    /** The minimum number of acknowledged writes per cycle. */
    private static final int WANTED_ACKNOWLEDGED = 50;

    @TempDir
    Path directory;

    @Test
    void losesNoAcknowledgedWriteAndRestartsUnattended() throws IOException {
        long seed = Seed.VALUE;
        Ledger ledger = new Ledger();
        List<String> wrong = new ArrayList<>();
        double longestSeconds = 0;
        try (Topology topology = new Topology(directory, PEERS, 3, 2);
                PoweredDisks disks = PoweredDisks.of(topology, directory, "A2 power loss of a cluster")) {
            topology.set("flare.chunk-size", CHUNK_BYTES).start();
            AtomicInteger turn = new AtomicInteger();
            ObjectClient client = new ObjectClient(
                    () -> topology.api(1 + turn.getAndIncrement() % PEERS).object("/"));
            for (int cycle = 0; cycle < CYCLES; cycle++) {
                int before = ledger.acknowledged();
                try (Writers writers = new Writers(ledger, Writers.sizesAround(CHUNK_BYTES))) {
                    writers.start(WRITERS, seed + (long) cycle * WRITERS, client);
                    Sleep.millis(WRITING_MILLIS);
                    await().until(() -> ledger.acknowledged() > before + WANTED_ACKNOWLEDGED);
                    disks.cutPower(topology.all());
                }
                long back = System.nanoTime();
                disks.restorePower(topology.all());
                topology.awaitReady();
                longestSeconds = Math.max(longestSeconds, (System.nanoTime() - back) / 1e9);
                wrong.addAll(KillStormTest.verifyAll(ledger, client));
            }
            topology.all().forEach(ServerProcess::kill);
        }
        Results.of("A2 power loss of a cluster")
                .with("seed", seed)
                .with("cycles", CYCLES)
                .with("peers", PEERS)
                .with("ready again after at most (s)", longestSeconds)
                .with("acknowledged", ledger.acknowledged())
                .with("of unknown outcome", ledger.unknown())
                .with("lost or torn", wrong.size())
                .record();
        assertThat(wrong).as("seed %d", seed).isEmpty();
    }
}
