package flare.metadata.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SlowSnapshotTest {

    @Test
    void writesContinueWhileASnapshotIsVerifiedAndItCountsOnlyAfterward(@TempDir Path root) throws Exception {
        try (DiskProcess process = new DiskProcess(root, 1, "port = 0, snapshot-entries = 40")) {
            process.start();
            FaultyState state = process.state(0);
            state.mayCheck = new CompletableFuture<>();

            for (int value = 0; value < 60; value++) {
                process.put("key", value);
            }

            await().until(() -> state.checks.get() == 1);
            assertThat(process.read("key")).isEqualTo(59);
            assertThat(process.metadata().node().snapshotIndex()).isNegative();
            state.release();
            await().until(() -> process.metadata().node().snapshotIndex() > 0);
        }
    }
}
