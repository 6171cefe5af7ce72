package flare.metadata.fsck;

import flare.metadata.rows.Family;
import flare.metadata.rows.Keys;
import flare.metadata.rows.RowReader;
import flare.metadata.rows.VersionRows;
import flare.metadata.wire.ObjectRow;
import flare.model.BucketId;
import flare.model.ObjectKey;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** Checks the version id index. It must have exactly one row for each version whose id does not contain its number. */
final class FsckVersionIds {

    private final RowReader rows;
    private final FsckFindings findings;
    private final VersionRows versions;

    FsckVersionIds(RowReader rows, FsckFindings findings) {
        this.rows = rows;
        this.findings = findings;
        this.versions = new VersionRows(rows);
    }

    /** Checks that the version can be found by its id. */
    void checkVersion(BucketId bucket, byte[] key, ObjectRow row, String name) {
        if (!VersionRows.isIndexedById(row)) {
            return;
        }
        byte[] rowKey = Keys.versionId(bucket, key, row.getId());
        byte[] expected = Keys.number(row.getVersion());
        byte[] stored = rows.get(Family.VERSION_ID, rowKey);
        if (!Arrays.equals(stored, expected)) {
            // If another version has the same id, there is no repair, because either could be the right one.
            boolean other = stored != null && isValid(rowKey, stored);
            findings.problem(
                    name + " with id " + row.getId() + " is missing from the version id index",
                    other ? null : batch -> batch.put(Family.VERSION_ID, rowKey, expected));
        }
    }

    /** Checks that every index row points to a version with its id. */
    void checkIndex() {
        rows.forEach(Family.VERSION_ID, scan -> {
            findings.row();
            byte[] rowKey = scan.key();
            byte[] stale = scan.value();
            if (!isValid(rowKey, stale)) {
                findings.problem(
                        "the version id index has a stale row for key " + ObjectKey.of(Keys.keyOfVersionId(rowKey))
                                + " in bucket " + bucketOf(rowKey).value(),
                        batch -> {
                            // The repair of checkVersion may already have corrected the row.
                            if (Arrays.equals(batch.get(Family.VERSION_ID, rowKey), stale)) {
                                batch.delete(Family.VERSION_ID, rowKey);
                            }
                        });
            }
        });
    }

    private boolean isValid(byte[] rowKey, byte[] number) {
        byte[] key = Keys.keyOfVersionId(rowKey);
        ObjectRow row = versions.byNumber(
                bucketOf(rowKey), ObjectKey.of(key), ByteBuffer.wrap(number).getLong());
        return row != null
                && VersionRows.isIndexedById(row)
                && Arrays.equals(rowKey, Keys.versionId(bucketOf(rowKey), key, row.getId()));
    }

    private static BucketId bucketOf(byte[] rowKey) {
        return new BucketId(ByteBuffer.wrap(rowKey).getLong());
    }
}
