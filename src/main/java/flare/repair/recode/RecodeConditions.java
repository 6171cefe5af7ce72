package flare.repair.recode;

import flare.cluster.DiskSpace;
import flare.cluster.NodeView;
import flare.config.RepairSettings;
import flare.metadata.ClusterSettings;
import flare.metadata.Query;
import flare.metadata.RecodeProgress.Obstacle;
import flare.metadata.WorkerCursor;
import flare.model.BlobId;
import flare.model.NodeId;
import flare.model.NodeState;
import flare.model.layout.ChunkRecord;
import flare.model.layout.Coding;
import flare.model.layout.Stripe;
import flare.repair.heal.HealWorker;
import flare.worker.BlockingMetadata;
import java.util.List;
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

    private final BlockingMetadata metadata;
    private final Supplier<List<NodeView>> nodes;
    private final LongSupplier repaired;
    private final RepairSettings settings;
    private final LongSupplier nanoTime;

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

    Obstacle obstacle(ClusterSettings cluster, RecodeBatch batch) {
        if (metadata.isPaused(WorkerCursor.RECLAIM)) {
            return Obstacle.RESTORED;
        }
        if (metadata.isPaused(HealWorker.NAME)) {
            return Obstacle.REPAIR_PAUSED;
        }
        if (isRepairBusy()) {
            return Obstacle.REPAIR;
        }
        List<NodeView> usable = nodes.get().stream().filter(NodeView::usable).toList();
        if (!canWrite(cluster, usable)) {
            return Obstacle.NODES;
        }
        long nodeBytes =
                batch.bytes() / cluster.coding().scheme().map(Coding::data).orElse(1);
        double freeShare = batch.needsMoreSpace(cluster) ? FREE_SHARE_WHEN_GROWING : FREE_SHARE;
        List<NodeView> withSpace = usable.stream()
                .filter(node -> hasSpace(node.space(), nodeBytes, freeShare))
                .toList();
        return canWrite(cluster, withSpace) ? Obstacle.NONE : Obstacle.SPACE;
    }

    private boolean isRepairBusy() {
        boolean hasWork = metadata.read(new Query.GetCounts()).repairs() > 0
                || !lostNodesWithCopies().isEmpty();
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

    private Set<NodeId> lostNodesWithCopies() {
        return metadata.read(new Query.ListNodes()).stream()
                .filter(usage -> usage.node().state() == NodeState.LOST && usage.copies() > 0)
                .map(usage -> usage.node().id())
                .collect(Collectors.toSet());
    }

    private static boolean canWrite(ClusterSettings cluster, List<NodeView> targets) {
        List<String> zones = targets.stream().map(view -> view.node().zone()).toList();
        return cluster.coding()
                .scheme()
                .map(scheme -> cluster.coding().slots(scheme, zones) >= scheme.width())
                .orElse(targets.size() >= cluster.wantedCopies());
    }

    /** Counts the trash as free, because a node empties it when space is low. */
    private static boolean hasSpace(DiskSpace space, long bytes, double freeShare) {
        long available = space.freeBytes() + Math.max(0, space.trashBytes()) - space.reserveBytes();
        return space.totalBytes() <= 0 || available >= bytes + freeShare * space.totalBytes();
    }

    /** Returns true if healthy nodes hold enough copies or shards to read the whole blob. */
    boolean isRecoverable(BlobId blob) {
        Set<NodeId> lost = lostNodesWithCopies();
        // Require healthy nodes, because a dead node is marked LOST only after a delay. By then, the old blob could
        // have been deleted.
        Set<NodeId> healthy = nodes.get().stream()
                .filter(view -> view.health() == NodeView.Health.HEALTHY)
                .map(view -> view.node().id())
                .filter(node -> !lost.contains(node))
                .collect(Collectors.toSet());
        Predicate<ChunkRecord> exists = chunk -> chunk.nodes().stream().anyMatch(healthy::contains);
        int from = 0;
        while (true) {
            List<ChunkRecord> page = metadata.read(new Query.ListChunks(blob, from, settings.batch()));
            boolean recoverable = page.stream()
                            .filter(chunk -> chunk.shard().isEmpty())
                            .allMatch(exists)
                    && Stripe.allOf(page).stream()
                            .allMatch(stripe ->
                                    stripe.shards().stream().filter(exists).count() >= stripe.dataShards());
            if (!recoverable || page.size() < settings.batch()) {
                return recoverable;
            }
            from = page.get(page.size() - 1).id().ordinal() + 1;
        }
    }
}
