package flare.object.write;

import flare.chunk.Chunk;
import flare.metadata.ClusterSettings;
import flare.model.BlobId;
import flare.object.common.ObjectEnvironment;
import flare.object.common.ObjectMetrics;
import flare.placement.Placement;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.util.ByteString;

/**
 * The state of one {@link Upload} that its writers share.
 *
 * @param cluster the cluster settings of the upload's disk class at its start
 * @param writeQuorum the minimum number of durable copies, or 0 for a majority
 * @param length the declared length of the plaintext, or empty if it is unknown
 * @param blob returns the upload's blob id, and leases it on first use
 */
record UploadContext(
        ObjectEnvironment environment,
        ObjectMetrics metrics,
        ClusterSettings cluster,
        int writeQuorum,
        Optional<Long> length,
        UploadEncryption encryption,
        AttemptedCopies attempts,
        OutstandingBytes outstanding,
        Supplier<BlobId> blob) {

    /** Returns the stored length of a chunk of the body, or -1 if it is not known before the chunk ends. */
    long storedLength(Chunk chunk, int chunkBytes) {
        if (chunk.whole().isPresent()) {
            return encryption.storedLength(chunk.whole().get().size());
        }
        int plainBytes = encryption.plainChunkBytes(chunkBytes);
        long before = (long) chunk.ordinal() * plainBytes;
        return length.map(total -> encryption.storedLength(Math.min(plainBytes, total - before)))
                .orElse(-1L);
    }

    Placement placement() {
        return environment.placement().in(cluster.diskClass());
    }

    ChunkFanOut fanOut(ChunkWritePlan plan) {
        return new ChunkFanOut(environment, metrics, plan, attempts, outstanding);
    }

    CompletionStage<StoredCopies> storeBuffered(ChunkWritePlan plan, ByteString bytes) {
        return BufferedFanOut.store(environment, metrics, plan, attempts, outstanding, bytes);
    }

    long nanos() {
        return environment.nanos().getAsLong();
    }

    AvoidedNodes newAvoidedNodes() {
        return new AvoidedNodes(environment.settings().copyLagTime(), environment.nanos());
    }
}
