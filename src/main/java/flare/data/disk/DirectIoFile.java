package flare.data.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * A new file that writes whole blocks with direct I/O and the remainder through the page cache. No block is written
 * both ways, and one fsync covers both kinds of write.
 *
 * <p>Each direct write waits for the disk, whereas the page cache batches writes. For many short writes, the cache is
 * therefore faster on network, rotating or busy disks.
 * After several slow direct writes, the rest of the file goes through the cache.
 */
final class DirectIoFile implements Disk.DiskFile {

    private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(2);
    /** Direct I/O ends after this many consecutive slow writes. One slow write may be just a scheduling delay. */
    private static final int MAX_SLOW_WRITES = 3;

    private final Disk.DiskFile buffered;
    private final FileChannel direct;
    private final DirectIo directIo;
    private final LongSupplier nanoTime;
    private long length;
    private int slowWrites;

    DirectIoFile(Disk.DiskFile buffered, FileChannel direct, DirectIo directIo, LongSupplier nanoTime) {
        this.directIo = directIo;
        this.nanoTime = nanoTime;
        this.buffered = buffered;
        this.direct = direct;
    }

    @Override
    public int write(ByteBuffer bytes) throws IOException {
        int from = bytes.position();
        int whole = bytes.remaining() - bytes.remaining() % Disk.BLOCK_BYTES;
        if (whole > 0 && length % Disk.BLOCK_BYTES == 0 && beginsAtBlock(bytes) && slowWrites < MAX_SLOW_WRITES) {
            writeDirect(bytes, whole);
        } else {
            buffered.overwrite(bytes, length);
        }
        length += bytes.position() - from;
        return bytes.position() - from;
    }

    private void writeDirect(ByteBuffer bytes, int count) throws IOException {
        long beganNanos = nanoTime.getAsLong();
        try {
            bytes.position(bytes.position() + direct.write(bytes.slice(bytes.position(), count), length));
            directIo.markSupported();
            slowWrites = nanoTime.getAsLong() - beganNanos > SLOW_NANOS ? slowWrites + 1 : 0;
        } catch (IOException e) {
            if (directIo.isSupported()) {
                throw e;
            }
            // Fall back to buffered I/O. If the disk itself is failing, this write or the fsync will fail too.
            buffered.overwrite(bytes, length);
            directIo.markUnsupported(e);
            slowWrites = MAX_SLOW_WRITES;
        }
    }

    private static boolean beginsAtBlock(ByteBuffer bytes) {
        return bytes.isDirect() && bytes.alignmentOffset(bytes.position(), Disk.BLOCK_BYTES) == 0;
    }

    @Override
    public void overwrite(ByteBuffer bytes, long position) throws IOException {
        buffered.overwrite(bytes, position);
    }

    @Override
    public int read(ByteBuffer into, long position) throws IOException {
        return buffered.read(into, position);
    }

    @Override
    public long size() throws IOException {
        return buffered.size();
    }

    @Override
    public void sync() throws IOException {
        buffered.sync();
    }

    @Override
    public void close() throws IOException {
        try (buffered) {
            direct.close();
        }
    }
}
