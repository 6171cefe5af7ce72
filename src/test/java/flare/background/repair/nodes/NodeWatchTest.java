package flare.background.repair.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import flare.background.repair.World;
import flare.background.worker.Alarm;
import flare.background.worker.Worker;
import flare.background.worker.Worker.Step;
import flare.metadata.ChangeSignal;
import flare.metadata.Command;
import flare.metadata.Query;
import flare.model.NodeId;
import flare.model.NodeState;
import java.net.URI;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Test;

class NodeWatchTest {

    private static final int LOST_AFTER_SECONDS = 600;
    private static final int DRAIN_AFTER_SECONDS = 60;
    private static final int RETURN_AFTER_SECONDS = 60;

    private final World world = new World(6, 2);
    private final Set<NodeId> distrusted = new HashSet<>();
    private final Set<NodeId> sick = new HashSet<>();
    private final Set<NodeId> listed = new HashSet<>();
    private NodeWatch watch = watch();

    private NodeWatch watch() {
        return new NodeWatch(
                world.blockingMetadata,
                new NodeWatch.NodeChecks(
                        id -> world.node(id.value()).up,
                        id -> world.node(id.value()).up && sick.contains(id),
                        id -> world.node(id.value()).up && !sick.contains(id),
                        id -> !distrusted.contains(id),
                        listed::contains,
                        NodeId::toString),
                Set::of,
                World.SETTINGS,
                () -> world.nowNanos,
                world.metadata.term());
    }

    @Test
    void marksANodeLostAfterTheTimeoutAndNotBefore() {
        down(2);
        pass(LOST_AFTER_SECONDS);
        assertThat(state(2)).isEqualTo(NodeState.ACTIVE);
        assertThat(watch.stats().note()).isEqualTo("node 2 has not responded for 598 s");
        assertThat(watch.stats().left()).isEqualTo(1);
        pass(4);
        assertThat(state(2)).isEqualTo(NodeState.LOST);
        assertThat(watch.stats().done()).isEqualTo(1);
        assertThat(watch.stats().alarm()).isEmpty();
    }

    @Test
    void sleepsOnlyWhileNoTimeoutRunsAndDoesNotCountTheSleepAsSilence() {
        Duration interval = World.SETTINGS.interval();
        assertThat(watch.step()).isEqualTo(Step.Idle.untilChange(interval));
        world.nowNanos += ChangeSignal.MAX_SLEEP.toNanos();

        down(2);

        assertThat(watch.step()).isEqualTo(new Step.Idle(interval));
        assertThat(watch.stats().note()).isEqualTo("node 2 has not responded for 2 s");
    }

    @Test
    void aResponseRestartsTheTimeout() {
        down(2);
        pass(500);
        up(2);
        pass(2);
        down(2);
        pass(500);
        assertThat(state(2)).isEqualTo(NodeState.ACTIVE);
    }

    @Test
    void measuresTimeFromItsOwnElection() {
        down(2);
        pass(500);
        world.metadata.elect();
        watch = watch();
        pass(500);
        assertThat(state(2)).isEqualTo(NodeState.ACTIVE);
        pass(110);
        assertThat(state(2)).isEqualTo(NodeState.LOST);
    }

    @Test
    void ignoresTimeInWhichTheLeaderWasPaused() {
        down(2);
        pass(500);
        world.nowNanos += Duration.ofHours(1).toNanos();
        pass(500);
        assertThat(state(2)).isEqualTo(NodeState.ACTIVE);
        pass(110);
        assertThat(state(2)).isEqualTo(NodeState.LOST);
    }

    @Test
    void marksNoNodeWhileMostAreUnreachableAndEventuallyRaisesAnAlarm() {
        down(1, 2, 3, 4);
        pass(LOST_AFTER_SECONDS);
        assertThat(watch.stats().alarm()).isEmpty();
        pass(LOST_AFTER_SECONDS);
        assertThat(watch.stats().alarm().map(Alarm::text))
                .hasValueSatisfying(alarm -> assertThat(alarm).contains("4 of 6 nodes do not respond"));
        up(1, 3, 4);
        pass(500);
        assertThat(watch.stats().alarm()).isEmpty();
        assertThat(state(2)).isEqualTo(NodeState.ACTIVE);
        pass(110);
        assertThat(state(2)).isEqualTo(NodeState.LOST);
        assertThat(lost()).isEqualTo(1);
    }

