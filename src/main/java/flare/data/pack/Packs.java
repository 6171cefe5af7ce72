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
 * The chunks of one data directory that lie in packs. What stands under a chunk's id changes only under its claim, which
 * whoever calls {@link #write} or {@link #end} holds.
 *
 * <p>While the packs are read, at a start or after the index has failed, everything here answers BUSY: never that there is no
 * copy, since repair would give up good ones.
 */
public final class Packs implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Packs.class);
    /** A start after a crash reads little, and is worth waiting for. */
    private static final long START_SECONDS = 20;

    private static final int PACKS_OF_A_SPARE = 16;
    /** Left free by compaction, which others need to end copies. */
    private static final int LEFT_FREE = 4;

    private final FailStopDisk disk;
    private final PackFolder folder;
    private final IndexRows.Source rows;
    private final PackLimits limits;
    private final ChunkLocks claims;
    private final DiskThreads threads;
    private final Store store;
    private final OpenPacks open;
    /** For what may take long: reading packs at a start, and compaction. */
    private final DiskThreads own;

    private final CountDownLatch closing = new CountDownLatch(1);
    private final ReserveFile spare;
    /** The compaction under way. */
    private final AtomicReference<@Nullable Run> compaction = new AtomicReference<>();

    /** Bytes since compaction looked last: it keeps up with them. */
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
     * @param directory exists
     * @param salt of the data directory
     * @param numbersAbove greater than the number of any pack that was ever here
     */
    public record Home(
            Path directory, UUID cluster, UUID salt, long numbersAbove, PackLimits limits, IndexRows.Source rows) {}

    /** What the packs need of the store that they are in. */
    public interface Store {

        /** Moves a pack to the trash, durably there. */
        void discard(Path pack);

        /** Looks at the copy once more, and if it is damaged keeps it for an operator, and ends it. */
        CompletionStage<Void> setAside(ChunkId chunk);

        /** Throws a refusal if the whole directory has gone from under the process. */
        void refuseIfGone();

        /** Whether little space is left: packs are freed that would otherwise not be worth it. */
        boolean isTight();

        /** Whether nothing new is taken for want of space: compaction leaves others no share of the disk then. */
        boolean isFull();
    }

    /** Opens the packs. If reading them takes long, it goes on behind the scenes. */
    public static Packs open(Home home, FailStopDisk disk, ChunkLocks claims, DiskThreads threads, Store store)
            throws IOException {
        Packs packs = new Packs(home, disk, claims, threads, store);
        CompletableFuture<Void> started = packs.own
                .call(() -> {
                    packs.start();
                    // Others may fill the disk before the first compaction.
                    packs.spare.keep();
                    return (Void) null;
                })
                .toCompletableFuture();
        try {
            started.get(START_SECONDS, TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            LOG.info(
                    "the packs in {} are still being read: their chunks are to be had when that is done",
                    home.directory);
        } catch (ExecutionException e) {
            LOG.warn("the packs in {} can't be read yet", home.directory, e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return packs;
    }

    /** The number of the pack that has the name; empty for all else. */
    public static Optional<Long> number(String name) {
        return PackFolder.number(name);
    }

    /** Where a copy stands that counts. */
    public record LiveRecord(ChunkId chunk, long generation, int length, PackLocation place) {}

    /** Whether it takes chunks now. Those that come meanwhile are to be kept elsewhere. */
    public boolean isReady() {
        return lifecycle.current() != null;
    }

    public Optional<LiveRecord> find(ChunkId chunk) {
        return asking(index -> index.find(chunk))
                .map(copy -> new LiveRecord(chunk, copy.generation(), copy.length(), copy.place()));
    }

    /** The copy of a chunk; empty if there is none. */
    public Optional<PackedCopy> read(ChunkId chunk) throws CorruptChunkException {
        Optional<PackLocation> tried = Optional.empty();
        while (true) {
            Optional<LiveRecord> standing = find(chunk);
            if (standing.isEmpty()) {
                return Optional.empty();
            }
            if (standing.map(LiveRecord::place).equals(tried)) {
                store.refuseIfGone();
                throw isWrong(standing.get(), "the pack is gone");
            }
            try {
                return Optional.of(read(standing.get()));
            } catch (NoSuchFileException e) {
                // It was moved, and its pack has gone, since the index was asked.
                tried = standing.map(LiveRecord::place);
            }
        }
    }

    /** Throws {@link NoSuchFileException} if the copy was moved meanwhile; never under the chunk's claim. */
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
            throw isWrong(standing, "chunk " + record.chunk() + " is there");
        }
        PackedCopy copy = found.copy();
        if (copy == null) {
            throw new CorruptChunkException(standing.place + ": " + found.fault());
        }
        return copy;
    }

    /**
     * Data and table of a copy that is damaged, with zeros for what can't be read. The pack is then kept when all else has left
     * it: what the disk can't read today it may read with another cable.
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

    /** Completes once the chunk is durable, and the copy that it replaces counts no more. */
    public CompletionStage<Void> write(PackedChunk chunk, Optional<LiveRecord> replaced) {
        return append(chunk.record(replaced.map(LiveRecord::place)), chunk.body(), replaced);
    }

    /** Completes once it is durable that the copy counts no more. */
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

    /** Up to {@code limit} chunks behind {@code after}, in order. */
    public List<ChunkId> page(Optional<ChunkId> after, int limit) {
        return asking(index -> index.page(after, limit));
    }

    public long count() {
        return asking(PackIndex::count);
    }

    /** Taken by copies that count no more, until compaction frees it. */
    public long endedBytes() {
        PackSet now = lifecycle.current();
        return now == null
                ? 0
                : now.index.packs().values().stream()
                        .mapToLong(PackIndex.Tally::endedBytes)
                        .sum();
    }

    /** Gives up the space that is kept for deletions on a full disk. */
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

    /** The index contradicts the packs, so it is rebuilt from them. */
    private DataNodeException isWrong(LiveRecord standing, String why) {
        PackSet now = lifecycle.current();
        if (now != null) {
            lifecycle.failed(
                    now,
                    IndexRows.FailedException.corrupt(
                            "the index has chunk " + standing.chunk + " in pack " + standing.place + ", but " + why));
        }
        return lifecycle.busy();
    }

    /** On the packs' own thread. What fails is tried again with the next compaction. */
    private void start() {
        // A full disk may be all that is wrong.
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

    /** Frees all that is worth it, as fast as the disk can, also in the packs that are being written. */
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
            LOG.info("compaction of {} ends early: {}", folder, e.getMessage());
            if (FlareException.unwrap(e) instanceof IndexRows.FailedException failure) {
                lifecycle.failed(now, failure);
            }
        }
    }

    /** Leaves most of the disk to others, as long as there is room. */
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
                LOG.trace("moved {} bytes, closed: {}", bytes, closed);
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

    /** After all who use it. */
    @Override
    public void close() {
        lifecycle.beginClosing();
        closing.countDown();
        own.close();
        lifecycle.close();
        open.close();
    }
}
