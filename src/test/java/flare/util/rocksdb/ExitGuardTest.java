package flare.util.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flare.metadata.rows.Store;
import flare.metadata.rows.StoreMemory;
import flare.util.DaemonThreads;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ExitGuardTest {

    private static final Duration LIMIT = Duration.ofMinutes(1);

    private final CompletableFuture<Boolean> diskResponds = new CompletableFuture<>();
    private final AtomicBoolean exited = new AtomicBoolean();

    @AfterEach
    void finishCall() {
        diskResponds.complete(true);
    }

    @Test
    void waitsForARunningCall() throws InterruptedException {
        startBlocked(() -> ExitGuard.call(diskResponds::join));
        Thread exit = startBlocked(() -> ExitGuard.exit(LIMIT, () -> exited.set(true)));
        assertThat(exited).isFalse();

        finishCall();
        exit.join();
        assertThat(exited).isTrue();
    }

    @Test
    void anInterruptDoesNotShortenTheWait() throws InterruptedException {
        startBlocked(() -> ExitGuard.call(diskResponds::join));
        Thread exit = startBlocked(() -> {
            Thread.currentThread().interrupt();
            ExitGuard.exit(LIMIT, () -> exited.set(true));
        });

        finishCall();
        exit.join();
        assertThat(exited).isTrue();
    }

    @Test
    void blocksNewCallsAlthoughAnotherCallHangs() throws Exception {
        startBlocked(() -> ExitGuard.call(diskResponds::join));
        CompletableFuture<Thread> caller = new CompletableFuture<>();

        ExitGuard.exit(Duration.ofMillis(1), () -> caller.complete(startBlocked(() -> ExitGuard.call(() -> true))));

        caller.get().join();
    }

    @Test
    void exitsAlthoughACallHangs() {
        startBlocked(() -> ExitGuard.call(diskResponds::join));
        ExitGuard.exit(Duration.ofMillis(1), () -> exited.set(true));
        assertThat(exited).isTrue();
    }

    @Test
    void theMetadataIsNotClosedDuringTheExit(@TempDir Path directory) throws Exception {
        RocksLibrary.load(directory);
        Store store = Store.open(directory, new StoreMemory(1 << 20, 1 << 20));
        CompletableFuture<Thread> closer = new CompletableFuture<>();
        ExitGuard.exit(LIMIT, () -> closer.complete(startBlocked(store::close)));
        closer.get().join();
    }

    /** Starts a thread, and asserts that it has to wait. */
    private static Thread startBlocked(Runnable task) {
        Thread thread = DaemonThreads.start("exit-guard-test", task);
        await().untilAsserted(
                        () -> assertThat(thread.getState()).isIn(Thread.State.WAITING, Thread.State.TIMED_WAITING));
        return thread;
    }
}
