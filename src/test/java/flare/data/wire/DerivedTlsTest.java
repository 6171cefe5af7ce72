package flare.data.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.chunk.BlockCrcs;
import flare.chunk.BlockVerifier;
import flare.data.DataNode;
import flare.data.DataNodeException;
import flare.http.server.HttpServer;
import flare.http.tls.NodeCertificate;
import flare.http.tls.TlsFiles;
import flare.http.token.ClusterSecret;
import flare.model.BlobId;
import flare.model.ByteRange;
import flare.model.ChunkId;
import flare.testing.Seed;
import flare.util.memory.BufferPool;
import java.io.ByteArrayOutputStream;
import java.net.URI;
import java.security.GeneralSecurityException;
import java.time.Clock;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.Random;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests a data node whose certificate is derived from the cluster secret, which makes it use the native TLS engine. */
class DerivedTlsTest {

    private static final String SECRET = "a".repeat(32);
    private static final String OTHER_SECRET = "b".repeat(32);

    private final NodePort port = new NodePort();
    private volatile ClusterSecret secret = ClusterSecret.of(SECRET);
    private final NodeCertificate own = NodeCertificate.derived(() -> secret.authoritySeeds(), Clock.systemUTC());
    private final HttpServer server = NodePort.get(
            new DataNodeServer(port.system, port.fake, NodePort.SECRET, cluster -> {}, port.settings, Clock.systemUTC())
                    .bind(
                            "127.0.0.1",
                            0,
                            Optional.of(own),
                            new StopNotice("stopping", Duration.ofSeconds(1), System::nanoTime)));
    private final NodeCertificate callers = certificate(ClusterSecret.of(SECRET));
    private final DataNodeClients clients = new DataNodeClients(
            port.system, port.credentials(NodePort.SECRET, NodePort.CLUSTER), port.settings, Optional.of(callers));
    private final DataNode node = clients.at(port.fake.uuid, URI.create("https://127.0.0.1:" + server.port()));

    @AfterEach
    void stop() {
        clients.close();
        NodePort.get(server.stop(Duration.ofMillis(200)));
        port.close();
    }

    @Test
    void transfersChunksBetweenAbortedTransfers() {
        Random random = new Random(Seed.VALUE);
        for (int ordinal = 0; ordinal < 10; ordinal++) {
            byte[] content = new byte[1_000_000 + random.nextInt(3_000_000)];
            random.nextBytes(content);
            ChunkId chunk = new ChunkId(new BlobId(1, 1), ordinal);
            int crc = NodePort.get(Source.single(ByteString.fromArray(content))
                            .runWith(node.put(chunk, content.length), port.system))
                    .crc32c();
            int wanted = ordinal % 2 == 0 ? content.length : 1 + random.nextInt(content.length);
            ByteArrayOutputStream received = new ByteArrayOutputStream();

            DataNode.CopyContent copy = NodePort.get(node.get(chunk, 0, BlockCrcs.blocks(content.length)));
            NodePort.get(copy.bytes()
                    .via(BlockVerifier.of(copy.crcs(), content.length, crc, new ByteRange(0, wanted)))
                    .runForeach(
                            piece -> {
                                received.write(piece.toArray());
                                BufferPool.release(piece);
                            },
                            port.system));

            assertThat(Arrays.mismatch(received.toByteArray(), Arrays.copyOf(content, wanted)))
                    .isEqualTo(-1);
        }
    }

    @Test
    void requiresAClientCertificateFromTheSameSecret() throws Exception {
        assertThat(TlsFiles.health(jdkClient(callers.keys()), server.port())).startsWith("HTTP/1.1 200");
        assertThat(TlsFiles.health(
                        jdkClient(certificate(ClusterSecret.of(OTHER_SECRET)).keys()), server.port()))
                .isEmpty();
        assertThat(TlsFiles.health(jdkClient(), server.port())).isEmpty();
    }

    @Test
    void clientRejectsAServerThatAcceptsItButHasAnotherSecret() {
        secret = ClusterSecret.of(OTHER_SECRET + "\n" + SECRET);

        assertThatThrownBy(() -> NodePort.get(node.health()))
                .isInstanceOf(DataNodeException.class)
                .hasMessageContaining("FLARE_CLUSTER_SECRET");
    }

    @Test
    void resumesNoSessionOfARemovedSecret() throws Exception {
        SSLContext client = jdkClient(callers.keys());
        for (int call = 0; call < 2; call++) {
            assertThat(TlsFiles.health(client, server.port())).startsWith("HTTP/1.1 200");
        }

        secret = ClusterSecret.of(OTHER_SECRET);

        assertThat(TlsFiles.health(client, server.port())).isEmpty();
    }

    private SSLContext jdkClient(KeyManager... keys) throws GeneralSecurityException {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys, new TrustManager[] {own.trust()}, null);
        return context;
    }

    private static NodeCertificate certificate(ClusterSecret secret) {
        return NodeCertificate.derived(secret::authoritySeeds, Clock.systemUTC());
    }
}
