package flare.s3;

import flare.auth.iam.UserService;
import flare.auth.oidc.Providers;
import flare.config.Settings;
import flare.http.server.HttpServer;
import flare.http.tls.ServedCertificate;
import flare.metadata.InMemoryMetadata;
import flare.object.ReclaimableSpace;
import flare.s3.wire.Services;
import flare.sync.events.listen.ChangeReaders;
import flare.telemetry.FinishedRequest;
import flare.telemetry.RequestIds;
import flare.telemetry.audit.AuditLog;
import flare.util.memory.MemoryBudget;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Clock;
import java.time.Duration;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.http.javadsl.settings.ServerSettings;
import org.apache.pekko.stream.Materializer;

/** An S3 endpoint on a free port, backed by an in-memory store. */
public final class TestPort implements AutoCloseable {

    private static final String SETTINGS = """
            flare.http.stall-timeout = 600ms
            flare.http.min-rate = 1KiB
            flare.max-object-size = 1MiB
            """;

    final ActorTestKit kit = ActorTestKit.create();
    final Materializer materializer = Materializer.createMaterializer(kit.system());
    final AtomicLong deletedBytes = new AtomicLong();
    public final MemoryObjectService objects = new MemoryObjectService(materializer);
    final UserService users;
    final Settings settings;
    public final Queue<FinishedRequest> finished = new ConcurrentLinkedQueue<>();
    final HttpClient client = HttpClient.newHttpClient();
    final HttpServer server;
    public final LocalClient operator;

    public TestPort() {
        this(EndpointAccess.open(Clock.systemUTC()));
    }

    TestPort(EndpointAccess access) {
        this(access, "");
    }

    /** @param more additional settings */
    TestPort(EndpointAccess access, String more) {
        this(access, more, new UserService(new InMemoryMetadata(), Duration.ofSeconds(5)));
    }

    TestPort(EndpointAccess access, String more, UserService users) {
        this.users = users;
        settings = Settings.load(SETTINGS + more);
        RequestTelemetry telemetry =
                new RequestTelemetry(new RequestIds(), Clock.systemUTC(), finished::add, AuditLog.OFF);
        S3Endpoint port = new S3Endpoint(
                new Services(
                        objects,
                        objects.buckets,
                        new NoUploads(),
                        new ReclaimableSpace(
                                () -> CompletableFuture.completedStage(deletedBytes.get()), System::nanoTime),
                        new ChangeReaders(new InMemoryMetadata(), settings, MemoryBudget.unbounded(), materializer),
                        users,
                        new Providers(settings.oidc(), Clock.systemUTC(), Runnable::run),
                        Optional.empty()),
                settings,
                access,
                telemetry,
                materializer);
        operator = LocalClient.forOperator(kit.system(), port);
        server = HttpServer.bind(
                        kit.system(),
                        new HttpServer.Listening(
                                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                                new HttpServer.Limits(
                                        settings.http().maxConnections(),
                                        settings.http().idleTimeout()),
                                S3EndpointSettings.of(
                                        ServerSettings.create(kit.system().classicSystem()), telemetry),
                                ServedCertificate.of(settings.http().tls(), Clock.systemUTC())),
                        port)
                .toCompletableFuture()
                .join();
    }

    int port() {
        return server.port();
    }

    RawClient connect() throws IOException {
        return new RawClient(port());
    }

    /** Sends one raw request on a new connection. */
    RawClient.Response send(String request) throws IOException {
        try (RawClient raw = connect()) {
            return raw.send(request).response(request.startsWith("HEAD"));
        }
    }

    public HttpResponse<String> send(String method, String target, String body, String... headers) throws IOException {
        return send(method, target, HttpRequest.BodyPublishers.ofString(body), headers);
    }

    HttpResponse<String> send(String method, String target, HttpRequest.BodyPublisher body, String... headers)
            throws IOException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port() + target))
                .method(method, body);
        for (int i = 0; i < headers.length; i += 2) {
            request.header(headers[i], headers[i + 1]);
        }
        try {
            return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
        } catch (InterruptedException e) {
            throw new IOException(e);
        }
    }

    public HttpResponse<String> get(String target, String... headers) throws IOException {
        return send("GET", target, HttpRequest.BodyPublishers.noBody(), headers);
    }

    @Override
    public void close() {
        server.stop(Duration.ofSeconds(3)).toCompletableFuture().join();
        kit.shutdownTestKit();
    }
}
