package flare.cli;

import flare.admin.json.RepairStatus;
import flare.cli.common.AdminConnection;
import flare.cli.common.CommandGroup;
import flare.cli.common.Text;
import java.io.PrintWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "repair",
        description = "Show, pause or resume the healing of missing copies.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  flare repair status             Show the repair queue and the workers",
            "  flare repair pause              Pause healing and rebalancing",
            "  flare repair resume",
            "  flare repair resume --orphans   Also resume a stopped orphan sweep"
        })
final class RepairCommand extends CommandGroup {

    private static final String PATH = "/admin/repair";

    @Command(name = "status", description = "Show the remaining work and the progress of each worker.")
    void status(@Mixin AdminConnection server) {
        server.get(PATH, RepairStatus.class, RepairCommand::print);
    }

    @Command(
            name = "pause",
            description = "Pause healing and rebalancing. Copies in flight finish, but lost copies are not "
                    + "replaced. The pause persists across restarts.")
    void pause(@Mixin AdminConnection server) {
        server.post(PATH + "/pause", RepairStatus.class, RepairCommand::print);
    }

    @Command(name = "resume", description = "Resume healing and rebalancing.")
    void resume(
            @Mixin AdminConnection server,
            @Option(
                            names = "--orphans",
                            description = "Also resume deleting data, which is suspended after a restore or when "
                                    + "a sweep finds too many orphans. The next sweep then deletes all "
                                    + "orphans that it finds.")
                    boolean orphans) {
        server.post(PATH + "/resume" + (orphans ? "?orphans=true" : ""), RepairStatus.class, RepairCommand::print);
    }

    private static void print(RepairStatus status, PrintWriter out) {
        out.println("repair    "
                + (status.state().equals("paused") ? "PAUSED until 'flare repair resume'" : status.state()));
        out.println("queue     " + status.lacking() + " awaiting repair, " + Text.count(status.pulling(), "copy")
                + " in flight, " + status.freed() + " awaiting deletion");
        if (!status.workers().isEmpty()) {
            out.println();
            StatusCommand.workers(out, status.workers());
        }
    }
}
