package flare.metadata.state;

import flare.metadata.codec.ValueCodec;
import flare.metadata.rows.EntryBatch;
import flare.metadata.rows.Family;
import flare.metadata.rows.Keys;
import flare.metadata.rows.RowReader;
import flare.metadata.rows.RowScan;
import flare.metadata.wire.PartRow;
import flare.metadata.wire.UploadIdRow;
import flare.metadata.wire.UploadRow;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.ObjectExtras;
import flare.model.ObjectInfo;
import flare.model.ObjectKey;
import flare.model.UploadId;
import flare.model.UploadInfo;
import flare.model.UploadRef;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Rows of uploads: open ones by key, all by their number, which leads to the row by key or to how the upload ended. */
public final class UploadRows {

    /** So long, in the log's time, a finished upload answers a repeated completion as it did the first. */
    static final Duration RESULT_RETENTION = Duration.ofDays(1);

    private final RowReader rows;

    UploadRows(RowReader rows) {
        this.rows = rows;
    }

    /** NO_SUCH_UPLOAD if it never was, is aborted, or is another key's. */
    UploadIdRow byId(UploadRef upload) {
        UploadIdRow row = byId(upload.id());
        if (row == null
                || row.getBucket() != upload.bucket().value()
                || !row.getKey().equals(ValueCodec.bytes(upload.key()))) {
            throw noSuchUpload(upload);
        }
        return row;
    }

    @Nullable
    UploadIdRow byId(UploadId id) {
        byte[] row = rows.get(Family.UPLOAD_ID, Keys.number(id.number()));
        return row == null ? null : EntryBatch.parse(Family.UPLOAD_ID, row, UploadIdRow.parser());
    }

    /** NO_SUCH_UPLOAD also if it is finished. */
    UploadRow open(UploadRef upload) {
        byId(upload);
        byte[] row = rows.get(Family.UPLOAD, Keys.upload(upload.bucket(), upload.key(), upload.id()));
        if (row == null) {
            throw noSuchUpload(upload);
        }
        return EntryBatch.parse(Family.UPLOAD, row, UploadRow.parser());
    }

    static FlareException noSuchUpload(UploadRef upload) {
        return new FlareException(
                Fault.NO_SUCH_UPLOAD, "there is no upload " + upload.id() + " of key " + upload.key());
    }

    /** What the upload became; empty while it is open, or when that is too long ago. */
    static Optional<ObjectInfo> completed(UploadIdRow row, long nowMillis) {
        if (!row.hasCompleted() || isResultExpired(row, nowMillis)) {
            return Optional.empty();
        }
        return Optional.of(ValueCodec.decode(
                ObjectKey.of(row.getKey().toByteArray()), row.getCompleted().getRow(), true));
    }

    static boolean isResultExpired(UploadIdRow row, long nowMillis) {
        return row.hasCompleted() && nowMillis - row.getCompletedMillis() > RESULT_RETENTION.toMillis();
    }

    RowScan parts(UploadId upload, int after) {
        return rows.scan(Family.PART, Keys.part(upload, after + 1), Keys.prefixEnd(Keys.number(upload.number())));
    }

    public static PartRow part(RowScan scan) {
        return EntryBatch.parse(Family.PART, scan.value(), PartRow.parser());
    }

    static UploadInfo info(UploadId id, ObjectKey key, UploadRow row) {
        return new UploadInfo(
                id,
                key,
                Instant.ofEpochMilli(row.getCreatedMillis()),
                ValueCodec.decode(row.getAttributes()),
                row.hasExtras() ? ValueCodec.decode(row.getExtras()) : ObjectExtras.NONE,
                ValueCodec.algorithm(row.getChecksumAlgorithm()),
                ValueCodec.type(row.getChecksumComposite()));
    }
}
