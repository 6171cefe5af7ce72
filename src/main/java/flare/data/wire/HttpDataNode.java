package flare.data.wire;

import flare.chunk.BlockCrcs;
import flare.config.DataSettings;
import flare.data.DataNode;
import flare.data.DataNodeException;
import flare.model.ByteRange;
import flare.model.ChunkId;
import flare.model.FlareException;
import flare.telemetry.SyncTimes;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.RequestEntity;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.stream.ActorAttributes;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.StreamSubscriptionTimeoutTerminationMode;
import org.apache.pekko.stream.UniqueKillSwitch;
import org.apache.pekko.stream.javadsl.AsPublisher;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Keep;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.reactivestreams.Publisher;

/**
 * The HTTP client for a remote data node. All failures are {@link DataNodeException}s, of kind UNREACHABLE if the
 * outcome is unknown. PUTs, pulls and reconstructions are never retried. Other calls are retried if the connection
 * was stale or the token was rejected, because both happen after the node restarts.
 */
final class HttpDataNode implements DataNode {

    /**
     * The timeout of a pull or reconstruction, as a multiple of the stall timeout. It is longer because the node must fetch the
     * chunk from another node and sync it to disk before it responds.
     */
    private static final int PULL_STALLS = 4;
    /** The maximum size of an HTTP chunk. Flare 0.1 nodes buffer whole HTTP chunks and reject any above 1 MiB. */
    private static final int MAX_PIECE_BYTES = 512 * 1024;

    private static final Attributes PIECES_AHEAD = Attributes.inputBuffer(2, 4);

    /**
     * Disables Pekko's subscription timeout, which can expire while a busy process is still connecting. The call's own
     * timeouts apply instead.
     */
    private static final Attributes NO_SUBSCRIPTION_TIMEOUT =
            ActorAttributes.streamSubscriptionTimeout(Duration.ZERO, StreamSubscriptionTimeoutTerminationMode.noop());

    private final ActorSystem system;
    private final UUID uuid;
    private final NodeCaller caller;
    private final Duration stallTimeout;

    HttpDataNode(
            ActorSystem system,
            UUID uuid,
            URI url,
            NodeCredentials credentials,
            NodeConnections connections,
            DataSettings settings) {
        this.system = system;
        this.uuid = uuid;
        this.caller = new NodeCaller(system, uuid, url, credentials, connections, settings);
        this.stallTimeout = settings.stallTimeout();
    }

    @Override
    public UUID uuid() {
        return uuid;
    }

    @Override
    public Sink<ByteString, CompletionStage<CopyReceipt>> put(ChunkId chunk, long length) {
        return Flow.of(ByteString.class)
                .backpressureTimeout(stallTimeout)
                .viaMat(KillSwitches.single(), Keep.right())
                .toMat(
                        Sink.<ByteString>asPublisher(AsPublisher.WITHOUT_FANOUT).addAttributes(NO_SUBSCRIPTION_TIMEOUT),
                        Keep.both())
                .mapMaterializedValue(running -> send(NodeCall.put(chunk), length, running.second(), running.first()));
    }

    @Override
    public CompletionStage<CopyReceipt> put(ChunkId chunk, ByteString whole, Materializer unused) {
        NodeCall call = NodeCall.put(chunk);
        HttpRequest request =
                NodeCaller.request(call).withEntity(HttpEntities.create(ContentTypes.APPLICATION_OCTET_STREAM, whole));
        return caller.translateErrors(
                call, caller.sendOnce(call, request, stallTimeout).thenApply(this::receipt));
    }

    /** Sends a PUT. An error response stops the upload immediately and cancels the sink's upstream. */
    private CompletionStage<CopyReceipt> send(
            NodeCall call, long length, Publisher<ByteString> bytes, UniqueKillSwitch stop) {
        // A second timeout is needed, because the timeout in put() no longer applies once all data is buffered.
        Source<ByteString, NotUsed> source =
                Source.fromPublisher(bytes).backpressureTimeout(stallTimeout).withAttributes(PIECES_AHEAD);
        RequestEntity entity = length >= 0
                ? HttpEntities.create(ContentTypes.APPLICATION_OCTET_STREAM, length, source)
                : HttpEntities.createChunked(
                        ContentTypes.APPLICATION_OCTET_STREAM, source.mapConcat(HttpDataNode::pieces));
        return caller.translateErrors(
                call,
                caller.sendOnce(call, NodeCaller.request(call).withEntity(entity), stallTimeout)
                        .thenApply(this::receipt)
                        .whenComplete((receipt, failure) -> {
                            if (failure != null) {
                                stop.abort(failure);
                            }
                        }));
    }

    private static Iterable<ByteString> pieces(ByteString bytes) {
        if (bytes.size() <= MAX_PIECE_BYTES) {
            return List.of(bytes);
        }
        List<ByteString> pieces = new ArrayList<>();
        for (int from = 0; from < bytes.size(); from += MAX_PIECE_BYTES) {
            pieces.add(bytes.slice(from, Math.min(bytes.size(), from + MAX_PIECE_BYTES)));
        }
        return pieces;
    }

    @Override
    public CompletionStage<CopyContent> get(ChunkId chunk, int firstBlock, int blocks) {
        NodeCall call = NodeCall.get(chunk);
        long from = (long) firstBlock * BlockCrcs.BLOCK_BYTES;
        long to = from + (long) blocks * BlockCrcs.BLOCK_BYTES;
        HttpRequest request =
                NodeCaller.request(call).addHeader(RawHeader.create("Range", "bytes=" + from + "-" + (to - 1)));
        return caller.translateErrors(
                call,
                caller.sendWithRetry(call, request, stallTimeout).thenApply(response -> content(response, from, to)));
    }

