package flare.placement;

import static org.assertj.core.api.Assertions.assertThat;

import flare.config.PlacementSettings.Strategy;
import flare.model.BlobId;
import flare.model.ChunkId;
import flare.model.DiskClass;
import flare.model.NodeId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.BehaviorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class PlacementActorTest {

    private final AtomicLong nanos = new AtomicLong();
    private final SlowNodeTracker pace = new SlowNodeTracker("writes", nanos::get, NodeId::toString);
    private final BehaviorTestKit<PlacementActor.Command> actor =
            BehaviorTestKit.create(PlacementActor.create(Strategy.ROUND_ROBIN, pace));

    @Test
    void hasAHandlerForEachCommand() {
        TestInbox<PlacementActor.Placed> inbox = TestInbox.create();
        List<PlacementActor.Command> one = List.of(
                new PlacementActor.Place(chunk(0), 1, ExcludedNodes.NONE, inbox.getRef()),
                new PlacementActor.PlaceStripe(chunk(0), 3, 1, ExcludedNodes.NONE, inbox.getRef()),
                new PlacementActor.CountSlots(1, TestInbox.<Integer>create().getRef()),
                new PlacementActor.InClass(
                        DiskClass.HDD,
                        new PlacementActor.CountSlots(
                                1, TestInbox.<Integer>create().getRef())),
                new PlacementActor.CandidatesChanged(List.of()),
                new PlacementActor.StrategyChanged(Strategy.ROUND_ROBIN));
        assertThat(one.stream().<Class<?>>map(Object::getClass))
                .containsExactlyInAnyOrderElementsOf(
                        Stream.of(PlacementActor.Command.class, PlacementActor.Request.class)
                                .<Class<?>>flatMap(type -> Stream.of(type.getPermittedSubclasses()))
                                .filter(Class::isRecord)
                                .toList());
        one.forEach(actor::run);
    }

    @Test
    void returnsNoNodesBeforeAnyAreKnown() {
        assertThat(place(chunk(0), 2)).isEmpty();
    }

    @Test
    void placesStripesOnTheCurrentCandidates() {
        know(usable(1, "a"), usable(2, "a"), usable(3, "b"), unusable(4, "c"));
        TestInbox<Integer> slots = TestInbox.create();
        actor.run(new PlacementActor.CountSlots(1, slots.getRef()));
        slots.expectMessage(2);
        TestInbox<PlacementActor.Placed> placed = TestInbox.create();
        ExcludedNodes holder = new ExcludedNodes(Set.of(new NodeId(1)), Set.of());
        actor.run(new PlacementActor.PlaceStripe(chunk(0), 3, 1, holder, placed.getRef()));
        placed.expectMessage(new PlacementActor.Placed(ids(3)));
    }

    @Test
    void usesAStoppingNodeOnlyForAStripeThatNeedsIt() {
        know(usable(1, "a"), usable(2, "b"), new Candidate(new NodeId(3), "c", "", 1, false, true, DiskClass.DEFAULT));
        TestInbox<Integer> slots = TestInbox.create();
        actor.run(new PlacementActor.CountSlots(1, slots.getRef()));
        slots.expectMessage(2);
        assertThat(place(chunk(0), 3)).containsExactlyInAnyOrderElementsOf(ids(1, 2));
        TestInbox<PlacementActor.Placed> placed = TestInbox.create();
        for (List<NodeId> expected : List.of(ids(1, 2), ids(1, 2, 3))) {
            actor.run(
                    new PlacementActor.PlaceStripe(chunk(0), expected.size(), 1, ExcludedNodes.NONE, placed.getRef()));
            assertThat(placed.receiveMessage().nodes()).containsExactlyInAnyOrderElementsOf(expected);
        }
    }

    @Test
    void rotatesThroughHealthyNodes() {
        know(usable(1, "a"), usable(2, "b"), usable(3, "c"));
        assertThat(place(chunk(0), 1)).isEqualTo(ids(1));
        assertThat(place(chunk(1), 1)).isEqualTo(ids(2));
        assertThat(place(chunk(2), 1)).isEqualTo(ids(3));
        assertThat(place(chunk(3), 1)).isEqualTo(ids(1));
        assertThat(place(chunk(4), 2)).isEqualTo(ids(2, 3));
        assertThat(place(chunk(5), 2)).isEqualTo(ids(3, 1));
    }

    @Test
    void skipsNodesThatAreNotUsable() {
        know(usable(1, "a"), unusable(2, "b"), usable(3, "c"));
        assertThat(place(chunk(0), 3)).isEqualTo(ids(1, 3));
        assertThat(place(chunk(1), 1)).isEqualTo(ids(3));
        assertThat(place(chunk(2), 1)).isEqualTo(ids(1));
    }

    @Test
    void skipsSlowNodeIfItsZoneHasAnother() {
        know(usable(1, "a"), usable(2, "a"), usable(3, "b"));
        for (int i = 0; i < 8; i++) {
            pace.recordTransfer(new NodeId(1), true);
            pace.recordTransfer(new NodeId(3), true);
        }
        assertThat(place(chunk(0), 1)).isEqualTo(ids(2));
        assertThat(place(chunk(1), 2)).isEqualTo(ids(2, 3));
        assertThat(place(chunk(2), 3)).isEqualTo(ids(2, 3, 1));
    }

    @Test
    void recoveredNodeGetsOnlyItsShare() {
        know(usable(1, "a"), usable(2, "a"), usable(3, "b"));
        for (int i = 0; i < 8; i++) {
            pace.recordTransfer(new NodeId(1), true);
        }
        for (int i = 0; i < 100; i++) {
            assertThat(place(chunk(i), 2)).isEqualTo(ids(2, 3));
        }
        for (int i = 0; i < 8; i++) {
            pace.recordTransfer(new NodeId(1), false);
        }
        long again = IntStream.range(0, 20)
                .filter(i -> place(chunk(i), 2).contains(new NodeId(1)))
                .count();
        assertThat(again).isBetween(10L, 11L);
    }

    @Test
    void otherNodesShareTheCopiesOfSlowNode() {
        know(IntStream.rangeClosed(1, 6).mapToObj(i -> usable(i, "zone-" + i)).toArray(Candidate[]::new));
        for (int i = 0; i < 8; i++) {
            pace.recordTransfer(new NodeId(3), true);
        }
        Map<NodeId, Integer> copies = new HashMap<>();
        for (int i = 0; i < 500; i++) {
            place(chunk(i), 3).forEach(node -> copies.merge(node, 1, Integer::sum));
        }
        assertThat(copies)
                .containsOnlyKeys(ids(1, 2, 4, 5, 6))
                .allSatisfy((node, count) -> assertThat(count).isEqualTo(300));
    }

    @Test
    void recoveredNodeAloneInItsZoneGetsOnlyItsShare() {
        know(usable(1, "a"), usable(2, "a"), usable(3, "a"), usable(4, "b"), usable(5, "c"));
        NodeId alone = new NodeId(5);
        for (int i = 0; i < 8; i++) {
            pace.recordTransfer(alone, true);
        }
        for (int i = 0; i < 100; i++) {
            assertThat(place(chunk(i), 2)).doesNotContain(alone);
        }
        for (int i = 0; i < 8; i++) {
            pace.recordTransfer(alone, false);
        }
        long again = IntStream.range(0, 50)
                .filter(i -> place(chunk(i), 2).contains(alone))
                .count();
        assertThat(again).isBetween(24L, 26L);
    }

    @ParameterizedTest
    @EnumSource
    void detectsRecoveryQuicklyRegardlessOfNodeCount(Strategy strategy) {
        know(IntStream.rangeClosed(1, 100).mapToObj(i -> usable(i, "a")).toArray(Candidate[]::new));
        actor.run(new PlacementActor.StrategyChanged(strategy));
        NodeId late = new NodeId(50);
        for (int i = 0; i < 8; i++) {
            pace.recordTransfer(late, true);
        }
        int chunks = 0;
        while (pace.lags(late) && chunks < 10_000) {
            nanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(10));
            // Place a copy for healing, which reports no transfer result.
            place(chunk(chunks), 1, new NodeId(1));
            for (NodeId node : place(chunk(chunks++), 3)) {
                pace.beginsTrial(node);
                pace.recordTransfer(node, false);
            }
        }
        assertThat(chunks).isLessThan(1_000);
    }

    @ParameterizedTest
    @EnumSource
    void sharesFollowWeights(Strategy strategy) {
        know(
                Candidates.of(new NodeId(1), "a", 2, true),
                Candidates.of(new NodeId(2), "b", 1, true),
                Candidates.of(new NodeId(3), "c", 0.5, true),
                Candidates.of(new NodeId(4), "d", 0.5, true));
        actor.run(new PlacementActor.StrategyChanged(strategy));
        Map<NodeId, Integer> copies = new HashMap<>();
        for (int i = 0; i < 4_000; i++) {
            place(chunk(i), 1).forEach(node -> copies.merge(node, 1, Integer::sum));
        }
        assertThat(copies.get(new NodeId(1))).isBetween(1_900, 2_100);
        assertThat(copies.get(new NodeId(2))).isBetween(900, 1_100);
        assertThat(copies.get(new NodeId(3))).isBetween(430, 570);
        assertThat(copies.get(new NodeId(4))).isBetween(430, 570);
    }

    @Test
    void returnsFewerNodesIfTooFewExist() {
        know(usable(1, "a"));
        assertThat(place(chunk(0), 3)).isEqualTo(ids(1));
    }

    @Test
    void prefersDistinctZones() {
        know(usable(1, "a"), usable(2, "a"), usable(3, "a"), usable(4, "b"));
        assertThat(place(chunk(0), 2)).isEqualTo(ids(1, 4));
        assertThat(place(chunk(1), 2)).isEqualTo(ids(2, 4));
        assertThat(place(chunk(2), 3)).isEqualTo(ids(3, 4, 1));
    }

    @Test
    void avoidsNodesAndZonesThatAlreadyHaveACopy() {
        know(usable(1, "a"), usable(2, "a"), usable(3, "b"));
        assertThat(place(chunk(0), 1, new NodeId(1))).isEqualTo(ids(3));
        assertThat(place(chunk(0), 1, new NodeId(3), new NodeId(1))).isEqualTo(ids(2));
        assertThat(place(chunk(0), 3, new NodeId(1), new NodeId(2), new NodeId(3)))
                .isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void replacementCopyStaysInItsZone(Strategy strategy) {
        know(unusable(1, "a"), usable(2, "a"), usable(3, "b"), usable(4, "b"));
        actor.run(new PlacementActor.StrategyChanged(strategy));
        for (int i = 0; i < 1_000; i++) {
            NodeId staying = new NodeId(3 + i % 2);
            assertThat(place(chunk(i), 1, new ExcludedNodes(Set.of(staying), Set.of(new NodeId(1)))))
                    .isEqualTo(ids(2));
        }
    }

    @ParameterizedTest
    @EnumSource
    void replacementCopiesGoToTheRemainingZones(Strategy strategy) {
        know(usable(1, "a"), usable(2, "a"), usable(3, "b"), usable(4, "b"), usable(5, "c"), usable(6, "c"));
        actor.run(new PlacementActor.StrategyChanged(strategy));
        for (int i = 0; i < 1_000; i++) {
            assertThat(place(chunk(i), 1, new ExcludedNodes(Set.copyOf(ids(3, 5)), Set.copyOf(ids(1)))))
                    .isEqualTo(ids(2));
            assertThat(place(chunk(i), 2, new ExcludedNodes(Set.copyOf(ids(5)), Set.copyOf(ids(1, 3)))))
                    .containsExactlyInAnyOrderElementsOf(ids(2, 4));
            assertThat(place(chunk(i), 3, new ExcludedNodes(Set.of(), Set.copyOf(ids(1, 3, 5)))))
                    .containsExactlyInAnyOrderElementsOf(ids(2, 4, 6));
        }
    }

    @Test
    void sharesTheCopiesOfALostNodeEvenly() {
        know(usable(1, "a"), usable(2, "b"), usable(3, "c"), usable(4, "d"));
        Map<NodeId, Integer> copies = new HashMap<>();
        for (int i = 0; i < 400; i++) {
            // Node 5 was lost, and its neighbors hold the other copies of its chunks.
            NodeId other = new NodeId(i % 2 == 0 ? 1 : 4);
            place(chunk(i), 1, other).forEach(node -> copies.merge(node, 1, Integer::sum));
        }
        assertThat(copies)
                .hasSize(4)
                .allSatisfy((node, count) -> assertThat(count).isBetween(99, 101));
    }

    @Test
    void sharesNewCopiesEvenlyAmongTheNodesOfEachZone() {
        know(IntStream.range(0, 9)
                .mapToObj(i -> usable(1 + i, "machine-" + i / 3))
                .toArray(Candidate[]::new));
        Map<NodeId, Integer> copies = new HashMap<>();
        for (int i = 0; i < 300; i++) {
            List<NodeId> nodes = place(chunk(i), 3);
            assertThat(nodes.stream().map(node -> (node.value() - 1) / 3)).containsExactlyInAnyOrder(0, 1, 2);
            nodes.forEach(node -> copies.merge(node, 1, Integer::sum));
        }
        assertThat(copies)
                .hasSize(9)
                .allSatisfy((node, count) -> assertThat(count).isEqualTo(100));
    }

    @Test
    void sharesCopiesEvenlyThoughNodesComeAndGo() {
        Candidate[] nodes = IntStream.range(0, 9)
                .mapToObj(i -> usable(1 + i, "machine-" + i / 3))
                .toArray(Candidate[]::new);
        Map<NodeId, Integer> copies = new HashMap<>();
        for (int i = 0; i < 300; i++) {
            // The last node alternates between usable and full.
            nodes[8] = i % 4 < 2 ? usable(9, "machine-2") : unusable(9, "machine-2");
            know(nodes);
            place(chunk(i), 3).forEach(node -> copies.merge(node, 1, Integer::sum));
        }
        for (int node = 1; node <= 6; node++) {
            assertThat(copies).containsEntry(new NodeId(node), 100);
        }
        assertThat(copies.get(new NodeId(9))).isBetween(40, 100);
    }

    @Test
    void followsTheClustersStrategy() {
        know(usable(1, "a"), usable(2, "b"), usable(3, "c"));
        actor.run(new PlacementActor.StrategyChanged(Strategy.CONSISTENT_HASH));
        List<NodeId> first = place(chunk(7), 2);
        assertThat(first).hasSize(2);
        for (int i = 0; i < 5; i++) {
            assertThat(place(chunk(7), 2)).isEqualTo(first);
        }
    }

    @Test
    void actorPlacementReturnsTheActorsDecision() throws Exception {
        ActorTestKit kit = ActorTestKit.create();
        try {
            var ref = kit.spawn(PlacementActor.create(Strategy.ROUND_ROBIN, pace));
            ref.tell(new PlacementActor.CandidatesChanged(List.of(usable(1, "a"), usable(2, "a"))));
            Placement placement = new ActorPlacement(ref, kit.system());
            assertThat(placement
                            .place(chunk(0), 2, new ExcludedNodes(Set.of(new NodeId(1)), Set.of()))
                            .toCompletableFuture()
                            .get(5, TimeUnit.SECONDS))
                    .isEqualTo(ids(2));
        } finally {
            kit.shutdownTestKit();
        }
    }

    private void know(Candidate... candidates) {
        actor.run(new PlacementActor.CandidatesChanged(List.of(candidates)));
    }

    private List<NodeId> place(ChunkId chunk, int copies, NodeId... holders) {
        return place(chunk, copies, new ExcludedNodes(Set.of(holders), Set.of()));
    }

    private List<NodeId> place(ChunkId chunk, int copies, ExcludedNodes excluded) {
        TestInbox<PlacementActor.Placed> inbox = TestInbox.create();
        actor.run(new PlacementActor.Place(chunk, copies, excluded, inbox.getRef()));
        return inbox.receiveMessage().nodes();
    }

    private static Candidate usable(int node, String zone) {
        return Candidates.of(new NodeId(node), zone, 1, true);
    }

    private static Candidate unusable(int node, String zone) {
        return Candidates.of(new NodeId(node), zone, 1, false);
    }

    private static List<NodeId> ids(int... nodes) {
        return java.util.Arrays.stream(nodes).mapToObj(NodeId::new).toList();
    }

    private static ChunkId chunk(int ordinal) {
        return new ChunkId(new BlobId(1, 1), ordinal);
    }
}
