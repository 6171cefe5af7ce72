package flare.metadata.state;

import flare.metadata.Command;
import flare.metadata.CopyStatus;
import flare.metadata.state.ModelBlobs.Blob;
import flare.model.BlobId;
import flare.model.ChunkId;
import flare.model.Fault;
import flare.model.NodeId;
import flare.model.NodeInfo;
import flare.model.NodeState;
import flare.model.layout.ChunkRecord;
import flare.model.layout.Stripe;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The model's PENDING, located and FREED copies of chunks. */
final class ModelCopies {

    record Copy(NodeId node, ChunkId chunk) implements Comparable<Copy> {
        @Override
        public int compareTo(Copy other) {
            return node.equals(other.node) ? chunk.compareTo(other.chunk) : node.compareTo(other.node);
        }
    }

    record Freed(long index, long bytes) {}

    final TreeMap<Copy, Freed> freed = new TreeMap<>();
    final TreeMap<Copy, Long> pending = new TreeMap<>();
    /** For each node, the number of copies that were cleared while it was LOST and that it may still have. */
    final Map<NodeId, Long> leftBehind = new HashMap<>();
    /** True if the sizes of freed copies are recorded, which is the case after space accounting has started. */
    boolean sized;

    private final ModelEntry entry;
    private final ModelCluster cluster;
    private final ModelNodes nodes;
    private final ModelSessions sessions;
    private final ModelBlobs blobs;

    ModelCopies(ModelEntry entry, ModelCluster cluster, ModelNodes nodes, ModelSessions sessions, ModelBlobs blobs) {
        this.entry = entry;
        this.cluster = cluster;
        this.nodes = nodes;
        this.sessions = sessions;
        this.blobs = blobs;
    }

    /** Records the initial copies of a new blob. */
    void create(Command.NewContent.Blob content, long size) {
        if (content.isCoded()) {
            cluster.requireCodingLevel();
        }
        ModelEntry.require(sessions.checkNewBlob(content.id()), Fault.UNAVAILABLE, "blob below the mark");
        ModelEntry.require(!blobs.all.containsKey(content.id()), Fault.CONFLICT, "blob exists");
        for (Copy copy : copies(content.chunks())) {
            ModelEntry.require(nodes.isMember(copy.node), Fault.UNAVAILABLE, "node gone");
            ModelEntry.require(!freed.containsKey(copy), Fault.UNAVAILABLE, "freed");
        }
        Blob blob = new Blob();
        blob.size = size;
        blob.wanted = content.wantedCopies();
        blob.count = 1;
        blob.chunks.addAll(content.chunks());
        if (!blob.isCoded()) {
            cluster.onBlobCreated(blob.wanted);
        }
        blobs.all.put(content.id(), blob);
        content.chunks().forEach(chunk -> checkZones(chunk.id()));
    }

    private void checkZones(ChunkId chunk) {
        cluster.onLocationsChanged(Objects.requireNonNull(blobs.chunk(chunk)), ModelStripes.of(blobs, chunk), nodes);
    }

    private static List<Copy> copies(List<ChunkRecord> chunks) {
        return chunks.stream()
                .flatMap(chunk -> chunk.nodes().stream().map(node -> new Copy(node, chunk.id())))
                .toList();
    }

    /** Frees the copies that a process wrote and then reported as unused. */
    void abandon(List<Command.NewContent.Blob> abandoned) {
        abandoned.forEach(blob -> copies(blob.chunks()).forEach(this::free));
    }

    /** Marks a copy FREED, unless it already has a record or its node was removed. */
    private boolean free(Copy copy) {
        if (!nodes.isMember(copy.node) || located(copy) || pending.containsKey(copy) || freed.containsKey(copy)) {
            return false;
        }
        putFreed(copy, entry.index());
        return true;
    }

    private void putFreed(Copy copy, long index) {
        ChunkRecord chunk = blobs.chunk(copy.chunk);
        freed.put(copy, new Freed(index, sized && chunk != null ? chunk.length() : 0));
    }

    boolean freeBlob(Command.FreeBlob free) {
        entry.requireTerm(free.term());
        Blob blob = blobs.all.get(free.blob());
        if (blob == null) {
            return false;
        }
        ModelEntry.require(blob.count == 0, Fault.CONFLICT, "in use");
        if (blob.successor != null) {
            blobs.get(blob.successor).count--;
            blob.successor = null;
        }
        List<ChunkRecord> left = blob.chunks.stream()
                .filter(chunk -> !blob.beforeFreed.containsKey(chunk.id()))
                .toList();
        List<ChunkRecord> page = ModelStripes.wholeStripes(
                left.stream(), left.stream().limit(free.limit()).toList());
        for (ChunkRecord chunk : page) {
            blobs.setNodes(chunk, List.of());
            blob.beforeFreed.put(chunk.id(), chunk);
            copies(List.of(chunk)).forEach(copy -> putFreed(copy, entry.index()));
        }
        return left.size() > page.size();
    }

