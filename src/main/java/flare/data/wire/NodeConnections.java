package flare.data.wire;

import flare.config.DataSettings;
import flare.data.DataNodeException;
import flare.http.socket.BodyCollector;
import flare.http.socket.Connector;
import flare.http.socket.SocketConnection;
import flare.http.tls.NodeCertificate;
import flare.http.tls.TlsStage;
import flare.util.DaemonThreads;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.http.javadsl.ClientTransport;
import org.apache.pekko.http.javadsl.Http;
import org.apache.pekko.http.javadsl.OutgoingConnection;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.settings.ClientConnectionSettings;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import scala.jdk.javaapi.DurationConverters;

/**
 * The connection pool for one data node. It reuses the most recently used connection, closes connections that stay
 * idle, and closes all idle connections when one breaks.
 *
 * <p>It replaces Pekko HTTP's client pool, which retries PUTs automatically, backs off for up to minutes after failed
 * connection attempts, and cannot cancel a request in flight (see decision 0006).
 */
final class NodeConnections implements NodeConnection.Owner {

    /** The idle timeout. It is much shorter than the server's, so that the client closes idle connections first. */
    private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(30);

    /** This timeout is only a safeguard, because each call has shorter timeouts of its own. */
    private static final Duration WRITE_TIMEOUT = Duration.ofMinutes(10);

    private final ActorSystem system;
    private final URI url;
    private final Optional<NodeCertificate> tls;
    private final int max;
    private final Duration stallTimeout;
    private final ClientConnectionSettings settings;
    private final Cancellable sweep;

    private final Deque<Idle> idle = new ArrayDeque<>();
    private @Nullable CompletableFuture<InetSocketAddress> lookup;
    private int open;
    private boolean closed;

    private record Idle(NodeConnection connection, long sinceNanos) {}

    NodeConnections(ActorSystem system, URI url, DataSettings data, Optional<NodeCertificate> tls) {
        this.system = system;
        this.url = url;
        this.tls = tls;
        this.max = data.maxCalls();
        this.stallTimeout = data.stallTimeout();
        ClientConnectionSettings defaults = ClientConnectionSettings.create(system);
        // Callers read headers as text, so parsing the Date of each response would be wasted work.
        this.settings = defaults.withIdleTimeout(scala.concurrent.duration.Duration.Inf())
                .withUserAgentHeader(Optional.empty())
                .withParserSettings(defaults.getParserSettings().withModeledHeaderParsing(false));
        this.sweep = system.scheduler()
                .scheduleWithFixedDelay(IDLE_TIMEOUT, IDLE_TIMEOUT, this::closeUnused, system.dispatcher());
    }

    /**
     * Sends a request. The caller must consume or discard the response entity to release the connection.
     *
     * @param responseTimeout the response timeout, counted from when the request is fully sent
     */
    CompletionStage<HttpResponse> call(HttpRequest request, Duration responseTimeout) {
        return call(request, responseTimeout, max);
    }

    /**
     * Sends a chunk read. Reads may use only three quarters of the connection limit, because slow S3 clients can keep
     * them open for hours.
     */
    CompletionStage<HttpResponse> read(HttpRequest request, Duration responseTimeout) {
        return call(request, responseTimeout, max - max / 4);
    }

    /** Sends a health check. It ignores the connection limit, so that a busy node is not mistaken for a dead one. */
    CompletionStage<HttpResponse> probe(HttpRequest request, Duration responseTimeout) {
        return call(request, responseTimeout, Integer.MAX_VALUE);
    }

    private CompletionStage<HttpResponse> call(HttpRequest request, Duration responseTimeout, int limit) {
        if (!url.getScheme().equals(tls.isPresent() ? "https" : "http")) {
            return CompletableFuture.failedFuture(
                    new DataNodeException(DataNodeException.Kind.UNREACHABLE, wrongSchemeMessage()));
        }
        NodeConnection connection;
        synchronized (this) {
            if (closed) {
                return CompletableFuture.failedFuture(new IllegalStateException("The connection pool is closed"));
            }
            if (open - idle.size() >= limit) {
                return CompletableFuture.failedFuture(new DataNodeException(
                        DataNodeException.Kind.BUSY,
                        limit + " calls to " + url.getAuthority() + " are already in flight, which is the limit"
                                + (limit < max ? " for reads" : "") + " (flare.data.max-calls = " + max + ")"));
            }
            Idle last = idle.pollLast();
            if (last != null) {
                connection = last.connection;
            } else {
                connection = connect();
                open++;
            }
        }
        return connection.send(request, responseTimeout);
    }

