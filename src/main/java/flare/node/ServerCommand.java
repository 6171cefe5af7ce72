package flare.node;

import flare.StartFailedException;
import flare.config.InvalidSettingException;
import flare.config.Settings;
import flare.config.SettingsFile;
import flare.telemetry.Logging;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Runs a server until it is told to stop. */
@Command(
        name = "server",
        mixinStandardHelpOptions = true,
        description =
                "Starts the roles that the settings name: by default an API node and three data nodes on 127.0.0.1.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  flare server",
            "  FLARE_DATA_DIR=/srv/flare FLARE_PORT=9900 flare server",
            "  flare server -Dflare.copies=2 -Dflare.etag=fast",
            "  flare server -Dconfig.file=/etc/flare.conf",
            "",
            "Every setting is described in src/main/resources/reference.conf."
        })
public final class ServerCommand implements Callable<Integer> {

    private static final Logger LOG = LoggerFactory.getLogger(ServerCommand.class);
    private static final int FAILED = 1;
    /** Tells a supervisor that another start would end the same way (EX_CONFIG of sysexits.h). */
    private static final int MISCONFIGURED = 78;

    private static final int HALTED = 70;

    @Spec
    @SuppressWarnings("NullAway.Init") // set by picocli
    private CommandSpec spec;

    @Override
    public Integer call() throws InterruptedException {
        PrintWriter out = spec.commandLine().getOut();
        PrintWriter err = spec.commandLine().getErr();
        try {
            long begin = System.nanoTime();
            List<String> warnings = SettingsFile.check();
            Settings settings = Settings.load();
            Logging.configure(settings.log());
            warnings.forEach(LOG::warn);
            ShutdownStack closing = new ShutdownStack();
            CountDownLatch stopped = new CountDownLatch(1);
            Thread stop = new Thread(() -> stop(closing, stopped, err), "shutdown");
            // Before the start, which may wait for other processes for hours.
            Runtime.getRuntime().addShutdownHook(stop);
            try {
                Node node = Node.start(
                        settings, closing, ServerCommand::halt, metrics -> WarmUp.begin(settings, metrics, closing));
                RequiredFiles.addSettingsFile(node.requiredFiles(), settings);
                Banner.print(out, settings, node, Duration.ofNanos(System.nanoTime() - begin));
            } catch (RuntimeException | Error e) {
                if (isCalledOff(stop)) {
                    throw e;
                }
            }
            stopped.await();
            return 0;
        } catch (InvalidSettingException e) {
            err.println("flare: " + e.getMessage());
            return MISCONFIGURED;
        } catch (StartFailedException e) {
            err.println("flare: " + e.getMessage());
            return e.isMisconfiguration() ? MISCONFIGURED : FAILED;
        } catch (Error e) {
            // Passed on, it would end this thread only, and others keep a process alive that serves nothing.
            LOG.error("Flare can't start", e);
            return FAILED;
        }
    }

    /** What this process knows can't be trusted any more: it ends at once, and a restart recovers from the log. */
    private static void halt(Throwable failure) {
        LOG.error("Flare stops", failure);
        Runtime.getRuntime().halt(HALTED);
    }

    /** False where the stop has begun: then it is what ended the start. Else the process ends with the failure's status. */
    private static boolean isCalledOff(Thread stop) {
        try {
            return Runtime.getRuntime().removeShutdownHook(stop);
        } catch (IllegalStateException e) {
            return false;
        }
    }

    private static void stop(ShutdownStack closing, CountDownLatch stopped, PrintWriter err) {
        err.println("flare: stopping, transfers under way may end");
        err.flush();
        closing.close();
        stopped.countDown();
        // A drained stop that was asked for is a success, not the death by signal that the JVM would report.
        Runtime.getRuntime().halt(0);
    }
}
