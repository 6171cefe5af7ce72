package flare.object.write;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class StragglerPolicyTest {

    private static final long LIMIT_BYTES = 100;
    private static final long TIME = 1_000;

    private static StragglerPolicy policy(int copies, int quorum) {
        StragglerPolicy policy = new StragglerPolicy(quorum, LIMIT_BYTES, TIME);
        for (int i = 0; i < copies; i++) {
            policy.addCopy(0);
        }
        return policy;
    }

    private static List<Integer> tooLate(StragglerPolicy policy, long nowNanos) {
        return policy.findStragglers(nowNanos, copy -> false);
    }

    @Test
    void dropsCopyThatStaysBehindQuorumForLagTime() {
        StragglerPolicy policy = policy(3, 2);
        policy.addProgress(0, 500);
        policy.addProgress(1, 201);
        policy.addProgress(2, 100);
        assertThat(tooLate(policy, 0)).isEmpty();
        assertThat(tooLate(policy, TIME - 1)).isEmpty();
        assertThat(tooLate(policy, TIME)).containsExactly(2);
    }

    @Test
    void singleFastCopyDoesNotMakeOthersLate() {
        StragglerPolicy policy = policy(3, 2);
        policy.addProgress(0, 1_000_000);
        tooLate(policy, 0);
        assertThat(tooLate(policy, 10 * TIME)).isEmpty();
    }

    @Test
    void catchingUpResetsTheTimer() {
        StragglerPolicy policy = policy(3, 2);
        policy.addProgress(0, 500);
        policy.addProgress(1, 500);
        tooLate(policy, 0);
        policy.addProgress(2, 400);
        assertThat(tooLate(policy, TIME)).isEmpty();
        policy.addProgress(0, 500);
        policy.addProgress(1, 500);
        policy.addProgress(2, 1);
        assertThat(tooLate(policy, TIME + 1)).isEmpty();
        assertThat(tooLate(policy, 2 * TIME)).isEmpty();
        assertThat(tooLate(policy, 2 * TIME + 1)).containsExactly(2);
    }

    @Test
    void copyIsSlowIfItTakesTwiceAsLongAfterLastByte() {
        long ms = 1_000_000;
        StragglerPolicy policy = policy(2, 2);
        policy.markDurable(0, 1_150 * ms);
        assertThat(policy.slowCopies(1_000 * ms)).isEqualTo(Map.of(0, false));
        policy.markDurable(1, 1_310 * ms);
        policy.markDurable(policy.addCopy(1_300 * ms), 1_440 * ms);
        assertThat(policy.slowCopies(1_000 * ms)).isEqualTo(Map.of(0, false, 1, true, 2, false));
    }

    @Test
    void remainingCopiesGetLagTimeAfterQuorum() {
        StragglerPolicy policy = policy(3, 2);
        policy.markDurable(0, 0);
        policy.markDurable(1, 500);
        assertThat(tooLate(policy, 500 + TIME - 1)).isEmpty();
        assertThat(tooLate(policy, 500 + TIME)).containsExactly(2);
    }

    @Test
    void replacementCopyGetsFullLagTime() {
        StragglerPolicy policy = policy(3, 2);
        policy.markDurable(0, 0);
        policy.markDurable(1, 0);
        assertThat(tooLate(policy, TIME)).containsExactly(2);
        policy.markDropped(2);
        policy.addCopy(TIME);
        assertThat(tooLate(policy, 2 * TIME - 1)).isEmpty();
        assertThat(tooLate(policy, 2 * TIME)).containsExactly(3);
    }

    @Test
    void dropsNoCopyIfQuorumNeedsAll() {
        StragglerPolicy policy = policy(2, 2);
        policy.addProgress(0, 1_000_000);
        policy.markDurable(0, 0);
        tooLate(policy, 0);
        assertThat(tooLate(policy, 100 * TIME)).isEmpty();
    }

    @Test
    void droppedCopiesDoNotCountForQuorumProgress() {
        StragglerPolicy policy = policy(3, 2);
        policy.addProgress(0, 1_000);
        policy.addProgress(1, 1_000);
        policy.markDropped(0);
        tooLate(policy, 0);
        assertThat(tooLate(policy, TIME)).isEmpty();
        assertThat(policy.runningCopies()).isEqualTo(2);
        assertThat(policy.durableCopies()).isZero();
    }

    /** This applies even to a small lag, because memory limits may keep the lag from growing. */
    @Test
    void dropsStalledCopyWhileQuorumProgresses() {
        StragglerPolicy policy = policy(3, 2);
        policy.addProgress(0, 2);
        policy.addProgress(1, 2);
        policy.addProgress(2, 1);
        assertThat(tooLate(policy, 0)).isEmpty();
        assertThat(tooLate(policy, TIME - 1)).isEmpty();
        assertThat(tooLate(policy, TIME)).containsExactly(2);
    }

    @Test
    void dropsStalledCopyOnUnresponsiveNodeRegardlessOfQuorum() {
        for (int copies = 1; copies <= 3; copies++) {
            StragglerPolicy policy = policy(copies, copies);
            policy.addProgress(0, 50);
            assertThat(policy.findStragglers(0, copy -> true)).isEmpty();
            assertThat(policy.findStragglers(TIME - 1, copy -> true)).isEmpty();
            policy.addProgress(0, 1);
            if (copies > 1) {
                assertThat(policy.findStragglers(TIME, copy -> copy == 1)).containsExactly(1);
            }
            assertThat(policy.findStragglers(TIME, copy -> copy == 0)).isEmpty();
            assertThat(policy.findStragglers(2 * TIME - 1, copy -> copy == 0)).isEmpty();
            assertThat(policy.findStragglers(2 * TIME, copy -> copy == 0)).containsExactly(0);
            assertThat(tooLate(policy, 2 * TIME)).isEmpty();
        }
    }
}
