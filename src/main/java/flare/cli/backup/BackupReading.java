package flare.cli.backup;

import flare.cli.common.CommandFailedException;
import flare.cli.common.ExitCode;
import flare.cli.common.ProgressLine;
import flare.cli.common.Text;
import flare.metadata.backup.BackupException;
import flare.sync.backup.Meter;
import flare.sync.backup.Verification;
import flare.sync.backup.files.Manifest;
import flare.sync.backup.files.Name;
import flare.sync.backup.files.Repository;
import flare.util.Poller;
import flare.util.io.IoReason;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The base of the commands that read a destination themselves, without a server. */
abstract class BackupReading implements Callable<Integer> {

    private static final Duration PROGRESS_INTERVAL = Duration.ofMillis(250);
    private static final Duration LOG_INTERVAL = Duration.ofSeconds(15);

    @Spec
    CommandSpec spec;

    @Mixin
    DestinationOptions options = new DestinationOptions();

    @Parameters(index = "0", paramLabel = "DEST", description = DestinationOptions.DESCRIPTION)
    private String destination = "";

    final Meter meter = new Meter();

    abstract int run(Repository repository, PrintWriter out) throws IOException;

    @Override
    public Integer call() {
        Poller timer = new Poller();
        try (ProgressLine line = new ProgressLine(spec.commandLine().getErr(), "Reading", ProgressLine.onTerminal())) {
            timer.repeat(PROGRESS_INTERVAL, PROGRESS_INTERVAL, () -> {
                if (meter.doneBytes() < meter.totalBytes()) {
                    line.show(meter.doneBytes(), meter.totalBytes(), this::describeProgress);
                } else {
                    line.clear();
                }
            });
            if (!ProgressLine.onTerminal()) {
                timer.repeat(LOG_INTERVAL, LOG_INTERVAL, () -> {
                    if (meter.doneBytes() < meter.totalBytes()) {
                        spec.commandLine().getErr().println("Read " + describeProgress());
                    }
                });
            }
            return run(options.location(destination).open(), spec.commandLine().getOut());
        } catch (IOException e) {
            throw new CommandFailedException("Cannot " + spec.name() + " " + destination + ": " + IoReason.of(e));
        } catch (IllegalArgumentException e) {
            throw new CommandFailedException(
                    ExitCode.USAGE, "Cannot " + spec.name() + " " + destination + ": " + e.getMessage());
        } finally {
            timer.shutdownNow();
        }
    }

    private String describeProgress() {
        return Text.bytes(meter.doneBytes()) + " of " + Text.bytes(meter.totalBytes());
    }

    @Command(name = "list", description = "List the backups at a destination. It needs no key and no server.")
    static final class Listing extends BackupReading {

        record Row(
                long number,
                String taken,
                long objects,
                long bytes,
                long sentBytes,
                String store,
                String key,
                String keep) {}

        @Option(names = "--json", description = "Print the output as JSON.")
        private boolean json;

        @Override
        int run(Repository repository, PrintWriter out) throws IOException {
            List<Row> rows = new ArrayList<>();
            int exitCode = 0;
            for (Name name : repository.backups()) {
                try {
                    Manifest.Info info = repository.manifest(name).info();
                    rows.add(new Row(
                            name.number(),
                            info.taken(),
                            info.objects(),
                            info.bytes(),
                            info.sentBytes(),
                            info.store(),
                            info.key(),
                            info.keep()));
                } catch (BackupException e) {
                    spec.commandLine().getErr().println("flare: " + e.getMessage());
                    exitCode = ExitCode.FAILURE;
                }
            }
            if (json) {
                Text.json(out, rows);
            } else if (rows.isEmpty()) {
                out.println(repository.address() + " has no backups.");
            } else {
                Text.table(
                        out,
                        List.of("BACKUP", "TAKEN", "OBJECTS", "SIZE", "SENT"),
                        rows,
                        row -> List.of(
                                Long.toString(row.number),
                                row.taken,
                                Long.toString(row.objects),
                                Text.bytes(row.bytes),
                                Text.bytes(row.sentBytes)));
                out.println("Store " + rows.getLast().store + ", key " + rows.getLast().key + ", keeping "
                        + rows.getLast().keep);
            }
            return exitCode;
        }
    }

