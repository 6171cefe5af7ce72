package flare.harness;

import java.nio.ByteBuffer;

/**
 * Encodes a register value as an object body by repeating the number. Every second value is too large to be stored
 * inline, so that the history also covers the data nodes.
 */
final class RegisterBody {

    /** The value of a torn body, which is incomplete or mixes two values. */
    static final long TORN = Long.MIN_VALUE;

    /** Larger than the default {@code flare.inline-limit}. */
    private static final int LARGE_BYTES = 6_000;

    private RegisterBody() {}

    static byte[] of(long value) {
        ByteBuffer bytes = ByteBuffer.allocate(bytes(value));
        while (bytes.hasRemaining()) {
            bytes.putLong(value);
        }
        return bytes.array();
    }

    static long read(byte[] body) {
        ByteBuffer bytes = ByteBuffer.wrap(body);
        if (body.length < Long.BYTES || body.length != bytes(bytes.getLong(0))) {
            return TORN;
        }
        long value = bytes.getLong();
        while (bytes.hasRemaining()) {
            if (bytes.getLong() != value) {
                return TORN;
            }
        }
        return value;
    }

    private static int bytes(long value) {
        return value % 2 == 0 ? Long.BYTES : LARGE_BYTES;
    }
}
