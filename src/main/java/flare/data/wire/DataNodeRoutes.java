package flare.data.wire;

import static org.apache.pekko.http.javadsl.server.PathMatchers.segment;

import flare.chunk.BlockCrcs;
import flare.chunk.RunningCrc;
import flare.config.DataSettings;
import flare.config.ObjectSettings;
import flare.data.DataNode;
import flare.data.DataNode.CopyContent;
import flare.data.DataNode.CopyReceipt;
import flare.data.DataNode.NodeHealth;
import flare.data.DataNodeException;
import flare.data.wire.NodeTarget.BlockRange;
import flare.http.GuardHeaders;
import flare.model.ChunkId;
import flare.util.memory.BufferPool;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.ResponseEntity;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.http.javadsl.server.AllDirectives;
import org.apache.pekko.http.javadsl.server.PathMatcher2;
import org.apache.pekko.http.javadsl.server.Rejections;
import org.apache.pekko.http.javadsl.server.Route;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * The HTTP API of a data node. {@link DataNodeServer} checks the token before a request reaches these routes.
 *
 * <pre>
 * PUT    /chunks/{blob}/{ordinal}          store a copy: request body ─► ChunkSink ─► disk
 * GET    /chunks/{blob}/{ordinal}          read whole blocks: disk ─► ChunkSource ─► response body
 * HEAD   /chunks/{blob}/{ordinal}          verify the copy on the node
 * DELETE /chunks/{blob}/{ordinal}?freed=   delete the copy if its generation is lower
 * POST   /chunks/{blob}/{ordinal}/pull?…   fetch the copy from another node
 * POST   /chunks/{blob}/{ordinal}/reconstruct?…   compute the shard from shards on other nodes
 * POST   /chunks/{blob}/{ordinal}/restore?…   take the copy back from the trash or from quarantine
 * GET    /chunks?after=&amp;limit=         list chunk ids
 * GET    /health                           report identity, free space and disk state
 * DELETE /trash                            empty the trash
 * DELETE /trash-hold                       allow a full disk to empty its whole trash
 * POST   /syncs                            measure the fsync latency
 * </pre>
 */
final class DataNodeRoutes extends AllDirectives {

    private static final PathMatcher2<String, String> CHUNK =
            segment("chunks").slash(segment(NodeTarget.BLOB)).slash(segment(NodeTarget.ORDINAL));
    private static final Pattern TRANSFER =
            Pattern.compile("/chunks/(" + NodeTarget.BLOB + ")/(" + NodeTarget.ORDINAL + ")(?:\\?.*)?");
    private static final int MAX_INVENTORY = 10_000;

    /**
     * The timeout of a PUT body, as a multiple of the stall timeout. It is longer than the API node's timeout for the
     * S3 client, so that the API node times out first and can report the reason to the client.
     */
    private static final int BODY_STALLS = 2;

    /**
     * How long the server waits for the rest of the request body before it sends an error response. Responding earlier
     * closes the connection, and a client that is still sending could miss the response.
     */
    private static final Duration REJECTED_BODY_WAIT = Duration.ofSeconds(1);

    private final ActorSystem<?> system;
    private final DataNode node;
    private final DataSettings settings;
    private final Clock clock;

    DataNodeRoutes(ActorSystem<?> system, DataNode node, DataSettings settings, Clock clock) {
        this.system = system;
        this.node = node;
        this.settings = settings;
        this.clock = clock;
    }

    /** Returns the handler for a PUT, GET or DELETE of a chunk. These requests bypass the routing DSL for speed (decision 0049). */
    Optional<Supplier<CompletionStage<HttpResponse>>> transfer(HttpRequest request) {
        Matcher path = TRANSFER.matcher(NodeWire.header(request, GuardHeaders.RAW_TARGET));
        if (!path.matches()) {
            return Optional.empty();
        }
        Supplier<ChunkId> chunk = () -> NodeTarget.chunkId(path.group(1), path.group(2));
        return switch (request.method().name()) {
            case "PUT" ->
                Optional.of(() -> respond(
                        request, (same, target) -> store(chunk.get(), request).thenApply(DataNodeRoutes::receipt)));
            case "GET" -> Optional.of(() -> respond(request, (same, target) -> read(chunk.get(), request)));
            case "DELETE" ->
                Optional.of(() ->
                        respond(request, (same, target) -> remove(chunk.get(), target.positive("freed")), "freed"));
            default -> Optional.empty();
        };
    }

