package flare.admin.backup;

import flare.admin.json.BackupStatus;
import flare.metadata.Query;
import flare.metadata.StoreFlag;
import flare.metadata.WorkerCursor;
import flare.sync.backup.BackupLog;
import flare.sync.backup.BackupState;
import flare.util.Stages;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Reports the state of whole-store backups from the metadata, so that every machine gives the same answer. */
public final class BackupReports {

    private static final List<String> CURSORS = List.of(
            WorkerCursor.BACKUP,
            WorkerCursor.BACKUP_REQUEST,
            WorkerCursor.BACKUP_CANCEL,
            WorkerCursor.BACKUP_SCHEDULE,
            StoreFlag.REHEARSAL.worker());

    private BackupReports() {}

    public static CompletionStage<BackupStatus> read(
            Function<Query.GetWorker, CompletionStage<Query.WorkerState>> reader, InstantSource clock) {
        return Stages.inParallel(CURSORS, name -> reader.apply(new Query.GetWorker(name)))
                .thenApply(states ->
                        of(BackupState.read(query -> states.get(CURSORS.indexOf(query.worker()))), clock.instant()));
    }

    static BackupStatus of(BackupState state, Instant now) {
        BackupLog.Running running = state.log().running();
        return new BackupStatus(
                state.schedule()
                        .map(plan -> new BackupStatus.Schedule(
                                plan.location().address(),
                                plan.intervalSeconds(),
                                state.nextBackup(now).map(BackupReports::format).orElse(null)))
                        .orElse(null),
                describe(state.lastGood(), now),
                describe(state.lastScheduledRun().filter(run -> run.error() != null), now),
                running == null
                        ? null
                        : new BackupStatus.Running(
                                running.destination(), running.doneBytes(), running.totalBytes(), running.sentBytes()),
                state.requestNumber(),
                state.log().served(),
                describe(Optional.ofNullable(state.log().requested()), now),
                state.isRehearsal());
    }

    private static BackupStatus.@Nullable Run describe(Optional<BackupLog.Result> result, Instant now) {
        return result.map(run -> new BackupStatus.Run(
                        run.destination(),
                        run.number(),
                        format(Instant.ofEpochMilli(run.millis())),
                        Math.max(0, now.getEpochSecond() - run.millis() / 1000),
                        run.sentBytes(),
                        run.needsStaticKey(),
                        run.error()))
                .orElse(null);
    }

    private static String format(Instant time) {
        return time.truncatedTo(ChronoUnit.SECONDS).toString();
    }
}
