package flare.admin.http;

import static org.apache.pekko.http.javadsl.server.Directives.complete;
import static org.apache.pekko.http.javadsl.server.Directives.concat;
import static org.apache.pekko.http.javadsl.server.Directives.extractRequest;
import static org.apache.pekko.http.javadsl.server.Directives.extractUri;
import static org.apache.pekko.http.javadsl.server.Directives.handleExceptions;
import static org.apache.pekko.http.javadsl.server.Directives.handleRejections;
import static org.apache.pekko.http.javadsl.server.Directives.reject;

import flare.admin.ApiProcess;
import flare.admin.ClusterDoctor;
import flare.admin.ClusterTrace;
import flare.admin.LinkCheck;
import flare.admin.LocalProcess;
import flare.admin.ProcessStatus;
import flare.admin.doctor.Doctor;
import flare.admin.events.EventAdministration;
import flare.admin.events.TargetAdministration;
import flare.admin.history.HistoryAdministration;
import flare.admin.history.RestoreAdministration;
import flare.admin.http.AdminAccess.Verdict;
import flare.admin.json.S3Address;
import flare.http.AuditAttribute;
import flare.http.GuardHeaders;
import flare.http.server.LazyRoutes;
import flare.http.token.TokenLocation;
import flare.telemetry.audit.AuditEntry;
import flare.telemetry.audit.AuditField;
import flare.util.Lazy;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.http.javadsl.model.AttributeKey;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.model.Uri;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.http.javadsl.server.Route;

/**
 * The admin API. It combines all route groups and applies the access check to everything except the health endpoints.
 *
 * <p>To add a call, add a route to the matching {@link AdminRoutes} subclass, a method to the service that the subclass
 * uses, and a record to {@code flare.admin.json}. A new subclass also needs an entry in {@link #clusterRoutes}.
 */
public final class AdminPort {
    private static final AttributeKey<Verdict> ACCESS = AttributeKey.create("access", Verdict.class);
    private static final AttributeKey<Boolean> DELEGATED = AttributeKey.create("delegated", Boolean.class);

    private static final Pattern DRY_RUN = Pattern.compile("(?i)(^|&)dry[-_]?run(=(?!false(&|$))|&|$)");

    private final ActorSystem<?> system;
    private final AdminAccess access;
    private final Lazy<Function<HttpRequest, CompletionStage<HttpResponse>>> handler;
    private volatile boolean stopping;

    /** Creates the admin API of a running API process. */
    public AdminPort(
            ActorSystem<?> system,
            AdminAccess access,
            ApiProcess api,
            S3Address s3,
            ClusterDoctor doctor,
            MetricsExporter metrics,
            Optional<ClusterTrace> trace) {
        this(
                system,
                access,
                api.status(),
                doctor,
                metrics,
                () -> Stream.concat(
                                clusterRoutes(api, s3, access, system).stream(),
                                trace.stream().flatMap(AdminPort::diagnosticRoutes))
                        .toList());
    }

    /** Creates the admin API of a process without metadata, which rejects every request about the cluster. */
    public AdminPort(
            ActorSystem<?> system, AdminAccess access, LocalProcess local, Doctor doctor, MetricsExporter metrics) {
        this(
                system,
                access,
                local,
                new ClusterDoctor(local, doctor, Optional.empty(), blocking(system)),
                metrics,
                () -> List.of(new NoMetadataRoute(local)));
    }

    private AdminPort(
            ActorSystem<?> system,
            AdminAccess access,
            ProcessStatus process,
            ClusterDoctor doctor,
            MetricsExporter metrics,
            Supplier<List<AdminRoutes>> cluster) {
        this.system = system;
        this.access = access;
        this.handler = LazyRoutes.of(() -> toHandler(route(process, doctor, metrics, cluster.get())));
    }