    List<Command.FreedCopy> freeOrphans(Command.FreeOrphans orphans) {
        entry.requireTerm(orphans.term());
        nodes.get(orphans.node());
        List<Command.FreedCopy> created = new ArrayList<>();
        for (ChunkId chunk : orphans.chunks()) {
            Copy copy = new Copy(orphans.node(), chunk);
            if (recordedStatus(copy) == CopyStatus.ORPHAN && free(copy)) {
                created.add(new Command.FreedCopy(copy.node, chunk, entry.index()));
                reduceLeftBehind(copy.node);
            }
        }
        return created;
    }

    private void reduceLeftBehind(NodeId node) {
        leftBehind.computeIfPresent(node, (any, left) -> Math.max(0, left - 1));
    }

    long adopt(Command.AdoptCopies adopt) {
        entry.requireTerm(adopt.term());
        NodeState state = nodes.get(adopt.node()).state();
        long adopted = 0;
        for (ChunkId chunk : adopt.chunks()) {
            if ((state == NodeState.ACTIVE || state == NodeState.DRAINING)
                    && blobs.isLive(chunk)
                    && recordedStatus(new Copy(adopt.node(), chunk)) == CopyStatus.ORPHAN) {
                locate(blobs.live(chunk), adopt.node());
                reduceLeftBehind(adopt.node());
                adopted++;
            }
        }
        return adopted;
    }

    Command.Done clearFreed(Command.ClearFreed clear) {
        for (Command.FreedCopy cleared : clear.copies()) {
            Copy copy = new Copy(cleared.node(), cleared.chunk());
            Freed row = freed.get(copy);
            if (row != null && row.index == cleared.index()) {
                freed.remove(copy);
                NodeInfo node = nodes.all.get(copy.node);
                if (node != null && node.state() == NodeState.LOST) {
                    leftBehind.merge(copy.node, 1L, Long::sum);
                }
            }
            dropDead(copy.chunk.blob());
        }
        return new Command.Done();
    }

    /** Removes an unreferenced blob after its last copy record is gone. */
    private void dropDead(BlobId id) {
        Blob blob = blobs.all.get(id);
        if (blob != null
                && blob.count == 0
                && blob.chunks.stream().allMatch(chunk -> chunk.nodes().isEmpty())
                && freed.keySet().stream().noneMatch(copy -> copy.chunk.blob().equals(id))
                && pending.keySet().stream().noneMatch(copy -> copy.chunk.blob().equals(id))) {
            blobs.all.remove(id);
        }
    }

    long plan(Command.PlanCopy plan) {
        entry.requireTerm(plan.term());
        NodeInfo target = nodes.get(plan.target());
        Copy copy = new Copy(plan.target(), plan.chunk());
        ChunkRecord chunk = blobs.live(plan.chunk());
        ModelEntry.require(target.state() == NodeState.ACTIVE, Fault.CONFLICT, "takes no copies");
        ModelEntry.require(!chunk.nodes().contains(plan.target()), Fault.CONFLICT, "located");
        ModelEntry.require(!pending.containsKey(copy) && !freed.containsKey(copy), Fault.CONFLICT, "in transition");
        requireSeparateNode(copy);
        pending.put(copy, entry.index());
        return entry.index();
    }

    Command.Done commit(Command.CommitCopy commit) {
        Copy copy = new Copy(commit.node(), commit.chunk());
        isPending(copy, commit.pendingIndex());
        ChunkRecord chunk = blobs.live(commit.chunk());
        pending.remove(copy);
        locate(chunk, commit.node());
        return new Command.Done();
    }

    Command.Done abandon(Command.AbandonCopy abandon) {
        Copy copy = new Copy(abandon.node(), abandon.chunk());
        isPending(copy, abandon.pendingIndex());
        pending.remove(copy);
        putFreed(copy, Math.max(entry.index(), abandon.pendingIndex() + 1));
        return new Command.Done();
    }

    private Stream<ChunkRecord> otherShards(ChunkId shard) {
        return ModelStripes.of(blobs, shard).stream()
                .flatMap(stripe -> stripe.shards().stream())
                .filter(other -> !other.id().equals(shard));
    }

    private void requireSeparateNode(Copy copy) {
        boolean shared = otherShards(copy.chunk)
                .map(other -> new Copy(copy.node, other.id()))
                .anyMatch(other -> located(other) || pending.containsKey(other));
        ModelEntry.require(!shared, Fault.CONFLICT, "two shards on one node");
    }

    private void isPending(Copy copy, long index) {
        Long row = pending.get(copy);
        ModelEntry.require(row != null && row == index, Fault.CONFLICT, "not pending");
    }

