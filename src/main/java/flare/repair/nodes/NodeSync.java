package flare.repair.nodes;

import flare.data.DataNode.NodeHealth;
import flare.metadata.ClusterState;
import flare.metadata.Command;
import flare.metadata.Query;
import flare.model.FlareException;
import flare.model.Machine;
import flare.model.NodeId;
import flare.model.NodeInfo;
import flare.model.NodeState;
import flare.worker.BlockingMetadata;
import flare.worker.Worker;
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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the node map in sync with the data nodes. Adds configured nodes that are new (but never a REMOVED node), and
 * records restarts and address changes. A node is identified by its UUID, not by its address.
 *
 * <p>Two kinds of node get no new copies. A restored disk, detected by a restart that does not increase the
 * incarnation, is excluded until an operator sets it ACTIVE. A node whose UUID is used by two processes is excluded
 * until one of them stops. One process with two addresses (such as localhost and 127.0.0.1) is one node, which keeps
 * its registered address or else gets the first one.
 */
public final class NodeSync implements Worker {

    /** Default weight of a new node. */
    private static final double WEIGHT = 1.0;

    /** Receives the nodes that must not get new copies, with the reasons. Each call replaces the previous set. */
    @FunctionalInterface
    public interface Distrust {
        void publish(Map<NodeId, String> reasons);
    }

    private final BlockingMetadata ask;
    private final Supplier<List<URI>> named;
    private final UnaryOperator<URI> spoken;
    private final Function<URI, CompletionStage<NodeHealth>> identify;
    private final Distrust distrust;
    private final Duration interval;
    private final Set<String> notes = new LinkedHashSet<>();
    private final Map<NodeId, String> distrusted = new HashMap<>();
    /** LOST nodes with a restored disk, which only an operator may reactivate. */
    private final Set<NodeId> heldBack = new HashSet<>();

    private final Map<NodeId, Start> starts = new HashMap<>();
    private long changes;

    public NodeSync(
            BlockingMetadata ask,
            Supplier<List<URI>> named,
            UnaryOperator<URI> spoken,
            Function<URI, CompletionStage<NodeHealth>> identify,
            Distrust distrust,
            Duration interval) {
        this.ask = ask;
        this.named = named;
        this.spoken = spoken;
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
        distrusted.clear();
        Map<UUID, NodeInfo> recorded = new HashMap<>();
        Set<URI> urls = new LinkedHashSet<>(named.get());
        for (Query.NodeUsage usage : ask.read(new Query.ListNodes())) {
            recorded.put(usage.node().uuid(), usage.node());
            if (usage.node().state() != NodeState.REMOVED) {
                urls.add(spoken.apply(usage.node().url()));
            }
        }
        Optional<UUID> cluster = ask.read(new Query.GetCluster()).map(ClusterState::clusterId);
        Map<UUID, List<Answer>> answers = probe(urls, cluster);
        answers.forEach((uuid, at) -> reconcile(uuid, at, recorded.get(uuid)));
        noteUnreachable(recorded.values());
        distrust.publish(Map.copyOf(distrusted));
        return new Step.Idle(interval);
    }

    /** Reports loopback addresses in a multi-machine cluster, where nodes cannot pull copies from them. */
    private void noteUnreachable(Collection<NodeInfo> nodes) {
        List<NodeInfo> there =
                nodes.stream().filter(node -> node.state() != NodeState.REMOVED).toList();
        if (there.stream().anyMatch(node -> !Machine.of(node.url()).isLoopback())) {
            there.stream()
                    .filter(node -> Machine.of(node.url()).isLoopback())
                    .forEach(node -> notes.add("node " + node.id() + " is registered at " + node.url()
                            + ", which other machines cannot reach; set flare.bind to an address that they "
                            + "can reach and restart it"));
        }
    }

    private record Answer(URI url, long incarnation, UUID process) {}

    /**
     * The last observed start of a node.
     *
     * @param restored true if the node started from a restored disk
     */
    private record Start(UUID process, long incarnation, boolean restored) {}

    private Map<UUID, List<Answer>> probe(Set<URI> urls, Optional<UUID> cluster) {
        Map<URI, CompletionStage<NodeHealth>> calls = new HashMap<>();
        urls.forEach(url -> calls.put(url, call(url)));
        // Keep the configured order, so that the first node becomes node 1.
        Map<UUID, List<Answer>> answers = new LinkedHashMap<>();
        for (URI url : urls) {
            CompletionStage<NodeHealth> call = calls.get(url);
            if (call == null) {
                continue;
            }
            try {
                NodeHealth health = ask.await(call);
                if (health.clusterId().isPresent() && !health.clusterId().equals(cluster)) {
                    notes.add(url + " belongs to another cluster ("
                            + health.clusterId().get() + ") and is ignored");
                    continue;
                }
                answers.computeIfAbsent(health.uuid(), uuid -> new ArrayList<>())
                        .add(new Answer(url, health.incarnation(), health.process()));
            } catch (RuntimeException e) {
                notes.add(url + " does not respond: " + e.getMessage());
            }
        }
        return answers;
    }