    @Command(
            name = "verify",
            description = {
                "Read and check every byte of the backups.",
                "It needs the private key, but no server. Exits with status 1 if a file is damaged or missing."
            })
    static final class Verify extends BackupReading {

        @Option(names = "--backup", paramLabel = "NUMBER", description = "Check only this backup.")
        private @Nullable Long number;

        @Option(names = "--json", description = "Print the output as JSON.")
        private boolean json;

        @Override
        int run(Repository repository, PrintWriter out) throws IOException {
            Verification.Report report =
                    new Verification(repository, options.privateKey(), meter).run(Optional.ofNullable(number));
            if (json) {
                Text.json(out, report);
                return report.problems().isEmpty() ? 0 : ExitCode.FAILURE;
            }
            report.problems().forEach(problem -> out.println("damaged: " + problem));
            out.println("Read " + Text.bytes(report.bytes()) + ". Numbers of the intact backups: "
                    + numbers(report.intact())
                    + (report.damaged().isEmpty() ? "" : ". Damaged: " + numbers(report.damaged())));
            if (!report.problems().isEmpty()) {
                out.println(
                        "Replace the damaged files if you have copies. Otherwise move them away and run 'flare backup"
                                + " run', which sends their data again.");
            }
            if (report.needsStaticKey()) {
                out.println(BackupLines.STATIC_KEY);
            }
            return report.problems().isEmpty() ? 0 : ExitCode.FAILURE;
        }

        private static String numbers(List<Long> backups) {
            return backups.isEmpty()
                    ? "none"
                    : backups.stream().map(String::valueOf).collect(Collectors.joining(", "));
        }
    }

    @Command(
            name = "restore",
            description = {
                "Rebuild a store on empty disks.",
                "Run it like 'flare server': as the same user, with the same directories, variables and settings. In a"
                        + " cluster, run it on one machine, and start the others as usual. If it is interrupted, run it again."
            })
    static final class Restore extends BackupReading {

        @Parameters(index = "1..*", paramLabel = "DIR", description = "The directories, as for 'flare server'.")
        private List<String> directories = List.of();

        @Option(names = "--backup", paramLabel = "NUMBER", description = "The backup to restore (default: the newest).")
        private @Nullable Long number;

        @Option(
                names = "--peers",
                paramLabel = "HOSTS",
                description = "The machines of the cluster, as for 'flare server'.")
        private List<String> peers = List.of();

        @Option(names = "--advertise", paramLabel = "HOST", description = "This machine's name, as for 'flare server'.")
        private @Nullable String advertise;

        @Option(names = "--skip-damaged", description = "Finish even if the backup lacks the data of some objects.")
        private boolean skipsDamaged;

        @Override
        int run(Repository repository, PrintWriter out) throws IOException {
            CommandLine server =
                    Objects.requireNonNull(spec.root().subcommands().get("server"));
            StoreRestorer.Request request = new StoreRestorer.Request(
                    repository,
                    options.privateKey(),
                    Optional.ofNullable(number),
                    directories,
                    peers,
                    advertise,
                    skipsDamaged);
            Manifest backup = server.<StoreRestorer>getCommand().restore(request, meter, out);
            out.println("Restored backup " + backup.name().number() + ", which has the store as of " + backup.taken()
                    + ".");
            if (backup.info().needsStaticKey()) {
                out.println(
                        "Encrypted objects need a key that is not in the backup. Start the server with its static key or its Vault settings.");
            }
            out.println(
                    "Now start the server on this machine. Unless this is a rehearsal, then run 'flare backup resume',"
                            + " which resumes events, replication, lifecycle rules and backups.");
            return 0;
        }
    }
}
