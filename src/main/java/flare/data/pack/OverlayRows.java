package flare.data.pack;

import java.io.IOException;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Index rows for a disk that cannot be written. Changes stay in memory, on top of the stored rows. A
 * lookup may see a part of a batch, which is harmless because each chunk has one row.
 */
final class OverlayRows implements IndexRows {

    /** Limits the changes of all disks together to about a quarter of the heap. */
    private static final AtomicLong FREE_ROWS =
            new AtomicLong(Runtime.getRuntime().maxMemory() / 600);

    private final AtomicLong freeRows;
    private final AtomicLong usedRows = new AtomicLong();
    private final Optional<IndexRows> stored;

    /** An empty value marks a deleted row. */
    private final NavigableMap<byte[], Optional<byte[]>> changes = new ConcurrentSkipListMap<>(ORDER);

    /** @param stored empty if the stored rows are unusable */
    OverlayRows(Optional<IndexRows> stored) {
        this(stored, FREE_ROWS);
    }

    OverlayRows(Optional<IndexRows> stored, AtomicLong freeRows) {
        this.stored = stored;
        this.freeRows = freeRows;
    }

    @Override
    public byte @Nullable [] get(byte[] key) throws IOException {
        Optional<byte[]> changed = changes.get(key);
        if (changed != null) {
            return changed.orElse(null);
        }
        return stored.isPresent() ? stored.get().get(key) : null;
    }

    @Override
    public void write(SortedMap<byte[], byte @Nullable []> batch) throws IOException {
        if (freeRows.get() <= 0) {
            throw new IOException(
                    "The pack index cannot be written, and is too large for the heap. Make the disk writable, or copy it to another disk.");
        }
        batch.forEach((key, value) -> {
            if (changes.put(key, Optional.ofNullable(value)) == null) {
                usedRows.incrementAndGet();
                freeRows.decrementAndGet();
            }
        });
    }

    @Override
    public void scan(byte[] from, byte[] to, Visitor visitor) throws IOException {
        Merge merge = new Merge(from, visitor);
        if (stored.isPresent()) {
            stored.get().scan(from, to, merge);
        }
        merge.visitChangesBefore(to);
    }

    /** Visits the stored rows and the changes between them in key order. */
    private final class Merge implements Visitor {
        private final Visitor visitor;
        private byte[] position;
        private boolean more = true;

        Merge(byte[] from, Visitor visitor) {
            this.position = from;
            this.visitor = visitor;
        }

        @Override
        public boolean row(byte[] key, byte[] value) {
            visitChangesBefore(key);
            more = more && (changes.containsKey(key) || visitor.row(key, value));
            return more;
        }

        void visitChangesBefore(byte[] end) {
            var rows = changes.subMap(position, end).entrySet().iterator();
            while (more && rows.hasNext()) {
                var row = rows.next();
                more = row.getValue().isEmpty()
                        || visitor.row(row.getKey(), row.getValue().get());
            }
            position = end;
        }
    }

    @Override
    public void flush() {
        // The next recovery reads the changes from the packs again.
    }

    @Override
    public void close() {
        freeRows.addAndGet(usedRows.getAndSet(0));
        stored.ifPresent(IndexRows::close);
    }
}
