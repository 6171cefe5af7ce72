package flare.placement;

import static flare.placement.StripeLayouts.stripeId;
import static org.assertj.core.api.Assertions.assertThat;

import flare.config.PlacementSettings.Strategy;
import flare.model.ChunkId;
import flare.model.DiskClass;
import flare.model.NodeId;
import flare.model.layout.ChunkRecord;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the placement on three disks, each with three data nodes. */
class SharedDiskTest {

    static final List<Candidate> LAYOUT = IntStream.rangeClosed(1, 9)
            .mapToObj(node ->
                    new Candidate(new NodeId(node), "", "disk-" + (node - 1) / 3, 1, true, false, DiskClass.DEFAULT))
            .toList();

    private static final PlacementRequest THREE_COPIES = PlacementRequest.of(3, ExcludedNodes.NONE);

    private final PlacementMap map = new PlacementMap(LAYOUT);

    @Test
    void copiesGoToDifferentDisks() {
        LeastChosen leastChosen = new LeastChosen(map);
        for (int chunk = 0; chunk < 50; chunk++) {
            assertThat(disks(leastChosen.choose(THREE_COPIES))).containsExactly(0, 1, 2);
            assertThat(disks(Rendezvous.choose(stripeId(chunk), THREE_COPIES, map)))
                    .containsExactly(0, 1, 2);
        }
        assertThat(map.isRotationFair()).isFalse();
    }

    @ParameterizedTest
    @EnumSource
    void shardsAreSpreadEvenlyEvenIfADiskIsSlow(Strategy strategy) {
        StripePlacer placer = new StripePlacer();
        placer.setMap(map);
        for (int stripe = 0; stripe < 50; stripe++) {
            int lastSlow = stripe % 2 * 3;
            PlacementRequest request = new PlacementRequest(6, ExcludedNodes.NONE, node -> node.value() <= lastSlow);
            assertThat(disks(placer.place(strategy, stripeId(stripe), 6, request)))
                    .containsExactly(0, 0, 1, 1, 2, 2);
        }
    }

    @ParameterizedTest
    @EnumSource
    void aRebuiltShardGoesToTheDiskWithTheFewest(Strategy strategy) {
        StripePlacer placer = new StripePlacer();
        placer.setMap(map);
        ExcludedNodes holders = new ExcludedNodes(Set.copyOf(nodes(1, 2, 4, 5, 7)), Set.of());
        for (int stripe = 0; stripe < 20; stripe++) {
            assertThat(disks(placer.place(strategy, stripeId(stripe), 6, PlacementRequest.of(1, holders))))
                    .containsExactly(2);
        }
    }

    @ParameterizedTest
    @EnumSource
    void rebalancingSeparatesCopiesAndKeepsThemApart(Strategy strategy) {
        ChunkId id = stripeId(1);
        List<NodeId> holders = new ArrayList<>(nodes(1, 2, 3));
        // The nodes of the first disk are the emptiest, so usage alone would keep the copies there.
        RebalancePlan plan = new RebalancePlan(
                strategy,
                LAYOUT.stream()
                        .map(node -> new RebalancePlan.Fill(node, node.node().value() * 1_000L))
                        .toList());
        for (int pass = 0; pass < 10; pass++) {
            Optional<RebalancePlan.Move> next = plan.move(new ChunkRecord(id, 1, 0, holders));
            next.ifPresent(move -> holders.set(holders.indexOf(move.from()), move.to()));
        }

        assertThat(disks(holders)).containsExactly(0, 1, 2);
        assertThat(plan.move(new ChunkRecord(id, 1, 0, holders))).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void theSurplusCopyIsOneThatSharesADisk(Strategy strategy) {
        RebalancePlan plan = new RebalancePlan(
                strategy,
                LAYOUT.stream()
                        .map(node -> new RebalancePlan.Fill(node, node.node().value() * 1_000L))
                        .toList());
        List<NodeId> copies = nodes(1, 2, 4, 7);
        for (int chunk = 0; chunk < 20; chunk++) {
            assertThat(plan.chooseSurplusCopy(new ChunkRecord(stripeId(chunk), 1, 0, copies), copies, 3))
                    .isIn(nodes(1, 2));
        }
    }

    private static List<NodeId> nodes(int... ids) {
        return IntStream.of(ids).mapToObj(NodeId::new).toList();
    }

    static List<Integer> disks(Collection<NodeId> nodes) {
        return nodes.stream().map(node -> (node.value() - 1) / 3).sorted().toList();
    }
}
