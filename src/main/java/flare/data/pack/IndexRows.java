package flare.data.pack;

import java.io.IOException;
import java.util.Arrays;
import java.util.Comparator;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * Sorted rows that may fall back to any earlier moment at a crash, but never lose a part of a batch. An {@link IOException}
 * says nothing of what the rows hold: who gets one opens them anew.
 */
public interface IndexRows extends AutoCloseable {

    Comparator<byte[]> ORDER = Arrays::compareUnsigned;

    byte @Nullable [] get(byte[] key) throws IOException;

    /** All changes or none; a row without a value goes. */
    void write(SortedMap<byte[], byte @Nullable []> changes) throws IOException;

    /** Shows the rows from one key up to another in order, until the visitor has enough. */
    void scan(byte[] from, byte[] to, Visitor visitor) throws IOException;

    /** No crash takes back what was written before. */
    void flush() throws IOException;

    /** Keeps what was not flushed only if it can. */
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

        /** Returns true if the stored rows are wrong, so that reopening them cannot help. */
        boolean isCorrupt() {
            return corrupt;
        }
    }

    interface Visitor {
        /** False: that was enough. */
        boolean row(byte[] key, byte[] value);
    }

    /** Where the rows of a data directory are. */
    interface Source {

        IndexRows open() throws IOException;

        /** Has the next ones opened be none. */
        void discard() throws IOException;
    }
}
