package flare.metadata.state;

import flare.metadata.codec.ValueCodec;
import flare.metadata.rows.BucketPrefixes;
import flare.metadata.rows.BucketRows;
import flare.metadata.rows.EntryBatch;
import flare.metadata.rows.Family;
import flare.metadata.rows.Keys;
import flare.metadata.rows.VersionRows;
import flare.metadata.wire.BucketRow;
import flare.metadata.wire.ObjectRow;
import flare.model.BucketId;
import flare.model.BucketInfo.Versioning;
import flare.model.Fault;
import flare.model.ObjectInfo;
import flare.model.ObjectKey;
import flare.model.VersionId;
import flare.model.VersionLock;
import flare.model.text.Durations;
import java.time.Duration;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Adds, removes and replaces the versions of a key, using the layout of {@link VersionRows}. Object lock is enforced
 * here, because every change to a version goes through this class (invariant I16 in invariants.md).
 */
final class VersionCommands {

    private final ApplyContext entry;
    private final EntryBatch batch;
    private final References references;
    private final VersionRows rows;
    private final AgeIndex ages;
    private final VersionTracker tracker;
    private final ChangeRecorder changes;
    private final HistoryRecorder history;

    VersionCommands(ApplyContext entry, References references) {
        this.entry = entry;
        this.batch = entry.batch();
        this.references = references;
        this.rows = new VersionRows(batch);
        this.ages = new AgeIndex(entry, rows);
        this.tracker = new VersionTracker(entry, rows);
        this.changes = new ChangeRecorder(entry);
        this.history = new HistoryRecorder(entry);
    }

    VersionTracker tracker() {
        return tracker;
    }

    VersionRows rows() {
        return rows;
    }

    /** Returns the id of a version that the current command writes, unless that version is a replica. */
    VersionId newId(BucketRow.Builder bucket) {
        return BucketRows.versioning(bucket) == Versioning.ENABLED
                ? VersionRows.localId(bucket, entry.version())
                : VersionId.NULL;
    }

    /** Rejects a new version that would exceed a quota. Space freed by replacing a null version is deducted. */
    void checkQuota(BucketRow.Builder bucket, ObjectKey key, VersionId added, long bytes) {
        BucketId id = new BucketId(bucket.getId());
        BucketPrefixes prefixes = batch.prefixes(id);
        if (!bucket.hasQuota() && !prefixes.hasQuota()) {
            return;
        }
        ObjectRow current = rows.current(id, key);
        ObjectRow replaced =
                !added.isNull() ? null : current != null && !current.getNamed() ? current : rows.olderNull(id, key);
        prefixes.checkQuotas(
                bucket, key, bytes - (replaced == null ? 0 : replaced.getSize()), replaced == null ? 1 : 0);
    }

    /** Rejects an upload while the bucket's history is above its limit. */
    void checkHistoryLimit(BucketRow.Builder bucket) {
        history.checkLimit(bucket);
    }

    /** Adds the row as its key's newest version. If it is a null version, it replaces any existing null version. */
    void add(BucketRow.Builder bucket, ObjectKey key, ObjectRow row) {
        ObjectRow before = rows.current(new BucketId(bucket.getId()), key);
        ObjectRow replaced = putNewest(bucket, key, row, before);
        history.recordAddition(bucket, key, row, before, replaced);
        indexById(bucket, key, row);
        if (row.hasProvenance()) {
            ages.afterReplica(bucket, key, row);
        }
        changes.recordAddition(bucket, key, row);
    }

    /** Adds a row with an earlier time, whose date the lifecycle worker may already have processed. */
    void addBackdated(BucketRow.Builder bucket, ObjectKey key, ObjectRow row) {
        add(bucket, key, row);
        ages.afterReplica(bucket, key, row);
    }

