package flare.data.wire;

import flare.chunk.BlockCrcs;
import flare.chunk.RunningCrc;
import flare.config.DataSettings;
import flare.config.ObjectSettings;
import flare.data.DataNode;
import flare.data.DataNode.CopyContent;
import flare.data.DataNode.CopyReceipt;
import flare.data.DataNodeException;
import flare.http.GuardHeaders;
import flare.http.server.HttpServer;
import flare.http.tls.NodeCertificate;
import flare.http.token.ClusterSecret;
import flare.http.token.NodeToken;
import flare.http.token.NodeTokenException;
import flare.model.FlareException;
import java.net.InetSocketAddress;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.ObjIntConsumer;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.ResponseEntity;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.http.javadsl.settings.ServerSettings;
import org.apache.pekko.http.scaladsl.model.EntityStreamException;
import org.apache.pekko.http.scaladsl.model.EntityStreamSizeException;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.StreamTcpException;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The HTTP server of one data node:
 *
 * <pre>
 *   request ─► token ─► NodeCallParser ─► DataNode ─► response
 *                │            │              │
 *                └────────────┴──────────────┴─► NodeError: status, header, JSON {kind, message}
 * </pre>
 *
 * <p>The token is verified before the body is used or the node is called. Only {@code /health}, which reveals no
 * secrets, needs no token. Every request body is either read completely or dropped with its connection.
 */
public final class DataNodeServer {

    private static final Logger LOG = LoggerFactory.getLogger(DataNodeServer.class);

    /**
     * The idle timeout only cleans up after dead peers. It is long because a prefetched chunk waits for its reader;
     * stalled bodies are ended by {@code flare.data.stall-timeout}.
     */
    private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(10);
    /** The timeout for a connection's first bytes. It is short because nodes connect only to send a request. */
    private static final Duration FIRST_BYTE_TIMEOUT = Duration.ofSeconds(10);
    /**
     * The timeout of a PUT body, in stall timeouts. It exceeds the sender's timeout for its own client, so that the
     * sender times out first and can report the reason.
     */
    private static final int BODY_STALLS = 2;
    /** The limit for discarding a rejected request's body. A longer body closes the connection. */
    private static final long DISCARDED_BYTES = 64 * 1024;

    /**
     * The time that an error response waits for the rest of the body. An early response closes the connection, and a
     * sender that is not reading yet could miss it.
     */
    private static final Duration REJECTED_BODY_WAIT = Duration.ofSeconds(1);
    /** The longest accepted token lifetime, in multiples of {@code token-ttl}. This allows for clock offset errors. */
    private static final int MAX_TTL_FACTOR = 2;

    private final ActorSystem<?> system;
    private final DataNode node;
    private final ClusterSecret secret;
    private final ObjIntConsumer<UUID> adoptCluster;
    private final DataSettings settings;
    private final Clock clock;

    /**
     * @param adoptCluster receives the cluster id and feature level (0 if unknown) of each authenticated request. It
     *     durably joins a new node to that cluster, and throws {@link DataNodeException} if the node belongs to
     *     another.
     * @param clock the monotonic clock for token expiry
     */
    public DataNodeServer(
            ActorSystem<?> system,
            DataNode node,
            ClusterSecret secret,
            ObjIntConsumer<UUID> adoptCluster,
            DataSettings settings,
            Clock clock) {
        this.system = system;
        this.node = node;
        this.secret = secret;
        this.adoptCluster = adoptCluster;
        this.settings = settings;
        this.clock = clock;
    }

    /** @param port the port, or 0 for any free port */
    public CompletionStage<HttpServer> bind(String host, int port) {
        return bind(host, port, Optional.empty());
    }

    /** @param tls if present, clients must use TLS and present a node certificate */
    public CompletionStage<HttpServer> bind(String host, int port, Optional<NodeCertificate> tls) {
        return HttpServer.bind(
                system,
                new HttpServer.Listening(
                        new InetSocketAddress(host, port),
                        new HttpServer.Limits(settings.maxConnections(), IDLE_TIMEOUT, FIRST_BYTE_TIMEOUT),
                        ServerSettings.create(system.classicSystem()),
                        tls),
                this::handle);
    }

    CompletionStage<HttpResponse> handle(HttpRequest request) {
        try {
            NodeCall call = admit(request);
            return respond(call, request).exceptionally(failure -> errorResponse(call.method(), failure));
        } catch (RuntimeException e) {
            discard(request);
            return CompletableFuture.completedFuture(
                    errorResponse(request.method().name(), e));
        }
    }

