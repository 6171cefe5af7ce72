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
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The chunk files that have their names: placed, deleted, set aside. Whoever changes one has the chunk's claim, and the change
 * is durable before anyone is told. Blocks the calling thread.
 */
final class ChunkFiles {

    private static final Logger LOG = LoggerFactory.getLogger(ChunkFiles.class);

    private final FailStopDisk disk;
    private final StoreLayout layout;
    private final StoreDirectory directory;
    private final Supplier<String> uniqueNames;
    private final AtomicLong setAside = new AtomicLong();

    ChunkFiles(FailStopDisk disk, StoreLayout layout, StoreDirectory directory, Supplier<String> uniqueNames) {
        this.disk = disk;
        this.layout = layout;
        this.directory = directory;
        this.uniqueNames = uniqueNames;
    }

    ChunkReader open(ChunkId chunk) throws IOException, CorruptChunkException {
        return ChunkReader.open(disk, layout.file(chunk), directory.cluster(), chunk);
    }

    boolean exists(ChunkId chunk) {
        return disk.exists(layout.file(chunk));
    }

    /** Whoever found the copy corrupt had no claim: by now a good one may stand in its place. */
    void setAsideIfStillCorrupt(ChunkId chunk) {
        try (ChunkReader reader = open(chunk)) {
            reader.verify();
        } catch (CorruptChunkException e) {
            try {
                setAside(chunk, e);
            } catch (DataNodeException failed) {
                LOG.warn("corrupt copy of {} stays in place: {}", chunk, failed.getMessage());
            }
        } catch (IOException e) {
            LOG.warn("corrupt copy of {} not looked at again: {}", chunk, e.getMessage());
        }
    }

    /** Removes a file that gets no name. */
    void discard(Path temporary) {
        disk.delete(temporary);
    }

    /** Gives the synced file its name, durably, unless the same copy stands there already. */
    void place(Path temporary, IncomingCopy arrival) {
        ChunkId chunk = arrival.chunk();
        if (exists(chunk) && standsAlready(arrival)) {
            discard(temporary);
            return;
        }
        disk.rename(temporary, layout.file(chunk));
        CHUNK_RENAMED.reached();
        disk.syncDirectory(fanOut(chunk));
        CHUNK_DIRECTORY_SYNCED.reached();
    }

    /**
     * Whether the file that stands there will do, and is durable; if not, it may be replaced, or is out of the way, or CONFLICT
     * is thrown.
     */
    boolean standsAlready(IncomingCopy arrival) {
        ChunkId chunk = arrival.chunk();
        try (ChunkReader standing = open(chunk)) {
            standing.verify();
            switch (arrival.judge(standing.generation(), standing.receipt(), standing.crcs())) {
                case STANDS -> {
                    standing.sync();
                    disk.syncDirectory(fanOut(chunk));
                    return true;
                }
                case DIFFERS -> setAside(chunk, arrival.difference());
                case REPLACED -> {
                    // The caller puts the new copy in its place.
                }
            }
            return false;
        } catch (CorruptChunkException e) {
            setAside(chunk, e);
            return false;
        } catch (IOException e) {
            throw new DataNodeException(Kind.REFUSED, chunk + ": " + e.getMessage(), e);
        }
    }

    /** Moves a copy of a smaller generation to the trash; false if a newer one stands. */
    boolean delete(ChunkId chunk, long freedIndex, Trash trash) {
        Path file = layout.file(chunk);
        if (!disk.exists(file)) {
            directory.refuseIfGone();
            return true;
        }
        try {
            if (ChunkReader.header(disk, file, directory.cluster(), chunk).generation() >= freedIndex) {
                return false;
            }
        } catch (CorruptChunkException e) {
            setAside(chunk, e);
            return true;
        } catch (IOException e) {
            throw new DataNodeException(Kind.REFUSED, chunk + ": " + e.getMessage(), e);
        }
        discard(chunk, trash);
        CHUNK_TRASHED.reached();
        return true;
    }

    /** Moves what stands there to the trash. */
    void discard(ChunkId chunk, Trash trash) {
        trash.take(layout.file(chunk));
        disk.syncDirectory(fanOut(chunk));
    }

    /** Kept for an operator, never deleted here: it might be the last that is left of the chunk. */
    private void setAside(ChunkId chunk, Exception reason) {
        Path aside = aside(chunk, reason);
        disk.rename(layout.file(chunk), aside);
        setAside.incrementAndGet();
        disk.syncDirectory(fanOut(chunk));
    }

    /**
     * Keeps what is left of a copy that stood elsewhere, as a file like those that {@link #setAside} keeps.
     *
     * @param content data, and the checksums of its blocks
     */
    void keepAside(ChunkFile.Header header, int length, ByteBuffer content, Exception reason) throws IOException {
        ChunkId chunk = header.chunk();
        Path temporary = layout.temporary().resolve(StoreLayout.name(chunk) + "-" + uniqueNames.get());
        ByteBuffer table = content.slice(length, ChunkFile.tableBytes(length));
        int crc32c = ChunkFile.crc32c(content.slice(0, length));
        ByteBuffer footer = new ChunkFile.Footer(length, crc32c, ChunkFile.crc32c(table), header.crc()).encode();
        try (Disk.DiskFile file = disk.create(temporary)) {
            for (ByteBuffer part : new ByteBuffer[] {header.encode(), content.slice(0, length), table, footer}) {
                while (part.hasRemaining()) {
                    file.write(part);
                }
            }
            file.sync();
        }
        disk.rename(temporary, aside(chunk, reason));
        setAside.incrementAndGet();
        disk.syncDirectory(fanOut(chunk));
    }

    private Path aside(ChunkId chunk, Exception reason) {
        Path aside = layout.aside(chunk, uniqueNames.get());
        LOG.warn("copy of {} in {} is set aside as {}: {}", chunk, layout.root(), aside, reason.getMessage());
        return aside;
    }

    /** Files set aside and not yet taken away by an operator: those seen when the directories were last listed, and more. */
    long setAside() {
        return setAside.get();
    }

    void sawSetAside(long files) {
        setAside.set(files);
    }

    private Path fanOut(ChunkId chunk) {
        return layout.directory(StoreLayout.slot(chunk));
    }
}
