package flare.data.pack;

import flare.data.pack.PackIndex.Copy;
import flare.data.pack.PackIndex.PackStats;
import flare.data.pack.PackIndex.State;
import flare.data.pack.PackRecord.Located;
import flare.model.FlareException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Frees the space of deleted copies, one pack at a time: the pack's live records are appended to another pack, and then
 * the pack is removed. After a crash at any point, each copy exists in its old or its new location. Compaction runs on
 * one thread, which may block.
 *
 * <p>A copy is dropped only if it has a tombstone or another copy has replaced it. A copy that is merely missing from
 * the index is kept, because the index may have lost rows. A live copy that is corrupt or unreadable stays in its
 * pack until repair replaces or deletes it.
 *
 * <p>Each instance performs one run, which terminates because it considers only the packs that existed when it began.
 * Tombstones that are still needed count as live data, so that later runs do not rewrite the new packs again and again.
 */
final class PackCompaction {

    private static final Logger LOG = LoggerFactory.getLogger(PackCompaction.class);

    private static final CompletionStage<?> DONE = CompletableFuture.completedStage(null);

    /** Compaction checks whether it should stop each time it has moved this many bytes. */
    private static final long STEP_BYTES = 1024 * 1024;
    /** A pack is compacted when less than this fraction of it is live. */
    private static final double LIVE_FRACTION = 0.5;

    private static final double LIVE_FRACTION_WHEN_LOW_ON_SPACE = 0.75;
    /** Small packs, which restarts leave behind, are merged when there are at least this many. */
    private static final int SMALL_PACKS = 8;

    private static final double SMALL_FRACTION = 0.25;

    private final PackSet packs;
    private final PackFolder folder;
    private final PackLimits limits;
    private final ChunkLocks locks;
    private final Executor threads;
    private final Packs.Store store;
    private final Set<Long> candidates;
    /** Packs that could not be freed, mostly for lack of space. They are tried again once another pack has been freed. */
    private final Set<Long> deferred = new HashSet<>();

    PackCompaction(
            PackSet packs,
            PackFolder folder,
            PackLimits limits,
            ChunkLocks locks,
            Executor threads,
            Packs.Store store) {
        this.packs = packs;
        this.folder = folder;
        this.limits = limits;
        this.locks = locks;
        this.threads = threads;
        this.store = store;
        this.candidates = Set.copyOf(packs.index.packs().keySet());
    }

    /** Frees packs until no candidate is left or the throttle stops the run. Stopping early is safe. */
    void run(Throttle throttle) throws IOException {
        packs.blocked.beginRun();
        boolean freed;
        do {
            freed = false;
            try {
                while (freeOne(throttle)) {
                    freed = true;
                }
            } finally {
                if (freed) {
                    // Discard the cached tombstone counts, because tombstones for the freed packs are no longer needed.
                    packs.neededTombstones.clear();
                }
            }
        } while (freed);
    }

    private boolean freeOne(Throttle throttle) throws IOException {
        while (!throttle.shouldStop()) {
            Optional<Long> chosen = choose(throttle.isShortOfSpace());
            if (chosen.isEmpty()) {
                return false;
            }
            long number = chosen.get();
            try {
                if (!packs.neededTombstones.containsKey(number)) {
                    // Count this pack's tombstones, which the index does not track. Then repeat the selection.
                    packs.neededTombstones.put(number, countNeededTombstones(records(number)));
                } else if (free(number, throttle)) {
                    deferred.clear();
                    return true;
                } else {
                    deferred.add(number);
                }
            } catch (UnreadablePackException | CompletionException e) {
                if (!(FlareException.unwrap(e) instanceof UnreadablePackException error)) {
                    throw e;
                }
                block(number, String.valueOf(error.getMessage()));
            }
        }
        return false;
    }

    private void block(long number, String reason) {
        LOG.warn("Cannot compact pack {}; will retry: {}", folder.path(number), reason);
        packs.blocked.add(number, liveCopies(number));
    }

    interface Throttle {

        /** Reports progress, and may block to limit the rate. */
        void onMoved(long bytes);

        boolean shouldStop();

        /** Returns true if free space is low, in which case compaction is more aggressive. */
        boolean isShortOfSpace();

        /** Returns true if moving this many bytes leaves enough free space for other writers. */
        boolean hasSpaceFor(long bytes);
    }

    /** A pack that is no longer written to, with the live data and tombstones that compaction would have to move. */
    private record Candidate(long number, PackStats stats, long tombstones) {

