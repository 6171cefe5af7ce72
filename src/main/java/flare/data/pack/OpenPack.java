package flare.data.pack;

import static flare.telemetry.CrashPoint.CHUNK_FILE_SYNCED;
import static flare.telemetry.CrashPoint.CHUNK_WRITTEN;

import flare.data.DataNodeException;
import flare.data.disk.Disk;
import flare.data.disk.FailStopDisk;
import flare.data.pack.PackRecord.Located;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A pack that is being written, by one thread at a time. Each group of records either becomes durable or is erased so
 * that recovery cannot find it.
 */
final class OpenPack {

    private static final Logger LOG = LoggerFactory.getLogger(OpenPack.class);

    private final FailStopDisk disk;
    private final PackFile format;
    private final Disk.DiskFile file;
    private final PackFolder folder;
    private final ReserveFile reserve;
    private final ByteArrayOutputStream contents = new ByteArrayOutputStream();
    private int end = PackFile.HEADER_BYTES;
    private int synced;

    private OpenPack(FailStopDisk disk, PackFolder folder, ReserveFile reserve, PackFile format, Disk.DiskFile file) {
        this.disk = disk;
        this.folder = folder;
        this.reserve = reserve;
        this.format = format;
        this.file = file;
    }

    /** Creates a pack. The file becomes durable together with its first group of records. */
    static OpenPack create(FailStopDisk disk, PackFolder folder, ReserveFile reserve) throws IOException {
        long number = folder.next();
        PackFile format = folder.format(number);
        Disk.DiskFile file = disk.create(folder.path(number));
        try {
            file.writeFully(format.header());
            return new OpenPack(disk, folder, reserve, format, file);
        } catch (IOException | RuntimeException e) {
            file.close();
            if (disk.failure().isEmpty()) {
                disk.delete(folder.path(number));
            }
            throw e;
        }
    }

    long number() {
        return format.number();
    }

    int end() {
        return end;
    }

    boolean isFull(PackLimits limits) {
        return end >= limits.bytes() || contents.size() >= limits.records() * PackFile.ENTRY_BYTES;
    }

    /**
     * Appends a group of records with a single fsync. If this fails, the records are rolled back.
     *
     * @param buffer a staging buffer that is larger than a record header
     */
    List<Located> append(List<PackWriter.PendingAppend> group, ByteBuffer buffer) throws IOException {
        List<Located> written = new ArrayList<>(group.size());
        ByteArrayOutputStream entries = new ByteArrayOutputStream();
        int from = end;
        try {
            int at = end;
            buffer.clear();
            for (PackWriter.PendingAppend pending : group) {
                PackRecord record = pending.record().withSynced(synced);
                if (buffer.remaining() < PackFile.RECORD_HEADER_BYTES) {
                    drain(buffer);
                }
                format.encode(record, at, buffer);
                PackFile.addContentsEntry(at, buffer, entries);
                stage(pending.body(), buffer);
                written.add(new Located(new PackLocation(number(), at), record));
                at += record.bytes();
            }
            drain(buffer);
            CHUNK_WRITTEN.reached();
            file.sync();
            CHUNK_FILE_SYNCED.reached();
            if (synced == 0) {
                folder.sync();
            }
            end = at;
            synced = at;
            contents.writeBytes(entries.toByteArray());
            return written;
        } catch (IOException | RuntimeException e) {
            rollBack(from, written);
            throw e;
        }
    }

    private void stage(ByteBuffer body, ByteBuffer buffer) throws IOException {
        while (body.hasRemaining()) {
            if (!buffer.hasRemaining()) {
                drain(buffer);
            }
            int taken = Math.min(body.remaining(), buffer.remaining());
            buffer.put(body.slice(body.position(), taken));
            body.position(body.position() + taken);
        }
    }

    private void drain(ByteBuffer buffer) throws IOException {
        file.writeFully(buffer.flip());
        buffer.clear();
    }

    /**
     * Erases the records of a group whose write failed because the disk was full. Otherwise a later recovery would find
     * the records and could undo newer writes or deletes of their chunks. A failed disk needs no rollback, because it
     * is read-only until the next recovery, so there can be no newer changes.
     */
    private void rollBack(int from, List<Located> written) {
        if (disk.failure().isPresent()) {
            return;
        }
        try {
            try {
                eraseHeaders(written);
            } catch (DataNodeException e) {
                // On a copy-on-write file system, such as btrfs or ZFS, overwriting needs free space.
                if (e.kind() != DataNodeException.Kind.FULL || !reserve.release()) {
                    throw e;
                }
                eraseHeaders(written);
            }
        } catch (IOException | DataNodeException e) {
            disk.fail(
                    "cannot erase the failed write at offset " + from + " of pack " + number() + ": " + e.getMessage());
        }
    }

    /** Zeroes the record headers. Skips a truncated last record, because recovery never accepts such a record. */
    private void eraseHeaders(List<Located> written) throws IOException {
        long size = file.size();
        boolean erased = false;
        for (Located located : written) {
            long at = located.location().offset();
            if (at + located.record().bytes() <= size) {
                file.overwrite(ByteBuffer.allocate(PackFile.RECORD_HEADER_BYTES), at);
                erased = true;
            }
        }
        if (erased) {
            file.sync();
        }
    }

    /** Appends the table of contents and closes the pack. Returns false if that fails; the pack is still readable. */
    boolean finish() {
        try (file) {
            file.writeFully(format.encodeContents(contents, end));
            file.sync();
            return true;
        } catch (IOException | DataNodeException e) {
            LOG.info(
                    "Cannot write the table of contents of pack {}; the pack remains usable: {}",
                    number(),
                    e.getMessage());
            return false;
        }
    }

    /** Closes the pack without a table of contents. Returns false if the pack was empty and has been deleted. */
    boolean abandon() {
        try {
            file.close();
        } catch (IOException e) {
            LOG.warn("Cannot close pack {}: {}", number(), e.getMessage());
        }
        if (synced == 0 && disk.failure().isEmpty()) {
            disk.delete(folder.path(number()));
            return false;
        }
        return true;
    }
}
