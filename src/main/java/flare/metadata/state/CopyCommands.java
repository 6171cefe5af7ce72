package flare.metadata.state;

import flare.metadata.ClusterState;
import flare.metadata.Command;
import flare.metadata.CopyStatus;
import flare.metadata.HandlerTable;
import flare.metadata.codec.CodingCodec;
import flare.metadata.codec.ValueCodec;
import flare.metadata.rows.CopyRecords;
import flare.metadata.rows.EntryBatch;
import flare.metadata.rows.Family;
import flare.metadata.rows.Keys;
import flare.metadata.rows.RepairQueue;
import flare.metadata.rows.StripeRows;
import flare.metadata.wire.BlobRow;
import flare.metadata.wire.ChunkRow;
import flare.metadata.wire.CopyRow;
import flare.metadata.wire.DeadRow;
import flare.metadata.wire.UsageRow;
import flare.model.BlobId;
import flare.model.ChunkId;
import flare.model.Fault;
import flare.model.NodeId;
import flare.model.NodeState;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/** Applies commands that add and remove the copies of chunks (invariant I12). */
final class CopyCommands {

    static final HandlerTable<CopyCommands> HANDLERS = new HandlerTable<CopyCommands>()
            .on(Command.FreeBlob.class, CopyCommands::freeBlob)
            .on(Command.FreeOrphans.class, CopyCommands::freeOrphans)
            .on(Command.AdoptCopies.class, CopyCommands::adopt)
            .on(Command.ClearFreed.class, CopyCommands::clearFreed)
            .on(Command.PlanCopy.class, CopyCommands::plan)
            .on(Command.CommitCopy.class, CopyCommands::commit)
            .on(Command.AbandonCopy.class, CopyCommands::abandon)
            .on(Command.DropCopy.class, CopyCommands::drop)
            .on(Command.RetireCopy.class, CopyCommands::retire)
            .on(Command.DropShard.class, CopyCommands::dropShard)
            .on(Command.AlignChunks.class, CopyCommands::align);

    private final ApplyContext entry;
    private final EntryBatch batch;
    private final ClusterCommands cluster;
    private final WorkerCommands workers;
    private final CopyRows rows;
    private final RepairQueue repairs;
    private final StripeRules stripes;

    CopyCommands(ApplyContext entry, ClusterCommands cluster, WorkerCommands workers) {
        this.entry = entry;
        this.batch = entry.batch();
        this.cluster = cluster;
        this.workers = workers;
        this.rows = new CopyRows(batch);
        this.repairs = new RepairQueue(batch);
        this.stripes = new StripeRules(batch);
    }

    boolean freeBlob(Command.FreeBlob free) {
        entry.requireTerm(free.term());
        BlobRow blob = rows.blob(free.blob());
        byte[] key = Keys.blob(free.blob());
        byte[] row = batch.get(Family.DEAD, key);
        ApplyContext.require(
                blob == null || blob.getReferences() == 0,
                Fault.CONFLICT,
                () -> "Blob " + free.blob() + " is still in use");
        if (blob == null || row == null) {
            return false;
        }
        if (blob.hasSuccessor()) {
            new References(batch).releaseSuccessor(free.blob(), blob);
        }
        int from = EntryBatch.parse(Family.DEAD, row, DeadRow.parser()).getNextOrdinal();
        // Free whole stripes, because the missing shards of a partly freed stripe would stay in the repair queue.
        int width = blob.hasCoding() ? CodingCodec.decode(blob.getCoding()).width() : 1;
        int limit = (free.limit() + width - 1) / width * width;
        int to = (int) Math.min((long) from + limit, blob.getChunks());
        for (int ordinal = from; ordinal < to; ordinal++) {
            ChunkId id = new ChunkId(free.blob(), ordinal);
            if (blob.hasCoding() && ordinal % width == 0) {
                stripes.dequeue(id, blob);
            }
            freeLocations(id, blob.getWantedCopies());
        }
        if (to < blob.getChunks()) {
            batch.put(Family.DEAD, key, DeadRow.newBuilder().setNextOrdinal(to).build());
            return true;
        }
        batch.delete(Family.DEAD, key);
        batch.counters().setDeadBlobs(batch.counters().getDeadBlobs() - 1);
        return false;
    }

