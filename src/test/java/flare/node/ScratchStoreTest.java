package flare.node;

import static org.assertj.core.api.Assertions.assertThat;

import flare.config.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ScratchStoreTest {

    @TempDir
    Path root;

    @Test
    void doesNotInheritTheDisks() {
        Settings scratch = new ScratchStore(server(root, "disk")).settings();
        assertThat(scratch.node().disks()).isEmpty();
        assertThat(scratch.node().dataDir()).hasParentRaw(root);
    }

    @Test
    void serversThatShareADataDirectoryUseSeparateScratchStores() {
        assertThat(new ScratchStore(server(root, "one")).directory())
                .isNotEqualTo(new ScratchStore(server(root, "other")).directory());
    }

    @Test
    void needsADataDirectoryOutsideOfTheDisks() throws IOException {
        Path disk = Files.createDirectory(root.resolve("disk"));
        assertThat(ScratchStore.parent(server(root, "disk"))).contains(root);
        assertThat(ScratchStore.parent(server(disk, "disk"))).isEmpty();
        assertThat(ScratchStore.parent(server(root.resolve("missing"), "disk"))).isEmpty();
    }

    private Settings server(Path dataDir, String disk) {
        return Settings.load("flare { data-dir = \"" + dataDir + "\", disks = [\"" + root.resolve(disk) + "\"] }");
    }
}
