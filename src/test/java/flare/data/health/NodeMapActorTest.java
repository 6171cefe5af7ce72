package flare.data.health;

import static org.assertj.core.api.Assertions.assertThat;

import flare.config.HealthSettings;
import flare.data.DataNode.DiskState;
import flare.data.health.NodeView.Health;
import flare.model.NodeId;
import flare.model.NodeInfo;
import flare.model.NodeState;
import flare.placement.Candidate;
import flare.placement.Candidates;
import flare.placement.PlacementActor;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.FishingOutcomes;
import org.apache.pekko.actor.testkit.typed.javadsl.ManualTime;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Uses a manual clock. Advancing it by one interval triggers a probe. */
@Tag("slow")
class NodeMapActorTest {

    private static final DiskSpace ROOM = new DiskSpace(70, 100, 5, 1, "");
    private static final HealthSettings SETTINGS =
            new HealthSettings(Duration.ofSeconds(10), Duration.ofSeconds(4), 3, 2);
    private static final NodeInfo ONE = node(1, 5);
    private static final NodeInfo TWO = node(2, 5);

    private final ActorTestKit kit = ActorTestKit.create(ManualTime.config());
    private final ManualTime time = ManualTime.get(kit.system());
    private final TestProbe<PlacementActor.Command> placement = kit.createTestProbe();
    private final AtomicInteger changes = new AtomicInteger();
    private final NodeMap map = new NodeMap(changes::incrementAndGet);
    private final Map<NodeId, Supplier<CompletionStage<Probe>>> answers = new ConcurrentHashMap<>();
    private final List<URI> asked = new CopyOnWriteArrayList<>();
    private final ActorRef<NodeMapActor.Command> actor =
            kit.spawn(NodeMapActor.create(map, placement.ref(), this::probe, SETTINGS));

    @AfterEach
    void stop() {
        kit.shutdownTestKit();
    }

    @Test
    void offersANodeOnlyAfterItsFirstSuccessfulProbe() {
        answers.put(ONE.id(), CompletableFuture::new);
        list(ONE);
        assertThat(candidates()).containsExactly(candidate(ONE, false));
        // Wait for the probe, or its timer could start after the clock has been advanced.
        Awaitility.await().until(() -> !asked.isEmpty());
        answer(ONE, DiskState.OK);
        time.timePasses(SETTINGS.timeout());
        tick();
        assertThat(candidates()).containsExactly(candidate(ONE, true));
        assertThat(usableNodes()).isEqualTo(1);
        assertThat(map.find(ONE.id()).orElseThrow().space().freeBytes()).isEqualTo(70);
    }

    @Test
    void aDiskThatIsOutOfServiceIsUnresponsiveAfterOneProbe() {
        healthy(ONE);
        answers.put(ONE.id(), () -> CompletableFuture.failedStage(new Prober.OfflineException("/mnt/disk3 failed")));
        tick();
        assertThat(candidates()).containsExactly(candidate(ONE, false));
        assertThat(map.find(ONE.id()).orElseThrow())
                .matches(NodeView::isUnresponsive)
                .returns("/mnt/disk3 failed", NodeView::reason);
    }

    @Test
    void aStoppingNodeIsUnusableAfterOneProbeButRespondsUntilItsPortCloses() {
        healthy(ONE);
        answers.put(ONE.id(), () -> CompletableFuture.failedStage(new Prober.OfflineException(Prober.STOPPING)));
        tick();
        assertThat(candidates()).singleElement().matches(node -> node.stopping() && !node.usable());
        assertThat(map.find(ONE.id()).orElseThrow().isUnresponsive()).isFalse();

        answers.put(ONE.id(), () -> CompletableFuture.failedStage(new IllegalStateException("Connection refused")));
        tick();
        assertThat(candidates()).containsExactly(candidate(ONE, false));
    }

    @Test
    void reportsAChangeOfHealthButNotAnUnchangedProbe() {
        healthy(ONE);
        int before = changes.get();

        tick();
        assertThat(changes).hasValue(before);

        answer(ONE, DiskState.FAILED);
        tick();
        Awaitility.await().until(() -> changes.get() == before + 1);
    }

    @Test
    void takesSeveralFailuresToTurnUnhealthyAndSeveralSuccessesToRecover() {
        healthy(ONE);
        fail(ONE);
        tick();
        tick();
        assertThat(usableNodes()).isEqualTo(1);
        tick();
        awaitHealth(ONE, Health.UNHEALTHY);
        assertThat(candidates()).containsExactly(candidate(ONE, false));
        assertThat(map.find(ONE.id()).orElseThrow().reason()).contains("refused by test");
        assertThat(map.find(ONE.id()).orElseThrow().responding()).isFalse();
        answer(ONE, DiskState.OK);
        tick();
        assertThat(usableNodes()).isZero();
        tick();
        awaitHealth(ONE, Health.HEALTHY);
        assertThat(candidates()).containsExactly(candidate(ONE, true));
    }

