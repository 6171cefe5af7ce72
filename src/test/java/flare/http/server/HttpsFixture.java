package flare.http.server;

import flare.http.tls.ServedCertificate;
import flare.http.tls.TlsFiles;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Clock;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.apache.pekko.Done;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.settings.ServerSettings;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** A TLS server with a replaceable certificate, and the JDK's TLS client. */
abstract class HttpsFixture {

    static final Duration LIMIT = Duration.ofSeconds(20);
    /** The head timeout also limits the handshake, which can be slow on a busy machine. */
    static final Duration HEAD_LIMIT = Duration.ofSeconds(2);

    static final int LONG_BODY = 32 * 1024 * 1024;

    private static ActorTestKit kit;

    @TempDir
    private Path dir;

    final CountDownLatch asked = new CountDownLatch(1);
    final CompletableFuture<Done> mayAnswer = new CompletableFuture<>();
    ServedCertificate certificate;
    HttpServer server;

    @BeforeAll
    static void startActors() {
        kit = ActorTestKit.create();
    }

    @AfterAll
    static void stopActors() {
        kit.shutdownTestKit();
    }

    @BeforeEach
    void start() throws IOException {
        install("ec");
        certificate = new ServedCertificate(dir.resolve("crt"), dir.resolve("key"), Clock.systemUTC());
        server = HttpServer.bind(
                        kit.system(),
                        new HttpServer.Listening(
                                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                                new HttpServer.Limits(100, LIMIT),
                                ServerSettings.create(kit.system().classicSystem()),
                                Optional.of(certificate)),
                        new HttpServer.PortTimeouts(HEAD_LIMIT, LIMIT),
                        this::answer)
                .toCompletableFuture()
                .join();
    }

    @AfterEach
    void end() throws Exception {
        server.stop(Duration.ofSeconds(3)).toCompletableFuture().get(10, TimeUnit.SECONDS);
    }

    /** Replaces the server's certificate. */
    void install(String name) throws IOException {
        for (String part : new String[] {"crt", "key"}) {
            Files.copy(TlsFiles.path(name + "." + part), dir.resolve(part), StandardCopyOption.REPLACE_EXISTING);
        }
    }

    private CompletionStage<HttpResponse> answer(HttpRequest request) {
        asked.countDown();
        return switch (request.getUri().path()) {
            case "/long" -> {
                request.discardEntityBytes(kit.system());
                yield CompletableFuture.completedFuture(bytes(LONG_BODY));
            }
            case "/later" -> mayAnswer.thenApply(now -> HttpResponse.create().withEntity("later"));
            case "/broken" ->
                CompletableFuture.completedFuture(HttpResponse.create()
                        .withEntity(HttpEntities.create(
                                ContentTypes.APPLICATION_OCTET_STREAM,
                                1_000_000,
                                Source.single(ByteString.fromString("x".repeat(100_000)))
                                        .concat(Source.failed(new IOException("the disk broke"))))));
            default ->
                request.entity()
                        .withoutSizeLimit()
                        .getDataBytes()
                        .runFold(ByteString.emptyByteString(), ByteString::concat, kit.system())
                        .thenApply(body -> HttpResponse.create().withEntity(body.toArray()));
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

    SSLSocket connect(String protocol) throws Exception {
        SSLSocket socket = (SSLSocket) TlsFiles.trusting("ec.crt", "rsa.crt")
                .getSocketFactory()
                .createSocket(InetAddress.getLoopbackAddress(), server.port());
        socket.setSoTimeout((int) LIMIT.toMillis());
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setProtocols(new String[] {protocol});
        socket.setSSLParameters(parameters);
        return socket;
    }

    /** Connects without TLS. */
    Socket connectPlainly() throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.port());
        socket.setSoTimeout((int) LIMIT.toMillis());
        return socket;
    }

    static void send(Socket socket, String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(StandardCharsets.ISO_8859_1));
    }

    static String rest(InputStream in) throws IOException {
        return new String(in.readAllBytes(), StandardCharsets.ISO_8859_1);
    }
}
