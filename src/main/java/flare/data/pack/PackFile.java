package flare.data.pack;

import flare.chunk.BlockCrcs;
import flare.data.pack.PackRecord.Located;
import flare.model.BlobId;
import flare.model.ChunkId;
import flare.util.Hashes;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.zip.CRC32C;

/**
 * The format of one pack, version 1. Sizes are in bytes, and integers are big-endian. See {@link PackRecord} for the
 * meaning of a record's fields.
 *
 * <pre>
 * header    "FLAREPAK"  version:4  zeros:4  cluster:16  number:8  salt:16  zeros:4  crc32c:4                  64 bytes
 * record    "FREC"  kind:1  zeros:3  blob:16  ordinal:4  length:4  generation:8
 *           deletesPack:8  deletesOffset:4  synced:4  dataCrc:4  crc32c:4                                  64 bytes
 *           data, CRC32C of each 64 KiB block, zeros to a multiple of 64
 * …
 * contents  offset:4, followed by the record header's fields from kind through synced                           56 bytes each
 * trailer   entries:4  zeros:4  contentsOffset:8  contentsCrc:4  headerCrc:4  trailerCrc:4  "PEND"
 * </pre>
 *
 * <p>A record header's checksum also covers the salt, pack number and offset, so that user data or a misdirected write
 * is never mistaken for a record. The contents and trailer are added on close, but a pack is valid without them.
 *
 * @param salt a random value that is shared by all packs of the data directory
 */
record PackFile(UUID cluster, UUID salt, long number) {

    /** The maximum length of a packed chunk. Longer chunks get their own file, whose overhead is then negligible. */
    static final int MAX_LENGTH = 256 * 1024;

    static final int HEADER_BYTES = 64;
    static final int RECORD_HEADER_BYTES = 64;
    static final int ALIGNMENT = 64;

    static final int ENTRY_BYTES = 56;
    static final int TRAILER_BYTES = 32;

    private static final byte[] MAGIC = "FLAREPAK".getBytes(StandardCharsets.US_ASCII);
    private static final int RECORD_MAGIC = 0x46524543;
    private static final int END_MAGIC = 0x50454E44;
    private static final int VERSION = 1;
    private static final byte COPY = 1;
    private static final byte TOMBSTONE = 2;
    private static final int CRC_BYTES = Integer.BYTES;
    /** The part of a record header that the table of contents repeats: from the kind through {@code synced}. */
    private static final int LISTED_BYTES = ENTRY_BYTES - Integer.BYTES;

    static int copyBytes(int length) {
        int bytes = RECORD_HEADER_BYTES + length + BlockCrcs.blocks(length) * Integer.BYTES;
        return Math.ceilDiv(bytes, ALIGNMENT) * ALIGNMENT;
    }

    ByteBuffer header() {
        ByteBuffer bytes = ByteBuffer.allocate(HEADER_BYTES);
        bytes.put(MAGIC).putInt(VERSION).putInt(0);
        put(cluster, bytes);
        bytes.putLong(number);
        put(salt, bytes);
        bytes.putInt(0);
        bytes.putInt(Hashes.crc32c(bytes.duplicate().flip()));
        return bytes.flip();
    }

    void encode(PackRecord record, int offset, ByteBuffer into) {
        int from = into.position();
        into.putInt(RECORD_MAGIC).putInt((record.isCopy() ? COPY : TOMBSTONE) << 24);
        into.putLong(record.chunk().blob().session())
                .putLong(record.chunk().blob().counter())
                .putInt(record.chunk().ordinal());
        into.putInt(record.length()).putLong(record.generation());
        into.putLong(record.deletes().map(PackLocation::pack).orElse(0L))
                .putInt(record.deletes().map(PackLocation::offset).orElse(0));
        into.putInt(record.synced()).putInt(record.crc32c());
        into.putInt(crcAt(offset, into.duplicate().flip().position(from)));
    }

    /** Decodes the record header at the given offset, or returns empty if there is no valid header. */
    Optional<PackRecord> decode(ByteBuffer bytes, int offset) {
        ByteBuffer header = bytes.slice(bytes.position(), RECORD_HEADER_BYTES);
        if (header.getInt(0) != RECORD_MAGIC
                || header.getInt(RECORD_HEADER_BYTES - CRC_BYTES)
                        != crcAt(offset, header.slice(0, RECORD_HEADER_BYTES - CRC_BYTES))) {
            return Optional.empty();
        }
        return decodeFrom(header.position(Integer.BYTES), header.getInt(RECORD_HEADER_BYTES - 2 * CRC_BYTES));
    }

