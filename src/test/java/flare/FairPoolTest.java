package flare;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.ActorSystem;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FairPoolTest {

    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final int THREADS = 2;

    private final AtomicBoolean over = new AtomicBoolean();
    private final ActorSystem system = ActorSystem.create(
            "fair",
            ConfigFactory.parseString("""
                            pekko.actor.default-dispatcher.fork-join-executor.parallelism-max = %1$d
                            pekko.actor.internal-dispatcher.fork-join-executor.parallelism-max = %1$d
                            one-thread.fork-join-executor { parallelism-min = 1, parallelism-max = 1 }
                            """.formatted(THREADS))
                    .withFallback(ConfigFactory.parseResources("flare-pekko.conf"))
                    .withFallback(ConfigFactory.load())
                    .resolve());

    @AfterEach
    void stop() {
        over.set(true);
        system.terminate();
        assertThat(system.getWhenTerminated()).succeedsWithin(LIMIT);
    }

    @ParameterizedTest
    @ValueSource(strings = {"default-dispatcher", "internal-dispatcher"})
    void runsExternalTasksWhileAllThreadsHaveLocalWork(String name) throws InterruptedException {
        Executor dispatcher = system.dispatchers().lookup("pekko.actor." + name);
        CountDownLatch begun = new CountDownLatch(1);
        dispatcher.execute(() -> {
            for (int i = 0; i < 100; i++) {
                againAndAgain(dispatcher);
            }
            begun.countDown();
        });
        begun.await();

        for (int i = 0; i < 1_000; i++) {
            assertThat(CompletableFuture.supplyAsync(Thread::currentThread, dispatcher))
                    .succeedsWithin(LIMIT)
                    .satisfies(thread -> assertThat(thread.getName()).startsWith("fair-pekko.actor." + name));
        }
    }

    private void againAndAgain(Executor dispatcher) {
        if (!over.get()) {
            dispatcher.execute(() -> againAndAgain(dispatcher));
        }
    }

    @Test
    void catchesUpWithABacklogOfExternalTasks() {
        Executor dispatcher = system.dispatchers().lookup("one-thread");
        AtomicInteger externalRuns = new AtomicInteger();
        CompletableFuture<Boolean> begun = new CompletableFuture<>();
        CompletableFuture<Boolean> submitted = new CompletableFuture<>();
        CompletableFuture<Integer> runsAfterLocalWork = new CompletableFuture<>();
        dispatcher.execute(() -> {
            begun.complete(true);
            // A plain wait, because join() would let the pool start a second thread.
            while (!submitted.isDone()) {
                Thread.onSpinWait();
            }
            repeat(dispatcher, 4_000, () -> runsAfterLocalWork.complete(externalRuns.get()));
        });
        assertThat(begun).succeedsWithin(LIMIT);

        for (int i = 0; i < 10_000; i++) {
            dispatcher.execute(externalRuns::incrementAndGet);
        }
        submitted.complete(true);

        assertThat(runsAfterLocalWork)
                .succeedsWithin(LIMIT)
                .satisfies(runs -> assertThat(runs).isGreaterThan(9_000));
    }

    private static void repeat(Executor dispatcher, int times, Runnable atEnd) {
        dispatcher.execute(times == 0 ? atEnd : () -> repeat(dispatcher, times - 1, atEnd));
    }

    @Test
    void aFatalErrorEndsTheActorSystem() {
        system.dispatcher().execute(() -> {
            throw new LinkageError("injected");
        });

        assertThat(system.getWhenTerminated()).succeedsWithin(LIMIT);
    }
}
