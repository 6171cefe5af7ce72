package flare.background.repair;

import static org.assertj.core.api.Assertions.assertThat;

import flare.background.repair.check.ReclaimWorker;
import flare.background.worker.BlockingMetadata;
import flare.metadata.Query;
import flare.testing.Results;
import flare.testing.Rounds;
import flare.testing.Seed;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class SimulationTest {

    private static final long FIRST = Seed.VALUE;
    private static final int SEEDS = Integer.getInteger("storm.simulations", Rounds.of(12, 52));
    private static final int STEPS = 400;

    @Test
    void neverDeletesNeededDataAndEndsWithExactlyTheReferencedCopies() {
        Tally all = LongStream.range(FIRST, FIRST + SEEDS)
                .parallel()
                .mapToObj(SimulationTest::run)
                .reduce(new Tally(0, 0, 0, 0, 0, 0), Tally::plus);
        Results.of("Simulations")
                .with("first seed", FIRST)
                .with("seeds", SEEDS)
                .with("copies deleted", all.deletions)
                .with("nodes lost", all.lost)
                .with("nodes returned", all.returned)
                .with("shards reconstructed", all.reconstructed)
                .with("disk failures promised", all.diskPromises)
                .with("machine failures promised", all.machinePromises)
                .record();
        assertThat(all.deletions).isGreaterThan(16L * SEEDS);
        assertThat(all.lost).isGreaterThan(SEEDS);
        assertThat(all.returned).isGreaterThan(SEEDS / 2);
        assertThat(all.reconstructed).isGreaterThan(SEEDS);
        assertThat(all.diskPromises).isGreaterThan(SEEDS);
        assertThat(all.machinePromises).isGreaterThan(SEEDS / 10);
    }

    private record Tally(
            long deletions, long lost, long returned, long reconstructed, long diskPromises, long machinePromises) {
        Tally plus(Tally other) {
            return new Tally(
                    deletions + other.deletions,
                    lost + other.lost,
                    returned + other.returned,
                    reconstructed + other.reconstructed,
                    diskPromises + other.diskPromises,
                    machinePromises + other.machinePromises);
        }
    }

    private static Tally run(long seed) {
        Simulation simulation = new Simulation(seed, World::reclaim);
        try {
            simulation.run(STEPS);
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
        }
        return new Tally(
                simulation.deletions,
                simulation.lost,
                simulation.returned,
                simulation.reconstructions(),
                simulation.zones.map(zones -> zones.diskPromises).orElse(0L),
                simulation.zones.map(zones -> zones.machinePromises).orElse(0L));
    }

    @Test
    void detectsAReclaimThatIgnoresTheReadMarks() {
        for (long seed = FIRST; seed < FIRST + SEEDS; seed++) {
            Simulation simulation = new Simulation(
                    seed,
                    (world, metadata) ->
                            new ReclaimWorker(
                                    new BlockingMetadata(metadata, World.SETTINGS.callTimeout()),
                                    world.dataNodes(),
                                    World.SETTINGS,
                                    () -> 0,
                                    world.metadata.term()) {
                                @Override
                                protected long freeableBelow(Query.Sessions sessions) {
                                    return Long.MAX_VALUE;
                                }
                            });
            try {
                simulation.run(STEPS);
            } catch (AssertionError caught) {
                return;
            }
        }
        throw new AssertionError("the injected bug was not detected in " + SEEDS + " seeds");
    }
}
