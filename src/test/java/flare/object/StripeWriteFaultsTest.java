package flare.object;

import static flare.object.ObjectFixture.await;
import static flare.object.ObjectFixture.body;
import static flare.object.ObjectFixture.fault;
import static flare.object.ObjectFixture.randomBytes;
import static flare.object.ObjectFixture.request;
import static flare.object.StoredStripes.assertEncodes;
import static flare.object.StoredStripes.chunks;
import static flare.object.StoredStripes.missing;
import static flare.object.StoredStripes.stripes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import flare.data.DataNodeException.Kind;
import flare.metadata.ClusterSettings;
import flare.metadata.Command;
import flare.metadata.Query;
import flare.model.Fault;
import flare.model.NodeId;
import flare.model.ObjectInfo;
import flare.model.layout.ChunkRecord;
import flare.model.layout.Coding;
import flare.model.layout.CodingPolicy;
import flare.model.layout.FailureDomain;
import flare.model.layout.Stripe;
import flare.placement.Candidates;
import flare.placement.FakePlacement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests erasure-coded writes with shards that fail, are corrupt or stall (invariant E2). */
@Tag("slow")
class StripeWriteFaultsTest {

    private static final int SHARD_BYTES = 512 * 1024;
    /** One full stripe with 4+2. Its shards are too long to restart after a late failure. */
    private static final byte[] BYTES = randomBytes(1, 4 * SHARD_BYTES);

    private static final Coding SCHEME = new Coding(4, 2);
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final ActorSystem system = ActorSystem.create("stripe-write-faults");

    private final List<ObjectFixture> fixtures = new ArrayList<>();

    @AfterAll
    static void stop() {
        system.terminate();
    }

    @AfterEach
    void releasesAllMemory() {
        for (ObjectFixture flare : fixtures) {
            await().atMost(TIMEOUT).until(() -> flare.environment.heap().reserved() == 0);
            flare.close();
        }
    }

    private ObjectFixture cluster(int nodes, Coding scheme) {
        return register(ObjectFixture.of(system, nodes, 3).withCoding(scheme));
    }

    private ObjectFixture register(ObjectFixture flare) {
        fixtures.add(flare);
        return flare;
    }

    @ParameterizedTest
    @ValueSource(ints = {0, SHARD_BYTES - 200_000, SHARD_BYTES})
    void anyOneShardMayFailAndIsQueuedForRepair(int failAt) {
        for (int failing = 1; failing <= 6; failing++) {
            ObjectFixture flare = cluster(6, SCHEME);
            flare.node(failing).failPutAt = failAt;

            flare.put(BYTES);

            assertEncodes(flare, BYTES);
            assertThat(missing(flare)).hasSize(1);
            assertThat(await(flare.metadata.read(new Query.ListRepairs(Optional.empty(), 10))))
                    .extracting(Query.RepairItem::chunk)
                    .isEqualTo(missing(flare));
        }
    }

    @ParameterizedTest
    @CsvSource({"2, 1, 0", "4, 2, 1", "3, 3, 1", "2, 4, 2"})
    void aStripeNeedsItsDataShardsAndHalfOfItsParity(int data, int parity, int mayFail) {
        ObjectFixture enough = cluster(data + parity, new Coding(data, parity));
        enough.nodes.subList(0, mayFail).forEach(node -> node.down = true);
        enough.put(BYTES);
        assertThat(missing(enough)).hasSize(mayFail);
        assertEncodes(enough, BYTES);

        ObjectFixture tooFew = cluster(data + parity, new Coding(data, parity));
        tooFew.nodes.subList(0, mayFail + 1).forEach(node -> node.down = true);
        assertThat(tooFew.putFault(BYTES)).isEqualTo(Fault.UNAVAILABLE);
        tooFew.assertAbandoned();
    }

    @Test
    void writeQuorumOfAllCopiesRequiresAllShards() {
        ObjectFixture flare =
                register(new ObjectFixture(system, 6, 3, ObjectFixture.withWriteQuorum(3)).withCoding(SCHEME));
        flare.node(2).down = true;

        assertThatThrownBy(() -> flare.put(BYTES))
                .hasMessageContainingAll("the 6 required shards of stripe", "node 2", "is down");
        flare.assertAbandoned();
    }

