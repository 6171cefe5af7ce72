package flare.node;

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

    private final ShutdownStack closing = new ShutdownStack();
    private final List<String> closed = new ArrayList<>();

    @AfterEach
    void clearInterrupt() {
        Thread.interrupted();
    }

    @Test
    void closesInReverseOrderDespiteFailures() {
        closing.add("first", () -> closed.add("first"));
        closing.add("second", () -> {
            throw new IllegalStateException("planted");
        });
        closing.add("third", () -> {
            throw new LinkageError("planted");
        });
        closing.add("fourth", () -> closed.add("fourth"));
        closing.close();
        assertThat(closed).containsExactly("fourth", "first");
    }

    @Test
    void interruptDoesNotAbortCloseAndIsPreserved() {
        Thread caller = Thread.currentThread();
        CompletableFuture<Void> drained = new CompletableFuture<>();
        closing.add("port", () -> {
            drained.completeOnTimeout(null, 100, TimeUnit.MILLISECONDS);
            Await.stopped(drained, Duration.ofSeconds(10));
            closed.add("port");
            caller.interrupt();
        });
        caller.interrupt();
        closing.close();
        assertThat(closed).containsExactly("port");
        assertThat(Thread.interrupted()).isTrue();
    }

    @Test
    void closesComponentAddedAfterShutdownImmediately() {
        closing.close();
        Thread.currentThread().interrupt();
        assertThatThrownBy(() -> closing.add("late", () -> {
                    Thread.sleep(1);
                    closed.add("late");
                }))
                .isInstanceOf(StartFailedException.class);
        assertThat(closed).containsExactly("late");
        assertThat(Thread.interrupted()).isTrue();
    }
}
