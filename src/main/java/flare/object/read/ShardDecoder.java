package flare.object.read;

import flare.chunk.BlockCrcs;
import flare.chunk.BlockVerifier;
import flare.chunk.CorruptBlockException;
import flare.chunk.CrcCombiner;
import flare.chunk.ParityMatrix;
import flare.chunk.RunningCrc;
import flare.chunk.ShardBuffer;
import flare.model.ByteRange;
import flare.model.layout.ChunkRecord;
import flare.model.layout.Stripe;
import flare.util.memory.BufferPool;
import java.util.Arrays;
import java.util.List;
import org.apache.pekko.util.ByteString;

/**
 * The arithmetic of one attempt to reconstruct a range of a data shard. It determines the bytes to read from each
 * source, adds them up, and verifies the sum against the shard's recorded checksum (E5). It does no I/O.
 *
 * <p>The record has only the checksum of the whole shard, so in general the whole shard must be computed. However, if
 * the shard is the plain XOR of its sources, the checksums of its blocks follow from those of the sources, because a
 * CRC is linear. Only the requested blocks are then computed. Not thread-safe.
 */
final class ShardDecoder implements Decoder {

    private static final int BLOCK_BYTES = BlockCrcs.BLOCK_BYTES;
    /** The CRC32C of n zero bytes is this value, shifted by n bytes and then inverted. */
    private static final int CRC_INITIAL_VALUE = -1;

    private final ChunkRecord target;
    private final ByteRange wanted;
    private final List<ChunkRecord> sources;
    private final int[] factors;
    /** The length to which all shards of the stripe count as padded with zeros. */
    private final long paddedLength;

    private final boolean partial;
    /** The range of the padded shard that is computed. */
    private final ByteRange computed;

    private final int[] addedBytes;
    private ShardBuffer sum = new ShardBuffer(0);

    ShardDecoder(Stripe stripe, ChunkRange range, List<ChunkRecord> sources) {
        this.target = range.chunk();
        this.wanted = range.wanted();
        this.sources = List.copyOf(sources);
        this.factors = ParityMatrix.factors(
                stripe.positionOf(target.id()),
                sources.stream().map(source -> stripe.positionOf(source.id())).toList());
        this.paddedLength = stripe.shards().get(0).length();
        this.partial = Arrays.stream(factors).allMatch(factor -> factor == 1)
                && BlockVerifier.blockCount(wanted) < BlockCrcs.blocks(target.length());
        long from = (long) BlockVerifier.firstBlock(wanted) * BLOCK_BYTES;
        long until = Math.min(paddedLength, (long) BlockCrcs.blocks(wanted.end()) * BLOCK_BYTES);
        this.computed = partial ? new ByteRange(from, until - from) : new ByteRange(0, target.length());
        this.addedBytes = new int[sources.size()];
    }

    @Override
    public long bufferBytes() {
        return computed.length();
    }

    /**
     * Returns the range to read from a source. If a short source ends before the computed range, its last byte is read
     * and ignored, because its block checksums are still needed.
     */
    @Override
    public ByteRange rangeOf(int source) {
        long until = Math.min(computed.end(), sources.get(source).length());
        long from = Math.min(computed.offset(), until - 1);
        return new ByteRange(from, until - from);
    }

    @Override
    public void add(int source, ByteString bytes) {
        if (sum.capacity() == 0) {
            sum = new ShardBuffer(Math.toIntExact(computed.length()));
        }
        if (sources.get(source).length() > computed.offset()) {
            sum.multiplyAdd(factors[source], bytes, addedBytes[source]);
            addedBytes[source] += bytes.size();
        }
        BufferPool.release(bytes);
    }

    @Override
    public List<ByteString> verify(List<BlockCrcs> tables) {
        ByteString all = sum.toByteString();
        sum = new ShardBuffer(0);
        if (partial) {
            int paddedCrc = appendZeros(target.crc32c(), paddedLength - target.length());
            return List.of(BlockVerifier.of(xor(tables), paddedLength, paddedCrc, wanted)
                    .verify(all));
        }
        requireMatch(target, all);
        return List.of(all.slice((int) wanted.offset(), (int) wanted.end()));
    }

    static void requireMatch(ChunkRecord target, ByteString all) {
        RunningCrc crc = new RunningCrc();
        crc.update(all);
        if (crc.value() != target.crc32c()) {
            throw new CorruptBlockException(String.format(
                    "expected CRC32C %08x for shard %s, but computed %08x", target.crc32c(), target.id(), crc.value()));
        }
    }

    /** Returns the block checksums of the XOR of the padded sources. */
    private BlockCrcs xor(List<BlockCrcs> tables) {
        int[] crcs = new int[BlockCrcs.blocks(paddedLength)];
        for (int block = 0; block < crcs.length; block++) {
            long start = (long) block * BLOCK_BYTES;
            long end = Math.min(paddedLength, start + BLOCK_BYTES);
            int zeros = appendZeros(0, end - start);
            crcs[block] = zeros;
            for (int source = 0; source < sources.size(); source++) {
                long length = sources.get(source).length();
                if (length > start) {
                    crcs[block] ^= zeros ^ appendZeros(tables.get(source).crc(block), Math.max(0, end - length));
                }
            }
        }
        return new BlockCrcs(crcs);
    }

    private static int appendZeros(int crc, long count) {
        return CrcCombiner.combineCrc32c(crc ^ CRC_INITIAL_VALUE, CRC_INITIAL_VALUE, count);
    }
}
