package flare.object;

import static flare.object.ObjectFixture.CHUNK_BYTES;
import static flare.object.ObjectFixture.await;
import static flare.object.ObjectFixture.body;
import static flare.object.ObjectFixture.fault;
import static flare.object.ObjectFixture.randomBytes;
import static flare.object.ObjectFixture.request;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flare.chunk.Chunker;
import flare.config.PlacementSettings.Strategy;
import flare.data.DataNodeException.Kind;
import flare.metadata.Command;
import flare.model.Fault;
import flare.model.NodeId;
import flare.model.ObjectInfo;
import flare.model.layout.ChunkRecord;
import flare.placement.ActorPlacement;
import flare.placement.Candidates;
import flare.placement.Placement;
import flare.placement.PlacementActor;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests writes with copies that fail, are corrupt or lag. */
class WriteFaultsTest {

    private static final byte[] BYTES = randomBytes(1, 2 * CHUNK_BYTES + 99_999);
    private static ActorSystem system;

    @BeforeAll
    static void start() {
        system = ActorSystem.create("write-faults");
    }

    @AfterAll
    static void stop() {
        system.terminate();
    }

    @Test
    void quorumIsAMajority() {
        assertThat(List.of(Quorum.of(1, 0), Quorum.of(2, 0), Quorum.of(3, 0), Quorum.of(4, 0), Quorum.of(5, 0)))
                .containsExactly(1, 2, 2, 3, 3);
        assertThat(List.of(Quorum.of(3, 3), Quorum.of(3, 1), Quorum.of(1, 3))).containsExactly(3, 2, 1);
    }

    @Test
    void writeSucceedsWithQuorumAndFailsWithout() {
        List<Integer> positions = List.of(0, 1, CHUNK_BYTES / 2, CHUNK_BYTES - 1, CHUNK_BYTES);
        for (int copies = 1; copies <= 3; copies++) {
            for (int failing = 0; failing <= copies; failing++) {
                for (int position : positions) {
                    try (ObjectFixture flare = ObjectFixture.of(system, copies, copies)) {
                        flare.nodes.subList(0, failing).forEach(node -> node.failPutAt = position);
                        boolean enough = copies - failing >= Quorum.of(copies, 0);
                        String which = failing + " of " + copies + " copies fail at " + position;
                        if (enough) {
                            flare.put(BYTES);
                            assertThat(flare.get()).as(which).isEqualTo(BYTES);
                            assertThat(flare.metadata.inFlight()).as(which).isEmpty();
                            assertGoodLocationsOnly(flare);
                        } else {
                            assertThat(flare.putFault(BYTES)).as(which).isEqualTo(Fault.UNAVAILABLE);
                            flare.assertAbandoned();
                        }
                    }
                }
            }
        }
    }

    private static void assertGoodLocationsOnly(ObjectFixture flare) {
        Command.PutObject put = flare.metadata.commands(Command.PutObject.class).get(0);
        for (ChunkRecord chunk : ((Command.NewContent.Blob) put.content()).chunks()) {
            assertThat(chunk.nodes())
                    .isNotEmpty()
                    .allMatch(node -> flare.node(node.value()).copies.containsKey(chunk.id()));
        }
    }

    /** This happens if the last bytes and the trailer arrive in separate packets. */
    @Test
    void storesBodyThatEndsAfterItsCopiesAreDurable() {
        try (ObjectFixture flare = ObjectFixture.of(system, 3, 3)) {
            byte[] bytes = randomBytes(2, CHUNK_BYTES + Chunker.PIECE_BYTES);
            CompletableFuture<List<ByteString>> end = new CompletableFuture<>();
            Source<ByteString, ?> trailer = Source.completionStage(end).mapConcat(none -> none);
            CompletionStage<ObjectInfo> stored =
                    flare.service.put(request(bytes.length), body(bytes).concat(trailer));
            await().untilAsserted(() -> assertThat(flare.nodes)
                    .allSatisfy(node -> assertThat(node.copies).hasSize(2))
                    .allSatisfy(node -> assertThat(node.putsOpen).hasValue(0)));
            assertThat(stored.toCompletableFuture()).isNotDone();
            end.complete(List.of());
            await(stored);
            assertThat(flare.get()).isEqualTo(bytes);
        }
    }

