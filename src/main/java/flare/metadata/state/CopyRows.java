package flare.metadata.state;

import flare.metadata.rows.EntryBatch;
import flare.metadata.rows.Family;
import flare.metadata.rows.Keys;
import flare.metadata.wire.BlobRow;
import flare.metadata.wire.ChunkRow;
import flare.metadata.wire.CopyRow;
import flare.metadata.wire.UsageRow;
import flare.model.BlobId;
import flare.model.ChunkId;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.NodeId;
import org.jspecify.annotations.Nullable;

/** Reads the rows of blobs, chunks and copies for commands, and keeps the counts that depend on them up to date. */
final class CopyRows {

    private final EntryBatch batch;

    CopyRows(EntryBatch batch) {
        this.batch = batch;
    }

    @Nullable
    BlobRow blob(BlobId id) {
        return batch.read(Family.BLOB, Keys.blob(id), BlobRow.parser());
    }

    BlobRow liveBlob(ChunkId chunk) {
        BlobRow blob = blob(chunk.blob());
        if (blob == null || blob.getReferences() == 0 || chunk.ordinal() >= blob.getChunks()) {
            throw new FlareException(Fault.CONFLICT, "Chunk " + chunk + " no longer exists");
        }
        return blob;
    }

    ChunkRow chunk(ChunkId id) {
        return batch.existing(
                Family.CHUNK,
                Keys.chunk(id),
                ChunkRow.parser(),
                () -> "Chunk " + id + " has no row, although its blob has one");
    }

    byte[] pending(NodeId node, ChunkId chunk, long index) {
        byte[] key = Keys.copy(node, chunk);
        CopyRow row = batch.read(Family.PENDING, key, CopyRow.parser());
        ApplyContext.require(
                row != null && row.getIndex() == index,
                Fault.CONFLICT,
                () -> "No copy of chunk " + chunk + " on node " + node + " is pending with index " + index);
        return key;
    }

    /** Returns the chunk's length, or 0 if the chunk has no row and its length is therefore unknown. */
    long length(ChunkId id) {
        return batch.readOr(Family.CHUNK, Keys.chunk(id), ChunkRow.getDefaultInstance())
                .getLength();
    }

    void putFreed(NodeId node, ChunkId chunk, long index, long length) {
        long bytes = batch.space().isStarted() ? length : 0;
        batch.put(
                Family.FREED,
                Keys.copy(node, chunk),
                CopyRow.newBuilder().setIndex(index).setBytes(bytes).build());
        batch.counters().setFreed(batch.counters().getFreed() + 1);
        UsageRow.Builder usage = batch.usage(node);
        usage.setFreed(usage.getFreed() + 1).setFreedBytes(usage.getFreedBytes() + bytes);
    }

    void countPending(NodeId node, int change) {
        batch.counters().setPending(batch.counters().getPending() + change);
        UsageRow.Builder usage = batch.usage(node);
        usage.setPending(usage.getPending() + change);
    }

    void changeUsage(NodeId node, int copies, long bytes) {
        UsageRow.Builder usage = batch.usage(node);
        usage.setCopies(usage.getCopies() + copies).setBytes(usage.getBytes() + bytes);
    }

    /**
     * Decrements the blob's count of LOCATED, PENDING and FREED copies. If the count reaches 0 and the blob has no
     * references, deletes the rows of the blob and its chunks (invariant I13). These rows are few enough to delete in
     * one command, because one command created them.
     */
    void removeTrace(BlobId id) {
        BlobRow blob = blob(id);
        if (blob == null) {
            return;
        }
        if (blob.getReferences() > 0 || blob.getTraces() > 1) {
            changeTraces(id, blob, -1);
            return;
        }
        for (int ordinal = 0; ordinal < blob.getChunks(); ordinal++) {
            batch.delete(Family.CHUNK, Keys.chunk(id, ordinal));
        }
        byte[] key = Keys.blob(id);
        batch.delete(Family.BLOB, key);
        batch.space().blob(key, blob, null);
        batch.counters()
                .setBlobs(batch.counters().getBlobs() - 1)
                .setChunks(batch.counters().getChunks() - blob.getChunks());
    }

    void changeTraces(BlobId id, BlobRow blob, int change) {
        batch.put(
                Family.BLOB,
                Keys.blob(id),
                blob.toBuilder().setTraces(blob.getTraces() + change).build());
    }
}
