package flare.admin.http;

import flare.admin.AdminOperations;
import flare.admin.doctor.DoctorReport;
import flare.admin.json.AdminJson;
import flare.admin.json.Readiness;
import flare.admin.json.Refusal;
import flare.admin.json.UploadFilter;
import flare.backup.BackupSource;
import flare.http.GuardHeaders;
import flare.model.Fault;
import flare.model.FlareException;
import flare.telemetry.Metrics;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpMethod;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCode;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The admin port: {@code target → access → route → JSON}. Health is open to all, but its details are not;
 * everything else goes through {@link AdminAccess}. Only {@link UserRoutes} and {@link BucketSettingsRoute} take a body.
 */
public final class AdminPort {

    private static final Logger LOG = LoggerFactory.getLogger(AdminPort.class);

    /** More than this is neither read nor skipped. */
    private static final long MAX_BODY_BYTES = 64 * 1024;

    /** How long an order may take before its answer begins, and then how long nothing is sent. */
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private static final String FSCK = "/admin/fsck";
    private static final String RECLAIM = "/admin/reclaim";
    private static final String UPLOADS = "/admin/uploads";
    private static final String REBALANCE = "/admin/rebalance";
    private static final String EXPORT = "/admin/metadata/export";

    private record Route(HttpMethod method, Supplier<CompletionStage<HttpResponse>> answer) {}

    private final ActorSystem<?> system;
    private final AdminAccess access;
    private final AdminOperations operations;
    private final Supplier<CompletionStage<DoctorReport>> doctor;
    private final Scrape scrape;
    private final SlowResponses lateAnswers;
    private final Map<String, Route> routes;
    private volatile boolean stopping;

    public AdminPort(
            ActorSystem<?> system,
            AdminAccess access,
            AdminOperations operations,
            Supplier<CompletionStage<DoctorReport>> doctor,
            Scrape scrape) {
        this.system = system;
        this.access = access;
        this.operations = operations;
        this.doctor = doctor;
        this.scrape = scrape;
        this.lateAnswers = new SlowResponses(PATIENCE, system.classicSystem());
        routes = Map.ofEntries(
                Map.entry("/metrics", new Route(HttpMethods.GET, this::metrics)),
                Map.entry("/admin/status", new Route(HttpMethods.GET, this::status)),
                Map.entry(NodeRoutes.NODES, new Route(HttpMethods.GET, this::nodes)),
                Map.entry(
                        RaftRoutes.RAFT,
                        new Route(HttpMethods.GET, () -> operations.raftPeers().thenCompose(AdminPort::ok))),
                Map.entry(
                        "/admin/doctor",
                        new Route(HttpMethods.GET, () -> this.doctor.get().thenCompose(AdminPort::ok))),
                Map.entry(FSCK, new Route(HttpMethods.POST, () -> late(FSCK, operations.fsck()))),
                Map.entry(FSCK + "/disks", new Route(HttpMethods.POST, () -> compareDisks(false))),
                Map.entry(FSCK + "/disks/repair", new Route(HttpMethods.POST, () -> compareDisks(true))),
                Map.entry(
                        EXPORT,
                        new Route(
                                HttpMethods.GET,
                                () -> operations.exportMetadata().thenApply(AdminPort::streamed))),
                Map.entry(
                        "/admin/metadata/reset-time",
                        new Route(HttpMethods.POST, () -> operations.resetTime().thenCompose(AdminPort::ok))),
                Map.entry(RECLAIM, new Route(HttpMethods.POST, () -> late(RECLAIM, operations.reclaim()))),
                Map.entry(
                        REBALANCE,
                        new Route(HttpMethods.GET, () -> operations.rebalance().thenCompose(AdminPort::ok))),
                Map.entry(
                        REBALANCE + "/start",
                        new Route(
                                HttpMethods.POST,
                                () -> operations.setRebalance(true).thenCompose(AdminPort::ok))),
                Map.entry(
                        REBALANCE + "/cancel",
                        new Route(
                                HttpMethods.POST,
                                () -> operations.setRebalance(false).thenCompose(AdminPort::ok))));
    }

    /** From now on the process is not ready: load balancers look elsewhere while transfers end. */
    public void stopping() {
        stopping = true;
    }

    /** Answers one request; never fails. */
    public CompletionStage<HttpResponse> handle(HttpRequest request) {
        return handle(request, access::judge);
    }

    /** The same for somebody whose right to administrate was found elsewhere. */
    public CompletionStage<HttpResponse> handleAllowed(HttpRequest request) {
        return handle(request, allowed -> AdminAccess.Verdict.GRANTED);
    }

