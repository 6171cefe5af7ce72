package flare.cli;

import flare.background.repair.heal.RebalanceReport;
import flare.background.repair.heal.RebalanceReport.State;
import flare.cli.common.AdminConnection;
import flare.cli.common.CommandGroup;
import flare.cli.common.ExitCode;
import flare.cli.common.ProgressPoller;
import flare.cli.common.Text;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "rebalance",
        description = {
            "Show, start or cancel rebalancing of data across nodes.",
            "Rebalancing starts automatically when a node is added or removed, or when its zone or weight changes."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  flare rebalance status     Compare each node's data with its target share",
            "  flare rebalance cancel     Stop until 'flare rebalance start'",
            "  flare rebalance start      Resume, or start a new rebalance"
        })
final class RebalanceCommand extends CommandGroup {

    private static final String PATH = "/admin/rebalance";

    @Command(name = "status", description = "Show each node's data and its target share.")
    void status(@Mixin AdminConnection server) {
        server.get(PATH, RebalanceReport.class, RebalanceCommand::print);
    }

    @Command(name = "start", description = "Start or resume rebalancing.")
    int start(
            @Mixin AdminConnection server,
            @Option(
                            names = "--wait",
                            description = "Wait until rebalancing is done. Exit with status 1 if it is canceled.")
                    boolean wait) {
        if (!wait) {
            server.post(PATH + "/start", RebalanceReport.class, RebalanceCommand::print);
            return 0;
        }
        server.sendQuietly("POST", PATH + "/start");
        await(new ProgressPoller(server));
        RebalanceReport ended = server.get(PATH, RebalanceReport.class, RebalanceCommand::print);
        return ended.state() == State.BALANCED ? 0 : ExitCode.FAILURE;
    }

    @Command(name = "cancel", description = "Stop rebalancing until it is started again, even if nodes change.")
    void cancel(@Mixin AdminConnection server) {
        server.post(PATH + "/cancel", RebalanceReport.class, RebalanceCommand::print);
    }

    private static long surplus(RebalanceReport status) {
        return status.nodes().stream()
                .mapToLong(node -> Math.max(0, node.bytes() - node.shareBytes()))
                .sum();
    }

    private static void print(RebalanceReport status, PrintWriter out) {
        out.println("Rebalance: "
                + switch (status.state()) {
                    case BALANCED -> "nothing to do, the cluster is balanced";
                    case MOVING -> "about " + Text.bytes(surplus(status)) + " left to move";
                    case CALLED_OFF -> "canceled until 'flare rebalance start'";
                });
        Text.table(
                out,
                List.of("NODE", "BYTES", "SHARE", "OF SHARE"),
                status.nodes(),
                node -> List.of(
                        Integer.toString(node.id()),
                        Text.bytes(node.bytes()),
                        Text.bytes(node.shareBytes()),
                        node.shareBytes() == 0
                                ? "-"
                                : String.format(Locale.ROOT, "%.1f %%", 100.0 * node.bytes() / node.shareBytes())));
    }

    static void await(ProgressPoller poller) {
        poller.until(
                PATH,
                RebalanceReport.class,
                now -> now.state() == State.MOVING ? Math.max(1, surplus(now)) : 0,
                now -> "about " + Text.bytes(surplus(now)) + " left to move");
    }
}
