package flare.background.repair.heal;

import flare.metadata.Query.RepairItem;
import flare.model.DiskClass;
import flare.model.NodeId;
import flare.model.NodeInfo;
import flare.model.layout.ChunkRecord;
import flare.model.layout.Stripe;
import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A snapshot of the nodes available for healing. It is used to skip chunks that cannot be healed now, because a failed
 * attempt costs time and log entries.
 *
 * @param sources nodes that respond, even if their disk has failed
 * @param targets nodes that can accept copies
 * @param classes the disk class of each node
 */
public record HealTargets(Set<NodeId> sources, Set<NodeId> targets, Map<NodeId, DiskClass> classes) {

    static final HealTargets NONE = new HealTargets(Set.of(), Set.of(), Map.of());

    public HealTargets {
        sources = Set.copyOf(sources);
        targets = Set.copyOf(targets);
    }

    public record NodeChecks(Predicate<NodeId> responding, Predicate<NodeId> usable, Function<NodeId, String> disks) {

        HealTargets of(Map<NodeId, NodeInfo> nodes) {
            return new HealTargets(
                    matching(nodes.keySet(), responding),
                    matching(nodes.keySet(), usable),
                    nodes.values().stream().collect(Collectors.toMap(NodeInfo::id, NodeInfo::diskClass)));
        }

        private static Set<NodeId> matching(Collection<NodeId> nodes, Predicate<NodeId> kind) {
            return nodes.stream().filter(kind).collect(Collectors.toSet());
        }
    }

    /** Returns the nodes that can accept a copy or shard of the data on the holders, and hold none. */
    Stream<NodeId> freeTargets(Collection<NodeId> holders) {
        Optional<DiskClass> own = holders.stream()
                .flatMap(holder -> Stream.ofNullable(classes.get(holder)))
                .findFirst();
        return targets.stream()
                .filter(node -> !holders.contains(node)
                        && own.map(kind -> kind == classes.get(node)).orElse(true));
    }

    /** Returns the reason why the chunk cannot be healed now, or empty if it is worth trying. */
    Optional<String> obstacle(RepairItem item) {
        ChunkRecord chunk = item.chunk();
        Set<NodeId> reachable = new HashSet<>(chunk.nodes());
        reachable.retainAll(sources);
        if (ExcessCopies.hasExcess(item)) {
            return reachable.size() < item.wanted() ? Optional.of(ExcessCopies.tooFewGood(chunk)) : Optional.empty();
        }
        if (reachable.isEmpty()) {
            return Optional.of("no node with a copy of chunk " + chunk.id() + " responds");
        }
        return freeTargets(chunk.nodes()).findAny().isEmpty() ? Optional.of(noTarget(chunk)) : Optional.empty();
    }

    /** Returns the reason why the shard can be neither moved nor reconstructed now, or empty if it is worth trying. */
    Optional<String> obstacle(ChunkRecord shard, Stripe stripe) {
        long readable = stripe.shards().stream().filter(this::isReadable).count();
        if (!isReadable(shard) && readable < stripe.dataShards()) {
            return Optional.of(tooFewShards(shard, readable, stripe.dataShards()));
        }
        return freeTargets(stripe.nodes()).findAny().isEmpty() ? Optional.of(noTarget(shard)) : Optional.empty();
    }

    /** Returns true if enough shards are on responding nodes to reconstruct the others. */
    boolean isReadable(Stripe stripe) {
        return stripe.shards().stream().filter(this::isReadable).count() >= stripe.dataShards();
    }

    boolean isReadable(ChunkRecord chunk) {
        return chunk.nodes().stream().anyMatch(sources::contains);
    }

    static String noTarget(ChunkRecord chunk) {
        return chunk.shard().isEmpty()
                ? "no node can accept a copy of chunk " + chunk.id()
                : "no node can accept a copy of shard " + chunk.id() + ", which needs a node outside its stripe";
    }

    static String tooFewShards(ChunkRecord shard, long available, int needed) {
        return "cannot reconstruct shard " + shard.id() + ": it needs " + needed
                + " other shards of its stripe, but only " + available + " can be read";
    }

    boolean hasNewNodesSince(HealTargets before) {
        return !before.sources.containsAll(sources) || !before.targets.containsAll(targets);
    }
}
