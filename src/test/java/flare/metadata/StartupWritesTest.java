package flare.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import flare.model.Fault;
import flare.model.FlareException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class StartupWritesTest {

    private static final Duration LIMIT = Duration.ofSeconds(30);

    private final StartupWrites writes = new StartupWrites();
    private final AtomicInteger attempts = new AtomicInteger();

    @Test
    void retriesAWriteThatThrows() {
        writes.submit("write", () -> {
            if (attempts.incrementAndGet() < 3) {
                throw new FlareException(Fault.UNAVAILABLE, "No leader");
            }
            return CompletableFuture.allOf();
        });

        assertThat(writes.whenCommitted()).succeedsWithin(LIMIT);
        assertThat(attempts).hasValue(3);
    }

    @Test
    void closingFailsThePendingWritesAndPreventsFurtherAttempts() {
        Supplier<CompletionStage<?>> unanswered = () -> {
            attempts.incrementAndGet();
            return new CompletableFuture<>();
        };
        writes.submit("write", unanswered);
        CompletionStage<Void> committed = writes.whenCommitted();
        assertThat(committed).isNotDone();

        writes.close();
        writes.submit("write", unanswered);

        assertThat(committed).isCompletedExceptionally();
        assertThat(attempts).hasValue(1);
    }

    @Test
    void theFeatureLevelRisesOnlyAfterThePendingWrites() {
        Metadata metadata = writes.guard(new InMemoryMetadata());
        var raise = new Command.RaiseFeatureLevel(FeatureLevel.SUPPORTED);
        CompletableFuture<Void> pending = new CompletableFuture<>();
        writes.submit("record the upgrade", () -> pending);

        assertThat(metadata.submit(raise))
                .failsWithin(LIMIT)
                .withThrowableThat()
                .withMessageContaining("must first record the upgrade");
        assertThat(metadata.submit(new Command.ControlWorker("scrub", Command.WorkerAction.PAUSE)))
                .succeedsWithin(LIMIT);

        pending.complete(null);
        assertThat(metadata.submit(raise)).succeedsWithin(LIMIT);
    }
}
