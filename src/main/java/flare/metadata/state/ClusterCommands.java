package flare.metadata.state;

import flare.metadata.ClusterSettings;
import flare.metadata.ClusterState;
import flare.metadata.Command;
import flare.metadata.FeatureLevel;
import flare.metadata.codec.ValueCodec;
import flare.metadata.rows.EntryBatch;
import flare.metadata.rows.Family;
import flare.metadata.rows.Keys;
import flare.metadata.rows.RowScan;
import flare.metadata.wire.ClusterValue;
import flare.metadata.wire.NodeRow;
import flare.metadata.wire.SessionRow;
import flare.metadata.wire.UsageRow;
import flare.model.BucketName;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.NodeId;
import flare.model.NodeState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Applies commands that change the cluster's identity, settings, feature level and node map. */
final class ClusterCommands {

    static final HandlerTable<ClusterCommands> HANDLERS = new HandlerTable<ClusterCommands>()
            .on(Command.InitCluster.class, ClusterCommands::init)
            .on(Command.SetClusterSettings.class, ClusterCommands::set)
            .on(Command.RaiseFeatureLevel.class, ClusterCommands::raise)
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

    ClusterCommands(ApplyContext entry, WorkerCommands workers, BucketCommands buckets) {
        this.entry = entry;
        this.batch = entry.batch();
        this.workers = workers;
        this.buckets = buckets;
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
        byte[] row = batch.get(Family.META, Keys.CLUSTER);
        return row == null ? null : ValueCodec.decode(EntryBatch.parse(Family.META, row, ClusterValue.parser()));
    }

    ClusterState set(Command.SetClusterSettings set) {
        ClusterState cluster = cluster();
        if (cluster == null) {
            throw new FlareException(Fault.CONFLICT, "there is no cluster yet whose settings could be changed");
        }
        ClusterSettings old = cluster.settings();
        ClusterSettings changed = new ClusterSettings(
                set.copies().orElse(old.wantedCopies()),
                old.chunkBytes(),
                set.strategy().orElse(old.placementStrategy()));
        if (changed.wantedCopies() != old.wantedCopies()) {
            long active = countActiveNodes();
            ApplyContext.require(
                    changed.wantedCopies() <= active,
                    Fault.CONFLICT,
                    () -> changed.wantedCopies() + " copies need as many nodes that are active, and there are " + active
                            + ": add nodes first, or activate those that are drained");
            workers.copiesChanged();
        }
        if (!changed.placementStrategy().equals(old.placementStrategy())) {
            workers.nodesChanged();
        }
        ClusterState after = new ClusterState(cluster.clusterId(), cluster.featureLevel(), cluster.epoch(), changed);
        batch.put(Family.META, Keys.CLUSTER, ValueCodec.encode(after));
        return after;
    }

    private long countActiveNodes() {
        long active = 0;
        try (RowScan scan = batch.scan(Family.NODE, Keys.FIRST, Keys.LAST)) {
            while (scan.next()) {
                NodeRow node = EntryBatch.parse(Family.NODE, scan.value(), NodeRow.parser());
                active += node.getState().equals(NodeState.ACTIVE.name()) ? 1 : 0;
            }
        }
        return active;
    }

    /** Restarts the policy worker if a new blob was written with an outdated number of wanted copies. */
    void onBlobCreated(int wantedCopies) {
        if (workers.haveCopiesChanged()) {
            ClusterState cluster = cluster();
            if (cluster != null && cluster.settings().wantedCopies() != wantedCopies) {
                workers.copiesChanged();
            }
        }
    }

