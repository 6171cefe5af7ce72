package flare.model.layout;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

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

    /** Returns the number of shards of one stripe that a set of nodes can hold, given the zone of each node. */
    public int slots(Coding coding, List<String> zones) {
        return zones.stream().collect(Collectors.groupingBy(zone -> zone, Collectors.counting())).values().stream()
                .mapToInt(nodes -> (int) Math.min(nodes, zoneLimit(coding)))
                .sum();
    }
}
