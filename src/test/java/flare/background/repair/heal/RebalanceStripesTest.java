package flare.background.repair.heal;

import static org.assertj.core.api.Assertions.assertThat;

import flare.background.repair.MemoryNode;
import flare.background.repair.MemoryStripes;
import flare.background.repair.World;
import flare.background.worker.Worker;
import flare.metadata.Command;
import flare.metadata.Commands;
import flare.metadata.Query;
import flare.metadata.WorkerCursor;
import flare.model.BlobId;
import flare.model.BucketId;
import flare.model.ChunkId;
import flare.model.NodeId;
import flare.model.ObjectAttributes;
import flare.model.ObjectKey;
import flare.model.WriteCondition;
import flare.model.layout.ChunkRecord;
import flare.model.layout.Coding;
import flare.model.layout.CodingPolicy;
import flare.model.layout.FailureDomain;
import flare.model.layout.Shard;
import flare.model.layout.Stripe;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs {@link RebalanceWorker} on stripes, with ten nodes in three zones (invariant E4). */
class RebalanceStripesTest {

    private static final Coding CODING = new Coding(4, 2);
    /** The zone of each node. */
    private static final String ZONES = "aabbccabcc";

    private final World world = new World(ZONES.length(), 3);
    private final Worker rebalance = world.rebalance(world.metadata);

    @BeforeEach
    void assignZonesAndWeights() {
        for (int node = 1; node <= ZONES.length(); node++) {
            NodeId id = new NodeId(node);
            double weight = node == 7 || node == 8 ? 2 : 1;
            world.blockingMetadata.submit(new Command.PlaceNode(id, Optional.of(zone(id)), Optional.of(weight)));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"round-robin", "consistent-hash"})
    void spreadsStripesFromSixNodesToTenAndKeepsTheZoneLimit(String strategy) {
        world.blockingMetadata.submit(new Command.SetClusterSettings(Optional.empty(), Optional.of(strategy)));
        setDomain(FailureDomain.ZONE);
        putStripes("first", 30, 1, 2, 3, 4, 5, 6);
        world.put("replicated", 3, 3, 1, 3, 5);
        putStripes("second", 30, 6, 5, 4, 3, 2, 1);

        for (int step = 0; rebalance.step() instanceof Worker.Step.Busy; step++) {
            assertThat(step).isLessThan(2_000);
            assertThat(stripes()).allMatch(RebalanceStripesTest::hasTwoShardsPerZone);
        }

        assertThat(isBalanced()).as(rebalance.stats().note()).isTrue();
        assertThat(world.records())
                .allMatch(chunk -> world.good(chunk).count() == (chunk.shard().isPresent() ? 1 : 3));
        for (int node = 1; node <= ZONES.length(); node++) {
            int share = node == 7 || node == 8 ? 60 : 30;
            assertThat(world.referencedOn(node).size()).as("node %d", node).isBetween(share - 11, share + 11);
        }
    }

    @Test
    void separatesOldStripesOnceTheFailureDomainIsZone() {
        setDomain(FailureDomain.DISK);
        putStripes("key", 1, 1, 2, 7, 3, 4, 8);
        World.untilIdle(rebalance);
        assertThat(isBalanced()).isTrue();
        assertThat(stripes()).noneMatch(RebalanceStripesTest::hasTwoShardsPerZone);

        setDomain(FailureDomain.ZONE);
        World.untilIdle(rebalance);

        assertThat(isBalanced()).isTrue();
        assertThat(stripes()).hasSize(1).allMatch(RebalanceStripesTest::hasTwoShardsPerZone);
    }

    @Test
    void isNotBalancedWhileNoNodeCanAcceptAMisplacedShard() {
        setDomain(FailureDomain.ZONE);
        putStripes("key", 1, 1, 2, 7, 3, 4, 5);
        List<Stripe> before = stripes();
        List.of(6, 8, 9, 10).forEach(node -> world.node(node).up = false);

        World.untilIdle(rebalance);

        assertThat(stripes()).isEqualTo(before);
        assertThat(isBalanced()).isFalse();
        assertThat(rebalance.stats().note()).contains("is not accepting copies");
    }

