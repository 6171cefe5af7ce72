package flare.data;

import flare.chunk.BlockCrcs;
import flare.model.ChunkId;
import flare.model.DiskClass;
import flare.model.layout.ChunkRecord;
import flare.model.layout.Coding;
import flare.telemetry.SyncTimes;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * The operations of one data node. A node is called over HTTP, or directly if it runs in the same process, and performs
 * the same checks in both cases.
 *
 * <p>Operations fail with {@link DataNodeException}, whose kind determines how the caller can react.
 */
public interface DataNode extends CopyProvider {

    /** The time for which a node treats read errors as temporary. It covers a controller reset or a path failover. */
    Duration READ_ERROR_GRACE = Duration.ofSeconds(30);

    /** The delay after which a second check of an UNREADABLE copy finds it either good or CORRUPT. */
    Duration RECHECK_DELAY = READ_ERROR_GRACE.plusSeconds(1);

    /** Returns the expected identity of the node. Calls fail with REFUSED if a different node responds. */
    UUID uuid();

    /**
     * Stores one uploaded copy (generation 0), and completes once its data and directory entry are durable. A failed or
     * canceled stream leaves no copy behind.
     *
     * @param length the length in bytes, or -1 if it is unknown
     */
    Sink<ByteString, CompletionStage<CopyReceipt>> put(ChunkId chunk, long length);

    /** Stores a copy that is already in memory. Implementations may avoid running a stream for it. */
    CompletionStage<CopyReceipt> put(ChunkId chunk, ByteString whole, Materializer materializer);

    /** Verifies every byte of the copy on the node, without transferring the data. */
    CompletionStage<CopyReceipt> verify(ChunkId chunk);

    /**
     * Durably deletes the copy if its generation is below {@code freedIndex}, the log index at which it was freed.
     * Returns true if the copy was deleted or did not exist, and false if a newer copy was kept. In both cases the
     * caller may then remove the copy's FREED row from the metadata.
     */
    CompletionStage<Boolean> delete(ChunkId chunk, long freedIndex);

    /** Makes the node fetch a copy from another node, verify it and store it with the requested generation. */
    CompletionStage<CopyReceipt> pull(ChunkId chunk, PullRequest request);

    /**
     * Makes the node compute a shard from other shards of its stripe. The node stores the result only if it has the
     * requested length and checksum (invariant E5). Fails with REFUSED only if this node rejects the request.
     * The failure of a source is never reported as REFUSED.
     */
    CompletionStage<CopyReceipt> reconstruct(ChunkId shard, ReconstructRequest request);

    /**
     * Returns a deleted or quarantined copy to service if it is intact and as expected. If a copy is already in
     * service, returns its receipt. Fails with NOT_FOUND if the node has none, and with BUSY if a search is still running
     * after a short wait.
     */
    CompletionStage<CopyReceipt> restore(ChunkId chunk, CopyReceipt expected);

    /**
     * Lists the stored chunk ids after {@code after}, in id order, except copies that are known to be corrupt. A page
     * shorter than {@code limit} is the last.
     */
    CompletionStage<List<ChunkId>> inventory(Optional<ChunkId> after, int limit);

    /** Empties the node's trash immediately, without waiting for its contents to expire. */
    CompletionStage<Done> emptyTrash();

    /**
     * Reports that repair needs nothing that the node deleted before its start, so that a full disk may empty its whole
     * trash.
     */
    CompletionStage<Done> releaseTrash();

    CompletionStage<NodeHealth> health();

    /** Measures the disk's fsync latency for about half a second. Fails with REFUSED if this is unsupported. */
    CompletionStage<SyncTimes> measureSyncs();

    /** The length and checksum that the node computed from the stored bytes. */
    record CopyReceipt(long length, int crc32c) {

        /** Returns true if the length and checksum match the chunk's metadata record. */
        public boolean matches(ChunkRecord chunk) {
            return length == chunk.length() && crc32c == chunk.crc32c();
        }
    }

