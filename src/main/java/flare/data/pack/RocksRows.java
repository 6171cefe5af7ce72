package flare.data.pack;

import flare.util.io.DurableFiles;
import flare.util.memory.NativeBudget;
import flare.util.rocksdb.ExitGuard;
import flare.util.rocksdb.RocksLibrary;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.jspecify.annotations.Nullable;
import org.rocksdb.AbstractNativeReference;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.ChecksumType;
import org.rocksdb.CompressionType;
import org.rocksdb.FlushOptions;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Status;
import org.rocksdb.TablePropertiesCollectorFactory;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * Index rows in RocksDB. The write-ahead log is disabled, because recovery reads unflushed rows from the packs again.
 * There is only one column family, so that each flush is a consistent point in time.
 */
public final class RocksRows implements IndexRows {

    private static final double FILTER_BITS_PER_KEY = 10;
    /** The memtable size. It limits how many rows (about 30 bytes each) must be recovered after a crash. */
    private static final long WRITE_BUFFER_BYTES = NativeBudget.scale(8L * 1024 * 1024);

    /** The fraction of the memtable used for a Bloom filter. It speeds up the check that a new chunk does not exist. */
    private static final double MEMORY_FILTER_SHARE = 0.02;

    private static final long CACHE_BYTES = NativeBudget.scale(32L * 1024 * 1024);
    /** To keep scans fast, RocksDB compacts a file if a window of this many keys has DELETES_TRIGGER deletes. */
    private static final long DELETES_WINDOW = 16_384;

    private static final long DELETES_TRIGGER = 8_192;
    private static final double DELETES_SHARE = 0.5;

    private final List<AbstractNativeReference> owned = new ArrayList<>();
    private final WriteOptions unlogged = own(new WriteOptions().setDisableWAL(true));
    private final RocksDB db;
    /** Prevents calls into RocksDB during and after close, which would crash the JVM. */
    private final ReadWriteLock closeLock = new ReentrantReadWriteLock();

    private boolean closed;

    /** The block cache, which all disks of the process share. */
    private static final class Shared {
        static final Cache CACHE = new LRUCache(CACHE_BYTES);
    }

    private RocksRows(Path directory, boolean readOnly) throws RocksDBException {
        BlockBasedTableConfig table = new BlockBasedTableConfig()
                .setBlockCache(Shared.CACHE)
                .setCacheIndexAndFilterBlocks(true)
                // Split the index and the filter of each file into small blocks. As a single block, the filter of a
                // large file exceeds a shard of the cache, so every lookup would read it from the file again.
                .setIndexType(IndexType.kTwoLevelIndexSearch)
                .setPartitionFilters(true)
                .setPinTopLevelIndexAndFilter(true)
                .setChecksumType(ChecksumType.kXXH3)
                .setFilterPolicy(own(new BloomFilter(FILTER_BITS_PER_KEY)));
        Options options = own(new Options());
        options.setCreateIfMissing(!readOnly)
                .setParanoidChecks(true)
                // Preallocation would take the last free blocks of a nearly full disk.
                .setAllowFAllocate(false)
                .setMaxManifestFileSize(RocksLibrary.MANIFEST_BYTES)
                .setWriteBufferSize(WRITE_BUFFER_BYTES)
                .setMemtableWholeKeyFiltering(true)
                .setMemtablePrefixBloomSizeRatio(MEMORY_FILTER_SHARE)
                .setMaxBackgroundJobs(2)
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                .setKeepLogFileNum(2)
                .setStatsDumpPeriodSec(0)
                .setCompressionType(CompressionType.LZ4_COMPRESSION)
                .setTableFormatConfig(table);
        options.setTablePropertiesCollectorFactory(
                List.of(own(TablePropertiesCollectorFactory.NewCompactOnDeletionCollectorFactory(
                        DELETES_WINDOW, DELETES_TRIGGER, DELETES_SHARE))));
        try {
            db = ExitGuard.call(() -> readOnly
                    ? RocksDB.openReadOnly(options, directory.toString())
                    : RocksDB.open(options, directory.toString()));
        } catch (RocksDBException e) {
            owned.forEach(AbstractNativeReference::close);
            throw e;
        }
    }

    private <T extends AbstractNativeReference> T own(T reference) {
        owned.add(reference);
        return reference;
    }

    /** Returns the index storage in a dedicated directory. */
    public static Source in(Path directory) {
        return new Source() {
            @Override
            public IndexRows open() throws IOException {
                DurableFiles.ensureDirectory(directory);
                return open(false);
            }

            @Override
            public IndexRows openReadOnly() throws IOException {
                return open(true);
            }

            private IndexRows open(boolean readOnly) throws IOException {
                RocksLibrary.load(directory);
                RocksDB.loadLibrary();
                try {
                    return new RocksRows(directory, readOnly);
                } catch (RocksDBException e) {
                    throw failure("open", e);
                }
            }

            @Override
            public void discard() throws IOException {
                if (Files.exists(directory)) {
                    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
                        for (Path file : files) {
                            DurableFiles.deleteTree(file);
                        }
                    }
                }
            }
        };
    }

    private static IOException failure(String operation, RocksDBException e) {
        boolean corrupt = e.getStatus() != null && e.getStatus().getCode() == Status.Code.Corruption;
        return new FailedException("Cannot " + operation + " the pack index: " + e.getMessage(), corrupt, e);
    }

    private interface Use<T> {
        T with(RocksDB rows) throws RocksDBException;
    }

    private <T extends @Nullable Object> T use(String operation, Use<T> use) throws IOException {
        closeLock.readLock().lock();
        try {
            if (closed) {
                throw new IOException("The pack index is closed");
            }
            return use.with(db);
        } catch (RocksDBException e) {
            throw failure(operation, e);
        } finally {
            closeLock.readLock().unlock();
        }
    }

    @Override
    public byte @Nullable [] get(byte[] key) throws IOException {
        return this.<byte @Nullable []>use("read", rows -> rows.get(key));
    }

    @Override
    public void write(SortedMap<byte[], byte @Nullable []> changes) throws IOException {
        use("write", rows -> {
            try (WriteBatch batch = new WriteBatch()) {
                for (var change : changes.entrySet()) {
                    byte[] value = change.getValue();
                    if (value == null) {
                        batch.delete(change.getKey());
                    } else {
                        batch.put(change.getKey(), value);
                    }
                }
                rows.write(unlogged, batch);
                return true;
            }
        });
    }

    @Override
    public void scan(byte[] from, byte[] to, Visitor visitor) throws IOException {
        use("list", rows -> {
            try (Slice bound = new Slice(to);
                    ReadOptions options = new ReadOptions().setIterateUpperBound(bound);
                    RocksIterator found = rows.newIterator(options)) {
                found.seek(from);
                while (found.isValid() && visitor.row(found.key(), found.value())) {
                    found.next();
                }
                // A corrupt block ends the iteration silently, so check the iterator's status.
                found.status();
                return true;
            }
        });
    }

    @Override
    public void flush() throws IOException {
        use("flush", rows -> {
            try (FlushOptions options = new FlushOptions().setWaitForFlush(true)) {
                rows.flush(options);
                return true;
            }
        });
    }

    @Override
    public void close() {
        closeLock.writeLock().lock();
        try {
            if (!closed) {
                closed = true;
                ExitGuard.close(db);
                owned.forEach(AbstractNativeReference::close);
            }
        } finally {
            closeLock.writeLock().unlock();
        }
    }
}
