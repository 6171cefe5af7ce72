package flare.metadata.state;

import flare.metadata.FeatureLevel;
import flare.metadata.codec.HistoryCodec;
import flare.metadata.codec.LogTime;
import flare.metadata.codec.ValueCodec;
import flare.metadata.query.RestoreScan;
import flare.metadata.rows.BucketRecovery;
import flare.metadata.rows.EntryBatch;
import flare.metadata.rows.Family;
import flare.metadata.rows.HistoryKeys;
import flare.metadata.rows.HistoryRows;
import flare.metadata.rows.Keys;
import flare.metadata.wire.BucketRow;
import flare.metadata.wire.BucketRowOrBuilder;
import flare.metadata.wire.DeletedBucketRow;
import flare.metadata.wire.HistoryRecordRow;
import flare.metadata.wire.HistoryRow;
import flare.metadata.wire.HistoryRowOrBuilder;
import flare.metadata.wire.ObjectRow;
import flare.metadata.wire.TimeResetRow;
import flare.model.BucketId;
import flare.model.BucketInfo.Document;
import flare.model.BucketInfo.DocumentKind;
import flare.model.ObjectKey;
import flare.model.history.HistoryChange.Kind;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * Records a bucket's changes in its history, in the same atomic write as each change.
 *
 * <p>A record takes over the extents that its change would have released. It never precedes a record that refers to those
 * extents, so records can safely be deleted oldest first (invariant U3).
 */
final class HistoryRecorder {
    /** The documents that a fork inherits. They determine how it stores objects, and none of them grants access. */
    private static final List<DocumentKind> INHERITED = List.of(
            DocumentKind.DISK_CLASS,
            DocumentKind.ENCRYPTION,
            DocumentKind.NO_LEADING_SLASHES,
            DocumentKind.OWNERSHIP_CONTROLS,
            DocumentKind.PUBLIC_ACCESS_BLOCK);

    private final ApplyContext entry;
    private final EntryBatch batch;

    HistoryRecorder(ApplyContext entry) {
        this.entry = entry;
        this.batch = entry.batch();
    }

    /** Starts to record the bucket's changes, unless they are recorded already. Returns its history. */
    HistoryRow.Builder start(BucketRow.Builder bucket) {
        HistoryRow.Builder history = batch.history(bucket.getId());
        if (history == null) {
            history = HistoryRow.newBuilder()
                    .setBucket(bucket.getId())
                    .setName(bucket.getName())
                    .setOwner(bucket.getOwner());
            batch.addHistory(history);
        }
        if (!bucket.getRecorded()) {
            bucket.setRecorded(true);
            history.setOldestPoint(entry.version()).setOldestMillis(entry.nowMillis());
        }
        return history;
    }

    /** Enables the history of a new bucket if the cluster has a default period. */
    void startByDefault(BucketRow.Builder bucket) {
        long keepMillis = HistoryRows.defaultKeepMillis(batch);
        if (keepMillis > 0) {
            start(bucket).setKeepMillis(keepMillis);
        }
    }

    /** Stops recording. All records become invalid, because the versions that they refer to can now lose their content. */
    void stop(HistoryRow.Builder history) {
        history.setKeepMillis(0).setMaxBytes(0).setFirstValid(history.getNext());
        BucketRow.Builder bucket = batch.bucket(new BucketId(history.getBucket()));
        if (bucket != null) {
            bucket.setRecorded(false);
        }
    }

    void checkLimit(BucketRowOrBuilder bucket) {
        if (bucket.getRecorded()) {
            HistoryRows.checkLimit(bucket, historyOf(bucket));
        }
    }

    /** @param replaced the null version that {@code added} has replaced */
    void recordAddition(
            BucketRowOrBuilder bucket,
            ObjectKey key,
            ObjectRow added,
            @Nullable ObjectRow before,
            @Nullable ObjectRow replaced) {
        if (!bucket.getRecorded()) {
            return;
        }
        boolean marker = added.getDeleteMarker();
        HistoryRecordRow.Builder record = before == null
                ? describe(marker ? Kind.INTERNAL : Kind.CREATED, added)
                : describe(marker ? Kind.DELETED : Kind.OVERWRITTEN, before);
        append(bucket, key, before, own(record, replaced));
    }

    void recordRemoval(BucketRowOrBuilder bucket, ObjectKey key, ObjectRow removed, @Nullable ObjectRow before) {
        if (bucket.getRecorded()) {
            boolean wasCurrent = before != null && before.getVersion() == removed.getVersion();
            append(
                    bucket,
                    key,
                    before,
                    own(describe(wasCurrent ? Kind.DELETED : Kind.VERSION_DELETED, removed), removed));
        }
    }

    /** Records a change of the current version, unless it affects nothing that a restore brings back. */
    void recordUpdate(BucketRowOrBuilder bucket, ObjectKey key, ObjectRow updated, ObjectRow before) {
        if (bucket.getRecorded() && !RestoreScan.restorable(updated).equals(RestoreScan.restorable(before))) {
            append(bucket, key, before, describe(Kind.UPDATED, updated));
        }
    }

