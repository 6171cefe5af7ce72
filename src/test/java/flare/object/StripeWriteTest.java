package flare.object;

import static flare.object.ObjectFixture.KEY;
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
import static org.awaitility.Awaitility.await;

import flare.chunk.CrcCombiner;
import flare.metadata.Command.NewContent;
import flare.model.BucketId;
import flare.model.Checksum;
import flare.model.Fault;
import flare.model.ObjectAttributes;
import flare.model.ObjectExtras;
import flare.model.ObjectInfo;
import flare.model.UploadRef;
import flare.model.WriteCondition;
import flare.model.layout.ChunkRecord;
import flare.model.layout.Coding;
import flare.model.layout.Stripe;
import flare.object.service.StreamingObjectService;
import flare.util.memory.MemoryBudget;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.zip.CRC32C;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the layout, the disk space and the memory of erasure-coded uploads to healthy nodes. */
class StripeWriteTest {

    private static final int KIB = 1024;
    private static final int MIB = 1024 * KIB;
    private static final byte[] RANDOM = randomBytes(1, 17 * MIB);
    private static final ActorSystem system = ActorSystem.create("stripe-write");

    private final ObjectFixture flare = ObjectFixture.of(system, 6, 3).withCoding(new Coding(4, 2));
    private final MemoryBudget heap = flare.environment.heap();

    @AfterAll
    static void stop() {
        system.terminate();
    }

    @AfterEach
    void close() {
        await().atMost(Duration.ofMinutes(1)).until(() -> heap.reserved() == 0);
        flare.close();
    }

