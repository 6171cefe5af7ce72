package flare.cli;

import flare.background.repair.check.ScrubReport;
import flare.background.repair.check.ScrubReport.State;
import flare.cli.common.AdminConnection;
import flare.cli.common.CommandGroup;
import flare.cli.common.ExitCode;
import flare.cli.common.ProgressPoller;
import flare.cli.common.Text;
import java.io.PrintWriter;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "scrub",
        description = "Manage scrubbing, which verifies every copy of every chunk.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  flare scrub status     Show the progress and the errors found",
            "  flare scrub start      Verify everything now, at flare.repair.rate",
            "  flare scrub start --wait && echo 'all copies are good or being healed'",
            "  flare scrub pause      Pause the current pass",
            "  flare scrub resume"
        })
final class ScrubCommand extends CommandGroup {

    private static final String PATH = "/admin/scrub";

    @Command(
            name = "status",
            description = "Show the progress, which may be a few seconds old. Exit with status 1 if a chunk has "
                    + "no good copy.")
    int status(@Mixin AdminConnection server) {
        return exitStatus(server.get(PATH, ScrubReport.class, ScrubCommand::print));
    }

    @Command(name = "start", description = "Start a new pass now, even if a pass is running or scrubbing is paused.")
    int start(
            @Mixin AdminConnection server,
            @Option(
                            names = "--wait",
                            description = "Wait for the pass to finish. Exit with status 1 unless every copy was "
                                    + "read and is good or being healed.")
                    boolean wait) {
        if (!wait) {
            post(server, "start");
            return 0;
        }
        server.sendQuietly("POST", PATH + "/start");
        new ProgressPoller(server)
                .until(
                        PATH,
                        ScrubReport.class,
                        ScrubCommand::left,
                        now -> now.pass() == null
                                ? describe(now)
                                : now.pass().copies() + " of " + Text.count(now.heldCopies(), "copy") + " checked");
        ScrubReport ended = server.get(PATH, ScrubReport.class, ScrubCommand::print);
        ScrubReport.Pass last = ended.last();
        boolean isWhole = last != null && last.unanswered() == 0 && last.kept() == 0;
        return isWhole && ended.state() != State.PAUSED ? exitStatus(ended) : ExitCode.FAILURE;
    }

    @Command(name = "pause", description = "Pause scrubbing until 'resume' or 'start'.")
    void pause(@Mixin AdminConnection server) {
        post(server, "pause");
    }

    @Command(name = "resume", description = "Resume scrubbing where it was paused.")
    void resume(@Mixin AdminConnection server) {
        post(server, "resume");
    }

    private static void post(AdminConnection server, String action) {
        server.post(PATH + "/" + action, ScrubReport.class, ScrubCommand::print);
    }

    private static long left(ScrubReport now) {
        boolean ends = now.state() != State.RUNNING && now.state() != State.ORDERED;
        long checked = now.pass() == null ? 0 : now.pass().copies();
        return ends ? 0 : Math.max(1, now.heldCopies() - checked);
    }

    private static int exitStatus(ScrubReport status) {
        return damaged(status.pass()) + damaged(status.last()) > 0 ? ExitCode.FAILURE : 0;
    }

    private static long damaged(ScrubReport.@Nullable Pass pass) {
        return pass == null ? 0 : pass.damaged();
    }

    private static void print(ScrubReport status, PrintWriter out) {
        out.println("state     " + describe(status) + (status.manual() ? ", started manually" : ""));
        out.println("data      " + Text.count(status.heldCopies(), "copy") + ", " + Text.bytes(status.heldBytes())
                + "; scrub rate " + Text.bytes(status.bytesPerSecond()) + "/s");
        if (status.pass() != null) {
            out.println("pass      since " + status.pass().started() + ": " + checked(status.pass()));
        }
        if (status.last() != null) {
            out.println("last      " + status.last().started() + " to "
                    + status.last().ended() + ": " + checked(status.last()));
        }
        if (status.next() != null) {
            out.println("next      starts " + status.next());
        }
    }

    private static String describe(ScrubReport status) {
        return status.state() == State.ORDERED ? "starting" : status.state().label();
    }

    private static String checked(ScrubReport.Pass pass) {
        return Text.count(pass.copies(), "copy") + ", " + Text.bytes(pass.bytes()) + "; " + pass.corrupt()
                + " corrupt, "
                + pass.missing() + " missing"
                + (pass.kept() == 0 ? "" : ", " + pass.kept() + " bad but kept (no known good copy)")
                + (pass.unanswered() == 0 ? "" : ", " + pass.unanswered() + " unreachable")
                + (pass.damaged() == 0 ? "" : "; " + pass.damaged() + " CHUNKS WITHOUT A GOOD COPY");
    }
}
