package flare.data.pack;

import java.io.IOException;
import java.util.Arrays;
import java.util.Comparator;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * Sorted key-value storage for the pack index. A crash may roll it back to any earlier state, but batches are atomic.
 * After an {@link IOException} the contents are unknown, and the caller must reopen the storage.
 */
public interface IndexRows extends AutoCloseable {

    Comparator<byte[]> ORDER = Arrays::compareUnsigned;

    byte @Nullable [] get(byte[] key) throws IOException;

    /** Applies the changes atomically. A null value deletes the row. */
    void write(SortedMap<byte[], byte @Nullable []> changes) throws IOException;

    /** Visits the rows in the range {@code [from, to)} in key order, until the visitor returns false. */
    void scan(byte[] from, byte[] to, Visitor visitor) throws IOException;

    /** Makes all earlier writes durable. */
    void flush() throws IOException;

    /** Closes the storage. Writes that were not flushed may be lost. */
    @Override
    void close();

    /** A failure of the index, as opposed to a failure of a pack file. */
    final class FailedException extends IOException {

        private final boolean corrupt;

        FailedException(String message, boolean corrupt, @Nullable Throwable cause) {
            super(message, cause);
            this.corrupt = corrupt;
        }

        static FailedException corrupt(String message) {
            return new FailedException(message, true, null);
        }

        /** Returns true if the stored rows are corrupt, in which case reopening the index does not help. */
        boolean isCorrupt() {
            return corrupt;
        }
    }

    interface Visitor {
        boolean row(byte[] key, byte[] value);
    }

    /** Opens or deletes the stored index of a data directory. */
    interface Source {

        IndexRows open() throws IOException;

        /** Opens the stored rows without writing to the disk. The caller must not change them. */
        IndexRows openReadOnly() throws IOException;

        /** Deletes the stored rows, so that the next {@link #open} returns an empty index. */
        void discard() throws IOException;
    }
}
