package flare.metadata.fsck;

import flare.metadata.rows.EntryBatch;
import flare.metadata.rows.Family;
import flare.metadata.rows.Keys;
import flare.metadata.rows.RowReader;
import flare.metadata.rows.RowScan;
import flare.metadata.wire.BlobRow;
import flare.metadata.wire.ChunkRow;
import flare.metadata.wire.ClusterValue;
import flare.metadata.wire.ExtentsRow;
import flare.metadata.wire.ObjectRow;
import flare.metadata.wire.ShardValue;
import flare.metadata.wire.SliceRow;
import flare.model.BlobId;
import flare.model.ChunkId;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Placeholders for missing content, blob and chunk rows. Without them, a command that needs such a row would stop every
 * peer, and would do so again when it is replayed after a restart. A version with a placeholder cannot be read, but it
 * can be overwritten, copied and deleted.
 */
final class LostContent {

    /** The session id of placeholder blobs. No real session has this id. */
    private static final long NO_SESSION = 0;

    private LostContent() {}

    /** Returns extents that place all of the version's bytes in a placeholder blob. */
    static ExtentsRow of(ObjectRow version) {
        ExtentsRow.Builder extents = ExtentsRow.newBuilder();
        return version.getSize() == 0
                ? extents.setInline(org.apache.ratis.thirdparty.com.google.protobuf.ByteString.EMPTY)
                        .build()
                : extents.addSlices(SliceRow.newBuilder()
                                .setSession(NO_SESSION)
                                .setCounter(version.getVersion())
                                .setLength(version.getSize()))
                        .build();
    }

    static boolean isPlaceholder(ExtentsRow extents) {
        return extents.getSlicesList().stream()
                .anyMatch(slice -> !slice.hasInline() && slice.getSession() == NO_SESSION);
    }

    /** Infers the length of every chunk except the last from the given chunk. Returns 0 if that is not possible. */
    static long fullLength(BlobRow blob, ChunkId chunk, long length) {
        boolean last = chunk.ordinal() == blob.getChunks() - 1;
        return !last ? length : chunk.ordinal() == 0 ? 0 : (blob.getSize() - length) / chunk.ordinal();
    }

    /**
     * Returns placeholder rows for missing chunks, so that surviving copies are not deleted as orphans. The rows list
     * no nodes, because the checksums are lost and the copies cannot be verified.
     *
     * @param fullLength the length of every chunk except the last, or 0 if unknown
     */
    static Map<ChunkId, ChunkRow> chunks(BlobId id, BlobRow blob, int from, int to, long fullLength) {
        Map<ChunkId, ChunkRow> chunks = new LinkedHashMap<>();
        long each = fullLength > 0 ? fullLength : blob.getSize() / Math.max(1, blob.getChunks());
        for (int ordinal = from; ordinal < to; ordinal++) {
            boolean last = ordinal == blob.getChunks() - 1;
            long length = last ? Math.max(0, blob.getSize() - ordinal * each) : each;
            chunks.put(
                    new ChunkId(id, ordinal),
                    ChunkRow.newBuilder().setLength(length).build());
        }
        return chunks;
    }

    /** Rebuilds a blob's row from its remaining chunks. {@code end} is the highest offset that is referenced. */
    static BlobRow blob(RowReader rows, BlobId id, long references, long referredBytes, long end) {
        int chunks = 0;
        long size = 0;
        ChunkRow last = ChunkRow.getDefaultInstance();
        byte[] from = Keys.blob(id);
        try (RowScan scan = rows.scan(Family.CHUNK, from, Keys.prefixEnd(from))) {
            while (scan.next()) {
                chunks = Keys.chunkOf(scan.key()).ordinal() + 1;
                last = EntryBatch.parse(Family.CHUNK, scan.value(), ChunkRow.parser());
                size += last.getShard().getParity() == 0 ? last.getLength() : 0;
            }
        }
        ClusterValue cluster = rows.read(Family.META, Keys.CLUSTER, ClusterValue.parser());
        int wanted = cluster == null ? 1 : cluster.getSettings().getWantedCopies();
        BlobRow.Builder blob = BlobRow.newBuilder()
                .setSize(Math.max(size, end))
                // Without any chunk, the comparison with the disks would not find the objects that use this blob.
                .setChunks(end > 0 ? Math.max(1, chunks) : chunks)
                .setWantedCopies(wanted)
                .setReferences(references)
                .setReferredBytes(referredBytes);
        if (last.hasShard()) {
            // A coded blob ends with all parity shards of its last stripe, even if their rows are lost too.
            ShardValue shard = last.getShard();
            blob.setCoding(shard.getCoding())
                    .setWantedCopies(1)
                    .setChunks(chunks + shard.getCoding().getParity() - shard.getParity());
        }
        return blob.build();
    }
}
