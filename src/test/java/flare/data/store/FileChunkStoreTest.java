package flare.data.store;

import static flare.data.store.StoreFixture.await;
import static flare.data.store.StoreFixture.bytes;
import static flare.data.store.StoreFixture.chunk;
import static flare.data.store.StoreFixture.crc32c;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import flare.chunk.BlockCrcs;
import flare.data.DataNode.CopyReceipt;
import flare.data.DataNode.DiskState;
import flare.data.DataNodeException;
import flare.data.DataNodeException.Kind;
import flare.data.disk.ForgetfulDisk;
import flare.model.ChunkId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Random;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.stream.BoundedSourceQueue;
import org.apache.pekko.stream.javadsl.Keep;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class FileChunkStoreTest {

    private static final Path ROOT = Path.of("/store");
    private static final ChunkId CHUNK = chunk(1);
    private static final StoreLayout LAYOUT = new StoreLayout(ROOT);

    private final StoreFixture fixture = new StoreFixture();
    private ForgetfulDisk disk;
    private FileChunkStore store;

    @BeforeEach
    void open() {
        disk = new ForgetfulDisk(new Random(1));
        disk.setCapacity(1 << 30);
        store = StoreFixture.open(disk, ROOT, "flare.data { max-writes = 2, reserve = 0.01, trash-ttl = 1h }");
    }

    @AfterEach
    void closeStore() {
        store.close();
    }

    @AfterAll
    void closeFixture() {
        fixture.close();
    }

    @Test
    void roundTripsChunksOfBoundaryLengths() {
        Random random = new Random(2);
        int block = BlockCrcs.BLOCK_BYTES;
        int piece = ChunkReader.PIECE_BLOCKS * block;
        int write = ChunkWriter.WRITE_BYTES;
        int[] lengths = {
            0, 1, block - 1, block, block + 1, piece, piece + 1, write - ChunkFile.HEADER_BYTES, 3 * write, 2_000_003
        };
        for (int i = 0; i < lengths.length; i++) {
            byte[] content = bytes(random, lengths[i]);
            CopyReceipt receipt = fixture.put(store, chunk(i), content);
            assertThat(receipt).isEqualTo(new CopyReceipt(content.length, crc32c(content)));
            assertThat(fixture.get(store, chunk(i))).isEqualTo(content);
            assertThat(await(store.verify(chunk(i)))).isEqualTo(receipt);
            assertThat(await(store.read(chunk(i), 0, 1)).crcs().fold(content.length))
                    .isEqualTo(receipt.crc32c());
        }
    }

    @Test
    void aReadKeepsTheCopyWhoseChecksumsItReturnedIfAnotherReplacesIt() {
        byte[] first = bytes(new Random(1), 1 << 20);
        fixture.put(store, CHUNK, first);
        var opened = await(store.read(CHUNK, 0, Integer.MAX_VALUE));
        assertThat(opened.isVerified()).isTrue();
        await(store.delete(CHUNK, 1));
        fixture.put(store, CHUNK, bytes(new Random(2), 1 << 20));

        ByteString read =
                await(opened.bytes().runFold(ByteString.emptyByteString(), ByteString::concat, fixture.system));
        assertThat(read.toArray()).isEqualTo(first);
    }

    @Test
    void readsAnyRangeOfBlocks() {
        byte[] content = bytes(new Random(3), 9 * BlockCrcs.BLOCK_BYTES + 77);
        fixture.put(store, CHUNK, content);
        for (int first = 0; first <= 11; first++) {
            for (int count = 0; count <= 11; count++) {
                int from = Math.min(content.length, first * BlockCrcs.BLOCK_BYTES);
                int to = Math.min(content.length, (first + count) * BlockCrcs.BLOCK_BYTES);
                assertThat(fixture.get(store, CHUNK, first, count)).isEqualTo(Arrays.copyOfRange(content, from, to));
            }
        }
    }

    @Test
    void reportsNotFoundForAMissingChunk() {
        assertThat(kind(() -> fixture.get(store, CHUNK))).isEqualTo(Kind.NOT_FOUND);
        assertThat(kind(() -> await(store.verify(CHUNK)))).isEqualTo(Kind.NOT_FOUND);
        assertThat(await(store.delete(CHUNK, 7))).isTrue();
    }

    @Test
    void acceptsAnIdenticalRewriteAndRejectsDifferentContent() throws Exception {
        byte[] content = bytes(new Random(4), 100_000);
        CopyReceipt receipt = fixture.put(store, CHUNK, content);
        assertThat(fixture.put(store, CHUNK, content)).isEqualTo(receipt);
        content[99_999]++;
        assertThat(kind(() -> fixture.put(store, CHUNK, content))).isEqualTo(Kind.CONFLICT);
        content[99_999]--;
        assertThat(fixture.get(store, CHUNK)).isEqualTo(content);
        assertNoTemporaries();
    }

    @Test
    void aPullQuarantinesAndReplacesADifferingCopy() throws Exception {
        fixture.put(store, CHUNK, bytes(new Random(5), 1000));
        byte[] right = bytes(new Random(6), 2000);
        fixture.put(store, CHUNK, right, new WriteSpec(2000, OptionalInt.of(crc32c(right)), 12));
        assertThat(fixture.get(store, CHUNK)).isEqualTo(right);
        assertThat(setAside()).hasSize(1);
    }

    @Test
    void anOlderPullNeverReplacesANewerCopy() throws Exception {
        byte[] newer = bytes(new Random(5), 1000);
        fixture.put(store, CHUNK, newer, new WriteSpec(1000, OptionalInt.empty(), 12));
        assertThat(kind(() -> fixture.put(store, CHUNK, new byte[1000], new WriteSpec(1000, OptionalInt.empty(), 11))))
                .isEqualTo(Kind.CONFLICT);
        fixture.put(store, CHUNK, newer, new WriteSpec(1000, OptionalInt.empty(), 11));
        assertThat(await(store.delete(CHUNK, 12))).isFalse();
        assertThat(setAside()).isEmpty();
    }

    @Test
    void aWriteQuarantinesACorruptCopy() throws Exception {
        byte[] content = bytes(new Random(7), 1000);
        fixture.put(store, CHUNK, content);
        flip(CHUNK, 500);
        fixture.put(store, CHUNK, content);
        assertThat(fixture.get(store, CHUNK)).isEqualTo(content);
        assertThat(setAside()).hasSize(1);
    }

    @Test
    void storesNothingOnALengthOrChecksumMismatch() throws Exception {
        byte[] content = bytes(new Random(8), 400_000);
        int crc = crc32c(content);
        List<WriteSpec> wrong = List.of(
                new WriteSpec(399_999, OptionalInt.empty(), 0),
                new WriteSpec(400_001, OptionalInt.empty(), 0),
                new WriteSpec(0, OptionalInt.empty(), 0),
                new WriteSpec(-1, OptionalInt.of(crc + 1), 3));
        for (WriteSpec order : wrong) {
            assertThat(kind(() -> fixture.put(store, CHUNK, content, order))).isEqualTo(Kind.CHECKSUM_MISMATCH);
        }
        assertThat(kind(() -> fixture.get(store, CHUNK))).isEqualTo(Kind.NOT_FOUND);
        assertNoTemporaries();
    }

    @Test
    void rejectsAChunkAboveTheMaximumLength() {
        assertThat(kind(() -> fixture.put(store, CHUNK, new byte[0], WriteSpec.upload(ChunkFile.MAX_LENGTH + 1L))))
                .isEqualTo(Kind.REFUSED);
        ByteString mebibyte = ByteString.fromArrayUnsafe(new byte[1 << 20]);
        assertThat(kind(() -> await(Source.repeat(mebibyte)
                        .take(65)
                        .runWith(store.write(CHUNK, WriteSpec.upload(-1)), fixture.system))))
                .isEqualTo(Kind.CHECKSUM_MISMATCH);
        assertNoTemporaries();
    }

    @Test
    void aStreamThatFailsLeavesNothingBehind() {
        RuntimeException cause = new RuntimeException("the client went away");
        for (int length : new int[] {0, 1000, 1_000_000}) {
            CompletionStage<CopyReceipt> result = StoreFixture.source(new byte[length], 10_000)
                    .mapMaterializedValue(ignored -> ignored)
                    .concat(Source.failed(cause))
                    .runWith(store.write(CHUNK, WriteSpec.upload(-1)), fixture.system);
            assertThatThrownBy(() -> await(result)).isSameAs(cause);
            assertNoTemporaries();
        }
        assertThat(kind(() -> fixture.get(store, CHUNK))).isEqualTo(Kind.NOT_FOUND);
    }

    @Test
    void rejectsWritesOverTheLimitAndConcurrentWritesOfOneChunk() {
        OpenWrite first = begin(chunk(1));
        assertThat(kind(() -> fixture.put(store, chunk(1), new byte[5]))).isEqualTo(Kind.CONFLICT);
        OpenWrite second = begin(chunk(2));
        assertThat(kind(() -> fixture.put(store, chunk(3), new byte[5]))).isEqualTo(Kind.BUSY);
        first.source.complete();
        assertThat(await(first.result).length()).isEqualTo(3);
        fixture.put(store, chunk(3), new byte[5]);
        second.source.fail(new IllegalStateException("given up"));
        assertThatThrownBy(() -> await(second.result)).hasMessage("given up");
        fixture.put(store, chunk(2), new byte[5]);
    }

    @Test
    void rejectsWritesButServesReadsAndDeletesBelowTheReserve() {
        byte[] content = bytes(new Random(9), 300_000);
        fixture.put(store, chunk(1), content);
        fixture.put(store, chunk(2), content);
        disk.setCapacity(650_000);
        store.measureSpace();
        assertThat(kind(() -> fixture.put(store, chunk(3), content))).isEqualTo(Kind.FULL);
        assertThat(await(store.health()).disk())
                .as("a node that rejects a write reports that it is full")
                .isEqualTo(DiskState.FULL);
        disk.setCapacity(602_000);
        store.measureSpace();
        assertThat(await(store.health()).disk()).isEqualTo(DiskState.FULL);
        assertThat(kind(() -> fixture.put(store, chunk(3), new byte[1]))).isEqualTo(Kind.FULL);
        assertThat(fixture.get(store, chunk(2))).isEqualTo(content);
        assertThat(await(store.delete(chunk(1), 1))).isTrue();
        // The rejected write fits once the trash is emptied. That happens in the background to keep health checks fast.
        disk.setCapacity(640_000);
        Awaitility.await().until(() -> await(store.health()).disk() == DiskState.OK);
        assertThat(store.trash()).as("released when space is low").isEqualTo(new TrashUsage(0, 0));
        fixture.put(store, chunk(3), new byte[1]);
    }

    @Test
    void emptiesTheTrashForAWriteThatDoesNotFit() {
        byte[] content = bytes(new Random(9), 300_000);
        fixture.put(store, chunk(1), content);
        assertThat(await(store.delete(chunk(1), 1))).isTrue();
        disk.setCapacity(700_000);
        store.measureSpace();
        byte[] larger = new byte[400_000];
        assertThat(kind(() -> fixture.put(store, chunk(2), larger))).isEqualTo(Kind.FULL);
        store.measureSpace();
        fixture.put(store, chunk(2), larger);
    }

    @Test
    void emptiesTheTrashOnceItIsLargerThanTheAvailableSpace() {
        fixture.put(store, chunk(1), bytes(new Random(9), 300_000));
        assertThat(await(store.delete(chunk(1), 1))).isTrue();
        disk.setCapacity(700_000);
        store.measureSpace();
        assertThat(store.trash().files()).isOne();

        disk.setCapacity(600_000);
        store.measureSpace();
        assertThat(store.trash().files()).isZero();
    }

    @Test
    void keepsALargeTrashUntilWritesNeedItsSpace() {
        fixture.put(store, chunk(1), bytes(new Random(9), 300_000));
        store.close();
        store = StoreFixture.open(disk, ROOT);
        assertThat(await(store.delete(chunk(1), 1))).isTrue();
        disk.setCapacity(550_000);
        store.measureSpace();
        assertThat(store.trash().files()).isOne();

        fixture.put(store, chunk(2), new byte[150_000]);
        store.measureSpace();
        assertThat(store.trash().files()).isZero();
    }

    @Test
    void writesInFlightReserveTheirFullLength() {
        disk.setCapacity(500_000);
        store.measureSpace();
        OpenWrite first = begin(chunk(1), 300_000);
        assertThat(kind(() -> fixture.put(store, chunk(2), bytes(new Random(9), 300_000))))
                .isEqualTo(Kind.FULL);
        first.source.fail(new IllegalStateException("given up"));
        assertThatThrownBy(() -> await(first.result)).hasMessage("given up");
        fixture.put(store, chunk(2), bytes(new Random(9), 300_000));
    }

    @Test
    void storesOnOneVolumeCountEachOthersWrites(@TempDir Path volume) throws IOException {
        byte[] content = bytes(new Random(9), 300_000);
        try (FileChunkStore first = openOn(volume.resolve("first"));
                FileChunkStore second = openOn(volume.resolve("second"))) {
            disk.setCapacity(500_000);
            first.measureSpace();
            second.measureSpace();
            OpenWrite inFlight = begin(first, chunk(1), content.length);
            assertThat(kind(() -> fixture.put(second, chunk(2), content))).isEqualTo(Kind.FULL);
            inFlight.source.fail(new IllegalStateException("given up"));
            assertThatThrownBy(() -> await(inFlight.result)).hasMessage("given up");

            fixture.put(first, chunk(1), content);
            assertThatThrownBy(() -> fixture.put(second, chunk(2), content)).hasMessageContaining("are the reserve");
        }
    }

    @Test
    void aClosedStoreReservesNoSpaceOnItsVolume(@TempDir Path volume) throws IOException {
        try (FileChunkStore second = openOn(volume.resolve("second"))) {
            try (FileChunkStore first = openOn(volume.resolve("first"))) {
                begin(first, chunk(1), 300_000);
            }
            disk.setCapacity(500_000);
            second.measureSpace();

            assertThat(fixture.put(second, chunk(2), new byte[300_000]).length())
                    .isEqualTo(300_000);
        }
    }

    @Test
    void aFailedStoreIsNotChargedForLaterWritesOnItsVolume(@TempDir Path volume) throws IOException {
        try (FileChunkStore failed = openOn(volume.resolve("first"));
                FileChunkStore second = openOn(volume.resolve("second"))) {
            disk.failSyncs(true);
            assertThat(kind(() -> fixture.put(failed, chunk(1), new byte[300_000])))
                    .isEqualTo(Kind.REFUSED);
            disk.failSyncs(false);
            long freeBytes = await(failed.health()).freeBytes();

            fixture.put(second, chunk(2), new byte[300_000]);

            assertThat(await(failed.health()).freeBytes()).isEqualTo(freeBytes);
        }
    }

    /** Opens a store on the simulated disk. The real directory of that name only provides the device number. */
    private FileChunkStore openOn(Path root) throws IOException {
        Files.createDirectory(root);
        for (int depth = 1; depth < root.getNameCount(); depth++) {
            disk.createDirectory(root.getRoot().resolve(root.subpath(0, depth)));
        }
        return StoreFixture.open(disk, root);
    }

    @Test
    void aDiskThatFillsUpDuringAWriteKeepsNoPartialCopyAndDoesNotFail() {
        disk.setCapacity(500_000 + 200);
        assertThat(kind(() -> fixture.put(store, CHUNK, new byte[700_000], WriteSpec.upload(-1))))
                .isEqualTo(Kind.FULL);
        assertNoTemporaries();
        assertThat(await(store.health()).disk()).isEqualTo(DiskState.OK);
        fixture.put(store, CHUNK, new byte[400_000]);
    }

    @Test
    void makesNoChangesAfterAFailedSync() {
        byte[] content = bytes(new Random(10), 1000);
        fixture.put(store, chunk(1), content);
        disk.failSyncs(true);
        assertThat(kind(() -> fixture.put(store, chunk(2), content))).isEqualTo(Kind.REFUSED);
        disk.failSpace(true);
        assertThat(await(store.health()).disk()).isEqualTo(DiskState.FAILED);
        disk.failSpace(false);
        disk.failSyncs(false);
        long changes = disk.changes();
        assertThat(kind(() -> fixture.put(store, chunk(2), content))).isEqualTo(Kind.REFUSED);
        assertThat(kind(() -> await(store.delete(chunk(1), 9)))).isEqualTo(Kind.REFUSED);
        assertThat(disk.changes()).isEqualTo(changes);
        assertThat(await(store.health()).disk()).isEqualTo(DiskState.FAILED);
        assertThat(fixture.get(store, chunk(1))).isEqualTo(content);
    }

    @Test
    void keepsACorruptCopyInPlaceUntilItIsReplacedOrDeleted() throws Exception {
        int piece = ChunkReader.PIECE_BLOCKS * BlockCrcs.BLOCK_BYTES;
        byte[] content = bytes(new Random(11), 3 * piece);
        for (int at :
                new int[] {3, ChunkFile.HEADER_BYTES + 2 * piece + 1, (int) ChunkFile.fileBytes(3L * piece) - 1}) {
            fixture.put(store, CHUNK, content);
            flip(CHUNK, at);
            assertThat(kind(() -> fixture.get(store, CHUNK))).isEqualTo(Kind.CORRUPT);
            assertThat(kind(() -> await(store.read(CHUNK, 0, Integer.MAX_VALUE))))
                    .as("the next read fails before its first byte")
                    .isEqualTo(Kind.CORRUPT);
        }
        assertThat(setAside()).hasSize(2);
        fixture.put(store, CHUNK, content);
        flip(CHUNK, 1000);
        assertThat(kind(() -> await(store.verify(CHUNK)))).isEqualTo(Kind.CORRUPT);
        assertThat(fixture.get(store, CHUNK, 1, 8)).as("the intact blocks").hasSize(2 * piece);
        await(store.delete(CHUNK, 1));
        assertThat(setAside()).hasSize(4);
    }

    @Test
    void deletesOnlyAnOlderGenerationAndKeepsItInTheTrashForAWhile() throws Exception {
        fixture.put(store, CHUNK, new byte[10], new WriteSpec(10, OptionalInt.empty(), 5));
        assertThat(await(store.delete(CHUNK, 5))).isFalse();
        assertThat(await(store.delete(CHUNK, 6))).isTrue();
        assertThat(await(store.delete(CHUNK, 6))).isTrue();
        assertThat(kind(() -> fixture.get(store, CHUNK))).isEqualTo(Kind.NOT_FOUND);
        store.expireTrash();
        assertThat(store.trash()).isEqualTo(new TrashUsage(1, ChunkFile.fileBytes(10)));
        assertThat(disk.names(LAYOUT.trash())).hasSize(1);
        assertThat(await(store.emptyTrash())).isEqualTo(new TrashUsage(0, 0));
        assertThat(disk.names(LAYOUT.trash())).isEmpty();
    }

    @Test
    void diskErrorWhileTheTrashExpiresIsNotThrownToTheBackgroundThread() throws Exception {
        store.close();
        store = StoreFixture.open(disk, ROOT, "flare.data.trash-ttl = 1ms");
        fixture.put(store, CHUNK, new byte[10], new WriteSpec(10, OptionalInt.empty(), 5));
        assertThat(await(store.delete(CHUNK, 6))).isTrue();
        long deleted = System.currentTimeMillis();
        disk.cutPowerAfter(0);
        Awaitility.await().until(() -> System.currentTimeMillis() > deleted + 1);

        store.expireTrash();
        assertThat(store.trash().files()).isEqualTo(1);
    }

    @Test
    void aDeleteQuarantinesACorruptCopy() throws Exception {
        fixture.put(store, CHUNK, new byte[10]);
        flip(CHUNK, 20);
        assertThat(await(store.delete(CHUNK, 6))).isTrue();
        assertThat(setAside()).hasSize(1);
    }

    @Test
    void treatsAVanishedDirectoryAsAFailedDiskNotAsMissingCopies() throws Exception {
        fixture.put(store, CHUNK, new byte[10]);
        disk.rename(ROOT, Path.of("/unmounted"));
        assertThat(kind(() -> fixture.get(store, CHUNK))).isEqualTo(Kind.REFUSED);
        assertThat(kind(() -> await(store.delete(CHUNK, 6)))).isEqualTo(Kind.REFUSED);
        assertThat(await(store.health()).disk()).isEqualTo(DiskState.FAILED);
    }

    private OpenWrite begin(ChunkId chunk) {
        return begin(chunk, -1);
    }

    private OpenWrite begin(ChunkId chunk, long length) {
        return begin(store, chunk, length);
    }

    private OpenWrite begin(FileChunkStore target, ChunkId chunk, long length) {
        var run = Source.<ByteString>queue(10)
                .toMat(target.write(chunk, WriteSpec.upload(length)), Keep.both())
                .run(fixture.system);
        run.first().offer(ByteString.fromString("abc"));
        // The element is consumed once the write has been admitted.
        Awaitility.await().until(() -> run.first().size() == 0);
        return new OpenWrite(run.first(), run.second());
    }

    private record OpenWrite(BoundedSourceQueue<ByteString> source, CompletionStage<CopyReceipt> result) {}

    private static Kind kind(ThrowingCallable call) {
        DataNodeException thrown = catchThrowableOfType(DataNodeException.class, call);
        return Objects.requireNonNull(thrown, "nothing was thrown").kind();
    }

    private void flip(ChunkId chunk, int at) throws IOException {
        byte[] file = disk.bytes(LAYOUT.file(chunk));
        file[at] ^= 4;
        disk.replace(LAYOUT.file(chunk), file);
    }

    private void assertNoTemporaries() {
        try {
            assertThat(disk.names(LAYOUT.temporary())).isEmpty();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private List<String> setAside() throws IOException {
        return disk.names(Objects.requireNonNull(LAYOUT.file(CHUNK).getParent())).stream()
                .filter(name -> name.endsWith(".corrupt"))
                .toList();
    }
}
