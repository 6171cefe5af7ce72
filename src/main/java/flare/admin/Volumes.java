package flare.admin;

import flare.admin.json.NodeStatus;
import flare.model.layout.StripeCapacity;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/** The disks of the data nodes. A shared disk counts once, and nodes that have not reported yet are omitted. */
final class Volumes {

    /** @param zones the zone of each data node on this disk */
    record Volume(long totalBytes, long freeBytes, long reserveBytes, List<String> zones) {

        int nodes() {
            return zones.size();
        }

        private Volume merge(Volume other) {
            return new Volume(
                    Math.max(totalBytes, other.totalBytes),
                    Math.min(freeBytes, other.freeBytes),
                    Math.max(reserveBytes, other.reserveBytes),
                    Stream.concat(zones.stream(), other.zones.stream()).toList());
        }
    }

    private final Collection<Volume> all;

    private Volumes(Collection<Volume> all) {
        this.all = all;
    }

    static Volumes of(List<NodeStatus> nodes) {
        Map<String, Volume> volumes = new LinkedHashMap<>();
        for (NodeStatus node : nodes) {
            if (node.totalBytes() >= 0) {
                String volumeId = node.volume();
                String name = volumeId == null || volumeId.isEmpty() ? "node " + node.id() : volumeId;
                Volume volume = new Volume(
                        node.totalBytes(), node.freeBytes(), Math.max(0, node.reserveBytes()), List.of(node.zone()));
                volumes.merge(name, volume, Volume::merge);
            }
        }
        return new Volumes(volumes.values());
    }

    long sum(ToLongFunction<Volume> value) {
        return all.stream().mapToLong(value).sum();
    }

    /**
     * Returns the largest amount of user data that fits on the disks if each byte needs {@code copies} copies on
     * different nodes. A disk with n data nodes can therefore hold at most n copies of the same byte.
     */
    long usableBytes(int copies, ToLongFunction<Volume> capacity) {
        long fits = 0;
        long tooMany = sum(capacity) / copies + 1;
        while (tooMany - fits > 1) {
            long middle = fits + (tooMany - fits) / 2;
            if (canStore(middle, copies, capacity)) {
                fits = middle;
            } else {
                tooMany = middle;
            }
        }
        return fits;
    }

    /** Returns one disk per data node. The nodes on a shared disk split its capacity equally. */
    List<StripeCapacity.Disk> disks(ToLongFunction<Volume> capacity) {
        return all.stream()
                .flatMap(volume -> volume.zones().stream()
                        .map(zone -> new StripeCapacity.Disk(
                                zone, Math.max(0, capacity.applyAsLong(volume)) / volume.nodes())))
                .toList();
    }

    private boolean canStore(long bytes, int copies, ToLongFunction<Volume> capacity) {
        long taken = 0;
        for (Volume volume : all) {
            long free = capacity.applyAsLong(volume);
            taken += bytes > free / volume.nodes() ? free : bytes * volume.nodes();
        }
        return taken >= bytes * copies;
    }
}
