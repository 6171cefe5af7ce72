package flare.data.store;

import flare.data.DataNode.CopyContent;
import flare.data.DataNode.CopyReceipt;
import flare.data.DataNode.NodeHealth;
import flare.data.DataNodeException;
import flare.model.ChunkId;
import flare.telemetry.SyncTimes;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.util.ByteString;

/**
 * The chunks on one data node's disk. Writes are acknowledged only when durable, and data is returned only after its
 * checksum is verified. Chunk files are immutable: they appear atomically, and later move to the trash or to
 * quarantine.
 *
 * <p>Operations fail with {@link DataNodeException}. An upstream failure of a sink is passed on unchanged.
 */
public interface ChunkStore extends AutoCloseable {

    UUID uuid();

    /** Returns the store's cluster, or empty if it has not joined one yet. */
    Optional<UUID> cluster();

    /**
     * Durably records that the store belongs to the given cluster. Does nothing if that is already recorded, and fails
     * with REFUSED if the store belongs to a different cluster.
     */
    void adoptCluster(UUID cluster);

    /**
     * Permanently enables packs for new small chunks, in the background. Existing files are not converted. Versions of
     * Flare without pack support can no longer open the directory afterwards. Repeated calls are cheap.
     */
    void packSmallChunks();

    /** Writes one copy. A failed or canceled stream leaves nothing behind. */
    Sink<ByteString, CompletionStage<CopyReceipt>> write(ChunkId chunk, WriteSpec spec);

    CompletionStage<CopyReceipt> write(ChunkId chunk, WriteSpec spec, ByteString whole);

    CompletionStage<CopyContent> read(ChunkId chunk, int firstBlock, int blocks);

    CompletionStage<CopyReceipt> verify(ChunkId chunk);

    CompletionStage<Boolean> delete(ChunkId chunk, long freedIndex);

    /** See {@link flare.data.DataNode#restore}. */
    CompletionStage<CopyReceipt> restore(ChunkId chunk, CopyReceipt expected);

    CompletionStage<List<ChunkId>> inventory(Optional<ChunkId> after, int limit);

    /** Counts the chunks by listing all directories. */
    CompletionStage<Long> count();

    CompletionStage<NodeHealth> health();

    /** Returns the estimated number of free inodes, or -1 if it is unlimited or unknown. Does not block. */
    long freeInodes();

    /** Returns true while the pack index is being rebuilt or cannot be opened. Returns false if the disk has failed. */
    boolean isWaitingForPacks();

    /** Empties the trash immediately and returns what remains in it. */
    CompletionStage<TrashUsage> emptyTrash();

    /** See {@link flare.data.DataNode#releaseTrash}. */
    void releaseTrash();

    /** Measures the fsync latency for about half a second. Fails with BUSY if a measurement is already running. */
    CompletionStage<SyncTimes> measureSyncs();

    @Override
    void close();

    /**
     * The expected properties of a copy. If the data differs, the write fails with CHECKSUM_MISMATCH.
     *
     * @param length the length in bytes, or -1 if it is unknown
     * @param crc32c the checksum of the data, if it is known in advance
     * @param generation 0 for an upload; for a copy fetched from another node, the log index of its PENDING row
     */
    record WriteSpec(long length, OptionalInt crc32c, long generation) {

        public WriteSpec {
            if (length < -1 || generation < 0) {
                throw new IllegalArgumentException("Invalid length " + length + " or generation " + generation);
            }
        }

        public static WriteSpec upload(long length) {
            return new WriteSpec(length, OptionalInt.empty(), 0);
        }
    }

    record TrashUsage(long files, long bytes) {}
}
