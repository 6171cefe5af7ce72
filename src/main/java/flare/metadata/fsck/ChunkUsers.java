package flare.metadata.fsck;

import flare.metadata.Referent;
import flare.metadata.codec.CodingCodec;
import flare.metadata.codec.ValueCodec;
import flare.metadata.rows.EntryBatch;
import flare.metadata.rows.Family;
import flare.metadata.rows.HistoryRows;
import flare.metadata.rows.Keys;
import flare.metadata.rows.RowReader;
import flare.metadata.rows.RowScan;
import flare.metadata.rows.StoredBytes;
import flare.metadata.rows.UploadRows;
import flare.metadata.wire.BucketRow;
import flare.metadata.wire.ChunkRow;
import flare.metadata.wire.ExtentsRow;
import flare.metadata.wire.HistoryRow;
import flare.metadata.wire.ObjectRow;
import flare.metadata.wire.PartRow;
import flare.metadata.wire.SliceRow;
import flare.metadata.wire.UploadIdRow;
import flare.model.BlobId;
import flare.model.BucketId;
import flare.model.BucketName;
import flare.model.ChunkId;
import flare.model.ObjectKey;
import flare.model.UploadId;
import flare.model.layout.Coding;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Finds the versions and parts that use given chunks. This needs a full scan, because there is no reverse index. */
public final class ChunkUsers {

    private final RowReader rows;
    private final int limit;
    private final Map<BlobId, List<Range>> ranges = new HashMap<>();
    private final List<Referent> found = new ArrayList<>();

    private record Range(long from, long until) {

        boolean overlaps(SliceRow slice) {
            return StoredBytes.offset(slice) < until && from < StoredBytes.end(slice);
        }
    }

    public ChunkUsers(RowReader rows, int limit) {
        this.rows = rows;
        this.limit = limit;
    }

    public List<Referent> of(Set<ChunkId> chunks) {
        chunks.forEach(this::addRange);
        Set<Long> versions = versions();
        if (!versions.isEmpty()) {
            try (RowScan scan = rows.scan(Family.BUCKET, Keys.FIRST, Keys.LAST)) {
                while (scan.next() && found.size() < limit) {
                    BucketRow bucket = EntryBatch.parse(Family.BUCKET, scan.value(), BucketRow.parser());
                    collectVersions(Family.OBJECT, bucket, versions);
                    collectVersions(Family.VERSION, bucket, versions);
                }
            }
            HistoryRows.forEach(rows, history -> collectRecords(history, versions));
        }
        parts();
        return List.copyOf(found);
    }

    /** Adds the chunk's byte range. All data chunks of a blob except the last have the same length. */
    private void addRange(ChunkId chunk) {
        ChunkRow row = rows.read(Family.CHUNK, Keys.chunk(chunk), ChunkRow.parser());
        ChunkRow first = rows.read(Family.CHUNK, Keys.chunk(chunk.blob(), 0), ChunkRow.parser());
        if (row != null && first != null) {
            ranges.computeIfAbsent(chunk.blob(), blob -> new ArrayList<>())
                    .add(range(chunk.ordinal(), row, first.getLength()));
        }
    }

    /** Returns the range of the blob that a chunk holds. For a parity shard, this is the range of its whole stripe. */
    private static Range range(int ordinal, ChunkRow row, long fullLength) {
        int index = ordinal;
        long length = row.getLength();
        if (row.hasShard()) {
            Coding coding = CodingCodec.decode(row.getShard().getCoding());
            boolean parity = row.getShard().getParity() > 0;
            index = coding.dataIndex(parity ? coding.firstOrdinal(ordinal) : ordinal);
            length = parity ? coding.data() * fullLength : length;
        }
        return new Range(index * fullLength, index * fullLength + length);
    }

    private boolean overlaps(ExtentsRow extents) {
        return extents.getSlicesList().stream()
                .anyMatch(slice -> !slice.hasInline()
                        && ranges.getOrDefault(new BlobId(slice.getSession(), slice.getCounter()), List.of()).stream()
                                .anyMatch(range -> range.overlaps(slice)));
    }

    /** Returns the internal numbers of the versions that use the chunks. */
    private Set<Long> versions() {
        Set<Long> versions = new HashSet<>();
        try (RowScan scan = rows.scan(Family.EXTENTS, Keys.FIRST, Keys.LAST)) {
            while (scan.next() && versions.size() < limit) {
                if (overlaps(EntryBatch.parse(Family.EXTENTS, scan.value(), ExtentsRow.parser()))) {
                    versions.add(ByteBuffer.wrap(scan.key()).getLong());
                }
            }
        }
        return versions;
    }

    private void collectVersions(Family family, BucketRow bucket, Set<Long> versions) {
        byte[] from = Keys.bucket(new BucketId(bucket.getId()));
        rows.forEach(family, from, Keys.prefixEnd(from), scan -> {
            ObjectRow row = EntryBatch.parse(family, scan.value(), ObjectRow.parser());
            if (versions.contains(row.getVersion())) {
                byte[] key = family == Family.OBJECT ? Keys.keyOfObject(scan.key()) : Keys.keyOfVersion(scan.key());
                found.add(new Referent.Version(
                        new BucketName(bucket.getName()),
                        ObjectKey.of(key),
                        ValueCodec.id(row),
                        family == Family.OBJECT,
                        new Referent.Content(new BucketId(bucket.getId()), row.getVersion())));
            }
        });
    }

    private void collectRecords(HistoryRow history, Set<Long> versions) {
        new HistoryRows(rows, history).forEachRecord(history.getFirst(), history.getNext(), (record, sequence) -> {
            if (versions.contains(record.getOwned())) {
                found.add(new Referent.InHistory(
                        new BucketName(history.getName()),
                        ObjectKey.of(record.getKey().toByteArray()),
                        new Referent.Content(new BucketId(history.getBucket()), record.getOwned())));
            }
        });
    }

    private void parts() {
        try (RowScan scan = rows.scan(Family.PART, Keys.FIRST, Keys.LAST)) {
            while (scan.next() && found.size() < limit) {
                PartRow part = EntryBatch.parse(Family.PART, scan.value(), PartRow.parser());
                if (overlaps(part.getExtents())) {
                    part(new UploadId(ByteBuffer.wrap(scan.key()).getLong()), part);
                }
            }
        }
    }

    private void part(UploadId upload, PartRow part) {
        UploadIdRow row = new UploadRows(rows).byId(upload);
        if (row == null) {
            return;
        }
        BucketRow bucket = rows.read(Family.BUCKET, Keys.number(row.getBucket()), BucketRow.parser());
        if (bucket != null) {
            ObjectKey key = ObjectKey.of(row.getKey().toByteArray());
            var content = new Referent.Content(
                    new BucketId(bucket.getId()), part.getInfo().getVersion());
            found.add(new Referent.Part(
                    new BucketName(bucket.getName()),
                    key,
                    upload,
                    part.getInfo().getNumber(),
                    content));
        }
    }
}
