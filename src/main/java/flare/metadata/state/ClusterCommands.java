package flare.metadata.state;

import flare.metadata.ClusterSettings;
import flare.metadata.ClusterState;
import flare.metadata.Command;
import flare.metadata.FeatureLevel;
import flare.metadata.HandlerTable;
import flare.metadata.codec.ValueCodec;
import flare.metadata.rows.ClassRows;
import flare.metadata.rows.EntryBatch;
import flare.metadata.rows.Family;
import flare.metadata.rows.Keys;
import flare.metadata.wire.ClusterValue;
import flare.metadata.wire.NodeRow;
import flare.metadata.wire.SessionRow;
import flare.metadata.wire.UsageRow;
import flare.model.BucketName;
import flare.model.DiskClass;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.NodeId;
import flare.model.NodeState;
import flare.model.layout.ChunkRecord;
import flare.model.layout.ZoneSafety;
import flare.model.text.Plurals;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Applies commands that change the cluster's identity, settings, feature level and node map. */
final class ClusterCommands {

    static final HandlerTable<ClusterCommands> HANDLERS = new HandlerTable<ClusterCommands>()
            .on(Command.InitCluster.class, ClusterCommands::init)
            .on(Command.SetClusterSettings.class, ClusterCommands::set)
            .on(Command.RaiseFeatureLevel.class, ClusterCommands::raise)
            .onAll(ClassCommands.HANDLERS, cluster -> cluster.classes)
            .on(Command.AddNode.class, ClusterCommands::add)
            .on(Command.UpdateNode.class, ClusterCommands::update)
            .on(Command.PlaceNode.class, ClusterCommands::place)
            .on(Command.SetNodeState.class, ClusterCommands::setState)
            .on(Command.DrainNode.class, ClusterCommands::drain)
            .on(Command.MarkLost.class, ClusterCommands::markLost)
            .on(Command.ReturnNode.class, ClusterCommands::returnNode);

    private static final BucketName FIRST_BUCKET = new BucketName("object");

    private final ApplyContext entry;
    private final EntryBatch batch;
    private final WorkerCommands workers;
    private final BucketCommands buckets;
    private final ClassCommands classes;

    ClusterCommands(ApplyContext entry, WorkerCommands workers, BucketCommands buckets) {
        this.entry = entry;
        this.batch = entry.batch();
        this.workers = workers;
        this.buckets = buckets;
        this.classes = new ClassCommands(entry);
    }

    ClusterState init(Command.InitCluster init) {
        ClusterState known = cluster();
        if (known != null) {
            return known;
        }
        ClusterState created = new ClusterState(init.clusterId(), 1, 0, init.settings());
        batch.put(Family.META, Keys.CLUSTER, ValueCodec.encode(created));
        if (batch.get(Family.BUCKET_NAME, Keys.name(FIRST_BUCKET.value())) == null) {
            buckets.create(new Command.CreateBucket(FIRST_BUCKET));
        }
        return created;
    }

    @Nullable
    ClusterState cluster() {
        ClusterValue row = batch.read(Family.META, Keys.CLUSTER, ClusterValue.parser());
        return row == null ? null : ValueCodec.decode(row);
    }

    ClusterState set(Command.SetClusterSettings set) {
        ClusterState cluster = cluster();
        if (cluster == null) {
            throw new FlareException(Fault.CONFLICT, "Cannot change the settings before the cluster is initialized");
        }
        ClusterSettings old = cluster.settings();
        ClusterSettings changed = new ClusterSettings(
                set.copies().orElse(old.wantedCopies()),
                old.chunkBytes(),
                set.strategy().orElse(old.placementStrategy()),
                old.coding(),
                old.diskClass(),
                old.declared());
        if (cluster.featureLevel() >= FeatureLevel.MINIMUM_COPIES) {
            old.coding().requireEnoughCopies(old.wantedCopies(), changed.wantedCopies());
        }
        if (changed.wantedCopies() != old.wantedCopies()) {
            long active = countActiveNodes();
            ApplyContext.require(
                    changed.wantedCopies() <= active,
                    Fault.CONFLICT,
                    () -> changed.wantedCopies() + " copies require as many active nodes, but the cluster has " + active
                            + ". Add nodes or activate drained nodes first.");
            new ClassRows(batch).requireDisksForCopies(changed.wantedCopies());
            workers.copiesChanged();
        }
        if (!changed.placementStrategy().equals(old.placementStrategy())) {
            workers.nodesChanged();
        }
        ClusterState after = new ClusterState(cluster.clusterId(), cluster.featureLevel(), cluster.epoch(), changed);
        batch.put(Family.META, Keys.CLUSTER, ValueCodec.encode(after));
        return after;
    }

