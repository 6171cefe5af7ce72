package flare.chunk;

import flare.model.ByteRange;
import flare.util.FlowStage;
import flare.util.memory.BufferPool;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.stage.AbstractInHandler;
import org.apache.pekko.stream.stage.AbstractOutHandler;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.apache.pekko.util.ByteString;

/**
 * Verifies a copy while it is read, and emits the requested range. No byte is emitted until its whole block has matched
 * its checksum, and the checksums themselves are verified against the chunk's record (invariant I9). The input is whole
 * blocks, split into buffers of any size. The stage fails with {@link CorruptBlockException} if a block is corrupt or
 * the input ends early.
 *
 * <p>This is a custom stage because block and buffer boundaries differ. All blocks that end in the same input buffer are emitted as one element, without copying.
 */
public final class BlockVerifier extends FlowStage<ByteString, ByteString> {

    private final BlockCrcs table;
    private final long chunkLength;
    private final ByteRange wanted;
    private final boolean checksBlocks;

    private BlockVerifier(BlockCrcs table, long chunkLength, ByteRange wanted, boolean checksBlocks) {
        this.table = table;
        this.chunkLength = chunkLength;
        this.wanted = wanted;
        this.checksBlocks = checksBlocks;
    }

    /**
     * Creates a verifier. Throws {@link CorruptBlockException} if the block checksums in {@code table} do not match the
     * chunk's recorded length and checksum.
     *
     * @param chunkLength the recorded length of the whole chunk
     * @param crc32c the recorded checksum of the whole chunk
     * @param wanted the range to emit; the input must start at its {@link #firstBlock}
     */
    public static BlockVerifier of(BlockCrcs table, long chunkLength, int crc32c, ByteRange wanted) {
        if (wanted.end() > chunkLength) {
            throw new IllegalArgumentException("Range " + wanted + " exceeds a chunk of " + chunkLength + " bytes");
        }
        if (table.size() != BlockCrcs.blocks(chunkLength) || table.fold(chunkLength) != crc32c) {
            throw new CorruptBlockException(
                    "the " + table.size() + " block checksums do not match the chunk's recorded length (" + chunkLength
                            + " bytes) and CRC32C (" + Integer.toHexString(crc32c) + ")");
        }
        return new BlockVerifier(table, chunkLength, wanted, true);
    }

    /** Returns a verifier for blocks that this process has checked against the same table. It still detects truncation. */
    public BlockVerifier forVerifiedBlocks() {
        return new BlockVerifier(table, chunkLength, wanted, false);
    }

    /** Returns the index of the block that contains the first byte of the range. */
    public static int firstBlock(ByteRange wanted) {
        return Math.toIntExact(wanted.offset() / BlockCrcs.BLOCK_BYTES);
    }

    /** Returns the number of blocks that the range overlaps. */
    public static int blockCount(ByteRange wanted) {
        return BlockCrcs.blocks(wanted.end()) - firstBlock(wanted);
    }

    /** Verifies blocks that are already in memory and returns the requested range. Throws if a block is corrupt. */
    public ByteString verify(ByteString blocks) {
        Blocks state = new Blocks();
        ByteString good = state.next(blocks);
        state.requireComplete();
        return good;
    }

    @Override
    public GraphStageLogic createLogic(Attributes attributes) {
        return new Logic();
    }

    private final class Blocks {

        private final RunningCrc crc = new RunningCrc();
        private final long endOfBlocks =
                Math.min(chunkLength, (long) BlockCrcs.blocks(wanted.end()) * BlockCrcs.BLOCK_BYTES);
        private int block = firstBlock(wanted);
        /** Chunk offset of the first byte that has not been emitted. {@code unchecked} starts at this offset. */
        private long released = (long) block * BlockCrcs.BLOCK_BYTES;

        private ByteString unchecked = ByteString.emptyByteString();

        /** Consumes a buffer. Returns the newly verified bytes that lie within the requested range. */
        ByteString next(ByteString bytes) {
            int checked = checksBlocks ? verifyBlocks(bytes) : bytes.size();
            if (checked == 0) {
                unchecked = unchecked.concat(bytes);
                return ByteString.emptyByteString();
            }
            boolean isAligned = checked == bytes.size();
            ByteString good =
                    BufferPool.concat(unchecked, isAligned ? bytes : BufferPool.replace(bytes, bytes.take(checked)));
            // Copy the start of the next block, because the reader of the verified bytes may release their array.
            unchecked = isAligned
                    ? ByteString.emptyByteString()
                    : ByteString.fromArrayUnsafe(bytes.drop(checked).toArray());
            ByteString wantedPart = trim(good);
            released += good.size();
            return wantedPart;
        }

        /** Verifies each block that ends within {@code bytes}. Returns the end offset of the last such block, or 0. */
        private int verifyBlocks(ByteString bytes) {
            int checked = 0;
            int at = 0;
            while (at < bytes.size() && blockStart() < endOfBlocks) {
                int blockBytes = (int) Math.min(BlockCrcs.BLOCK_BYTES, chunkLength - blockStart());
                int part = (int) Math.min(blockBytes - crc.length(), bytes.size() - at);
                crc.update(bytes, at, part);
                at += part;
                if (crc.length() == blockBytes) {
                    if (crc.value() != table.crc(block)) {
                        throw new CorruptBlockException("block " + block + " does not match its checksum");
                    }
                    crc.reset();
                    block++;
                    checked = at;
                }
            }
            return checked;
        }

        private long blockStart() {
            return (long) block * BlockCrcs.BLOCK_BYTES;
        }

        /** Trims {@code bytes} to the requested range. The bytes must start at chunk offset {@code released}. */
        private ByteString trim(ByteString bytes) {
            long from = Math.max(wanted.offset() - released, 0);
            long until = Math.min(wanted.end() - released, bytes.size());
            return from == 0 && until == bytes.size() ? bytes : bytes.slice((int) Math.min(from, until), (int) until);
        }

        boolean isComplete() {
            return released >= wanted.end();
        }

        void requireComplete() {
            if (!isComplete()) {
                throw new CorruptBlockException("the copy ended at byte " + (released + unchecked.size()) + " of "
                        + chunkLength + ", but the requested range ends at " + wanted.end());
            }
        }
    }

    private final class Logic extends GraphStageLogic {

        private final Blocks blocks = new Blocks();

        Logic() {
            super(shape);
            setHandler(in, new CopyHandler());
            setHandler(out, new AbstractOutHandler() {
                @Override
                public void onPull() {
                    pull(in);
                }
            });
        }

        private final class CopyHandler extends AbstractInHandler {
            @Override
            public void onPush() {
                ByteString good = blocks.next(grab(in));
                if (good.isEmpty()) {
                    pull(in);
                    return;
                }
                push(out, good);
                if (blocks.isComplete()) {
                    completeStage();
                }
            }

            @Override
            public void onUpstreamFinish() {
                // The stage completes itself after the last requested byte. If the input ends first, it was truncated.
                blocks.requireComplete();
            }
        }
    }
}
