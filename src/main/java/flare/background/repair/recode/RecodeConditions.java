package flare.background.repair.recode;

import flare.background.repair.heal.HealWorker;
import flare.background.worker.BlockingMetadata;
import flare.config.RepairSettings;
import flare.data.health.DiskSpace;
import flare.data.health.NodeView;
import flare.metadata.ClusterSettings;
import flare.metadata.Query;
import flare.metadata.RecodeProgress.Obstacle;
import flare.metadata.WorkerCursor;
import flare.model.BlobId;
import flare.model.DiskClass;
import flare.model.NodeId;
import flare.model.NodeState;
import flare.model.layout.ChunkRecord;
import flare.model.layout.Coding;
import flare.model.layout.Shard;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Decides whether recoding must wait, and whether a successor that was written earlier is still safe to use. */
public final class RecodeConditions {

    /**
     * Recoding stops waiting for repair after this many intervals without progress. Repair can be stuck indefinitely,
     * for example on wide stripes for which too few nodes are left, and recoding is then the remedy.
     */
    static final int STUCK_INTERVALS = 30;

    /** The share of a disk, beyond its reserve, that recoding leaves free for clients. */
    private static final double FREE_SHARE = 0.01;

    /** The same share for a recode that uses more space permanently. */
    private static final double FREE_SHARE_WHEN_GROWING = 0.1;

    /** The free share of a disk below which transitions no longer yield to clients. */
    private static final double URGENT_FREE_SHARE = 0.15;

    /** The share of the free space that recoding may use before it waits for a backup to release the replaced blobs. */
    private static final double KEPT_SHARE = 0.2;

    /** The number of replaced blobs at which recoding waits for a backup. Each step of reclaim has to skip them all. */
    private static final long MAX_KEPT_BLOBS = 50_000;

    private final BlockingMetadata metadata;
    private final Supplier<List<NodeView>> nodes;
    private final LongSupplier repaired;
    private final RepairSettings settings;
    private final LongSupplier nanoTime;

    private long keptBytes;
    private boolean awaitsBackup;
    private long lastRepaired;
    private OptionalLong repairActiveNanos = OptionalLong.empty();

    /** @param repaired a number that changes whenever healing makes progress */
    public RecodeConditions(
            BlockingMetadata metadata,
            Supplier<List<NodeView>> nodes,
            LongSupplier repaired,
            RepairSettings settings,
            LongSupplier nanoTime) {
        this.metadata = metadata;
        this.nodes = nodes;
        this.repaired = repaired;
        this.settings = settings;
        this.nanoTime = nanoTime;
    }

    Obstacle obstacle(RecodeBatch batch) {
        ClusterSettings cluster = batch.target();
        if (metadata.isPaused(WorkerCursor.RECLAIM)) {
            return Obstacle.RESTORED;
        }
        if (metadata.isPaused(HealWorker.NAME)) {
            return Obstacle.REPAIR_PAUSED;
        }
        if (isRepairBusy()) {
            return Obstacle.REPAIR;
        }
        if (!hasEnoughNodes(cluster)) {
            return Obstacle.NODES;
        }
        if (mustAwaitBackup()) {
            return Obstacle.BACKUP;
        }
        long nodeBytes =
                batch.bytes() / cluster.coding().scheme().map(Coding::data).orElse(1);
        double freeShare = batch.needsMoreSpace() ? FREE_SHARE_WHEN_GROWING : FREE_SHARE;
        List<NodeView> withSpace = nodes.get().stream()
                .filter(NodeView::usable)
                .filter(node -> hasSpace(node.space(), nodeBytes, freeShare))
                .toList();
        return canWrite(cluster, withSpace) ? Obstacle.NONE : Obstacle.SPACE;
    }

    /** Accounts for the disk space of new blobs whose predecessors stay until the next backup. */
    void onRewritten(long diskBytes) {
        keptBytes += diskBytes;
    }

    /** Once it waits, recoding continues only after all replaced blobs are freed. The next switch would keep them again. */
    private boolean mustAwaitBackup() {
        long freeBytes = nodes.get().stream()
                .filter(NodeView::usable)
                .mapToLong(node ->
                        Math.max(0, node.space().freeBytes() - node.space().reserveBytes()))
                .sum();
        if (awaitsBackup
                || keptBytes > KEPT_SHARE * freeBytes
                || metadata.read(new Query.GetCounts()).deadBlobs() > MAX_KEPT_BLOBS) {
            awaitsBackup = !metadata.read(new Query.FindDeadBlobs(true, 1)).isEmpty();
            keptBytes = 0;
        }
        return awaitsBackup;
    }

    /** Returns true if the disks that transitions empty are so full that clients will soon need the space. */
    public boolean areSsdsFilling() {
        return areSsdsFilling(
                metadata.read(new Query.GetCluster()).orElseThrow().settings(), nodes.get());
    }

