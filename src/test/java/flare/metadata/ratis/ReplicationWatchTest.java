package flare.metadata.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import flare.metadata.ratis.ReplicationWatch.Replication;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

class ReplicationWatchTest {

    private static final long COMMITTED = 1_000;
    private static final List<String> MEMBERS = List.of("member");
    private static final FollowerProgress UP_TO_DATE = member(true, COMMITTED);

    @Test
    void waitsForAJoinThatMakesProgress() {
        assertThat(stepDownTime(second -> leading(UP_TO_DATE, joiner(second / 30, 0))))
                .isEmpty();
        assertThat(stepDownTime(second -> leading(UP_TO_DATE, joiner(second / 200, second % 200))))
                .isEmpty();
    }

    @Test
    void endsAJoinThatMakesNoProgress() {
        assertThat(stepDownTime(second -> leading(UP_TO_DATE, joiner(5, 0)))).hasValue(59);
    }

    @Test
    void endsAJoinThatFallsFurtherBehindAfterItsSnapshot() {
        assertThat(stepDownTime(second -> new Replication(
                        1,
                        COMMITTED + 2L * second,
                        List.of(),
                        List.of(second < 200 ? joiner(-1, second) : joiner(second, 0)))))
                .hasValue(800);
    }

    @Test
    void toleratesASmallConstantLagDuringALongSnapshotTransfer() {
        assertThat(stepDownTime(second ->
                        new Replication(1, second + 5L, MEMBERS, List.of(member(true, second), joiner(-1, second)))))
                .isEmpty();
    }

    @Test
    void waitsForASnapshotTransferThatStartsAgain() {
        assertThat(stepDownTime(second -> leading(UP_TO_DATE, joiner(-1, 1 + second % 400))))
                .isEmpty();
    }

    @Test
    void endsAJoinWhoseSnapshotTransferKeepsFailing() {
        assertThat(stepDownTime(second -> leading(UP_TO_DATE, joiner(-1, second % 10))))
                .hasValue(89);
    }

    @Test
    void waitsForASecondSnapshotAfterTheLogWasPurged() {
        assertThat(stepDownTime(second -> new Replication(
                        1,
                        COMMITTED * (second + 2),
                        List.of(),
                        List.of(second < 100 ? joiner(-1, second) : joiner(5, second - 100)))))
                .isEmpty();
    }

    @Test
    void endsAJoinThatNeedsOneSnapshotAfterAnother() {
        assertThat(stepDownTime(second -> new Replication(
                        1, COMMITTED * (second + 2), List.of(), List.of(joiner(second / 50, 1 + second % 50)))))
                .hasValue(748);
    }

    @Test
    void letsAMemberReceiveItsSnapshotBeforeEndingAJoin() {
        assertThat(stepDownTime(
                        second -> leading(second < 800 ? receiving(1 + second) : member(false, 5), joiner(-1, 0))))
                .hasValue(800);
    }

    @Test
    void doesNotWaitForAMemberWhoseSnapshotTransferIsStuck() {
        assertThat(stepDownTime(second -> leading(receiving(Math.min(1 + second, 100)), joiner(-1, 0))))
                .hasValue(159);
        assertThat(stepDownTime(second -> leading(receiving(1 + second % 10), joiner(-1, 0))))
                .hasValue(89);
    }

    @Test
    void doesNotWaitForAMemberThatReceivesLogEntriesAfterAnAbortedTransfer() {
        assertThat(stepDownTime(second -> leading(new FollowerProgress("member", false, second, 7), joiner(-1, 0))))
                .hasValue(59);
    }

    @Test
    void reactsToAStalledMemberOnlyIfAJoinWaitsForIt() {
        assertThat(stepDownTime(second -> leading(member(true, 5)))).isEmpty();
        assertThat(stepDownTime(second -> leading(member(false, 5), joiner(second, 0))))
                .isEmpty();
        assertThat(stepDownTime(second -> leading(member(true, 5), joiner(second, 0))))
                .hasValue(59);
    }

    @Test
    void reactsToAMemberThatStaysWithoutALogAppender() {
        assertThat(stepDownTime(second -> leading())).hasValue(3);
        assertThat(stepDownTime(second -> second % 3 == 0 ? leading(UP_TO_DATE) : leading()))
                .isEmpty();
    }

    @Test
    void startsCountingAgainInEachTerm() {
        assertThat(stepDownTime(second -> new Replication(second / 3, COMMITTED, MEMBERS, List.of(joiner(5, 0)))))
                .isEmpty();
    }

    /** Returns the second in which the leader steps down, or empty if it leads for 15 minutes. */
    private static Optional<Integer> stepDownTime(IntFunction<Replication> states) {
        AtomicInteger second = new AtomicInteger();
        AtomicBoolean steppedDown = new AtomicBoolean();
        try (ReplicationWatch watch = new ReplicationWatch(
                () -> Optional.of(states.apply(second.get())), Duration.ofMinutes(1), () -> steppedDown.set(true))) {
            do {
                watch.check();
            } while (!steppedDown.get() && second.incrementAndGet() < 900);
        }
        return steppedDown.get() ? Optional.of(second.get()) : Optional.empty();
    }

    private static Replication leading(FollowerProgress... followers) {
        return new Replication(1, COMMITTED, MEMBERS, List.of(followers));
    }

    private static FollowerProgress member(boolean isNew, long matchIndex) {
        return new FollowerProgress("member", isNew, matchIndex, 0);
    }

    private static FollowerProgress receiving(int snapshotChunks) {
        return new FollowerProgress("member", false, 0, snapshotChunks);
    }

    private static FollowerProgress joiner(long matchIndex, int snapshotChunks) {
        return new FollowerProgress("joiner", true, matchIndex, snapshotChunks);
    }
}
