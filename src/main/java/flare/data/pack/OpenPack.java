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

/** A pack that is being written, by one thread at a time. What a group leaves is durable, or can't be found any more. */
final class OpenPack {

    private static final Logger LOG = LoggerFactory.getLogger(OpenPack.class);

    private final FailStopDisk disk;
    private final PackFile format;
    private final Disk.DiskFile file;
    private final PackFolder folder;
    private final ReserveFile spare;
    private final ByteArrayOutputStream contents = new ByteArrayOutputStream();
    private int end = PackFile.HEADER_BYTES;
    private int synced;

    private OpenPack(FailStopDisk disk, PackFolder folder, ReserveFile spare, PackFile format, Disk.DiskFile file) {
        this.disk = disk;
        this.folder = folder;
        this.spare = spare;
        this.format = format;
        this.file = file;
    }

    /** A new pack, which is durable with its first group. */
    static OpenPack create(FailStopDisk disk, PackFolder folder, ReserveFile spare) throws IOException {
        long number = folder.next();
        PackFile format = folder.format(number);
        Disk.DiskFile file = disk.create(folder.path(number));
        try {
            write(file, format.header());
            return new OpenPack(disk, folder, spare, format, file);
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
     * Appends the records of a group and makes them durable, all at once. If that fails none of them will ever count.
     *
     * @param buffer to gather in, larger than a record's header
     */
    List<Located> append(List<PackWriter.PendingAppend> group, ByteBuffer buffer) throws IOException {
        List<Located> written = new ArrayList<>(group.size());
        ByteArrayOutputStream listed = new ByteArrayOutputStream();
        int from = end;
        try {
            int at = end;
            buffer.clear();
            for (PackWriter.PendingAppend order : group) {
                PackRecord record = order.record().after(synced);
                if (buffer.remaining() < PackFile.RECORD_HEADER_BYTES) {
                    drain(buffer);
                }
                format.encode(record, at, buffer);
                PackFile.list(at, buffer, listed);
                gather(order.body(), buffer);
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
            contents.writeBytes(listed.toByteArray());
            return written;
        } catch (IOException | RuntimeException e) {
            wipe(from, written);
            throw e;
        }
    }

    private void gather(ByteBuffer body, ByteBuffer buffer) throws IOException {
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
        write(file, buffer.flip());
        buffer.clear();
    }

    private static void write(Disk.DiskFile file, ByteBuffer bytes) throws IOException {
        while (bytes.hasRemaining()) {
            file.write(bytes);
        }
    }

    /**
     * Takes back what was not acknowledged, for want of room: a start would find it in the pack, when something else may long
     * have come of its chunks. On a failed disk nothing is written any more, and nothing else can come before a start.
     */
    private void wipe(int from, List<Located> written) {
        if (disk.failure().isPresent()) {
            return;
        }
        try {
            try {
                eraseHeaders(written);
            } catch (DataNodeException e) {
                // On a copy-on-write file system, such as btrfs or ZFS, overwriting needs free space.
                if (e.kind() != DataNodeException.Kind.FULL || !spare.give()) {
                    throw e;
                }
                eraseHeaders(written);
            }
        } catch (IOException | DataNodeException e) {
            disk.fail("what was written from " + from + " on to pack " + number() + " can't be taken back: "
                    + e.getMessage());
        }
    }

    /** Skips a record that the end of the file cuts off: a start never accepts it, and this pack does not grow any more. */
    private void eraseHeaders(List<Located> written) throws IOException {
        long size = file.size();
        boolean erased = false;
        for (Located located : written) {
            long at = located.place().offset();
            if (at + located.record().bytes() <= size) {
                file.writeOver(ByteBuffer.allocate(PackFile.RECORD_HEADER_BYTES), at);
                erased = true;
            }
        }
        if (erased) {
            file.sync();
        }
    }

    /** Lists the records at the end of the pack, and closes it. Without room for that it stays as it is, and as good. */
    boolean finish() {
        try (file) {
            write(file, format.ending(contents, end));
            file.sync();
            return true;
        } catch (IOException | DataNodeException e) {
            LOG.info("pack {} ends without a list of its records: {}", number(), e.getMessage());
            return false;
        }
    }

    /** Lets go of a pack that gets nothing more; false if it never got anything, and is gone. */
    boolean abandon() {
        try {
            file.close();
        } catch (IOException e) {
            LOG.warn("pack {} is not closed: {}", number(), e.getMessage());
        }
        if (synced == 0 && disk.failure().isEmpty()) {
            disk.delete(folder.path(number()));
            return false;
        }
        return true;
    }
}
