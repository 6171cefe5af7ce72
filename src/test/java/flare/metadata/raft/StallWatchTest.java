package flare.metadata.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class StallWatchTest {

    private final AtomicInteger stepDowns = new AtomicInteger();
    private final AtomicInteger work = new AtomicInteger();
    private final List<Throwable> failures = new ArrayList<>();

    private StallWatch.Progress progress = new StallWatch.Progress(true, 5, 5, 5, 5);
    private final StallWatch watch =
            new StallWatch("a", () -> progress, work::get, stepDowns::incrementAndGet, failures::add);

    @Test
    void anIdleOrSlowLeaderStays() {
        pass(StallWatch.FAILURE_LIMIT);
        for (long index = 6; index < 20; index++) {
            progress = new StallWatch.Progress(true, 100, index, index, index);
            pass(StallWatch.LOG_LIMIT);
        }
        assertThat(stepDowns).hasValue(0);
        assertThat(failures).isEmpty();
    }

    @Test
    void aLeaderStaysWhileItWorksOnOneEntryButNotIndefinitely() {
        progress = new StallWatch.Progress(true, 6, 6, 6, 5);
        for (long second = 0; second < StallWatch.FAILURE_LIMIT.toSeconds(); second++) {
            work.incrementAndGet();
            pass(Duration.ofSeconds(1));
        }
        assertThat(stepDowns).hasValue(0);

        pass(StallWatch.PERIOD);
        assertThat(stepDowns).hasValue(1);
    }

    @Test
    void aLeaderStepsDownIfItsLogIsNotSynced() {
        progress = new StallWatch.Progress(true, 6, 5, 5, 5);
        pass(StallWatch.LOG_LIMIT.plus(StallWatch.PERIOD));
        assertThat(stepDowns).hasValue(1);
        assertThat(failures).isEmpty();
    }

    @Test
    void aLeaderStepsDownIfNothingIsApplied() {
        progress = new StallWatch.Progress(true, 6, 6, 6, 5);
        pass(StallWatch.APPLY_LIMIT.plus(StallWatch.PERIOD));
        assertThat(stepDowns).hasValue(1);
    }

    @Test
    void aFollowerFailsIfItsLogStaysStalled() {
        progress = new StallWatch.Progress(false, 6, 5, 5, 5);
        pass(StallWatch.FAILURE_LIMIT);
        assertThat(watch.isStalled()).isTrue();
        assertThat(failures).isEmpty();
        pass(StallWatch.FAILURE_LIMIT);
        assertThat(failures).hasSize(1);
        assertThat(stepDowns).hasValue(0);
    }

    private void pass(Duration time) {
        for (long check = 0; check < time.dividedBy(StallWatch.PERIOD); check++) {
            watch.check();
        }
    }
}
