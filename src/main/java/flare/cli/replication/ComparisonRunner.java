package flare.cli.replication;

import flare.admin.json.ReplicationComparison;
import flare.admin.json.ReplicationReport;
import flare.cli.common.AdminConnection;
import flare.cli.common.CommandFailedException;
import flare.cli.common.ExitCode;
import flare.cli.common.ProgressLine;
import flare.cli.common.Text;
import flare.model.text.Omissions;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Asks the server to compare each bucket with its destination, and prints the results. */
record ComparisonRunner(AdminConnection server, boolean comparesBytes, boolean ignoresExtra) {

    /** Returns the exit status. */
    int run(ReplicationReport selected) {
        List<ReplicationComparison> results = new ArrayList<>();
        // The report can list a deleted bucket and a new one under the same name.
        Map<String, ReplicationReport.Entry> byName = new LinkedHashMap<>();
        selected.destinations().forEach(entry -> byName.put(entry.describe(), entry));
        boolean hasPassed = true;
        for (ReplicationReport.Entry entry : byName.values()) {
            ReplicationComparison result = compare(entry);
            results.add(result);
            hasPassed &= result.error() == null && result.differences().isEmpty() && !isBlocked(entry, result);
            server.printText(out -> print(entry, result, out));
        }
        server.show(Map.of("destinations", results), (all, out) -> {});
        return hasPassed ? 0 : ExitCode.FAILURE;
    }

    /** Returns true if versions are unsent, and waiting will not send them. */
    private static boolean isBlocked(ReplicationReport.Entry entry, ReplicationComparison result) {
        return result.queued() > 0 && (entry.state().equals("paused") || entry.error() != null);
    }

    private static String adviseForUnsent(ReplicationReport.Entry entry) {
        if (entry.state().equals("paused")) {
            return "The replication is paused. Run 'flare replication resume " + entry.bucket() + "'";
        }
        return entry.error() == null
                ? "Run 'flare replication wait'"
                : "Fix the error that 'flare replication status' shows";
    }

    private ReplicationComparison compare(ReplicationReport.Entry entry) {
        String path = ReplicationCommand.pathOf("/verify", entry.bucket(), entry.target() + "/" + entry.destination())
                .with("bytes", comparesBytes)
                .with("ignore-extra", ignoresExtra)
                .text();
        try (BufferedReader lines =
                        new BufferedReader(new InputStreamReader(server.stream("POST", path), StandardCharsets.UTF_8));
                ProgressLine progress = server.progressLine("Comparing")) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                ReplicationComparison soFar =
                        server.read(line.getBytes(StandardCharsets.UTF_8), ReplicationComparison.class);
                if (soFar.finished()) {
                    return soFar;
                }
                progress.show(() -> entry.describe() + ": " + Text.count(soFar.checked(), "version"));
            }
        } catch (IOException e) {
            throw new CommandFailedException(
                    ExitCode.UNREACHABLE,
                    "The connection to " + server.url() + " broke during the comparison: " + e.getMessage());
        }
        throw new CommandFailedException("The server ended its response early. Check its log and try again.");
    }

    private static void print(ReplicationReport.Entry entry, ReplicationComparison result, PrintWriter out) {
        String outcome = result.differences().isEmpty()
                ? (isBlocked(entry, result) ? "incomplete" : "no differences")
                : result.missing() + " missing, " + result.different() + " different, " + result.extra() + " extra";
        out.println(entry.describe() + ": " + Text.count(result.checked(), "version") + " compared, "
                + (result.error() == null ? outcome : "then the comparison failed: " + Text.printable(result.error())));
        result.differences()
                .forEach(each -> out.println(Text.printable("  " + each.kind() + ": " + each.key()
                        + (result.allVersions() ? " (version " + each.versionId() + ")" : "") + ": "
                        + each.message())));
        Omissions.describe(
                        result.differences().size(),
                        result.missing() + result.different() + result.extra(),
                        "difference")
                .ifPresent(others -> out.println("  " + others));
        if (result.queued() > 0) {
            out.println("  Not sent yet: " + Text.count(result.queued(), "version") + ". " + adviseForUnsent(entry)
                    + ", and verify again.");
        }
        if (result.excluded() > 0) {
            out.println("  Not selected by the rules: " + Text.count(result.excluded(), "version")
                    + ". The destination may lack them.");
        }
        if (result.missing() > 0) {
            boolean lacksReplicas = result.differences().stream()
                    .anyMatch(each -> each.message().contains("--with-replicas"));
            out.println("  To send the missing versions, run 'flare replication resync " + entry.bucket()
                    + (lacksReplicas ? " --with-replicas" : "") + "'.");
        }
        if (result.extra() > 0 && !result.allVersions()) {
            out.println("  Extra objects were deleted only here, or written only at the destination."
                    + " To accept them, add --ignore-extra.");
            out.println("  If this site has lost them, download them from the destination and upload them here.");
        } else if (result.extra() > 0) {
            out.println(
                    "  Versions that were deleted only here remain at the destination. To accept them, add --ignore-extra.");
            out.println(
                    "  If this site has lost versions, such as in a restore of its metadata, do not resync from here."
                            + " Run 'flare replication resync " + entry.destination()
                            + " --with-replicas' at the destination.");
        }
    }
}
