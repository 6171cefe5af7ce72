package flare.cli.user;

import flare.admin.json.user.UserImportRequest;
import flare.admin.json.user.UserImportResult;
import flare.admin.json.user.UserImportResult.Entry;
import flare.admin.json.user.UserImportResult.Kind;
import flare.cli.common.AdminConnection;
import flare.cli.common.AdminConnection.Body;
import flare.cli.common.CommandFailedException;
import flare.cli.common.Text;
import java.io.PrintWriter;
import java.util.List;

/** Sends MinIO's IAM export to the server, and prints the report. */
public final class UserImport {

    private UserImport() {}

    /** Prints nothing. Throws {@link CommandFailedException} if the export is invalid or the server fails. */
    public static UserImportResult run(AdminConnection server, UserImportRequest request, boolean dryRun) {
        byte[] export = request.export();
        if (export != null && export.length > UserImportRequest.MAX_EXPORT_BYTES) {
            throw new CommandFailedException(
                    "The export is larger than " + Text.bytes(UserImportRequest.MAX_EXPORT_BYTES)
                            + ", which is the limit. Check that it is the zip file of 'mc admin cluster iam export'.");
        }
        return server.read(
                server.postAndWait("/admin/import/users?dry-run=" + dryRun, Body.json(request)),
                UserImportResult.class);
    }

    public static void print(UserImportResult result, PrintWriter out) {
        List<Entry> changes = result.entries(Kind.CHANGE);
        List<Entry> missing = result.entries(Kind.MISSING);
        printSection(result.dryRun() ? "Planned changes:" : "Changes:", changes, out);
        printSection("Differences from MinIO:", result.entries(Kind.DIFFERENCE), out);
        printSection("Missing:", missing, out);
        out.println("The export has " + Text.count(result.users(), "user") + ", "
                + Text.count(result.serviceAccounts(), "service account") + ", "
                + Text.count(result.groups(), "group") + " and " + Text.count(result.policies(), "policy") + ".");
        String changed = result.dryRun()
                ? "Dry run: " + Text.count(changes.size(), "change") + " found, nothing was changed."
                : changes.isEmpty() ? "Nothing was changed." : "Made " + Text.count(changes.size(), "change") + ".";
        out.println(changed + (missing.isEmpty() ? " Nothing is missing." : " Missing: " + missing.size() + "."));
    }

    private static void printSection(String title, List<Entry> entries, PrintWriter out) {
        if (!entries.isEmpty()) {
            out.println(title);
            entries.forEach(entry -> out.println("  " + entry.describe()));
            out.println();
        }
    }
}
