package flare.admin;

import flare.admin.json.NodeStatus;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Detects that a single disk failure would lose data, for example because all data nodes share one disk. */
final class DiskLossRisk {

    private static final String REDUNDANCY = "separate disks (docs/disks.md) or several machines (docs/cluster.md).";

    private DiskLossRisk() {}

    /** Returns a warning if only one copy is configured, if all copies are on one disk, or if listed disks share one. */
    static Optional<String> warning(int wantedCopies, boolean coded, List<NodeStatus> nodes, boolean hasRecentBackup) {
        String advice = hasRecentBackup
                ? " The store has a recent backup. To protect newer data too, use "
                : " Back up the store to another place (docs/backup.md), or use ";
        return risk(wantedCopies, coded, nodes).map(risk -> risk + advice + REDUNDANCY);
    }

    private static Optional<String> risk(int wantedCopies, boolean coded, List<NodeStatus> nodes) {
        List<NodeStatus> present = nodes.stream()
                .filter(node -> node.state().equals("active") || node.state().equals("draining"))
                .toList();
        if (present.isEmpty()) {
            return Optional.empty();
        }
        if (present.stream().skip(1).allMatch(node -> node.sharesDiskWith(present.get(0)))) {
            String copies = wantedCopies == 1 ? "one copy" : "all " + wantedCopies + " copies are";
            return Optional.of((coded ? "all shards and copies are" : copies)
                    + " on one disk: if this disk fails, the data is lost.");
        }
        return wantedCopies == 1
                ? Optional.of((coded ? "one copy only of small objects" : "one copy only")
                        + ": if a disk fails, the data on it is lost.")
                : sharedDisk(present);
    }

    /** Flare places the shards of a stripe on different directories, even if these are on the same disk. */
    private static Optional<String> sharedDisk(List<NodeStatus> nodes) {
        List<NodeStatus> listed = nodes.stream()
                .filter(node -> node.directory() != null && node.readable())
                .toList();
        return listed.stream()
                .map(node -> listed.stream().filter(node::sharesDiskWith).toList())
                .filter(group -> group.size() > 1)
                .findFirst()
                .map(group -> group.stream().map(FailedDisks::name).collect(Collectors.joining(", "))
                        + " are on one disk and fail together, so the store survives fewer disk failures.");
    }
}
