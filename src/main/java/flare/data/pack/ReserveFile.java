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
 * A file that reserves disk space for deletes. A delete must write a tombstone, so on a completely full disk it first
 * releases this space.
 */
final class ReserveFile {

    private static final Logger LOG = LoggerFactory.getLogger(ReserveFile.class);
    private static final int PIECE_BYTES = 64 * 1024;
    /** The file is created only if the free space is at least this many times its size. */
    private static final int MIN_FREE_FACTOR = 8;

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

    synchronized void ensureCreated() {
        if (disk.failure().isPresent() || disk.exists(file) || disk.usableBytes() < (long) bytes * MIN_FREE_FACTOR) {
            return;
        }
        try (Disk.DiskFile reserve = disk.create(file)) {
            // Write random data, because a compressing file system would not allocate space for zeros.
            SplittableRandom random = new SplittableRandom();
            byte[] piece = new byte[PIECE_BYTES];
            for (int left = bytes; left > 0; left -= PIECE_BYTES) {
                random.nextBytes(piece);
                reserve.writeFully(ByteBuffer.wrap(piece, 0, Math.min(left, PIECE_BYTES)));
            }
            reserve.sync();
        } catch (IOException | DataNodeException e) {
            LOG.info("Cannot reserve space for deletes in {}: {}", directory, e.getMessage());
            release();
        }
    }

    /** Deletes the reserve file, and returns true if that freed any space. */
    synchronized boolean release() {
        if (disk.failure().isPresent() || !disk.exists(file)) {
            return false;
        }
        disk.delete(file);
        disk.syncDirectory(directory);
        return true;
    }
}