    private CompletionStage<HttpResponse> handle(
            HttpRequest request, Function<HttpRequest, AdminAccess.Verdict> judge) {
        String path = request.getUri().path();
        try {
            CompletionStage<byte[]> body = body(request, path);
            return route(request, path, judge, body).exceptionally(failure -> failed(path, failure));
        } catch (RuntimeException e) {
            return CompletableFuture.completedStage(failed(path, e));
        }
    }

    /** Read in any case, wanted or not: what is left unread holds up the connection. A longer one fails, and ends that. */
    private CompletionStage<byte[]> body(HttpRequest request, String path) {
        var bytes = request.entity().withSizeLimit(MAX_BODY_BYTES).getDataBytes();
        if (!isOfUsers(path) && !path.equals(BucketSettingsRoute.PATH)) {
            bytes.runWith(Sink.ignore(), system);
            return CompletableFuture.completedStage(new byte[0]);
        }
        return bytes.runFold(ByteString.emptyByteString(), ByteString::concat, system)
                .thenApply(ByteString::toArray)
                .exceptionallyCompose(failure -> CompletableFuture.failedStage(new FlareException(
                        Fault.INVALID_REQUEST,
                        "the body is not whole, or longer than " + MAX_BODY_BYTES + " bytes",
                        failure)));
    }

    private static boolean isOfUsers(String path) {
        return path.equals(UserRoutes.PATH) || path.startsWith(UserRoutes.PATH + "/");
    }

    private CompletionStage<HttpResponse> route(
            HttpRequest request,
            String path,
            Function<HttpRequest, AdminAccess.Verdict> judge,
            CompletionStage<byte[]> body) {
        Optional<HttpHeader> violation = request.getHeader(GuardHeaders.VIOLATION);
        if (violation.isPresent()) {
            return refuse(StatusCodes.BAD_REQUEST, violation.get().value());
        }
        Optional<HttpHeader> overload = request.getHeader(GuardHeaders.OVERLOAD);
        if (overload.isPresent()) {
            return refuse(StatusCodes.SERVICE_UNAVAILABLE, overload.get().value());
        }
        if (path.equals("/health/live")) {
            return run(new Route(HttpMethods.GET, () -> ok(Map.of("live", true))), request);
        }
        if (path.equals("/health/ready")) {
            boolean isAdministrator = judge.apply(request) == AdminAccess.Verdict.GRANTED;
            return run(new Route(HttpMethods.GET, () -> ready(isAdministrator)), request);
        }
        return switch (judge.apply(request)) {
            case GRANTED -> {
                if (isOfUsers(path)) {
                    yield users(request, path, body);
                }
                yield path.equals(BucketSettingsRoute.PATH) ? bucketSettings(request, body) : answer(request, path);
            }
            case TOKEN_WANTED ->
                refuse(StatusCodes.UNAUTHORIZED, "show the token of flare.admin.token as Authorization: Bearer …")
                        .thenApply(response ->
                                response.addHeader(RawHeader.create("WWW-Authenticate", "Bearer realm=\"flare\"")));
            case CLOSED ->
                refuse(
                        StatusCodes.FORBIDDEN,
                        "this port is bound beyond loopback and flare.admin.token is not set: only /health is served");
            case WEB_PAGE ->
                refuse(
                        StatusCodes.FORBIDDEN,
                        "without a token this port is asked as 127.0.0.1 or localhost, and not by web pages: for all else"
                                + " set flare.admin.token and show it");
        };
    }

    private CompletionStage<HttpResponse> answer(HttpRequest request, String path) {
        if (path.equals(EXPORT) && request.method().equals(HttpMethods.HEAD)) {
            return refuse(StatusCodes.METHOD_NOT_ALLOWED, "an export is made to be read: this path answers GET");
        }
        Route route = routes.get(path);
        if (route == null) {
            route = NodeRoutes.order(path, request.getUri().query(), operations)
                    .map(order -> new Route(HttpMethods.POST, () -> order.get().thenCompose(AdminPort::ok)))
                    .or(() -> uploadRoute(path, request))
                    .or(() -> LocateRoute.question(path, request.getUri().query())
                            .map(question -> new Route(
                                    HttpMethods.GET,
                                    () -> operations.locate(question.get()).thenCompose(AdminPort::ok))))
                    .or(() -> scrubRoute(path))
                    .or(() -> lifecycleRoute(path))
                    .or(() -> repairRoute(path, request))
                    .or(() -> SpaceRoute.page(path, request.getUri().query())
                            .map(page -> new Route(
                                    HttpMethods.GET,
                                    () -> operations.space(page.get()).thenCompose(AdminPort::ok))))
                    .or(() -> settingsRoute(path, request))
                    .or(() -> quotaRoute(path, request))
                    .or(() -> figuresRoute(path, request))
                    .or(() -> EncryptionRoutes.method(path)
                            .map(method -> new Route(
                                    method,
                                    () -> EncryptionRoutes.answer(
                                                    path, request.getUri().query(), operations)
                                            .thenCompose(AdminPort::ok))))
                    .or(() -> RaftRoutes.change(path, request.getUri().query())
                            .map(change -> new Route(
                                    HttpMethods.POST,
                                    () -> operations.changeRaft(change).thenCompose(AdminPort::ok))))
                    .orElse(null);
        }
        return route == null ? nothingHere() : run(route, request);
    }

