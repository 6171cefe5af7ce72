package flare;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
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
    void aFatalErrorEndsTheActorSystem() {
        system.dispatcher().execute(() -> {
            throw new LinkageError("injected");
        });

        assertThat(system.getWhenTerminated()).succeedsWithin(LIMIT);
    }
}
