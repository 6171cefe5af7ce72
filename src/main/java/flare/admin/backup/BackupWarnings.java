package flare.admin.backup;

import flare.admin.json.BackupStatus;
import flare.model.text.Durations;
import java.time.Duration;
import java.util.Optional;

/** Judges the state of whole-store backups. The texts contain no age, so that all machines report the same warning. */
public final class BackupWarnings {

    /** The number of intervals after which a schedule is overdue. The alert FlareBackupOverdue uses the same number. */
    private static final int OVERDUE_INTERVALS = 2;

    /** The age up to which a backup counts as recent if there is no schedule. */
    private static final Duration RECENT = Duration.ofDays(2);

    private BackupWarnings() {}

    /**
     * Returns the most important warning. A schedule without a good backup is never overdue: its first run starts at
     * once, so that run is either in progress or has failed.
     */
    public static Optional<String> warning(BackupStatus status) {
        if (status.rehearsal()) {
            return Optional.of("this store was restored from a backup, so events, replication, lifecycle rules and"
                    + " backups are paused. Unless this is a rehearsal, run 'flare backup resume'.");
        }
        BackupStatus.Schedule schedule = status.schedule();
        if (schedule == null) {
            return Optional.empty();
        }
        BackupStatus.Run good = status.lastGood();
        boolean isOverdue = good != null && !hasRecentBackup(status);
        String overdue = "backups to " + schedule.destination() + " are overdue (one is due every "
                + Durations.format(Duration.ofSeconds(schedule.intervalSeconds())) + ")";
        String last = good == null ? "There is no good backup yet" : "The last good backup is from " + good.time();
        BackupStatus.Run failure = status.failure();
        if (failure != null) {
            // The error may quote the destination's response.
            String error =
                    String.valueOf(failure.error()).replaceAll("\\p{Cc}", " ").replaceFirst("\\.$", "");
            return Optional.of(
                    (isOverdue ? overdue + ", and the last run" : "the last backup to " + schedule.destination())
                            + " failed: " + error + ". " + last + ". To try again now, run 'flare backup run'.");
        }
        return isOverdue ? Optional.of(overdue + ". " + last + ". Run 'flare backup status'.") : Optional.empty();
    }

    public static boolean hasRecentBackup(BackupStatus status) {
        BackupStatus.Schedule schedule = status.schedule();
        BackupStatus.Run good = status.lastGood();
        long maxAgeSeconds = schedule == null ? RECENT.toSeconds() : OVERDUE_INTERVALS * schedule.intervalSeconds();
        return good != null && good.ageSeconds() <= maxAgeSeconds;
    }
}
