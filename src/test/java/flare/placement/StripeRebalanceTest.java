package flare.placement;

import static flare.placement.StripeLayouts.countPerZone;
import static flare.placement.StripeLayouts.parse;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import flare.config.PlacementSettings.Strategy;
import flare.model.ChunkId;
import flare.model.NodeId;
import flare.model.layout.ChunkRecord;
import flare.model.layout.Coding;
import flare.model.layout.Shard;
import flare.model.layout.Stripe;
import flare.placement.RebalancePlan.Move;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests {@link RebalancePlan} on stripes, including invariant E4. */
class StripeRebalanceTest {

    private static final Coding CODING = new Coding(4, 2);
    private static final int NO_LIMIT = CODING.width();
    private static final int MAX_PASSES = 30;

    private final List<Stripe> stripes = new ArrayList<>();

    @ParameterizedTest
    @EnumSource
    void growsFromSixDisksToTenWithinTheZoneLimit(Strategy strategy) {
        List<Candidate> layout = parse("4 4 8 / 4 4 8 / 4 4 4 4");
        IntStream.range(0, 1_000).forEach(any -> add(1, 2, 4, 5, 7, 8));

        rebalance(strategy, layout, 2);

        for (Candidate node : layout) {
            assertThat((double) shardsOn(node)).as("%s", node).isCloseTo(node.weight() * 125, withinPercentage(12));
        }
    }

    @ParameterizedTest
    @EnumSource
    void givesALargeDiskOneShardOfEveryStripe(Strategy strategy) {
        List<Candidate> layout = parse("4 4 8 8 8 8 16 16");
        IntStream.range(0, 1_000).forEach(any -> add(1, 2, 3, 4, 5, 6));

        rebalance(strategy, layout, NO_LIMIT);

        for (Candidate node : layout) {
            assertThat((double) shardsOn(node))
                    .as("%s", node)
                    .isCloseTo(Math.min(1_000, node.weight() * 100), withinPercentage(12));
        }
    }

