package flare.metadata.rows;

import flare.metadata.codec.ValueCodec;
import flare.metadata.wire.BlobRow;
import flare.metadata.wire.ChunkRow;
import flare.metadata.wire.SliceRow;
import flare.model.BlobId;

/** Reads the rows of referenced blobs and of their successors. */
public final class BlobRows {

    private BlobRows() {}

    /** Follows the chain of successors. The chain has no cycle, because a successor is always a new blob. */
    public static BlobId latest(RowReader rows, BlobId first) {
        BlobId id = first;
        for (BlobRow blob = row(rows, id); blob.hasSuccessor(); blob = row(rows, id)) {
            id = ValueCodec.decode(blob.getSuccessor());
        }
        return id;
    }

    public static BlobRow row(RowReader rows, BlobId id) {
        return rows.existing(
                Family.BLOB, Keys.blob(id), BlobRow.parser(), () -> "Blob " + id + " is referenced, but has no row");
    }

    /**
     * Returns the id by which backups know the blob's bytes. Recodes and restores do not change it. It combines the id and
     * the checksums of the first blob that had the bytes, because a store that is put back from a machine image issues its
     * blob ids again. A blob without chunks is its own origin.
     */
    public static BlobId origin(RowReader rows, BlobId id, BlobRow blob) {
        if (blob.hasOrigin()) {
            return ValueCodec.decode(blob.getOrigin());
        }
        int checksums = 0;
        for (int ordinal = 0; ordinal < blob.getChunks(); ordinal++) {
            ChunkRow chunk = rows.readOr(Family.CHUNK, Keys.chunk(id, ordinal), ChunkRow.getDefaultInstance());
            checksums = 31 * checksums + chunk.getCrc32C();
        }
        return new BlobId(id.session(), id.counter() ^ (Integer.toUnsignedLong(checksums) << (Integer.SIZE - 1)));
    }

    public static BlobId blobOf(SliceRow slice) {
        return new BlobId(slice.getSession(), slice.getCounter());
    }
}
