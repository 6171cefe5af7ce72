package flare.data.pack;

import flare.model.ChunkId;
import java.util.Optional;

/**
 * The header of a record in a pack.
 *
 * @param isCopy true if data follows, false if the record is a tombstone
 * @param length the length of the data, or 0 for a tombstone
 * @param generation the copy's generation; for a tombstone, the log index at which the chunk was freed
 * @param deletes the location of an earlier copy of the same chunk that this record deletes or replaces
 * @param synced the number of bytes of the pack that were durable when this record was written
 * @param crc32c the checksum of the data
 */
record PackRecord(
        ChunkId chunk,
        boolean isCopy,
        int length,
        long generation,
        Optional<PackLocation> deletes,
        int synced,
        int crc32c) {

    PackRecord {
        if (length < 0 || length > PackFile.MAX_LENGTH || (!isCopy && (length > 0 || deletes.isEmpty()))) {
            throw new IllegalArgumentException(
                    "Invalid record for chunk " + chunk + ": length " + length + ", deletes " + deletes);
        }
    }

    static PackRecord tombstone(ChunkId chunk, long freedIndex, PackLocation location) {
        return new PackRecord(chunk, false, 0, freedIndex, Optional.of(location), 0, 0);
    }

    PackRecord withSynced(int nowSynced) {
        return new PackRecord(chunk, isCopy, length, generation, deletes, nowSynced, crc32c);
    }

    int bytes() {
        return isCopy ? PackFile.copyBytes(length) : PackFile.RECORD_HEADER_BYTES;
    }

    record Located(PackLocation location, PackRecord record) {

        ChunkId chunk() {
            return record.chunk;
        }
    }
}
