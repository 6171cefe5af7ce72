package flare.metadata.fsck;

import flare.metadata.backup.StoreSnapshot;
import flare.metadata.rows.BlobRows;
import flare.metadata.rows.CheckpointRows;
import flare.metadata.rows.EntryBatch;
import flare.metadata.rows.Family;
import flare.metadata.rows.Keys;
import flare.metadata.rows.MetaRows;
import flare.metadata.rows.RowScan;
import flare.metadata.wire.BlobRow;
import flare.metadata.wire.CountersRow;
import flare.metadata.wire.ExtentsRow;
import flare.metadata.wire.SliceRow;
import flare.model.BlobId;
import flare.model.DiskClass;
import flare.model.encryption.MasterKey;
import flare.util.Hashes;
import flare.util.io.DurableFiles;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Reads a checkpoint for a whole-store backup. It leaves out everything about disks, so that {@link PortableState} can
 * rebuild the metadata for any layout. It also leaves out open multipart uploads.
 */
public final class PortableRows implements StoreSnapshot {

    /** A row of this size ends its segment, so that a change sends no other object's inline data again. */
    private static final int LARGE_ROW_BYTES = 512;

    private static final int AVERAGE_SEGMENT_ROWS = 16;

    private static final Set<Family> OMITTED = EnumSet.of(
            Family.BLOB,
            Family.CHUNK,
            Family.PENDING,
            Family.FREED,
            Family.DEAD,
            Family.REPAIR,
            Family.NODE,
            Family.NODE_UUID,
            Family.USAGE,
            Family.RESULT,
            Family.ABANDONED,
            Family.UPLOAD,
            Family.UPLOAD_ID,
            Family.PART);

    /** The workers whose rows describe the disks or this backup. Other rows of that kind hold revocations and flags. */
    private static final Pattern OMITTED_WORKERS =
            Pattern.compile("worker/(backup|backup-cancel|backup-request|chosen-.*|heal"
                    + "|initial-coding|new-store|orphan-sweep|policy|protect|rebalance|rebuild|reclaim|recode.*|replaced-.*"
                    + "|restored-store|return-watch|scrub|start-check.*|zone-check)");

    private final Path directory;
    private final CheckpointRows rows;
    private final Summary summary;

    /** @param directory the directory that contains the checkpoint. {@link #close} deletes it. */
    public PortableRows(Path checkpoint, Path directory, Instant now) throws IOException {
        this.directory = directory;
        this.rows = CheckpointRows.open(checkpoint);
        try {
            CountersRow counters = MetaRows.counters(rows);
            List<String> newestFirst = MetaRows.masterKeys(rows).keys().reversed().stream()
                    .map(MasterKey::fileKey)
                    .distinct()
                    .toList();
            this.summary = new Summary(
                    CheckpointHeader.of(rows, now),
                    counters.getRestoredAt(),
                    counters.getObjects(),
                    counters.getBlobBytes(),
                    newestFirst.reversed());
        } catch (IOException | RuntimeException e) {
            rows.close();
            throw e;
        }
    }

    @Override
    public Summary summary() {
        return summary;
    }

    @Override
    public Path scratch() {
        return directory.resolve("scratch");
    }

    @Override
    public void forEachBlob(Visitor<Blob> visitor) throws IOException {
        try (RowScan scan = rows.scan(Family.EXTENTS, Keys.FIRST, Keys.LAST)) {
            while (scan.next()) {
                for (SliceRow slice : extents(scan).getSlicesList()) {
                    if (!slice.hasInline()) {
                        visitor.visit(blobOf(slice));
                    }
                }
            }
        }
    }

    private static ExtentsRow extents(RowScan scan) {
        return EntryBatch.parse(Family.EXTENTS, scan.value(), ExtentsRow.parser());
    }

    private Blob blobOf(SliceRow slice) {
        BlobId id = BlobRows.blobOf(slice);
        BlobRow blob = BlobRows.row(rows, id);
        return new Blob(BlobRows.origin(rows, id, blob), id, blob.getSize());
    }

    @Override
    public void forEachSegment(Visitor<byte[]> visitor) throws IOException {
        ByteArrayOutputStream segment = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(segment);
        for (Family family : EnumSet.complementOf(EnumSet.copyOf(OMITTED))) {
            try (RowScan scan = rows.scan(family, Keys.FIRST, Keys.LAST)) {
                while (scan.next()) {
                    int before = segment.size();
                    byte[] key = scan.key();
                    if (family == Family.EXTENTS) {
                        writeExtents(out, key, extents(scan));
                    } else if (family != Family.META || !isOmittedWorker(key)) {
                        write(out, family, key, scan.value());
                    }
                    // The key decides where a segment ends, so that the ends stay in place when rows come and go.
                    if (segment.size() - before >= LARGE_ROW_BYTES
                            || Hashes.crc32c(ByteBuffer.wrap(key)) % AVERAGE_SEGMENT_ROWS == 0) {
                        finish(segment, visitor);
                    }
                }
            }
            finish(segment, visitor);
        }
    }

    private static boolean isOmittedWorker(byte[] key) {
        return OMITTED_WORKERS.matcher(new String(key, StandardCharsets.UTF_8)).matches();
    }

    private static void finish(ByteArrayOutputStream segment, Visitor<byte[]> visitor) throws IOException {
        if (segment.size() > 0) {
            visitor.visit(segment.toByteArray());
            segment.reset();
        }
    }

    /** Points the slices at the origins of their blobs, and adds a row with the size of each. */
    private void writeExtents(DataOutputStream out, byte[] key, ExtentsRow extents) throws IOException {
        ExtentsRow.Builder portable = extents.toBuilder();
        for (SliceRow.Builder slice : portable.getSlicesBuilderList()) {
            if (!slice.hasInline()) {
                BlobRow stored = BlobRows.row(rows, BlobRows.blobOf(slice.build()));
                Blob blob = blobOf(slice.build());
                slice.setSession(blob.origin().session())
                        .setCounter(blob.origin().counter());
                BlobRow.Builder row = BlobRow.newBuilder().setSize(blob.size());
                DiskClass.ofField(stored.getDiskClass()).ifDeclared().ifPresent(kind -> row.setDiskClass(kind.name()));
                write(out, Family.BLOB, Keys.blob(blob.origin()), row.build().toByteArray());
            }
        }
        write(out, Family.EXTENTS, key, portable.build().toByteArray());
    }

    private static void write(DataOutputStream out, Family family, byte[] key, byte[] value) throws IOException {
        out.writeUTF(family.id());
        out.writeInt(key.length);
        out.write(key);
        out.writeInt(value.length);
        out.write(value);
    }

    @Override
    public void close() throws IOException {
        rows.close();
        DurableFiles.deleteTree(directory);
    }
}
