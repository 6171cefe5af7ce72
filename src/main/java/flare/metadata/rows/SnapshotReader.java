package flare.metadata.rows;

import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.ReadTier;
import org.rocksdb.Snapshot;

public final class SnapshotReader implements RowReader, AutoCloseable {

    private final Store store;
    private final Snapshot snapshot;
    private final ReadOptions at;
    private final boolean memoryOnly;

    public SnapshotReader(Store store) {
        this(store, false);
    }

    /** @param memoryOnly true to throw {@link java.io.UncheckedIOException} instead of reading from the disk */
    public SnapshotReader(Store store, boolean memoryOnly) {
        this.memoryOnly = memoryOnly;
        this.store = store;
        this.snapshot = store.snapshot();
        this.at = new ReadOptions().setSnapshot(snapshot);
        if (memoryOnly) {
            at.setReadTier(ReadTier.BLOCK_CACHE_TIER);
        }
    }

    @Override
    public byte @Nullable [] get(Family family, byte[] key) {
        return store.get(family, key, at);
    }

    @Override
    public RowScan scan(Family family, byte[] from, byte[] to) {
        return store.scan(family, from, to, snapshot, memoryOnly);
    }

    @Override
    public void close() {
        at.close();
        store.release(snapshot);
        snapshot.close();
    }
}
