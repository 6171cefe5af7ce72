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
 * Reads, installs and deletes copies, whether they are stored in packs or in files. Lookups try the packs first. Every
 * change to a chunk is made under the chunk's lock. Methods are called on the disk threads.
 *
 * <p>A failed read changes nothing on the disk, because this node cannot know whether another copy exists. A bad copy
 * is quarantined only when it is deleted or replaced.
 */
final class LiveCopies implements Packs.Store {

    private static final Logger LOG = LoggerFactory.getLogger(LiveCopies.class);

    private static final CompletionStage<Void> DONE = CompletableFuture.completedStage(null);

    private final StoreDirectory directory;
    private final ChunkFiles files;
    private final Space space;
    private final DiskThreads threads;
    private final SuspectCopies suspects;
    private final ChunkLocks locks = new ChunkLocks();
    /** Null until packs are enabled. */
    private volatile @Nullable Packs packs;

    LiveCopies(StoreDirectory directory, ChunkFiles files, Space space, DiskThreads threads, SuspectCopies suspects) {
        this.directory = directory;
        this.files = files;
        this.space = space;
        this.threads = threads;
        this.suspects = suspects;
    }

    record Space(Trash trash, SpaceGauge gauge) {}

    ChunkLocks locks() {
        return locks;
    }

    SuspectCopies suspects() {
        return suspects;
    }

    void use(Packs opened) {
        packs = opened;
    }

    Optional<Packs> packs() {
        return Optional.ofNullable(packs);
    }

    interface Reading<T> {
        T run() throws IOException, CorruptChunkException;
    }

    /** Reads a copy from a pack or a file. Reports failures as {@link DataNodeException}. */
    <T> T read(ChunkId chunk, Function<PackedCopy, T> packed, Reading<T> file) {
        Packs all = packs;
        if (all == null) {
            return readFile(chunk, file);
        }
        Supplier<Optional<T>> readPacked = () -> {
            try {
                Optional<PackedCopy> copy = all.read(chunk);
                copy.ifPresent(verified -> suspects.remove(chunk));
                return copy.map(packed);
            } catch (CorruptChunkException e) {
                throw suspects.record(chunk, e);
            }
        };
        DataNodeException busy = null;
        try {
            Optional<T> found = readPacked.get();
            if (found.isPresent()) {
                return found.get();
            }
        } catch (DataNodeException e) {
            if (e.kind() != Kind.BUSY) {
                throw e;
            }
            // The packs are still loading, but a copy in a file can be read anyway.
            busy = e;
        }
        try {
            return readFile(chunk, file);
        } catch (DataNodeException e) {
            if (e.kind() != Kind.NOT_FOUND) {
                throw e;
            }
            if (busy != null) {
                throw busy;
            }
            // A packed copy may have just replaced the file.
            return readPacked.get().orElseThrow(() -> e);
        }
    }

    /** Runs a read of a chunk file, with the same error handling as {@link #read}. */
    <T> T readFile(ChunkId chunk, Reading<T> reading) {
        try {
            return reading.run();
        } catch (NoSuchFileException e) {
            directory.checkExists();
            throw new DataNodeException(Kind.NOT_FOUND, "No copy of chunk " + chunk + " in " + directory);
        } catch (CorruptChunkException e) {
            throw suspects.record(chunk, e);
        } catch (IOException e) {
            throw new DataNodeException(
                    Kind.REFUSED, "Cannot read chunk " + chunk + " in " + directory + ": " + e.getMessage(), e);
        }
    }

    /** Durably renames a synced file to its final name, unless the same copy already exists. */
    CompletionStage<Void> install(Path temporary, IncomingCopy incoming) {
        return locks.withLock(incoming.chunk(), threads, () -> {
            Optional<Packs> all = readyPacks();
            Optional<LiveRecord> packed = all.flatMap(ready -> ready.find(incoming.chunk()));
            if (packed.isPresent() && keepExisting(all.get(), packed.get(), incoming)) {
                files.discard(temporary);
                return DONE;
            }
            files.install(temporary, incoming);
            suspects.remove(incoming.chunk());
            // Delete the packed copy only after the file is durable, because it may be the last copy.
            return packed.isPresent()
                    ? writeTombstone(all.get(), packed.get(), incoming.header().generation())
                    : DONE;
        });
    }

    /** Appends a small chunk to a pack, unless the same copy already exists in a pack or as a file. */
    CompletionStage<Void> install(Packs all, PackedChunk chunk, IncomingCopy incoming) {
        return locks.withLock(incoming.chunk(), threads, () -> {
            Optional<LiveRecord> packed = all.find(incoming.chunk());
            if (packed.isPresent() && keepExisting(all, packed.get(), incoming)) {
                return DONE;
            }
            boolean isFile = files.exists(incoming.chunk());
            if (isFile && files.keepExisting(incoming)) {
                return DONE;
            }
            suspects.remove(incoming.chunk());
            CompletionStage<Void> written = all.write(chunk, packed);
            return isFile ? written.thenCompose(durable -> threads.call(() -> discardFile(incoming.chunk()))) : written;
        });
    }

