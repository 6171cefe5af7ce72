package flare.metadata.rows;

import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.List;
import org.rocksdb.AbstractNativeReference;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/** An iterator over rows in key order. It is initially positioned before the first row. */
public final class RowScan implements AutoCloseable {

    private final RocksIterator iterator;
    private final List<? extends AbstractNativeReference> owned;
    private boolean started;

    /** Creates a scan that closes the native objects in {@code owned} together with the iterator. */
    RowScan(RocksIterator iterator, byte[] from, List<? extends AbstractNativeReference> owned) {
        this.iterator = iterator;
        this.owned = owned;
        iterator.seek(from);
    }

    /** Moves to the next row. Returns false if there is none. */
    public boolean next() {
        if (started) {
            iterator.next();
        }
        started = true;
        return isAtRow();
    }

    /** Moves to the first row at or after {@code key}. Returns false if there is none. */
    public boolean seek(byte[] key) {
        iterator.seek(key);
        started = true;
        return isAtRow();
    }

    /** Moves to the last row before {@code key}. Returns false if there is none. */
    public boolean seekBefore(byte[] key) {
        iterator.seekForPrev(key);
        if (iterator.isValid() && Arrays.equals(iterator.key(), key)) {
            iterator.prev();
        }
        started = true;
        return isAtRow();
    }

    private boolean isAtRow() {
        if (iterator.isValid()) {
            return true;
        }
        try {
            iterator.status();
            return false;
        } catch (RocksDBException e) {
            throw new UncheckedIOException(Store.failure("Cannot scan the metadata", e));
        }
    }

    public byte[] key() {
        return iterator.key();
    }

    public byte[] value() {
        return iterator.value();
    }

    @Override
    public void close() {
        iterator.close();
        owned.forEach(AbstractNativeReference::close);
    }
}
