package flare.metadata.state;

import flare.metadata.Command;
import flare.metadata.FeatureLevel;
import flare.metadata.Query;
import flare.metadata.codec.CommandBytes;
import flare.metadata.codec.EntryCodec;
import flare.metadata.codec.Envelope;
import flare.metadata.codec.LogTime;
import flare.metadata.codec.Outcome;
import flare.metadata.query.StateQueries;
import flare.metadata.rows.ChangeRows;
import flare.metadata.rows.CheckpointRows;
import flare.metadata.rows.EntryBatch;
import flare.metadata.rows.Family;
import flare.metadata.rows.HistoryRows;
import flare.metadata.rows.Keys;
import flare.metadata.rows.LookupCache;
import flare.metadata.rows.MetaRows;
import flare.metadata.rows.RowReader;
import flare.metadata.rows.SnapshotReader;
import flare.metadata.rows.Store;
import flare.metadata.rows.StoreMemory;
import flare.metadata.rows.TableCheck;
import flare.metadata.wire.BucketRow;
import flare.metadata.wire.ChangeLogRow;
import flare.metadata.wire.PositionRow;
import flare.model.BucketId;
import flare.model.Fault;
import flare.model.FlareException;
import flare.util.io.DurableFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The state machine on RocksDB. It owns its directory until it is closed. To install another state, close it, replace
 * the directory and open it again.
 *
 * <p>The effects of an entry and its position are written atomically. Queries run concurrently with apply, each on its
 * own snapshot. Closing waits for operations in flight, and later operations fail.
 */
public final class RocksState implements ReplicatedState {

    private final Store store;
    private final ReadWriteLock closeLock = new ReentrantReadWriteLock();
    private final LookupCache accounts = LookupCache.ofAccounts();
    private final LookupCache buckets = LookupCache.ofBuckets();
    private final Set<BucketId> loggedBuckets = ConcurrentHashMap.newKeySet();
    private final Set<BucketId> recordedBuckets = ConcurrentHashMap.newKeySet();
    private boolean closed;
    private volatile boolean hasAuthorsLevel;
    private volatile Position applied;
    private volatile long lastStampMillis;
    private volatile long lastChangeLogIndex;

    private RocksState(Store store, PositionRow position) {
        this.store = store;
        this.applied = new Position(position.getTerm(), position.getIndex());
        this.lastStampMillis = position.getStampMillis();
    }

    /** Opens or creates the state in {@code directory}. Throws if it is damaged or was written by a newer release. */
    public static RocksState open(Path directory, StoreMemory memory) throws IOException {
        return open(Store.open(directory, memory));
    }

    /** Opens the state in {@code store} and takes ownership of the store, even if this method throws. */
    public static RocksState open(Store store) throws IOException {
        try (SnapshotReader rows = new SnapshotReader(store)) {
            FeatureLevel.check("The metadata in this directory", MetaRows.featureLevel(rows));

            RocksState state = new RocksState(store, MetaRows.position(rows));
            new ChangeRows(rows)
                    .forEach(
                            ChangeRows.LOGS,
                            ChangeLogRow.parser(),
                            log -> state.loggedBuckets.add(new BucketId(log.getBucket())));
            HistoryRows.forEach(rows, history -> {
                BucketRow bucket = rows.read(Family.BUCKET, Keys.number(history.getBucket()), BucketRow.parser());
                if (bucket != null && bucket.getRecorded()) {
                    state.recordedBuckets.add(new BucketId(bucket.getId()));
                }
            });
            state.hasAuthorsLevel = MetaRows.featureLevel(rows) >= FeatureLevel.HISTORY_AUTHORS;
            return state;
        } catch (UncheckedIOException e) {
            store.close();
            throw e.getCause();
        } catch (IOException | RuntimeException | Error e) {
            store.close();
            throw e;
        }
    }

    @Override
    public Position applied() {
        return applied;
    }

    @Override
    public long stampMillis() {
        return lastStampMillis;
    }

