package flare.data.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class DiskThreadsTest {

    private static final int THREADS = 2;

    /** This lets health checks distinguish a hung disk from a busy one. */
    @Test
    void priorityCallsBypassTheQueueUnlessTheDiskIsHung() throws Exception {
        AtomicLong now = new AtomicLong();
        CountDownLatch begun = new CountDownLatch(THREADS);
        CountDownLatch released = new CountDownLatch(1);
        try (DiskThreads threads = new DiskThreads("test", THREADS, now::get)) {
            for (int i = 0; i < 2 * THREADS; i++) {
                threads.execute(() -> {
                    begun.countDown();
                    await(released);
                });
            }
            await(begun);
            assertThat(threads.callWithPriority(() -> "busy")
                            .toCompletableFuture()
                            .get(20, TimeUnit.SECONDS))
                    .isEqualTo("busy");

            now.set(TimeUnit.SECONDS.toNanos(3));
            CompletableFuture<String> asked =
                    threads.callWithPriority(() -> "back").toCompletableFuture();
            assertThatThrownBy(() -> asked.get(300, TimeUnit.MILLISECONDS)).isInstanceOf(TimeoutException.class);

            released.countDown();
            assertThat(asked.get(20, TimeUnit.SECONDS)).isEqualTo("back");
        }
    }

    private static void await(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