    @Test
    void aSuccessResetsTheFailureCount() {
        healthy(ONE);
        for (int i = 0; i < 4; i++) {
            fail(ONE);
            tick();
            tick();
            answer(ONE, DiskState.OK);
            tick();
        }
        placement.expectNoMessage();
        assertThat(usableNodes()).isEqualTo(1);
    }

    @Test
    void aSlowResponseIsAFailureAndIsIgnoredWhenItArrives() {
        healthy(ONE);
        CompletableFuture<Probe> late = new CompletableFuture<>();
        answers.put(ONE.id(), () -> late);
        for (int i = 0; i < 3; i++) {
            tick();
            time.timePasses(SETTINGS.timeout());
        }
        awaitHealth(ONE, Health.UNHEALTHY);
        assertThat(map.find(ONE.id()).orElseThrow().reason()).contains("within 4 s");
        candidates();
        late.complete(good(ONE, DiskState.OK));
        placement.expectNoMessage();
    }

    @Test
    void aFullNodeStaysHealthyButGetsNoCopies() {
        healthy(ONE);
        answer(ONE, DiskState.FULL);
        tick();
        assertThat(candidates()).containsExactly(candidate(ONE, false));
        NodeView view = map.find(ONE.id()).orElseThrow();
        assertThat(view.health()).isEqualTo(Health.HEALTHY);
        assertThat(view.reason()).isEqualTo("full");
    }

    @Test
    void aFailedDiskMakesTheNodeUnhealthyImmediately() {
        healthy(ONE);
        answer(ONE, DiskState.FAILED);
        tick();
        assertThat(candidates()).containsExactly(candidate(ONE, false));
        NodeView view = map.find(ONE.id()).orElseThrow();
        assertThat(view.reason()).isEqualTo("disk failed");
        assertThat(view.responding()).isTrue();
        assertThat(view.diskFailed()).isTrue();
        list(with(ONE, NodeState.DRAINING));
        Awaitility.await()
                .untilAsserted(() -> assertThat(map.find(ONE.id()).orElseThrow().reason())
                        .startsWith(
                                "disk failed; its copies are being rebuilt on other nodes; when it has no copies left, run"
                                        + " 'flare node lost 1', then 'flare node remove 1'"));
        fail(ONE);
        for (int i = 0; i < 3; i++) {
            tick();
        }
        Awaitility.await()
                .untilAsserted(() -> assertThat(map.find(ONE.id()).orElseThrow().diskFailed())
                        .isFalse());
    }

    @Test
    void aWrongIdentityMakesTheNodeUnhealthyImmediatelyAndIsReported() {
        healthy(ONE);
        UUID stranger = new UUID(9, 9);
        answers.put(ONE.id(), () -> CompletableFuture.completedStage(new Probe(stranger, 5, ROOM, DiskState.OK)));
        tick();
        assertThat(candidates()).containsExactly(candidate(ONE, false));
        NodeView view = map.find(ONE.id()).orElseThrow();
        assertThat(view.reason())
                .contains("a different node responds", "disk was replaced")
                .doesNotContain(stranger.toString());
        assertThat(view.responding()).isFalse();
    }

    @Test
    void anIncarnationBelowTheRecordedOneIsARestoredDisk() {
        healthy(ONE);
        answers.put(ONE.id(), () -> CompletableFuture.completedStage(new Probe(ONE.uuid(), 4, ROOM, DiskState.OK)));
        tick();
        assertThat(candidates()).containsExactly(candidate(ONE, false));
        assertThat(map.find(ONE.id()).orElseThrow().reason())
                .contains("restored from an older copy: its start count (incarnation) is 4");
    }

    @Test
    void probesDrainingAndLostNodesWithoutOfferingThemAndIgnoresRemovedNodes() {
        healthy(ONE);
        list(with(ONE, NodeState.DRAINING));
        assertThat(candidates()).containsExactly(candidate(ONE, false));
        assertThat(map.find(ONE.id()).orElseThrow().reason()).isEqualTo("draining");
        list(with(ONE, NodeState.LOST));
        Awaitility.await().until(() -> map.find(ONE.id()).orElseThrow().reason().equals("lost"));
        fail(ONE);
        for (int i = 0; i < 3; i++) {
            tick();
        }
        awaitHealth(ONE, Health.UNHEALTHY);
        assertThat(map.find(ONE.id()).orElseThrow().reason()).contains("lost: ", "refused by test");
        answer(ONE, DiskState.OK);
        tick();
        tick();
        awaitHealth(ONE, Health.HEALTHY);
        assertThat(usableNodes()).isZero();
        placement.expectNoMessage();
        list(with(ONE, NodeState.REMOVED));
        Awaitility.await().until(() -> map.find(ONE.id()).orElseThrow().reason().equals("removed"));
        asked.clear();
        tick();
        assertThat(asked).isEmpty();
    }

