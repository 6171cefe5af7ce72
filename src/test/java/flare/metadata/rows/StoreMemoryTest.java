package flare.metadata.rows;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rocksdb.Cache;
import org.rocksdb.RocksDB;

class StoreMemoryTest {

    @ParameterizedTest
    @CsvSource({
        "0, 100, 1024, 64",
        "0, 6400, 1024, 200",
        "0, 100000, 1024, 256",
        "0, 100000, 8192, 2048",
        "0, 100000, 192, 16",
        "8, 100000, 8192, 8"
    })
    void theDefaultCacheGrowsWithTheStoreIfTheHeapIsLarge(long configured, long store, long heap, long expected) {
        assertThat(new StoreMemory(1, configured << 20).blockCacheBytes(store << 20, heap << 20))
                .isEqualTo(expected << 20);
    }

    @Test
    void aSharedCacheGrowsWithAllItsStores() {
        StoreMemory memory = new StoreMemory(1, 0, Optional.of(new StoreMemory.SharedCache(5)));

        assertThat(memory.blockCacheBytes(1L << 30, 1L << 30)).isEqualTo(160 << 20);
    }

    @Test
    void aMuchLargerStoreGetsANewSharedCache() {
        RocksDB.loadLibrary();
        StoreMemory.SharedCache shared = new StoreMemory.SharedCache(1);
        Cache first = shared.get(2 << 20);

        assertThat(shared.get(3 << 20)).isSameAs(first);
        Cache larger = shared.get(4 << 20);
        assertThat(larger).isNotSameAs(first);
        assertThat(shared.get(2 << 20)).isSameAs(larger);

        shared.close();
        assertThat(first.isOwningHandle() || larger.isOwningHandle()).isFalse();
    }
}
