package flare.http.server;

import flare.http.server.HttpServer.Port;
import flare.http.socket.BodyCollector;
import flare.http.socket.SocketConnection;
import flare.http.tls.PortTls;
import flare.http.tls.TlsStage;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import javax.net.ssl.SSLEngine;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.http.javadsl.model.AttributeKeys;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.RemoteAddress;
import org.apache.pekko.http.javadsl.model.headers.Connection;
import org.apache.pekko.stream.javadsl.BidiFlow;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Keep;
import org.apache.pekko.stream.javadsl.RunnableGraph;
import org.apache.pekko.util.ByteString;

/**
 * The stream of one connection of an {@link HttpServer}:
 *
 * <pre>
 *   handler ◄─► Http.serverLayer ◄─► IdleTimeout ◄─► BodyCollector, RequestGuard ◄─► (TlsStage) ◄─► kill switch ◄─► socket
 * </pre>
 */
final class ConnectionGraph {

    private ConnectionGraph() {}

    /** The materialized value completes when the client closes its side. */
    static RunnableGraph<CompletionStage<Done>> of(
            Port port,
            RequestGuard guard,
            SocketConnection connection,
            OpenConnections.Connection opened,
            Function<HttpRequest, CompletionStage<HttpResponse>> handler) {
        RequestSequencer sequencer = new RequestSequencer();
        AtomicReference<Optional<SSLEngine>> engine = new AtomicReference<>(Optional.empty());
        RemoteAddress client = RemoteAddress.create(connection.remoteAddress());
        Flow<HttpRequest, HttpResponse, NotUsed> responses = Flow.of(HttpRequest.class)
                .mapAsync(
                        1,
                        request -> sequencer.next(request, () -> {
                            opened.onRequest();
                            return handler.apply(
                                            withTls(LastChunk.required(request), Objects.requireNonNull(engine.get()))
                                                    .addAttribute(AttributeKeys.remoteAddress, client)
                                                    .addAttribute(HttpServer.CLIENT_LEFT, opened::isOutputEnded))
                                    .thenApply(response -> EndlessResponse.resetOnFailure(response, opened::reset))
                                    .thenApply(response -> {
                                        opened.onResponse(request, response);
                                        HttpResponse sent = EmptyHead.withLength(request, response);
                                        return port.drain().hasBegun()
                                                ? sent.addHeader(Connection.create("close"))
                                                : sent;
                                    });
                        }));
        SocketConnection socket = port.tls().isPresent() ? connection.forTls() : connection;
        IdleTimeout idle = new IdleTimeout(port.limits().idleTimeout(), connection, sequencer::isSending);
        return port.http()
                .atop(BidiFlow.fromGraph(idle).atop(layers(port, guard, connection, opened, engine)))
                .join(socket.flow().watchTermination(Keep.right()), Keep.right())
                .join(responses);
    }

    private static BidiFlow<ByteString, ByteString, ByteString, ByteString, NotUsed> layers(
            Port port,
            RequestGuard guard,
            SocketConnection connection,
            OpenConnections.Connection opened,
            AtomicReference<Optional<SSLEngine>> engine) {
        Flow<ByteString, ByteString, NotUsed> inbound = Flow.of(ByteString.class)
                .via(port.killSwitch().flow())
                .initialTimeout(
                        guard.isOverloaded()
                                ? Admission.REJECTED_SILENCE
                                : port.limits().firstByteTimeout());
        // Both directions need the kill switch, because either one may already have completed.
        Flow<ByteString, ByteString, NotUsed> outbound =
                opened.outbound().via(port.killSwitch().flow());
        Flow<ByteString, ByteString, NotUsed> guarded =
                Flow.fromGraph(guard).via(new BodyCollector(_ -> guard.announcedBytes()));
        return port.tls().isPresent()
                ? BidiFlow.fromFlows(Flow.of(ByteString.class), guarded)
                        .atop(BidiFlow.fromGraph(tls(port.tls().get(), port, connection.remoteAddress(), engine)))
                        .atop(BidiFlow.fromFlows(outbound, inbound))
                : BidiFlow.fromFlows(outbound, inbound.via(guarded));
    }

    /** @param inUse receives the connection's SSLEngine, and is cleared if the client uses plain HTTP */
    private static TlsStage tls(
            PortTls tls, Port port, InetSocketAddress from, AtomicReference<Optional<SSLEngine>> inUse) {
        SSLEngine engine = tls.engine();
        inUse.set(Optional.of(engine));
        Optional<Runnable> plain = tls.isOptional() ? Optional.of(() -> inUse.set(Optional.empty())) : Optional.empty();
        return new TlsStage(engine, port.timeouts().head(), reason -> tls.onHandshakeFailed(from, reason), plain);
    }

    private static HttpRequest withTls(HttpRequest request, Optional<SSLEngine> engine) {
        return engine.map(tls -> request.addAttribute(
                        HttpServer.TLS_VERSION, tls.getSession().getProtocol().replace("TLSv", "")))
                .orElse(request)
                .addAttribute(HttpServer.SECURE, engine.isPresent());
    }
}
