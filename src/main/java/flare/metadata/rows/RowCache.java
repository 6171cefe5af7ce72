package flare.metadata.rows;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.jspecify.annotations.Nullable;

/**
 * The decoded rows that almost every log entry reads, such as nodes and counters. It includes the writes of the open
 * {@link EntryBatch}, so it must be cleared if that batch is not written. Only the writer thread uses it.
 *
 * <p>It also remembers where the noncurrent versions of recently scanned keys begin. Otherwise, deleting the versions of a
 * key from the newest to the oldest would scan the tombstones of all earlier deletions each time.
 */
final class RowCache {

    private static final Set<Family> FAMILIES =
            EnumSet.of(Family.META, Family.NODE, Family.USAGE, Family.SESSION, Family.BUCKET, Family.PREFIX);
    private static final int MAX_ROWS = 1024;
    private static final int MAX_ROW_BYTES = 1024;

    private record Key(Family family, ByteBuffer bytes) {}

    /** An empty value means that the row does not exist. */
    private final Map<Key, Optional<MessageLite>> rows = new HashMap<>();

    /** Maps the prefix of a key's versions to a row key. No row with that prefix exists before that row key. */
    private final Map<ByteBuffer, byte[]> firstVersions = new HashMap<>();

    @SuppressWarnings("unchecked") // A key always holds rows of the same type.
    <T> @Nullable T get(Family family, byte[] key, Supplier<@Nullable T> load) {
        Optional<MessageLite> cached =
                FAMILIES.contains(family) ? rows.get(new Key(family, ByteBuffer.wrap(key))) : null;
        if (cached != null) {
            return (T) cached.orElse(null);
        }
        T row = load.get();
        put(family, key, (MessageLite) row);
        return row;
    }

    void put(Family family, byte[] key, @Nullable MessageLite row) {
        if (!FAMILIES.contains(family) || (row != null && row.getSerializedSize() > MAX_ROW_BYTES)) {
            invalidate(family, key);
            return;
        }
        if (rows.size() >= MAX_ROWS) {
            rows.clear();
        }
        rows.put(new Key(family, ByteBuffer.wrap(key.clone())), Optional.ofNullable(row));
    }

    void invalidate(Family family, byte[] key) {
        if (FAMILIES.contains(family)) {
            rows.remove(new Key(family, ByteBuffer.wrap(key)));
        }
    }

    byte[] firstVersion(byte[] prefix) {
        return firstVersions.getOrDefault(ByteBuffer.wrap(prefix), prefix);
    }

    void setFirstVersion(byte[] prefix, byte[] rowKey) {
        if (firstVersions.size() >= MAX_ROWS) {
            firstVersions.clear();
        }
        firstVersions.put(ByteBuffer.wrap(prefix), rowKey);
    }

    void onVersionWritten(byte[] rowKey) {
        firstVersions.computeIfPresent(
                ByteBuffer.wrap(rowKey, 0, rowKey.length - Long.BYTES),
                (prefix, first) -> Arrays.compareUnsigned(rowKey, first) < 0 ? rowKey : first);
    }

    void clear() {
        firstVersions.clear();
        rows.clear();
    }
}
