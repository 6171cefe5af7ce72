package flare.data.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.chunk.BlockCrcs;
import flare.data.DataNode.CopyContent;
import flare.data.DataNodeException;
import flare.model.BlobId;
import flare.model.ChunkId;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.Keep;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class TimeLimitedProviderTest {

    private static final ChunkId CHUNK = new ChunkId(new BlobId(1, 1), 0);

    private final FakeDataNode node = new FakeDataNode(UUID.randomUUID());
    private final ActorSystem system = ActorSystem.create("time-limited");
    private final TimeLimitedProvider provider =
            new TimeLimitedProvider(node, Duration.ofMillis(100), Materializer.matFromSystem(system));

    @AfterEach
    void stop() {
        system.terminate();
    }

    private static void assertUnreachable(CompletionStage<?> result) {
        assertThatThrownBy(() -> result.toCompletableFuture().join())
                .cause()
                .hasMessageContaining("no data received")
                .isInstanceOfSatisfying(
                        DataNodeException.class,
                        failure -> assertThat(failure.kind()).isEqualTo(DataNodeException.Kind.UNREACHABLE));
    }

    @Test
    void failsIfTheCopyDoesNotOpenAndCancelsItIfItOpensLater() {
        node.silent = true;
        assertUnreachable(provider.get(CHUNK, 0, 1));

        var late = Source.<ByteString>never().watchTermination(Keep.right()).preMaterialize(system);
        node.silentGet.complete(new CopyContent(1, new BlockCrcs(new int[1]), late.second()));

        assertThat(late.first()).succeedsWithin(Duration.ofSeconds(3));
    }

    @Test
    void failsIfTheBytesStall() {
        node.copies.put(CHUNK, new FakeDataNode.Copy(ByteString.fromString("bytes"), 1));
        node.appended = Source.never();
        CopyContent content = provider.get(CHUNK, 0, 1).toCompletableFuture().join();

        assertUnreachable(content.bytes().runWith(Sink.ignore(), system));
    }
}
