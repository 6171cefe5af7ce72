package flare.model;

/**
 * How many bytes plain ones come to once they are encrypted, and where among those they are. Bytes are encrypted in pieces, each
 * with a tag behind it that shows whether it was changed, so that a range is read without the rest. A piece with its tag is as long
 * as a checksummed block of a chunk: neither ever lies across a border of the other.
 */
public final class CiphertextSize {

    /** Of each piece but the last. */
    public static final int FRAME_BYTES = 64 * 1024;

    public static final int TAG_BYTES = 16;
    /** Those of them that are plain ones. */
    public static final int PLAIN_FRAME_BYTES = FRAME_BYTES - TAG_BYTES;

    private CiphertextSize() {}

    /** What so many plain bytes come to; none come to none. */
    public static long of(long plainBytes) {
        return plainBytes + TAG_BYTES * ((plainBytes + PLAIN_FRAME_BYTES - 1) / PLAIN_FRAME_BYTES);
    }

    /** Plain bytes before the piece that an encrypted byte is in. */
    public static long plainBefore(long offset) {
        return offset / FRAME_BYTES * PLAIN_FRAME_BYTES;
    }

    /** Number of the piece, from 0 on, that a plain byte is in. */
    public static long frameOf(long plainOffset) {
        return plainOffset / PLAIN_FRAME_BYTES;
    }

    /**
     * The whole pieces that hold a range, as encrypted bytes.
     *
     * @param plainBytes of all that was encrypted together
     */
    public static ByteRange framesOf(ByteRange plain, long plainBytes) {
        if (plain.end() > plainBytes) {
            throw new IllegalArgumentException(plain + " of " + plainBytes + " bytes");
        }
        long from = frameOf(plain.offset()) * FRAME_BYTES;
        long until = Math.min((frameOf(plain.end() - 1) + 1) * FRAME_BYTES, of(plainBytes));
        return new ByteRange(from, until - from);
    }
}
