package flare.chunk;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.pekko.util.ByteString;

/**
 * A Reed-Solomon encoder that computes the parity shards of one stripe while its data shards stream by in order.
 *
 * <p>For {@code k} data shards, the zero-based parity shard {@code j} is the sum of {@code (2^j)^(k-1-i) * data[i]} in
 * {@link GaloisField}. Horner's rule computes it without knowing {@code k} in advance: for each data shard, multiply
 * the sum by {@code 2^j} and then add the shard. This formula is part of the stored format. Not thread-safe.
 */
public final class Parity {

    private final ShardBuffer[] sums;
    /** The length of the first data shard, or 0 until that shard has ended. */
    private int length;

    private int offset;

    /** Creates an encoder with {@code count} parity shards for data shards of at most {@code maxShardBytes}. */
    public Parity(int count, int maxShardBytes) {
        sums = new ShardBuffer[count];
        Arrays.setAll(sums, parity -> new ShardBuffer(maxShardBytes));
    }

    /** Adds the next bytes of the current data shard. No shard may be longer than the first. */
    public void update(ByteString bytes) {
        int limit = length == 0 ? sums[0].capacity() : length;
        if (bytes.size() > limit - offset) {
            throw new IllegalStateException("A data shard is longer than " + limit + " bytes");
        }
        scale(bytes.size());
        for (ShardBuffer sum : sums) {
            sum.multiplyAdd(1, bytes, offset);
        }
        offset += bytes.size();
    }

    /** Ends the current data shard. A shard that is shorter than the first counts as padded with zeros. */
    public void endShard() {
        if (offset == 0) {
            throw new IllegalStateException("A data shard must not be empty");
        }
        if (length == 0) {
            length = offset;
        }
        scale(length - offset);
        offset = 0;
    }

    /** Multiplies the next bytes of each sum by its base. The sums are still zero during the first shard. */
    private void scale(int bytes) {
        for (int parity = 1; parity < sums.length && length > 0; parity++) {
            for (int doubling = 0; doubling < parity; doubling++) {
                sums[parity].timesTwo(offset, bytes);
            }
        }
    }

    /** Returns the parity shards without copying them. The encoder must not be used afterward. */
    public List<ByteString> finish() {
        if (length == 0 || offset != 0) {
            throw new IllegalStateException("The last data shard has not ended");
        }
        List<ByteString> shards = new ArrayList<>();
        for (ShardBuffer sum : sums) {
            shards.add(sum.toByteString().take(length));
        }
        return shards;
    }
}
