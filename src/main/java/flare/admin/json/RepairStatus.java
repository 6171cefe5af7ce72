package flare.admin.json;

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
}