    /** Rejects the command below the feature level of erasure coding, which older peers cannot read (invariant E12). */
    ClusterState requireCodingLevel() {
        ClusterState cluster = cluster();
        if (cluster == null || cluster.featureLevel() < FeatureLevel.ERASURE_CODING) {
            throw new FlareException(
                    Fault.CONFLICT,
                    "Erasure coding needs feature level " + FeatureLevel.ERASURE_CODING
                            + ", but the cluster is at level " + (cluster == null ? 1 : cluster.featureLevel()));
        }
        return cluster;
    }

    private long countActiveNodes() {
        return nodes(batch).stream()
                .filter(node -> is(node, NodeState.ACTIVE) && !node.hasDiskClass())
                .count();
    }

    static List<NodeRow> nodes(EntryBatch batch) {
        return batch.list(Family.NODE, scan -> EntryBatch.parse(Family.NODE, scan.value(), NodeRow.parser()));
    }

    /** Restarts the worker that adjusts copy counts if a new blob was written with an outdated copies setting. */
    void onBlobCreated(int wantedCopies) {
        if (workers.haveCopiesChanged()) {
            ClusterState cluster = cluster();
            if (cluster != null && cluster.settings().wantedCopies() != wantedCopies) {
                workers.copiesChanged();
            }
        }
    }

    /** Restarts the zone check if new locations concentrate a chunk or a stripe in one zone (invariant E10). */
    void onLocationsChanged(Supplier<List<ChunkRecord>> chunks) {
        workers.restartZoneCheckIf(() -> ZoneSafety.findConcentrated(chunks.get(), id -> node(id).getZone())
                .isPresent());
    }

