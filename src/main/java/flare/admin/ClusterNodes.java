package flare.admin;

import flare.admin.json.NodeHealth;
import flare.admin.json.NodeStatus;
import flare.metadata.ClusterSettings;
import flare.metadata.Command;
import flare.metadata.CommitLimit;
import flare.metadata.Metadata;
import flare.metadata.Query;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.NodeId;
import flare.model.NodeInfo;
import flare.model.NodeState;
import flare.object.Quorum;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The data nodes as recorded and as this process's probes find them, and what moves them between states. An order that is rather a
 * mistake is refused here unless it is forced: a command of the metadata must have the same outcome in all versions.
 */
public final class ClusterNodes {

    private final Metadata metadata;
    private final MetadataReader reader;
    private final Supplier<List<NodeHealth>> health;
    private final int writeQuorum;

    /** @param writeQuorum the setting; 0 for a majority of the wanted copies */
    public ClusterNodes(MetadataReader reader, Supplier<List<NodeHealth>> health, int writeQuorum) {
        this.metadata = reader.metadata();
        this.reader = reader;
        this.health = health;
        this.writeQuorum = writeQuorum;
    }

    private record Recorded(List<Query.NodeUsage> nodes, int wantedCopies) {}

    private CompletableFuture<Recorded> recorded() {
        return reader.read(new Query.ListNodes())
                .thenCombine(
                        reader.read(new Query.GetCluster()),
                        (nodes, cluster) -> new Recorded(
                                nodes,
                                cluster.map(state -> state.settings().wantedCopies())
                                        .orElse(1)));
    }

    CompletableFuture<List<NodeStatus>> list() {
        return recorded().thenApply(recorded -> {
            Map<NodeId, NodeHealth> probed = probed();
            return recorded.nodes().stream()
                    .map(usage -> status(usage, probed.get(usage.node().id()), stuck(usage, recorded)))
                    .toList();
        });
    }

    /** NO_SUCH_NODE. */
    public CompletionStage<NodeStatus> find(NodeId node) {
        return list().thenApply(nodes -> nodes.stream()
                .filter(status -> status.id() == node.value())
                .findFirst()
                .orElseThrow(() -> new FlareException(Fault.NO_SUCH_NODE, "there is no node " + node)));
    }

    /** CONFLICT if what the node holds forbids it or, unless forced, if copies or writes would be lost by it without need. */
    public CompletionStage<NodeStatus> setState(NodeId node, NodeState state, boolean forced) {
        Command<Command.Done> order = state == NodeState.LOST && !forced
                ? new Command.MarkLost(node, OptionalLong.empty())
                : new Command.SetNodeState(node, state);
        CompletionStage<?> judged = forced
                ? CompletableFuture.completedStage(node)
                : recorded().thenAccept(recorded -> refuseMistake(recorded, node, state));
        return judged.thenCompose(allowed -> CommitLimit.submitAdmin(metadata, order))
                .thenCompose(done -> find(node));
    }

    public CompletionStage<NodeStatus> place(NodeId node, Optional<String> zone, Optional<Double> weight) {
        return CommitLimit.submitAdmin(metadata, new Command.PlaceNode(node, zone, weight))
                .thenCompose(done -> find(node));
    }

    /** Returns the reason why writes cannot reach their quorum, or empty if enough nodes are usable. */
    Optional<String> tooFewUsable(ClusterSettings settings) {
        int needed = Quorum.of(settings.wantedCopies(), writeQuorum);
        List<NodeHealth> nodes = health.get();
        long usable = nodes.stream().filter(NodeHealth::usable).count();
        if (usable >= needed) {
            return Optional.empty();
        }
        String others = nodes.stream()
                .filter(node -> !node.usable())
                .map(node -> "; node " + node.node() + ": " + node.reason())
                .collect(Collectors.joining());
        return Optional.of("a write needs " + needed + " usable data nodes and there are " + usable + others);
    }

