package flare.harness;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/** Makes the clocks of a deployment jump during a storm, and checks that no {@link UnexpiredData} is lost. */
final class ClockJumps {
    private static final Duration FARTHEST = Duration.ofDays(800);
    private static final List<Duration> OFFSETS = List.of(
            Duration.ofDays(400), Duration.ofDays(3), Duration.ofHours(1), Duration.ZERO, Duration.ofDays(-3000));

    private final Topology topology;
    private final SplittableRandom random;
    private final List<FakeClock> clocks;
    private final List<String> lost = new ArrayList<>();
    private @Nullable UnexpiredData data;
    private int count;

    /** Prepares the processes, which must not be running yet. */
    ClockJumps(Topology topology, long seed) {
        this.topology = topology;
        this.random = new SplittableRandom(seed);
        this.clocks = FakeClock.isInstalled()
                ? topology.all().stream().map(FakeClock::of).toList()
                : List.of();
        topology.apis().forEach(UnexpiredData::prepare);
        if (clocks.isEmpty()) {
            System.out.println("Clock jumps: SKIPPED, the package faketime is not installed");
        }
    }

    /** Writes data under the present clocks, and then moves one clock or all. All processes must be running. */
    void jump() throws IOException {
        if (clocks.isEmpty()) {
            return;
        }
        if (data == null) {
            data = new UnexpiredData(topology.api(1));
        } else {
            data.add();
            lost.addAll(data.deleteLocked());
        }
        // The first jump is the most dangerous one, so that a short storm has it too.
        Duration offset = OFFSETS.get(count == 0 ? 0 : random.nextInt(OFFSETS.size()));
        if (count > 0 && random.nextInt(3) == 0) {
            clocks.get(random.nextInt(clocks.size())).wrongBy(offset);
        } else {
            clocks.forEach(clock -> clock.wrongBy(offset));
        }
        count++;
    }

    int count() {
        return count;
    }

    /** Moves all clocks past every date so far, and returns the data that has expired since the first jump. */
    List<String> findLost() throws IOException {
        if (count > 0) {
            clocks.forEach(clock -> clock.wrongBy(FARTHEST));
            UnexpiredData written = Objects.requireNonNull(data);
            written.awaitDate(FARTHEST);
            lost.addAll(written.findLost());
        }
        return lost;
    }
}
