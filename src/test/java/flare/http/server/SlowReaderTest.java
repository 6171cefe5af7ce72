package flare.http.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import flare.model.Fault;
import flare.model.FlareException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.LoggingTestKit;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.settings.ServerSettings;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The idle timeout and the write timeout, with clients that read more slowly than the server writes. */
@Tag("slow")
class SlowReaderTest {

    private static final ActorTestKit KIT = ActorTestKit.create();
    private static final Duration IDLE_TIMEOUT = Duration.ofMillis(500);
    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final Duration NEVER = Duration.ofHours(1);
    private static final int KIB = 1024;
    private static final ByteString PIECE = ByteString.fromArrayUnsafe(new byte[256 * KIB]);

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    @Test
    void servesAClientThatNeedsLongerThanTheTimeoutsToMakeTheSocketWritable() throws Exception {
        int length = 64 * PIECE.size();
        try (Socket client = get(server(length, Source.repeat(PIECE).take(64)))) {
            InputStream body = body(client);
            int reads = 30;
            for (int i = 0; i < reads; i++) {
                body.skipNBytes(24 * KIB);
                Thread.sleep(100);
            }
            assertThat(body.readAllBytes()).hasSize(length - reads * 24 * KIB);
        }
    }

    @Test
    void deliversTheEndOfAResponseThatIsInTheSendBufferAtTheIdleTimeout() throws Exception {
        HttpServer server = server(32 * KIB, Source.single(PIECE.take(32 * KIB)));
        try (Socket client = get(server)) {
            InputStream body = body(client);
            await().atMost(LIMIT).until(() -> server.openConnections() == 0);
            assertThat(body.readAllBytes()).hasSize(32 * KIB);
        }
    }

    @Test
    void resetsAClientThatStopsReading() throws Exception {
        assertReset(server(Long.MAX_VALUE, Source.repeat(PIECE)));
    }

    @Test
    void resetsAConnectionWhoseResponseStalls() throws Exception {
        assertReset(server(2 * KIB, Source.single(PIECE.take(KIB)).concat(Source.never())));
    }

    @Test
    void aShutdownDoesNotWaitForUnreadEndlessResponses() throws Exception {
        // The first response blocks in a write. The second has ended, but remains in the kernel's send buffer.
        HttpServer blocked = endlessServer(Source.repeat(PIECE));
        HttpServer buffered = endlessServer(Source.single(PIECE.take(32 * KIB)));
        try (Socket first = get(blocked);
                Socket second = get(buffered)) {
            body(first);
            body(second);
            assertThat(blocked.stop(NEVER).runAfterBoth(buffered.stop(NEVER), () -> {}))
                    .succeedsWithin(LIMIT);
        }
    }

    @Test
    void resetsAFailedEndlessResponseWithoutLoggingAnError() throws Exception {
        CompletableFuture<ByteString> next = new CompletableFuture<>();
        // The failure is wrapped in a CompletionException, as it is for a listener.
        HttpServer server = endlessServer(Source.unfoldAsync(
                0, state -> next.thenApply(bytes -> Optional.of(Pair.create(state, bytes)))));
        try (Socket client = get(server)) {
            InputStream body = body(client);
            LoggingTestKit.error("too slow").withOccurrences(0).expect(KIT.system(), () -> {
                next.completeExceptionally(new FlareException(Fault.CURSOR_EXPIRED, "too slow"));
                return assertThatThrownBy(body::readAllBytes).isInstanceOf(SocketException.class);
            });
            await().atMost(LIMIT).until(() -> server.openConnections() == 0);
        }
    }

    private static void assertReset(HttpServer server) throws IOException {
        try (Socket client = get(server)) {
            InputStream body = body(client);
            await().atMost(LIMIT).until(() -> server.openConnections() == 0);
            assertThatThrownBy(body::readAllBytes).isInstanceOf(SocketException.class);
        }
    }

    private static HttpServer server(long length, Source<ByteString, ?> bytes) {
        HttpResponse response = HttpResponse.create()
                .withEntity(HttpEntities.create(ContentTypes.APPLICATION_OCTET_STREAM, length, bytes));
        return server(response, IDLE_TIMEOUT);
    }

    private static HttpServer endlessServer(Source<ByteString, ?> bytes) {
        return server(
                EndlessResponse.mark(HttpResponse.create())
                        .withEntity(HttpEntities.createChunked(ContentTypes.APPLICATION_OCTET_STREAM, bytes)),
                NEVER);
    }

    private static HttpServer server(HttpResponse response, Duration idleTimeout) {
        return HttpServer.bind(
                        KIT.system(),
                        new HttpServer.Listening(
                                new InetSocketAddress(
                                        InetAddress.getLoopbackAddress().getHostAddress(), 0),
                                new HttpServer.Limits(10, idleTimeout, LIMIT),
                                ServerSettings.create(KIT.system().classicSystem()),
                                Optional.empty()),
                        request -> CompletableFuture.completedFuture(response))
                .toCompletableFuture()
                .join();
    }

    private static Socket get(HttpServer server) throws IOException {
        Socket socket = new Socket();
        socket.setReceiveBufferSize(8 * KIB);
        socket.setSoTimeout((int) LIMIT.toMillis());
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), server.port()));
        socket.getOutputStream().write("GET / HTTP/1.1\r\nHost: x\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        return socket;
    }

    /** Skips the response's head. */
    private static InputStream body(Socket client) throws IOException {
        InputStream in = client.getInputStream();
        StringBuilder head = new StringBuilder();
        while (head.indexOf("\r\n\r\n") < 0) {
            int next = in.read();
            assertThat(next).as("the head so far: %s", head).isNotNegative();
            head.append((char) next);
        }
        return in;
    }
}
