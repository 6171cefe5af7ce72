package flare.metadata.query;

import flare.metadata.codec.HistoryCodec;
import flare.metadata.rows.ExtentsBudget;
import flare.metadata.rows.Family;
import flare.metadata.rows.HistoryKeys;
import flare.metadata.rows.HistoryRows;
import flare.metadata.rows.Keys;
import flare.metadata.rows.RowReader;
import flare.metadata.rows.RowScan;
import flare.metadata.rows.VersionRows;
import flare.metadata.wire.HistoryJobRowOrBuilder;
import flare.metadata.wire.HistoryRecordRow;
import flare.metadata.wire.ObjectRow;
import flare.model.BucketId;
import flare.model.ObjectKey;
import flare.model.history.Author;
import flare.model.history.KeySelection;
import flare.model.history.RestoreAction;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Finds one page of the keys that a restore or fork must write. A job and its preview both use this class.
 *
 * <p>A restore of a whole bucket reads the records after its point, so its cost depends only on the number of changes. A restore
 * of some keys reads their index rows. A fork merges the index with the current objects: a key that existed at the point
 * is always in one of the two, whatever is written between two pages.
 */
public final class RestoreScan {
    /**
     * @param earlier the object at the job's point, if the key had one
     * @param hasChanged false for a key of a fork that is still as it was at the point
     * @param conflict the reason for the action SKIP
     */
    public record Difference(
            ObjectKey key,
            RestoreAction action,
            @Nullable ObjectRow earlier,
            long size,
            boolean hasChanged,
            Optional<String> conflict) {
        Difference(ObjectKey key, RestoreAction action, @Nullable ObjectRow earlier, long size, boolean hasChanged) {
            this(key, action, earlier, size, hasChanged, Optional.empty());
        }
    }

    /** @param next the cursor for the following page, or empty at the end */
    public record Scanned(int examined, Optional<byte[]> next) {}

    /** @param record the key's first record after the job's point */
    private record Candidate(byte[] key, OptionalLong record, byte[] cursor) {}

    private final RowReader rows;
    private final HistoryRows history;
    private final HistoryJobRowOrBuilder job;
    private final ExtentsBudget extents;
    private final BucketId bucket;
    private final KeySelection keys;
    private final Optional<Author> author;
    private final boolean fork;
    private final UnaryOperator<ObjectRow> adapt;

    /** @param adapt returns an earlier object as the job would write it */
    public RestoreScan(
            RowReader rows,
            HistoryRows history,
            HistoryJobRowOrBuilder job,
            ExtentsBudget extents,
            UnaryOperator<ObjectRow> adapt) {
        this.adapt = adapt;
        this.rows = rows;
        this.history = history;
        this.job = job;
        this.extents = extents;
        this.bucket = new BucketId(job.getBucket());
        this.keys = HistoryCodec.decode(job.getKeys());
        this.author = HistoryCodec.decode(job.getAuthor());
        this.fork = job.getDestination() != 0;
    }

    /**
     * Examines up to {@code limit} keys or records after the job's cursor. No scan is open while {@code action} runs.
     *
     * @param through the last position to examine, or empty for no bound
     */
    public Scanned forEach(int limit, byte[] through, Consumer<Difference> action) {
        byte[] cursor = job.getCursor().toByteArray();
        List<Candidate> candidates =
                !fork && keys.equals(KeySelection.ALL) ? inRecordOrder(cursor, limit) : inKeyOrder(cursor, limit);
        int examined = 0;
        for (Candidate candidate : candidates) {
            if (through.length > 0 && Arrays.compareUnsigned(candidate.cursor(), through) > 0) {
                return new Scanned(examined, Optional.of(cursor));
            }
            cursor = candidate.cursor();
            if (fork || candidate.record().orElse(Long.MAX_VALUE) < job.getStartSequence()) {
                ObjectKey key = ObjectKey.of(candidate.key());
                (author.isPresent() ? compareForAuthor(key, author.get()) : compare(key, candidate.record()))
                        .ifPresent(action);
            }
            if (++examined == limit || extents.isExhausted()) {
                return new Scanned(examined, Optional.of(cursor));
            }
        }
        return new Scanned(examined, Optional.empty());
    }

    private List<Candidate> inRecordOrder(byte[] cursor, int limit) {
        long from = cursor.length == 0
                ? job.getPointSequence()
                : ByteBuffer.wrap(cursor).getLong() + 1;
        List<Candidate> candidates = new ArrayList<>();
        history.forEachRecord(from, Math.min(from + limit, job.getStartSequence()), (record, sequence) -> {
            byte[] key = record.getKey().toByteArray();
            OptionalLong first = history.firstChange(key, job.getPointSequence());
            candidates.add(new Candidate(
                    key,
                    first.equals(OptionalLong.of(sequence)) ? first : OptionalLong.empty(),
                    Keys.number(sequence)));
        });
        return candidates;
    }

