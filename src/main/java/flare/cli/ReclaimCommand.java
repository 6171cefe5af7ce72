package flare.cli;

import flare.background.repair.check.ReclaimReport;
import flare.cli.common.AdminConnection;
import flare.cli.common.ExitCode;
import flare.cli.common.Text;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
        name = "reclaim",
        description = "Free the space of deleted objects and orphans now.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  flare reclaim   Free space without waiting for flare.data.trash-ttl",
            "  flare space     Show why space has not been freed yet"
        })
final class ReclaimCommand implements Callable<Integer> {

    @Mixin
    private AdminConnection server;

    @Override
    public Integer call() {
        ReclaimReport result = server.postAndWait("/admin/reclaim", ReclaimReport.class, ReclaimCommand::print);
        return result.complete() ? 0 : ExitCode.FAILURE;
    }

    private static void print(ReclaimReport result, PrintWriter out) {
        out.println("Deleted " + Text.count(result.copiesDeleted(), "copy") + " of deleted objects and "
                + Text.count(result.orphansDeleted(), "orphan"));
        if (result.trashBytes() > 0) {
            out.println("Freed " + Text.bytes(result.trashBytes()) + " by emptying the trash");
        }
        result.left().forEach(reason -> out.println("Not reclaimed: " + reason));
    }
}
