package flare.data.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * A new file that writes whole blocks with direct I/O and the remainder through the page cache. No block is written
 * both ways, and an fsync covers both.
 *
 * <p>Each direct write waits for the disk. Remote, busy and rotating disks do better with the page cache, which batches
 * writes, so the rest of the file uses the cache after several slow writes.
 */
final class DirectIoFile implements Disk.DiskFile {

    private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(2);
    /** The number of consecutive slow writes that ends direct I/O. A single one may be a scheduling delay. */
    private static final int TOO_SLOW = 3;

    private final Disk.DiskFile plain;
    private final FileChannel direct;
    private final DirectIo pastCache;
    private final LongSupplier nanoTime;
    private long length;
    private int slowWrites;

    DirectIoFile(Disk.DiskFile plain, FileChannel direct, DirectIo pastCache, LongSupplier nanoTime) {
        this.pastCache = pastCache;
        this.nanoTime = nanoTime;
        this.plain = plain;
        this.direct = direct;
    }

    @Override
    public int write(ByteBuffer bytes) throws IOException {
        int from = bytes.position();
        int whole = bytes.remaining() - bytes.remaining() % Disk.BLOCK_BYTES;
        if (whole > 0 && length % Disk.BLOCK_BYTES == 0 && beginsAtBlock(bytes) && slowWrites < TOO_SLOW) {
            writeDirect(bytes, whole);
        } else {
            plain.writeOver(bytes, length);
        }
        length += bytes.position() - from;
        return bytes.position() - from;
    }

    private void writeDirect(ByteBuffer bytes, int count) throws IOException {
        long beganNanos = nanoTime.getAsLong();
        try {
            bytes.position(bytes.position() + direct.write(bytes.slice(bytes.position(), count), length));
            pastCache.worked();
            slowWrites = nanoTime.getAsLong() - beganNanos > SLOW_NANOS ? slowWrites + 1 : 0;
        } catch (IOException e) {
            if (pastCache.isProven()) {
                throw e;
            }
            // If the disk itself is failing, this write or the fsync will report it.
            plain.writeOver(bytes, length);
            pastCache.refused(e);
            slowWrites = TOO_SLOW;
        }
    }

    private static boolean beginsAtBlock(ByteBuffer bytes) {
        return bytes.isDirect() && bytes.alignmentOffset(bytes.position(), Disk.BLOCK_BYTES) == 0;
    }

    @Override
    public void writeOver(ByteBuffer bytes, long position) throws IOException {
        plain.writeOver(bytes, position);
    }

    @Override
    public int read(ByteBuffer into, long position) throws IOException {
        return plain.read(into, position);
    }

    @Override
    public long size() throws IOException {
        return plain.size();
    }

    @Override
    public void sync() throws IOException {
        plain.sync();
    }

    @Override
    public void close() throws IOException {
        try (plain) {
            direct.close();
        }
    }
}
