package flare.metadata.query;

import flare.metadata.Query;
import flare.metadata.codec.CodingCodec;
import flare.metadata.rows.BlobRows;
import flare.metadata.rows.EntryBatch;
import flare.metadata.rows.Family;
import flare.metadata.rows.Keys;
import flare.metadata.rows.RowReader;
import flare.metadata.rows.RowScan;
import flare.metadata.wire.BlobRow;
import flare.metadata.wire.ExtentsRow;
import flare.model.BlobId;
import flare.model.DiskClass;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Lists the slices of all versions, each with its blob and the latest successor of that blob. */
final class SliceListing {

    private SliceListing() {}

    static Query.SlicePage scan(RowReader rows, Query.ScanSlices query) {
        CopyQueries.checkLimit(query.limit());
        List<Query.ScannedSlice> slices = new ArrayList<>();
        int examined = 0;
        try (RowScan scan = rows.scan(Family.EXTENTS, Keys.number(query.from().version()), Keys.LAST)) {
            while (scan.next()) {
                long version = ByteBuffer.wrap(scan.key()).getLong();
                ExtentsRow extents = EntryBatch.parse(Family.EXTENTS, scan.value(), ExtentsRow.parser());
                int first = version == query.from().version() ? query.from().slice() : 0;
                for (int index = first; index < Math.max(1, extents.getSlicesCount()); index++) {
                    Query.SlicePosition position = new Query.SlicePosition(version, index);
                    if (examined++ == query.limit()) {
                        return new Query.SlicePage(slices, Optional.of(position));
                    }
                    if (index < extents.getSlicesCount()
                            && !extents.getSlices(index).hasInline()) {
                        slices.add(describe(rows, position, BlobRows.blobOf(extents.getSlices(index)), extents));
                    }
                }
            }
        }
        return new Query.SlicePage(slices, Optional.empty());
    }

    private static Query.ScannedSlice describe(
            RowReader rows, Query.SlicePosition position, BlobId id, ExtentsRow extents) {
        BlobRow blob = BlobRows.row(rows, id);
        BlobId latestId = blob.hasSuccessor() ? BlobRows.latest(rows, id) : id;
        BlobRow latest = blob.hasSuccessor() ? BlobRows.row(rows, latestId) : blob;
        return new Query.ScannedSlice(
                position,
                id,
                blob.getSize(),
                blob.getReferences(),
                latestId,
                latest.hasCoding() ? Optional.of(CodingCodec.decode(latest.getCoding())) : Optional.empty(),
                BlobRows.origin(rows, id, blob),
                DiskClass.ofField(latest.getDiskClass()),
                extents.getTransitioned()
                        && (!latest.getDiskClass().equals(blob.getDiskClass()) || isOnlyUser(extents, id, blob)));
    }

    private static boolean isOnlyUser(ExtentsRow extents, BlobId id, BlobRow blob) {
        return blob.getReferences() == 1
                || blob.getReferences()
                        == extents.getSlicesList().stream()
                                .filter(slice -> !slice.hasInline()
                                        && BlobRows.blobOf(slice).equals(id))
                                .count();
    }
}
