package flare.metadata.rows;

import flare.metadata.wire.SliceRow;
import flare.model.ByteRange;
import flare.model.CiphertextSize;

/**
 * Computes the range of a blob that must be read for a slice. The sizes of slices, parts and versions are in plaintext
 * bytes, whereas the sizes of blobs and chunks include the overhead of encryption.
 */
public final class StoredBytes {

    private StoredBytes() {}

    public static long offset(SliceRow slice) {
        return isPlain(slice) ? slice.getOffset() : pieces(slice).offset();
    }

    public static long length(SliceRow slice) {
        return isPlain(slice) ? slice.getLength() : pieces(slice).length();
    }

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
