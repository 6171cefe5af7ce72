package flare.util;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PollerTest {

    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final Duration PERIOD = Duration.ofMillis(10);

    private final List<Poller> pollers = new ArrayList<>();
    private final CompletableFuture<Boolean> released = new CompletableFuture<>();

    @AfterEach
    void stopPollers() {
        released.complete(true);
        pollers.forEach(Poller::shutdown);
    }

    @ParameterizedTest
    @CsvSource({"0, 1000", "3, 997", "500, 500", "999, 500", "7250, 750", "-750, 750"})
    void runsAtTheNextMultipleOfThePeriodButPausesForHalfAPeriod(long nowMillis, long delayMillis) {
        assertThat(Poller.untilNextRun(nowMillis * 1_000_000, Duration.ofSeconds(1)))
                .isEqualTo(Duration.ofMillis(delayMillis));
    }

    @Test
    void hungTasksStopOnlyTheirOwnPollers() throws InterruptedException {
        CountDownLatch hung = new CountDownLatch(20);
        AtomicInteger behindHungTasks = new AtomicInteger();
        for (long i = hung.getCount(); i > 0; i--) {
            Poller poller = newPoller();
            poller.execute(() -> {
                hung.countDown();
                released.join();
            });
            poller.repeat(Duration.ZERO, PERIOD, behindHungTasks::incrementAndGet);
        }
        CountDownLatch runs = new CountDownLatch(10);
        newPoller().repeat(Duration.ZERO, PERIOD, runs::countDown);

        assertThat(hung.await(1, TimeUnit.MINUTES)).isTrue();
        assertThat(runs.await(1, TimeUnit.MINUTES)).isTrue();
        assertThat(behindHungTasks).hasValue(0);
    }

    @Test
    void asksForThePeriodAfterEachRunAndEndsWithThePoller() throws InterruptedException {
        Poller poller = newPoller();
        AtomicInteger runs = new AtomicInteger();
        poller.repeat(Duration.ZERO, () -> runs.get() < 3 ? PERIOD : Duration.ofDays(1), runs::incrementAndGet);
        await().atMost(LIMIT).during(PERIOD.multipliedBy(20)).until(() -> runs.get() == 3);

        poller.shutdown();
        assertThat(poller.awaitTermination(1, TimeUnit.MINUTES)).isTrue();
    }

    @Test
    void repeatsATaskThatHasFailed() throws InterruptedException {
        CountDownLatch runs = new CountDownLatch(3);
        newPoller().repeat(Duration.ZERO, PERIOD, () -> {
            runs.countDown();
            throw new OutOfMemoryError("unable to create native thread");
        });

        assertThat(runs.await(1, TimeUnit.MINUTES)).isTrue();
    }

    @Test
    void releasesDelayedTasksAtShutdown() {
        Poller poller = newPoller();
        WeakReference<Runnable> task = new WeakReference<>(scheduleTask(poller));
        poller.shutdown();

        await().atMost(LIMIT).until(() -> {
            System.gc();
            return task.refersTo(null);
        });
    }

    private static Runnable scheduleTask(Poller poller) {
        Runnable task = new AtomicInteger()::incrementAndGet;
        poller.schedule(Duration.ofDays(1), task);
        return task;
    }

    @Test
    void suppressesTheLogOnlyForPollersOfTheWarmUp() {
        Poller real = newPoller();
        try (Unlogged _ = Unlogged.open()) {
            assertThat(CompletableFuture.supplyAsync(Unlogged::isThisThread, newPoller())
                            .join())
                    .isTrue();
            assertThat(CompletableFuture.supplyAsync(Unlogged::isThisThread, real)
                            .join())
                    .isFalse();
        }
    }

    private Poller newPoller() {
        pollers.add(new Poller());
        return pollers.getLast();
    }
}
