package flare.admin;

import flare.admin.json.NodeHealth;
import flare.admin.json.NodeStatus;
import flare.metadata.ClusterSettings;
import flare.metadata.ClusterState;
import flare.metadata.Command;
import flare.metadata.CommitLimit;
import flare.metadata.Metadata;
import flare.metadata.Query;
import flare.metadata.WorkerCursor;
import flare.model.DiskClass;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.NodeId;
import flare.model.NodeInfo;
import flare.model.NodeState;
import flare.model.layout.Coding;
import flare.model.layout.CodingPolicy;
import flare.model.text.Plurals;
import flare.object.Quorum;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashSet;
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
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lists and changes the data nodes. A node's status combines its metadata record with this process's probe results.
 *
 * <p>This class rejects changes that are probably mistakes, unless they are forced. These checks are not in the state
 * machine, because a command must have the same outcome in all versions of Flare.
 */
public final class ClusterNodes {

    /** Updates the probe results after a node's state was changed, because they depend on that state. */
    public interface HealthUpdate {
        CompletionStage<?> await(NodeId node, NodeState state);
    }

    private final Metadata metadata;
    private final MetadataReader reader;
    private final Supplier<List<NodeHealth>> health;
    private final HealthUpdate healthUpdate;
    private final int writeQuorum;

    /** @param writeQuorum the configured write quorum, or 0 for a majority of the wanted copies */
    public ClusterNodes(
            MetadataReader reader, Supplier<List<NodeHealth>> health, HealthUpdate healthUpdate, int writeQuorum) {
        this.healthUpdate = healthUpdate;
        this.metadata = reader.metadata();
        this.reader = reader;
        this.health = health;
        this.writeQuorum = writeQuorum;
    }

    private record Recorded(List<Query.NodeUsage> nodes, ClusterSettings settings, Set<Coding> storedSchemes) {

        int wantedCopies() {
            return settings.wantedCopies();
        }

        /** Returns the records of the node's class. Stripes are not counted by class, but none is wider than its class. */
        Recorded around(NodeInfo node) {
            if (settings.declared().isEmpty()) {
                return this;
            }
            List<Query.NodeUsage> own = Query.NodeUsage.inClass(nodes, node.diskClass());
            long holders = own.stream().filter(usage -> usage.copies() > 0).count();
            return new Recorded(
                    own,
                    settings.in(node.diskClass()),
                    storedSchemes.stream()
                            .filter(scheme -> scheme.width() <= holders)
                            .collect(Collectors.toSet()));
        }

        Optional<Coding> widestStoredScheme() {
            return storedSchemes.stream().max(Comparator.comparingInt(Coding::width));
        }
    }

    private CompletableFuture<Recorded> readRecords() {
        CompletableFuture<List<Query.NodeUsage>> nodes = reader.read(new Query.ListNodes());
        CompletableFuture<Optional<ClusterSettings>> settings =
                reader.read(new Query.GetCluster()).thenApply(cluster -> cluster.map(ClusterState::settings));
        CompletableFuture<Query.StripeCounts> stripes = reader.read(new Query.GetStripeCounts());
        return CompletableFuture.allOf(nodes, settings, stripes)
                .thenApply(done -> new Recorded(
                        nodes.join(),
                        settings.join().orElseGet(() -> new ClusterSettings(1, 0, "")),
                        stripes.join().bytesByScheme().keySet()));
    }

    CompletableFuture<List<NodeStatus>> list() {
        return readRecords().thenApply(recorded -> {
            Map<NodeId, NodeHealth> probed = healthByNode();
            return recorded.nodes().stream()
                    .map(usage -> status(
                            usage, probed.get(usage.node().id()), drainBlocker(usage, recorded.around(usage.node()))))
                    .toList();
        });
    }

    public CompletionStage<NodeStatus> find(NodeId node) {
        return list().thenApply(nodes -> nodes.stream()
                .filter(status -> status.id() == node.value())
                .findFirst()
                .orElseThrow(() -> new FlareException(Fault.NO_SUCH_NODE, "Node " + node + " does not exist")));
    }

