package flare.placement;

import flare.model.ChunkId;
import flare.model.NodeId;
import java.util.List;

/**
 * Weighted rendezvous hashing: each node gets a score from a hash of chunk and node, and the highest scores win. The
 * result is the same on every machine. Adding or removing a node moves only that node's share of the copies, which is
 * proportional to its weight.
 */
final class Rendezvous {

    /** 2^-53. Multiplying a 53-bit integer by this constant gives a value in [0, 1). */
    private static final double UNIT = 0x1.0p-53;

    private Rendezvous() {}

    static List<NodeId> choose(ChunkId chunk, PlacementRequest request, PlacementMap map) {
        double[] preference = new double[map.usable().size()];
        for (int i = 0; i < preference.length; i++) {
            preference[i] = score(chunk, map.usable().get(i));
        }
        return ZoneSpread.choose(map, preference, request);
    }

    /**
     * Returns -weight / ln(u) for a uniform u in (0, 1), so that a node wins in proportion to its weight.
     */
    static double score(ChunkId chunk, Candidate candidate) {
        // Use StrictMath, whose results are identical on every machine, because all API nodes must agree.
        return -candidate.weight() / StrictMath.log(uniform(chunk, candidate));
    }

    /**
     * Chooses the nodes of a stripe by Pareto sampling (Rosen, 1997), which scores each node by the odds of its share.
     * {@link #score} is proportional only for the first pick, so a wide stripe would overfill the small nodes.
     */
    static List<NodeId> chooseStripe(ChunkId first, StripeShares shares, PlacementMap map) {
        double[] preference = new double[map.usable().size()];
        for (int i = 0; i < preference.length; i++) {
            preference[i] =
                    odds(shares.of(i)) * odds(uniform(first, map.usable().get(i)));
        }
        return shares.choose(preference);
    }

    static long hash(ChunkId chunk) {
        long hash = mix(chunk.blob().session());
        hash = mix(hash ^ chunk.blob().counter());
        return mix(hash ^ chunk.ordinal());
    }

    private static double uniform(ChunkId chunk, Candidate candidate) {
        return ((mix(hash(chunk) ^ candidate.node().value()) >>> 11) + 0.5) * UNIT;
    }

    private static double odds(double probability) {
        return probability / Math.max(1 - probability, StripeShares.EPSILON);
    }

    /** The SplitMix64 finalizer, including its increment so that 0 does not map to 0. */
    private static long mix(long value) {
        long z = value + 0x9E3779B97F4A7C15L;
        z = (z ^ (z >>> 30)) * 0xBF58476D1CE4E5B9L;
        z = (z ^ (z >>> 27)) * 0x94D049BB133111EBL;
        return z ^ (z >>> 31);
    }
}
