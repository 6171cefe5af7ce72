package flare.model.layout;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Computes how much data fits on a set of disks with erasure coding.
 *
 * <p>A disk holds at most one shard of each stripe, and a zone at most {@code zoneLimit}. Stripes whose shard lengths
 * add up to {@code S} therefore fit if and only if
 *
 * <pre>sum over zones of min(zoneLimit * S, sum over the zone's disks of min(size, S)) >= width * S</pre>
 */
public final class StripeCapacity {

    /** The limit on data shards in an automatic scheme. Wider stripes save little space and are slower to rebuild. */
    private static final int MAX_AUTO_DATA = 8;

    /** The highest number of parity shards in an automatic scheme. */
    public static final int AUTO_PARITY = 2;

    public record Disk(String zone, long bytes) {
        public Disk {
            if (bytes < 0) {
                throw new IllegalArgumentException("A disk in zone " + zone + " has a negative size: " + bytes);
            }
        }
    }

    /** An upper bound on {@code S}: {@code shards} shards of every stripe must fit into {@code bytes} bytes. */
    private record Bound(long bytes, int shards) {}

    private StripeCapacity() {}

    /** Returns the number of data bytes that fit in full stripes, or 0 if the disks cannot hold a stripe. */
    public static long usableBytes(List<Disk> disks, Coding coding, int zoneLimit) {
        Collection<List<Disk>> zones =
                disks.stream().collect(Collectors.groupingBy(Disk::zone)).values();
        Bound bound = new Bound(disks.stream().mapToLong(Disk::bytes).sum(), coding.width());
        while (bound.bytes() > 0) {
            Bound next = tighten(bound, zones, coding.width(), Math.min(zoneLimit, coding.width()));
            if (next.shards() >= bound.shards()) {
                return bound.bytes() * coding.data() / bound.shards();
            }
            bound = next;
        }
        return 0;
    }

    /**
     * Returns the scheme with the most usable space, and the narrower one on a tie. The scheme has two parity shards,
     * or one if there are only three disks. Empty if the disks cannot hold any such scheme.
     */
    public static Optional<Coding> bestScheme(List<Disk> disks, FailureDomain domain) {
        int parity = disks.size() < Coding.MIN_DATA + AUTO_PARITY ? 1 : AUTO_PARITY;
        CodingPolicy policy = new CodingPolicy(Optional.empty(), true, domain);
        Optional<Coding> best = Optional.empty();
        long mostBytes = 0;
        for (int data = Coding.MIN_DATA; data <= MAX_AUTO_DATA; data++) {
            Coding coding = new Coding(data, parity);
            long bytes = usableBytes(disks, coding, policy.zoneLimit(coding));
            if (bytes > mostBytes) {
                best = Optional.of(coding);
                mostBytes = bytes;
            }
        }
        return best;
    }

    /**
     * Sets aside the disks and zones that are too large to be filled at the given bound. They hold as many shards of
     * every stripe as they may, so the remaining shards must fit on the remaining disks.
     */
    private static Bound tighten(Bound bound, Collection<List<Disk>> zones, int width, int zoneLimit) {
        long bytes = 0;
        int shards = width;
        for (List<Disk> zone : zones) {
            long smallDiskBytes = 0;
            int largeDisks = 0;
            for (Disk disk : zone) {
                if (disk.bytes() * bound.shards() > bound.bytes()) {
                    largeDisks++;
                } else {
                    smallDiskBytes += disk.bytes();
                }
            }
            if (smallDiskBytes * bound.shards() > (zoneLimit - largeDisks) * bound.bytes()) {
                shards -= zoneLimit;
            } else {
                shards -= largeDisks;
                bytes += smallDiskBytes;
            }
        }
        return new Bound(bytes, shards);
    }
}
