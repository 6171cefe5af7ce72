package flare.object.write;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class StragglerPolicyTest {

    private static final long LIMIT_BYTES = 100;
    private static final long TIME = 1_000;

    private static StragglerPolicy race(int copies, int quorum) {
        StragglerPolicy race = new StragglerPolicy(quorum, LIMIT_BYTES, TIME);
        for (int i = 0; i < copies; i++) {
            race.addCopy(0);
        }
        return race;
    }

    private static List<Integer> tooLate(StragglerPolicy race, long nowNanos) {
        return race.findStragglers(nowNanos, copy -> false);
    }

    @Test
    void dropsCopyThatStaysBehindQuorumForLagTime() {
        StragglerPolicy race = race(3, 2);
        race.addProgress(0, 500);
        race.addProgress(1, 201);
        race.addProgress(2, 100);
        assertThat(tooLate(race, 0)).isEmpty();
        assertThat(tooLate(race, TIME - 1)).isEmpty();
        assertThat(tooLate(race, TIME)).containsExactly(2);
    }

    @Test
    void singleFastCopyDoesNotMakeOthersLate() {
        StragglerPolicy race = race(3, 2);
        race.addProgress(0, 1_000_000);
        tooLate(race, 0);
        assertThat(tooLate(race, 10 * TIME)).isEmpty();
    }

    @Test
    void catchingUpResetsTheTimer() {
        StragglerPolicy race = race(3, 2);
        race.addProgress(0, 500);
        race.addProgress(1, 500);
        tooLate(race, 0);
        race.addProgress(2, 400);
        assertThat(tooLate(race, TIME)).isEmpty();
        race.addProgress(0, 500);
        race.addProgress(1, 500);
        race.addProgress(2, 1);
        assertThat(tooLate(race, TIME + 1)).isEmpty();
        assertThat(tooLate(race, 2 * TIME)).isEmpty();
        assertThat(tooLate(race, 2 * TIME + 1)).containsExactly(2);
    }

    @Test
    void copyIsSlowIfItTakesTwiceAsLongAfterLastByte() {
        long ms = 1_000_000;
        StragglerPolicy race = race(2, 2);
        race.markDurable(0, 1_150 * ms);
        assertThat(race.slowCopies(1_000 * ms)).isEqualTo(Map.of(0, false));
        race.markDurable(1, 1_310 * ms);
        race.markDurable(race.addCopy(1_300 * ms), 1_440 * ms);
        assertThat(race.slowCopies(1_000 * ms)).isEqualTo(Map.of(0, false, 1, true, 2, false));
    }

    @Test
    void remainingCopiesGetLagTimeAfterQuorum() {
        StragglerPolicy race = race(3, 2);
        race.markDurable(0, 0);
        race.markDurable(1, 500);
        assertThat(tooLate(race, 500 + TIME - 1)).isEmpty();
        assertThat(tooLate(race, 500 + TIME)).containsExactly(2);
    }

    @Test
    void replacementCopyGetsFullLagTime() {
        StragglerPolicy race = race(3, 2);
        race.markDurable(0, 0);
        race.markDurable(1, 0);
        assertThat(tooLate(race, TIME)).containsExactly(2);
        race.markDropped(2);
        race.addCopy(TIME);
        assertThat(tooLate(race, 2 * TIME - 1)).isEmpty();
        assertThat(tooLate(race, 2 * TIME)).containsExactly(3);
    }

    @Test
    void dropsNoCopyIfQuorumNeedsAll() {
        StragglerPolicy race = race(2, 2);
        race.addProgress(0, 1_000_000);
        race.markDurable(0, 0);
        tooLate(race, 0);
        assertThat(tooLate(race, 100 * TIME)).isEmpty();
    }

    @Test
    void droppedCopiesDoNotCountForQuorumProgress() {
        StragglerPolicy race = race(3, 2);
        race.addProgress(0, 1_000);
        race.addProgress(1, 1_000);
        race.markDropped(0);
        tooLate(race, 0);
        assertThat(tooLate(race, TIME)).isEmpty();
        assertThat(race.runningCopies()).isEqualTo(2);
        assertThat(race.durableCopies()).isZero();
    }

    /** This applies even to a small lag, because memory limits may keep the lag from growing. */
    @Test
    void dropsStalledCopyWhileQuorumProgresses() {
        StragglerPolicy race = race(3, 2);
        race.addProgress(0, 2);
        race.addProgress(1, 2);
        race.addProgress(2, 1);
        assertThat(tooLate(race, 0)).isEmpty();
        assertThat(tooLate(race, TIME - 1)).isEmpty();
        assertThat(tooLate(race, TIME)).containsExactly(2);
    }

    @Test
    void dropsStalledCopyOnUnresponsiveNodeRegardlessOfQuorum() {
        for (int copies = 1; copies <= 3; copies++) {
            StragglerPolicy race = race(copies, copies);
            race.addProgress(0, 50);
            assertThat(race.findStragglers(0, copy -> true)).isEmpty();
            assertThat(race.findStragglers(TIME - 1, copy -> true)).isEmpty();
            race.addProgress(0, 1);
            if (copies > 1) {
                assertThat(race.findStragglers(TIME, copy -> copy == 1)).containsExactly(1);
            }
            assertThat(race.findStragglers(TIME, copy -> copy == 0)).isEmpty();
            assertThat(race.findStragglers(2 * TIME - 1, copy -> copy == 0)).isEmpty();
            assertThat(race.findStragglers(2 * TIME, copy -> copy == 0)).containsExactly(0);
            assertThat(tooLate(race, 2 * TIME)).isEmpty();
        }
    }
}
