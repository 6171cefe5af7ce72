package flare.metadata.rows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import flare.metadata.Command;
import flare.metadata.codec.Envelope;
import flare.metadata.codec.LogTime;
import flare.metadata.peer.SinglePeerTest;
import flare.metadata.state.ReplicatedState.Position;
import flare.metadata.state.RocksState;
import flare.testing.RocksOptions;
import flare.util.io.DurableFiles;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.WriteBatchWithIndex;

/** Tests the limit on the number of entries that must be replayed after a crash. */
class StoreFlushTest {

    private static final StoreMemory MEMORY = new StoreMemory(64 << 20, 8 << 20);

    @TempDir
    Path directory;

    @Test
    void replayIsBoundedEvenForSmallEntries() throws Exception {
        Path live = directory.resolve("live");
        try (RocksState state = RocksState.open(live, MEMORY)) {
            for (int index = 1; index <= Store.MAX_ENTRIES_IN_MEMORY; index++) {
                state.apply(
                        new Position(1, index),
                        LogTime.of(1),
                        List.of(new Envelope(0, 0, 0, new Command.CloseSession(index))));
            }
            await().atMost(Duration.ofSeconds(30))
                    .pollInterval(Duration.ofMillis(200))
                    .ignoreExceptions()
                    .untilAsserted(() -> assertThat(appliedOnDisk(live)).isEqualTo(Store.MAX_ENTRIES_IN_MEMORY));
        }
    }

    /** Each flush extends the MANIFEST file, and each snapshot copies that file while writes wait. */
    @Test
    void manifestIsRolledOverWhileItIsSmall() throws Exception {
        Store.open(directory, MEMORY).close();

        assertThat(RocksOptions.of(directory)).contains("max_manifest_file_size=1048576");
    }

    @Test
    void theTableCheckFindsDamageInEveryBlock() throws Exception {
        try (Store store = Store.open(directory, MEMORY);
                WriteBatchWithIndex batch = new WriteBatchWithIndex()) {
            for (int row = 0; row < 10_000; row++) {
                batch.put(
                        store.writeHandle(Family.META),
                        ByteBuffer.allocate(4).putInt(row).array(),
                        new byte[1]);
            }
            store.write(batch, Set.of());
            store.flush();
        }
        Path table = DurableFiles.files(directory).stream()
                .filter(file -> file.toString().endsWith(".sst"))
                .findAny()
                .orElseThrow();
        byte[] intact = Files.readAllBytes(table);

        for (int offset = 0; offset < intact.length - 100; offset += 500) {
            byte[] damaged = intact.clone();
            damaged[offset] ^= 1;
            Files.write(table, damaged);
            assertThatThrownBy(() -> TableCheck.readAll(directory), "offset %d of %d", offset, intact.length)
                    .isInstanceOf(DamagedStateException.class);
        }
    }

    @Test
    void indexesAndFiltersStayInsideTheBlockCache() throws Exception {
        int rows = 200_000;
        try (Store store = Store.open(directory, MEMORY);
                WriteBatchWithIndex batch = new WriteBatchWithIndex()) {
            for (int row = 0; row < rows; row++) {
                batch.put(
                        store.writeHandle(Family.META),
                        ByteBuffer.allocate(4).putInt(row).array(),
                        new byte[1]);
            }
            store.write(batch, Set.of());
            store.flush();

            // A whole filter takes more than one byte per row.
            assertThat(store.indexBytesOutsideCache()).isLessThan(rows / 10);
        }
    }

    @Test
    void smallWriteBufferIsNotFlushedAfterEveryFewEntries() throws Exception {
        try (Store store = Store.open(directory, new StoreMemory(8 << 20, 8 << 20))) {
            long before = writeAndFlush(store, 1);
            long after = writeAndFlush(store, 20);
            assertThat(after - before).as("new files").isLessThan(2L * Family.values().length);
        }
    }

    /** A test cannot pause RocksDB inside a flush, so this one checks that both operations wait for the same lock. */
    @Test
    void flushAndCreationOfAFamilyExcludeEachOther() throws Exception {
        try (Store store = Store.open(directory.resolve("live"), MEMORY)) {
            requireWaitsForLock(store, () -> store.writeHandle(Family.CHANGE));
            requireWaitsForLock(store, () -> {
                store.checkpoint(directory.resolve("checkpoint"));
                return store;
            });
        }
    }

    private static void requireWaitsForLock(Store store, Callable<?> operation) throws Exception {
        FutureTask<?> task = new FutureTask<>(operation);
        Thread thread = new Thread(task);
        synchronized (store.familyCreation) {
            thread.start();
            await().until(() -> task.isDone() || thread.getState() == Thread.State.BLOCKED);
            assertThat(task.isDone()).isFalse();
        }
        task.get();
    }

    /** Writes entries with a row in every column family, and returns the number of the newest table file. */
    private long writeAndFlush(Store store, int entries) throws Exception {
        for (int entry = 0; entry < entries; entry++) {
            try (WriteBatchWithIndex batch = new WriteBatchWithIndex()) {
                for (Family family : Family.values()) {
                    batch.put(store.writeHandle(family), new byte[] {(byte) entry}, new byte[4096]);
                }
                store.write(batch, Set.of());
            }
        }
        store.flush();
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(".sst"))
                    .mapToLong(name -> Long.parseLong(name.replace(".sst", "")))
                    .max()
                    .orElseThrow();
        }
    }

    /** Returns the applied index that would survive if the process were killed now. */
    private long appliedOnDisk(Path live) throws Exception {
        Path copy = directory.resolve(UUID.randomUUID().toString());
        SinglePeerTest.copyTree(live, copy);
        try (RocksState state = RocksState.open(copy, MEMORY)) {
            return state.applied().index();
        }
    }
}