    private void freeLocations(ChunkId id, int wanted) {
        ChunkRow chunk = rows.chunk(id);
        for (NodeId node : ValueCodec.nodes(chunk.getNodesList())) {
            rows.changeUsage(node, -1, -chunk.getLength());
            rows.putFreed(node, id, entry.index(), chunk.getLength());
        }
        if (!chunk.hasShard()) {
            repairs.requeue(id, chunk.getNodesCount(), 0, wanted);
        }
        batch.put(
                Family.CHUNK,
                Keys.chunk(id),
                chunk.toBuilder()
                        .clearNodes()
                        .addAllFreedNodes(chunk.getNodesList())
                        .build());
    }

    List<Command.FreedCopy> freeOrphans(Command.FreeOrphans free) {
        entry.requireTerm(free.term());
        cluster.node(free.node());
        List<Command.FreedCopy> freed = new ArrayList<>();
        for (ChunkId chunk : free.chunks()) {
            if (CopyRecords.status(batch, batch.session(chunk.blob().session()), free.node(), chunk)
                            == CopyStatus.ORPHAN
                    && free(free.node(), chunk)) {
                freed.add(new Command.FreedCopy(free.node(), chunk, entry.index()));
            }
        }
        if (!freed.isEmpty()) {
            reduceLeftBehind(free.node(), freed.size());
        }
        return freed;
    }

    long adopt(Command.AdoptCopies adopt) {
        entry.requireTerm(adopt.term());
        NodeState state = NodeState.valueOf(cluster.node(adopt.node()).getState());
        if (state != NodeState.ACTIVE && state != NodeState.DRAINING) {
            return 0;
        }
        long adopted = 0;
        for (ChunkId id : adopt.chunks()) {
            BlobRow blob = rows.blob(id.blob());
            if (blob != null
                    && blob.getReferences() > 0
                    && id.ordinal() < blob.getChunks()
                    && CopyRecords.status(batch, batch.session(id.blob().session()), adopt.node(), id)
                            == CopyStatus.ORPHAN) {
                rows.changeTraces(id.blob(), blob, 1);
                addLocation(id, adopt.node(), blob.getWantedCopies());
                adopted++;
            }
        }
        if (adopted > 0) {
            reduceLeftBehind(adopt.node(), adopted);
        }
        return adopted;
    }

    private void addLocation(ChunkId id, NodeId node, int wanted) {
        ChunkRow chunk = rows.chunk(id);
        rows.changeUsage(node, 1, chunk.getLength());
        ChunkRow.Builder updated = chunk.toBuilder().addNodes(node.value());
        if (entry.hasLevel(2)) {
            updated.setCopiedAt(entry.index());
        }
        update(id, chunk, updated.build(), wanted);
        if (chunk.hasShard() && stripes.isMisplaced(id, node, cluster)) {
            workers.shardMisplaced();
        }
    }

    /** Stores the new locations of a chunk that is in use, and updates the repair queue. */
    private void update(ChunkId id, ChunkRow before, ChunkRow after, int wanted) {
        if (after.hasShard()) {
            stripes.update(id, after);
        } else {
            repairs.requeue(id, before.getNodesCount(), after.getNodesCount(), wanted);
            batch.put(Family.CHUNK, Keys.chunk(id), after);
        }
        cluster.onLocationsChanged(() -> after.hasShard()
                ? StripeRows.read(
                                batch, id, CodingCodec.decode(after.getShard()).coding())
                        .shards()
                : List.of(StripeRows.record(id, after)));
    }

