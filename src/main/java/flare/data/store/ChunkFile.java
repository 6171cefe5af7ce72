package flare.data.store;

import flare.chunk.BlockCrcs;
import flare.data.CorruptChunkException;
import flare.model.BlobId;
import flare.model.ChunkId;
import flare.util.Hashes;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.UUID;

/**
 * The format of a chunk file, version 1; integers are big-endian.
 *
 * <pre>
 * header   "FLARECHK"  version:4  ordinal:4  cluster:16  blob:16  generation:8  reserved:4  crc32c:4     64 bytes
 * data     the chunk
 * table    CRC32C of each 64 KiB block of the data: 4 bytes each
 * footer   length:8  crc32c of the data:4  of the table:4  of the header:4  of the footer so far:4  "FLAREEND"
 * </pre>
 *
 * <p>All bytes are verified, and the file size must match the data length. The header holds the chunk and cluster ids,
 * so a misnamed file or a file from another cluster is detected as corrupt.
 */
public final class ChunkFile {

    public static final int HEADER_BYTES = 64;
    public static final int FOOTER_BYTES = 32;
    /** The maximum chunk length, which is the upper limit of the setting {@code chunk-size}. */
    static final int MAX_LENGTH = 64 * 1024 * 1024;

    static final int MAX_TABLE_BYTES = BlockCrcs.blocks(MAX_LENGTH) * Integer.BYTES;

    private static final byte[] MAGIC = "FLARECHK".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] END_MAGIC = "FLAREEND".getBytes(StandardCharsets.US_ASCII);
    private static final int VERSION = 1;
    private static final int HEADER_CRC_AT = HEADER_BYTES - Integer.BYTES;
    private static final int FOOTER_CRC_AT = FOOTER_BYTES - Long.BYTES - Integer.BYTES;

    private ChunkFile() {}

    static long fileBytes(long length) {
        return HEADER_BYTES + length + tableBytes(length) + FOOTER_BYTES;
    }

    static int tableBytes(long length) {
        return BlockCrcs.blocks(length) * Integer.BYTES;
    }

    public static ByteBuffer encodeTable(BlockCrcs crcs) {
        ByteBuffer table = ByteBuffer.allocate(crcs.size() * Integer.BYTES);
        for (int i = 0; i < crcs.size(); i++) {
            table.putInt(crcs.crc(i));
        }
        return table.flip();
    }

    /** Decodes the block checksums and verifies them against the footer's table checksum and data checksum. */
    static BlockCrcs decodeTable(ByteBuffer bytes, Footer footer) throws CorruptChunkException {
        if (Hashes.crc32c(bytes) != footer.tableCrc) {
            throw new CorruptChunkException("checksum mismatch in the block checksum table");
        }
        int[] crcs = new int[bytes.remaining() / Integer.BYTES];
        bytes.asIntBuffer().get(crcs);
        BlockCrcs table = new BlockCrcs(crcs);
        if (table.fold(footer.length) != footer.crc32c) {
            throw new CorruptChunkException("the block checksums do not match the chunk checksum");
        }
        return table;
    }

    private static void expectMagic(ByteBuffer bytes, byte[] magic, String where) throws CorruptChunkException {
        byte[] found = new byte[magic.length];
        bytes.get(found);
        if (!Arrays.equals(found, magic)) {
            throw new CorruptChunkException("not a chunk file: invalid magic number in the " + where);
        }
    }

    public record Header(UUID cluster, ChunkId chunk, long generation) {

        ByteBuffer encode() {
            ByteBuffer bytes = ByteBuffer.allocate(HEADER_BYTES);
            bytes.put(MAGIC).putInt(VERSION).putInt(chunk.ordinal());
            bytes.putLong(cluster.getMostSignificantBits()).putLong(cluster.getLeastSignificantBits());
            bytes.putLong(chunk.blob().session()).putLong(chunk.blob().counter());
            bytes.putLong(generation).putInt(0);
            bytes.putInt(Hashes.crc32c(bytes.duplicate().flip()));
            return bytes.flip();
        }

        static Header decode(ByteBuffer bytes) throws CorruptChunkException {
            if (bytes.remaining() != HEADER_BYTES) {
                throw new CorruptChunkException("invalid header length: " + bytes.remaining() + " bytes");
            }
            int computed = Hashes.crc32c(bytes.slice(bytes.position(), HEADER_CRC_AT));
            expectMagic(bytes, MAGIC, "header");
            int version = bytes.getInt();
            int ordinal = bytes.getInt();
            UUID cluster = new UUID(bytes.getLong(), bytes.getLong());
            long session = bytes.getLong();
            long counter = bytes.getLong();
            long generation = bytes.getLong();
            int reserved = bytes.getInt();
            if (bytes.getInt() != computed) {
                throw new CorruptChunkException("header checksum mismatch");
            }
            if (version != VERSION || reserved != 0) {
                throw new CorruptChunkException("unsupported chunk file version " + version + "; expected " + VERSION);
            }
            try {
                return new Header(cluster, new ChunkId(new BlobId(session, counter), ordinal), generation);
            } catch (IllegalArgumentException e) {
                throw new CorruptChunkException("invalid chunk id in the header: " + e.getMessage(), e);
            }
        }

        int crc() {
            return encode().getInt(HEADER_CRC_AT);
        }
    }

    public record Footer(long length, int crc32c, int tableCrc, int headerCrc) {

        ByteBuffer encode() {
            ByteBuffer bytes = ByteBuffer.allocate(FOOTER_BYTES);
            bytes.putLong(length).putInt(crc32c).putInt(tableCrc).putInt(headerCrc);
            bytes.putInt(Hashes.crc32c(bytes.duplicate().flip()));
            return bytes.put(END_MAGIC).flip();
        }

        static Footer decode(ByteBuffer bytes) throws CorruptChunkException {
            int computed = Hashes.crc32c(bytes.slice(bytes.position(), FOOTER_CRC_AT));
            Footer footer = new Footer(bytes.getLong(), bytes.getInt(), bytes.getInt(), bytes.getInt());
            int stored = bytes.getInt();
            expectMagic(bytes, END_MAGIC, "footer");
            if (stored != computed) {
                throw new CorruptChunkException("footer checksum mismatch");
            }
            if (footer.length < 0 || footer.length > MAX_LENGTH) {
                throw new CorruptChunkException("invalid chunk length: " + footer.length + " bytes");
            }
            return footer;
        }
    }
}
