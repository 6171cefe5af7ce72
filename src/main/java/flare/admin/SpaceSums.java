package flare.admin;

import flare.admin.json.NodeStatus;
import flare.admin.json.SpaceTotals;
import flare.metadata.ClusterSettings;
import flare.metadata.ClusterState;
import flare.metadata.Query;
import flare.model.layout.Coding;
import flare.model.layout.CodingPolicy;
import flare.model.layout.StripeCapacity;
import flare.object.Quorum;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToLongFunction;

/** Sums the space of all nodes into the cluster's totals. */
final class SpaceSums {

    private SpaceSums() {}

    static SpaceTotals of(Query.Space space, List<NodeStatus> nodes, Optional<ClusterState> cluster, int writeQuorum) {
        if (cluster.isEmpty()) {
            return of(space, nodes, 1, CodingPolicy.OFF, writeQuorum);
        }
        ClusterSettings settings = cluster.get().settings();
        SpaceTotals all = of(space, nodes, settings.wantedCopies(), settings.coding(), writeQuorum);
        if (settings.declared().isEmpty()) {
            return all;
        }
        Map<String, SpaceTotals.Capacity> rooms = new LinkedHashMap<>();
        for (ClusterSettings own : settings.classes()) {
            rooms.put(
                    settings.nameOf(own.diskClass()).orElseThrow(),
                    of(space, NodeStatus.inClass(nodes, own.diskClass()), own.wantedCopies(), own.coding(), writeQuorum)
                            .room());
        }
        return new SpaceTotals(
                all.counted(),
                all.stored(),
                all.raw(),
                new SpaceTotals.Capacity(
                        settings.wantedCopies(),
                        rooms.values().stream()
                                .mapToLong(SpaceTotals.Capacity::totalBytes)
                                .sum(),
                        rooms.values().stream()
                                .mapToLong(SpaceTotals.Capacity::freeBytes)
                                .sum(),
                        all.room().codingScheme()),
                rooms);
    }

    static SpaceTotals of(Query.Space space, List<NodeStatus> nodes, int copies, CodingPolicy coding, int writeQuorum) {
        List<NodeStatus> present = nodes.stream()
                .filter(node -> node.state().equals("active") || node.state().equals("draining"))
                .toList();
        Volumes all = Volumes.of(present);
        Volumes active = Volumes.of(
                present.stream().filter(node -> node.state().equals("active")).toList());
        Volumes usable = Volumes.of(present.stream().filter(NodeStatus::usable).toList());
        int written = countWrittenCopies(nodes, copies, writeQuorum);
        ToLongFunction<Volumes.Volume> size = volume -> volume.totalBytes() - volume.reserveBytes();
        long totalBytes = usableBytes(active, copies, coding, size);
        if (totalBytes == 0) {
            totalBytes = usableBytes(active, written, coding, size);
        }
        long freeBytes =
                usableBytes(usable, written, coding, volume -> Math.max(0, volume.freeBytes() - volume.reserveBytes()));
        return new SpaceTotals(
                space.counted(),
                new SpaceTotals.Stored(
                        space.bytes(),
                        space.olderBytes(),
                        space.uploadBytes(),
                        space.blobBytes(),
                        space.deadBytes(),
                        space.heldBytes()),
                new SpaceTotals.Raw(
                        all.sum(Volumes.Volume::totalBytes),
                        all.sum(Volumes.Volume::freeBytes),
                        all.sum(Volumes.Volume::reserveBytes),
                        present.stream().mapToLong(NodeStatus::bytes).sum(),
                        space.freed().stream()
                                .mapToLong(Query.FreedSpace::copies)
                                .sum(),
                        space.freed().stream()
                                .mapToLong(Query.FreedSpace::bytes)
                                .sum(),
                        present.stream()
                                .mapToLong(node -> Math.max(0, node.trashBytes()))
                                .sum(),
                        (int) present.stream()
                                .filter(node -> node.totalBytes() < 0)
                                .count()),
                new SpaceTotals.Capacity(
                        copies,
                        totalBytes,
                        Math.min(totalBytes, freeBytes),
                        coding.scheme().map(Coding::toString).orElse(null)),
                Map.of());
    }

    /** Returns the copies that a write stores during an outage. Full nodes do not lower it, so that they stay visible. */
    private static int countWrittenCopies(List<NodeStatus> nodes, int copies, int writeQuorum) {
        int usable = (int) nodes.stream().filter(NodeStatus::usable).count();
        long down = nodes.stream()
                .filter(node -> !node.wasRemoved() && !node.readable())
                .count();
        return usable >= Quorum.of(copies, writeQuorum) && usable + down >= copies ? Math.min(copies, usable) : copies;
    }

    /** Follows the write path: if the disks cannot hold a full stripe, stripes get narrower, and then become copies. */
    private static long usableBytes(
            Volumes volumes, int copies, CodingPolicy coding, ToLongFunction<Volumes.Volume> capacity) {
        if (coding.scheme().isPresent()) {
            Coding full = coding.scheme().get();
            List<StripeCapacity.Disk> disks = volumes.disks(capacity);
            for (int data = full.data(); data >= Coding.MIN_DATA; data--) {
                Coding scheme = new Coding(data, full.parity());
                long bytes = StripeCapacity.usableBytes(disks, scheme, coding.zoneLimit(scheme));
                if (bytes > 0) {
                    return bytes;
                }
            }
        }
        return volumes.usableBytes(copies, capacity);
    }
}
