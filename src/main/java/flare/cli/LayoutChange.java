package flare.cli;

import flare.admin.json.NodeStatus;
import flare.admin.json.RecodeStatus;
import flare.admin.json.Status;
import flare.cli.common.AdminConnection;
import flare.cli.common.CommandFailedException;
import flare.cli.common.ProgressPoller;
import flare.cli.common.Text;

/** Carries out a {@link LayoutPlan} through the admin API, and waits for the data to move. */
final class LayoutChange {
    static final String STATUS = "/admin/status";

    private final AdminConnection server;
    private final ProgressPoller poller;

    LayoutChange(AdminConnection server) {
        this.server = server;
        this.poller = new ProgressPoller(server);
    }

    void run(LayoutPlan plan) {
        // Drain first, because the server chooses a scheme for the active nodes. The plan has replaced its checks.
        plan.leaving().stream()
                .filter(node -> !node.state().equals("draining"))
                .forEach(node -> setState(node, "draining?force=true"));
        if (!plan.settings().isEmpty()) {
            server.sendQuietly("POST", "/admin/settings?" + String.join("&", plan.settings()));
        }
        // Uploads may have stored wide stripes since the plan was made.
        if (plan.recodes()
                || (!plan.settings().isEmpty() && LayoutPlan.needsRecode(server.fetch(STATUS, Status.class)))) {
            recode();
        }
        report("Waiting for the data to move. You can interrupt this command and run it again.");
        Status drained = poller.until(
                STATUS,
                Status.class,
                status -> countWork(status, plan),
                status -> Text.count(countWork(status, plan), "copy") + " left to move");
        drained.nodes().stream().filter(plan::removes).forEach(this::remove);
    }

    private void recode() {
        report("Recoding the objects.");
        RecodeStatus running = server.fetch("/admin/recode", RecodeStatus.class);
        if (!running.inProgress()
                || !running.coding()
                        .equals(server.fetch("/admin/settings", Status.Cluster.class)
                                .codingScheme())) {
            server.sendQuietly("POST", "/admin/recode/start");
        }
        RecodeCommand.await(poller);
        RecodeStatus ended = server.fetch("/admin/recode", RecodeStatus.class);
        if (!ended.state().equals("done") || ended.skippedBlobs() > 0) {
            throw new CommandFailedException(
                    "Not all objects were recoded. See 'flare recode status', and run this command again.");
        }
    }

    private static long countWork(Status status, LayoutPlan plan) {
        long copies = status.nodes().stream()
                .filter(plan::removes)
                .mapToLong(NodeStatus::copies)
                .sum();
        return status.counts() == null ? 1 : copies;
    }

    /** Retries, because the server removes a node only after its old copies have been deleted. */
    private void remove(NodeStatus node) {
        if (!node.readable() && !node.state().equals("lost")) {
            // The node is empty by now, but cannot confirm its deletions.
            setState(node, "lost");
        }
        poller.untilAccepted(path(node, "removed"));
        report("Removed data node " + node.id() + ".");
    }

    private void setState(NodeStatus node, String state) {
        server.sendQuietly("POST", path(node, state));
    }

    private static String path(NodeStatus node, String state) {
        return "/admin/nodes/" + node.id() + "/" + state;
    }

    private void report(String line) {
        server.printText(out -> out.println(line));
    }
}
