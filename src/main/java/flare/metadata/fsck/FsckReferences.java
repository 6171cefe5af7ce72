package flare.metadata.fsck;

import flare.metadata.codec.ValueCodec;
import flare.metadata.fsck.ReferencePasses.Pass;
import flare.metadata.fsck.ReferencePasses.Reference;
import flare.metadata.rows.EntryBatch;
import flare.metadata.rows.Family;
import flare.metadata.rows.Keys;
import flare.metadata.rows.RowReader;
import flare.metadata.rows.SpaceTally;
import flare.metadata.wire.BlobRow;
import flare.metadata.wire.ChunkRow;
import flare.metadata.wire.CountersRow;
import flare.model.BlobId;
import flare.model.ChunkId;
import flare.model.NodeId;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * Checks each blob's reference count (invariant I2) and size against the versions, parts and predecessors that refer to
 * it. The blobs are checked in {@link ReferencePasses passes}, which bounds the memory.
 */
final class FsckReferences {

    private final RowReader rows;
    private final FsckFindings findings;
    private final int blobsPerPass;
    private long blobBytes;
    private long deadBytes;
    private long heldBytes;

    FsckReferences(RowReader rows, FsckFindings findings, int blobsPerPass) {
        this.rows = rows;
        this.findings = findings;
        this.blobsPerPass = blobsPerPass;
    }

    /** The number of slices that refer to a blob, their highest end offset and their total length. */
    private record Referenced(long references, long end, long bytes) {

        static final Referenced NOTHING = new Referenced(0, 0, 0);

        Referenced and(Referenced other) {
            return new Referenced(references + other.references, Math.max(end, other.end), bytes + other.bytes);
        }
    }

    void check(CountersRow counters) {
        deadBlobs();
        boolean counted = SpaceTally.isComplete(counters);
        ReferencePasses passes = new ReferencePasses(rows, blobsPerPass, findings);
        for (Pass pass : passes.all()) {
            check(wanted(passes, pass), counted, pass);
        }
        if (counted) {
            findings.compare(
                    "bytes of blobs in use",
                    counters.getBlobBytes(),
                    blobBytes,
                    batch -> batch.counters().setBlobBytes(blobBytes));
            findings.compare(
                    "bytes of unreferenced blobs",
                    counters.getDeadBytes(),
                    deadBytes,
                    batch -> batch.counters().setDeadBytes(deadBytes));
            findings.compare(
                    "unused bytes of partly referenced blobs",
                    counters.getHeldBytes(),
                    heldBytes,
                    batch -> batch.counters().setHeldBytes(heldBytes));
        }
    }

    /** Reports rows in the dead blob queue whose blob does not exist. The reclaim worker would retry them forever. */
    private void deadBlobs() {
        rows.forEach(Family.DEAD, scan -> {
            byte[] key = scan.key();
            if (rows.get(Family.BLOB, key) == null) {
                findings.problem(
                        "blob " + Keys.blobOf(key) + " is marked dead, but does not exist",
                        batch -> batch.delete(Family.DEAD, key));
            }
        });
    }

    private Map<BlobId, Referenced> wanted(ReferencePasses passes, Pass pass) {
        Map<BlobId, Referenced> wanted = new HashMap<>();
        passes.forEachReference(pass, reference -> {
            if (!isLostSuccessor(reference)) {
                wanted.merge(reference.blob(), new Referenced(1, reference.end(), reference.bytes()), Referenced::and);
            }
        });
        return wanted;
    }

    /** Reports a successor whose row is lost. The repair unlinks the successor, so that no version switches to it. */
    private boolean isLostSuccessor(Reference reference) {
        BlobId predecessor = reference.predecessor();
        if (predecessor == null || rows.get(Family.BLOB, Keys.blob(reference.blob())) != null) {
            return false;
        }
        findings.problem(
                "the successor " + reference.blob() + " of blob " + predecessor + " does not exist",
                change(predecessor, BlobRow.Builder::clearSuccessor));
        return true;
    }