    @Test
    void removingNodeDuringUploadLosesOnlyItsCopies() {
        try (ObjectFixture flare = ObjectFixture.of(system, 3, 3)) {
            byte[] bytes = randomBytes(3, 2 * CHUNK_BYTES);
            CompletableFuture<List<ByteString>> end = new CompletableFuture<>();
            CompletionStage<ObjectInfo> stored = flare.service.put(
                    request(bytes.length),
                    body(bytes).concat(Source.completionStage(end).mapConcat(none -> none)));
            await().untilAsserted(() -> assertThat(flare.node(3).copies).hasSize(2));
            flare.remove(new NodeId(3));
            end.complete(List.of());
            await(stored);
            assertThat(chunks(flare))
                    .hasSize(2)
                    .allSatisfy(
                            chunk -> assertThat(chunk.nodes()).containsExactlyInAnyOrder(new NodeId(1), new NodeId(2)));
            assertThat(flare.get()).isEqualTo(bytes);
        }
    }

    /** Uncommitted chunks are not healed, so the upload would be acknowledged with one copy or none. */
    @Test
    void rejectsUploadWhoseNodesAreLostBeforeCommit() {
        try (ObjectFixture flare = ObjectFixture.of(system, 3, 3)) {
            byte[] bytes = randomBytes(3, 2 * CHUNK_BYTES);
            CompletableFuture<List<ByteString>> end = new CompletableFuture<>();
            CompletionStage<ObjectInfo> stored = flare.service.put(
                    request(bytes.length),
                    body(bytes).concat(Source.completionStage(end).mapConcat(none -> none)));
            await().untilAsserted(() -> assertThat(flare.nodes)
                    .allSatisfy(node -> assertThat(node.copies).hasSize(2))
                    .allSatisfy(node -> assertThat(node.putsOpen).hasValue(0)));
            flare.lose(new NodeId(2));
            flare.lose(new NodeId(3));
            end.complete(List.of());
            assertThat(fault(stored)).isEqualTo(Fault.UNAVAILABLE);
            assertThat(flare.metadata.commands(Command.PutObject.class)).isEmpty();
        }
    }

    @Test
    void copyWithWrongDataOrReceiptCountsAsFailed() {
        List<Consumer<MemoryDataNode>> lies =
                List.of(node -> node.corruptsData = true, node -> node.claimsOtherChecksum = true);
        for (Consumer<MemoryDataNode> lie : lies) {
            try (ObjectFixture flare = ObjectFixture.of(system, 3, 3)) {
                lie.accept(flare.node(2));
                flare.put(BYTES);
                Command.PutObject put =
                        flare.metadata.commands(Command.PutObject.class).get(0);
                assertThat(((Command.NewContent.Blob) put.content()).chunks())
                        .allSatisfy(chunk -> assertThat(chunk.nodes()).doesNotContain(new NodeId(2)));
                lie.accept(flare.node(3));
                assertThat(fault(flare.service.put(request(BYTES.length), body(BYTES))))
                        .isEqualTo(Fault.UNAVAILABLE);
            }
        }
    }

