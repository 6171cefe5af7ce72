package flare.http.server;

import flare.http.socket.Listener;
import flare.http.socket.SocketConnection;
import flare.http.tls.PortTls;
import flare.telemetry.LogMarkers;
import flare.util.memory.MemoryBudget;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.Http;
import org.apache.pekko.http.javadsl.model.AttributeKey;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.ProductVersion;
import org.apache.pekko.http.javadsl.model.headers.Server;
import org.apache.pekko.http.javadsl.settings.ServerSettings;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.SharedKillSwitch;
import org.apache.pekko.stream.TLSProtocol.SendBytes;
import org.apache.pekko.stream.TLSProtocol.SessionBytes;
import org.apache.pekko.stream.TLSProtocol.SslTlsInbound;
import org.apache.pekko.stream.TLSProtocol.SslTlsOutbound;
import org.apache.pekko.stream.javadsl.BidiFlow;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.util.ByteString;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.jdk.javaapi.DurationConverters;

/**
 * An HTTP server built from Pekko HTTP's parser and renderer. It replaces Pekko's own binding, which cannot insert a
 * {@link RequestGuard} before the parser (see decision 0009 and {@link ConnectionGraph}).
 *
 * <p>Settings that affect correctness override the configuration: the raw request target is kept for keys and
 * signatures, Pekko's body size limit and request timeout are off because routes have their own, and each
 * connection handles one request at a time. Performance is tuned in {@code flare-pekko.conf}.
 */
public final class HttpServer {

    /** A request attribute whose supplier returns true once a response can no longer reach the client. */
    public static final AttributeKey<BooleanSupplier> CLIENT_LEFT =
            AttributeKey.create("client-left", BooleanSupplier.class);

    /** A request attribute that is true if the request arrived over TLS. */
    public static final AttributeKey<Boolean> SECURE = AttributeKey.create("secure", Boolean.class);

    /** The TLS version of a request that came over TLS, such as {@code 1.3}. */
    public static final AttributeKey<String> TLS_VERSION = AttributeKey.create("tls-version", String.class);

    /** The maximum length of a request target. It fits a percent-encoded key of 1,024 bytes plus a query. */
    private static final int MAX_TARGET_LENGTH = 8 * 1024;

    /**
     * The write timeout as a multiple of the idle timeout. Writes need more time because a slow client accepts data in
     * bursts, with long pauses while it empties its own buffers.
     */
    private static final int IDLE_TIMEOUTS_PER_WRITE_TIMEOUT = 4;

    private static final Logger LOG = LoggerFactory.getLogger(HttpServer.class);
    private static final Duration DRAIN_POLL = Duration.ofMillis(20);

    private final ActorSystem<?> system;
    private final Listener listener;
    private final Port port;

    private HttpServer(ActorSystem<?> system, Listener listener, Port port) {
        this.system = system;
        this.listener = listener;
        this.port = port;
    }

    /**
     * The limits of one port.
     *
     * @param maxConnections the connection limit; the first request on any further connection is rejected
     * @param idleTimeout a connection is closed after this long without traffic, even during a request; the timeout is
     *     several times longer while the server waits for the client to read a response
     * @param firstByteTimeout the timeout for a connection's first byte
     * @param heap the memory budget for connections; if it is nearly used up, requests on new connections are rejected
     */
    public record Limits(int maxConnections, Duration idleTimeout, Duration firstByteTimeout, MemoryBudget heap) {

        public Limits {
            if (maxConnections < 1 || idleTimeout.isNegative() || idleTimeout.isZero()) {
                throw new IllegalArgumentException("Invalid port limits: " + maxConnections
                        + " connections, idle timeout " + idleTimeout.toMillis() + " ms");
            }
        }

        public Limits(int maxConnections, Duration idleTimeout, Duration firstByteTimeout) {
            this(maxConnections, idleTimeout, firstByteTimeout, MemoryBudget.unbounded());
        }