    private void check(Map<BlobId, Referenced> wanted, boolean counted, Pass pass) {
        rows.forEach(Family.BLOB, pass.from(), pass.to(), scan -> {
            BlobId id = Keys.blobOf(scan.key());
            BlobRow blob = EntryBatch.parse(Family.BLOB, scan.value(), BlobRow.parser());
            Referenced any = wanted.remove(id);
            Referenced found = any == null ? Referenced.NOTHING : any;
            long references = findings.references(blob.getReferences(), found.references());
            findings.compare(
                    "references to blob " + id,
                    blob.getReferences(),
                    found.references(),
                    references == blob.getReferences() ? null : count(id, blob, references));
            if (counted) {
                findings.compare(
                        "referenced bytes of blob " + id,
                        blob.getReferredBytes(),
                        found.bytes(),
                        change(id, row -> row.setReferredBytes(found.bytes())));
                add(blob, references, found.bytes());
            }
            if (found.end() > blob.getSize()) {
                findings.problem("blob " + id + " has " + blob.getSize() + " bytes, but is referenced up to offset "
                        + found.end());
            }
        });
        wanted.forEach((id, found) -> {
            BlobRow blob = LostContent.blob(rows, id, found.references(), counted ? found.bytes() : 0, found.end());
            findings.problem(
                    "blob " + id + " does not exist, but has " + found.references() + " references",
                    batch -> batch.put(Family.BLOB, Keys.blob(id), blob));
            if (counted && findings.repairs()) {
                add(blob, found.references(), found.bytes());
            }
        });
    }

    private static Consumer<EntryBatch> count(BlobId id, BlobRow blob, long references) {
        Consumer<EntryBatch> count = change(id, row -> row.setReferences(references));
        return blob.getReferences() > 0 ? count : count.andThen(batch -> restoreLocations(id, blob.getChunks(), batch));
    }

    /** Restores the FREED copies of a blob that was wrongly marked dead, so that they are not deleted from disk. */
    private static void restoreLocations(BlobId id, int chunks, EntryBatch batch) {
        for (int ordinal = 0; ordinal < chunks; ordinal++) {
            byte[] key = Keys.chunk(id, ordinal);
            byte[] row = batch.get(Family.CHUNK, key);
            if (row == null) {
                continue;
            }
            ChunkRow.Builder chunk = EntryBatch.parse(Family.CHUNK, row, ChunkRow.parser()).toBuilder();
            for (NodeId node : ValueCodec.nodes(chunk.getFreedNodesList())) {
                byte[] copy = Keys.copy(node, new ChunkId(id, ordinal));
                if (batch.get(Family.FREED, copy) != null) {
                    batch.delete(Family.FREED, copy);
                    chunk.addNodes(node.value());
                }
            }
            batch.put(Family.CHUNK, key, chunk.clearFreedNodes().build());
        }
    }

    /**
     * Returns a repair that changes the blob's row. It reads the row again, because other repairs may have changed it.
     */
    static Consumer<EntryBatch> change(BlobId id, Consumer<BlobRow.Builder> change) {
        return batch -> {
            byte[] key = Keys.blob(id);
            BlobRow before = EntryBatch.parse(
                    Family.BLOB, Objects.requireNonNull(batch.get(Family.BLOB, key)), BlobRow.parser());
            BlobRow.Builder row = before.toBuilder();
            change.accept(row);
            BlobRow after = row.build();
            batch.put(Family.BLOB, key, after);
            // Update the byte totals only while they are still being computed. Complete totals have their own check.
            if (!SpaceTally.isComplete(batch.counters())) {
                batch.space().blob(key, before, after);
            }
        };
    }

    private void add(BlobRow blob, long references, long referred) {
        if (references > 0) {
            blobBytes += blob.getSize();
            heldBytes += Math.max(0, blob.getSize() - referred);
        } else {
            deadBytes += blob.getSize();
        }
    }
}
