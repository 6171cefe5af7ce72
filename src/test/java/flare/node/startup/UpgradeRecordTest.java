package flare.node.startup;

import static org.assertj.core.api.Assertions.assertThat;

import flare.auth.iam.UserService;
import flare.metadata.ClusterSettings;
import flare.metadata.ClusterState;
import flare.metadata.Command;
import flare.metadata.InMemoryMetadata;
import flare.metadata.Metadata;
import flare.metadata.Query;
import flare.metadata.StartupWrites;
import flare.metadata.StoreFlag;
import flare.metadata.UnwritableMetadata;
import flare.metadata.WorkerCursor;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UpgradeRecordTest {

    private InMemoryMetadata metadata = metadataAt(12);

    @ParameterizedTest
    @CsvSource({"1, 0", "8, 0", "9, 1000", "11, 1000", "12, 0", "13, 0"})
    void recordsTheStartOnlyAtLevelsWithLoginsButWithoutRevocationTimes(int level, long expectedMillis) {
        metadata = metadataAt(level);
        start(1000);

        assertThat(storedMillis()).isEqualTo(expectedMillis);
    }

    @Test
    void recordsAnUpgradeThatThePreviousReleaseLeftUnfinishedOnce() {
        setCursor();
        start(1000);
        start(2000);

        assertThat(storedMillis()).isEqualTo(1000);
    }

    @Test
    void recordsTheRestoreOfAnOldBackupOnce() {
        await(metadata.submit(StoreFlag.RESTORED_UPGRADE.set()));
        start(1000);
        start(2000);

        assertThat(storedMillis()).isEqualTo(1000);
    }

    @Test
    void aStartThatCannotWriteAppliesItsOwnTimeAndLeavesTheRecordToTheNextStart() {
        setCursor();
        Metadata unwritable = new UnwritableMetadata(metadata);
        UserService users = usersAt(1000, unwritable);
        try (StartupWrites writes = new StartupWrites()) {
            UpgradeRecord.submitIfNeeded(initialState(), unwritable, users, writes);
        }
        assertThat(cutoffMillis(users)).isEqualTo(1000);

        start(2000);
        assertThat(storedMillis()).isEqualTo(2000);
    }

    private void setCursor() {
        WorkerCursor olderProcesses = new WorkerCursor("3d219ff4-0a54-3c0e-9d5b-7f1d2a6c8e01", Map.of());
        await(metadata.submit(new Command.SaveCursor("upgrade-time", olderProcesses, metadata.term())));
    }

    private void start(long millis) {
        try (StartupWrites writes = new StartupWrites()) {
            UpgradeRecord.submitIfNeeded(initialState(), metadata, usersAt(millis, metadata), writes);
            await(writes.whenCommitted());
        }
    }

    private ClusterInitializer.Result initialState() {
        ClusterState state = await(metadata.read(new Query.GetCluster())).orElseThrow();
        boolean upgradedByRestore = await(StoreFlag.RESTORED_UPGRADE.read(metadata::read));
        return new ClusterInitializer.Result(state, false, false, false, false, false, false, upgradedByRestore);
    }

    private long storedMillis() {
        return cutoffMillis(usersAt(0, metadata));
    }

    private static long cutoffMillis(UserService users) {
        return await(users.findTokenCutoffs("provider", "subject", Optional.empty()))
                .sessionMillis();
    }

    private static UserService usersAt(long millis, Metadata view) {
        return new UserService(view, Duration.ofSeconds(30), InstantSource.fixed(Instant.ofEpochMilli(millis)));
    }

    private static InMemoryMetadata metadataAt(int level) {
        return new InMemoryMetadata(new ClusterSettings(1, 1 << 20, "x"), () -> 0, level);
    }

    private static <T> T await(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }
}
