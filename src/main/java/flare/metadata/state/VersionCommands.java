package flare.metadata.state;

import flare.metadata.codec.ValueCodec;
import flare.metadata.rows.EntryBatch;
import flare.metadata.rows.Family;
import flare.metadata.rows.Keys;
import flare.metadata.wire.BucketRow;
import flare.metadata.wire.ObjectRow;
import flare.model.BucketId;
import flare.model.BucketInfo.Versioning;
import flare.model.Fault;
import flare.model.ObjectKey;
import flare.model.VersionLock;

/**
 * How the versions of one key follow each other; the places of their rows are those of {@link VersionRows}. The only place where
 * versions leave the state, and so where locked ones are kept, whoever asks.
 */
final class VersionCommands {

    private final ApplyContext entry;
    private final EntryBatch batch;
    private final References references;
    private final VersionRows rows;
    private final AgeIndex ages;

    VersionCommands(ApplyContext entry, References references) {
        this.entry = entry;
        this.batch = entry.batch();
        this.references = references;
        this.rows = new VersionRows(batch);
        this.ages = new AgeIndex(entry, rows);
    }

    VersionRows rows() {
        return rows;
    }

    /** Whether a version that is written now gets an id of its own. */
    static boolean assignsVersionIds(BucketRow.Builder bucket) {
        return BucketCommands.versioning(bucket) == Versioning.ENABLED;
    }

    /** Refuses another version of the key that the bucket has no room for. It may take the place of the null version. */
    void checkQuota(BucketRow.Builder bucket, ObjectKey key, long bytes) {
        if (!bucket.hasQuota()) {
            return;
        }
        BucketId id = new BucketId(bucket.getId());
        ObjectRow current = rows.current(id, key);
        ObjectRow replaced = assignsVersionIds(bucket)
                ? null
                : current != null && !current.getNamed() ? current : rows.olderNull(id, key);
        Quotas.check(bucket, bytes - (replaced == null ? 0 : replaced.getSize()), replaced == null ? 1 : 0);
    }

    /**
     * Makes the row its key's newest. One with an id of its own keeps what was there; a null version takes the place of the
     * null version before it, wherever that is.
     */
    void add(BucketRow.Builder bucket, ObjectKey key, ObjectRow row) {
        BucketId id = new BucketId(bucket.getId());
        ObjectRow current = rows.current(id, key);
        if (current != null && !current.getNamed() && !row.getNamed() && !row.getDeleteMarker()) {
            dropReplaced(bucket, key, current);
            byte[] rowKey = Keys.object(id, key);
            batch.put(Family.OBJECT, rowKey, row);
            ages.add(bucket, key, row);
            batch.space().object(bucket, rowKey, row.getSize() - current.getSize());
            return;
        }
        if (!row.getNamed()) {
            if (current != null && !current.getNamed()) {
                deleteCurrent(bucket, key, current);
                dropReplaced(bucket, key, current);
                current = null;
            } else if (bucket.getVersions() > 0) {
                ObjectRow old = rows.olderNull(id, key);
                if (old != null) {
                    deleteOlder(bucket, key, old);
                    dropReplaced(bucket, key, old);
                }
            }
        }
        if (current != null) {
            deleteCurrent(bucket, key, current);
            putOlder(bucket, key, current);
        }
        if (row.getDeleteMarker()) {
            putOlder(bucket, key, row);
        } else {
            putCurrent(bucket, key, row);
        }
    }

    /**
     * Removes exactly this version; the next newest takes its place. ACCESS_DENIED while it is locked.
     *
     * @param bypass whether governance is lifted
     */
    void remove(BucketRow.Builder bucket, ObjectKey key, ObjectRow row, boolean bypass) {
        VersionLock lock = ValueCodec.decode(row.getExtras()).lock();
        ApplyContext.require(!isLocked(row, bypass), Fault.ACCESS_DENIED, () -> lockedMessage(key, row, lock));
        BucketId id = new BucketId(bucket.getId());
        ObjectRow current = rows.current(id, key);
        boolean isCurrent = current != null && current.getVersion() == row.getVersion();
        if (isCurrent) {
            deleteCurrent(bucket, key, row);
        } else {
            deleteOlder(bucket, key, row);
        }
        drop(bucket, key, row);
        if ((isCurrent || current == null) && bucket.getVersions() > 0) {
            ObjectRow next = rows.newestOlder(id, key);
            if (next != null && !next.getDeleteMarker()) {
                deleteOlder(bucket, key, next);
                putCurrent(bucket, key, next);
            }
        }
        ages.afterRemoval(bucket, key, row);
    }

