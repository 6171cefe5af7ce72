package flare.metadata.state;

import flare.metadata.Command;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.NodeId;
import flare.model.NodeInfo;
import flare.model.NodeState;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;

/** The model's node map. */
final class ModelNodes {

    final TreeMap<NodeId, NodeInfo> all = new TreeMap<>();
    private final ModelEntry entry;
    final Set<NodeId> lostByCoordinator = new HashSet<>();

    ModelNodes(ModelEntry entry) {
        this.entry = entry;
    }

    NodeId add(Command.AddNode add) {
        for (NodeInfo node : all.values()) {
            if (node.uuid().equals(add.uuid())) {
                ModelEntry.require(node.state() != NodeState.REMOVED, Fault.CONFLICT, "removed");
                return node.id();
            }
        }
        NodeId id = new NodeId(all.size() + 1);
        all.put(id, new NodeInfo(id, add.uuid(), add.url(), add.zone(), add.weight(), 0, NodeState.ACTIVE));
        return id;
    }

    Command.Done update(Command.UpdateNode update) {
        NodeInfo node = member(update.node());
        boolean same = node.incarnation() == update.incarnation() && node.url().equals(update.url());
        ModelEntry.require(same || update.incarnation() > node.incarnation(), Fault.CONFLICT, "restored");
        all.put(
                node.id(),
                new NodeInfo(
                        node.id(),
                        node.uuid(),
                        update.url(),
                        node.zone(),
                        node.weight(),
                        update.incarnation(),
                        node.state()));
        return new Command.Done();
    }

    Command.Done place(Command.PlaceNode place) {
        NodeInfo node = member(place.node());
        all.put(
                node.id(),
                new NodeInfo(
                        node.id(),
                        node.uuid(),
                        node.url(),
                        place.zone().orElse(node.zone()),
                        place.weight().orElse(node.weight()),
                        node.incarnation(),
                        node.state()));
        return new Command.Done();
    }

    Command.Done markLost(Command.MarkLost mark) {
        mark.term().ifPresent(entry::requireTerm);
        NodeInfo node = member(mark.node());
        if (node.state() == NodeState.LOST) {
            if (mark.term().isEmpty()) {
                lostByCoordinator.remove(node.id());
            }
            return new Command.Done();
        }
        ModelEntry.require(mark.term().isEmpty() || node.state() == NodeState.ACTIVE, Fault.CONFLICT, "not active");
        List<NodeInfo> members = all.values().stream()
                .filter(one -> one.state() != NodeState.REMOVED)
                .toList();
        long lost =
                members.stream().filter(one -> one.state() == NodeState.LOST).count();
        ModelEntry.require(3 * (lost + 1) <= members.size(), Fault.CONFLICT, "too many lost");
        if (mark.term().isPresent()) {
            lostByCoordinator.add(node.id());
        }
        return put(node, node.incarnation(), NodeState.LOST);
    }

    Command.Done returnNode(Command.ReturnNode command) {
        entry.requireTerm(command.term());
        NodeInfo node = get(command.node());
        ModelEntry.require(node.state() == NodeState.LOST, Fault.CONFLICT, "not lost");
        ModelEntry.require(lostByCoordinator.contains(node.id()), Fault.CONFLICT, "an operator's");
        ModelEntry.require(command.incarnation() >= node.incarnation(), Fault.CONFLICT, "restored");
        lostByCoordinator.remove(node.id());
        return put(node, command.incarnation(), NodeState.ACTIVE);
    }

    Command.Done drain(Command.DrainNode drain) {
        entry.requireTerm(drain.term());
        NodeInfo node = get(drain.node());
        ModelEntry.require(node.state() == NodeState.ACTIVE, Fault.CONFLICT, "not active");
        return order(node, NodeState.DRAINING);
    }

    /** Sets a node's state. {@code named} is true if any record refers to a copy on the node. */
    Command.Done setState(Command.SetNodeState set, boolean named) {
        if (set.state() == NodeState.REMOVED) {
            NodeInfo node = get(set.node());
            ModelEntry.require(!named, Fault.CONFLICT, "still named");
            return order(node, set.state());
        }
        return order(member(set.node()), set.state());
    }

    private Command.Done order(NodeInfo node, NodeState state) {
        lostByCoordinator.remove(node.id());
        return put(node, node.incarnation(), state);
    }

    private Command.Done put(NodeInfo node, long incarnation, NodeState state) {
        all.put(
                node.id(),
                new NodeInfo(node.id(), node.uuid(), node.url(), node.zone(), node.weight(), incarnation, state));
        return new Command.Done();
    }

    NodeInfo get(NodeId id) {
        NodeInfo node = all.get(id);
        if (node == null) {
            throw new FlareException(Fault.NO_SUCH_NODE, "node " + id);
        }
        return node;
    }

    private NodeInfo member(NodeId id) {
        NodeInfo node = get(id);
        ModelEntry.require(node.state() != NodeState.REMOVED, Fault.CONFLICT, "removed");
        return node;
    }

    boolean isMember(NodeId id) {
        NodeInfo node = all.get(id);
        return node != null && node.state() != NodeState.REMOVED;
    }

    /** Returns the node properties that affect placement. */
    List<String> places() {
        return all.values().stream()
                .map(node -> node.id() + " " + node.state() + " " + node.zone() + " " + node.weight())
                .toList();
    }
}
