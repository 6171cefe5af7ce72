package flare.metadata.rows;

import flare.metadata.codec.ValueCodec;
import flare.metadata.wire.BucketRowOrBuilder;
import flare.metadata.wire.PrefixRow;
import flare.metadata.wire.PrefixRuleValue;
import flare.metadata.wire.PrefixesRow;
import flare.model.BucketId;
import flare.model.ObjectKey;
import flare.model.prefix.PrefixRule;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * The declared prefixes of one bucket. In an {@link EntryBatch}, changes stay in memory until the entry ends. The column
 * family PREFIX has these rows:
 *
 * <ul>
 *   <li>{@code 'd' bucket}: the declarations.
 *   <li>{@code 'u' bucket}: an empty row that exists while one of them has existing objects to count.
 *   <li>{@code 'c' bucket pattern NUL folder}: a counter of a {@link DeclaredPrefix}.
 * </ul>
 */
public final class BucketPrefixes {

    static final char COUNTER = 'c';
    private static final char DECLARATIONS = 'd';
    private static final char UNCOUNTED = 'u';

    private final RowReader rows;
    private final BucketId bucket;
    private final PrefixesRow stored;
    private final List<DeclaredPrefix> declared = new ArrayList<>();

    public BucketPrefixes(RowReader rows, BucketId bucket) {
        this.rows = rows;
        this.bucket = bucket;
        this.stored = rows.readOr(Family.PREFIX, key(DECLARATIONS, bucket), PrefixesRow.getDefaultInstance());
        stored.getPrefixesList().forEach(row -> declared.add(new DeclaredPrefix(rows, bucket, row)));
    }

    public static Optional<BucketId> firstUncounted(RowReader rows) {
        byte[] from = {UNCOUNTED};
        return rows
                .list(
                        Family.PREFIX,
                        from,
                        Keys.prefixEnd(from),
                        1,
                        scan -> ByteBuffer.wrap(scan.key()).getLong(1))
                .stream()
                .map(BucketId::new)
                .findAny();
    }

    static byte[] key(char kind, BucketId bucket) {
        return ByteBuffer.allocate(9).put((byte) kind).putLong(bucket.value()).array();
    }

    public List<DeclaredPrefix> all() {
        return Collections.unmodifiableList(declared);
    }

    public List<PrefixRule> rules() {
        return declared.stream().map(DeclaredPrefix::rule).toList();
    }

    /** Returns the value from which the ETag is derived, or empty if there are no declarations. */
    Optional<byte[]> encodeRules() {
        PrefixesRow.Builder rules = PrefixesRow.newBuilder();
        declared.forEach(
                prefix -> rules.addPrefixesBuilder().setRule(prefix.row().getRule()));
        return declared.isEmpty() ? Optional.empty() : Optional.of(rules.build().toByteArray());
    }

    /** Replaces the declarations. A pattern that stays keeps its counters. */
    public void declare(EntryBatch batch, List<PrefixRule> rules) {
        Map<String, DeclaredPrefix> earlier = new LinkedHashMap<>();
        declared.forEach(prefix -> earlier.put(prefix.rule().pattern(), prefix));
        declared.clear();
        for (PrefixRule rule : rules) {
            PrefixRuleValue value = ValueCodec.encode(rule);
            DeclaredPrefix prefix = Objects.requireNonNullElseGet(
                    earlier.remove(rule.pattern()),
                    () -> new DeclaredPrefix(
                            rows, bucket, PrefixRow.newBuilder().setRule(value).build()));
            prefix.row().setRule(value);
            declared.add(prefix);
        }
        earlier.values().forEach(removed -> removed.reset(batch));
        updateQueue(batch);
    }

    /** Counts about {@code limit} existing rows. */
    public void count(EntryBatch batch, int limit) {
        int remaining = limit;
        for (DeclaredPrefix prefix : declared) {
            remaining -= prefix.count(remaining);
        }
        updateQueue(batch);
    }

    /** Deletes all counters, so that they are counted again. */
    public void recount(EntryBatch batch) {
        declared.forEach(prefix -> prefix.reset(batch));
        updateQueue(batch);
    }

    public boolean isCounted() {
        return declared.stream().allMatch(DeclaredPrefix::isCounted);
    }

    public boolean isQueued() {
        return rows.get(Family.PREFIX, key(UNCOUNTED, bucket)) != null;
    }

    private void updateQueue(EntryBatch batch) {
        if (!isCounted()) {
            batch.put(Family.PREFIX, key(UNCOUNTED, bucket), new byte[0]);
        } else if (isQueued()) {
            batch.delete(Family.PREFIX, key(UNCOUNTED, bucket));
        }
    }

    /** Records a change of a row in OBJECT or VERSION, or of the parts of a row in UPLOAD. */
    void record(Family family, byte[] rowKey, int count, long bytes) {
        for (DeclaredPrefix prefix : declared) {
            prefix.record(family, rowKey, count, bytes);
        }
    }

    public boolean hasQuota() {
        for (DeclaredPrefix prefix : declared) {
            if (prefix.hasQuota()) {
                return true;
            }
        }
        return false;
    }

    /** Rejects a net change of a key that would exceed the quota of the bucket or of a prefix. */
    public void checkQuotas(BucketRowOrBuilder row, ObjectKey key, long bytes, long versions) {
        BucketRows.checkQuota(row, bytes, versions);
        byte[] rowKey = Keys.object(bucket, key);
        declared.forEach(prefix -> prefix.checkQuota(row.getName(), rowKey, bytes, versions));
    }

    /** Rejects a rename that would exceed the quota of a folder that the object enters. */
    public void checkMove(BucketRowOrBuilder row, ObjectKey from, ObjectKey to, long bytes, long versions) {
        byte[] target = Keys.object(bucket, to);
        declared.stream()
                .filter(prefix -> !prefix.haveSameCounter(Keys.object(bucket, from), target))
                .forEach(prefix -> prefix.checkQuota(row.getName(), target, bytes, versions));
    }

    void save(EntryBatch batch) {
        PrefixesRow.Builder changed = PrefixesRow.newBuilder();
        declared.forEach(prefix -> changed.addPrefixes(prefix.save(batch)));
        if (changed.getPrefixesList().equals(stored.getPrefixesList())) {
            return;
        }
        if (declared.isEmpty()) {
            batch.delete(Family.PREFIX, key(DECLARATIONS, bucket));
        } else {
            batch.put(Family.PREFIX, key(DECLARATIONS, bucket), changed.build());
        }
    }
}