    private CopyContent content(HttpResponse response, long from, long to) {
        try {
            long chunkLength = Long.parseLong(NodeWire.header(response, NodeWire.CHUNK_LENGTH));
            BlockCrcs crcs = BlockCrcs.fromBase64(NodeWire.header(response, NodeWire.BLOCK_CRCS));
            ByteRange requested = new ByteRange(from, Math.min(chunkLength, to) - from);
            String range = "bytes " + from + "-" + (requested.end() - 1) + "/" + chunkLength;
            if (crcs.size() != BlockCrcs.blocks(chunkLength)
                    || !NodeWire.header(response, "Content-Range").equals(range)
                    || response.entity().getContentLengthOption().orElse(-1) != requested.length()) {
                throw new IllegalArgumentException(
                        "Requested " + range + ", but received " + NodeWire.header(response, "Content-Range") + " with "
                                + response.entity().getContentLengthOption().orElse(-1) + " bytes and " + crcs.size()
                                + " checksums");
            }
            if (response.entity() instanceof HttpEntity.Strict strict) {
                return CopyContent.buffered(chunkLength, crcs, strict.getData());
            }
            Source<ByteString, NotUsed> bytes = response.entity()
                    .getDataBytes()
                    .mapMaterializedValue(ignored -> NotUsed.getInstance())
                    .mapError(Throwable.class, caller::unreachable);
            return new CopyContent(chunkLength, crcs, bytes);
        } catch (IllegalArgumentException e) {
            response.entity().getDataBytes().runWith(Sink.cancelled(), system);
            throw e;
        }
    }

    @Override
    public CompletionStage<CopyReceipt> verify(ChunkId chunk) {
        return sendWithRetry(NodeCall.verify(chunk), sent -> sent.thenApply(this::receipt));
    }

    @Override
    public CompletionStage<Boolean> delete(ChunkId chunk, long freedIndex) {
        return sendWithRetry(
                NodeCall.delete(chunk, freedIndex),
                sent -> sent.handle((response, failure) -> {
                    if (failure != null) {
                        if (FlareException.unwrap(failure) instanceof NodeCaller.ErrorResponseException rejected
                                && rejected.error == NodeError.STALE_GENERATION) {
                            return false;
                        }
                        throw new CompletionException(FlareException.unwrap(failure));
                    }
                    response.discardEntityBytes(system);
                    return true;
                }));
    }

    @Override
    public CompletionStage<CopyReceipt> pull(ChunkId chunk, PullRequest pull) {
        return fetch(NodeCall.pull(chunk, pull));
    }

    @Override
    public CompletionStage<CopyReceipt> reconstruct(ChunkId shard, ReconstructRequest request) {
        return fetch(NodeCall.reconstruct(shard, request));
    }

    private CompletionStage<CopyReceipt> fetch(NodeCall call) {
        return caller.translateErrors(
                call,
                caller.sendOnce(call, NodeCaller.request(call), stallTimeout.multipliedBy(PULL_STALLS))
                        .thenApply(this::receipt));
    }

    @Override
    public CompletionStage<CopyReceipt> restore(ChunkId chunk, CopyReceipt expected) {
        return fetch(NodeCall.restore(chunk, expected));
    }

    @Override
    public CompletionStage<List<ChunkId>> inventory(Optional<ChunkId> after, int limit) {
        return readText(NodeCall.inventory(after, limit), NodeWire::inventory);
    }

    @Override
    public CompletionStage<Done> emptyTrash() {
        return sendCommand(NodeCall.EMPTY_TRASH);
    }

    @Override
    public CompletionStage<Done> releaseTrash() {
        return sendCommand(NodeCall.RELEASE_TRASH);
    }

    private CompletionStage<Done> sendCommand(NodeCall call) {
        return sendWithRetry(
                call,
                sent -> sent.thenApply(response -> {
                    response.discardEntityBytes(system);
                    return Done.getInstance();
                }));
    }

    private <T> CompletionStage<T> readText(NodeCall call, Function<String, T> parse) {
        return sendWithRetry(call, sent -> sent.thenCompose(caller::text).thenApply(parse));
    }

    /** Sends a call that has no body. Failures of {@code read} are translated like those of the call. */
    private <T> CompletionStage<T> sendWithRetry(
            NodeCall call, Function<CompletionStage<HttpResponse>, CompletionStage<T>> read) {
        return caller.translateErrors(
                call, read.apply(caller.sendWithRetry(call, NodeCaller.request(call), stallTimeout)));
    }

    @Override
    public CompletionStage<SyncTimes> measureSyncs() {
        return readText(NodeCall.MEASURE_SYNCS, NodeWire::syncs);
    }

    @Override
    public CompletionStage<NodeHealth> health() {
        return caller.health();
    }

    /** Returns the health of whichever node responds at the URL, without checking its identity. */
    CompletionStage<NodeHealth> observedHealth() {
        return caller.observedHealth();
    }

    private CopyReceipt receipt(HttpResponse response) {
        response.discardEntityBytes(system);
        return NodeWire.receipt(response);
    }

    @Override
    public String toString() {
        return caller.toString();
    }
}
