package flare.object.write;

import flare.chunk.BlockCrcs;
import flare.model.ByteSize;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.layout.Coding;
import java.util.Optional;

/**
 * The dimensions of one upload's stripes. Shards are as long as memory allows, and divide a body of known length evenly,
 * so that its last stripe is nearly full and its parity wastes no space.
 *
 * @param shardBytes the stored length of every data shard except the last; a whole number of blocks, and therefore of
 *     encryption frames
 * @param stripesInFlight the number of stripes that may hold parity buffers at the same time
 */
record StripeLayout(Coding coding, int shardBytes, int stripesInFlight) {

    /**
     * The limit on the shards of one upload. The commit command lists them all, with up to 33 bytes each, and a metadata
     * command is limited to just under 4 MiB by default.
     */
    static final int MAX_SHARDS = 100_000;

    private static final int MAX_SHARD_BYTES = 4 * 1024 * 1024;

    /** Shorter shards limit the parity that is wasted on a last stripe of unpredictable length. */
    private static final int UNKNOWN_LENGTH_SHARD_BYTES = 1024 * 1024;

    /** Halving the shards again would save no memory, because {@link ChunkFanOut} would then retain them whole. */
    private static final int MIN_SHARD_LIMIT_BYTES = 2 * ChunkFanOut.REPLAY_BYTES;

    /** An upload overlaps two stripes only if this many uploads like it fit into the available memory. */
    private static final int OVERLAP_HEADROOM_FACTOR = 8;

    /** An upload shortens its shards until this many uploads like it fit into the available memory. */
    private static final int HEADROOM_FACTOR = 16;

    /**
     * Returns the scheme to write if a stripe can have only {@code slots} shards. A narrower stripe keeps all its parity.
     * Returns empty if the body must be replicated instead.
     */
    static Optional<Coding> narrow(Coding scheme, int slots) {
        int data = Math.min(scheme.data(), slots - scheme.parity());
        return data < Coding.MIN_DATA ? Optional.empty() : Optional.of(new Coding(data, scheme.parity()));
    }

    /**
     * Chooses a layout that leaves memory for other uploads. Stripes overlap only if three quarters of the limit stay
     * free, and shards are as short as possible unless half of it stays free. Even the smallest layout may exceed the
     * available memory. Throws ENTITY_TOO_LARGE if no layout can ever hold the body.
     *
     * @param storedBytes the body's length after encryption, or empty if it is unknown
     * @param limitBytes the memory for the parity of all uploads, of which {@code availableBytes} are free
     */
    static StripeLayout choose(Coding coding, Optional<Long> storedBytes, long availableBytes, long limitBytes) {
        long knownBytes = storedBytes.orElse(0L);
        int limit = storedBytes.isPresent() ? MAX_SHARD_BYTES : UNKNOWN_LENGTH_SHARD_BYTES;
        if (knownBytes > capacity(coding, limit)) {
            throw tooLarge(coding, limit);
        }
        StripeLayout layout = withShardLimit(coding, storedBytes, limit);
        StripeLayout overlapping = new StripeLayout(coding, layout.shardBytes, 2);
        boolean severalStripes = storedBytes.orElse(Long.MAX_VALUE) > (long) coding.data() * layout.shardBytes;
        long overlapBytes = Math.min(availableBytes / OVERLAP_HEADROOM_FACTOR, availableBytes - limitBytes / 4 * 3);
        if (severalStripes && overlapping.memoryBytes() <= overlapBytes) {
            return overlapping;
        }
        long allowedBytes = Math.min(availableBytes / HEADROOM_FACTOR, availableBytes - limitBytes / 2);
        while (limit > MIN_SHARD_LIMIT_BYTES
                && layout.memoryBytes() > allowedBytes
                && knownBytes <= capacity(coding, limit / 2)) {
            limit /= 2;
            layout = withShardLimit(coding, storedBytes, limit);
        }
        if (layout.memoryBytes() > limitBytes) {
            throw new FlareException(
                    Fault.ENTITY_TOO_LARGE,
                    "The upload needs " + new ByteSize(layout.memoryBytes()).format()
                            + " of memory for its parity, but the server's heap allows only "
                            + new ByteSize(limitBytes).format()
                            + ". Use a multipart upload with smaller parts, or give the server a larger heap.");
        }
        return layout;
    }

    /** Throws ENTITY_TOO_LARGE if the zero-based stripe is beyond the limit. Only a body of unknown length gets there. */
    void requireStripeAllowed(int stripe) {
        if (stripe >= MAX_SHARDS / coding.width()) {
            throw tooLarge(coding, shardBytes);
        }
    }

    /** Returns the stored length of the largest body that fits into {@link #MAX_SHARDS} shards. */
    private static long capacity(Coding coding, int shardBytes) {
        return (long) (MAX_SHARDS / coding.width()) * coding.data() * shardBytes;
    }

    private static FlareException tooLarge(Coding coding, int shardBytes) {
        return new FlareException(
                Fault.ENTITY_TOO_LARGE,
                "The upload exceeds the limit of " + new ByteSize(capacity(coding, shardBytes)).format()
                        + " for one request with the erasure coding scheme " + coding
                        + ". Use a multipart upload with smaller parts.");
    }

    private static StripeLayout withShardLimit(Coding coding, Optional<Long> storedBytes, int limit) {
        if (storedBytes.isEmpty()) {
            return new StripeLayout(coding, limit, 1);
        }
        long stripes = Math.ceilDiv(storedBytes.get(), (long) coding.data() * limit);
        long blocks = Math.ceilDiv(storedBytes.get(), stripes * coding.data() * BlockCrcs.BLOCK_BYTES);
        return new StripeLayout(coding, Math.toIntExact(blocks * BlockCrcs.BLOCK_BYTES), 1);
    }

    StripeLayout withoutOverlap() {
        return new StripeLayout(coding, shardBytes, 1);
    }

    /** Returns the memory for the parity, and for short data shards, which are retained until they are durable. */
    long memoryBytes() {
        int buffers = shardBytes <= ChunkFanOut.REPLAY_BYTES ? coding.width() : coding.parity();
        return (long) stripesInFlight * buffers * shardBytes;
    }

    /** Returns the number of data shards in the zero-based stripe of a body of the given stored length. */
    int dataShards(int stripe, long storedBytes) {
        long remaining = Math.ceilDiv(storedBytes, shardBytes) - (long) stripe * coding.data();
        return (int) Math.min(coding.data(), remaining);
    }
}