    private List<Candidate> inKeyOrder(byte[] cursor, int limit) {
        NavigableMap<byte[], OptionalLong> found = indexedKeys(cursor, limit);
        if (fork) {
            byte[] prefix = Keys.object(bucket, Keys.name(keys.text()));
            byte[] end = keys.exact() ? Keys.after(prefix) : Keys.prefixEnd(prefix);
            // Stop at the end of the page. After a mass deletion, each page would otherwise skip all remaining
            // tombstones.
            byte[] to = found.size() == limit ? Keys.object(bucket, found.lastKey()) : end;
            try (RowScan scan = rows.scan(
                    Family.OBJECT, cursor.length == 0 ? prefix : Keys.after(Keys.object(bucket, cursor)), to)) {
                for (int count = 0; count < limit && scan.next(); count++) {
                    found.putIfAbsent(Keys.keyOfObject(scan.key()), OptionalLong.empty());
                }
            }
        }
        return found.entrySet().stream()
                .limit(limit)
                .map(each -> new Candidate(each.getKey(), each.getValue(), each.getKey()))
                .toList();
    }

    private NavigableMap<byte[], OptionalLong> indexedKeys(byte[] cursor, int limit) {
        NavigableMap<byte[], OptionalLong> found = new TreeMap<>(Arrays::compareUnsigned);
        byte[] prefix = HistoryKeys.index(bucket.value(), keys);
        byte[] from = cursor.length == 0 ? prefix : HistoryKeys.index(bucket.value(), cursor, Long.MAX_VALUE);
        try (RowScan scan = rows.scan(Family.HISTORY, from, Keys.prefixEnd(prefix))) {
            boolean more = scan.next();
            while (more) {
                byte[] key = HistoryKeys.keyOfIndex(scan.key());
                if (found.size() == limit && !found.containsKey(key)) {
                    break;
                }
                long sequence = HistoryKeys.sequenceOf(scan.key());
                boolean later = sequence >= job.getPointSequence();
                found.put(key, later ? OptionalLong.of(sequence) : OptionalLong.empty());
                more = scan.seek(
                        HistoryKeys.index(bucket.value(), key, later ? Long.MAX_VALUE : job.getPointSequence()));
            }
        }
        return found;
    }

    /** Compares the key with its state before the author's first change after the point. */
    private Optional<Difference> compareForAuthor(ObjectKey key, Author selected) {
        ObjectRow current = new VersionRows(rows).current(bucket, key);
        List<Long> sequences = history.changes(key.bytes(), job.getPointSequence(), AuthorChanges.MAX_RECORDS + 1);
        AuthorChanges changes = AuthorChanges.find(history, selected, sequences, current);
        extents.chargeRecords(sequences.size());
        Optional<Difference> skipped = changes.conflict()
                .map(reason -> new Difference(
                        key,
                        RestoreAction.SKIP,
                        null,
                        current == null ? 0 : current.getSize(),
                        true,
                        Optional.of(reason)));
        if (changes.first().isEmpty()) {
            return skipped;
        }
        // A conflict matters only for a key that the restore would write.
        return compare(key, changes.first())
                .map(found -> found.action() == RestoreAction.KEEP ? found : skipped.orElse(found));
    }

    private Optional<Difference> compare(ObjectKey key, OptionalLong sequence) {
        VersionRows versions = new VersionRows(rows);
        ObjectRow earlier = sequence.isPresent() ? before(sequence.getAsLong()) : versions.current(bucket, key);
        ObjectRow current = fork ? null : versions.current(bucket, key);
        if (earlier == null) {
            RestoreAction action = job.getDeleteNewer() ? RestoreAction.DELETE : RestoreAction.KEEP;
            return current == null
                    ? Optional.empty()
                    : Optional.of(new Difference(key, action, null, current.getSize(), true));
        } else if (current == null) {
            return Optional.of(
                    new Difference(key, RestoreAction.RECOVER, earlier, earlier.getSize(), sequence.isPresent()));
        }
        return matches(earlier, current)
                ? Optional.empty()
                : Optional.of(new Difference(key, RestoreAction.REVERT, earlier, earlier.getSize(), true));
    }

    private @Nullable ObjectRow before(long sequence) {
        HistoryRecordRow record = history.record(sequence);
        return record.hasBefore() ? record.getBefore() : null;
    }

    /** Also compares the extents, because a replica write can give other content the same ETag. */
    private boolean matches(ObjectRow earlier, ObjectRow current) {
        ObjectRow now = restorable(current);
        return (restorable(earlier).equals(now)
                        || restorable(adapt.apply(earlier)).equals(now))
                && (earlier.getVersion() == current.getVersion()
                        || extents.read(earlier.getVersion()).equals(extents.read(current.getVersion())));
    }

    /** Returns the properties of a version that a restore brings back. */
    public static ObjectRow restorable(ObjectRow row) {
        return ObjectRow.newBuilder()
                .setSize(row.getSize())
                .setEtag(row.getEtag())
                .setAttributes(row.getAttributes())
                .setParts(row.getParts())
                .setExtras(row.getExtras().toBuilder().clearLock())
                .build();
    }
}
