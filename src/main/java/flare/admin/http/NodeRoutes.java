package flare.admin.http;

import flare.admin.BackgroundWork;
import flare.admin.ClusterNodes;
import flare.admin.PeerCalls;
import flare.admin.ProcessStatus;
import flare.admin.json.NodeStatus;
import flare.background.repair.JoinReport;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.NodeId;
import flare.model.NodeState;
import java.net.URI;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.pekko.http.javadsl.server.PathMatchers;
import org.apache.pekko.http.javadsl.server.Route;

/** Data nodes: list them, add one, and change a node's zone, weight or state. */
final class NodeRoutes extends AdminRoutes {
    private static final Pattern NODE_ID = Pattern.compile("^[1-9][0-9]{0,8}$");
    private static final Pattern HOST = Pattern.compile("[a-z0-9][a-z0-9.-]*");
    private static final Pattern ANNOUNCED_NODE =
            Pattern.compile("(\\p{XDigit}{8}(?:-\\p{XDigit}{4}){3}-\\p{XDigit}{12}):([1-9][0-9]{0,4})");
    private static final String EXPECTED_URL = "a URL with a port, such as http://10.0.0.7:9000";

    private final ClusterNodes nodes;
    private final ProcessStatus process;
    private final BackgroundWork work;

    NodeRoutes(ClusterNodes nodes, ProcessStatus process, BackgroundWork work) {
        this.nodes = nodes;
        this.process = process;
        this.work = work;
    }

    @Override
    Route route() {
        return concat(
                getJson("/admin/nodes", this::list),
                postJson("/admin/nodes/add", query -> add(query.allowOnly("url", "zone", "weight"))),
                postJson(PeerCalls.JOIN_PATH, this::join),
                under("/admin/nodes", () -> pathPrefix(PathMatchers.segment(NODE_ID), this::node)));
    }

    private Route node(String id) {
        NodeId node = new NodeId(Integer.parseInt(id));
        return concat(
                postJson("/place", query -> place(node, query.allowOnly("zone", "weight"))),
                setState("/active", node, NodeState.ACTIVE),
                setState("/draining", node, NodeState.DRAINING),
                setState("/lost", node, NodeState.LOST),
                setState("/removed", node, NodeState.REMOVED));
    }

    private Route setState(String path, NodeId node, NodeState state) {
        return postJson(path, query -> nodes.setState(node, state, query.getBoolean("force")));
    }

    private CompletionStage<List<NodeStatus>> list() {
        return process.status().thenApply(status -> {
            String problem = status.problem();
            if (problem != null) {
                throw new FlareException(Fault.UNAVAILABLE, problem);
            }
            return status.nodes();
        });
    }

    private CompletionStage<NodeStatus> add(QueryParameters query) {
        URI url = query.parse("url", URI::create, EXPECTED_URL)
                .filter(uri -> "http".equals(uri.getScheme()) || "https".equals(uri.getScheme()))
                .filter(uri -> uri.getHost() != null && uri.getPort() > 0)
                .orElseThrow(() -> query.invalid("url", EXPECTED_URL));
        return work.addNode(url, query.get("zone").orElse(""), weight(query)).thenCompose(nodes::find);
    }

    /** Ignores unknown parameters, so that a machine with a newer version can add some. */
    private CompletionStage<JoinReport> join(QueryParameters query) {
        String host = query.require("host");
        if (!HOST.matcher(host).matches()) {
            throw query.invalid("host", "a host name or an IPv4 address");
        }
        Map<UUID, URI> announced = new LinkedHashMap<>();
        for (String node : query.getAll("node")) {
            Matcher parts = ANNOUNCED_NODE.matcher(node);
            if (!parts.matches()) {
                throw new FlareException(Fault.INVALID_ARGUMENT, "Invalid node '" + node + "'; expected UUID:PORT");
            }
            announced.put(UUID.fromString(parts.group(1)), URI.create("http://" + host + ":" + parts.group(2)));
        }
        return work.join(announced);
    }

    private CompletionStage<NodeStatus> place(NodeId node, QueryParameters query) {
        Optional<String> zone = query.get("zone");
        Optional<Double> weight = weight(query);
        if (zone.isEmpty() && weight.isEmpty()) {
            throw new FlareException(Fault.INVALID_ARGUMENT, "Nothing to change: specify a zone, a weight or both");
        }
        return nodes.place(node, zone, weight);
    }

    private static Optional<Double> weight(QueryParameters query) {
        return query.parse("weight", Double::valueOf, "a number greater than 0");
    }
}
