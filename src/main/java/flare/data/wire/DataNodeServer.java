package flare.data.wire;

import static org.apache.pekko.http.javadsl.server.Directives.complete;
import static org.apache.pekko.http.javadsl.server.Directives.extractRequest;
import static org.apache.pekko.http.javadsl.server.Directives.mapUnmatchedPath;

import flare.config.DataSettings;
import flare.data.DataNode;
import flare.data.DataNodeException;
import flare.http.GuardHeaders;
import flare.http.server.HttpServer;
import flare.http.server.LazyRoutes;
import flare.http.server.SameThreadHandler;
import flare.http.tls.NodeCertificate;
import flare.http.token.ClusterSecret;
import flare.http.token.NodeToken;
import flare.http.token.NodeTokenException;
import java.net.InetSocketAddress;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpMethod;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.Allow;
import org.apache.pekko.http.javadsl.server.Directives;
import org.apache.pekko.http.javadsl.server.ExceptionHandler;
import org.apache.pekko.http.javadsl.server.MethodRejection;
import org.apache.pekko.http.javadsl.server.RejectionHandler;
import org.apache.pekko.http.javadsl.server.Route;
import org.apache.pekko.http.javadsl.server.ValidationRejection;
import org.apache.pekko.http.javadsl.settings.ServerSettings;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.Sink;

/**
 * The HTTP server of one data node:
 *
 * <pre>
 *   request ─► token check ─► DataNodeRoutes ─► DataNode ─► response
 *                   │               │              │
 *                   └───────────────┴──────────────┴─► ErrorResponses: status, header, JSON {kind, message}
 * </pre>
 *
 * <p>The token is verified before the body is used or the node is called. Only {@code /health}, which reveals no
 * secrets, needs no token. Every request body is either read completely or dropped with its connection.
 */
public final class DataNodeServer {

    /**
     * The idle timeout, whose only purpose is to close the connections of dead peers. It is long because a connection
     * is idle while a prefetched chunk waits to be read. {@code flare.data.stall-timeout} ends stalled transfers.
     */
    private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(10);
    /** The timeout for a connection's first bytes. It is short because nodes connect only to send a request. */
    private static final Duration FIRST_BYTE_TIMEOUT = Duration.ofSeconds(10);
    /** The maximum number of body bytes to discard for a rejected request. A larger body closes the connection. */
    private static final long DISCARDED_BYTES = 64 * 1024;

    /** The longest accepted token lifetime, in multiples of {@code token-ttl}. The margin allows for clock skew. */
    private static final int MAX_TTL_FACTOR = 2;

    private final ActorSystem<?> system;
    private final DataNode node;
    private final ClusterSecret secret;
    private final Consumer<UUID> adoptCluster;
    private final DataSettings settings;
    private final Clock clock;

    /**
     * @param adoptCluster receives the cluster id of each authenticated request. It durably assigns a new node to that
     *     cluster, or throws {@link DataNodeException} if the node is in another cluster.
     * @param clock the monotonic clock for token expiry
     */
    public DataNodeServer(
            ActorSystem<?> system,
            DataNode node,
            ClusterSecret secret,
            Consumer<UUID> adoptCluster,
            DataSettings settings,
            Clock clock) {
        this.system = system;
        this.node = node;
        this.secret = secret;
        this.adoptCluster = adoptCluster;
        this.settings = settings;
        this.clock = clock;
    }

    static CompletionStage<HttpServer> bind(
            ActorSystem<?> system,
            DataSettings settings,
            InetSocketAddress address,
            Optional<NodeCertificate> tls,
            Function<HttpRequest, CompletionStage<HttpResponse>> handler) {
        return HttpServer.bind(
                system,
                new HttpServer.Listening(
                        address,
                        new HttpServer.Limits(settings.maxConnections(), IDLE_TIMEOUT, FIRST_BYTE_TIMEOUT),
                        ServerSettings.create(system.classicSystem()),
                        tls),
                handler);
    }

    /** @param tls if present, clients must use TLS and present a node certificate */
    public CompletionStage<HttpServer> bind(String host, int port, Optional<NodeCertificate> tls, StopNotice notice) {
        // A node that only its own process uses never gets a request.
        var handler = LazyRoutes.of(this::handler);
        return bind(
                system,
                settings,
                new InetSocketAddress(host, port),
                tls,
                notice.attachTo(request -> handler.get().apply(request)));
    }