    @Test
    void aShardWithWrongDataIsMissingAndItsCopyIsReportedForDeletion() {
        ObjectFixture flare = cluster(6, SCHEME);
        flare.node(3).corruptsData = true;

        flare.put(BYTES);

        assertEncodes(flare, BYTES);
        ChunkRecord lost = missing(flare).get(0);
        await().untilAsserted(() -> assertThat(
                        flare.metadata.leftOver.get(lost.id().blob()))
                .singleElement()
                .matches(copy -> copy.id().equals(lost.id()) && copy.nodes().equals(List.of(new NodeId(3)))));
    }

    @Test
    void reportsFullAndBusyNodesAsTheCause() {
        ObjectFixture flare = cluster(6, SCHEME);
        flare.nodes.subList(0, 2).forEach(node -> node.failPutAt = 0);

        flare.nodes.forEach(node -> node.putFailure = Kind.FULL);
        assertThat(flare.putFault(BYTES)).isEqualTo(Fault.INSUFFICIENT_STORAGE);
        flare.nodes.forEach(node -> node.putFailure = Kind.BUSY);
        assertThat(flare.putFault(BYTES)).isEqualTo(Fault.SLOW_DOWN);
        flare.assertAbandoned();
    }

    @Test
    void shardsThatFailEarlyRestartOnDistinctNodesWithinTheZoneLimit() {
        ObjectFixture flare = overThreeZones(12);
        List.of(1, 4, 2, 5).forEach(node -> flare.node(node).down = true);
        byte[] bytes = randomBytes(2, 1024 * 1024);

        for (int upload = 0; upload < 10; upload++) {
            flare.put(bytes);

            assertEncodes(flare, bytes);
            assertThat(stripes(flare).get(0).nodes())
                    .extracting(node -> node.value() % 3)
                    .containsExactlyInAnyOrder(0, 0, 1, 1, 2, 2);
        }
    }

    @Test
    void threeZonesWithOneDownWriteTwoPlusTwo() {
        ObjectFixture flare = overThreeZones(9);
        List.of(3, 6, 9).forEach(node -> flare.unusable.add(new NodeId(node)));

        flare.put(BYTES);

        assertThat(stripes(flare)).extracting(Stripe::coding).containsExactly(new Coding(2, 2));
        assertThat(stripes(flare).get(0).nodes())
                .extracting(node -> node.value() % 3)
                .containsExactlyInAnyOrder(1, 1, 2, 2);
        assertEncodes(flare, BYTES);
    }

    /** Returns a cluster with the failure domain "zone", in which a node's zone is its number modulo 3. */
    private ObjectFixture overThreeZones(int nodes) {
        CodingPolicy policy = new CodingPolicy(Optional.of(SCHEME), false, FailureDomain.ZONE);
        ObjectFixture flare = cluster(nodes, SCHEME)
                .withCluster(new ClusterSettings(3, ObjectFixture.CHUNK_BYTES, "consistent-hash", policy));
        flare.placement = FakePlacement.over(() -> IntStream.rangeClosed(1, nodes)
                .mapToObj(NodeId::new)
                .map(node -> Candidates.of(node, "z" + node.value() % 3, 1, !flare.unusable.contains(node)))
                .toList());
        return flare;
    }

    @Test
    void anOutageNarrowsTheStripeAndFinallyWritesCopies() {
        ObjectFixture flare = cluster(6, SCHEME);
        for (int down = 1; down <= 2; down++) {
            flare.unusable.add(new NodeId(down));
            flare.put(BYTES);
            assertThat(stripes(flare)).extracting(Stripe::coding).containsExactly(new Coding(4 - down, 2));
            assertThat(missing(flare)).isEmpty();
            assertEncodes(flare, BYTES);
        }

        flare.unusable.add(new NodeId(3));
        flare.put(BYTES);

        assertThat(chunks(flare))
                .allMatch(chunk -> chunk.shard().isEmpty() && chunk.nodes().size() == 3);
        assertThat(flare.get()).isEqualTo(BYTES);
    }

    @Test
    void leavesOutParityIfANodeBecomesUnusableDuringTheUpload() {
        ObjectFixture flare = cluster(6, SCHEME);
        CompletableFuture<byte[]> arrived = new CompletableFuture<>();
        CompletionStage<ObjectInfo> upload = putWhenArrived(flare, arrived);

        flare.unusable.add(new NodeId(1));
        arrived.complete(BYTES);

        await(upload);
        assertThat(missing(flare)).containsExactly(chunks(flare).get(5));
        assertEncodes(flare, BYTES);
    }

