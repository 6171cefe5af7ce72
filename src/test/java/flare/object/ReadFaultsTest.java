package flare.object;

import static flare.object.ObjectFixture.BUCKET;
import static flare.object.ObjectFixture.CHUNK_BYTES;
import static flare.object.ObjectFixture.KEY;
import static flare.object.ObjectFixture.await;
import static flare.object.ObjectFixture.fault;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import flare.metadata.Command;
import flare.model.ByteRange;
import flare.model.ChunkId;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.NodeId;
import flare.model.layout.ChunkRecord;
import flare.object.ObjectService.ObjectRead;
import flare.testing.Seed;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.Test;

/** Tests what a reader sees, and which copies are reported, when copies are corrupt, missing, moved or unreachable. */
class ReadFaultsTest extends ReadFixture {

    private static List<ChunkRecord> chunks(ObjectFixture flare) {
        Command.PutObject put = flare.metadata.commands(Command.PutObject.class).get(0);
        return ((Command.NewContent.Blob) put.content()).chunks();
    }

    /** Returns how many reported copies had this outcome. */
    private static double damagedCopies(ObjectFixture flare, String outcome) {
        return flare.meters.counter("flare.damaged.copies", "outcome", outcome).count();
    }

    /** The bytes that a client received, and the fault if the stream failed. */
    private record Seen(ByteString bytes, Optional<Fault> fault) {}

    private static Seen see(ObjectFixture flare) {
        List<ByteString> got = new ArrayList<>();
        CompletionStage<ObjectRead> opening =
                flare.service.get(Requests.current(BUCKET, KEY), info -> Optional.empty());
        FlareException failure = catchThrowableOfType(
                FlareException.class,
                () -> await(await(opening).bytes().runWith(Sink.foreach(got::add), flare.system)));
        return new Seen(
                got.stream().reduce(ByteString.emptyByteString(), ByteString::concat),
                Optional.ofNullable(failure).map(FlareException::fault));
    }

    @Test
    void downloadFollowsCopiesThatMovedAfterItStarted() {
        ObjectFixture flare = stored(2, 1);
        ObjectRead begun = flare.open(Optional.empty());
        ChunkRecord last = chunks(flare).get(3);
        NodeId from = last.nodes().get(0);
        NodeId to = new NodeId(3 - from.value());
        long term = flare.metadata.status().leadingTerm().orElseThrow();
        long generation = await(flare.metadata.submit(new Command.PlanCopy(last.id(), to, term)));
        await(flare.metadata.submit(new Command.CommitCopy(last.id(), to, generation)));
        flare.node(to.value())
                .copies
                .put(
                        last.id(),
                        Objects.requireNonNull(flare.node(from.value()).copies.remove(last.id())));
        assertThat(await(flare.read(begun)).toArray()).isEqualTo(BYTES);
    }

    @Test
    void failsAsUnavailableIfOtherCopiesCannotBeLookedUp() {
        ObjectFixture flare = stored(1, 1);
        ObjectRead begun = flare.open(Optional.empty());
        flare.node(1).copies.remove(chunks(flare).get(3).id());
        flare.metadata.lookupFailure = new FlareException(Fault.UNAVAILABLE, "no leader");
        FlareException failure = catchThrowableOfType(FlareException.class, () -> await(flare.read(begun)));
        assertThat(failure.fault()).isEqualTo(Fault.UNAVAILABLE);
        assertThat(failure).hasMessageContaining("cannot look up other copies: no leader");
    }

    @Test
    void runningDownloadWaitsForBusyNodeButNewOneFails() {
        ObjectFixture flare = stored(1, 1);
        ObjectRead begun = flare.open(Optional.empty());
        flare.node(1).busyReads.set(5);
        assertThat(await(flare.read(begun)).toArray()).isEqualTo(BYTES);
        flare.node(1).busyReads.set(2);
        assertThat(see(flare).fault()).contains(Fault.UNAVAILABLE);
    }

    @Test
    void readsCorrectlyAndReportsDamageIfOneCopyIsGood() {
        long seed = Seed.VALUE;
        Random random = new Random(seed);
        for (int round = 0; round < 12; round++) {
            ObjectFixture flare = stored(3, 3);
            int damaged = 1 + random.nextInt(2);
            List<ObjectFixture.Dropped> expected = new ArrayList<>();
            for (ChunkRecord chunk : chunks(flare)) {
                for (NodeId node : chunk.nodes().subList(0, damaged)) {
                    flare.node(node.value()).flip(chunk.id(), random.nextInt((int) chunk.length()));
                    expected.add(new ObjectFixture.Dropped(chunk.id(), node));
                }
            }
            // Reads rotate through the copies, so they reach every one.
            for (int i = 0; i < 6; i++) {
                assertThat(flare.get()).as("seed %s", seed).isEqualTo(BYTES);
            }
            await().untilAsserted(() -> assertThat(flare.dropped()).containsAll(expected));
            assertThat(expected).containsAll(flare.dropped());
        }
    }

