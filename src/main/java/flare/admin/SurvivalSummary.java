package flare.admin;

import flare.admin.Survival.Holder;
import flare.admin.Survival.Tolerance;
import flare.admin.Survival.Voter;
import flare.admin.json.Survives;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Explains a {@link Survival} to operators: the number of failures that the store survives, and what limits it. */
final class SurvivalSummary {

    private static final int MAX_LISTED_NODES = 8;

    private SurvivalSummary() {}

    static Survives toJson(Survival survival) {
        Tolerance overall = survival.overall();
        return new Survives(
                overall.disks(),
                overall.machines(),
                survival.data().map(Tolerance::disks).orElse(null),
                survival.metadata().disks(),
                describe(survival));
    }

    private static String describe(Survival survival) {
        boolean degraded = survival.holders().stream().anyMatch(holder -> !holder.available())
                || survival.voters().stream().anyMatch(voter -> !voter.reachable());
        List<String> notes = new ArrayList<>();
        metadataNote(survival).ifPresent(notes::add);
        Optional<Tolerance> data = survival.data();
        if (data.isEmpty()) {
            notes.add("the data nodes store nothing yet");
        } else {
            if (data.get().disks() > survival.overall().disks()) {
                notes.add("the data nodes alone survive " + describe(data.get(), degraded));
            }
            notes.addAll(dataNotes(survival));
        }
        return describe(survival.overall(), degraded) + (notes.isEmpty() ? "" : ": " + String.join("; ", notes));
    }

    private static String describe(Tolerance tolerance, boolean degraded) {
        if (tolerance.disks() == 0) {
            return degraded ? "no further disk failure" : "no disk failure";
        }
        String disks = count(tolerance.disks(), degraded ? "more disk" : "disk");
        return tolerance.machines() == 0 ? disks : disks + " or " + count(tolerance.machines(), "machine");
    }

    private static Optional<String> metadataNote(Survival survival) {
        int voters = survival.voters().size();
        long reachable = survival.voters().stream().filter(Voter::reachable).count();
        if (voters == 0) {
            return Optional.of("the state of the metadata's voters is unknown");
        }
        if (voters == 1) {
            return Optional.of("the metadata is on a single disk");
        }
        if (reachable < voters) {
            return Optional.of(reachable + " of the metadata's " + voters + " voters respond");
        }
        if (survival.metadata().disks() > 0) {
            return Optional.empty();
        }
        return Optional.of(
                voters == 2
                        ? "the metadata needs both of its 2 voters"
                        : "too many of the metadata's voters run on one machine, where they may share a disk");
    }

    private static List<String> dataNotes(Survival survival) {
        List<String> notes = new ArrayList<>();
        List<Holder> unavailable = survival.holders().stream()
                .filter(holder -> !holder.available())
                .toList();
        if (!unavailable.isEmpty()) {
            notes.add(nodes(unavailable) + (unavailable.size() == 1 ? " is" : " are") + " unavailable");
        }
        if (survival.spareNodes() < 0) {
            notes.add("some objects may be unreadable");
        } else if (survival.recordedTolerance() == 0) {
            notes.add("some data may have no spare copy or shard");
        }
        List<Holder> shared = survival.largestSharedDisk();
        if (shared.size() > 1) {
            boolean known = shared.stream().noneMatch(holder -> holder.volume().isEmpty());
            notes.add(nodes(shared) + (known ? " share" : " may share") + " one disk");
        }
        return notes;
    }

    private static String nodes(List<Holder> nodes) {
        if (nodes.size() > MAX_LISTED_NODES) {
            return nodes.size() + " nodes";
        }
        return (nodes.size() == 1 ? "node " : "nodes ")
                + nodes.stream().map(node -> Integer.toString(node.id())).collect(Collectors.joining(", "));
    }

    private static String count(int number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }
}
