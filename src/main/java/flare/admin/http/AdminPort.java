package flare.admin.http;

import flare.admin.ApiProcess;
import flare.admin.LocalProcess;
import flare.admin.doctor.Doctor;
import flare.admin.http.AdminAccess.Verdict;
import flare.http.GuardHeaders;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.http.javadsl.model.AttributeKey;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.http.javadsl.server.AllDirectives;
import org.apache.pekko.http.javadsl.server.Route;

/**
 * The admin API: the routes of all subjects behind the access check. Only the health endpoints are open to everyone.
 *
 * <p>To add a call, add a route to the {@link AdminRoutes} subclass of its subject, a method to the service that the
 * subclass uses, and a record to {@code flare.admin.json}. A new subject also needs an entry in {@link #clusterRoutes}.
 */
public final class AdminPort extends AllDirectives {
    private static final AttributeKey<Verdict> ACCESS = AttributeKey.create("access", Verdict.class);

    private final ActorSystem<?> system;
    private final AdminAccess access;
    private final HealthRoutes health;
    private final org.apache.pekko.japi.function.Function<HttpRequest, CompletionStage<HttpResponse>> handler;

    /** Creates the admin API of a running API process. */
    public AdminPort(
            ActorSystem<?> system, AdminAccess access, ApiProcess api, Doctor doctor, MetricsExporter metrics) {
        this(
                system,
                access,
                new ProcessRoutes(api.status(), doctor, metrics, blocking(system)),
                clusterRoutes(api, system));
    }

    /** Creates the admin API of a process without metadata, which rejects every request about the cluster. */
    public AdminPort(
            ActorSystem<?> system, AdminAccess access, LocalProcess local, Doctor doctor, MetricsExporter metrics) {
        this(
                system,
                access,
                new ProcessRoutes(local, doctor, metrics, blocking(system)),
                List.of(new NoMetadataRoute(local)));
    }

    private AdminPort(ActorSystem<?> system, AdminAccess access, ProcessRoutes process, List<AdminRoutes> cluster) {
        this.system = system;
        this.access = access;
        this.health = new HealthRoutes(process.status(), request -> verdict(request) == Verdict.GRANTED);
        Route subjects = cluster.stream().map(this::mount).reduce(mount(process), Route::orElse);
        Route all = concat(
                extractRequest(this::applyGuardHeaders),
                mount(health),
                extractRequest(request -> checkAccess(request, subjects)),
                complete(ErrorResponses.notFound()));
        this.handler = extractUri(uri -> handleExceptions(ErrorResponses.exceptions(uri.path()), () -> all))
                .handler(system);
    }

    private static List<AdminRoutes> clusterRoutes(ApiProcess api, ActorSystem<?> system) {
        SlowResponses slow = new SlowResponses(AdminRoutes.KEEP_ALIVE_INTERVAL, system.classicSystem());
        return List.of(
                new NodeRoutes(api.nodes(), api.status(), api.work()),
                new RaftRoutes(api.raft()),
                new SettingsRoutes(api.settings()),
                new WorkerRoutes(api.work(), slow),
                new MetadataRoutes(api.metadata(), api.work(), slow),
                new BucketRoutes(api.buckets(), api.space()),
                new ObjectRoutes(api.locations(), api.uploads()),
                new UserRoutes(api.users()),
                new EncryptionRoutes(api.keys(), blocking(system)));
    }

    private static Executor blocking(ActorSystem<?> system) {
        return system.dispatchers().lookup(DispatcherSelector.blocking());
    }

    /** Reports the process as not ready from now on, so that load balancers avoid it while its transfers finish. */
    public void stopping() {
        health.stopping();
    }

    /** Handles a request and consumes its entity. The result never fails. */
    public CompletionStage<HttpResponse> handle(HttpRequest request) {
        return handle(request, access::check);
    }

    /** Handles a request that the console or {@link flare.admin.PeerCalls} has already authorized. */
    public CompletionStage<HttpResponse> handleAuthorized(HttpRequest request) {
        return handle(request, authorized -> Verdict.GRANTED);
    }

    private CompletionStage<HttpResponse> handle(HttpRequest request, Function<HttpRequest, Verdict> check) {
        try {
            // Every response has a fixed media type, so Accept must not lead to content negotiation and a 406.
            return handler.apply(AdminBody.attach(request, system)
                    .removeHeader("Accept")
                    .addAttribute(ACCESS, check.apply(request)));
        } catch (Exception e) {
            return CompletableFuture.completedStage(
                    ErrorResponses.of(request.getUri().path(), e));
        }
    }

    /** A wrong method on one of the subject's paths ends the search, so that no later route handles the request. */
    private Route mount(AdminRoutes subject) {
        Route route = subject.route();
        return handleRejections(ErrorResponses.REJECTIONS, () -> route);
    }

    /** Fails a request that the server's guard has marked as malformed or as exceeding a limit. */
    private Route applyGuardHeaders(HttpRequest request) {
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
            case GRANTED -> inner;
            case TOKEN_REQUIRED ->
                complete(ErrorResponses.of(
                                StatusCodes.UNAUTHORIZED,
                                "Missing or invalid admin token. Send the value of flare.admin.token as"
                                        + " 'Authorization: Bearer TOKEN'")
                        .addHeader(RawHeader.create("WWW-Authenticate", "Bearer realm=\"flare\"")));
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
                                        + " come from a web page. For other requests, set flare.admin.token and send the token"));
        };
    }

    private static Verdict verdict(HttpRequest request) {
        return request.getAttribute(ACCESS).orElseThrow();
    }
}