    /** @param bypass whether governance is lifted */
    boolean isLocked(ObjectRow row, boolean bypass) {
        return ValueCodec.decode(row.getExtras()).lock().preventsDeletion(entry.earliestNow(), bypass);
    }

    /** The row with another content in the same place. */
    void replace(BucketRow.Builder bucket, ObjectKey key, ObjectRow row) {
        BucketId id = new BucketId(bucket.getId());
        ObjectRow current = rows.current(id, key);
        ages.update(bucket, key, row);
        if (current != null && current.getVersion() == row.getVersion()) {
            batch.put(Family.OBJECT, Keys.object(id, key), row);
        } else {
            batch.put(Family.VERSION, Keys.version(id, key.bytes(), row.getVersion()), row);
        }
    }

    private static String lockedMessage(ObjectKey key, ObjectRow row, VersionLock lock) {
        return "version " + ValueCodec.id(row) + " of " + key + " is locked"
                + lock.retention()
                        .map(retention -> " until " + retention.until() + " (" + retention.mode() + ")")
                        .orElse("")
                + (lock.hasLegalHold() ? ", by a legal hold" : "")
                + ", and stays";
    }

    /** A null version that another takes the place of. Buckets with object lock name all that is written, and replace none. */
    private void dropReplaced(BucketRow.Builder bucket, ObjectKey key, ObjectRow row) {
        if (isLocked(row, false)) {
            throw new IllegalStateException("version " + row.getVersion() + " is locked and would be replaced");
        }
        drop(bucket, key, row);
    }

    private void drop(BucketRow.Builder bucket, ObjectKey key, ObjectRow row) {
        ages.remove(bucket, key, row);
        if (!row.getDeleteMarker()) {
            references.drop(row.getVersion());
        }
    }

    private void putCurrent(BucketRow.Builder bucket, ObjectKey key, ObjectRow row) {
        byte[] rowKey = Keys.object(new BucketId(bucket.getId()), key);
        batch.put(Family.OBJECT, rowKey, row);
        ages.add(bucket, key, row);
        countObjects(bucket, 1);
        batch.space().object(bucket, rowKey, row.getSize());
    }

    private void deleteCurrent(BucketRow.Builder bucket, ObjectKey key, ObjectRow row) {
        byte[] rowKey = Keys.object(new BucketId(bucket.getId()), key);
        batch.delete(Family.OBJECT, rowKey);
        countObjects(bucket, -1);
        batch.space().object(bucket, rowKey, -row.getSize());
    }

    private void countObjects(BucketRow.Builder bucket, int change) {
        bucket.setObjects(bucket.getObjects() + change);
        batch.counters().setObjects(batch.counters().getObjects() + change);
    }

    private void putOlder(BucketRow.Builder bucket, ObjectKey key, ObjectRow row) {
        BucketId id = new BucketId(bucket.getId());
        byte[] rowKey = Keys.version(id, key.bytes(), row.getVersion());
        batch.put(Family.VERSION, rowKey, row);
        ages.add(bucket, key, row);
        bucket.setVersions(bucket.getVersions() + 1);
        batch.space().older(bucket, rowKey, row.getSize());
        if (!row.getNamed()) {
            batch.put(Family.NULL_VERSION, Keys.object(id, key), Keys.number(row.getVersion()));
        }
    }

    private void deleteOlder(BucketRow.Builder bucket, ObjectKey key, ObjectRow row) {
        BucketId id = new BucketId(bucket.getId());
        byte[] rowKey = Keys.version(id, key.bytes(), row.getVersion());
        batch.delete(Family.VERSION, rowKey);
        bucket.setVersions(bucket.getVersions() - 1);
        batch.space().older(bucket, rowKey, -row.getSize());
        if (!row.getNamed()) {
            batch.delete(Family.NULL_VERSION, Keys.object(id, key));
        }
    }
}
