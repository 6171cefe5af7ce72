package flare.background.repair.heal;

import flare.background.repair.copies.CopyRemoval;
import flare.background.worker.BlockingMetadata;
import flare.background.worker.SavedScan;
import flare.config.RepairSettings;
import flare.metadata.Query;
import flare.model.ChunkId;
import flare.model.NodeId;
import flare.model.NodeInfo;
import flare.model.NodeState;
import flare.model.layout.ChunkRecord;
import flare.model.layout.Stripe;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Moves copies off LOST and DRAINING nodes ("leaving" nodes). Scans all chunks repeatedly for as long as such a node
 * has copies. An urgent scan first handles the chunks that have only one copy outside LOST nodes and the stripes
 * that have no spare shard there, and a full scan
 * follows. The scan restarts when another node becomes LOST.
 *
 * <p>The old copy is dropped only after the new one is verified and committed (invariant I15). If no node can accept a
 * replacement, the old copy stays recorded, even on a LOST node. That node may come back with the chunk's last good
 * copy, and a dropped copy would then be deleted.
 */
final class Evacuation {

    /** Minimum backoff after a scan that could not move some copies, as a multiple of the repair interval. */
    private static final int BLOCKED_INTERVALS = 5;

    private final BlockingMetadata metadata;
    private final Copier copier;
    private final UnrecoverableShards unrecoverableShards;
    private final SourceSearch search;
    private final RepairSettings settings;
    private final WalkBackoff<NodeSnapshot> backoff;
    private final SavedScan saved;
    private Optional<ChunkId> after = Optional.empty();
    private boolean urgentOnly = true;
    private Set<NodeId> lost = Set.of();
    private boolean atEnd;
    private int failedInWalk;
    private int changedInWalk;
    private String obstacle = "";
    /** A stripe with too few available shards or a chunk without a copy, from the current or the last full scan. */
    private Optional<String> unrecoverable = Optional.empty();

    private boolean unrecoverableInWalk;
    /** Source nodes that did not respond. The backoff ends when one of them returns. */
    private final Set<NodeId> unreachableSources = new HashSet<>();

    Evacuation(
            BlockingMetadata metadata,
            Copier copier,
            UnrecoverableShards unrecoverableShards,
            SourceSearch search,
            RepairSettings settings,
            LongSupplier nanoTime) {
        this.metadata = metadata;
        this.copier = copier;
        this.unrecoverableShards = unrecoverableShards;
        this.search = search;
        this.saved = new SavedScan(metadata, HealWorker.NAME, nanoTime, copier.term());
        this.settings = settings;
        this.backoff = new WalkBackoff<>(settings.interval().multipliedBy(BLOCKED_INTERVALS), nanoTime);
    }

    private record NodeSnapshot(Map<NodeId, NodeInfo> nodes, HealTargets targets) {}

    /** The bytes moved, the chunks copied and the copies dropped in one step, and whether the scan has more to do. */
    record Moved(long bytes, List<ChunkRecord> copied, int changed, boolean more) {
        static final Moved NOTHING = new Moved(0, List.of(), 0, false);
    }

    /**
     * Scans the next page of chunks, and moves their copies off LOST and DRAINING nodes.
     *
     * @param trimming true if healing may be removing excess copies. In that case, chunks that have enough copies on
     *     other nodes are skipped, because healing will remove their copies from the LOST and DRAINING nodes.
     */
    Moved step(List<Query.NodeUsage> usages, HealTargets targets, boolean trimming) {
        Map<NodeId, NodeInfo> nodes = HealWorker.nodes(usages);
        Set<NodeId> lostBefore = lost;
        lost = Query.NodeUsage.lostWithCopies(usages);
        boolean any = usages.stream().anyMatch(usage -> isLeaving(usage.node()) && usage.copies() > 0);
        if (!any) {
            obstacle = "";
            unrecoverable = Optional.empty();
            beginWalk(true);
            return Moved.NOTHING;
        }
        if (!lostBefore.containsAll(lost)) {
            // Restart the scan. Another node is LOST, so chunks that were already scanned may now have only one copy.
            beginWalk(true);
        }
        NodeSnapshot snapshot = new NodeSnapshot(nodes, targets);
        // End the backoff early only if a node has become available, because no other health change would help.
        boolean isBack = unreachableSources.stream().anyMatch(targets.sources()::contains);
        if (!isBack
                && backoff.isActive(begun -> begun.nodes.equals(nodes) && !targets.hasNewNodesSince(begun.targets))) {
            return Moved.NOTHING;
        }
        if (after.isEmpty()) {
            backoff.startWalk(snapshot);
            unreachableSources.clear();
            urgentOnly &= !lost.isEmpty();
        }
        // Each leader repeats the urgent scan, which also finds the data that cannot be rebuilt.
        if (!urgentOnly) {
            resumeOrSave();
        }
        int enough = trimming ? wantedCopies() : Integer.MAX_VALUE;
        Moved moved = backoff.timed(() -> scanPage(snapshot, enough));
        if (atEnd) {
            endWalk();
        }
        return moved;
    }

