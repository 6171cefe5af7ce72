package flare.metadata.rows;

import flare.metadata.codec.MalformedEntryException;
import flare.metadata.wire.BucketRow;
import flare.metadata.wire.CountersRow;
import flare.metadata.wire.HistoryRow;
import flare.metadata.wire.PositionRow;
import flare.metadata.wire.SessionRow;
import flare.metadata.wire.UsageRow;
import flare.model.BucketId;
import flare.model.NodeId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.thirdparty.com.google.protobuf.Parser;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatchWithIndex;

/**
 * Collects the effects of one log entry into one atomic write. Reads see the entry's earlier writes. Frequently changed
 * rows (counters, sessions, buckets, histories, prefixes and usage) are cached as builders and written once by {@link #finish}.
 */
public final class EntryBatch implements RowReader, AutoCloseable {

    /** Up to this many saved outcomes are deleted by key, which is cheaper than a scan for those that exist. */
    private static final int MAX_BLIND_DELETES = 256;

    private final Store store;
    private final WriteBatchWithIndex batch = new WriteBatchWithIndex(true);
    private final CountersRow.Builder counters;
    private final SpaceTally space;
    private final Map<Long, SessionRow.Builder> sessions = new TreeMap<>();
    private final Map<Long, Long> firstSavedResults = new TreeMap<>();
    private final Map<Long, BucketRow.Builder> buckets = new TreeMap<>();
    private final Map<Long, HistoryRow.Builder> histories = new TreeMap<>();
    private final Map<Long, BucketPrefixes> prefixes = new TreeMap<>();
    private final List<BucketId> removedBuckets = new ArrayList<>();
    private final Map<NodeId, UsageRow.Builder> usages = new TreeMap<>();
    private final Set<Family> scannedDeleted = EnumSet.noneOf(Family.class);
    private final Set<Family> changed = EnumSet.noneOf(Family.class);

    private boolean written;

    public EntryBatch(Store store) {
        this.store = store;
        this.counters = MetaRows.counters(this).toBuilder();
        this.space = new SpaceTally(counters, this::prefixes);
    }

    @Override
    public byte @Nullable [] get(Family family, byte[] key) {
        return store.get(batch, family, key);
    }

    @Override
    public <T> @Nullable T read(Family family, byte[] key, Parser<T> parser) {
        return store.rowCache.get(family, key, () -> RowReader.super.read(family, key, parser));
    }

    @Override
    public RowScan scan(Family family, byte[] from, byte[] to) {
        return store.scan(batch, family, from, to);
    }

    @Override
    public byte @Nullable [] firstVersion(byte[] prefix) {
        byte[] from = store.rowCache.firstVersion(prefix);
        try (RowScan scan = scan(Family.VERSION, from, Keys.prefixEnd(prefix))) {
            if (!scan.next()) {
                return null;
            }
            store.rowCache.setFirstVersion(prefix, scan.key());
            return scan.value();
        }
    }

    public void put(Family family, byte[] key, byte[] value) {
        changed.add(family);
        if (family == Family.VERSION) {
            store.rowCache.onVersionWritten(key);
        }
        store.rowCache.invalidate(family, key);
        try {
            batch.put(store.writeHandle(family), key, value);
        } catch (RocksDBException e) {
            throw new UncheckedIOException(Store.failure("Cannot write a row in column family " + family.id(), e));
        }
    }

    public void put(Family family, byte[] key, MessageLite row) {
        put(family, key, row.toByteArray());
        store.rowCache.put(family, key, row);
    }

    public void delete(Family family, byte[] key) {
        changed.add(family);
        store.rowCache.invalidate(family, key);
        if (family.isScannedOften()) {
            scannedDeleted.add(family);
        }
        try {
            batch.delete(store.handle(family), key);
        } catch (RocksDBException e) {
            throw new UncheckedIOException(Store.failure("Cannot delete a row in column family " + family.id(), e));
        }
    }

    public Set<Family> changedFamilies() {
        return changed;
    }

    public static <T> T parse(Family family, byte[] row, Parser<T> parser) {
        try {
            return parser.parseFrom(row);
        } catch (InvalidProtocolBufferException e) {
            throw new UncheckedIOException(new MalformedEntryException(
                    "A row in column family " + family.id() + " is damaged: " + e.getMessage(), e));
        }
    }

    public CountersRow.Builder counters() {
        return counters;
    }

    public SpaceTally space() {
        return space;
    }

    /** Returns the session's mutable row, or null if the session never existed or ended before this entry. */
    public SessionRow.@Nullable Builder session(long id) {
        SessionRow.Builder known = sessions.get(id);
        if (known == null && id > 0) {
            SessionRow row = read(Family.SESSION, Keys.number(id), SessionRow.parser());
            if (row != null) {
                known = row.toBuilder();
                sessions.put(id, known);
                firstSavedResults.put(id, row.getLowestUnanswered());
            }
        }
        return known;
    }

    /** Returns all stored sessions and those opened in this entry. */
    public Collection<SessionRow.Builder> sessions() {
        try (RowScan scan = scan(Family.SESSION, Keys.FIRST, Keys.LAST)) {
            while (scan.next()) {
                session(ByteBuffer.wrap(scan.key()).getLong());
            }
        }
        return Collections.unmodifiableCollection(sessions.values());
    }

    public void addSession(long id, SessionRow.Builder session) {
        sessions.put(id, session);
        firstSavedResults.put(id, 0L);
    }

