package flare.object.write;

import flare.chunk.Chunk;
import flare.chunk.RunningCrc;
import flare.data.DataNodes;
import flare.model.ChunkId;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.NodeId;
import flare.model.layout.ChunkRecord;
import flare.object.Quorum;
import flare.object.common.ObjectEnvironment;
import flare.placement.ExcludedNodes;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.util.ByteString;

/**
 * Stores the chunks of one upload as copies. For each chunk, placement chooses the nodes, and {@link ChunkFanOut} or
 * {@link BufferedFanOut} sends a copy to each of them. A chunk is stored once a quorum of its copies is durable.
 */
final class ReplicaWriter {

    private final UploadContext upload;
    private final ObjectEnvironment environment;
    private final int copies;
    private final int quorum;
    private final AvoidedNodes avoided;

    ReplicaWriter(UploadContext upload) {
        this.upload = upload;
        this.environment = upload.environment();
        this.copies = upload.cluster().wantedCopies();
        this.quorum = Quorum.of(copies, upload.writeQuorum());
        this.avoided = upload.newAvoidedNodes();
    }

    /** Encrypts one chunk of the body if required, and makes it durable. */
    CompletionStage<ChunkRecord> write(Chunk chunk) {
        int chunkBytes = upload.cluster().chunkBytes();
        return store(
                chunk.ordinal(),
                upload.storedLength(chunk, chunkBytes),
                plan -> upload.encryption()
                        .apply(chunk, chunkBytes)
                        .map(piece -> checksummed(plan, piece))
                        .runWith(upload.fanOut(plan), environment.materializer()));
    }

    /** Makes the stored bytes of a small body durable as the blob's only chunk. */
    CompletionStage<ChunkRecord> writeWhole(ByteString bytes) {
        return store(0, bytes.size(), plan -> upload.storeBuffered(plan, checksummed(plan, bytes)));
    }

    private static ByteString checksummed(ChunkWritePlan plan, ByteString piece) {
        plan.crc().update(piece);
        return piece;
    }

    private CompletionStage<ChunkRecord> store(
            int ordinal, long length, Function<ChunkWritePlan, CompletionStage<StoredCopies>> send) {
        ChunkId id = new ChunkId(upload.blob().get(), ordinal);
        long startNanos = upload.nanos();
        RunningCrc crc = new RunningCrc();
        CompletionStage<StoredCopies> stored = place(id)
                .thenCompose(nodes -> send.apply(new ChunkWritePlan(
                        id,
                        upload.cluster().diskClass(),
                        nodes,
                        avoided.current(),
                        quorum,
                        length,
                        crc,
                        Optional.empty())));
        upload.attempts().addChunk(stored);
        return stored.thenApply(written -> {
            avoided.add(written.failed());
            upload.metrics().chunkWritten(upload.nanos() - startNanos);
            return new ChunkRecord(id, crc.length(), crc.value(), written.nodes());
        });
    }

    private CompletionStage<List<NodeId>> place(ChunkId id) {
        ExcludedNodes failed = new ExcludedNodes(Set.of(), avoided.current());
        return upload.placement().place(id, copies, failed).thenCompose(nodes -> {
            if (nodes.size() >= quorum) {
                return CompletableFuture.completedFuture(nodes);
            }
            // Too few nodes remain, so also consider those that failed earlier in this upload.
            CompletionStage<List<NodeId>> any = failed.isEmpty()
                    ? CompletableFuture.completedFuture(nodes)
                    : upload.placement().place(id, copies, ExcludedNodes.NONE);
            return any.thenCompose(found -> found.size() >= quorum
                    ? CompletableFuture.completedFuture(found)
                    : CompletableFuture.failedFuture(PlacementFailure.explain(upload, quorum, found.size())));
        });
    }

    /** Throws UNAVAILABLE if the chunk has fewer copies than the quorum on nodes that are neither LOST nor removed. */
    void requireQuorum(ChunkRecord chunk) {
        DataNodes nodes = environment.dataNodes();
        long left = chunk.nodes().stream()
                .filter(node -> nodes.find(node).isPresent())
                .count();
        if (left < quorum) {
            throw new FlareException(
                    Fault.UNAVAILABLE,
                    "Data nodes were lost during the upload: chunk " + chunk.id() + " has only " + left + " of the "
                            + quorum + " required copies. Upload the object again.");
        }
    }
}
