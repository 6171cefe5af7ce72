package flare.metadata.fsck;

import flare.metadata.codec.ValueCodec;
import flare.metadata.rows.EntryBatch;
import flare.metadata.rows.Family;
import flare.metadata.rows.Keys;
import flare.metadata.rows.RowReader;
import flare.metadata.rows.RowScan;
import flare.metadata.rows.StoredBytes;
import flare.metadata.wire.BlobRow;
import flare.metadata.wire.ExtentsRow;
import flare.metadata.wire.PartRow;
import flare.metadata.wire.SliceRow;
import flare.model.BlobId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Divides the blob ids into consecutive ranges (passes), each with a limited number of referenced blobs.
 *
 * <p>One initial scan divides the rows that can refer to blobs into segments, and records the segments that refer to each
 * range. A pass reads only these segments. Blob ids and version numbers both grow with time, so most segments belong to
 * one pass per writing session. If every pass read all rows, the work would grow with the square of the number of blobs.
 */
final class ReferencePasses {

    /** The number of segments that the rows of one pass fill if each row refers to one blob. */
    private static final int SEGMENTS_PER_PASS = 64;

    /**
     * A reference from a slice or from a blob's predecessor.
     *
     * @param end the size that the blob must have at least
     * @param bytes the number of the blob's bytes that the reference uses
     */
    record Reference(
            BlobId blob, long end, long bytes, @Nullable BlobId predecessor) {}

    /** The blobs with keys from {@code from} (inclusive) to {@code to} (exclusive), and the segments that refer to them. */
    record Pass(byte[] from, byte[] to, BitSet segments) {

        private boolean contains(BlobId blob) {
            byte[] key = Keys.blob(blob);
            return Arrays.compareUnsigned(from, key) <= 0 && Arrays.compareUnsigned(key, to) < 0;
        }
    }

    /** Up to {@link #segmentRows} consecutive rows. */
    private record Segment(Family family, byte[] firstKey) {}

    /** The references to {@link #blobsPerPass} consecutive ids of one session. */
    private static final class IdRange {
        final BitSet segments = new BitSet();
        long references;
    }

    private final RowReader rows;
    private final int blobsPerPass;
    private final int segmentRows;
    private final List<Segment> segments = new ArrayList<>();
    /** The ranges that have references, by their first id. */
    private final Map<BlobId, IdRange> ranges = new TreeMap<>();

    /** Runs the initial scan, and counts the content rows in {@code findings}. The rows must not change afterward. */
    ReferencePasses(RowReader rows, int blobsPerPass, FsckFindings findings) {
        this.rows = rows;
        this.blobsPerPass = blobsPerPass;
        this.segmentRows = Math.max(1, blobsPerPass / SEGMENTS_PER_PASS);
        divide(Family.EXTENTS, findings::row);
        divide(Family.PART, () -> {});
        divide(Family.BLOB, () -> {});
    }

    /** Returns the passes in id order. Together they cover all ids, including those without a reference. */
    List<Pass> all() {
        List<Pass> passes = new ArrayList<>();
        byte[] from = Keys.FIRST;
        BitSet referring = new BitSet();
        long blobs = 0;
        for (Map.Entry<BlobId, IdRange> range : ranges.entrySet()) {
            long maxBlobs = Math.min(range.getValue().references, blobsPerPass);
            if (blobs + maxBlobs > blobsPerPass) {
                byte[] to = Keys.blob(range.getKey());
                passes.add(new Pass(from, to, referring));
                from = to;
                referring = new BitSet();
                blobs = 0;
            }
            blobs += maxBlobs;
            referring.or(range.getValue().segments);
        }
        passes.add(new Pass(from, Keys.LAST, referring));
        return passes;
    }

    void forEachReference(Pass pass, Consumer<Reference> action) {
        pass.segments().stream().mapToObj(segments::get).forEach(segment -> {
            try (RowScan scan = rows.scan(segment.family(), segment.firstKey(), Keys.LAST)) {
                for (int row = 0; row < segmentRows && scan.next(); row++) {
                    readReferences(segment.family(), scan, reference -> {
                        if (pass.contains(reference.blob())) {
                            action.accept(reference);
                        }
                    });
                }
            }
        });
    }

    private void divide(Family family, Runnable onRow) {
        try (RowScan scan = rows.scan(family, Keys.FIRST, Keys.LAST)) {
            for (long row = 0; scan.next(); row++) {
                onRow.run();
                if (row % segmentRows == 0) {
                    segments.add(new Segment(family, scan.key()));
                }
                readReferences(family, scan, reference -> addToLastSegment(reference.blob()));
            }
        }
    }

    private void addToLastSegment(BlobId blob) {
        BlobId first = new BlobId(blob.session(), blob.counter() - blob.counter() % blobsPerPass);
        IdRange range = ranges.computeIfAbsent(first, id -> new IdRange());
        range.segments.set(segments.size() - 1);
        range.references++;
    }

    private static void readReferences(Family family, RowScan scan, Consumer<Reference> action) {
        if (family == Family.BLOB) {
            BlobRow blob = EntryBatch.parse(family, scan.value(), BlobRow.parser());
            if (blob.hasSuccessor()) {
                action.accept(new Reference(
                        ValueCodec.decode(blob.getSuccessor()), blob.getSize(), 0, Keys.blobOf(scan.key())));
            }
            return;
        }
        ExtentsRow extents = family == Family.PART
                ? EntryBatch.parse(family, scan.value(), PartRow.parser()).getExtents()
                : EntryBatch.parse(family, scan.value(), ExtentsRow.parser());
        for (SliceRow slice : extents.getSlicesList()) {
            if (!slice.hasInline()) {
                BlobId blob = new BlobId(slice.getSession(), slice.getCounter());
                action.accept(new Reference(blob, StoredBytes.end(slice), StoredBytes.length(slice), null));
            }
        }
    }
}
