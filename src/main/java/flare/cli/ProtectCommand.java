package flare.cli;

import flare.admin.json.Status;
import flare.cli.common.AdminConnection;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

@Command(
        name = "protect",
        mixinStandardHelpOptions = true,
        description = {
            "Use added disks or machines to protect the stored data.",
            "Raises the redundancy to what a new store would have, and waits until the data has moved. Clients can keep working."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  flare protect --dry-run    Show the steps",
            "  flare protect              Carry them out, or continue"
        })
@SuppressWarnings("NullAway.Init") // set by picocli
final class ProtectCommand implements Runnable {
    @Spec
    private CommandSpec spec;

    @Mixin
    private AdminConnection server;

    @Option(names = "--dry-run", description = "Show the steps, and change nothing.")
    private boolean dryRun;

    @Override
    public void run() {
        Status status = server.fetch(LayoutChange.STATUS, Status.class);
        LayoutPlan plan = LayoutPlan.toProtect(status);

        if (status.nodes().stream().filter(node -> node.directory() != null).count() < 2) {
            throw LayoutPlan.refusal(
                    "First restart the server with several disks, as in 'flare server /mnt/disk{1...6}' (docs/growing.md).");
        }
        plan.requireFeasible(status);
        server.show(
                plan.describe(),
                (steps, out) -> out.println(
                        plan.isEmpty()
                                ? "The settings already suit the disks."
                                : "Plan: " + String.join("; ", steps) + "."));
        plan.changedScheme(status)
                .ifPresent(scheme -> server.printText(out -> out.println("New objects will use the scheme " + scheme
                        + ", which gives these machines the most usable space.")));
        if (dryRun) {
            return;
        }
        LayoutChange change = new LayoutChange(server, spec.commandLine().getErr());
        change.run(plan);
        change.awaitProtection();
        Status result = server.fetch(LayoutChange.STATUS, Status.class);
        server.printText(out -> ProtectionLines.print(result, result.workers(), out));
    }
}
