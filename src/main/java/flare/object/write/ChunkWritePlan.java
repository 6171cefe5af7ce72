package flare.object.write;

import flare.chunk.RunningCrc;
import flare.data.DataNode.CopyReceipt;
import flare.model.ChunkId;
import flare.model.DiskClass;
import flare.model.NodeId;
import flare.placement.ExcludedNodes;
import flare.placement.Placement;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The target nodes and the quorum for writing one chunk.
 *
 * @param nodes one node for each copy
 * @param avoid nodes that failed to store an earlier chunk of this upload
 * @param length the chunk's length in bytes, or -1 if it is unknown
 * @param crc the chunk's checksum and length. The writer adds each piece to it before that piece is sent.
 * @param stripe the write of the chunk's stripe if the chunk is a shard, which has a single copy
 */
record ChunkWritePlan(
        ChunkId chunk,
        DiskClass diskClass,
        List<NodeId> nodes,
        Set<NodeId> avoid,
        int quorum,
        long length,
        RunningCrc crc,
        Optional<StripeWrite> stripe) {

    ChunkWritePlan {
        nodes = List.copyOf(nodes);
        avoid = Set.copyOf(avoid);
    }

    /** Describes a wrong length or checksum in a receipt. Call this only after the last byte has been sent. */
    Optional<String> findMismatch(CopyReceipt receipt) {
        if (receipt.length() == crc.length() && receipt.crc32c() == crc.value()) {
            return Optional.empty();
        }
        return Optional.of(String.format(
                "sent %d bytes with CRC32C %08x, but the node stored %d bytes with CRC32C %08x",
                crc.length(), crc.value(), receipt.length(), receipt.crc32c()));
    }

    /**
     * Chooses a node to replace a failed copy. Uses a node from {@link #avoid} only if no other is available.
     *
     * @param started nodes on which a copy of this chunk was started
     * @param failed nodes on which that copy failed
     */
    CompletionStage<Optional<NodeId>> replacement(
            Placement placement, Collection<NodeId> started, Collection<NodeId> failed) {
        if (stripe.isPresent()) {
            return stripe.get().replace(chunk);
        }
        Set<NodeId> holders = new HashSet<>(nodes);
        holders.addAll(started);
        Placement inClass = placement.in(diskClass);
        return inClass.place(chunk, 1, exclusions(started, failed))
                .thenCompose(chosen -> chosen.isEmpty()
                        ? inClass.place(chunk, 1, new ExcludedNodes(holders, Set.of()))
                        : CompletableFuture.completedStage(chosen))
                .thenApply(chosen -> chosen.stream().findFirst());
    }

    /**
     * Returns the nodes that a replacement copy must not use. A planned node is treated as holding a copy even before
     * its copy starts, so that placement takes the node's zone into account.
     */
    ExcludedNodes exclusions(Collection<NodeId> started, Collection<NodeId> failed) {
        Set<NodeId> holders = new HashSet<>(nodes);
        holders.addAll(started);
        holders.removeAll(failed);
        Set<NodeId> avoided = new HashSet<>(avoid);
        avoided.addAll(failed);
        return new ExcludedNodes(holders, avoided);
    }
}
