package flare.background.repair.heal;

import flare.background.repair.copies.CopyRemoval;
import flare.metadata.Query.RepairItem;
import flare.model.ChunkId;
import flare.model.NodeId;
import flare.model.NodeInfo;
import flare.model.NodeState;
import flare.model.layout.ChunkRecord;
import flare.model.layout.Stripe;
import flare.placement.ClassPlans;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Removes excess copies, but only right after verifying that the wanted number of other copies are good (invariant
 * I15). Excess copies appear when a coordinator dies between creating a copy and dropping the old one, or when a LOST
 * node returns after its copy was replaced.
 */
final class ExcessCopies {

    private final Copier copier;

    ExcessCopies(Copier copier) {
        this.copier = copier;
    }

    static boolean hasExcess(RepairItem item) {
        return item.chunk().nodes().size() > item.wanted();
    }

    static String tooFewGood(ChunkRecord chunk) {
        return "chunk " + chunk.id() + " has excess copies, but too few of its copies are verified to be good";
    }

    /** Verifies all copies in parallel and drops the excess. Returns the chunks that have no excess left. */
    Set<ChunkId> trim(List<RepairItem> items, Map<NodeId, NodeInfo> nodes, ClassPlans plans) {
        List<ChunkRecord> chunks = items.stream().map(RepairItem::chunk).toList();
        Map<ChunkId, Stripe> stripes = copier.stripesOf(chunks);
        Map<ChunkId, Set<NodeId>> good = copier.checks().goodNodes(chunks);
        List<CopyRemoval.RedundantCopy> spares = new ArrayList<>();
        for (RepairItem item : items) {
            ChunkRecord chunk = item.chunk();
            Stripe stripe = stripes.get(chunk.id());
            Function<List<NodeId>, NodeId> surplus = copies -> stripe == null
                    ? plans.of(copies).chooseSurplusCopy(chunk, copies, item.wanted())
                    : closestToOtherShards(chunk, copies, stripe, nodes);
            spares.addAll(redundantCopies(item, good.getOrDefault(chunk.id(), Set.of()), nodes, surplus));
        }
        Set<ChunkId> trimmed =
                spares.stream().map(CopyRemoval.RedundantCopy::chunk).collect(Collectors.toSet());
        List<CopyRemoval.RedundantCopy> gone = copier.drop(spares);
        spares.stream().filter(spare -> !gone.contains(spare)).forEach(spare -> trimmed.remove(spare.chunk()));
        return trimmed;
    }

    private static List<CopyRemoval.RedundantCopy> redundantCopies(
            RepairItem item, Set<NodeId> good, Map<NodeId, NodeInfo> nodes, Function<List<NodeId>, NodeId> surplus) {
        ChunkRecord chunk = item.chunk();
        Set<NodeId> leaving = new HashSet<>();
        for (NodeId node : chunk.nodes()) {
            NodeInfo info = nodes.get(node);
            if (info == null || info.state() != NodeState.ACTIVE) {
                leaving.add(node);
            }
        }
        Optional<List<NodeId>> spare = selectForRemoval(item, good, leaving, surplus);
        List<NodeId> staying = new ArrayList<>(chunk.nodes());
        spare.ifPresent(staying::removeAll);
        return spare.orElse(List.of()).stream()
                .map(node -> new CopyRemoval.RedundantCopy(chunk.id(), node, staying))
                .toList();
    }

    /**
     * Selects the copies to drop: first bad copies, then copies on nodes that are not ACTIVE, and then copies chosen by
     * {@code surplus}, which keeps the rest spread across zones. Returns empty if too few good copies would remain.
     */
    private static Optional<List<NodeId>> selectForRemoval(
            RepairItem item, Set<NodeId> good, Set<NodeId> leaving, Function<List<NodeId>, NodeId> surplus) {
        List<NodeId> staying = new ArrayList<>(item.chunk().nodes());
        List<NodeId> spare = new ArrayList<>();
        while (staying.size() > item.wanted()) {
            NodeId next = last(staying, node -> !good.contains(node))
                    .or(() -> last(staying, leaving::contains))
                    .orElseGet(() -> surplus.apply(staying));
            staying.remove(next);
            spare.add(next);
        }
        return good.containsAll(staying) ? Optional.of(spare) : Optional.empty();
    }

    /** Returns the copy that shares its node, or else its zone, with the most other shards. A tie goes to the oldest. */
    private static NodeId closestToOtherShards(
            ChunkRecord shard, List<NodeId> copies, Stripe stripe, Map<NodeId, NodeInfo> nodes) {
        List<NodeId> others = stripe.shards().stream()
                .filter(other -> !other.id().equals(shard.id()))
                .flatMap(other -> other.nodes().stream())
                .toList();
        Function<NodeId, Optional<String>> zone =
                node -> Optional.ofNullable(nodes.get(node)).map(NodeInfo::zone);
        List<Optional<String>> zones = others.stream().map(zone).toList();
        return Collections.max(
                copies,
                Comparator.comparingInt((NodeId node) -> Collections.frequency(others, node))
                        .thenComparingInt(node -> Collections.frequency(zones, zone.apply(node))));
    }

    private static Optional<NodeId> last(List<NodeId> copies, Predicate<NodeId> which) {
        return copies.stream().filter(which).reduce((older, younger) -> younger);
    }
}
