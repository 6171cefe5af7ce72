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

/** Reads copies from packs, all of them checked: header, table, each block, and the bytes behind. */
final class PackReader {

    private PackReader() {}

    /**
     * Fills the buffer from a position on; false if the file ends before, or the disk can't read it. Another failure says
     * nothing of the bytes, and is thrown.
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
            return false;
        }
    }

    /** The copy at a place, or what is wrong with it. */
    static Found read(PackFile format, Disk.DiskFile file, PackLocation place, int length) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(PackFile.copyBytes(length));
        if (!fill(file, place.offset(), bytes)) {
            return Found.damaged("it can't be read");
        }
        Optional<PackRecord> header = format.decode(bytes.flip(), place.offset());
        if (header.isEmpty()) {
            return Found.damaged("its header does not match its checksum");
        }
        PackRecord record = header.get();
        if (record.length() != length || !record.isCopy()) {
            return new Found(record, null, "it has " + record.length() + " bytes, not " + length);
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
            return new Found(record, null, "its table does not fold to its checksum");
        }
        CRC32C crc = new CRC32C();
        for (int block = 0; block < crcs.length; block++) {
            int from = block * BlockCrcs.BLOCK_BYTES;
            crc.reset();
            crc.update(content, PackFile.RECORD_HEADER_BYTES + from, Math.min(BlockCrcs.BLOCK_BYTES, length - from));
            if ((int) crc.getValue() != crcs[block]) {
                return new Found(record, null, "block " + block + " does not match its checksum");
            }
        }
        if (!PackFile.isPadding(content, bytes.position())) {
            return new Found(record, null, "it does not end as it should");
        }
        return new Found(record, new PackedCopy(place, record, table, content), "");
    }

    static boolean isWhole(PackFile format, Disk.DiskFile file, Located located) throws IOException {
        return read(format, file, located.place(), located.record().length()).copy() != null;
    }

    /**
     * @param record what the header says, if that is right
     * @param fault why there is no copy
     */
    record Found(@Nullable PackRecord record, @Nullable PackedCopy copy, String fault) {

        private static Found damaged(String fault) {
            return new Found(null, null, fault);
        }
    }
}