    /** Converts a synchronous failure, such as an invalid port, so that the other nodes are still probed. */
    private CompletionStage<NodeHealth> call(URI url) {
        try {
            return identify.apply(url);
        } catch (RuntimeException e) {
            return CompletableFuture.failedStage(e);
        }
    }

    private void reconcile(UUID uuid, List<Answer> at, @Nullable NodeInfo node) {
        Answer answer = preferred(at, node);
        Optional<Answer> twin = at.stream()
                .filter(one -> !one.process().equals(answer.process()))
                .findFirst();
        NodeInfo known = node;
        if (known == null) {
            if (twin.isPresent()) {
                notes.add(duplicate(uuid, answer, twin.get()) + "; the node is not added");
                return;
            }
            known = add(uuid, answer);
        }
        if (known == null) {
            return;
        }
        if (known.state() == NodeState.REMOVED) {
            notes.add("node " + known.id() + " at " + answer.url() + " was removed and will not be added again");
        } else if (twin.isPresent()) {
            distrust(known, duplicate(uuid, answer, twin.get()));
        } else {
            if (at.size() > 1) {
                notes.add("node " + known.id() + " responds at "
                        + at.stream().map(one -> one.url().toString()).collect(Collectors.joining(" and "))
                        + "; these are the same process, using " + answer.url());
            }
            update(known, answer);
        }
    }

    /** Prefers the registered address, unless it is a loopback address and the node now also has another one. */
    private Answer preferred(List<Answer> at, @Nullable NodeInfo node) {
        List<Answer> found =
                at.stream().filter(one -> !Machine.of(one.url()).isLoopback()).toList();
        List<Answer> best = found.isEmpty() ? at : found;
        return best.stream()
                .filter(one -> node != null && one.url().equals(spoken.apply(node.url())))
                .findFirst()
                .orElse(best.get(0));
    }

    private static String duplicate(UUID uuid, Answer one, Answer other) {
        return "two processes claim to be node " + uuid + ": " + one.url() + " and " + other.url();
    }

    private @Nullable NodeInfo add(UUID uuid, Answer answer) {
        String zone = DefaultZone.of(answer.url(), nodes());
        NodeId id = ask.submit(new Command.AddNode(uuid, answer.url(), zone, WEIGHT));
        changes++;
        return nodes().stream().filter(node -> node.id().equals(id)).findFirst().orElse(null);
    }

    private List<NodeInfo> nodes() {
        return ask.read(new Query.ListNodes()).stream()
                .map(Query.NodeUsage::node)
                .toList();
    }

    private void update(NodeInfo node, Answer answer) {
        boolean restored = answer.incarnation() < node.incarnation() || isRestored(node, answer);
        if (node.state() != NodeState.LOST) {
            heldBack.remove(node.id());
        }
        if (restored) {
            restored(node, answer);
        } else if (answer.incarnation() > node.incarnation()) {
            try {
                ask.submit(new Command.UpdateNode(node.id(), answer.url(), answer.incarnation()));
                changes++;
            } catch (FlareException e) {
                notes.add("cannot update the record of node " + node.id() + ": " + e.getMessage());
            }
        } else if (!answer.url().equals(node.url())) {
            // A node that moves is restarted. The same incarnation at another address is only an alias.
            notes.add("node " + node.id() + " responds at " + answer.url() + " but not at its registered address "
                    + node.url() + "; restart it to register the new address");
        }
        starts.put(node.id(), new Start(answer.process(), answer.incarnation(), restored));
    }

    /** Compares with the last start seen here, because another process may already have recorded this start. */
    private boolean isRestored(NodeInfo node, Answer answer) {
        Start before = starts.get(node.id());
        return before != null
                && (before.process.equals(answer.process())
                        // The flag is cleared once an operator sets the node ACTIVE.
                        ? before.restored && node.state() != NodeState.ACTIVE
                        : answer.incarnation() <= before.incarnation);
    }

    private void restored(NodeInfo node, Answer answer) {
        distrust(
                node,
                "restored disk: the node started with incarnation " + answer.incarnation() + ", but incarnation "
                        + node.incarnation() + " was already recorded");
        // Read the state again, because an operator may have changed it during the probes.
        NodeState state = nodes().stream()
                .filter(now -> now.id().equals(node.id()))
                .map(NodeInfo::state)
                .findFirst()
                .orElse(node.state());
        if (state == NodeState.ACTIVE) {
            // Later restarts will raise the incarnation past the record, but DRAINING lasts until an operator acts.
            ask.submit(new Command.SetNodeState(node.id(), NodeState.DRAINING));
            changes++;
        } else if (state == NodeState.LOST && !heldBack.contains(node.id())) {
            // Mark it as an operator would, or a few restarts would reactivate it with copies that it doesn't have.
            ask.submit(new Command.MarkLost(node.id(), OptionalLong.empty()));
            heldBack.add(node.id());
            changes++;
        }
    }

    private void distrust(NodeInfo node, String reason) {
        distrusted.put(node.id(), reason);
    }

    @Override
    public Tally tally() {
        Optional<String> alarm = distrusted.entrySet().stream()
                .map(entry -> "node " + entry.getKey() + ": " + entry.getValue())
                .sorted()
                .reduce((a, b) -> a + "; " + b);
        return new Tally(changes, 0, String.join("; ", notes), alarm);
    }
}
