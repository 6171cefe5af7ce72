package flare.util.rocksdb;

import flare.util.io.DurableFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.rocksdb.AbstractNativeReference;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.CompressionType;
import org.rocksdb.IndexType;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteOptions;

/** A temporary map on disk, whose memory use does not grow with its entries. Thread-safe until it is closed. */
public final class ScratchMap implements Closeable {

    private static final long MEMORY_BYTES = 8 << 20;
    private static final double FILTER_BITS_PER_KEY = 10;

    private final Path directory;
    private final Cache cache = new LRUCache(MEMORY_BYTES, 0);
    private final BloomFilter filter = new BloomFilter(FILTER_BITS_PER_KEY);
    private final WriteOptions unlogged = new WriteOptions().setDisableWAL(true);
    private final Options options = new Options()
            .setCreateIfMissing(true)
            .setAllowFAllocate(false)
            .setAvoidFlushDuringShutdown(true)
            .setWriteBufferSize(MEMORY_BYTES)
            .setCompressionType(CompressionType.NO_COMPRESSION)
            .setTableFormatConfig(new BlockBasedTableConfig()
                    .setBlockCache(cache)
                    .setFilterPolicy(filter)
                    .setIndexType(IndexType.kTwoLevelIndexSearch)
                    .setPartitionFilters(true));
    private final RocksDB db;

    /** Creates the directory, which {@link #close} deletes. The caller must have loaded the {@link RocksLibrary}. */
    public ScratchMap(Path directory) throws IOException {
        this.directory = directory;
        DurableFiles.deleteTree(directory);
        try {
            db = ExitGuard.call(() -> RocksDB.open(options, directory.toString()));
        } catch (RocksDBException e) {
            closeOptions();
            throw failure(e);
        }
    }

    public byte @Nullable [] get(byte[] key) throws IOException {
        try {
            return db.get(key);
        } catch (RocksDBException e) {
            throw failure(e);
        }
    }

    public void put(byte[] key, byte[] value) throws IOException {
        try {
            db.put(unlogged, key, value);
        } catch (RocksDBException e) {
            throw failure(e);
        }
    }

    private IOException failure(RocksDBException cause) {
        return new IOException("Cannot use the temporary files in " + directory + ": " + cause.getMessage(), cause);
    }

    @Override
    public void close() throws IOException {
        ExitGuard.close(db);
        closeOptions();
        DurableFiles.deleteTree(directory);
    }

    private void closeOptions() {
        List.of(options, unlogged, filter, cache).forEach(AbstractNativeReference::close);
    }
}
