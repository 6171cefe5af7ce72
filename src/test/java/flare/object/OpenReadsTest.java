package flare.object;

import static flare.object.ObjectFixture.BUCKET;
import static flare.object.ObjectFixture.CHUNK_BYTES;
import static flare.object.ObjectFixture.KEY;
import static flare.object.ObjectFixture.await;
import static flare.object.ObjectFixture.fault;
import static flare.object.ObjectFixture.randomBytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import flare.metadata.Query;
import flare.model.BucketId;
import flare.model.BucketInfo;
import flare.model.BucketRef;
import flare.model.ByteRange;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.NodeId;
import flare.model.ObjectKey;
import flare.object.ObjectService.ObjectRead;
import flare.object.ObjectService.VersionRef;
import flare.util.memory.MemoryBudget;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.UniqueKillSwitch;
import org.apache.pekko.stream.javadsl.Keep;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.Test;

/** Tests the resources that a read holds, its read-ahead, and its choice of copies. */
class OpenReadsTest extends ReadFixture {

    @Test
    void rejectsLargeDownloadsWithoutMemoryButAdmitsSmallAndLaterOnes() {
        ObjectFixture flare = stored(1, 1);
        BucketId id = await(flare.metadata.read(new Query.FindBucket(BUCKET))).orElseThrow();
        BucketInfo bucket = new BucketInfo(id, BUCKET, "", Instant.EPOCH, BucketInfo.Versioning.UNVERSIONED, Map.of());
        VersionRef object = new VersionRef(BucketRef.of(bucket), KEY, Optional.empty());
        CompletableFuture<Integer> wanted = new CompletableFuture<>();
        List<CompletionStage<Integer>> running = new ArrayList<>();
        FlareException error = null;
        while (error == null) {
            assertThat(running).hasSizeLessThan(ObjectFixture.DOWNLOAD_MEBIBYTES);
            error = catchThrowableOfType(
                    FlareException.class,
                    // Like a request whose bucket was already looked up for authorization.
                    () -> running.add(await(flare.service.get(object, info -> Optional.empty()))
                            .bytes()
                            .mapAsync(1, piece -> wanted.thenApply(begin -> begin + piece.size()))
                            .runWith(Sink.fold(0, Integer::sum), flare.system)));
        }
        assertThat(error.fault()).isEqualTo(Fault.SLOW_DOWN);
        assertThat(flare.get(Optional.of(new ByteRange(10, 20)))).hasSize(20);
        wanted.complete(0);
        running.forEach(sum -> assertThat(await(sum)).isEqualTo(BYTES.length));
        await().untilAsserted(() -> assertThat(flare.get()).isEqualTo(BYTES));
    }

    @Test
    void errorFromRangeFunctionPropagatesAndReleasesResources() {
        ObjectFixture flare = stored(1, 1);
        assertThat(fault(flare.service.get(Requests.current(BUCKET, KEY), info -> {
                    throw new FlareException(Fault.NOT_MODIFIED, "same");
                })))
                .isEqualTo(Fault.NOT_MODIFIED);
        assertThat(fault(flare.service.get(Requests.current(BUCKET, ObjectKey.of("none")), info -> Optional.empty())))
                .isEqualTo(Fault.NO_SUCH_KEY);
    }

    @Test
    void canceledOrUnstartedReadReleasesPinAndReadAhead() {
        settings = ObjectFixture.shortTimeouts();
        ObjectFixture flare = stored(2, 1);
        await(flare.open(Optional.empty()).bytes().runWith(Sink.head(), flare.system));
        assertNothingHeld(flare);
        flare.open(Optional.empty()).bytes().runWith(Sink.cancelled(), flare.system);
        assertNothingHeld(flare);
        ObjectRead forgotten = flare.open(Optional.empty());
        assertThat(flare.metadata.openPins.get()).isEqualTo(1);
        assertNothingHeld(flare);
        assertThat(fault(flare.read(forgotten))).isEqualTo(Fault.UNAVAILABLE);
    }