    private Route route(
            ProcessStatus process, ClusterDoctor doctor, MetricsExporter metrics, List<AdminRoutes> cluster) {
        Route health = mount(new HealthRoutes(process, () -> stopping, AdminPort::mayMonitor));
        Route local = mount(new ProcessRoutes(process, doctor, metrics));
        Route restricted = cluster.stream().map(AdminPort::mount).reduce(local, Route::orElse);
        Route all = concat(
                extractRequest(AdminPort::applyGuardHeaders),
                health,
                extractRequest(MisdirectedS3Requests::route),
                extractRequest(request -> checkAccess(request, restricted)),
                complete(ErrorResponses.notFound()));
        return extractUri(uri -> handleExceptions(ErrorResponses.exceptions(uri.path()), () -> all));
    }

    private static List<AdminRoutes> clusterRoutes(
            ApiProcess api, S3Address s3, AdminAccess access, ActorSystem<?> system) {
        SlowResponses slow = new SlowResponses(AdminRoutes.KEEP_ALIVE_INTERVAL, system.classicSystem());
        return List.of(
                new NodeRoutes(api.nodes(), api.status(), api.work()),
                new RaftRoutes(api.raft()),
                new S3AddressRoute(s3),
                new SettingsRoutes(api.settings()),
                new WorkerRoutes(api.work(), api.recode(), slow),
                new EventRoutes(new EventAdministration(api.reader(), Clock.systemUTC())),
                new MetadataRoutes(api.metadata(), api.recode(), api.work(), slow),
                new BackupRoutes(api.backups(), slow, blocking(system)),
                new BucketRoutes(api.buckets(), api.space(), api.reader()),
                new HistoryRoutes(
                        new HistoryAdministration(api.reader(), Clock.systemUTC(), access::isUsable),
                        new RestoreAdministration(
                                api.reader(), Clock.systemUTC(), api.readability(), api.encryptsAll()),
                        slow,
                        blocking(system)),
                new ObjectRoutes(api.locations(), api.uploads()),
                new UserRoutes(api.identity(), api.reader()),
                new PolicyRoutes(api.identity().policies(), api.reader()),
                new GroupRoutes(api.identity().groups(), api.identity().ldap(), api.reader()),
                new TargetRoutes(
                        new TargetAdministration(api.reader(), api.replication()), blocking(system), api.reader()),
                new ApplyRoutes(api.declarations(), api.userImports(), slow),
                new ReplicationRoutes(api.replication(), slow, blocking(system)),
                new EncryptionRoutes(api.keys(), blocking(system)));
    }

    private static Stream<AdminRoutes> diagnosticRoutes(ClusterTrace trace) {
        return Stream.of(new TraceRoutes(trace), new LinkRoutes(new LinkCheck(trace.others())));
    }

    private Function<HttpRequest, CompletionStage<HttpResponse>> toHandler(Route route) {
        var function = route.handler(system);
        return request -> {
            try {
                return function.apply(request);
            } catch (Exception e) {
                return CompletableFuture.failedStage(e);
            }
        };
    }

    private static Executor blocking(ActorSystem<?> system) {
        return system.dispatchers().lookup(DispatcherSelector.blocking());
    }

    /** Reports the process as not ready from now on, so that load balancers avoid it while its transfers finish. */
    public void stopping() {
        stopping = true;
    }

    /** Handles a request and consumes its entity. The result never fails. */
    public CompletionStage<HttpResponse> handle(HttpRequest request) {
        AuditEntry audit = AuditAttribute.of(request);
        if (audit.isOn() && access.check(request) == Verdict.GRANTED) {
            audit.set(AuditField.IDENTITY, "operator");
        }
        return handle(request, access::check);
    }

    /** Handles a request that the console or {@link flare.admin.PeerCalls} has already authorized. */
    public CompletionStage<HttpResponse> handleAuthorized(HttpRequest request) {
        return handle(request.addAttribute(DELEGATED, true), authorized -> Verdict.GRANTED);
    }

    /** Returns true if the request has passed the admin port's own access check, and did not come through the console. */
    static boolean isFromOperator(HttpRequest request) {
        return request.getAttribute(DELEGATED).isEmpty();
    }

