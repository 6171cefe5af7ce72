package flare.cli;

import flare.admin.json.AbortedUploads;
import flare.admin.json.UploadList;
import flare.cli.common.AdminConnection;
import flare.cli.common.AdminPath;
import flare.cli.common.CommandGroup;
import flare.cli.common.Text;
import flare.model.text.Durations;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

@Command(
        name = "uploads",
        description = "List and abort incomplete multipart uploads.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  flare uploads list --older-than 1d",
            "  flare uploads list --bucket photos --json",
            "  flare uploads abort 00000000000a1b2c",
            "  flare uploads abort --older-than 1d --yes",
        })
final class UploadsCommand extends CommandGroup {

    private static final int MAX_AGE_DIGITS = 6;

    private static final String BUCKET = "Only uploads in this bucket.";
    private static final String OLDER = "Only uploads older than this, such as 90s, 30m, 12h or 7d.";

    @Command(name = "list", description = "List incomplete uploads.")
    void list(
            @Mixin AdminConnection server,
            @Option(names = "--bucket", paramLabel = "NAME", description = BUCKET) @Nullable String bucket,
            @Option(names = "--older-than", paramLabel = "AGE", description = OLDER) @Nullable String olderThan,
            @Option(
                            names = "--limit",
                            paramLabel = "N",
                            defaultValue = "1000",
                            description = "Maximum number of uploads to list, up to 10000 (default: 1000).")
                    int limit) {
        server.get(
                select("/admin/uploads", bucket, olderThan).with("limit", limit).text(),
                UploadList.class,
                UploadsCommand::print);
    }

    private static void print(UploadList list, PrintWriter out) {
        if (list.uploads().isEmpty()) {
            out.println("No incomplete uploads.");
            return;
        }
        Text.table(
                out,
                List.of("UPLOAD", "INITIATED", "PARTS", "BYTES", "BUCKET", "KEY"),
                list.uploads(),
                upload -> List.of(
                        upload.id(),
                        upload.initiated(),
                        Integer.toString(upload.parts()),
                        Text.bytes(upload.bytes()),
                        upload.bucket(),
                        upload.key()));
        if (list.more()) {
            out.println("More uploads exist. Raise --limit, or filter with --bucket or --older-than.");
        }
    }

    @Command(name = "abort", description = "Abort one upload or all uploads older than AGE, and delete their parts.")
    void abort(
            @Mixin AdminConnection server,
            @Parameters(
                            arity = "0..1",
                            paramLabel = "UPLOAD",
                            description = "Upload id, as shown by 'flare uploads list'.")
                    @Nullable
                    String id,
            @Option(names = "--bucket", paramLabel = "NAME", description = BUCKET) @Nullable String bucket,
            @Option(names = "--older-than", paramLabel = "AGE", description = OLDER) @Nullable String olderThan,
            @Option(names = "--yes", description = "Confirm aborting all uploads that match --older-than.")
                    boolean yes) {
        if ((id == null) == (olderThan == null)) {
            throw new ParameterException(spec.commandLine(), "Specify either UPLOAD or --older-than AGE.");
        }
        if (id == null && !yes) {
            throw new ParameterException(
                    spec.commandLine(),
                    "Add --yes to abort all uploads older than " + olderThan
                            + ". To see them first, run 'flare uploads list --older-than " + olderThan + "'.");
        }
        AdminPath path =
                select("/admin/uploads/abort", bucket, olderThan).with("id", id).with("limit", 10_000);
        server.post(
                path.text(),
                AbortedUploads.class,
                (result, out) -> out.println("Aborted " + Text.count(result.aborted(), "upload") + "."
                        + (result.more() ? " More remain; run the command again." : "")));
    }

    private AdminPath select(String path, @Nullable String bucket, @Nullable String olderThan) {
        return new AdminPath(path)
                .with("bucket", bucket)
                .with("older-than", olderThan == null ? null : age(olderThan).toSeconds());
    }

    private Duration age(String text) {
        return Durations.parse(text, MAX_AGE_DIGITS)
                .orElseThrow(() -> new ParameterException(
                        spec.commandLine(),
                        "Invalid --older-than " + text + ": expected an age such as 90s, 30m, 12h or 7d"));
    }
}
