package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;

import flare.testing.Results;
import flare.testing.Seed;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Restarts each process in turn under load. A client that retries on another node must see no failure and no value
 * other than the last one it wrote.
 */
class RollingRestartTest {

    private static final int CLIENTS = 4;
    private static final int HEALTHY_MILLIS = 10_000;

    @TempDir
    Path directory;

    @Tag("full")
    @Test
    void rollingRestartIsInvisibleToRetryingClients() throws Exception {
        int rounds = Integer.getInteger("storm.rolling", 3);
        long seed = Seed.VALUE;
        try (Topology topology = new Topology(directory, 3, 3, 2);
                RetryingClients clients = new RetryingClients(topology)) {
            topology.start();
            clients.start(CLIENTS, seed);
            // The first requests are slow because of JIT compilation.
            Sleep.millis(HEALTHY_MILLIS);
            long healthy = System.nanoTime();
            Sleep.millis(HEALTHY_MILLIS);
            long restarted = System.nanoTime();
            for (int round = 0; round < rounds; round++) {
                topology.all().forEach(topology::restart);
            }
            clients.stop();
            assertThat(clients.failures()).as("seed %d", seed).isEmpty();
            Results.of("E7 rolling restarts")
                    .with("seed", seed)
                    .with("rounds over 6 processes", rounds)
                    .with("clients", clients.summary())
                    .with("p99 before (ms)", clients.outcomes().p99Millis(healthy, restarted))
                    .with("p99 meanwhile (ms)", clients.outcomes().p99Millis(restarted, System.nanoTime()))
                    .record();
        }
    }
}