        /**
         * Creates limits for clients that may connect long before their first request, as browsers and Go clients do.
         */
        public Limits(int maxConnections, Duration idleTimeout) {
            this(maxConnections, idleTimeout, idleTimeout);
        }

        public Limits within(MemoryBudget budget) {
            return new Limits(maxConnections, idleTimeout, firstByteTimeout, budget);
        }
    }

    /**
     * @param head the time allowed for the request headers or a TLS handshake, counted from the first byte
     * @param linger how long a shutdown waits for a connected client to read a short response
     */
    record PortTimeouts(Duration head, Duration linger) {
        static final PortTimeouts DEFAULT = new PortTimeouts(Duration.ofSeconds(10), Duration.ofSeconds(10));
    }

    /**
     * The configuration of a port.
     *
     * @param settings the caller's settings for Pekko's parser and renderer
     * @param tls if present, the port requires TLS, or also allows plain HTTP if {@link PortTls#isOptional} is true
     */
    public record Listening(
            InetSocketAddress address, Limits limits, ServerSettings settings, Optional<? extends PortTls> tls) {}

    /**
     * The state that all connections of a port share.
     *
     * @param http the blueprint of Pekko's parser and renderer, which is too expensive to build per connection
     */
    record Port(
            BidiFlow<HttpResponse, ByteString, ByteString, HttpRequest, NotUsed> http,
            Optional<? extends PortTls> tls,
            Limits limits,
            PortTimeouts timeouts,
            OpenConnections open,
            Admission admission,
            Drain drain,
            SharedKillSwitch killSwitch) {}

    /**
     * Starts listening. The handler must read or discard each request's entity, and must reject requests that carry
     * {@link GuardHeaders#VIOLATION} or {@link GuardHeaders#OVERLOAD}.
     */
    public static CompletionStage<HttpServer> bind(
            ActorSystem<?> system, Listening listening, Function<HttpRequest, CompletionStage<HttpResponse>> handler) {
        return bind(system, listening, PortTimeouts.DEFAULT, handler);
    }

