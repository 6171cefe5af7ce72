package flare.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import flare.model.BucketName;
import flare.model.Fault;
import flare.model.FlareException;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class MeteredMetadataTest {

    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
    private final ManualMetadata delegate = new ManualMetadata();
    private long now;
    private final Metadata metadata = new MeteredMetadata(delegate, registry, () -> now);

    /** A fake whose responses are completed by the test. */
    private static final class ManualMetadata implements Metadata {

        private final CompletableFuture<Object> response = new CompletableFuture<>();
        private Duration limit = Duration.ZERO;

        @Override
        @SuppressWarnings("unchecked") // The test only uses Object as the result type.
        public <R> CompletionStage<R> submit(Command<R> command, Duration limit) {
            this.limit = limit;
            return (CompletionStage<R>) response;
        }

        @Override
        @SuppressWarnings("unchecked") // The test only uses Object as the result type.
        public <R> CompletionStage<R> read(Query<R> query) {
            return (CompletionStage<R>) response;
        }

        @Override
        public Session session() {
            throw new UnsupportedOperationException();
        }

        @Override
        public RaftStatus status() {
            return new RaftStatus("a", Optional.empty(), 0, OptionalLong.empty(), 0, 0, false, Set.of(), -1);
        }
    }

    @Test
    void countsAndTimesPendingCommands() {
        metadata.submit(new Command.CreateBucket(new BucketName("object")));

        assertThat(pending("flare.metadata.commands.pending")).isEqualTo(1);
        now = 3_000_000;
        delegate.response.completeExceptionally(new FlareException(Fault.UNAVAILABLE, "no leader"));

        assertThat(pending("flare.metadata.commands.pending")).isZero();
        assertThat(registry.get("flare.metadata.commit").timer().totalTime(TimeUnit.MILLISECONDS))
                .isEqualTo(3);
    }

    @Test
    void passesOnTheCallersLimit() {
        metadata.submit(new Command.CreateBucket(new BucketName("object")), Duration.ofSeconds(7));
        assertThat(delegate.limit).isEqualTo(Duration.ofSeconds(7));
    }

    @Test
    void countsAndTimesPendingQueries() {
        metadata.read(new Query.GetCluster());

        assertThat(pending("flare.metadata.queries.pending")).isEqualTo(1);
        now = 2_000_000;
        delegate.response.complete(Optional.empty());

        assertThat(pending("flare.metadata.queries.pending")).isZero();
        assertThat(registry.get("flare.metadata.read").timer().count()).isEqualTo(1);
    }

    private double pending(String name) {
        return registry.get(name).gauge().value();
    }
}