    /** Builds the route for all other requests. */
    Route route() {
        Route inventory = serve((request, target) -> inventory(target), "after", "limit");
        Route health = serve((request, target) -> node.health().thenApply(this::health));
        Route emptyTrash = serve((request, target) -> node.emptyTrash().thenApply(done -> HttpResponse.create()));
        Route releaseTrash = serve((request, target) -> node.releaseTrash().thenApply(done -> HttpResponse.create()));
        Route syncs = serve((request, target) -> node.measureSyncs().thenApply(times -> json(NodeWire.syncs(times))));
        // If a request to /pull has both a wrong method and an invalid chunk id, report the wrong method.
        Route invalidChunkId = concat(
                pathSuffix(segment("pull").slash(), () -> post(this::reject)),
                reject(Rejections.validationRejection(NodeTarget.INVALID_CHUNK_ID)));
        return concat(
                path(CHUNK, (blob, ordinal) -> chunk(NodeTarget.chunkId(blob, ordinal))),
                path(CHUNK.slash("pull"), (blob, ordinal) -> post(() -> pull(NodeTarget.chunkId(blob, ordinal)))),
                path(
                        CHUNK.slash("reconstruct"),
                        (blob, ordinal) -> post(() -> reconstruct(NodeTarget.chunkId(blob, ordinal)))),
                path(CHUNK.slash("restore"), (blob, ordinal) -> post(() -> restore(NodeTarget.chunkId(blob, ordinal)))),
                path("chunks", () -> get(() -> inventory)),
                path("health", () -> get(() -> health)),
                path("trash", () -> delete(() -> emptyTrash)),
                path("trash-hold", () -> delete(() -> releaseTrash)),
                path("syncs", () -> post(() -> syncs)),
                pathPrefix(segment("chunks").slash(), () -> invalidChunkId));
    }

    private Route chunk(ChunkId chunk) {
        return concat(
                head(() -> serve((request, target) -> node.verify(chunk).thenApply(DataNodeRoutes::receipt))),
                // Names the method in the Allow header. DELETE requests are handled by transfer().
                delete(this::reject));
    }

    private Route pull(ChunkId chunk) {
        return serve(
                (request, target) -> node.pull(chunk, target.pullRequest()).thenApply(DataNodeRoutes::receipt),
                "from",
                "url",
                "length",
                "crc32c",
                "generation");
    }

    private Route restore(ChunkId chunk) {
        return serve(
                (request, target) -> node.restore(chunk, target.expectedCopy()).thenApply(DataNodeRoutes::receipt),
                "length",
                "crc32c");
    }

    private Route reconstruct(ChunkId shard) {
        return serve(
                (request, target) ->
                        node.reconstruct(shard, target.reconstructRequest()).thenApply(DataNodeRoutes::receipt),
                "length",
                "crc32c",
                "generation",
                "sources");
    }

    /**
     * Completes a request with the handler's response. A handler may throw only before it consumes the body, because
     * {@link DataNodeServer} discards the body after an exception.
     *
     * @param parameters the query parameters that the route allows
     */
    private Route serve(Handler handler, String... parameters) {
        return extractRequest(request -> completeWithFuture(respond(request, handler, parameters)));
    }

    private CompletionStage<HttpResponse> respond(HttpRequest request, Handler handler, String... parameters) {
        NodeTarget target = NodeTarget.of(request);
        target.allowOnly(parameters);
        if (!request.method().equals(HttpMethods.PUT) && !request.entity().isKnownEmpty()) {
            throw new NodeRequestException(NodeError.MALFORMED, "Only PUT requests may have a body");
        }
        return handler.apply(request, target)
                .exceptionally(failure -> NodeErrorResponses.of(node.uuid(), request, failure));
    }

    private interface Handler extends BiFunction<HttpRequest, NodeTarget, CompletionStage<HttpResponse>> {}