    @Test
    void misplacedShardDoesNotRestartTheScanButCausesAnotherOne() {
        setDomain(FailureDomain.ZONE);
        putStripes("key", 3, 1, 2, 3, 4, 5, 6);
        World.untilIdle(rebalance);
        Query.WorkerState before = world.blockingMetadata.read(new Query.GetWorker(WorkerCursor.REBALANCE));
        Stripe stripe = stripes().get(0);
        ChunkRecord shard = stripe.shards().get(0);
        NodeId from = shard.nodes().get(0);
        NodeId shared = stripe.shards().get(1).nodes().get(0);
        world.metadata.renew();
        new MemoryStripes(world).store(shard, shared.value());
        long term = world.metadata.term();
        world.blockingMetadata.submit(new Command.AdoptCopies(shared, List.of(shard.id()), term));
        world.blockingMetadata.submit(new Command.RetireCopy(shard.id(), from, List.of(shared), term));
        assertThat(world.blockingMetadata.read(new Query.GetWorker(WorkerCursor.REBALANCE)))
                .isEqualTo(before);
        assertThat(isBalanced()).isFalse();

        for (int round = 0; round < 3; round++) {
            world.metadata.renew();
            world.metadata.renew();
            World.untilIdle(world.reclaim(world.metadata));
            World.untilIdle(rebalance);
            world.nowNanos += Duration.ofMinutes(1).toNanos();
        }

        assertThat(isBalanced()).as(rebalance.stats().note()).isTrue();
        assertThat(stripes()).allMatch(RebalanceStripesTest::hasTwoShardsPerZone);
    }

    private static boolean hasTwoShardsPerZone(Stripe stripe) {
        return stripe.nodes().stream()
                .collect(Collectors.groupingBy(RebalanceStripesTest::zone, Collectors.counting()))
                .values()
                .stream()
                .toList()
                .equals(List.of(2L, 2L, 2L));
    }

    private static String zone(NodeId node) {
        return ZONES.substring(node.value() - 1, node.value());
    }

    private List<Stripe> stripes() {
        return Stripe.allOf(world.records());
    }

    private boolean isBalanced() {
        return Rebalance.isBalanced(
                world.blockingMetadata.read(new Query.GetWorker(WorkerCursor.REBALANCE)),
                ReturnWatch.returns(world.blockingMetadata));
    }

    private void setDomain(FailureDomain domain) {
        CodingPolicy policy = new CodingPolicy(Optional.of(CODING), false, domain);
        world.blockingMetadata.submit(new Command.SetCoding(policy, OptionalLong.empty()));
    }

    private void putStripes(String key, int stripes, int... nodes) {
        BlobId blob = world.metadata.session().newBlob();
        List<ChunkRecord> shards = new ArrayList<>();
        for (int ordinal = 0; ordinal < stripes * CODING.width(); ordinal++) {
            ChunkId id = new ChunkId(blob, ordinal);
            int position = ordinal % CODING.width();
            Shard role = new Shard(CODING, Math.max(0, position - CODING.data() + 1));
            world.node(nodes[position]).copies.put(id, new MemoryNode.Copy(0, World.CHUNK_BYTES, World.crc(id)));
            shards.add(new ChunkRecord(
                    id, World.CHUNK_BYTES, World.crc(id), List.of(new NodeId(nodes[position])), Optional.of(role)));
        }
        world.blockingMetadata.submit(Commands.putObject(
                new BucketId(1),
                ObjectKey.of(key),
                (long) stripes * CODING.data() * World.CHUNK_BYTES,
                "etag",
                ObjectAttributes.NONE,
                new Command.NewContent.Blob(blob, 1, shards),
                WriteCondition.NONE));
        world.metadata.session().settle(blob);
    }
}
