package flare.background.worker;

import static org.assertj.core.api.Assertions.assertThat;

import flare.background.worker.Worker.Step;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class YieldingWorkerTest {

    private Duration now = Duration.ZERO;
    private Duration stepTime = Duration.ofSeconds(1);
    private boolean busy = true;
    private int steps;

    private final Worker worker = new YieldingWorker(new Mover(), () -> busy, () -> now.toNanos());

    private final class Mover implements Worker {
        @Override
        public String name() {
            return "mover";
        }

        @Override
        public Step step() {
            steps++;
            now = now.plus(stepTime);
            return new Step.Busy(0);
        }

        @Override
        public Stats stats() {
            return Stats.NOTHING;
        }
    }

    @Test
    void worksAFifthOfTheTimeOnABusyMachine() {
        runUntil(Duration.ofSeconds(100));

        assertThat(steps).isEqualTo(20);
        assertThat(worker.stats().note()).contains("CPUs are busy");
    }

    @Test
    void endsAPauseAsSoonAsTheMachineIsIdle() {
        runUntil(Duration.ofSeconds(2));
        busy = false;
        runUntil(Duration.ofSeconds(10));

        assertThat(steps).isEqualTo(9);
        assertThat(worker.stats().note()).isEmpty();
    }

    @Test
    void oneIdleMomentDoesNotCancelThePause() {
        runUntil(Duration.ofSeconds(1));
        busy = false;
        runUntil(Duration.ofSeconds(2));
        busy = true;
        runUntil(Duration.ofSeconds(10));

        assertThat(steps).isEqualTo(2);
    }

    @Test
    void addsUpThePausesOfShortSteps() {
        stepTime = Duration.ofMillis(1);
        runUntil(Duration.ofSeconds(10));

        assertThat(steps).isEqualTo(2000);
    }

    @Test
    void limitsThePauseAfterAVeryLongStep() {
        stepTime = Duration.ofHours(1);
        runUntil(Duration.ofMinutes(62));

        assertThat(steps).isEqualTo(2);
    }

    private void runUntil(Duration end) {
        while (now.compareTo(end) < 0) {
            if (worker.step() instanceof Step.Paced(Duration pause)) {
                now = now.plus(pause);
            }
        }
    }
}
