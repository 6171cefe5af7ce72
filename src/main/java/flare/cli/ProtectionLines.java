package flare.cli;

import flare.admin.json.ClassStatus;
import flare.admin.json.RebuildStatus;
import flare.admin.json.SpaceTotals;
import flare.admin.json.Status;
import flare.admin.json.StripeStatus;
import flare.admin.json.WorkerStatus;
import flare.cli.common.Text;
import flare.metadata.WorkerCursor;
import java.io.PrintWriter;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;

/** The lines {@code coding}, {@code class}, {@code survives}, {@code protect} and {@code rebuild} of {@code flare status}. */
final class ProtectionLines {

    private ProtectionLines() {}

    static void print(Status status, List<WorkerStatus> leaderWorkers, PrintWriter out) {
        Status.Cluster cluster = status.cluster();
        StripeStatus stripes = status.stripes();
        boolean coded = cluster != null && stripes != null && (stripes.bytes() > 0 || !"off".equals(cluster.coding()));
        if (coded && cluster != null && stripes != null) {
            out.println("coding    " + coding(cluster, stripes));
        }
        status.classes().forEach(own -> out.println("class     " + describe(own)));
        if (status.survives() != null) {
            out.println("survives  " + status.survives().summary());
        }
        describeWork(leaderWorkers).ifPresent(work -> out.println("protect   " + work));
        if (status.rebuild() != null) {
            out.println("rebuild   " + rebuild(status.rebuild(), leaderWorkers));
        }
    }

    /** Returns the current step of raising the redundancy, or the reason why it cannot be raised. */
    static Optional<String> describeWork(List<WorkerStatus> workers) {
        return protection(workers).map(WorkerStatus::note).filter(note -> !note.isEmpty());
    }

    /** Returns true if Flare will not change the redundancy any further. */
    static boolean isDecided(List<WorkerStatus> workers) {
        return protection(workers).filter(worker -> worker.left() == 0).isPresent();
    }

    private static Optional<WorkerStatus> protection(List<WorkerStatus> workers) {
        return workers.stream()
                .filter(worker -> worker.name().equals(WorkerCursor.PROTECT)
                        && !worker.state().equals("stopped"))
                .findFirst();
    }

    private static String describe(ClassStatus own) {
        SpaceTotals.Capacity room = own.room();
        Integer disks = own.survivesDisks();
        Integer machines = own.survivesMachines();
        return own.name() + (own.takesUnassigned() ? " (default)" : "") + ": " + Text.count(own.disks(), "disk") + ", "
                + Objects.requireNonNullElse(room.codingScheme(), Text.count(room.copies(), "copy")) + ", "
                + Text.bytes(room.freeBytes()) + " free of " + Text.bytes(room.totalBytes())
                + (disks == null || machines == null
                        ? ""
                        : "; survives the loss of " + Text.count(disks, "disk")
                                + (machines == 0 ? "" : " or " + Text.count(machines, "machine")));
    }

    private static String coding(Status.Cluster cluster, StripeStatus stripes) {
        String setting = SettingsCommand.coding(cluster)
                + (cluster.codingScheme() == null
                        ? ""
                        : ", failure domain " + cluster.failureDomain() + ", small objects in "
                                + Text.count(cluster.wantedCopies(), "copy"));
        String stored = stripes.bytesByScheme().entrySet().stream()
                .map(scheme -> Text.bytes(scheme.getValue()) + " stored as " + scheme.getKey())
                .collect(Collectors.joining(", "));
        return stored.isEmpty() ? setting : setting + "; " + stored;
    }

    private static String rebuild(RebuildStatus rebuild, List<WorkerStatus> workers) {
        String rate = Text.bytes(rebuild.bytesPerSecond()) + "/s";
        if (rebuild.finishedAt() != null) {
            String totals = ": " + Text.bytes(rebuild.doneBytes()) + " in " + Text.duration(rebuild.workedSeconds())
                    + ", " + rate;
            return "finished at " + rebuild.finishedAt() + (rebuild.doneBytes() == 0 ? "" : totals);
        }
        String progress = Text.bytes(rebuild.doneBytes()) + " of " + Text.bytes(rebuild.totalBytes());
        Long secondsLeft = rebuild.secondsLeft();
        if (secondsLeft != null && workers.stream().noneMatch(WorkerStatus::healsNothing)) {
            return progress + ", " + rate + ", ends in " + Text.duration(secondsLeft);
        }
        return progress
                + workers.stream()
                        .filter(WorkerStatus::heals)
                        .findFirst()
                        .map(ProtectionLines::waiting)
                        .orElse(", waiting");
    }

    private static String waiting(WorkerStatus heal) {
        if (heal.alarm() != null) {
            return ", stopped: see the PROBLEM above";
        }
        return heal.note().isEmpty() ? ", waiting" : ", waiting: " + heal.note();
    }
}
