package flare.metadata.rows;

import flare.model.ByteSize;
import flare.util.memory.NativeBudget;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Cache;
import org.rocksdb.LRUCache;

/** The sizes of the write buffer and the block cache of a {@link Store}, which are shared by all column families. */
public record StoreMemory(long writeBufferBytes, long blockCacheBytes, Optional<SharedCache> shared) {

    private static final ByteSize DEFAULT_SIZE = ByteSize.mebibytes(64);

    /** The part of the block cache in which indexes and filters are not evicted by a scan. */
    private static final double INDEX_CACHE_SHARE = 0.75;

    public StoreMemory(long writeBufferBytes, long blockCacheBytes) {
        this(writeBufferBytes, blockCacheBytes, Optional.empty());
    }

    /** Returns the configured size in bytes, or a default that depends on the heap size if the setting is 0. */
    public static long orDefault(ByteSize configured) {
        return configured.bytes() > 0 ? configured.bytes() : NativeBudget.scale(DEFAULT_SIZE.bytes());
    }

    static Cache newCache(long bytes) {
        return new LRUCache(bytes, -1, false, INDEX_CACHE_SHARE);
    }

    /** A block cache for several stores. Its memory is freed when it and all of these stores are closed. */
    public static final class SharedCache implements AutoCloseable {
        private @Nullable Cache cache;

        synchronized Cache get(long bytes) {
            if (cache == null) {
                cache = newCache(bytes);
            }
            return cache;
        }

        @Override
        public synchronized void close() {
            if (cache != null) {
                cache.close();
                cache = null;
            }
        }
    }
}
