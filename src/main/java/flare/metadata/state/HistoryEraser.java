package flare.metadata.state;

import flare.metadata.codec.HistoryCodec;
import flare.metadata.rows.EntryBatch;
import flare.metadata.rows.ExtentsBudget;
import flare.metadata.rows.Family;
import flare.metadata.rows.HistoryKeys;
import flare.metadata.rows.HistoryRows;
import flare.metadata.rows.Keys;
import flare.metadata.wire.HistoryJobRow;
import flare.metadata.wire.HistoryRecordRow;
import flare.metadata.wire.HistoryRow;
import flare.model.ObjectKey;
import java.time.Instant;
import java.util.List;
import java.util.OptionalLong;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/** Deletes records and the extents that they own. No remaining record refers to deleted extents (invariant U3). */
final class HistoryEraser {
    private final EntryBatch batch;
    private final HistoryRow.Builder history;
    private final HistoryRows rows;
    private final ExtentsBudget budget;
    private final long bucket;

    HistoryEraser(EntryBatch batch, HistoryRow.Builder history) {
        this.batch = batch;
        this.history = history;
        this.rows = new HistoryRows(batch, history);
        this.budget = new ExtentsBudget(batch);
        this.bucket = history.getBucket();
    }

    /** Deletes the records that have expired at {@code now}, and then the history if it is unused. Returns their number. */
    long trim(Instant now, int limit) {
        long count = 0;
        for (;
                count < limit
                        && !budget.isExhausted()
                        && rows.nextTrim().filter(due -> !due.isAfter(now)).isPresent();
                count++) {
            long sequence = history.getFirst();
            if (sequence == history.getNext()) {
                rows.jobs().forEach(job -> batch.delete(Family.HISTORY, HistoryKeys.job(bucket, job.getId())));
                batch.removeHistory(bucket);
                break;
            }
            HistoryRecordRow record = rows.record(sequence);
            invalidateUpTo(record, sequence);
            release(record, sequence);
            batch.delete(Family.HISTORY, HistoryKeys.record(bucket, sequence));
            history.setFirst(sequence + 1);
        }
        return count;
    }

    /** Makes the moment after the record the oldest one that can be restored. */
    void invalidateUpTo(HistoryRecordRow record, long sequence) {
        if (sequence >= history.getFirstValid()) {
            history.setFirstValid(sequence + 1)
                    .setOldestPoint(record.getPoint())
                    .setOldestMillis(rows.millis(record, sequence));
        }
    }

    /** Runs one step of a purge. Returns true if more remains. */
    boolean purge(HistoryJobRow.Builder job, int limit) {
        long bytes = history.getBytes();
        boolean more;
        if (job.hasKeys()) {
            more = purgeKeys(job, limit);
        } else {
            job.setExamined(job.getExamined() + trim(Instant.EPOCH, limit));
            more = history.getFirst() < history.getFirstValid();
        }
        job.getTotalsBuilder().setBytes(job.getTotals().getBytes() + bytes - history.getBytes());
        return more;
    }

    /** Empties the records instead of deleting them, because a search by point needs consecutive sequence numbers. */
    private boolean purgeKeys(HistoryJobRow.Builder job, int limit) {
        byte[] prefix = HistoryKeys.index(bucket, HistoryCodec.decode(job.getKeys()));
        byte[] from =
                job.getCursor().isEmpty() ? prefix : Keys.after(job.getCursor().toByteArray());
        List<byte[]> page = batch.firstKeys(Family.HISTORY, from, Keys.prefixEnd(prefix), limit);
        for (byte[] indexKey : page) {
            if (budget.isExhausted()) {
                return true;
            }
            long sequence = HistoryKeys.sequenceOf(indexKey);
            if (sequence < job.getStartSequence()) {
                HistoryRecordRow record = rows.record(sequence);
                release(record, sequence);
                putEmpty(record, sequence);
                job.setExamined(job.getExamined() + 1);
            }
            job.setCursor(ByteString.copyFrom(indexKey));
        }
        return page.size() == limit;
    }

    /**
     * Removes every reference to a version from the key's records, and keeps the key's other states. Returns true if a
     * record owned the version's content.
     */
    boolean discard(ObjectKey key, long version) {
        OptionalLong next = rows.firstChange(key.bytes(), history.getFirst());
        for (; next.isPresent(); next = rows.firstChange(key.bytes(), next.getAsLong() + 1)) {
            long sequence = next.getAsLong();
            HistoryRecordRow record = rows.record(sequence);
            boolean isOwner = record.getOwned() == version;
            boolean wasCurrent = record.getBefore().getVersion() == version;
            if (wasCurrent && (isOwner || record.getOwned() == 0)) {
                release(record, sequence);
                putEmpty(record, sequence);
            } else if (wasCurrent) {
                put(record.toBuilder().clearBefore(), sequence);
            } else if (isOwner) {
                releaseContent(record);
                put(record.toBuilder().clearOwned().clearOwnedBytes(), sequence);
            }
            if (isOwner) {
                return true;
            }
        }
        return false;
    }

    private void putEmpty(HistoryRecordRow record, long sequence) {
        put(
                HistoryRecordRow.newBuilder()
                        .setPoint(record.getPoint())
                        .setMillis(record.getMillis())
                        .setEarliestMillis(record.getEarliestMillis())
                        .setLatestMillis(record.getLatestMillis()),
                sequence);
    }

    private void put(HistoryRecordRow.Builder record, long sequence) {
        batch.put(Family.HISTORY, HistoryKeys.record(bucket, sequence), record.build());
    }

    private void release(HistoryRecordRow record, long sequence) {
        if (!record.getKey().isEmpty()) {
            batch.delete(
                    Family.HISTORY, HistoryKeys.index(bucket, record.getKey().toByteArray(), sequence));
        }
        releaseContent(record);
    }

    private void releaseContent(HistoryRecordRow record) {
        if (record.getOwned() != 0) {
            budget.charge(new References(batch).drop(record.getOwned()));
            history.setBytes(history.getBytes() - record.getOwnedBytes());
        }
    }
}
