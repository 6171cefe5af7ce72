package flare.node;

import flare.admin.ApiProcess;
import flare.admin.ClusterStatus;
import flare.admin.ClusterTrace;
import flare.admin.declare.Applier;
import flare.admin.events.TargetAdministration;
import flare.admin.minio.MinioAdminApi;
import flare.auth.iam.RootAccount;
import flare.auth.iam.UserAccounts;
import flare.auth.iam.UserService;
import flare.auth.oidc.ScrapeTokens;
import flare.config.MinioBehavior;
import flare.config.Settings;
import flare.http.server.AuditedHandler;
import flare.http.server.HttpServer;
import flare.metadata.StartupWrites;
import flare.node.process.Await;
import flare.node.process.ListenPort;
import flare.node.process.ShutdownStack;
import flare.s3.EndpointAccess;
import flare.s3.MinioHealth;
import flare.s3.RequestTelemetry;
import flare.s3.S3Endpoint;
import flare.s3.S3EndpointSettings;
import flare.s3.wire.Services;
import flare.sync.events.listen.ChangeReaders;
import flare.telemetry.AccessLog;
import flare.telemetry.FinishedRequest;
import flare.telemetry.Metrics;
import flare.telemetry.RequestIds;
import flare.telemetry.RequestMetrics;
import flare.telemetry.audit.AuditApi;
import flare.telemetry.audit.AuditLog;
import flare.util.memory.MemoryBudget;
import java.net.InetSocketAddress;
import java.time.Clock;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.settings.ServerSettings;
import org.apache.pekko.stream.Materializer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Wires the S3 endpoint of an API node, and binds its port. */
final class S3Server {

    private static final Logger LOG = LoggerFactory.getLogger(S3Server.class);
    private static final Duration START_LIMIT = Duration.ofSeconds(60);

    private final ActorSystem<?> system;
    private final Settings settings;
    private final RequestTelemetry telemetry;
    private final S3Endpoint endpoint;
    private final UserService users;
    private final ChangeReaders changes;
    private final Optional<RootAccount> root;
    private final MinioBehavior minio;

    S3Server(
            ActorSystem<?> system,
            Settings settings,
            Metrics metrics,
            AuditLog audit,
            Services services,
            Optional<RootAccount> root,
            boolean createdForMinio) {
        this.system = system;
        this.settings = settings;
        this.users = services.users();
        this.changes = services.changes();
        changes.registerMetrics(metrics);
        this.root = root;
        this.telemetry = telemetry(settings, metrics, audit);
        EndpointAccess access = EndpointAccess.of(settings.s3(), root, createdForMinio, users, telemetry.clock());
        this.minio = access.minio();
        if (settings.s3().minioCompatible() == MinioBehavior.Choice.AUTO && !createdForMinio) {
            LOG.info(
                    "This store was created without the parts of MinIO's behavior that change access, such as CORS for all"
                            + " origins. To turn them on, set FLARE_MINIO_COMPATIBLE=true (docs/minio-compatibility.md).");
        }
        this.endpoint = new S3Endpoint(
                services, settings, access, telemetry, Materializer.matFromSystem(system.classicSystem()));
    }

    /** Returns the endpoint, which serves calls from within this process even before the port is bound. */
    S3Endpoint endpoint() {
        return endpoint;
    }

    /** Turns on MinIO's admin API, if the settings ask for it. */
    void serveMinioAdmin(ApiProcess admin, ClusterTrace trace, Applier declarations, MemoryBudget heap) {
        if (settings.s3().minioApi() && root.isPresent()) {
            endpoint.enable(new MinioAdminApi(
                    new MinioAdminApi.Backend(
                            users,
                            admin.identity(),
                            admin.space(),
                            new TargetAdministration(admin.reader(), admin.replication()),
                            declarations::applyTarget,
                            trace,
                            admin.keys(),
                            admin.userImports()),
                    root.get(),
                    settings.s3(),
                    minio,
                    heap,
                    telemetry.clock(),
                    Materializer.matFromSystem(system.classicSystem())));
        }
    }

    /** Runs asynchronously, so that a store whose metadata is not writable can still start. */
    private void bindRootKeys(RootAccount account, ShutdownStack shutdown) {
        StartupWrites background = new StartupWrites();
        shutdown.add("root's service accounts", background);
        background.submit(
                "check root's service accounts",
                () -> users.rootKeys().bindTo(account.accessKey().text()));
        background.submit(
                "check for a change of root's secret key",
                () -> users.rootSessions().record(account.secret()));
    }

    /** Starts accepting connections, and returns the number of the port. */
    int bind(ClusterStatus status, AdminServer adminPort, MemoryBudget heap, Https https, ShutdownStack shutdown) {
        root.ifPresent(account -> bindRootKeys(account, shutdown));
        HttpServer server = ListenPort.OBJECTS.awaitBound(
                settings.http().port(),
                HttpServer.bind(
                        system,
                        new HttpServer.Listening(
                                new InetSocketAddress(
                                        settings.node().bind(), settings.http().port()),
                                new HttpServer.Limits(
                                                settings.http().maxConnections(),
                                                settings.http().idleTimeout())
                                        .within(heap),
                                S3EndpointSettings.of(ServerSettings.create(system.classicSystem()), telemetry),
                                https.certificate()),
                        AuditedHandler.wrap(
                                telemetry.audit(), AuditApi.S3, settings.http(), withMinioHealth(status, adminPort))),
                START_LIMIT);
        Duration limit = settings.node().shutdownLimit();
        shutdown.add("S3 endpoint", () -> Await.stopped(server.stop(limit), limit.plus(limit)));
        shutdown.add("listeners", changes::stop);
        return server.port();
    }

    private static RequestTelemetry telemetry(Settings settings, Metrics metrics, AuditLog audit) {
        RequestMetrics requests = new RequestMetrics(metrics);
        Consumer<FinishedRequest> finished = settings.http().accessLog()
                ? requests.andThen(new AccessLog(settings.log().format()))
                : requests;
        return new RequestTelemetry(new RequestIds(), Clock.systemUTC(), finished, audit);
    }

    private Function<HttpRequest, CompletionStage<HttpResponse>> withMinioHealth(
            ClusterStatus status, AdminServer adminPort) {
        boolean hasMetrics = minio.has(MinioBehavior.Rule.PUBLIC_METRICS);
        Optional<ScrapeTokens> tokens = root.map(
                account -> new ScrapeTokens(new UserAccounts(account, users, telemetry.clock()), telemetry.clock()));
        return settings.s3().minioApi() || hasMetrics
                ? new MinioHealth(
                        endpoint,
                        Optional.of(new MinioHealth.Checks(status::notReadyReasons, status::notServingReasons))
                                .filter(checks -> settings.s3().minioApi()),
                        new MinioHealth.Scrapes(
                                () -> adminPort.metrics(status),
                                hasMetrics,
                                (token, request) -> tokens.map(known -> known.allows(token, endpoint.originOf(request)))
                                        .orElseGet(() -> CompletableFuture.completedFuture(false))),
                        Materializer.matFromSystem(system.classicSystem()))
                : endpoint;
    }
}
