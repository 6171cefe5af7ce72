package flare.metadata.fsck;

import flare.metadata.rows.EntryBatch;
import flare.metadata.rows.Extents;
import flare.metadata.rows.Family;
import flare.metadata.rows.Keys;
import flare.metadata.rows.RowReader;
import flare.metadata.rows.RowScan;
import flare.metadata.rows.SpaceTally;
import flare.metadata.rows.UploadRows;
import flare.metadata.rows.VersionRows;
import flare.metadata.wire.BucketRow;
import flare.metadata.wire.CountersRow;
import flare.metadata.wire.ExtentsRow;
import flare.metadata.wire.ObjectRow;
import flare.metadata.wire.SliceRow;
import flare.metadata.wire.UploadIdRow;
import flare.model.BucketId;
import flare.model.ObjectKey;
import flare.model.UploadId;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Checks buckets, versions, uploads, their content and the count of user accounts. Uploads of a deleted bucket are valid,
 * because they remain until they expire.
 */
final class FsckVersions {

    private final RowReader rows;
    private final FsckFindings findings;
    private final FsckVersionIds ids;
    private long contents;
    private long nullVersions;
    private boolean counted;
    private long rowBytes;
    private long bytes;
    private long olderBytes;

    FsckVersions(RowReader rows, FsckFindings findings) {
        this.rows = rows;
        this.findings = findings;
        this.ids = new FsckVersionIds(rows, findings);
    }

    void check(CountersRow counters) {
        counted = SpaceTally.isComplete(counters);
        long objects = 0;
        long versions = 0;
        long buckets = 0;
        FsckHistory history = new FsckHistory(rows, findings);
        FsckPrefixes prefixes = new FsckPrefixes(rows, findings);
        try (RowScan scan = rows.scan(Family.BUCKET, Keys.FIRST, Keys.LAST)) {
            while (scan.next()) {
                findings.row();
                BucketRow bucket = EntryBatch.parse(Family.BUCKET, scan.value(), BucketRow.parser());
                objects += bucket(bucket);
                versions += bucket.getVersions();
                history.checkBucket(bucket);
                history.checkFork(bucket);
                prefixes.checkBucket(bucket);
                buckets++;
            }
        }
        long inBuckets = objects;
        findings.compare(
                "objects in the cluster",
                counters.getObjects(),
                inBuckets,
                batch -> batch.counters().setObjects(inBuckets));
        findings.compare("object rows", rows.count(Family.OBJECT), objects);
        findings.compare("noncurrent version rows", rows.count(Family.VERSION), versions);
        findings.compare("bucket name rows", rows.count(Family.BUCKET_NAME), buckets);
        prefixes.checkRowCount();
        contents += history.check();
        findings.compare("content rows", rows.count(Family.EXTENTS), contents);
        findings.compare("null version index rows", rows.count(Family.NULL_VERSION), nullVersions);
        ids.checkIndex();
        long users = rows.count(Family.USER);
        findings.compare(
                "users", counters.getUsers(), users, batch -> batch.counters().setUsers(users));
        openUploads();
        long uploadBytes = parts();
        if (counted) {
            findings.compare(
                    "bytes of all objects",
                    counters.getBytes(),
                    bytes,
                    batch -> batch.counters().setBytes(bytes));
            findings.compare(
                    "bytes of all noncurrent versions",
                    counters.getOlderBytes(),
                    olderBytes,
                    batch -> batch.counters().setOlderBytes(olderBytes));
            findings.compare(
                    "bytes of open uploads",
                    counters.getUploadBytes(),
                    uploadBytes,
                    batch -> batch.counters().setUploadBytes(uploadBytes));
        }
    }

