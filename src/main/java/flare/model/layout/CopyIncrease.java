package flare.model.layout;

import flare.model.ByteSize;
import java.util.Map;
import java.util.Optional;

/**
 * The copies that a coding scheme adds to the replicated data. A scheme raises the number of copies to one more than its
 * number of parity shards, and the number applies to existing data too.
 *
 * @param replicatedBytes the logical size of the data that is stored as copies
 */
public record CopyIncrease(int from, int to, long replicatedBytes) {

    /**
     * Returns the increase that the scheme causes, or empty if there are enough copies already.
     *
     * @param storedBytes the logical size of all data on the data nodes
     * @param codedBytes the part of that size that is stored in each scheme
     */
    public static Optional<CopyIncrease> of(int copies, Coding scheme, long storedBytes, Map<Coding, Long> codedBytes) {
        long coded = codedBytes.values().stream().mapToLong(Long::longValue).sum();
        return copies > scheme.parity()
                ? Optional.empty()
                : Optional.of(new CopyIncrease(copies, scheme.parity() + 1, Math.max(0, storedBytes - coded)));
    }

    public long additionalBytes() {
        return replicatedBytes * (to - from);
    }

    /** Returns a phrase that follows the name of the scheme in a message. */
    public String describe() {
        return "raises copies from " + from + " to " + to + ", so the " + new ByteSize(replicatedBytes).format()
                + " of existing replicated data need an additional " + new ByteSize(additionalBytes()).format();
    }
}
