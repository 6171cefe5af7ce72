package flare.cli;

import flare.admin.json.NodeStatus;
import flare.cli.common.AdminConnection;
import flare.cli.common.AdminPath;
import flare.cli.common.CommandFailedException;
import flare.cli.common.CommandGroup;
import flare.cli.common.ProgressPoller;
import flare.cli.common.Text;
import flare.model.NodeState;
import java.util.Arrays;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

@Command(
        name = "node",
        aliases = "nodes",
        description = "List, add, drain and remove data nodes.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  flare node add http://10.0.0.7:9000 --zone rack-2 --weight 1.5",
            "  flare node set 3 --zone rack-1     Move node 3 to another zone",
            "  flare node drain 3 --wait          Move all copies off node 3",
            "  flare node remove 3                Remove it once its copies are deleted"
        })
final class NodeCommand extends CommandGroup {

    private static final String NUMBER = "Node id, as shown by 'flare node list'.";

    private static final String ZONE =
            "Failure domain, such as a machine or a rack. Copies of a chunk go to different zones if possible.";

    private static final String WEIGHT =
            "Share of the data relative to other nodes. Use twice the weight for twice the disk size.";

    private static final int MAX_ID = 999_999_999;

    @Command(name = "list", description = "List the data nodes.")
    void list(@Mixin AdminConnection server) {
        server.get("/admin/nodes", NodeStatus[].class, (nodes, out) -> Text.nodes(out, Arrays.asList(nodes)));
    }

    @Command(name = "add", description = "Add a running data node to the cluster and rebalance data onto it.")
    void add(
            @Mixin AdminConnection server,
            @Parameters(paramLabel = "URL", description = "URL of the node's data port, such as http://10.0.0.7:9000.")
                    String url,
            @Option(
                            names = "--zone",
                            paramLabel = "ZONE",
                            defaultValue = "",
                            description = ZONE + " Default: the node's machine.")
                    String zone,
            @Option(
                            names = "--weight",
                            paramLabel = "NUMBER",
                            description =
                                    WEIGHT + " Default: 1, or in proportion to the disk size if erasure coding is on.")
                    @Nullable
                    Double weight) {
        server.post(
                new AdminPath("/admin/nodes/add")
                        .with("url", url)
                        .with("zone", zone)
                        .with("weight", weight)
                        .text(),
                NodeStatus.class,
                (node, out) -> out.println(
                        "Node " + node.id() + " at " + node.url() + " is " + node.state() + describePlacement(node)));
    }

    @Command(name = "set", description = "Change a node's zone or weight and rebalance accordingly.")
    void set(
            @Mixin AdminConnection server,
            @Parameters(paramLabel = "ID", description = NUMBER) int id,
            @Option(names = "--zone", paramLabel = "ZONE", description = ZONE) @Nullable String zone,
            @Option(names = "--weight", paramLabel = "NUMBER", description = WEIGHT) @Nullable Double weight) {
        if (zone == null && weight == null) {
            throw new ParameterException(spec.commandLine(), "Specify --zone, --weight or both.");
        }
        AdminPath path = new AdminPath("/admin/nodes/" + checkId(id) + "/place");
        server.post(
                path.with("zone", zone).with("weight", weight).text(),
                NodeStatus.class,
                (node, out) -> out.println("Node " + node.id() + " is" + describePlacement(node)));
    }

    private static String describePlacement(NodeStatus node) {
        return (node.zone().isEmpty() ? " in no zone" : " in zone " + node.zone()) + ", weight " + node.weight();
    }

    @Command(
            name = "drain",
            description = "Move all copies off a node. The node still serves reads but receives no new copies.")
    void drain(
            @Mixin AdminConnection server,
            @Parameters(paramLabel = "ID", description = NUMBER) int id,
            @Option(
                            names = "--force",
                            description =
                                    "Drain even if too few nodes would remain. Writes may then fail, and the drain "
                                            + "may not finish.")
                    boolean force,
            @Option(
                            names = "--wait",
                            description =
                                    "Wait until the node has no copies. Exit with status 1 if they cannot be moved.")
                    boolean wait) {
        if (wait) {
            server.sendQuietly("POST", path(id, NodeState.DRAINING, force));
            new ProgressPoller(server)
                    .until(
                            "/admin/nodes",
                            NodeStatus[].class,
                            nodes -> node(nodes, id).copies(),
                            nodes -> Text.count(node(nodes, id).copies(), "copy") + " left on node " + id);
        }
        setState(server, id, NodeState.DRAINING, force);
    }

    /** Finds the node that is being drained. Throws if the drain cannot finish. */
    private static NodeStatus node(NodeStatus[] nodes, int id) {
        NodeStatus node = Arrays.stream(nodes)
                .filter(one -> one.id() == id)
                .findFirst()
                .orElseThrow(() -> new CommandFailedException("Node " + id + " no longer exists."));
        if (node.stuck() != null) {
            throw new CommandFailedException(node.stuck());
        }
        if (node.copies() > 0 && node.state().equals("active")) {
            throw new CommandFailedException("Node " + id + " was reactivated.");
        }
        return node;
    }

    @Command(name = "undrain", description = "Make a node accept new copies again.")
    void undrain(@Mixin AdminConnection server, @Parameters(paramLabel = "ID", description = NUMBER) int id) {
        setState(server, id, NodeState.ACTIVE, false);
    }

    @Command(
            name = "lost",
            description = "Mark a node as lost and recreate its copies from the other nodes. Fails if the node's "
                    + "copies are still readable, or if more than a third of the nodes would be lost.")
    void lost(
            @Mixin AdminConnection server,
            @Parameters(paramLabel = "ID", description = NUMBER) int id,
            @Option(
                            names = "--force",
                            description = "Mark the node as lost even if it has good copies or too many nodes "
                                    + "would be lost. Repair does not run while more than a third of the "
                                    + "nodes are lost.")
                    boolean force) {
        setState(server, id, NodeState.LOST, force);
    }

    @Command(
            name = "remove",
            description = "Remove a node permanently. Fails while it has copies, including copies that await deletion.")
    void remove(@Mixin AdminConnection server, @Parameters(paramLabel = "ID", description = NUMBER) int id) {
        setState(server, id, NodeState.REMOVED, false);
    }

    private void setState(AdminConnection server, int id, NodeState state, boolean force) {
        server.post(path(id, state, force), NodeStatus.class, (node, out) -> {
            out.println("Node " + node.id() + " is " + node.state() + " and holds " + Text.count(node.copies(), "copy")
                    + nextStep(node));
            if (node.stuck() != null) {
                out.println("WARNING   " + node.stuck());
            }
        });
    }

    private String path(int id, NodeState state, boolean force) {
        return "/admin/nodes/" + checkId(id) + "/" + state.name().toLowerCase(Locale.ROOT)
                + (force ? "?force=true" : "");
    }

    private static String nextStep(NodeStatus node) {
        return node.state().equals(NodeState.DRAINING.name().toLowerCase(Locale.ROOT))
                ? ". Follow the progress with 'flare status', and run 'flare node remove " + node.id()
                        + "' when the node is empty."
                : "";
    }

    private int checkId(int id) {
        if (id < 1 || id > MAX_ID) {
            throw new ParameterException(
                    spec.commandLine(), "Invalid node id " + id + ". See 'flare node list' for the ids.");
        }
        return id;
    }
}
