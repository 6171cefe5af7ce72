package flare.data.health;

import flare.data.DataNode.DiskState;
import flare.model.DiskClass;
import flare.model.NodeId;
import flare.model.NodeState;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/** This process's view of the data nodes. {@link NodeMapActor} updates it, and any thread may read it. */
public final class NodeMap {

    private volatile List<NodeView> views = List.of();

    private final Map<NodeId, Instant> failures = new ConcurrentHashMap<>();
    private final Runnable onChange;

    /** @param onChange runs after the nodes have changed in any respect other than their disk usage */
    public NodeMap(Runnable onChange) {
        this.onChange = onChange;
    }

    /** Returns a consistent snapshot of all nodes, including REMOVED ones, sorted by id. */
    public List<NodeView> nodes() {
        return views;
    }

    public Optional<NodeView> find(NodeId node) {
        return views.stream().filter(view -> view.node().id().equals(node)).findFirst();
    }

    /** Returns the number of nodes of a class that are ACTIVE, respond to probes and report a full disk. */
    public int fullNodes(DiskClass diskClass) {
        return (int) views.stream()
                .filter(view -> view.node().diskClass() == diskClass)
                .filter(view -> view.node().state() == NodeState.ACTIVE)
                .filter(view -> view.responding() && view.disk() == DiskState.FULL)
                .count();
    }

    /** Returns true if a node has less than twice its reserve free. */
    public boolean hasNearlyFullNode() {
        return views.stream()
                .filter(NodeView::responding)
                .anyMatch(view -> view.space().freeBytes() < 2 * view.space().reserveBytes());
    }

    /** Returns the size of the deleted copies on the nodes that respond to probes. */
    public long trashBytes() {
        return views.stream()
                .filter(NodeView::responding)
                .mapToLong(view -> Math.max(0, view.space().trashBytes()))
                .sum();
    }

    /** Returns the time at which an unhealthy node failed, or empty if this process has never seen the node healthy. */
    public Optional<Instant> failedAt(NodeId node) {
        return Optional.ofNullable(failures.get(node));
    }

    void publish(Collection<NodeView> latest) {
        Set<NodeId> wasHealthy = views.stream()
                .filter(view -> view.health() == NodeView.Health.HEALTHY)
                .map(view -> view.node().id())
                .collect(Collectors.toSet());
        for (NodeView view : latest) {
            NodeId node = view.node().id();
            if (view.health() == NodeView.Health.HEALTHY) {
                failures.remove(node);
            } else if (view.health() == NodeView.Health.UNHEALTHY && wasHealthy.contains(node)) {
                failures.put(node, Instant.now().truncatedTo(ChronoUnit.SECONDS));
            }
        }
        List<NodeView> ordered = new ArrayList<>(latest);
        ordered.sort(Comparator.comparing(view -> view.node().id()));
        List<NodeView> before = views;
        views = List.copyOf(ordered);
        boolean changed = before.size() != ordered.size();
        for (int i = 0; i < ordered.size() && !changed; i++) {
            changed = !ordered.get(i).hasSameCondition(before.get(i));
        }
        if (changed) {
            onChange.run();
        }
    }

    /** Returns the node's name for messages, or only its id if the node is unknown. */
    public String name(NodeId node) {
        return find(node).map(NodeView::name).orElseGet(node::toString);
    }
}