    private @Nullable Void discardFile(ChunkId chunk) {
        if (files.exists(chunk)) {
            files.discard(chunk, space.trash);
        }
        return null;
    }

    /** Returns true if the existing packed copy is kept, or false if the incoming copy should replace it. */
    private boolean keepExisting(Packs all, LiveRecord existing, IncomingCopy incoming) {
        try {
            PackedCopy copy = all.read(existing);
            CopyReceipt receipt = new CopyReceipt(copy.length(), copy.crc32c());
            switch (incoming.compareWith(copy.generation(), receipt, copy.crcs())) {
                case KEPT -> {
                    return true;
                }
                case DIFFERS -> quarantineRemains(all, existing, incoming.difference());
                case REPLACED -> {
                    // The caller replaces the packed copy.
                }
            }
        } catch (CorruptChunkException e) {
            quarantineRemains(all, existing, e);
        } catch (NoSuchFileException e) {
            throw new DataNodeException(Kind.BUSY, incoming.chunk() + ": " + e.getMessage(), e);
        }
        return false;
    }

    private void quarantineRemains(Packs all, LiveRecord existing, CorruptChunkException reason) {
        Header header = new Header(directory.cluster(), existing.chunk(), existing.generation());
        try {
            files.quarantineRemains(header, existing.length(), all.salvage(existing), reason);
        } catch (IOException e) {
            throw new DataNodeException(Kind.REFUSED, existing.chunk() + ": " + e.getMessage(), e);
        }
    }

    /** Deletes all copies with a generation below {@code freedIndex}. Returns false if a newer copy is kept. */
    CompletionStage<Boolean> delete(ChunkId chunk, long freedIndex) {
        space.trash.onDeleteRequest();
        return locks.withLock(chunk, threads, () -> {
            Packs all = packs;
            Optional<LiveRecord> packed = all == null ? Optional.empty() : all.find(chunk);
            boolean fileIsGone = files.delete(chunk, freedIndex, space.trash, suspects);
            if (all == null || packed.isEmpty()) {
                suspects.remove(chunk);
                return CompletableFuture.completedStage(fileIsGone);
            }
            if (packed.get().generation() >= freedIndex) {
                return CompletableFuture.completedStage(false);
            }
            if (suspects.contains(chunk)) {
                quarantineIfBad(all, packed.get());
            }
            return writeTombstone(all, packed.get(), freedIndex).thenApply(ended -> {
                suspects.remove(chunk);
                CHUNK_TRASHED.reached();
                return fileIsGone;
            });
        });
    }

    /** Saves the remains of a freed copy that is still bad, unless the disk has no space for them. */
    private void quarantineIfBad(Packs all, LiveRecord existing) {
        try {
            all.read(existing);
        } catch (CorruptChunkException e) {
            try {
                quarantineRemains(all, existing, e);
            } catch (DataNodeException failed) {
                if (failed.kind() != Kind.FULL) {
                    throw failed;
                }
                LOG.warn("Cannot quarantine the copy of chunk {}: {}", existing.chunk(), failed.getMessage());
            }
        } catch (NoSuchFileException e) {
            LOG.warn("Cannot quarantine the copy of chunk {}: its pack is missing", existing.chunk());
        }
    }

    /** Writes a tombstone. If the disk is full, frees space and retries: first the trash, then the reserve file. */
    private CompletionStage<Void> writeTombstone(Packs all, LiveRecord existing, long freedIndex) {
        return retryIfFull(
                () -> retryIfFull(() -> all.delete(existing, freedIndex), () -> space.trash.empty(() -> {})),
                all::releaseReserve);
    }

    private CompletionStage<Void> retryIfFull(Supplier<CompletionStage<Void>> change, Runnable freeSpace) {
        return change.get().exceptionallyCompose(failure -> {
            Throwable cause = FlareException.unwrap(failure);
            if (!(cause instanceof DataNodeException error) || error.kind() != Kind.FULL) {
                return CompletableFuture.failedStage(cause);
            }
            return threads.call(() -> {
                        freeSpace.run();
                        return change.get();
                    })
                    .thenCompose(Function.identity());
        });
    }

    /** Returns the packs if they are ready. While they are loading, new chunks are written as files. */
    Optional<Packs> readyPacks() {
        return packs().filter(Packs::isReady);
    }

    @Override
    public void discard(Path pack) {
        space.trash.add(pack);
    }

    @Override
    public boolean isLowOnSpace() {
        return space.gauge.isLow();
    }

    @Override
    public boolean isFull() {
        return space.gauge.isFull();
    }

    @Override
    public boolean isCompactionPaused() {
        return isFull() && space.trash.isFullyHeld();
    }

    @Override
    public void checkDirectoryExists() {
        directory.checkExists();
    }
}
