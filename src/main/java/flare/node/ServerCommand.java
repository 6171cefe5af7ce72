package flare.node;

import com.typesafe.config.ConfigUtil;
import flare.StartFailedException;
import flare.admin.declare.DeclaredTarget;
import flare.cli.backup.StoreRestorer;
import flare.cli.common.CommandFailedException;
import flare.cli.common.ExitCode;
import flare.config.DiskList;
import flare.config.InvalidSettingException;
import flare.config.Settings;
import flare.config.minio.MinioOptions;
import flare.node.process.ShutdownStack;
import flare.sync.backup.Meter;
import flare.sync.backup.files.Manifest;
import flare.util.memory.MemoryTrimmer;
import flare.util.rocksdb.ExitGuard;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Runs a server until it receives a signal to stop. */
@Command(
        name = "server",
        description = "Start a server. By default it runs an API node and three data nodes on 127.0.0.1.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  flare server",
            "  flare server /srv/flare",
            "  flare server /mnt/disk{1...6}",
            "  flare server --peers 'node{1...3}.example.com' /mnt/disk{1...4}",
            "  FLARE_DATA_DIR=/srv/flare FLARE_PORT=9900 flare server",
            "  flare server -Dflare.copies=2 -Dflare.etag=fast",
            "  flare server -Dconfig.file=/etc/flare.conf",
            "",
            "Every setting is described in docs/settings.md."
        })
public final class ServerCommand implements Callable<Integer>, StoreRestorer {

    private static final Duration EXIT_WAIT = Duration.ofSeconds(5);

    @Spec
    private CommandSpec spec;

    @Parameters(
            paramLabel = "DIR",
            arity = "0..*",
            description = "One directory holds all data (flare.data-dir). With several directories, each is one disk"
                    + " (flare.disks), and the server survives the loss of disks. {1...6} is expanded.")
    private List<String> directories = List.of();

    @Option(
            names = "--remove-credentials",
            description = "Start a store that has had root credentials without any. From then on, every program on this"
                    + " machine has full access.")
    private boolean removeCredentials;

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private MinioOptions minioOptions = new MinioOptions();

    /** Returns the settings that the directories on the command line stand for, in HOCON syntax. */
    static String overrides(List<String> directories) {
        List<String> paths = DiskList.expand(directories).stream()
                .map(path -> ConfigUtil.quoteString(path.toString()))
                .toList();
        return switch (paths.size()) {
            case 0 -> "";
            case 1 -> "flare.data-dir = " + paths.get(0);
            default -> "flare.disks = [" + String.join(", ", paths) + "]";
        };
    }

    /** A single directory is meant to hold all data, which it would not if disks are configured elsewhere. */
    static void rejectConflictWithDisks(List<String> directories, Settings settings) {
        if (DiskList.expand(directories).size() == 1
                && !settings.node().disks().isEmpty()
                && settings.node().peers().isEmpty()) {
            throw new InvalidSettingException("Cannot keep all data in " + directories.get(0)
                    + ", because flare.disks (FLARE_DISKS) lists "
                    + settings.node().disks()
                    + ". Remove that setting, or run 'flare server' without a directory to use the disks.");
        }
    }

    /** Looks up the logger lazily, because every command loads this class and logging is slow to initialize. */
    private static Logger log() {
        return LoggerFactory.getLogger(ServerCommand.class);
    }

    @Override
    public Integer call() throws InterruptedException {
        PrintWriter out = spec.commandLine().getOut();
        PrintWriter err = spec.commandLine().getErr();
        try {
            long begin = System.nanoTime();
            ServerSetup setup = ServerSetup.resolve(directories, cluster, minioOptions);
            MinioMode minio = setup.minio();
            Settings settings = setup.settings();
            Launch launch = launch(settings, minio.targets());
            setup.begin();
            minio.publishAdminPort();
            ShutdownStack shutdown = new ShutdownStack();
            CountDownLatch stopped = new CountDownLatch(1);
            Thread stop = new Thread(() -> stop(shutdown, stopped, err), "shutdown");
            // Register the hook first, because startup may wait hours for other processes.
            Runtime.getRuntime().addShutdownHook(stop);
            try {
                Node node = Node.start(
                        settings,
                        launch,
                        shutdown,
                        ServerCommand::halt,
                        metrics -> WarmUp.begin(settings, metrics, shutdown));
                RequiredFiles.addSettingsFile(node.requiredFiles(), settings, setup.overrides());
                minio.afterStart(node.listedDisks());
                Banner.print(out, settings, node, Duration.ofNanos(System.nanoTime() - begin));
                shutdown.add("memory trimmer", MemoryTrimmer.start());
            } catch (RuntimeException | Error e) {
                if (removeHook(stop)) {
                    throw e;
                }
                // The shutdown may have interrupted the start, which must not end the wait below.
                Thread.interrupted();
            }
            stopped.await();
            return 0;
        } catch (InvalidSettingException e) {
            err.println("flare: " + e.getMessage());
            return ExitCode.MISCONFIGURED;
        } catch (StartFailedException e) {
            err.println("flare: " + e.getMessage());
            return e.isMisconfiguration() ? ExitCode.MISCONFIGURED : ExitCode.FAILURE;
        } catch (Error e) {
            // Return an exit code. Rethrowing would end only this thread, and other threads would keep the JVM alive.
            log().error("Flare cannot start", e);
            return ExitCode.FAILURE;
        }
    }

    @Override
    public Manifest restore(Request request, Meter meter, PrintWriter out) throws IOException {
        try {
            ClusterOptions members = new ClusterOptions(request.peers(), request.advertise());
            ServerSetup setup = ServerSetup.resolve(request.directories(), members, minioOptions);
            return new StoreRestore(request, setup, meter, out).run(ServerCommand::halt);
        } catch (InvalidSettingException e) {
            throw new CommandFailedException(ExitCode.MISCONFIGURED, String.valueOf(e.getMessage()));
        } catch (StartFailedException e) {
            throw new CommandFailedException(e.getMessage() + "\nCorrect this, and run the restore again.");
        }
    }

    private Launch launch(Settings settings, List<DeclaredTarget> targets) {
        if (removeCredentials && settings.s3().hasCredentials()) {
            throw new InvalidSettingException(
                    "--remove-credentials is not allowed while root credentials are set. Unset them first.");
        }
        return new Launch(true, removeCredentials, targets, Optional.empty());
    }

    /** Halts the JVM without a graceful stop, because its state cannot be trusted. A restart recovers from the Raft log. */
    private static void halt(Throwable failure) {
        log().error("Fatal error; Flare is exiting", failure);
        exit(ExitCode.HALTED);
    }

    private static void exit(int status) {
        ExitGuard.exit(EXIT_WAIT, () -> Runtime.getRuntime().halt(status));
    }

    /** Removes the shutdown hook, so that it cannot force exit status 0. Returns false if shutdown has begun. */
    private static boolean removeHook(Thread stop) {
        try {
            return Runtime.getRuntime().removeShutdownHook(stop);
        } catch (IllegalStateException e) {
            return false;
        }
    }

    private static void stop(ShutdownStack shutdown, CountDownLatch stopped, PrintWriter err) {
        err.println("flare: Stopping; waiting for transfers in flight to finish");
        err.flush();
        shutdown.close();
        stopped.countDown();
        // Exit with status 0 after a graceful stop. The JVM would otherwise report that a signal terminated it.
        exit(0);
    }
}
