package flare.model.layout;

import flare.model.Fault;
import flare.model.FlareException;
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

    /** Blobs of up to this size are always replicated. */
    public static final int SMALL_BLOB_BYTES = 256 * 1024;

    /** Returns the scheme for a blob of the given size, or empty if the blob is replicated. */
    public Optional<Coding> schemeFor(long blobBytes) {
        return blobBytes <= SMALL_BLOB_BYTES ? Optional.empty() : scheme;
    }

    /** Returns the maximum number of shards of one stripe that a zone may hold. */
    public int zoneLimit(Coding coding) {
        return domain == FailureDomain.ZONE ? coding.parity() : coding.width();
    }

    /** Fails with CONFLICT if the copies are lowered so that small objects would survive fewer failures than stripes. */
    public void requireEnoughCopies(int currentCopies, int newCopies) {
        if (scheme.isPresent()
                && newCopies < currentCopies
                && newCopies <= scheme.get().parity()) {
            throw new FlareException(
                    Fault.CONFLICT,
                    "Cannot lower copies to " + newCopies + ": with coding " + scheme.get() + ", small objects need "
                            + (scheme.get().parity() + 1) + " copies to survive as many failures as large ones."
                            + " Set a scheme with fewer parity shards, or coding=off, first");
        }
    }

    /** Returns the number of shards of one stripe that a set of nodes can hold, given the zone of each node. */
    public int slots(Coding coding, List<String> zones) {
        return zones.stream().collect(Collectors.groupingBy(zone -> zone, Collectors.counting())).values().stream()
                .mapToInt(nodes -> (int) Math.min(nodes, zoneLimit(coding)))
                .sum();
    }
}
