package flare.admin;

import flare.admin.json.NodeStatus;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;

/** The disks of the data nodes. A shared disk counts once, and nodes that have not reported yet are omitted. */
final class Volumes {

    /** @param nodes the number of data nodes on this disk */
    record Volume(long totalBytes, long freeBytes, long reserveBytes, int nodes) {

        private Volume merge(Volume other) {
            return new Volume(
                    Math.max(totalBytes, other.totalBytes),
                    Math.min(freeBytes, other.freeBytes),
                    Math.max(reserveBytes, other.reserveBytes),
                    nodes + other.nodes);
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
                Volume volume = new Volume(node.totalBytes(), node.freeBytes(), Math.max(0, node.reserveBytes()), 1);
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

    private boolean canStore(long bytes, int copies, ToLongFunction<Volume> capacity) {
        long taken = 0;
        for (Volume volume : all) {
            long free = capacity.applyAsLong(volume);
            taken += bytes > free / volume.nodes() ? free : bytes * volume.nodes();
        }
        return taken >= bytes * copies;
    }
}
