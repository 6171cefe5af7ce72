package flare.metadata.query;

import flare.metadata.HandlerTable;
import flare.metadata.Query;
import flare.metadata.codec.ValueCodec;
import flare.metadata.rows.BucketRows;
import flare.metadata.rows.EntryBatch;
import flare.metadata.rows.Family;
import flare.metadata.rows.Keys;
import flare.metadata.rows.MetaRows;
import flare.metadata.rows.RowReader;
import flare.metadata.rows.RowScan;
import flare.metadata.rows.UploadRows;
import flare.metadata.wire.BucketRow;
import flare.metadata.wire.UploadIdRow;
import flare.metadata.wire.UploadRow;
import flare.model.BucketId;
import flare.model.ObjectInfo;
import flare.model.ObjectKey;
import flare.model.PartInfo;
import flare.model.UploadId;
import flare.model.UploadInfo;
import flare.model.UploadRef;
import flare.model.lifecycle.LifecycleDays;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** Runs queries about multipart uploads on one snapshot. */
final class UploadQueries {

    static final HandlerTable<UploadQueries> HANDLERS = new HandlerTable<UploadQueries>()
            .onQuery(Query.StatUpload.class, (queries, query) -> queries.stat(query.upload()))
            .onQuery(Query.ListParts.class, UploadQueries::parts)
            .onQuery(Query.ListUploads.class, UploadQueries::list)
            .onQuery(Query.ListOldUploads.class, UploadQueries::old)
            .onQuery(Query.ListDueUploads.class, UploadQueries::due);

    private final RowReader rows;
    private final UploadRows uploads;
    private final LifecycleQueries lifecycles;

    UploadQueries(RowReader rows, LifecycleQueries lifecycles) {
        this.rows = rows;
        this.lifecycles = lifecycles;
        this.uploads = new UploadRows(rows);
    }

    Query.UploadState stat(UploadRef upload) {
        UploadIdRow row = uploads.byId(upload);
        if (!row.hasCompleted()) {
            return new Query.UploadState(
                    Optional.of(UploadRows.info(upload.id(), upload.key(), uploads.open(upload))), Optional.empty());
        }
        Optional<ObjectInfo> completed = UploadRows.completed(row, nowMillis());
        if (completed.isEmpty()) {
            throw UploadRows.noSuchUpload(upload);
        }
        return new Query.UploadState(Optional.empty(), completed);
    }

    private long nowMillis() {
        return MetaRows.time(rows).toEpochMilli();
    }

    Query.PartPage parts(Query.ListParts list) {
        CopyQueries.checkLimit(list.limit());
        UploadInfo info = UploadRows.info(list.upload().id(), list.upload().key(), uploads.open(list.upload()));
        List<PartInfo> parts = new ArrayList<>();
        try (RowScan scan = uploads.parts(list.upload().id(), list.after())) {
            while (scan.next()) {
                if (parts.size() == list.limit()) {
                    return new Query.PartPage(info, parts, true);
                }
                parts.add(ValueCodec.decode(UploadRows.part(scan).getInfo()));
            }
        }
        return new Query.PartPage(info, parts, false);
    }

    Query.UploadPage list(Query.ListUploads list) {
        CopyQueries.checkLimit(list.limit());
        if (rows.get(Family.BUCKET, Keys.bucket(list.bucket())) == null) {
            throw BucketRows.notFound(list.bucket());
        }
        CommonPrefixes groups = new CommonPrefixes(list.prefix(), list.delimiter());
        List<UploadInfo> found = new ArrayList<>();
        List<byte[]> commonPrefixes = new ArrayList<>();
        byte[] end = Keys.prefixEnd(Keys.object(list.bucket(), list.prefix()));
        byte[] from = from(list, groups);
        Query.UploadsMarker last = Query.UploadsMarker.START;
        try (RowScan scan = rows.scan(Family.UPLOAD, Arrays.compareUnsigned(from, end) < 0 ? from : end, end)) {
            boolean more = scan.next();
            while (more) {
                if (found.size() + commonPrefixes.size() == list.limit()) {
                    return new Query.UploadPage(found, commonPrefixes, Optional.of(last));
                }
                byte[] key = Keys.keyOfVersion(scan.key());
                byte[] group = groups.prefixOf(key);
                if (group == null) {
                    UploadId id = new UploadId(Keys.numberOfUpload(scan.key()));
                    UploadRow row = EntryBatch.parse(Family.UPLOAD, scan.value(), UploadRow.parser());
                    found.add(UploadRows.info(id, ObjectKey.of(key), row));
                    last = new Query.UploadsMarker(key, Optional.of(id));
                    more = scan.next();
                } else {
                    commonPrefixes.add(group);
                    last = new Query.UploadsMarker(group, Optional.empty());
                    more = scan.seek(Keys.prefixEnd(Keys.object(list.bucket(), group)));
                }
            }
        }
        return new Query.UploadPage(found, commonPrefixes, Optional.empty());
    }

