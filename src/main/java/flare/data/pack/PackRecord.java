package flare.data.pack;

import flare.model.ChunkId;
import java.util.Optional;

/**
 * What the header of a record says.
 *
 * @param isCopy whether data follows; if not, the record only ends another one
 * @param length of the data, 0 without
 * @param generation of the copy; of an end, the FREED index
 * @param ends the copy of the same chunk that counts no more once this record does
 * @param synced how much of the pack was durable when this was written
 * @param crc32c of the data
 */
record PackRecord(
        ChunkId chunk,
        boolean isCopy,
        int length,
        long generation,
        Optional<PackLocation> ends,
        int synced,
        int crc32c) {

    PackRecord {
        if (length < 0 || length > PackFile.MAX_LENGTH || (!isCopy && (length > 0 || ends.isEmpty()))) {
            throw new IllegalArgumentException(chunk + ": a record of " + length + " bytes, ending " + ends);
        }
    }

    static PackRecord end(ChunkId chunk, long freedIndex, PackLocation place) {
        return new PackRecord(chunk, false, 0, freedIndex, Optional.of(place), 0, 0);
    }

    PackRecord after(int nowSynced) {
        return new PackRecord(chunk, isCopy, length, generation, ends, nowSynced, crc32c);
    }

    /** Bytes it takes in a pack. */
    int bytes() {
        return isCopy ? PackFile.copyBytes(length) : PackFile.RECORD_HEADER_BYTES;
    }

    /** A record and where it lies. */
    record Located(PackLocation place, PackRecord record) {

        ChunkId chunk() {
            return record.chunk;
        }
    }
}
