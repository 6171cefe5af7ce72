package flare.metadata.rows;

import flare.metadata.codec.ValueCodec;
import flare.metadata.wire.BlobRow;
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

    /** Returns the id of the first blob that had the bytes. Recodes and restores do not change it. */
    public static BlobId origin(BlobId id, BlobRow blob) {
        return blob.hasOrigin() ? ValueCodec.decode(blob.getOrigin()) : id;
    }

    public static BlobId blobOf(SliceRow slice) {
        return new BlobId(slice.getSession(), slice.getCounter());
    }
}