    /** Adds a late replica under the lowest of the numbers that are reserved below its successor. */
    void addInGap(BucketRow.Builder bucket, ObjectKey key, ObjectRow replica, ObjectRow successor) {
        int reserved = successor.getTracking().getReservedBelow();
        ObjectRow.Builder narrowed = successor.toBuilder();
        narrowed.getTrackingBuilder().setReservedBelow(reserved - 1);
        overwrite(bucket, key, narrowed.build());
        ObjectRow placed = assignNumber(key, replica, successor.getVersion() - reserved, 0);
        moveContent(replica, placed, false);
        putOlder(bucket, key, placed);
        indexById(bucket, key, placed);
        ages.afterReplica(bucket, key, placed);
        changes.recordAddition(bucket, key, placed);
    }

    /**
     * Adds a late replica, and then moves the newer versions above it. They must be listed oldest first.
     *
     * @param gaps the number of moved versions, starting with the oldest, that get reserved numbers below them
     */
    void addBelow(BucketRow.Builder bucket, ObjectKey key, ObjectRow replica, Iterable<ObjectRow> newer, int gaps) {
        add(bucket, key, replica);
        int moved = 0;
        for (ObjectRow row : newer) {
            renumber(bucket, key, row, moved++ < gaps ? Renumbering.GAP_SIZE : 0);
        }
        // Update the age index last, because the replica has its final predecessor only after the renumbering.
        ages.afterReplica(bucket, key, replica);
    }

    /** Makes a noncurrent version the newest. Clients see no change of the version itself, so nothing is logged. */
    private void renumber(BucketRow.Builder bucket, ObjectKey key, ObjectRow row, int reservedBelow) {
        deleteOlder(bucket, key, row);
        unindex(bucket, key, row);
        ObjectRow moved = assignNumber(key, row, entry.takeSpareVersions(reservedBelow + 1), reservedBelow);
        moveContent(row, moved, bucket.getRecorded());
        ObjectRow before = rows.current(new BucketId(bucket.getId()), key);
        putNewest(bucket, key, moved, before);
        history.recordRenumbering(bucket, key, row, before);
        indexById(bucket, key, moved);
        // Schedule a lifecycle check, because an expiration in flight uses the old number and will skip this version.
        ages.recheckNow(bucket, key, moved);
    }

    /** Returns the version's row with an unused number and the same id. */
    private ObjectRow assignNumber(ObjectKey key, ObjectRow row, long number, int reservedBelow) {
        ObjectRow.Builder moved = row.toBuilder().setVersion(number);
        moved.getTrackingBuilder().setReservedBelow(reservedBelow);
        if (row.getNamed()) {
            moved.setId(ValueCodec.id(row).toString());
        }
        // For a replica, this field records a local client's change, which makes a scan send it.
        if (row.getTracking().getChanged() == 0
                && !ValueCodec.decode(key, row, false).isReplicated()) {
            moved.getTrackingBuilder().setChanged(row.getVersion());
        }
        return moved.build();
    }

    /** @param keepOld true if the history may refer to the old number */
    private void moveContent(ObjectRow from, ObjectRow to, boolean keepOld) {
        if (from.getDeleteMarker()) {
            return;
        }
        if (keepOld) {
            references.putShared(to.getVersion(), references.extents(from.getVersion()));
        } else {
            references.move(from.getVersion(), to.getVersion());
        }
    }

    private void indexById(BucketRow.Builder bucket, ObjectKey key, ObjectRow row) {
        if (VersionRows.isIndexedById(row)) {
            batch.put(Family.VERSION_ID, idKey(bucket, key, row), Keys.number(row.getVersion()));
        }
    }