    @Test
    void readSeesOneVersionDespiteConcurrentWrites() {
        ObjectFixture flare = stored(1, 1);
        ObjectRead read = flare.open(Optional.empty());
        flare.put(randomBytes(9, BYTES.length));
        assertThat(await(flare.read(read)).toArray()).isEqualTo(BYTES);
    }

    @Test
    void limitsReadAheadToTheSetting() {
        ObjectFixture flare = stored(1, 1, randomBytes(2, 8 * CHUNK_BYTES));
        UniqueKillSwitch stuck = takeOnePiece(flare);
        await().until(() -> flare.node(1).readsStarted.get() >= 2);
        await().during(Duration.ofMillis(80))
                .until(() -> flare.node(1).readsStarted.get() <= 3);
        stuck.shutdown();
    }

    @Test
    void opensSeveralChunksAheadOnlyWhileMemoryIsPlentiful() {
        ObjectFixture flare = empty(1, 1, ObjectFixture.withReadAhead(3));
        flare.put(randomBytes(2, 12 * CHUNK_BYTES));
        MemoryBudget heap = flare.environment.heap();

        assertOpens(flare, 4);
        await().until(() -> heap.reserved() == 0);
        try (var _ = heap.reserve(heap.limit() / 4)) {
            assertOpens(flare, 2);
        }
    }

    private static void assertOpens(ObjectFixture flare, int chunks) {
        int before = flare.node(1).readsStarted.get();
        UniqueKillSwitch stuck = takeOnePiece(flare);
        await().during(Duration.ofMillis(80))
                .untilAsserted(() ->
                        assertThat(flare.node(1).readsStarted.get() - before).isBetween(chunks, chunks + 1));
        stuck.shutdown();
        assertNothingHeld(flare);
    }

    @Test
    void opensChunksOnDemandWithoutReadAhead() {
        byte[] bytes = randomBytes(2, 5 * CHUNK_BYTES + 1);
        ObjectFixture flare = empty(1, 1, ObjectFixture.withReadAhead(0));
        flare.put(bytes);
        assertThat(flare.get()).isEqualTo(bytes);
        assertThat(flare.get(Optional.of(new ByteRange(CHUNK_BYTES - 1L, 2 * CHUNK_BYTES))))
                .isEqualTo(Arrays.copyOfRange(bytes, CHUNK_BYTES - 1, 3 * CHUNK_BYTES - 1));
        int before = flare.node(1).readsStarted.get();
        UniqueKillSwitch stuck = takeOnePiece(flare);
        await().during(Duration.ofMillis(80))
                .until(() -> flare.node(1).readsStarted.get() == before + 1);
        stuck.shutdown();
    }

    /** Starts a client that reads one buffer and then stalls. */
    private static UniqueKillSwitch takeOnePiece(ObjectFixture flare) {
        return flare.open(Optional.empty())
                .bytes()
                .viaMat(KillSwitches.single(), Keep.right())
                .mapAsync(1, piece -> new CompletableFuture<ByteString>())
                .to(Sink.ignore())
                .run(flare.system);
    }

    @Test
    void spreadsReadsInWriteOrderOverTheNodes() {
        byte[] bytes = randomBytes(2, 24 * CHUNK_BYTES);
        ObjectFixture flare = stored(3, 3, bytes);
        assertThat(flare.get()).isEqualTo(bytes);
        assertThat(flare.nodes)
                .allSatisfy(node -> assertThat(node.readsStarted.get()).isBetween(4, 12));
    }

    @Test
    void prefersLocalCopyUnlessItFails() {
        ObjectFixture flare = stored(3, 3);
        flare.local.add(new NodeId(2));
        assertReads(flare, 4, BYTES);
        assertThat(flare.node(2).readsStarted.get()).isGreaterThanOrEqualTo(4);
        assertThat(flare.node(1).readsStarted.get() + flare.node(3).readsStarted.get())
                .isZero();
        flare.node(2).down = true;
        assertThat(flare.get()).isEqualTo(BYTES);
    }
}
