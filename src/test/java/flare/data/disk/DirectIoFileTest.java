package flare.data.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Direct and buffered writes go to separate files here, which shows the path that each byte took. */
class DirectIoFileTest {

    private static final int BLOCK = Disk.BLOCK_BYTES;

    private final DirectIo pastCache = new DirectIo();
    private final AtomicLong nanos = new AtomicLong();
    private final byte[] content = new byte[8 * BLOCK];
    private long nanosAWrite;

    @TempDir
    Path directory;

    private FileChannel direct;
    private DirectIoFile file;

    @BeforeEach
    void create() throws IOException {
        new Random(1).nextBytes(content);
        direct = FileChannel.open(directory.resolve("direct"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        file = new DirectIoFile(
                new LocalDisk().create(directory.resolve("plain")),
                direct,
                pastCache,
                () -> nanos.addAndGet(nanosAWrite));
    }

    @AfterEach
    void close() throws IOException {
        file.close();
    }

    @Test
    void writesWholeBlocksDirectlyAndTheRemainderBuffered() throws IOException {
        write(0, 2 * BLOCK);
        write(2 * BLOCK, BLOCK + 100);

        assertWentDirect(3 * BLOCK, 3 * BLOCK + 100);
    }

    @Test
    void stopsDirectWritesAfterAPartialBlock() throws IOException {
        write(0, BLOCK + 1);
        write(BLOCK + 1, 2 * BLOCK);

        assertWentDirect(BLOCK, 3 * BLOCK + 1);
    }

    @Test
    void switchesToBufferedWritesOnASlowDisk() throws IOException {
        nanosAWrite = 8_000_000;
        for (int block = 0; block < 8; block++) {
            write(block * BLOCK, BLOCK);
        }

        assertWentDirect(3 * BLOCK, 8 * BLOCK);
    }

    @Test
    void fallsBackIfTheFirstDirectWriteIsRejected() throws IOException {
        direct.close();
        write(0, 2 * BLOCK);
        write(2 * BLOCK, BLOCK);

        assertWentDirect(0, 3 * BLOCK);
        assertThat(pastCache.open(directory.resolve("plain"))).isEmpty();
    }

    @Test
    void doesNotRetryAFailedWriteAfterDirectWritesHaveWorked() throws IOException {
        write(0, BLOCK);
        direct.close();

        assertThatThrownBy(() -> write(BLOCK, BLOCK)).isInstanceOf(IOException.class);
        assertThat(directory.resolve("plain")).isEmptyFile();
    }

    private void write(int from, int length) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocateDirect(length + 2 * BLOCK).alignedSlice(BLOCK);
        bytes.put(content, from, length).flip();
        while (bytes.hasRemaining()) {
            int before = bytes.remaining();
            assertThat(file.write(bytes)).isEqualTo(before - bytes.remaining());
        }
    }

    private void assertWentDirect(int bytes, int of) throws IOException {
        assertThat(Files.readAllBytes(directory.resolve("direct"))).isEqualTo(Arrays.copyOf(content, bytes));
        byte[] rest = Arrays.copyOf(content, of);
        Arrays.fill(rest, 0, bytes, (byte) 0);
        assertThat(Files.readAllBytes(directory.resolve("plain"))).isEqualTo(rest);
    }
}