    @ParameterizedTest
    @EnumSource
    void bringsRandomStripesWithinTheLimitsWhereTheNodesAllowIt(Strategy strategy) {
        for (int seed = 0; seed < 100; seed++) {
            Random random = new Random(seed * 7919L);
            List<Candidate> layout = StripeLayouts.random(random, 6);
            stripes.clear();
            IntStream.range(0, 20)
                    .forEach(any -> add(random.ints(6, 1, layout.size() + 1).toArray()));

            rebalance(strategy, layout, 2);

            StripePlacer placer = new StripePlacer();
            placer.setMap(new PlacementMap(layout));
            if (placer.slots(2) >= CODING.width()) {
                assertThat(stripes).as("seed %d", seed).allMatch(stripe -> isWithinLimits(stripe, layout, 2));
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void separatesShardsEvenIfTheTargetIsFuller(Strategy strategy) {
        List<Candidate> layout = parse("100 100 100 / 100 100 / 100 1");
        IntStream.range(0, 5).forEach(any -> add(1, 2, 4, 5, 6, 7));
        Stripe sharedNode = add(1, 1, 4, 5, 6, 7);
        Stripe overLimit = add(1, 2, 3, 4, 5, 6);

        assertThat(plan(strategy, layout).move(sharedNode, 2).orElseThrow().from())
                .isEqualTo(new NodeId(1));
        Move move = plan(strategy, layout).move(overLimit, 2).orElseThrow();
        assertThat(move.from().value()).isBetween(1, 3);
        assertThat(move.to()).isEqualTo(new NodeId(7));
    }

    @ParameterizedTest
    @EnumSource
    void onlySeparatesAStripeThatHasAMissingShard(Strategy strategy) {
        List<Candidate> layout = parse("1 1 1 / 1 1 9 / 1 1 9");
        Stripe unbalanced = withNodes(add(1, 2, 4, 5, 7, 8), 0);
        Stripe overLimit = withNodes(add(1, 2, 3, 4, 5, 7), 5);

        assertThat(plan(strategy, layout).move(unbalanced, 2)).isEmpty();
        assertThat(plan(strategy, layout).move(overLimit, 2).orElseThrow().to().value())
                .isBetween(7, 9);
    }

    @ParameterizedTest
    @EnumSource
    void waitsForHealingToDropAnExcessCopy(Strategy strategy) {
        List<Candidate> layout = parse("1 1 1 / 1 1 / 1 1 1");
        Stripe interrupted = withNodes(add(1, 2, 3, 4, 5, 6), 2, 3, 7);

        assertThat(plan(strategy, layout).move(interrupted, 2)).isEmpty();
        assertThat(plan(strategy, layout).awaitsHealing(interrupted, 2)).isTrue();
        assertThat(plan(strategy, layout).awaitsHealing(interrupted, NO_LIMIT)).isFalse();
    }

    @ParameterizedTest
    @EnumSource
    void spreadsShardsOverTheDisksThatSeveralNodesShare(Strategy strategy) {
        IntStream.range(0, 50).forEach(any -> add(1, 2, 3, 4, 5, 6));

        rebalance(strategy, SharedDiskTest.LAYOUT, NO_LIMIT);

        assertThat(stripes)
                .allSatisfy(stripe ->
                        assertThat(SharedDiskTest.disks(stripe.nodes())).containsExactly(0, 0, 1, 1, 2, 2));
    }

    /** Applies moves until there are none, and checks that no move takes a stripe outside the limits. */
    private void rebalance(Strategy strategy, List<Candidate> layout, int zoneLimit) {
        boolean moved = true;
        for (int pass = 0; moved; pass++) {
            assertThat(pass).isLessThan(MAX_PASSES);
            moved = false;
            RebalancePlan plan = plan(strategy, layout);
            for (int index = 0; index < stripes.size(); index++) {
                Stripe before = stripes.get(index);
                Move move = plan.move(before, zoneLimit).orElse(null);
                if (move != null) {
                    Stripe after = withNodes(
                            before,
                            before.positionOf(move.chunk().id()),
                            move.to().value());
                    assertThat(before.nodes()).doesNotContain(move.to());
                    assertThat(layout.get(move.to().value() - 1).usable()).isTrue();
                    assertThat(isWithinLimits(after, layout, zoneLimit) || !isWithinLimits(before, layout, zoneLimit))
                            .as("%s in %s", move, before)
                            .isTrue();
                    stripes.set(index, after);
                    moved = true;
                }
            }
        }
    }

    private static boolean isWithinLimits(Stripe stripe, List<Candidate> layout, int zoneLimit) {
        return stripe.nodes().size() == CODING.width()
                && Collections.max(countPerZone(layout, stripe.nodes())) <= zoneLimit;
    }

    private RebalancePlan plan(Strategy strategy, List<Candidate> layout) {
        return new RebalancePlan(
                strategy,
                layout.stream()
                        .map(node -> new RebalancePlan.Fill(node, shardsOn(node)))
                        .toList());
    }

    private long shardsOn(Candidate node) {
        return stripes.stream()
                .flatMap(stripe -> stripe.shards().stream())
                .filter(shard -> shard.nodes().contains(node.node()))
                .count();
    }

    /** Adds a stripe whose shards are one byte long. */
    private Stripe add(int... nodes) {
        List<ChunkRecord> shards = new ArrayList<>();
        for (int position = 0; position < nodes.length; position++) {
            ChunkId id = new ChunkId(StripeLayouts.stripeId(stripes.size()).blob(), position);
            Shard role = new Shard(CODING, Math.max(0, position - CODING.data() + 1));
            shards.add(new ChunkRecord(id, 1, 0, List.of(new NodeId(nodes[position])), Optional.of(role)));
        }
        stripes.add(new Stripe(shards));
        return stripes.getLast();
    }

    private static Stripe withNodes(Stripe stripe, int position, int... nodes) {
        List<ChunkRecord> shards = new ArrayList<>(stripe.shards());
        shards.set(
                position,
                shards.get(position)
                        .withNodes(IntStream.of(nodes).mapToObj(NodeId::new).toList()));
        return new Stripe(shards);
    }
}
