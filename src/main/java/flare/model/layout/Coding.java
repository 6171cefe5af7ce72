package flare.model.layout;

/**
 * An erasure coding scheme, written as {@code data+parity}. Stripe {@code s} of a blob starts at the ordinal
 * {@code s * width()}, and consists of its data shards followed by its parity shards. Only the blob's last stripe can
 * have fewer than {@code data} data shards.
 */
public record Coding(int data, int parity) {

    public static final int MIN_DATA = 2;
    /** The limits within which every combination of lost shards can be reconstructed. */
    public static final int MAX_DATA = 16;

    public static final int MAX_PARITY = 4;

    public Coding {
        if (data < MIN_DATA || data > MAX_DATA || parity < 1 || parity > MAX_PARITY) {
            throw new IllegalArgumentException("Invalid coding scheme " + data + "+" + parity + ": a scheme needs "
                    + MIN_DATA + " to " + MAX_DATA + " data shards and 1 to " + MAX_PARITY + " parity shards");
        }
    }

    /** Returns the number of shards in a full stripe. */
    public int width() {
        return data + parity;
    }

    /** Returns the disk space that full stripes use for each byte of data. */
    public double spaceFactor() {
        return (double) width() / data;
    }

    /** Returns the number of shards beyond its data shards that a stripe needs before a write is acknowledged. */
    public int requiredSpares() {
        return (parity + 1) / 2;
    }

    /** Returns the ordinal of the first shard of the stripe that contains the given ordinal. */
    public int firstOrdinal(int ordinal) {
        return ordinal - ordinal % width();
    }

    /** Returns the ordinal of a data shard, given its zero-based index among the blob's data shards. */
    public int ordinalOfData(int index) {
        return Math.addExact(index, index / data * parity);
    }

    /** Returns the index among the blob's data shards of the data shard with the given ordinal. */
    public int dataIndex(int ordinal) {
        return ordinal - ordinal / width() * parity;
    }

    @Override
    public String toString() {
        return data + "+" + parity;
    }
}
