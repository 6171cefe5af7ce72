package flare.metadata.rows;

import org.jspecify.annotations.Nullable;

/** A consistent view of the rows: either a snapshot, or the store with the writes of the entry being applied. */
public interface RowReader {

    byte @Nullable [] get(Family family, byte[] key);

    /** Scans the rows from {@code from} (inclusive) to {@code to} (exclusive) in key order. */
    RowScan scan(Family family, byte[] from, byte[] to);
}