    @Test
    void failsIfTooManyNodesBecomeUnusableDuringTheUpload() {
        ObjectFixture flare = cluster(6, SCHEME);
        CompletableFuture<byte[]> arrived = new CompletableFuture<>();
        CompletionStage<ObjectInfo> upload = putWhenArrived(flare, arrived);

        flare.unusable.addAll(List.of(new NodeId(1), new NodeId(2)));
        arrived.complete(BYTES);

        assertThatThrownBy(() -> await(upload)).hasMessage("Not enough data nodes: 5 required, 4 available");
        flare.assertAbandoned();
    }

    /** Starts an upload, and returns once it has chosen its scheme and requested the body. */
    private static CompletionStage<ObjectInfo> putWhenArrived(ObjectFixture flare, CompletableFuture<byte[]> arrived) {
        CompletableFuture<Void> requested = new CompletableFuture<>();
        Source<ByteString, ?> body = Source.lazyCompletionStage(() -> {
            requested.complete(null);
            return arrived.thenApply(ByteString::fromArray);
        });
        CompletionStage<ObjectInfo> upload = flare.service.put(request(BYTES.length), body);
        await(requested);
        return upload;
    }

    @Test
    void aBodyThatBreaksOffReportsItsOwnErrorAndIsAbandoned() {
        ObjectFixture flare = cluster(6, SCHEME);

        assertThat(fault(flare.service.put(request(BYTES.length + 1), body(BYTES))))
                .isEqualTo(Fault.INCOMPLETE_BODY);
        flare.assertAbandoned();
    }

    @Test
    void aNodeThatIsRemovedBeforeTheCommitLeavesAMissingShard() {
        ObjectFixture flare = cluster(6, SCHEME);
        CompletableFuture<Void> durable = new CompletableFuture<>();
        CompletionStage<ObjectInfo> upload = putUntilReceipts(flare, durable);

        flare.remove(new NodeId(3));
        durable.complete(null);

        await(upload);
        assertThat(missing(flare)).hasSize(1);
        assertEncodes(flare, BYTES);
    }

    @Test
    void rejectsAStripeWhoseNodesAreLostBeforeTheCommit() {
        ObjectFixture flare = cluster(6, SCHEME);
        CompletableFuture<Void> durable = new CompletableFuture<>();
        CompletionStage<ObjectInfo> upload = putUntilReceipts(flare, durable);

        flare.lose(new NodeId(2));
        flare.lose(new NodeId(3));
        durable.complete(null);

        assertThat(fault(upload)).isEqualTo(Fault.UNAVAILABLE);
        flare.assertAbandoned();
    }

    /** Starts an upload, and returns once all shards have arrived. Their receipts wait for {@code durable}. */
    private static CompletionStage<ObjectInfo> putUntilReceipts(ObjectFixture flare, CompletableFuture<Void> durable) {
        flare.nodes.forEach(node -> node.durable = durable);
        CompletionStage<ObjectInfo> upload = flare.service.put(request(BYTES.length), body(BYTES));
        awaitAllShards(flare);
        return upload;
    }

    private static void awaitAllShards(ObjectFixture flare) {
        await().atMost(TIMEOUT).until(() -> flare.nodes.stream().allMatch(node -> node.copies.size() == 1));
    }

    @Test
    void givesUpANodeThatStopsReadingAndLeavesItOutOfLaterStripes() {
        ObjectFixture flare = cluster(6, SCHEME);
        MemoryDataNode stalled = flare.node(3);
        stalled.stallPutAt = 300_000;
        byte[] bytes = randomBytes(3, 8 * 1024 * 1024);

        CompletionStage<ObjectInfo> upload = flare.service.put(request(-1), body(bytes));
        await().atMost(TIMEOUT).until(() -> stalled.putsStarted.get() == 1);
        skipTimeUntil(flare, () -> stalled.putsOpen.get() == 0);

        await(upload);
        assertThat(stalled.putsStarted).hasValue(1);
        assertThat(missing(flare)).hasSize(2);
        assertEncodes(flare, bytes);
    }

