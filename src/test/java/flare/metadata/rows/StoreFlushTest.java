package flare.metadata.rows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flare.metadata.Command;
import flare.metadata.codec.Envelope;
import flare.metadata.peer.SinglePeerTest;
import flare.metadata.state.ReplicatedState.Position;
import flare.metadata.state.RocksState;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the limit on the number of entries that must be replayed after a crash. */
class StoreFlushTest {

    private static final Store.Memory MEMORY = new Store.Memory(64 << 20, 8 << 20);

    @TempDir
    Path directory;

    @Test
    void replayIsBoundedEvenForSmallEntries() throws Exception {
        Path live = directory.resolve("live");
        try (RocksState state = RocksState.open(live, MEMORY)) {
            for (int index = 1; index <= Store.MAX_ENTRIES_IN_MEMORY; index++) {
                state.apply(new Position(1, index), 1, List.of(new Envelope(0, 0, 0, new Command.CloseSession(index))));
            }
            await().atMost(Duration.ofSeconds(30))
                    .pollInterval(Duration.ofMillis(200))
                    .ignoreExceptions()
                    .untilAsserted(() -> assertThat(appliedOnDisk(live)).isEqualTo(Store.MAX_ENTRIES_IN_MEMORY));
        }
    }

    /** Returns the applied index that would survive if the process were killed now. */
    private long appliedOnDisk(Path live) throws Exception {
        Path copy = directory.resolve(UUID.randomUUID().toString());
        SinglePeerTest.copyTree(live, copy);
        try (RocksState state = RocksState.open(copy, MEMORY)) {
            return state.applied().index();
        }
    }
}
