package flare.s3;

import flare.auth.iam.AuditIdentity;
import flare.auth.iam.Login;
import flare.config.Settings;
import flare.http.AuditAttribute;
import flare.http.ClientAddressResolver;
import flare.http.GuardHeaders;
import flare.http.Headers;
import flare.http.RawTarget;
import flare.http.server.AuditedHandler;
import flare.http.server.HttpServer;
import flare.http.server.LazyRoutes;
import flare.model.BucketName;
import flare.model.FlareException;
import flare.model.Origin;
import flare.object.EncryptionDefaults;
import flare.s3.authn.AuthenticatedRequest;
import flare.s3.authn.Authenticator;
import flare.s3.authn.LoginAuthenticator;
import flare.s3.authz.AuthorizedRequest;
import flare.s3.authz.RequestPermissions;
import flare.s3.minio.DefaultCors;
import flare.s3.minio.MinioCopySource;
import flare.s3.op.VirtualHostCheck;
import flare.s3.route.AmzHeaders;
import flare.s3.route.BucketHosts;
import flare.s3.route.BucketRoute;
import flare.s3.route.Operation;
import flare.s3.route.Router;
import flare.s3.sts.StsEndpoint;
import flare.s3.wire.RequestBody;
import flare.s3.wire.RequestInfo;
import flare.s3.wire.Responses;
import flare.s3.wire.S3Errors;
import flare.s3.wire.S3Request;
import flare.s3.wire.Services;
import flare.telemetry.RequestIds;
import flare.telemetry.audit.AuditApi;
import flare.telemetry.audit.AuditEntry;
import flare.telemetry.audit.AuditField;
import flare.telemetry.audit.RequestTrace;
import flare.util.Lazy;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.http.javadsl.model.AttributeKeys;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.RemoteAddress;
import org.apache.pekko.stream.Materializer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.MDC;

/**
 * The S3 endpoint. The {@code /object/{key}} API accesses objects in the bucket named "object". All requests pass
 * through the same pipeline, and all failures are rendered as S3 error responses in one place.
 *
 * <pre>
 *   HttpRequest → RawTarget → Operation (Router) → AuthenticatedRequest (Authenticator) → Authorizer → Handlers → HttpResponse
 *                      └────────────┴─────────────────────┴──────── FlareException ─────────┴───────────┴──► error document
 * </pre>
 *
 * Only the handler reads the body, so an invalid request is rejected before "100 Continue" is sent. The server must
 * use the settings from {@link S3EndpointSettings}. Requests for static websites go to {@link WebsiteRoute} instead,
 * and requests for temporary credentials go to {@link StsEndpoint}.
 */
public final class S3Endpoint implements Function<HttpRequest, CompletionStage<HttpResponse>> {

    /** Headers removed from console requests, because they describe the console and not the S3 request. */
    private static final Set<String> CONSOLE_HEADERS =
            Set.of("host", GuardHeaders.HOST, "origin", "cookie", "authorization");

    private static final Logger LOG = LoggerFactory.getLogger(S3Endpoint.class);

    private final Settings settings;
    private final ClientAddressResolver clientAddresses;
    private final BucketHosts hosts;
    private final AmzHeaders amzHeaders;
    private final EndpointAccess access;
    private final Handlers handlers;
    private final RequestTelemetry telemetry;
    private final Materializer materializer;
    private final Lazy<ObjectApiRoute> objectApi;
    private final WebsiteRoute websites;
    private final OpenServerGuard openServer;
    private volatile @Nullable MinioAdminHandler minioAdminApi;