    private NodeConnection connect() {
        NodeConnection.Transport http = flow();
        Duration timeout = DurationConverters.toJava(settings.getConnectingTimeout());
        CompletionStage<SocketConnection> socket = resolve()
                .copy()
                .completeOnTimeout(
                        InetSocketAddress.createUnresolved(url.getHost(), 0), timeout.toMillis(), TimeUnit.MILLISECONDS)
                .thenCompose(address -> Connector.connect(address, timeout, WRITE_TIMEOUT))
                .thenApply(connected -> tls.isPresent() ? connected.forTls() : connected);
        return new NodeConnection(system, socket, http, stallTimeout, this);
    }

    /** Resolves the host on a thread of its own. Connections share a pending lookup, so a DNS outage blocks one thread. */
    private synchronized CompletableFuture<InetSocketAddress> resolve() {
        CompletableFuture<InetSocketAddress> current = lookup;
        if (current == null || current.isDone()) {
            current = CompletableFuture.supplyAsync(
                    () -> new InetSocketAddress(url.getHost(), url.getPort()),
                    task -> DaemonThreads.start("resolve-" + url.getHost(), task));
            lookup = current;
        }
        return current;
    }

    private NodeConnection.Transport flow() {
        return tcp -> Http.get(system)
                .connectionTo(url.getHost())
                .toPort(url.getPort())
                .withClientConnectionSettings(settings.withTransport(new OpenTransport(tls.map(certificate ->
                                TlsStage.client(certificate.clientEngine(url.getHost(), url.getPort()), stallTimeout)
                                        .join(tcp))
                        .orElse(tcp)
                        .via(new BodyCollector(new ChunkResponses())))))
                .http();
    }

    /** Gives Pekko HTTP a connection that is already open. */
    private static final class OpenTransport extends ClientTransport {

        private final Flow<ByteString, ByteString, NotUsed> connection;

        OpenTransport(Flow<ByteString, ByteString, NotUsed> connection) {
            this.connection = connection;
        }

        @Override
        public Flow<ByteString, ByteString, CompletionStage<OutgoingConnection>> connectTo(
                String host, int port, ClientConnectionSettings settings, ActorSystem connectingSystem) {
            // Nothing uses the materialized addresses.
            return connection.mapMaterializedValue(none -> new CompletableFuture<>());
        }
    }

    private String wrongSchemeMessage() {
        return tls.isPresent()
                ? "Cannot call " + url + ": data node URLs must use https:// when flare.nodes-tls is set"
                : "Cannot call " + url + ": data node URLs must use http:// unless flare.nodes-tls is set";
    }

    @Override
    public void idle(NodeConnection connection) {
        synchronized (this) {
            if (!closed) {
                idle.addLast(new Idle(connection, System.nanoTime()));
                return;
            }
        }
        connection.close();
    }

    @Override
    public void closed(NodeConnection connection, boolean broken) {
        synchronized (this) {
            open--;
            idle.removeIf(entry -> entry.connection == connection);
        }
        if (broken) {
            closeIdle(0);
        }
    }

    private void closeUnused() {
        closeIdle(IDLE_TIMEOUT.toNanos());
    }

    private void closeIdle(long unusedNanos) {
        List<NodeConnection> unused = new ArrayList<>();
        synchronized (this) {
            long now = System.nanoTime();
            idle.removeIf(entry -> now - entry.sinceNanos >= unusedNanos && unused.add(entry.connection));
        }
        unused.forEach(NodeConnection::close);
    }

    /** Returns the number of open connections, including idle ones. */
    synchronized int open() {
        return open;
    }

    /** Closes the idle connections now, and the others when their exchanges finish. */
    void close() {
        synchronized (this) {
            closed = true;
        }
        sweep.cancel();
        closeIdle(0);
    }
}
