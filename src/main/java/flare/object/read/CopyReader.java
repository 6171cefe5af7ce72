package flare.object.read;

import flare.chunk.BlockVerifier;
import flare.chunk.CorruptBlockException;
import flare.data.DataNode;
import flare.data.DataNode.CopyContent;
import flare.data.DataNodeException;
import flare.data.DataNodeException.Kind;
import flare.model.ByteRange;
import flare.model.ChunkId;
import flare.model.FlareException;
import flare.model.NodeId;
import flare.model.layout.ChunkRecord;
import flare.model.text.Durations;
import flare.object.common.ObjectEnvironment;
import flare.util.Futures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/** Opens individual copies and verifies them against the chunk's record before any byte is used (I9). */
final class CopyReader {

    private static final int GOLDEN_RATIO = 0x9E3779B9;

    private final ObjectEnvironment environment;
    private final Hedging hedging;
    private final AtomicInteger rotation = new AtomicInteger();

    CopyReader(ObjectEnvironment environment, Hedging hedging) {
        this.environment = environment;
        this.hedging = hedging;
    }

    Hedging hedging() {
        return hedging;
    }

    /**
     * An open copy whose block checksums match the chunk's record.
     *
     * @param bytes the requested range; each block is verified before it is emitted
     * @param content the node's response, which must be canceled if {@code bytes} is not run
     * @param buffered the same bytes, already verified, if they are in memory
     */
    record OpenCopy(Source<ByteString, NotUsed> bytes, CopyContent content, Optional<ByteString> buffered) {

        void discard(Materializer materializer) {
            content.cancel(materializer);
        }
    }

    /** Orders the copies for reading: local ones first, then remote ones in rotation, and slow nodes last. */
    List<NodeId> order(ChunkRecord chunk) {
        if (chunk.nodes().size() < 2) {
            return chunk.nodes();
        }
        List<NodeId> order = new ArrayList<>(chunk.nodes());
        Collections.rotate(order, nextRotation(order.size()));
        return hedging.order(order);
    }

    /**
     * Returns a pseudo-random, evenly distributed distance by which to rotate the list of copies. A simple counter
     * could stay in step with round-robin placement, and all chunks of an object would then be read from the same node.
     */
    private int nextRotation(int copies) {
        return ((rotation.getAndAdd(GOLDEN_RATIO) >>> Short.SIZE) * copies) >>> Short.SIZE;
    }

    /** Looks up the chunk's current locations, because those that a long-running read has loaded may be hours old. */
    CompletionStage<List<NodeId>> locate(ChunkId chunk) {
        return environment
                .metadata()
                .findChunk(chunk)
                .thenApply(found -> found.map(ChunkRecord::nodes).orElse(List.of()));
    }

    /** Opens a copy. Fails with the node's {@link DataNodeException}, or CORRUPT if it does not match the record. */
    CompletionStage<OpenCopy> open(ChunkRecord chunk, NodeId id, ByteRange wanted) {
        DataNode node = environment.dataNodes().find(id).orElse(null);
        if (node == null) {
            return CompletableFuture.failedFuture(
                    new DataNodeException(Kind.UNREACHABLE, "node " + id + " is unknown"));
        }
        CompletableFuture<CopyContent> opening = node.get(
                        chunk.id(), BlockVerifier.firstBlock(wanted), BlockVerifier.blockCount(wanted))
                .toCompletableFuture();
        return (opening.isDone() ? opening : withTimeout(opening, chunk, id))
                .thenApply(content -> verify(chunk, id, wanted, content));
    }

    private CompletableFuture<CopyContent> withTimeout(
            CompletableFuture<CopyContent> opening, ChunkRecord chunk, NodeId id) {
        Duration limit = environment.settings().readStallTimeout();
        return Futures.withTimeout(opening, limit).exceptionally(failure -> {
            if (!(FlareException.unwrap(failure) instanceof TimeoutException)) {
                throw failure instanceof RuntimeException known ? known : new IllegalStateException(failure);
            }
            CompletionStage<CopyContent> late = opening;
            late.thenAccept(content -> content.cancel(environment.materializer()));
            throw new DataNodeException(
                    Kind.UNREACHABLE,
                    "chunk " + chunk.id() + " on node " + id + ": no response within " + Durations.format(limit));
        });
    }

    private OpenCopy verify(ChunkRecord chunk, NodeId id, ByteRange wanted, CopyContent content) {
        hedging.recordResponse(id);
        try {
            if (content.chunkLength() != chunk.length()) {
                throw new CorruptBlockException(
                        "expected " + chunk.length() + " bytes, found " + content.chunkLength());
            }
            BlockVerifier complete = BlockVerifier.of(content.crcs(), chunk.length(), chunk.crc32c(), wanted);
            BlockVerifier verifier = content.isVerified() ? complete.forVerifiedBlocks() : complete;
            Optional<ByteString> checked = content.buffered().map(verifier::verify);
            return new OpenCopy(
                    checked.map(Source::single).orElseGet(() -> content.bytes().via(verifier)), content, checked);
        } catch (CorruptBlockException e) {
            content.cancel(environment.materializer());
            throw new DataNodeException(
                    Kind.CORRUPT, "chunk " + chunk.id() + " on node " + id + ": " + e.getMessage(), e);
        }
    }

    /** Classifies the unwrapped failure of a read. */
    static Kind kindOf(Throwable failure) {
        if (failure instanceof DataNodeException nodeFailure) {
            return nodeFailure.kind();
        }
        return failure instanceof CorruptBlockException ? Kind.CORRUPT : Kind.UNREACHABLE;
    }

    Materializer materializer() {
        return environment.materializer();
    }
}
