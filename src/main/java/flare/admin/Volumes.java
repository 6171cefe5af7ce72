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

        private Volume and(Volume other) {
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
                String told = node.volume();
                String name = told == null || told.isEmpty() ? "node " + node.id() : told;
                Volume volume = new Volume(node.totalBytes(), node.freeBytes(), Math.max(0, node.reserveBytes()), 1);
                volumes.merge(name, volume, Volume::and);
            }
        }
        return new Volumes(volumes.values());
    }

    long sum(ToLongFunction<Volume> figure) {
        return all.stream().mapToLong(figure).sum();
    }

    /**
     * Returns the largest number of bytes that fits if each byte has {@code copies} copies on different nodes. A disk
     * therefore holds at most one copy of a byte for each of its nodes.
     */
    long fits(int copies, ToLongFunction<Volume> room) {
        long fits = 0;
        long tooMany = sum(room) / copies + 1;
        while (tooMany - fits > 1) {
            long middle = fits + (tooMany - fits) / 2;
            if (takes(middle, copies, room)) {
                fits = middle;
            } else {
                tooMany = middle;
            }
        }
        return fits;
    }

    private boolean takes(long bytes, int copies, ToLongFunction<Volume> room) {
        long taken = 0;
        for (Volume volume : all) {
            long free = room.applyAsLong(volume);
            taken += bytes > free / volume.nodes() ? free : bytes * volume.nodes();
        }
        return taken >= bytes * copies;
    }
}
