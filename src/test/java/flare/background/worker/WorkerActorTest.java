package flare.background.worker;

import static org.assertj.core.api.Assertions.assertThat;

import flare.metadata.ChangeSignal;
import flare.model.Fault;
import flare.model.FlareException;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.LoggingTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class WorkerActorTest {

    private static final Duration SHORT = Duration.ofMillis(300);
    private static final WorkerActor.Pace PACE = new WorkerActor.Pace(1, Duration.ofHours(1));

    private final ActorTestKit kit = ActorTestKit.create();
    private final TestProbe<String> steps = kit.createTestProbe();
    private final AtomicLong nowNanos = new AtomicLong();
    private final ChangeSignal changes = new ChangeSignal(nowNanos::get);

    @AfterEach
    void stop() {
        kit.shutdownTestKit();
    }

    @Test
    void delaysTheNextStepAccordingToTheRateLimit() {
        start(Duration.ZERO);
        steps.expectMessage("step");
        steps.expectNoMessage(SHORT);
    }

    @Test
    void subtractsTheStepDurationFromTheDelay() {
        start(Duration.ofHours(1));
        for (int i = 0; i < 5; i++) {
            steps.expectMessage("step");
        }
        assertThat(nowNanos.get()).isPositive();
    }

    @Test
    void warnsOfUnavailableMetadataOnlyIfTheOutageLasts() {
        Supplier<Worker.Step> failing = () -> {
            steps.ref().tell("step");
            throw new FlareException(Fault.UNAVAILABLE, "no session at " + nowNanos.get());
        };
        LoggingTestKit.warn("no session at 0").withOccurrences(0).expect(kit.system(), () -> {
            start(failing, new WorkerActor.Pace(1, Duration.ofMillis(20)));
            return steps.receiveSeveralMessages(3);
        });

        LoggingTestKit.warn("Worker heal failed")
                .withCheckExcess(false)
                .expect(
                        kit.system(),
                        () -> nowNanos.addAndGet(Duration.ofSeconds(10).toNanos()));
    }

    @Test
    void anIdleWorkerSleepsUntilTheSignalIsRaisedAndThenPollsAgain() {
        startInQuietCluster(Worker.Step.Idle.untilChange(Duration.ofMillis(1)));
        steps.expectMessage("step");
        steps.expectNoMessage(SHORT);

        changes.raise();

        assertThat(steps.receiveSeveralMessages(3)).hasSize(3);
    }

    @Test
    void aSleepingWorkerMeetsItsOwnDeadline() {
        startInQuietCluster(Worker.Step.Idle.untilChangeOr(Duration.ofMillis(20), Duration.ofMillis(1)));

        assertThat(steps.receiveSeveralMessages(3)).hasSize(3);
    }

    @Test
    void aWorkerThatWaitsForSomethingElseKeepsPolling() {
        startInQuietCluster(new Worker.Step.Idle(Duration.ofMillis(1)));

        assertThat(steps.receiveSeveralMessages(3)).hasSize(3);
    }

    private void startInQuietCluster(Worker.Step result) {
        nowNanos.addAndGet(ChangeSignal.SETTLE_TIME.toNanos());
        start(
                () -> {
                    steps.ref().tell("step");
                    return result;
                },
                PACE);
    }

    /** Starts a worker whose steps move one hour's worth of bytes and take the given time. */
    private void start(Duration taken) {
        start(
                () -> {
                    nowNanos.addAndGet(taken.toNanos());
                    steps.ref().tell("step");
                    return new Worker.Step.Busy(3_600);
                },
                PACE);
    }

    private void start(Supplier<Worker.Step> step, WorkerActor.Pace pace) {
        Worker worker = new Worker() {
            @Override
            public String name() {
                return "heal";
            }

            @Override
            public Step step() {
                return step.get();
            }

            @Override
            public Stats stats() {
                return new Stats(0, 0, "", Optional.empty());
            }
        };
        kit.spawn(WorkerActor.create(
                worker,
                WorkerActor.Handover.first(),
                pace,
                new ProgressBoard(new SimpleMeterRegistry()),
                changes,
                nowNanos::get));
    }
}
