package flare.data.wire;

import static flare.data.wire.NodePort.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.sun.net.httpserver.HttpServer;
import flare.chunk.BlockCrcs;
import flare.chunk.BlockVerifier;
import flare.data.DataNode;
import flare.data.DataNode.CopyContent;
import flare.data.DataNode.CopyReceipt;
import flare.data.DataNode.PullRequest;
import flare.data.DataNode.ReconstructRequest;
import flare.data.DataNode.ShardSource;
import flare.data.DataNodeException;
import flare.data.DataNodeException.Kind;
import flare.http.token.ClusterSecret;
import flare.http.token.SteadyClock;
import flare.model.BlobId;
import flare.model.ByteRange;
import flare.model.ChunkId;
import flare.model.layout.Coding;
import flare.testing.SetClock;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** Tests the real client against the real server over loopback. */
@Tag("slow")
class DataNodeHopTest {

    private static final ChunkId CHUNK = new ChunkId(new BlobId(5, 9), 2);
    private static final int BLOCK = BlockCrcs.BLOCK_BYTES;

    private final NodePort port = new NodePort();
    private final DataNode node = port.client();

    @AfterEach
    void stop() {
        port.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 100, BLOCK - 1, BLOCK, BLOCK + 1, 1 << 20, (5 << 20) + 77})
    void roundTripsAChunk(int length) {
        ByteString bytes = random(length);
        CopyReceipt expected = FakeDataNode.receipt(bytes);
        assertThat(put(CHUNK, bytes, 50_000, true)).isEqualTo(expected);
        assertThat(port.fake.bytes(CHUNK)).isEqualTo(bytes);

        CopyContent content = get(node.get(CHUNK, 0, Integer.MAX_VALUE));
        assertThat(content.chunkLength()).isEqualTo(length);
        assertThat(content.crcs().fold(length)).isEqualTo(expected.crc32c());
        assertThat(all(content)).isEqualTo(bytes);
        assertThat(get(node.verify(CHUNK))).isEqualTo(expected);
        assertIdle(1);
    }

    @Test
    void reportsAServerThatIsNotADataNode() throws IOException {
        HttpServer other = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        other.createContext("/", exchange -> {
            exchange.sendResponseHeaders(404, -1);
            exchange.close();
        });
        other.start();
        try {
            DataNode wrong = port.clientAt(
                    URI.create("http://127.0.0.1:" + other.getAddress().getPort()));
            assertThatThrownBy(() -> get(wrong.health())).hasMessageContaining("not a Flare data node");
        } finally {
            other.stop(0);
        }
    }

    @Test
    void acceptsABodyOfUnknownLength() {
        ByteString bytes = random(3_000_000);
        assertThat(put(CHUNK, bytes, 1_400_000, false)).isEqualTo(FakeDataNode.receipt(bytes));
        assertThat(port.fake.bytes(CHUNK)).isEqualTo(bytes);
    }

    @Test
    void readsAnyRangeOfBlocks() {
        ByteString bytes = random(5 * BLOCK + 10);
        put(CHUNK, bytes, BLOCK, true);
        for (int first = 0; first < 6; first++) {
            for (int blocks = 1; blocks <= 7; blocks++) {
                CopyContent content = get(node.get(CHUNK, first, blocks));
                assertThat(content.crcs().size()).isEqualTo(6);
                assertThat(all(content))
                        .isEqualTo(bytes.slice(first * BLOCK, Math.min(bytes.size(), (first + blocks) * BLOCK)));
            }
        }
        assertKind(Kind.REFUSED, node.get(CHUNK, 6, 1));
        await().until(() -> port.fake.openReads.get() == 0);
    }

    @ParameterizedTest
    @ValueSource(ints = {100, BLOCK, 3 * BLOCK + 7, 1 << 20})
    void keepsTheConnectionIfTheReaderCancelsAfterTheLastByte(int length) {
        ByteString bytes = random(length);
        put(CHUNK, bytes, length, true);
        for (int read = 0; read < 3; read++) {
            CopyContent content = get(node.get(CHUNK, 0, Integer.MAX_VALUE));
            BlockVerifier verified =
                    BlockVerifier.of(content.crcs(), length, content.crcs().fold(length), new ByteRange(0, length));
            assertThat(get(content.bytes()
                            .via(verified)
                            .runFold(ByteString.emptyByteString(), ByteString::concat, port.system)))
                    .isEqualTo(bytes);
            assertIdle(1);
        }
    }

    @Test
    void doesNotCountAConnectionThatCouldNotBeCreated() {
        NodeConnections nowhere = new NodeConnections(
                port.system.classicSystem(), URI.create("http://127.0.0.1:70000"), port.settings, Optional.empty());
        assertThatThrownBy(() -> get(nowhere.call(HttpRequest.GET("/health"), Duration.ofSeconds(1))))
                .isInstanceOf(RuntimeException.class);
        assertThat(nowhere.open()).isZero();
        nowhere.close();
    }

    @Test
    void supportsAllOtherCalls() {
        put(CHUNK, random(10), 10, true);
        ChunkId next = new ChunkId(new BlobId(5, 10), 0);
        put(next, random(10), 10, true);
        get(node.releaseTrash());
        assertThat(port.fake.trashReleased).hasValue(1);
        get(node.emptyTrash());
        assertThat(port.fake.trashEmptied).hasValue(1);
        assertThat(get(node.inventory(Optional.empty(), 100))).containsExactly(CHUNK, next);
        assertThat(get(node.inventory(Optional.of(CHUNK), 100))).containsExactly(next);
        assertThat(get(node.inventory(Optional.empty(), 1))).containsExactly(CHUNK);

        assertThat(get(node.measureSyncs())).isEqualTo(FakeDataNode.SYNCS);

        PullRequest order = new PullRequest(new UUID(1, 1), URI.create("http://127.0.0.1:9001"), 77, 0x80000001, 12);
        assertThat(get(node.pull(CHUNK, order))).isEqualTo(new CopyReceipt(77, 0x80000001));
        assertThat(port.fake.lastPull).isEqualTo(order);

        assertThat(get(node.delete(CHUNK, 5))).isTrue();
        assertThat(get(node.delete(CHUNK, 5))).isTrue();
        port.fake.copies.put(next, new FakeDataNode.Copy(random(10), 6));
        assertThat(get(node.delete(next, 6))).isFalse();
        assertThat(port.fake.copies).containsOnlyKeys(next);

        assertThat(get(node.health()).disk()).isEqualTo(DataNode.DiskState.FULL);
        assertThat(get(node.health()).setAside()).isEqualTo(2);
        assertThat(get(port.clients.identify(port.url())).uuid()).isEqualTo(port.fake.uuid);
    }

    @Test
    void sendsAReconstructRequestForTheWidestStripe() {
        URI url = URI.create("http://" + "long-name.".repeat(20) + "invalid:9001");
        List<ShardSource> sources = IntStream.range(0, Coding.MAX_DATA)
                .mapToObj(i -> new ShardSource(1_000_000 + i, 255 - i, new UUID(1, i), url, 4 << 20, -i))
                .toList();
        ReconstructRequest request = new ReconstructRequest(sources, 77, 0x80000001, 12);
        assertThat(get(node.reconstruct(CHUNK, request))).isEqualTo(new CopyReceipt(77, 0x80000001));
        assertThat(port.fake.lastReconstruct).isEqualTo(request);
    }

    @Test
    void passesOnARestoreRequest() {
        CopyReceipt expected = new CopyReceipt(77, 0x80000001);
        assertThat(get(node.restore(CHUNK, expected))).isEqualTo(expected);
    }

    @Test
    void acceptsAnIdenticalRewriteAndRejectsDifferentContent() {
        ByteString bytes = random(100_000);
        put(CHUNK, bytes, 10_000, true);
        assertThat(put(CHUNK, bytes, 10_000, true)).isEqualTo(FakeDataNode.receipt(bytes));
        assertKind(Kind.CONFLICT, store(CHUNK, random(100_001), 10_000, true));
        assertThat(port.fake.bytes(CHUNK)).isEqualTo(bytes);
    }

    @ParameterizedTest
    @EnumSource(Kind.class)
    void preservesTheKindOfEachFailure(Kind kind) {
        port.fake.failure = new DataNodeException(kind, "planned");
        assertKind(kind, node.get(CHUNK, 0, 1));
        assertKind(kind, node.verify(CHUNK));
        assertKind(kind, node.delete(CHUNK, 1));
        assertKind(kind, node.inventory(Optional.empty(), 1));
        assertKind(kind, store(CHUNK, random(100), 10, true));
        port.fake.failure = null;
        assertThat(put(CHUNK, random(10), 10, true).length()).isEqualTo(10);
    }

    /** A response to HEAD declares a length but has no body. */
    @Test
    void keepsItsConnectionsIfACopyIsMissing() {
        put(CHUNK, random(10), 10, true);
        assertIdle(1);
        assertKind(Kind.NOT_FOUND, node.verify(new ChunkId(new BlobId(9, 9), 0)));
        assertIdle(1);
    }

    @Test
    void abortsALongUploadAsSoonAsTheNodeRejectsIt() {
        port.fake.failure = new DataNodeException(Kind.FULL, "planned");
        ByteString piece = random(64 * 1024);
        CompletableFuture<Void> upstreamTold = new CompletableFuture<>();
        CompletionStage<CopyReceipt> receipt = Source.repeat(piece)
                .take(1000)
                .throttle(200, Duration.ofSeconds(1))
                .watchTermination((none, done) -> {
                    done.whenComplete((ok, failure) -> upstreamTold.complete(null));
                    return none;
                })
                .runWith(node.put(CHUNK, 1000L * piece.size()), port.system);
        assertKind(Kind.FULL, receipt);
        get(upstreamTold);
        await().until(() -> port.connections() == 0);
    }

    @Test
    void failsAnUploadThatEndsBeforeItsLength() {
        CompletionStage<CopyReceipt> receipt = Source.single(random(10)).runWith(node.put(CHUNK, 11), port.system);
        assertKind(Kind.UNREACHABLE, receipt);
        await().until(() -> port.fake.putsEnded.get() == port.fake.puts.get());
        assertThat(port.fake.copies).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void leavesNothingOfUploadsThatFailMidway(boolean lengthKnown) {
        ByteString piece = random(64 * 1024);
        List<CompletionStage<CopyReceipt>> receipts = new ArrayList<>();
        for (int i = 0; i < 40; i++) {
            receipts.add(Source.repeat(piece)
                    .take(i + 1L)
                    .concat(Source.failed(new IllegalStateException("the client left")))
                    .runWith(node.put(new ChunkId(new BlobId(1, i), 0), lengthKnown ? 8 << 20 : -1), port.system));
        }
        receipts.forEach(receipt -> assertKind(Kind.UNREACHABLE, receipt));
        await().until(() -> port.connections() == 0 && port.fake.putsEnded.get() == port.fake.puts.get());
        assertThat(port.fake.copies).isEmpty();
    }

    @Test
    void releasesTheConnectionsOfReadsCancelledMidway() {
        ByteString bytes = random(4 << 20);
        put(CHUNK, bytes, BLOCK, true);
        for (int i = 0; i < 40; i++) {
            CopyContent content = get(node.get(CHUNK, 0, Integer.MAX_VALUE));
            get(content.bytes().take(1 + i % 5).runWith(Sink.ignore(), port.system));
        }
        await().until(() -> port.fake.openReads.get() == 0 && port.connections() <= 1);
        assertThat(all(get(node.get(CHUNK, 0, Integer.MAX_VALUE)))).isEqualTo(bytes);
    }

    @Test
    void reusesOneConnectionForCallsOneAfterTheOther() {
        ByteString bytes = random(300_000);
        for (int i = 0; i < 20; i++) {
            put(CHUNK, bytes, BLOCK, true);
            all(get(node.get(CHUNK, 0, Integer.MAX_VALUE)));
        }
        assertIdle(1);
    }

    @Test
    void failsAReadThatIsCutShort() {
        ByteString bytes = random(8 << 20);
        put(CHUNK, bytes, BLOCK, true);
        CopyContent content = get(node.get(CHUNK, 0, Integer.MAX_VALUE));
        CompletionStage<Integer> read = content.bytes()
                .throttle(20, Duration.ofSeconds(1))
                .runFold(0, (sum, piece) -> sum + piece.size(), port.system);
        get(port.server.stop(Duration.ofMillis(1)));
        assertKind(Kind.UNREACHABLE, read);
    }

    @Test
    void failsAReadIfTheNodeSendsTooFewBytes() {
        port.fake.appended = Source.failed(new IllegalStateException("planned"));
        put(CHUNK, random(1 << 20), BLOCK, true);
        assertKind(
                Kind.UNREACHABLE,
                node.get(CHUNK, 0, Integer.MAX_VALUE)
                        .thenCompose(content -> content.bytes().runWith(Sink.ignore(), port.system)));
    }

    @Test
    void reconnectsToARestartedNode() {
        ByteString bytes = random(BLOCK);
        put(CHUNK, bytes, BLOCK, true);
        int number = port.server.port();
        get(port.server.stop(Duration.ofMillis(1)));
        assertKind(Kind.UNREACHABLE, node.verify(CHUNK));
        port.server = port.bind(number);
        assertThat(get(node.verify(CHUNK))).isEqualTo(FakeDataNode.receipt(bytes));
        assertThat(put(CHUNK, bytes, BLOCK, true)).isEqualTo(FakeDataNode.receipt(bytes));
    }

    /** Such a node would reject every call except an unsigned health check. */
    @Test
    void doesNotReportANodeWithAnotherSecretAsHealthy() {
        ClusterSecret other = ClusterSecret.of("another secret for tests, 32 bytes and more");
        try (DataNodeClients strangers = new DataNodeClients(
                port.system, port.credentials(other, NodePort.CLUSTER), port.settings, Optional.empty())) {
            assertKind(Kind.REFUSED, strangers.at(port.fake.uuid, port.url()).health());
            assertKind(Kind.REFUSED, strangers.identify(port.url()));
        }
    }

    @Test
    void logsADifferentSecretOncePerInterval() {
        ClusterSecret other = ClusterSecret.of("another secret for tests, 32 bytes and more");
        SetClock clock = new SetClock();
        NodeCredentials credentials =
                new NodeCredentials(other, () -> NodePort.CLUSTER, port.settings.tokenTtl(), clock);
        Logger logger = (Logger) LoggerFactory.getLogger(SecretMismatchLog.class);
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        logger.addAppender(log);
        try (DataNodeClients strangers =
                new DataNodeClients(port.system, credentials, port.settings, Optional.empty())) {
            new SecretMismatchLog(credentials).failed(port.url(), new IllegalStateException("connection refused"));
            assertThat(log.list).isEmpty();
            for (int i = 0; i < 3; i++) {
                assertKind(Kind.REFUSED, strangers.identify(port.url()));
            }
            assertThat(log.list).singleElement().satisfies(line -> {
                assertThat(line.getLevel()).isEqualTo(Level.ERROR);
                assertThat(line.getFormattedMessage())
                        .contains(
                                port.url().toString(),
                                "flare.cluster-secret",
                                other.fingerprints().get(0))
                        .doesNotContain("another secret for tests");
            });
            clock.move(SecretMismatchLog.INTERVAL);
            assertKind(Kind.REFUSED, strangers.identify(port.url()));
            assertThat(log.list).hasSize(2);
        } finally {
            logger.detachAppender(log);
        }
    }

    @Test
    void rejectsANodeWithAnotherIdentity() {
        DataNode another = port.clients.at(new UUID(9, 9), port.url());
        assertKind(Kind.REFUSED, another.health());
        assertKind(Kind.REFUSED, another.get(CHUNK, 0, 1));
        assertKind(Kind.REFUSED, Source.single(random(5)).runWith(another.put(CHUNK, 5), port.system));
        assertThat(port.fake.calls).hasValue(0);
    }

    @Test
    void limitsTheCallsInFlight() {
        try (NodePort narrow = new NodePort("flare.data.max-calls = 2")) {
            DataNode bounded = narrow.client();
            get(bounded.health());
            narrow.fake.silent = true;
            CompletionStage<CopyReceipt> first = bounded.verify(CHUNK);
            CompletionStage<CopyReceipt> second = bounded.verify(CHUNK);
            assertThatThrownBy(() -> get(bounded.verify(CHUNK))).hasMessageContaining("max-calls = 2");
            assertThat(first.toCompletableFuture()).isNotDone();
            assertThat(second.toCompletableFuture()).isNotDone();
            // Health checks bypass the limit, or a busy node would be considered down.
            narrow.fake.silent = false;
            get(bounded.health());
        }
    }

    @Test
    void toleratesANodeWhoseWallClockJumps() {
        for (long hours : List.of(-1, 30, 0)) {
            port.fake.clockOffsetMillis = hours * 3_600_000;
            assertThat(get(node.health()).clockMillis())
                    .isCloseTo(System.currentTimeMillis() + hours * 3_600_000, within(60_000L));
            assertThat(put(CHUNK, random(5), 5, true).length()).isEqualTo(5);
        }
    }

    @Test
    void toleratesThatTheCallersWallClockJumps() {
        SetClock wall = new SetClock();
        try (DataNodeClients clients = port.clientsBy(new SteadyClock(wall, System::nanoTime))) {
            DataNode called = clients.at(port.fake.uuid, port.url());
            ByteString bytes = random(5);
            for (long hours : List.of(0, -24, 48, -30)) {
                wall.move(Duration.ofHours(hours));
                // A PUT is never retried, so a rejected token would fail it.
                assertThat(get(Source.single(bytes).runWith(called.put(CHUNK, 5), port.system)))
                        .isEqualTo(FakeDataNode.receipt(bytes));
            }
        }
    }

    @Test
    void remeasuresTheClockOfARestartedNode() {
        put(CHUNK, random(5), 5, true);
        port.startAgain(Clock.offset(Clock.systemUTC(), Duration.ofHours(1)));
        assertThat(get(node.verify(CHUNK)).length()).isEqualTo(5);
        port.startAgain(Clock.offset(Clock.systemUTC(), Duration.ofHours(-1)));
        assertThat(get(node.verify(CHUNK)).length()).isEqualTo(5);
    }

    @Test
    void letsTransfersFinishWhenTheServerStops() {
        ByteString bytes = random(2 << 20);
        put(CHUNK, bytes, BLOCK, true);
        CompletionStage<ByteString> read = get(node.get(CHUNK, 0, Integer.MAX_VALUE))
                .bytes()
                .throttle(30, Duration.ofSeconds(1))
                .runFold(ByteString.emptyByteString(), ByteString::concat, port.system);
        get(port.server.stop(Duration.ofSeconds(10)));
        assertThat(get(read)).isEqualTo(bytes);
    }

    private CopyReceipt put(ChunkId chunk, ByteString bytes, int piece, boolean lengthKnown) {
        return get(store(chunk, bytes, piece, lengthKnown));
    }

    private CompletionStage<CopyReceipt> store(ChunkId chunk, ByteString bytes, int piece, boolean lengthKnown) {
        List<ByteString> pieces = new ArrayList<>();
        for (int from = 0; from < bytes.size(); from += piece) {
            pieces.add(bytes.slice(from, Math.min(bytes.size(), from + piece)));
        }
        return Source.from(pieces).runWith(node.put(chunk, lengthKnown ? bytes.size() : -1), port.system);
    }

    private ByteString all(CopyContent content) {
        return get(content.bytes().runFold(ByteString.emptyByteString(), ByteString::concat, port.system));
    }

    private void assertIdle(int connections) {
        // The node may see the end of the transfer later than its caller.
        await().untilAsserted(() -> {
            assertThat(port.connections()).isEqualTo(connections);
            assertThat(port.fake.openReads).hasValue(0);
        });
    }

    private static void assertKind(Kind kind, CompletionStage<?> stage) {
        assertThatThrownBy(() -> get(stage))
                .isInstanceOfSatisfying(
                        DataNodeException.class,
                        failure -> assertThat(failure.kind()).as("%s", failure).isEqualTo(kind));
    }

    private static ByteString random(int length) {
        byte[] bytes = new byte[length];
        new Random(length).nextBytes(bytes);
        return ByteString.fromArrayUnsafe(bytes);
    }
}
