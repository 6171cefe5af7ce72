package flare.admin;

import flare.admin.Survival.Node;
import flare.admin.Survival.Peer;
import flare.admin.Survival.Tolerance;
import flare.admin.json.Survives;
import flare.model.text.Plurals;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Explains a {@link Survival} to operators: the number of failures that the store survives, and what limits it. */
final class SurvivalSummary {

    private static final int MAX_LISTED_NODES = 8;

    private SurvivalSummary() {}

    /** @param failedDisks the notes from {@link FailedDisks} */
    static Survives toJson(Survival survival, List<String> failedDisks) {
        Tolerance overall = survival.overall();
        Tolerance normal = survival.normal();
        return new Survives(
                overall.disks(),
                overall.machines(),
                normal.disks(),
                normal.machines(),
                survival.directories(),
                survival.data().map(Tolerance::disks).orElse(null),
                survival.metadata().disks(),
                mayBeUnreadable(survival),
                describe(survival, overall, normal, failedDisks));
    }

    private static boolean mayBeUnreadable(Survival survival) {
        return survival.data().isPresent() && survival.spareNodes() < 0;
    }

    private static String describe(Survival survival, Tolerance overall, Tolerance normal, List<String> failedDisks) {
        boolean degraded = !survival.unavailableHolders().isEmpty()
                || survival.voters().stream().anyMatch(voter -> !voter.available());
        List<String> notes = new ArrayList<>();
        if (mayBeUnreadable(survival)) {
            notes.add("some objects may be unreadable ('flare fsck --disks' lists them)");
        }
        notes.addAll(failedDisks);
        int directories = survival.directories();
        String spareDirectories =
                directories + (degraded ? " more" : "") + (directories == 1 ? " directory" : " directories");
        if (directories > 0 && survival.isOnOneVolume()) {
            notes.add(0, "all directories are on one file system");
            missingNote(survival).ifPresent(notes::add);
            return "the loss of " + spareDirectories + ", but no disk failure: " + String.join("; ", notes);
        }
        metadataNote(survival).ifPresent(notes::add);
        Optional<Tolerance> data = survival.data();
        if (data.isEmpty()) {
            notes.add("the data nodes store nothing yet");
        } else {
            if (data.get().disks() > overall.disks()) {
                notes.add("the data nodes alone survive " + describe(data.get(), degraded));
            }
            notes.addAll(dataNotes(survival));
        }
        if (directories > overall.disks()) {
            notes.add("the store survives the loss of " + spareDirectories);
        }
        return describe(overall, degraded)
                + (normal.equals(overall) ? "" : " (normally " + describe(normal, false) + ")")
                + (notes.isEmpty() ? "" : ": " + String.join("; ", notes));
    }

    private static String describe(Tolerance tolerance, boolean degraded) {
        if (tolerance.disks() == 0) {
            return degraded ? "no further disk failure" : "no disk failure";
        }
        String disks = Plurals.count(tolerance.disks(), degraded ? "more disk" : "disk");
        return tolerance.machines() == 0 ? disks : disks + " or " + Plurals.count(tolerance.machines(), "machine");
    }

    private static Optional<String> metadataNote(Survival survival) {
        int voters = survival.voters().size();
        long reachable = survival.voters().stream().filter(Peer::available).count();
        if (voters == 0) {
            return Optional.of("the state of the metadata's voters is unknown");
        }
        if (reachable < voters) {
            return Optional.of(reachable + " of the metadata's " + voters + " voters respond");
        }
        Optional<String> decisive = survival.decisiveMachine()
                .map(voter -> "the machine " + voter.machine().host())
                .or(() -> survival.decisiveDisk()
                        .map(voter -> "the disk of " + voter.directory() + FailedDisks.on(voter.machine())));
        if (decisive.isPresent()) {
            return Optional.of(decisive.get() + " holds a majority of the metadata voters, so after its loss you must"
                    + " recover the metadata (docs/recovery.md)");
        }
        if (survival.metadata().disks() > 0) {
            return Optional.empty();
        }
        if (voters == 2) {
            return Optional.of("the metadata needs both of its 2 voters");
        }
        Set<String> volumes = survival.voters().stream().map(Peer::volume).collect(Collectors.toSet());
        if (voters > 1 && volumes.contains("")) {
            return Optional.of("too many of the metadata's voters run on one machine, where they may share a disk");
        }
        return Optional.of(
                volumes.size() == 1
                        ? "the metadata is on a single disk"
                        : "too many of the metadata's voters share a disk");
    }

    private static Optional<String> missingNote(Survival survival) {
        Survival.Records records = survival.records();
        if (survival.data().isEmpty() || survival.spareNodes() < 0) {
            return Optional.empty();
        }
        if (records.tolerance() == 0) {
            return Optional.of("some data may have no spare copy or shard");
        }
        return records.tolerance() < records.fullTolerance() || records.shardsMissing()
                ? Optional.of("some copies or shards are missing")
                : Optional.empty();
    }

    private static List<String> dataNotes(Survival survival) {
        List<String> notes = new ArrayList<>(missingNote(survival).stream().toList());
        if (survival.awaitsZoneCheck()) {
            notes.add("some data may not be spread over the machines yet (see the zone-check worker)");
        }
        List<String> hosts = survival.hostsOnOneMachine();
        if (!hosts.isEmpty()) {
            notes.add(String.join(", ", hosts) + " count as one machine, because they run on the same kernel");
        }
        List<Node> shared = survival.largestSharedDisk();
        if (shared.size() > 1) {
            boolean known = shared.stream().noneMatch(node -> node.volume().isEmpty());
            notes.add(nodes(shared) + (known ? " share" : " may share") + " one disk");
        }
        return notes;
    }

    private static String nodes(List<Node> nodes) {
        return nodes.size() > MAX_LISTED_NODES
                ? nodes.size() + " nodes"
                : "nodes "
                        + nodes.stream()
                                .map(node -> Integer.toString(node.id()))
                                .collect(Collectors.joining(", "));
    }
}