    @ParameterizedTest
    @CsvSource({
        "262145, true, 5", "1048576, true, 6", "1048577, true, 6", "16777217, true, 12",
        "262145, false, 3", "1048577, false, 4", "4194304, false, 6", "4194305, false, 9"
    })
    void storesDataAndParityAndTheChecksumOfTheDataAlone(int size, boolean knownLength, int shards) {
        byte[] bytes = Arrays.copyOf(RANDOM, size);

        ObjectInfo info = await(flare.service.put(request(knownLength ? size : -1), body(bytes)));

        assertThat(chunks(flare)).hasSize(shards);
        assertThat(missing(flare)).isEmpty();
        assertEncodes(flare, bytes);
        CRC32C crc = new CRC32C();
        crc.update(bytes);
        assertThat(info.size()).isEqualTo(size);
        assertThat(info.extras().checksum().orElseThrow().value())
                .isEqualTo(CrcCombiner.CRC32C.toBase64(crc.getValue()));
        assertThat(flare.metadata.inFlight()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"2, 1", "3, 3", "2, 4"})
    void writesOtherSchemes(int data, int parity) {
        flare.withCoding(new Coding(data, parity));
        byte[] bytes = Arrays.copyOf(RANDOM, 3 * MIB + 77);

        await(flare.service.put(request(-1), body(bytes)));

        assertThat(stripes(flare))
                .extracting(Stripe::coding)
                .containsExactly(new Coding(data, parity), new Coding(data, parity));
        assertEncodes(flare, bytes);
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void smallBodiesStayInlineOrReplicated(boolean knownLength) {
        for (int size : List.of(0, 4 * KIB, 4 * KIB + 1, 256 * KIB)) {
            byte[] bytes = Arrays.copyOf(RANDOM, size);

            await(flare.service.put(request(knownLength ? size : -1), body(bytes)));

            if (size <= 4 * KIB) {
                assertThat(StoredStripes.content(flare)).isInstanceOf(NewContent.Inline.class);
            } else {
                assertThat(chunks(flare)).singleElement().satisfies(chunk -> {
                    assertThat(chunk.shard()).isEmpty();
                    assertThat(chunk.nodes()).hasSize(3);
                });
            }
            assertThat(flare.get()).isEqualTo(bytes);
        }
    }

    @ParameterizedTest
    @CsvSource({"5, false", "8, false", "16, false", "5, true", "8, true", "16, true"})
    void partsUseAtMostTwoPercentMoreSpaceThanTheScheme(int mebibytes, boolean encrypted) {
        MultipartService uploads = ((StreamingObjectService) flare.service).multipart();
        UploadRef upload = beginUpload(uploads, encrypted);
        int size = mebibytes * MIB;

        await(uploads.putPart(
                new MultipartService.PartRequest(
                        upload, 1, Optional.of((long) size), Optional.empty(), BodyChecks.NONE, Optional.empty()),
                body(Arrays.copyOf(RANDOM, size), 64 * KIB)));

        long onNodes = flare.nodes.stream()
                .flatMap(node -> node.copies.values().stream())
                .mapToLong(shard -> shard.length)
                .sum();
        assertThat((double) onNodes / size).isBetween(1.5, 1.53);
        assertThat(chunks(flare).stream().mapToLong(ChunkRecord::length).sum()).isEqualTo(onNodes);
    }

    @Test
    void readsNoMoreStripesThanItsMemoryReservationCovers() {
        CompletableFuture<Void> durable = new CompletableFuture<>();
        flare.nodes.forEach(node -> node.durable = durable);
        byte[] bytes = Arrays.copyOf(RANDOM, 10 * MIB);

        CompletionStage<ObjectInfo> upload = flare.service.put(request(-1), body(bytes));

        await().during(Duration.ofMillis(100))
                .until(() -> flare.nodes.stream().allMatch(node -> node.putsStarted.get() == 2));
        // The upload reserves 1 MiB, and its hash queue 2.5 MiB.
        // Each of the two stripes has two parity shards of 1 MiB.
        assertThat(heap.reserved()).isEqualTo(7 * MIB + MIB / 2);
        durable.complete(null);
        await(upload);
        assertEncodes(flare, bytes);
    }

    @Test
    void waitsForMemoryAndThenReturnsSlowDown() {
        CompletableFuture<Void> durable = new CompletableFuture<>();
        flare.nodes.forEach(node -> node.durable = durable);
        byte[] bytes = Arrays.copyOf(RANDOM, 4 * MIB);
        CompletionStage<ObjectInfo> first = flare.service.put(request(bytes.length), body(bytes));
        await().until(() -> flare.nodes.stream().allMatch(node -> node.copies.size() == 1));

        try (MemoryBudget.Reservation others = heap.reserve(0)) {
            CompletionStage<ObjectInfo> rejected = putWhileHeapFills(bytes, others);
            await().until(() -> {
                flare.skippedNanos.addAndGet(Duration.ofMinutes(1).toNanos());
                return rejected.toCompletableFuture().isDone();
            });
            assertThat(fault(rejected)).isEqualTo(Fault.SLOW_DOWN);

            CompletionStage<ObjectInfo> waiting = putWhileHeapFills(bytes, others);
            durable.complete(null);
            await(first);
            await(waiting);
        }
        assertThat(chunks(flare)).hasSize(12).allMatch(shard -> shard.length() == 512 * KIB);
        assertEncodes(flare, bytes);
    }

    @Test
    void longUploadLetsAWaitingUploadGoFirstBetweenItsStripes() {
        byte[] bytes = Arrays.copyOf(RANDOM, 10 * MIB);
        CompletableFuture<ByteString> middle = new CompletableFuture<>();
        CompletableFuture<ByteString> end = new CompletableFuture<>();
        CompletionStage<ObjectInfo> longUpload = flare.service.put(
                request(-1),
                Source.single(ByteString.fromArray(bytes, 0, MIB))
                        .concatLazy(Source.completionStage(middle))
                        .concatLazy(Source.completionStage(end)));
        await().until(() -> flare.nodes.stream().anyMatch(node -> node.putsStarted.get() > 0));

        try (MemoryBudget.Reservation others = heap.reserve(0)) {
            CompletionStage<ObjectInfo> waiting = putWhileHeapFills(Arrays.copyOf(RANDOM, MIB), others);
            await().during(Duration.ofMillis(100))
                    .until(() -> !waiting.toCompletableFuture().isDone());
            middle.complete(ByteString.fromArray(bytes, MIB, 8 * MIB));
            await(waiting);
            end.complete(ByteString.fromArray(bytes, 9 * MIB, MIB));
            await(longUpload);
        }
        assertEncodes(flare, bytes);
        await().until(() -> heap.reserved() == 0);
    }

    @Test
    void copyReservesParityFirstAndReconstructsItsSourceOnAFullHeap() {
        byte[] bytes = Arrays.copyOf(RANDOM, 4 * MIB);
        flare.put(bytes);
        await().until(() -> heap.reserved() == 0);
        ChunkRecord lost = chunks(flare).get(1);
        StripeFixture.holder(flare, lost).failReadAt = 0;
        MemoryDataNode first = StripeFixture.holder(flare, chunks(flare).get(0));
        first.opensAfter = new CompletableFuture<>();
        MultipartService uploads = ((StreamingObjectService) flare.service).multipart();
        BucketId bucket = new BucketId(1);
        UploadRef upload = beginUpload(uploads, true);
        ObjectService.CopySource source =
                new ObjectService.CopySource(bucket, KEY, Optional.empty(), info -> {}, Optional.empty());

        CompletionStage<MultipartService.CopiedPart> copy = uploads.copyPart(
                new MultipartService.CopyPartRequest(upload, 1, source, info -> Optional.empty(), Optional.empty()));

        await().until(() -> first.readsStarted.get() > 0);
        // The upload and the download reserve about 1 MiB each, and the parity at least another 1 MiB.
        assertThat(heap.reserved()).isGreaterThan(3L * MIB);
        MemoryBudget.Reservation others = heap.reserve(heap.limit());
        first.opensAfter.complete(null);
        assertThat(await(copy).part().size()).isEqualTo(bytes.length);
        assertThat(StripeFixture.reconstructions(flare, "ok")).isPositive();
        others.close();
    }

    @Test
    void copyOfDegradedDataNeverWaitsForParityAfterItsStart() {
        // More than one stripe, because an upload can pause only between stripes.
        byte[] bytes = RANDOM;
        flare.put(bytes);
        await().until(() -> heap.reserved() == 0);
        StripeFixture.holder(flare, chunks(flare).get(1)).failReadAt = 0;
        MemoryDataNode first = StripeFixture.holder(flare, chunks(flare).get(0));
        first.opensAfter = new CompletableFuture<>();
        MultipartService uploads = ((StreamingObjectService) flare.service).multipart();
        ObjectService.CopySource source =
                new ObjectService.CopySource(new BucketId(1), KEY, Optional.empty(), info -> {}, Optional.empty());
        CompletionStage<MultipartService.CopiedPart> copy = uploads.copyPart(new MultipartService.CopyPartRequest(
                beginUpload(uploads, true), 1, source, info -> Optional.empty(), Optional.empty()));
        await().until(() -> first.readsStarted.get() > 0);

        try (MemoryBudget.Reservation others = heap.reserve(0)) {
            // Like a second copy that needs the first one's reconstruction buffer, this upload cannot end before it.
            flare.metadata.beforeEachCall = call -> others.resize(heap.limit());
            CompletionStage<ObjectInfo> dependent = flare.service.put(
                    request(MIB), Source.completionStage(copy.thenApply(done -> ByteString.fromArray(bytes, 0, MIB))));
            await().until(() -> heap.available() <= 0);
            first.opensAfter.complete(null);

            assertThat(await(copy).part().size()).isEqualTo(bytes.length);
            await(dependent);
        }
        assertThat(StripeFixture.reconstructions(flare, "ok")).isPositive();
    }

    private static UploadRef beginUpload(MultipartService uploads, boolean encrypted) {
        BucketId bucket = new BucketId(1);
        return new UploadRef(
                bucket,
                KEY,
                await(uploads.create(new MultipartService.CreateRequest(
                        bucket,
                        KEY,
                        ObjectAttributes.NONE,
                        ObjectExtras.NONE,
                        Optional.empty(),
                        Checksum.Type.FULL_OBJECT,
                        encrypted ? Optional.of(Encryption.SSE_S3) : Optional.empty(),
                        WriteCondition.NONE))));
    }

    /** Starts an upload, and exhausts the heap budget as soon as the upload has been admitted. */
    private CompletionStage<ObjectInfo> putWhileHeapFills(byte[] bytes, MemoryBudget.Reservation others) {
        others.resize(0);
        flare.metadata.beforeEachCall = call -> others.resize(heap.limit());
        return flare.service.put(request(bytes.length), body(bytes));
    }
}
