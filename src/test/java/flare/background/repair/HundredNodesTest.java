package flare.background.repair;

import static org.assertj.core.api.Assertions.assertThat;

import flare.background.repair.JobCosts.Cost;
import flare.metadata.rows.StoreMemory;
import flare.metadata.state.RocksState;
import flare.testing.Seed;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the simulation with 100 data nodes, and prints the comparison with 10 nodes that docs/development/benchmarks.md reports. */
@Tag("full")
class HundredNodesTest {

    private static final int STEPS = 400;

    @TempDir
    private Path directory;

    @Test
    void keepsTheInvariantsUnderFaults() {
        // Both seeds are without zones, which would fix the number of nodes. The second one writes stripes.
        for (long seed : List.of(4 * Seed.VALUE + 1, 4 * Seed.VALUE + 2)) {
            Simulation simulation = new Simulation(seed, 100, World::reclaim);
            simulation.run(STEPS);
            assertThat(simulation.deletions).as("seed %d", seed).isPositive();
        }
    }

    @Test
    void scansCallTheNodesAboutAsOftenAsWithTenNodes() throws IOException {
        // The first run only warms up the JIT compiler.
        runAllJobs(30);
        Map<String, Cost> few = runAllJobs(10);
        Map<String, Cost> many = runAllJobs(100);

        System.out.printf(
                "%-52s%25s%18s%18s%18s%n",
                "10 and 100 nodes", "CPU ms, ratio", "wall ms", "metadata calls", "node calls");
        few.forEach((job, cost) -> print(job, cost, cost(many, job)));
        for (String job :
                List.of(SizedCluster.RESTART_CHECK, SizedCluster.ORPHAN_SWEEP, SizedCluster.SCRUB, SizedCluster.FSCK)) {
            // Each further node may add a few calls, such as a health check and a last, short page.
            assertThat(cost(many, job).nodeCalls())
                    .as(job)
                    .isLessThanOrEqualTo(cost(few, job).nodeCalls() + 4 * 90);
        }
    }

    private Map<String, Cost> runAllJobs(int nodes) throws IOException {
        ActorTestKit kit = ActorTestKit.create();
        try (RocksState state =
                RocksState.open(directory.resolve("state-" + nodes), new StoreMemory(64 << 20, 64 << 20))) {
            return new SizedCluster(nodes, state, kit).runAllJobs().byJob;
        } finally {
            kit.shutdownTestKit();
        }
    }

    private static Cost cost(Map<String, Cost> costs, String job) {
        return Objects.requireNonNull(costs.get(job));
    }

    private static void print(String job, Cost few, Cost many) {
        System.out.printf(
                Locale.ROOT,
                "%-52s%9.0f%9.0f%7.1f%9.0f%9.0f%9d%9d%9d%9d%n",
                job,
                few.cpuMillis(),
                many.cpuMillis(),
                many.cpuMillis() / few.cpuMillis(),
                few.wallMillis(),
                many.wallMillis(),
                few.metadataCalls(),
                many.metadataCalls(),
                few.nodeCalls(),
                many.nodeCalls());
    }
}
