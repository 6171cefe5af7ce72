package flare.data.wire;

import flare.http.socket.SocketConnection;
import flare.model.FlareException;
import flare.model.text.Durations;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLHandshakeException;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.RequestEntity;
import org.apache.pekko.stream.BoundedSourceQueue;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.SharedKillSwitch;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Keep;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * A connection to a data node that carries one request and response (an exchange) at a time. It is reused only after
 * the request is fully sent and the response fully read. Otherwise it is aborted, so that a response can never be
 * matched to the wrong request.
 */
final class NodeConnection {

    private final ActorSystem system;
    private final Duration stallTimeout;
    private final Owner owner;
    private final SharedKillSwitch transport = KillSwitches.shared("node-connection");
    private final CompletionStage<BoundedSourceQueue<HttpRequest>> requests;

    private @Nullable Exchange exchange;
    private int exchanges;
    private boolean closed;
    /** True if this side is closing the connection for a reason that is not the node's fault. */
    private boolean closing;

    /** The protocol layers above TCP: HTTP, with or without TLS. */
    interface Transport {
        Flow<HttpRequest, HttpResponse, ?> over(Flow<ByteString, ByteString, NotUsed> tcp);
    }

    /** Callbacks to the connection pool, which may be called from any thread. */
    interface Owner {
        void idle(NodeConnection connection);

        /** Called exactly once. {@code broken} is true unless this side closed the connection deliberately. */
        void closed(NodeConnection connection, boolean broken);
    }

    /**
     * Thrown if the connection closes before the response starts, for example because the node closed it while idle.
     */
    static final class ClosedBeforeResponseException extends RuntimeException {

        private final boolean reused;

        ClosedBeforeResponseException(boolean reused, @Nullable Throwable cause) {
            super(
                    cause instanceof SSLHandshakeException
                            ? "The TLS handshake failed. All machines need the same FLARE_CLUSTER_SECRET and flare.nodes-tls settings"
                            : "The connection was closed before a response arrived",
                    cause);
            this.reused = reused;
        }

        /** Returns true if the connection had been used before. It may then have closed due to a node restart. */
        boolean reused() {
            return reused;
        }
    }

    private static final class Exchange {

        final CompletableFuture<HttpResponse> response = new CompletableFuture<>();
        final Duration responseTimeout;
        /** True for HEAD, whose response declares a length but has no body. */
        final boolean bodiless;

        boolean sent;
        /** True once the response has arrived, which can be before the request is marked as sent. */
        boolean responded;

        boolean received;

        @Nullable
        Cancellable deadline;

        Exchange(HttpRequest request, Duration responseTimeout) {
            this.responseTimeout = responseTimeout;
            this.bodiless = request.method().equals(HttpMethods.HEAD);
        }
    }

    /**
     * @param socket the TCP connection, which may still be connecting
     * @param stallTimeout the longest time without data in the middle of a response
     */
    NodeConnection(
            ActorSystem system,
            CompletionStage<SocketConnection> socket,
            Transport above,
            Duration stallTimeout,
            Owner owner) {
        this.system = system;
        this.stallTimeout = stallTimeout;
        this.owner = owner;
        this.requests = socket.thenApplyAsync(connected -> run(connected, above), system.dispatcher());
    }

    private BoundedSourceQueue<HttpRequest> run(SocketConnection socket, Transport above) {
        try {
            var running = Source.<HttpRequest>queue(1)
                    .via(above.over(Flow.of(ByteString.class)
                            .via(transport.flow())
                            .via(socket.flow())
                            .via(transport.flow())))
                    .toMat(Sink.foreach(this::onResponse), Keep.both())
                    .run(system);
            running.second().whenComplete((done, failure) -> {
                ended(failure);
                transport.shutdown();
            });
            return running.first();
        } catch (RuntimeException e) {
            socket.abort();
            throw e;
        }
    }

    /** Sends a request. The response timeout starts when the request has been fully sent. */
    CompletionStage<HttpResponse> send(HttpRequest request, Duration responseTimeout) {
        Exchange started = new Exchange(request, responseTimeout);
        synchronized (this) {
            if (exchange != null) {
                throw new IllegalStateException("Another exchange is in progress on this connection");
            }
            if (closed) {
                return CompletableFuture.failedFuture(new ClosedBeforeResponseException(exchanges > 0, null));
            }
            exchange = started;
        }
        if (request.entity().isStrict()) {
            onRequestSent(started);
        }
        HttpRequest watched = request.withEntity(watched(request.entity(), started));
        requests.whenComplete((queue, failure) -> {
            if (failure != null) {
                ended(FlareException.unwrap(failure));
            } else if (!queue.offer(watched).isEnqueued()) {
                ended(null);
            }
        });
        return started.response;
    }