    @Test
    void doesNotOfferADistrustedNodeEvenIfItIsHealthy() {
        healthy(ONE);
        actor.tell(new NodeMapActor.Distrust(ONE.id(), "two processes"));
        assertThat(candidates()).containsExactly(candidate(ONE, false));
        assertThat(map.find(ONE.id()).orElseThrow().reason()).isEqualTo("two processes");
        tick();
        placement.expectNoMessage();
        actor.tell(new NodeMapActor.Trust(ONE.id()));
        assertThat(candidates()).containsExactly(candidate(ONE, true));
    }

    @Test
    void followsANodeToItsNewAddress() {
        healthy(ONE);
        NodeInfo moved = new NodeInfo(ONE.id(), ONE.uuid(), URI.create("http://moved:1"), "z", 1, 5, NodeState.ACTIVE);
        list(moved);
        asked.clear();
        Awaitility.await().until(() -> {
            tick();
            return asked.contains(moved.url());
        });
    }

    @Test
    void treatsAProberExceptionAsAFailedProbeAndKeepsProbing() {
        healthy(ONE);
        answers.put(ONE.id(), () -> {
            throw new IllegalStateException("thrown by test");
        });
        for (int i = 0; i < 3; i++) {
            tick();
        }
        awaitHealth(ONE, Health.UNHEALTHY);
        answer(ONE, DiskState.OK);
        tick();
        tick();
        awaitHealth(ONE, Health.HEALTHY);
    }

    @Test
    void aFailingNodeDoesNotAffectTheOthers() {
        answer(ONE, DiskState.OK);
        answer(TWO, DiskState.OK);
        list(ONE, TWO);
        tick();
        Awaitility.await().until(() -> usableNodes() == 2);
        fail(TWO);
        for (int i = 0; i < 3; i++) {
            tick();
        }
        awaitHealth(TWO, Health.UNHEALTHY);
        assertThat(map.find(ONE.id()).orElseThrow().usable()).isTrue();
    }

    private CompletionStage<Probe> probe(NodeInfo node) {
        asked.add(node.url());
        return Objects.requireNonNull(answers.get(node.id())).get();
    }

    private void healthy(NodeInfo node) {
        answer(node, DiskState.OK);
        list(node);
        tick();
        Awaitility.await().until(() -> usableNodes() == 1);
        placement.fishForMessage(
                Duration.ofSeconds(3),
                command -> command.equals(new PlacementActor.CandidatesChanged(List.of(candidate(node, true))))
                        ? FishingOutcomes.complete()
                        : FishingOutcomes.continueAndIgnore());
    }

    /** Advances the clock by one interval and waits until the probe's result has been processed. */
    private void tick() {
        time.timePasses(SETTINGS.interval());
        settle();
    }

    /** Waits long enough for a response to reach the health actor, and for its result to reach the parent. */
    private void settle() {
        kit.createTestProbe().expectNoMessage(Duration.ofMillis(30));
    }

    private void list(NodeInfo... nodes) {
        actor.tell(new NodeMapActor.NodesListed(List.of(nodes)));
        settle();
    }

    private void answer(NodeInfo node, DiskState disk) {
        answers.put(node.id(), () -> CompletableFuture.completedStage(good(node, disk)));
    }

    private void fail(NodeInfo node) {
        answers.put(node.id(), () -> CompletableFuture.failedStage(new IllegalStateException("refused by test")));
    }

    private void awaitHealth(NodeInfo node, Health health) {
        Awaitility.await().until(() -> map.find(node.id()).orElseThrow().health() == health);
    }

    private List<Candidate> candidates() {
        return placement
                .expectMessageClass(PlacementActor.CandidatesChanged.class)
                .candidates();
    }

    private static Probe good(NodeInfo node, DiskState disk) {
        return new Probe(node.uuid(), node.incarnation(), ROOM, disk);
    }

    private long usableNodes() {
        return map.nodes().stream().filter(NodeView::usable).count();
    }

    private static Candidate candidate(NodeInfo node, boolean usable) {
        return Candidates.of(node.id(), node.zone(), node.weight(), usable);
    }

    private static NodeInfo node(int id, long incarnation) {
        return new NodeInfo(
                new NodeId(id), new UUID(0, id), URI.create("http://n" + id), "z", 1, incarnation, NodeState.ACTIVE);
    }

    private static NodeInfo with(NodeInfo node, NodeState state) {
        return new NodeInfo(node.id(), node.uuid(), node.url(), node.zone(), node.weight(), node.incarnation(), state);
    }
}
