package flare.metadata.rows;

import flare.model.ByteSize;
import flare.util.memory.NativeBudget;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Cache;
import org.rocksdb.LRUCache;

/**
 * The sizes of the write buffer and the block cache of a {@link Store}, which are shared by all column families.
 *
 * @param blockCacheBytes 0 to size the cache from the store when it is opened. RocksDB's Java API cannot resize a cache later.
 */
public record StoreMemory(long writeBufferBytes, long blockCacheBytes, Optional<SharedCache> shared) {

    private static final ByteSize DEFAULT_SIZE = ByteSize.mebibytes(64);

    /** Indexes and filters take an estimated 2% of a store with small rows. */
    private static final int STORED_BYTES_PER_CACHED_BYTE = 32;

    /** The part of the block cache in which indexes and filters are not evicted by a scan. */
    private static final double INDEX_CACHE_SHARE = 0.75;

    public StoreMemory(long writeBufferBytes, long blockCacheBytes) {
        this(writeBufferBytes, blockCacheBytes, Optional.empty());
    }

    /** Returns the configured size in bytes, or a default that depends on the heap size if the setting is 0. */
    public static long orDefault(ByteSize configured) {
        return configured.bytes() > 0 ? configured.bytes() : NativeBudget.scale(DEFAULT_SIZE.bytes());
    }

    long blockCacheBytes(long storeBytes, long heapBytes) {
        long cachedBytes = storeBytes * shared.map(cache -> cache.stores).orElse(1);
        long wanted = Math.min(cachedBytes / STORED_BYTES_PER_CACHED_BYTE, NativeBudget.growthLimit(heapBytes));
        return blockCacheBytes > 0
                ? blockCacheBytes
                : Math.max(NativeBudget.scale(DEFAULT_SIZE.bytes(), heapBytes), wanted);
    }

    static Cache newCache(long bytes) {
        return new LRUCache(bytes, -1, false, INDEX_CACHE_SHARE);
    }

    /** A block cache for several stores. Its memory is freed when it and all of these stores are closed. */
    public static final class SharedCache implements AutoCloseable {
        private final int stores;
        private final List<Cache> created = new ArrayList<>();
        private @Nullable Cache cache;
        private long capacity;

        /** @param stores the number of stores, which have about the same size */
        public SharedCache(int stores) {
            this.stores = stores;
        }

        /**
         * A new peer opens an empty store before it receives a snapshot, so a much larger store gets a new cache. The
         * smaller one stays open, because other stores may use it.
         */
        synchronized Cache get(long bytes) {
            if (cache == null || bytes >= 2 * capacity) {
                cache = newCache(bytes);
                created.add(cache);
                capacity = bytes;
            }
            return cache;
        }

        @Override
        public synchronized void close() {
            created.forEach(Cache::close);
            created.clear();
            cache = null;
        }
    }
}
