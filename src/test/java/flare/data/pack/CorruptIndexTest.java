package flare.data.pack;

import static flare.data.pack.PackFixture.bytes;
import static flare.data.pack.PackFixture.chunk;
import static org.assertj.core.api.Assertions.assertThat;

import flare.data.DataNodeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;

/** Flipped bits in a real RocksDB index. RocksDB verifies a data block when it reads the block, not when it opens the file. */
class CorruptIndexTest {

    /** Enough for several data blocks. */
    private static final int CHUNKS = 600;

    private static final int LENGTH = 20;

    @TempDir
    private Path directory;

    private PackFixture packs;

    @BeforeEach
    void fill() {
        packs = new PackFixture(
                1, new PackLimits(1_000_000, 1_000, 1L << 40), fake -> RocksRows.in(directory.resolve("index")));
        IntStream.range(0, CHUNKS)
                .mapToObj(i -> packs.write(chunk(i), bytes(i, LENGTH)).toCompletableFuture())
                .toList()
                .forEach(CompletableFuture::join);
    }

    @AfterEach
    void close() {
        packs.close();
    }

    @Test
    void rebuildsWhenAReadFindsACorruptBlock() throws Exception {
        restartWithFlippedBit(dataBytes -> 100);
        assertAllReadable(0);
        packs.restart();
        assertThat(packs.get(chunk(0))).isPresent();
    }

    @Test
    void rebuildsWhenAListingFindsACorruptBlock() throws Exception {
        restartWithFlippedBit(dataBytes -> dataBytes / 2);
        assertThat(retryOnce(() -> packs.packs.page(Optional.empty(), CHUNKS))).hasSize(CHUNKS);
    }

    @Test
    void rebuildsWhenCompactionFindsACorruptBlock() throws Exception {
        int deleted = CHUNKS - 100;
        for (int i = 0; i < deleted; i++) {
            packs.delete(chunk(i));
        }
        String first = packs.names().get(0);
        restartWithFlippedBit(dataBytes -> 100);
        packs.compact();
        packs.compact();
        assertThat(packs.names()).doesNotContain(first);
        assertThat(packs.packs.count()).isEqualTo(CHUNKS - deleted);
        assertAllReadable(deleted);
    }

    /** The pack statistics sort last in the index, and are read at startup. */
    @Test
    void rebuildsWhenTheStartFindsACorruptBlock() throws Exception {
        restartWithFlippedBit(dataBytes -> dataBytes - 20);
        assertThat(packs.packs.isReady()).isTrue();
        assertAllReadable(0);
    }

    /** @param offset the byte to damage, given the size of the table's data blocks */
    private void restartWithFlippedBit(LongUnaryOperator offset) throws IOException, RocksDBException {
        packs.stop();
        List<Path> tables;
        try (Stream<Path> files = Files.list(directory.resolve("index"))) {
            tables = files.filter(file -> file.toString().endsWith(".sst")).toList();
        }
        assertThat(tables).hasSize(1);
        byte[] table = Files.readAllBytes(tables.get(0));
        try (Options options = new Options();
                SstFileReader reader = new SstFileReader(options)) {
            reader.open(tables.get(0).toString());
            table[(int) offset.applyAsLong(reader.getTableProperties().getDataSize())] ^= 1;
        }
        Files.write(tables.get(0), table);
        packs.open();
    }

    private void assertAllReadable(int from) {
        IntStream.range(from, CHUNKS)
                .forEach(i -> assertThat(retryOnce(() -> packs.get(chunk(i))))
                        .hasValueSatisfying(copy -> assertThat(copy).isEqualTo(bytes(i, LENGTH))));
    }

    private <T> T retryOnce(Supplier<T> call) {
        try {
            return call.get();
        } catch (DataNodeException e) {
            assertThat(e.kind()).isEqualTo(DataNodeException.Kind.BUSY);
            // Compaction runs on the thread that rebuilds the index, so this waits for the rebuild.
            packs.compact();
            return call.get();
        }
    }
}
