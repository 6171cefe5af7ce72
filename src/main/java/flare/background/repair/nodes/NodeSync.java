package flare.background.repair.nodes;

import flare.background.worker.Alarm;
import flare.background.worker.BlockingMetadata;
import flare.background.worker.Worker;
import flare.data.DataNode;
import flare.data.DataNode.NodeHealth;
import flare.metadata.ClusterState;
import flare.metadata.Command;
import flare.metadata.Query;
import flare.metadata.StoreFlag;
import flare.model.DiskClass;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.NodeId;
import flare.model.NodeInfo;
import flare.model.NodeState;
import flare.model.layout.Machine;
import flare.util.Futures;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the node map in sync with the data nodes. Adds configured nodes that are new (but never a REMOVED node), and
 * records restarts and address changes. A node is identified by its UUID, not by its address.
 *
 * <p>Two kinds of node get no new copies. A node whose disk was restored from an image is excluded until an operator
 * sets it ACTIVE. Such a node is detected because it restarts without a higher incarnation number. A node whose UUID is
 * used by two processes is excluded until one of them stops.
 *
 * <p>A process that responds at two addresses, such as localhost and 127.0.0.1, counts as one node. It keeps its
 * registered address, and a new node is registered with the first address.
 */
public final class NodeSync implements Worker {

    /** Receives the nodes that must not get new copies, with the reasons. Each call replaces the previous set. */
    @FunctionalInterface
    public interface Distrust {
        void publish(Map<NodeId, String> reasons);
    }

    private final BlockingMetadata metadata;
    private final Supplier<List<URI>> configured;
    private final UnaryOperator<URI> withCurrentScheme;
    private final Function<URI, CompletionStage<NodeHealth>> identify;
    private final Distrust distrust;
    private final Duration interval;
    private final Set<String> notes = new LinkedHashSet<>();
    private final Set<String> classProblems = new LinkedHashSet<>();
    private final Map<NodeId, String> distrusted = new HashMap<>();
    /** LOST nodes with a restored disk, which only an operator may reactivate. */
    private final Set<NodeId> heldBack = new HashSet<>();

    /** The hosts that no longer declare the class of one of their disks. */
    private final Set<String> hostsWithoutDeclaration = new HashSet<>();

    private final Map<NodeId, Start> starts = new HashMap<>();
    private long changes;

    public NodeSync(
            BlockingMetadata metadata,
            Supplier<List<URI>> configured,
            UnaryOperator<URI> withCurrentScheme,
            Function<URI, CompletionStage<NodeHealth>> identify,
            Distrust distrust,
            Duration interval) {
        this.metadata = metadata;
        this.configured = configured;
        this.withCurrentScheme = withCurrentScheme;
        this.identify = identify;
        this.distrust = distrust;
        this.interval = interval;
    }

    @Override
    public String name() {
        return "node-sync";
    }

    @Override
    public Step step() {
        notes.clear();
        classProblems.clear();
        distrusted.clear();
        Map<UUID, NodeInfo> recorded = new HashMap<>();
        Set<URI> urls = new LinkedHashSet<>(configured.get());
        for (Query.NodeUsage usage : metadata.read(new Query.ListNodes())) {
            recorded.put(usage.node().uuid(), usage.node());
            if (usage.node().state() != NodeState.REMOVED) {
                urls.add(withCurrentScheme.apply(usage.node().url()));
            }
        }
        Optional<UUID> cluster = metadata.read(new Query.GetCluster()).map(ClusterState::clusterId);
        Map<UUID, List<Response>> responsesByNode = probe(urls, cluster);
        ToDoubleFunction<UUID> weights = uuid -> defaultWeight(uuid, recorded.values(), responsesByNode.values());
        hostsWithoutDeclaration.clear();
        responsesByNode.forEach((uuid, responses) -> responses.stream()
                .filter(response -> lacksDeclaration(recorded.get(uuid), response))
                .forEach(response -> hostsWithoutDeclaration.add(response.url().getHost())));
        responsesByNode.forEach((uuid, responses) -> reconcile(uuid, responses, recorded.get(uuid), weights));
        assignZones();
        noteUnreachable(recorded.values());
        distrust.publish(Map.copyOf(distrusted));
        // The health probes signal changes only for the registered address of each node.
        long members = recorded.values().stream()
                .filter(node -> node.state() != NodeState.REMOVED)
                .count();
        boolean settled = notes.isEmpty() && classProblems.isEmpty() && distrusted.isEmpty() && urls.size() == members;
        return settled ? Step.Idle.untilChange(interval) : new Step.Idle(interval);
    }

    /** Reports nodes with a loopback address in a multi-machine cluster, because other machines cannot reach them. */
    private void noteUnreachable(Collection<NodeInfo> nodes) {
        List<NodeInfo> members =
                nodes.stream().filter(node -> node.state() != NodeState.REMOVED).toList();
        if (members.stream().anyMatch(node -> !Machine.of(node.url()).isLoopback())) {
            members.stream()
                    .filter(node -> Machine.of(node.url()).isLoopback())
                    .forEach(node -> notes.add("node " + node.id() + " is registered at " + node.url()
                            + ", which other machines cannot reach; set flare.bind to a reachable address and"
                            + " restart the node"));
        }
    }

