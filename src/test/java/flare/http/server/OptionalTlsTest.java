package flare.http.server;

import static org.assertj.core.api.Assertions.assertThat;

import flare.http.tls.ServedCertificate;
import flare.http.tls.TlsFiles;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.settings.ServerSettings;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Tests a port that accepts both HTTPS and plain HTTP. */
class OptionalTlsTest {

    private static final Duration LIMIT = Duration.ofSeconds(20);

    private static ActorTestKit kit;
    private static HttpServer server;

    @BeforeAll
    static void start() {
        kit = ActorTestKit.create();
        ServedCertificate certificate =
                new ServedCertificate(TlsFiles.path("ec.crt"), TlsFiles.path("ec.key"), Clock.systemUTC());
        server = HttpServer.bind(
                        kit.system(),
                        new HttpServer.Listening(
                                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                                new HttpServer.Limits(100, LIMIT),
                                ServerSettings.create(kit.system().classicSystem()),
                                Optional.of(new OptionalTls(certificate))),
                        OptionalTlsTest::echo)
                .toCompletableFuture()
                .join();
    }

    @AfterAll
    static void stop() throws Exception {
        server.stop(LIMIT).toCompletableFuture().get(60, TimeUnit.SECONDS);
        kit.shutdownTestKit();
    }

    /** Echoes the request body. The status code shows whether the request used TLS. */
    private static CompletionStage<HttpResponse> echo(HttpRequest request) {
        boolean secure = request.getAttribute(HttpServer.SECURE).orElseThrow();
        return CompletableFuture.completedStage(
                HttpResponse.create().withStatus(secure ? 201 : 200).withEntity(request.entity()));
    }

    private static Socket plain() throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.port());
        socket.setSoTimeout((int) LIMIT.toMillis());
        return socket;
    }

    private static void send(Socket socket, String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(StandardCharsets.ISO_8859_1));
        socket.getOutputStream().flush();
    }

    private static String echoed(Socket socket) throws IOException {
        send(socket, "PUT / HTTP/1.1\r\nHost: x\r\nContent-Length: 3\r\n\r\nabc");
        InputStream in = socket.getInputStream();
        StringBuilder response = new StringBuilder();
        while (!response.toString().endsWith("\r\n\r\nabc")) {
            int c = in.read();
            assertThat(c).as("%s", response).isNotNegative();
            response.append((char) c);
        }
        return response.toString();
    }

    @Test
    void servesBothHttpAndHttps() throws Exception {
        try (Socket plain = plain();
                Socket tls = TlsFiles.trusting("ec.crt")
                        .getSocketFactory()
                        .createSocket(InetAddress.getLoopbackAddress(), server.port())) {
            for (int i = 0; i < 3; i++) {
                assertThat(echoed(plain)).startsWith("HTTP/1.1 200");
                assertThat(echoed(tls)).startsWith("HTTP/1.1 201");
            }
        }
    }

    @Test
    void readsAPlainRequestThatComesByteByByte() throws Exception {
        try (Socket socket = plain()) {
            String request = "PUT / HTTP/1.1\r\nHost: x\r\nConnection: close\r\nContent-Length: 3\r\n\r\nabc";
            for (int i = 0; i < request.length(); i++) {
                send(socket, request.substring(i, i + 1));
            }
            assertThat(new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1))
                    .startsWith("HTTP/1.1 200")
                    .endsWith("\r\n\r\nabc");
        }
    }

    /** A client may half-close after its request and still gets the whole response. */
    @Test
    void carriesLongPlainBodiesBothWaysToTheirEnds() throws Exception {
        byte[] body = new byte[9_000_001];
        new Random(7).nextBytes(body);
        try (Socket socket = plain()) {
            CompletableFuture<byte[]> response = CompletableFuture.supplyAsync(() -> {
                try {
                    return socket.getInputStream().readAllBytes();
                } catch (IOException e) {
                    throw new java.io.UncheckedIOException(e);
                }
            });
            send(socket, "PUT / HTTP/1.1\r\nHost: x\r\nContent-Length: " + body.length + "\r\n\r\n");
            socket.getOutputStream().write(body);
            socket.shutdownOutput();

            byte[] all = response.get(60, TimeUnit.SECONDS);

            assertThat(Arrays.equals(all, all.length - body.length, all.length, body, 0, body.length))
                    .isTrue();
        }
    }

    @Test
    void closesAConnectionThatSendsNothing() throws Exception {
        try (Socket socket = plain()) {
            socket.shutdownOutput();
            assertThat(socket.getInputStream().readAllBytes()).isEmpty();
        }
    }
}
