package flare.background.repair.heal;

import static org.assertj.core.api.Assertions.assertThat;

import flare.config.DataSettings;
import flare.config.Settings;
import flare.data.DataNode.CopyReceipt;
import flare.data.DataNode.PullRequest;
import flare.data.store.FileChunkStore;
import flare.data.store.LocalDataNode;
import flare.data.wire.DataNodeClients;
import flare.data.wire.NodeCredentials;
import flare.http.token.ClusterSecret;
import flare.model.BlobId;
import flare.model.ChunkId;
import flare.model.NodeId;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Heals a chunk with two copies, one of them on a node that accepts connections but never responds. */
class HungSourceTest {

    private static final ChunkId CHUNK = new ChunkId(new BlobId(1, 1), 0);
    private static final NodeId TARGET = new NodeId(3);
    private static final UUID CLUSTER = new UUID(0, 9);
    private static final UUID HUNG = new UUID(0, 1);

    private final ActorSystem<Void> system = ActorSystem.create(Behaviors.<Void>empty(), "hung-source");
    private final DataSettings settings =
            Settings.load("flare.data { reserve = 0.0, stall-timeout = 100ms }").data();
    private final DataNodeClients clients = new DataNodeClients(
            system,
            new NodeCredentials(
                    ClusterSecret.of("a secret for tests only, 32 bytes and more"),
                    () -> CLUSTER,
                    settings.tokenTtl(),
                    Clock.systemUTC()),
            settings,
            Optional.empty());

    @AfterEach
    void stop() {
        clients.close();
        system.terminate();
    }

    @Test
    void aTargetInTheLeadersProcessIsNotConsideredHungAndUsesTheOtherSource(@TempDir Path directory)
            throws IOException {
        PullTargets targets = new PullTargets(node -> true, Duration.ofMinutes(1));
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                LocalDataNode good = node(directory.resolve("good"), Optional.empty());
                LocalDataNode target = node(directory.resolve("target"), Optional.of(good))) {
            URI url = URI.create("http://127.0.0.1:" + silent.getLocalPort());
            CopyReceipt copy = Source.single(ByteString.fromString("content"))
                    .runWith(good.put(CHUNK, 7), system)
                    .toCompletableFuture()
                    .join();

            CompletableFuture<CopyReceipt> vain =
                    targets.withTimeout(TARGET, target.pull(CHUNK, order(HUNG, url, copy)));
            assertThat(vain.handle((pulled, failure) -> failure).join())
                    .hasMessageContaining("No response within")
                    .hasMessageContaining(url.toString());
            assertThat(targets.isAvailable(TARGET)).isTrue();
            assertThat(targets.withTimeout(TARGET, target.pull(CHUNK, order(good.uuid(), url, copy)))
                            .join())
                    .isEqualTo(copy);
        }
    }

    private static PullRequest order(UUID source, URI url, CopyReceipt copy) {
        return new PullRequest(source, url, copy.length(), copy.crc32c(), 5);
    }

    /** @param peer a node in the same process, from which this node pulls without a connection */
    private LocalDataNode node(Path directory, Optional<LocalDataNode> peer) {
        FileChunkStore store =
                FileChunkStore.open(directory, Optional.empty(), Optional.empty(), settings, Clock.systemUTC());
        store.adoptCluster(CLUSTER);
        return new LocalDataNode(
                store,
                order -> order.sourceUuid().equals(HUNG) ? clients.at(HUNG, order.sourceUrl()) : peer.orElseThrow(),
                Materializer.matFromSystem(system.classicSystem()));
    }
}
