package flare.metadata.fsck;

import flare.metadata.rows.CopyRecords;
import flare.metadata.rows.EntryBatch;
import flare.metadata.rows.Family;
import flare.metadata.rows.Keys;
import flare.metadata.rows.RowReader;
import flare.metadata.rows.RowScan;
import flare.metadata.wire.BlobRow;
import flare.metadata.wire.ChunkRow;
import flare.metadata.wire.CopyRow;
import flare.metadata.wire.CountersRow;
import flare.metadata.wire.DeadRow;
import flare.metadata.wire.RepairRow;
import flare.model.BlobId;
import flare.model.ChunkId;
import flare.model.NodeId;
import flare.model.text.Plurals;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Checks each blob against the rows of its chunks and of its PENDING and FREED copies. All of these rows are sorted by
 * blob id (PENDING and FREED rows within each node), so they are read in a single merged scan.
 */
final class FsckCopies {

    private final RowReader rows;
    private final FsckFindings findings;
    private final FsckUsages usages;
    private final FsckStripes stripes;
    private final List<Copies> scans = new ArrayList<>();
    private long chunks;
    private long repairs;
    private long dead;

    FsckCopies(RowReader rows, FsckFindings findings) {
        this.rows = rows;
        this.findings = findings;
        this.usages = new FsckUsages(rows, findings);
        this.stripes = new FsckStripes(rows, findings);
    }

    /** A scan over the FREED or PENDING rows of one node, in chunk order. */
    private static final class Copies implements AutoCloseable {

        private final Family family;
        private final NodeId node;
        private final RowScan scan;
        private @Nullable ChunkId at;

        Copies(RowReader rows, Family family, NodeId node) {
            this.family = family;
            this.node = node;
            this.scan = rows.scan(family, Keys.node(node), Keys.prefixEnd(Keys.node(node)));
            next();
        }

        void next() {
            at = scan.next() ? Keys.chunkOfCopy(scan.key()) : null;
        }

        @Override
        public void close() {
            scan.close();
        }

        @Override
        public String toString() {
            return family + " copy of chunk " + at + " on node " + node;
        }
    }

    void check(CountersRow counters) {
        long blobs = 0;
        try (RowScan chunkRows = rows.scan(Family.CHUNK, Keys.FIRST, Keys.LAST);
                RowScan blobRows = rows.scan(Family.BLOB, Keys.FIRST, Keys.LAST)) {
            openScans(Family.FREED);
            openScans(Family.PENDING);
            boolean more = chunkRows.next();
            while (blobRows.next()) {
                findings.row();
                blobs++;
                BlobId id = Keys.blobOf(blobRows.key());
                more = reportChunksWithoutBlob(chunkRows, more, id);
                Blob blob = new Blob(id, EntryBatch.parse(Family.BLOB, blobRows.value(), BlobRow.parser()));
                more = blob.chunks(chunkRows, more);
                blob.check(traces(id, true));
                if (blob.row.hasCoding()) {
                    repairs += stripes.check(id, blob.row);
                }
            }
            reportChunksWithoutBlob(chunkRows, more, null);
            traces(null, false);
        } finally {
            scans.forEach(Copies::close);
        }
        long found = blobs;
        findings.compare(
                "blobs", counters.getBlobs(), found, batch -> batch.counters().setBlobs(found));
        findings.compare(
                "chunks",
                counters.getChunks(),
                chunks,
                batch -> batch.counters().setChunks(chunks));
        queues(counters);
        stripes.checkTotals(counters);
        usages.check(counters);
    }

    /** Opens one scan per node. Finds the nodes from the row keys, because the node map may be missing some nodes. */
    private void openScans(Family family) {
        List<NodeId> nodes = new ArrayList<>();
        try (RowScan scan = rows.scan(family, Keys.FIRST, Keys.LAST)) {
            boolean more = scan.next();
            while (more) {
                NodeId node = Keys.nodeOf(scan.key());
                nodes.add(node);
                more = scan.seek(Keys.prefixEnd(Keys.node(node)));
            }
        }
        nodes.forEach(node -> scans.add(new Copies(rows, family, node)));
    }

    /** Reports and skips chunks whose blob does not exist. Stops at {@code until}, the next existing blob. */
    private boolean reportChunksWithoutBlob(RowScan chunkRows, boolean more, @Nullable BlobId until) {
        boolean atRow = more;
        while (atRow && (until == null || Keys.chunkOf(chunkRows.key()).blob().compareTo(until) < 0)) {
            findings.problem("chunk " + Keys.chunkOf(chunkRows.key()) + " belongs to a blob that does not exist");
            atRow = chunkRows.next();
        }
        return atRow;
    }

