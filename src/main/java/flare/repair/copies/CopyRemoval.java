package flare.repair.copies;

import flare.metadata.Command;
import flare.metadata.Query;
import flare.model.ChunkId;
import flare.model.ChunkRecord;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.NodeId;
import flare.worker.BlockingMetadata;
import flare.worker.RepairOrders;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;

/**
 * Takes copies out of their chunks' records. A command may take effect long after it was
 * sent, and after others that were decided on since; so each says what it rests on, and apply refuses it where that no
 * longer holds.
 */
public final class CopyRemoval {

    /**
     * A good copy that is not needed any more.
     *
     * @param others the copies that stand for it
     */
    public record Spare(ChunkId chunk, NodeId node, List<NodeId> others) {

        public Spare {
            others = List.copyOf(others);
        }

        /** Of the chunk as it was read, with a new copy beside. */
        public static Spare replaced(ChunkRecord chunk, NodeId node, NodeId by) {
            List<NodeId> others = new ArrayList<>(chunk.nodes());
            others.remove(node);
            others.add(by);
            return new Spare(chunk.id(), node, others);
        }
    }

    private final BlockingMetadata ask;

    public CopyRemoval(BlockingMetadata ask) {
        this.ask = ask;
    }

    /** As the coordinator of a term. Answers those that are gone. They share an entry of the log. */
    public List<Spare> drop(List<Spare> spares, long term) {
        Map<Spare, CompletionStage<Command.Done>> started = new LinkedHashMap<>();
        for (Spare spare : spares) {
            started.put(spare, ask.start(new Command.RetireCopy(spare.chunk, spare.node, spare.others, term)));
        }
        return started.entrySet().stream()
                .filter(one -> isDropped(one.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }

    /**
     * Answers whether the location of a missing or corrupt copy is gone; apply keeps a chunk's last one (I12).
     *
     * @param checkedAt {@link BlockingMetadata#appliedIndex} before the copy was looked at
     */
    public boolean dropBad(ChunkId chunk, NodeId node, long checkedAt) {
        return isDropped(ask.start(new Command.DropCopy(chunk, node, OptionalLong.of(checkedAt))));
    }

    /**
     * Clears the row of a copy that is to be deleted, which bars its node from a new one; answers whether it did. Only while
     * nobody deletes it, since deletion is paused or reads under way keep it, perhaps for hours: else it is soon gone, and a
     * deletion under way could take what is recorded next.
     */
    public boolean makeWay(ChunkId chunk, NodeId node) {
        Optional<Command.FreedCopy> row =
                ask.read(new Query.FindFreed(node, chunk)).filter(this::isKept);
        row.ifPresent(freed -> ask.submit(new Command.ClearFreed(List.of(freed))));
        return row.isPresent();
    }

    private boolean isKept(Command.FreedCopy freed) {
        return freed.index() >= ask.read(new Query.ListSessions()).lowestReadMark()
                || RepairOrders.isDeletingPaused(ask);
    }

    private boolean isDropped(CompletionStage<Command.Done> started) {
        try {
            ask.await(started);
            return true;
        } catch (FlareException e) {
            if (e.fault() != Fault.CONFLICT) {
                throw e;
            }
            return false;
        }
    }
}