    @Test
    void dropsMissingCopyEvenIfChunkGainsAnotherConcurrently() {
        ObjectFixture flare = stored(3, 2, Arrays.copyOf(BYTES, CHUNK_BYTES));
        ChunkRecord chunk = chunks(flare).get(0);
        NodeId missing = chunk.nodes().get(0);
        flare.node(missing.value()).copies.clear();
        NodeId third =
                new NodeId(6 - chunk.nodes().stream().mapToInt(NodeId::value).sum());
        AtomicBoolean copied = new AtomicBoolean();
        flare.metadata.beforeEachCall = request -> {
            if (request instanceof Command.DropCopy && copied.compareAndSet(false, true)) {
                long term = flare.metadata.delegate.term();
                long pending = await(flare.metadata.delegate.submit(new Command.PlanCopy(chunk.id(), third, term)));
                await(flare.metadata.delegate.submit(new Command.CommitCopy(chunk.id(), third, pending)));
            }
        };
        while (!copied.get()) {
            flare.get();
        }
        await().untilAsserted(() -> assertThat(damagedCopies(flare, "dropped")).isEqualTo(1));
    }

    @Test
    void reportsMissingCopyButNotUnreachableOne() {
        ObjectFixture flare = stored(3, 3);
        flare.node(1).copies.clear();
        flare.node(2).down = true;
        assertReads(flare, 4, BYTES);
        await().untilAsserted(() -> assertThat(flare.dropped())
                .hasSizeGreaterThanOrEqualTo(4)
                .allMatch(drop -> drop.node().equals(new NodeId(1))));
    }

    @Test
    void corruptionInTransitDoesNotDropGoodCopy() {
        ObjectFixture flare = stored(2, 2);
        flare.node(1).flipOnTheWireAt = 70_000;
        assertReads(flare, 3, BYTES);
        await().untilAsserted(() -> assertThat(damagedCopies(flare, "sound")).isPositive());
        assertThat(flare.dropped()).isEmpty();
    }

    @Test
    void resumesAtSameOffsetWhenCopyFailsStallsOrEnds() {
        settings = ObjectFixture.shortTimeouts();
        List<Consumer<MemoryDataNode>> faults = List.of(
                node -> node.failReadAt = 0,
                node -> node.failReadAt = 100_000,
                node -> node.failReadAt = CHUNK_BYTES - 1,
                node -> node.endReadAt = 0,
                node -> node.endReadAt = 100_000,
                node -> node.stallReadAt = 0,
                node -> node.stallReadAt = 100_000,
                node -> node.neverOpens = true);
        byte[] bytes = Arrays.copyOf(BYTES, CHUNK_BYTES + 5);
        for (Consumer<MemoryDataNode> fault : faults) {
            ObjectFixture flare = stored(2, 2, bytes);
            fault.accept(flare.node(1));
            assertReads(flare, 2, bytes);
            ByteRange range = new ByteRange(99_990, 100);
            assertThat(flare.get(Optional.of(range))).isEqualTo(Arrays.copyOfRange(bytes, 99_990, 100_090));
            flare.node(1).neverOpens = false;
            assertNothingHeld(flare);
            assertThat(flare.dropped()).isEmpty();
        }
    }

    @Test
    void retriesOnlyCopyAfterRepeatedInterruptions() {
        ObjectFixture flare = stored(1, 1);
        flare.node(1).failReadAt = 200_000;
        Seen seen = see(flare);
        assertThat(seen.fault()).contains(Fault.UNAVAILABLE);
        assertThat(seen.bytes())
                .isEqualTo(ByteString.fromArray(BYTES).take(seen.bytes().size()));
        assertThat(flare.node(1).readsStarted.get()).isGreaterThan(2);
    }

    @Test
    void failsWithoutReturningWrongBytesIfAllCopiesAreCorrupt() {
        long seed = Seed.VALUE;
        Random random = new Random(seed);
        for (int ordinal = 0; ordinal < 4; ordinal++) {
            ObjectFixture flare = stored(3, 3);
            ChunkRecord chunk = chunks(flare).get(ordinal);
            int at = random.nextInt((int) chunk.length());
            flare.nodes.forEach(node -> node.flip(chunk.id(), at));
            Seen seen = see(flare);
            assertThat(seen.fault()).as("seed %s", seed).contains(Fault.DATA_DAMAGED);
            assertThat(seen.bytes().size()).as("seed %s", seed).isLessThanOrEqualTo(ordinal * CHUNK_BYTES + at);
            assertThat(seen.bytes())
                    .isEqualTo(ByteString.fromArray(BYTES).take(seen.bytes().size()));
            assertThat(flare.dropped()).isEmpty();
        }
    }

    @Test
    void detectsDamageInFirstChunkBeforeResponding() {
        ObjectFixture flare = stored(2, 2);
        ChunkId first = chunks(flare).get(0).id();
        flare.nodes.forEach(node -> node.flip(first, 5));
        assertThat(fault(flare.service.get(Requests.current(BUCKET, KEY), info -> Optional.empty())))
                .isEqualTo(Fault.DATA_DAMAGED);
        flare.nodes.forEach(node -> node.down = true);
        assertThat(fault(flare.service.get(Requests.current(BUCKET, KEY), info -> Optional.empty())))
                .isEqualTo(Fault.UNAVAILABLE);
    }
}