    private void resumeOrSave() {
        if (after.isEmpty()) {
            saved.begin(new TreeSet<>(lost).toString()).ifPresent(position -> {
                after = Optional.of(position.after());
                unrecoverableInWalk = unrecoverable.isPresent();
                // Avoid a backoff before the next scan, which covers the skipped part.
                changedInWalk++;
            });
        }
        saved.reached(after, Map.of());
    }

    /** Returns true during the scan for chunks with only one remaining copy. */
    boolean isUrgent() {
        return urgentOnly;
    }

    private int wantedCopies() {
        return metadata.read(new Query.GetCluster())
                .map(cluster -> cluster.settings().wantedCopies())
                .orElse(Integer.MAX_VALUE);
    }

    /** Processes one page. Skips chunks that already have {@code enough} copies on ACTIVE nodes. */
    private Moved scanPage(NodeSnapshot snapshot, int enough) {
        Map<NodeId, NodeInfo> nodes = snapshot.nodes;
        List<ChunkRecord> page = metadata.read(new Query.ScanChunks(after, StepBudget.pageSize(settings)));
        atEnd = false;
        List<ChunkRecord> due = new ArrayList<>();
        StepBudget budget = new StepBudget(settings);
        Map<ChunkId, Stripe> stripes = new HashMap<>();
        Stripe.allOf(page).forEach(stripe -> stripe.shards().forEach(shard -> stripes.put(shard.id(), stripe)));
        for (ChunkRecord chunk : page) {
            after = Optional.of(chunk.id());
            Stripe stripe = stripes.get(chunk.id());
            if (stripe == null ? isDue(chunk, nodes, enough) : isDue(chunk, stripe, snapshot)) {
                Optional<String> blocked =
                        stripe == null ? findObstacle(chunk, snapshot) : findObstacle(chunk, stripe, snapshot);
                if (blocked.isPresent()) {
                    failedInWalk++;
                    obstacle = blocked.get();
                } else {
                    due.add(chunk);
                    budget.add(chunk);
                }
            }
            // Stop only at the end of a stripe, because the next page would repeat the start of an unfinished stripe.
            if (budget.isFull() && (stripe == null || isLast(chunk, stripe))) {
                // Leave the rest of the page to the next step, so that the rate limit applies.
                return move(due, nodes, true);
            }
        }
        atEnd = page.size() < StepBudget.pageSize(settings);
        return move(due, nodes, !atEnd || urgentOnly);
    }

    /** Returns one reason why a copy could not be moved, or an empty string. */
    String obstacle() {
        return obstacle;
    }

    Optional<String> alarm() {
        return unrecoverable.map(example -> "some data cannot be rebuilt, because too many of the disks that held it"
                + " have failed. Run 'flare fsck --disks' to list the damaged objects,"
                + " and bring a failed disk back if you can. Example: " + example);
    }

    private void endWalk() {
        if (!urgentOnly && !unrecoverableInWalk) {
            unrecoverable = Optional.empty();
        }
        if (!urgentOnly && failedInWalk == 0) {
            obstacle = "";
        }
        if (!urgentOnly && (failedInWalk > 0 || changedInWalk == 0)) {
            backoff.begin(changedInWalk == 0);
        }
        beginWalk(!urgentOnly);
    }

    private void beginWalk(boolean urgent) {
        saved.end();
        after = Optional.empty();
        urgentOnly = urgent;
        unrecoverableInWalk = false;
        failedInWalk = 0;
        changedInWalk = 0;
    }

    private boolean isDue(ChunkRecord chunk, Map<NodeId, NodeInfo> nodes, int enough) {
        int copies = chunk.nodes().size();
        int others = notLost(chunk, nodes).size();
        int staying = others - on(NodeState.DRAINING, chunk, nodes).size();
        if (staying == copies || staying >= enough) {
            return false;
        }
        return !urgentOnly || (others <= 1 && others < copies);
    }

    /** Returns true if the shard must be moved now. Skips a shard that also has a copy on a node that stays. */
    private boolean isDue(ChunkRecord shard, Stripe stripe, NodeSnapshot snapshot) {
        if (shard.nodes().isEmpty() || !shard.nodes().stream().allMatch(node -> isLeaving(snapshot.nodes.get(node)))) {
            return false;
        }
        return !urgentOnly || (spareShards(stripe, snapshot) <= 0 && isGone(shard, snapshot));
    }

    /** Returns the number of shards that are not gone, beyond those that reconstruction needs. */
    private static long spareShards(Stripe stripe, NodeSnapshot snapshot) {
        long left = stripe.shards().stream()
                .filter(shard -> !isGone(shard, snapshot))
                .count();
        return left - stripe.dataShards();
    }

    /** Returns true if the shard is missing, or is only on LOST nodes and on DRAINING nodes that do not respond. */
    private static boolean isGone(ChunkRecord shard, NodeSnapshot snapshot) {
        return notLost(shard, snapshot.nodes).stream()
                .allMatch(node -> is(snapshot.nodes.get(node), NodeState.DRAINING)
                        && !snapshot.targets.sources().contains(node));
    }

