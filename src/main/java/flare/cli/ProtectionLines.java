package flare.cli;

import flare.admin.json.RebuildStatus;
import flare.admin.json.Status;
import flare.admin.json.StripeStatus;
import flare.admin.json.WorkerStatus;
import flare.cli.common.Text;
import java.io.PrintWriter;
import java.util.List;
import java.util.stream.Collectors;

/** The lines {@code coding}, {@code survives}, {@code protect} and {@code rebuild} of {@code flare status}. */
final class ProtectionLines {

    private ProtectionLines() {}

    static void print(Status status, List<WorkerStatus> leaderWorkers, PrintWriter out) {
        Status.Cluster cluster = status.cluster();
        StripeStatus stripes = status.stripes();
        boolean coded = cluster != null && stripes != null && (stripes.bytes() > 0 || !"off".equals(cluster.coding()));
        if (coded && cluster != null && stripes != null) {
            out.println("coding    " + coding(cluster, stripes));
        }
        if (status.survives() != null) {
            out.println("survives  " + status.survives().summary());
        }
        List<String> steps =
                cluster == null ? List.of() : LayoutPlan.toProtect(status).describe();
        if (!steps.isEmpty()) {
            out.println("protect   to survive more failures, run 'flare protect'. It will " + String.join("; ", steps));
        }
        if (status.rebuild() != null) {
            out.println("rebuild   " + rebuild(status.rebuild(), leaderWorkers));
        }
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