    /** Lowers the estimated number of untracked copies on a node that was LOST, after some were recorded or freed. */
    private void reduceLeftBehind(NodeId node, long files) {
        UsageRow.Builder usage = batch.usage(node);
        usage.setLeftBehind(Math.max(0, usage.getLeftBehind() - files));
    }

    /** Marks a copy FREED, unless it already has a record or its node was removed. Returns true if it was marked. */
    boolean free(NodeId node, ChunkId chunk) {
        if (!cluster.isMember(node) || CopyRecords.recorded(batch, node, chunk) != null) {
            return false;
        }
        rows.putFreed(node, chunk, entry.index(), rows.length(chunk));
        BlobRow blob = rows.blob(chunk.blob());
        if (blob != null) {
            rows.changeTraces(chunk.blob(), blob, 1);
        }
        return true;
    }

    Command.Done clearFreed(Command.ClearFreed clear) {
        for (Command.FreedCopy copy : clear.copies()) {
            byte[] key = Keys.copy(copy.node(), copy.chunk());
            CopyRow row = batch.read(Family.FREED, key, CopyRow.parser());
            if (row != null && row.getIndex() == copy.index()) {
                batch.delete(Family.FREED, key);
                batch.counters().setFreed(batch.counters().getFreed() - 1);
                UsageRow.Builder usage = batch.usage(copy.node());
                usage.setFreed(usage.getFreed() - 1).setFreedBytes(usage.getFreedBytes() - row.getBytes());
                if (cluster.isLost(copy.node())) {
                    usage.setLeftBehind(usage.getLeftBehind() + 1);
                }
                rows.removeTrace(copy.chunk().blob());
            }
        }
        return new Command.Done();
    }

    long plan(Command.PlanCopy plan) {
        entry.requireTerm(plan.term());
        String state = cluster.node(plan.target()).getState();
        BlobRow blob = rows.liveBlob(plan.chunk());
        ApplyContext.require(
                state.equals(NodeState.ACTIVE.name()),
                Fault.CONFLICT,
                () -> "Node " + plan.target() + " is " + state + " and does not accept new copies");
        CopyStatus status = CopyRecords.recorded(batch, plan.target(), plan.chunk());
        ApplyContext.require(
                status == null,
                Fault.CONFLICT,
                () -> "The copy of chunk " + plan.chunk() + " on node " + plan.target() + " is already " + status);
        if (blob.hasCoding()) {
            stripes.requireSeparateNode(plan.chunk(), blob, plan.target());
        }
        batch.put(
                Family.PENDING,
                Keys.copy(plan.target(), plan.chunk()),
                CopyRow.newBuilder().setIndex(entry.index()).build());
        rows.countPending(plan.target(), 1);
        rows.changeTraces(plan.chunk().blob(), blob, 1);
        return entry.index();
    }

    Command.Done commit(Command.CommitCopy commit) {
        byte[] key = rows.pending(commit.node(), commit.chunk(), commit.pendingIndex());
        BlobRow blob = rows.liveBlob(commit.chunk());
        // Accept a shard even if the target has adopted another shard of its stripe since the copy was planned. A
        // rejected copy would be deleted, although the stripe may be unreadable without it.
        batch.delete(Family.PENDING, key);
        rows.countPending(commit.node(), -1);
        addLocation(commit.chunk(), commit.node(), blob.getWantedCopies());
        return new Command.Done();
    }

    Command.Done abandon(Command.AbandonCopy abandon) {
        byte[] key = rows.pending(abandon.node(), abandon.chunk(), abandon.pendingIndex());
        batch.delete(Family.PENDING, key);
        rows.countPending(abandon.node(), -1);
        // A node deletes a copy only if the FREED row's log index is higher than the copy's generation.
        rows.putFreed(
                abandon.node(),
                abandon.chunk(),
                Math.max(entry.index(), abandon.pendingIndex() + 1),
                rows.length(abandon.chunk()));
        return new Command.Done();
    }

