package flare.object;

import static flare.object.ObjectFixture.BUCKET;
import static flare.object.ObjectFixture.CHUNK_BYTES;
import static flare.object.ObjectFixture.KEY;
import static flare.object.ObjectFixture.fault;
import static flare.object.ObjectFixture.randomBytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flare.metadata.Command;
import flare.metadata.Query;
import flare.model.ByteRange;
import flare.model.Fault;
import flare.model.NodeId;
import flare.model.layout.Coding;
import flare.object.ObjectService.ObjectRead;
import flare.testing.Seed;
import flare.util.memory.MemoryBudget;
import flare.util.memory.MemoryBudget.Reservation;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.apache.pekko.pattern.Patterns;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.SinkQueueWithCancel;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests reads of stripes whose shards are missing, corrupt, unreachable or slow (E5, E6, E11). */
class DegradedReadTest extends StripeFixture {

    private static final Optional<ByteRange> FIRST_SHARD = Optional.of(new ByteRange(0, CHUNK_BYTES));

    private static Fault faultOfGet(ObjectFixture flare, Optional<ByteRange> range) {
        return fault(flare.service.get(Requests.current(BUCKET, KEY), info -> range));
    }

    @Test
    void healthyReadFetchesOnlyDataShards() {
        ObjectFixture flare = storedInStripes();
        assertRange(flare, CONTENT, 0, CONTENT.length);
        assertThat(blocksRead(flare)).isEqualTo(6 * 4 + 2);
        assertRanges(flare, CONTENT, new Random(Seed.VALUE));
        assertThat(reconstructions(flare, "ok")).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void readsAgainAfterReadErrorsOnAllNodes(boolean coded) {
        ObjectFixture flare = coded ? storedInStripes() : stored(3, 3, CONTENT);
        flare.nodes.forEach(node -> node.unreadable = true);
        assertThat(faultOfGet(flare, FIRST_SHARD)).isEqualTo(Fault.UNAVAILABLE);

        flare.nodes.forEach(node -> node.unreadable = false);

        assertRange(flare, CONTENT, 0, CONTENT.length);
        assertThat(flare.dropped()).isEmpty();
        assertThat(flare.metadata.commands(Command.DropShard.class)).isEmpty();
    }

    @Test
    void readsAnyRangeWithAnyTwoNodesDown() {
        ObjectFixture flare = storedInStripes();
        Random random = new Random(Seed.VALUE);
        for (int first = 1; first <= 6; first++) {
            for (int second = first; second <= 6; second++) {
                flare.node(first).down = true;
                flare.node(second).down = true;
                assertRanges(flare, CONTENT, random);
                flare.nodes.forEach(node -> node.down = false);
            }
        }
        assertThat(reconstructions(flare, "mismatch")).isZero();
        assertThat(flare.metadata.commands(Command.DropShard.class)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"2, 1, 5000", "2, 2, 600000", "3, 1, 262145", "5, 3, 1400001", "16, 4, 4194304"})
    void readsOtherSchemesAndShortStripes(int data, int parity, int length) {
        ObjectFixture flare = coded(new Coding(data, parity), NEVER, 0);
        byte[] content = randomBytes(length, length);
        flare.put(content);
        flare.nodes.forEach(node -> node.returnsBuffered = true);
        Random random = new Random(Seed.VALUE);
        for (int node = 1; node <= parity; node++) {
            flare.node(node).down = true;
            assertRanges(flare, content, random);
        }
        assertThat(reconstructions(flare, "mismatch")).isZero();
    }

    @Test
    void smallRangeReadsOneBlockOfEachSource() {
        ObjectFixture flare = storedInStripes();
        flare.node(2).down = true;
        assertRange(flare, CONTENT, CHUNK_BYTES + 70_000, 1000);
        assertThat(blocksRead(flare)).isEqualTo(4);
    }

    @Test
    void dropsCorruptAndVanishedShardsAndThenReadsWithoutThem() {
        ObjectFixture flare = storedInStripes();
        flare.node(1).copies.remove(shard(0).id());
        flare.node(5).flip(shard(4).id(), 200_000);
        assertRange(flare, CONTENT, 0, CONTENT.length);
        await().untilAsserted(() -> assertThat(missing(flare)).containsExactly(0, 4));
        assertThat(flare.metadata.commands(Command.DropShard.class))
                .allSatisfy(drop -> assertThat(drop.verified())
                        .extracting(Command.ShardLocation::ordinal)
                        .containsExactly(1, 2, 3, 5));
        assertRanges(flare, CONTENT, new Random(Seed.VALUE));
    }

    @Test
    void keepsShardThatWasCorruptedOnlyInTransit() {
        ObjectFixture flare = storedInStripes();
        flare.node(1).flipOnTheWireAt = 150_000;
        flare.node(2).flipOnTheWireAt = 200_000;
        assertRange(flare, CONTENT, 0, CONTENT.length);
        await().until(() ->
                flare.meters.counter("flare.damaged.copies", "outcome", "sound").count() >= 2);
        assertThat(flare.metadata.commands(Command.DropShard.class)).isEmpty();
    }

    @Test
    void dropsNothingIfTooFewShardsAreGood() {
        ObjectFixture flare = storedInStripes();
        for (int position : new int[] {0, 2, 5}) {
            holder(flare, shard(position)).flip(shard(position).id(), 9);
        }
        assertThat(faultOfGet(flare, FIRST_SHARD)).isEqualTo(Fault.DATA_DAMAGED);
        await().until(() -> flare.meters
                        .counter("flare.damaged.copies", "outcome", "too-few-shards")
                        .count()
                == 3);
        assertThat(flare.metadata.commands(Command.DropShard.class)).isEmpty();
        assertRange(flare, CONTENT, CHUNK_BYTES, CHUNK_BYTES);
    }

    @Test
    void reportsUnavailableOnlyIfUnreachableShardsWouldBeEnough() {
        ObjectFixture flare = storedInStripes();
        flare.node(1).copies.clear();
        flare.node(2).copies.clear();
        flare.node(3).down = true;
        flare.unresponsive.add(new NodeId(3));
        assertThat(faultOfGet(flare, FIRST_SHARD)).isEqualTo(Fault.UNAVAILABLE);
        flare.node(4).copies.clear();
        assertThat(faultOfGet(flare, FIRST_SHARD)).isEqualTo(Fault.DATA_DAMAGED);
    }

    @ParameterizedTest
    @ValueSource(strings = {"fails", "ends", "stalls"})
    void continuesWhenShardAndSourceBreakMidway(String fault) {
        ObjectFixture flare = storedInStripes(fault.equals("stalls") ? Duration.ofSeconds(1) : NEVER, 0);
        flare.node(1).failReadAt = 100_000;
        switch (fault) {
            case "fails" -> flare.node(3).failReadAt = 200_000;
            case "ends" -> flare.node(3).endReadAt = 200_000;
            default -> flare.node(3).stallReadAt = 200_000;
        }
        assertRange(flare, CONTENT, 0, CHUNK_BYTES);
        assertThat(reconstructions(flare, "ok")).isEqualTo(1);
    }

    /** The parity shard matches its own record, so only the check of the result can detect that it is wrong. */
    @Test
    void neverSendsBytesComputedFromWrongParity() {
        firstParity = parity -> {
            byte[] wrong = parity.toArray();
            wrong[10] ^= 1;
            return ByteString.fromArray(wrong);
        };
        ObjectFixture flare = storedInStripes();
        flare.node(1).copies.remove(shard(0).id());
        assertRange(flare, CONTENT, 0, CHUNK_BYTES);
        assertRange(flare, CONTENT, 5, 100);
        assertThat(reconstructions(flare, "mismatch")).isEqualTo(2);
        flare.node(6).copies.remove(shard(5).id());
        assertThat(faultOfGet(flare, FIRST_SHARD)).isEqualTo(Fault.DATA_DAMAGED);
        assertThat(faultOfGet(flare, Optional.of(new ByteRange(5, 100)))).isEqualTo(Fault.DATA_DAMAGED);
    }

    @Test
    void findsSourceThatWasRebuiltDuringTheDownload() {
        ObjectFixture flare = storedInStripes();
        NodeId node = new NodeId(5);
        List<Command.ShardLocation> data = IntStream.range(0, 4)
                .mapToObj(position -> new Command.ShardLocation(position, new NodeId(position + 1)))
                .toList();
        long index = flare.metadata.status().appliedIndex();
        ObjectFixture.await(flare.metadata.submit(new Command.DropShard(shard(4).id(), node, data, index)));
        ObjectRead download = flare.open(Optional.empty());

        ObjectFixture.await(flare.metadata.submit(new Command.ClearFreed(
                List.of(ObjectFixture.await(flare.metadata.read(new Query.FindFreed(node, shard(4).id())))
                        .orElseThrow()))));
        long pending = ObjectFixture.await(flare.metadata.submit(new Command.PlanCopy(shard(4).id(), node, 1)));
        ObjectFixture.await(flare.metadata.submit(new Command.CommitCopy(shard(4).id(), node, pending)));
        flare.node(4).down = true;
        flare.node(6).down = true;

        assertThat(ObjectFixture.await(flare.read(download)).toArray()).isEqualTo(CONTENT);
    }

    @Test
    void doesNotWaitForUnresponsiveNodes() {
        ObjectFixture flare = storedInStripes();
        for (int node : new int[] {1, 3}) {
            flare.node(node).neverOpens = true;
            flare.unresponsive.add(new NodeId(node));
        }
        assertRange(flare, CONTENT, 0, CONTENT.length);
    }

    @Test
    void hedgesAroundNodeThatHangsBeforeOrWhileSending() {
        ObjectFixture flare = storedInStripes(NEVER, 100);
        flare.node(1).neverOpens = true;
        assertRange(flare, CONTENT, 0, CHUNK_BYTES);
        flare.node(1).neverOpens = false;
        flare.node(1).stallReadAt = 100_000;
        assertRange(flare, CONTENT, 0, CHUNK_BYTES);
        assertThat(reconstructions(flare, "ok")).isGreaterThanOrEqualTo(2);
    }

    @Test
    void chargesHedgeForEachSourceAndCancelsItWhenTheShardArrives() {
        ObjectFixture flare = storedInStripes(NEVER, 1);
        flare.node(2).stallReadAt = 0;
        flare.node(1).opensAfter = new CompletableFuture<>();
        List<CompletionStage<ObjectRead>> reads = IntStream.range(0, 4)
                .mapToObj(read -> flare.service.get(Requests.current(BUCKET, KEY), info -> FIRST_SHARD))
                .toList();
        await().until(() ->
                flare.meters.counter("flare.read.hedges", "outcome", "refused").count() == 1);
        await().until(() -> flare.node(2).readsOpen.get() == 3);

        flare.node(1).opensAfter.complete(null);
        for (CompletionStage<ObjectRead> read : reads) {
            assertThat(ObjectFixture.await(read.thenCompose(flare::read)).toArray())
                    .isEqualTo(Arrays.copyOf(CONTENT, CHUNK_BYTES));
        }
    }

    @Test
    void reconstructsAroundLaggingNodeUnlessMostNodesLag() {
        ObjectFixture flare = storedInStripes();
        // One read may be the trial that tests whether the node has recovered.
        await().until(() -> {
            markAsLagging(flare, 1);
            assertRange(flare, CONTENT, 0, 1);
            return reconstructions(flare, "ok") == 1;
        });
        IntStream.rangeClosed(1, 3).forEach(node -> markAsLagging(flare, node));
        assertRange(flare, CONTENT, 0, CONTENT.length);
        assertThat(reconstructions(flare, "ok")).isEqualTo(1);
    }

    @Test
    void readAheadDoesNotHedgeReconstructionThatHasNotStarted() {
        ObjectFixture flare = storedInStripes(NEVER, 100);
        // One read may be the trial that tests whether the node has recovered.
        await().until(() -> {
            markAsLagging(flare, 2);
            int before = flare.node(2).readsStarted.get();
            CompletableFuture<Void> clientReads = new CompletableFuture<>();
            CompletionStage<?> download = flare.open(Optional.of(new ByteRange(0, 2L * CHUNK_BYTES)))
                    .bytes()
                    .mapAsync(1, bytes -> clientReads.thenApply(ready -> bytes))
                    .runWith(Sink.ignore(), flare.system);
            // This timer shares its scheduler with the hedge timer, and expires after it.
            Duration pause = flare.environment.settings().readHedgeAfter().multipliedBy(6);
            ObjectFixture.await(Patterns.after(pause, flare.system, () -> CompletableFuture.completedFuture(pause)));
            boolean avoided = flare.node(2).readsStarted.get() == before;
            clientReads.complete(null);
            ObjectFixture.await(download);
            return avoided;
        });
    }

    private static void markAsLagging(ObjectFixture flare, int node) {
        IntStream.range(0, 8).forEach(transfer -> flare.slowReadNodes.recordTransfer(new NodeId(node), true));
    }

    @Test
    void releasesMemoryAndSourcesWhenClientCancels() {
        ObjectFixture flare = storedInStripes();
        flare.node(2).down = true;
        flare.node(3).stallReadAt = 100_000;
        ObjectRead read = flare.open(Optional.of(new ByteRange(CHUNK_BYTES - 1, CHUNK_BYTES)));
        long admitted = flare.environment.heap().reserved();
        SinkQueueWithCancel<ByteString> client = read.bytes().runWith(Sink.queue(), flare.system);
        assertThat(ObjectFixture.await(client.pull())).isPresent();
        await().until(() -> flare.node(3).readsOpen.get() == 1);
        assertThat(flare.environment.heap().reserved()).isGreaterThanOrEqualTo(admitted + CHUNK_BYTES);
        client.cancel();
    }

    @Test
    void downloadsTakeTurnsWhenMemoryIsShort() {
        ObjectFixture flare = storedInStripes();
        flare.node(2).down = true;
        flare.node(3).down = true;
        Optional<ByteRange> range = Optional.of(new ByteRange(CHUNK_BYTES - 1, 2 * CHUNK_BYTES));
        // The nodes count as unresponsive only after the downloads have begun, so that each shard is reconstructed
        // separately.
        List<ObjectRead> reads =
                IntStream.range(0, 20).mapToObj(read -> flare.open(range)).toList();
        flare.unresponsive.addAll(List.of(new NodeId(2), new NodeId(3)));
        MemoryBudget heap = flare.environment.heap();
        Reservation others = heap.reserve(heap.available());
        flare.node(6).opensAfter = new CompletableFuture<>();

        List<CompletionStage<ByteString>> bodies =
                reads.stream().map(flare::read).toList();
        await().until(() ->
                flare.node(6).readsOpen.get() >= 1 && flare.node(1).readsOpen.get() <= 1);
        assertThat(flare.node(6).readsOpen).as("reconstructions in flight").hasValue(1);

        flare.node(6).opensAfter.complete(null);
        byte[] expected = Arrays.copyOfRange(CONTENT, CHUNK_BYTES - 1, 3 * CHUNK_BYTES - 1);
        bodies.forEach(
                body -> assertThat(Arrays.equals(ObjectFixture.await(body).toArray(), expected))
                        .isTrue());
        others.close();
    }
}