    public S3Endpoint(
            Services services,
            Settings settings,
            EndpointAccess access,
            RequestTelemetry telemetry,
            Materializer materializer) {

        this.settings = settings;
        this.clientAddresses = new ClientAddressResolver(settings.http());
        this.hosts = new BucketHosts(settings.s3().domain());
        this.amzHeaders =
                new AmzHeaders(settings.s3().ignoredHeaders(), settings.s3().storageClasses());
        if (!amzHeaders.noLongerIgnored().isEmpty()) {
            LOG.warn(
                    "flare.s3.ignored-headers lists {}, which this version supports and no longer ignores",
                    String.join(", ", amzHeaders.noLongerIgnored()));
        }
        this.access = access;
        this.handlers = new Handlers(services, access, settings, telemetry.clock(), materializer);
        this.telemetry = telemetry;
        this.materializer = materializer;
        this.objectApi = LazyRoutes.of(() -> new ObjectApiRoute(this, materializer));
        this.openServer = new OpenServerGuard(handlers.names(), hosts, handlers.cors());
        this.websites = new WebsiteRoute(settings.s3().websiteDomain(), handlers);
    }

    /** Turns on MinIO's admin API. It cannot be passed to the constructor, because the admin services use this endpoint. */
    public void enable(MinioAdminHandler api) {
        minioAdminApi = api;
    }

    public EncryptionDefaults encryptionDefaults() {
        return handlers.encryptionDefaults();
    }

    public RequestTrace trace() {
        return telemetry.trace();
    }

    /** Selects the operation of a request. The S3 route table is {@link Router#route}. */
    @FunctionalInterface
    interface Routing {
        Operation route(String method, RawTarget target, Headers headers, Optional<BucketName> hostBucket);
    }

    @Override
    public CompletionStage<HttpResponse> apply(HttpRequest received) {
        HttpRequest request = ConsoleCookies.removeFrom(received);
        Headers headers = Headers.of(request.getHeaders());
        if (websites.matches(headers)) {
            return respond(
                    request,
                    headers,
                    exchange -> step(exchange, () -> websites.serve(exchange))
                            .exceptionally(failure -> WebsiteRoute.errorResponse(exchange, failure)));
        }
        Optional<FlareException> rejection = access.isOpen()
                ? openServer.checkConnection(request, headers, clientAddresses.isTrusted(peer(request)))
                : Optional.empty();
        if (rejection.isPresent()) {
            return respond(
                    request,
                    headers,
                    exchange -> CompletableFuture.completedStage(errorResponse(exchange, rejection.get())));
        }
        return ObjectApiRoute.matches(headers) && !hosts.isBelowDomain(headers)
                ? objectApi.get().apply(request, headers)
                : serve(request, headers, Router::route);
    }

    CompletionStage<HttpResponse> serve(HttpRequest request, Headers headers, Routing routing) {
        return serve(request, headers, routing, access.requests());
    }

    /**
     * Handles a request from the console like any other, except that the login replaces the signature and the response
     * has no CORS headers.
     *
     * @param target the request target in path style
     */
    public CompletionStage<HttpResponse> serve(HttpRequest request, String target, Login login) {
        Headers headers = Headers.of(request.getHeaders())
                .only(name -> !CONSOLE_HEADERS.contains(name))
                .with(GuardHeaders.RAW_TARGET, target);
        return serve(request, headers, Router::route, new LoginAuthenticator(login));
    }

    /** Handles a call of {@link LocalClient}. It gets its own audit line, because one request can cause many calls. */
    CompletionStage<HttpResponse> serveInternal(HttpRequest request, String target, Login login) {
        AuditEntry entry = telemetry.audit().begin(AuditApi.INTERNAL);
        if (!entry.isOn()) {
            return serve(request, target, login);
        }
        AuditAttribute.of(request).requestId().ifPresent(parent -> entry.set(AuditField.PARENT, parent));
        AuditIdentity.record(entry, login);
        return AuditedHandler.serve(entry, request, target, audited -> serve(audited, target, login));
    }

    private CompletionStage<HttpResponse> serve(
            HttpRequest request, Headers headers, Routing routing, Authenticator authenticator) {
        return respond(
                request,
                headers,
                exchange -> handle(exchange, headers, routing, authenticator)
                        .exceptionallyCompose(failure -> handlers.reclaimable()
                                .classify(
                                        S3Errors.of(failure),
                                        exchange.body().declaredLength().orElse(0L))
                                .thenApply(error -> errorResponse(exchange, error))));
    }

