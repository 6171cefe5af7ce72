package flare.http.server;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import flare.http.GuardHeaders;
import flare.model.ByteSize;
import flare.util.memory.MemoryBudget;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.settings.ServerSettings;
import org.apache.pekko.http.scaladsl.model.ContentType;
import org.apache.pekko.http.scaladsl.model.EntityStreamException;
import org.apache.pekko.http.scaladsl.model.HttpEntity.ChunkStreamPart;
import org.apache.pekko.http.scaladsl.model.HttpEntity.Chunked;
import org.apache.pekko.http.scaladsl.model.HttpEntity.LastChunk$;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@SuppressWarnings("try") // sockets that are only held, or closed before their block ends
@Tag("slow")
final class HttpServerTest {

    private static final ActorTestKit KIT = ActorTestKit.create();
    private static final Duration LIMIT = Duration.ofSeconds(20);
    /** Larger than the socket buffers, so the last bytes are sent only if the client reads. */
    private static final int LONG_BODY = 32 * 1024 * 1024;

    /** Small enough to fit into the socket buffers before the client reads. */
    private static final int BUFFERED_BODY = 1024 * 1024;

    private final CompletableFuture<Done> mayRespond = new CompletableFuture<>();
    private final CountDownLatch requestReceived = new CountDownLatch(1);
    private final CountDownLatch bodyHeld = new CountDownLatch(1);
    private volatile BooleanSupplier outputEnded = () -> false;
    private final AtomicInteger requests = new AtomicInteger();
    private final CompletableFuture<Throwable> bodyFailed = new CompletableFuture<>();

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    private HttpServer server() {
        return server(LIMIT, LIMIT, 100);
    }

    private HttpServer server(Duration headLimit, Duration linger, int maxConnections) {
        return server(new HttpServer.Limits(maxConnections, LIMIT), new HttpServer.PortTimeouts(headLimit, linger));
    }

    private HttpServer server(HttpServer.Limits limits, HttpServer.PortTimeouts timeouts) {
        return HttpServer.bind(
                        KIT.system(),
                        new HttpServer.Listening(
                                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                                limits,
                                ServerSettings.create(KIT.system().classicSystem()),
                                Optional.empty()),
                        timeouts,
                        this::respond)
                .toCompletableFuture()
                .join();
    }

    private CompletionStage<HttpResponse> respond(HttpRequest request) {
        outputEnded = request.getAttribute(HttpServer.CLIENT_LEFT).orElseThrow();
        requestReceived.countDown();
        requests.incrementAndGet();
        Optional<HttpHeader> overload = request.getHeader(GuardHeaders.OVERLOAD);
        if (overload.isPresent()) {
            return CompletableFuture.completedFuture(HttpResponse.create().withStatus(503));
        }
        return switch (request.getUri().path()) {
            case "/long" -> CompletableFuture.completedFuture(bytes(LONG_BODY));
            case "/empty" -> CompletableFuture.completedFuture(HttpResponse.create());
            case "/held" ->
                request.entity()
                        .getDataBytes()
                        .mapAsync(1, piece -> {
                            bodyHeld.countDown();
                            return mayRespond.thenApply(now -> piece);
                        })
                        .runWith(Sink.ignore(), KIT.system())
                        .handle((whole, failure) -> {
                            bodyFailed.complete(failure);
                            return HttpResponse.create();
                        });
            case "/buffered" -> mayRespond.thenApply(now -> bytes(BUFFERED_BODY));
            default ->
                request.toStrict(LIMIT.toMillis(), KIT.system())
                        .thenCombine(
                                mayRespond,
                                (strict, now) -> HttpResponse.create().withEntity("done"));
        };
    }

    private static HttpResponse bytes(int length) {
        ByteString piece = ByteString.fromArrayUnsafe(new byte[64 * 1024]);
        return HttpResponse.create()
                .withEntity(HttpEntities.create(
                        ContentTypes.APPLICATION_OCTET_STREAM,
                        length,
                        Source.repeat(piece).take(length / piece.size())));
    }

