package flare.chunk;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.apache.pekko.util.ByteString;

/**
 * Arithmetic in GF(2^8) with the polynomial 0x11d, in which addition is XOR. The bulk operations process eight bytes at
 * a time in a {@code long}, and need no lookup tables.
 */
public final class GaloisField {

    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long LOW_BITS = 0x0101010101010101L;
    private static final int REDUCTION = 0x1d;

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

    /** Sums, for each bit of a source byte, the product of the factor and that bit's value. */
    private static int multiplyAddWords(int factor, ByteBuffer bytes, byte[] sum, int offset) {
        long bit0 = factor;
        long bit1 = timesTwo(bit0);
        long bit2 = timesTwo(bit1);
        long bit3 = timesTwo(bit2);
        long bit4 = timesTwo(bit3);
        long bit5 = timesTwo(bit4);
        long bit6 = timesTwo(bit5);
        long bit7 = timesTwo(bit6);
        int length = bytes.limit() & -Long.BYTES;
        for (int i = 0; i < length; i += Long.BYTES) {
            long word = bytes.getLong(i);
            long product = ((word & LOW_BITS) * bit0)
                    ^ (((word >>> 1) & LOW_BITS) * bit1)
                    ^ (((word >>> 2) & LOW_BITS) * bit2)
                    ^ (((word >>> 3) & LOW_BITS) * bit3)
                    ^ (((word >>> 4) & LOW_BITS) * bit4)
                    ^ (((word >>> 5) & LOW_BITS) * bit5)
                    ^ (((word >>> 6) & LOW_BITS) * bit6)
                    ^ (((word >>> 7) & LOW_BITS) * bit7);
            LONGS.set(sum, offset + i, (long) LONGS.get(sum, offset + i) ^ product);
        }
        return length;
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
