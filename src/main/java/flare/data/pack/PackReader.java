package flare.data.pack;

import flare.chunk.BlockCrcs;
import flare.data.disk.Disk;
import flare.data.pack.PackRecord.Located;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** Reads copies from packs and verifies their header, block checksums, data and padding. */
final class PackReader {

    private PackReader() {}

    /**
     * Fills the buffer from the given position. Returns false at the end of the file, and throws
     * {@link UnreadablePackException} after a read error.
     */
    static boolean fill(Disk.DiskFile file, long position, ByteBuffer into) throws IOException {
        try {
            while (into.hasRemaining()) {
                if (file.read(into, position + into.position()) < 0) {
                    return false;
                }
            }
            return true;
        } catch (ClosedChannelException e) {
            throw e;
        } catch (IOException e) {
            throw new UnreadablePackException(e);
        }
    }

    /** Like {@link #fill}, but also returns false after a read error. */
    static boolean tryFill(Disk.DiskFile file, long position, ByteBuffer into) throws IOException {
        try {
            return fill(file, position, into);
        } catch (UnreadablePackException e) {
            return false;
        }
    }

    static ReadResult read(PackFile format, Disk.DiskFile file, PackLocation location, int length) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(PackFile.copyBytes(length));
        if (!fill(file, location.offset(), bytes)) {
            return ReadResult.damaged("the record is truncated");
        }
        Optional<PackRecord> header = format.decode(bytes.flip(), location.offset());
        if (header.isEmpty()) {
            return ReadResult.damaged("header checksum mismatch");
        }
        PackRecord record = header.get();
        if (record.length() != length || !record.isCopy()) {
            return new ReadResult(record, null, "expected " + length + " bytes, found " + record.length());
        }
        byte[] content = bytes.array();
        int[] crcs = new int[BlockCrcs.blocks(length)];
        int tableAt = PackFile.RECORD_HEADER_BYTES + length;
        bytes.position(tableAt);
        for (int block = 0; block < crcs.length; block++) {
            crcs[block] = bytes.getInt();
        }
        BlockCrcs table = new BlockCrcs(crcs);
        if (table.fold(length) != record.crc32c()) {
            return new ReadResult(record, null, "the block checksums do not match the chunk checksum");
        }
        CRC32C crc = new CRC32C();
        for (int block = 0; block < crcs.length; block++) {
            int from = block * BlockCrcs.BLOCK_BYTES;
            crc.reset();
            crc.update(content, PackFile.RECORD_HEADER_BYTES + from, Math.min(BlockCrcs.BLOCK_BYTES, length - from));
            if ((int) crc.getValue() != crcs[block]) {
                return new ReadResult(record, null, "checksum mismatch in block " + block);
            }
        }
        if (!PackFile.isPadding(content, bytes.position())) {
            return new ReadResult(record, null, "invalid padding");
        }
        return new ReadResult(record, new PackedCopy(record, table, content), "");
    }

    static boolean isIntact(PackFile format, Disk.DiskFile file, Located located) throws IOException {
        return read(format, file, located.location(), located.record().length()).copy() != null;
    }

    /** The result of a read: the header if it is valid, and either the copy or the reason why it is corrupt. */
    record ReadResult(@Nullable PackRecord record, @Nullable PackedCopy copy, String fault) {

        private static ReadResult damaged(String fault) {
            return new ReadResult(null, null, fault);
        }
    }
}