    @Override
    public boolean isLogged(BucketId bucket) {
        return loggedBuckets.contains(bucket);
    }

    @Override
    public boolean recordsAuthors(BucketId bucket) {
        return hasAuthorsLevel && recordedBuckets.contains(bucket);
    }

    @Override
    public long lastChangeLogIndex() {
        return lastChangeLogIndex;
    }

    /**
     * {@inheritDoc}
     *
     * <p>An entry at or below {@link #applied} is ignored. No caller is waiting for that entry anymore, so each of its
     * commands is reported as UNAVAILABLE.
     */
    @Override
    public List<Outcome> apply(Position position, LogTime time, List<Envelope> commands) throws IOException {
        if (position.index() <= applied.index()) {
            Outcome again = new Outcome.Rejected(
                    Fault.UNAVAILABLE,
                    "Entry " + position.index() + " was already applied; the state is at entry " + applied.index());
            return commands.stream().map(command -> again).toList();
        }
        if (commands.size() > EntryCodec.MAX_COMMANDS) {
            throw new IllegalArgumentException(
                    "Entry " + position.index() + " has too many commands: " + commands.size());
        }
        closeLock.readLock().lock();
        try (EntryBatch batch = openBatch()) {
            ApplyContext entry = new ApplyContext(batch, position, time, lastStampMillis);
            List<Outcome> outcomes = new EntryApplier(entry).apply(commands);
            batch.finish();
            moveTo(position, entry.nowMillis(), batch);
            return outcomes;
        } catch (UncheckedIOException e) {
            throw e.getCause();
        } finally {
            closeLock.readLock().unlock();
        }
    }

    @Override
    public void skip(Position position) throws IOException {
        if (position.index() <= applied.index()) {
            return;
        }
        closeLock.readLock().lock();
        try (EntryBatch batch = openBatch()) {
            moveTo(position, lastStampMillis, batch);
        } catch (UncheckedIOException e) {
            throw e.getCause();
        } finally {
            closeLock.readLock().unlock();
        }
    }

    /** Creates a batch. Fails after {@link #close}, so that late calls from Ratis do not access freed native memory. */
    private EntryBatch openBatch() throws IOException {
        if (closed) {
            throw new IOException("The metadata store is closed");
        }
        return new EntryBatch(store);
    }

    /** Writes a change atomically, as if it were the entry at {@code position}. Only for offline use. */
    public void change(Position position, Consumer<ApplyContext> change) throws IOException {
        change(position, lastStampMillis, change);
    }

