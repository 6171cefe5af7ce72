package flare.chunk;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.IntBuffer;
import org.apache.pekko.util.ByteString;

/**
 * Arithmetic in GF(2^8) with the polynomial 0x11d, in which addition is XOR. The bulk operations process several bytes
 * at a time in one word, and need no lookup tables.
 */
public final class GaloisField {

    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long LOW_BITS = 0x0101010101010101L;
    private static final int REDUCTION = 0x1d;
    /** The number of words that are multiplied at once. Both arrays of a batch fit into the L1 cache. */
    private static final int BATCH_WORDS = 2048;

    private GaloisField() {}

    /** Adds {@code factor * source} to the bytes of {@code sum} that start at {@code offset}. */
    public static void multiplyAdd(int factor, ByteString source, byte[] sum, int offset) {
        int at = offset;
        for (ByteBuffer buffer : source.getByteBuffers()) {
            ByteBuffer bytes = buffer.slice().order(ByteOrder.LITTLE_ENDIAN);
            int done = factor == 1 ? addWords(bytes, sum, at) : multiplyAddWords(factor, bytes, sum, at);
            for (int i = done; i < bytes.limit(); i++) {
                sum[at + i] ^= (byte) multiply(factor, Byte.toUnsignedInt(bytes.get(i)));
            }
            at += bytes.limit();
        }
    }

    private static int addWords(ByteBuffer bytes, byte[] sum, int offset) {
        int length = bytes.limit() & -Long.BYTES;
        for (int i = 0; i < length; i += Long.BYTES) {
            LONGS.set(sum, offset + i, (long) LONGS.get(sum, offset + i) ^ bytes.getLong(i));
        }
        return length;
    }

    /**
     * Sums, for each bit of a source byte, the product of the factor and that bit's value. The bytes are copied to
     * {@code int} arrays and processed in several passes, because the JIT compiler vectorizes only such short loops.
     */
    private static int multiplyAddWords(int factor, ByteBuffer bytes, byte[] sum, int offset) {
        IntBuffer source = bytes.asIntBuffer();
        IntBuffer target = ByteBuffer.wrap(sum, offset, bytes.limit())
                .order(ByteOrder.LITTLE_ENDIAN)
                .asIntBuffer();
        int[] words = new int[Math.min(BATCH_WORDS, source.limit())];
        int[] sums = new int[words.length];
        for (int at = 0; at < source.limit(); at += words.length) {
            int count = Math.min(words.length, source.limit() - at);
            source.get(at, words, 0, count);
            target.get(at, sums, 0, count);
            long product = factor;
            for (int bit = 0; bit < Byte.SIZE; bit += 2) {
                addTwoBits(words, sums, count, bit, (int) product, (int) timesTwo(product));
                product = timesTwo(timesTwo(product));
            }
            target.put(at, sums, 0, count);
        }
        return source.limit() * Integer.BYTES;
    }

    /** Adds {@code low} to each byte whose source has the given bit set, and {@code high} for the next higher bit. */
    private static void addTwoBits(int[] words, int[] sums, int count, int bit, int low, int high) {
        for (int i = 0; i < count; i++) {
            // Both shifts start from the original word, because JDK 25 compiles a chain of shifts to slower code.
            int word = words[i];
            sums[i] ^= (((word >>> bit) & (int) LOW_BITS) * low) ^ (((word >>> (bit + 1)) & (int) LOW_BITS) * high);
        }
    }

    /** Multiplies {@code length} bytes, starting at {@code offset}, by 2. */
    static void timesTwo(byte[] bytes, int offset, int length) {
        int words = length & -Long.BYTES;
        for (int i = 0; i < words; i += Long.BYTES) {
            LONGS.set(bytes, offset + i, timesTwo((long) LONGS.get(bytes, offset + i)));
        }
        for (int i = words; i < length; i++) {
            bytes[offset + i] = (byte) timesTwo(Byte.toUnsignedLong(bytes[offset + i]));
        }
    }

    /** Multiplies each of the word's eight bytes by 2. */
    private static long timesTwo(long word) {
        return ((word << 1) & ~LOW_BITS) ^ (((word >>> 7) & LOW_BITS) * REDUCTION);
    }

    static int multiply(int a, int b) {
        long product = 0;
        long shifted = a;
        for (int bits = b; bits != 0; bits >>>= 1) {
            product ^= shifted * (bits & 1);
            shifted = timesTwo(shifted);
        }
        return (int) product;
    }

    static int power(int base, int exponent) {
        int result = 1;
        int square = base;
        for (int bits = exponent; bits != 0; bits >>>= 1) {
            result = (bits & 1) == 0 ? result : multiply(result, square);
            square = multiply(square, square);
        }
        return result;
    }

    /** Returns the inverse of a nonzero element, which is its 254th power because its 255th power is 1. */
    static int inverse(int element) {
        return power(element, 254);
    }
}