    @Test
    void marksNoMoreThanAThirdAndRaisesAnAlarmForTheRest() {
        down(1, 2, 3);
        pass(LOST_AFTER_SECONDS + 10);
        assertThat(lost()).isEqualTo(2);
        assertThat(watch.stats().alarm().map(Alarm::text))
                .hasValueSatisfying(alarm ->
                        assertThat(alarm).contains("node 3 does not respond but was not marked LOST: 3 of 6 nodes"));
        up(3);
        pass(2);
        assertThat(watch.stats().alarm()).isEmpty();
    }

    @Test
    void leavesADrainingNodeToTheOperator() {
        world.blockingMetadata.submit(new Command.SetNodeState(new NodeId(2), NodeState.DRAINING));
        down(2);
        pass(2 * LOST_AFTER_SECONDS);
        assertThat(state(2)).isEqualTo(NodeState.DRAINING);
    }

    @Test
    void reactivatesANodeThatRespondsForAWhile() {
        lose(2);
        up(2);
        pass(RETURN_AFTER_SECONDS);
        assertThat(state(2)).isEqualTo(NodeState.LOST);
        pass(4);
        assertThat(state(2)).isEqualTo(NodeState.ACTIVE);
        pass(LOST_AFTER_SECONDS);
        assertThat(state(2)).isEqualTo(NodeState.ACTIVE);
    }

    @Test
    void aFlappingNodeStaysLost() {
        lose(2);
        for (int i = 0; i < 10; i++) {
            up(2);
            pass(50);
            down(2);
            pass(2);
        }
        assertThat(state(2)).isEqualTo(NodeState.LOST);
    }

    @Test
    void aRestartResetsTheWaitForReactivation() {
        lose(2);
        up(2);
        pass(50);
        world.blockingMetadata.submit(new Command.UpdateNode(new NodeId(2), URI.create("http://127.0.0.1:2"), 77));
        pass(50);
        assertThat(state(2)).isEqualTo(NodeState.LOST);
        pass(14);
        assertThat(state(2)).isEqualTo(NodeState.ACTIVE);
    }

    @Test
    void timeInWhichTheLeaderWasPausedDoesNotCountTowardReactivation() {
        lose(2);
        up(2);
        pass(4);
        world.nowNanos += Duration.ofMinutes(5).toNanos();
        pass(50);
        assertThat(state(2)).isEqualTo(NodeState.LOST);
    }

    @Test
    void drainsANodeWithAFailedDiskAfterTheTimeoutAndNotBefore() {
        sicken(2);
        pass(DRAIN_AFTER_SECONDS);
        assertThat(state(2)).isEqualTo(NodeState.ACTIVE);
        assertThat(watch.stats().note()).isEqualTo("node 2 has reported a failed disk for 58 s");
        assertThat(watch.stats().left()).isEqualTo(1);
        pass(4);
        assertThat(state(2)).isEqualTo(NodeState.DRAINING);
        assertThat(watch.stats()).isEqualTo(new Worker.Stats(1, 0, "", Optional.empty()));
    }

    @Test
    void aHealthyDiskAfterARestartResetsTheTimeout() {
        sicken(2);
        pass(50);
        sick.clear();
        pass(2);
        sicken(2);
        pass(50);
        assertThat(state(2)).isEqualTo(NodeState.ACTIVE);
    }

    @Test
    void timesFailedDisksFromItsOwnElectionAndIgnoresPauses() {
        sicken(2);
        pass(50);
        world.metadata.elect();
        watch = watch();
        pass(50);
        world.nowNanos += Duration.ofHours(1).toNanos();
        pass(50);
        assertThat(state(2)).isEqualTo(NodeState.ACTIVE);
        pass(14);
        assertThat(state(2)).isEqualTo(NodeState.DRAINING);
    }

    @Test
    void aNodeWithAFailedDiskStaysDrainingUntilAnOperatorActs() {
        sicken(2);
        pass(DRAIN_AFTER_SECONDS + 4);
        sick.clear();
        pass(2 * LOST_AFTER_SECONDS);
        assertThat(state(2)).isEqualTo(NodeState.DRAINING);
        world.blockingMetadata.submit(new Command.SetNodeState(new NodeId(2), NodeState.ACTIVE));
        pass(2 * LOST_AFTER_SECONDS);
        assertThat(state(2)).isEqualTo(NodeState.ACTIVE);
    }

