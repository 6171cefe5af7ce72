package flare.model.layout;

import java.util.Optional;

/**
 * The cluster's erasure coding settings, which apply to new writes.
 *
 * @param scheme the scheme to write, or empty to write copies
 * @param auto true if the coordinator chooses the scheme. The scheme is then empty until there are enough nodes.
 */
public record CodingPolicy(Optional<Coding> scheme, boolean auto, FailureDomain domain) {

    public static final CodingPolicy OFF = new CodingPolicy(Optional.empty(), false, FailureDomain.DISK);

    /** Returns the maximum number of shards of one stripe that a zone may hold. */
    public int zoneLimit(Coding coding) {
        return domain == FailureDomain.ZONE ? coding.parity() : coding.width();
    }
}
