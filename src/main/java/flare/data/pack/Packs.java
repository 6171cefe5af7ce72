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
 * The packed chunks of one data directory. Callers must hold the chunk's lock to {@link #write} or {@link #end} a copy.
 *
 * <p>While the packs are being loaded, at startup or after an index failure, all operations fail with BUSY. They never
 * report a copy as missing at that time, because repair would then discard good copies.
 */
public final class Packs implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Packs.class);
    /** The time that startup waits for the packs to load. Recovery after a crash normally finishes well within it. */
    private static final long START_SECONDS = 20;

    private static final int PACKS_OF_A_SPARE = 16;
    /** Compaction leaves the pack size divided by this value free, so that deletes can still write tombstones. */
    private static final int LEFT_FREE = 4;

    private final FailStopDisk disk;
    private final PackFolder folder;
    private final IndexRows.Source rows;
    private final PackLimits limits;
    private final ChunkLocks claims;
    private final DiskThreads threads;
    private final Store store;
    private final OpenPacks open;
    /** The thread for long-running work: recovery and compaction. */
    private final DiskThreads own;

    private final CountDownLatch closing = new CountDownLatch(1);
    private final ReserveFile spare;
    /** The compaction run in progress, if any. */
    private final AtomicReference<@Nullable Run> compaction = new AtomicReference<>();

    /** The bytes deleted since compaction last checked. The rate limit is raised by this amount to keep up. */
    private final AtomicLong justEnded = new AtomicLong();

    private final PackLifecycle lifecycle;

    private Packs(Home home, FailStopDisk disk, ChunkLocks claims, DiskThreads threads, Store store)
            throws IOException {
        this.disk = disk;
        this.claims = claims;
        this.threads = threads;
        this.store = store;
        this.rows = home.rows;
        this.limits = home.limits;
        this.folder = new PackFolder(disk, home.directory, home.cluster, home.salt, home.numbersAbove);
        this.open = new OpenPacks(disk, folder);
        this.own = new DiskThreads("packs", 1);
        this.spare = new ReserveFile(disk, home.directory, home.limits.bytes() / PACKS_OF_A_SPARE);
        this.lifecycle = new PackLifecycle(disk, home, this::openSet, own);
    }

    /**
     * The location and settings of the packs.
     *
     * @param directory an existing directory
     * @param numbersAbove a number greater than that of any pack that this directory has ever held
     */
    public record Home(
            Path directory, UUID cluster, UUID salt, long numbersAbove, PackLimits limits, IndexRows.Source rows) {}

    /** Callbacks into the chunk store that owns the packs. */
    public interface Store {

        /** Durably moves a pack to the trash. */
        void discard(Path pack);

        /** Verifies the copy again and, if it is corrupt, quarantines it and writes a tombstone. */
        CompletionStage<Void> setAside(ChunkId chunk);

        /** Throws if the data directory has disappeared, for example because the disk was unmounted. */
        void refuseIfGone();

        /** Returns true if free space is low, so that compaction should also free packs with more live data. */
        boolean isTight();

        /** Returns true if the store rejects writes because it is full. Compaction is then not throttled. */
        boolean isFull();
    }

    /** Opens the packs. If loading them takes too long, returns early and continues in the background. */
    public static Packs open(Home home, FailStopDisk disk, ChunkLocks claims, DiskThreads threads, Store store)
            throws IOException {
        Packs packs = new Packs(home, disk, claims, threads, store);
        CompletableFuture<Void> started = packs.own
                .call(() -> {
                    packs.start();
                    // Create the reserve file now, because the disk may fill up before the first compaction.
                    packs.spare.keep();
                    return (Void) null;
                })
                .toCompletableFuture();
        try {
            started.get(START_SECONDS, TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            LOG.info(
                    "Still loading the packs in {}; their chunks are unavailable until loading finishes",
                    home.directory);
        } catch (ExecutionException e) {
            LOG.warn("Cannot load the packs in {}; will retry", home.directory, e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return packs;
    }

    /** Parses the pack number from a file name, or returns empty if the file is not a pack. */
    public static Optional<Long> number(String name) {
        return PackFolder.number(name);
    }

    /** The index entry of a live copy. */
    public record LiveRecord(ChunkId chunk, long generation, int length, PackLocation place) {}

    /** Returns true if the packs accept writes. Until they do, the store writes small chunks as separate files. */
    public boolean isReady() {
        return lifecycle.current() != null;
    }

    public Optional<LiveRecord> find(ChunkId chunk) {
        return asking(index -> index.find(chunk))
                .map(copy -> new LiveRecord(chunk, copy.generation(), copy.length(), copy.place()));
    }

    /** Reads and verifies the chunk's copy, or returns empty if there is none. */
    public Optional<PackedCopy> read(ChunkId chunk) throws CorruptChunkException {
        Optional<PackLocation> tried = Optional.empty();
        while (true) {
            Optional<LiveRecord> standing = find(chunk);
            if (standing.isEmpty()) {
                return Optional.empty();
            }
            if (standing.map(LiveRecord::place).equals(tried)) {
                store.refuseIfGone();
                throw isWrong(standing.get(), "the pack does not exist");
            }
            try {
                return Optional.of(read(standing.get()));
            } catch (NoSuchFileException e) {
                // Compaction moved the copy and removed its pack after the index lookup.
                tried = standing.map(LiveRecord::place);
            }
        }
    }

    /** Reads a copy. Throws {@link NoSuchFileException} if it has moved, which the chunk's lock prevents. */
    public PackedCopy read(LiveRecord standing) throws NoSuchFileException, CorruptChunkException {
        PackReader.Found found;
        try {
            found = open.reading(
                    standing.place.pack(),
                    file -> PackReader.read(
                            folder.format(standing.place.pack()), file, standing.place, standing.length));
        } catch (NoSuchFileException e) {
            throw e;
        } catch (IOException e) {
            throw new DataNodeException(Kind.REFUSED, standing.chunk + ": " + e.getMessage(), e);
        }
        PackRecord record = found.record();
        if (record != null && !record.chunk().equals(standing.chunk)) {
            throw isWrong(standing, "that location holds chunk " + record.chunk());
        }
        PackedCopy copy = found.copy();
        if (copy == null) {
            throw new CorruptChunkException(standing.place + ": " + found.fault());
        }
        return copy;
    }

    /**
     * Returns the data and block checksums of a corrupt copy, with zeros in place of unreadable bytes. If any bytes are
     * unreadable, compaction later quarantines the pack, because the read error may be temporary, such as a bad cable.
     */
    public ByteBuffer salvage(LiveRecord standing) {
        ByteBuffer record = ByteBuffer.allocate(PackFile.copyBytes(standing.length));
        try {
            boolean whole = open.reading(standing.place.pack(), file -> {
                boolean all = true;
                for (int at = 0; at < record.capacity(); at += PackFile.ALIGNMENT) {
                    ByteBuffer piece = ByteBuffer.allocate(PackFile.ALIGNMENT);
                    if (PackReader.fill(file, (long) standing.place.offset() + at, piece)) {
                        record.put(at, piece.array());
                    } else {
                        all = false;
                    }
                }
                return all;
            });
            if (!whole) {
                asking(index -> {
                    index.noteDamage(standing.place.pack());
                    return true;
                });
            }
        } catch (IOException e) {
            throw new DataNodeException(Kind.REFUSED, standing.chunk + ": " + e.getMessage(), e);
        }
        return record.slice(PackFile.RECORD_HEADER_BYTES, record.capacity() - PackFile.RECORD_HEADER_BYTES);
    }

    /** Writes a chunk. Completes once the chunk is durable and the replaced copy is dead. */
    public CompletionStage<Void> write(PackedChunk chunk, Optional<LiveRecord> replaced) {
        return append(chunk.record(replaced.map(LiveRecord::place)), chunk.body(), replaced);
    }

    /** Deletes a copy. Completes once its tombstone is durable. */
    public CompletionStage<Void> end(LiveRecord standing, long freedIndex) {
        return append(
                PackRecord.end(standing.chunk, freedIndex, standing.place),
                ByteBuffer.allocate(0),
                Optional.of(standing));
    }

    private CompletionStage<Void> append(PackRecord record, ByteBuffer body, Optional<LiveRecord> ended) {
        PackSet now = lifecycle.current();
        if (now == null) {
            return CompletableFuture.failedStage(lifecycle.busy());
        }
        return now.writer
                .append(record, body)
                .thenAccept(place -> ended.ifPresent(gone -> justEnded.addAndGet(PackFile.copyBytes(gone.length))));
    }

    /** Returns up to {@code limit} chunks after {@code after}, in id order. */
    public List<ChunkId> page(Optional<ChunkId> after, int limit) {
        return asking(index -> index.page(after, limit));
    }

    public long count() {
        return asking(PackIndex::count);
    }

    /** Returns the space used by dead copies that compaction has not yet freed. */
    public long endedBytes() {
        PackSet now = lifecycle.current();
        return now == null
                ? 0
                : now.index.packs().values().stream()
                        .mapToLong(PackIndex.Tally::endedBytes)
                        .sum();
    }

    /** Deletes the reserve file, so that deletes can proceed on a full disk. */
    public void giveSpare() {
        spare.give();
    }

    private interface Question<T> {
        T ask(PackIndex index) throws IOException;
    }

    private <T> T asking(Question<T> question) {
        PackSet now = lifecycle.current();
        if (now == null) {
            throw lifecycle.busy();
        }
        try {
            return question.ask(now.index);
        } catch (IOException e) {
            lifecycle.failed(now, e);
            throw lifecycle.busy();
        }
    }

    /** Starts a rebuild of an index that contradicts the packs, and returns the BUSY error for the caller to throw. */
    private DataNodeException isWrong(LiveRecord standing, String why) {
        PackSet now = lifecycle.current();
        if (now != null) {
            lifecycle.failed(
                    now,
                    IndexRows.FailedException.corrupt(
                            "The index lists chunk " + standing.chunk + " in pack " + standing.place + ", but " + why));
        }
        return lifecycle.busy();
    }

    /** Opens the packs on the background thread. A failure is retried before the next compaction. */
    private void start() {
        // The cause may be a full disk, so release the reserve and retry.
        if (!lifecycle.start() && spare.give()) {
            lifecycle.start();
        }
    }

    private PackSet openSet(Consumer<IOException> indexFailed) throws IOException {
        PackIndex index = PackRecovery.open(disk, folder, rows, lifecycle::isClosing);
        return new PackSet(
                index,
                open,
                new PackWriter(
                        disk,
                        folder,
                        spare,
                        index,
                        limits,
                        new PackWriter.Threads(threads, threads::behindLaneOrNow),
                        indexFailed),
                new PackWriter(
                        disk, folder, spare, index, limits, new PackWriter.Threads(threads, threads), indexFailed));
    }

    /** One run of compaction. The unthrottled mode belongs to the run, so it cannot outlast the run. */
    private static final class Run {
        final CompletableFuture<Void> done = new CompletableFuture<>();
        volatile boolean unthrottled;
    }

    /** Compacts the packs that exist now, in the background, or joins the run in progress. */
    public CompletionStage<Void> compact() {
        return compact(false);
    }

    private CompletionStage<Void> compact(boolean unthrottled) {
        Run mine = new Run();
        mine.unthrottled = unthrottled;
        Run running = compaction.compareAndExchange(null, mine);
        if (running != null) {
            if (unthrottled) {
                running.unthrottled = true;
            }
            return running.done;
        }
        try {
            own.execute(() -> {
                try {
                    start();
                    spare.keep();
                    free(mine);
                } finally {
                    compaction.set(null);
                    mine.done.complete(null);
                }
            });
        } catch (RejectedExecutionException closed) {
            compaction.set(null);
            mine.done.complete(null);
        }
        return mine.done;
    }

    /** Compacts without throttling. The packs that are being written are closed first, so that they are included. */
    public CompletionStage<Void> compactAll() {
        PackSet now = lifecycle.current();
        CompletionStage<Void> closed = now == null || endedBytes() == 0
                ? CompletableFuture.completedStage(null)
                : now.writer.closePack().thenCompose(done -> now.mover.closePack());
        // The first call may join a run that began before the latest packs existed.
        return closed.thenCompose(done -> compact(true)).thenCompose(done -> compact(true));
    }

    private void free(Run run) {
        PackSet now = lifecycle.current();
        if (now == null || disk.failure().isPresent()) {
            return;
        }
        try {
            new PackCompaction(now, folder, limits, claims, threads, store).run(new Steady(now, run));
        } catch (IOException | DataNodeException | CompletionException e) {
            LOG.info("Compaction of {} stopped early: {}", folder, e.getMessage());
            if (FlareException.unwrap(e) instanceof IndexRows.FailedException failure) {
                lifecycle.failed(now, failure);
            }
        }
    }

    /** Limits the rate of compaction in favor of client I/O, unless the disk is full. */
    private final class Steady implements PackCompaction.Pace {

        private final PackSet of;
        private final Run run;

        Steady(PackSet of, Run run) {
            this.of = of;
            this.run = run;
        }

        @Override
        public boolean isShortOfSpace() {
            return run.unthrottled || store.isTight();
        }

        @Override
        public void moved(long bytes) {
            long ahead = bytes - justEnded.getAndSet(0);
            if (ahead <= 0 || run.unthrottled || store.isFull()) {
                return;
            }
            try {
                boolean closed = closing.await(
                        ahead * TimeUnit.SECONDS.toMicros(1) / limits.movedBytesASecond(), TimeUnit.MICROSECONDS);
                LOG.trace("Moved {} bytes, closed: {}", bytes, closed);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }

        @Override
        public boolean isOver() {
            return closing.getCount() == 0
                    || lifecycle.current() != of
                    || disk.failure().isPresent();
        }

        @Override
        public boolean hasRoom(long bytes) {
            return disk.usableBytes() >= bytes + limits.bytes() / LEFT_FREE;
        }
    }

    /** Closes the packs. Call this after all users have stopped. */
    @Override
    public void close() {
        lifecycle.beginClosing();
        closing.countDown();
        own.close();
        lifecycle.close();
        open.close();
    }
}
