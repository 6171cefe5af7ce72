package flare.object.read;

import flare.chunk.BlockCrcs;
import flare.chunk.ParityMatrix;
import flare.chunk.ShardBuffer;
import flare.model.ByteRange;
import flare.model.layout.ChunkRecord;
import flare.model.layout.Stripe;
import flare.util.memory.BufferPool;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.pekko.util.ByteString;

/**
 * Produces several data shards of a stripe from one pass over its sources. It keeps the shards that are sources
 * themselves, and computes the others. Shards are identified by their position in the stripe.
 */
final class StripeDecoder implements Decoder {

    private final Stripe stripe;
    private final List<ChunkRange> ranges;
    private final List<Integer> sources;
    private final int[] addedBytes;
    private final List<Sum> sums = new ArrayList<>();
    /** The bytes of each requested shard, by position. */
    private final Map<Integer, ByteString> shards = new HashMap<>();

    /** A shard that is being computed. */
    private final class Sum {
        final int position;
        final List<Integer> inputs;
        final int[] factors;
        ShardBuffer buffer = new ShardBuffer(0);

        Sum(int position, List<Integer> inputs) {
            this.position = position;
            this.inputs = inputs;
            this.factors = ParityMatrix.factors(position, inputs);
        }

        void add(int input, ByteString bytes, int offset) {
            int length = Math.toIntExact(record(position).length());
            if (inputs.contains(input) && offset < length) {
                buffer = buffer.capacity() == 0 ? new ShardBuffer(length) : buffer;
                buffer.multiplyAdd(factors[inputs.indexOf(input)], bytes.take(length - offset), offset);
            }
        }
    }

    StripeDecoder(Stripe stripe, List<ChunkRange> ranges, List<ChunkRecord> sources) {
        this.stripe = stripe;
        this.ranges = ranges;
        this.sources = sources.stream().map(this::positionOf).toList();
        this.addedBytes = new int[sources.size()];
        List<Integer> known = new ArrayList<>(this.sources);
        for (ChunkRange range : ranges) {
            int position = positionOf(range.chunk());
            shards.put(position, ByteString.emptyByteString());
            if (!known.contains(position)) {
                // The last unknown shard is the XOR of the other data shards and the first parity shard, which is
                // cheaper.
                List<Integer> xorInputs = IntStream.rangeClosed(0, stripe.dataShards())
                        .filter(other -> other != position)
                        .boxed()
                        .toList();
                sums.add(new Sum(position, known.containsAll(xorInputs) ? xorInputs : this.sources));
                known.add(position);
            }
        }
    }

    @Override
    public long bufferBytes() {
        return ranges.stream().mapToLong(range -> range.chunk().length()).sum();
    }

    @Override
    public ByteRange rangeOf(int source) {
        return new ByteRange(0, record(sources.get(source)).length());
    }

    @Override
    public void add(int source, ByteString bytes) {
        int position = sources.get(source);
        sums.forEach(sum -> sum.add(position, bytes, addedBytes[source]));
        addedBytes[source] += bytes.size();
        if (shards.containsKey(position)) {
            shards.merge(position, bytes, ByteString::concat);
        } else {
            BufferPool.release(bytes);
        }
    }

    @Override
    public List<ByteString> verify(List<BlockCrcs> tables) {
        try {
            while (!sums.isEmpty()) {
                Sum sum = sums.remove(0);
                ByteString shard = sum.buffer.toByteString();
                ShardDecoder.requireMatch(record(sum.position), shard);
                shards.put(sum.position, shard);
                sums.forEach(later -> later.add(sum.position, shard, 0));
            }
            return ranges.stream()
                    .map(range -> shards.getOrDefault(positionOf(range.chunk()), ByteString.emptyByteString())
                            .slice((int) range.wanted().offset(), (int)
                                    range.wanted().end()))
                    .toList();
        } finally {
            // The finished stream may keep this decoder in memory.
            sums.clear();
            shards.clear();
        }
    }

    private int positionOf(ChunkRecord shard) {
        return stripe.positionOf(shard.id());
    }

    private ChunkRecord record(int position) {
        return stripe.shards().get(position);
    }
}
