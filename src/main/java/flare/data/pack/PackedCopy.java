package flare.data.pack;

import flare.chunk.BlockCrcs;
import flare.model.ChunkId;
import org.apache.pekko.util.ByteString;

/** A copy as it was read from its pack, whole and checked. */
public final class PackedCopy {

    private final PackLocation place;
    private final PackRecord record;
    private final BlockCrcs crcs;
    private final byte[] bytes;

    /** @param bytes the whole record, header included */
    PackedCopy(PackLocation place, PackRecord record, BlockCrcs crcs, byte[] bytes) {
        this.place = place;
        this.record = record;
        this.crcs = crcs;
        this.bytes = bytes;
    }

    public ChunkId chunk() {
        return record.chunk();
    }

    public long generation() {
        return record.generation();
    }

    public int length() {
        return record.length();
    }

    public int crc32c() {
        return record.crc32c();
    }

    public BlockCrcs crcs() {
        return crcs;
    }

    /** Data from one block up to another, which is left out. */
    public ByteString bytes(int fromBlock, int toBlock) {
        int from = fromBlock * BlockCrcs.BLOCK_BYTES;
        int to = Math.min(length(), toBlock * BlockCrcs.BLOCK_BYTES);
        return ByteString.fromArrayUnsafe(bytes, PackFile.RECORD_HEADER_BYTES + from, to - from);
    }

    PackLocation place() {
        return place;
    }

    /** What follows the header, to be written again as it is. */
    PackedChunk again() {
        return new PackedChunk(record.chunk(), record.generation(), record.length(), record.crc32c(), crcs, bytes);
    }
}
