package flare.object.write;

import flare.chunk.CrcCombiner;
import flare.chunk.Parity;
import flare.chunk.RunningCrc;
import flare.chunk.ShardBuffer;
import flare.model.ChunkId;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.NodeId;
import flare.model.layout.ChunkRecord;
import flare.model.layout.Shard;
import flare.model.layout.Stripe;
import flare.object.write.ShardPlacement.StripeNodes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.javadsl.Broadcast;
import org.apache.pekko.stream.javadsl.Keep;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * Writes one stripe. The data shards stream to their nodes one after another, and then all parity shards at once.
 * The shards of a short body are passed to their nodes whole instead ({@link BufferedFanOut}).
 *
 * <pre>
 *  data shard ─► CRC32C, Parity ─► ChunkFanOut ─► node ─► receipt ─► StripeQuorum ─► Stripe
 *                          └─► parity shards, each written like a data shard
 * </pre>
 *
 * <p>The stream continues if the node fails, so the parity also covers a shard that is missing. The write succeeds
 * when every shard is durable or missing, and fails as soon as too many are missing (invariant E2 in invariants.md).
 *
 * <p>{@link #writeData} and {@link #endData} must be called one at a time. The other methods are thread-safe.
 */
final class StripeWrite {

    private final UploadContext upload;
    private final StripeLayout layout;
    private final StripeNodes nodes;
    private final StripeQuorum quorum;
    private final boolean buffered;
    private final CompletableFuture<Stripe> result = new CompletableFuture<>();
    private final Map<Integer, ChunkRecord> finished = new TreeMap<>();
    private final List<CompletableFuture<?>> transfers = new ArrayList<>();
    private final List<RunningCrc> dataCrcs = new ArrayList<>();
    /** Null before the first data shard and after the last. */
    private @Nullable Parity parity;

    /** @param buffered true if the shards are short enough to be sent without streams */
    StripeWrite(UploadContext upload, StripeLayout layout, StripeNodes nodes, StripeQuorum quorum, boolean buffered) {
        this.buffered = buffered;
        this.upload = upload;
        this.layout = layout;
        this.nodes = nodes;
        this.quorum = quorum;
    }

    /**
     * Starts the next data shard, and completes when its bytes have been read. The last data shard that the scheme
     * allows also starts the parity.
     *
     * @param length the shard's length in bytes, or -1 if it is unknown
     */
    CompletionStage<Void> writeData(Source<ByteString, NotUsed> bytes, long length) {
        ShardContent shard = beginShard(length);
        return send(shard, bytes, length, piece -> add(shard, piece)).thenRun(this::endShard);
    }

    /** Starts the next data shard, which is completely in memory. */
    void writeData(ByteString bytes) {
        ShardContent shard = beginShard(bytes.size());
        add(shard, bytes);
        sendBuffered(shard, bytes);
        endShard();
    }

    private ShardContent beginShard(long length) {
        if (dataCrcs.isEmpty()) {
            parity = new Parity(layout.coding().parity(), length < 0 ? layout.shardBytes() : (int) length);
        }
        RunningCrc crc = new RunningCrc();
        dataCrcs.add(crc);
        return new ShardContent(dataCrcs.size() - 1, 0, crc);
    }

    private void add(ShardContent shard, ByteString bytes) {
        shard.crc().update(bytes);
        Objects.requireNonNull(parity).update(bytes);
    }

    private void endShard() {
        Objects.requireNonNull(parity).endShard();
        if (dataCrcs.size() == layout.coding().data()) {
            endData();
        }
    }

    /** Starts the parity shards, unless they have already been started. */
    void endData() {
        if (parity == null) {
            return;
        }
        List<ByteString> sums = parity.finish();
        parity = null;
        synchronized (this) {
            quorum.shorten(dataCrcs.size() + sums.size());
        }
        for (int index = 0; index < sums.size(); index++) {
            ByteString sum = sums.get(index);
            RunningCrc crc = new RunningCrc();
            crc.update(sum);
            if (index == 0) {
                verifyFirstParity(crc);
            }
            ShardContent shard = new ShardContent(dataCrcs.size() + index, index + 1, crc);
            if (shard.position() >= nodes.size()) {
                onMissing(shard, new FlareException(Fault.UNAVAILABLE, "No node is available for shard " + id(shard)));
            } else if (buffered) {
                sendBuffered(shard, sum);
            } else {
                send(shard, inPieces(sum), sum.size(), piece -> {});
            }
        }
    }

    /**
     * Detects a fault in the encoder or in memory. The first parity shard is the XOR of the data shards, and CRC32C is
     * linear once the checksum of as many zeros is subtracted, so the checksums of the data determine that of the parity.
     */
    private void verifyFirstParity(RunningCrc actual) {
        int expected = crcOfZeros(actual.length());
        for (RunningCrc data : dataCrcs) {
            expected ^= CrcCombiner.combineCrc32c(
                    data.value() ^ crcOfZeros(data.length()), 0, actual.length() - data.length());
        }
        if (actual.value() != expected) {
            throw new IllegalStateException(String.format(
                    "The parity of stripe %s has the CRC32C %08x, but its data requires %08x",
                    nodes.first(), actual.value(), expected));
        }
    }

    private static int crcOfZeros(long length) {
        return CrcCombiner.combineCrc32c(-1, -1, length);
    }

    private static Source<ByteString, NotUsed> inPieces(ByteString bytes) {
        return Source.range(0, bytes.size() - 1, ShardBuffer.SEGMENT_BYTES)
                .map(from -> bytes.slice(from, Math.min(bytes.size(), from + ShardBuffer.SEGMENT_BYTES)));
    }

    /**
     * A shard that is being written.
     *
     * @param parity 0 for a data shard, or the one-based number of a parity shard
     * @param crc the checksum and length, which are final once the shard's bytes have been read
     */
    private record ShardContent(int position, int parity, RunningCrc crc) {}

    /** Streams a shard to its node and to the observer. Completes when the observer has seen every byte. */
    private CompletionStage<Long> send(
            ShardContent shard, Source<ByteString, NotUsed> bytes, long length, Consumer<ByteString> observer) {
        long startNanos = upload.nanos();
        // The observer runs first, because a buffer may be reused as soon as the node has read it.
        Source<ByteString, NotUsed> observed = bytes.map(piece -> {
            observer.accept(piece);
            return piece;
        });
        Pair<CompletionStage<Done>, CompletionStage<StoredCopies>> running = observed.runWith(
                Sink.combineMat(
                        Sink.<ByteString>ignore(),
                        Sink.fromGraph(upload.fanOut(plan(shard, length))),
                        outputs -> Broadcast.<ByteString>create(outputs, false),
                        Keep.both()),
                upload.environment().materializer());
        CompletionStage<Long> lastByteNanos = running.first().thenApply(read -> upload.nanos());
        awaitReceipt(shard, startNanos, lastByteNanos, running.second());
        return lastByteNanos;
    }

    private void sendBuffered(ShardContent shard, ByteString bytes) {
        long startNanos = upload.nanos();
        awaitReceipt(
                shard,
                startNanos,
                CompletableFuture.completedFuture(startNanos),
                upload.storeBuffered(plan(shard, bytes.size()), bytes));
    }

    private ChunkWritePlan plan(ShardContent shard, long length) {
        return new ChunkWritePlan(
                id(shard),
                upload.cluster().diskClass(),
                List.of(nodes.get(shard.position())),
                Set.of(),
                1,
                length,
                shard.crc(),
                Optional.of(this));
    }

    private void awaitReceipt(
            ShardContent shard,
            long startNanos,
            CompletionStage<Long> lastByteNanos,
            CompletionStage<StoredCopies> stored) {
        // If the body fails, the shard is neither durable nor missing, so that the client gets the body's error.
        CompletionStage<Void> transfer = lastByteNanos.thenCompose(readNanos -> stored.handle((copy, failure) -> {
            if (failure == null) {
                upload.metrics().chunkWritten(upload.nanos() - startNanos);
                onDurable(shard, copy, readNanos);
            } else if (FlareException.unwrap(failure) instanceof FlareException nodeFailure) {
                nodes.markFailed(List.of(nodes.get(shard.position())));
                onMissing(shard, nodeFailure);
            } else {
                result.completeExceptionally(failure);
            }
            return null;
        }));
        transfers.add(transfer.whenComplete((done, failure) -> {
                    if (failure != null) {
                        result.completeExceptionally(failure);
                    }
                })
                .toCompletableFuture());
        upload.attempts().addChunk(stored);
    }

    private void onDurable(ShardContent shard, StoredCopies copy, long lastByteNanos) {
        Runnable outcome;
        synchronized (this) {
            quorum.markDurable(shard.position(), lastByteNanos, upload.nanos());
            outcome = decide(shard, copy.nodes());
        }
        outcome.run();
    }

    private void onMissing(ShardContent shard, FlareException cause) {
        Runnable outcome;
        synchronized (this) {
            quorum.markMissing(shard.position(), cause);
            outcome = decide(shard, List.of());
        }
        outcome.run();
    }

    /** Records a finished shard. The caller runs the returned action without the lock, because it resumes the upload. */
    private Runnable decide(ShardContent shard, List<NodeId> holders) {
        Optional<Shard> role = Optional.of(new Shard(layout.coding(), shard.parity()));
        finished.put(
                shard.position(),
                new ChunkRecord(id(shard), shard.crc().length(), shard.crc().value(), holders, role));
        if (quorum.isUnreachable()) {
            FlareException failure = quorum.failure(nodes.first());
            return () -> result.completeExceptionally(failure);
        }
        if (!quorum.isComplete()) {
            return () -> {};
        }
        Stripe stripe = new Stripe(List.copyOf(finished.values()));
        Map<Integer, Boolean> slowShards = quorum.slowShards();
        return () -> {
            slowShards.forEach((position, slow) ->
                    upload.environment().slowWriteNodes().recordTransfer(nodes.get(position), slow));
            result.complete(stripe);
        };
    }

    /** Chooses a node outside the stripe on which a failed shard can restart. */
    CompletionStage<Optional<NodeId>> replace(ChunkId shard) {
        return nodes.replace(positionOf(shard));
    }

    /** Returns true if the stripe continues without a shard that has made no progress for {@code copy-lag-time}. */
    boolean tryGiveUp(ChunkId shard, boolean stoppedReading) {
        long lagNanos = upload.environment().settings().copyLagTime().toNanos();
        synchronized (this) {
            if (!result.isDone() && !quorum.tryGiveUp(positionOf(shard), stoppedReading, upload.nanos(), lagNanos)) {
                return false;
            }
        }
        nodes.markStalled(positionOf(shard));
        return true;
    }

    CompletionStage<Stripe> result() {
        return result;
    }

    void throwIfFailed() {
        if (result.isCompletedExceptionally()) {
            result.join();
        }
    }

    /** Completes when all shards that have been started have ended. */
    CompletableFuture<Void> idle() {
        return CompletableFuture.allOf(transfers.toArray(CompletableFuture<?>[]::new));
    }

    private ChunkId id(ShardContent shard) {
        return new ChunkId(nodes.first().blob(), nodes.first().ordinal() + shard.position());
    }

    private int positionOf(ChunkId shard) {
        return shard.ordinal() - nodes.first().ordinal();
    }
}
