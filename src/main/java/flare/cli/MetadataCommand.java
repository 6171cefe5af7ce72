package flare.cli;

import flare.admin.KeyAdministration;
import flare.admin.json.EncryptionStatus;
import flare.admin.json.TimeReset;
import flare.backup.BackupException;
import flare.backup.BackupReader;
import flare.backup.BackupReport;
import flare.config.InvalidSettingException;
import flare.io.IoReason;
import flare.metadata.FsckRepair;
import flare.metadata.peer.MetadataImport;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

@Command(
        name = "metadata",
        mixinStandardHelpOptions = true,
        description = "Back up and restore the metadata (not the object data).",
        footerHeading = "%nExamples:%n",
        footer = {
            "  flare metadata export metadata-2026-01-31.tar",
            "  flare metadata export - | ssh backup 'cat > metadata.tar'",
            "  flare metadata verify metadata-2026-01-31.tar",
            "  flare metadata import metadata-2026-01-31.tar --dir /var/lib/flare",
            "  flare metadata import metadata-2026-01-31.tar --dir /var/lib/flare --repair",
            "  flare metadata reset-time",
            "",
            "A backup contains the secret keys of all users. Protect it like the data directory."
        })
final class MetadataCommand extends CommandGroup {

    private static final String EXPORT = "/admin/metadata/export";
    private static final String STDIO = "-";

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
            mixinStandardHelpOptions = true,
            description = {
                "Write a verified backup of the metadata while the cluster is online.",
                "The backup includes all writes acknowledged before it started. FILE must not exist yet. It"
                        + " appears only when the backup is complete and synced to disk."
            })
    void export(
            @Mixin AdminConnection server,
            @Parameters(paramLabel = "FILE", description = "Output file, or - for standard output.") String file) {
        boolean standard = file.equals(STDIO);
        CommandSpec command = subcommand("export");
        BackupReport report;
        try (ProgressLine progress = new ProgressLine(
                command.commandLine().getErr(), "Exporting", !server.json() && ProgressLine.onTerminal())) {
            report = standard ? exportToOutput(server, progress) : exportTo(server, Path.of(file), progress);
        }
        PrintWriter out = standard
                ? command.commandLine().getErr()
                : command.commandLine().getOut();
        print(out, server.json(), report, standard ? "The backup" : file);
        if (!server.json() && hasEncrypted(server)) {
            out.println("keys      Encrypted objects also need an API node's encryption-key file, which is not "
                    + "in the backup.");
            out.println("          Store a copy of that file safely, apart from the backup. Encrypted objects "
                    + "are lost without it.");
            out.flush();
        }
    }

    @Command(
            name = "reset-time",
            mixinStandardHelpOptions = true,
            description = {
                "Reset the metadata time, which is used to date new objects, if an incorrect server clock "
                        + "has moved it into the future.",
                "First check that the servers' clocks are correct, because the metadata time is reset to "
                        + "their current time. If they are behind, new objects get dates in the past and expire too "
                        + "early."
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

    private static boolean hasEncrypted(AdminConnection server) {
        try {
            return !server.fetch(KeyAdministration.STATUS, EncryptionStatus.class)
                    .masterKeys()
                    .isEmpty();
        } catch (CommandFailedException unsupported) {
            return false;
        }
    }

    @Command(
            name = "verify",
            mixinStandardHelpOptions = true,
            description = "Verify a backup and show its summary, without contacting a server.")
    void verify(
            @Option(names = "--json", description = "Print the output as JSON.") boolean json,
            @Parameters(paramLabel = "FILE", description = "Backup file, or - for standard input.") String file) {
        CommandSpec command = subcommand("verify");
        try (InputStream in =
                file.equals(STDIO) ? new FileInputStream(FileDescriptor.in) : Files.newInputStream(Path.of(file))) {
            print(command.commandLine().getOut(), json, BackupReader.read(in, BackupReader.DISCARD), file);
        } catch (BackupException e) {
            throw new CommandFailedException(ExitCode.FAILURE, file + ": " + e.getMessage());
        } catch (IOException e) {
            throw new CommandFailedException(ExitCode.FAILURE, "Cannot read " + file + ": " + IoReason.of(e));
        }
    }

    @Command(
            name = "import",
            mixinStandardHelpOptions = true,
            description = {
                "Restore the metadata from a backup after all Raft peers were lost.",
                "Creates the metadata directory for the first peer of a new Raft group, without contacting "
                        + "a server. Other peers can join once this peer is running. Never start any of the old peers"
                        + " again.",
                "With --repair, also fixes the inconsistencies that 'flare fsck' reports."
            })
    void restore(
            @Option(names = "--json", description = "Print the output as JSON.") boolean json,
            @Option(
                            names = "--dir",
                            paramLabel = "DIR",
                            required = true,
                            description = "The new peer's flare.data-dir. It must not contain metadata.")
                    Path directory,
            @Option(
                            names = "--peer",
                            paramLabel = "ID@HOST:PORT",
                            defaultValue = "api-1@127.0.0.1:8010",
                            description = "The new peer's entry in flare.raft.peers (default: ${DEFAULT-VALUE}).")
                    String peer,
            @Option(
                            names = "--repair",
                            description = "Rebuild counts, queues and indexes from the primary records. Problems "
                                    + "that cannot be fixed are reported, and reads of the affected data "
                                    + "fail. Reference counts that are too high are not lowered, so the space"
                                    + " of those blobs is not freed.")
                    boolean repair,
            @Option(
                            names = "--lower-counts",
                            description = "With --repair, also lower reference counts that are too high. No count"
                                    + " is lowered if the content of any object version is missing. Blobs "
                                    + "that become unreferenced are deleted after 'flare repair resume "
                                    + "--orphans'.")
                    boolean lowerCounts,
            @Parameters(paramLabel = "FILE", description = "Backup file.") Path file) {
        CommandSpec command = subcommand("import");
        if (lowerCounts && !repair) {
            throw new ParameterException(command.commandLine(), "--lower-counts requires --repair.");
        }
        PrintWriter out = command.commandLine().getOut();
        MetadataImport.Imported imported;
        try (InputStream in = Files.newInputStream(file)) {
            imported = MetadataImport.run(
                    in,
                    directory,
                    peer,
                    !repair ? FsckRepair.NONE : lowerCounts ? FsckRepair.ALL : FsckRepair.KEEP_REFERENCES);
        } catch (InvalidSettingException e) {
            throw new CommandFailedException(ExitCode.USAGE, "Invalid --peer " + peer + ": expected id@host:port");
        } catch (IOException e) {
            throw new CommandFailedException(ExitCode.FAILURE, "Nothing was imported: " + IoReason.of(e));
        } catch (IllegalStateException e) {
            throw new CommandFailedException(ExitCode.FAILURE, "Nothing was imported: " + e.getMessage());
        }
        if (json) {
            Text.json(out, imported);
        } else {
            out.println(
                    "Restored the backup taken at " + imported.backup().header().taken() + " to " + directory
                            + " as peer " + imported.peer() + ", epoch " + imported.epoch());
            out.println("log       Continues after entry " + imported.index() + "; closed "
                    + Text.count(imported.sessions(), "session"));
            MetadataImport.Repaired repaired = imported.repaired();
            if (repaired != null) {
                repaired.first().forEach(problem -> out.println("unfixed   " + problem));
                out.println("repair    " + Text.count(repaired.problems(), "problem") + " found, " + repaired.left()
                        + " left");
            }
            out.println("locks     Object locks set after the backup are lost. The last step below deletes the "
                    + "data they protected.");
            if (!imported.fileKeys().isEmpty()) {
                out.println("keys      Encrypted objects need the key " + String.join(", ", imported.fileKeys())
                        + ". Copy the encryption-key file that contains it to " + directory);
            }
            out.println("next      Start the server with flare.raft.peer = " + imported.peer()
                    + " and check the data ('flare scrub start', 'flare fsck').");
            out.println("          Then run 'flare repair resume --orphans'. Until then, nothing is deleted "
                    + "from the disks.");
        }
        out.flush();
    }

    private static BackupReport exportTo(AdminConnection server, Path file, ProgressLine progress) {
        try (BackupFile target = BackupFile.create(file);
                InputStream in = server.stream("GET", EXPORT)) {
            BackupReport report =
                    BackupReader.read(new CopyingInput(in, target.output(), progress), BackupReader.DISCARD);
            target.commit();
            return report;
        } catch (IOException e) {
            throw failed(file + " was not written", e);
        }
    }

    private static BackupReport exportToOutput(AdminConnection server, ProgressLine progress) {
        try (InputStream in = server.stream("GET", EXPORT);
                FileOutputStream out = new FileOutputStream(FileDescriptor.out)) {
            return BackupReader.read(new CopyingInput(in, out, progress), BackupReader.DISCARD);
        } catch (IOException e) {
            throw failed("The output is not a valid backup", e);
        }
    }

    private static CommandFailedException failed(String result, IOException failure) {
        return new CommandFailedException(
                ExitCode.FAILURE,
                result + ": "
                        + (failure instanceof BackupException
                                ? failure.getMessage()
                                : "the server aborted, the connection broke, or the disk failed: "
                                        + IoReason.of(failure)));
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
        out.flush();
    }

    private CommandSpec subcommand(String name) {
        return Objects.requireNonNull(spec.subcommands().get(name)).getCommandSpec();
    }
}
