package flare.metadata.rows;

import org.apache.ratis.thirdparty.com.google.protobuf.Parser;
import org.jspecify.annotations.Nullable;

/** A consistent view of the rows: either a snapshot, or the store with the writes of the entry being applied. */
public interface RowReader {

    byte @Nullable [] get(Family family, byte[] key);

    /** Scans the rows from {@code from} (inclusive) to {@code to} (exclusive) in key order. */
    RowScan scan(Family family, byte[] from, byte[] to);

    /** Returns the decoded row, or null if it does not exist. */
    default <T> @Nullable T read(Family family, byte[] key, Parser<T> parser) {
        byte[] row = get(family, key);
        return row == null ? null : EntryBatch.parse(family, row, parser);
    }

    /** Returns the first row in the column family VERSION that has a prefix from {@link Keys#versions}, or null. */
    default byte @Nullable [] firstVersion(byte[] prefix) {
        try (RowScan scan = scan(Family.VERSION, prefix, Keys.prefixEnd(prefix))) {
            return scan.next() ? scan.value() : null;
        }
    }

    default long count(Family family) {
        long count = 0;
        try (RowScan scan = scan(family, Keys.FIRST, Keys.LAST)) {
            while (scan.next()) {
                count++;
            }
        }
        return count;
    }
}
