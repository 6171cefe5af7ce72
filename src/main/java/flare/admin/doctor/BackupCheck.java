package flare.admin.doctor;

import flare.metadata.backup.BackupSchedule;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Checks that this process has a recent scheduled backup of the metadata. */
public final class BackupCheck implements Check {
    private static final String NAME = "backup";
    private static final String SUBJECT = "metadata";
    private static final String REMEDY = "Check flare.backup.dir and the free space (docs/backup.md)";

    private final BackupSchedule schedule;
    private final Duration interval;
    private final InstantSource clock;
    private final Instant started;

    public BackupCheck(BackupSchedule schedule, Duration interval, InstantSource clock) {
        this.schedule = schedule;
        this.interval = interval;
        this.clock = clock;
        this.started = clock.instant();
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public CompletionStage<List<Finding>> run() {
        return CompletableFuture.completedStage(List.of(judge(schedule.state())));
    }

    private Finding judge(BackupSchedule.State state) {
        String newest = state.newest()
                .map(last -> "the newest backup is " + last.file())
                .orElse("there is no backup yet");
        if (state.problem().isPresent()) {
            return Finding.warn(
                    NAME, SUBJECT, "the last attempt failed: " + state.problem().get() + "; " + newest, REMEDY);
        }
        Instant since = state.newest().map(BackupSchedule.Stored::time).orElse(started);
        return since.plus(interval.multipliedBy(2)).isBefore(clock.instant())
                ? Finding.warn(NAME, SUBJECT, "overdue: " + newest, REMEDY)
                : Finding.ok(
                        NAME,
                        SUBJECT,
                        "scheduled; " + newest
                                + (state.newest().isEmpty()
                                        ? ", and the first begins within 10 minutes of the start"
                                        : ""));
    }
}
