package flare.background.worker;

import static org.assertj.core.api.Assertions.assertThat;

import flare.background.worker.Worker.Stats;
import flare.background.worker.Worker.Step;
import flare.metadata.ChangeSignal;
import flare.metadata.RaftStatus;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class CoordinatorTest {

    private static final Step LONG_PAUSE = new Step.Idle(Duration.ofHours(1));

    private static final WorkerActor.Pace PACE = new WorkerActor.Pace(1_000_000, Duration.ofMillis(5));

    private final ActorTestKit kit = ActorTestKit.create();
    private final SimpleMeterRegistry metrics = new SimpleMeterRegistry();
    private final ProgressBoard board = new ProgressBoard(metrics);
    private final AtomicLong signalNanos = new AtomicLong();
    private final ChangeSignal changes = new ChangeSignal(signalNanos::get);
    private volatile OptionalLong leading = OptionalLong.empty();
    private final List<Scripted> made = new CopyOnWriteArrayList<>();

    @AfterEach
    void stop() {
        kit.shutdownTestKit();
    }

    @Test
    void runsWorkersOnlyWhileLeadingAndMakesNewOnesForEachTerm() {
        coordinate(() -> new Step.Idle(Duration.ofMillis(1)));
        assertThat(made).isEmpty();
        leading = OptionalLong.of(4);
        Awaitility.await().until(() -> made.size() == 1 && made.get(0).steps.get() > 2);
        leading = OptionalLong.of(7);
        Awaitility.await().until(() -> made.size() == 2 && made.get(1).steps.get() > 2);
        assertThat(made.get(1).term).isEqualTo(7);
        leading = OptionalLong.empty();
        Awaitility.await().until(() -> board.reports().get(0).state() == Progress.State.STOPPED);
        long after = made.get(1).steps.get();
        kit.createTestProbe().expectNoMessage(Duration.ofMillis(50));
        assertThat(made.get(1).steps.get()).isLessThanOrEqualTo(after + 1);
    }

    @Test
    void aWorkerOfANewTermWaitsUntilItsPredecessorsHaveStopped() {
        CompletableFuture<Step> firstStep = new CompletableFuture<>();
        leading = OptionalLong.of(1);
        coordinate(firstStep::join);
        Awaitility.await().until(() -> made.size() == 1 && made.get(0).steps.get() == 1);

        try {
            for (int term = 2; term <= 3; term++) {
                leading = OptionalLong.of(term);
                Awaitility.await().until(() -> made.size() == leading.getAsLong());
            }
            kit.createTestProbe().expectNoMessage(Duration.ofMillis(50));
            assertThat(made).extracting(worker -> worker.steps.get()).containsExactly(1L, 0L, 0L);
        } finally {
            firstStep.complete(LONG_PAUSE);
        }

        Awaitility.await().until(() -> made.get(2).steps.get() == 1);
        assertThat(made).extracting(worker -> worker.stopped).containsExactly(true, true, false);
        assertThat(made.get(1).steps).hasValue(0);
    }

    @Test
    void noticesANewTermWhenTheSignalIsRaised() {
        signalNanos.set(Duration.ofHours(1).toNanos());
        leading = OptionalLong.of(4);
        coordinate(() -> LONG_PAUSE);
        Awaitility.await().until(() -> made.size() == 1);

        leading = OptionalLong.of(5);
        changes.raise();

        // The limit is shorter than the interval of the polls that run without a signal.
        Awaitility.await().atMost(Duration.ofSeconds(8)).until(() -> made.size() == 2);
    }

    @Test
    void wakesAWorkerDuringAStepOrAPauseAndStopsItWithTheTerm() {
        leading = OptionalLong.of(1);
        coordinate(() -> {
            if (made.get(0).steps.get() == 1) {
                made.get(0).wake.run();
            }
            return new Step.Idle(Duration.ofHours(1));
        });
        Awaitility.await().until(() -> !made.isEmpty() && made.get(0).steps.get() == 2);
        made.get(0).wake.run();
        Awaitility.await().until(() -> made.get(0).steps.get() == 3);
        assertThat(made.get(0).stopped).isFalse();

        leading = OptionalLong.empty();

        Awaitility.await().until(() -> made.get(0).stopped);
        assertThat(made.get(0).steps).hasValue(3);
    }

    @Test
    void reportsAndRetriesAFailedStep() {
        leading = OptionalLong.of(1);
        coordinate(() -> {
            throw new IllegalStateException("thrown by test");
        });
        Awaitility.await().until(() -> !made.isEmpty() && made.get(0).steps.get() > 2);
        Progress report = board.reports().get(0);
        assertThat(report.state()).isEqualTo(Progress.State.FAILING);
        assertThat(report.note()).contains("thrown by test");
    }

    @Test
    void rateLimitsStepsThatMoveBytes() {
        leading = OptionalLong.of(1);
        List<Long> at = new CopyOnWriteArrayList<>();
        // Take the time before the first step starts, because the delay is measured from the start of the step.
        long begun = System.nanoTime();
        coordinate(() -> {
            at.add(System.nanoTime());
            return at.size() < 3 ? new Step.Busy(100_000) : LONG_PAUSE;
        });
        Awaitility.await().until(() -> at.size() == 3);
        assertThat(at.get(1) - begun).isGreaterThan(Duration.ofMillis(90).toNanos());
        assertThat(at.get(2) - begun).isGreaterThan(Duration.ofMillis(190).toNanos());
    }

    @Test
    void reportsProgressAndAlarmsAsMetrics() {
        leading = OptionalLong.of(1);
        coordinate(() -> new Step.Paced(Duration.ofMillis(1)));
        Awaitility.await()
                .until(() -> metrics.find("flare.repair.alarm").gauge() != null
                        && metrics.get("flare.repair.done").gauge().value() >= 3);
        assertThat(metrics.get("flare.repair.alarm")
                        .tag("worker", "scripted")
                        .gauge()
                        .value())
                .isEqualTo(1);
        assertThat(metrics.get("flare.repair.left").gauge().value()).isEqualTo(10);
        Progress report = board.reports().get(0);
        assertThat(report.perSecond()).isPositive();
        assertThat(report.estimatedEnd()).isPresent();
    }

    @Test
    void aWorkerThatWaitsHasNoEstimatedEnd() {
        Progress report = Progress.of(
                "heal", Progress.State.IDLE, new Worker.Stats(3, 10, "node 4 is away", Optional.empty()), 0.5, "");
        assertThat(report.estimatedEnd()).isEmpty();
    }

    private void coordinate(Supplier<Step> step) {
        kit.spawn(Coordinator.create(
                () -> new RaftStatus("a", Optional.empty(), 1, leading, 1, 1, true, Set.of("a"), -1),
                changes,
                new Coordinator.Workers(
                        List::of,
                        term -> {
                            Scripted worker = new Scripted(term, step);
                            made.add(worker);
                            return new ArrayList<>(List.of(worker));
                        },
                        PACE),
                board,
                System::nanoTime));
    }

    private static final class Scripted implements Worker {
        final long term;
        final AtomicLong steps = new AtomicLong();
        volatile Runnable wake = () -> {};
        volatile boolean stopped;
        private final Supplier<Step> step;

        Scripted(long term, Supplier<Step> step) {
            this.term = term;
            this.step = step;
        }

        @Override
        public String name() {
            return "scripted";
        }

        @Override
        public void start(Runnable wake) {
            this.wake = wake;
        }

        @Override
        public void stop() {
            stopped = true;
        }

        @Override
        public Step step() {
            steps.incrementAndGet();
            return step.get();
        }

        @Override
        public Stats stats() {
            return new Stats(steps.get(), 10, "", Optional.of(Alarm.other("look here")));
        }
    }
}
