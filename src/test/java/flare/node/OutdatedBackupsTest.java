package flare.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flare.background.worker.BlockingMetadata;
import flare.config.BackupSettings;
import flare.metadata.Command;
import flare.metadata.Metadata;
import flare.metadata.Query;
import flare.metadata.RaftStatus;
import flare.metadata.RecodeBackups;
import flare.metadata.Session;
import flare.metadata.WorkerCursor;
import flare.metadata.backup.BackupHeader;
import flare.metadata.backup.BackupSchedule;
import flare.metadata.backup.BackupSource;
import flare.metadata.state.StoredMetadata;
import flare.model.encryption.MasterKey;
import flare.model.encryption.VaultWrapping;
import flare.model.encryption.WrappedKey;
import flare.util.Poller;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Starts with a store that was put back from a machine image, and a backup of the history that it has abandoned. */
class OutdatedBackupsTest {
    private static final long ABANDONED_INDEX = 1000;

    private final Poller thread = new Poller();
    private Instant now = Instant.parse("2027-01-01T00:00:00Z");
    private long logIndex = ABANDONED_INDEX;
    private StoredMetadata stored;

    @TempDir
    Path root;

    @BeforeEach
    void backUpTheAbandonedHistory() throws IOException {
        stored = new StoredMetadata(Files.createDirectory(root.resolve("meta")));
        stored.finishUpgrade();
        Files.writeString(Files.createDirectory(root.resolve("state")).resolve("CURRENT"), "MANIFEST-1");
        schedule().runNow();
        now = now.plusSeconds(60);
    }

    @AfterEach
    void stop() throws InterruptedException {
        thread.shutdownNow();
        assertThat(thread.awaitTermination(1, TimeUnit.MINUTES)).isTrue();
        stored.close();
    }

    @Test
    void replacesABackupThatIsAheadOfTheStoreAtOnce() {
        logIndex = 100;

        BackupSchedule schedule = start();

        await().atMost(Duration.ofMinutes(1)).until(() -> schedule.newestLogIndex() == logIndex);
    }

    @Test
    void releasesRecodedBlobsOnlyAfterItsOwnBackup() {
        logIndex = ABANDONED_INDEX + 1;
        stored.execute(new Command.ControlWorker(WorkerCursor.RECODE_BACKUP, Command.WorkerAction.START));
        assertThat(needsOldBlobs()).isTrue();

        BackupSchedule schedule = start();

        await().atMost(Duration.ofMinutes(1)).until(() -> !needsOldBlobs());
        assertThat(schedule.newestLogIndex()).isEqualTo(logIndex);
    }

    @Test
    void replacesABackupWhoseKeyTheMoveToVaultHasDeleted() {
        logIndex = 1;
        BackupSchedule schedule = start();
        await().atMost(Duration.ofMinutes(1)).until(() -> schedule.newestLogIndex() == 1);
        MasterKey key = new MasterKey(
                "m",
                "new",
                "0".repeat(2 * WrappedKey.BYTES),
                now,
                MasterKey.UNNAMED,
                Optional.of(new VaultWrapping("transit", "flare", "vault:v1:text", List.of("old"))));

        now = now.plusSeconds(60);
        logIndex = ABANDONED_INDEX;
        stored.execute(new Command.SetMasterKeys(List.of(key), 0));

        await().atMost(Duration.ofMinutes(1)).until(() -> schedule.newestLogIndex() == ABANDONED_INDEX);
    }

    private boolean needsOldBlobs() {
        return RecodeBackups.of(stored.state.query(RecodeBackups.QUERY)).needsOldBlobs();
    }

    private BackupSchedule start() {
        BackupSchedule schedule = schedule();
        schedule.refresh();
        new OutdatedBackups(new BlockingMetadata(new WithStatus(), Duration.ofMinutes(1)), schedule, true, thread)
                .start();
        return schedule;
    }

    private BackupSchedule schedule() {
        return new BackupSchedule(
                new BackupSettings(BackupSettings.Schedule.AUTO, Optional.empty(), Duration.ofDays(1), 7),
                new BackupSchedule.Destination(() -> List.of(root.resolve("backups")), "node1", 0),
                this::export,
                () -> now);
    }

    private BackupSource export() {
        try {
            return new BackupSource(
                    new BackupHeader(new UUID(1, 2), 0, 1, 1, logIndex, now, "0"), root.resolve("state"), () -> {});
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private final class WithStatus implements Metadata {
        @Override
        public <R> CompletionStage<R> submit(Command<R> command, Duration limit) {
            return stored.submit(command, limit);
        }

        @Override
        public <R> CompletionStage<R> read(Query<R> query) {
            return stored.read(query);
        }

        @Override
        public Session session() {
            return stored.session();
        }

        @Override
        public RaftStatus status() {
            long term = StoredMetadata.TERM;
            return new RaftStatus(
                    "node1", Optional.of("node1"), term, OptionalLong.of(term), logIndex, logIndex, true, Set.of(), -1);
        }
    }
}
