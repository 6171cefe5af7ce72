package flare.metadata.rows;

import flare.model.ByteSize;
import flare.util.io.DurableFiles;
import flare.util.memory.NativeBudget;
import flare.util.rocksdb.ExitGuard;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.rocksdb.AbstractNativeReference;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.Checkpoint;
import org.rocksdb.ChecksumType;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.FlushOptions;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.ReadTier;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Snapshot;
import org.rocksdb.Status;
import org.rocksdb.TablePropertiesCollectorFactory;
import org.rocksdb.WriteBatchWithIndex;
import org.rocksdb.WriteOptions;

/**
 * The RocksDB database of the state machine.
 *
 * <p>The write-ahead log is disabled, because after a crash the entries that follow the stored position are replayed
 * from the Raft log. Flushes are atomic across all families, so that the position never gets ahead of the rows
 * (docs/development/decisions/0008-rocksdb-for-the-state-machine.md).
 */
public final class Store implements AutoCloseable {

    /** The sizes of the write buffer and the block cache, which are shared by all column families. */
    public record Memory(long writeBufferBytes, long blockCacheBytes, Optional<SharedCache> shared) {

        private static final ByteSize DEFAULT_SIZE = ByteSize.mebibytes(64);

        public Memory(long writeBufferBytes, long blockCacheBytes) {
            this(writeBufferBytes, blockCacheBytes, Optional.empty());
        }

        /** Returns the configured size in bytes, or a default that depends on the heap size if the setting is 0. */
        public static long orDefault(ByteSize configured) {
            return configured.bytes() > 0 ? configured.bytes() : NativeBudget.scale(DEFAULT_SIZE.bytes());
        }
    }

    /** A block cache for several stores. Its memory is freed when it and all of these stores are closed. */
    public static final class SharedCache implements AutoCloseable {
        private @Nullable Cache cache;