    /** Runs a handler that never fails, discards the unread request body, and records the request. */
    private CompletionStage<HttpResponse> respond(
            HttpRequest request, Headers headers, Function<Exchange, CompletionStage<HttpResponse>> handler) {
        RequestBody body = new RequestBody(
                request.entity(),
                headers,
                settings.http(),
                settings.object().maxObjectSize().bytes(),
                handlers::isUnderPressure);
        Exchange exchange = new Exchange(
                telemetry, clientAddresses.of(peer(request), request.protocol(), headers), request, headers, body);
        return handler.apply(exchange)
                .thenCompose(exchange::withExtraHeaders)
                .thenCompose(response -> body.settle(materializer).thenApply(done -> exchange.finish(response)));
    }

    /** Returns the client's address and TLS state, as policies see them. */
    public Origin originOf(HttpRequest request) {
        return clientAddresses.of(peer(request), request.protocol(), Headers.of(request.getHeaders()));
    }

    private Origin peer(HttpRequest request) {
        return new Origin(
                request.getAttribute(AttributeKeys.remoteAddress)
                        .flatMap(RemoteAddress::getAddress)
                        .orElseThrow(() -> new IllegalStateException("The request has no remote address attribute")),
                request.getAttribute(HttpServer.SECURE).orElse(false),
                request.getAttribute(HttpServer.TLS_VERSION).orElse(null));
    }

    private CompletionStage<HttpResponse> handle(
            Exchange exchange, Headers headers, Routing routing, Authenticator authenticator) {
        return step(exchange, () -> {
            if (hosts.isBelowDomain(headers)) {
                exchange.setVirtualHost(headers.first(GuardHeaders.HOST).orElseThrow());
            }
            RequestFraming.check(headers);
            RawTarget target = RawTarget.parse(exchange.target());
            Optional<BucketName> hostBucket = hosts.bucket(headers);
            if (hostBucket.isEmpty() && handlers.cors().isServicePreflight(exchange.method(), target, headers)) {
                exchange.setOperationName("PreflightService");
                return CompletableFuture.completedStage(DefaultCors.preflight(headers));
            }
            if (hostBucket.isEmpty() && StsEndpoint.matches(exchange.method(), target, exchange.body())) {
                return serveSts(exchange, target);
            }
            if (hostBucket.isEmpty() && AdminPaths.matches(target)) {
                return handlers.minioAdminPaths()
                        .isAdminRequest(headers)
                        .thenCompose(isAdmin -> step(
                                exchange,
                                () -> isAdmin
                                        ? serveMinioAdmin(exchange, target)
                                        : route(exchange, target, hostBucket, routing, authenticator)));
            }
            return route(exchange, target, hostBucket, routing, authenticator);
        });
    }

    private CompletionStage<HttpResponse> serveSts(Exchange exchange, RawTarget target) {
        exchange.audit().setApi(AuditApi.STS);
        exchange.setExtraHeaders(handlers.cors()
                .headers(
                        Optional.empty(),
                        exchange.method(),
                        exchange.requestInfo().headers()));
        return handlers.sts().serve(pathStyleHead(exchange, target), exchange.body(), exchange::setOperationName);
    }

    private CompletionStage<HttpResponse> serveMinioAdmin(Exchange exchange, RawTarget target) {
        exchange.audit().setApi(AuditApi.MINIO_ADMIN);
        MinioAdminHandler api = minioAdminApi;
        if (api == null) {
            throw AdminPaths.turnedOff(target);
        }
        exchange.setOperationName(MinioAdminHandler.OPERATION);
        return api.serve(pathStyleHead(exchange, target), exchange.body());
    }

    private static S3Request pathStyleHead(Exchange exchange, RawTarget target) {
        RequestInfo info = exchange.requestInfo();
        return new S3Request(
                info, exchange.origin(), exchange.arrived(), info.method(), target, info.headers(), Optional.empty());
    }

