package flare.sync.replication.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.Test;

class LocalContentTest {

    @Test
    void timeoutCancelsAStalledRead() {
        ActorTestKit kit = ActorTestKit.create();
        try {
            CompletableFuture<Boolean> ended = new CompletableFuture<>();
            Source<ByteString, ?> stalled = Source.<ByteString>never()
                    .watchTermination((_, done) -> done.handle((result, failure) -> ended.complete(true)));
            assertThat(LocalContent.collect(stalled, Duration.ofMillis(1), kit.system()))
                    .failsWithin(Duration.ofSeconds(30));
            assertThat(ended).succeedsWithin(Duration.ofSeconds(30));
        } finally {
            kit.shutdownTestKit();
        }
    }
}