    /** Returns the null version that the row has replaced, if any. */
    private @Nullable ObjectRow putNewest(
            BucketRow.Builder bucket, ObjectKey key, ObjectRow row, @Nullable ObjectRow current) {
        BucketId id = new BucketId(bucket.getId());
        if (current != null && !current.getNamed() && !row.getNamed() && !row.getDeleteMarker()) {
            dropReplaced(bucket, key, current);
            byte[] rowKey = Keys.object(id, key);
            batch.put(Family.OBJECT, rowKey, row);
            ages.add(bucket, key, row);
            batch.space().object(bucket, rowKey, 0, row.getSize() - current.getSize());
            return current;
        }
        ObjectRow replaced = null;
        if (!row.getNamed()) {
            if (current != null && !current.getNamed()) {
                deleteCurrent(bucket, key, current);
                dropReplaced(bucket, key, current);
                replaced = current;
                current = null;
            } else if (bucket.getVersions() > 0) {
                replaced = rows.olderNull(id, key);
                if (replaced != null) {
                    deleteOlder(bucket, key, replaced);
                    dropReplaced(bucket, key, replaced);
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
        return replaced;
    }

    /**
     * Removes the version, and makes the next newest one current. Fails with ACCESS_DENIED if the version is locked.
     *
     * @param bypass true to bypass governance retention
     */
    void remove(BucketRow.Builder bucket, ObjectKey key, ObjectRow row, boolean bypass) {
        requireUnlocked(key, row, bypass);
        ObjectRow before = unlink(bucket, key, row, next -> tracker.markRestored(bucket, next));
        changes.recordRemoval(bucket, key, row);
        history.recordRemoval(bucket, key, row, before);
    }

    /**
     * Like {@link #remove}, but records nothing. The next version is not marked for replication either, because it would
     * replace the destination's good copy of the lost version.
     */
    void discard(BucketRow.Builder bucket, ObjectKey key, ObjectRow row) {
        requireUnlocked(key, row, false);
        unlink(bucket, key, row, next -> next);
        if (bucket.getRecorded()) {
            references.drop(row.getVersion());
        }
    }

    /** Returns the version that was current before. {@code promote} adapts the row that becomes current. */
    private @Nullable ObjectRow unlink(
            BucketRow.Builder bucket, ObjectKey key, ObjectRow row, UnaryOperator<ObjectRow> promote) {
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
                putCurrent(bucket, key, promote.apply(next));
            }
        }
        ages.afterRemoval(bucket, key, row);
        return current;
    }

    /** Fails with ACCESS_DENIED if the version is locked. */
    void requireUnlocked(ObjectKey key, ObjectRow row, boolean bypass) {
        VersionLock lock = ValueCodec.decode(row.getExtras()).lock();
        ApplyContext.require(!isLocked(row, bypass), Fault.ACCESS_DENIED, () -> lockedMessage(key, row, lock));
    }

    /** Returns true if a legal hold or retention protects the version. {@code bypass} ignores governance retention. */
    boolean isLocked(ObjectRow row, boolean bypass) {
        VersionLock lock = ValueCodec.decode(row.getExtras()).lock();
        return !lock.isNone() && lock.preventsDeletion(entry.lockTime(row), bypass);
    }

    /** Replaces the row of an existing version, for example to change its tags or lock. */
    void replace(BucketRow.Builder bucket, ObjectKey key, ObjectRow changed) {
        ObjectRow row = changed.getExtras().getLock().hasRetention() ? dateRetention(bucket, key, changed) : changed;
        ages.update(bucket, key, row);
        overwrite(bucket, key, row);
        changes.recordUpdate(bucket, key, row);
    }

    /** Returns the changed row with the record of when its retention was set, which an {@link ObjectInfo} does not have. */
    private ObjectRow dateRetention(BucketRow.Builder bucket, ObjectKey key, ObjectRow changed) {
        ObjectRow before =
                Objects.requireNonNull(rows.byNumber(new BucketId(bucket.getId()), key, changed.getVersion()));
        boolean isNew = !before.getExtras()
                .getLock()
                .getRetention()
                .equals(changed.getExtras().getLock().getRetention());
        long start = changed.getRetentionStartMillis();
        return changed.toBuilder()
                .setRetentionStartMillis(start == 0 ? before.getRetentionStartMillis() : start)
                .setRetentionVersion(
                        isNew && entry.timeGaps().isSetBack() ? entry.version() : before.getRetentionVersion())
                .build();
    }

    private void overwrite(BucketRow.Builder bucket, ObjectKey key, ObjectRow row) {
        BucketId id = new BucketId(bucket.getId());
        ObjectRow current = rows.current(id, key);
        if (current != null && current.getVersion() == row.getVersion()) {
            batch.put(Family.OBJECT, Keys.object(id, key), row);
            history.recordUpdate(bucket, key, row, current);
        } else {
            batch.put(Family.VERSION, Keys.version(id, key.bytes(), row.getVersion()), row);
        }
    }

    private String lockedMessage(ObjectKey key, ObjectRow row, VersionLock lock) {
        Duration gaps = entry.retentionDelay(row);
        String delay = gaps.isZero() ? "" : ", plus " + Durations.format(gaps) + " of downtime or clock jumps";
        return "Version " + ValueCodec.id(row) + " of " + key + " is protected by Object Lock"
                + lock.retention()
                        .map(retention -> " until " + retention.until() + " (" + retention.mode() + ")" + delay)
                        .orElse("")
                + (lock.hasLegalHold() ? " and has a legal hold" : "");
    }

    /**
     * Drops a replaced null version. It cannot be locked, because only a replica write adds a null version to a bucket
     * with object lock, and that write checks the lock first.
     */
    private void dropReplaced(BucketRow.Builder bucket, ObjectKey key, ObjectRow row) {
        if (isLocked(row, false)) {
            throw new IllegalStateException("Cannot replace version " + row.getVersion() + " because it is locked");
        }
        drop(bucket, key, row);
    }

    /** In a bucket with history, the caller must pass the extents on to a record. */
    private void drop(BucketRow.Builder bucket, ObjectKey key, ObjectRow row) {
        unindex(bucket, key, row);
        if (!row.getDeleteMarker() && !bucket.getRecorded()) {
            references.drop(row.getVersion());
        }
    }

    private void unindex(BucketRow.Builder bucket, ObjectKey key, ObjectRow row) {
        ages.remove(bucket, key, row);
        if (VersionRows.isIndexedById(row)) {
            batch.delete(Family.VERSION_ID, idKey(bucket, key, row));
        }
    }

    private static byte[] idKey(BucketRow.Builder bucket, ObjectKey key, ObjectRow row) {
        return Keys.versionId(new BucketId(bucket.getId()), key.bytes(), row.getId());
    }

    private void putCurrent(BucketRow.Builder bucket, ObjectKey key, ObjectRow row) {
        byte[] rowKey = Keys.object(new BucketId(bucket.getId()), key);
        batch.put(Family.OBJECT, rowKey, row);
        ages.add(bucket, key, row);
        batch.space().object(bucket, rowKey, 1, row.getSize());
    }

    private void deleteCurrent(BucketRow.Builder bucket, ObjectKey key, ObjectRow row) {
        byte[] rowKey = Keys.object(new BucketId(bucket.getId()), key);
        batch.delete(Family.OBJECT, rowKey);
        batch.space().object(bucket, rowKey, -1, -row.getSize());
    }

    private void putOlder(BucketRow.Builder bucket, ObjectKey key, ObjectRow row) {
        BucketId id = new BucketId(bucket.getId());
        byte[] rowKey = Keys.version(id, key.bytes(), row.getVersion());
        batch.put(Family.VERSION, rowKey, row);
        ages.add(bucket, key, row);
        batch.space().older(bucket, rowKey, 1, row.getSize());
        if (!row.getNamed()) {
            batch.put(Family.NULL_VERSION, Keys.object(id, key), Keys.number(row.getVersion()));
        }
    }

    private void deleteOlder(BucketRow.Builder bucket, ObjectKey key, ObjectRow row) {
        BucketId id = new BucketId(bucket.getId());
        byte[] rowKey = Keys.version(id, key.bytes(), row.getVersion());
        batch.delete(Family.VERSION, rowKey);
        batch.space().older(bucket, rowKey, -1, -row.getSize());
        if (!row.getNamed()) {
            batch.delete(Family.NULL_VERSION, Keys.object(id, key));
        }
    }
}
