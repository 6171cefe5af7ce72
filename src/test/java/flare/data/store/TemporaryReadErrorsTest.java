package flare.data.store;

import static flare.data.store.StoreFixture.await;
import static flare.data.store.StoreFixture.chunk;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import flare.data.DataNodeException;
import flare.data.DataNodeException.Kind;
import flare.data.disk.ForgetfulDisk;
import flare.data.store.FileChunkStore.Platform;
import flare.data.store.StoreIdentity.Expected;
import flare.model.ChunkId;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Read errors remove no copy, whatever the store is doing at the time. Only lasting errors count as damage. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TemporaryReadErrorsTest {

    private static final StoreLayout LAYOUT = new StoreLayout(Path.of("/read-errors"));
    private static final ChunkId FILE = chunk(1);
    private static final ChunkId PACKED = chunk(2);
    private static final byte[] LARGE = StoreFixture.bytes(new Random(1), 300_000);
    private static final byte[] SMALL = StoreFixture.bytes(new Random(2), 10_000);

    private final StoreFixture fixture = new StoreFixture();
    private final AtomicLong seconds = new AtomicLong();
    private ForgetfulDisk disk;
    private FileChunkStore store;
    private Path pack;

    @BeforeEach
    void fill() throws IOException {
        disk = new ForgetfulDisk(new Random(1));
        open();
        store.adoptCluster(StoreFixture.CLUSTER);
        store.openPacks();
        fixture.put(store, FILE, LARGE);
        fixture.put(store, PACKED, SMALL);
        fixture.put(store, chunk(3), new byte[100_000]);
        await(store.delete(chunk(3), 1));
        pack = LAYOUT.packs()
                .resolve(disk.names(LAYOUT.packs()).stream()
                        .filter(name -> name.endsWith(".pack"))
                        .findFirst()
                        .orElseThrow());
    }

    private void open() {
        InstantSource time = () -> Instant.ofEpochSecond(seconds.get());
        Platform platform = new Platform(
                disk, time.withZone(ZoneOffset.UTC), StoreFixture.platform(disk).packing());
        store = FileChunkStore.open(platform, LAYOUT.root(), Expected.ANYTHING, StoreFixture.settings(""));
    }

    private void restart() {
        store.close();
        open();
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
    void copiesAreReadableAgainAfterFailedReads() {
        failReads();
        assertThat(List.of(failure(FILE), failure(PACKED))).doesNotContain(Kind.CORRUPT, Kind.NOT_FOUND);
        disk.restoreReads();
        assertIntact();

        seconds.addAndGet(60);
        failReads();
        assertThat(List.of(failure(FILE), failure(PACKED))).as("new errors").doesNotContain(Kind.CORRUPT);
    }

    @Test
    void lastingErrorsAreReportedAsCorruptionButRemoveNothing() {
        failReads();
        failure(FILE);
        failure(PACKED);
        seconds.addAndGet(60);
        assertThat(List.of(failure(FILE), failure(PACKED))).containsOnly(Kind.CORRUPT);
        fixture.put(store, chunk(4), SMALL);
        assertThat(await(store.inventory(Optional.empty(), 1))).containsExactly(chunk(4));
        disk.restoreReads();
        assertIntact();
    }

    @Test
    void deletesAFileOfUnknownGenerationOnlyAfterLastingErrors() {
        failReads();
        assertThat(catchThrowableOfType(DataNodeException.class, () -> await(store.delete(FILE, 1))))
                .isNotNull();
        seconds.addAndGet(60);
        assertThat(await(store.delete(FILE, 1))).isTrue();
        assertThat(disk.exists(LAYOUT.file(FILE))).isFalse();
        assertThat(store.trash().files()).as("the file is in quarantine").isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 20})
    void compactionKeepsAnUnreadablePack(int runs) {
        restart();
        failReads();
        compact(runs);
        disk.restoreReads();
        assertIntact();
        compact(40);
        assertThat(disk.exists(pack)).isFalse();
        assertIntact();
    }

    @Test
    void compactionKeepsACorruptCopyUntilItIsReplaced() throws IOException {
        restart();
        byte[] bytes = disk.bytes(pack);
        bytes[200] ^= 1;
        disk.replace(pack, bytes);
        compact(20);
        assertThat(failure(PACKED)).isEqualTo(Kind.CORRUPT);
        fixture.put(store, PACKED, SMALL);
        compact(2);
        assertThat(disk.exists(pack)).isFalse();
        assertThat(fixture.get(store, PACKED)).isEqualTo(SMALL);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void recoveryWaitsForTheErrorsToEnd(boolean crashed) throws IOException {
        rebuildIndexWithErrors(crashed);
        assertThat(failure(PACKED)).isEqualTo(Kind.BUSY);
        disk.restoreReads();
        compact(2);
        assertIntact();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void recoverySkipsLastingErrorsAndReadsThePackAgainAtTheNextStart(boolean crashed) throws IOException {
        rebuildIndexWithErrors(crashed);
        seconds.addAndGet(60);
        compact(2);
        assertThat(store.isWaitingForPacks()).isFalse();
        restart();
        assertThat(store.isWaitingForPacks())
                .as("known damage delays no further start")
                .isFalse();
        disk.restoreReads();
        compact(2);
        restart();
        assertIntact();
    }

    private void rebuildIndexWithErrors(boolean crashed) throws IOException {
        if (crashed) {
            disk.crash();
        }
        store.close();
        StoreFixture.platform(disk).packing().index().apply(LAYOUT).discard();
        failReads();
        open();
    }

    private void failReads() {
        disk.failReads(LAYOUT.file(FILE));
        disk.failReads(pack);
    }

    private void compact(int runs) {
        for (int i = 0; i < runs; i++) {
            await(store.compactPacks());
        }
    }

    private Kind failure(ChunkId chunk) {
        return catchThrowableOfType(DataNodeException.class, () -> await(store.verify(chunk)))
                .kind();
    }

    private void assertIntact() {
        assertThat(fixture.get(store, FILE)).isEqualTo(LARGE);
        assertThat(fixture.get(store, PACKED)).isEqualTo(SMALL);
        assertThat(await(store.inventory(Optional.empty(), 2))).containsExactly(FILE, PACKED);
        assertThat(failure(chunk(3))).isEqualTo(Kind.NOT_FOUND);
        assertThat(store.quarantinedCount()).isZero();
    }
}
