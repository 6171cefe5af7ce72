package flare.data.store;

import static flare.telemetry.CrashPoint.CHUNK_TRASHED;

import flare.data.CorruptChunkException;
import flare.data.DataNode.CopyReceipt;
import flare.data.DataNodeException;
import flare.data.DataNodeException.Kind;
import flare.data.disk.DiskThreads;
import flare.data.pack.ChunkLocks;
import flare.data.pack.PackedChunk;
import flare.data.pack.PackedCopy;
import flare.data.pack.Packs;
import flare.data.pack.Packs.LiveRecord;
import flare.data.store.ChunkFile.Header;
import flare.model.ChunkId;
import flare.model.FlareException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The copies that stand, in packs and as files: a chunk is looked for in the packs first. What stands under a chunk's id
 * changes only under its claim, once at a time, wherever it lies. Called on the disk's threads.
 */
final class LiveCopies implements Packs.Store {

    private static final Logger LOG = LoggerFactory.getLogger(LiveCopies.class);

    private static final CompletionStage<Void> DONE = CompletableFuture.completedStage(null);

    private final StoreDirectory directory;
    private final ChunkFiles files;
    private final Space space;
    private final DiskThreads threads;
    private final ChunkLocks claims = new ChunkLocks();
    /** Null as long as all chunks are files. */
    private volatile @Nullable Packs packs;

    LiveCopies(StoreDirectory directory, ChunkFiles files, Space space, DiskThreads threads) {
        this.directory = directory;
        this.files = files;
        this.space = space;
        this.threads = threads;
    }

    /** Where what is deleted goes, and how much room there is. */
    record Space(Trash trash, SpaceGauge gauge) {}

    ChunkLocks claims() {
        return claims;
    }

    /** From now on small chunks go into packs. */
    void use(Packs opened) {
        packs = opened;
    }

    Optional<Packs> packs() {
        return Optional.ofNullable(packs);
    }

    interface Reading<T> {
        T run() throws IOException, CorruptChunkException;
    }

    /** Reads a copy from where it is. Says as a {@link DataNodeException} why it can't be read, and sets it aside if corrupt. */
    <T> T read(ChunkId chunk, Function<PackedCopy, T> packed, Reading<T> file) {
        Packs all = packs;
        if (all == null) {
            return reading(chunk, file);
        }
        Supplier<Optional<T>> look = () -> {
            try {
                return all.read(chunk).map(packed);
            } catch (CorruptChunkException e) {
                told(chunk, setAside(chunk));
                throw corrupt(chunk, e);
            }
        };
        DataNodeException busy = null;
        try {
            Optional<T> found = look.get();
            if (found.isPresent()) {
                return found.get();
            }
        } catch (DataNodeException e) {
            if (e.kind() != Kind.BUSY) {
                throw e;
            }
            // The packs are being read. What is a file can be had all the same.
            busy = e;
        }
        try {
            return reading(chunk, file);
        } catch (DataNodeException e) {
            if (e.kind() != Kind.NOT_FOUND) {
                throw e;
            }
            if (busy != null) {
                throw busy;
            }
            // A packed copy may just have taken the file's place.
            return look.get().orElseThrow(() -> e);
        }
    }

    /** The same for a copy that is a file. */
    <T> T reading(ChunkId chunk, Reading<T> reading) {
        try {
            return reading.run();
        } catch (NoSuchFileException e) {
            directory.refuseIfGone();
            throw new DataNodeException(Kind.NOT_FOUND, "no copy of " + chunk + " in " + directory);
        } catch (CorruptChunkException e) {
            told(chunk, claims.during(chunk, threads, () -> {
                files.setAsideIfStillCorrupt(chunk);
                return DONE;
            }));
            throw corrupt(chunk, e);
        } catch (IOException e) {
            throw new DataNodeException(Kind.REFUSED, chunk + " in " + directory + ": " + e.getMessage(), e);
        }
    }

    private DataNodeException corrupt(ChunkId chunk, CorruptChunkException e) {
        return new DataNodeException(Kind.CORRUPT, chunk + " in " + directory + ": " + e.getMessage(), e);
    }

    /** Gives a synced file its name, durably, unless the same copy stands there already. */
    CompletionStage<Void> place(Path temporary, IncomingCopy arrival) {
        return claims.during(arrival.chunk(), threads, () -> {
            Optional<Packs> all = readyPacks();
            Optional<LiveRecord> packed = all.flatMap(ready -> ready.find(arrival.chunk()));
            if (packed.isPresent() && standsAlready(all.get(), packed.get(), arrival)) {
                files.discard(temporary);
                return DONE;
            }
            files.place(temporary, arrival);
            // Only now that the file is durable: before, the packed copy may be the last one.
            return packed.isPresent()
                    ? end(all.get(), packed.get(), arrival.header().generation())
                    : DONE;
        });
    }