    /**
     * Changes a node's state. Fails with CONFLICT if a node to be removed still has copies. Unless {@code forced} is
     * set, it also fails if the change would give up copies that are still readable, or would stop writes or repair.
     */
    public CompletionStage<NodeStatus> setState(NodeId node, NodeState state, boolean forced) {
        Command<Command.Done> command = state == NodeState.LOST && !forced
                ? new Command.MarkLost(node, OptionalLong.empty())
                : new Command.SetNodeState(node, state);
        CompletionStage<?> checked = forced
                ? CompletableFuture.completedStage(node)
                : readRecords().thenAccept(recorded -> rejectLikelyMistake(recorded, node, state));
        return checked.thenCompose(allowed -> CommitLimit.submitAdmin(metadata, command))
                .thenCompose(done ->
                        state == NodeState.LOST ? keepLostIfReplaced(node) : CompletableFuture.completedStage(done))
                .thenCompose(done -> healthUpdate.await(node, state))
                .thenCompose(done -> find(node));
    }

    /** Records the decision for a node whose disk was replaced. The node would otherwise return with its disk. */
    private CompletionStage<Command.Done> keepLostIfReplaced(NodeId node) {
        return nodesIn(WorkerCursor.REPLACED_DISKS).thenCompose(replaced -> {
            if (!replaced.contains(node)) {
                return CompletableFuture.completedStage(new Command.Done());
            }
            return nodesIn(WorkerCursor.REPLACED_LOST).thenCompose(before -> {
                Set<NodeId> lost = new HashSet<>(before);
                lost.add(node);
                long term = metadata.status().term();
                return CommitLimit.submitAdmin(
                        metadata, new Command.SaveCursor(WorkerCursor.REPLACED_LOST, WorkerCursor.ofNodes(lost), term));
            });
        });
    }

    private CompletionStage<Set<NodeId>> nodesIn(String cursor) {
        return metadata.read(new Query.GetWorker(cursor))
                .thenApply(state -> state.cursor().nodes());
    }

    public CompletionStage<NodeStatus> place(NodeId node, Optional<String> zone, Optional<Double> weight) {
        return CommitLimit.submitAdmin(metadata, new Command.PlaceNode(node, zone, weight))
                .thenCompose(done -> find(node));
    }

    /** Returns the configured write quorum, or 0 for a majority of the wanted copies. */
    int writeQuorum() {
        return writeQuorum;
    }

    /** Returns the reason why writes to the default class cannot reach their quorum, or empty if enough nodes are usable. */
    Optional<String> tooFewUsable(ClusterSettings settings) {
        int needed = Quorum.of(settings.wantedCopies(), writeQuorum);
        List<NodeHealth> nodes = health.get().stream()
                .filter(node -> node.diskClass() == DiskClass.DEFAULT)
                .toList();
        long usable = nodes.stream().filter(NodeHealth::usable).count();
        if (usable >= needed) {
            return Optional.empty();
        }
        String others = nodes.stream()
                .filter(node -> !node.usable())
                .map(node -> "; node " + node.node() + ": " + node.reason())
                .collect(Collectors.joining());
        return Optional.of("a write needs " + Plurals.count(needed, "usable data node") + ", but the "
                + (settings.declared().isPresent() ? "default class" : "cluster") + " has " + usable + others);
    }

    private void rejectLikelyMistake(Recorded recorded, NodeId id, NodeState state) {
        for (Query.NodeUsage usage : recorded.nodes()) {
            if (usage.node().id().equals(id) && state == NodeState.LOST) {
                rejectIfReadable(usage);
            } else if (usage.node().id().equals(id) && state == NodeState.DRAINING) {
                rejectIfNeededForWrites(usage.node(), recorded.around(usage.node()));
                rejectIfNeededForStripes(usage, recorded.around(usage.node()));
            } else if (usage.node().id().equals(id) && state == NodeState.REMOVED) {
                rejectIfRepairWouldStop(recorded.nodes(), usage.node());
            }
        }
    }

