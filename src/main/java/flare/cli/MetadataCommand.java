package flare.cli;

import flare.admin.KeyAdministration;
import flare.admin.json.EncryptionStatus;
import flare.admin.json.TimeConfirmation;
import flare.admin.json.TimeReset;
import flare.cli.common.AdminConnection;
import flare.cli.common.CommandFailedException;
import flare.cli.common.CommandGroup;
import flare.cli.common.ExitCode;
import flare.cli.common.ProgressLine;
import flare.cli.common.Text;
import flare.metadata.backup.BackupException;
import flare.metadata.backup.BackupReader;
import flare.metadata.backup.BackupReport;
import flare.metadata.recovery.OfflineExport;
import flare.util.io.IoReason;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "metadata",
        description = "Back up and restore the metadata (not the object data).",
        subcommands = {MetadataImportCommand.class, RecoverCommand.class, SetAsideCommand.class},
        footerHeading = "%nExamples:%n",
        footer = {
            "  flare metadata export metadata-2026-01-31.tar",
            "  flare metadata export - | ssh backup 'cat > metadata.tar'",
            "  flare metadata verify metadata-2026-01-31.tar",
            "  flare metadata import metadata-2026-01-31.tar --dir /var/lib/flare",
            "  flare metadata import metadata-2026-01-31.tar --dir /var/lib/flare --repair",
            "  flare metadata import latest /mnt/disk{1...6}",
            "  flare metadata import metadata-2026-01-31.tar --peers 'node{1...3}' /mnt/disk{1...4}",
            "  flare metadata export --dir /mnt/disk2/meta metadata.tar",
            "  flare metadata recover /mnt/disk{1...6}",
            "  flare metadata reset-time",
            "",
            "A backup contains the secret keys of all users. Protect it like the data directory."
        })
final class MetadataCommand extends CommandGroup {

    private static final String EXPORT = "/admin/metadata/export";
    private static final String STDIO = "-";

    private interface Source {
        InputStream open() throws IOException;
    }

    /** The summary of a backup, which is also printed as JSON. */
    record BackupSummary(
            String cluster,
            int epoch,
            int featureLevel,
            long term,
            long index,
            String taken,
            String version,
            int files,
            long bytes) {

        static BackupSummary of(BackupReport report) {
            return new BackupSummary(
                    report.header().cluster().toString(),
                    report.header().epoch(),
                    report.header().featureLevel(),
                    report.header().term(),
                    report.header().index(),
                    report.header().taken().toString(),
                    report.header().version(),
                    report.files(),
                    report.bytes());
        }
    }

    @Command(
            name = "export",
            description = {
                "Write a verified backup of the metadata while the cluster is online.",
                "The backup includes all writes acknowledged before it started. FILE must not exist yet. It"
                        + " appears only when the backup is complete and synced to disk."
            })
    void export(
            @Mixin AdminConnection server,
            @Option(
                            names = "--dir",
                            paramLabel = "META_DIR",
                            description =
                                    "Read the meta/ directory of a stopped peer instead of contacting a server. The directory is not changed. The backup may lack the last writes if the group had other voters.")
                    @Nullable
                    Path directory,
            @Parameters(paramLabel = "FILE", description = "Output file, or - for standard output.") String file) {
        boolean standard = file.equals(STDIO);
        BackupReport report;
        try (ProgressLine progress = server.progressLine("Exporting")) {
            Source source = () -> server.stream("GET", EXPORT);
            report = directory != null
                    ? exportStopped(directory, file, progress, server.err())
                    : export(source, file, progress);
        }
        PrintWriter out = standard ? server.err() : server.out();
        print(out, server.json(), report, standard ? "The backup" : file);
        if (!server.json() && directory == null && hasEncrypted(server)) {
            out.println("keys      Encrypted objects also need the static key, Vault's transit key or an API node's"
                    + " encryption-key file, which is not in the backup.");
            out.println(
                    "          Store a copy of it safely, apart from the backup. Encrypted objects are lost without it.");
        }
    }

    @Command(
            name = "reset-time",
            description = {
                "Reset the metadata time, which is used to date new objects, if an incorrect server clock "
                        + "has moved it into the future.",
                "First check that the servers' clocks are correct, because the metadata time is reset to "
                        + "their current time."
            })
    void resetTime(@Mixin AdminConnection server) {
        server.post("/admin/metadata/reset-time", TimeReset.class, (reset, out) -> {
            if (reset.changed()) {
                out.println("The metadata time was set back from " + reset.before() + " to " + reset.after() + ".");
                out.println("Objects that were already written with future dates keep those dates.");
            } else {
                out.println("The metadata time, " + reset.after()
                        + ", is not ahead of the server's clock. Nothing was changed.");
            }
        });
    }

