package flare.cli.backup;

import flare.admin.json.BackupStatus;
import flare.cli.common.AdminConnection;
import flare.cli.common.CommandFailedException;
import flare.cli.common.CommandGroup;
import flare.cli.common.DurationConverter;
import flare.cli.common.ProgressLine;
import flare.cli.common.ProgressPoller;
import flare.cli.common.Text;
import flare.sync.backup.files.BackupKey;
import flare.util.io.DurableFiles;
import flare.util.io.IoReason;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "backup",
        description = {
            "Back up the whole store, and restore it onto empty disks.",
            "A backup has all objects, users and settings at one instant. It is encrypted, and sends only new data."
        },
        subcommands = {BackupReading.Listing.class, BackupReading.Verify.class, BackupReading.Restore.class},
        footerHeading = "%nExamples:%n",
        footer = {
            "  flare backup key backup.key",
            "  flare backup run /mnt/nas/flare --key backup.key.pub",
            "  flare backup schedule /mnt/nas/flare --every 1d --keep 30d",
            "  flare backup verify /mnt/nas/flare --key backup.key",
            "  flare backup restore /mnt/nas/flare /mnt/disk{1...6} --key backup.key"
        })
public final class BackupCommand extends CommandGroup {

    private static final String PATH = "/admin/backup";
    private static final Duration POLL_PAUSE = Duration.ofMillis(200);

    @Command(name = "key", description = "Create a backup key. Its public half goes to FILE.pub.")
    void key(@Parameters(paramLabel = "FILE", description = "A new file for the private key.") Path file) {
        Path publicFile = Path.of(file + ".pub");
        for (Path path : List.of(file, publicFile)) {
            if (Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
                throw new CommandFailedException(path + " already exists. Backups may need it, so name a new file.");
            }
        }
        BackupKey key = BackupKey.generate();
        try {
            DurableFiles.replacePrivate(file, key.privatePem().getBytes(StandardCharsets.US_ASCII));
            DurableFiles.replace(publicFile, key.publicPem().getBytes(StandardCharsets.US_ASCII));
        } catch (IOException e) {
            throw new CommandFailedException("Cannot write the key: " + IoReason.of(e));
        }
        spec.commandLine()
                .getOut()
                .println("Created the key " + key.fingerprint() + ". Keep " + file
                        + " away from the servers and the backups:"
                        + " no backup can be restored without it. Making backups needs only " + publicFile + ".");
    }

    @Command(
            name = "run",
            description = {
                "Make a backup now, and wait for it.",
                "The server does the work, and continues if this command ends."
            })
    void runNow(
            @Mixin AdminConnection server,
            @Mixin DestinationOptions options,
            @Mixin RunOptions run,
            @Option(names = "--no-wait", description = "Return as soon as the server has accepted the request.")
                    boolean noWait,
            @Parameters(paramLabel = "DEST", arity = "0..1", description = DestinationOptions.DESCRIPTION) @Nullable
                    String destination) {
        String key = options.publicKey(server);
        BackupStatus started = server.read(
                server.postAndWait(PATH + "/run", options.request(server, destination, key, run, 0)),
                BackupStatus.class);
        if (noWait) {
            server.show(
                    started,
                    (_, out) -> out.println("The backup has started. 'flare backup status' shows its progress."));
            return;
        }
        BackupStatus ended = await(server, started);
        BackupStatus.Run result = Objects.requireNonNull(ended.result());
        if (result.error() != null) {
            throw new CommandFailedException("No backup was made: " + Text.printable(result.error()));
        }
        if (destination != null
                && !result.destination().equals(options.location(destination).address())) {
            throw new CommandFailedException("Another command has started a backup to " + result.destination()
                    + " at the same time. Try again.");
        }
        server.show(
                result,
                (made, out) -> out.println("Backup " + made.number() + " at " + made.destination()
                        + " has the store as of " + made.time() + ". Sent " + Text.bytes(made.sentBytes()) + "."
                        + (made.needsStaticKey() ? "\n" + BackupLines.STATIC_KEY : "")));
    }

    /** Waits without a time limit, because the server ends a backup that has stalled. */
    private static BackupStatus await(AdminConnection server, BackupStatus started) {
        ProgressPoller poller = new ProgressPoller(server);
        BackupStatus status = started;
        Thread onInterrupt = new Thread(
                () -> server.err().println("\nThe backup continues on the server. 'flare backup cancel' stops it."));
        Runtime.getRuntime().addShutdownHook(onInterrupt);
        try (ProgressLine line = server.progressLine("Backing up")) {
            while (status.served() < started.request()) {
                Optional<BackupStatus> polled = poller.poll(PATH, BackupStatus.class);
                status = polled.orElse(status);
                BackupStatus.Running running = status.running();
                if (running != null) {
                    line.show(running.doneBytes(), running.totalBytes(), () -> BackupLines.describe(running));
                }
                if (status.served() < started.request()) {
                    ProgressPoller.pause(polled.isPresent() ? POLL_PAUSE : Duration.ofSeconds(2));
                }
            }
        }
        Runtime.getRuntime().removeShutdownHook(onInterrupt);
        return status;
    }

    @Command(
            name = "schedule",
            description = {
                "Make backups regularly.",
                "The first begins at once, unless the destination has a recent one."
            })
    void schedule(
            @Mixin AdminConnection server,
            @Mixin DestinationOptions options,
            @Mixin RunOptions run,
            @Option(
                            names = "--every",
                            paramLabel = "TIME",
                            defaultValue = "1d",
                            converter = DurationConverter.class,
                            description = "The time between two backups (default: 1d).")
                    Duration interval,
            @Parameters(paramLabel = "DEST", description = DestinationOptions.DESCRIPTION) String destination) {
        String key = options.publicKey(server);
        server.postAndWait(
                PATH + "/schedule",
                options.request(server, destination, key, run, interval.toSeconds()),
                BackupStatus.class,
                BackupLines::print);
    }

    @Command(name = "unschedule", description = "End the schedule. The backups stay.")
    void unschedule(@Mixin AdminConnection server) {
        server.post(PATH + "/unschedule", BackupStatus.class, BackupLines::print);
    }

    @Command(name = "status", description = "Show the schedule, the last good backup and the progress.")
    void status(@Mixin AdminConnection server) {
        server.get(PATH, BackupStatus.class, BackupLines::print);
    }

    @Command(name = "cancel", description = "Stop the backup in progress. The next one continues from there.")
    void cancel(@Mixin AdminConnection server) {
        server.post(PATH + "/cancel", BackupStatus.class, (_, out) -> out.println("The backup is being canceled."));
    }

    @Command(
            name = "resume",
            description = {
                "Make a restored store the real one.",
                "It then sends events, replicates, applies lifecycle rules and makes backups. Do not run this in a rehearsal."
            })
    void resume(@Mixin AdminConnection server) {
        server.post(PATH + "/resume", BackupStatus.class, (status, out) -> {
            out.println("Events, replication, lifecycle rules and backups are running.");
            BackupLines.print(status, out);
        });
    }
}
