package flare.cli;

import flare.admin.json.NodeStatus;
import flare.model.NodeState;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
        name = "node",
        aliases = "nodes",
        mixinStandardHelpOptions = true,
        description = "Shows data nodes, adds them, and moves them between states.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  flare node add http://10.0.0.7:9000 --zone rack-2 --weight 1.5",
            "  flare node set 3 --zone rack-1     copies of a chunk prefer distinct zones",
            "  flare node drain 3 --wait          its copies move away; 'node remove 3' once those are deleted there, too"
        })
@SuppressWarnings("NullAway.Init") // set by picocli
final class NodeCommand implements Runnable {

    private static final String NUMBER = "The node's number, as 'flare node list' shows it.";

    private static final String ZONE =
            "What fails together, such as a machine or a rack; copies of a chunk prefer distinct ones.";

    private static final String WEIGHT =
            "Its share of the bytes next to others'; 1 by default. Twice the disk: twice the weight.";

    private static final int MAX_ID = 999_999_999;

    @Spec
    private CommandSpec spec;

    @Override
    public void run() {
        throw new ParameterException(
                spec.commandLine(),
                "what about the nodes? list, add, set, drain, undrain, lost and remove are allowed");
    }

    @Command(name = "list", mixinStandardHelpOptions = true, description = "Shows the data nodes.")
    void list(@Mixin AdminConnection server) {
        server.get("/admin/nodes", NodeStatus[].class, (nodes, out) -> Text.nodes(out, Arrays.asList(nodes)));
    }

    @Command(
            name = "add",
            mixinStandardHelpOptions = true,
            description =
                    "Takes a data node that runs into the cluster; copies then move to it until it has its share.")
    void add(
            @Mixin AdminConnection server,
            @Parameters(paramLabel = "URL", description = "Of its data port, such as http://10.0.0.7:9000.") String url,
            @Option(
                            names = "--zone",
                            paramLabel = "ZONE",
                            defaultValue = "",
                            description = ZONE + " Its machine by default.")
                    String zone,
            @Option(names = "--weight", paramLabel = "NUMBER", defaultValue = "1", description = WEIGHT)
                    double weight) {
        server.post(
                "/admin/nodes/add?url=" + Text.encoded(url) + "&zone=" + Text.encoded(zone) + "&weight=" + weight,
                NodeStatus.class,
                (node, out) ->
                        out.println("node " + node.id() + " at " + node.url() + " is " + node.state() + place(node)));
    }

    @Command(
            name = "set",
            mixinStandardHelpOptions = true,
            description = "Gives a node another zone or weight; copies then move.")
    void set(
            @Mixin AdminConnection server,
            @Parameters(paramLabel = "ID", description = NUMBER) int id,
            @Option(names = "--zone", paramLabel = "ZONE", description = ZONE) @Nullable String zone,
            @Option(names = "--weight", paramLabel = "NUMBER", description = WEIGHT) @Nullable Double weight) {
        if (zone == null && weight == null) {
            throw new ParameterException(spec.commandLine(), "what is to be set? --zone, --weight or both are allowed");
        }
        List<String> query = new ArrayList<>();
        if (zone != null) {
            query.add("zone=" + Text.encoded(zone));
        }
        if (weight != null) {
            query.add("weight=" + weight);
        }
        server.post(
                "/admin/nodes/" + allowed(id) + "/place?" + String.join("&", query),
                NodeStatus.class,
                (node, out) -> out.println("node " + node.id() + " is" + place(node)));
    }

    private static String place(NodeStatus node) {
        return (node.zone().isEmpty() ? " in no zone" : " in zone " + node.zone()) + ", weight " + node.weight();
    }

    @Command(
            name = "drain",
            mixinStandardHelpOptions = true,
            description = "Places nothing new on the node and moves away what it has, serving it until then.")
    void drain(
            @Mixin AdminConnection server,
            @Parameters(paramLabel = "ID", description = NUMBER) int id,
            @Option(
                            names = "--force",
                            description = "Even where too few nodes are left for a write: then none succeeds.")
                    boolean force,
            @Option(names = "--wait", description = "Return once it has no copies; with status 1 if they can't move.")
                    boolean wait) {
        if (wait) {
            server.quietly("POST", path(id, NodeState.DRAINING, force));
            new ProgressPoller(server, spec.commandLine().getErr())
                    .until(
                            "/admin/nodes",
                            NodeStatus[].class,
                            nodes -> node(nodes, id).copies(),
                            nodes -> node(nodes, id).copies() + " copies are left on node " + id);
        }
        move(server, id, NodeState.DRAINING, force);
    }

    /** Refused where its copies can't move. */
    private static NodeStatus node(NodeStatus[] nodes, int id) {
        NodeStatus node = Arrays.stream(nodes)
                .filter(one -> one.id() == id)
                .findFirst()
                .orElseThrow(() -> new CommandFailedException(FlareCommand.REFUSED, "node " + id + " is gone"));
        if (node.stuck() != null) {
            throw new CommandFailedException(FlareCommand.REFUSED, node.stuck());
        }
        if (node.copies() > 0 && node.state().equals("active")) {
            throw new CommandFailedException(FlareCommand.REFUSED, "node " + id + " was taken into use again");
        }
        return node;
    }

    @Command(
            name = "undrain",
            aliases = "activate",
            mixinStandardHelpOptions = true,
            description = "Uses the node for new copies again.")
    void undrain(@Mixin AdminConnection server, @Parameters(paramLabel = "ID", description = NUMBER) int id) {
        move(server, id, NodeState.ACTIVE, false);
    }

    @Command(
            name = "lost",
            mixinStandardHelpOptions = true,
            description =
                    "Counts the node's copies as gone: they are made again from the others. Refused for a node that"
                            + " answers and has copies, unless its disk failed, and where more than a third of the nodes"
                            + " would be lost.")
    void lost(
            @Mixin AdminConnection server,
            @Parameters(paramLabel = "ID", description = NUMBER) int id,
            @Option(
                            names = "--force",
                            description =
                                    "Its copies are given up indeed, or so many nodes are gone. Repair still waits until"
                                            + " they are no more than a third.")
                    boolean force) {
        move(server, id, NodeState.LOST, force);
    }

    @Command(
            name = "remove",
            mixinStandardHelpOptions = true,
            description =
                    "Takes the node out of the cluster for good; refused while it holds copies, or some that are to be deleted.")
    void remove(@Mixin AdminConnection server, @Parameters(paramLabel = "ID", description = NUMBER) int id) {
        move(server, id, NodeState.REMOVED, false);
    }

    private void move(AdminConnection server, int id, NodeState state, boolean force) {
        server.post(path(id, state, force), NodeStatus.class, (node, out) -> {
            out.println("node " + node.id() + " is " + node.state() + " and holds " + node.copies() + " copies"
                    + next(node));
            if (node.stuck() != null) {
                out.println("WARNING   " + node.stuck());
            }
        });
    }

    private String path(int id, NodeState state, boolean force) {
        return "/admin/nodes/" + allowed(id) + "/" + state.name().toLowerCase(Locale.ROOT)
                + (force ? "?force=true" : "");
    }

    private static String next(NodeStatus node) {
        return node.state().equals(NodeState.DRAINING.name().toLowerCase(Locale.ROOT))
                ? ": 'flare status' shows how far it is, 'flare node remove " + node.id() + "' once it has none"
                : "";
    }

    private int allowed(int id) {
        if (id < 1 || id > MAX_ID) {
            throw new ParameterException(
                    spec.commandLine(), "ID " + id + " is not allowed: a number that 'flare node list' shows is");
        }
        return id;
    }
}
