package flare.background.housekeeping;

import static org.assertj.core.api.Assertions.assertThat;

import flare.background.repair.World;
import flare.background.worker.Worker;
import flare.metadata.Query;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class SpaceWorkerTest {

    private final World world = new World(3, 2);

    private Query.Space space() {
        return world.blockingMetadata.read(new Query.GetSpace());
    }

    @Test
    void countsExistingDataAndFinishes() {
        for (int i = 0; i < 9; i++) {
            world.put("key" + i, 1, 2, 1, 2);
        }
        long bytes = world.records().stream().mapToLong(chunk -> chunk.length()).sum();
        SpaceWorker worker = new SpaceWorker(world.blockingMetadata, 4, Duration.ofSeconds(1), world.metadata.term());
        int steps = 1;
        while (worker.step() instanceof Worker.Step.Busy) {
            assertThat(space().counted()).isFalse();
            assertThat(worker.stats().left()).isEqualTo(-1);
            // A new coordinator resumes from the same position.
            world.metadata.elect();
            worker = new SpaceWorker(world.blockingMetadata, 4, Duration.ofSeconds(1), world.metadata.term());
            steps++;
        }
        assertThat(steps).isGreaterThan(3);
        assertThat(worker.step()).isInstanceOf(Worker.Step.Idle.class);
        assertThat(worker.stats().left()).isZero();
        assertThat(space().bytes()).isEqualTo(bytes).isPositive();
        world.put("late", 1, 2, 1, 2);
        assertThat(space().bytes()).isGreaterThan(bytes);
    }
}