    /** Streams the body into {@link DataNode#put}, which writes it to disk through a {@code ChunkSink}. */
    private CompletionStage<CopyReceipt> store(ChunkId chunk, HttpRequest request) {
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
                requireMatch(chunk, declared.get(), crc.value());
            }
            return node.put(chunk, whole, Materializer.matFromSystem(system));
        }
        CompletableFuture<Boolean> bodyEnded = new CompletableFuture<>();
        Source<ByteString, Object> body = request.entity()
                .withSizeLimit(max)
                .getDataBytes()
                .via(WatchedBody.draining(
                        length,
                        settings.stallTimeout().multipliedBy(BODY_STALLS),
                        ending -> bodyEnded.complete(ending == WatchedBody.Ending.COMPLETE)));
        return (declared.isPresent() ? body.via(verifyCrc32c(chunk, declared.get())) : body)
                .map(BufferPool::markLastUse)
                .runWith(node.put(chunk, length), system)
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
    private static Flow<ByteString, ByteString, NotUsed> verifyCrc32c(ChunkId chunk, int declared) {
        return Flow.of(ByteString.class)
                .statefulMap(
                        RunningCrc::new,
                        (crc, bytes) -> {
                            crc.update(bytes);
                            return Pair.create(crc, bytes);
                        },
                        crc -> {
                            requireMatch(chunk, declared, crc.value());
                            return Optional.empty();
                        });
    }

    private static void requireMatch(ChunkId chunk, int declared, int received) {
        if (received != declared) {
            throw new DataNodeException(
                    DataNodeException.Kind.CHECKSUM_MISMATCH,
                    String.format(
                            "Checksum mismatch for chunk %s: declared CRC32C %08x, received %08x",
                            chunk, declared, received));
        }
    }

    private CompletionStage<HttpResponse> read(ChunkId chunk, HttpRequest request) {
        BlockRange range = request.getHeader("Range")
                .map(header -> BlockRange.parse(header.value()))
                .orElse(BlockRange.ALL);
        return node.get(chunk, range.first(), range.count()).thenApply(content -> content(chunk, range, content));
    }

    private HttpResponse content(ChunkId chunk, BlockRange range, CopyContent content) {
        long from = (long) range.first() * BlockCrcs.BLOCK_BYTES;
        if (from >= content.chunkLength()) {
            content.cancel(Materializer.matFromSystem(system));
            throw new NodeRequestException(
                    NodeError.RANGE_NOT_SATISFIABLE,
                    "Offset " + from + " is beyond the end of chunk " + chunk + " (" + content.chunkLength()
                            + " bytes)");
        }
        long to = Math.min(content.chunkLength(), from + (long) range.count() * BlockCrcs.BLOCK_BYTES);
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
                        ContentTypes.APPLICATION_OCTET_STREAM,
                        to - from,
                        cancelIfUnused(content.bytes()).map(BufferPool::markLastUse))));
    }

    /** Cancels the source if it is not run within the stall timeout, which happens when the client disconnects. */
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

    private CompletionStage<HttpResponse> remove(ChunkId chunk, long freedIndex) {
        return node.delete(chunk, freedIndex).thenApply(absent -> {
            if (!absent) {
                throw new NodeRequestException(
                        NodeError.STALE_GENERATION,
                        "Chunk " + chunk + " was not deleted: it was written at or after log index " + freedIndex);
            }
            return HttpResponse.create();
        });
    }

    private CompletionStage<HttpResponse> inventory(NodeTarget target) {
        return node.inventory(target.chunkId("after"), (int) target.number("limit", 1, MAX_INVENTORY))
                .thenApply(ids -> json(NodeWire.inventory(ids)));
    }

    private HttpResponse health(NodeHealth health) {
        return json(NodeWire.health(health))
                .addHeader(RawHeader.create(NodeWire.TOKEN_CLOCK, Long.toString(clock.millis())));
    }

    private static HttpResponse receipt(CopyReceipt receipt) {
        return HttpResponse.create().addHeaders(NodeWire.receipt(receipt));
    }

    private static HttpResponse json(String body) {
        return HttpResponse.create().withEntity(ContentTypes.APPLICATION_JSON, ByteString.fromString(body));
    }
}
