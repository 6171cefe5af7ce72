package flare.object;

import static flare.object.ObjectFixture.KEY;
import static flare.object.ObjectFixture.await;
import static flare.object.ObjectFixture.body;
import static flare.object.ObjectFixture.fault;
import static flare.object.ObjectFixture.randomBytes;
import static flare.object.ObjectFixture.request;
import static org.assertj.core.api.Assertions.assertThat;

import flare.data.DataNodeException.Kind;
import flare.metadata.Command;
import flare.model.ByteRange;
import flare.model.Fault;
import flare.model.NodeId;
import flare.model.ObjectInfo;
import flare.model.layout.ChunkRecord;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.Test;

/** Tests that small objects, which are stored and read without streams, behave like all others. */
class SmallObjectsTest extends ReadFixture {

    private static final byte[] SMALL = randomBytes(3, 100_001);

    private static CompletionStage<ObjectInfo> storeAtOnce(ObjectFixture flare, byte[] bytes) {
        return flare.service.put(request(bytes.length), ByteString.fromArray(bytes));
    }

    private ObjectFixture cluster(int nodes, int copies) {
        return empty(nodes, copies, settings);
    }

    private static ChunkRecord onlyChunk(ObjectFixture flare) {
        List<Command.PutObject> puts = flare.metadata.commands(Command.PutObject.class);
        return ((Command.NewContent.Blob) puts.getLast().content()).chunks().get(0);
    }

    @Test
    void readsBackEveryLengthWhetherBufferedOrStreamed() {
        ObjectFixture flare = cluster(3, 3);
        for (boolean buffered : List.of(true, false)) {
            flare.nodes.forEach(node -> node.returnsBuffered = buffered);
            for (int length : List.of(0, 1, 4096, 4097, 65_536, 65_537, 262_143, 262_144, 262_145, 300_000)) {
                byte[] bytes = randomBytes(length, length);
                ObjectInfo atOnce = await(storeAtOnce(flare, bytes));
                assertThat(flare.get()).isEqualTo(bytes);
                ObjectInfo inPieces = flare.put(bytes);
                assertThat(flare.get()).isEqualTo(bytes);
                assertThat(inPieces.etag()).isEqualTo(atOnce.etag());
                if (length > 1) {
                    ByteRange middle = new ByteRange(length / 3, length / 2);
                    assertThat(flare.get(Optional.of(middle)))
                            .isEqualTo(java.util.Arrays.copyOfRange(bytes, length / 3, length / 3 + length / 2));
                }
            }
        }
    }

    @Test
    void rejectsBodyThatDiffersFromDeclaredLength() {
        ObjectFixture flare = cluster(1, 1);
        assertThat(fault(flare.service.put(request(SMALL.length + 1), body(SMALL))))
                .isEqualTo(Fault.INCOMPLETE_BODY);
        assertThat(fault(flare.service.put(request(SMALL.length - 1), body(SMALL))))
                .isEqualTo(Fault.INCOMPLETE_BODY);
        assertThat(fault(flare.service.put(request(SMALL.length + 1), ByteString.fromArray(SMALL))))
                .isEqualTo(Fault.INCOMPLETE_BODY);
        flare.assertAbandoned();
    }

    @Test
    void replacesNodeThatFailsOrReturnsWrongReceipt() {
        List<Consumer<MemoryDataNode>> faults = List.of(
                node -> node.down = true,
                node -> node.failPutAt = 100,
                node -> node.corruptsData = true,
                node -> node.claimsOtherChecksum = true);
        for (Consumer<MemoryDataNode> fault : faults) {
            ObjectFixture flare = cluster(4, 3);
            fault.accept(flare.node(2));
            await(storeAtOnce(flare, SMALL));
            assertThat(onlyChunk(flare).nodes()).containsExactlyInAnyOrder(new NodeId(1), new NodeId(3), new NodeId(4));
            flare.node(2).down = false;
            assertThat(flare.get()).isEqualTo(SMALL);
        }
    }

    @Test
    void storesNothingWithoutQuorum() {
        ObjectFixture flare = cluster(3, 3);
        flare.nodes.subList(0, 2).forEach(node -> node.failPutAt = 100);
        assertThat(fault(storeAtOnce(flare, SMALL))).isEqualTo(Fault.UNAVAILABLE);
        flare.assertAbandoned();
        flare.nodes.subList(0, 2).forEach(node -> node.putFailure = Kind.FULL);
        assertThat(fault(storeAtOnce(flare, SMALL))).isEqualTo(Fault.INSUFFICIENT_STORAGE);
        flare.assertAbandoned();
    }

    @Test
    void doesNotWaitForUnresponsiveCopyAfterQuorum() {
        settings = ObjectFixture.shortTimeouts();
        ObjectFixture flare = cluster(3, 3);
        flare.node(1).neverAcknowledges = true;
        await(storeAtOnce(flare, SMALL));
        assertThat(onlyChunk(flare).nodes()).containsExactlyInAnyOrder(new NodeId(2), new NodeId(3));
    }

    @Test
    void replacesUnresponsiveNodeIfQuorumNeedsIt() {
        settings = ObjectFixture.shortTimeouts();
        ObjectFixture flare = cluster(2, 1);
        flare.node(1).neverAcknowledges = true;
        flare.node(2).neverAcknowledges = true;
        CompletionStage<ObjectInfo> upload = storeAtOnce(flare, SMALL);
        NodeId first = new NodeId(flare.node(1).putsStarted.get() == 1 ? 1 : 2);
        flare.node(3 - first.value()).neverAcknowledges = false;
        flare.unresponsive.add(first);
        await(upload);
        assertThat(onlyChunk(flare).nodes()).containsExactly(new NodeId(3 - first.value()));
    }

    @Test
    void nothingIsCommittedBeforeItIsDurable() {
        settings = ObjectFixture.shortTimeouts();
        ObjectFixture flare = cluster(1, 1);
        CompletableFuture<Void> durable = new CompletableFuture<>();
        flare.node(1).durable = durable;
        CompletionStage<ObjectInfo> upload = storeAtOnce(flare, SMALL);
        org.awaitility.Awaitility.await()
                .during(java.time.Duration.ofMillis(80))
                .until(() -> flare.metadata.commands(Command.PutObject.class).isEmpty());
        durable.complete(null);
        assertThat(await(upload).key()).isEqualTo(KEY);
    }

    @Test
    void skipsAndReportsCorruptCopy() {
        ObjectFixture flare = cluster(2, 2);
        flare.nodes.forEach(node -> node.returnsBuffered = true);
        await(storeAtOnce(flare, SMALL));
        ChunkRecord chunk = onlyChunk(flare);
        flare.node(1).flip(chunk.id(), 70_000);
        assertReads(flare, 4, SMALL);
        org.awaitility.Awaitility.await()
                .untilAsserted(() ->
                        assertThat(flare.dropped()).contains(new ObjectFixture.Dropped(chunk.id(), new NodeId(1))));
    }

    @Test
    void returnsNoBytesIfAllCopiesAreCorrupt() {
        ObjectFixture flare = cluster(2, 2);
        flare.nodes.forEach(node -> node.returnsBuffered = true);
        await(storeAtOnce(flare, SMALL));
        flare.nodes.forEach(node -> node.flip(onlyChunk(flare).id(), 70_000));
        assertThat(fault(flare.service.get(Requests.current(ObjectFixture.BUCKET, KEY), info -> Optional.empty())))
                .isEqualTo(Fault.DATA_DAMAGED);
    }
}
