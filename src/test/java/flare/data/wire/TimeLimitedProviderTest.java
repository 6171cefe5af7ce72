package flare.data.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.data.DataNode.CopyContent;
import flare.data.DataNodeException;
import flare.model.BlobId;
import flare.model.ChunkId;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class TimeLimitedProviderTest {

    private static final ChunkId CHUNK = new ChunkId(new BlobId(1, 1), 0);

    private final FakeDataNode node = new FakeDataNode(UUID.randomUUID());
    private final TimeLimitedProvider provider = new TimeLimitedProvider(node, Duration.ofMillis(100));

    private static void assertUnreachable(CompletionStage<?> result) {
        assertThatThrownBy(() -> result.toCompletableFuture().join())
                .cause()
                .hasMessageContaining("no data received")
                .isInstanceOfSatisfying(
                        DataNodeException.class,
                        failure -> assertThat(failure.kind()).isEqualTo(DataNodeException.Kind.UNREACHABLE));
    }

    @Test
    void failsIfTheCopyDoesNotOpen() {
        node.silent = true;

        assertUnreachable(provider.get(CHUNK, 0, 1));
    }

    @Test
    void failsIfTheBytesStall() {
        node.copies.put(CHUNK, new FakeDataNode.Copy(ByteString.fromString("bytes"), 1));
        node.appended = Source.never();
        CopyContent content = provider.get(CHUNK, 0, 1).toCompletableFuture().join();

        ActorSystem system = ActorSystem.create("time-limited");
        try {
            assertUnreachable(content.bytes().runWith(Sink.ignore(), system));
        } finally {
            system.terminate();
        }
    }
}
