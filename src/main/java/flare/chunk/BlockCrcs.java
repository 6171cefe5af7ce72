package flare.chunk;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;

/**
 * The CRC32C of each 64 KiB block of a chunk, in order. The last block may be shorter. Combining the values gives the
 * CRC32C of the whole chunk without reading its data (invariant I9).
 */
public final class BlockCrcs {

    public static final int BLOCK_BYTES = 64 * 1024;

    private final int[] crcs;

    public BlockCrcs(int[] crcs) {
        this.crcs = crcs.clone();
    }

    public static int blocks(long length) {
        return Math.toIntExact(Math.ceilDiv(length, BLOCK_BYTES));
    }

    public int size() {
        return crcs.length;
    }

    public int crc(int block) {
        return crcs[block];
    }

    /** Returns the CRC32C of the whole chunk. Throws if the number of blocks does not match {@code length}. */
    public int fold(long length) {
        if (blocks(length) != crcs.length) {
            throw new IllegalArgumentException(
                    "A chunk of " + length + " bytes cannot have " + crcs.length + " block checksums");
        }
        int folded = 0;
        for (int i = 0; i < crcs.length; i++) {
            long blockLength = Math.min(BLOCK_BYTES, length - (long) i * BLOCK_BYTES);
            folded = CrcCombiner.combineCrc32c(folded, crcs[i], blockLength);
        }
        return folded;
    }

    /** Encodes the checksums for an HTTP header, as big-endian ints in base64. */
    public String toBase64() {
        ByteBuffer bytes = ByteBuffer.allocate(crcs.length * Integer.BYTES);
        bytes.asIntBuffer().put(crcs);
        return Base64.getEncoder().encodeToString(bytes.array());
    }

    /** Decodes the output of {@link #toBase64}. Throws {@link IllegalArgumentException} for any other input. */
    public static BlockCrcs fromBase64(String text) {
        byte[] bytes = Base64.getDecoder().decode(text);
        if (bytes.length % Integer.BYTES != 0) {
            throw new IllegalArgumentException(
                    "Invalid length of the block checksum table: " + bytes.length + " bytes");
        }
        int[] crcs = new int[bytes.length / Integer.BYTES];
        ByteBuffer.wrap(bytes).asIntBuffer().get(crcs);
        return new BlockCrcs(crcs);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof BlockCrcs table && Arrays.equals(crcs, table.crcs);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(crcs);
    }
}