    @Command(
            name = "confirm-time",
            description = {
                "Count past downtime toward lifecycle rules, object locks and history.",
                "Without this command, they count only the time in which the store was running."
            })
    void confirmTime(
            @Mixin AdminConnection server,
            @Parameters(
                            paramLabel = "TODAY",
                            description = "Today's date, such as 2027-01-31, to check the servers' clocks.")
                    String today,
            @Option(
                            names = "--yes",
                            description = "Confirm it. Without this option, the command only shows the downtime.")
                    boolean yes) {
        String path = "/admin/metadata/confirm-time?today=" + Text.encoded(today);
        if (!yes) {
            long seconds = server.postQuietly(path + "&dry-run=true", TimeConfirmation.class)
                    .downtimeSeconds();
            throw new CommandFailedException(
                    ExitCode.USAGE,
                    "This counts " + Text.duration(seconds)
                            + " of downtime and clock corrections toward expiry, which can end locks and delete objects and history at once."
                            + " Add --yes if that much time has really passed.");
        }
        server.post(
                path,
                TimeConfirmation.class,
                (confirmed, out) -> out.println(
                        "Downtime that now counts toward expiry: " + Text.duration(confirmed.downtimeSeconds()) + "."));
    }

    private static boolean hasEncrypted(AdminConnection server) {
        try {
            return !server.fetch(KeyAdministration.STATUS, EncryptionStatus.class)
                    .masterKeys()
                    .isEmpty();
        } catch (CommandFailedException unsupported) {
            return false;
        }
    }

    @Command(name = "verify", description = "Verify a backup and show its summary, without contacting a server.")
    void verify(
            @Option(names = "--json", description = "Print the output as JSON.") boolean json,
            @Parameters(paramLabel = "FILE", description = "Backup file, or - for standard input.") String file) {
        try (InputStream in =
                file.equals(STDIO) ? new FileInputStream(FileDescriptor.in) : Files.newInputStream(Path.of(file))) {
            print(spec.commandLine().getOut(), json, BackupReader.read(in, BackupReader.DISCARD), file);
        } catch (BackupException e) {
            throw new CommandFailedException(file + ": " + e.getMessage());
        } catch (IOException e) {
            throw new CommandFailedException("Cannot read " + file + ": " + IoReason.of(e));
        }
    }

    private static BackupReport export(Source source, String file, ProgressLine progress) {
        return file.equals(STDIO) ? exportToOutput(source, progress) : exportTo(source, Path.of(file), progress);
    }

    /** Keeps temporary files next to the output file, because the system's temporary directory is often too small. */
    private static BackupReport exportStopped(Path directory, String file, ProgressLine progress, PrintWriter err) {
        Source source = () -> {
            Path parent = file.equals(STDIO)
                    ? Path.of(System.getProperty("java.io.tmpdir"))
                    : Path.of(file).toAbsolutePath().resolveSibling("");
            try {
                return OfflineExport.open(
                        directory, parent, Instant.now(), warning -> err.println("warning   " + warning));
            } catch (IOException e) {
                throw new CommandFailedException("Nothing was exported: " + IoReason.of(e));
            }
        };
        return export(source, file, progress);
    }

    private static BackupReport exportTo(Source source, Path file, ProgressLine progress) {
        try (BackupFile target = BackupFile.create(file);
                InputStream in = source.open()) {
            BackupReport report =
                    BackupReader.read(new CopyingInput(in, target.output(), progress), BackupReader.DISCARD);
            target.commit();
            return report;
        } catch (IOException e) {
            throw failed(file + " was not written", e);
        }
    }

    private static BackupReport exportToOutput(Source source, ProgressLine progress) {
        try (InputStream in = source.open();
                FileOutputStream out = new FileOutputStream(FileDescriptor.out)) {
            return BackupReader.read(new CopyingInput(in, out, progress), BackupReader.DISCARD);
        } catch (IOException e) {
            throw failed("The output is not a valid backup", e);
        }
    }

    private static CommandFailedException failed(String result, IOException failure) {
        return new CommandFailedException(result + ": "
                + (failure instanceof BackupException
                        ? failure.getMessage()
                        : "the server aborted, the connection broke, or the disk failed: " + IoReason.of(failure)));
    }

    private static void print(PrintWriter out, boolean json, BackupReport report, String name) {
        BackupSummary summary = BackupSummary.of(report);
        if (json) {
            Text.json(out, summary);
        } else {
            out.println(
                    name + " is valid: " + Text.count(summary.files(), "file") + ", " + Text.bytes(summary.bytes()));
            out.println("cluster   " + summary.cluster() + ", epoch " + summary.epoch() + ", feature level "
                    + summary.featureLevel());
            out.println("state     up to log entry " + summary.index() + " of term " + summary.term());
            out.println("created   " + summary.taken() + " by Flare " + summary.version());
        }
    }
}
