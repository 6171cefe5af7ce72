package flare.metadata.rows;

import flare.metadata.wire.SliceRow;
import flare.model.ByteRange;
import flare.model.CiphertextSize;

/**
 * Which bytes of its blob a slice needs. Slices, parts and versions count the bytes that clients know; blobs and chunks count
 * those that are stored, and with encryption there are more of these.
 */
public final class StoredBytes {

    private StoredBytes() {}

    public static long offset(SliceRow slice) {
        return isPlain(slice) ? slice.getOffset() : pieces(slice).offset();
    }

    public static long length(SliceRow slice) {
        return isPlain(slice) ? slice.getLength() : pieces(slice).length();
    }

    /** The first byte after them. */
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