    private CompletionStage<HttpResponse> handle(HttpRequest request, Function<HttpRequest, Verdict> check) {
        // The body is read before the routes check access, so only an authorized caller may send a large one.
        Long large = ApplyRoutes.MAX_BODY_BYTES.get(request.getUri().path());
        long maxBytes = large != null && check.apply(request) == Verdict.GRANTED ? large : AdminBody.MAX_BYTES;
        // Remove the Accept header so that Pekko never responds with 406. Every response has a fixed media type.
        HttpRequest prepared = AdminBody.attach(request, maxBytes, system).removeHeader("Accept");
        return handler.getAsync(blocking(system))
                .thenCompose(routes -> routes.apply(prepared.addAttribute(ACCESS, check.apply(request))))
                .exceptionally(failure -> ErrorResponses.of(request.getUri().path(), failure));
    }

    /** Wraps a route group so that a wrong method on one of its paths returns 405 instead of trying later routes. */
    private static Route mount(AdminRoutes subject) {
        Route route = subject.route();
        return handleRejections(ErrorResponses.REJECTIONS, () -> route);
    }

    /** Rejects a request if its {@link GuardHeaders} report that it is malformed or that the server is overloaded. */
    private static Route applyGuardHeaders(HttpRequest request) {
        Optional<HttpHeader> violation = request.getHeader(GuardHeaders.VIOLATION);
        if (violation.isPresent()) {
            return complete(
                    ErrorResponses.of(StatusCodes.BAD_REQUEST, violation.get().value()));
        }
        Optional<HttpHeader> overload = request.getHeader(GuardHeaders.OVERLOAD);
        return overload.isPresent()
                ? complete(ErrorResponses.of(
                        StatusCodes.SERVICE_UNAVAILABLE, overload.get().value()))
                : reject();
    }

    private Route checkAccess(HttpRequest request, Route inner) {
        return switch (verdict(request)) {
            case GRANTED -> wouldIgnoreDryRun(request) ? complete(noDryRun()) : inner;
            case MONITORING -> request.getUri().path().equals("/metrics") ? inner : complete(tokenRequired(request));
            case TOKEN_REQUIRED -> complete(tokenRequired(request));
            case CLOSED ->
                complete(ErrorResponses.of(
                        StatusCodes.FORBIDDEN,
                        "Only /health is available, because the admin port listens on a non-loopback address and"
                                + " flare.admin.token is not set"));
            case WEB_PAGE ->
                complete(
                        ErrorResponses.of(
                                StatusCodes.FORBIDDEN,
                                "Without a token, the admin API accepts only requests to 127.0.0.1 or localhost that do not"
                                        + " come from a web page or through a proxy. For other requests, set flare.admin.token and send the token"));
        };
    }

    private static boolean wouldIgnoreDryRun(HttpRequest request) {
        Uri uri = request.getUri();
        return !request.method().isSafe()
                && !List.of(ApplyRoutes.APPLY, ApplyRoutes.IMPORT, MetadataRoutes.CONFIRM_TIME)
                        .contains(uri.path())
                && DRY_RUN.matcher(uri.rawQueryString().orElse("")).find();
    }

    private static HttpResponse noDryRun() {
        return ErrorResponses.of(StatusCodes.BAD_REQUEST, "This call does not support dry-run, so nothing was changed");
    }

    private HttpResponse tokenRequired(HttpRequest request) {
        HttpResponse response = ErrorResponses.of(
                        StatusCodes.UNAUTHORIZED,
                        "Missing or invalid admin token. Send 'Authorization: Bearer TOKEN' with the value of"
                                + " flare.admin.token, or else with the content of the file admin-token in the server's data directory")
                .addHeader(RawHeader.create("WWW-Authenticate", "Bearer realm=\"flare\""));
        return access.locateToken(request)
                .map(location -> response.addHeader(RawHeader.create(TokenLocation.HEADER, location.header())))
                .orElse(response);
    }

    private static boolean mayMonitor(HttpRequest request) {
        return verdict(request) == Verdict.GRANTED || verdict(request) == Verdict.MONITORING;
    }

    private static Verdict verdict(HttpRequest request) {
        return request.getAttribute(ACCESS).orElseThrow();
    }
}