    private CompletionStage<HttpResponse> route(
            Exchange exchange,
            RawTarget target,
            Optional<BucketName> hostBucket,
            Routing routing,
            Authenticator authenticator) {
        RequestInfo info = exchange.requestInfo();
        String method = info.method();
        Headers headers = info.headers();
        Operation operation = routing.route(method, target, headers, hostBucket);
        exchange.setOperation(operation, settings.s3().region());
        RequestFraming.requireLength(operation, headers);
        RequestFraming.requireWholeBody(operation, headers, exchange.body().declaredLength());
        if (operation instanceof Operation.OfPreflight preflight) {
            return handlers.cors().preflight(preflight.bucket(), headers);
        }
        exchange.setExtraHeaders(handlers.cors().headers(operation.inBucket(), method, headers));
        S3Request head = new S3Request(
                exchange.requestInfo(), exchange.origin(), exchange.arrived(), method, target, headers, hostBucket);
        VirtualHostCheck.requireKey(operation, head);
        Optional<String> page = access.isOpen() ? OpenServerGuard.page(headers) : Optional.empty();
        return page.isEmpty()
                ? authenticateAndHandle(exchange, operation, head, authenticator)
                : openServer
                        .requireAllowed(page.get(), operation, method, headers)
                        .thenCompose(allowed -> authenticateAndHandle(exchange, operation, head, authenticator));
    }

    private CompletionStage<HttpResponse> authenticateAndHandle(
            Exchange exchange, Operation operation, S3Request head, Authenticator authenticator) {
        return authenticator.authenticate(operation, head, exchange.body()).thenCompose(request -> {
            AuditIdentity.record(exchange.audit(), request.principal());
            amzHeaders.check(request.head().headers(), operation.route());
            return handlers.virtualHosts()
                    .guard(operation, request, () -> resolveAndHandle(exchange, operation, request));
        });
    }

    private CompletionStage<HttpResponse> resolveAndHandle(
            Exchange exchange, Operation operation, AuthenticatedRequest request) {
        S3Request decoded = MinioCopySource.resolve(request.head(), access.minio());
        return handlers.leadingSlashes().resolve(operation, decoded).thenCompose(resolved -> {
            if (!resolved.operation().equals(operation)) {
                exchange.setOperation(resolved.operation(), settings.s3().region());
            }
            return authorizeAndHandle(exchange, resolved.operation(), request.withHead(resolved.head()));
        });
    }

    /** Authorizes the request and runs its handler. A POST form is authorized later, once its fields are parsed. */
    private CompletionStage<HttpResponse> authorizeAndHandle(
            Exchange exchange, Operation operation, AuthenticatedRequest request) {
        if (operation.route() == BucketRoute.POST_OBJECT) {
            return step(
                    exchange, () -> handlers.handle(operation, AuthorizedRequest.of(request, RequestPermissions.ALL)));
        }
        return step(
                exchange,
                () -> handlers.authorizer()
                        .authorize(request.principal(), operation, request.head())
                        .thenCompose(rights -> step(
                                        exchange,
                                        () -> handleAuthorized(
                                                exchange, operation, AuthorizedRequest.of(request, rights)))
                                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(ExistenceErrors.hide(
                                        S3Errors.of(failure),
                                        operation,
                                        request.principal(),
                                        rights,
                                        access.minio())))));
    }

    private CompletionStage<HttpResponse> handleAuthorized(
            Exchange exchange, Operation operation, AuthorizedRequest request) {
        exchange.trace().ifPresent(details -> details.end(TraceDetails.Phase.AUTHORIZE));
        return handlers.handle(operation, request);
    }

    /** Runs a step with the request id in the logging context, and turns an exception into a failed stage. */
    private static CompletionStage<HttpResponse> step(
            Exchange exchange, Supplier<CompletionStage<HttpResponse>> action) {
        MDC.put(RequestIds.MDC_KEY, exchange.id());
        try {
            return action.get();
        } catch (RuntimeException failure) {
            return CompletableFuture.failedFuture(failure);
        } finally {
            MDC.remove(RequestIds.MDC_KEY);
        }
    }

    private static HttpResponse errorResponse(Exchange exchange, Throwable failure) {
        FlareException error = S3Errors.of(failure);
        S3Errors.log(exchange.id(), error);
        exchange.trace().ifPresent(details -> details.setError(error));
        return Responses.error(error, exchange.requestInfo(), Optional.empty());
    }
}
