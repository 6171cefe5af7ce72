package flare.admin;

import static org.assertj.core.api.Assertions.assertThat;

import flare.admin.json.NodeStatus;
import flare.admin.json.RebuildStatus;
import flare.metadata.RebuildProgress;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RebuildReportTest {

    private static final Optional<RebuildProgress> HALF_DONE = Optional.of(new RebuildProgress(600, 400, 3_000, 0));
    private static final Optional<RebuildProgress> FINISHED = Optional.of(new RebuildProgress(1_000, 0, 250, 0));

    private boolean stalled;

    @Test
    void rebuildHasNoRateAndNoEndAsSoonAsHealingStalls() {
        stalled = true;
        assertThat(report(HALF_DONE, "lost", 0, 5))
                .contains(new RebuildStatus("waiting", 600, 1_000, 0, 3, null, null));
    }

    @Test
    void runningRebuildHasARateAndAnEnd() {
        assertThat(report(HALF_DONE, "lost", 0, 5))
                .contains(new RebuildStatus("running", 600, 1_000, 200, 3, 3L, null));
    }

    @Test
    void rebuildWithoutRecentProgressIsWaiting() {
        assertThat(report(HALF_DONE, "lost", 0, 600))
                .contains(new RebuildStatus("waiting", 600, 1_000, 0, 3, null, null));
    }

    @Test
    void rebuildThatHasCopiedNothingIsWaiting() {
        assertThat(report(Optional.of(new RebuildProgress(0, 400, 0, 0)), "lost", 0, 5))
                .contains(new RebuildStatus("waiting", 0, 400, 0, 0, null, null));
    }

    @Test
    void finishedRebuildIsShownForADay() {
        assertThat(report(FINISHED, "active", 0, 3_600))
                .contains(new RebuildStatus("finished", 1_000, 1_000, 4_000, 1, null, "1970-01-01T00:00:00Z"));
        assertThat(report(FINISHED, "active", 0, 90_000)).isEmpty();
    }

    @Test
    void newFailureReplacesTheFinishedRebuild() {
        assertThat(report(FINISHED, "active", 2, 5)).contains(new RebuildStatus("waiting", 0, 200, 0, 0, null, null));
    }

    /** Reports on a single node with four shards of 100 bytes. */
    private Optional<RebuildStatus> report(
            Optional<RebuildProgress> stored, String state, long missingShards, long secondsLater) {
        NodeStatus node = new NodeStatus(
                1,
                "u",
                "http://a",
                "",
                1,
                state,
                false,
                false,
                null,
                null,
                null,
                4,
                400,
                0,
                0,
                0,
                0,
                null,
                null,
                null,
                null);
        return RebuildReport.of(stored, List.of(node), missingShards, stalled, Instant.ofEpochSecond(secondsLater));
    }
}
