package flare.metadata;

import flare.model.layout.CodingPolicy;

/**
 * Replicated cluster-wide settings. The configuration file only provides their initial values.
 *
 * @param wantedCopies the number of copies per replicated chunk
 * @param chunkBytes the size of every chunk of a replicated blob except the last
 * @param placementStrategy {@code round-robin} or {@code consistent-hash}
 */
public record ClusterSettings(int wantedCopies, int chunkBytes, String placementStrategy, CodingPolicy coding) {

    /** Creates settings without erasure coding. */
    public ClusterSettings(int wantedCopies, int chunkBytes, String placementStrategy) {
        this(wantedCopies, chunkBytes, placementStrategy, CodingPolicy.OFF);
    }
}