    static CompletionStage<HttpServer> bind(
            ActorSystem<?> system,
            Listening listening,
            PortTimeouts timeouts,
            Function<HttpRequest, CompletionStage<HttpResponse>> handler) {
        InetSocketAddress address = listening.address();
        ServerSettings settings = settings(listening.settings(), listening.limits());
        Port port = new Port(
                Http.get(system).serverLayer(settings).atop(withoutTls()),
                listening.tls(),
                listening.limits(),
                timeouts,
                new OpenConnections(timeouts.linger()),
                new Admission(
                        listening.limits().maxConnections(),
                        listening.limits().heap(),
                        listening.tls().isPresent()),
                new Drain(),
                KillSwitches.shared("connections"));
        Materializer materializer = Materializer.createMaterializer(system);
        Listener.Rules rules = new Listener.Rules(
                settings.getBacklog(),
                port.admission()::accepts,
                listening.limits().idleTimeout().multipliedBy(IDLE_TIMEOUTS_PER_WRITE_TIMEOUT),
                settings.getSocketOptions());
        try {
            Listener listener =
                    Listener.bind(address, rules, socket -> accept(system, materializer, port, socket, handler));
            system.getWhenTerminated().whenComplete((ended, failure) -> listener.close());
            return CompletableFuture.completedFuture(new HttpServer(system, listener, port));
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    static ServerSettings settings(ServerSettings base, Limits limits) {
        return base.withMaxConnections(limits.maxConnections())
                .withPipeliningLimit(1)
                .withRawRequestUriHeader(true)
                .withRemoteAddressAttribute(false)
                .withTransparentHeadRequests(false)
                .withEnableHttp2(false)
                .withServerHeader(Optional.of(Server.create(ProductVersion.create("Flare", ""))))
                .withTimeouts(base.getTimeouts()
                        .withIdleTimeout(DurationConverters.toScala(limits.idleTimeout()))
                        .withRequestTimeout(scala.concurrent.duration.Duration.Zero()))
                .withParserSettings(base.getParserSettings()
                        .withIncludeTlsSessionInfoHeader(false)
                        .withIncludeSslSessionAttribute(false)
                        .withMaxContentLength(Long.MAX_VALUE)
                        .withMaxUriLength(MAX_TARGET_LENGTH));
    }

    /**
     * Runs admission control on the selector thread, so that connections are admitted in arrival order. Then starts the
     * connection's stream on another thread.
     */
    private static void accept(
            ActorSystem<?> system,
            Materializer materializer,
            Port port,
            SocketConnection connection,
            Function<HttpRequest, CompletionStage<HttpResponse>> handler) {
        OpenConnections.Connection opened = port.open().add(port.admission().reserve(), connection);
        Optional<String> rejection =
                port.admission().rejectionReason(port.open().count());
        RequestGuard guard = new RequestGuard(port.drain(), port.timeouts().head(), rejection);
        system.executionContext().execute(() -> {
            rejection.ifPresent(reason -> LOG.warn(
                    LogMarkers.REPEATING,
                    "Rejecting new connections with 503 ({} open, at most {} allowed): {}",
                    port.open().count(),
                    port.limits().maxConnections(),
                    reason));
            try {
                ConnectionGraph.of(port, guard, connection, opened, handler)
                        .run(materializer)
                        .whenComplete((done, broken) -> opened.onInputEnded(broken == null));
            } catch (RuntimeException e) {
                connection.abort();
                opened.onStartFailed();
                throw e;
            }
        });
    }

    /**
     * Returns a no-op TLS layer. Pekko's {@code TLSPlacebo} would initialize the JVM's default {@code SSLContext}, which is
     * slow, and makes the JVM ignore a trust store that an embedding application sets later.
     */
    private static BidiFlow<SslTlsOutbound, ByteString, ByteString, SslTlsInbound, NotUsed> withoutTls() {
        return BidiFlow.fromFlows(
                Flow.<SslTlsOutbound>create().map(outbound -> ((SendBytes) outbound).bytes()),
                Flow.<ByteString>create().map(bytes -> new SessionBytes(null, bytes)));
    }

    public int port() {
        return listener.port();
    }

    /** Returns the number of connections that count toward the limit. */
    public int openConnections() {
        return port.open().count();
    }

    boolean isDraining() {
        return port.drain().hasBegun();
    }

    /**
     * Stops accepting connections, closes each one after its current response, and aborts those that remain after
     * {@code limit}. Completes when all connections are closed.
     */
    public CompletionStage<Done> stop(Duration limit) {
        long deadlineNanos = System.nanoTime() + limit.toNanos();
        long graceEndNanos = System.nanoTime() + EndlessResponse.SHUTDOWN_GRACE.toNanos();
        return listener.unbind()
                .thenComposeAsync(unbound -> {
                    port.drain().begin();
                    return await(() -> {
                        long now = System.nanoTime();
                        if (now - graceEndNanos >= 0) {
                            port.open().resetEndless();
                        }
                        return port.open().areSettled(port(), now, limit) || now - deadlineNanos >= 0;
                    });
                })
                .thenCompose(settled -> {
                    port.killSwitch().abort(new IllegalStateException("The server has stopped"));
                    return await(port.open()::isEmpty);
                });
    }

    private CompletionStage<Done> await(BooleanSupplier condition) {
        CompletableFuture<Done> met = new CompletableFuture<>();
        poll(condition, met);
        return met;
    }

    private void poll(BooleanSupplier condition, CompletableFuture<Done> met) {
        if (condition.getAsBoolean()) {
            met.complete(Done.getInstance());
        } else {
            system.scheduler().scheduleOnce(DRAIN_POLL, () -> poll(condition, met), system.executionContext());
        }
    }
}