    private record Response(URI url, NodeHealth health) {
        long incarnation() {
            return health.incarnation();
        }

        UUID process() {
            return health.process();
        }
    }

    /** A node's last observed startup. {@code restored} is true if the node started from a restored disk. */
    private record Start(UUID process, long incarnation, boolean restored) {}

    private Map<UUID, List<Response>> probe(Set<URI> urls, Optional<UUID> cluster) {
        Map<URI, CompletionStage<NodeHealth>> calls = new HashMap<>();
        urls.forEach(url -> calls.put(url, call(url)));
        // Keep the configured order, so that the first node becomes node 1.
        Map<UUID, List<Response>> responsesByNode = new LinkedHashMap<>();
        for (URI url : urls) {
            CompletionStage<NodeHealth> call = calls.get(url);
            if (call == null) {
                continue;
            }
            try {
                NodeHealth health = metadata.await(call);
                if (health.clusterId().isPresent() && !health.clusterId().equals(cluster)) {
                    notes.add(url + " belongs to another cluster ("
                            + health.clusterId().get() + ") and is ignored");
                    continue;
                }
                responsesByNode
                        .computeIfAbsent(health.uuid(), uuid -> new ArrayList<>())
                        .add(new Response(url, health));
            } catch (RuntimeException e) {
                notes.add(url + " does not respond: " + e.getMessage());
            }
        }
        return responsesByNode;
    }

    /** Probes an address. Returns any exception as a failed stage, so that the other nodes are still probed. */
    private CompletionStage<NodeHealth> call(URI url) {
        return Futures.attempt(() -> identify.apply(url));
    }

    private void reconcile(
            UUID uuid, List<Response> responses, @Nullable NodeInfo node, ToDoubleFunction<UUID> weights) {
        Response response = preferred(responses, node);
        Optional<Response> duplicate = responses.stream()
                .filter(one -> !one.process().equals(response.process()))
                .findFirst();
        NodeInfo known = node;
        if (known == null) {
            if (duplicate.isPresent()) {
                notes.add(duplicate(uuid, response, duplicate.get()) + "; the node is not added");
                return;
            }
            known = add(uuid, response, weights.applyAsDouble(uuid));
        }
        if (known == null) {
            return;
        }
        if (known.state() == NodeState.REMOVED) {
            notes.add("node " + known.id() + " at " + response.url() + " was removed and will not be added again");
        } else if (duplicate.isPresent()) {
            distrusted.put(known.id(), duplicate(uuid, response, duplicate.get()));
        } else {
            if (responses.size() > 1) {
                notes.add("node " + known.id() + " responds at "
                        + responses.stream().map(one -> one.url().toString()).collect(Collectors.joining(" and "))
                        + "; these addresses belong to the same process, so Flare uses " + response.url());
            }
            update(known, response);
            DataNode.Slot slot = response.health().slot();
            if (!slot.equals(DataNode.Slot.NONE) && slot.diskClass() != known.diskClass()) {
                classProblems.add(
                        "node " + known.id() + " (" + slot.directory() + ") stays in the "
                                + known.diskClass().label()
                                + " class, with which it joined. Correct flare.hdd-disks or flare.ssd-disks, or drain the disk and add it empty");
            }
        }
    }

    private static boolean lacksDeclaration(@Nullable NodeInfo known, Response response) {
        DataNode.Slot slot = response.health().slot();
        return known != null
                && known.state() == NodeState.ACTIVE
                && known.diskClass() != DiskClass.DEFAULT
                && !slot.equals(DataNode.Slot.NONE)
                && slot.diskClass() == DiskClass.DEFAULT;
    }

    private Response preferred(List<Response> responses, @Nullable NodeInfo node) {
        List<Response> found = responses.stream()
                .filter(one -> !Machine.of(one.url()).isLoopback())
                .toList();
        List<Response> best = found.isEmpty() ? responses : found;
        return best.stream()
                .filter(one -> node != null && one.url().equals(withCurrentScheme.apply(node.url())))
                .findFirst()
                .orElse(best.get(0));
    }

    private static String duplicate(UUID uuid, Response one, Response other) {
        return "two processes claim to be node " + uuid + ": " + one.url() + " and " + other.url();
    }

    private @Nullable NodeInfo add(UUID uuid, Response response, double weight) {
        String zone = DefaultZone.of(response.url(), metadata.nodes());
        Optional<DiskClass> declared = response.health().slot().diskClass().ifDeclared();
        if (declared.isEmpty()
                && hostsWithoutDeclaration.contains(response.url().getHost())) {
            classProblems.add("the disk " + response.health().slot().directory() + " is not added, because "
                    + response.url().getHost()
                    + " no longer declares the class of an active disk. Restore flare.hdd-disks or flare.ssd-disks");
            return null;
        }
        NodeId id;
        try {
            id = metadata.submit(new Command.AddNode(uuid, response.url(), zone, weight, declared));
        } catch (FlareException e) {
            if (declared.isEmpty() || e.fault() == Fault.UNAVAILABLE) {
                throw e;
            }
            classProblems.add("the disk " + response.health().slot().directory() + " at " + response.url()
                    + " is not added: " + e.getMessage());
            return null;
        }
        changes++;
        return metadata.nodes().stream()
                .filter(node -> node.id().equals(id))
                .findFirst()
                .orElse(null);
    }