    /** Like {@link #change(Position, Consumer)}, but also sets the log time. */
    public void change(Position position, long stampMillis, Consumer<ApplyContext> change) throws IOException {
        try (EntryBatch batch = new EntryBatch(store)) {
            change.accept(new ApplyContext(batch, position, LogTime.of(stampMillis), stampMillis));
            batch.finish();
            moveTo(position, stampMillis, batch);
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    private void moveTo(Position position, long nowMillis, EntryBatch batch) throws IOException {
        List<LookupCache> outdated = Stream.of(accounts, buckets)
                .filter(cache -> cache.isAffectedBy(batch))
                .toList();
        boolean reachesAuthorsLevel = !hasAuthorsLevel && MetaRows.featureLevel(batch) >= FeatureLevel.HISTORY_AUTHORS;
        outdated.forEach(LookupCache::suspend);
        batch.write(PositionRow.newBuilder()
                .setTerm(position.term())
                .setIndex(position.index())
                .setStampMillis(nowMillis)
                .build());
        outdated.forEach(LookupCache::resumeEmpty);
        if (batch.changedFamilies().contains(Family.CHANGE)) {
            lastChangeLogIndex = position.index();
            batch.updateBuckets(loggedBuckets, BucketRow.Builder::getLogged);
        }
        if (batch.changedFamilies().contains(Family.HISTORY)) {
            batch.updateBuckets(recordedBuckets, BucketRow.Builder::getRecorded);
        }
        if (reachesAuthorsLevel) {
            hasAuthorsLevel = true;
        }
        lastStampMillis = nowMillis;
        applied = position;
    }

    /**
     * {@inheritDoc}
     *
     * <p>Throws {@link UncheckedIOException} when the store fails or is damaged: the process must stop.
     */
    @Override
    public <R> R query(Query<R> query) {
        return query(query, false);
    }

    @Override
    public <R> R queryInMemory(Query<R> query) {
        return query(query, true);
    }

    private <R> R query(Query<R> query, boolean memoryOnly) {
        LookupCache cache = query instanceof Query.GetBucket ? buckets : accounts;
        return cache.get(query, () -> read(rows -> new StateQueries(rows).execute(query), memoryOnly));
    }

    public <R> R read(Function<RowReader, R> reader) {
        return read(reader, false);
    }

    private <R> R read(Function<RowReader, R> reader, boolean memoryOnly) {
        closeLock.readLock().lock();
        try {
            if (closed) {
                throw new FlareException(Fault.UNAVAILABLE, "The metadata store is closed");
            }
            try (SnapshotReader rows = new SnapshotReader(store, memoryOnly)) {
                return reader.apply(rows);
            }
        } finally {
            closeLock.readLock().unlock();
        }
    }

    @Override
    public void compact(long minGainBytes, long spareBytes) throws IOException {
        closeLock.readLock().lock();
        try {
            if (!closed) {
                store.compact(minGainBytes, spareBytes);
            }
        } finally {
            closeLock.readLock().unlock();
        }
    }

    @Override
    public long tableBytes() throws IOException {
        closeLock.readLock().lock();
        try {
            if (closed) {
                throw new IOException("The metadata store is closed");
            }
            return store.tableBytes();
        } finally {
            closeLock.readLock().unlock();
        }
    }

    @Override
    public long flushBytes(long limitBytes) throws IOException {
        closeLock.readLock().lock();
        try {
            return closed ? limitBytes : store.flushBytes(limitBytes);
        } finally {
            closeLock.readLock().unlock();
        }
    }

    @Override
    public void checkpoint(Path directory) throws IOException {
        closeLock.readLock().lock();
        try {
            if (closed) {
                throw new IOException("The metadata store is closed");
            }
            store.checkpoint(directory);
        } finally {
            closeLock.readLock().unlock();
        }
    }

    @Override
    public void check(Path checkpoint, Position position, Collection<String> files) throws IOException {
        TableCheck.read(checkpoint, files);
        requireOpensAt(checkpoint, position);
    }

    /** Opens the checkpoint as a restore would, and throws if it does not hold the state at {@code expected}. */
    private static void requireOpensAt(Path directory, Position expected) throws IOException {
        // RocksDB writes a log file whenever it opens a database, and the checkpoint must not be modified.
        Path logDirectory = directory.resolveSibling(directory.getFileName() + ".notes");
        DurableFiles.ensureDirectory(logDirectory);
        try (CheckpointRows rows = CheckpointRows.open(directory, logDirectory, EnumSet.of(Family.META))) {
            PositionRow row = MetaRows.position(rows);
            Position found = new Position(row.getTerm(), row.getIndex());
            if (!found.equals(expected)) {
                throw new IOException(
                        "Checkpoint " + directory + " contains the state at " + found + ", expected " + expected);
            }
        } catch (UncheckedIOException e) {
            throw e.getCause();
        } finally {
            DurableFiles.deleteTree(logDirectory);
        }
    }

    @Override
    public void close() {
        closeLock.writeLock().lock();
        try {
            if (!closed) {
                closed = true;
                accounts.suspend();
                buckets.suspend();
                store.close();
            }
        } finally {
            closeLock.writeLock().unlock();
        }
    }

    /** Initializes the tables of commands and queries, which consist of about a thousand classes. */
    public static void preload() {
        var _ = List.of(
                CommandBytes.of(new Command.RaiseFeatureLevel(FeatureLevel.SUPPORTED)),
                EntryApplier.HANDLERS,
                StateQueries.HANDLERS);
    }
}
