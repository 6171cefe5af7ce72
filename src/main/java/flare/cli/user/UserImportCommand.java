package flare.cli.user;

import flare.admin.json.user.UserImportRequest;
import flare.admin.json.user.UserImportResult;
import flare.cli.common.AdminConnection;
import flare.cli.common.CommandFailedException;
import flare.cli.common.ExitCode;
import flare.util.io.IoReason;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "import",
        description = {
            "Import MinIO's users, groups, policies and service accounts with their secret keys.",
            "A later run applies what has changed in MinIO. The import deletes nothing, and keeps what was created"
                    + " or changed in Flare. It exits with status 1 if anything is missing."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  mc admin cluster iam export old",
            "  flare user import old-iam-info.zip --dry-run",
            "  flare user import old-iam-info.zip --root-user minioadmin"
        })
final class UserImportCommand implements Callable<Integer> {

    @Mixin
    private AdminConnection server;

    @Parameters(
            paramLabel = "FILE",
            description = "Zip file of 'mc admin cluster iam export', or - for standard input.")
    private Path file;

    @Option(names = "--dry-run", description = "Print the report without changing anything.")
    private boolean dryRun;

    @Option(
            names = "--root-user",
            paramLabel = "NAME",
            description = "Name of MinIO's root user, for importing its service accounts (default: Flare's root"
                    + " access key).")
    private @Nullable String rootUser;

    @Option(
            names = "--source",
            paramLabel = "LABEL",
            description = "Label of the MinIO server, if you import from more than one (default: minio).")
    private @Nullable String source;

    @Option(names = "--overwrite", description = "Also undo the changes that were made in Flare, except for disabling.")
    private boolean overwrite;

    @Option(names = "--allow-http", description = "Send the secret keys to another machine without TLS.")
    private boolean allowHttp;

    @Override
    public Integer call() {
        if (!allowHttp && !AdminConnection.isPrivate(server.url())) {
            throw new CommandFailedException(
                    "Nothing was imported, because all secret keys would be sent to " + server.url() + " without TLS."
                            + " Run the command on the server, use HTTPS, or add --allow-http if you trust the network.");
        }
        UserImportResult result =
                UserImport.run(server, new UserImportRequest(read(), rootUser, source, overwrite), dryRun);
        server.show(result, UserImport::print);
        return result.complete() ? 0 : ExitCode.FAILURE;
    }

    private byte[] read() {
        int limit = UserImportRequest.MAX_EXPORT_BYTES + 1;
        try {
            if (file.toString().equals("-")) {
                return System.in.readNBytes(limit);
            }
            try (InputStream in = Files.newInputStream(file)) {
                return in.readNBytes(limit);
            }
        } catch (IOException e) {
            throw new CommandFailedException("Cannot read " + file + ": " + IoReason.of(e)
                    + ". Give the zip file that 'mc admin cluster iam export' writes.");
        }
    }
}
