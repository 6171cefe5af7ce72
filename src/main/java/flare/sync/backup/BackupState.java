package flare.sync.backup;

import flare.metadata.Command;
import flare.metadata.Query;
import flare.metadata.StoreFlag;
import flare.metadata.WorkerCursor;
import flare.model.Fault;
import flare.model.FlareException;
import flare.util.Json;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The schedule, the last request and the results of whole-store backups, as the metadata stores them in worker cursors.
 *
 * @param requestNumber the start number of the last request, or 0
 * @param canceled the request and the run that an operator has canceled last
 * @param isRehearsal true if the store was restored, and has not been resumed
 */
public record BackupState(
        Optional<BackupPlan> schedule,
        Optional<BackupPlan> request,
        long requestNumber,
        WorkerCursor canceled,
        BackupLog log,
        boolean isRehearsal) {

    /** The longest pause before a failed scheduled backup is repeated. */
    private static final Duration RETRY_PAUSE = Duration.ofMinutes(10);

    private static final String REQUEST = "request";
    private static final String RUN = "run";

    public static BackupState read(Function<Query.GetWorker, Query.WorkerState> reader) {
        Query.WorkerState request = reader.apply(new Query.GetWorker(WorkerCursor.BACKUP_REQUEST));
        return new BackupState(
                decode(reader.apply(new Query.GetWorker(WorkerCursor.BACKUP_SCHEDULE)), BackupPlan.class),
                decode(request, BackupPlan.class),
                request.started(),
                reader.apply(new Query.GetWorker(WorkerCursor.BACKUP_CANCEL)).cursor(),
                decode(reader.apply(new Query.GetWorker(WorkerCursor.BACKUP)), BackupLog.class)
                        .orElse(BackupLog.EMPTY),
                StoreFlag.REHEARSAL.isSet(reader));
    }

    private static <T> Optional<T> decode(Query.WorkerState state, Class<T> type) {
        String json = state.cursor().position();
        try {
            return json.isEmpty()
                    ? Optional.empty()
                    : Optional.of(Json.read(json.getBytes(StandardCharsets.UTF_8), type));
        } catch (IOException e) {
            // The parser's message might quote a secret key.
            throw new FlareException(Fault.INTERNAL, "Cannot read the stored " + type.getSimpleName());
        }
    }

    public static Command.SaveCursor save(String cursor, Optional<?> value, long term) {
        String json = value.map(known -> new String(Json.bytes(known), StandardCharsets.UTF_8))
                .orElse("");
        return new Command.SaveCursor(cursor, new WorkerCursor(json, Map.of()), term);
    }

    /** Returns the command that cancels the open request and the run in progress. */
    public static Command.SaveCursor cancel(BackupState state, long term) {
        BackupLog.Running running = state.log.running();
        Map<String, Long> canceled = Map.of(REQUEST, state.requestNumber, RUN, running == null ? 0 : running.id());
        return new Command.SaveCursor(WorkerCursor.BACKUP_CANCEL, new WorkerCursor("", canceled), term);
    }

    boolean isRequestCanceled() {
        return hasOpenRequest() && canceled.number(REQUEST) == requestNumber;
    }

    boolean isRunCanceled(long id) {
        return canceled.number(RUN) == id;
    }

    public boolean hasBackedUpTo(String destination) {
        return Stream.of(log.lastGood(), log.lastScheduled())
                .anyMatch(last -> last != null && last.destination().equals(destination));
    }

    public boolean hasOpenRequest() {
        return requestNumber > log.served();
    }

    public boolean isScheduled(String destination) {
        return schedule.filter(plan -> plan.location().address().equals(destination))
                .isPresent();
    }

    /** Returns the last run for the current schedule's destination. */
    public Optional<BackupLog.Result> lastScheduledRun() {
        return atScheduledDestination(log.scheduled()).or(() -> atScheduledDestination(log.lastGood()));
    }

    /** Returns the last good backup, at the schedule's destination if there is a schedule. */
    public Optional<BackupLog.Result> lastGood() {
        return schedule.isEmpty()
                ? Optional.ofNullable(log.lastGood())
                : atScheduledDestination(log.lastGood()).or(() -> atScheduledDestination(log.lastScheduled()));
    }

    private Optional<BackupLog.Result> atScheduledDestination(BackupLog.@Nullable Result result) {
        return Optional.ofNullable(result).filter(run -> isScheduled(run.destination()));
    }

    /** Returns the time of the next scheduled backup. A last run in the future is ignored, because its clock was wrong. */
    public Optional<Instant> nextBackup(Instant now) {
        return schedule.filter(_ -> !isRehearsal)
                .map(plan -> lastScheduledRun()
                        .filter(last -> last.millis() <= now.toEpochMilli())
                        .map(last -> Instant.ofEpochMilli(last.millis()).plusSeconds(pauseSeconds(plan, last)))
                        .orElse(now));
    }

    private static long pauseSeconds(BackupPlan plan, BackupLog.Result last) {
        return last.error() == null || last.error().equals(BackupWorker.CANCELED)
                ? plan.intervalSeconds()
                : Math.min(plan.intervalSeconds(), RETRY_PAUSE.toSeconds());
    }
}
