package flare.background.repair.nodes;

import flare.data.DataNode.NodeHealth;
import flare.data.health.NodeView;
import flare.metadata.ClusterState;
import flare.metadata.Command;
import flare.metadata.CommitLimit;
import flare.metadata.Metadata;
import flare.metadata.Query;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.NodeId;
import flare.model.NodeInfo;
import flare.model.NodeState;
import java.net.URI;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/** Adds a data node to the node map after checking its identity. */
public final class NodeAdmission {

    private final Metadata metadata;
    private final Function<URI, CompletionStage<NodeHealth>> identify;
    private final Supplier<List<NodeView>> views;

    public NodeAdmission(
            Metadata metadata, Function<URI, CompletionStage<NodeHealth>> identify, Supplier<List<NodeView>> views) {
        this.metadata = metadata;
        this.identify = identify;
        this.views = views;
    }

    /**
     * Adds the node at the URL. Fails with UNAVAILABLE if no node with this cluster's secret responds there, and with
     * CONFLICT if the node belongs to another cluster or is already registered. An empty zone selects the
     * {@link DefaultZone}, and an empty weight the {@link DefaultWeight}.
     */
    public CompletionStage<NodeId> admit(URI url, String zone, Optional<Double> weight) {
        CompletableFuture<Optional<ClusterState>> cluster =
                metadata.read(new Query.GetCluster()).toCompletableFuture();
        CompletableFuture<List<NodeInfo>> nodes = metadata.read(new Query.ListNodes())
                .thenApply(usages -> usages.stream().map(Query.NodeUsage::node).toList())
                .toCompletableFuture();
        CompletableFuture<NodeHealth> identified = identify.apply(url)
                .handle((health, failure) -> {
                    if (failure != null) {
                        throw unreachable(url, failure);
                    }
                    return health;
                })
                .toCompletableFuture();
        return CompletableFuture.allOf(cluster, nodes, identified).thenCompose(all -> {
            NodeHealth health = identified.join();
            rejectForeignNode(url, health, cluster.join().map(ClusterState::clusterId));
            rejectRegisteredNode(url, health, nodes.join());
            String effectiveZone = zone.isEmpty() ? DefaultZone.of(url, nodes.join()) : zone;
            double effectiveWeight = weight.orElseGet(() -> defaultWeight(health, cluster.join(), nodes.join()));
            return CommitLimit.submitAdmin(
                    metadata,
                    new Command.AddNode(
                            health.uuid(),
                            url,
                            effectiveZone,
                            effectiveWeight,
                            health.slot().diskClass().ifDeclared()));
        });
    }

    private double defaultWeight(NodeHealth health, Optional<ClusterState> cluster, List<NodeInfo> nodes) {
        if (!DefaultWeight.followsSize(cluster)) {
            return DefaultWeight.UNIFORM;
        }
        DiskSizes sizes = new DiskSizes();
        views.get().forEach(sizes::add);
        sizes.add(health);
        return DefaultWeight.bySize(health.uuid(), nodes, sizes);
    }

    private static FlareException unreachable(URI url, Throwable failure) {
        Throwable cause = FlareException.unwrap(failure);
        return new FlareException(
                Fault.UNAVAILABLE,
                "No data node with this cluster's secret responds at " + url + " ("
                        + Objects.requireNonNullElse(cause.getMessage(), cause.toString())
                        + "). Start it with roles = [data] and the same cluster-secret.",
                failure);
    }

    private static void rejectForeignNode(URI url, NodeHealth health, Optional<UUID> cluster) {
        if (health.clusterId().isPresent() && !health.clusterId().equals(cluster)) {
            throw new FlareException(
                    Fault.CONFLICT,
                    url + " belongs to another cluster (" + health.clusterId().get()
                            + "). To add it to this cluster, start it with an empty directory.");
        }
    }

    private static void rejectRegisteredNode(URI url, NodeHealth health, List<NodeInfo> nodes) {
        nodes.stream()
                .filter(node -> node.uuid().equals(health.uuid()))
                .findFirst()
                .ifPresent(node -> {
                    throw new FlareException(
                            Fault.CONFLICT,
                            url + " is already registered as node " + node.id() + ", which is " + node.state()
                                    + (node.state() == NodeState.REMOVED
                                            ? ". To add it as a new node, empty its directory and restart it."
                                            : ". Use 'flare node set " + node.id()
                                                    + "' to change its zone or weight."));
                });
    }
}
