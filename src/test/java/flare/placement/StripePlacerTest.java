package flare.placement;

import static flare.placement.StripeLayouts.countPerZone;
import static flare.placement.StripeLayouts.parse;
import static flare.placement.StripeLayouts.stripeId;
import static org.assertj.core.api.Assertions.assertThat;

import flare.config.PlacementSettings.Strategy;
import flare.model.NodeId;
import flare.model.layout.Coding;
import flare.model.layout.StripeCapacity;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class StripePlacerTest {

    private static final int STRIPES = 4_000;

    private final StripePlacer placer = new StripePlacer();

    @ParameterizedTest
    @EnumSource
    void choosesAsManyDistinctNodesAsTheLimitsAllow(Strategy strategy) {
        for (int seed = 0; seed < 2_000; seed++) {
            Random random = new Random(seed);
            List<Candidate> layout = StripeLayouts.random(random, 3);
            placer.setMap(new PlacementMap(layout));
            int zoneLimit = 1 + random.nextInt(5);
            int count = 1 + random.nextInt(10);
            NodeId holder = layout.get(random.nextInt(layout.size())).node();
            ExcludedNodes excluded = new ExcludedNodes(Set.of(holder), Set.of(new NodeId(2)));
            List<NodeId> eligible = layout.stream()
                    .filter(node -> node.usable() && !excluded.contains(node.node()))
                    .map(Candidate::node)
                    .toList();

            List<NodeId> nodes = placer.place(
                    strategy,
                    stripeId(seed),
                    zoneLimit,
                    new PlacementRequest(count, excluded, node -> node.value() % 5 == 0));

            long slots = countPerZone(layout, with(eligible, holder)).stream()
                    .mapToLong(inZone -> Math.min(inZone, zoneLimit))
                    .sum();
            assertThat(nodes)
                    .as("seed %d", seed)
                    .doesNotHaveDuplicates()
                    .isSubsetOf(eligible)
                    .hasSize((int) Math.min(count, slots - 1));
            assertThat(countPerZone(layout, with(nodes, holder)))
                    .as("seed %d", seed)
                    .allMatch(shards -> shards <= zoneLimit);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "4 4 8 8 8 8 16 16, 3, 5",
        "4 4 8 8 8 8 16 16, 4, 6",
        "1 2 3 4 5 6 7 8 9 10 11 12, 4, 6",
        "4 8 16 / 8 8 12 / 4 4 4 16, 4, 2",
        "16 16 16 / 4 4 / 8 8 / 4 8 / 4, 4, 2"
    })
    void fillsUnequalDisksToTheirUsableSpace(String layout, int data, int zoneLimit) {
        assertThat(filledFraction(Strategy.ROUND_ROBIN, parse(layout), new Coding(data, 2), zoneLimit))
                .isGreaterThan(0.995);
        assertThat(filledFraction(Strategy.CONSISTENT_HASH, parse(layout), new Coding(data, 2), zoneLimit))
                .isGreaterThan(0.9);
    }

    @Test
    void roundRobinReachesTheUsableSpaceOfRandomLayouts() {
        for (int seed = 0; seed < 25; seed++) {
            List<Candidate> layout = StripeLayouts.random(new Random(seed * 7919L), 8);
            placer.setMap(new PlacementMap(layout));
            int zoneLimit = placer.slots(2) >= 5 ? 2 : 5;
            assertThat(filledFraction(Strategy.ROUND_ROBIN, layout, new Coding(3, 2), zoneLimit))
                    .as("seed %d", seed)
                    .isGreaterThan(0.99);
        }
    }

    @ParameterizedTest
    @EnumSource
    void spreadsParityOverTheNodes(Strategy strategy) {
        placer.setMap(new PlacementMap(parse("1 1 / 1 1 / 1 1 / 1 1")));
        int[] parity = new int[8];
        for (int stripe = 0; stripe < STRIPES; stripe++) {
            place(strategy, stripe, 6, 2).subList(4, 6).forEach(node -> parity[node.value() - 1]++);
        }
        int fair = STRIPES * 2 / 8;
        assertThat(Arrays.stream(parity)).allMatch(shards -> Math.abs(shards - fair) < fair * 0.15);
    }

    @ParameterizedTest
    @EnumSource
    void narrowsTheStripeWhileOneOfThreeMachinesIsDown(Strategy strategy) {
        List<Candidate> layout = parse("1 1 1 / 1 1 1 / 1 1 1");
        placer.setMap(new PlacementMap(layout));
        assertThat(placer.slots(2)).isEqualTo(6);
        assertThat(countPerZone(layout, place(strategy, 1, 6, 2))).containsExactly(2L, 2L, 2L);

        placer.setMap(new PlacementMap(layout.stream()
                .map(node ->
                        Candidates.of(node.node(), node.zone(), 1, !node.zone().equals("zone-0")))
                .toList()));
        assertThat(placer.slots(2)).isEqualTo(4);
        assertThat(placer.slots(6)).isEqualTo(6);
        assertThat(place(strategy, 2, 6, 2)).hasSize(4).allMatch(node -> node.value() > 3);
    }

    @ParameterizedTest
    @EnumSource
    void usesASlowNodeOnlyIfTheStripeNeedsIt(Strategy strategy) {
        placer.setMap(new PlacementMap(parse("9 1 1 / 9 1")));
        Set<NodeId> slow = Set.of(new NodeId(1), new NodeId(4));
        assertThat(placer.place(strategy, stripeId(1), 2, new PlacementRequest(4, ExcludedNodes.NONE, slow::contains)))
                .extracting(NodeId::value)
                .containsExactlyInAnyOrder(2, 3, 4, 5);
    }

    @Test
    void consistentHashMovesOnlyTheShareOfANewNode() {
        placer.setMap(new PlacementMap(parse("1 1 1 1 1 1 1 1 1")));
        List<List<NodeId>> before = IntStream.range(0, 500)
                .mapToObj(stripe -> place(Strategy.CONSISTENT_HASH, stripe, 6, 6))
                .toList();
        placer.setMap(new PlacementMap(parse("1 1 1 1 1 1 1 1 1 1")));
        for (int stripe = 0; stripe < before.size(); stripe++) {
            assertThat(place(Strategy.CONSISTENT_HASH, stripe, 6, 6))
                    .isSubsetOf(with(before.get(stripe), new NodeId(10)));
        }
    }

    /** Returns the fraction of the usable space that is filled when the first disk is full. Weights are disk sizes. */
    private double filledFraction(Strategy strategy, List<Candidate> layout, Coding coding, int zoneLimit) {
        long unit = 1L << 30;
        placer.setMap(new PlacementMap(layout));
        List<NodeId> shards = new ArrayList<>();
        IntStream.range(0, STRIPES)
                .forEach(stripe -> shards.addAll(place(strategy, stripe, coding.width(), zoneLimit)));
        assertThat(shards).hasSize(STRIPES * coding.width());
        List<Candidate> usable = layout.stream().filter(Candidate::usable).toList();
        double shardBytes = usable.stream()
                .mapToDouble(node -> node.weight() * unit / Collections.frequency(shards, node.node()))
                .min()
                .orElseThrow();
        List<StripeCapacity.Disk> disks = usable.stream()
                .map(node -> new StripeCapacity.Disk(node.zone(), (long) (node.weight() * unit)))
                .toList();
        return shardBytes * STRIPES * coding.data() / StripeCapacity.usableBytes(disks, coding, zoneLimit);
    }

    private List<NodeId> place(Strategy strategy, int stripe, int count, int zoneLimit) {
        return placer.place(strategy, stripeId(stripe), zoneLimit, PlacementRequest.of(count, ExcludedNodes.NONE));
    }

    private static List<NodeId> with(List<NodeId> nodes, NodeId added) {
        List<NodeId> all = new ArrayList<>(nodes);
        all.add(added);
        return all;
    }
}
