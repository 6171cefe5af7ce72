package flare.data.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import flare.data.DataNodeException;
import flare.data.disk.DiskThreads;
import flare.model.ChunkId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class InventoryCallsTest {

    private static final List<ChunkId> PAGE = List.of(StoreFixture.chunk(1));

    private final DiskThreads threads = new DiskThreads("inventory-test", 2);
    private final AtomicLong now = new AtomicLong();
    private final AtomicInteger built = new AtomicInteger();
    private final CompletableFuture<List<ChunkId>> disk = new CompletableFuture<>();
    private final InventoryCalls calls = new InventoryCalls(
            threads,
            (after, limit) -> {
                built.incrementAndGet();
                return disk.join();
            },
            now::get);

    @AfterEach
    void close() {
        disk.complete(PAGE);
        threads.close();
    }

    @Test
    void aRetryJoinsTheCallInFlightWithoutUsingAThread() {
        CompletionStage<List<ChunkId>> first = first();
        CompletionStage<List<ChunkId>> again = first();
        CompletionStage<List<ChunkId>> another = calls.page(Optional.of(StoreFixture.chunk(1)), 10);
        assertThat(StoreFixture.await(threads.call(() -> "healthy"))).isEqualTo("healthy");
        await().untilAsserted(() -> assertThat(built).hasValue(1));
        disk.complete(PAGE);
        assertThat(StoreFixture.await(first)).isEqualTo(PAGE);
        assertThat(StoreFixture.await(again)).isEqualTo(PAGE);
        assertThat(StoreFixture.await(another)).isEqualTo(PAGE);
        assertThat(built).hasValue(2);
    }

    @Test
    void cachesASlowResultForAsLongAsItTook() {
        CompletionStage<List<ChunkId>> first = first();
        now.addAndGet(Duration.ofMinutes(3).toNanos());
        disk.complete(PAGE);
        StoreFixture.await(first);
        now.addAndGet(Duration.ofMinutes(2).toNanos());
        assertThat(StoreFixture.await(first())).isEqualTo(PAGE);
        assertThat(built).hasValue(1);
        now.addAndGet(Duration.ofMinutes(1).toNanos());
        StoreFixture.await(first());
        assertThat(built).hasValue(2);
    }

    @Test
    void doesNotCacheFastResultsOrFailures() {
        disk.completeExceptionally(new DataNodeException(DataNodeException.Kind.REFUSED, "gone"));
        assertThatThrownBy(() -> StoreFixture.await(first())).hasMessageContaining("gone");
        assertThatThrownBy(() -> StoreFixture.await(first())).hasMessageContaining("gone");
        assertThat(built).hasValue(2);
        disk.obtrudeValue(PAGE);
        StoreFixture.await(first());
        StoreFixture.await(first());
        assertThat(built).hasValue(4);
    }

    private CompletionStage<List<ChunkId>> first() {
        return calls.page(Optional.empty(), 10);
    }
}
