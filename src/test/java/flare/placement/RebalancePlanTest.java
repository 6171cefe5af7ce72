package flare.placement;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import flare.config.PlacementSettings.Strategy;
import flare.model.BlobId;
import flare.model.ChunkId;
import flare.model.NodeId;
import flare.model.layout.ChunkRecord;
import flare.model.layout.Coding;
import flare.model.layout.Shard;
import flare.model.layout.Stripe;
import flare.placement.RebalancePlan.Fill;
import flare.placement.RebalancePlan.Move;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class RebalancePlanTest {

    private static final long SEED = 20_261_123;
    private static final int CHUNKS = 20_000;
    private static final int MIB = 1 << 20;

    private final Random random = new Random(SEED);

    @ParameterizedTest
    @EnumSource
    void fillsNewNodeWithLittleMoreThanItsShare(Strategy strategy) {
        List<Candidate> before = nodes(5, 5);
        List<ChunkRecord> chunks = place(strategy, before, 3);
        List<Candidate> after = nodes(6, 6);

        Walked walked = walk(strategy, after, chunks);

        assertBalanced(after, walked.chunks);
        int least = 3 * CHUNKS / 6;
        assertThat(walked.moves).as("seed %d", SEED).isBetween(least * 9 / 10, least * 12 / 10);
    }

    @ParameterizedTest
    @EnumSource
    void weightChangeMovesOnlyTheDifference(Strategy strategy) {
        List<Candidate> before = nodes(6, 6);
        List<ChunkRecord> chunks = place(strategy, before, 1);
        List<Candidate> after = new ArrayList<>(before);
        after.set(0, Candidates.of(new NodeId(1), "z0", 3, true));

        Walked walked = walk(strategy, after, chunks);

        assertBalanced(after, walked.chunks);
        int least = CHUNKS * 3 / 8 - CHUNKS / 6;
        assertThat(walked.moves).as("seed %d", SEED).isBetween(least * 8 / 10, least * 12 / 10);
    }

    @ParameterizedTest
    @EnumSource
    void movesNothingInBalancedCluster(Strategy strategy) {
        List<Candidate> nodes = nodes(6, 3);
        assertThat(walk(strategy, nodes, place(strategy, nodes, 2)).moves).isZero();
    }

    @ParameterizedTest
    @EnumSource
    void terminatesFromAnyStateWithoutHarmfulMoves(Strategy strategy) {
        for (int round = 0; round < 200; round++) {
            int copies = 1 + random.nextInt(3);
            List<Candidate> nodes = new ArrayList<>();
            for (Candidate node : nodes(copies + random.nextInt(6), 1 + random.nextInt(4))) {
                nodes.add(Candidates.of(node.node(), node.zone(), 1 + random.nextInt(4), random.nextInt(5) > 0));
            }
            List<ChunkRecord> chunks = new ArrayList<>();
            for (int i = 0; i < 100; i++) {
                List<NodeId> on =
                        new ArrayList<>(nodes.stream().map(Candidate::node).toList());
                java.util.Collections.shuffle(on, random);
                chunks.add(new ChunkRecord(chunk(i), 1 + random.nextInt(MIB), 0, on.subList(0, copies)));
            }

            Walked walked = walk(strategy, nodes, chunks);

            for (ChunkRecord chunk : walked.chunks) {
                assertThat(new HashSet<>(chunk.nodes()))
                        .as("seed %d round %d", SEED, round)
                        .hasSize(copies);
            }
            for (int i = 0; i < chunks.size(); i++) {
                assertThat(Set.copyOf(zones(walked.chunks.get(i), nodes)))
                        .as("seed %d round %d", SEED, round)
                        .hasSizeGreaterThanOrEqualTo(
                                Set.copyOf(zones(chunks.get(i), nodes)).size());
            }
            boolean allUsable = nodes.stream().allMatch(Candidate::usable);
            if (strategy == Strategy.CONSISTENT_HASH && allUsable) {
                PlacementMap map = new PlacementMap(nodes);
                assertThat(walked.chunks)
                        .allSatisfy(chunk -> assertThat(chunk.nodes())
                                .containsExactlyInAnyOrderElementsOf(Rendezvous.choose(
                                        chunk.id(), PlacementRequest.of(copies, ExcludedNodes.NONE), map)));
            }
        }
    }

    @Test
    void balancingKeepsCopiesInDistinctZones() {
        // One node alone in its zone has a copy of everything; the other zone's nodes share the rest.
        List<Candidate> nodes = List.of(
                Candidates.of(new NodeId(1), "a", 1, true),
                Candidates.of(new NodeId(2), "b", 1, true),
                Candidates.of(new NodeId(3), "b", 1, true));
        List<ChunkRecord> chunks = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            chunks.add(new ChunkRecord(chunk(i), MIB, 0, List.of(new NodeId(1), new NodeId(2))));
        }

        Walked walked = walk(Strategy.ROUND_ROBIN, nodes, chunks);

        assertThat(walked.chunks).allSatisfy(chunk -> assertThat(chunk.nodes()).contains(new NodeId(1)));
        assertThat(bytes(nodes, walked.chunks).get(new NodeId(3))).isBetween(140L * MIB, 160L * MIB);
    }

    @Test
    void separatesCopiesInOneZoneAndKeepsNodesBalanced() {
        // The chunks were placed before zones were configured.
        List<ChunkRecord> chunks = place(Strategy.ROUND_ROBIN, nodes(4, 1), 2);
        List<Candidate> nodes = inZones("a", "a", "b", "b");

        Walked walked = walk(Strategy.ROUND_ROBIN, nodes, chunks);

        assertThat(walked.chunks)
                .allSatisfy(chunk -> assertThat(zones(chunk, nodes)).containsExactlyInAnyOrder("a", "b"));
        assertBalanced(nodes, walked.chunks);
        assertThat(walked.moves).isEqualTo(CHUNKS / 2);
    }

    @Test
    void keepsCopiesInOneZoneIfOtherWouldExceedItsShare() {
        List<Candidate> nodes = inZones("a", "b", "b", "b");
        List<ChunkRecord> chunks = new ArrayList<>();
        for (int i = 0; i < 3_000; i++) {
            chunks.add(new ChunkRecord(chunk(i), MIB, 0, List.of(new NodeId(2 + i % 3), new NodeId(2 + (i + 1) % 3))));
        }

        Walked walked = walk(Strategy.ROUND_ROBIN, nodes, chunks);

        assertBalanced(nodes, walked.chunks);
    }

    @ParameterizedTest
    @EnumSource
    void removingCopiesKeepsZonesDistinctAndNodesBalanced(Strategy strategy) {
        List<Candidate> nodes = inZones("a", "a", "b", "b");
        List<ChunkRecord> chunks = new ArrayList<>(place(strategy, nodes, 3));
        RebalancePlan plan = plan(strategy, nodes, chunks);

        chunks.replaceAll(chunk -> {
            List<NodeId> copies = new ArrayList<>(chunk.nodes());
            Collections.shuffle(copies, random);
            copies.remove(plan.chooseSurplusCopy(chunk, copies, 2));
            return new ChunkRecord(chunk.id(), chunk.length(), chunk.crc32c(), copies);
        });

        assertThat(chunks).allSatisfy(chunk -> assertThat(zones(chunk, nodes)).containsExactlyInAnyOrder("a", "b"));
        assertBalanced(nodes, chunks);
    }

    /** Counts allocated bytes, because the plan creates an object for each pair of nodes that it compares. */
    @Test
    void checkingABalancedClusterCostsNoMoreWithTenTimesTheNodes() {
        long few = bytesAllocatedForABalancedScan(10);
        assertThat(bytesAllocatedForABalancedScan(100)).isLessThan(2 * few);
    }

    private static long bytesAllocatedForABalancedScan(int nodeCount) {
        List<Candidate> nodes = nodes(nodeCount, 5);
        Coding coding = new Coding(2, 1);
        List<ChunkRecord> chunks = new ArrayList<>();
        List<Stripe> stripes = new ArrayList<>();
        for (int i = 0; i < 1_000; i++) {
            List<NodeId> on = IntStream.range(i, i + 3)
                    .mapToObj(n -> new NodeId(1 + n % nodeCount))
                    .toList();
            chunks.add(new ChunkRecord(chunk(i), MIB, 0, on));
            BlobId blob = new BlobId(8, i);
            stripes.add(new Stripe(IntStream.range(0, 3)
                    .mapToObj(n -> new ChunkRecord(
                            new ChunkId(blob, n), MIB, 0, List.of(on.get(n)), Optional.of(new Shard(coding, n / 2))))
                    .toList()));
        }
        RebalancePlan plan = plan(Strategy.ROUND_ROBIN, nodes, chunks);
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        long moves = chunks.stream().flatMap(chunk -> plan.move(chunk).stream()).count()
                + stripes.stream()
                        .flatMap(stripe -> plan.move(stripe, 1).stream())
                        .count();
        long allocated = threads.getCurrentThreadAllocatedBytes() - before;
        assertThat(moves).isZero();
        return allocated;
    }

    @Test
    void movesNothingToUnusableNodeOrFromLeavingNode() {
        List<Candidate> nodes =
                List.of(Candidates.of(new NodeId(1), "a", 1, true), Candidates.of(new NodeId(2), "b", 1, false));
        for (Strategy strategy : Strategy.values()) {
            RebalancePlan plan = plan(strategy, nodes, List.of());
            for (int i = 0; i < 100; i++) {
                assertThat(plan.move(new ChunkRecord(chunk(i), MIB, 0, List.of(new NodeId(1)))))
                        .isEmpty();
                assertThat(plan.move(new ChunkRecord(chunk(i), MIB, 0, List.of(new NodeId(9)))))
                        .isEmpty();
            }
        }
    }

    private record Walked(List<ChunkRecord> chunks, int moves) {}

    /** Runs passes page by page, like the worker, until a pass finds no move. */
    private static Walked walk(Strategy strategy, List<Candidate> nodes, List<ChunkRecord> start) {
        List<ChunkRecord> chunks = new ArrayList<>(start);
        int moves = 0;
        for (int walks = 0; walks < 50; walks++) {
            int before = moves;
            RebalancePlan plan = plan(strategy, nodes, chunks);
            for (int i = 0; i < chunks.size(); i++) {
                Optional<Move> move = plan.move(chunks.get(i));
                if (move.isPresent()) {
                    chunks.set(i, moved(move.get()));
                    moves++;
                }
            }
            if (moves == before) {
                return new Walked(chunks, moves);
            }
        }
        throw new AssertionError("no end after " + moves + " moves, seed " + SEED);
    }

    private static ChunkRecord moved(Move move) {
        ChunkRecord chunk = move.chunk();
        assertThat(chunk.nodes()).contains(move.from()).doesNotContain(move.to());
        List<NodeId> on = new ArrayList<>(chunk.nodes());
        on.remove(move.from());
        on.add(move.to());
        return new ChunkRecord(chunk.id(), chunk.length(), chunk.crc32c(), on);
    }

    private static void assertBalanced(List<Candidate> nodes, List<ChunkRecord> chunks) {
        Map<NodeId, Long> bytes = bytes(nodes, chunks);
        double total = bytes.values().stream().mapToLong(Long::longValue).sum();
        double weights = nodes.stream().mapToDouble(Candidate::weight).sum();
        for (Candidate node : nodes) {
            assertThat(bytes.getOrDefault(node.node(), 0L) / (total * node.weight() / weights))
                    .as("node %s of its share, seed %d", node.node(), SEED)
                    .isBetween(0.9, 1.1);
        }
    }

    private static RebalancePlan plan(Strategy strategy, List<Candidate> nodes, List<ChunkRecord> chunks) {
        Map<NodeId, Long> bytes = bytes(nodes, chunks);
        return new RebalancePlan(
                strategy,
                nodes.stream()
                        .map(node -> new Fill(node, bytes.getOrDefault(node.node(), 0L)))
                        .toList());
    }

    private static Map<NodeId, Long> bytes(List<Candidate> nodes, List<ChunkRecord> chunks) {
        Map<NodeId, Long> bytes = new HashMap<>();
        nodes.forEach(node -> bytes.put(node.node(), 0L));
        chunks.forEach(chunk -> chunk.nodes().forEach(node -> bytes.merge(node, chunk.length(), Long::sum)));
        return bytes;
    }

    private static List<ChunkRecord> place(Strategy strategy, List<Candidate> nodes, int copies) {
        PlacementMap map = new PlacementMap(nodes);
        List<ChunkRecord> chunks = new ArrayList<>();
        for (int i = 0; i < CHUNKS; i++) {
            List<NodeId> on = strategy == Strategy.ROUND_ROBIN
                    ? RoundRobin.choose(i, PlacementRequest.of(copies, ExcludedNodes.NONE), map)
                    : Rendezvous.choose(chunk(i), PlacementRequest.of(copies, ExcludedNodes.NONE), map);
            chunks.add(new ChunkRecord(chunk(i), MIB, 0, on));
        }
        return chunks;
    }

    private static ChunkId chunk(int number) {
        return new ChunkId(new BlobId(7, number / 50), number % 50);
    }

    private static List<String> zones(ChunkRecord chunk, List<Candidate> nodes) {
        return nodes.stream()
                .filter(node -> chunk.nodes().contains(node.node()))
                .map(Candidate::zone)
                .toList();
    }

    private static List<Candidate> inZones(String... zones) {
        List<Candidate> nodes = new ArrayList<>();
        for (String zone : zones) {
            nodes.add(Candidates.of(new NodeId(nodes.size() + 1), zone, 1, true));
        }
        return nodes;
    }

    private static List<Candidate> nodes(int count, int zones) {
        List<Candidate> nodes = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            nodes.add(Candidates.of(new NodeId(i + 1), "z" + i % zones, 1, true));
        }
        return nodes;
    }
}
