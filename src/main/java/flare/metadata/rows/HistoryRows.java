package flare.metadata.rows;

import flare.metadata.codec.HistoryCodec;
import flare.metadata.wire.BucketRow;
import flare.metadata.wire.BucketRowOrBuilder;
import flare.metadata.wire.HistoryJobRow;
import flare.metadata.wire.HistoryRecordRow;
import flare.metadata.wire.HistoryRow;
import flare.metadata.wire.HistoryRowOrBuilder;
import flare.metadata.wire.TimeResetRow;
import flare.model.BucketId;
import flare.model.BucketName;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.TimeGaps;
import flare.model.history.BucketHistory;
import flare.model.history.Moment;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the history of one bucket. Its records have consecutive sequence numbers, and their points and times never
 * decrease. The state of a key at a point is the {@code before} of its first record after that point. Without such a record,
 * it is the current object (invariant U2).
 */
public final class HistoryRows {
    /** An unused history remains this long after its last job, so that the job's result can be read. */
    private static final Duration RESULT_LIFETIME = Duration.ofHours(1);

    /** Limits the search for the ends of a run of changes whose dates are uncertain. */
    private static final int MAX_UNCERTAIN = 10_000;

    private final RowReader rows;
    private final HistoryRowOrBuilder state;
    private final long bucket;
    private @Nullable TimeGaps gaps;

    public HistoryRows(RowReader rows, HistoryRowOrBuilder state) {
        this.rows = rows;
        this.state = state;
        this.bucket = state.getBucket();
    }

    public static @Nullable HistoryRow find(RowReader rows, long bucket) {
        return rows.read(Family.HISTORY, HistoryKeys.state(bucket), HistoryRow.parser());
    }

    public static FlareException notFound(BucketId bucket) {
        return new FlareException(
                Fault.NO_SUCH_CONFIGURATION, "The bucket with id " + bucket.value() + " has no history");
    }

    /** Visits up to {@code limit} histories whose bucket id is greater than {@code after}. */
    public static void forEach(RowReader rows, long after, int limit, Consumer<HistoryRow> action) {
        try (RowScan scan = rows.scan(Family.HISTORY, Keys.after(HistoryKeys.state(after)), Keys.number(1))) {
            for (int count = 0; count < limit && scan.next(); count++) {
                action.accept(EntryBatch.parse(Family.HISTORY, scan.value(), HistoryRow.parser()));
            }
        }
    }

    public static void forEach(RowReader rows, Consumer<HistoryRow> action) {
        forEach(rows, 0, Integer.MAX_VALUE, action);
    }

    /** Returns the period for new buckets, or 0. */
    public static long defaultKeepMillis(RowReader rows) {
        byte[] row = rows.get(Family.META, Keys.DEFAULT_HISTORY);
        return row == null ? 0 : ByteBuffer.wrap(row).getLong();
    }

    /** Rejects an upload if the history is above its limit. History is never dropped to make space (invariant U4). */
    public static void checkLimit(BucketRowOrBuilder bucket, HistoryRowOrBuilder history) {
        long max = maxBytes(bucket, history);
        if (max > 0 && history.getBytes() > max) {
            throw new FlareException(
                    Fault.QUOTA_EXCEEDED,
                    "The history of bucket " + bucket.getName() + " holds " + history.getBytes()
                            + " bytes, more than its limit of " + max
                            + ". An administrator can raise the limit or purge the history with 'flare history'");
        }
    }

    private static long maxBytes(@Nullable BucketRowOrBuilder bucket, HistoryRowOrBuilder history) {
        if (bucket == null || history.getKeepMillis() == 0) {
            return 0;
        }
        return history.getMaxBytes() > 0
                ? history.getMaxBytes()
                : bucket.getQuota().getMaxBytes();
    }

