package flare.admin;

import static org.assertj.core.api.Assertions.assertThat;

import flare.admin.json.RepairStatus;
import flare.admin.json.WorkerStatus;
import flare.metadata.WorkerCursor;
import java.util.List;
import org.junit.jupiter.api.Test;

class RepairStatusTest {

    @Test
    void resumingDeletionEndsOnlyTheAlarmsThatAskForIt() {
        WorkerStatus reclaim = new WorkerStatus("reclaim", "idle", 0, 0, 0, null, "paused", WorkerCursor.RESTORED);
        WorkerStatus heal = new WorkerStatus("heal", "idle", 0, 0, 0, null, "", "some data cannot be rebuilt");

        RepairStatus status = new RepairStatus("running", 0, 0, 0, List.of(reclaim, heal)).withDeletionResumed();

        assertThat(status.workers()).extracting(WorkerStatus::alarm).containsExactly(null, heal.alarm());
    }
}
