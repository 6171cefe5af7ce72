package flare.metadata.state;

import flare.metadata.FeatureLevel;
import flare.metadata.codec.ChangeCodec;
import flare.metadata.codec.ValueCodec;
import flare.metadata.rows.ChangeRows;
import flare.metadata.rows.EntryBatch;
import flare.metadata.rows.Family;
import flare.metadata.wire.BucketRowOrBuilder;
import flare.metadata.wire.ChangeLogRow;
import flare.metadata.wire.ChangeRow;
import flare.metadata.wire.CountersRow;
import flare.metadata.wire.ObjectRow;
import flare.model.BucketId;
import flare.model.ObjectKey;
import flare.model.change.ChangeKind;
import flare.model.encryption.WrappedKey;
import java.time.Instant;
import java.util.concurrent.TimeUnit;

/** Appends each change of a logged bucket to its change log, in the same atomic write as the change (invariant EV1). */
final class ChangeRecorder {
    /** Leaves one value between two changes for replayed events. */
    private static final int SEQUENCER_STEP = 2;

    /** Prevents an overflow if the clock is absurdly far ahead. */
    private static final long MAX_SEQUENCER_MILLIS =
            Instant.parse("2250-01-01T00:00:00Z").toEpochMilli();

    private final ApplyContext entry;

    ChangeRecorder(ApplyContext entry) {
        this.entry = entry;
    }

    void recordAddition(BucketRowOrBuilder bucket, ObjectKey key, ObjectRow version) {
        if (bucket.getLogged()) {
            append(bucket, key, version, entry.origin().kindOfAddition(version.getDeleteMarker()));
        }
    }

    void recordRemoval(BucketRowOrBuilder bucket, ObjectKey key, ObjectRow version) {
        if (bucket.getLogged()) {
            append(bucket, key, version, ChangeKind.DELETE);
        }
    }

    void recordUpdate(BucketRowOrBuilder bucket, ObjectKey key, ObjectRow version) {
        if (bucket.getLogged()) {
            entry.origin().kindOfUpdate().ifPresent(kind -> append(bucket, key, version, kind));
        }
    }

    private void append(BucketRowOrBuilder bucket, ObjectKey key, ObjectRow version, ChangeKind kind) {
        EntryBatch batch = entry.batch();
        BucketId id = new BucketId(bucket.getId());
        ChangeLogRow.Builder log = new ChangeRows(batch).existingLog(id).toBuilder();
        ChangeRow change = describe(entry.origin(), kind, key, version, entry.nowMillis())
                .setVersionId(
                        bucket.getVersioning().isEmpty()
                                ? ""
                                : ValueCodec.id(version).toString())
                .setNumber(entry.version())
                .setSequencer(issueSequencer(entry))
                .setObjectBytesBefore(log.getObjectBytes())
                .build();
        batch.put(Family.CHANGE, ChangeRows.changeKey(id.value(), log.getNext()), change);
        log.setNext(log.getNext() + 1)
                .setBytes(log.getBytes() + ChangeRows.storedBytes(change))
                .setObjectBytes(log.getObjectBytes() + (kind.createsObject() ? version.getSize() : 0));
        batch.put(Family.CHANGE, ChangeRows.logKey(id), log.build());
    }

    /** Copies the properties that readers need. The version's data key is never copied. */
    static ChangeRow.Builder describe(
            ChangeOrigin origin, ChangeKind kind, ObjectKey key, ObjectRow version, long nowMillis) {
        ChangeRow.Builder change = ChangeRow.newBuilder()
                .setKind(kind.name())
                .setSource(origin.source().name())
                .setKey(ValueCodec.bytes(key))
                .setTimeMillis(nowMillis)
                .setAgeMillis(nowMillis - version.getModifiedMillis())
                .setDeleteMarker(version.getDeleteMarker())
                .setSize(version.getSize())
                .setEtag(version.getEtag())
                .setAttributes(version.getAttributes())
                .setNeedsCustomerKey(
                        version.getExtras().getEncryption().getMode().equals(WrappedKey.Mode.SSE_C.name()));
        if (version.getExtras().hasLock()) {
            change.setLock(version.getExtras().getLock());
        }
        origin.cause().ifPresent(cause -> change.setCause(ChangeCodec.encode(cause)));
        return change;
    }

    /**
     * Returns the sequencer of the next event. Consumers compare sequencers with values from MinIO or another site, so they
     * follow the log time in nanoseconds, as MinIO's follow its clock. They rise even if the time is set back.
     *
     * <p>Returns 0 below their feature level. An older leader sends the much lower version numbers, so all nodes must use
     * those for as long as one can be elected.
     */
    static long issueSequencer(ApplyContext entry) {
        CountersRow.Builder counters = entry.batch().counters();
        if (counters.getLastSequencer() != 0 || entry.hasLevel(FeatureLevel.TIME_SEQUENCERS)) {
            long nanos = TimeUnit.MILLISECONDS.toNanos(Math.min(entry.nowMillis(), MAX_SEQUENCER_MILLIS));
            counters.setLastSequencer(
                    Math.max(counters.getLastSequencer() + SEQUENCER_STEP, Math.max(nanos, entry.version())));
        }
        return counters.getLastSequencer();
    }
}