    private RequestEntity watched(RequestEntity entity, Exchange current) {
        if (entity.isStrict()) {
            return entity;
        }
        Source<ByteString, Object> bytes = entity.getDataBytes().watchTermination((none, done) -> {
            done.whenComplete((ok, failure) -> {
                if (failure == null) {
                    onRequestSent(current);
                } else {
                    abort(failure);
                }
            });
            return NotUsed.getInstance();
        });
        return entity.getContentLengthOption().isPresent()
                ? HttpEntities.create(
                        entity.getContentType(), entity.getContentLengthOption().getAsLong(), bytes)
                : HttpEntities.createChunked(entity.getContentType(), bytes);
    }

    private void onRequestSent(Exchange current) {
        synchronized (this) {
            current.sent = true;
            if (!current.responded) {
                current.deadline = system.scheduler()
                        .scheduleOnce(
                                current.responseTimeout,
                                () -> abort(new TimeoutException(
                                        "No response within " + Durations.format(current.responseTimeout))),
                                system.dispatcher());
            }
        }
        releaseIfDone(current);
    }

    private void onResponse(HttpResponse response) {
        Exchange current;
        synchronized (this) {
            current = exchange;
            if (current == null) {
                throw new IllegalStateException("Received a response without a request");
            }
            current.responded = true;
            // A success response proves that the whole request was sent, even if that has not been signaled yet.
            current.sent |= response.status().isSuccess();
            if (current.deadline != null) {
                current.deadline.cancel();
            }
        }
        if (response.entity().isStrict() || current.bodiless) {
            onResponseRead(current);
            current.response.complete(current.bodiless ? response.withEntity(HttpEntities.EMPTY) : response);
            return;
        }
        // Require Content-Length, which data nodes always send. Without it, truncation would go unnoticed.
        if (response.entity().getContentLengthOption().isEmpty()) {
            abort(new IllegalStateException("The response has no Content-Length"));
            return;
        }
        long length = response.entity().getContentLengthOption().getAsLong();
        current.response.complete(response.withEntity(HttpEntities.create(
                response.entity().getContentType(),
                length,
                response.entity()
                        .withoutSizeLimit()
                        .getDataBytes()
                        .via(new WatchedBody(length, stallTimeout, ending -> {
                            if (ending == WatchedBody.Ending.COMPLETE) {
                                onResponseRead(current);
                            } else {
                                onResponseAbandoned(ending == WatchedBody.Ending.CANCELED);
                            }
                        })))));
    }

    private void onResponseAbandoned(boolean readerLeft) {
        synchronized (this) {
            // A cancellation by the reader is not a node failure, so the pool must not close its other connections.
            closing |= readerLeft;
        }
        abort(new IllegalStateException("The response was not read completely"));
    }

    private void onResponseRead(Exchange current) {
        synchronized (this) {
            current.received = true;
        }
        releaseIfDone(current);
    }

    private void releaseIfDone(Exchange current) {
        synchronized (this) {
            if (!current.sent || !current.received || exchange != current || closed) {
                return;
            }
            exchange = null;
            exchanges++;
        }
        owner.idle(this);
    }

    void abort(Throwable reason) {
        Exchange current;
        synchronized (this) {
            current = exchange;
        }
        if (current != null) {
            current.response.completeExceptionally(reason);
        }
        transport.abort(reason);
    }

    void close() {
        synchronized (this) {
            closing = true;
        }
        requests.thenAccept(BoundedSourceQueue::complete);
    }

    private void ended(@Nullable Throwable failure) {
        Exchange current;
        boolean reused;
        boolean broken;
        synchronized (this) {
            if (closed) {
                return;
            }
            closed = true;
            current = exchange;
            reused = exchanges > 0;
            broken = !closing;
            if (current != null && current.deadline != null) {
                current.deadline.cancel();
            }
        }
        // Notify the pool first, so that the caller's immediate retry does not get another stale connection.
        owner.closed(this, broken);
        if (current != null) {
            current.response.completeExceptionally(new ClosedBeforeResponseException(reused, failure));
        }
    }
}