    /** Counts a blob's FREED and PENDING rows. Also checks earlier rows, which belong to nonexistent blobs. */
    private long traces(@Nullable BlobId blob, boolean exists) {
        long traces = 0;
        for (Copies copies : scans) {
            ChunkId at = copies.at;
            while (at != null && (blob == null || at.blob().compareTo(blob) <= 0)) {
                boolean own = exists && at.blob().equals(blob);
                traces += own ? 1 : 0;
                copy(copies, at, own);
                copies.next();
                at = copies.at;
            }
        }
        return traces;
    }

    private void copy(Copies copies, ChunkId chunk, boolean ofBlob) {
        findings.row();
        FsckUsages.Usage usage = usages.of(copies.node);
        if (copies.family == Family.PENDING) {
            usage.pending++;
            if (!ofBlob) {
                findings.problem(copies + " belongs to a blob that does not exist");
            }
            if (rows.get(Family.FREED, Keys.copy(copies.node, chunk)) != null) {
                findings.problem(copies + " is also scheduled for deletion");
            }
        } else {
            usage.freed++;
            usage.freedBytes += EntryBatch.parse(Family.FREED, copies.scan.value(), CopyRow.parser())
                    .getBytes();
        }
        if (CopyRecords.isLocated(rows, copies.node, chunk)) {
            findings.problem(copies + " is also listed as a live copy in the chunk's row");
        }
    }

    private final class Blob {

        private final BlobId id;
        private final BlobRow row;
        private long located;
        private long firstLocated = Long.MAX_VALUE;
        /** The length of every chunk except the last, or 0 if it is not known yet. */
        private long fullLength;

        private long bytes;

        Blob(BlobId id, BlobRow row) {
            this.id = id;
            this.row = row;
        }

        /** Checks the blob's chunks. Returns true if the scan has more rows after them. */
        boolean chunks(RowScan scan, boolean more) {
            boolean atRow = more;
            int expected = 0;
            while (atRow && Keys.chunkOf(scan.key()).blob().equals(id)) {
                ChunkId chunk = Keys.chunkOf(scan.key());
                ChunkRow found = EntryBatch.parse(Family.CHUNK, scan.value(), ChunkRow.parser());
                fullLength = fullLength > 0 ? fullLength : LostContent.fullLength(row, chunk, found.getLength());
                if (chunk.ordinal() != expected) {
                    reportMissing(
                            expected,
                            chunk.ordinal(),
                            "blob " + id + " is missing chunks " + expected + " to " + (chunk.ordinal() - 1));
                }
                expected = chunk.ordinal() + 1;
                chunk(chunk, found);
                atRow = scan.next();
            }
            if (expected != row.getChunks()) {
                reportMissing(
                        expected,
                        row.getChunks(),
                        "blob " + id + " should have " + Plurals.count(row.getChunks(), "chunk")
                                + ", but the last one found has index " + (expected - 1) + " (counting from 0)");
            }
            return atRow;
        }

        private void reportMissing(int from, int to, String message) {
            Map<ChunkId, ChunkRow> placeholders = row.hasCoding()
                    ? new LostShards(rows, id, row).between(from, to)
                    : LostContent.chunks(id, row, from, to, fullLength);
            findings.problem(
                    message,
                    placeholders.isEmpty()
                            ? null
                            : batch -> placeholders.forEach(
                                    (chunk, found) -> batch.put(Family.CHUNK, Keys.chunk(chunk), found)));
            if (findings.repairs()) {
                placeholders.forEach(this::chunk);
            }
        }

        private void chunk(ChunkId chunk, ChunkRow found) {
            findings.row();
            chunks++;
            bytes += found.getShard().getParity() == 0 ? found.getLength() : 0;
            if (!found.getShard().getCoding().equals(row.getCoding())) {
                findings.problem("chunk " + chunk + " and its blob have different coding schemes");
            }
            int copies = found.getNodesCount();
            located += copies;
            if (copies > 0) {
                firstLocated = Math.min(firstLocated, chunk.ordinal());
            } else if (row.getReferences() > 0 && !row.hasCoding()) {
                findings.problem("chunk " + chunk + " is in use, but no node is known to have a copy");
            }
            if (new HashSet<>(found.getNodesList()).size() != copies) {
                findings.problem("chunk " + chunk + " lists a node twice: " + found.getNodesList());
            }
            for (int node : found.getNodesList()) {
                FsckUsages.Usage usage = usages.of(new NodeId(node));
                usage.copies++;
                usage.bytes += found.getLength();
            }
            if (copies > 0 && copies != row.getWantedCopies() && !row.hasCoding()) {
                repair(chunk, copies);
            }
        }

