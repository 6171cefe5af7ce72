package flare.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import flare.admin.json.RepairStatus;
import flare.admin.json.Survives;
import flare.admin.json.WorkerStatus;
import flare.util.Json;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AlarmKindsTest {

    @ParameterizedTest
    @CsvSource({
        "unreadable_data, any wording, true",
        "other, the key 'no good copy' cannot be delivered, false",
        "a_kind_of_a_later_version, no good copy, false",
        // The previous release sends no kind.
        ", 1 chunk has no good copy, true",
        ", some data cannot be rebuilt, true",
        ", not all copies were scrubbed, false"
    })
    void theKindDecidesWhetherDataIsUnreadable(@Nullable String kind, String text, boolean expected)
            throws IOException {
        assertThat(worker(kind, text).reportsUnreadableData()).isEqualTo(expected);
    }

    @Test
    void resumingDeletionEndsOnlyTheAlarmsOfStoppedDeletion() throws IOException {
        WorkerStatus other = worker("other", "the key 'flare repair resume --orphans' cannot be delivered");
        List<WorkerStatus> workers = List.of(worker("deletion_stopped", "any wording"), other);

        RepairStatus status = new RepairStatus("running", 0, 0, 0, workers).withDeletionResumed();

        assertThat(status.workers()).extracting(WorkerStatus::alarm).containsExactly(null, other.alarm());
    }

    @Test
    void unreadableDataCorrectsTheSurvivalWhateverItsSummarySays() {
        String summary = "some objects may be unreadable ('flare fsck --disks' lists them)";

        assertThat(new Survives(2, 1, 2, 1, 2, 2, 2, false, summary)
                        .withUnreadableData()
                        .disks())
                .isZero();
    }

    private static WorkerStatus worker(@Nullable String kind, String text) throws IOException {
        String json = "{\"name\":\"heal\",\"state\":\"idle\",\"note\":\"\",\"alarm\":\"" + text + "\""
                + (kind == null ? "" : ",\"alarmKind\":\"" + kind + "\"") + "}";
        return Json.read(json.getBytes(UTF_8), WorkerStatus.class);
    }
}
