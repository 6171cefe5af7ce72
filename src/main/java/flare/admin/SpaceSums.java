package flare.admin;

import flare.admin.json.NodeStatus;
import flare.admin.json.SpaceTotals;
import flare.metadata.Query;
import java.util.List;

/** Sums the space of all nodes into the cluster's totals. */
final class SpaceSums {

    private SpaceSums() {}

    static SpaceTotals of(Query.Space space, List<NodeStatus> nodes, int copies) {
        List<NodeStatus> present = nodes.stream()
                .filter(node -> node.state().equals("active") || node.state().equals("draining"))
                .toList();
        Volumes all = Volumes.of(present);
        Volumes active = Volumes.of(
                present.stream().filter(node -> node.state().equals("active")).toList());
        Volumes usable = Volumes.of(present.stream().filter(NodeStatus::usable).toList());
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
                        active.usableBytes(copies, volume -> volume.totalBytes() - volume.reserveBytes()),
                        usable.usableBytes(copies, volume -> Math.max(0, volume.freeBytes() - volume.reserveBytes()))));
    }
}
