package flare.data.store;

import static flare.data.store.StoreFixture.await;
import static flare.data.store.StoreFixture.bytes;
import static flare.data.store.StoreFixture.chunk;
import static flare.data.store.StoreFixture.crc32c;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import flare.data.DataNode.CopyReceipt;
import flare.data.DataNodeException;
import flare.data.DataNodeException.Kind;
import flare.data.disk.ForgetfulDisk;
import flare.data.pack.PackedChunk;
import flare.data.store.StoreIdentity.Expected;
import flare.model.ChunkId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Tests a store that keeps small chunks in packs and other chunks in files. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PackedStoreTest {

    private static final Path ROOT = Path.of("/packed");
    private static final StoreLayout LAYOUT = new StoreLayout(ROOT);
    private static final ChunkId CHUNK = chunk(1);

    private final StoreFixture fixture = new StoreFixture();
    private ForgetfulDisk disk;
    private FileChunkStore store;

    @BeforeEach
    void open() {
        disk = new ForgetfulDisk(new Random(1));
        store = StoreFixture.open(disk, ROOT);
    }

    @AfterEach
    void closeStore() {
        store.close();
    }

    @AfterAll
    void closeFixture() {
        fixture.close();
    }

    private void restart() {
        store.close();
        store = StoreFixture.open(disk, ROOT);
    }

    private static Kind kind(ThrowingCallable call) {
        return catchThrowableOfType(DataNodeException.class, call).kind();
    }

    private static WriteSpec pull(byte[] bytes, long generation) {
        return new WriteSpec(bytes.length, OptionalInt.of(crc32c(bytes)), generation);
    }

    private List<Path> packs() throws IOException {
        return disk.names(LAYOUT.packs()).stream()
                .filter(name -> name.endsWith(".pack"))
                .map(LAYOUT.packs()::resolve)
                .toList();
    }

    private List<String> setAside(ChunkId chunk) throws IOException {
        return disk.names(LAYOUT.directory(StoreLayout.slot(chunk))).stream()
                .filter(StoreLayout::isQuarantined)
                .toList();
    }

    /** Flips a bit in the data of the first copy in the newest pack. */
    private void damage() throws IOException {
        Path pack = packs().getLast();
        byte[] bytes = disk.bytes(pack);
        bytes[200] ^= 1;
        disk.replace(pack, bytes);
    }

    @Test
    void packsOnlySmallChunks() throws IOException {
        store.openPacks();
        byte[] small = bytes(new Random(1), PackedChunk.MAX_LENGTH);
        byte[] large = bytes(new Random(2), PackedChunk.MAX_LENGTH + 1);
        assertThat(fixture.put(store, chunk(1), small)).isEqualTo(new CopyReceipt(small.length, crc32c(small)));
        fixture.put(store, chunk(2), large);
        fixture.put(store, chunk(3), small, WriteSpec.upload(-1));
        assertThat(disk.exists(LAYOUT.file(chunk(1)))).isFalse();
        assertThat(disk.exists(LAYOUT.file(chunk(2)))).isTrue();
        assertThat(disk.exists(LAYOUT.file(chunk(3)))).isFalse();
        assertThat(disk.names(LAYOUT.temporary())).isEmpty();
        for (int restarts = 0; restarts < 2; restarts++) {
            assertThat(fixture.get(store, chunk(1))).isEqualTo(small);
            assertThat(fixture.get(store, chunk(2))).isEqualTo(large);
            assertThat(await(store.verify(chunk(3)))).isEqualTo(new CopyReceipt(small.length, crc32c(small)));
            assertThat(fixture.get(store, chunk(1), 1, 2)).hasSize(131_072).startsWith(small[65_536]);
            assertThat(fixture.get(store, chunk(1), 4, 1)).isEmpty();
            restart();
        }
    }

    @Test
    void storesNothingOnALengthOrChecksumMismatch() {
        store.openPacks();
        byte[] content = bytes(new Random(8), 4_000);
        for (WriteSpec order : List.of(
                new WriteSpec(3_999, OptionalInt.empty(), 0),
                new WriteSpec(4_001, OptionalInt.empty(), 0),
                new WriteSpec(-1, OptionalInt.of(crc32c(content) + 1), 3))) {
            assertThat(kind(() -> fixture.put(store, CHUNK, content, order))).isEqualTo(Kind.CHECKSUM_MISMATCH);
        }
        assertThat(kind(() -> fixture.get(store, CHUNK))).isEqualTo(Kind.NOT_FOUND);
        fixture.put(store, CHUNK, content);
    }

    /** A downgrade remains possible until packs are enabled. */
    @Test
    void createsNoPackBeforePacksAreEnabled() throws IOException {
        fixture.put(store, CHUNK, new byte[100]);
        assertThat(disk.exists(LAYOUT.packs())).isFalse();
        assertThat(new String(disk.bytes(LAYOUT.identity()), StandardCharsets.US_ASCII))
                .startsWith("flare data node 1\n");
        store.openPacks();
        assertThat(new String(disk.bytes(LAYOUT.identity()), StandardCharsets.US_ASCII))
                .as("older versions reject this format")
                .startsWith("flare data node 2\n");
        disk.crash();
        restart();
        fixture.put(store, chunk(2), new byte[100]);
        assertThat(packs()).as("it still packs after a power cut").hasSize(1);
        assertThat(fixture.get(store, CHUNK)).hasSize(100);
    }

    @Test
    void rejectsPacksWithoutAnIdentity() throws IOException {
        store.openPacks();
        fixture.put(store, CHUNK, new byte[100]);
        store.close();
        disk.delete(LAYOUT.identity());
        assertThatThrownBy(() -> FileChunkStore.open(
                        StoreFixture.platform(disk), ROOT, Expected.ANYTHING, StoreFixture.settings("")))
                .hasMessageContaining("has chunks but no identity file");
    }

    @Test
    void aFileIsReplacedByANewerPackedCopyAndDeletedAsBefore() throws IOException {
        byte[] content = bytes(new Random(3), 1_000);
        fixture.put(store, chunk(1), content);
        fixture.put(store, chunk(2), content);
        store.openPacks();
        fixture.put(store, chunk(1), content);
        assertThat(disk.exists(LAYOUT.file(chunk(1)))).as("the same copy stays").isTrue();
        fixture.put(store, chunk(1), content, pull(content, 7));
        assertThat(disk.exists(LAYOUT.file(chunk(1)))).isFalse();
        assertThat(fixture.get(store, chunk(1))).isEqualTo(content);
        assertThat(await(store.delete(chunk(1), 7))).isFalse();
        assertThat(await(store.delete(chunk(1), 8))).isTrue();
        assertThat(await(store.delete(chunk(2), 8))).isTrue();
        disk.crash();
        restart();
        assertThat(await(store.inventory(Optional.empty(), 10))).isEmpty();
    }

    @Test
    void acceptsAnIdenticalRewriteAndRejectsDifferentContent() throws IOException {
        store.openPacks();
        byte[] content = bytes(new Random(4), 1_000);
        byte[] other = bytes(new Random(5), 1_000);
        fixture.put(store, CHUNK, content, pull(content, 5));
        fixture.put(store, CHUNK, content);
        assertThat(kind(() -> fixture.put(store, CHUNK, other))).isEqualTo(Kind.CONFLICT);
        assertThat(kind(() -> fixture.put(store, CHUNK, new byte[300_000]))).isEqualTo(Kind.CONFLICT);
        assertThat(fixture.get(store, CHUNK)).isEqualTo(content);
        assertThat(setAside(CHUNK)).isEmpty();
        fixture.put(store, CHUNK, other, pull(other, 6));
        assertThat(fixture.get(store, CHUNK)).isEqualTo(other);
        assertThat(setAside(CHUNK)).as("other bytes are kept for an operator").hasSize(1);
        byte[] large = bytes(new Random(6), 300_000);
        fixture.put(store, CHUNK, large, pull(large, 7));
        restart();
        assertThat(fixture.get(store, CHUNK))
                .as("a file that took a packed copy's place")
                .isEqualTo(large);
        assertThat(await(store.delete(CHUNK, 9))).isTrue();
        assertThat(kind(() -> fixture.get(store, CHUNK))).isEqualTo(Kind.NOT_FOUND);
    }

    /** The copy is quarantined as a chunk file, so that operators can handle it like any other. */
    @Test
    void quarantinesACorruptCopyOnlyWhenItIsDeleted() throws Exception {
        store.openPacks();
        byte[] content = bytes(new Random(7), 1_000);
        fixture.put(store, CHUNK, content);
        damage();
        assertThat(kind(() -> fixture.get(store, CHUNK))).isEqualTo(Kind.CORRUPT);
        assertThat(store.quarantinedCount()).isZero();
        await(store.delete(CHUNK, 1));
        assertThat(store.quarantinedCount()).isOne();
        Path aside = LAYOUT.directory(StoreLayout.slot(CHUNK))
                .resolve(setAside(CHUNK).get(0));
        ByteBuffer file = ByteBuffer.wrap(disk.bytes(aside));
        assertThat(file.capacity()).isEqualTo((int) ChunkFile.fileBytes(1_000));
        assertThat(ChunkFile.Header.decode(file.slice(0, ChunkFile.HEADER_BYTES))
                        .chunk())
                .isEqualTo(CHUNK);

        fixture.put(store, CHUNK, content);
        assertThat(fixture.get(store, CHUNK)).isEqualTo(content);
        restart();
        assertThat(fixture.get(store, CHUNK)).isEqualTo(content);
    }

    @Test
    void writesAndDeletesQuarantineACorruptCopy() throws Exception {
        store.openPacks();
        byte[] content = bytes(new Random(7), 1_000);
        fixture.put(store, CHUNK, content);
        damage();
        fixture.put(store, CHUNK, content);
        assertThat(fixture.get(store, CHUNK)).isEqualTo(content);
        assertThat(setAside(CHUNK)).hasSize(1);
    }

    @Test
    void anInventoryHasFilesAndPacksInOrderAndEachChunkOnce() {
        List<ChunkId> all = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            if (i == 7) {
                store.openPacks();
            }
            int number = i * 13 % 20;
            fixture.put(store, chunk(number), new byte[i % 3 == 0 ? 300_000 : 100]);
            all.add(chunk(number));
        }
        all.sort(null);
        for (int limit : new int[] {1, 3, 20, 50}) {
            List<ChunkId> listed = new ArrayList<>();
            List<ChunkId> page = await(store.inventory(Optional.empty(), limit));
            while (!page.isEmpty()) {
                assertThat(page).hasSizeLessThanOrEqualTo(limit);
                listed.addAll(page);
                page = await(store.inventory(Optional.of(page.getLast()), limit));
            }
            assertThat(listed).isEqualTo(all);
        }
        assertThat(await(store.count())).isEqualTo(20);
    }

    /** A delete needs space for its tombstone, and other programs may have used all of it. */
    @Test
    void aDiskThatIsFullToTheLastByteCanBeEmptied() throws Exception {
        store.openPacks();
        byte[] content = bytes(new Random(7), 20_000);
        IntStream.range(0, 60).forEach(i -> fixture.put(store, chunk(i), content));
        long used = disk.space(ROOT).total() - disk.space(ROOT).usable();
        disk.setCapacity(used);
        store.measureSpace();
        for (int i = 0; i < 60; i++) {
            assertThat(await(store.delete(chunk(i), 5))).isTrue();
        }
        assertThat(await(store.inventory(Optional.empty(), 10))).isEmpty();
        restart();
        await(store.emptyTrash());
        assertThat(disk.space(ROOT).usable()).isGreaterThan(used / 2);
        fixture.put(store, chunk(1), content);
    }

    @Test
    void countsDeadCopiesAsTrashUntilCompaction() {
        store.openPacks();
        byte[] content = bytes(new Random(7), 20_000);
        IntStream.range(0, 60).forEach(i -> fixture.put(store, chunk(i), content));
        IntStream.range(0, 60).forEach(i -> await(store.delete(chunk(i), 5)));
        assertThat(await(store.health()).trashBytes()).isGreaterThan(600_000);
        await(store.emptyTrash());
        assertThat(await(store.health()).trashBytes()).isLessThan(100_000);
    }

    @Test
    void healthCheckStartsACompactionOnceDeadCopiesExceedTheAvailableSpace() {
        store.openPacks();
        byte[] content = bytes(new Random(7), 20_000);
        IntStream.range(0, 90).forEach(i -> fixture.put(store, chunk(i), content));
        IntStream.range(0, 90).forEach(i -> await(store.delete(chunk(i), 5)));
        disk.setCapacity(2_500_000);

        // The periodic compaction begins later than this limit.
        Awaitility.await()
                .atMost(Duration.ofSeconds(8))
                .until(() -> await(store.health()).trashBytes() < 700_000);
    }
}
