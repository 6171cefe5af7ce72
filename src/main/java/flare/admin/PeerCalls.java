package flare.admin;

import flare.admin.json.ErrorBody;
import flare.http.GuardHeaders;
import flare.http.token.ClusterSecret;
import flare.http.token.NodeToken;
import flare.http.token.NodeTokenException;
import flare.http.token.SteadyClock;
import flare.metadata.Command.OpenSession;
import flare.util.Json;
import flare.util.io.RenewingHttpClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;

/**
 * Sends and authorizes admin calls between API processes, for example to get the progress of background work from the
 * leader. Each call carries a token that is derived from the cluster secret and is valid for one call to one process.
 * The operator's admin token is never sent.
 */
public final class PeerCalls {

    /** The call with which a data-only machine announces its disks. */
    public static final String JOIN_PATH = "/admin/nodes/join";

    /** The cluster and the process in the token for {@link #JOIN_PATH}, because a new machine knows neither. */
    public static final UUID UNKNOWN = new UUID(0, 0);

    /** The start of the error for a call that is not allowed. Callers of other versions match this text. */
    public static final String NOT_AUTHORIZED = "A node token does not authorize ";

    /**
     * The only calls that a node token authorizes. Without this restriction, the token would grant full admin access.
     */
    private static final Set<String> ALLOWED = Set.of(
            "GET /admin/status",
            "GET /admin/repair",
            "GET /admin/figures",
            "GET " + KeyAdministration.STATUS,
            "GET " + KeyAdministration.FILE_KEY,
            "GET " + KeyAdministration.VAULT_ACCESS,
            "POST " + ClusterTrace.PEER_PATH,
            "POST " + LinkCheck.SAMPLE_PATH,
            "POST " + LinkCheck.MEASURE_PATH,
            "POST " + JOIN_PATH,
            "POST /admin/reclaim");

    private static final String CLOCK_HEADER = "flare-clock";
    private static final Duration TOKEN_TTL = Duration.ofSeconds(30);
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(2);

    private final ClusterSecret secret;
    private final Supplier<UUID> cluster;
    private final String self;
    private final Clock clock;
    private final RenewingHttpClient client =
            new RenewingHttpClient(HttpClient.newBuilder().connectTimeout(CONNECT_TIMEOUT));

    /** @param self this process's Raft peer id */
    public PeerCalls(ClusterSecret secret, Supplier<UUID> cluster, String self) {
        this(secret, cluster, self, new SteadyClock());
    }

    PeerCalls(ClusterSecret secret, Supplier<UUID> cluster, String self, Clock clock) {
        this.secret = secret;
        this.cluster = cluster;
        this.self = self;
        this.clock = clock;
    }

    /** An error response of the other process. */
    public static final class RejectedException extends IOException {

        private static final long serialVersionUID = 1;

        private final String body;

        public RejectedException(String message, byte[] body) {
            super(message);
            this.body = new String(body, StandardCharsets.UTF_8);
        }

        public boolean mentions(String text) {
            return body.contains(text);
        }
    }

    /** Returns true if the request carries a node token, valid or not. */
    public static boolean isPeerCall(HttpRequest request) {
        return request.getHeader(NodeToken.HEADER).isPresent();
    }

    /** @param expected what the response should be, such as "a status" */
    public static <T> T parse(byte[] response, Class<T> type, String expected) {
        try {
            return Json.read(response, type);
        } catch (IOException e) {
            throw new UncheckedIOException("its response is not " + expected, e);
        }
    }

    /**
     * Checks the request's node token. Returns empty if the call is authorized, and a 401 response otherwise. The
     * response includes this process's time, so that the caller can compensate for clock skew.
     */
    public Optional<HttpResponse> authorize(HttpRequest request) {
        String method = request.method().value();
        String target = request.getHeader(GuardHeaders.RAW_TARGET)
                .map(header -> header.value())
                .orElse("");
        String path = target.replaceFirst("\\?.*", "");
        boolean joins = path.equals(JOIN_PATH);
        if (!ALLOWED.contains(method + " " + path)) {
            return Optional.of(unauthorized(NOT_AUTHORIZED + method + " " + target));
        }
        try {
            UUID tokenCluster = NodeToken.check(
                    secret,
                    request.getHeader(NodeToken.HEADER).orElseThrow().value(),
                    new NodeToken.Call(method, target, joins ? UNKNOWN : OpenSession.processOf(self)),
                    clock.millis(),
                    TOKEN_TTL.multipliedBy(2));
            return joins || tokenCluster.equals(cluster.get())
                    ? Optional.empty()
                    : Optional.of(unauthorized("The node token belongs to another cluster, " + tokenCluster));
        } catch (NodeTokenException e) {
            return Optional.of(unauthorized(String.valueOf(e.getMessage())));
        }
    }

    private HttpResponse unauthorized(String message) {
        return HttpResponse.create()
                .withStatus(401)
                .withEntity(HttpEntities.create(ContentTypes.APPLICATION_JSON, Json.bytes(new ErrorBody(message))))
                .addHeader(RawHeader.create(CLOCK_HEADER, Long.toString(clock.millis())));
    }

    /**
     * Calls another process and returns the JSON response body. Fails with {@link IOException} if the process is
     * unreachable or returns an error.
     *
     * @param process the id of the target process, as recorded in its session
     */
    public CompletionStage<byte[]> call(URI admin, UUID process, String method, String path, Duration timeout) {
        return send(admin, process, method, path, timeout, 0)
                .thenCompose(response -> {
                    // The clocks may differ, so retry with a token based on the other process's clock.
                    Optional<Long> remoteMillis = response.statusCode() == 401
                            ? response.headers().firstValue(CLOCK_HEADER).map(Long::valueOf)
                            : Optional.empty();
                    return remoteMillis.isEmpty()
                            ? CompletableFuture.completedStage(response)
                            : send(admin, process, method, path, timeout, remoteMillis.get() - clock.millis());
                })
                .thenCompose(response -> response.statusCode() == 200
                        ? CompletableFuture.completedStage(response.body())
                        : CompletableFuture.failedStage(new RejectedException(
                                admin + path + " returned status " + response.statusCode(), response.body())));
    }

    private CompletionStage<java.net.http.HttpResponse<byte[]>> send(
            URI admin, UUID process, String method, String path, Duration timeout, long offsetMillis) {
        String token = NodeToken.issue(
                secret,
                cluster.get(),
                new NodeToken.Call(method, path, process),
                clock.millis() + offsetMillis + TOKEN_TTL.toMillis());
        return client.sendAsync(
                java.net.http.HttpRequest.newBuilder(admin.resolve(path))
                        .method(method, BodyPublishers.noBody())
                        .header(NodeToken.HEADER, token)
                        .timeout(timeout)
                        .build(),
                BodyHandlers.ofByteArray());
    }
}
