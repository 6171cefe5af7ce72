package flare.metadata.raft;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CatchUpTest {

    private static final long SNAPSHOT = 1_000;
    private static final long APPLIED = 2_000;

    private static boolean isUnderWay(long next, long silentMillis) {
        return CatchUp.isInProgress(new long[] {APPLIED + 1, next}, new long[] {5, silentMillis}, SNAPSHOT, APPLIED);
    }

    @Test
    void waitsForAFollowerThatNeedsEntriesASnapshotWouldPurge() {
        assertThat(isUnderWay(0, 40)).as("gets the snapshot").isTrue();
        assertThat(isUnderWay(SNAPSHOT + 1, 40)).as("has the snapshot").isTrue();
        assertThat(isUnderWay(APPLIED - 20, 40)).as("keeps up").isFalse();
        assertThat(isUnderWay(0, 60_000)).as("is down").isFalse();
    }
}