    Command.Done raise(Command.RaiseFeatureLevel raise) {
        ClusterState cluster = cluster();
        if (cluster == null) {
            throw new FlareException(Fault.CONFLICT, "there is no cluster yet whose feature level could be raised");
        }
        if (raise.level() == cluster.featureLevel()) {
            return new Command.Done();
        }
        ApplyContext.require(
                raise.level() == cluster.featureLevel() + 1,
                Fault.CONFLICT,
                () -> "the feature level is " + cluster.featureLevel() + " and rises by one step, not to "
                        + raise.level());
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
                    () -> "process " + session.getProcess() + " supports feature level " + session.getFeatureLevel()
                            + ", not " + level);
        }
        ApplyContext.require(
                anyLive, Fault.CONFLICT, () -> "no live session tells that level " + level + " is supported");
    }

    NodeId add(Command.AddNode add) {
        byte[] known = batch.get(Family.NODE_UUID, Keys.uuid(add.uuid()));
        if (known != null) {
            NodeId id = Keys.nodeOf(known);
            ApplyContext.require(
                    !isRemoved(node(id)),
                    Fault.CONFLICT,
                    () -> "node " + add.uuid() + " was removed as node " + id + " and does not come back");
            return id;
        }
        NodeId id = new NodeId(batch.counters().getLastNode() + 1);
        batch.counters().setLastNode(id.value());
        batch.put(Family.NODE_UUID, Keys.uuid(add.uuid()), Keys.node(id));
        put(
                id,
                NodeRow.newBuilder()
                        .setUuidHigh(add.uuid().getMostSignificantBits())
                        .setUuidLow(add.uuid().getLeastSignificantBits())
                        .setUrl(add.url().toString())
                        .setZone(add.zone())
                        .setWeight(add.weight())
                        .setState(NodeState.ACTIVE.name())
                        .build());
        return id;
    }

    Command.Done update(Command.UpdateNode update) {
        NodeRow node = node(update.node());
        ApplyContext.require(
                !isRemoved(node), Fault.CONFLICT, () -> "node " + update.node() + " was removed from the cluster");
        // Several processes report the same start of a node, so an identical report is accepted.
        boolean same = update.incarnation() == node.getIncarnation()
                && update.url().toString().equals(node.getUrl());
        ApplyContext.require(
                same || update.incarnation() > node.getIncarnation(),
                Fault.CONFLICT,
                () -> "node " + update.node() + " at " + update.url() + " has incarnation " + update.incarnation()
                        + ", "
                        + node.getIncarnation() + " is recorded for " + node.getUrl()
                        + ": a restored disk, or two processes with one identity");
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
                !isRemoved(node), Fault.CONFLICT, () -> "node " + place.node() + " was removed from the cluster");
        NodeRow.Builder placed = node.toBuilder();
        place.zone().ifPresent(placed::setZone);
        place.weight().ifPresent(placed::setWeight);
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
                    () -> "node " + set.node() + " still has " + usage.getCopies() + " copies, " + usage.getFreed()
                            + " to be deleted and " + usage.getPending() + " on their way");
        } else {
            ApplyContext.require(!isRemoved(node), Fault.CONFLICT, () -> "node " + set.node() + " was removed");
        }
        put(
                set.node(),
                node.toBuilder().setState(set.state().name()).clearLostInTerm().build());
        return new Command.Done();
    }

    Command.Done drain(Command.DrainNode drain) {
        entry.requireTerm(drain.term());
        NodeRow node = node(drain.node());
        ApplyContext.require(
                is(node, NodeState.ACTIVE),
                Fault.CONFLICT,
                () -> "node " + drain.node() + " is " + node.getState() + ", and an operator's to move");
        return setState(new Command.SetNodeState(drain.node(), NodeState.DRAINING));
    }

    Command.Done markLost(Command.MarkLost mark) {
        mark.term().ifPresent(entry::requireTerm);
        NodeRow node = node(mark.node());
        ApplyContext.require(!isRemoved(node), Fault.CONFLICT, () -> "node " + mark.node() + " was removed");
        if (is(node, NodeState.LOST)) {
            if (mark.term().isEmpty()) {
                put(mark.node(), node.toBuilder().clearLostInTerm().build());
            }
            return new Command.Done();
        }
        ApplyContext.require(
                mark.term().isEmpty() || is(node, NodeState.ACTIVE),
                Fault.CONFLICT,
                () -> "node " + mark.node() + " is " + node.getState() + ", and an operator's to mark");
        requireFewLost(mark.node());
        NodeRow.Builder lost = node.toBuilder().setState(NodeState.LOST.name()).clearLostInTerm();
        mark.term().ifPresent(lost::setLostInTerm);
        put(mark.node(), lost.build());
        return new Command.Done();
    }

    private void requireFewLost(NodeId next) {
        long members = 0;
        long lost = 1;
        try (RowScan scan = batch.scan(Family.NODE, Keys.FIRST, Keys.LAST)) {
            while (scan.next()) {
                NodeRow node = EntryBatch.parse(Family.NODE, scan.value(), NodeRow.parser());
                members += isRemoved(node) ? 0 : 1;
                lost += is(node, NodeState.LOST) ? 1 : 0;
            }
        }
        long allLost = lost;
        long all = members;
        ApplyContext.require(
                3 * lost <= members,
                Fault.CONFLICT,
                () -> "with node " + next + ", " + allLost + " of " + all
                        + " nodes would be LOST: more than a third stops repair, and is rather a mistake or the network");
    }

    Command.Done returnNode(Command.ReturnNode command) {
        entry.requireTerm(command.term());
        NodeRow node = node(command.node());
        ApplyContext.require(
                is(node, NodeState.LOST),
                Fault.CONFLICT,
                () -> "node " + command.node() + " is " + node.getState() + " and not LOST");
        ApplyContext.require(
                node.hasLostInTerm(),
                Fault.CONFLICT,
                () -> "node " + command.node()
                        + " answers and stays LOST: an operator marked it, and sets it ACTIVE again");
        ApplyContext.require(
                command.incarnation() >= node.getIncarnation(),
                Fault.CONFLICT,
                () -> "node " + command.node() + " has incarnation " + command.incarnation() + ", "
                        + node.getIncarnation() + " is recorded: a restored disk");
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

    /** Returns the node's row. Fails with NO_SUCH_NODE. */
    NodeRow node(NodeId id) {
        NodeRow node = find(id);
        ApplyContext.require(node != null, Fault.NO_SUCH_NODE, () -> "there is no node " + id);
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