    public BucketHistory describe() {
        long max = maxBytes(rows.read(Family.BUCKET, Keys.number(bucket), BucketRow.parser()), state);
        return new BucketHistory(
                new BucketId(bucket),
                new BucketName(state.getName()),
                Duration.ofMillis(state.getKeepMillis()),
                max == 0 ? Optional.empty() : Optional.of(max),
                state.getBytes(),
                state.getNext() - state.getFirst(),
                state.getNext(),
                state.getFirstValid() - state.getFirst(),
                new Moment(state.getOldestPoint(), Instant.ofEpochMilli(state.getOldestMillis())),
                state.hasDeleted()
                        ? Optional.of(new Moment(
                                state.getDeleted().getPoint(),
                                Instant.ofEpochMilli(state.getDeleted().getMillis())))
                        : Optional.empty(),
                runningJob().map(HistoryCodec::decode),
                nextTrim());
    }

    public HistoryRecordRow record(long sequence) {
        return rows.existing(
                Family.HISTORY,
                HistoryKeys.record(bucket, sequence),
                HistoryRecordRow.parser(),
                () -> "Record " + sequence + " of the history of " + state.getName() + " is missing");
    }

    /** Visits the records from {@code from} (inclusive) to {@code to} (exclusive) with their sequence numbers. */
    public void forEachRecord(long from, long to, ObjLongConsumer<HistoryRecordRow> action) {
        rows.forEach(
                Family.HISTORY,
                HistoryKeys.record(bucket, from),
                HistoryKeys.record(bucket, Math.max(from, to)),
                scan -> action.accept(
                        EntryBatch.parse(Family.HISTORY, scan.value(), HistoryRecordRow.parser()),
                        HistoryKeys.sequenceOf(scan.key())));
    }

    /** Returns the sequence number of the key's first record at or after {@code from}. */
    public OptionalLong firstChange(byte[] key, long from) {
        try (RowScan scan = rows.scan(
                Family.HISTORY, HistoryKeys.index(bucket, key, from), HistoryKeys.index(bucket, key, Long.MAX_VALUE))) {
            return scan.next() ? OptionalLong.of(HistoryKeys.sequenceOf(scan.key())) : OptionalLong.empty();
        }
    }

    /** Returns the sequence numbers of up to {@code limit} records of the key, starting at {@code from}. */
    public List<Long> changes(byte[] key, long from, int limit) {
        List<Long> sequences = new ArrayList<>();
        try (RowScan scan = rows.scan(
                Family.HISTORY, HistoryKeys.index(bucket, key, from), HistoryKeys.index(bucket, key, Long.MAX_VALUE))) {
            while (sequences.size() < limit && scan.next()) {
                sequences.add(HistoryKeys.sequenceOf(scan.key()));
            }
        }
        return sequences;
    }

    /** Returns the record's time. A time that a later reset has shown to be in the future counts as the time of that reset. */
    public long millis(HistoryRecordRow record, long sequence) {
        long millis = record.getMillis();
        for (TimeResetRow reset : state.getResetsList()) {
            millis = sequence < reset.getSequence() ? Math.min(millis, reset.getMillis()) : millis;
        }
        return millis;
    }

    /** Fails unless the state at the point is known. */
    public void requireValid(long point, long currentPoint) {
        requireCovered(point >= state.getOldestPoint() && point <= currentPoint, "Point " + point);
    }

    private void requireCovered(boolean covered, String moment) {
        if (state.getKeepMillis() == 0) {
            throw notFound(new BucketId(bucket));
        }
        if (!covered) {
            throw new FlareException(
                    Fault.INVALID_ARGUMENT,
                    moment + " is outside the history of bucket " + state.getName() + ", which reaches "
                            + describe().describeRange());
        }
    }