    @Test
    void waitsForASlowReceiptOnlyWhileTheQuorumNeedsIt() {
        ObjectFixture flare = cluster(6, SCHEME);
        CompletableFuture<Void> durable = new CompletableFuture<>();
        flare.node(1).neverAcknowledges = true;
        flare.node(2).durable = durable;
        CompletionStage<ObjectInfo> upload = flare.service.put(request(BYTES.length), body(BYTES));
        awaitAllShards(flare);

        await().during(Duration.ofMillis(600)).atMost(TIMEOUT).until(() -> {
            flare.skippedNanos.addAndGet(TIMEOUT.toNanos());
            return !upload.toCompletableFuture().isDone();
        });
        assertThat(flare.metadata.commands(Command.PutObject.class)).isEmpty();
        durable.complete(null);
        skipTimeUntil(flare, upload.toCompletableFuture()::isDone);

        await(upload);
        assertThat(stripes(flare).get(0).nodes()).hasSize(5).doesNotContain(new NodeId(1));
    }

    @Test
    void withSlowDiskWaitAwaitsEveryShardAndCopyUntilItsNodeIsUnresponsive() {
        for (int size : List.of(BYTES.length, 50_000)) {
            ObjectFixture flare =
                    register(new ObjectFixture(system, 6, 6, ObjectFixture.withSlowDiskWait(Duration.ofDays(365)))
                            .withCoding(SCHEME));
            flare.node(1).neverAcknowledges = true;
            CompletableFuture<ObjectInfo> upload = flare.service
                    .put(request(size), body(Arrays.copyOf(BYTES, size)))
                    .toCompletableFuture();
            await().atMost(TIMEOUT)
                    .until(() -> flare.nodes.stream()
                                    .filter(node -> !node.copies.isEmpty())
                                    .count()
                            >= 5);

            await().during(Duration.ofMillis(200)).atMost(TIMEOUT).until(() -> {
                flare.skippedNanos.addAndGet(Duration.ofSeconds(1).toNanos());
                return !upload.isDone();
            });
            flare.unresponsive.add(new NodeId(1));

            assertThat(await(upload).size()).isEqualTo(size);
        }
    }

    @Test
    void failsIfAnUnresponsiveNodeHoldsARequiredShard() {
        ObjectFixture flare = cluster(3, new Coding(2, 1));
        flare.node(1).neverAcknowledges = true;
        CompletionStage<ObjectInfo> upload = flare.service.put(request(BYTES.length), body(BYTES));
        awaitAllShards(flare);

        flare.unresponsive.add(new NodeId(1));
        skipTimeUntil(flare, upload.toCompletableFuture()::isDone);

        assertThat(fault(upload)).isEqualTo(Fault.UNAVAILABLE);
        flare.assertAbandoned();
    }

    @Test
    void aRetryIsStoredAsCopiesUntilTheProbesHaveHadTimeToNoticeACrash() {
        ObjectFixture flare = cluster(3, new Coding(2, 1));
        flare.node(1).failPutAt = 0;
        assertThat(flare.putFault(BYTES)).isEqualTo(Fault.UNAVAILABLE);

        flare.put(BYTES);
        assertThat(chunks(flare)).isNotEmpty().allMatch(chunk -> chunk.shard().isEmpty());
        assertThat(flare.get()).isEqualTo(BYTES);

        flare.node(1).failPutAt = -1;
        flare.skippedNanos.addAndGet(TIMEOUT.toNanos());
        flare.put(BYTES);
        assertEncodes(flare, BYTES);
    }

    @Test
    void aSlowClientCostsNoShard() {
        ObjectFixture flare = cluster(6, SCHEME);
        ByteString all = ByteString.fromArray(BYTES);
        CompletableFuture<ByteString> rest = new CompletableFuture<>();
        CompletionStage<ObjectInfo> upload = flare.service.put(
                request(BYTES.length), Source.single(all.take(200_000)).concat(Source.completionStage(rest)));
        await().atMost(TIMEOUT).until(() -> flare.nodes.stream().anyMatch(node -> node.putsOpen.get() == 1));

        await().during(Duration.ofMillis(600)).atMost(TIMEOUT).until(() -> {
            flare.skippedNanos.addAndGet(TIMEOUT.toNanos());
            return flare.nodes.stream().anyMatch(node -> node.putsOpen.get() == 1);
        });
        rest.complete(all.drop(200_000));

        await(upload);
        assertThat(missing(flare)).isEmpty();
    }

    private static void skipTimeUntil(ObjectFixture flare, Callable<Boolean> condition) {
        await().atMost(TIMEOUT).until(() -> {
            flare.skippedNanos.addAndGet(TIMEOUT.toNanos());
            return condition.call();
        });
    }
}
