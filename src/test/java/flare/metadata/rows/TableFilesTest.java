package flare.metadata.rows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flare.metadata.state.States;
import flare.testing.Seed;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatchWithIndex;

/** Each flush writes ascending keys, so RocksDB itself never merges the tables. */
@Tag("slow")
class TableFilesTest {

    private static final List<Family> FAMILIES = List.of(
            Family.BLOB,
            Family.CHUNK,
            Family.EXTENTS,
            Family.USAGE,
            Family.NODE,
            Family.USER,
            Family.DOCUMENT,
            Family.BUCKET);

    @TempDir
    Path directory;

    @Test
    void mergesSmallTablesIfThereIsSpace() throws Exception {
        int flushes = 3 * TableFiles.MIN_MERGED_TABLES;
        try (Store store = Store.open(directory, States.MEMORY)) {
            write(store, flushes);
            store.compact(Long.MAX_VALUE, 0);
            assertThat(tables()).hasSize(flushes * FAMILIES.size());

            await().atMost(Duration.ofMinutes(1))
                    .ignoreExceptionsInstanceOf(IOException.class)
                    .until(() -> {
                        store.compact(Long.MAX_VALUE, Long.MAX_VALUE);
                        return tables().size() < TableFiles.MIN_MERGED_TABLES * FAMILIES.size();
                    });
            readAll(store, flushes);
        }
    }

    @Test
    void mergesTablesOfWhichOnlyAFewFitInOneMerge() throws Exception {
        int flushes = TableFiles.MIN_MERGED_TABLES + 3;
        byte[] incompressible = new byte[10 << 20];
        new Random(Seed.VALUE).nextBytes(incompressible);
        try (Store store = Store.open(directory, new StoreMemory(64 << 20, 1 << 20))) {
            for (int flush = 0; flush < flushes; flush++) {
                try (WriteBatchWithIndex batch = new WriteBatchWithIndex()) {
                    batch.put(store.writeHandle(Family.BLOB), Keys.number(flush), incompressible);
                    store.write(batch, Set.of());
                }
                store.flush();
            }

            await().atMost(Duration.ofSeconds(30))
                    .ignoreExceptionsInstanceOf(IOException.class)
                    .until(() -> {
                        store.compact(Long.MAX_VALUE, Long.MAX_VALUE);
                        return tables().size() < TableFiles.MIN_MERGED_TABLES;
                    });
        }
    }

    private static void write(Store store, int flushes) throws RocksDBException, IOException {
        for (int flush = 0; flush < flushes; flush++) {
            try (WriteBatchWithIndex batch = new WriteBatchWithIndex()) {
                for (Family family : FAMILIES) {
                    batch.put(store.writeHandle(family), Keys.number(flush), Keys.number(flush));
                }
                store.write(batch, Set.of());
            }
            store.flush();
            store.compact(Long.MAX_VALUE, 0);
        }
    }

    private static void readAll(Store store, int flushes) {
        try (ReadOptions latest = new ReadOptions()) {
            for (Family family : FAMILIES) {
                for (int flush = 0; flush < flushes; flush++) {
                    assertThat(store.get(family, Keys.number(flush), latest)).isEqualTo(Keys.number(flush));
                }
            }
        }
    }

    private List<File> tables() {
        return Stream.of(directory.toFile().listFiles((_, name) -> name.endsWith(".sst")))
                .sorted()
                .toList();
    }
}
