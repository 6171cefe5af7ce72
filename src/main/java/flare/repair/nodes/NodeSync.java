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
 * Keeps the node map in step with the nodes themselves: adds those named in the settings if new, never again once
 * REMOVED; records their starts and new addresses. The UUID is the identity, the address an attribute.
 *
 * <p>Two kinds of node are not trusted with new copies: a restored disk, told by a start whose incarnation is not above the
 * recorded one, until an operator sets it ACTIVE again; and one whose UUID two processes answer with, as long as they do. One process
 * under two addresses, such as localhost and 127.0.0.1, is one node: its recorded address stays, or the first one counts.
 */
public final class NodeSync implements Worker {

    /** Of a node that nobody gave another. */
    private static final double WEIGHT = 1.0;

    /** Told which nodes must take no new copies, each with the reason; replaces what was told before. */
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
    /** Restored disks on LOST nodes that only an operator takes back. */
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

    /** Copies go from node to node: there a loopback address leads another machine to itself. */
    private void noteUnreachable(Collection<NodeInfo> nodes) {
        List<NodeInfo> there =
                nodes.stream().filter(node -> node.state() != NodeState.REMOVED).toList();
        if (there.stream().anyMatch(node -> !Machine.of(node.url()).isLoopback())) {
            there.stream()
                    .filter(node -> Machine.of(node.url()).isLoopback())
                    .forEach(node -> notes.add("node " + node.id() + " is recorded at " + node.url()
                            + ", where other machines can't fetch copies: start its process with flare.bind = the address"
                            + " at which they reach it"));
        }
    }

    private record Answer(URI url, long incarnation, UUID process) {}

    /**
     * The last one that was seen of a node.
     *
     * @param restored whether it was one of a restored disk
     */
    private record Start(UUID process, long incarnation, boolean restored) {}

    private Map<UUID, List<Answer>> probe(Set<URI> urls, Optional<UUID> cluster) {
        Map<URI, CompletionStage<NodeHealth>> calls = new HashMap<>();
        urls.forEach(url -> calls.put(url, call(url)));
        // In the order in which they are named: the first one is to be node 1.
        Map<UUID, List<Answer>> answers = new LinkedHashMap<>();
        for (URI url : urls) {
            CompletionStage<NodeHealth> call = calls.get(url);
            if (call == null) {
                continue;
            }
            try {
                NodeHealth health = ask.await(call);
                if (health.clusterId().isPresent() && !health.clusterId().equals(cluster)) {
                    notes.add(url + " answers as a node of another cluster, "
                            + health.clusterId().get() + ": it is not taken");
                    continue;
                }
                answers.computeIfAbsent(health.uuid(), uuid -> new ArrayList<>())
                        .add(new Answer(url, health.incarnation(), health.process()));
            } catch (RuntimeException e) {
                notes.add(url + " does not answer: " + e.getMessage());
            }
        }
        return answers;
    }

    /** One that can't even be called, as with a port that is none, is no reason to ask no other. */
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
                notes.add(duplicate(uuid, answer, twin.get()) + "; it is not added");
                return;
            }
            known = add(uuid, answer);
        }
        if (known == null) {
            return;
        }
        if (known.state() == NodeState.REMOVED) {
            notes.add("node " + known.id() + " at " + answer.url() + " was removed and is not added again");
        } else if (twin.isPresent()) {
            distrust(known, duplicate(uuid, answer, twin.get()));
        } else {
            if (at.size() > 1) {
                notes.add("node " + known.id() + " is named "
                        + at.stream().map(one -> one.url().toString()).collect(Collectors.joining(" and "))
                        + ": one process, taken at " + answer.url());
            }
            update(known, answer);
        }
    }

    /** The recorded address, unless that is loopback, where nobody else finds the node, and it has another one by now. */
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
        return "two addresses answer as node " + uuid + ", each with a process of its own: " + one.url() + " and "
                + other.url();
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
                notes.add("node " + node.id() + " could not be recorded: " + e.getMessage());
            }
        } else if (!answer.url().equals(node.url())) {
            // A node that moves starts anew there. The same start at another address is a second name for it.
            notes.add("node " + node.id() + " answers at " + answer.url() + " but not at the recorded " + node.url()
                    + ": restart it to have the new address recorded");
        }
        starts.put(node.id(), new Start(answer.process(), answer.incarnation(), restored));
    }

    /** Other processes record starts, too: that one is recorded says nothing of it, so it is compared with the one before. */
    private boolean isRestored(NodeInfo node, Answer answer) {
        Start before = starts.get(node.id());
        return before != null
                && (before.process.equals(answer.process())
                        // An operator has set it ACTIVE since.
                        ? before.restored && node.state() != NodeState.ACTIVE
                        : answer.incarnation() <= before.incarnation);
    }

    private void restored(NodeInfo node, Answer answer) {
        distrust(
                node,
                "restored disk: it started as incarnation " + answer.incarnation() + ", after " + node.incarnation()
                        + " was recorded");
        // An operator may have moved it while all were asked.
        NodeState state = nodes().stream()
                .filter(now -> now.id().equals(node.id()))
                .map(NodeInfo::state)
                .findFirst()
                .orElse(node.state());
        if (state == NodeState.ACTIVE) {
            // Later starts will raise its incarnation past the record; the state holds until an operator acts.
            ask.submit(new Command.SetNodeState(node.id(), NodeState.DRAINING));
            changes++;
        } else if (state == NodeState.LOST && !heldBack.contains(node.id())) {
            // As an operator's mark: else it is taken back after a start or two, with copies that it has not.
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
