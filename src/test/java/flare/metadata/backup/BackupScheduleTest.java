package flare.metadata.backup;

import static org.assertj.core.api.Assertions.assertThat;

import flare.config.BackupSettings;
import flare.util.io.DurableFiles;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupScheduleTest {
    private Instant now = Instant.parse("2027-01-01T00:00:00Z");
    private long logIndex;

    private final List<BackupSource> exports = new ArrayList<>();

    @TempDir
    Path root;

    @BeforeEach
    void createState() throws IOException {
        for (String name : List.of("state", "a", "b")) {
            Files.createDirectory(root.resolve(name));
        }
        Files.writeString(root.resolve("state/CURRENT"), "MANIFEST-1");
    }

    @Test
    void usesTheDisksInTurnAndKeepsTheNewestAcrossRestarts() throws IOException {
        for (int halfDay = 0; halfDay < 8; halfDay++) {
            run("node1", 0);
            now = now.plus(Duration.ofHours(12));
        }

        assertThat(backups())
                .containsExactly(
                        "a/backups/metadata-node1-20270103T000000Z.tar",
                        "b/backups/metadata-node1-20270104T000000Z.tar");
        assertThat(Files.getPosixFilePermissions(root.resolve(backups().get(0))))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }

    @Test
    void neverDeletesTheBackupsOfAnotherProcess() throws IOException {
        for (String owner : List.of("node1-b", "node1", "node1", "node1")) {
            run(owner, 0);
            now = now.plus(Duration.ofDays(1));
        }

        assertThat(backups()).hasSize(3).contains("a/backups/metadata-node1-b-20270101T000000Z.tar");
    }

    @Test
    void keepsTheOldBackupsIfTheDisksAreTooFull() throws IOException {
        for (int day = 0; day < 2; day++) {
            run("node1", 0);
            now = now.plus(Duration.ofDays(1));
        }
        List<String> before = backups();

        assertThat(run("node1", 1.1).problem()).get().asString().contains("too little free space");
        assertThat(backups()).hasSize(2).isEqualTo(before);
    }

    @Test
    void doesNotBeginABackupThatCannotFit() throws IOException {
        FileStore disk = Files.getFileStore(root);
        try (RandomAccessFile sparse =
                new RandomAccessFile(root.resolve("state/000009.sst").toFile(), "rw")) {
            sparse.setLength(1L << 40);
        }
        double allButOneGibibyte = (double) (disk.getUsableSpace() - (1 << 30)) / disk.getTotalSpace();

        assertThat(run("node1", allButOneGibibyte).problem()).get().asString().contains("too little free space");
        assertThat(exports).isNotEmpty().noneMatch(BackupSource::begun);
    }

    @Test
    void skipsAMissingDiskAndContinuesAfterTheClockWasAhead() throws IOException {
        Files.delete(root.resolve("a"));
        run("node1", 0);
        now = now.minus(Duration.ofDays(400));

        assertThat(run("node1", 0).newest().map(BackupSchedule.Stored::time)).contains(now);
        assertThat(root.resolve("a")).doesNotExist();
    }

    @Test
    void requestedBackupsDoNotPushOutTheDailyOne() throws IOException {
        run("node1", 0);
        for (int request = 0; request < 3; request++) {
            now = now.plusSeconds(1);
            schedule("node1", 0).runNow();
        }

        assertThat(backups())
                .map(name -> name.substring(name.lastIndexOf('T')))
                .containsExactlyInAnyOrder("T000000Z.tar", "T000003Z.tar");
    }

    @Test
    void keepsTheLastWrittenBackupsWhateverTheirDates() throws IOException {
        for (String day : List.of("2030-01-01", "2030-01-02", "2027-01-01", "1999-01-01", "2027-01-03")) {
            now = Instant.parse(day + "T00:00:00Z");
            run("node1", 0);
        }

        assertThat(backups())
                .map(name -> name.replaceAll(".*-|T.*", ""))
                .containsExactlyInAnyOrder("19990101", "20270103");
    }

    @Test
    void setsAsideTheBackupsThatAreAheadOfAStoreThatWasRolledBack() throws IOException {
        logIndex = 1000;
        run("node1", 0);
        logIndex = 10;
        now = now.plus(Duration.ofDays(1));

        assertThat(run("node1", 0).newest().map(BackupSchedule.Stored::time)).contains(now);
        assertThat(backups())
                .containsExactly(
                        "a/backups/metadata-node1-20270101T000000Z.tar.rolled-back",
                        "b/backups/metadata-node1-20270102T000000Z.tar");
    }

    private BackupSchedule.State run(String owner, double reserve) {
        BackupSchedule schedule = schedule(owner, reserve);
        schedule.runIfDue();
        return schedule.state();
    }

    private BackupSchedule schedule(String owner, double reserve) {
        return new BackupSchedule(
                new BackupSettings(BackupSettings.Schedule.AUTO, Optional.empty(), Duration.ofDays(1), 2),
                new BackupSchedule.Destination(
                        () -> List.of(root.resolve("a/backups"), root.resolve("b/backups")), owner, reserve),
                this::export,
                () -> now);
    }

    private BackupSource export() {
        try {
            exports.add(new BackupSource(
                    new BackupHeader(new UUID(1, 2), 0, 1, 1, ++logIndex, now, "0"), root.resolve("state"), () -> {}));
            return exports.getLast();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private List<String> backups() throws IOException {
        return DurableFiles.files(root).stream()
                .map(file -> root.relativize(file).toString())
                .filter(name -> name.contains("backups"))
                .toList();
    }
}
