package flare.node.startup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.StartFailedException;
import flare.metadata.Command;
import flare.metadata.ForwardingMetadata;
import flare.metadata.InMemoryMetadata;
import flare.metadata.Metadata;
import flare.metadata.Query;
import flare.model.BucketName;
import flare.model.CanonicalId;
import flare.model.Fault;
import flare.model.FlareException;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Tests that a start survives reads that fail during an election or a change of the serving peer. */
class StartupReadsTest {

    private final InMemoryMetadata metadata = new InMemoryMetadata();

    @Test
    void repeatsTheSearchForTracesOfCredentials() {
        CredentialTraces traces = new CredentialTraces(failingEveryOtherRead(Fault.UNAVAILABLE), Set.of());
        assertThat(traces.exist()).isFalse();

        metadata.submit(new Command.CreateBucket(
                        new BucketName("photos"), "a".repeat(CanonicalId.LENGTH), Map.of(), false))
                .toCompletableFuture()
                .join();
        assertThat(traces.exist()).isTrue();
    }

    @Test
    void aPermanentFailureEndsTheStart() {
        assertThatThrownBy(new CredentialTraces(failingEveryOtherRead(Fault.INTERNAL), Set.of())::exist)
                .isInstanceOf(StartFailedException.class)
                .hasMessageContaining("injected");
    }

    @Test
    void anUnreadableFeatureLevelCountsAsNotReached() {
        Metadata failing = failingEveryOtherRead(Fault.UNAVAILABLE);
        assertThat(ClusterInitializer.hasSupportedLevel(failing)).isFalse();
        assertThat(ClusterInitializer.hasSupportedLevel(failing)).isTrue();
    }

    private Metadata failingEveryOtherRead(Fault fault) {
        AtomicInteger reads = new AtomicInteger();
        return new ForwardingMetadata(() -> metadata) {
            @Override
            public <R> CompletionStage<R> read(Query<R> query) {
                return reads.getAndIncrement() % 2 == 0
                        ? CompletableFuture.failedFuture(new FlareException(fault, "injected"))
                        : super.read(query);
            }

            @Override
            public <R> CompletionStage<R> readStale(Query<R> query) {
                return read(query);
            }
        };
    }
}