    /** Checks one bucket and returns the number of its objects. */
    private long bucket(BucketRow bucket) {
        String name = "bucket " + bucket.getName();
        byte[] id = rows.get(Family.BUCKET_NAME, Keys.name(bucket.getName()));
        if (id == null || ByteBuffer.wrap(id).getLong() != bucket.getId()) {
            // If the name belongs to another bucket, there is no repair, because either bucket could be the right one.
            findings.problem(
                    name + " with id " + bucket.getId() + " is missing from the name index",
                    id == null ? batch -> batch.addBucket(bucketBuilder(batch, bucket)) : null);
        }
        byte[] from = Keys.number(bucket.getId());
        long objects = versions(Family.OBJECT, bucket, from);
        findings.compare(
                "objects of " + name,
                bucket.getObjects(),
                objects,
                batch -> bucketBuilder(batch, bucket).setObjects(objects));
        long ofObjects = rowBytes;
        long older = versions(Family.VERSION, bucket, from);
        long ofOlder = rowBytes;
        findings.compare(
                "noncurrent versions of " + name,
                bucket.getVersions(),
                older,
                batch -> bucketBuilder(batch, bucket).setVersions(older));
        bytes += ofObjects;
        olderBytes += ofOlder;
        long uploads = 0;
        long uploadBytes = 0;
        try (RowScan scan = rows.scan(Family.UPLOAD, from, Keys.prefixEnd(from))) {
            while (scan.next()) {
                findings.row();
                uploads++;
                upload(bucket, scan.key());
                uploadBytes += partBytes(Keys.number(Keys.numberOfUpload(scan.key())));
            }
        }
        long open = uploads;
        long ofUploads = uploadBytes;
        findings.compare(
                "uploads of " + name,
                bucket.getUploads(),
                open,
                batch -> bucketBuilder(batch, bucket).setUploads(open));
        if (counted) {
            findings.compare(
                    "total size of the objects in " + name,
                    bucket.getBytes(),
                    ofObjects,
                    batch -> bucketBuilder(batch, bucket).setBytes(ofObjects));
            findings.compare(
                    "bytes of noncurrent versions of " + name,
                    bucket.getOlderBytes(),
                    ofOlder,
                    batch -> bucketBuilder(batch, bucket).setOlderBytes(ofOlder));
            findings.compare(
                    "bytes of open uploads of " + name,
                    bucket.getUploadBytes(),
                    ofUploads,
                    batch -> bucketBuilder(batch, bucket).setUploadBytes(ofUploads));
        }
        return objects;
    }

    private static BucketRow.Builder bucketBuilder(EntryBatch batch, BucketRow bucket) {
        return Objects.requireNonNull(batch.bucket(new BucketId(bucket.getId())));
    }

    private long partBytes(byte[] upload) {
        long sum = 0;
        try (RowScan scan = rows.scan(Family.PART, upload, Keys.prefixEnd(upload))) {
            while (scan.next()) {
                sum += UploadRows.part(scan).getInfo().getSize();
            }
        }
        return sum;
    }

    /** Checks the bucket's rows in one family. Returns their number and stores their total size in {@code rowBytes}. */
    private long versions(Family family, BucketRow bucket, byte[] from) {
        rowBytes = 0;
        long count = 0;
        try (RowScan scan = rows.scan(family, from, Keys.prefixEnd(from))) {
            while (scan.next()) {
                findings.row();
                count++;
                byte[] key = family == Family.OBJECT ? Keys.keyOfObject(scan.key()) : Keys.keyOfVersion(scan.key());
                ObjectRow row = EntryBatch.parse(family, scan.value(), ObjectRow.parser());
                rowBytes += row.getSize();
                String name = "version " + row.getVersion() + " of " + bucket.getName() + "/" + ObjectKey.of(key);
                if (family == Family.VERSION && Keys.numberOfVersion(scan.key()) != row.getVersion()) {
                    findings.problem(name + " is stored under the key of version " + Keys.numberOfVersion(scan.key()));
                }
                if (family == Family.OBJECT && row.getDeleteMarker()) {
                    findings.problem(name + " is a delete marker, but is stored as a current object");
                }
                if (family == Family.VERSION && !row.getNamed()) {
                    nullVersion(new BucketId(bucket.getId()), key, row, name);
                }
                ids.checkVersion(new BucketId(bucket.getId()), key, row, name);
                if (!row.getDeleteMarker()) {
                    content(row, name);
                }
            }
        }
        return count;
    }

