package flare.cli.replication;

import flare.admin.json.ReplicationReport;
import flare.cli.common.Text;
import flare.model.text.Omissions;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;

/** Prints the state of replication. */
final class StatusPrinter {

    static final String NOTHING_REPLICATED = "No bucket is replicated. Add a rule with 'flare replication add'.";

    private StatusPrinter() {}

    static void print(ReplicationReport report, boolean withRules, PrintWriter out) {
        if (report.destinations().isEmpty()) {
            out.println(NOTHING_REPLICATED);
            return;
        }
        Text.table(
                out,
                List.of("BUCKET", "DESTINATION", "STATE", "LAG", "BACKLOG", "SIZE", "FAILED"),
                report.destinations(),
                entry -> List.of(
                        entry.bucket(),
                        entry.target() + "/" + entry.destination(),
                        entry.state(),
                        Text.duration(entry.lagSeconds()),
                        Long.toString(entry.backlogChanges() + entry.pendingVersions()),
                        Text.bytes(entry.backlogBytes()),
                        Long.toString(entry.failedVersions())));
        for (ReplicationReport.Entry entry : report.destinations()) {
            List<String> lines = details(entry);
            entry.rules().stream()
                    .filter(rule -> withRules || !rule.enabled())
                    .map(StatusPrinter::describe)
                    .forEach(lines::add);
            if (!lines.isEmpty()) {
                out.println();
                out.println(entry.describe() + ":");
                lines.forEach(line -> out.println("  " + Text.printable(line)));
            }
        }
    }

    private static List<String> details(ReplicationReport.Entry entry) {
        List<String> lines = new ArrayList<>();
        if (entry.alarm() != null && !entry.alarm().equals(entry.error())) {
            lines.add("Alarm: " + entry.alarm());
        }
        if (entry.error() != null) {
            lines.add("Error: " + entry.error());
        }
        if (entry.scannedVersions() != null) {
            lines.add("Scan: " + Text.count(entry.scannedVersions(), "version") + " done");
        }
        if (entry.lostChanges() > 0 && entry.rules().stream().anyMatch(ReplicationReport.Rule::versionDeletes)) {
            lines.add("The change log has dropped " + Text.count(entry.lostChanges(), "change")
                    + ", and a scan does not repeat deletions of versions. To find them, run 'flare replication verify "
                    + entry.bucket() + "'.");
        }
        if (entry.lacksReplicas()) {
            lines.add("The destination lacks versions that came from another site. " + entry.adviseResync() + ".");
        }
        entry.failures()
                .forEach(failed -> lines.add(
                        "Failed: " + failed.key() + " (version " + failed.versionId() + "): " + failed.reason()));
        Omissions.describe(entry.failures().size(), entry.failedVersions(), "failed version")
                .ifPresent(lines::add);
        if (entry.failedVersions() > 0) {
            lines.add("Failed versions are retried at least hourly. To retry now, run 'flare replication resync "
                    + entry.bucket() + "'.");
        }
        return lines;
    }

    private static String describe(ReplicationReport.Rule rule) {
        return (rule.enabled() ? "Rule: " : "Disabled rule: ")
                + (rule.existingObjects() ? "existing and new versions" : "new versions")
                + (rule.deleteMarkers() ? ", delete markers" : "")
                + (rule.versionDeletes() ? ", version deletes" : "")
                + (rule.prefix().isEmpty() ? "" : "; prefix " + rule.prefix())
                + (rule.tags().isEmpty() ? "" : "; tags " + rule.tags());
    }
}
