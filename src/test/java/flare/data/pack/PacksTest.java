package flare.data.pack;

import static flare.data.pack.PackFixture.bytes;
import static flare.data.pack.PackFixture.chunk;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.data.DataNodeException;
import flare.data.DataNodeException.Kind;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PacksTest {

    private final PackFixture packs = new PackFixture(1, new PackLimits(1_000_000, 100, 1L << 40));

    @AfterEach
    void close() {
        packs.close();
    }

    private static void assertKind(Kind kind, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        DataNodeException.class, e -> assertThat(e.kind()).isEqualTo(kind));
    }

    @Test
    void roundTripsChunksOfBoundaryLengths() {
        int[] lengths = {0, 1, 63, 64, 65_535, 65_536, 65_537, 131_072, PackedChunk.MAX_LENGTH};
        for (int length : lengths) {
            packs.put(chunk(length), bytes(length, length));
        }
        for (int restarts = 0; restarts < 2; restarts++) {
            for (int length : lengths) {
                assertThat(packs.get(chunk(length)))
                        .hasValueSatisfying(copy -> assertThat(copy).isEqualTo(bytes(length, length)));
            }
            packs.restart();
        }
    }

    @Test
    void manyWritesShareASync() {
        packs.put(chunk(0), bytes(0, 10));
        long before = packs.disk.changes();
        List<CompletableFuture<Void>> writes = new ArrayList<>();
        for (int i = 1; i <= 200; i++) {
            int number = i;
            writes.add(CompletableFuture.supplyAsync(() -> packs.write(chunk(number), bytes(number, 100)))
                    .thenCompose(stage -> stage));
        }
        writes.forEach(CompletableFuture::join);
        assertThat(packs.packs.count()).isEqualTo(201);
        assertThat(packs.disk.changes() - before).as("writes and syncs").isLessThan(2_000);
    }

    /** A failed fsync may have dropped the data even though it is still readable. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFailedSyncPublishesNothingAndNothingIsWrittenAfterIt(boolean compacted) {
        packs.put(chunk(1), bytes(1, 5_000));
        packs.disk.failSyncs(true);
        assertKind(Kind.REFUSED, () -> packs.put(chunk(2), bytes(2, 5_000)));
        packs.disk.failSyncs(false);
        long changes = packs.disk.changes();
        assertThat(packs.get(chunk(2))).isEmpty();
        assertKind(Kind.REFUSED, () -> packs.put(chunk(3), bytes(3, 5_000)));
        assertThat(packs.disk.changes()).isEqualTo(changes);

        packs.restart();
        boolean there = packs.get(chunk(2)).isPresent();
        if (compacted) {
            packs.compact();
        }
        packs.stop();
        packs.disk.crash();
        packs.open();
        assertThat(packs.get(chunk(1)))
                .hasValueSatisfying(copy -> assertThat(copy).isEqualTo(bytes(1, 5_000)));
        assertThat(packs.get(chunk(2)).isPresent())
                .as("what was read once stays")
                .isEqualTo(there);
    }

    /** Recovery must not find any record of a failed group, because its chunks may have been deleted since. */
    @Test
    void aFullDiskDoesNotFailAndKeepsNothingOfRejectedWrites() {
        packs.put(chunk(1), bytes(1, 5_000));
        packs.disk.setCapacity(8_000);
        assertKind(Kind.FULL, () -> packs.put(chunk(2), bytes(2, 50_000)));
        assertThat(packs.latched.failure()).isEmpty();
        packs.disk.setCapacity(1 << 30);
        packs.put(chunk(3), bytes(3, 5_000));
        packs.stop();
        packs.rows.discard();
        packs.open();
        assertThat(packs.get(chunk(1))).isPresent();
        assertThat(packs.get(chunk(2))).isEmpty();
        assertThat(packs.get(chunk(3))).isPresent();
    }

    @Test
    void leavesNoEmptyPacksOnAFullDisk() {
        packs.put(chunk(1), bytes(1, 5_000));
        packs.disk.setCapacity(8_000);
        for (int i = 0; i < 10; i++) {
            assertKind(Kind.FULL, () -> packs.put(chunk(2), bytes(2, 50_000)));
        }
        assertThat(packs.names()).hasSize(1);
    }

    /** A pack holds many chunks, and treating each as corrupt would delete them all. */
    @Test
    void failsTheDiskIfAPackCannotBeOpened() {
        packs.put(chunk(1), bytes(1, 5_000));
        packs.disk.failOpens(PackFixture.PACKS.resolve(packs.names().get(0)));
        assertKind(Kind.REFUSED, () -> packs.get(chunk(1)));
        assertThat(packs.latched.failure()).isPresent();
    }

    /** The read error may be temporary, such as a bad cable, so the pack must not go to the trash. */
    @Test
    void quarantinesAPackWithAnUnreadableCopy() throws Exception {
        packs.put(chunk(1), bytes(1, 5_000));
        packs.put(chunk(2), bytes(2, 5_000));
        packs.restart();
        String first = packs.names().get(0);
        packs.disk.failReads(PackFixture.PACKS.resolve(first));
        Packs.LiveRecord live = packs.packs.find(chunk(1)).orElseThrow();
        packs.packs.salvage(live);
        packs.delete(chunk(1));
        packs.delete(chunk(2));
        packs.disk.restoreReads();
        packs.restart();
        packs.compact();
        assertThat(packs.names()).contains(first + ".corrupt").doesNotContain(first);
        assertThat(packs.disk.names(PackFixture.TRASH)).noneMatch(name -> name.startsWith(first));
        packs.restart();
        assertThat(packs.packs.count()).isZero();
    }

    @Test
    void rebuildsAFailedIndexWithoutReportingCopiesAsMissing() {
        packs.put(chunk(1), bytes(1, 5_000));
        packs.rows.fail();
        assertKind(Kind.BUSY, () -> packs.get(chunk(1)));
        Awaitility.await().until(packs.packs::isReady);
        assertThat(packs.get(chunk(1))).isPresent();
        packs.rows.fail();
        assertKind(Kind.BUSY, () -> packs.put(chunk(2), bytes(2, 5_000)));
        Awaitility.await().until(packs.packs::isReady);
        packs.put(chunk(2), bytes(2, 5_000));
        assertThat(packs.get(chunk(2))).isPresent();
    }

    /** RocksDB reports a bad sector as an I/O error, which comes back after the index is reopened. */
    @Test
    void discardsAnIndexThatFailsTwiceUnlessTheDiskIsFull() {
        packs.put(chunk(1), bytes(1, 5_000));
        failIndex();
        assertThat(packs.rows.discards()).isZero();
        packs.disk.leaveFree(100_000);
        failIndex();
        assertThat(packs.rows.discards()).isZero();
        packs.disk.leaveFree(1 << 30);
        failIndex();
        assertThat(packs.rows.discards()).isEqualTo(1);
        assertThat(packs.get(chunk(1))).isPresent();
    }

    private void failIndex() {
        packs.rows.fail();
        assertKind(Kind.BUSY, () -> packs.get(chunk(1)));
        Awaitility.await().until(packs.packs::isReady);
    }

    @Test
    void neverReusesAPackNumberEvenIfTheNewestPackIsDeleted() throws Exception {
        packs.put(chunk(1), bytes(1, 100));
        String first = packs.names().get(0);
        packs.stop();
        packs.disk.delete(PackFixture.PACKS.resolve(first));
        packs.open();
        assertThat(packs.get(chunk(1))).as("gone with its pack").isEmpty();
        packs.put(chunk(1), bytes(1, 100));
        assertThat(packs.names()).doesNotContain(first);
    }

    @Test
    void doesNotReportCopiesAsMissingWhenTheirPackDisappears() throws Exception {
        packs.put(chunk(1), bytes(1, 100));
        Path pack = PackFixture.PACKS.resolve(packs.names().get(0));
        packs.disk.rename(pack, PackFixture.TRASH.resolve("away"));
        assertKind(Kind.BUSY, () -> packs.get(chunk(1)));
    }
}
