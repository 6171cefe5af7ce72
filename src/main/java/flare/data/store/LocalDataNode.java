package flare.data.store;

import flare.chunk.BlockCrcs;
import flare.data.CopyProvider;
import flare.data.DataNode;
import flare.data.DataNodeException;
import flare.data.DataNodeException.Kind;
import flare.model.ChunkId;
import flare.model.FlareException;
import flare.telemetry.CrashPoint;
import flare.telemetry.SyncTimes;
import flare.util.Futures;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.Done;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.util.ByteString;

/** A data node in this process, backed by a {@link FileChunkStore}. */
public final class LocalDataNode implements DataNode, AutoCloseable {

    private final FileChunkStore store;
    private final Function<PullRequest, CopyProvider> sources;
    private final Materializer materializer;

    /** @param sources returns a client for a node from which {@link #pull} or {@link #reconstruct} fetches a copy */
    public LocalDataNode(FileChunkStore store, Function<PullRequest, CopyProvider> sources, Materializer materializer) {
        this.store = store;
        this.sources = sources;
        this.materializer = materializer;
    }

    /** Returns the store, for operations that only the owning process may perform. */
    public FileChunkStore store() {
        return store;
    }

    @Override
    public UUID uuid() {
        return store.uuid();
    }

    @Override
    public Sink<ByteString, CompletionStage<CopyReceipt>> put(ChunkId chunk, long length) {
        return store.write(chunk, WriteSpec.upload(length));
    }

    @Override
    public CompletionStage<CopyReceipt> put(ChunkId chunk, ByteString whole, Materializer unused) {
        return store.write(chunk, WriteSpec.upload(whole.size()), whole);
    }

    @Override
    public CompletionStage<CopyContent> get(ChunkId chunk, int firstBlock, int blocks) {
        return store.read(chunk, firstBlock, blocks);
    }

    @Override
    public CompletionStage<CopyReceipt> verify(ChunkId chunk) {
        return store.verify(chunk);
    }

    @Override
    public CompletionStage<Boolean> delete(ChunkId chunk, long freedIndex) {
        return store.delete(chunk, freedIndex);
    }

    @Override
    public CompletionStage<CopyReceipt> pull(ChunkId chunk, PullRequest request) {
        WriteSpec write = new WriteSpec(request.length(), OptionalInt.of(request.crc32c()), request.generation());
        return finishFetch(
                fetch(chunk, request, Integer.MAX_VALUE).thenCompose(content -> storePulled(chunk, write, content)));
    }

    @Override
    public CompletionStage<CopyReceipt> reconstruct(ChunkId shard, ReconstructRequest request) {
        WriteSpec write = new WriteSpec(request.length(), OptionalInt.of(request.crc32c()), request.generation());
        List<CompletableFuture<CopyContent>> opening = request.sources().stream()
                .map(source -> Futures.attempt(() -> fetchSource(shard, source, request))
                        .toCompletableFuture())
                .toList();
        return finishFetch(CompletableFuture.allOf(opening.toArray(CompletableFuture[]::new))
                .whenComplete((opened, failure) -> {
                    if (failure != null) {
                        opening.stream()
                                .filter(source -> !source.isCompletedExceptionally())
                                .forEach(source -> source.join().cancel(materializer));
                    }
                })
                .thenCompose(opened -> ShardSum.of(
                                request,
                                opening.stream().map(CompletableFuture::join).toList())
                        .runWith(store.write(shard, write), materializer)));
    }

    private CompletionStage<CopyContent> fetchSource(ChunkId shard, ShardSource source, ReconstructRequest request) {
        ChunkId chunk = new ChunkId(shard.blob(), source.ordinal());
        PullRequest copy =
                new PullRequest(source.uuid(), source.url(), source.length(), source.crc32c(), request.generation());
        return fetch(chunk, copy, BlockCrcs.blocks(Math.min(source.length(), request.length())))
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        FlareException.unwrap(failure) instanceof DataNodeException known
                                        && known.kind() == Kind.REFUSED
                                ? new DataNodeException(
                                        Kind.UNREACHABLE, "Cannot read shard " + chunk + ": " + known.getMessage())
                                : failure));
    }

    /** Opens the first blocks of a copy on another node, provided that its length and checksum are as expected. */
    private CompletionStage<CopyContent> fetch(ChunkId chunk, PullRequest request, int blocks) {
        return sources.apply(request).get(chunk, 0, blocks).thenApply(content -> {
            Optional<String> difference = difference(request, content);
            if (difference.isPresent()) {
                content.cancel(materializer);
                throw new DataNodeException(
                        Kind.CHECKSUM_MISMATCH, chunk + " on node " + request.sourceUuid() + ": " + difference.get());
            }
            return content;
        });
    }

    private static CompletionStage<CopyReceipt> finishFetch(CompletionStage<CopyReceipt> stored) {
        return stored.whenComplete((receipt, failure) -> {
                    if (failure == null) {
                        CrashPoint.COPY_PULLED.reached();
                    }
                })
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(withoutCause(failure)));
    }

    /**
     * Removes the cause from the exception, as a call over HTTP would. Otherwise, if fetching a copy from another node
     * timed out, the caller would conclude that this node had timed out.
     */
    private static Throwable withoutCause(Throwable failure) {
        Throwable bare = FlareException.unwrap(failure);
        return bare instanceof DataNodeException known
                ? new DataNodeException(known.kind(), String.valueOf(known.getMessage()))
                : bare;
    }

    /** Stores a copy fetched from another node. The store verifies its length and checksum before installing it. */
    private CompletionStage<CopyReceipt> storePulled(ChunkId chunk, WriteSpec write, CopyContent content) {
        return content.buffered()
                .map(whole -> store.write(chunk, write, whole))
                .orElseGet(() -> content.bytes().runWith(store.write(chunk, write), materializer));
    }

    private static Optional<String> difference(PullRequest request, CopyContent content) {
        if (content.chunkLength() != request.length()) {
            return Optional.of("expected " + request.length() + " bytes, found " + content.chunkLength());
        }
        try {
            int folded = content.crcs().fold(request.length());
            return folded == request.crc32c()
                    ? Optional.empty()
                    : Optional.of(String.format("expected CRC32C %08x, found %08x", request.crc32c(), folded));
        } catch (IllegalArgumentException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    @Override
    public CompletionStage<CopyReceipt> restore(ChunkId chunk, CopyReceipt expected) {
        return store.restore(chunk, expected);
    }

    @Override
    public CompletionStage<List<ChunkId>> inventory(Optional<ChunkId> after, int limit) {
        return store.inventory(after, limit);
    }

    @Override
    public CompletionStage<Done> releaseTrash() {
        store.releaseTrash();
        return CompletableFuture.completedStage(Done.getInstance());
    }

    @Override
    public CompletionStage<Done> emptyTrash() {
        // Ignore any files that remain in the trash, because they were added after this request.
        return store.emptyTrash().thenApply(left -> Done.getInstance());
    }

    @Override
    public CompletionStage<SyncTimes> measureSyncs() {
        return store.measureSyncs();
    }

    @Override
    public CompletionStage<NodeHealth> health() {
        return store.health();
    }

    @Override
    public void close() {
        store.close();
    }
}
