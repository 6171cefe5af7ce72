package flare.metadata.rows;

import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.List;
import org.rocksdb.AbstractNativeReference;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/** A walk over rows in key order. Starts before the first row. */
public final class RowScan implements AutoCloseable {

    private final RocksIterator iterator;
    private final List<? extends AbstractNativeReference> owned;
    private boolean started;

    /** @param owned native objects that the iterator needs and that go with it */
    RowScan(RocksIterator iterator, byte[] from, List<? extends AbstractNativeReference> owned) {
        this.iterator = iterator;
        this.owned = owned;
        iterator.seek(from);
    }

    /** Moves to the next row; false behind the last. */
    public boolean next() {
        if (started) {
            iterator.next();
        }
        started = true;
        return isAtRow();
    }

    /** Moves on to the first row whose key is not below {@code key}; false behind the last. */
    public boolean seek(byte[] key) {
        iterator.seek(key);
        started = true;
        return isAtRow();
    }

    /** Moves back to the last row whose key is below {@code key}; false before the first. */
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
            throw new UncheckedIOException(Store.failure("a scan failed", e));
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