    /** Puts a small chunk into a pack, unless the same copy stands there already, or as a file. */
    CompletionStage<Void> place(Packs all, PackedChunk chunk, IncomingCopy arrival) {
        return claims.during(arrival.chunk(), threads, () -> {
            Optional<LiveRecord> packed = all.find(arrival.chunk());
            if (packed.isPresent() && standsAlready(all, packed.get(), arrival)) {
                return DONE;
            }
            boolean isFile = files.exists(arrival.chunk());
            if (isFile && files.standsAlready(arrival)) {
                return DONE;
            }
            CompletionStage<Void> written = all.write(chunk, packed);
            return isFile ? written.thenCompose(durable -> threads.call(() -> discardFile(arrival.chunk()))) : written;
        });
    }

    private @Nullable Void discardFile(ChunkId chunk) {
        if (files.exists(chunk)) {
            files.discard(chunk, space.trash);
        }
        return null;
    }

    /** Whether the packed copy will do; if not, it may be replaced, or CONFLICT is thrown. */
    private boolean standsAlready(Packs all, LiveRecord standing, IncomingCopy arrival) {
        try {
            PackedCopy copy = all.read(standing);
            CopyReceipt receipt = new CopyReceipt(copy.length(), copy.crc32c());
            switch (arrival.judge(copy.generation(), receipt, copy.crcs())) {
                case STANDS -> {
                    return true;
                }
                case DIFFERS -> keepAside(all, standing, arrival.difference());
                case REPLACED -> {
                    // The caller's record, or its file, ends it.
                }
            }
        } catch (CorruptChunkException e) {
            keepAside(all, standing, e);
        } catch (NoSuchFileException e) {
            throw new DataNodeException(Kind.BUSY, arrival.chunk() + ": " + e.getMessage(), e);
        }
        return false;
    }

    private void keepAside(Packs all, LiveRecord standing, CorruptChunkException reason) {
        Header header = new Header(directory.cluster(), standing.chunk(), standing.generation());
        try {
            files.keepAside(header, standing.length(), all.salvage(standing), reason);
        } catch (IOException e) {
            throw new DataNodeException(Kind.REFUSED, standing.chunk() + ": " + e.getMessage(), e);
        }
    }

    /** Ends all copies of a smaller generation; false if a newer one stands. */
    CompletionStage<Boolean> delete(ChunkId chunk, long freedIndex) {
        return claims.during(chunk, threads, () -> {
            Packs all = packs;
            Optional<LiveRecord> packed = all == null ? Optional.empty() : all.find(chunk);
            boolean fileIsGone = files.delete(chunk, freedIndex, space.trash);
            if (all == null || packed.isEmpty()) {
                return CompletableFuture.completedStage(fileIsGone);
            }
            if (packed.get().generation() >= freedIndex) {
                return CompletableFuture.completedStage(false);
            }
            return end(all, packed.get(), freedIndex).thenApply(ended -> {
                CHUNK_TRASHED.reached();
                return fileIsGone;
            });
        });
    }

    /** A disk that is full to the last byte can still be emptied: the trash makes room, and then what was kept for this. */
    private CompletionStage<Void> end(Packs all, LiveRecord standing, long freedIndex) {
        return orWithRoom(
                () -> orWithRoom(() -> all.end(standing, freedIndex), () -> space.trash.empty(() -> {})),
                all::giveSpare);
    }

    private CompletionStage<Void> orWithRoom(Supplier<CompletionStage<Void>> change, Runnable makeRoom) {
        return change.get().exceptionallyCompose(failure -> {
            Throwable cause = FlareException.unwrap(failure);
            if (!(cause instanceof DataNodeException refusal) || refusal.kind() != Kind.FULL) {
                return CompletableFuture.failedStage(cause);
            }
            return threads.call(() -> {
                        makeRoom.run();
                        return change.get();
                    })
                    .thenCompose(Function.identity());
        });
    }

    /** As long as the packs are read, what comes goes into files. */
    Optional<Packs> readyPacks() {
        return packs().filter(Packs::isReady);
    }

    @Override
    public void discard(Path pack) {
        space.trash.take(pack);
    }

    @Override
    public boolean isTight() {
        return space.gauge.isTight();
    }

    @Override
    public boolean isFull() {
        return space.gauge.isFull();
    }

    @Override
    public CompletionStage<Void> setAside(ChunkId chunk) {
        return claims.during(chunk, threads, () -> {
            Optional<Packs> all = packs();
            Optional<LiveRecord> standing = all.flatMap(ready -> ready.find(chunk));
            if (standing.isEmpty()) {
                return DONE;
            }
            try {
                all.get().read(standing.get());
                // Whoever found it corrupt had no claim: by now a good one stands in its place.
                return DONE;
            } catch (CorruptChunkException e) {
                keepAside(all.get(), standing.get(), e);
                return end(all.get(), standing.get(), standing.get().generation() + 1);
            } catch (NoSuchFileException e) {
                throw new DataNodeException(Kind.BUSY, chunk + ": " + e.getMessage(), e);
            }
        });
    }

    private static void told(ChunkId chunk, CompletionStage<Void> work) {
        work.whenComplete((done, failure) -> {
            if (failure != null) {
                LOG.warn("corrupt copy of {} stays in place: {}", chunk, failure.getMessage());
            }
        });
    }

    @Override
    public void refuseIfGone() {
        directory.refuseIfGone();
    }
}
