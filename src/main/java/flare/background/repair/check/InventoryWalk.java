package flare.background.repair.check;

import flare.background.worker.BlockingMetadata;
import flare.data.DataNode;
import flare.data.DataNodeException;
import flare.metadata.Query;
import flare.model.ChunkId;
import flare.model.FlareException;
import flare.model.NodeId;
import flare.model.NodeState;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Iterates over one node's inventory, fetching pages on demand. Ends early if the node stops responding. */
final class InventoryWalk {

    private final BlockingMetadata metadata;
    private final Query.NodeUsage usage;
    private final @Nullable DataNode node;
    private final int batch;
    private final Deque<ChunkId> buffered = new ArrayDeque<>();
    private Optional<ChunkId> after = Optional.empty();
    private boolean ended;
    private Optional<String> failure = Optional.empty();

    InventoryWalk(BlockingMetadata metadata, Query.NodeUsage usage, Optional<DataNode> node, int batch) {
        this.metadata = metadata;
        this.usage = usage;
        this.node = node.orElse(null);
        this.batch = batch;
        if (node.isEmpty()) {
            fail(
                    usage.node().state() == NodeState.LOST
                            ? "the node is LOST"
                            : "this process does not know the node yet");
        }
    }

    NodeId id() {
        return usage.node().id();
    }

    /** Returns true if the node is LOST for a better reason than a timeout, after which it may well return. */
    boolean isDeclaredLost() {
        return usage.node().state() == NodeState.LOST && !usage.timedOut();
    }

    Optional<String> failure() {
        return failure;
    }

    /** Returns at most one page of ids up to and including {@code last}, or an empty list if there are no more. */
    List<ChunkId> next(Optional<ChunkId> last) {
        if (buffered.isEmpty() && !ended) {
            fetchPage();
        }
        List<ChunkId> next = new ArrayList<>();
        while (!buffered.isEmpty() && (last.isEmpty() || buffered.peek().compareTo(last.get()) <= 0)) {
            next.add(buffered.remove());
        }
        return next;
    }

    private void fetchPage() {
        if (node == null) {
            return;
        }
        try {
            List<ChunkId> page = nextPage(node);
            buffered.addAll(page);
            ended = page.size() < batch;
            after = page.isEmpty() ? after : Optional.of(page.getLast());
        } catch (DataNodeException | FlareException e) {
            fail(after.map(chunk -> "not checked after chunk " + chunk + ": ").orElse("") + e.getMessage());
        }
    }

    private List<ChunkId> nextPage(DataNode from) {
        for (int tries = 1; ; tries++) {
            try {
                return metadata.await(from.inventory(after, batch));
            } catch (FlareException e) {
                if (tries == OrphanSweep.MAX_TIMEOUTS) {
                    throw e;
                }
            }
        }
    }

    private void fail(String reason) {
        ended = true;
        if (usage.node().state() == NodeState.LOST && usage.copies() == 0) {
            // No recorded copy is left unchecked, and the node is not expected to respond.
            return;
        }
        failure = Optional.of("node " + id() + " with " + usage.copies() + " recorded copies: " + reason);
    }
}