    private void refuseMistake(Recorded recorded, NodeId id, NodeState state) {
        for (Query.NodeUsage usage : recorded.nodes()) {
            if (usage.node().id().equals(id) && state == NodeState.LOST) {
                refuseIfReadable(usage);
            } else if (usage.node().id().equals(id) && state == NodeState.DRAINING) {
                refuseIfMissed(usage.node(), recorded.wantedCopies());
            } else if (usage.node().id().equals(id) && state == NodeState.REMOVED) {
                refuseIfRepairStops(recorded.nodes(), usage.node());
            }
        }
    }

    /** Repair takes more than a third of the nodes LOST for a mistake: of fewer nodes, those that are may be more. */
    private static void refuseIfRepairStops(List<Query.NodeUsage> nodes, NodeInfo leaving) {
        long lost = nodes.stream()
                .filter(usage -> usage.node().state() == NodeState.LOST && usage.copies() > 0)
                .filter(usage -> !usage.node().id().equals(leaving.id()))
                .count();
        long left = nodes.stream()
                        .filter(usage -> usage.node().state() != NodeState.REMOVED)
                        .count()
                - 1;
        if (leaving.state() != NodeState.REMOVED && 3 * lost > left) {
            throw new FlareException(
                    Fault.CONFLICT,
                    "without node " + leaving.id() + ", " + lost + " of " + left
                            + " nodes would be LOST with copies, and more"
                            + " than a third stops repair: remove it once their copies are made again, add a node first, or 'flare node drain ID' those that do"
                            + " not come back");
        }
    }

    /** Numbers are easily mixed up, and the copies on this one may be the last ones. */
    private void refuseIfReadable(Query.NodeUsage usage) {
        NodeInfo node = usage.node();
        NodeHealth found = probed().get(node.id());
        if (node.state() != NodeState.LOST && usage.copies() > 0 && found != null && found.readable()) {
            throw new FlareException(
                    Fault.CONFLICT,
                    "node " + node.id() + " at " + node.url() + " answers, and its " + usage.copies()
                            + " copies can be read: 'flare node drain " + node.id()
                            + "' moves them away; --force counts them as gone all the same");
        }
    }

    /** One that takes no copies, as with a failed disk, is missed by nobody. */
    private void refuseIfMissed(NodeInfo node, int wantedCopies) {
        int needed = Quorum.of(wantedCopies, writeQuorum);
        Set<NodeId> usable = health.get().stream()
                .filter(NodeHealth::usable)
                .map(NodeHealth::node)
                .collect(Collectors.toSet());
        int left = usable.size() - 1;
        if (usable.contains(node.id()) && left < needed) {
            throw new FlareException(
                    Fault.CONFLICT,
                    "a write needs " + needed + " usable data nodes, and without node " + node.id() + " there are "
                            + left + ": add one first; --force drains it all the same, and stops all writes");
        }
    }

    private static @Nullable String stuck(Query.NodeUsage usage, Recorded recorded) {
        long active = recorded.nodes().stream()
                .filter(other -> other.node().state() == NodeState.ACTIVE)
                .count();
        return usage.node().state() == NodeState.DRAINING && usage.copies() > 0 && active < recorded.wantedCopies()
                ? "not all of its copies can move away: " + recorded.wantedCopies()
                        + " copies of a chunk need as many active nodes, and there are " + active + ": add one"
                : null;
    }

    private Map<NodeId, NodeHealth> probed() {
        return health.get().stream().collect(Collectors.toMap(NodeHealth::node, node -> node));
    }

    /** @param health null when the node was not probed yet */
    private static NodeStatus status(Query.NodeUsage usage, @Nullable NodeHealth health, @Nullable String stuck) {
        boolean usable = health != null && health.usable();
        String reason = health == null ? "not probed yet" : health.reason();
        return new NodeStatus(
                usage.node().id().value(),
                usage.node().uuid().toString(),
                usage.node().url().toString(),
                usage.node().zone(),
                usage.node().weight(),
                usage.node().state().name().toLowerCase(Locale.ROOT),
                usable,
                usable ? null : reason,
                stuck,
                health == null || health.lags().isEmpty() ? null : health.lags(),
                usage.copies(),
                usage.bytes(),
                health == null ? -1 : health.freeBytes(),
                health == null ? -1 : health.totalBytes(),
                health == null ? -1 : health.reserveBytes(),
                health == null ? -1 : health.trashBytes(),
                health == null ? null : health.volume());
    }
}
