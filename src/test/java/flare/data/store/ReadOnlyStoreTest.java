package flare.data.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.data.DataNode;
import flare.model.ChunkId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReadOnlyStoreTest {

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void servesTheChunksOfAKilledStoreWithoutChangingAFile(boolean hasIndex) throws IOException {
        Path original = directory.resolve("original");
        Path killed = directory.resolve("killed");
        Random random = new Random(1);
        Map<ChunkId, byte[]> chunks = new LinkedHashMap<>();
        try (StoreFixture fixture = new StoreFixture()) {
            // The first run's chunks are in the stored index. Those of the second run lie between them.
            for (int run = 0; run < 2; run++) {
                try (FileChunkStore store = FileChunkStore.open(
                        original, Optional.empty(), Optional.empty(), StoreFixture.settings(""), Clock.systemUTC())) {
                    store.adoptCluster(StoreFixture.CLUSTER);
                    store.openPacks();
                    for (int number = run; number < 12; number += 2) {
                        byte[] bytes = StoreFixture.bytes(random, number == 5 ? 2_000_000 : 5_000);
                        fixture.put(store, StoreFixture.chunk(number), bytes);
                        chunks.put(StoreFixture.chunk(number), bytes);
                    }
                    if (run == 1) {
                        StoreFixture.await(store.delete(StoreFixture.chunk(4), 1));
                        chunks.remove(StoreFixture.chunk(4));
                        for (Path path : describe(original).keySet()) {
                            if (hasIndex || !path.startsWith(original.resolve("index"))) {
                                Files.copy(path, killed.resolve(original.relativize(path)));
                            }
                        }
                    }
                }
            }

            Map<Path, Long> before = describe(killed);

            try (FileChunkStore store = FileChunkStore.openReadOnly(
                    killed, Optional.empty(), StoreFixture.settings(""), "it is read-only")) {
                chunks.forEach(
                        (chunk, bytes) -> assertThat(fixture.get(store, chunk)).isEqualTo(bytes));
                List<ChunkId> sorted = chunks.keySet().stream().sorted().toList();
                assertThat(StoreFixture.await(store.inventory(Optional.empty(), 100)))
                        .isEqualTo(sorted);
                assertThat(StoreFixture.await(store.inventory(Optional.of(sorted.get(1)), 5)))
                        .isEqualTo(sorted.subList(2, 7));
                assertThat(StoreFixture.await(store.health()).disk()).isEqualTo(DataNode.DiskState.FAILED);
                assertThatThrownBy(() -> fixture.put(store, StoreFixture.chunk(99), new byte[1]))
                        .hasMessageContaining("read-only");
            }

            assertThat(describe(killed)).isEqualTo(before);
        }
    }

    /** Returns each path with the time of its last change, or with 0 for a directory. */
    private static Map<Path, Long> describe(Path root) throws IOException {
        try (Stream<Path> paths = Files.walk(root)) {
            return new TreeMap<>(paths.collect(Collectors.toMap(
                    path -> path,
                    path -> Files.isDirectory(path) ? 0 : path.toFile().lastModified())));
        }
    }
}
