package flare.cli;

import flare.background.housekeeping.LifecycleReport;
import flare.cli.common.AdminConnection;
import flare.cli.common.CommandGroup;
import flare.cli.common.Text;
import flare.model.text.Omissions;
import java.io.PrintWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
        name = "lifecycle",
        description = "Show, pause or resume lifecycle expiration.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  flare lifecycle status     Show the progress and the last run",
            "  flare lifecycle pause      Stop expiring objects in all buckets",
            "  flare lifecycle resume"
        })
final class LifecycleCommand extends CommandGroup {

    private static final String PATH = "/admin/lifecycle";

    @Command(name = "status", description = "Show the pending buckets and the results of the last run.")
    void status(@Mixin AdminConnection server) {
        server.get(PATH, LifecycleReport.class, LifecycleCommand::print);
    }

    @Command(name = "pause", description = "Pause expiration in all buckets. The pause persists across restarts.")
    void pause(@Mixin AdminConnection server) {
        server.post(PATH + "/pause", LifecycleReport.class, LifecycleCommand::print);
    }

    @Command(
            name = "resume",
            description = "Resume expiration, including for objects that became due during the pause.")
    void resume(@Mixin AdminConnection server) {
        server.post(PATH + "/resume", LifecycleReport.class, LifecycleCommand::print);
    }

    private static void print(LifecycleReport status, PrintWriter out) {
        out.println("lifecycle "
                + switch (status.state()) {
                    case PAUSED -> "PAUSED until 'flare lifecycle resume'";
                    case RESTORED ->
                        "PAUSED since the metadata was restored or recovered, until 'flare repair resume --orphans'";
                    case WAITING -> "waiting for midnight, " + status.midnight();
                    case EXPIRING -> "expiring";
                });
        out.println("buckets   " + status.buckets() + " with rules"
                + (status.waiting().isEmpty() ? "" : "; pending: " + String.join(", ", status.waiting()))
                + Omissions.describe(status.waiting().size(), status.waitingBuckets(), "bucket")
                        .map(others -> " " + others)
                        .orElse(""));
        LifecycleReport.Pass last = status.last();
        if (last != null) {
            out.println("last run  ended " + last.ended() + ", expired " + Text.count(last.objects(), "object") + ", "
                    + last.noncurrent() + " noncurrent versions, " + last.deleteMarkers() + " delete markers, "
                    + Text.count(last.uploads(), "upload")
                    + (last.transitions() == 0 ? "" : "; transitioned " + Text.count(last.transitions(), "version")));
        }
    }
}
