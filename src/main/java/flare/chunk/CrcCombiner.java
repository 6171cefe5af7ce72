package flare.chunk;

import flare.model.ChecksumAlgorithm;
import java.nio.ByteBuffer;
import java.util.Base64;

/**
 * Computes the CRC of concatenated data from the CRCs of its parts, without reading the data. A CRC is linear, and
 * appending n zero bytes multiplies it by x^(8n) modulo the polynomial. Values are bit-reflected: the most significant
 * bit is the coefficient of x^0.
 */
public final class CrcCombiner {

    public static final CrcCombiner CRC32C = new CrcCombiner(32, 0x82F63B78L);
    private static final CrcCombiner CRC32 = new CrcCombiner(32, 0xEDB88320L);
    private static final CrcCombiner CRC64NVME = new CrcCombiner(64, 0x9A6C9329AC4BC9B5L);

    private final int bits;
    private final long polynomial;
    /** Element n is x^(8 * 2^n), the factor for appending 2^n zero bytes. */
    private final long[] zeroFactors = new long[Long.SIZE];

    private CrcCombiner(int bits, long polynomial) {
        this.bits = bits;
        this.polynomial = polynomial;
        zeroFactors[0] = 1L << (bits - 1 - Byte.SIZE);
        for (int n = 1; n < zeroFactors.length; n++) {
            zeroFactors[n] = multiply(zeroFactors[n - 1], zeroFactors[n - 1]);
        }
    }

    public static CrcCombiner of(ChecksumAlgorithm algorithm) {
        return switch (algorithm) {
            case CRC32 -> CRC32;
            case CRC32C -> CRC32C;
            case CRC64NVME -> CRC64NVME;
            default -> throw new IllegalArgumentException(algorithm + " is not a CRC");
        };
    }

    /** Returns the CRC of A followed by B. The CRCs are unsigned, and the length is in bytes. */
    public long combine(long crcA, long crcB, long lengthB) {
        long shifted = crcA;
        long remaining = lengthB;
        for (int power = 0; remaining != 0; power++, remaining >>>= 1) {
            if ((remaining & 1) != 0) {
                shifted = multiply(shifted, zeroFactors[power]);
            }
        }
        return shifted ^ crcB;
    }

    public static int combineCrc32c(int crcA, int crcB, long lengthB) {
        return (int) CRC32C.combine(Integer.toUnsignedLong(crcA), Integer.toUnsignedLong(crcB), lengthB);
    }

    /** Formats a CRC for S3's checksum headers: big-endian bytes in base64. */
    public String toBase64(long crc) {
        byte[] value = new byte[bits / Byte.SIZE];
        ByteBuffer all = ByteBuffer.allocate(Long.BYTES).putLong(crc);
        all.position(Long.BYTES - value.length).get(value);
        return Base64.getEncoder().encodeToString(value);
    }

    private long multiply(long a, long b) {
        long product = 0;
        long shifted = b;
        for (int bit = bits - 1; bit >= 0; bit--) {
            // Masks replace branches, which the processor could not predict.
            product ^= shifted & -(a >>> bit & 1);
            shifted = (shifted >>> 1) ^ (polynomial & -(shifted & 1));
        }
        return product;
    }
}
