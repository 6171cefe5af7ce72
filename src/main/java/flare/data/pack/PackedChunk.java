package flare.data.pack;

import flare.chunk.BlockCrcs;
import flare.model.ChunkId;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.apache.pekko.util.ByteString;

/** A small chunk that is ready to be appended to a pack. Its checksums are precomputed to offload the writer thread. */
public final class PackedChunk {

    public static final int MAX_LENGTH = PackFile.MAX_LENGTH;

    private final ChunkId chunk;
    private final long generation;
    private final int length;
    private final int crc32c;
    private final BlockCrcs crcs;
    private final byte[] bytes;

    /** @param bytes the whole record; the contents of its header are ignored */
    PackedChunk(ChunkId chunk, long generation, int length, int crc32c, BlockCrcs crcs, byte[] bytes) {
        this.chunk = chunk;
        this.generation = generation;
        this.length = length;
        this.crc32c = crc32c;
        this.crcs = crcs;
        this.bytes = bytes;
    }

    /** @param pieces the data, at most {@link #MAX_LENGTH} bytes in total */
    public static PackedChunk of(ChunkId chunk, long generation, List<ByteString> pieces) {
        int length = pieces.stream().mapToInt(ByteString::size).sum();
        byte[] bytes = new byte[PackFile.copyBytes(length)];
        int at = PackFile.RECORD_HEADER_BYTES;
        for (ByteString piece : pieces) {
            piece.copyToArray(bytes, at, piece.size());
            at += piece.size();
        }
        int[] crcs = new int[BlockCrcs.blocks(length)];
        CRC32C crc = new CRC32C();
        ByteBuffer table = ByteBuffer.wrap(bytes, at, crcs.length * Integer.BYTES);
        for (int block = 0; block < crcs.length; block++) {
            int from = block * BlockCrcs.BLOCK_BYTES;
            crc.reset();
            crc.update(bytes, PackFile.RECORD_HEADER_BYTES + from, Math.min(BlockCrcs.BLOCK_BYTES, length - from));
            crcs[block] = (int) crc.getValue();
            table.putInt(crcs[block]);
        }
        BlockCrcs all = new BlockCrcs(crcs);
        return new PackedChunk(chunk, generation, length, all.fold(length), all, bytes);
    }

    public int length() {
        return length;
    }

    public int crc32c() {
        return crc32c;
    }

    public BlockCrcs crcs() {
        return crcs;
    }

    PackRecord record(Optional<PackLocation> replaces) {
        return new PackRecord(chunk, true, length, generation, replaces, 0, crc32c);
    }

    /** Returns the bytes that follow the record header. */
    ByteBuffer body() {
        return ByteBuffer.wrap(bytes, PackFile.RECORD_HEADER_BYTES, bytes.length - PackFile.RECORD_HEADER_BYTES);
    }
}