    static boolean areSsdsFilling(ClusterSettings cluster, List<NodeView> views) {
        DiskClass hardDisks = cluster.resolve(DiskClass.HDD);
        return views.stream()
                .filter(view ->
                        view.node().state() == NodeState.ACTIVE && view.node().diskClass() != hardDisks)
                .anyMatch(view -> !hasSpace(view.space(), 0, URGENT_FREE_SHARE));
    }

    boolean hasEnoughNodes(ClusterSettings cluster) {
        return canWrite(cluster, nodes.get().stream().filter(NodeView::usable).toList());
    }

    private boolean isRepairBusy() {
        boolean hasWork = metadata.read(new Query.GetCounts()).repairs() > 0
                || !metadata.lostNodesWithCopies().isEmpty();
        long now = nanoTime.getAsLong();
        long before = lastRepaired;
        lastRepaired = repaired.getAsLong();
        if (!hasWork) {
            repairActiveNanos = OptionalLong.empty();
            return false;
        }
        if (repairActiveNanos.isEmpty() || lastRepaired != before) {
            repairActiveNanos = OptionalLong.of(now);
        }
        return now - repairActiveNanos.getAsLong()
                < STUCK_INTERVALS * settings.interval().toNanos();
    }

    private boolean canWrite(ClusterSettings cluster, List<NodeView> usable) {
        List<NodeView> targets = usable.stream()
                .filter(view -> view.node().diskClass() == cluster.diskClass())
                .toList();
        List<String> zones = targets.stream().map(view -> view.node().zone()).toList();
        return cluster.coding()
                .scheme()
                .map(scheme -> cluster.coding().slots(scheme, zones) >= scheme.width())
                .orElseGet(() -> targets.size() >= cluster.wantedCopies()
                        && Set.copyOf(zones).size() >= zonesForCopies(cluster));
    }

    /** The copies of a chunk must not all be in one zone, unless the active nodes have no other zone. */
    private long zonesForCopies(ClusterSettings cluster) {
        long activeZones = nodes.get().stream()
                .filter(view ->
                        view.node().state() == NodeState.ACTIVE && view.node().diskClass() == cluster.diskClass())
                .map(view -> view.node().zone())
                .distinct()
                .count();
        return Math.min(2, Math.min(activeZones, cluster.wantedCopies()));
    }

    /** Counts the trash as free, because a node empties it when space is low. */
    private static boolean hasSpace(DiskSpace space, long bytes, double freeShare) {
        long available = space.freeBytes() + Math.max(0, space.trashBytes()) - space.reserveBytes();
        return space.totalBytes() <= 0 || available >= bytes + freeShare * space.totalBytes();
    }

    /** Returns the successors of these slices' blobs that repair cannot restore. */
    Set<BlobId> findLostSuccessors(List<Query.ScannedSlice> slices) {
        Set<BlobId> successors = slices.stream()
                .filter(slice -> !slice.latest().equals(slice.blob()))
                .map(Query.ScannedSlice::latest)
                .collect(Collectors.toSet());
        Set<NodeId> lost = successors.isEmpty() ? Set.of() : metadata.lostNodesWithCopies();
        return successors.stream().filter(blob -> isBeyondRepair(blob, lost)).collect(Collectors.toSet());
    }

    private boolean isBeyondRepair(BlobId blob, Set<NodeId> lost) {
        Map<Integer, Integer> missingByStripe = new HashMap<>();
        return anyChunk(blob, chunk -> {
            if (!lost.containsAll(chunk.nodes())) {
                return false;
            }
            return chunk.shard()
                    .map(Shard::coding)
                    .map(coding -> missingByStripe.merge(chunk.id().ordinal() / coding.width(), 1, Integer::sum)
                            > coding.parity())
                    .orElse(true);
        });
    }

    /** Returns true if healthy nodes hold all copies or shards of the blob. */
    boolean isComplete(BlobId blob, ClusterSettings cluster) {
        Set<NodeId> lost = metadata.lostNodesWithCopies();
        // Require healthy nodes, because a dead node is marked LOST only after a delay. By then, the old blob could
        // have been deleted.
        Set<NodeId> healthy = nodes.get().stream()
                .filter(view -> view.health() == NodeView.Health.HEALTHY)
                .map(view -> view.node().id())
                .filter(node -> !lost.contains(node))
                .collect(Collectors.toSet());
        Predicate<ChunkRecord> isStored =
                chunk -> chunk.nodes().stream().filter(healthy::contains).count()
                        >= (chunk.shard().isPresent() ? 1 : cluster.wantedCopies());
        return !anyChunk(blob, isStored.negate());
    }

    private boolean anyChunk(BlobId blob, Predicate<ChunkRecord> condition) {
        int from = 0;
        while (true) {
            List<ChunkRecord> page = metadata.read(new Query.ListChunks(blob, from, settings.batch()));
            boolean found = page.stream().anyMatch(condition);
            if (found || page.size() < settings.batch()) {
                return found;
            }
            from = page.getLast().id().ordinal() + 1;
        }
    }
}