    private NodeCall admit(HttpRequest request) {
        rejectIfMarked(request, GuardHeaders.VIOLATION, NodeError.MALFORMED);
        rejectIfMarked(request, GuardHeaders.OVERLOAD, NodeError.BUSY);
        String target = NodeWire.header(request, "Raw-Request-URI");
        String method = request.method().name();
        // A health check needs no token, but one that is sent is verified so that callers can test their secret.
        if (!target.equals(NodeCall.Health.TARGET)
                || request.getHeader(NodeToken.HEADER).isPresent()) {
            checkToken(request, new NodeToken.Call(method, target, node.uuid()));
        }
        NodeCall call =
                NodeCallParser.parse(method, target, request.getHeader("Range").map(HttpHeader::value));
        if (!(call instanceof NodeCall.Put) && !request.entity().isKnownEmpty()) {
            throw new NodeRequestException(NodeError.MALFORMED, "Only PUT requests may have a body");
        }
        return call;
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
            adoptCluster.accept(cluster, featureLevel(request));
        } catch (DataNodeException e) {
            throw new NodeRequestException(NodeError.FOREIGN_CLUSTER, String.valueOf(e.getMessage()));
        }
    }

    /** Returns the caller's feature level, or 0 for older versions that do not send it. */
    private static int featureLevel(HttpRequest request) {
        String level =
                request.getHeader(NodeWire.FEATURE_LEVEL).map(HttpHeader::value).orElse("0");
        return level.matches("[0-9]{1,6}") ? Integer.parseInt(level) : 0;
    }

    private CompletionStage<HttpResponse> respond(NodeCall call, HttpRequest request) {
        if (call instanceof NodeCall.Put put) {
            return put(put, request).thenApply(DataNodeServer::receipt);
        } else if (call instanceof NodeCall.Get get) {
            return node.get(get.chunk(), get.firstBlock(), get.blocks()).thenApply(content -> content(get, content));
        } else if (call instanceof NodeCall.Verify verify) {
            return node.verify(verify.chunk()).thenApply(DataNodeServer::receipt);
        } else if (call instanceof NodeCall.Delete delete) {
            return node.delete(delete.chunk(), delete.freedIndex()).thenApply(deleted -> deleted(delete, deleted));
        } else if (call instanceof NodeCall.Pull pull) {
            return node.pull(pull.chunk(), pull.request()).thenApply(DataNodeServer::receipt);
        } else if (call instanceof NodeCall.Inventory page) {
            return node.inventory(page.after(), page.limit()).thenApply(ids -> json(NodeWire.inventory(ids)));
        } else if (call instanceof NodeCall.EmptyTrash) {
            return node.emptyTrash().thenApply(done -> HttpResponse.create());
        } else if (call instanceof NodeCall.MeasureSyncs) {
            return node.measureSyncs().thenApply(times -> json(NodeWire.syncs(times)));
        } else if (call instanceof NodeCall.Health) {
            return node.health()
                    .thenApply(health -> json(NodeWire.health(health))
                            .addHeader(RawHeader.create(NodeWire.TOKEN_CLOCK, Long.toString(clock.millis()))));
        }
        throw new IllegalStateException("Unhandled call: " + call);
    }

    private CompletionStage<CopyReceipt> put(NodeCall.Put put, HttpRequest request) {
        long length = request.entity().getContentLengthOption().orElse(-1);
        long max = ObjectSettings.MAX_CHUNK.bytes();
        if (length > max) {
            throw new NodeRequestException(
                    NodeError.TOO_LARGE, "The chunk has " + length + " bytes; the maximum is " + max);
        }
        if (length == 0) {
            throw new NodeRequestException(NodeError.MALFORMED, "A chunk must not be empty");
        }
        Optional<Integer> declared = declaredCrc32c(request);
        if (request.entity() instanceof HttpEntity.Strict strict) {
            ByteString whole = strict.getData();
            if (declared.isPresent()) {
                RunningCrc crc = new RunningCrc();
                crc.update(whole);
                requireMatch(put, declared.get(), crc.value());
            }
            return node.put(put.chunk(), whole, Materializer.matFromSystem(system));
        }
        CompletableFuture<Boolean> bodyEnded = new CompletableFuture<>();
        Source<ByteString, Object> body = request.entity()
                .withSizeLimit(max)
                .getDataBytes()
                .via(WatchedBody.draining(
                        length,
                        settings.stallTimeout().multipliedBy(BODY_STALLS),
                        ending -> bodyEnded.complete(ending == WatchedBody.Ending.COMPLETE)));
        return (declared.isPresent() ? body.via(verifyCrc32c(put, declared.get())) : body)
                .runWith(node.put(put.chunk(), length), system)
                .exceptionallyCompose(failure -> bodyEnded
                        .completeOnTimeout(false, REJECTED_BODY_WAIT.toMillis(), TimeUnit.MILLISECONDS)
                        .thenCompose(ended -> CompletableFuture.failedFuture(failure)));
    }

    private static Optional<Integer> declaredCrc32c(HttpRequest request) {
        try {
            return request.getHeader(NodeWire.CRC32C).map(header -> NodeWire.crc32c(header.value()));
        } catch (IllegalArgumentException e) {
            throw new NodeRequestException(NodeError.MALFORMED, NodeWire.CRC32C + " must be 8 hex digits");
        }
    }

    /** Fails at the end of the stream if the checksum differs from the declared one, so that no copy is stored. */
    private static Flow<ByteString, ByteString, NotUsed> verifyCrc32c(NodeCall.Put put, int declared) {
        return Flow.of(ByteString.class)
                .statefulMap(
                        RunningCrc::new,
                        (crc, bytes) -> {
                            crc.update(bytes);
                            return Pair.create(crc, bytes);
                        },
                        crc -> {
                            requireMatch(put, declared, crc.value());
                            return Optional.empty();
                        });
    }

    private static void requireMatch(NodeCall.Put put, int declared, int received) {
        if (received != declared) {
            throw new DataNodeException(
                    DataNodeException.Kind.CHECKSUM_MISMATCH,
                    String.format(
                            "Checksum mismatch for chunk %s: declared CRC32C %08x, received %08x",
                            put.chunk(), declared, received));
        }
    }

    private HttpResponse content(NodeCall.Get get, CopyContent content) {
        long from = (long) get.firstBlock() * BlockCrcs.BLOCK_BYTES;
        if (from >= content.chunkLength()) {
            content.bytes().runWith(Sink.cancelled(), system);
            throw new NodeRequestException(
                    NodeError.RANGE_NOT_SATISFIABLE,
                    "Offset " + from + " is beyond the end of chunk " + get.chunk() + " (" + content.chunkLength()
                            + " bytes)");
        }
        long to = Math.min(content.chunkLength(), from + (long) get.blocks() * BlockCrcs.BLOCK_BYTES);
        HttpResponse response = HttpResponse.create()
                .withStatus(StatusCodes.PARTIAL_CONTENT)
                .addHeaders(List.of(
                        RawHeader.create(NodeWire.CHUNK_LENGTH, Long.toString(content.chunkLength())),
                        RawHeader.create(NodeWire.BLOCK_CRCS, content.crcs().toBase64()),
                        RawHeader.create(
                                "Content-Range", "bytes " + from + "-" + (to - 1) + "/" + content.chunkLength())));
        return response.withEntity(content.buffered()
                .<ResponseEntity>map(bytes -> HttpEntities.create(ContentTypes.APPLICATION_OCTET_STREAM, bytes))
                .orElseGet(() -> HttpEntities.create(
                        ContentTypes.APPLICATION_OCTET_STREAM, to - from, cancelIfUnused(content.bytes()))));
    }

    /** Cancels the source if it is not run in time. The server never runs it if the client has disconnected. */
    private Source<ByteString, NotUsed> cancelIfUnused(Source<ByteString, NotUsed> bytes) {
        Cancellable timer = system.classicSystem()
                .scheduler()
                .scheduleOnce(
                        settings.stallTimeout(),
                        () -> bytes.runWith(Sink.cancelled(), system),
                        system.executionContext());
        return bytes.mapMaterializedValue(none -> {
            timer.cancel();
            return none;
        });
    }

    private static HttpResponse receipt(CopyReceipt receipt) {
        return HttpResponse.create().addHeaders(NodeWire.receipt(receipt));
    }

    private static HttpResponse deleted(NodeCall.Delete delete, boolean absent) {
        if (!absent) {
            throw new NodeRequestException(
                    NodeError.STALE_GENERATION,
                    "Chunk " + delete.chunk() + " was kept because its generation is not below " + delete.freedIndex());
        }
        return HttpResponse.create();
    }

    private static HttpResponse json(String body) {
        return HttpResponse.create().withEntity(ContentTypes.APPLICATION_JSON, ByteString.fromString(body));
    }

    private HttpResponse errorResponse(String method, Throwable failure) {
        Throwable cause = FlareException.unwrap(failure);
        if (cause instanceof NodeRequestException rejection) {
            return errorResponse(rejection.error(), rejection.getMessage());
        } else if (cause instanceof DataNodeException known) {
            return errorResponse(NodeError.of(known.kind()), known.getMessage());
        } else if (cause instanceof EntityStreamSizeException) {
            return errorResponse(
                    NodeError.TOO_LARGE, "The chunk exceeds the maximum size of " + ObjectSettings.MAX_CHUNK);
        }
        if (cause instanceof StreamTcpException
                || cause instanceof EntityStreamException
                || cause instanceof TimeoutException) {
            LOG.info("Data node {}: the body of a {} request ended early: {}", node.uuid(), method, cause.getMessage());
            return errorResponse(NodeError.BODY_ENDED_EARLY, "The request body ended early");
        }
        LOG.warn("Data node {}: {} request failed", node.uuid(), method, cause);
        return errorResponse(NodeError.INTERNAL, "Internal error; see the data node's log");
    }

    private static HttpResponse errorResponse(NodeError error, @Nullable String message) {
        return HttpResponse.create()
                .withStatus(StatusCodes.get(error.status()))
                .addHeader(RawHeader.create(NodeWire.ERROR, error.name()))
                .withEntity(
                        ContentTypes.APPLICATION_JSON,
                        ByteString.fromString(NodeWire.error(error, message == null ? "no message" : message)));
    }

    private void discard(HttpRequest request) {
        CompletionStage<Done> discarded =
                request.entity().withSizeLimit(DISCARDED_BYTES).getDataBytes().runWith(Sink.ignore(), system);
        discarded.exceptionally(tooLong -> Done.getInstance());
    }
}
