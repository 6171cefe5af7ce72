package flare.data.store;

import static flare.data.store.StoreFixture.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.IntPredicate;
import org.apache.pekko.stream.javadsl.Keep;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(60)
class ChunkSourceTest {

    private static final String DISK_THREAD = "disk";

    private final StoreFixture fixture = new StoreFixture();
    private final ExecutorService disk = Executors.newSingleThreadExecutor(work -> new Thread(work, DISK_THREAD));

    @AfterAll
    void close() {
        disk.shutdown();
        fixture.close();
    }

    @Test
    void readsACachedCopyWithoutTheDiskThreads() {
        FakeCopy copy = new FakeCopy(block -> true);

        assertThat(read(copy, 3, 42)).isEqualTo(blockNumbers(3, 39));
        assertThat(copy.diskReads).isEmpty();
        await(copy.closed);
    }

    @Test
    void usesTheDiskThreadsFromTheFirstBlockThatIsNotCached() {
        FakeCopy copy = new FakeCopy(block -> block != 16);

        assertThat(read(copy, 0, 40)).isEqualTo(blockNumbers(0, 40));
        assertThat(copy.diskReads).containsExactly(16, 20, 24, 28, 32, 36);
    }

    @Test
    void closesACanceledCopyOnlyAfterItsPendingDiskRead() {
        FakeCopy copy = new FakeCopy(block -> true);
        copy.cached = false;
        BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();

        await(Source.fromGraph(new ChunkSource(copy, 0, 40, tasks::add))
                .watchTermination(Keep.right())
                .to(Sink.cancelled())
                .run(fixture.system));
        assertThat(copy.closed).isNotDone();

        disk.execute(tasks.remove());
        await(copy.closed);
        assertThat(copy.diskReads).containsExactly(0, 4);
    }

    private byte[] read(FakeCopy copy, int fromBlock, int toBlock) {
        return await(Source.fromGraph(new ChunkSource(copy, fromBlock, toBlock, disk))
                        .runWith(Sink.fold(ByteString.emptyByteString(), ByteString::concat), fixture.system))
                .toArray();
    }

    private static byte[] blockNumbers(int first, int count) {
        byte[] numbers = new byte[count];
        for (int i = 0; i < count; i++) {
            numbers[i] = (byte) (first + i);
        }
        return numbers;
    }

    /** A copy in which each block is one byte with its number. Calls that may block must come from the disk thread. */
    private static final class FakeCopy implements ChunkSource.OpenCopy {

        final List<Integer> diskReads = new CopyOnWriteArrayList<>();
        private final IntPredicate isCached;
        final CompletableFuture<Void> closed = new CompletableFuture<>();
        volatile boolean cached = true;

        FakeCopy(IntPredicate isCached) {
            this.isCached = isCached;
        }

        @Override
        public byte[] read(int firstBlock, int blocks) {
            assertThat(Thread.currentThread().getName()).isEqualTo(DISK_THREAD);
            diskReads.add(firstBlock);
            return blockNumbers(firstBlock, blocks);
        }

        @Override
        public boolean isCached() {
            return cached;
        }

        @Override
        public Optional<byte[]> readIfCached(int firstBlock, int blocks) {
            cached &= isCached.test(firstBlock);
            return cached ? Optional.of(blockNumbers(firstBlock, blocks)) : Optional.empty();
        }

        @Override
        public void close() {
            closed.complete(null);
        }
    }
}