    private CompletionStage<HttpResponse> users(HttpRequest request, String path, CompletionStage<byte[]> body) {
        return body.thenCompose(bytes -> {
            UserRoutes.Order order = new UserRoutes.Order(
                    request.method().value(),
                    path,
                    request.getUri().query().get("after"),
                    Optional.of(request.entity().getContentType().toString()),
                    bytes);
            return new UserRoutes(operations.users())
                    .answer(order)
                    .map(answer -> answer.thenApply(AdminPort::answered))
                    .orElseGet(AdminPort::nothingHere);
        });
    }

    private CompletionStage<HttpResponse> bucketSettings(HttpRequest request, CompletionStage<byte[]> body) {
        return body.thenCompose(bytes -> BucketSettingsRoute.answer(
                        request.method().value(), request.getUri().query(), bytes, operations.buckets())
                .map(settings -> settings.thenCompose(AdminPort::ok))
                .orElseGet(() -> refuse(StatusCodes.METHOD_NOT_ALLOWED, "this path answers GET, PUT and DELETE")));
    }

    /** Bytes are JSON already. */
    private static HttpResponse answered(Object answer) {
        return answer instanceof byte[] json
                ? HttpResponse.create().withEntity(HttpEntities.create(ContentTypes.APPLICATION_JSON, json))
                : response(StatusCodes.OK, answer);
    }

    private static CompletionStage<HttpResponse> nothingHere() {
        return refuse(StatusCodes.NOT_FOUND, "there is nothing at this path of the admin port");
    }

    /** {@code GET /admin/uploads}, {@code POST /admin/uploads/abort}: which, the query says. */
    private Optional<Route> uploadRoute(String path, HttpRequest request) {
        Supplier<UploadFilter> filter =
                () -> UploadFilter.parse(request.getUri().query().toMap());
        return switch (path) {
            case UPLOADS ->
                Optional.of(new Route(
                        HttpMethods.GET,
                        () -> operations.uploads(filter.get()).thenCompose(list -> json(StatusCodes.OK, list))));
            case UPLOADS + "/abort" ->
                Optional.of(new Route(
                        HttpMethods.POST,
                        () -> operations.abortUploads(filter.get()).thenCompose(done -> json(StatusCodes.OK, done))));
            default -> Optional.empty();
        };
    }

    /** {@code GET /admin/settings} without a query, {@code POST} with one. */
    private Optional<Route> settingsRoute(String path, HttpRequest request) {
        if (!path.equals(SettingsRoutes.SETTINGS)) {
            return Optional.empty();
        }
        return Optional.of(
                request.method().equals(HttpMethods.POST)
                        ? new Route(
                                HttpMethods.POST,
                                () -> SettingsRoutes.change(request.getUri().query(), operations)
                                        .thenCompose(AdminPort::ok))
                        : new Route(HttpMethods.GET, () -> operations.settings().thenCompose(AdminPort::ok)));
    }

    private Optional<Route> quotaRoute(String path, HttpRequest request) {
        return path.equals(QuotaRoute.PATH)
                ? Optional.of(new Route(
                        HttpMethods.POST,
                        () -> QuotaRoute.set(request.getUri().query(), operations)
                                .thenCompose(AdminPort::ok)))
                : Optional.empty();
    }

    /** {@code GET /admin/figures?since=…}: of this process. */
    private Optional<Route> figuresRoute(String path, HttpRequest request) {
        return path.equals("/admin/figures")
                ? Optional.of(new Route(
                        HttpMethods.GET,
                        () -> ok(scrape.history(request.getUri().query().get("since")))))
                : Optional.empty();
    }

    private Optional<Route> repairRoute(String path, HttpRequest request) {
        return path.equals(RepairRoutes.REPAIR)
                ? Optional.of(
                        new Route(HttpMethods.GET, () -> operations.repairing().thenCompose(AdminPort::ok)))
                : RepairRoutes.order(path, request.getUri().query(), operations)
                        .map(order ->
                                new Route(HttpMethods.POST, () -> order.get().thenCompose(AdminPort::ok)));
    }

    private Optional<Route> scrubRoute(String path) {
        return path.equals(ScrubRoutes.SCRUB)
                ? Optional.of(
                        new Route(HttpMethods.GET, () -> operations.scrubbing().thenCompose(AdminPort::ok)))
                : ScrubRoutes.order(path)
                        .map(order -> new Route(
                                HttpMethods.POST,
                                () -> operations.orderScrubbing(order).thenCompose(AdminPort::ok)));
    }

