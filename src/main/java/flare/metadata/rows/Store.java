package flare.metadata.rows;

import flare.util.io.DurableFiles;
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
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Checkpoint;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.FlushOptions;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.ReadTier;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Snapshot;
import org.rocksdb.Status;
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

    /**
     * A flush is triggered when the memtable of an {@link Family#isScannedOften often scanned} family has this many tombstones.
     * Memtables are never compacted, and each tombstone adds about 0.1 µs to every scan that crosses it.
     */
    static final long MAX_DELETES_IN_MEMORY = 32_768;

    /** The store is flushed after this many entries, because crash recovery replays only a few thousand per second. */
    static final int MAX_ENTRIES_IN_MEMORY = 10_000;

    private static final String DELETES_IN_MEMORY = "rocksdb.num-deletes-active-mem-table";

    private final List<ColumnFamilyHandle> opened = new ArrayList<>();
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

    private final ReadOptions latest;
    private final WriteOptions unlogged;
    private final StoreOptions options;
    private final RocksDB db;
    private final SpaceCompaction compaction;
    private final TableFiles tables;
    /** The number of entries written since the last flush that {@link #write} triggered. */
    private int entriesInMemory;

    static {
        RocksDB.loadLibrary();
    }

    private Store(Path directory, StoreOptions options, Set<String> existing) throws RocksDBException {
        this.options = options;
        List<Family> families = families(existing);
        List<ColumnFamilyDescriptor> descriptors = new ArrayList<>();
        descriptors.add(new ColumnFamilyDescriptor(RocksDB.DEFAULT_COLUMN_FAMILY, options.plainFamily));
        for (Family family : families) {
            descriptors.add(new ColumnFamilyDescriptor(
                    family.idBytes(), family.isQueue() ? options.queueFamily : options.plainFamily));
        }
        db = ExitGuard.call(() -> RocksDB.open(options.database, directory.toString(), descriptors, opened));
        compaction = new SpaceCompaction(this, db);
        tables = new TableFiles(this, db);
        latest = new ReadOptions();
        unlogged = new WriteOptions().setDisableWAL(true);
        ColumnFamilyHandle empty = opened.get(0);
        for (Family family : Family.values()) {
            int index = families.indexOf(family);
            handles.put(family, index < 0 ? empty : opened.get(index + 1));
            if (index < 0) {
                notCreated.add(family);
            }
        }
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

    /** Opens or creates the store. Fails if a newer release has added column families. */
    public static Store open(Path directory, StoreMemory memory) throws IOException {
        return open(directory, memory, true);
    }

    /** Opens a store that never rewrites its existing table files, so that it needs little space. */
    public static Store openWithoutCompaction(Path directory, StoreMemory memory) throws IOException {
        return open(directory, memory, false);
    }

    private static Store open(Path directory, StoreMemory memory, boolean compacts) throws IOException {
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
            long storeBytes = DurableFiles.children(directory).stream()
                    .mapToLong(file -> file.toFile().length())
                    .sum();
            StoreOptions options = new StoreOptions(memory, storeBytes, compacts);
            try {
                return new Store(directory, options, existing);
            } catch (RocksDBException e) {
                options.close();
                throw e;
            }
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
                handle = ExitGuard.call(
                        () -> db.createColumnFamily(new ColumnFamilyDescriptor(family.idBytes(), options.queueFamily)));
                opened.add(handle);
                handles.put(family, handle);
            }
            notCreated.remove(family);
        }
        return handle;
    }

    /**
     * Writes a batch. Call only from the writer thread.
     *
     * @param scannedDeleted the column families that the batch deletes rows from, if they are scanned often
     */
    void write(WriteBatchWithIndex batch, Set<Family> scannedDeleted) throws RocksDBException {
        db.write(unlogged, batch);
        entriesInMemory++;
        if (entriesInMemory >= MAX_ENTRIES_IN_MEMORY || hasManyDeletes(scannedDeleted)) {
            entriesInMemory = 0;
            flush(false);
        }
    }

    private boolean hasManyDeletes(Set<Family> scannedDeleted) throws RocksDBException {
        for (Family family : scannedDeleted) {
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

    /** See {@link SpaceCompaction#compactOneFamily} and {@link TableFiles#maintain}. */
    public void compact(long minGainBytes, long spareBytes) throws IOException {
        try {
            compaction.compactOneFamily(minGainBytes, spareBytes);
            tables.maintain(spareBytes);
        } catch (RocksDBException e) {
            throw failure("Cannot compact the metadata", e);
        }
    }

    /** Returns the size of the current tables, without the output of a running compaction. */
    public long tableBytes() throws IOException {
        try {
            return db.getAggregatedLongProperty("rocksdb.live-sst-files-size");
        } catch (RocksDBException e) {
            throw failure("Cannot measure the metadata", e);
        }
    }

    /** See {@link SpaceCompaction#flushBytes}. */
    public long flushBytes(long limitBytes) throws IOException {
        try {
            return compaction.flushBytes(limitBytes);
        } catch (RocksDBException e) {
            throw failure("Cannot measure the metadata", e);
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
        opened.forEach(ColumnFamilyHandle::close);
        ExitGuard.close(db);
        options.close();
        latest.close();
        unlogged.close();
    }
}