    private void locate(ChunkRecord chunk, NodeId node) {
        List<NodeId> more = new ArrayList<>(chunk.nodes());
        more.add(node);
        blobs.setNodes(chunk, more);
        checkZones(chunk.id());
        ModelStripes.of(blobs, chunk.id()).ifPresent(stripe -> cluster.onShardLocated(stripe, chunk.id(), node, nodes));
        if (cluster.state != null && cluster.state.featureLevel() >= 2) {
            blobs.get(chunk.id().blob()).copiedAt.put(chunk.id(), entry.index());
        }
    }

    /** Drops a copy, provided that the copies on {@code others} still exist. */
    Command.Done drop(Copy copy, List<NodeId> others, OptionalLong checkedAt) {
        List<NodeId> holders = blobs.live(copy.chunk).nodes();
        ModelEntry.require(holders.size() > 1, Fault.CONFLICT, "the last copy");
        ModelEntry.require(
                holders.containsAll(others) && !others.contains(copy.node), Fault.CONFLICT, "another one is gone");
        return remove(copy, checkedAt);
    }

    Command.Done dropShard(Command.DropShard drop) {
        int needed =
                ModelStripes.of(blobs, drop.chunk()).map(Stripe::dataShards).orElse(Integer.MAX_VALUE);
        long verified = otherShards(drop.chunk())
                .filter(other -> drop.verified().stream()
                        .anyMatch(at -> at.ordinal() == other.id().ordinal()
                                && other.nodes().contains(at.node())))
                .count();
        ModelEntry.require(verified >= needed, Fault.CONFLICT, "too few verified shards");
        return remove(new Copy(drop.node(), drop.chunk()), OptionalLong.of(drop.checkedAt()));
    }

    private Command.Done remove(Copy copy, OptionalLong checkedAt) {
        ChunkRecord chunk = blobs.live(copy.chunk);
        List<NodeId> left =
                chunk.nodes().stream().filter(node -> !node.equals(copy.node)).toList();
        ModelEntry.require(chunk.nodes().contains(copy.node), Fault.CONFLICT, "no copy there");
        long copiedAt = blobs.get(copy.chunk.blob()).copiedAt.getOrDefault(copy.chunk, 0L);
        ModelEntry.require(copiedAt <= checkedAt.orElse(Long.MAX_VALUE), Fault.CONFLICT, "given a copy since");
        blobs.setNodes(chunk, left);
        checkZones(chunk.id());
        putFreed(copy, entry.index());
        return new Command.Done();
    }

    long align(Command.AlignChunks align) {
        entry.requireTerm(align.term());
        long changed = 0;
        for (ChunkId chunk : align.chunks()) {
            Blob blob = blobs.all.get(chunk.blob());
            if (cluster.state != null
                    && blob != null
                    && blob.count > 0
                    && !blob.isCoded()
                    && blob.wanted != cluster.state.settings().wantedCopies()) {
                blob.wanted = cluster.state.settings().wantedCopies();
                changed += blob.chunks.size();
            }
        }
        return changed;
    }

    /** Returns true if any record refers to a copy on the node. */
    boolean hasRecords(NodeId node) {
        return freed.keySet().stream().anyMatch(copy -> copy.node.equals(node))
                || pending.keySet().stream().anyMatch(copy -> copy.node.equals(node))
                || blobs.all.values().stream()
                        .flatMap(blob -> blob.chunks.stream())
                        .anyMatch(chunk -> chunk.nodes().contains(node));
    }

    private CopyStatus recordedStatus(Copy copy) {
        ModelSessions.Row session = sessions.all.get(copy.chunk.blob().session());
        if (located(copy)) {
            return CopyStatus.LOCATED;
        } else if (pending.containsKey(copy)) {
            return CopyStatus.PENDING;
        } else if (freed.containsKey(copy)) {
            return CopyStatus.FREED;
        } else if (session == null) {
            return CopyStatus.UNKNOWN_SESSION;
        } else if (session.live && copy.chunk.blob().counter() >= session.writeMark) {
            return CopyStatus.IN_FLIGHT;
        }
        return CopyStatus.ORPHAN;
    }

    /** Returns the status that a query reports, which also depends on whether the chunk is in use. */
    CopyStatus reportedStatus(Copy copy) {
        CopyStatus standing = recordedStatus(copy);
        ModelBlobs.Blob blob = blobs.all.get(copy.chunk.blob());
        if (standing == CopyStatus.LOCATED && blob != null && blob.count == 0 && blob.successor != null) {
            return CopyStatus.FREED;
        }
        return standing == CopyStatus.ORPHAN && blobs.isLive(copy.chunk) ? CopyStatus.UNLOCATED : standing;
    }

    private boolean located(Copy copy) {
        ChunkRecord chunk = blobs.chunk(copy.chunk);
        return chunk != null && chunk.nodes().contains(copy.node);
    }
}
