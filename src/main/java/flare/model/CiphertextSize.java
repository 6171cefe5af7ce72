package flare.model;

/**
 * Converts sizes and offsets between plaintext and ciphertext. Data is encrypted in frames that each end with an
 * authentication tag, so that a range can be decrypted on its own. A frame is exactly as long as a checksummed block of
 * a chunk, so their boundaries line up.
 */
public final class CiphertextSize {

    /** The size of every frame except the last, including its tag. */
    public static final int FRAME_BYTES = 64 * 1024;

    public static final int TAG_BYTES = 16;

    public static final int PLAIN_FRAME_BYTES = FRAME_BYTES - TAG_BYTES;

    private CiphertextSize() {}

    /** Returns the ciphertext size for a plaintext size. Empty plaintext has empty ciphertext. */
    public static long of(long plainBytes) {
        return plainBytes + TAG_BYTES * Math.ceilDiv(plainBytes, PLAIN_FRAME_BYTES);
    }

    /** Returns the number of plaintext bytes before the frame that contains the given ciphertext offset. */
    public static long plainBefore(long offset) {
        return offset / FRAME_BYTES * PLAIN_FRAME_BYTES;
    }

    /** Returns the zero-based index of the frame that contains the given plaintext offset. */
    public static long frameOf(long plainOffset) {
        return plainOffset / PLAIN_FRAME_BYTES;
    }

    /**
     * Returns the ciphertext range of the whole frames that cover a plaintext range.
     *
     * @param plainBytes the total size of the plaintext
     */
    public static ByteRange framesOf(ByteRange plain, long plainBytes) {
        if (plain.end() > plainBytes) {
            throw new IllegalArgumentException(
                    "Range ends at " + plain.end() + ", but the plaintext has " + plainBytes + " bytes");
        }
        long from = frameOf(plain.offset()) * FRAME_BYTES;
        long until = Math.min((frameOf(plain.end() - 1) + 1) * FRAME_BYTES, of(plainBytes));
        return new ByteRange(from, until - from);
    }
}
