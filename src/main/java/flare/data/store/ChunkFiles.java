package flare.data.store;

import static flare.telemetry.CrashPoint.CHUNK_DIRECTORY_SYNCED;
import static flare.telemetry.CrashPoint.CHUNK_RENAMED;
import static flare.telemetry.CrashPoint.CHUNK_TRASHED;

import flare.data.CorruptChunkException;
import flare.data.DataNodeException;
import flare.data.DataNodeException.Kind;
import flare.data.disk.Disk;
import flare.data.disk.FailStopDisk;
import flare.model.ChunkId;
import flare.util.Hashes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Installs, deletes and quarantines chunk files. Callers must hold the chunk's lock to change a file. All methods
 * block, and each change is durable when the method returns.
 */
final class ChunkFiles {

    private static final Logger LOG = LoggerFactory.getLogger(ChunkFiles.class);

    private final FailStopDisk disk;
    private final StoreLayout layout;
    private final StoreDirectory directory;
    private final Supplier<String> uniqueNames;
    private final AtomicLong quarantined = new AtomicLong();

    ChunkFiles(FailStopDisk disk, StoreLayout layout, StoreDirectory directory, Supplier<String> uniqueNames) {
        this.disk = disk;
        this.layout = layout;
        this.directory = directory;
        this.uniqueNames = uniqueNames;
    }

    ChunkReader open(ChunkId chunk) throws IOException, CorruptChunkException {
        return ChunkReader.open(disk, layout.file(chunk), directory.cluster(), chunk);
    }

    /** Reads and verifies a file in the trash or in quarantine. */
    IncomingCopy verifyDiscarded(ChunkId chunk, Path file) throws IOException, CorruptChunkException {
        try (ChunkReader reader = ChunkReader.open(disk, file, directory.cluster(), chunk)) {
            reader.verify();
            return new IncomingCopy(
                    new ChunkFile.Header(directory.cluster(), chunk, reader.generation()),
                    reader.receipt(),
                    reader.crcs());
        }
    }

    /** Updates the count after a file was moved back into service. Ignores files that were not in quarantine. */
    void onRestored(Path file) {
        if (StoreLayout.isQuarantined(file.toString())) {
            quarantined.updateAndGet(count -> Math.max(0, count - 1));
        }
    }

    boolean exists(ChunkId chunk) {
        return disk.hasFile(layout.file(chunk));
    }

    void discard(Path temporary) {
        disk.delete(temporary);
    }

    /** Durably renames the synced temporary file to its final name, unless the same copy already exists. */
    void install(Path temporary, IncomingCopy incoming) {
        ChunkId chunk = incoming.chunk();
        if (exists(chunk) && keepExisting(incoming)) {
            discard(temporary);
            return;
        }
        disk.rename(temporary, layout.file(chunk));
        CHUNK_RENAMED.reached();
        disk.syncDirectory(fanOut(chunk));
        CHUNK_DIRECTORY_SYNCED.reached();
    }

    /**
     * Decides whether to keep the existing file. Returns true, after syncing the file, if it is identical to the
     * incoming copy and not older. Returns false if the caller should install the incoming copy. Throws CONFLICT if the
     * existing file has different content and is not older.
     */
    boolean keepExisting(IncomingCopy incoming) {
        ChunkId chunk = incoming.chunk();
        try (ChunkReader existing = open(chunk)) {
            existing.verify();
            switch (incoming.compareWith(existing.generation(), existing.receipt(), existing.crcs())) {
                case KEPT -> {
                    existing.sync();
                    disk.syncDirectory(fanOut(chunk));
                    return true;
                }
                case DIFFERS -> quarantine(chunk, incoming.difference());
                case REPLACED -> {
                    // The caller replaces the file.
                }
            }
            return false;
        } catch (CorruptChunkException e) {
            quarantine(chunk, e);
            return false;
        } catch (IOException e) {
            throw new DataNodeException(Kind.REFUSED, chunk + ": " + e.getMessage(), e);
        }
    }

    /**
     * Moves the file to the trash if its generation is below {@code freedIndex}. Returns false if it is kept. A file
     * that is found to be bad is quarantined instead.
     */
    boolean delete(ChunkId chunk, long freedIndex, Trash trash, SuspectCopies suspects) {
        Path file = layout.file(chunk);
        if (!disk.hasFile(file)) {
            directory.checkExists();
            return true;
        }
        try {
            if (ChunkReader.header(disk, file, directory.cluster(), chunk).generation() >= freedIndex) {
                return false;
            }
            if (suspects.contains(chunk)) {
                try (ChunkReader reader = open(chunk)) {
                    reader.verify();
                }
            }
        } catch (CorruptChunkException e) {
            DataNodeException error = suspects.record(chunk, e);
            if (error.kind() == Kind.UNREADABLE) {
                // The file may be a newer copy than the one that was freed. The caller retries.
                throw error;
            }
            quarantine(chunk, e);
            return true;
        } catch (IOException e) {
            throw new DataNodeException(Kind.REFUSED, chunk + ": " + e.getMessage(), e);
        }
        discard(chunk, trash);
        CHUNK_TRASHED.reached();
        return true;
    }

    void discard(ChunkId chunk, Trash trash) {
        trash.add(layout.file(chunk));
        disk.syncDirectory(fanOut(chunk));
    }

    /** Quarantines the file instead of deleting it, because it may be all that remains of the chunk. */
    private void quarantine(ChunkId chunk, Exception reason) {
        Path target = quarantinePath(chunk, reason);
        disk.rename(layout.file(chunk), target);
        quarantined.incrementAndGet();
        disk.syncDirectory(fanOut(chunk));
    }

    /** Saves the readable parts of a corrupt packed copy (data and block checksums) as a quarantined chunk file. */
    void quarantineRemains(ChunkFile.Header header, int length, ByteBuffer content, Exception reason)
            throws IOException {
        ChunkId chunk = header.chunk();
        Path temporary = layout.temporary().resolve(StoreLayout.name(chunk) + "-" + uniqueNames.get());
        ByteBuffer table = content.slice(length, ChunkFile.tableBytes(length));
        int crc32c = Hashes.crc32c(content.slice(0, length));
        ByteBuffer footer = new ChunkFile.Footer(length, crc32c, Hashes.crc32c(table), header.crc()).encode();
        try (Disk.DiskFile file = disk.create(temporary)) {
            for (ByteBuffer part : new ByteBuffer[] {header.encode(), content.slice(0, length), table, footer}) {
                file.writeFully(part);
            }
            file.sync();
        }
        disk.rename(temporary, quarantinePath(chunk, reason));
        quarantined.incrementAndGet();
        disk.syncDirectory(fanOut(chunk));
    }

    private Path quarantinePath(ChunkId chunk, Exception reason) {
        Path target = layout.quarantineFile(chunk, uniqueNames.get());
        LOG.warn(
                "Quarantining the copy of chunk {} in {} as {}: {}", chunk, layout.root(), target, reason.getMessage());
        return target;
    }

    /** Returns the number of quarantined files: those found by the last directory scan plus those added since. */
    long quarantinedCount() {
        return quarantined.get();
    }

    void setQuarantinedCount(long files) {
        quarantined.set(files);
    }

    private Path fanOut(ChunkId chunk) {
        return layout.directory(StoreLayout.slot(chunk));
    }
}