    Command.Done drop(Command.DropCopy drop) {
        requireOtherCopies(drop.chunk(), drop.node(), List.of());
        return removeLocation(drop.chunk(), drop.node(), drop.checkedAt());
    }

    Command.Done retire(Command.RetireCopy retire) {
        entry.requireTerm(retire.term());
        requireOtherCopies(retire.chunk(), retire.node(), retire.others());
        return removeLocation(retire.chunk(), retire.node(), OptionalLong.empty());
    }

    Command.Done dropShard(Command.DropShard drop) {
        stripes.requireRebuildable(drop, rows.liveBlob(drop.chunk()));
        return removeLocation(drop.chunk(), drop.node(), OptionalLong.of(drop.checkedAt()));
    }

    /** Requires that the node's copy is not the last one, and that the copies on {@code others} still exist. */
    private void requireOtherCopies(ChunkId id, NodeId node, List<NodeId> others) {
        rows.liveBlob(id);
        List<Integer> remaining = without(id, rows.chunk(id), node);
        ApplyContext.require(
                !remaining.isEmpty(),
                Fault.CONFLICT,
                () -> "Cannot drop the last copy of chunk " + id + ", which is on node " + node);
        for (NodeId other : others) {
            ApplyContext.require(
                    remaining.contains(other.value()),
                    Fault.CONFLICT,
                    () -> "The copy of chunk " + id + " on node " + node + " is needed because the copy on node "
                            + other + " no longer exists");
        }
    }

    private Command.Done removeLocation(ChunkId id, NodeId node, OptionalLong checkedAt) {
        int wanted = rows.liveBlob(id).getWantedCopies();
        ChunkRow chunk = rows.chunk(id);
        List<Integer> remaining = without(id, chunk, node);
        ApplyContext.require(
                checkedAt.isEmpty() || chunk.getCopiedAt() <= checkedAt.getAsLong(),
                Fault.CONFLICT,
                () -> "Chunk " + id + " received a new copy after the copy on node " + node + " was checked");
        rows.changeUsage(node, -1, -chunk.getLength());
        rows.putFreed(node, id, entry.index(), chunk.getLength());
        update(id, chunk, chunk.toBuilder().clearNodes().addAllNodes(remaining).build(), wanted);
        return new Command.Done();
    }

    /** Returns the chunk's other locations. Fails with CONFLICT if the node has no copy. */
    private static List<Integer> without(ChunkId id, ChunkRow chunk, NodeId node) {
        List<Integer> remaining = new ArrayList<>(chunk.getNodesList());
        ApplyContext.require(
                remaining.remove(/* element */ (Integer) node.value()),
                Fault.CONFLICT,
                () -> "Chunk " + id + " has no copy on node " + node);
        return remaining;
    }

    long align(Command.AlignChunks align) {
        entry.requireTerm(align.term());
        ClusterState state = cluster.cluster();
        long changed = 0;
        for (ChunkId id : align.chunks()) {
            BlobRow blob = rows.blob(id.blob());
            int wanted = state == null ? 0 : state.settings().wantedCopies();
            if (state != null
                    && blob != null
                    && blob.getReferences() > 0
                    && !blob.hasCoding()
                    && blob.getWantedCopies() != wanted) {
                align(id.blob(), blob, wanted);
                changed += blob.getChunks();
            }
        }
        return changed;
    }

    /** Sets the blob's target number of copies, and updates the repair queue for all of its chunks. */
    private void align(BlobId id, BlobRow blob, int wanted) {
        for (int ordinal = 0; ordinal < blob.getChunks(); ordinal++) {
            ChunkId chunk = new ChunkId(id, ordinal);
            int copies = rows.chunk(chunk).getNodesCount();
            repairs.requeue(chunk, copies, 0, blob.getWantedCopies());
            repairs.requeue(chunk, 0, copies, wanted);
        }
        batch.put(
                Family.BLOB,
                Keys.blob(id),
                blob.toBuilder().setWantedCopies(wanted).build());
    }
}