    /** Returns the bucket's mutable row, or null if the bucket does not exist. */
    public BucketRow.@Nullable Builder bucket(BucketId id) {
        BucketRow.Builder known = buckets.get(id.value());
        if (known == null) {
            BucketRow row = read(Family.BUCKET, Keys.bucket(id), BucketRow.parser());
            if (row != null) {
                known = row.toBuilder();
                buckets.put(id.value(), known);
            }
        }
        return known;
    }

    public void addBucket(BucketRow.Builder bucket) {
        buckets.put(bucket.getId(), bucket);
        // Store the owner with the id, so that listing one owner's buckets does not read the rows of other buckets.
        byte[] owner = bucket.getOwnerBytes().toByteArray();
        byte[] value = ByteBuffer.allocate(8 + owner.length)
                .putLong(bucket.getId())
                .put(owner)
                .array();
        put(Family.BUCKET_NAME, Keys.name(bucket.getName()), value);
    }

    public void removeBucket(BucketRow.Builder bucket) {
        buckets.remove(bucket.getId());
        removedBuckets.add(new BucketId(bucket.getId()));
        delete(Family.BUCKET, Keys.number(bucket.getId()));
        delete(Family.BUCKET_NAME, Keys.name(bucket.getName()));
    }

    /** Applies this batch's changes to a set of the buckets that meet the condition. */
    public void updateBuckets(Set<BucketId> ids, Predicate<BucketRow.Builder> condition) {
        removedBuckets.forEach(ids::remove);
        buckets.forEach((id, bucket) -> {
            if (condition.test(bucket)) {
                ids.add(new BucketId(id));
            } else {
                ids.remove(new BucketId(id));
            }
        });
    }

    /** Returns the mutable state of a bucket's history, or null if it has none. */
    public HistoryRow.@Nullable Builder history(long bucket) {
        return histories.computeIfAbsent(bucket, id -> {
            HistoryRow row = HistoryRows.find(this, id);
            return row == null ? null : row.toBuilder();
        });
    }

    public void addHistory(HistoryRow.Builder history) {
        histories.put(history.getBucket(), history);
        // Write the row now, so that scans in this entry find it.
        put(Family.HISTORY, HistoryKeys.state(history.getBucket()), history.build());
    }

    public void removeHistory(long bucket) {
        histories.remove(bucket);
        delete(Family.HISTORY, HistoryKeys.state(bucket));
    }

    public BucketPrefixes prefixes(BucketId bucket) {
        return prefixes.computeIfAbsent(bucket.value(), id -> new BucketPrefixes(this, bucket));
    }

    public UsageRow.Builder usage(NodeId node) {
        return usages.computeIfAbsent(
                node, id -> readOr(Family.USAGE, Keys.node(id), UsageRow.getDefaultInstance()).toBuilder());
    }

    /** Deletes the outcomes that sessions have acknowledged, and adds the cached rows to the batch. */
    public void finish() {
        sessions.forEach((id, session) -> {
            long from = firstSavedResults.getOrDefault(id, 0L);
            long to = session.getClosed() ? Long.MAX_VALUE : session.getLowestUnanswered();
            if (from < to) {
                deleteResults(id, from, to);
            }
            if (session.getClosed()) {
                delete(Family.SESSION, Keys.number(id));
                EndedSessions.add(this, id);
            } else {
                put(Family.SESSION, Keys.number(id), session.build());
            }
        });
        buckets.forEach((id, bucket) -> put(Family.BUCKET, Keys.number(id), bucket.build()));
        histories.forEach((id, history) -> put(Family.HISTORY, HistoryKeys.state(id), history.build()));
        prefixes.values().forEach(ofBucket -> ofBucket.save(this));
        usages.forEach((node, usage) -> put(Family.USAGE, Keys.node(node), usage.build()));
        put(Family.META, Keys.COUNTERS, counters.build());
    }

    private void deleteResults(long session, long from, long to) {
        if (to - from > MAX_BLIND_DELETES) {
            deleteAll(Family.RESULT, Keys.result(session, from), Keys.result(session, to));
            return;
        }
        for (long sequence = from; sequence < to; sequence++) {
            delete(Family.RESULT, Keys.result(session, sequence));
        }
    }

    /** Deletes a range row by row. Use this only for ranges with a bounded number of rows. */
    public void deleteAll(Family family, byte[] from, byte[] to) {
        deleteFirst(family, from, to, Integer.MAX_VALUE);
    }

    /** Deletes up to {@code limit} rows at the start of a range, and returns their number. */
    public int deleteFirst(Family family, byte[] from, byte[] to, int limit) {
        List<byte[]> keys = firstKeys(family, from, to, limit);
        keys.forEach(key -> delete(family, key));
        return keys.size();
    }

    /** Returns the keys of rows to change. RocksDB documents a write to the current key of a batch's iterator as unsafe. */
    public List<byte[]> firstKeys(Family family, byte[] from, byte[] to, int limit) {
        return list(family, from, to, limit, RowScan::key);
    }

    /** Writes the batch atomically, together with the entry's log position. */
    public void write(PositionRow position) throws IOException {
        put(Family.META, Keys.POSITION, position);
        try {
            store.write(batch, scannedDeleted);
            written = true;
        } catch (RocksDBException e) {
            throw Store.failure("Cannot write entry " + position.getIndex() + " to the metadata store", e);
        }
    }

    @Override
    public void close() {
        if (!written) {
            store.rowCache.clear();
        }
        batch.close();
    }
}