    /**
     * Rejects a removal that would stop repair. Repair stops if more than a third of the nodes are lost and still have
     * copies assigned to them.
     */
    private static void rejectIfRepairWouldStop(List<Query.NodeUsage> nodes, NodeInfo leaving) {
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
                    "Cannot remove node " + leaving.id() + ": " + lost + " of the remaining "
                            + Plurals.count(left, "node") + " "
                            + (lost == 1 ? "is lost and still has" : "are lost and still have")
                            + " copies assigned. Repair stops if more than a "
                            + "third of the nodes are in that state. Wait until their copies are recreated, add a "
                            + "node, or run 'flare node drain ID' for the nodes that will not return");
        }
    }

    /**
     * Rejects marking a node as lost while it is still readable. The operator has probably mistyped the id, and the
     * node may hold the last copies of some chunks.
     */
    private void rejectIfReadable(Query.NodeUsage usage) {
        NodeInfo node = usage.node();
        NodeHealth found = healthByNode().get(node.id());
        if (node.state() != NodeState.LOST && usage.copies() > 0 && found != null && found.readable()) {
            throw new FlareException(
                    Fault.CONFLICT,
                    "Node " + node.id() + " at " + node.url() + " is responding, and its "
                            + Plurals.count(usage.copies(), "copy is", "copies are")
                            + " readable. Run 'flare node drain " + node.id()
                            + "' to move them, or use --force to treat them as lost");
        }
    }

    /** Rejects a drain that would leave too few nodes for writes. An unusable node can always be drained. */
    private void rejectIfNeededForWrites(NodeInfo node, Recorded recorded) {
        if (node.diskClass() != DiskClass.DEFAULT && recorded.nodes().stream().allMatch(usage -> usage.copies() == 0)) {
            return;
        }
        int needed = Quorum.of(recorded.wantedCopies(), writeQuorum);
        Set<NodeId> sameClass =
                recorded.nodes().stream().map(usage -> usage.node().id()).collect(Collectors.toSet());
        Set<NodeId> usable = health.get().stream()
                .filter(NodeHealth::usable)
                .map(NodeHealth::node)
                .filter(sameClass::contains)
                .collect(Collectors.toSet());
        int left = usable.size() - 1;
        if (usable.contains(node.id()) && left < needed) {
            throw new FlareException(
                    Fault.CONFLICT,
                    "Cannot drain node " + node.id() + ": a write needs " + Plurals.count(needed, "usable data node")
                            + ", and only " + left
                            + " would remain. Add a node first, or use --force, which stops all writes");
        }
    }

    /** Rejects a drain of a readable node if the other active nodes could not hold a stored or a new stripe. */
    private void rejectIfNeededForStripes(Query.NodeUsage usage, Recorded recorded) {
        NodeInfo node = usage.node();
        NodeHealth found = healthByNode().get(node.id());
        if (node.state() != NodeState.ACTIVE || found == null || !found.readable()) {
            return;
        }
        List<String> zones = active(recorded)
                .filter(other -> !other.id().equals(node.id()))
                .map(NodeInfo::zone)
                .toList();
        CodingPolicy policy = recorded.settings().coding();
        String addNode = policy.auto()
                ? "Add a node, and repeat the drain before coding=auto widens the scheme"
                        + " (flare.repair.widen-coding-after, 1 hour by default)"
                : "Add a node first";
        // The zone limit does not apply here, because repair exceeds it if there is no other place for a shard.
        Optional<Coding> stored =
                recorded.widestStoredScheme().filter(scheme -> usage.copies() > 0 && zones.size() < scheme.width());
        if (stored.isPresent() && node.diskClass() != DiskClass.DEFAULT) {
            throw new FlareException(
                    Fault.CONFLICT,
                    "Cannot drain node " + node.id() + ": the stored " + stored.get() + " stripes need "
                            + stored.get().width()
                            + " " + node.diskClass().label() + " disks, and only " + zones.size()
                            + " would remain. Add a disk first."
                            + " Alternatively, drain with --force, which narrows the scheme, and then run 'flare recode start'");
        }
        if (stored.isPresent()) {
            throw new FlareException(
                    Fault.CONFLICT,
                    "Cannot drain node " + node.id() + ": the stored " + stored.get() + " stripes need "
                            + stored.get().width() + " active nodes, one per shard, and only " + zones.size()
                            + " would remain. " + addNode
                            + ". Alternatively, set a narrower scheme and run 'flare recode start'"
                            + ". With --force, the drain starts now, but it cannot move"
                            + " the shards of full stripes until you add a node");
        }
        // The scheme of a declared class follows its disks.
        Optional<Coding> current = policy.scheme()
                .filter(_ -> node.diskClass() == DiskClass.DEFAULT)
                .filter(scheme -> policy.slots(scheme, zones) < scheme.width());
        if (current.isPresent()) {
            throw new FlareException(
                    Fault.CONFLICT,
                    "Cannot drain node " + node.id() + ": a stripe of coding " + current.get() + " has "
                            + current.get().width() + " shards, and the other active nodes can hold only "
                            + policy.slots(current.get(), zones) + ". " + addNode
                            + ". Alternatively, set a narrower scheme or coding=off, or use --force");
        }
    }

    private static Stream<NodeInfo> active(Recorded recorded) {
        return recorded.nodes().stream().map(Query.NodeUsage::node).filter(node -> node.state() == NodeState.ACTIVE);
    }

    private static @Nullable String drainBlocker(Query.NodeUsage usage, Recorded recorded) {
        if (usage.node().state() != NodeState.DRAINING || usage.copies() == 0) {
            return null;
        }
        long active = active(recorded).count();
        if (active < recorded.wantedCopies()) {
            return "the drain cannot finish: it needs " + Plurals.count(recorded.wantedCopies(), "active node")
                    + ", one per copy, but the cluster has " + active + ". Add a node";
        }
        return recorded.widestStoredScheme()
                .filter(scheme -> active < scheme.width())
                .map(scheme -> "the drain cannot move the shards of full " + scheme + " stripes: they need "
                        + scheme.width() + " active nodes, one per shard, but the cluster has " + active
                        + ". Add a node")
                .orElse(null);
    }

    /**
     * Returns true if the node's recorded copies can be relied on. An active node that responds but is not usable for
     * another reason than being full is still recovering, or may have been restored from an older image.
     */
    private static boolean isReadable(NodeInfo node, @Nullable NodeHealth health) {
        return health != null
                && health.readable()
                && switch (node.state()) {
                    case ACTIVE -> health.usable() || health.reason().equals("full");
                    case DRAINING -> true;
                    case LOST, REMOVED -> false;
                };
    }

    private Map<NodeId, NodeHealth> healthByNode() {
        return health.get().stream().collect(Collectors.toMap(NodeHealth::node, node -> node));
    }

    /** Builds a node's status. {@code health} is null if the node has not been probed yet. */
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
                isReadable(usage.node(), health),
                usable ? null : reason,
                stuck,
                health == null || health.lags().isEmpty() ? null : health.lags(),
                usage.copies(),
                usage.bytes(),
                health == null ? -1 : health.freeBytes(),
                health == null ? -1 : health.totalBytes(),
                health == null ? -1 : health.reserveBytes(),
                health == null ? -1 : health.trashBytes(),
                health == null ? null : health.volume(),
                health == null || health.directory().isEmpty() ? null : health.directory(),
                health == null ? null : health.failedAt().map(Instant::toString).orElse(null),
                usage.node().diskClass().ifDeclared().map(DiskClass::label).orElse(null));
    }
}
