package flare.data.pack;

import flare.data.CorruptChunkException;
import flare.data.DataNodeException;
import flare.data.DataNodeException.Kind;
import flare.data.disk.DiskThreads;
import flare.data.disk.FailStopDisk;
import flare.model.ChunkId;
import flare.model.FlareException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The packed chunks of one data directory. Callers must hold the chunk's lock to {@link #write} or {@link #delete} a copy.
 *
 * <p>While the packs are being loaded, at startup or after an index failure, all operations fail with BUSY. They never
 * report a copy as missing at that time, because repair would then discard good copies.
 */
public final class Packs implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Packs.class);
    /** The time that startup waits for the packs to load. Recovery after a crash normally finishes well within it. */
    private static final long START_SECONDS = 20;

    private static final int RESERVE_DIVISOR = 16;
    /** Compaction leaves a quarter of a pack's size free on the disk, so that deletes can still write tombstones. */
    private static final int HEADROOM_DIVISOR = 4;

    private final FailStopDisk disk;
    private final PackFolder folder;
    private final IndexRows.Source rows;
    private final PackLimits limits;
    private final ChunkLocks locks;
    private final DiskThreads threads;
    private final Store store;
    private final OpenPacks open;
    /** The thread for long-running work: recovery and compaction. */
    private final DiskThreads background;

    private final CountDownLatch closing = new CountDownLatch(1);
    private final ReserveFile reserve;
    private final AtomicReference<@Nullable Run> compaction = new AtomicReference<>();

    /** The bytes deleted since the last throttling check. Compaction may move this many extra bytes to keep up. */
    private final AtomicLong recentlyDeletedBytes = new AtomicLong();

    private final PackLifecycle lifecycle;

    private Packs(Config config, FailStopDisk disk, ChunkLocks locks, DiskThreads threads, Store store)
            throws IOException {
        this.disk = disk;
        this.locks = locks;
        this.threads = threads;
        this.store = store;
        this.rows = config.rows;
        this.limits = config.limits;
        this.folder = new PackFolder(disk, config.directory, config.cluster, config.salt, config.numbersAbove);
        this.open = new OpenPacks(disk, folder);
        this.background = new DiskThreads("packs", 1);
        this.reserve = new ReserveFile(disk, config.directory, config.limits.bytes() / RESERVE_DIVISOR);
        this.lifecycle = new PackLifecycle(disk, config, this::openSet, background);
    }

    /**
     * The location and settings of the packs.
     *
     * @param directory an existing directory
     * @param numbersAbove new packs are numbered above this value; it must be at least the number of any removed pack
     */
    public record Config(
            Path directory,
            UUID cluster,
            UUID salt,
            long numbersAbove,
            PackLimits limits,
            IndexRows.Source rows,
            Clock clock) {}

    /** Callbacks into the chunk store that owns the packs. */
    public interface Store {

        /** Durably moves a pack to the trash. */
        void discard(Path pack);

        /** Throws if the data directory has disappeared, for example because the disk was unmounted. */
        void checkDirectoryExists();

        /** Returns true if free space is low, in which case compaction is more aggressive. */
        boolean isLowOnSpace();

        /** Returns true if the store rejects writes because it is full. Compaction is then not throttled. */
        boolean isFull();

        /** Returns true if compaction would use up reserved space, because the trash would keep the old packs. */
        boolean isCompactionPaused();
    }

    /** Opens the packs. If loading them takes too long, returns early and continues in the background. */
    public static Packs open(Config config, FailStopDisk disk, ChunkLocks locks, DiskThreads threads, Store store)
            throws IOException {
        Packs packs = new Packs(config, disk, locks, threads, store);
        CompletableFuture<Void> started = packs.background
                .call(() -> {
                    packs.start();
                    // Create the reserve file now, because the disk may fill up before the first compaction.
                    packs.reserve.ensureCreated();
                    return (Void) null;
                })
                .toCompletableFuture();
        try {
            started.get(START_SECONDS, TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            LOG.info(
                    "Still loading the packs in {}; their chunks are unavailable until loading finishes",
                    config.directory);
        } catch (ExecutionException e) {
            LOG.warn("Cannot load the packs in {}; will retry", config.directory, e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return packs;
    }

    public static Optional<Long> number(String name) {
        return PackFolder.number(name);
    }

    /** The index entry of a live copy. */
    public record LiveRecord(ChunkId chunk, long generation, int length, PackLocation location) {}

    /** Returns true if the packs accept writes. Until they do, the store writes small chunks as separate files. */
    public boolean isReady() {
        return lifecycle.current() != null;
    }

    public Optional<LiveRecord> find(ChunkId chunk) {
        return queryIndex(index -> index.find(chunk))
                .map(copy -> new LiveRecord(chunk, copy.generation(), copy.length(), copy.location()));
    }

    /** Reads and verifies the chunk's copy, or returns empty if there is none. */
    public Optional<PackedCopy> read(ChunkId chunk) throws CorruptChunkException {
        Optional<PackLocation> tried = Optional.empty();
        while (true) {
            Optional<LiveRecord> live = find(chunk);
            if (live.isEmpty()) {
                return Optional.empty();
            }
            if (live.map(LiveRecord::location).equals(tried)) {
                store.checkDirectoryExists();
                throw rebuildIndex(live.get(), "the pack does not exist");
            }
            try {
                return Optional.of(read(live.get()));
            } catch (NoSuchFileException e) {
                // Compaction moved the copy and removed its pack after the index lookup.
                tried = live.map(LiveRecord::location);
            }
        }
    }

    /**
     * Reads a copy. Throws {@link NoSuchFileException} if compaction has moved the copy. The caller can prevent that by
     * holding the chunk's lock.
     */
    public PackedCopy read(LiveRecord live) throws NoSuchFileException, CorruptChunkException {
        PackReader.ReadResult found;
        try {
            found = open.read(
                    live.location.pack(),
                    file -> PackReader.read(folder.format(live.location.pack()), file, live.location, live.length));
        } catch (NoSuchFileException e) {
            throw e;
        } catch (UnreadablePackException e) {
            throw new CorruptChunkException("cannot read pack " + live.location + ": " + e.getMessage(), e);
        } catch (IOException e) {
            throw new DataNodeException(Kind.REFUSED, live.chunk + ": " + e.getMessage(), e);
        }
        PackRecord record = found.record();
        if (record != null && !record.chunk().equals(live.chunk)) {
            throw rebuildIndex(live, "that location holds chunk " + record.chunk());
        }
        PackedCopy copy = found.copy();
        if (copy == null) {
            throw new CorruptChunkException(live.location + ": " + found.fault());
        }
        return copy;
    }

    /**
     * Returns the data and block checksums of a corrupt copy, with zeros in place of unreadable bytes. If any bytes are
     * unreadable, marks the pack so that compaction quarantines it instead of deleting it. This preserves the data in
     * case the read error is temporary, for example because of a bad cable.
     */
    public ByteBuffer salvage(LiveRecord live) {
        ByteBuffer record = ByteBuffer.allocate(PackFile.copyBytes(live.length));
        try {
            boolean whole = open.read(live.location.pack(), file -> {
                boolean all = true;
                for (int at = 0; at < record.capacity(); at += PackFile.ALIGNMENT) {
                    ByteBuffer piece = ByteBuffer.allocate(PackFile.ALIGNMENT);
                    if (PackReader.tryFill(file, (long) live.location.offset() + at, piece)) {
                        record.put(at, piece.array());
                    } else {
                        all = false;
                    }
                }
                return all;
            });
            if (!whole) {
                queryIndex(index -> {
                    index.markDamaged(live.location.pack());
                    return true;
                });
            }
        } catch (IOException e) {
            throw new DataNodeException(Kind.REFUSED, live.chunk + ": " + e.getMessage(), e);
        }
        return record.slice(PackFile.RECORD_HEADER_BYTES, record.capacity() - PackFile.RECORD_HEADER_BYTES);
    }

    public DeadRecords deadRecords() {
        return queryIndex(index -> new DeadRecords(disk, folder, index.packs(), this::find));
    }

    /** Writes a chunk. Completes once the chunk is durable and has superseded the {@code replaced} copy, if any. */
    public CompletionStage<Void> write(PackedChunk chunk, Optional<LiveRecord> replaced) {
        return append(chunk.record(replaced.map(LiveRecord::location)), chunk.body(), replaced);
    }

    /** Deletes a copy. Completes once its tombstone is durable. */
    public CompletionStage<Void> delete(LiveRecord live, long freedIndex) {
        return append(
                PackRecord.tombstone(live.chunk, freedIndex, live.location), ByteBuffer.allocate(0), Optional.of(live));
    }

    private CompletionStage<Void> append(PackRecord record, ByteBuffer body, Optional<LiveRecord> deleted) {
        PackSet set = lifecycle.current();
        if (set == null) {
            return CompletableFuture.failedStage(lifecycle.busy());
        }
        return set.writer
                .append(record, body)
                .thenAccept(location ->
                        deleted.ifPresent(gone -> recentlyDeletedBytes.addAndGet(PackFile.copyBytes(gone.length))));
    }

    public List<ChunkId> page(Optional<ChunkId> after, int limit) {
        return queryIndex(index -> index.page(after, limit));
    }

    public long count() {
        return queryIndex(PackIndex::count);
    }

    /** Returns the space used by dead copies that compaction has not yet freed. */
    public long deadBytes() {
        PackSet set = lifecycle.current();
        return set == null
                ? 0
                : set.index.packs().values().stream()
                        .mapToLong(PackIndex.PackStats::deadBytes)
                        .sum();
    }

    /** Deletes the reserve file, so that deletes can proceed on a full disk. */
    public void releaseReserve() {
        reserve.release();
    }

    /** Deletes the reserve file of packs that are not open. */
    public static void releaseReserve(FailStopDisk disk, Path directory) {
        new ReserveFile(disk, directory, 0).release();
    }

    private interface IndexQuery<T> {
        T run(PackIndex index) throws IOException;
    }

    private <T> T queryIndex(IndexQuery<T> query) {
        PackSet set = lifecycle.current();
        if (set == null) {
            throw lifecycle.busy();
        }
        try {
            return query.run(set.index);
        } catch (IOException e) {
            lifecycle.failed(set, e);
            throw lifecycle.busy();
        }
    }

    /** Starts a rebuild of an index that contradicts the packs, and returns the BUSY error for the caller to throw. */
    private DataNodeException rebuildIndex(LiveRecord live, String reason) {
        PackSet set = lifecycle.current();
        if (set != null) {
            lifecycle.failed(
                    set,
                    IndexRows.FailedException.corrupt(
                            "The index lists chunk " + live.chunk + " in pack " + live.location + ", but " + reason));
        }
        return lifecycle.busy();
    }

    /** Opens the packs. Runs on the background thread. If it fails, it is called again before the next compaction. */
    private void start() {
        if (lifecycle.isIndexInMemory()
                && disk.failure().isEmpty()
                && disk.usableBytes() >= limits.bytes() / HEADROOM_DIVISOR) {
            lifecycle.closeIndexInMemory();
        }
        // Opening may fail because the disk is full, so delete the reserve file and retry.
        if (!lifecycle.start() && !(reserve.release() && lifecycle.start())) {
            lifecycle.startInMemory();
        }
    }

    private PackSet openSet(Consumer<IOException> indexFailed) throws IOException {
        PackIndex index = PackRecovery.open(disk, folder, rows, lifecycle);
        return new PackSet(
                index,
                open,
                new PackWriter(
                        disk,
                        folder,
                        reserve,
                        index,
                        limits,
                        new PackWriter.Threads(threads, threads::deferOrRun),
                        indexFailed),
                new PackWriter(
                        disk, folder, reserve, index, limits, new PackWriter.Threads(threads, threads), indexFailed));
    }

    /** The state of one compaction run. Turning off throttling affects only this run. */
    private static final class Run {
        final CompletableFuture<Void> done = new CompletableFuture<>();
        volatile boolean unthrottled;
    }

    /** Compacts the packs that exist now, in the background, or joins the run in progress. */
    public CompletionStage<Void> compact() {
        return compact(false);
    }

    private CompletionStage<Void> compact(boolean unthrottled) {
        Run run = new Run();
        run.unthrottled = unthrottled;
        Run running = compaction.compareAndExchange(null, run);
        if (running != null) {
            if (unthrottled) {
                running.unthrottled = true;
            }
            return running.done;
        }
        try {
            background.execute(() -> {
                try {
                    start();
                    reserve.ensureCreated();
                    free(run);
                } finally {
                    compaction.set(null);
                    run.done.complete(null);
                }
            });
        } catch (RejectedExecutionException closed) {
            compaction.set(null);
            run.done.complete(null);
        }
        return run.done;
    }

    /** Compacts without throttling. The packs that are being written are closed first, so that they are included. */
    public CompletionStage<Void> compactAll() {
        PackSet set = lifecycle.current();
        CompletionStage<Void> closed = set == null || deadBytes() == 0
                ? CompletableFuture.completedStage(null)
                : set.writer.closePack().thenCompose(done -> set.mover.closePack());
        // Compact twice, because the first call may join a run that does not include the newest packs.
        return closed.thenCompose(done -> compact(true)).thenCompose(done -> compact(true));
    }

    private void free(Run run) {
        PackSet set = lifecycle.current();
        // A pack may be removed only after its tombstones are in the stored index.
        if (set == null || disk.failure().isPresent() || lifecycle.isIndexInMemory()) {
            return;
        }
        try {
            new PackCompaction(set, folder, limits, locks, threads, store).run(new RateLimit(set, run));
        } catch (IOException | DataNodeException | CompletionException e) {
            LOG.info("Compaction of {} stopped early: {}", folder, e.getMessage());
            if (FlareException.unwrap(e) instanceof IndexRows.FailedException failure) {
                lifecycle.failed(set, failure);
            }
        }
    }

    /** Limits the rate of compaction in favor of client I/O, unless the disk is full. */
    private final class RateLimit implements PackCompaction.Throttle {

        private final PackSet set;
        private final Run run;

        RateLimit(PackSet set, Run run) {
            this.set = set;
            this.run = run;
        }

        @Override
        public boolean isShortOfSpace() {
            return run.unthrottled || store.isLowOnSpace();
        }

        @Override
        public void onMoved(long bytes) {
            long ahead = bytes - recentlyDeletedBytes.getAndSet(0);
            if (ahead <= 0 || run.unthrottled || store.isFull()) {
                return;
            }
            try {
                boolean closed = closing.await(
                        ahead * TimeUnit.SECONDS.toMicros(1) / limits.compactionBytesPerSecond(),
                        TimeUnit.MICROSECONDS);
                LOG.trace("Moved {} bytes, closed: {}", bytes, closed);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }

        @Override
        public boolean shouldStop() {
            return closing.getCount() == 0
                    || (!run.unthrottled && store.isCompactionPaused())
                    || lifecycle.current() != set
                    || disk.failure().isPresent();
        }

        @Override
        public boolean hasSpaceFor(long bytes) {
            return disk.usableBytes() >= bytes + limits.bytes() / HEADROOM_DIVISOR;
        }
    }

    /** Closes the packs. Call this only after all other operations have finished. */
    @Override
    public void close() {
        lifecycle.beginClosing();
        closing.countDown();
        background.close();
        lifecycle.close();
        open.close();
    }
}
