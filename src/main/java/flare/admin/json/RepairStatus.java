package flare.admin.json;

import flare.background.worker.Alarm;
import java.util.List;

/**
 * The JSON of {@code /admin/repair}.
 *
 * @param state running or paused
 * @param lacking the chunks with too few or too many copies, plus the copies on lost nodes
 * @param pulling the copies being created
 * @param freed the copies waiting for deletion
 * @param workers this process's repair workers, which run only on the leader; empty if they have never run here
 */
public record RepairStatus(String state, long lacking, long pulling, long freed, List<WorkerStatus> workers) {

    public RepairStatus {
        workers = List.copyOf(workers);
    }

    /**
     * Returns this status without the alarms that ask to resume the deletion of data. Workers notice that request only
     * in their next step, so the response to it would still contain these alarms.
     */
    public RepairStatus withDeletionResumed() {
        return new RepairStatus(
                state,
                lacking,
                pulling,
                freed,
                workers.stream().map(RepairStatus::resumed).toList());
    }

    private static WorkerStatus resumed(WorkerStatus worker) {
        return worker.hasAlarm(Alarm.Kind.DELETION_STOPPED)
                ? new WorkerStatus(
                        worker.name(),
                        worker.state(),
                        worker.done(),
                        worker.left(),
                        worker.perSecond(),
                        worker.secondsLeft(),
                        "resuming",
                        null,
                        null,
                        false)
                : worker;
    }
}
