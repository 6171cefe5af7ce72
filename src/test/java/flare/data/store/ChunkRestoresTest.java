package flare.data.store;

import static flare.data.store.StoreFixture.await;
import static flare.data.store.StoreFixture.chunk;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.data.DataNode.CopyReceipt;
import flare.data.DataNode.DiskState;
import flare.data.DataNodeException;
import flare.data.DataNodeException.Kind;
import flare.data.disk.ForgetfulDisk;
import flare.data.store.FileChunkStore.Platform;
import flare.data.store.StoreIdentity.Expected;
import flare.model.ChunkId;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicReference;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ChunkRestoresTest {

    private static final StoreLayout LAYOUT = new StoreLayout(Path.of("/restores"));
    private static final ChunkId CHUNK = chunk(1);

    enum Place {
        TRASHED_FILE,
        QUARANTINED_FILE,
        DEAD_RECORD,
        TRASHED_PACK,
        QUARANTINED_PACK
    }

    private final StoreFixture fixture = new StoreFixture();
    private ForgetfulDisk disk;
    private FileChunkStore store;
    private byte[] content = new byte[0];

    @BeforeEach
    void open() {
        disk = new ForgetfulDisk(new Random(1));
        store = StoreFixture.open(disk, LAYOUT.root());
        store.openPacks();
    }

    @AfterEach
    void closeStore() {
        store.close();
    }

    @AfterAll
    void closeFixture() {
        fixture.close();
    }

    @ParameterizedTest
    @EnumSource
    void restoresACopyDurably(Place place) throws IOException {
        discard(place);
        restore(StoreFixture.crc32c(content));
        disk.crash();
        store.close();
        StoreFixture.platform(disk).packing().index().apply(LAYOUT).discard();
        store = StoreFixture.open(disk, LAYOUT.root());
        await(store.emptyTrash());
        assertThat(fixture.get(store, CHUNK)).isEqualTo(content);
    }

    @ParameterizedTest
    @EnumSource
    void restoresNeitherADifferentNorACorruptCopy(Place place) throws IOException {
        Path file = discard(place);
        assertThatThrownBy(() -> restore(StoreFixture.crc32c(content) + 1)).hasMessageContaining("No intact copy");
        byte[] bytes = disk.bytes(file);
        bytes[200] ^= 1;
        disk.replace(file, bytes);
        assertThatThrownBy(() -> restore(StoreFixture.crc32c(content))).hasMessageContaining("No intact copy");
        assertThat(await(store.count())).isZero();
    }

    @Test
    void keepsExpiredTrashAfterAStartUntilItIsReleased() throws IOException {
        discard(Place.TRASHED_FILE);
        store.close();
        AtomicReference<Instant> now = new AtomicReference<>(Instant.now().plusSeconds(3600));
        InstantSource time = now::get;
        Platform platform = new Platform(
                disk, time.withZone(ZoneOffset.UTC), StoreFixture.platform(disk).packing());
        store = FileChunkStore.open(platform, LAYOUT.root(), Expected.ANYTHING, StoreFixture.settings(""));
        store.expireTrash();
        assertThat(store.trash().files()).isOne();
        now.updateAndGet(start -> start.plusSeconds(601));
        store.expireTrash();
        assertThat(store.trash().files())
                .as("the metadata may have been restored")
                .isOne();

        store.releaseTrash();
        store.expireTrash();
        assertThat(store.trash().files()).isZero();
    }

    @Test
    void aClockJumpDoesNotEmptyTheTrash(@TempDir Path directory) {
        AtomicReference<Instant> now = new AtomicReference<>(Instant.now());
        InstantSource time = now::get;
        try (FileChunkStore real = FileChunkStore.open(
                directory,
                Optional.empty(),
                Optional.empty(),
                StoreFixture.settings(""),
                time.withZone(ZoneOffset.UTC))) {
            real.adoptCluster(StoreFixture.CLUSTER);
            fixture.put(real, CHUNK, new byte[300_000]);
            await(real.delete(CHUNK, 1));

            now.updateAndGet(start -> start.plus(Duration.ofDays(1)));
            real.expireTrash();

            assertThat(real.trash().files()).isOne();
        }
    }

    @ParameterizedTest
    @EnumSource
    void restoresACopyAfterAStartWithOnlyReservedSpace(Place place) throws IOException {
        discard(place);
        disk.setCapacity(10_000_000);
        restartLater("flare.data.reserve = 0.5");
        fillAllBut(4_000_000);

        await(store.compactPacks());
        store.measureSpace();
        restore(StoreFixture.crc32c(content));

        assertThat(await(store.health()).disk()).isEqualTo(DiskState.FULL);
        assertThat(fixture.get(store, CHUNK)).isEqualTo(content);
    }

    @Test
    void aStartWithoutAnyFreeSpaceKeepsTheTrash() throws IOException {
        discard(Place.TRASHED_FILE);
        disk.leaveFree(0);

        restartLater("");
        restore(StoreFixture.crc32c(content));

        assertThat(fixture.get(store, CHUNK)).isEqualTo(content);
    }

    @ParameterizedTest
    @ValueSource(ints = {200_000, 300_000})
    void aFullDiskFreesNewDeletionsAndHoldsTheOlderTrash(int length) throws IOException {
        Path held = discard(Place.TRASHED_FILE);
        fixture.put(store, chunk(2), new byte[length]);
        disk.setCapacity(10_000_000);
        restartLater("flare.data.reserve = 0.5");
        fillAllBut(4_000_000);

        await(store.delete(chunk(2), 1));
        await(store.compactPacks());
        store.measureSpace();

        assertThat(disk.space(LAYOUT.root()).usable()).isGreaterThan(4_000_000 + length / 2);
        assertThat(disk.exists(held)).isTrue();

        store.releaseTrash();
        store.measureSpace();
        assertThat(store.trash().files()).isZero();
    }

    @Test
    void aWindowHasAllPlacesOfTheChunksThatItCovers() {
        Random random = new Random(1);
        for (int round = 0; round < 200; round++) {
            ChunkId around = chunk(random.nextInt(40));
            DiscardedWindow window = new DiscardedWindow(around, 5);
            List<ChunkId> added =
                    random.longs(60, 0, 40).mapToObj(StoreFixture::chunk).toList();
            added.forEach(chunk -> window.add(chunk, new DiscardedWindow.Place(LAYOUT.trash(), Optional.empty())));
            assertThat(window.covers(around)).isTrue();
            assertThat(added.stream().distinct().filter(window::covers))
                    .hasSize(5)
                    .allMatch(chunk -> window.placesOf(chunk).size() == Collections.frequency(added, chunk));
        }
    }

    /** Writes and deletes a copy, and returns the file that still holds it. */
    private Path discard(Place place) throws IOException {
        boolean isFile = place == Place.TRASHED_FILE || place == Place.QUARANTINED_FILE;
        content = StoreFixture.bytes(new Random(1), isFile ? 300_000 : 10_000);
        fixture.put(store, CHUNK, content);
        if (place == Place.QUARANTINED_FILE) {
            disk.rename(LAYOUT.file(CHUNK), LAYOUT.quarantineFile(CHUNK, "1-1"));
            return LAYOUT.quarantineFile(CHUNK, "1-1");
        }
        if (place == Place.QUARANTINED_PACK) {
            // This leaves a tombstone and a quarantined chunk file of zeros, as a read error did in earlier versions.
            disk.failReads(fileIn(LAYOUT.packs()));
            assertThatThrownBy(() -> fixture.get(store, CHUNK)).isInstanceOf(DataNodeException.class);
        }
        await(store.delete(CHUNK, 1));
        disk.restoreReads();
        if (place == Place.DEAD_RECORD) {
            return fileIn(LAYOUT.packs());
        }
        store.close();
        store = StoreFixture.open(disk, LAYOUT.root());
        await(store.compactPacks());
        return fileIn(place == Place.QUARANTINED_PACK ? LAYOUT.packs() : LAYOUT.trash());
    }

    private void restartLater(String settings) {
        store.close();
        Platform platform = new Platform(
                disk,
                Clock.offset(Clock.systemUTC(), Duration.ofMinutes(1)),
                StoreFixture.platform(disk).packing());
        store = FileChunkStore.open(platform, LAYOUT.root(), Expected.ANYTHING, StoreFixture.settings(settings));
    }

    private void fillAllBut(int freeBytes) throws IOException {
        Path filler = Path.of("/filler");
        disk.create(filler).close();
        disk.replace(filler, new byte[(int) disk.space(LAYOUT.root()).usable() - freeBytes]);
        store.measureSpace();
    }

    private Path fileIn(Path directory) throws IOException {
        return directory.resolve(disk.names(directory).stream()
                .filter(name -> name.startsWith("0"))
                .findFirst()
                .orElseThrow());
    }

    private void restore(int crc32c) {
        CopyReceipt expected = new CopyReceipt(content.length, crc32c);
        Awaitility.await()
                .pollDelay(Duration.ZERO)
                .ignoreExceptionsMatching(e -> e instanceof DataNodeException error && error.kind() == Kind.BUSY)
                .until(() -> await(store.restore(CHUNK, expected)).equals(expected));
    }
}
