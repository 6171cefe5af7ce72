package flare.metadata.rows;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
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

    /** Returns the decoded row, or {@code absent} if it does not exist. */
    @SuppressWarnings("unchecked")
    default <T extends MessageLite> T readOr(Family family, byte[] key, T absent) {
        T row = read(family, key, (Parser<T>) absent.getParserForType());
        return row == null ? absent : row;
    }

    /** Returns a row that must exist, or throws an IllegalStateException with the given message. */
    default <T> T existing(Family family, byte[] key, Parser<T> parser, Supplier<String> ifMissing) {
        T row = read(family, key, parser);
        if (row == null) {
            throw new IllegalStateException(ifMissing.get());
        }
        return row;
    }

    /** Converts the first {@code limit} rows of a {@link #scan}. */
    default <T> List<T> list(Family family, byte[] from, byte[] to, int limit, Function<RowScan, T> convert) {
        List<T> found = new ArrayList<>();
        try (RowScan scan = scan(family, from, to)) {
            while (found.size() < limit && scan.next()) {
                found.add(convert.apply(scan));
            }
        }
        return found;
    }

    /** Converts all rows of a column family that is small enough to be held in memory. */
    default <T> List<T> list(Family family, Function<RowScan, T> convert) {
        return list(family, Keys.FIRST, Keys.LAST, Integer.MAX_VALUE, convert);
    }

    /** Visits the rows of a {@link #scan}. */
    default void forEach(Family family, byte[] from, byte[] to, Consumer<RowScan> action) {
        try (RowScan scan = scan(family, from, to)) {
            while (scan.next()) {
                action.accept(scan);
            }
        }
    }

    /** Visits all rows of a column family in key order. */
    default void forEach(Family family, Consumer<RowScan> action) {
        forEach(family, Keys.FIRST, Keys.LAST, action);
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