    /** Returns true if the stripe's gone shards can be reconstructed, and need all nodes that could accept a shard. */
    private boolean needsAllTargets(Stripe stripe, NodeSnapshot snapshot, HealTargets available) {
        long waiting = stripe.shards().stream()
                .filter(shard -> isGone(shard, snapshot)
                        && !unrecoverableShards.contains(shard.id())
                        && available.obstacle(shard, stripe).isEmpty())
                .count();
        if (waiting == 0) {
            return false;
        }
        return available
                        .freeTargets(stripe.nodes())
                        .filter(node -> !isLeaving(snapshot.nodes.get(node)))
                        .count()
                <= waiting;
    }

    private static boolean isLast(ChunkRecord shard, Stripe stripe) {
        return stripe.positionOf(shard.id()) == stripe.shards().size() - 1;
    }

    private Optional<String> findObstacle(ChunkRecord shard, Stripe stripe, NodeSnapshot snapshot) {
        if (spareShards(stripe, snapshot) < 0) {
            unrecoverable = Optional.of("stripe " + stripe.id() + " has too few shards");
            unrecoverableInWalk = true;
        }
        Set<NodeId> sources = new HashSet<>(snapshot.targets.sources());
        sources.removeAll(lost);
        HealTargets available = new HealTargets(sources, snapshot.targets.targets(), snapshot.targets.classes());
        if (!available.isReadable(stripe)) {
            search.add(shard.id());
        }
        Optional<String> found = available.obstacle(shard, stripe);
        if (found.isEmpty() && !isGone(shard, snapshot) && needsAllTargets(stripe, snapshot, available)) {
            return Optional.of(
                    "shard " + shard.id() + " stays on its node until the lost shards of its stripe are rebuilt");
        }
        if (found.isPresent()) {
            stripe.nodes().stream()
                    .filter(node -> !snapshot.targets.sources().contains(node))
                    .forEach(unreachableSources::add);
        }
        return found;
    }

    private Optional<String> findObstacle(ChunkRecord chunk, NodeSnapshot snapshot) {
        List<NodeId> others = notLost(chunk, snapshot.nodes);
        if (others.isEmpty()) {
            search.add(chunk.id());
            unrecoverable = Optional.of("chunk " + chunk.id() + " has no copy left");
            unrecoverableInWalk = true;
            return Optional.of("chunk " + chunk.id() + " has copies only on LOST nodes " + chunk.nodes());
        }
        if (others.stream().noneMatch(snapshot.targets.sources()::contains)) {
            search.add(chunk.id());
            unreachableSources.addAll(others);
            return Optional.of("no node with a copy of chunk " + chunk.id() + " responds");
        }
        return snapshot.targets.freeTargets(chunk.nodes()).findAny().isEmpty()
                ? Optional.of(HealTargets.noTarget(chunk))
                : Optional.empty();
    }

    private Moved move(List<ChunkRecord> chunks, Map<NodeId, NodeInfo> nodes, boolean more) {
        long bytes = 0;
        List<ChunkRecord> copied = new ArrayList<>();
        List<CopyRemoval.RedundantCopy> replaced = new ArrayList<>();
        for (Copier.Result result : copier.copy(chunks, nodes)) {
            ChunkRecord chunk = result.chunk();
            bytes += result.bytes();
            unrecoverableShards.update(result);
            if (result.unrecoverable()) {
                search.add(chunk.id());
            }
            if (result.succeeded()) {
                changedInWalk++;
                copied.add(chunk);
                leavingNode(chunk, nodes).flatMap(result::replacedCopy).ifPresent(replaced::add);
            } else {
                failedInWalk++;
                obstacle = result.reason();
            }
        }
        int changed = copier.drop(replaced).size();
        changedInWalk += changed;
        return new Moved(bytes, copied, changed, more);
    }

    /** Returns a LOST node with a copy of the chunk, or else a DRAINING node. A scan moves one copy per chunk. */
    private static Optional<NodeId> leavingNode(ChunkRecord chunk, Map<NodeId, NodeInfo> nodes) {
        return Stream.of(NodeState.LOST, NodeState.DRAINING)
                .flatMap(state -> on(state, chunk, nodes).stream())
                .findFirst();
    }

    private static List<NodeId> on(NodeState state, ChunkRecord chunk, Map<NodeId, NodeInfo> nodes) {
        return chunk.nodes().stream().filter(node -> is(nodes.get(node), state)).toList();
    }

    private static List<NodeId> notLost(ChunkRecord chunk, Map<NodeId, NodeInfo> nodes) {
        return chunk.nodes().stream()
                .filter(node -> !is(nodes.get(node), NodeState.LOST))
                .toList();
    }

    static boolean isLost(@Nullable NodeInfo node) {
        return is(node, NodeState.LOST);
    }

    static boolean isLeaving(@Nullable NodeInfo node) {
        return is(node, NodeState.LOST) || is(node, NodeState.DRAINING);
    }

    private static boolean is(@Nullable NodeInfo node, NodeState state) {
        return node != null && node.state() == state;
    }
}
