package flare.node;

import flare.admin.ApiProcess;
import flare.admin.ClusterDoctor;
import flare.admin.ClusterTrace;
import flare.admin.LinkCheck;
import flare.admin.LocalProcess;
import flare.admin.PeerCalls;
import flare.admin.PeerReports;
import flare.admin.ProcessStatus;
import flare.admin.console.Console;
import flare.admin.console.UnreadableRequests;
import flare.admin.doctor.Doctor;
import flare.admin.doctor.SharedSettings;
import flare.admin.http.AdminAccess;
import flare.admin.http.AdminBody;
import flare.admin.http.AdminPort;
import flare.admin.http.LeaderProxy;
import flare.admin.http.MetricsExporter;
import flare.admin.json.S3Address;
import flare.config.Settings;
import flare.http.AuditAttribute;
import flare.http.server.AuditedHandler;
import flare.http.server.HttpServer;
import flare.http.server.OptionalTls;
import flare.http.tls.ServedCertificate;
import flare.http.token.ClusterSecret;
import flare.node.process.Await;
import flare.node.process.Hosts;
import flare.node.process.ListenPort;
import flare.node.process.ShutdownStack;
import flare.s3.S3EndpointSettings;
import flare.telemetry.Metrics;
import flare.telemetry.MetricsHistory;
import flare.telemetry.audit.AuditApi;
import flare.telemetry.audit.AuditField;
import flare.telemetry.audit.AuditLog;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.settings.ServerSettings;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.concurrent.ExecutionContextExecutor;

/**
 * The admin port of this process. The port opens before any startup step that may wait for other processes, so that it
 * can report what the process is waiting for. It closes last, so that it can report the shutdown while transfers
 * finish.
 */
final class AdminServer {

    private static final Logger LOG = LoggerFactory.getLogger(AdminServer.class);
    private static final Duration BIND_TIMEOUT = Duration.ofSeconds(20);
    /** A high limit, so that health checks still get through while proxies and monitors keep connections open. */
    private static final int MAX_CONNECTIONS = 2048;

    private static final Duration SILENCE_TIMEOUT = Duration.ofSeconds(10);
    /** Slow responses send keep-alive bytes, so they do not reach this timeout. */
    private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(10);

    private static final Pattern SETUP_PATHS = Pattern.compile("/admin/(settings|nodes|raft|fsck)(/.*)?");

    private final ActorSystem<?> system;
    private final Settings settings;
    private final Metrics metrics;
    private final AuditLog audit;
    private final AdminAccess access;
    private final AtomicReference<@Nullable AdminPort> port = new AtomicReference<>();
    private Optional<HttpServer> server = Optional.empty();
    private Cancellable history = Cancellable.alreadyCancelled();
    private volatile @Nullable MetricsExporter exporter;
    private volatile @Nullable Console console;
    private volatile @Nullable PeerCalls peerCalls;
    private volatile int boundPort;
    /** The startup routes, which keep rejecting changes during {@link #serveDuring}. */
    private volatile @Nullable AdminPort startupRoutes;

    AdminServer(ActorSystem<?> system, Settings settings, Metrics metrics, AuditLog audit, AdminTokens tokens) {
        this.access = tokens.access(() -> boundPort);
        this.system = system;
        this.settings = settings;
        this.metrics = metrics;
        this.audit = audit;
    }

    /** @param certificate if present, the port also accepts HTTPS */
    URI open(LocalProcess process, Doctor doctor, LocalDisks disks, Optional<ServedCertificate> certificate) {
        // Create the exporter only once, because a gauge stays bound to the instance that registered it first.
        exporter = new MetricsExporter(metrics, settings.admin().bucketMetrics(), disks::status);
        port.set(new AdminPort(system, access(), process, doctor, exporter));
        String bind = settings.admin().bind().orElse(settings.node().bind());
        ServerSettings parsing = S3EndpointSettings.withRawHeaders(ServerSettings.create(system.classicSystem()))
                .withParsingErrorHandler(UnreadableRequests.class.getName());
        HttpServer bound = ListenPort.ADMIN.awaitBound(
                settings.admin().port(),
                HttpServer.bind(
                        system,
                        new HttpServer.Listening(
                                new InetSocketAddress(bind, settings.admin().port()),
                                new HttpServer.Limits(MAX_CONNECTIONS, IDLE_TIMEOUT, SILENCE_TIMEOUT),
                                AuditedHandler.install(parsing, audit, AuditApi.ADMIN),
                                certificate.map(OptionalTls::new)),
                        AuditedHandler.wrap(audit, AuditApi.ADMIN, settings.http(), this::handle)),
                BIND_TIMEOUT);
        server = Optional.of(bound);
        boundPort = bound.port();
        history = system.scheduler()
                .scheduleWithFixedDelay(
                        Duration.ZERO,
                        MetricsHistory.SAMPLE_INTERVAL,
                        () -> metrics.history().sample(Instant.now()),
                        blocking());
        return URI.create("http://" + Hosts.reachable(bind) + ":" + bound.port());
    }

