package flare.background.repair.heal;

import static org.assertj.core.api.Assertions.assertThat;

import flare.config.Settings;
import flare.model.NodeId;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TransferQueueTest {

    private static final String DISKS = "flare.disks = \"/mnt/d{1...6}\"\n";
    private static final long LARGE = 4 << 20;

    private final List<CompletableFuture<Boolean>> started = new CopyOnWriteArrayList<>();

    @Test
    void aBusyDiskDelaysOnlyItsOwnTransfers() {
        TransferQueue queue = queue("flare.repair.disk-rate = 100TiB");
        submit(queue, 1, 2, LARGE);
        submit(queue, 3, 2, LARGE);
        submit(queue, 4, 2, LARGE);
        assertThat(started).hasSize(2);

        submit(queue, 4, 5, LARGE);
        assertThat(started).hasSize(3);

        started.get(0).completeExceptionally(new IllegalStateException("failed"));
        assertThat(started).hasSize(4);
    }

    @Test
    void aCanceledTransferNeverStarts() {
        TransferQueue queue = queue("flare.repair.parallel = 1");
        submit(queue, 1, 2, 0);
        submit(queue, 1, 2, 0).toCompletableFuture().cancel(false);

        started.get(0).complete(true);

        assertThat(started).hasSize(1);
        submit(queue, 1, 2, 0);
        assertThat(started).hasSize(2);
    }

    @Test
    void eachDiskHasItsOwnRate() {
        TransferQueue queue = queue("flare.repair.disk-rate = 1KiB");
        submit(queue, 1, 2, LARGE);
        submit(queue, 1, 3, LARGE);
        submit(queue, 4, 5, LARGE);

        assertThat(started).hasSize(2);
    }

    @ParameterizedTest
    @CsvSource({"'', 20", "flare.repair.parallel = 3, 3", "flare.repair.rate = 1GiB, 8"})
    void smallWritesShareADiskUnlessTheOperatorHasSetALimit(String settings, int expected) {
        TransferQueue queue = queue(settings);
        IntStream.range(2, 22).forEach(source -> submit(queue, 1, source, 100));

        assertThat(started).hasSize(expected);
    }

    private static TransferQueue queue(String settings) {
        return new TransferQueue(Settings.load(DISKS + settings).repair());
    }

    private CompletionStage<Boolean> submit(TransferQueue queue, int target, int source, long bytes) {
        return queue.submit(new NodeId(target), List.of(new NodeId(source)), bytes, () -> {
            CompletableFuture<Boolean> running = new CompletableFuture<>();
            started.add(running);
            return running;
        });
    }
}
