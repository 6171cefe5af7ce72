package flare.metadata.rows;

import flare.metadata.wire.SliceRow;
import flare.model.ByteRange;
import flare.model.CiphertextSize;

/**
 * Maps a slice to the range of its blob that it needs. Slices, parts and versions count plaintext bytes, whereas blobs
 * and chunks count stored bytes, which include the overhead of encryption.
 */
public final class StoredBytes {

    private StoredBytes() {}

    public static long offset(SliceRow slice) {
        return isPlain(slice) ? slice.getOffset() : pieces(slice).offset();
    }

    public static long length(SliceRow slice) {
        return isPlain(slice) ? slice.getLength() : pieces(slice).length();
    }

    /** Returns the exclusive end of the stored range. */
    public static long end(SliceRow slice) {
        return offset(slice) + length(slice);
    }

    private static boolean isPlain(SliceRow slice) {
        return !slice.hasSeal();
    }

    private static ByteRange pieces(SliceRow slice) {
        return CiphertextSize.framesOf(
                new ByteRange(slice.getOffset(), slice.getLength()),
                slice.getSeal().getSize());
    }
}