    /** Keeps the extents under a version's old number. They add no bytes, because the version still exists. */
    void recordRenumbering(BucketRowOrBuilder bucket, ObjectKey key, ObjectRow old, @Nullable ObjectRow before) {
        if (bucket.getRecorded()) {
            append(bucket, key, before, own(describe(Kind.INTERNAL, old), old).clearOwnedBytes());
        }
    }

    /** Must be called while the bucket still has its documents. */
    void recordBucketDeletion(BucketId bucket) {
        HistoryRow.Builder history = batch.history(bucket.value());
        if (history != null) {
            DeletedBucketRow.Builder deleted =
                    DeletedBucketRow.newBuilder().setPoint(entry.version()).setMillis(entry.nowMillis());
            inheritedDocuments(history)
                    .forEach((kind, document) -> deleted.addDocumentsBuilder()
                            .setKind(kind.name())
                            .setDocument(ByteString.copyFrom(document.bytes())));
            if (entry.hasLevel(FeatureLevel.RECOVERED_SETTINGS)) {
                new BucketRecovery(batch).save(Objects.requireNonNull(batch.bucket(bucket)), deleted);
            }
            history.setDeleted(deleted);
        }
    }

    Map<DocumentKind, Document> inheritedDocuments(HistoryRowOrBuilder history) {
        Map<DocumentKind, Document> documents = new EnumMap<>(DocumentKind.class);
        history.getDeleted()
                .getDocumentsList()
                .forEach(each -> documents.put(
                        DocumentKind.valueOf(each.getKind()),
                        new Document(each.getDocument().toByteArray())));
        for (DocumentKind kind : INHERITED) {
            byte[] document = batch.get(Family.DOCUMENT, Keys.document(new BucketId(history.getBucket()), kind.name()));
            if (document != null) {
                documents.put(kind, new Document(document));
            }
        }
        return documents;
    }

    /** Keeps the times of all histories in order after the log time was set back. */
    void recordTimeReset(long millis) {
        HistoryRows.forEach(batch, stored -> {
            HistoryRow.Builder history = Objects.requireNonNull(batch.history(stored.getBucket()));
            List<TimeResetRow> relevant = history.getResetsList().stream()
                    .filter(reset -> reset.getSequence() > history.getFirst() && reset.getMillis() < millis)
                    .toList();
            history.clearResets()
                    .addAllResets(relevant)
                    .setOldestMillis(Math.min(history.getOldestMillis(), millis))
                    .setJobEndedMillis(Math.min(history.getJobEndedMillis(), millis));
            if (relevant.stream().noneMatch(reset -> reset.getSequence() == history.getNext())) {
                history.addResetsBuilder().setSequence(history.getNext()).setMillis(millis);
            }
            if (history.getDeleted().getMillis() > millis) {
                history.getDeletedBuilder().setMillis(millis);
            }
        });
    }

    private HistoryRecordRow.Builder describe(Kind kind, ObjectRow version) {
        return HistoryRecordRow.newBuilder()
                .setPoint(entry.version())
                .setMillis(entry.nowMillis())
                .setKind(kind.name())
                .setSource(entry.origin().historySource().name())
                .setSize(version.getSize());
    }

    private static HistoryRecordRow.Builder own(HistoryRecordRow.Builder record, @Nullable ObjectRow released) {
        return released == null || released.getDeleteMarker()
                ? record
                : record.setOwned(released.getVersion()).setOwnedBytes(released.getSize());
    }

    private void append(
            BucketRowOrBuilder bucket, ObjectKey key, @Nullable ObjectRow before, HistoryRecordRow.Builder record) {
        HistoryRow.Builder history = historyOf(bucket);
        if (before != null) {
            record.setBefore(before);
        }
        addTimeBounds(record);
        entry.origin()
                .author()
                .filter(author -> entry.hasLevel(FeatureLevel.HISTORY_AUTHORS))
                .ifPresent(author -> record.setAuthor(HistoryCodec.encode(author)));
        long sequence = history.getNext();
        batch.put(
                Family.HISTORY,
                HistoryKeys.record(bucket.getId(), sequence),
                record.setKey(ValueCodec.bytes(key)).build());
        batch.put(Family.HISTORY, HistoryKeys.index(bucket.getId(), key.bytes(), sequence), Keys.FIRST);
        history.setNext(sequence + 1).setBytes(history.getBytes() + record.getOwnedBytes());
    }

    /** Records when the change may really have happened, if a clock disagrees with its date. */
    private void addTimeBounds(HistoryRecordRow.Builder record) {
        LogTime time = entry.stamped();
        boolean mayBeLate =
                time.witnessedMillis() > 0 && entry.nowMillis() - time.stampMillis() > LogTime.PRECISION.toMillis();
        boolean mayBeEarly = time.latestMillis() > entry.nowMillis();
        if ((mayBeLate || mayBeEarly) && entry.recordsTimeGaps()) {
            record.setEarliestMillis(mayBeLate ? time.stampMillis() : 0)
                    .setLatestMillis(mayBeEarly ? time.latestMillis() : 0);
        }
    }

    private HistoryRow.Builder historyOf(BucketRowOrBuilder bucket) {
        return Objects.requireNonNull(
                batch.history(bucket.getId()), () -> "The history of bucket " + bucket.getName() + " is missing");
    }
}
