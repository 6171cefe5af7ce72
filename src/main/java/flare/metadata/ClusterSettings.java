package flare.metadata;

/**
 * Replicated cluster-wide settings. The configuration file only provides their initial values.
 *
 * @param wantedCopies the number of copies per chunk
 * @param chunkBytes the size of every chunk of an object except the last
 * @param placementStrategy {@code round-robin} or {@code consistent-hash}
 */
public record ClusterSettings(int wantedCopies, int chunkBytes, String placementStrategy) {}
