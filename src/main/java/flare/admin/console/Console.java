package flare.admin.console;

import flare.admin.MetadataReader;
import flare.admin.http.LeaderProxy;
import flare.admin.identity.OwnKeys;
import flare.admin.json.ErrorBody;
import flare.auth.iam.Login;
import flare.auth.iam.Logins;
import flare.auth.iam.SessionIssuer;
import flare.auth.ldap.LdapDirectory;
import flare.auth.oidc.BrowserLogins;
import flare.config.Settings;
import flare.http.AuditAttribute;
import flare.http.ClientAddressResolver;
import flare.http.GuardHeaders;
import flare.model.Fault;
import flare.model.FlareException;
import flare.s3.BucketFeatures;
import flare.s3.LocalClient;
import flare.s3.S3Endpoint;
import flare.s3.S3Exception;
import flare.telemetry.BuildInfo;
import flare.telemetry.RequestIds;
import flare.telemetry.audit.AuditApi;
import flare.telemetry.audit.AuditField;
import java.net.URI;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.Uri;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.util.ByteString;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves {@code /console/} on the admin port.
 *
 * <pre>
 *   static files              public
 *   …/s3/…    → S3 endpoint   requires a same-origin request and a login
 *   …/admin/… → admin API     also requires flare:Administer
 *   …/login, …/me, …/keys, …/share, …/search, …/zip, …/public-access, …/public-buckets, …/encryption-key
 * </pre>
 *
 * The page holds no secret, only an HttpOnly cookie. Browsers also send that cookie with requests from other pages, so those
 * requests must be rejected. See {@link ConsoleRequest#requireSameOrigin}.
 */
public final class Console {

    private static final Logger LOG = LoggerFactory.getLogger(Console.class);
    private static final RequestIds REQUEST_IDS = new RequestIds();

    /** The body limit for all routes except S3. A larger body closes the connection. */
    private static final long MAX_BODY_BYTES = 64 * 1024;

    /** Console features that are not S3 bucket settings. */
    private static final List<String> CONSOLE_FEATURES = List.of("figures", "search", "share", "zip");

    private static final String S3 = "s3/";
    private static final String ADMIN = "admin/";

    /** The services that the console uses. {@code logins} is empty on a server without credentials. */
    public record Server(
            S3Endpoint objects,
            LeaderProxy admin,
            MetadataReader metadata,
            OwnKeys ownKeys,
            Optional<Logins> logins,
            BrowserLogins providers,
            Optional<LdapDirectory> directory,
            SessionIssuer sessions,
            Supplier<UUID> cluster,
            BooleanSupplier hasDiskClasses,
            int boundPort) {}

    private final ActorSystem<?> system;
    private final Settings settings;
    private final Server server;
    private final ClientAddressResolver addressResolver;
    private final PageFiles files;
    private final ConsoleAuth auth;
    private final LoginRoute logins;
    private final ProviderLoginRoute providerLogins;
    private final LdapLoginRoute ldapLogins;
    private final ShareRoute shares;
    private final Transfers transfers = new Transfers();

    public Console(ActorSystem<?> system, Settings settings, Server server) {
        this.system = system;
        this.settings = settings;
        this.server = server;
        this.addressResolver = new ClientAddressResolver(settings.http());
        this.files = new PageFiles(settings.console().dir());
        LoginCookie cookie = new LoginCookie(server.cluster());
        this.auth = new ConsoleAuth(server.logins(), cookie, InstantSource.system());
        this.logins = new LoginRoute(server.logins(), cookie, InstantSource.system());
        this.providerLogins = new ProviderLoginRoute(server.logins(), server.providers(), cookie);
        this.ldapLogins = new LdapLoginRoute(server.logins(), server.directory(), cookie);
        this.shares = new ShareRoute(settings, server.sessions(), server.boundPort(), InstantSource.system());
    }

    public static boolean handles(HttpRequest request) {
        String target = request.getHeader(GuardHeaders.RAW_TARGET)
                .map(header -> header.value())
                .orElse("");
        return target.startsWith(ConsoleRequest.PREFIX)
                || target.equals("/console")
                || target.startsWith("/console?")
                || (target.equals("/") && isFromAddressBar(request));
    }

    /** Detects browser navigation by the XHTML media type, because Java's HttpURLConnection also accepts {@code text/html}. */
    private static boolean isFromAddressBar(HttpRequest request) {
        return request.method().equals(HttpMethods.GET)
                && request.getHeader("Accept")
                        .filter(accept -> accept.value().contains("application/xhtml+xml"))
                        .isPresent();
    }

    /** Returns the response to send during startup. It makes the browser reload the page. */
    public static HttpResponse starting() {
        return ConsoleResponses.withSecurityHeaders(
                        ConsoleResponses.error(503, "The server is starting. Try again in a moment"))
                .addHeader(RawHeader.create("Retry-After", "2"))
                .addHeader(RawHeader.create("Refresh", "2"));
    }

    /** Handles one request. The returned stage never fails. */
    public CompletionStage<HttpResponse> handle(HttpRequest request) {
        AuditAttribute.of(request).setApi(AuditApi.CONSOLE);
        try {
            return dispatch(request).exceptionally(failure -> errorResponse(request, failure));
        } catch (RuntimeException e) {
            discardBody(request);
            return CompletableFuture.completedStage(errorResponse(request, e));
        }
    }

    /** Rejects new S3 requests. Completes when the requests in flight have finished or the timeout expires. */
    public CompletionStage<Done> stop(Duration limit) {
        return transfers.stop(limit);
    }

    private CompletionStage<HttpResponse> dispatch(HttpRequest http) {
        if (!http.getHeader(GuardHeaders.RAW_TARGET).orElseThrow().value().startsWith(ConsoleRequest.PREFIX)) {
            discardBody(http);
            // The redirect is relative, because a proxy may serve the console under another path.
            return CompletableFuture.completedStage(
                    HttpResponse.create().withStatus(302).addHeader(RawHeader.create("Location", "console/")));
        }
        ConsoleRequest request = ConsoleRequest.of(http, addressResolver);
        Optional<Route> route = route(request.path());
        if (route.isEmpty()) {
            HttpResponse file = file(request);
            discardBody(http);
            return CompletableFuture.completedStage(file);
        }
        request.requireSameOrigin(auth.isOpen());
        return route.get().handle(request).thenApply(ConsoleResponses::withSecurityHeaders);
    }

    /** A handler for requests that must come from the console's own page. */
    @FunctionalInterface
    private interface Route {
        CompletionStage<HttpResponse> handle(ConsoleRequest request);
    }

    private Optional<Route> route(String path) {
        if (path.startsWith(S3)) {
            return Optional.of(request -> withLogin(request, login -> forwardToS3(request, login)));
        } else if (path.startsWith(ADMIN)) {
            return Optional.of(request -> withLogin(request, login -> forwardToAdmin(request, login)));
        } else if (OwnKeysRoute.handles(path)) {
            return Optional.of(request -> withLogin(
                    request,
                    login -> body(request)
                            .thenCompose(body ->
                                    new OwnKeysRoute(server.ownKeys()).handle(request, login.principal(), body))));
        }
        return switch (path) {
            case "login" -> Optional.of(this::login);
            case "login/oidc" ->
                Optional.of(request -> body(request).thenCompose(body -> providerLogins.listOrBegin(request, body)));
            case "login/oidc/finish" ->
                Optional.of(request -> body(request).thenCompose(body -> providerLogins.finish(request, body)));
            case "login/ldap" ->
                Optional.of(request -> body(request).thenCompose(body -> ldapLogins.handle(request, body)));
            case "me" ->
                Optional.of(request -> withLogin(request, login -> {
                    discardBody(request.http());
                    return CompletableFuture.completedStage(me(request, login));
                }));
            case "share" ->
                Optional.of(request -> withLogin(
                        request, login -> body(request).thenCompose(body -> shares.handle(request, login, body))));
            case "search" -> Optional.of(request -> withLocalClient(request, SearchRoute::handle));
            case "public-access" ->
                Optional.of(request -> withLocalClient(request, new PublicAccessRoute(server.metadata())::explain));
            case "public-buckets" ->
                Optional.of(request -> withLocalClient(request, new PublicAccessRoute(server.metadata())::list));
            case "encryption-key" ->
                Optional.of(request -> withLocalClient(
                        request,
                        new EncryptionKeyRoute(
                                server.metadata(), server.objects().encryptionDefaults())::handle));
            case "zip" -> Optional.of(request -> withLocalClient(request, ZipRoute::handle));
            default -> Optional.empty();
        };
    }

    /** Handles a request that reads many objects, such as a search or a ZIP download. */
    private CompletionStage<HttpResponse> withLocalClient(
            ConsoleRequest request, BiFunction<ConsoleRequest, LocalClient, CompletionStage<HttpResponse>> handler) {
        return withLogin(request, login -> {
            discardBody(request.http());
            requireGet(request);

            return handler.apply(request, new LocalClient(system, server.objects(), login, request.http()));
        });
    }

    private CompletionStage<HttpResponse> login(ConsoleRequest request) {
        request.audit().set(AuditField.OPERATION, request.method().equals("DELETE") ? "Logout" : "Login");
        CompletionStage<byte[]> body = body(request);
        return request.method().equals("DELETE")
                ? auth.requireOwnLogout(request).thenCompose(own -> logins.handle(request, new byte[0]))
                : body.thenCompose(bytes -> logins.handle(request, bytes));
    }

    private CompletionStage<HttpResponse> withLogin(
            ConsoleRequest request, Function<Login, CompletionStage<HttpResponse>> handler) {
        return auth.authenticate(request)
                .whenComplete((login, failure) -> {
                    if (failure != null) {
                        discardBody(request.http());
                    }
                })
                .thenCompose(login ->
                        handler.apply(login).thenApply(response -> auth.renewCookie(response, request, login)));
    }

    private static void requireGet(ConsoleRequest request) {
        if (!request.isReadOnly()) {
            throw ConsoleException.methodNotAllowed("GET, HEAD", "This path supports only GET");
        }
    }

    private HttpResponse file(ConsoleRequest request) {
        requireGet(request);
        return files.serve(request.path(), request.headers().joined("if-none-match"))
                .orElseThrow(() -> new ConsoleException(404, "The console has no such file"))
                .addHeader(RawHeader.create("X-Content-Type-Options", "nosniff"))
                .addHeader(RawHeader.create("Referrer-Policy", "no-referrer"));
    }

    private HttpResponse me(ConsoleRequest request, Login login) {
        requireGet(request);
        return ConsoleResponses.json(
                200,
                new Me(
                        auth.isOpen()
                                ? "open"
                                : !login.isExternal()
                                        ? "key"
                                        : login.user().orElseThrow().isFromDirectory() ? "ldap" : "oidc",
                        login.user()
                                .map(user -> user.name().value())
                                .orElse(settings.s3().rootDisplayName()),
                        login.id(),
                        auth.isAdministrator(login, request.origin()),
                        !login.principal().mayManageKeys(),
                        server.ownKeys().isAllowed(login.principal(), request.origin()),
                        BuildInfo.version(),
                        settings.http().publicUrl().map(URI::toString).orElse(null),
                        Stream.concat(BucketFeatures.supported().stream(), CONSOLE_FEATURES.stream())
                                .filter(feature -> !feature.equals("flare-class")
                                        || server.hasDiskClasses().getAsBoolean())
                                .toList(),
                        server.cluster().get().toString()));
    }

    private CompletionStage<HttpResponse> forwardToS3(ConsoleRequest request, Login login) {
        if (request.target().query().stream()
                .anyMatch(parameter -> parameter.name().startsWith("response-"))) {
            discardBody(request.http());
            throw new ConsoleException(
                    400,
                    "The console does not accept response-* parameters, because it sets the response headers itself");
        }
        String target = request.headers().first(GuardHeaders.RAW_TARGET).orElseThrow();
        String path = target.substring((ConsoleRequest.PREFIX + S3).length() - 1);
        return transfers
                .run(() -> server.objects().serve(withObjectCacheControl(request), path, login))
                .thenApply(response -> ConsoleResponses.sanitizeS3Response(
                        response,
                        request.method().equals("HEAD"),
                        request.target().rawPath()));
    }

    /** Browsers add their own Cache-Control to conditional requests, so the page sends an object's value in another header. */
    private static HttpRequest withObjectCacheControl(ConsoleRequest request) {
        HttpRequest without = request.http().removeHeader("Cache-Control");
        return request.headers()
                .joined("x-flare-cache-control")
                .map(value -> without.addHeader(RawHeader.create("Cache-Control", value)))
                .orElse(without);
    }

    private CompletionStage<HttpResponse> forwardToAdmin(ConsoleRequest request, Login login) {
        if (!auth.isAdministrator(login, request.origin())) {
            discardBody(request.http());
            throw new ConsoleException(
                    403,
                    "Access denied: this requires the flare:Administer permission, which the "
                            + "'admin' policy grants");
        }
        String query = request.target().rawQuery();
        String target = "/" + request.path() + (query.isEmpty() ? "" : "?" + query);
        Uri uri = Uri.create(target);
        if (!login.principal().mayManageKeys() && !ViewCalls.contains(request.method(), uri.path())) {
            discardBody(request.http());
            throw new ConsoleException(
                    403,
                    "Access denied: a key with a limit or an expiry can only view the server's status and configuration. "
                            + "Log in with a key that has neither");
        }
        // The ETag of a target is a hash that covers its secrets, so it would let a viewer test guesses.
        return server.admin()
                .handle(request.http().withUri(uri))
                .thenApply(response -> login.principal().mayManageKeys() ? response : response.removeHeader("ETag"));
    }

    private CompletionStage<byte[]> body(ConsoleRequest request) {
        return request.http()
                .entity()
                .withSizeLimit(MAX_BODY_BYTES)
                .getDataBytes()
                .runFold(ByteString.emptyByteString(), ByteString::concat, system)
                .thenApply(ByteString::toArray)
                .exceptionallyCompose(failure -> CompletableFuture.failedStage(new ConsoleException(
                        400, "The request body is incomplete or larger than " + MAX_BODY_BYTES + " bytes")));
    }

    /** Discards the request body, because an unread body would block the connection. */
    private void discardBody(HttpRequest request) {
        request.entity().withSizeLimit(MAX_BODY_BYTES).getDataBytes().runWith(Sink.ignore(), system);
    }

    static HttpResponse errorResponse(HttpRequest request, Throwable failure) {
        Throwable cause = FlareException.unwrap(failure);
        if (cause instanceof ConsoleException error) {
            return ConsoleResponses.withSecurityHeaders(error.toResponse());
        }
        if (cause instanceof S3Exception error) {
            return ConsoleResponses.withSecurityHeaders(
                    ConsoleResponses.error(error.status(), String.valueOf(error.getMessage())));
        }
        FlareException known = cause instanceof FlareException flare
                ? flare
                : new FlareException(Fault.INTERNAL, cause.toString(), cause);
        String message = known.clientMessage();
        if (known.isHiddenFromClients()) {
            String id = REQUEST_IDS.next();
            String path = request.getUri().path();
            if (known.fault() == Fault.INTERNAL) {
                LOG.error("Console request {} for {} failed", id, path, cause);
            } else {
                LOG.warn("Console request {} for {} failed: {}", id, path, known.getMessage());
            }
            message += " (request " + id + ")";
        }
        return ConsoleResponses.withSecurityHeaders(ConsoleResponses.error(ErrorBody.statusOf(known.fault()), message));
    }
}