    /** Decodes a record header from a buffer that is positioned at the kind field. */
    private static Optional<PackRecord> decodeFrom(ByteBuffer bytes, int crc32c) {
        int kind = bytes.getInt() >>> 24;
        long session = bytes.getLong();
        long counter = bytes.getLong();
        int ordinal = bytes.getInt();
        int length = bytes.getInt();
        long generation = bytes.getLong();
        PackLocation ends = new PackLocation(bytes.getLong(), bytes.getInt());
        int synced = bytes.getInt();
        try {
            return Optional.of(new PackRecord(
                    new ChunkId(new BlobId(session, counter), ordinal),
                    kind == COPY,
                    length,
                    generation,
                    Optional.of(ends).filter(location -> location.pack() != 0),
                    synced,
                    crc32c));
        } catch (IllegalArgumentException e) {
            // The checksum is valid, so the record must be in a newer format that this version cannot read.
            return Optional.empty();
        }
    }

    private int crcAt(int offset, ByteBuffer header) {
        ByteBuffer location = ByteBuffer.allocate(2 * Long.BYTES + Long.BYTES + Integer.BYTES);
        put(salt, location);
        location.putLong(number).putInt(offset);
        CRC32C crc = new CRC32C();
        crc.update(location.flip());
        crc.update(header);
        return (int) crc.getValue();
    }

    /** Adds a table of contents entry for the header that {@link #encode} has just written to the buffer. */
    static void addContentsEntry(int offset, ByteBuffer encoded, ByteArrayOutputStream contents) {
        ByteBuffer entry = ByteBuffer.allocate(ENTRY_BYTES).putInt(offset);
        entry.put(encoded.slice(encoded.position() - RECORD_HEADER_BYTES + Integer.BYTES, LISTED_BYTES));
        contents.write(entry.array(), 0, ENTRY_BYTES);
    }

    /** Returns the table of contents and the trailer for a pack whose records end at {@code end}. */
    ByteBuffer encodeContents(ByteArrayOutputStream contents, int end) {
        ByteBuffer bytes = ByteBuffer.allocate(contents.size() + TRAILER_BYTES).put(contents.toByteArray());
        int contentsCrc = Hashes.crc32c(bytes.duplicate().flip());
        int trailerAt = bytes.position();
        bytes.putInt(trailerAt / ENTRY_BYTES).putInt(0).putLong(end);
        bytes.putInt(contentsCrc).putInt(header().getInt(HEADER_BYTES - CRC_BYTES));
        bytes.putInt(Hashes.crc32c(bytes.duplicate().flip().position(trailerAt)));
        return bytes.putInt(END_MAGIC).flip();
    }

    /** Returns the offset of the table of contents, or empty if the trailer is not valid for a file of this size. */
    Optional<Integer> contentsAt(ByteBuffer trailer, long size) {
        int from = trailer.position();
        int entries = trailer.getInt(from);
        long at = trailer.getLong(from + 8);
        boolean whole = trailer.getInt(from + 4) == 0
                && trailer.getInt(from + 20) == header().getInt(HEADER_BYTES - CRC_BYTES)
                && trailer.getInt(from + 24) == Hashes.crc32c(trailer.slice(from, 24))
                && trailer.getInt(from + 28) == END_MAGIC
                && at >= HEADER_BYTES
                && at + (long) entries * ENTRY_BYTES + TRAILER_BYTES == size;
        return whole ? Optional.of((int) at) : Optional.empty();
    }

    /** Decodes the table of contents, or returns empty if its checksum does not match. */
    Optional<List<Located>> contents(ByteBuffer ending) {
        int trailerAt = ending.limit() - TRAILER_BYTES;
        ByteBuffer contents = ending.slice(0, trailerAt);
        if (Hashes.crc32c(contents) != ending.getInt(trailerAt + 16)) {
            return Optional.empty();
        }
        List<Located> records = new ArrayList<>(trailerAt / ENTRY_BYTES);
        while (contents.hasRemaining()) {
            int offset = contents.getInt();
            Optional<PackRecord> record = decodeFrom(contents.slice(contents.position(), LISTED_BYTES), 0);
            record.ifPresent(known -> records.add(new Located(new PackLocation(number, offset), known)));
            contents.position(contents.position() + LISTED_BYTES);
        }
        return Optional.of(records);
    }

    private static void put(UUID id, ByteBuffer into) {
        into.putLong(id.getMostSignificantBits()).putLong(id.getLeastSignificantBits());
    }

    static boolean isPadding(byte[] record, int from) {
        return Arrays.equals(record, from, record.length, new byte[ALIGNMENT], 0, record.length - from);
    }
}
