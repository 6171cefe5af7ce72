package flare.data.pack;

import flare.data.DataNodeException;
import flare.data.disk.Disk;
import flare.data.disk.FailStopDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.SplittableRandom;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Space that is given up when a deletion finds the disk full: it needs room for the record that ends the copy, and others may
 * have filled the disk to the last byte.
 */
final class ReserveFile {

    private static final Logger LOG = LoggerFactory.getLogger(ReserveFile.class);
    private static final int PIECE_BYTES = 64 * 1024;
    /** Kept only where it is a small part of what is free. */
    private static final int TIMES_FREE = 8;

    private final FailStopDisk disk;
    private final Path directory;
    private final Path file;
    private final int bytes;

    ReserveFile(FailStopDisk disk, Path directory, int bytes) {
        this.disk = disk;
        this.directory = directory;
        this.file = directory.resolve("spare");
        this.bytes = bytes;
    }

    /** Has the file be there, if there is room. */
    synchronized void keep() {
        if (disk.failure().isPresent() || disk.exists(file) || disk.usableBytes() < (long) bytes * TIMES_FREE) {
            return;
        }
        try (Disk.DiskFile spare = disk.create(file)) {
            // Random, or a file system that compresses keeps nothing.
            SplittableRandom random = new SplittableRandom();
            byte[] piece = new byte[PIECE_BYTES];
            for (int left = bytes; left > 0; left -= PIECE_BYTES) {
                random.nextBytes(piece);
                ByteBuffer next = ByteBuffer.wrap(piece, 0, Math.min(left, PIECE_BYTES));
                while (next.hasRemaining()) {
                    spare.write(next);
                }
            }
            spare.sync();
        } catch (IOException | DataNodeException e) {
            LOG.info("no space is kept for deletions in {}: {}", directory, e.getMessage());
            give();
        }
    }

    /** Answers whether there was any. */
    synchronized boolean give() {
        if (disk.failure().isPresent() || !disk.exists(file)) {
            return false;
        }
        disk.delete(file);
        disk.syncDirectory(directory);
        return true;
    }
}
