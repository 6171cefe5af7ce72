package flare.node.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.StartFailedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ShutdownStackTest {

    private final ShutdownStack shutdown = new ShutdownStack();
    private final List<String> closed = new ArrayList<>();

    @AfterEach
    void clearInterrupt() {
        Thread.interrupted();
    }

    @Test
    void closesInReverseOrderDespiteFailures() {
        shutdown.add("first", () -> closed.add("first"));
        shutdown.add("second", () -> {
            throw new IllegalStateException("injected");
        });
        shutdown.add("third", () -> {
            throw new LinkageError("injected");
        });
        shutdown.add("fourth", () -> closed.add("fourth"));
        shutdown.close();
        assertThat(closed).containsExactly("fourth", "first");
    }

    @Test
    void interruptDoesNotAbortCloseAndIsPreserved() {
        Thread caller = Thread.currentThread();
        CompletableFuture<Void> drained = new CompletableFuture<>();
        shutdown.add("port", () -> {
            drained.completeOnTimeout(null, 100, TimeUnit.MILLISECONDS);
            Await.stopped(drained, Duration.ofSeconds(10));
            closed.add("port");
            caller.interrupt();
        });
        caller.interrupt();
        shutdown.close();
        assertThat(closed).containsExactly("port");
        assertThat(Thread.interrupted()).isTrue();
    }

    @Test
    void closesComponentAddedAfterShutdownImmediately() {
        shutdown.close();
        Thread.currentThread().interrupt();
        assertThatThrownBy(() -> shutdown.add("late", () -> {
                    Thread.sleep(1);
                    closed.add("late");
                }))
                .isInstanceOf(StartFailedException.class);
        assertThat(closed).containsExactly("late");
        assertThat(Thread.interrupted()).isTrue();
    }
}
