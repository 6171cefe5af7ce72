package flare.admin.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import flare.admin.json.NodeHealth;
import flare.metadata.WorkerCursor;
import flare.model.DiskClass;
import flare.sync.backup.BackupLog;
import flare.sync.backup.BackupPlan;
import flare.sync.backup.BackupState;
import flare.sync.backup.files.Location;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests how the status and the metrics report whole-store backups. */
class BackupStatusTest extends AdminPortFixture {

    private static final String DESTINATION = "/mnt/nas";

    @Test
    void storeWithoutBackupsHasNoWarning() {
        assertThat(status().path("backup").path("rehearsal").asText()).isEqualTo("false");
        assertThat(warnings()).isEmpty();
        assertThat(scrape())
                .contains(
                        "flare_backup_age_seconds NaN",
                        "flare_backup_interval_seconds 0.0",
                        "flare_backup_failed 0.0",
                        "flare_backup_rehearsal 0.0");
    }

    @Test
    void scheduleIsOverdueAfterTwiceItsInterval() {
        scheduleHourly();
        saveRuns(result(119, null), null);
        assertThat(warnings()).isEmpty();

        saveRuns(result(121, null), null);
        assertThat(warnings()).singleElement().asString().contains("backups to /mnt/nas are overdue", "every 1 h");
        assertThat(scrape())
                .containsPattern("flare_backup_age_seconds 7[23]\\d\\d\\.0")
                .contains("flare_backup_interval_seconds 3600.0");
    }

    @Test
    void firstBackupInProgressIsNotOverdue() {
        scheduleHourly();
        save(
                WorkerCursor.BACKUP,
                new BackupLog(0, null, null, null, null, new BackupLog.Running(1, DESTINATION, 5, 9, 5)));

        assertThat(status().path("backup").path("running").path("totalBytes").asLong())
                .isEqualTo(9);
        assertThat(warnings()).isEmpty();
    }

    @Test
    void oldBackupWithoutAScheduleIsNotOverdue() {
        saveRuns(result(100_000, null), null);

        assertThat(warnings()).isEmpty();
    }

    @Test
    void failureIsReportedWithItsErrorOnOneLine() {
        scheduleHourly();
        saveRuns(null, result(1, "disk\nfull."));
        assertThat(warnings())
                .singleElement()
                .asString()
                .contains("/mnt/nas failed: disk full. There is no good backup yet");
        assertThat(scrape()).contains("flare_backup_failed 1.0");

        saveRuns(result(121, null), result(1, "disk full"));
        assertThat(warnings()).singleElement().asString().contains("overdue", "failed: disk full");
    }

    @Test
    void restoredStoreWarnsOnlyOfItsPause() {
        scheduleHourly();
        saveRuns(result(121, null), result(1, "disk full"));
        metadata.restored = true;

        assertThat(warnings())
                .singleElement()
                .asString()
                .contains("flare backup resume")
                .doesNotContain("overdue");
        assertThat(scrape()).contains("flare_backup_rehearsal 1.0");
    }

    @Test
    void singleDiskWarningAdvisesABackupUnlessThereIsARecentOne() {
        health.replaceAll(node -> new NodeHealth(
                node.node(), true, true, "", "", 50, 100, 20, 3, "boot/1", "", Optional.empty(), DiskClass.DEFAULT));
        saveRuns(result(100_000, null), null);
        assertThat(status().path("warnings").toString()).contains("on one disk", "docs/backup.md");

        saveRuns(result(1, null), null);
        assertThat(status().path("warnings").toString())
                .contains("on one disk", "has a recent backup")
                .doesNotContain("docs/backup.md");
    }

    private void scheduleHourly() {
        save(
                WorkerCursor.BACKUP_SCHEDULE,
                new BackupPlan(new Location(DESTINATION, null, null, null), "", null, 0, 3600));
    }

    private void saveRuns(BackupLog.@Nullable Result good, BackupLog.@Nullable Result failure) {
        save(WorkerCursor.BACKUP, new BackupLog(0, null, failure == null ? good : failure, good, good, null));
    }

    private void save(String cursor, Object value) {
        metadata.cursors.put(
                cursor, BackupState.save(cursor, Optional.of(value), 1).cursor());
    }

    private static BackupLog.Result result(int minutesAgo, @Nullable String error) {
        long millis = Instant.now().minus(minutesAgo, ChronoUnit.MINUTES).toEpochMilli();
        return new BackupLog.Result(DESTINATION, error == null ? 1 : 0, millis, 0, false, error);
    }

    private List<String> warnings() {
        return status().path("warnings")
                .valueStream()
                .map(JsonNode::asText)
                .filter(text -> text.contains("flare backup"))
                .toList();
    }

    private JsonNode status() {
        return json(get(LOOPBACK, "/admin/status"));
    }

    private String scrape() {
        return text(get(LOOPBACK, "/metrics"));
    }
}