    private double defaultWeight(UUID added, Collection<NodeInfo> existing, Collection<List<Response>> responses) {
        // A new cluster registers its nodes before it applies the configured scheme. Read the flag first, because it is
        // cleared only after the scheme is stored.
        if (!metadata.isSet(StoreFlag.INITIAL_CODING)
                && !DefaultWeight.followsSize(metadata.read(new Query.GetCluster()))) {
            return DefaultWeight.UNIFORM;
        }
        DiskSizes sizes = new DiskSizes();
        responses.forEach(ofNode -> sizes.add(ofNode.get(0).health()));
        return DefaultWeight.bySize(added, List.copyOf(existing), sizes);
    }

    private void update(NodeInfo node, Response response) {
        boolean restored = response.incarnation() < node.incarnation() || isRestored(node, response);
        if (node.state() != NodeState.LOST) {
            heldBack.remove(node.id());
        }
        if (restored) {
            handleRestoredDisk(node, response);
        } else if (response.incarnation() > node.incarnation()) {
            try {
                metadata.submit(new Command.UpdateNode(node.id(), response.url(), response.incarnation()));
                changes++;
            } catch (FlareException e) {
                notes.add("cannot update the record of node " + node.id() + ": " + e.getMessage());
            }
        } else if (!response.url().equals(node.url())) {
            // A node that really moved would have restarted with a new incarnation, so this address is only an alias.
            notes.add("node " + node.id() + " responds at " + response.url() + " but not at its registered address "
                    + node.url() + "; restart it to register the new address");
        }
        starts.put(node.id(), new Start(response.process(), response.incarnation(), restored));
    }

    /**
     * Gives each node without a zone the zone of its machine. Such a node was added on a loopback address or by an older
     * version, and placement could put all copies of a chunk on its machine.
     */
    private void assignZones() {
        List<NodeInfo> nodes = metadata.nodes();
        for (NodeInfo node : nodes) {
            String zone =
                    node.zone().isEmpty() && node.state() != NodeState.REMOVED ? DefaultZone.of(node.url(), nodes) : "";
            if (!zone.isEmpty()) {
                try {
                    metadata.submit(new Command.PlaceNode(node.id(), Optional.of(zone), Optional.empty()));
                    changes++;
                } catch (FlareException e) {
                    notes.add("cannot set the zone of node " + node.id() + ": " + e.getMessage());
                }
            }
        }
    }

    /**
     * Returns true if the node started from a restored disk. The incarnation is compared with the last one that this
     * process observed. The metadata cannot be used, because another process may already have recorded the new value.
     */
    private boolean isRestored(NodeInfo node, Response response) {
        Start before = starts.get(node.id());
        return before != null
                && (before.process.equals(response.process())
                        // The node no longer counts as restored once an operator sets it ACTIVE.
                        ? before.restored && node.state() != NodeState.ACTIVE
                        // A node that started read-only could not increment its incarnation.
                        : response.incarnation() <= before.incarnation
                                && (before.restored || response.health().disk() != DataNode.DiskState.FAILED));
    }

    private void handleRestoredDisk(NodeInfo node, Response response) {
        distrusted.put(
                node.id(),
                "restored disk: the node started with incarnation " + response.incarnation() + ", but incarnation "
                        + node.incarnation() + " was already recorded");
        // Read the node's state again, because an operator may have changed it while the nodes were being probed.
        NodeState state = metadata.nodes().stream()
                .filter(now -> now.id().equals(node.id()))
                .map(NodeInfo::state)
                .findFirst()
                .orElse(node.state());
        if (state == NodeState.ACTIVE) {
            // Set the node to DRAINING until an operator intervenes. A restored disk is detected by its outdated
            // incarnation number, but each restart increases that number, so the node would soon look current again.
            metadata.submit(new Command.SetNodeState(node.id(), NodeState.DRAINING));
            changes++;
        } else if (state == NodeState.LOST && !heldBack.contains(node.id())) {
            // Mark the node LOST as if an operator had done so, which disables automatic reactivation. Otherwise the
            // node would become ACTIVE after a few restarts, although some of its recorded copies are missing.
            metadata.submit(new Command.MarkLost(node.id(), OptionalLong.empty()));
            heldBack.add(node.id());
            changes++;
        }
    }

    @Override
    public Stats stats() {
        Optional<String> alarm = Stream.concat(
                        distrusted.entrySet().stream().map(entry -> "node " + entry.getKey() + ": " + entry.getValue()),
                        classProblems.stream())
                .sorted()
                .reduce((a, b) -> a + "; " + b);
        return new Stats(changes, 0, String.join("; ", notes), alarm.map(Alarm::other));
    }
}