    @Test
    void replacesNodeThatIsDown() {
        try (ObjectFixture flare = ObjectFixture.of(system, 4, 1)) {
            flare.node(1).down = true;
            flare.node(2).failPutAt = 100;
            for (int i = 0; i < 4; i++) {
                flare.put(BYTES);
                assertThat(flare.get()).isEqualTo(BYTES);
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void replacesFailedNodeWithinItsZone(Strategy strategy) {
        for (int failing = 1; failing <= 2; failing++) {
            try (ObjectFixture flare = ObjectFixture.of(system, 6, 3)) {
                flare.placement = overThreeZones(flare, strategy);
                flare.nodes.subList(0, failing).forEach(node -> node.down = true);
                for (int i = 0; i < 20; i++) {
                    flare.put(randomBytes(i, 5 * CHUNK_BYTES));
                }
                assertThat(chunks(flare))
                        .hasSize(100)
                        .allSatisfy(chunk -> assertThat(chunk.nodes())
                                .extracting(node -> node.value() % 3)
                                .containsExactlyInAnyOrder(0, 1, 2));
            }
        }
    }

    /** Returns a placement in which all nodes are healthy, with the zones {1, 4}, {2, 5} and {3, 6}. */
    private static Placement overThreeZones(ObjectFixture flare, Strategy strategy) {
        ActorRef<PlacementActor.Command> actor =
                Adapter.spawnAnonymous(system, PlacementActor.create(strategy, flare.slowWriteNodes));
        actor.tell(new PlacementActor.CandidatesChanged(IntStream.rangeClosed(1, flare.nodes.size())
                .mapToObj(node -> Candidates.of(new NodeId(node), "z" + node % 3, 1, true))
                .toList()));
        return new ActorPlacement(actor, Adapter.toTyped(system));
    }

    private static List<ChunkRecord> chunks(ObjectFixture flare) {
        return flare.metadata.commands(Command.PutObject.class).stream()
                .flatMap(put -> ((Command.NewContent.Blob) put.content()).chunks().stream())
                .toList();
    }

    @Test
    void reportsFullAndBusyNodesAsTheCause() {
        try (ObjectFixture flare = ObjectFixture.of(system, 2, 2)) {
            flare.node(1).failPutAt = 0;
            flare.node(1).putFailure = Kind.FULL;
            assertThat(flare.putFault(BYTES)).isEqualTo(Fault.INSUFFICIENT_STORAGE);
            flare.assertAbandoned();
            flare.node(1).putFailure = Kind.BUSY;
            assertThat(flare.putFault(BYTES)).isEqualTo(Fault.SLOW_DOWN);
        }
        try (ObjectFixture flare = ObjectFixture.of(system, 2, 2)) {
            flare.unusable.add(new NodeId(1));
            assertThat(flare.putFault(BYTES)).isEqualTo(Fault.UNAVAILABLE);
            // The node itself may have space again, because the failed uploads have released it.
            flare.reportedFull.add(new NodeId(1));
            assertThat(flare.putFault(BYTES)).isEqualTo(Fault.INSUFFICIENT_STORAGE);
            flare.assertAbandoned();
        }
    }

    @Test
    void dropsLaggingCopyAndAvoidsItsNodeForLaterChunks() {
        try (ObjectFixture flare = ObjectFixture.withShortTimeouts(system, 3, 3)) {
            flare.node(3).stallPutAt = 1;
            byte[] bytes = randomBytes(2, 8 * CHUNK_BYTES);
            await(flare.service.put(request(bytes.length), body(bytes)));
            assertThat(flare.get()).isEqualTo(bytes);
            // Each copy started on the stalled node delays the upload by at most one lag timeout.
            assertThat(flare.node(3).putsStarted.get()).isLessThan(8);
            await().untilAsserted(() -> assertThat(flare.node(3).putsOpen.get()).isZero());
        }
    }

    @Test
    void doesNotWaitForMissingAcknowledgmentAfterQuorum() {
        try (ObjectFixture flare = ObjectFixture.withShortTimeouts(system, 3, 3)) {
            flare.node(1).neverAcknowledges = true;
            flare.put(BYTES);
            assertThat(flare.get()).isEqualTo(BYTES);
            assertGoodLocationsOnly(flare);
        }
    }

    @Test
    void restartsCopyElsewhereIfNodeBecomesUnresponsive() {
        for (int copies = 1; copies <= 2; copies++) {
            try (ObjectFixture flare = ObjectFixture.withShortTimeouts(system, copies + 1, copies)) {
                byte[] bytes = randomBytes(7, CHUNK_BYTES / 2);
                flare.node(1).stallPutAt = 10_000;
                CompletionStage<ObjectInfo> upload = flare.service.put(request(bytes.length), body(bytes));
                await().until(() -> flare.node(1).putsOpen.get() == 1);
                flare.unresponsive.add(new NodeId(1));
                flare.unusable.add(new NodeId(1));
                await(upload);
                assertThat(flare.get()).isEqualTo(bytes);
                assertThat(flare.node(1).copies).isEmpty();
                assertGoodLocationsOnly(flare);
            }
        }
    }

    @Test
    void failsWriteToUnresponsiveNodeWithoutReplacement() {
        try (ObjectFixture flare = ObjectFixture.withShortTimeouts(system, 2, 2)) {
            flare.node(1).neverAcknowledges = true;
            flare.unresponsive.add(new NodeId(1));
            long startNanos = System.nanoTime();
            assertThat(flare.putFault(BYTES)).isEqualTo(Fault.UNAVAILABLE);
            // The upload waits for the lag timeout, and fails without retrying the node.
            assertThat((System.nanoTime() - startNanos) / 1_000_000).isGreaterThanOrEqualTo(200L);
            assertThat(flare.node(1).putsStarted.get()).isBetween(1, (BYTES.length + CHUNK_BYTES - 1) / CHUNK_BYTES);
            flare.assertAbandoned();
        }
    }

    @Test
    void keepsProgressingCopyDespiteMissedProbes() {
        try (ObjectFixture flare = ObjectFixture.withShortTimeouts(system, 2, 2)) {
            flare.node(1).putPause = java.time.Duration.ofMillis(20);
            flare.unresponsive.add(new NodeId(1));
            flare.put(BYTES);
            assertThat(flare.get()).isEqualTo(BYTES);
        }
    }

    @Test
    void nothingIsCommittedBeforeEveryChunkIsDurableOnAQuorum() {
        try (ObjectFixture flare = ObjectFixture.withShortTimeouts(system, 3, 3)) {
            byte[] bytes = randomBytes(5, 2 * CHUNK_BYTES);
            CompletableFuture<Void> durable = new CompletableFuture<>();
            flare.nodes.subList(0, 2).forEach(node -> node.durable = durable);
            CompletionStage<ObjectInfo> upload = flare.service.put(request(bytes.length), body(bytes));
            await().until(() -> flare.nodes.stream().allMatch(node -> node.copies.size() == 2));
            await().during(java.time.Duration.ofMillis(80))
                    .until(() ->
                            flare.metadata.commands(Command.PutObject.class).isEmpty());
            durable.complete(null);
            await(upload);
            assertThat(flare.get()).isEqualTo(bytes);
        }
    }

    @Test
    void uploadMemoryStaysBoundedWhileCopyLags() {
        try (ObjectFixture flare = ObjectFixture.withShortTimeouts(system, 2, 2)) {
            CompletableFuture<Done> none = new CompletableFuture<>();
            flare.nodes.forEach(node -> node.stallPutAt = CHUNK_BYTES / 2);
            java.util.concurrent.atomic.AtomicLong taken = new java.util.concurrent.atomic.AtomicLong();
            Source<ByteString, ?> endless = Source.repeat(ByteString.fromArray(new byte[20_000]))
                    .map(bytes -> {
                        taken.addAndGet(bytes.size());
                        return bytes;
                    })
                    .takeWhile(bytes -> !none.isDone());
            CompletionStage<ObjectInfo> upload = flare.service.put(request(-1), endless);
            await().during(java.time.Duration.ofMillis(150)).until(() -> taken.get() < 6L * CHUNK_BYTES);
            none.complete(Done.getInstance());
            flare.nodes.forEach(node -> node.failPutAt = 0);
            assertThat(upload.toCompletableFuture().isDone()).isFalse();
        }
    }
}
