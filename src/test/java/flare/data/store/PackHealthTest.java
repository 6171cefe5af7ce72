package flare.data.store;

import static flare.data.store.StoreFixture.await;
import static org.assertj.core.api.Assertions.assertThat;

import flare.data.disk.LocalDisk;
import flare.data.store.FileChunkStore.Packing;
import flare.data.store.FileChunkStore.Platform;
import flare.data.store.StoreIdentity.Expected;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PackHealthTest {

    @Test
    void reportsPacksThatCannotBeOpenedUntilTheyAre(@TempDir Path root) throws IOException {
        Platform platform = new Platform(new LocalDisk(), Clock.systemUTC(), Packing.ON_DISK);
        try (FileChunkStore store = FileChunkStore.open(platform, root, Expected.ANYTHING, StoreFixture.settings(""))) {
            store.adoptCluster(StoreFixture.CLUSTER);
            assertThat(await(store.health()).packsReady()).as("without packs").isTrue();

            Path notADirectory = Files.createFile(new StoreLayout(root).index());
            store.openPacks();
            assertThat(await(store.health()).packsReady()).isFalse();

            Files.delete(notADirectory);
            await(store.compactPacks());
            assertThat(await(store.health()).packsReady()).isTrue();
        }
    }
}
