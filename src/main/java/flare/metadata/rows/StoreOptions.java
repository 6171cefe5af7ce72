package flare.metadata.rows;

import flare.util.rocksdb.RocksLibrary;
import java.util.ArrayList;
import java.util.List;
import org.rocksdb.AbstractNativeReference;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.ChecksumType;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.Options;
import org.rocksdb.TablePropertiesCollectorFactory;

/** The RocksDB options of a {@link Store}. They hold native memory, and must be closed after the database. */
final class StoreOptions implements AutoCloseable {

    private static final double FILTER_BITS_PER_KEY = 10;

    /**
     * The size of the sliding window, in keys, in which RocksDB counts tombstones. A file with too many is compacted.
     */
    private static final long DELETES_WINDOW = 16_384;

    private static final long DELETES_TRIGGER = 8_192;
    private static final double DELETES_SHARE = 0.5;

    /**
     * Each column family that is written to takes a whole arena block from the write buffer. A small buffer needs small
     * blocks, or a few entries would fill it and cause a flush. One block for each family must stay well below half of the
     * buffer, because RocksDB starts another flush at that size while one is running.
     */
    private static final int MIN_ARENA_BLOCKS = 4 * Family.values().length;

    private static final long MAX_ARENA_BLOCK_BYTES = 1 << 20;

    private final List<AbstractNativeReference> owned = new ArrayList<>();

    final DBOptions database;
    final ColumnFamilyOptions plainFamily;
    final ColumnFamilyOptions queueFamily;

    StoreOptions(StoreMemory memory, long storeBytes, boolean compacts) {
        long cacheBytes =
                memory.blockCacheBytes(storeBytes, Runtime.getRuntime().maxMemory());
        Cache cache = memory.shared()
                .map(shared -> shared.get(cacheBytes))
                .orElseGet(() -> own(StoreMemory.newCache(cacheBytes)));
        plainFamily = familyOptions(cache, memory, false).setDisableAutoCompactions(!compacts);
        queueFamily = familyOptions(cache, memory, true).setDisableAutoCompactions(!compacts);
        database = own(new DBOptions()
                .setCreateIfMissing(true)
                .setCreateMissingColumnFamilies(true)
                .setParanoidChecks(true)
                // Preallocation would take the last free blocks of a nearly full disk.
                .setAllowFAllocate(false)
                .setMaxManifestFileSize(RocksLibrary.MANIFEST_BYTES)
                .setAtomicFlush(true)
                .setDbWriteBufferSize(memory.writeBufferBytes())
                .setMaxBackgroundJobs(2)
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                .setKeepLogFileNum(2)
                .setStatsDumpPeriodSec(0));
    }

    private ColumnFamilyOptions familyOptions(Cache cache, StoreMemory memory, boolean queue) {
        BlockBasedTableConfig table = new BlockBasedTableConfig()
                .setBlockCache(cache)
                // Partitions stay in the block cache, which bounds the memory for indexes and filters.
                .setIndexType(IndexType.kTwoLevelIndexSearch)
                .setPartitionFilters(true)
                .setCacheIndexAndFilterBlocksWithHighPriority(true)
                .setEnableIndexCompression(false)
                .setChecksumType(ChecksumType.kXXH3)
                .setFilterPolicy(own(new BloomFilter(FILTER_BITS_PER_KEY)));
        Options all = own(new Options());
        all.setTableFormatConfig(table).setCompressionType(CompressionType.LZ4_COMPRESSION);
        all.setArenaBlockSize(Math.min(MAX_ARENA_BLOCK_BYTES, memory.writeBufferBytes() / MIN_ARENA_BLOCKS));
        if (queue) {
            all.setTablePropertiesCollectorFactory(
                    List.of(own(TablePropertiesCollectorFactory.NewCompactOnDeletionCollectorFactory(
                            DELETES_WINDOW, DELETES_TRIGGER, DELETES_SHARE))));
        } else {
            // These lookups usually find their row, so the large filters of the last level would only crowd the cache.
            all.setOptimizeFiltersForHits(true);
        }
        return own(new ColumnFamilyOptions(all));
    }

    private <T extends AbstractNativeReference> T own(T reference) {
        owned.add(reference);
        return reference;
    }

    @Override
    public void close() {
        owned.forEach(AbstractNativeReference::close);
    }
}
