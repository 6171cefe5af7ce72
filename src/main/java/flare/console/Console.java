package flare.console;

import flare.admin.http.ClusterAnswers;
import flare.admin.json.Refusal;
import flare.config.Settings;
import flare.http.ClientAddressResolver;
import flare.http.GuardHeaders;
import flare.iam.Login;
import flare.iam.Logins;
import flare.model.Fault;
import flare.model.FlareException;
import flare.s3.BucketFeatures;
import flare.s3.LocalClient;
import flare.s3.S3Endpoint;
import flare.s3.S3Exception;
import flare.telemetry.BuildInfo;
import flare.telemetry.RequestIds;
import java.net.URI;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.Uri;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.util.ByteString;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What the admin port answers below {@code /console/}.
 *
 * <pre>
 *   the page's files                        to everybody
 *   …/s3/…      → ObjectPort                to its own page, for who is logged in
 *   …/admin/…   → AdminPort                 and may administrate
 *   …/me
 * </pre>
 *
 * The page keeps no secret: it has a cookie that it can't read, and the server does the rest. So all that a browser is asked for
 * elsewhere has to be refused here: see {@link ConsoleRequest#requireOwnPage}.
 */
public final class Console {

    private static final Logger LOG = LoggerFactory.getLogger(Console.class);
    private static final RequestIds REQUEST_IDS = new RequestIds();

    /** More than this is neither read nor skipped, but by the object port: the connection ends. */
    private static final long MAX_BODY_BYTES = 64 * 1024;

    /** What this console does beside S3. */
    private static final List<String> OWN_FEATURES = List.of("figures", "search", "share", "zip");

    private static final String S3 = "s3/";
    private static final String ADMIN = "admin/";

    /**
     * What the console stands on.
     *
     * @param logins empty where nobody has to log in
     * @param boundPort of the object port
     */
    public record Server(
            S3Endpoint objects, ClusterAnswers admin, Optional<Logins> logins, Supplier<UUID> cluster, int boundPort) {}

    private final ActorSystem<?> system;
    private final Settings settings;
    private final Server server;
    private final ClientAddressResolver origins;
    private final PageFiles files;
    private final ConsoleAuth visitors;
    private final LoginRoute logins;
    private final ShareRoute shares;
    private final Transfers transfers = new Transfers();

    public Console(ActorSystem<?> system, Settings settings, Server server) {
        this.system = system;
        this.settings = settings;
        this.server = server;
        this.origins = new ClientAddressResolver(settings.http());
        this.files = new PageFiles(settings.console().dir());
        LoginCookie cookie = new LoginCookie(server.cluster());
        this.visitors = new ConsoleAuth(server.logins(), cookie, InstantSource.system());
        this.logins = new LoginRoute(server.logins(), cookie, InstantSource.system());
        this.shares = new ShareRoute(settings, server.boundPort(), InstantSource.system());
    }

    /** Whether the console answers it, and not the admin port. */
    public static boolean isAsked(HttpRequest request) {
        String target = request.getHeader(GuardHeaders.RAW_TARGET)
                .map(header -> header.value())
                .orElse("");
        return target.startsWith(ConsoleRequest.PREFIX) || target.equals("/console") || target.startsWith("/console?");
    }

    /** The answer before there is a console: a browser asks again by itself. */
    public static HttpResponse starting() {
        return ConsoleResponses.sealed(ConsoleResponses.refusal(503, "this server is starting: try again in a moment"))
                .addHeader(RawHeader.create("Retry-After", "2"))
                .addHeader(RawHeader.create("Refresh", "2"));
    }

    /** Answers one request; never fails. */
    public CompletionStage<HttpResponse> handle(HttpRequest request) {
        try {
            return answer(request).exceptionally(failure -> failed(request, failure));
        } catch (RuntimeException e) {
            skip(request);
            return CompletableFuture.completedStage(failed(request, e));
        }
    }

    /** Takes no more requests for objects, and completes when those under way have ended, or after the limit. */
    public CompletionStage<Done> stop(Duration limit) {
        return transfers.stop(limit);
    }

    private CompletionStage<HttpResponse> answer(HttpRequest http) {
        if (!http.getHeader(GuardHeaders.RAW_TARGET).orElseThrow().value().startsWith(ConsoleRequest.PREFIX)) {
            skip(http);
            // Relative, for a proxy may serve it below another path.
            return CompletableFuture.completedStage(
                    HttpResponse.create().withStatus(302).addHeader(RawHeader.create("Location", "console/")));
        }
        ConsoleRequest request = ConsoleRequest.of(http, origins);
        Optional<Route> route = route(request.path());
        if (route.isEmpty()) {
            HttpResponse file = file(request);
            skip(http);
            return CompletableFuture.completedStage(file);
        }
        request.requireOwnPage(visitors.needNoLogin());
        return route.get().answer(request).thenApply(ConsoleResponses::sealed);
    }

    /** Answers a request of the console's own page. */
    @FunctionalInterface
    private interface Route {
        CompletionStage<HttpResponse> answer(ConsoleRequest request);
    }

    private Optional<Route> route(String path) {
        if (path.startsWith(S3)) {
            return Optional.of(request -> forLogin(request, login -> objects(request, login)));
        } else if (path.startsWith(ADMIN)) {
            return Optional.of(request -> forLogin(request, login -> administration(request, login)));
        }
        return switch (path) {
            case "login" -> Optional.of(this::login);
            case "me" ->
                Optional.of(request -> forLogin(request, login -> {
                    skip(request.http());
                    return CompletableFuture.completedStage(me(request, login));
                }));
            case "share" ->
                Optional.of(request -> forLogin(
                        request, login -> body(request).thenApply(body -> shares.answer(request, login, body))));
            case "search" -> Optional.of(request -> walk(request, SearchRoute::answer));
            case "zip" -> Optional.of(request -> walk(request, ZipRoute::answer));
            default -> Optional.empty();
        };
    }

    /** Answers what needs many objects. */
    private CompletionStage<HttpResponse> walk(
            ConsoleRequest request, BiFunction<ConsoleRequest, LocalClient, CompletionStage<HttpResponse>> answer) {
        return forLogin(request, login -> {
            skip(request.http());
            requireGet(request);

            return answer.apply(request, new LocalClient(system, server.objects(), login, request.http()));
        });
    }

    private CompletionStage<HttpResponse> login(ConsoleRequest request) {
        CompletionStage<byte[]> body = body(request);
        return request.method().equals("DELETE")
                ? visitors.requireOwnLogout(request).thenCompose(own -> logins.answer(request, new byte[0]))
                : body.thenCompose(bytes -> logins.answer(request, bytes));
    }

    private CompletionStage<HttpResponse> forLogin(
            ConsoleRequest request, Function<Login, CompletionStage<HttpResponse>> answer) {
        return visitors.of(request)
                .whenComplete((login, failure) -> {
                    if (failure != null) {
                        skip(request.http());
                    }
                })
                .thenCompose(
                        login -> answer.apply(login).thenApply(response -> visitors.renewed(response, request, login)));
    }

    private static void requireGet(ConsoleRequest request) {
        if (!request.reads()) {
            throw new RefusedException(405, "this path answers GET");
        }
    }

    private HttpResponse file(ConsoleRequest request) {
        requireGet(request);
        return files.answer(request.path(), request.headers().joined("if-none-match"))
                .orElseThrow(() -> new RefusedException(404, "there is nothing at this path of the console"))
                .addHeader(RawHeader.create("X-Content-Type-Options", "nosniff"))
                .addHeader(RawHeader.create("Referrer-Policy", "no-referrer"));
    }

    private HttpResponse me(ConsoleRequest request, Login login) {
        requireGet(request);
        return ConsoleResponses.json(
                200,
                new Me(
                        visitors.needNoLogin() ? "open" : "key",
                        login.user()
                                .map(user -> user.name().value())
                                .orElse(settings.s3().rootDisplayName()),
                        login.accessKey(),
                        visitors.isAdministrator(login, request.origin()),
                        BuildInfo.version(),
                        settings.http().publicUrl().map(URI::toString).orElse(null),
                        Stream.concat(BucketFeatures.known().stream(), OWN_FEATURES.stream())
                                .toList(),
                        server.cluster().get().toString()));
    }

    private CompletionStage<HttpResponse> objects(ConsoleRequest request, Login login) {
        if (request.target().query().stream()
                .anyMatch(parameter -> parameter.name().startsWith("response-"))) {
            skip(request.http());
            throw new RefusedException(
                    400, "the console takes no response-… parameters: it says itself how objects are shown");
        }
        String target = request.headers().first(GuardHeaders.RAW_TARGET).orElseThrow();
        String path = target.substring((ConsoleRequest.PREFIX + S3).length() - 1);
        return transfers
                .run(() -> server.objects().answer(request.http(), path, login))
                .thenApply(response -> ConsoleResponses.ofObjects(
                        response,
                        request.method().equals("HEAD"),
                        request.target().rawPath()));
    }

    private CompletionStage<HttpResponse> administration(ConsoleRequest request, Login login) {
        if (!visitors.isAdministrator(login, request.origin())) {
            skip(request.http());
            throw new RefusedException(
                    403, "this needs the right to administrate, flare:Administer: the policy 'admin' gives it");
        }
        String query = request.target().rawQuery();
        String target = "/" + request.path() + (query.isEmpty() ? "" : "?" + query);
        return server.admin().handle(request.http().withUri(Uri.create(target)));
    }

    private CompletionStage<byte[]> body(ConsoleRequest request) {
        return request.http()
                .entity()
                .withSizeLimit(MAX_BODY_BYTES)
                .getDataBytes()
                .runFold(ByteString.emptyByteString(), ByteString::concat, system)
                .thenApply(ByteString::toArray)
                .exceptionallyCompose(failure -> CompletableFuture.failedStage(new RefusedException(
                        400, "the body is not whole, or longer than " + MAX_BODY_BYTES + " bytes")));
    }

    /** What is left unread holds up the connection. */
    private void skip(HttpRequest request) {
        request.entity().withSizeLimit(MAX_BODY_BYTES).getDataBytes().runWith(Sink.ignore(), system);
    }

    static HttpResponse failed(HttpRequest request, Throwable failure) {
        Throwable cause = FlareException.unwrap(failure);
        if (cause instanceof RefusedException refused) {
            return ConsoleResponses.sealed(
                    ConsoleResponses.refusal(refused.status(), String.valueOf(refused.getMessage())));
        }
        if (cause instanceof S3Exception refused) {
            return ConsoleResponses.sealed(
                    ConsoleResponses.refusal(refused.status(), String.valueOf(refused.getMessage())));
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
        return ConsoleResponses.sealed(ConsoleResponses.refusal(Refusal.statusOf(known.fault()), message));
    }
}