    Function<HttpRequest, CompletionStage<HttpResponse>> handler() {
        DataNodeRoutes routes = new DataNodeRoutes(system, node, settings, clock);
        Route authenticated = authenticated(routes.route());
        ExceptionHandler exceptions =
                ExceptionHandler.newBuilder().matchAny(this::fail).build();
        Route withErrors = Directives.handleRejections(rejections(), () -> authenticated);
        var handler = SameThreadHandler.of(
                Directives.handleExceptions(exceptions, () -> withErrors), Materializer.matFromSystem(system));
        return request -> {
            var transfer = routes.transfer(request);
            if (transfer.isPresent()) {
                try {
                    authenticate(request);
                    return transfer.get().get();
                } catch (RuntimeException e) {
                    return CompletableFuture.completedFuture(discardAndFail(request, e));
                }
            }
            return handler.apply(request);
        };
    }

    private Route authenticated(Route routes) {
        return extractRequest(request -> {
            authenticate(request);
            // Route by the raw path, because the token signs it. Pekko would decode the path and resolve "..".
            String rawPath = NodeTarget.of(request).path().replace("%", "%25");
            return mapUnmatchedPath(normalized -> rawPath, () -> routes);
        });
    }

    private void authenticate(HttpRequest request) {
        rejectIfMarked(request, GuardHeaders.VIOLATION, NodeError.MALFORMED);
        rejectIfMarked(request, GuardHeaders.OVERLOAD, NodeError.BUSY);
        String target = NodeWire.header(request, GuardHeaders.RAW_TARGET);
        // A health check needs no token. If one is sent anyway, verify it, so that callers can test their secret.
        if (!target.equals(NodeCall.HEALTH.target())
                || request.getHeader(NodeToken.HEADER).isPresent()) {
            checkToken(request, new NodeToken.Call(request.method().name(), target, node.uuid()));
        }
    }

    private RejectionHandler rejections() {
        return RejectionHandler.newBuilder()
                .handleAll(MethodRejection.class, this::methodNotAllowed)
                .handle(ValidationRejection.class, invalid -> fail(NodeError.MALFORMED, invalid.message()))
                .handleNotFound(fail(NodeError.NO_SUCH_ROUTE, "No such route"))
                .build();
    }

    private Route methodNotAllowed(List<MethodRejection> rejections) {
        return Directives.respondWithHeader(
                Allow.create(rejections.stream()
                        .map(MethodRejection::supported)
                        .distinct()
                        .toArray(HttpMethod[]::new)),
                () -> fail(NodeError.METHOD_NOT_ALLOWED, "Method not allowed"));
    }

    private Route fail(NodeError error, String message) {
        return fail(new NodeRequestException(error, message));
    }

    private Route fail(Throwable failure) {
        return extractRequest(request -> complete(discardAndFail(request, failure)));
    }

    /** Discards the body of a request that no handler has accepted, and returns the error response. */
    private HttpResponse discardAndFail(HttpRequest request, Throwable failure) {
        discardBody(request, system);
        return NodeErrorResponses.of(node.uuid(), request, failure);
    }

    static void discardBody(HttpRequest request, ActorSystem<?> system) {
        request.entity()
                .withSizeLimit(DISCARDED_BYTES)
                .getDataBytes()
                .to(Sink.ignore())
                .run(system);
    }

    private static void rejectIfMarked(HttpRequest request, String header, NodeError error) {
        request.getHeader(header).ifPresent(reason -> {
            throw new NodeRequestException(error, reason.value());
        });
    }

    private void checkToken(HttpRequest request, NodeToken.Call call) {
        UUID cluster;
        try {
            String token =
                    request.getHeader(NodeToken.HEADER).map(HttpHeader::value).orElse("");
            cluster = NodeToken.check(
                    secret, token, call, clock.millis(), settings.tokenTtl().multipliedBy(MAX_TTL_FACTOR));
        } catch (NodeTokenException e) {
            throw new NodeRequestException(NodeError.TOKEN_REFUSED, String.valueOf(e.getMessage()));
        }
        try {
            adoptCluster.accept(cluster);
        } catch (DataNodeException e) {
            throw new NodeRequestException(NodeError.FOREIGN_CLUSTER, String.valueOf(e.getMessage()));
        }
    }
}
