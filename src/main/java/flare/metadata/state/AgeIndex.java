package flare.metadata.state;

import flare.metadata.codec.ValueCodec;
import flare.metadata.rows.EntryBatch;
import flare.metadata.rows.Family;
import flare.metadata.rows.Keys;
import flare.metadata.wire.BucketRowOrBuilder;
import flare.metadata.wire.ObjectRow;
import flare.model.BucketId;
import flare.model.ObjectExtras;
import flare.model.ObjectKey;
import flare.model.VersionLock.Retention;
import java.util.Optional;

/**
 * Which versions are how old, in buckets that ask for it: so that what is due can be read without all the rest. Each version has one
 * row by the time it was written. That row stands for the version's own age, and for when the one before it became noncurrent.
 *
 * <p>What makes a version due at another time than its age does has a row as well, a look: its tags change, its lock ends, it is its
 * key's newest again, or as a delete marker alone. Rows go with their version.
 */
final class AgeIndex {

    /** Looks that are wanted as soon as can be. */
    private static final long NOW = 0;

    private final ApplyContext entry;
    private final EntryBatch batch;
    private final VersionRows versions;

    AgeIndex(ApplyContext entry, VersionRows versions) {
        this.entry = entry;
        this.batch = entry.batch();
        this.versions = versions;
    }

    /** The version came, or has another place. */
    void add(BucketRowOrBuilder bucket, ObjectKey key, ObjectRow row) {
        if (bucket.getAged()) {
            batch.put(Family.AGE, ageKey(bucket, key, row), Keys.FIRST);
            retainedUntil(row)
                    .ifPresent(millis ->
                            batch.put(Family.AGE, recheckKey(bucket, key, row, millis), Keys.number(row.getVersion())));
        }
    }

    /** The version is gone. */
    void remove(BucketRowOrBuilder bucket, ObjectKey key, ObjectRow row) {
        if (bucket.getAged()) {
            batch.delete(Family.AGE, ageKey(bucket, key, row));
            retainedUntil(row).ifPresent(millis -> batch.delete(Family.AGE, recheckKey(bucket, key, row, millis)));
            byte[] now = recheckKey(bucket, key, row, NOW);
            if (batch.get(Family.AGE, now) != null) {
                batch.delete(Family.AGE, now);
            }
            if (bucket.getVersions() > 0) {
                recheckPredecessorIfMisdated(bucket, key, row);
            }
        }
    }

    /**
     * After the log's time was set back, a version can have a later date than its successor. When it is removed, its
     * predecessor becomes noncurrent since that earlier date, which the rules may have passed already.
     */
    private void recheckPredecessorIfMisdated(BucketRowOrBuilder bucket, ObjectKey key, ObjectRow removed) {
        BucketId id = new BucketId(bucket.getId());
        ObjectRow successor = versions.successor(id, key, removed.getVersion());
        if (successor != null && successor.getModifiedMillis() < removed.getModifiedMillis()) {
            ObjectRow predecessor = versions.predecessor(id, key, removed.getVersion());
            if (predecessor != null) {
                recheckNow(bucket, key, predecessor);
            }
        }
    }

    /** The version, whose row is still as it was, gets other tags or another lock. */
    void update(BucketRowOrBuilder bucket, ObjectKey key, ObjectRow row) {
        ObjectRow before =
                bucket.getAged() ? versions.byNumber(new BucketId(bucket.getId()), key, row.getVersion()) : null;
        if (before == null) {
            return;
        }
        retainedUntil(before).ifPresent(millis -> batch.delete(Family.AGE, recheckKey(bucket, key, before, millis)));
        add(bucket, key, row);
        ObjectExtras old = ValueCodec.decode(before.getExtras());
        ObjectExtras now = ValueCodec.decode(row.getExtras());
        boolean same = old.tags().equals(now.tags()) && old.lock().equals(now.lock());
        if (!same && !now.lock().preventsDeletion(entry.earliestNow(), false)) {
            recheckNow(bucket, key, row);
        }
    }

    /** A version has left others behind: one of them may be the newest now, or a delete marker alone. */
    void afterRemoval(BucketRowOrBuilder bucket, ObjectKey key, ObjectRow removed) {
        if (bucket.getAged() && bucket.getVersions() > 0) {
            BucketId id = new BucketId(bucket.getId());
            ObjectRow newest = versions.newest(id, key);
            if (newest != null && (newest.getVersion() < removed.getVersion() || versions.isAlone(id, key, newest))) {
                recheckNow(bucket, key, newest);
            }
        }
    }

    private void recheckNow(BucketRowOrBuilder bucket, ObjectKey key, ObjectRow row) {
        batch.put(Family.AGE, recheckKey(bucket, key, row, NOW), Keys.number(entry.version()));
    }

    /** When its lock ends by itself. */
    private static Optional<Long> retainedUntil(ObjectRow row) {
        return ValueCodec.decode(row.getExtras())
                .lock()
                .retention()
                .map(Retention::until)
                .map(until -> until.toEpochMilli());
    }

    private static byte[] ageKey(BucketRowOrBuilder bucket, ObjectKey key, ObjectRow row) {
        return Keys.age(new BucketId(bucket.getId()), row.getModifiedMillis(), row.getVersion(), key.bytes());
    }

    private static byte[] recheckKey(BucketRowOrBuilder bucket, ObjectKey key, ObjectRow row, long millis) {
        return Keys.recheck(new BucketId(bucket.getId()), millis, row.getVersion(), key.bytes());
    }
}