    @Test
    void atMostAThirdOfTheNodesAreLostOrDrainedTogether() {
        world.put("a", 1, 2, 2, 3);
        lose(1);
        sicken(2, 3);
        pass(DRAIN_AFTER_SECONDS + 4);
        assertThat(state(2)).isEqualTo(NodeState.DRAINING);
        assertThat(state(3)).isEqualTo(NodeState.ACTIVE);
        assertThat(watch.stats().alarm().map(Alarm::text))
                .hasValue(
                        "the disk of node 3 has failed, but its copies will not be rebuilt until you run 'flare node drain 3':"
                                + " 3 of 6 nodes would be out of service, which exceeds the safety limit of one third");
        down(4);
        pass(LOST_AFTER_SECONDS + 4);
        assertThat(state(4)).isEqualTo(NodeState.ACTIVE);
    }

    @Test
    void aDrainingNodeCountsTowardTheLimitOnlyWhileItHasCopies() {
        sicken(1, 2);
        pass(DRAIN_AFTER_SECONDS + 4);
        sicken(3);
        pass(DRAIN_AFTER_SECONDS + 4);
        assertThat(state(3)).isEqualTo(NodeState.DRAINING);
        assertThat(watch.stats().alarm()).isEmpty();
    }

    @Test
    void doesNotReactivateALostNodeWithAFailedDisk() {
        lose(2);
        sicken(2);
        up(2);
        pass(10 * RETURN_AFTER_SECONDS);
        assertThat(state(2)).isEqualTo(NodeState.LOST);
    }

    @Test
    void aNodeThatIsNotTrustedStaysLost() {
        lose(2);
        distrusted.add(new NodeId(2));
        up(2);
        pass(10 * RETURN_AFTER_SECONDS);
        assertThat(state(2)).isEqualTo(NodeState.LOST);
        distrusted.clear();
        pass(RETURN_AFTER_SECONDS + 4);
        assertThat(state(2)).isEqualTo(NodeState.ACTIVE);
    }

    @Test
    void aNodeThatAnOperatorMarkedLostStaysLostWithANote() {
        world.blockingMetadata.submit(new Command.MarkLost(new NodeId(2), OptionalLong.empty()));
        pass(10 * RETURN_AFTER_SECONDS);
        assertThat(state(2)).isEqualTo(NodeState.LOST);
        assertThat(watch.stats().note()).isEqualTo("an operator's");
        assertThat(watch.stats().done()).isZero();
        world.blockingMetadata.submit(new Command.SetNodeState(new NodeId(2), NodeState.ACTIVE));
        pass(2);
        assertThat(watch.stats().note()).isEmpty();
    }

    @Test
    void givesAFailedListedDiskAsMuchTimeAsASilentNode() {
        listed.add(new NodeId(2));
        sicken(2);
        pass(LOST_AFTER_SECONDS);
        assertThat(state(2)).isEqualTo(NodeState.ACTIVE);
        pass(4);
        assertThat(state(2)).isEqualTo(NodeState.DRAINING);
    }

    private void lose(int number) {
        down(number);
        pass(LOST_AFTER_SECONDS + 4);
        assertThat(state(number)).isEqualTo(NodeState.LOST);
    }

    private void sicken(int... numbers) {
        for (int number : numbers) {
            sick.add(new NodeId(number));
        }
    }

    private void down(int... numbers) {
        for (int number : numbers) {
            world.node(number).up = false;
        }
    }

    private void up(int... numbers) {
        for (int number : numbers) {
            world.node(number).up = true;
        }
    }

    /** Advances the time, running a step every two seconds. */
    private void pass(int seconds) {
        for (int i = 0; i < seconds / 2; i++) {
            world.nowNanos += Duration.ofSeconds(2).toNanos();
            watch.step();
        }
    }

    private NodeState state(int number) {
        return world.blockingMetadata
                .read(new Query.ListNodes())
                .get(number - 1)
                .node()
                .state();
    }

    private long lost() {
        return world.blockingMetadata.read(new Query.ListNodes()).stream()
                .filter(usage -> usage.node().state() == NodeState.LOST)
                .count();
    }
}