    /** Replaces the startup routes with those of the running API process, and starts to serve its peers. */
    void serve(StartedApi api, Doctor checks, ClusterSecret secret) {
        PeerCalls peers = api.others().calls();
        String rootSecretDigest = api.root()
                .map(root -> HexFormat.of().formatHex(root.secret().sign("shared-settings", "")))
                .orElse("");
        ClusterDoctor doctor = new ClusterDoctor(
                api.admin().status(),
                checks.with(new LinkCheck(api.others())),
                Optional.of(new PeerReports(
                        api.admin().reader(), peers, new SharedSettings(settings, rootSecretDigest, secret))),
                blocking());
        serve(api.admin(), api.objectPort(), doctor, Optional.of(api.trace()));
        peerCalls = peers;
        if (!settings.raft().peers().isEmpty()) {
            warnOfDifferentSettings(doctor);
        }
    }

    private static void warnOfDifferentSettings(ClusterDoctor doctor) {
        var _ = doctor.compareSettings().whenComplete((differences, failure) -> {
            if (failure != null) {
                LOG.debug("Cannot compare the settings with those of the other machines", failure);
                return;
            }
            differences.forEach(found ->
                    LOG.warn("{} differs between machines: {}. {}.", found.subject(), found.value(), found.wayOut()));
        });
    }

    /**
     * Serves the admin API while the store waits for its voters. One disk failure could undo a change, so only changes that
     * can end the wait are accepted. So is fsck, which recovers chunks from the trash.
     */
    void serveDuring(Runnable step, ApiProcess api, Doctor doctor) {
        AdminPort starting = routes();
        startupRoutes = starting;
        serve(
                api,
                settings.http().port(),
                new ClusterDoctor(api.status(), doctor, Optional.empty(), blocking()),
                Optional.empty());
        try {
            step.run();
        } finally {
            port.set(starting);
            startupRoutes = null;
        }
    }

    /** Like {@link #serveDuring}, but also answers the other machines, which need this one's encryption key. */
    void serveWithPeersDuring(Runnable step, ApiProcess api, Doctor doctor, PeerCalls peers) {
        peerCalls = peers;
        try {
            serveDuring(step, api, doctor);
        } finally {
            peerCalls = null;
        }
    }

    private void serve(ApiProcess api, int objectPort, ClusterDoctor doctor, Optional<ClusterTrace> trace) {
        S3Address s3 = new S3Address(
                objectPort,
                settings.http().tls().isOn(),
                settings.http().publicUrl().map(URI::toString).orElse(null));
        port.set(new AdminPort(system, access(), api, s3, doctor, Objects.requireNonNull(exporter), trace));
    }

    CompletionStage<HttpResponse> metrics(ProcessStatus process) {
        return Objects.requireNonNull(exporter).respond(process);
    }

    private ExecutionContextExecutor blocking() {
        return system.dispatchers().lookup(DispatcherSelector.blocking());
    }

    AdminAccess access() {
        return access;
    }

    /** Starts to serve the console, if it is enabled. */
    void serveConsole(StartedApi api, Supplier<UUID> cluster, ShutdownStack shutdown) {
        if (settings.console().enabled()) {
            Console created = new Console(
                    system,
                    settings,
                    new Console.Server(
                            api.objects(),
                            new LeaderProxy(system, routes(), Objects.requireNonNull(peerCalls)),
                            api.admin().reader(),
                            api.admin().identity().ownKeys(),
                            api.logins(),
                            api.providerLogins(),
                            api.admin().identity().ldap().directory(),
                            api.sessions(),
                            cluster,
                            () -> api.redundancy().get().cluster().declared().isPresent(),
                            api.objectPort()));
            Duration limit = settings.node().shutdownLimit();
            shutdown.add("console", () -> Await.stopped(created.stop(limit), limit.plus(limit)));
            console = created;
        }
    }

    private CompletionStage<HttpResponse> handle(HttpRequest request) {
        PeerCalls peers = peerCalls;
        if (peers != null && PeerCalls.isPeerCall(request)) {
            Optional<HttpResponse> rejection = peers.authorize(request);
            if (rejection.isEmpty()) {
                AuditAttribute.of(request).set(AuditField.IDENTITY, "node");
                return routes().handleAuthorized(request);
            }
            AdminBody.discard(request, system);
            return CompletableFuture.completedStage(rejection.get());
        }
        Console open = console;
        if (open == null && settings.console().enabled() && settings.node().isApi() && Console.handles(request)) {
            request.discardEntityBytes(system);
            return CompletableFuture.completedStage(Console.starting());
        }
        if (open != null && Console.handles(request)) {
            return open.handle(request);
        }
        return peers == null || !LeaderProxy.isForLeader(request)
                ? routesFor(request).handle(request)
                : new LeaderProxy(system, routes(), peers).handleForOperator(request, access());
    }

    private AdminPort routesFor(HttpRequest request) {
        AdminPort current = routes();
        AdminPort starting = startupRoutes;
        return starting == null
                        || request.method().isSafe()
                        || SETUP_PATHS.matcher(request.getUri().path()).matches()
                ? current
                : starting;
    }

    private AdminPort routes() {
        return Objects.requireNonNull(port.get());
    }

    /** Makes the admin port report this process as not ready from now on. */
    void stopping() {
        routes().stopping();
    }

    void close() throws Exception {
        history.cancel();
        if (server.isPresent()) {
            Duration limit = settings.node().shutdownLimit();
            Await.stopped(server.get().stop(limit), limit.plus(limit));
        }
    }
}