    Command.Done raise(Command.RaiseFeatureLevel raise) {
        ClusterState cluster = cluster();
        if (cluster == null) {
            throw new FlareException(
                    Fault.CONFLICT, "Cannot raise the feature level before the cluster is initialized");
        }
        if (raise.level() == cluster.featureLevel()) {
            return new Command.Done();
        }
        ApplyContext.require(
                raise.level() == cluster.featureLevel() + 1,
                Fault.CONFLICT,
                () -> "Cannot change the feature level from " + cluster.featureLevel() + " to " + raise.level()
                        + "; it can only be raised one level at a time");
        requireSupported(raise.level());
        try {
            // The other peers continue at the new level, so this peer must stop if it does not support it.
            FeatureLevel.check("The cluster", raise.level());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        ClusterState raised = new ClusterState(cluster.clusterId(), raise.level(), cluster.epoch(), cluster.settings());
        batch.put(Family.META, Keys.CLUSTER, ValueCodec.encode(raised));
        return new Command.Done();
    }

    private void requireSupported(int level) {
        boolean anyLive = false;
        for (SessionRow.Builder session : batch.sessions()) {
            anyLive |= !session.getClosed();
            ApplyContext.require(
                    session.getClosed() || session.getFeatureLevel() >= level,
                    Fault.CONFLICT,
                    () -> "Cannot raise the feature level to " + level + " because process " + session.getProcess()
                            + " supports only level " + session.getFeatureLevel());
        }
        ApplyContext.require(
                anyLive, Fault.CONFLICT, () -> "No live session reports support for feature level " + level);
    }

    NodeId add(Command.AddNode add) {
        byte[] known = batch.get(Family.NODE_UUID, Keys.uuid(add.uuid()));
        if (known != null) {
            NodeId id = Keys.nodeOf(known);
            ApplyContext.require(
                    !isRemoved(node(id)),
                    Fault.CONFLICT,
                    () -> "Node " + id + " (" + add.uuid() + ") was removed from the cluster and cannot rejoin");
            return id;
        }
        NodeRow.Builder node = NodeRow.newBuilder()
                .setUuidHigh(add.uuid().getMostSignificantBits())
                .setUuidLow(add.uuid().getLeastSignificantBits())
                .setUrl(add.url().toString())
                .setZone(add.zone())
                .setWeight(add.weight())
                .setState(NodeState.ACTIVE.name());
        add.diskClass().flatMap(DiskClass::ifDeclared).ifPresent(kind -> {
            classes.declare(kind);
            node.setDiskClass(kind.name());
        });
        NodeId id = new NodeId(batch.counters().getLastNode() + 1);
        batch.counters().setLastNode(id.value());
        batch.put(Family.NODE_UUID, Keys.uuid(add.uuid()), Keys.node(id));
        put(id, node.build());
        return id;
    }

    Command.Done update(Command.UpdateNode update) {
        NodeRow node = node(update.node());
        ApplyContext.require(
                !isRemoved(node), Fault.CONFLICT, () -> "Node " + update.node() + " was removed from the cluster");
        // Accept a duplicate update, because several API processes may report the same node restart.
        boolean same = update.incarnation() == node.getIncarnation()
                && update.url().toString().equals(node.getUrl());
        ApplyContext.require(
                same || update.incarnation() > node.getIncarnation(),
                Fault.CONFLICT,
                () -> "Node " + update.node() + " at " + update.url() + " has incarnation " + update.incarnation()
                        + ", but " + node.getIncarnation() + " is recorded for " + node.getUrl()
                        + ". Its disk was restored from an older copy, or two processes share one identity.");
        put(
                update.node(),
                node.toBuilder()
                        .setUrl(update.url().toString())
                        .setIncarnation(update.incarnation())
                        .build());
        return new Command.Done();
    }

    Command.Done place(Command.PlaceNode place) {
        NodeRow node = node(place.node());
        ApplyContext.require(
                !isRemoved(node), Fault.CONFLICT, () -> "Node " + place.node() + " was removed from the cluster");
        NodeRow.Builder placed = node.toBuilder();
        place.zone().ifPresent(placed::setZone);
        place.weight().ifPresent(placed::setWeight);
        workers.restartZoneCheckIf(() -> !placed.getZone().equals(node.getZone()));
        put(place.node(), placed.build());
        return new Command.Done();
    }

    Command.Done setState(Command.SetNodeState set) {
        NodeRow node = node(set.node());
        if (set.state() == NodeState.REMOVED) {
            UsageRow.Builder usage = batch.usage(set.node());
            ApplyContext.require(
                    usage.getCopies() == 0 && usage.getFreed() == 0 && usage.getPending() == 0,
                    Fault.CONFLICT,
                    () -> "Node " + set.node() + " still has " + Plurals.count(usage.getCopies(), "copy") + ", "
                            + Plurals.count(usage.getFreed(), "pending deletion") + " and "
                            + Plurals.count(usage.getPending(), "incoming copy"));
        } else {
            ApplyContext.require(!isRemoved(node), Fault.CONFLICT, () -> "Node " + set.node() + " was removed");
        }
        put(
                set.node(),
                node.toBuilder().setState(set.state().name()).clearLostInTerm().build());
        if (node.hasDiskClass()) {
            classes.forgetIfEmpty();
        }
        return new Command.Done();
    }

    Command.Done drain(Command.DrainNode drain) {
        entry.requireTerm(drain.term());
        NodeRow node = node(drain.node());
        ApplyContext.require(
                is(node, NodeState.ACTIVE),
                Fault.CONFLICT,
                () -> "Node " + drain.node() + " is " + node.getState() + ", so only an operator can drain it");
        return setState(new Command.SetNodeState(drain.node(), NodeState.DRAINING));
    }

    Command.Done markLost(Command.MarkLost mark) {
        mark.term().ifPresent(entry::requireTerm);
        NodeRow node = node(mark.node());
        ApplyContext.require(!isRemoved(node), Fault.CONFLICT, () -> "Node " + mark.node() + " was removed");
        if (is(node, NodeState.LOST)) {
            if (mark.term().isEmpty()) {
                put(mark.node(), node.toBuilder().clearLostInTerm().build());
            }
            return new Command.Done();
        }
        ApplyContext.require(
                mark.term().isEmpty() || is(node, NodeState.ACTIVE),
                Fault.CONFLICT,
                () -> "Node " + mark.node() + " is " + node.getState() + ", so only an operator can mark it LOST");
        requireFewLost(mark.node());
        NodeRow.Builder lost = node.toBuilder().setState(NodeState.LOST.name()).clearLostInTerm();
        mark.term().ifPresent(lost::setLostInTerm);
        put(mark.node(), lost.build());
        return new Command.Done();
    }

    private void requireFewLost(NodeId next) {
        List<NodeRow> nodes = nodes(batch);
        long members = nodes.stream().filter(node -> !isRemoved(node)).count();
        long lost = 1 + nodes.stream().filter(node -> is(node, NodeState.LOST)).count();
        ApplyContext.require(
                3 * lost <= members,
                Fault.CONFLICT,
                () -> "Cannot mark node " + next + " LOST: " + lost + " of " + Plurals.count(members, "node")
                        + " would be LOST, and repair stops if more than a third of the nodes are LOST."
                        + " Check for a network failure.");
    }

    Command.Done returnNode(Command.ReturnNode command) {
        entry.requireTerm(command.term());
        NodeRow node = node(command.node());
        ApplyContext.require(
                is(node, NodeState.LOST),
                Fault.CONFLICT,
                () -> "Node " + command.node() + " is " + node.getState() + ", not LOST");
        ApplyContext.require(
                node.hasLostInTerm(),
                Fault.CONFLICT,
                () -> "Node " + command.node()
                        + " is reachable, but an operator marked it LOST. It stays LOST until an operator "
                        + "activates it.");
        ApplyContext.require(
                command.incarnation() >= node.getIncarnation(),
                Fault.CONFLICT,
                () -> "Node " + command.node() + " has incarnation " + command.incarnation() + ", but "
                        + node.getIncarnation() + " is recorded. Its disk was restored from an older copy.");
        put(
                command.node(),
                node.toBuilder()
                        .setState(NodeState.ACTIVE.name())
                        .clearLostInTerm()
                        .setIncarnation(command.incarnation())
                        .build());
        return new Command.Done();
    }

    private static boolean is(NodeRow node, NodeState state) {
        return node.getState().equals(state.name());
    }

    private void put(NodeId id, NodeRow node) {
        byte[] before = batch.get(Family.NODE, Keys.node(id));
        if (before == null || !hasSamePlacement(EntryBatch.parse(Family.NODE, before, NodeRow.parser()), node)) {
            workers.nodesChanged();
        }
        batch.put(Family.NODE, Keys.node(id), node);
    }

    private static boolean hasSamePlacement(NodeRow one, NodeRow other) {
        return one.getState().equals(other.getState())
                && one.getZone().equals(other.getZone())
                && one.getWeight() == other.getWeight();
    }

    /** Returns the node's row. Fails with NO_SUCH_NODE if the node does not exist. */
    NodeRow node(NodeId id) {
        NodeRow node = find(id);
        ApplyContext.require(node != null, Fault.NO_SUCH_NODE, () -> "Node " + id + " does not exist");
        return Objects.requireNonNull(node);
    }

    @Nullable
    NodeRow find(NodeId id) {
        return batch.read(Family.NODE, Keys.node(id), NodeRow.parser());
    }

    /** Returns true if the node exists and was not removed, so that rows may refer to it. */
    boolean isMember(NodeId id) {
        NodeRow node = find(id);
        return node != null && !isRemoved(node);
    }

    boolean isLost(NodeId id) {
        NodeRow node = find(id);
        return node != null && is(node, NodeState.LOST);
    }

    static boolean isRemoved(NodeRow node) {
        return node.getState().equals(NodeState.REMOVED.name());
    }
}
