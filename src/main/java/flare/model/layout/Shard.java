package flare.model.layout;

/**
 * The role of a chunk in a stripe.
 *
 * @param coding the scheme of the chunk's blob
 * @param parity 0 for a data shard, or the one-based number of a parity shard
 */
public record Shard(Coding coding, int parity) {

    public Shard {
        if (parity < 0 || parity > coding.parity()) {
            throw new IllegalArgumentException("The scheme " + coding + " has no parity shard " + parity);
        }
    }
}
