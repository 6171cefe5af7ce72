package flare.metadata.fsck;

import flare.metadata.codec.ValueCodec;
import flare.metadata.rows.EntryBatch;
import flare.metadata.rows.Family;
import flare.metadata.rows.Keys;
import flare.metadata.rows.RowReader;
import flare.metadata.rows.RowScan;
import flare.metadata.rows.SpaceTally;
import flare.metadata.rows.StoredBytes;
import flare.metadata.wire.BlobRow;
import flare.metadata.wire.ChunkRow;
import flare.metadata.wire.CountersRow;
import flare.metadata.wire.ExtentsRow;
import flare.metadata.wire.PartRow;
import flare.metadata.wire.SliceRow;
import flare.model.BlobId;
import flare.model.ChunkId;
import flare.model.NodeId;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * Checks each blob's reference count (invariant I2) and size against the versions, parts and predecessors that refer to it. Blobs are
 * split into passes by a hash of their id, which bounds the memory per pass.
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
        int passes = (int) (counters.getBlobs() / blobsPerPass) + 1;
        for (int pass = 0; pass < passes; pass++) {
            check(wanted(pass, passes), counted, pass, passes);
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
        try (RowScan scan = rows.scan(Family.DEAD, Keys.FIRST, Keys.LAST)) {
            while (scan.next()) {
                byte[] key = scan.key();
                if (rows.get(Family.BLOB, key) == null) {
                    findings.problem(
                            "blob " + Keys.blobOf(key) + " is marked dead, but does not exist",
                            batch -> batch.delete(Family.DEAD, key));
                }
            }
        }
    }

    private Map<BlobId, Referenced> wanted(int pass, int passes) {
        Map<BlobId, Referenced> wanted = new HashMap<>();
        try (RowScan scan = rows.scan(Family.EXTENTS, Keys.FIRST, Keys.LAST)) {
            while (scan.next()) {
                if (pass == 0) {
                    findings.row();
                }
                add(EntryBatch.parse(Family.EXTENTS, scan.value(), ExtentsRow.parser()), wanted, pass, passes);
            }
        }
        try (RowScan scan = rows.scan(Family.PART, Keys.FIRST, Keys.LAST)) {
            while (scan.next()) {
                add(
                        EntryBatch.parse(Family.PART, scan.value(), PartRow.parser())
                                .getExtents(),
                        wanted,
                        pass,
                        passes);
            }
        }
        addSuccessors(wanted, pass, passes);
        return wanted;
    }

    /** Counts the references to successors. A successor whose row is lost is unlinked, so that no version switches to it. */
    private void addSuccessors(Map<BlobId, Referenced> wanted, int pass, int passes) {
        try (RowScan scan = rows.scan(Family.BLOB, Keys.FIRST, Keys.LAST)) {
            while (scan.next()) {
                BlobRow blob = EntryBatch.parse(Family.BLOB, scan.value(), BlobRow.parser());
                BlobId successor = ValueCodec.decode(blob.getSuccessor());
                if (!blob.hasSuccessor() || !isInPass(successor, pass, passes)) {
                    continue;
                }
                BlobId id = Keys.blobOf(scan.key());
                if (rows.get(Family.BLOB, Keys.blob(successor)) == null) {
                    findings.problem(
                            "the successor " + successor + " of blob " + id + " does not exist",
                            change(id, BlobRow.Builder::clearSuccessor));
                } else {
                    wanted.merge(successor, new Referenced(1, blob.getSize(), 0), Referenced::and);
                }
            }
        }
    }

    private static void add(ExtentsRow extents, Map<BlobId, Referenced> wanted, int pass, int passes) {
        for (SliceRow slice : extents.getSlicesList()) {
            if (!slice.hasInline()) {
                BlobId blob = new BlobId(slice.getSession(), slice.getCounter());
                if (isInPass(blob, pass, passes)) {
                    wanted.merge(
                            blob,
                            new Referenced(1, StoredBytes.end(slice), StoredBytes.length(slice)),
                            Referenced::and);
                }
            }
        }
    }

    private void check(Map<BlobId, Referenced> wanted, boolean counted, int pass, int passes) {
        try (RowScan scan = rows.scan(Family.BLOB, Keys.FIRST, Keys.LAST)) {
            while (scan.next()) {
                BlobId id = Keys.blobOf(scan.key());
                if (!isInPass(id, pass, passes)) {
                    continue;
                }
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
            }
        }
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

    private static boolean isInPass(BlobId blob, int pass, int passes) {
        return Math.floorMod(blob.hashCode() * 0x9E3779B1, passes) == pass;
    }
}