    private static byte[] from(Query.ListUploads list, CommonPrefixes groups) {
        byte[] prefix = Keys.object(list.bucket(), list.prefix());
        byte[] marker = list.after().key();
        if (marker.length == 0) {
            return prefix;
        }
        byte[] group = groups.enclosing(marker);
        byte[] following;
        if (group != null) {
            following = Keys.prefixEnd(Keys.object(list.bucket(), group));
        } else if (list.after().upload().isPresent()) {
            following = Keys.after(Keys.upload(
                    list.bucket(), ObjectKey.of(marker), list.after().upload().get()));
        } else {
            following = Keys.prefixEnd(Keys.versions(list.bucket(), marker));
        }
        return Arrays.compareUnsigned(following, prefix) > 0 ? following : prefix;
    }

    /**
     * Examines up to {@code limit} uploads. Returns the open uploads that are too old or whose bucket was deleted, and
     * the completed uploads whose result has expired.
     */
    Query.OldUploads old(Query.ListOldUploads list) {
        CopyQueries.checkLimit(list.limit());
        long now = nowMillis();
        long createdBefore = MetaRows.knownGaps(rows)
                .start(Instant.ofEpochMilli(now), list.maxAge())
                .toEpochMilli();
        byte[] from = list.after().map(id -> Keys.number(id.number() + 1)).orElse(Keys.FIRST);
        List<Query.OldUpload> due = new ArrayList<>();
        try (RowScan scan = rows.scan(Family.UPLOAD_ID, from, Keys.LAST)) {
            for (int scanned = 0; scan.next(); scanned++) {
                UploadId id = new UploadId(ByteBuffer.wrap(scan.key()).getLong());
                if (scanned == list.limit()) {
                    return new Query.OldUploads(due, createdBefore, Optional.of(new UploadId(id.number() - 1)));
                }
                UploadIdRow row = EntryBatch.parse(Family.UPLOAD_ID, scan.value(), UploadIdRow.parser());
                if (row.hasCompleted()) {
                    if (UploadRows.isResultExpired(row, now)) {
                        due.add(new Query.OldUpload(id, 0));
                    }
                } else {
                    expires(row, createdBefore).ifPresent(rules -> due.add(new Query.OldUpload(id, rules)));
                }
            }
        }
        return new Query.OldUploads(due, createdBefore, Optional.empty());
    }

    /**
     * Decides whether an open upload should expire. If so, returns the revision of the bucket's lifecycle rules, or 0
     * if there are no rules. Returns empty if the upload is too recent or is covered by a lifecycle rule.
     */
    private Optional<Long> expires(UploadIdRow row, long createdBefore) {
        BucketRow bucket = BucketRows.find(rows, new BucketId(row.getBucket()));
        if (bucket == null) {
            return Optional.of(0L);
        }
        if (row.getCreatedMillis() >= createdBefore) {
            return Optional.empty();
        }
        boolean coveredByRule = lifecycles
                .rules(bucket)
                .flatMap(rules -> rules.rules()
                        .ofUpload(
                                ObjectKey.of(row.getKey().toByteArray()),
                                Instant.ofEpochMilli(row.getCreatedMillis()),
                                LifecycleDays.REAL))
                .isPresent();
        return coveredByRule ? Optional.empty() : Optional.of(bucket.getRules());
    }

    List<Query.DueUpload> due(Query.ListDueUploads list) {
        CopyQueries.checkLimit(list.limit());
        List<Query.DueUpload> due = new ArrayList<>();
        Optional<Query.NumberedRules> rules = lifecycles.rules(list.bucket());
        // The requested midnight can be in the future if the Raft log's clock was set back during a lifecycle pass. In
        // that case, no upload is due yet.
        boolean premature = list.midnight().toEpochMilli() > nowMillis();
        if (premature || rules.filter(known -> known.rules().abortsUploads()).isEmpty()) {
            return due;
        }
        LifecycleDays days =
                list.days().excluding(MetaRows.timeGaps(rows), rules.get().number());
        byte[] all = Keys.bucket(list.bucket());
        try (RowScan scan = rows.scan(Family.UPLOAD, all, Keys.prefixEnd(all))) {
            while (due.size() < list.limit() && scan.next()) {
                UploadId id = new UploadId(Keys.numberOfUpload(scan.key()));
                ObjectKey key = ObjectKey.of(Keys.keyOfVersion(scan.key()));
                long created = EntryBatch.parse(Family.UPLOAD, scan.value(), UploadRow.parser())
                        .getCreatedMillis();
                rules.get()
                        .rules()
                        .ofUpload(key, Instant.ofEpochMilli(created), days)
                        .filter(match -> !match.at().isAfter(list.midnight()))
                        .ifPresent(match -> due.add(new Query.DueUpload(
                                id,
                                key,
                                created + 1,
                                rules.get().number(),
                                match.rule().id())));
            }
        }
        return due;
    }
}
