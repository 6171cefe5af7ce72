package flare.data.pack;

import flare.chunk.BlockCrcs;
import flare.model.ChunkId;
import org.apache.pekko.util.ByteString;

/** A copy that has been read from its pack and fully verified. */
public final class PackedCopy {

    private final PackRecord record;
    private final BlockCrcs crcs;
    private final byte[] bytes;

    /** @param bytes the whole record, header included */
    PackedCopy(PackRecord record, BlockCrcs crcs, byte[] bytes) {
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

    /** Returns the data from {@code fromBlock} (inclusive) to {@code toBlock} (exclusive). */
    public ByteString bytes(int fromBlock, int toBlock) {
        int from = fromBlock * BlockCrcs.BLOCK_BYTES;
        int to = Math.min(length(), toBlock * BlockCrcs.BLOCK_BYTES);
        return ByteString.fromArrayUnsafe(bytes, PackFile.RECORD_HEADER_BYTES + from, to - from);
    }

    PackedChunk toChunk() {
        return new PackedChunk(record.chunk(), record.generation(), record.length(), record.crc32c(), crcs, bytes);
    }
}
