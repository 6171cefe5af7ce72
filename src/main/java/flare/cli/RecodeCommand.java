package flare.cli;

import flare.admin.json.RecodeStatus;
import flare.cli.common.AdminConnection;
import flare.cli.common.CommandGroup;
import flare.cli.common.ExitCode;
import flare.cli.common.ProgressPoller;
import flare.cli.common.Text;
import flare.metadata.RecodeProgress;
import java.io.PrintWriter;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "recode",
        description = {
            "Rewrite stored objects in the current coding scheme, or as copies if coding is off.",
            "Objects stay readable and do not change. The old data is kept until a newer metadata backup exists."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  flare settings set coding=4+2    Choose the scheme",
            "  flare recode start --wait        Recode everything that has a different scheme",
            "  flare metadata export FILE       Make a new backup afterward"
        })
final class RecodeCommand extends CommandGroup {

    private static final String PATH = "/admin/recode";

    @Command(name = "status", description = "Show the progress of the latest recode.")
    void status(@Mixin AdminConnection server) {
        server.get(PATH, RecodeStatus.class, RecodeCommand::print);
    }

    @Command(
            name = "start",
            description = {
                "Start recoding.",
                "Flare backs up the metadata afterward, and then frees the old data. If you make your own backups, export a new one."
            })
    int start(
            @Mixin AdminConnection server,
            @Option(
                            names = "--wait",
                            description =
                                    "Wait until recoding is done. Exit with status 1 if it is canceled or skips an object.")
                    boolean wait) {
        if (!wait) {
            server.post(PATH + "/start", RecodeStatus.class, (status, out) -> {
                out.println(
                        "Recoding to " + target(status) + " has started. 'flare recode status' shows the progress.");
                out.println("Note: " + status.exportWarning() + ".");
            });
            return 0;
        }
        server.sendQuietly("POST", PATH + "/start");
        await(new ProgressPoller(server));
        RecodeStatus ended = server.get(PATH, RecodeStatus.class, RecodeCommand::print);
        return ended.state().equals("done") && ended.skippedBlobs() == 0 ? 0 : ExitCode.FAILURE;
    }

    @Command(name = "cancel", description = "Stop recoding. Objects that were already recoded stay that way.")
    void cancel(@Mixin AdminConnection server) {
        server.post(PATH + "/cancel", RecodeStatus.class, RecodeCommand::print);
    }

    /** Returns the line for {@code flare status}, or empty if recoding needs no attention. */
    static Optional<String> summary(RecodeStatus status) {
        if (status.skippedBlobs() > 0) {
            return Optional.of(progress(status) + "; " + Text.count(status.skippedBlobs(), "blob")
                    + " skipped, see 'flare recode status'");
        }
        return status.inProgress() ? Optional.of(progress(status)) : Optional.ofNullable(status.advice());
    }

    private static void print(RecodeStatus status, PrintWriter out) {
        out.println("Recode: " + progress(status));
        if (status.skippedBlobs() > 0) {
            out.println("Skipped " + Text.count(status.skippedBlobs(), "blob")
                    + " that could not be rewritten. The leader's log has the reasons."
                    + (status.skipped().size() < RecodeProgress.MAX_NAMES
                                    && status.skipped().size() >= status.skippedBlobs()
                            ? " Affected:"
                            : " Some of the affected data:"));
            status.skipped().forEach(name -> out.println("  " + name));
        }
        if (status.advice() != null) {
            out.println(status.advice() + ".");
        }
        if (status.exportNeeded()) {
            out.println("Warning: " + status.exportWarning() + ".");
        }
    }

    private static String progress(RecodeStatus status) {
        String done = Text.bytes(status.doneBytes());
        String part = done + " of " + Text.bytes(status.totalBytes()) + " rewritten as " + target(status);
        Long secondsLeft = status.secondsLeft();
        return switch (status.state()) {
            case "idle" -> "never started";
            case "counting" ->
                "counting the data to rewrite as " + target(status) + ", " + Text.bytes(status.totalBytes())
                        + " so far";
            case "running" ->
                secondsLeft == null
                        ? part
                        : part + ", " + Text.bytes(status.bytesPerSecond()) + "/s, ends in "
                                + Text.duration(secondsLeft);
            case "waiting" -> part + "; waiting because " + status.waitingFor();
            case "done" -> "done, " + done + " rewritten as " + target(status);
            default -> status.state() + ", " + part;
        };
    }

    private static String target(RecodeStatus status) {
        return status.coding().equals("off") ? "copies" : status.coding();
    }

    static void await(ProgressPoller poller) {
        poller.until(
                PATH,
                RecodeStatus.class,
                now -> now.inProgress() ? Math.max(1, now.totalBytes() - now.doneBytes()) : 0,
                RecodeCommand::progress);
    }
}
