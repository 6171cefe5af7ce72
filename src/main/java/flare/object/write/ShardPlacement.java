package flare.object.write;

import flare.model.ChunkId;
import flare.model.NodeId;
import flare.placement.ExcludedNodes;
import flare.placement.Placement;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Chooses the nodes for the stripes of one upload. A node that failed earlier in the upload is used only if the stripe
 * would otherwise be incomplete. A node that stalled is used only if the upload would otherwise fail, because it would
 * probably delay every stripe by {@code copy-lag-time}. Thread-safe.
 */
final class ShardPlacement {

    private final UploadContext upload;
    private final Placement placement;
    private final int zoneLimit;
    private final AvoidedNodes failedEarlier;
    private final AvoidedNodes stalledEarlier;

    ShardPlacement(UploadContext upload, int zoneLimit) {
        this.upload = upload;
        this.placement = upload.placement();
        this.zoneLimit = zoneLimit;
        this.failedEarlier = upload.newAvoidedNodes();
        this.stalledEarlier = upload.newAvoidedNodes();
    }

    /** Chooses up to {@code shards} nodes for a stripe, and fails if there are fewer than {@code required}. */
    CompletionStage<StripeNodes> place(ChunkId first, int shards, int required) {
        return choose(first, shards, ExcludedNodes.NONE)
                .thenCompose(nodes -> nodes.size() >= required
                        ? CompletableFuture.completedFuture(nodes)
                        : placement.placeStripe(first, shards, zoneLimit, ExcludedNodes.NONE))
                .thenCompose(nodes -> nodes.size() >= required
                        ? CompletableFuture.completedFuture(new StripeNodes(first, nodes))
                        : CompletableFuture.failedFuture(PlacementFailure.explain(upload, required, nodes.size())));
    }

    private CompletionStage<List<NodeId>> choose(ChunkId first, int count, ExcludedNodes excluded) {
        ExcludedNodes withStalled = avoiding(excluded, stalledEarlier);
        ExcludedNodes withFailed = avoiding(withStalled, failedEarlier);
        return placement
                .placeStripe(first, count, zoneLimit, withFailed)
                .thenCompose(nodes -> nodes.size() == count || withFailed.equals(withStalled)
                        ? CompletableFuture.completedFuture(nodes)
                        : placement.placeStripe(first, count, zoneLimit, withStalled));
    }

    private static ExcludedNodes avoiding(ExcludedNodes excluded, AvoidedNodes more) {
        Set<NodeId> avoided = new HashSet<>(excluded.avoided());
        avoided.addAll(more.current());
        return new ExcludedNodes(excluded.holders(), avoided);
    }

    /** The node for each position of one stripe. No node is assigned twice, even after its shard has failed. */
    final class StripeNodes {

        private final ChunkId first;
        private final List<NodeId> nodes;
        private final Set<NodeId> failed = new HashSet<>();
        /** Replacements run one at a time, so that two shards cannot take the same node or a zone's last slot. */
        private CompletionStage<?> lastReplacement = CompletableFuture.completedFuture(null);

        private StripeNodes(ChunkId first, List<NodeId> nodes) {
            this.first = first;
            this.nodes = new ArrayList<>(nodes);
        }

        ChunkId first() {
            return first;
        }

        /** Returns the number of positions that have a node. The positions after them are left out. */
        synchronized int size() {
            return nodes.size();
        }

        synchronized NodeId get(int position) {
            return nodes.get(position);
        }

        synchronized void markFailed(Collection<NodeId> failedNodes) {
            failed.addAll(failedNodes);
            failedEarlier.add(failedNodes);
        }

        void markStalled(int position) {
            stalledEarlier.add(List.of(get(position)));
        }

        /** Assigns a node outside the stripe to a position whose node has failed. Returns empty if there is none. */
        synchronized CompletionStage<Optional<NodeId>> replace(int position) {
            markFailed(List.of(nodes.get(position)));
            CompletionStage<Optional<NodeId>> replacement = lastReplacement
                    .handle((previous, failure) -> exclusions())
                    .thenCompose(excluded -> choose(first, 1, excluded))
                    .thenApply(chosen -> assign(position, chosen.stream().findFirst()));
            lastReplacement = replacement;
            return replacement;
        }

        private synchronized ExcludedNodes exclusions() {
            Set<NodeId> holders = new HashSet<>(nodes);
            holders.removeAll(failed);
            return new ExcludedNodes(holders, failed);
        }

        private synchronized Optional<NodeId> assign(int position, Optional<NodeId> node) {
            node.ifPresent(chosen -> nodes.set(position, chosen));
            return node;
        }
    }
}
