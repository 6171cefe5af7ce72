package flare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.Scheduler;
import org.apache.pekko.actor.SchedulerException;
import org.apache.pekko.dispatch.ExecutionContexts;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import scala.concurrent.ExecutionContext;

class TicklessSchedulerTest {

    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final Duration NEVER = Duration.ofDays(1);
    private static final Duration SOON = Duration.ofMillis(1);

    /** Runs tasks on the scheduler's thread, so that their order is visible. */
    private static final ExecutionContext DIRECT = ExecutionContexts.fromExecutor(Runnable::run);

    private final ActorSystem system = ActorSystem.create(
            "tickless",
            ConfigFactory.parseResources("flare-pekko.conf")
                    .withFallback(ConfigFactory.load())
                    .resolve());
    private final Scheduler scheduler = system.scheduler();

    @AfterEach
    void stop() {
        system.terminate();
        assertThat(system.getWhenTerminated()).succeedsWithin(LIMIT);
    }

    @Test
    void runsTimersInTheOrderOfTheirDeadlines() {
        List<String> runs = new CopyOnWriteArrayList<>();
        scheduler.scheduleOnce(Duration.ofNanos(Long.MAX_VALUE), () -> runs.add("never"), DIRECT);
        scheduler.scheduleOnce(Duration.ZERO, () -> runs.add("now"), DIRECT);
        scheduler.scheduleOnce(SOON, () -> runs.add("first"), DIRECT);
        scheduler.scheduleOnce(SOON, () -> runs.add("second"), DIRECT);

        assertThat(after(Duration.ofMillis(30))).succeedsWithin(LIMIT);

        assertThat(scheduler).isInstanceOf(TicklessScheduler.class);
        assertThat(runs).containsExactly("now", "first", "second");
    }

    @Test
    void keepsRunningTimersAfterAnError() {
        scheduler.scheduleOnce(
                SOON,
                () -> {
                    throw new AssertionError("injected");
                },
                DIRECT);

        assertThat(after(Duration.ofMillis(30))).succeedsWithin(LIMIT);
    }

    @Test
    void anEarlierTimerWakesTheSleepingThread() {
        scheduler.scheduleOnce(NEVER, () -> {}, DIRECT);

        for (int i = 0; i < 20; i++) {
            assertThat(after(SOON)).succeedsWithin(LIMIT);
        }
    }

    @Test
    void eachTimerIsEitherCanceledOrRunOnce() {
        AtomicInteger runs = new AtomicInteger();
        List<Cancellable> timers = IntStream.range(0, 20_000)
                .parallel()
                .mapToObj(i -> scheduler.scheduleOnce(i % 2 == 0 ? SOON : NEVER, runs::incrementAndGet, DIRECT))
                .toList();

        long canceled = timers.parallelStream().filter(Cancellable::cancel).count();

        assertThat(after(SOON)).succeedsWithin(LIMIT);
        assertThat(runs.get() + canceled).isEqualTo(timers.size());
        assertThat(timers.stream().filter(Cancellable::isCancelled).count()).isEqualTo(canceled);
        assertThat(timers).noneMatch(Cancellable::cancel);
    }

    @Test
    void repeatsTimersUntilTheyAreCanceled() {
        AtomicInteger rateRuns = new AtomicInteger();
        AtomicInteger delayRuns = new AtomicInteger();
        List<Cancellable> timers = List.of(
                scheduler.scheduleAtFixedRate(Duration.ZERO, SOON, rateRuns::incrementAndGet, DIRECT),
                scheduler.scheduleWithFixedDelay(Duration.ZERO, SOON, delayRuns::incrementAndGet, DIRECT));
        await().until(() -> rateRuns.get() > 3 && delayRuns.get() > 3);

        assertThat(timers).allMatch(Cancellable::cancel);
        assertThat(after(SOON)).succeedsWithin(LIMIT);
        int runs = rateRuns.get() + delayRuns.get();

        assertThat(after(Duration.ofMillis(30))).succeedsWithin(LIMIT);
        assertThat(rateRuns.get() + delayRuns.get()).isEqualTo(runs);
    }

    @Test
    void closingRunsOnlyTheMarkedTasksAndRejectsNewOnes() {
        List<String> runs = new CopyOnWriteArrayList<>();
        Scheduler.TaskRunOnClose marked = () -> runs.add("marked");
        scheduler.scheduleOnce(NEVER, marked, DIRECT);
        scheduler.scheduleOnce(NEVER, () -> runs.add("plain"), DIRECT);

        stop();

        assertThat(runs).containsExactly("marked");
        assertThatThrownBy(() -> after(SOON))
                .isInstanceOf(IllegalStateException.class)
                .hasCauseInstanceOf(SchedulerException.class);
    }

    private CompletionStage<Boolean> after(Duration delay) {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        scheduler.scheduleOnce(delay, () -> done.complete(true), DIRECT);
        return done;
    }
}