    private void nullVersion(BucketId bucket, byte[] key, ObjectRow row, String name) {
        nullVersions++;
        byte[] number = rows.get(Family.NULL_VERSION, Keys.object(bucket, key));
        if (number == null || ByteBuffer.wrap(number).getLong() != row.getVersion()) {
            // If the key has another null version, there is no repair, because either could be the right one.
            boolean other = new VersionRows(rows).olderNull(bucket, ObjectKey.of(key)) != null;
            byte[] found = Keys.number(row.getVersion());
            findings.problem(
                    name + " is missing from the null version index",
                    other ? null : batch -> batch.put(Family.NULL_VERSION, Keys.object(bucket, key), found));
        }
    }

    private void content(ObjectRow row, String name) {
        byte[] key = Keys.number(row.getVersion());
        byte @Nullable [] found = rows.get(Family.EXTENTS, key);
        if (found == null) {
            findings.missingContent(
                    name + " has no content", batch -> batch.put(Family.EXTENTS, key, LostContent.of(row)));
            return;
        }
        contents++;
        ExtentsRow extents = EntryBatch.parse(Family.EXTENTS, found, ExtentsRow.parser());
        if (LostContent.isPlaceholder(extents)) {
            findings.missingContent(name + " has no content", null);
        }
        findings.compare("bytes of " + name, row.getSize(), bytes(extents));
        if (row.getExtras().hasEncryption()
                && !LostContent.isPlaceholder(extents)
                && !Extents.isFullyEncrypted(extents)) {
            findings.problem(name + " is marked as encrypted, but has unencrypted bytes");
        }
    }

    static long bytes(ExtentsRow extents) {
        return extents.getInline().size()
                + extents.getSlicesList().stream()
                        .mapToLong(SliceRow::getLength)
                        .sum();
    }

    private void upload(BucketRow bucket, byte[] key) {
        long number = Keys.numberOfUpload(key);
        UploadIdRow upload = rows.read(Family.UPLOAD_ID, Keys.number(number), UploadIdRow.parser());
        if (upload == null
                || upload.hasCompleted()
                || upload.getBucket() != bucket.getId()
                || !Arrays.equals(upload.getKey().toByteArray(), Keys.keyOfVersion(key))) {
            findings.problem("open upload " + number + " of bucket " + bucket.getName()
                    + " has no matching row in the upload id index");
        }
    }

    /** Checks all open uploads by id, including those of deleted buckets. */
    private void openUploads() {
        long open = 0;
        try (RowScan scan = rows.scan(Family.UPLOAD_ID, Keys.FIRST, Keys.LAST)) {
            while (scan.next()) {
                findings.row();
                UploadIdRow row = EntryBatch.parse(Family.UPLOAD_ID, scan.value(), UploadIdRow.parser());
                long number = ByteBuffer.wrap(scan.key()).getLong();
                if (!row.hasCompleted()) {
                    open++;
                    byte[] key = Keys.upload(
                            new BucketId(row.getBucket()),
                            ObjectKey.of(row.getKey().toByteArray()),
                            new UploadId(number));
                    if (rows.get(Family.UPLOAD, key) == null) {
                        findings.problem("upload " + number
                                + " is open according to the upload id index, but has no row under its key");
                    }
                }
            }
        }
        findings.compare("open uploads", rows.count(Family.UPLOAD), open);
    }

    /** Checks that every part belongs to an open upload, and returns the total size of all parts. */
    private long parts() {
        long sum = 0;
        long upload = -1;
        try (RowScan scan = rows.scan(Family.PART, Keys.FIRST, Keys.LAST)) {
            while (scan.next()) {
                findings.row();
                long number = ByteBuffer.wrap(scan.key()).getLong();
                if (number != upload && !isOpen(number)) {
                    findings.problem("upload " + number + " has parts, but is not open");
                }
                upload = number;
                sum += UploadRows.part(scan).getInfo().getSize();
            }
        }
        return sum;
    }

    private boolean isOpen(long number) {
        UploadIdRow row = rows.read(Family.UPLOAD_ID, Keys.number(number), UploadIdRow.parser());
        return row != null && !row.hasCompleted();
    }
}
