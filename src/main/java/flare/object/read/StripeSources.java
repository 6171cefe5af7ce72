package flare.object.read;

import flare.data.DataNodeException;
import flare.data.DataNodeException.Kind;
import flare.model.ChunkId;
import flare.model.FlareException;
import flare.model.NodeId;
import flare.model.layout.ChunkRecord;
import flare.model.layout.Stripe;
import flare.model.text.Plurals;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToIntFunction;

/** Chooses the shards from which one shard is reconstructed. A source that has failed is not chosen again. Thread-safe. */
final class StripeSources {

    record ShardCopy(ChunkRecord shard, NodeId node) {}

    private record Location(ChunkId shard, NodeId node) {}

    private final ChunkId target;
    private final ToIntFunction<NodeId> penalty;
    private final Map<Location, Kind> failed = new HashMap<>();
    private final List<String> reasons = new ArrayList<>();
    /** Silent nodes, which are chosen last. They may only be slow, so they do not count as failed. */
    private final Set<NodeId> avoided = new HashSet<>();

    private Stripe stripe;
    private boolean lookupFailed;

    /** @param penalty ranks the nodes; sources on nodes with a lower value are preferred */
    StripeSources(Stripe stripe, ChunkId target, ToIntFunction<NodeId> penalty) {
        this.stripe = stripe;
        this.target = target;
        this.penalty = penalty;
    }

    /**
     * Returns as many sources as the stripe has data shards, or empty if too few are left. Among equally healthy nodes,
     * it prefers the data shards and the first parity shard, whose sum is the cheapest to compute.
     */
    synchronized Optional<List<ShardCopy>> choose() {
        List<ShardCopy> candidates = new ArrayList<>();
        Map<NodeId, Integer> penalties = new HashMap<>();
        for (ChunkRecord shard : others()) {
            for (NodeId node : shard.nodes()) {
                if (!failed.containsKey(new Location(shard.id(), node))) {
                    candidates.add(new ShardCopy(shard, node));
                    penalties.put(node, avoided.contains(node) ? Integer.MAX_VALUE : penalty.applyAsInt(node));
                }
            }
        }
        candidates.sort(Comparator.comparing(copy -> penalties.getOrDefault(copy.node(), 0)));
        Set<ChunkId> seen = new HashSet<>();
        List<ShardCopy> chosen = candidates.stream()
                .filter(copy -> seen.add(copy.shard().id()))
                .limit(stripe.dataShards())
                .toList();
        return chosen.size() == stripe.dataShards() ? Optional.of(chosen) : Optional.empty();
    }

    /** Marks the nodes as avoided. Returns true if the nodes that are not avoided have enough sources. */
    synchronized boolean avoid(Collection<NodeId> nodes) {
        avoided.addAll(nodes);
        return choose().filter(chosen -> chosen.stream().noneMatch(copy -> avoided.contains(copy.node())))
                .isPresent();
    }

    private List<ChunkRecord> others() {
        return stripe.shards().stream()
                .filter(shard -> !shard.id().equals(target))
                .toList();
    }

    synchronized void recordFailure(ShardCopy source, Kind kind, String reason) {
        failed.put(new Location(source.shard().id(), source.node()), kind);
        reasons.add("shard " + source.shard().id().ordinal() + " on node " + source.node() + ": " + reason);
    }

    /** Replaces the stripe's record with a newer one, in which shards may have moved or been rebuilt. */
    synchronized void update(Stripe current) {
        stripe = current;
    }

    synchronized void recordLookupFailure(Throwable failure) {
        lookupFailed = true;
        reasons.add(
                "cannot look up the stripe: " + FlareException.unwrap(failure).getMessage());
    }

    /** Returns the error for too few sources. Its kind is CORRUPT only if a retry cannot find enough of them. */
    synchronized DataNodeException tooFewError() {
        int readable = count(Set.of());
        Kind kind;
        if (count(Set.of(Kind.BUSY)) >= stripe.dataShards()) {
            kind = Kind.BUSY;
        } else if (lookupFailed || count(Set.of(Kind.BUSY, Kind.UNREACHABLE)) >= stripe.dataShards()) {
            kind = Kind.UNREACHABLE;
        } else {
            kind = Kind.CORRUPT;
        }
        List<String> all = new ArrayList<>(reasons);
        others().stream()
                .filter(shard -> shard.nodes().isEmpty())
                .forEach(shard -> all.add("shard " + shard.id().ordinal() + " is missing"));
        return new DataNodeException(
                kind,
                "needs " + stripe.dataShards() + " other shards of the stripe, but only "
                        + Plurals.count(readable, "is", "are") + " left (" + String.join("; ", all) + ")");
    }

    /** Counts the other shards that have a copy that has not failed, or has failed in one of the given ways. */
    private int count(Set<Kind> tolerated) {
        return (int) others().stream()
                .filter(shard -> shard.nodes().stream().anyMatch(node -> {
                    Kind kind = failed.get(new Location(shard.id(), node));
                    return kind == null || tolerated.contains(kind);
                }))
                .count();
    }
}
