package flare.cli.replication;

import static org.assertj.core.api.Assertions.assertThat;

import flare.admin.json.ReplicationReport;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class WaitConditionTest {
    private static final Duration TIMEOUT = Duration.ofHours(2);
    private static final ReplicationReport FAILED = report("failed", 0, 0, 1);

    @Test
    void waitsForRetriesUntilTheTimeout() {
        WaitCondition condition = new WaitCondition(FAILED, Optional.of(TIMEOUT), false);
        condition.update(FAILED, TIMEOUT.minusSeconds(1));
        assertThat(condition.isMet()).isFalse();
        assertThat(condition.findFailure()).isEmpty();
        condition.update(FAILED, TIMEOUT);
        assertThat(condition.findFailure()).contains("1 version could not be replicated.");
    }

    @Test
    void waitsBrieflyForRetriesWithoutATimeout() {
        WaitCondition condition = start(FAILED);
        assertThat(condition.findFailure()).isEmpty();
        condition.update(FAILED, WaitCondition.RETRY_TIME);
        assertThat(condition.findFailure().orElseThrow()).contains("--timeout");
    }

    @Test
    void doesNotWaitForRetriesWhilePaused() {
        assertThat(start(report("paused", 0, 0, 1)).findFailure().orElseThrow())
                .contains("paused", "resume photos west/photos");
    }

    @Test
    void ignoresLaterWritesButNotTheirErrors() {
        WaitCondition condition = start(report("sending", 0, 5, 0));
        condition.update(report("unavailable", 4, 3, 0), Duration.ZERO);
        assertThat(condition.isMet()).isFalse();
        condition.update(report("unavailable", 5, 2, 0), Duration.ZERO);
        assertThat(condition.isMet()).isFalse();
        condition.update(report("sending", 5, 2, 0), Duration.ZERO);
        assertThat(condition.isMet()).isTrue();
    }

    @Test
    void laterWriteDoesNotHideAnErrorFromBeforeTheWait() {
        WaitCondition condition = start(report("unavailable", 5, 0, 0));
        condition.update(report("unavailable", 5, 1, 0), WaitCondition.RETRY_TIME);
        assertThat(condition.isMet()).isFalse();
        assertThat(condition.findFailure().orElseThrow()).contains("is unavailable");
    }

    @Test
    void tracksADeletedBucketSeparatelyFromItsSuccessor() {
        ReplicationReport.Entry deleted = entry(1, "sending", 1000, 5, 0);
        ReplicationReport.Entry withLaterWrites = entry(2, "sending", 10, 3, 0);
        WaitCondition condition = start(new ReplicationReport(List.of(deleted, entry(2, "sending", 9, 1, 0))));
        condition.update(new ReplicationReport(List.of(deleted, withLaterWrites)), Duration.ZERO);
        assertThat(condition.isMet()).isFalse();
        condition.update(new ReplicationReport(List.of(withLaterWrites)), Duration.ZERO);
        assertThat(condition.isMet()).isTrue();
    }

    private static WaitCondition start(ReplicationReport first) {
        return new WaitCondition(first, Optional.empty(), false);
    }

    private static ReplicationReport report(String state, long cursor, long changes, long failed) {
        return new ReplicationReport(List.of(entry(1, state, cursor, changes, failed)));
    }

    private static ReplicationReport.Entry entry(long bucketId, String state, long cursor, long changes, long failed) {
        String error = state.equals("unavailable") ? "down" : null;
        return new ReplicationReport.Entry(
                "photos", bucketId, false, "west", "photos", state, 0, cursor, changes, 0, 0, failed, 0, null, false,
                error, null, List.of(), List.of());
    }
}