    /**
     * Returns the last point at which the bucket still had its state of the given time. Fails with the nearest points if
     * the clocks do not tell which changes came before that time.
     */
    public long pointAt(Instant time, long currentPoint) {
        long millis = time.toEpochMilli();
        requireCovered(millis >= state.getOldestMillis(), time.toString());
        long sequence = search(each -> millis(record(each), each) > millis);
        // Changes are in order, so a change that is certainly on one side of the time vouches for all beyond it.
        long first = sequence;
        while (first > Math.max(state.getFirstValid(), sequence - MAX_UNCERTAIN) && mayFollow(first - 1, millis)) {
            first--;
        }
        long end = sequence;
        while (end < Math.min(state.getNext(), sequence + MAX_UNCERTAIN) && mayPrecede(end, millis)) {
            end++;
        }
        long point = pointBefore(first, currentPoint);
        if (first < end) {
            throw uncertain(
                    time,
                    "a clock was wrong or unknown",
                    "Point " + point + " is before the changes in doubt, and point " + pointBefore(end, currentPoint)
                            + " is after them");
        } else if (gaps().contains(time)) {
            throw uncertain(
                    time, "the store was down or its clock jumped", "If the store was down, use --point " + point);
        }
        return point;
    }

    private boolean mayFollow(long sequence, long millis) {
        return record(sequence).getLatestMillis() > millis;
    }

    private boolean mayPrecede(long sequence, long millis) {
        HistoryRecordRow record = record(sequence);
        return millis(record, sequence) != record.getMillis()
                || (record.getEarliestMillis() != 0 && record.getEarliestMillis() <= millis);
    }

    private long pointBefore(long sequence, long currentPoint) {
        return sequence == state.getNext() ? currentPoint : record(sequence).getPoint() - 1;
    }

    private static FlareException uncertain(Instant time, String reason, String points) {
        return new FlareException(
                Fault.INVALID_ARGUMENT,
                "Cannot tell which changes came after " + time + ", because " + reason + ". " + points
                        + ". 'flare history list' shows the point of each change");
    }

    /** Returns the sequence number of the first valid record after the point, or the next unused number. */
    public long sequenceAfter(long point) {
        return search(sequence -> record(sequence).getPoint() > point);
    }

    private long search(LongPredicate isLater) {
        long low = state.getFirstValid();
        long high = state.getNext();
        while (low < high) {
            long middle = (low + high) >>> 1;
            if (isLater.test(middle)) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }

    /** Returns the time from which the oldest record may be deleted, or else the unused history itself. */
    public Optional<Instant> nextTrim() {
        long first = state.getFirst();
        if (first < state.getFirstValid()) {
            return Optional.of(Instant.EPOCH);
        } else if (runningJob().filter(job -> first >= job.getPointSequence()).isPresent()) {
            return Optional.empty();
        } else if (first < state.getNext()) {
            Instant changed = Instant.ofEpochMilli(millis(record(first), first));
            return Optional.of(gaps().end(changed, Duration.ofMillis(state.getKeepMillis())));
        }
        return state.getKeepMillis() == 0 || state.hasDeleted()
                ? Optional.of(Instant.ofEpochMilli(state.getJobEndedMillis()).plus(RESULT_LIFETIME))
                : Optional.empty();
    }

    private TimeGaps gaps() {
        if (gaps == null) {
            gaps = MetaRows.timeGaps(rows);
        }
        return gaps;
    }

    public Optional<HistoryJobRow> runningJob() {
        return state.getJob() == 0
                ? Optional.empty()
                : Optional.ofNullable(
                        rows.read(Family.HISTORY, HistoryKeys.job(bucket, state.getJob()), HistoryJobRow.parser()));
    }

    /** Returns the stored jobs, newest first. */
    public List<HistoryJobRow> jobs() {
        List<HistoryJobRow> jobs = new ArrayList<>();
        rows.forEach(
                Family.HISTORY,
                HistoryKeys.job(bucket, 0),
                HistoryKeys.job(bucket, Long.MAX_VALUE),
                scan -> jobs.add(0, EntryBatch.parse(Family.HISTORY, scan.value(), HistoryJobRow.parser())));
        return jobs;
    }
}
