package flare.data.store;

import static flare.data.store.StoreFixture.await;
import static flare.data.store.StoreFixture.bytes;
import static flare.data.store.StoreFixture.chunk;
import static flare.data.store.StoreFixture.source;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.data.DataNode.CopyReceipt;
import flare.data.DataNodeException;
import flare.data.disk.Disk;
import flare.data.disk.FailStopDisk;
import flare.data.disk.FileBuffers;
import flare.data.disk.LocalDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the files that {@link ChunkWriter} collects in memory. */
@EnabledOnOs(OS.LINUX)
class CollectedWriteTest {

    private static final StoreFixture FIXTURE = new StoreFixture();
    private static final int SHARD_BYTES = 4 * 1024 * 1024;
    private static final byte[] SHARD = bytes(new Random(1), SHARD_BYTES);

    private final FileBuffers buffers = new FileBuffers(1, Duration.ofSeconds(10));
    private final AtomicInteger diskTasks = new AtomicInteger();
    private boolean allowsDirectIo = true;

    @TempDir
    Path directory;

    @AfterAll
    static void close() {
        FIXTURE.close();
    }

    /** The second length makes the file a whole number of disk blocks, and the last one fills the buffer. */
    @ParameterizedTest
    @ValueSource(ints = {3_000_001, 3_145_728 - 288, SHARD_BYTES, SHARD_BYTES + Disk.BLOCK_BYTES - 356})
    void needsOneDiskTaskAndStoresTheSameFileAsWithoutABuffer(int length) throws IOException {
        byte[] content = bytes(new Random(length), length);
        write("collected", source(content, 70_001), WriteSpec.upload(length));
        assertThat(diskTasks).hasValue(1);

        assertThat(buffers.tryTake()).isPresent();
        CopyReceipt receipt = write("streamed", source(content, 70_001), WriteSpec.upload(length));

        assertThat(diskTasks).hasValueGreaterThan(2);
        assertThat(receipt.crc32c()).isEqualTo(StoreFixture.crc32c(content));
        assertThat(Files.mismatch(directory.resolve("collected"), directory.resolve("streamed")))
                .isEqualTo(-1);
    }

    @Test
    void takesNoBufferIfDirectWritesAreOff() {
        allowsDirectIo = false;

        write("file", source(SHARD, 70_001), WriteSpec.upload(SHARD_BYTES));

        assertThat(buffers.allocated()).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1000, SHARD_BYTES - 1, SHARD_BYTES + 1, 2 * SHARD_BYTES})
    void rejectsAWrongLength(int sent) {
        Source<ByteString, ?> body = source(new byte[sent], 70_001);

        assertThatThrownBy(() -> write("file", body, WriteSpec.upload(SHARD_BYTES)))
                .isInstanceOfSatisfying(
                        DataNodeException.class,
                        e -> assertThat(e.kind()).isEqualTo(DataNodeException.Kind.CHECKSUM_MISMATCH));
        assertLeftNothing();
    }

    @Test
    void rejectsAWrongChecksum() {
        WriteSpec spec = new WriteSpec(SHARD_BYTES, OptionalInt.of(StoreFixture.crc32c(SHARD) + 1), 0);

        assertThatThrownBy(() -> write("file", source(SHARD, 70_001), spec)).hasMessageContaining("expected CRC32C");
        assertLeftNothing();
    }

    @Test
    void releasesTheBufferIfTheStreamFails() {
        Source<ByteString, ?> body = source(SHARD, 70_001).take(20).concatLazy(Source.lazySingle(() -> {
            throw new IllegalStateException("disconnected");
        }));

        assertThatThrownBy(() -> write("file", body, WriteSpec.upload(SHARD_BYTES)))
                .hasMessage("disconnected");
        assertLeftNothing();
    }

    private void assertLeftNothing() {
        assertThat(directory).isEmptyDirectory();
        assertThat(buffers.allocated()).isOne();
        assertThat(buffers.tryTake()).isPresent();
        assertThat(buffers.tryTake()).isEmpty();
    }

    private CopyReceipt write(String name, Source<ByteString, ?> body, WriteSpec spec) {
        ChunkWriter writer = new ChunkWriter(
                new FailStopDisk(new LocalDisk(), directory, StoreFixture.anyNumberOfReadFaults()),
                () -> directory.resolve(name),
                new ChunkFile.Header(StoreFixture.CLUSTER, chunk(1), 0),
                spec,
                new KeepingInstaller());
        Executor disk = task -> {
            diskTasks.incrementAndGet();
            FIXTURE.system.dispatcher().execute(task);
        };
        return await(body.runWith(Sink.fromGraph(new ChunkSink(() -> writer, buffers, disk)), FIXTURE.system));
    }

    private final class KeepingInstaller implements ChunkWriter.Installer {

        @Override
        public Optional<ChunkWriter.PackInstaller> packs() {
            return Optional.empty();
        }

        @Override
        public boolean allowsDirectIo() {
            return allowsDirectIo;
        }

        @Override
        public CompletionStage<Void> install(Path temporary, IncomingCopy incoming) {
            return CompletableFuture.completedStage(null);
        }

        @Override
        public void ended(long bytesWritten) {}
    }
}