    /**
     * The result of reading a copy.
     *
     * @param chunkLength the length of the whole chunk, as stored with the copy
     * @param crcs the stored checksums of all blocks; the caller must verify them against the chunk's record
     * @param bytes the requested blocks; the caller must run this source once, or cancel it
     * @param buffered the same bytes if they are already in memory, in which case {@code bytes} need not be run
     * @param isVerified true if this process has already checked each emitted block against {@code crcs}
     */
    record CopyContent(
            long chunkLength,
            BlockCrcs crcs,
            Source<ByteString, NotUsed> bytes,
            Optional<ByteString> buffered,
            boolean isVerified) {

        public CopyContent(
                long chunkLength, BlockCrcs crcs, Source<ByteString, NotUsed> bytes, Optional<ByteString> buffered) {
            this(chunkLength, crcs, bytes, buffered, false);
        }

        public CopyContent(long chunkLength, BlockCrcs crcs, Source<ByteString, NotUsed> bytes) {
            this(chunkLength, crcs, bytes, Optional.empty());
        }

        public static CopyContent buffered(long chunkLength, BlockCrcs crcs, ByteString bytes) {
            return new CopyContent(
                    chunkLength, crcs, bytes.isEmpty() ? Source.empty() : Source.single(bytes), Optional.of(bytes));
        }

        /** Releases the file or the connection of a source that will not be run. */
        public void cancel(Materializer materializer) {
            if (buffered.isEmpty()) {
                bytes.runWith(Sink.cancelled(), materializer);
            }
        }

        public CopyContent asVerified() {
            return new CopyContent(chunkLength, crcs, bytes, buffered, true);
        }
    }

    /** A request to fetch a copy from another node. The generation is the log index of the copy's PENDING row. */
    record PullRequest(UUID sourceUuid, URI sourceUrl, long length, int crc32c, long generation) {}

    /**
     * A request to store the sum of {@code factor * source} over all sources. Shorter sources count as padded with
     * zeros. The length and checksum describe the result, and the generation is the log index of its PENDING row.
     */
    record ReconstructRequest(List<ShardSource> sources, long length, int crc32c, long generation) {

        public ReconstructRequest {
            sources = List.copyOf(sources);
            if (sources.isEmpty() || sources.size() > Coding.MAX_DATA) {
                throw new IllegalArgumentException(
                        "A reconstruction needs 1 to " + Coding.MAX_DATA + " sources, but has " + sources.size());
            }
        }
    }

    /** A shard that a reconstruction reads. It belongs to the same blob as the shard that is being reconstructed. */
    record ShardSource(int ordinal, int factor, UUID uuid, URI url, long length, int crc32c) {

        public ShardSource {
            if (ordinal < 0 || factor < 0 || factor > 255 || length < 1) {
                throw new IllegalArgumentException(
                        "Invalid source shard: ordinal " + ordinal + ", factor " + factor + ", length " + length);
            }
        }
    }

    /**
     * The health report of a data node.
     *
     * @param clusterId empty if the node has not joined a cluster yet
     * @param incarnation a counter that increases at each start
     * @param process a random id chosen at startup. It distinguishes one node that has two addresses from two nodes
     *     whose disks are clones.
     * @param clockMillis the node's wall clock; token expiry uses a separate monotonic clock
     * @param setAside the number of quarantined copies
     * @param reserveBytes the part of the free space that new copies may not use, or -1 if not reported
     * @param trashBytes the size of deleted copies that still use space, or -1 if not reported
     * @param volume an id that is the same for all nodes on the same file system; empty if unknown
     * @param packsReady false while the pack index is being rebuilt or cannot be opened; not meaningful on a failed
     *     disk
     * @param slot the node's place in {@code flare.disks}, or {@link Slot#NONE}
     */
    record NodeHealth(
            UUID uuid,
            Optional<UUID> clusterId,
            long incarnation,
            UUID process,
            long totalBytes,
            long freeBytes,
            DiskState disk,
            long clockMillis,
            long setAside,
            long reserveBytes,
            long trashBytes,
            String volume,
            boolean packsReady,
            Slot slot) {}

    /**
     * The place of a data node in {@code flare.disks}.
     *
     * @param directory the absolute path
     * @param replaces the nodes whose disks were in this place before, oldest first
     * @param diskClass the class that the node's process declares for it
     */
    record Slot(String directory, List<UUID> replaces, DiskClass diskClass) {

        public static final Slot NONE = new Slot("", List.of(), DiskClass.DEFAULT);

        public Slot {
            replaces = List.copyOf(replaces);
        }
    }

    enum DiskState {
        OK,
        /** Only reserved space is left. The node rejects new copies but serves all other requests. */
        FULL,
        /** A write or too many reads failed. The disk is read-only until an operator intervenes (invariant I8). */
        FAILED
    }
}