        long neededBytes() {
            return stats.liveBytes() + tombstones * PackFile.RECORD_HEADER_BYTES;
        }

        boolean isWorthFreeing(double liveShare) {
            return stats.state() == State.UNFINISHED
                    || neededBytes() == 0
                    || neededBytes() < (stats.mark() - PackFile.HEADER_BYTES) * liveShare;
        }

        boolean isSmall(PackLimits limits) {
            return neededBytes() < limits.bytes() * SMALL_FRACTION
                    && stats.liveCopies() + tombstones < limits.records() * SMALL_FRACTION;
        }
    }

    private Optional<Long> choose(boolean isShort) {
        List<Candidate> settled = packs.index.packs().entrySet().stream()
                .filter(pack -> candidates.contains(pack.getKey()) && !deferred.contains(pack.getKey()))
                .filter(pack -> pack.getValue().state() != State.OPEN)
                .filter(pack ->
                        !packs.blocked.isWaiting(pack.getKey(), pack.getValue().liveCopies()))
                .map(pack -> new Candidate(
                        pack.getKey(), pack.getValue(), packs.neededTombstones.getOrDefault(pack.getKey(), 0L)))
                .sorted(Comparator.comparingLong(Candidate::neededBytes))
                .toList();
        List<Candidate> small =
                settled.stream().filter(pack -> pack.isSmall(limits)).toList();
        return settled.stream()
                .filter(pack -> pack.isWorthFreeing(isShort ? LIVE_FRACTION_WHEN_LOW_ON_SPACE : LIVE_FRACTION))
                .findFirst()
                .or(() -> small.size() >= SMALL_PACKS ? Optional.of(small.get(0)) : Optional.empty())
                .map(Candidate::number);
    }

    private Deque<Located> records(long number) throws IOException {
        int mark = stats(number).mark();
        PackContents contents = packs.open.read(
                number,
                file -> packs.blocked.hasLastingErrors(number)
                        ? PackContents.salvage(folder.format(number), file, PackFile.HEADER_BYTES)
                        : PackContents.read(folder.format(number), file, PackFile.HEADER_BYTES));
        if (contents.isDamaged()) {
            packs.index.markDamaged(number);
        }
        Deque<Located> records = new ArrayDeque<>(contents.records());
        records.removeIf(record -> record.location().offset() >= mark);
        return records;
    }

    private long countNeededTombstones(Deque<Located> records) {
        return records.stream()
                .filter(record -> tombstoneTarget(record).isPresent())
                .count();
    }

    /** Moves the pack's live records and removes the pack. Returns false if the pack cannot be removed yet. */
    private boolean free(long number, Throttle throttle) throws IOException {
        PackStats stats = stats(number);
        Deque<Located> records = records(number);
        long tombstones = countNeededTombstones(records);
        if (stats.liveCopies() + tombstones > 0
                && !throttle.hasSpaceFor(stats.liveBytes() + tombstones * PackFile.RECORD_HEADER_BYTES)) {
            return false;
        }
        if (!moveAll(records, Pass.COPIES, throttle)) {
            return false;
        }
        if (!isEmptied(number)) {
            block(number, "it holds corrupt or unreadable copies that have not been repaired yet");
            return false;
        }
        return moveAll(records, Pass.TOMBSTONES, throttle) && remove(number);
    }

    /** Tombstones are moved last, so that each attempt on a pack with a bad copy does not duplicate them. */
    private enum Pass {
        COPIES,
        TOMBSTONES;

        int bytes(PackRecord record) {
            return this == COPIES ? record.bytes() : PackFile.RECORD_HEADER_BYTES;
        }
    }

    /** Returns false if the throttle stopped the pass. */
    private boolean moveAll(Deque<Located> records, Pass pass, Throttle throttle) {
        Deque<Located> remaining = new ArrayDeque<>(records);
        remaining.removeIf(located -> pass == Pass.COPIES
                ? !located.record().isCopy()
                : tombstoneTarget(located).isEmpty());
        while (!remaining.isEmpty()) {
            if (throttle.shouldStop()) {
                return false;
            }
            throttle.onMoved(moveBatch(remaining, pass));
        }
        return true;
    }

