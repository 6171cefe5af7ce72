package flare.cli;

import flare.admin.json.RecodeStatus;
import flare.admin.json.RepairStatus;
import flare.admin.json.Status;
import flare.cli.common.AdminConnection;
import flare.cli.common.CommandFailedException;
import flare.cli.common.ProgressPoller;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "protect",
        description = {
            "Wait until the stored data is protected by the added disks or machines.",
            "Flare raises the redundancy by itself to what a new store would have. This command changes nothing, and"
                    + " exits with status 1 if the redundancy cannot be raised."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  flare protect              Show the progress, and wait",
            "  flare protect --dry-run    Show the current state"
        })
final class ProtectCommand implements Runnable {
    private static final String REPAIR = "/admin/repair";

    @Mixin
    private AdminConnection server;

    @Option(names = "--dry-run", description = "Show the current state, and do not wait.")
    private boolean dryRun;

    @Override
    public void run() {
        Status status = server.fetch(LayoutChange.STATUS, Status.class);
        if (status.nodes().stream().filter(node -> node.directory() != null).count() < 2) {
            throw LayoutPlan.refusal(
                    "First restart the server with several disks, as in 'flare server /mnt/disk{1...6}' (docs/growing.md).");
        }
        if (!dryRun) {
            awaitProtection(new ProgressPoller(server));
        }
        RepairStatus repair = server.fetch(REPAIR, RepairStatus.class);
        server.show(ProtectionLines.describeWork(repair.workers()).stream().toList(), (steps, out) -> {
            ProtectionLines.print(server.fetch(LayoutChange.STATUS, Status.class), repair.workers(), out);
        });
    }

    private void awaitProtection(ProgressPoller poller) {
        RepairStatus decided = poller.until(
                REPAIR,
                RepairStatus.class,
                repair -> ProtectionLines.isDecided(repair.workers()) ? 0 : 1 + countRecodeBytes(poller),
                repair -> ProtectionLines.describeWork(repair.workers()).orElse("checking the redundancy"));
        ProtectionLines.describeWork(decided.workers()).ifPresent(shortfall -> {
            throw new CommandFailedException("The store has less protection than a new one: " + shortfall + ".");
        });
        poller.until(
                LayoutChange.STATUS,
                Status.class,
                ProtectCommand::countWork,
                status -> status.survives() == null
                        ? "no metadata"
                        : "the store survives " + status.survives().summary());
        RebalanceCommand.await(poller);
    }

    private static long countRecodeBytes(ProgressPoller poller) {
        return poller.poll("/admin/recode", RecodeStatus.class)
                .map(recode -> recode.totalBytes() - recode.doneBytes())
                .orElse(0L);
    }

    private static long countWork(Status status) {
        Status.Cluster cluster = status.cluster();
        if (cluster == null || status.counts() == null) {
            return 1;
        }
        if (cluster.wantedCopies() == 1) {
            throw new CommandFailedException(
                    "The store keeps one copy, because the server's settings have flare.copies = 1. Remove that setting and restart.");
        }
        // The nodes of the first directory are not listed disks, but share the file system of one.
        long leaving = status.nodes().stream()
                .filter(node -> node.state().equals("draining") && node.directory() == null)
                .filter(node ->
                        status.nodes().stream().anyMatch(disk -> disk.directory() != null && disk.sharesDiskWith(node)))
                .mapToLong(node -> 1 + node.copies())
                .sum();
        return leaving
                + (LayoutPlan.isProtected(status) ? 0 : 1 + status.counts().repairs());
    }
}