        private void repair(ChunkId chunk, int copies) {
            repairs++;
            RepairRow queued = rows.read(Family.REPAIR, Keys.repair(copies, chunk), RepairRow.parser());
            int wanted = queued == null ? -1 : queued.getWantedCopies();
            if (wanted != row.getWantedCopies()) {
                findings.problem(
                        "chunk " + chunk + " has " + copies + " of " + Plurals.count(row.getWantedCopies(), "copy")
                                + ", but is "
                                + (wanted < 0
                                        ? "not in the repair queue"
                                        : "queued for repair to " + Plurals.count(wanted, "copy")),
                        batch -> batch.put(
                                Family.REPAIR,
                                Keys.repair(copies, chunk),
                                RepairRow.newBuilder()
                                        .setWantedCopies(row.getWantedCopies())
                                        .build()));
            }
        }

        void check(long transitional) {
            long traces = located + transitional;
            findings.compare(
                    "copy records of blob " + id,
                    row.getTraces(),
                    traces,
                    FsckReferences.change(id, changed -> changed.setTraces(traces)));
            findings.compare("bytes of blob " + id, row.getSize(), bytes);
            byte[] deadRow = rows.get(Family.DEAD, Keys.blob(id));
            if (row.getReferences() > 0) {
                if (deadRow != null) {
                    findings.problem(
                            "blob " + id + " has " + row.getReferences() + " references, but is marked dead",
                            batch -> batch.delete(Family.DEAD, Keys.blob(id)));
                }
                return;
            }
            long next = deadRow == null
                    ? Long.MAX_VALUE
                    : EntryBatch.parse(Family.DEAD, deadRow, DeadRow.parser()).getNextOrdinal();
            boolean notQueued = located > 0 && (deadRow == null || firstLocated < next);
            dead += deadRow != null || (notQueued && findings.repairs()) ? 1 : 0;
            if (notQueued) {
                findings.problem(
                        "blob " + id + " has no references, but the copies of its chunk " + firstLocated
                                + " are not queued for deletion",
                        batch -> batch.put(Family.DEAD, Keys.blob(id), DeadRow.getDefaultInstance()));
            }
        }
    }

    private void queues(CountersRow counters) {
        rows.forEach(Family.REPAIR, scan -> {
            findings.row();
            queued(scan.key());
        });
        findings.compare(
                "length of the repair queue",
                counters.getRepairs(),
                repairs,
                batch -> batch.counters().setRepairs(repairs));
        findings.compare("length of the dead blob queue", rows.count(Family.DEAD), dead);
        findings.compare(
                "dead blobs",
                counters.getDeadBlobs(),
                dead,
                batch -> batch.counters().setDeadBlobs(dead));
    }

    /** Checks that a repair queue key matches the chunk's number of copies, and that the chunk needs repair. */
    private void queued(byte[] key) {
        ChunkId chunk = Keys.chunkOfRepair(key);
        ChunkRow chunkRow = rows.read(Family.CHUNK, Keys.chunk(chunk), ChunkRow.parser());
        BlobRow blob = rows.read(Family.BLOB, Keys.blob(chunk.blob()), BlobRow.parser());
        if (blob != null && blob.hasCoding()) {
            if (!stripes.needsRepairKey(chunk, blob, key)) {
                findings.problem(
                        "the repair queue entry of shard " + chunk + " does not match the locations in its stripe",
                        batch -> batch.delete(Family.REPAIR, key));
            }
            return;
        }
        int copies = chunkRow == null ? 0 : chunkRow.getNodesCount();
        int wanted = blob == null ? 0 : blob.getWantedCopies();
        int queuedCopies = Keys.rankOfRepair(key);
        if (wanted == 0 || copies == 0 || copies == wanted || copies != queuedCopies) {
            findings.problem(
                    "chunk " + chunk + " has " + copies + " of " + Plurals.count(wanted, "copy")
                            + ", but the copy count in its repair queue entry is " + queuedCopies,
                    batch -> batch.delete(Family.REPAIR, key));
        }
    }
}