        private synchronized Cache get(long bytes) {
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

    private static final double FILTER_BITS_PER_KEY = 10;

    /** The part of the block cache in which indexes and filters are not evicted by a scan. */
    private static final double INDEX_CACHE_SHARE = 0.75;
    /**
     * The size of the sliding window, in keys, in which RocksDB counts tombstones. A file with too many is compacted.
     */
    private static final long DELETES_WINDOW = 16_384;

    private static final long DELETES_TRIGGER = 8_192;
    private static final double DELETES_SHARE = 0.5;
    /**
     * A flush is triggered when the memtable of a {@link Family#isListed listed} family has this many tombstones.
     * Memtables are never compacted, and each tombstone adds about 0.1 µs to every scan that crosses it.
     */
    static final long MAX_DELETES_IN_MEMORY = 32_768;

    /** The store is flushed after this many entries, because crash recovery replays only a few thousand per second. */
    static final int MAX_ENTRIES_IN_MEMORY = 10_000;

    /**
     * Each column family that is written to takes a whole arena block from the write buffer. A small buffer needs small
     * blocks, or a few entries would fill it and cause a flush.
     */
    private static final int MIN_ARENA_BLOCKS = 64;

    private static final long MAX_ARENA_BLOCK_BYTES = 1 << 20;

    private static final String DELETES_IN_MEMORY = "rocksdb.num-deletes-active-mem-table";

    private final List<AbstractNativeReference> owned = new ArrayList<>();
    private final Map<Family, ColumnFamilyHandle> handles = new ConcurrentHashMap<>();

    /** The lazily created families that do not exist yet. Reads of them use the empty default family. */
    private final Set<Family> notCreated = EnumSet.noneOf(Family.class);

    /**
     * The lock that prevents the creation of a column family during a flush. A manual flush is atomic only for the
     * families that it lists. If the writer created a family during another thread's flush, the position could reach
     * the disk without the rows of that family.
     */
    final Object familyCreation = new Object();

    /** Maintained by {@link EntryBatch}. Any other caller of {@link #write} must clear it. */
    final RowCache rowCache = new RowCache();

    private final ColumnFamilyOptions queueOptions;
    private final ReadOptions latest = new ReadOptions();
    private final WriteOptions unlogged = new WriteOptions().setDisableWAL(true);
    private final DBOptions options;
    private final RocksDB db;
    /** The number of entries written since the last flush that {@link #write} triggered. */
    private int entriesInMemory;

    static {
        RocksDB.loadLibrary();
    }

    private Store(Path directory, Memory memory, Set<String> existing, boolean compacts) throws RocksDBException {
        Cache cache = memory.shared.isPresent()
                ? memory.shared.get().get(memory.blockCacheBytes)
                : own(newCache(memory.blockCacheBytes));
        ColumnFamilyOptions plain = familyOptions(cache, memory, false).setDisableAutoCompactions(!compacts);
        queueOptions = familyOptions(cache, memory, true).setDisableAutoCompactions(!compacts);
        options = own(new DBOptions()
                .setCreateIfMissing(true)
                .setCreateMissingColumnFamilies(true)
                .setParanoidChecks(true)
                // Preallocation would take the last free blocks of a nearly full disk.
                .setAllowFAllocate(false)
                .setAtomicFlush(true)
                .setDbWriteBufferSize(memory.writeBufferBytes)
                .setMaxBackgroundJobs(2)
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                .setKeepLogFileNum(2)
                .setStatsDumpPeriodSec(0));
        List<Family> families = families(existing);
        List<ColumnFamilyDescriptor> descriptors = new ArrayList<>();
        descriptors.add(new ColumnFamilyDescriptor(RocksDB.DEFAULT_COLUMN_FAMILY, plain));
        for (Family family : families) {
            descriptors.add(new ColumnFamilyDescriptor(family.idBytes(), family.isQueue() ? queueOptions : plain));
        }
        List<ColumnFamilyHandle> opened = new ArrayList<>();
        db = ExitGuard.call(() -> RocksDB.open(options, directory.toString(), descriptors, opened));
        ColumnFamilyHandle empty = opened.get(0);
        for (Family family : Family.values()) {
            int index = families.indexOf(family);
            handles.put(family, index < 0 ? empty : opened.get(index + 1));
            if (index < 0) {
                notCreated.add(family);
            }
        }
        opened.forEach(this::own);
    }

    /** Returns the families to open, which excludes lazily created families that are not in {@code existing}. */
    static List<Family> families(Set<String> existing) {
        return Stream.of(Family.values())
                .filter(family -> !family.isCreatedLazily() || existing.contains(family.id()))
                .toList();
    }

    static Set<String> familiesIn(Path directory) throws RocksDBException {
        try (Options probe = new Options()) {
            Set<String> names = new HashSet<>();
            for (byte[] name : RocksDB.listColumnFamilies(probe, directory.toString())) {
                names.add(new String(name, StandardCharsets.UTF_8));
            }
            return names;
        }
    }

    private ColumnFamilyOptions familyOptions(Cache cache, Memory memory, boolean queue) {
        BlockBasedTableConfig table = new BlockBasedTableConfig()
                .setBlockCache(cache)
                // Partitions stay in the block cache, which bounds the memory for indexes and filters.
                .setIndexType(IndexType.kTwoLevelIndexSearch)
                .setPartitionFilters(true)
                .setCacheIndexAndFilterBlocksWithHighPriority(true)
                .setChecksumType(ChecksumType.kXXH3)
                .setFilterPolicy(own(new BloomFilter(FILTER_BITS_PER_KEY)));
        Options all = own(new Options());
        all.setTableFormatConfig(table).setCompressionType(CompressionType.LZ4_COMPRESSION);
        all.setArenaBlockSize(Math.min(MAX_ARENA_BLOCK_BYTES, memory.writeBufferBytes / MIN_ARENA_BLOCKS));
        if (queue) {
            all.setTablePropertiesCollectorFactory(
                    List.of(own(TablePropertiesCollectorFactory.NewCompactOnDeletionCollectorFactory(
                            DELETES_WINDOW, DELETES_TRIGGER, DELETES_SHARE))));
        }
        return own(new ColumnFamilyOptions(all));
    }

    private static Cache newCache(long bytes) {
        return new LRUCache(bytes, -1, false, INDEX_CACHE_SHARE);
    }

    private <T extends AbstractNativeReference> T own(T reference) {
        owned.add(reference);
        return reference;
    }

    /** Opens or creates the store. Fails if a newer release has added column families. */
    public static Store open(Path directory, Memory memory) throws IOException {
        return open(directory, memory, true);
    }

    /** Opens a store that never rewrites its existing table files, so that it needs little space. */
    public static Store openWithoutCompaction(Path directory, Memory memory) throws IOException {
        return open(directory, memory, false);
    }

    private static Store open(Path directory, Memory memory, boolean compacts) throws IOException {
        DurableFiles.ensureDirectory(directory);
        try {
            Set<String> existing = familiesIn(directory);
            Set<String> unknown = new HashSet<>(existing);
            unknown.remove("default");
            for (Family family : Family.values()) {
                unknown.remove(family.id());
            }
            if (!unknown.isEmpty()) {
                throw new IOException("The metadata in " + directory
                        + " has column families that this version of Flare does not know: " + unknown
                        + ". Start a newer version on this node.");
            }
            return new Store(directory, memory, existing, compacts);
        } catch (RocksDBException e) {
            IOException failure = failure("Cannot open the metadata in " + directory, e);
            if (failure instanceof DamagedStateException) {
                // RocksDB does not always name the corrupt file, so read all files to find it.
                TableCheck.readAll(directory);
            }
            throw failure;
        }
    }

    /** Converts a RocksDB error to an IOException. Corruption becomes a {@link DamagedStateException}. */
    static IOException failure(String problem, RocksDBException cause) {
        String message = problem + ": " + cause.getMessage();
        boolean damaged = cause.getStatus() != null && cause.getStatus().getCode() == Status.Code.Corruption;
        return damaged ? new DamagedStateException(message, cause) : new IOException(message, cause);
    }

    byte @Nullable [] get(Family family, byte[] key, ReadOptions at) {
        try {
            return db.get(handle(family), at, key);
        } catch (RocksDBException e) {
            throw new UncheckedIOException(failure("Cannot read a row in column family " + family.id(), e));
        }
    }

    byte @Nullable [] get(WriteBatchWithIndex batch, Family family, byte[] key) {
        try {
            return batch.getFromBatchAndDB(db, handle(family), latest, key);
        } catch (RocksDBException e) {
            throw new UncheckedIOException(failure("Cannot read a row in column family " + family.id(), e));
        }
    }

    /** Scans the snapshot {@code at}, or the latest state if it is null. */
    RowScan scan(Family family, byte[] from, byte[] to, @Nullable Snapshot at) {
        return scan(family, from, to, at, false);
    }

    RowScan scan(Family family, byte[] from, byte[] to, @Nullable Snapshot at, boolean memoryOnly) {
        Slice bound = new Slice(to);
        ReadOptions bounded = new ReadOptions().setIterateUpperBound(bound);
        if (at != null) {
            bounded.setSnapshot(at);
        }
        if (memoryOnly) {
            bounded.setReadTier(ReadTier.BLOCK_CACHE_TIER);
        }
        return new RowScan(db.newIterator(handle(family), bounded), from, List.of(bounded, bound));
    }

    RowScan scan(WriteBatchWithIndex batch, Family family, byte[] from, byte[] to) {
        Slice bound = new Slice(to);
        ReadOptions bounded = new ReadOptions().setIterateUpperBound(bound);
        RocksIterator base = db.newIterator(handle(family), bounded);
        return new RowScan(batch.newIteratorWithBase(handle(family), base, bounded), from, List.of(bounded, bound));
    }

    ColumnFamilyHandle handle(Family family) {
        ColumnFamilyHandle handle = handles.get(family);
        if (handle == null) {
            throw new AssertionError(family);
        }
        return handle;
    }

    /**
     * Returns the handle for writing to a family, and creates the family if needed. Call only from the writer thread.
     */
    ColumnFamilyHandle writeHandle(Family family) throws RocksDBException {
        ColumnFamilyHandle handle = handle(family);
        if (notCreated.contains(family)) {
            synchronized (familyCreation) {
                handle = own(ExitGuard.call(
                        () -> db.createColumnFamily(new ColumnFamilyDescriptor(family.idBytes(), queueOptions))));
                handles.put(family, handle);
            }
            notCreated.remove(family);
        }
        return handle;
    }

    /**
     * Writes a batch. Call only from the writer thread.
     *
     * @param listedDeleted the column families that the batch deletes rows from, if S3 list requests scan them
     */
    void write(WriteBatchWithIndex batch, Set<Family> listedDeleted) throws RocksDBException {
        db.write(unlogged, batch);
        entriesInMemory++;
        if (entriesInMemory >= MAX_ENTRIES_IN_MEMORY || hasManyDeletes(listedDeleted)) {
            entriesInMemory = 0;
            flush(false);
        }
    }

    private boolean hasManyDeletes(Set<Family> listedDeleted) throws RocksDBException {
        for (Family family : listedDeleted) {
            if (deletesInMemory(family) > MAX_DELETES_IN_MEMORY) {
                return true;
            }
        }
        return false;
    }

    long deletesInMemory(Family family) throws RocksDBException {
        return db.getLongProperty(handle(family), DELETES_IN_MEMORY);
    }

    long indexBytesOutsideCache() throws RocksDBException {
        return db.getAggregatedLongProperty("rocksdb.estimate-table-readers-mem");
    }

    Snapshot snapshot() {
        return db.getSnapshot();
    }

    void release(Snapshot snapshot) {
        db.releaseSnapshot(snapshot);
    }

    public void checkpoint(Path directory) throws IOException {
        try {
            flush();
            try (Checkpoint checkpoint = Checkpoint.create(db)) {
                checkpoint.createCheckpoint(directory.toString());
            }
        } catch (RocksDBException e) {
            throw failure("Cannot create a metadata checkpoint in " + directory, e);
        }
    }

    /** Writes all rows to table files. */
    public void awaitFlush() throws IOException {
        try {
            flush();
        } catch (RocksDBException e) {
            throw failure("Cannot flush the metadata", e);
        }
    }

    void flush() throws RocksDBException {
        synchronized (familyCreation) {
            flush(true);
        }
    }

    private void flush(boolean wait) throws RocksDBException {
        try (FlushOptions flush = new FlushOptions().setWaitForFlush(wait).setAllowWriteStall(!wait)) {
            db.flush(flush, handles.values().stream().distinct().toList());
        }
    }

    /** Closes the store. Rows that were not flushed are recovered from the Raft log. */
    @Override
    public void close() {
        for (AbstractNativeReference reference : owned) {
            if (reference instanceof ColumnFamilyHandle) {
                reference.close();
            }
        }
        ExitGuard.close(db);
        owned.stream()
                .filter(reference -> !(reference instanceof ColumnFamilyHandle))
                .forEach(AbstractNativeReference::close);
        latest.close();
        unlogged.close();
    }
}
