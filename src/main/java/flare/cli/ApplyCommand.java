package flare.cli;

import flare.admin.declare.LocalInputs;
import flare.admin.json.ApplyRequest;
import flare.admin.json.ApplyResult;
import flare.cli.common.AdminConnection;
import flare.cli.common.CommandFailedException;
import flare.cli.common.ExitCode;
import flare.cli.common.Text;
import flare.config.InvalidSettingException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "apply",
        description = {
            "Create and update the buckets, users, groups and policies that a file declares.",
            "It withdraws the access that the same file granted before and no longer grants.",
            "It never deletes a bucket, a user, a group or a named policy. docs/declared-state.md describes the file."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  flare apply state.conf --dry-run", "  flare apply state.conf"})
final class ApplyCommand implements Callable<Integer> {

    @Mixin
    private AdminConnection server;

    @Parameters(paramLabel = "FILE", description = "Declaration in HOCON or JSON, or - for standard input.")
    private Path file;

    @Option(names = "--dry-run", description = "Print the changes without making them.")
    private boolean dryRun;

    @Override
    public Integer call() {
        AdminConnection.Body body = AdminConnection.Body.json(read());
        ApplyResult result = server.postAndWait("/admin/apply?dry-run=" + dryRun, body, ApplyResult.class, this::print);
        return result.problems().isEmpty() ? 0 : ExitCode.FAILURE;
    }

    private ApplyRequest read() {
        try {
            return file.toString().equals("-") ? LocalInputs.collect(System.in) : LocalInputs.collect(file);
        } catch (InvalidSettingException e) {
            throw new CommandFailedException(String.valueOf(e.getMessage()));
        }
    }

    private void print(ApplyResult result, PrintWriter out) {
        for (ApplyResult.Change change : result.changes()) {
            boolean skipped = !dryRun && !change.applied() && change.problem() == null;
            out.println(change.describe() + (skipped ? " (not applied)" : ""));
        }
        result.warnings().forEach(warning -> out.println("Warning: " + warning));
        out.println(summarize(result));
    }

    private String summarize(ApplyResult result) {
        if (result.changes().isEmpty()) {
            return "No changes. The server already has the declared state.";
        }
        int impossible = result.problems().size();
        String problems = impossible == 0 ? "" : " " + Text.count(impossible, "change") + " cannot be made.";
        if (dryRun) {
            return "Dry run: " + Text.count(result.changes().size(), "change") + " found, nothing was changed."
                    + problems;
        }
        long applied =
                result.changes().stream().filter(ApplyResult.Change::applied).count();
        return (applied == 0 ? "Nothing was changed." : "Applied " + Text.count(applied, "change") + ".") + problems;
    }
}