    private static Socket connect(HttpServer server, String request) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.port());
        socket.setSoTimeout((int) LIMIT.toMillis());
        socket.getOutputStream().write(request.getBytes(StandardCharsets.ISO_8859_1));
        return socket;
    }

    private static String ascii(InputStream in) throws IOException {
        return new String(in.readAllBytes(), StandardCharsets.ISO_8859_1);
    }

    /** Waits until the shutdown has begun, and checks that it does not finish while the client is inactive. */
    private static void assertStopIsWaiting(HttpServer server, CompletableFuture<Done> stopped) {
        await().until(server::isDraining);
        assertThrows(TimeoutException.class, () -> stopped.get(300, TimeUnit.MILLISECONDS));
    }

    /** Waits until the server has written its last byte to the socket. */
    private void awaitEndOfOutput() {
        await().until(() -> outputEnded.getAsBoolean());
    }

    @Test
    void headHasOneLengthEvenIfItIsZero() throws Exception {
        HttpServer server = server();
        try (Socket socket = connect(
                server,
                "HEAD /empty HTTP/1.1\r\nHost: x\r\n\r\nHEAD /long HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n")) {
            assertEquals(
                    List.of("Content-Length: 0", "Content-Length: " + LONG_BODY),
                    ascii(socket.getInputStream())
                            .lines()
                            .filter(line -> line.startsWith("Content-Length"))
                            .toList());
        }
        server.stop(LIMIT).toCompletableFuture().join();
    }

    @Test
    void stopWaitsForALongResponse() throws Exception {
        HttpServer server = server();
        try (Socket socket = connect(server, "GET /long HTTP/1.1\r\nHost: x\r\n\r\n")) {
            requestReceived.await();
            CompletableFuture<Done> stopped = server.stop(LIMIT).toCompletableFuture();
            assertStopIsWaiting(server, stopped);
            assertTrue(socket.getInputStream().readAllBytes().length > LONG_BODY);
            socket.close();
            stopped.get(5, TimeUnit.SECONDS);
        }
    }

    /** Otherwise resources opened for the second request would time out while the client reads the first response. */
    @Test
    void handlesAPipelinedRequestOnlyAfterThePreviousResponse() throws Exception {
        HttpServer server = server();
        String get = "GET /long HTTP/1.1\r\nHost: x\r\n";
        try (Socket socket = connect(server, get + "\r\n" + get + "Connection: close\r\n\r\n")) {
            InputStream in = socket.getInputStream();
            in.skipNBytes(LONG_BODY / 4);
            assertEquals(1, requests.get());
            assertTrue(in.readAllBytes().length > 2L * LONG_BODY - LONG_BODY / 4);
            assertEquals(2, requests.get());
        }
        server.stop(LIMIT).toCompletableFuture().get(20, TimeUnit.SECONDS);
    }

    /** Otherwise the partial body would be stored as a shorter object. */
    @Test
    void failsAChunkedBodyThatBreaksWhileThereIsNoDemand() throws Exception {
        HttpServer server = server();
        Socket socket =
                connect(server, "PUT /held HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n1\r\na\r\n");
        bodyHeld.await();
        for (int i = 0; i < 5; i++) {
            socket.getOutputStream().write("1\r\nb\r\n".getBytes(StandardCharsets.ISO_8859_1));
        }
        socket.setSoLinger(true, 0);
        socket.close();
        mayRespond.complete(Done.getInstance());
        assertNotNull(bodyFailed.get(10, TimeUnit.SECONDS));
        server.stop(LIMIT).toCompletableFuture().get(20, TimeUnit.SECONDS);
    }

    @Test
    void failsAChunkedBodyThatCompletesWithoutItsFinalChunk() {
        HttpEntity.ChunkStreamPart data = HttpEntity.ChunkStreamPart.create(ByteString.fromString("a"));
        assertEquals("a", readChunked(List.of(data, LastChunk$.MODULE$)));
        CompletionException failure = assertThrows(CompletionException.class, () -> readChunked(List.of(data)));
        assertInstanceOf(EntityStreamException.class, failure.getCause());
    }

    private static String readChunked(List<HttpEntity.ChunkStreamPart> parts) {
        Chunked entity = new Chunked(
                (ContentType) ContentTypes.APPLICATION_OCTET_STREAM,
                Source.from(parts)
                        .map(ChunkStreamPart.class::cast)
                        .mapMaterializedValue(Object.class::cast)
                        .asScala());
        return LastChunk.required(HttpRequest.PUT("/").withEntity(entity))
                .entity()
                .toStrict(LIMIT.toMillis(), KIT.system())
                .toCompletableFuture()
                .join()
                .getData()
                .utf8String();
    }

    @Test
    void finishesAnUploadDuringStopAndClosesTheConnection() throws Exception {
        HttpServer server = server();
        try (Socket socket = connect(server, "PUT /a HTTP/1.1\r\nHost: x\r\nContent-Length: 4\r\n\r\nab")) {
            requestReceived.await();
            CompletableFuture<Done> stopped = server.stop(LIMIT).toCompletableFuture();
            socket.getOutputStream().write('c');
            socket.getOutputStream().write('d');
            assertStopIsWaiting(server, stopped);
            mayRespond.complete(Done.getInstance());
            String response = ascii(socket.getInputStream());
            assertTrue(response.startsWith("HTTP/1.1 200"), response);
            assertTrue(response.contains("Connection: close"), response);
            socket.close();
            stopped.get(5, TimeUnit.SECONDS);
        }
    }

    @Test
    void rejectsConnectionsWhileMemoryIsLowAndReleasesReservations() throws Exception {
        MemoryBudget heap = new MemoryBudget(new ByteSize(Admission.LEFT_FOR_REQUESTS + Admission.IDLE_BYTES));
        HttpServer server = server(new HttpServer.Limits(100, LIMIT).within(heap), HttpServer.PortTimeouts.DEFAULT);
        String request = "GET /a HTTP/1.1\r\nHost: x\r\n\r\n";
        try (Socket first = connect(server, request)) {
            requestReceived.await();
            assertEquals(Admission.IDLE_BYTES + Admission.BUSY_BYTES, heap.reserved());
            mayRespond.complete(Done.getInstance());
            assertEquals("HTTP/1.1 200", status(first));
            assertEquals(Admission.IDLE_BYTES, heap.reserved());
            try (Socket second = connect(server, request)) {
                assertEquals("HTTP/1.1 503", status(second));
            }
        }
        await().until(() -> heap.reserved() == 0);

        MemoryBudget.Reservation everything = heap.reserve(heap.limit());
        try (Socket waiting = connect(server, request)) {
            await().during(Duration.ofMillis(300)).until(() -> server.openConnections() == 0);
            everything.close();
            assertEquals("HTTP/1.1 200", status(waiting));
        }
        server.stop(LIMIT).toCompletableFuture().get(5, TimeUnit.SECONDS);
    }

    private static String status(Socket socket) throws IOException {
        return new String(socket.getInputStream().readNBytes("HTTP/1.1 200".length()), StandardCharsets.ISO_8859_1);
    }

    @Test
    void idleClientsDoNotDelayStop() throws Exception {
        HttpServer server = server();
        try (Socket socket = connect(server, "")) {
            server.stop(LIMIT).toCompletableFuture().get(5, TimeUnit.SECONDS);
            assertEquals(0, socket.getInputStream().available());
        }
    }

    @Test
    void resetsRemainingConnectionsAfterTheStopTimeout() throws Exception {
        HttpServer server = server();
        try (Socket socket = connect(server, "GET /long HTTP/1.1\r\nHost: x\r\n\r\n")) {
            requestReceived.await();
            server.stop(Duration.ofMillis(200)).toCompletableFuture().get(5, TimeUnit.SECONDS);
            SocketException reset = assertThrows(
                    SocketException.class, () -> socket.getInputStream().readAllBytes());
            assertEquals("Connection reset", reset.getMessage());
        }
    }

    @Test
    void stopWaitsForASlowClientToReadABufferedResponse() throws Exception {
        HttpServer server = server(LIMIT, Duration.ofMillis(50), 100);
        try (Socket socket = connect(server, "GET /buffered HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n")) {
            requestReceived.await();
            mayRespond.complete(Done.getInstance());
            awaitEndOfOutput();
            CompletableFuture<Done> stopped = server.stop(LIMIT).toCompletableFuture();
            assertStopIsWaiting(server, stopped);
            assertTrue(socket.getInputStream().readAllBytes().length > BUFFERED_BODY);
            socket.close();
            stopped.get(5, TimeUnit.SECONDS);
        }
    }

    @Test
    void stopDeliversALongResponseToAHalfClosedClient() throws Exception {
        HttpServer server = server();
        try (Socket socket = connect(server, "GET /long HTTP/1.1\r\nHost: x\r\n\r\n")) {
            socket.shutdownOutput();
            requestReceived.await();
            CompletableFuture<Done> stopped = server.stop(Duration.ofSeconds(3)).toCompletableFuture();
            assertStopIsWaiting(server, stopped);
            assertTrue(socket.getInputStream().readAllBytes().length > LONG_BODY);
            stopped.get(5, TimeUnit.SECONDS);
        }
    }

    @Test
    void stopDeliversABufferedResponseToAHalfClosedClient() throws Exception {
        HttpServer server = server();
        try (Socket socket = connect(server, "GET /buffered HTTP/1.1\r\nHost: x\r\n\r\n")) {
            socket.shutdownOutput();
            requestReceived.await();
            mayRespond.complete(Done.getInstance());
            awaitEndOfOutput();
            CompletableFuture<Done> stopped = server.stop(Duration.ofSeconds(3)).toCompletableFuture();
            assertStopIsWaiting(server, stopped);
            assertTrue(socket.getInputStream().readAllBytes().length > BUFFERED_BODY);
            stopped.get(5, TimeUnit.SECONDS);
        }
    }

    @Test
    void resetsHalfClosedClientsThatDoNotRead() throws Exception {
        HttpServer server = server();
        try (Socket socket = connect(server, "GET /long HTTP/1.1\r\nHost: x\r\n\r\n")) {
            socket.shutdownOutput();
            requestReceived.await();
            server.stop(Duration.ofMillis(200)).toCompletableFuture().get(5, TimeUnit.SECONDS);
            assertThrows(IOException.class, () -> socket.getInputStream().readAllBytes());
        }
    }

    @Test
    void rejectsTheFirstRequestOfAConnectionOverTheLimit() throws Exception {
        HttpServer server = server(LIMIT, LIMIT, 1);
        mayRespond.complete(Done.getInstance());
        String request = "GET /a HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n";
        try (Socket first = connect(server, "")) {
            try (Socket second = connect(server, request)) {
                String response = ascii(second.getInputStream());
                assertTrue(response.startsWith("HTTP/1.1 503"), response);
            }
            first.getOutputStream().write(request.getBytes(StandardCharsets.ISO_8859_1));
            assertTrue(ascii(first.getInputStream()).startsWith("HTTP/1.1 200"));
        } finally {
            server.stop(LIMIT).toCompletableFuture().get(5, TimeUnit.SECONDS);
        }
    }

    @Test
    void silentConnectionsOverTheLimitDoNotBlockTheRejectionOfOthers() throws Exception {
        HttpServer server = server(
                new HttpServer.Limits(1, LIMIT.multipliedBy(10)), new HttpServer.PortTimeouts(LIMIT, Duration.ZERO));
        mayRespond.complete(Done.getInstance());
        String request = "GET /a HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n";
        List<Socket> silent = new ArrayList<>();
        try (Socket admitted = connect(server, "")) {
            while (silent.size() < Admission.MAX_REJECTING) {
                silent.add(connect(server, ""));
            }
            try (Socket late = connect(server, request)) {
                String response = ascii(late.getInputStream());
                assertTrue(response.startsWith("HTTP/1.1 503"), response);
            }
            admitted.getOutputStream().write(request.getBytes(StandardCharsets.ISO_8859_1));
            assertTrue(ascii(admitted.getInputStream()).startsWith("HTTP/1.1 200"));
        } finally {
            for (Socket socket : silent) {
                socket.close();
            }
            server.stop(LIMIT).toCompletableFuture().get(5, TimeUnit.SECONDS);
        }
    }

    @Test
    void rejectsAHeadThatTakesTooLong() throws Exception {
        HttpServer server = server(Duration.ofMillis(300), LIMIT, 100);
        try (Socket socket = connect(server, "GET /a HTTP/1.1\r\nHo")) {
            mayRespond.complete(Done.getInstance());
            String response = ascii(socket.getInputStream());
            assertTrue(response.contains("Connection: close"), response);
            assertEquals(0, requestReceived.getCount(), "the handler receives a request that carries the error");
        } finally {
            server.stop(LIMIT).toCompletableFuture().get(5, TimeUnit.SECONDS);
        }
    }

    @Test
    void firstByteTimeoutClosesOnlySilentConnections() throws Exception {
        Duration silence = Duration.ofMillis(300);
        HttpServer server = server(new HttpServer.Limits(100, LIMIT, silence), HttpServer.PortTimeouts.DEFAULT);
        mayRespond.complete(Done.getInstance());
        String request = "GET /a HTTP/1.1\r\nHost: x\r\n";
        try (Socket silent = connect(server, "");
                Socket served = connect(server, request + "\r\n")) {
            silent.setSoTimeout((int) LIMIT.toMillis() / 2);
            assertThrows(SocketException.class, () -> silent.getInputStream().read());
            Thread.sleep(silence.toMillis());
            served.getOutputStream()
                    .write((request + "Connection: close\r\n\r\n").getBytes(StandardCharsets.ISO_8859_1));
            assertEquals(3, ascii(served.getInputStream()).split("HTTP/1.1 200", -1).length);
        } finally {
            server.stop(LIMIT).toCompletableFuture().get(5, TimeUnit.SECONDS);
        }
    }

    @Test
    void headTimeoutDoesNotRunDuringABodyOrBetweenRequests() throws Exception {
        HttpServer server = server(Duration.ofMillis(200), LIMIT, 100);
        mayRespond.complete(Done.getInstance());
        try (Socket socket = connect(server, "PUT /a HTTP/1.1\r\nHost: x\r\nContent-Length: 2\r\n\r\na")) {
            Thread.sleep(500);
            socket.getOutputStream().write('b');
            Thread.sleep(500);
            socket.getOutputStream()
                    .write("GET /a HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n"
                            .getBytes(StandardCharsets.ISO_8859_1));
            assertEquals(3, ascii(socket.getInputStream()).split("HTTP/1.1 200", -1).length);
        } finally {
            server.stop(LIMIT).toCompletableFuture().get(5, TimeUnit.SECONDS);
        }
    }

    @Test
    void clientsThatConnectDuringStopDoNotDelayIt() throws Exception {
        for (int round = 0; round < 50; round++) {
            HttpServer server = server();
            try (Socket socket = connect(server, "")) {
                long begun = System.nanoTime();
                server.stop(LIMIT).toCompletableFuture().get(5, TimeUnit.SECONDS);
                assertTrue(System.nanoTime() - begun < Duration.ofSeconds(1).toNanos(), "round " + round);
            }
        }
    }
}