    /** Moves the next batch of records and returns the number of bytes processed. */
    private long moveBatch(Deque<Located> remaining, Pass pass) {
        List<CompletableFuture<?>> moving = new ArrayList<>();
        List<Located> contended = new ArrayList<>();
        long bytes = 0;
        while (!remaining.isEmpty() && bytes < STEP_BYTES) {
            Located record = remaining.remove();
            Optional<Runnable> unlock = locks.tryLock(record.chunk());
            if (unlock.isPresent()) {
                moving.add(move(record, pass)
                        .whenComplete((moved, failure) -> unlock.get().run())
                        .toCompletableFuture());
            } else {
                contended.add(record);
            }
            bytes += pass.bytes(record.record());
        }
        CompletableFuture.allOf(moving.toArray(CompletableFuture[]::new)).join();
        // Wait for the contended locks only now. This thread holds no other locks, so it cannot deadlock.
        for (Located record : contended) {
            locks.withLock(record.chunk(), threads, () -> move(record, pass))
                    .toCompletableFuture()
                    .join();
        }
        return bytes;
    }

    /** Moves one record while the caller holds the chunk's lock. */
    private CompletionStage<Void> move(Located located, Pass pass) {
        try {
            Optional<Copy> live = packs.index.find(located.chunk());
            CompletionStage<?> moved = pass == Pass.COPIES ? moveCopy(located, live) : moveTombstone(located, live);
            return moved.thenRun(() -> {});
        } catch (IOException e) {
            return CompletableFuture.failedStage(e);
        }
    }

    private CompletionStage<?> moveTombstone(Located located, Optional<Copy> live) {
        return tombstoneTarget(located)
                .filter(location -> live.isEmpty() || !live.get().location().equals(location))
                .<CompletionStage<?>>map(location -> packs.mover.append(
                        PackRecord.tombstone(located.chunk(), located.record().generation(), location),
                        ByteBuffer.allocate(0)))
                .orElse(DONE);
    }

    private CompletionStage<?> moveCopy(Located located, Optional<Copy> live) throws IOException {
        if (isReplaced(located, live)) {
            return DONE;
        }
        PackedCopy copy = read(located);
        if (copy == null) {
            if (live.isEmpty()) {
                // This bad copy is not in the index, but it may be the chunk's last copy. Keep the pack.
                packs.index.markDamaged(located.location().pack());
            }
            return DONE;
        }
        PackedChunk chunk = copy.toChunk();
        return packs.mover.append(chunk.record(Optional.of(located.location())), chunk.body());
    }

    /** Returns null if the copy is corrupt or has a lasting read error. */
    private @Nullable PackedCopy read(Located located) throws IOException {
        long pack = located.location().pack();
        int length = located.record().length();
        try {
            return packs.open
                    .read(pack, file -> PackReader.read(folder.format(pack), file, located.location(), length))
                    .copy();
        } catch (UnreadablePackException e) {
            if (packs.blocked.hasLastingErrors(pack)) {
                return null;
            }
            throw e;
        }
    }

    /** Returns true if the copy is dead because it has a tombstone or another copy has replaced it. */
    private boolean isReplaced(Located located, Optional<Copy> live) throws IOException {
        return packs.index.isDead(located.location())
                || live.filter(copy -> !copy.location().equals(located.location())
                                && copy.generation() >= located.record().generation())
                        .isPresent();
    }

    /**
     * Returns the location of the copy that this record deletes, if that copy is in another pack that still exists. In
     * that case the tombstone must be kept, or recovery would bring the deleted copy back.
     */
    private Optional<PackLocation> tombstoneTarget(Located located) {
        return located.record()
                .deletes()
                .filter(location -> location.pack() != located.location().pack()
                        && packs.index.packs().containsKey(location.pack()));
    }

    /** Returns true if no live copy is left in the pack. */
    private boolean isEmptied(long number) throws IOException {
        // The live copy counter is too high if the index has lost rows. So if it is not zero, check whether the index
        // still lists any chunk in this pack.
        return liveCopies(number) == 0 || packs.index.chunksIn(number).isEmpty();
    }

    private int liveCopies(long number) {
        return stats(number).liveCopies();
    }

    private PackStats stats(long number) {
        return packs.index.packs().getOrDefault(number, PackStats.NEW);
    }

    /**
     * Durably removes the pack file, and only then its index rows. The order matters, because the rows that mark the
     * pack's copies as dead are needed as long as the file exists.
     */
    private boolean remove(long number) throws IOException {
        packs.index.flush();
        if (stats(number).isDamaged()) {
            folder.quarantine(number);
        } else {
            store.discard(folder.path(number));
        }
        folder.sync();
        packs.open.drop(number);
        packs.blocked.remove(number);
        packs.index.removePack(number);
        return true;
    }
}