    private Optional<Route> lifecycleRoute(String path) {
        return path.equals(LifecycleRoutes.LIFECYCLE)
                ? Optional.of(
                        new Route(HttpMethods.GET, () -> operations.lifecycle().thenCompose(AdminPort::ok)))
                : LifecycleRoutes.order(path, operations)
                        .map(order ->
                                new Route(HttpMethods.POST, () -> order.get().thenCompose(AdminPort::ok)));
    }

    private static CompletionStage<HttpResponse> run(Route route, HttpRequest request) {
        boolean head = route.method.equals(HttpMethods.GET) && request.method().equals(HttpMethods.HEAD);
        if (head || request.method().equals(route.method)) {
            return route.answer.get();
        }
        return refuse(StatusCodes.METHOD_NOT_ALLOWED, "this path answers " + route.method.name())
                .thenApply(response -> response.addHeader(RawHeader.create("Allow", route.method.name())));
    }

    private CompletionStage<HttpResponse> ready(boolean withDetails) {
        CompletionStage<List<String>> obstacles = stopping
                ? CompletableFuture.completedStage(List.of("this process is stopping"))
                : operations.obstacles();
        return obstacles
                .exceptionally(failure -> List.of("the readiness check failed: " + FlareException.unwrap(failure)))
                .thenApply(Readiness::of)
                .thenApply(readiness -> withDetails ? readiness : readiness.withoutDetails())
                .thenCompose(readiness ->
                        json(readiness.ready() ? StatusCodes.OK : StatusCodes.SERVICE_UNAVAILABLE, readiness));
    }

    private CompletionStage<HttpResponse> metrics() {
        return scrape.with(operations)
                .thenApply(scraped -> HttpResponse.create()
                        .withEntity(HttpEntities.create(
                                ContentTypes.parse(Metrics.CONTENT_TYPE), scraped.getBytes(StandardCharsets.UTF_8))));
    }

    private CompletionStage<HttpResponse> status() {
        return operations.status().thenCompose(status -> json(StatusCodes.OK, status));
    }

    private CompletionStage<HttpResponse> nodes() {
        return operations.status().thenCompose(status -> {
            String problem = status.problem();
            if (status.raft() == null) {
                // Not of the cluster: what it would say of any order says why.
                return operations.raftPeers().thenCompose(AdminPort::ok);
            }
            return problem == null
                    ? json(StatusCodes.OK, status.nodes())
                    : refuse(StatusCodes.SERVICE_UNAVAILABLE, problem);
        });
    }

    /** Read as fast as it is taken; what goes wrong cuts off the answer, which is then no whole backup. */
    private static HttpResponse streamed(BackupSource backup) {
        Source<ByteString, NotUsed> bytes = Source.unfoldResource(() -> backup, BackupSource::next, BackupSource::close)
                .map(ByteString::fromArrayUnsafe);
        return HttpResponse.create()
                .withEntity(HttpEntities.createChunked(ContentTypes.APPLICATION_OCTET_STREAM, bytes));
    }

    private CompletionStage<HttpResponse> compareDisks(boolean repair) {
        return operations.compareDisks(repair).thenApply(lines -> JsonLines.of(lines, PATIENCE));
    }

    private CompletionStage<HttpResponse> late(String path, CompletionStage<?> order) {
        return lateAnswers.answer(order.thenCompose(AdminPort::ok).exceptionally(failure -> failed(path, failure)));
    }

    private static HttpResponse failed(String path, Throwable failure) {
        Throwable cause = FlareException.unwrap(failure);
        if (cause instanceof FlareException known) {
            return response(
                    StatusCodes.get(Refusal.statusOf(known.fault())), new Refusal(String.valueOf(known.getMessage())));
        }
        LOG.error("The admin request for {} failed", path, cause);
        return response(StatusCodes.INTERNAL_SERVER_ERROR, new Refusal("an unexpected failure; the log has it"));
    }

    private static CompletionStage<HttpResponse> refuse(StatusCode status, String sentence) {
        return json(status, new Refusal(sentence));
    }

    private static CompletionStage<HttpResponse> ok(Object value) {
        return json(StatusCodes.OK, value);
    }

    private static CompletionStage<HttpResponse> json(StatusCode status, Object value) {
        return CompletableFuture.completedStage(response(status, value));
    }

    private static HttpResponse response(StatusCode status, Object value) {
        return HttpResponse.create()
                .withStatus(status)
                .withEntity(HttpEntities.create(ContentTypes.APPLICATION_JSON, AdminJson.bytes(value)));
    }
}
