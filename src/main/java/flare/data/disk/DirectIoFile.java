package flare.data.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * A new file whose whole blocks go to the disk past the page cache, and its end through it. No block goes both ways. A sync is of
 * the file, whichever way its bytes went.
 *
 * <p>A write past the cache waits for the disk. One that is far away, busy, or turns once for each write is better off with the
 * cache, which gives it all at once: the rest of the file goes there once some writes were slow.
 */
final class DirectIoFile implements Disk.DiskFile {

    private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(2);
    /** In a row: a single one may be a thread that had to wait for a processor. */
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
            // If it is the disk that fails, this write or the sync says so.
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
