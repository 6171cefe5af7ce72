package flare.node.disks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.Flare;
import flare.StartFailedException;
import flare.config.Settings;
import flare.data.store.StoreIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restarts a server whose {@code flare.data.dirs} were on a mounted disk at the previous start. */
class MountRecordTest {

    private static final Mount.Finder UNMOUNTED = directory -> new Mount("system", Path.of("/"), true);

    @TempDir
    private Path root;

    private final Mount.Finder mounted = directory -> new Mount("disk", root.resolve("disk"), false);

    @BeforeEach
    void startWithTheDisk() throws IOException {
        Files.createDirectory(root.resolve("state"));
        MountRecord.requireMounted(settings(""), mounted);
    }

    @Test
    void createsNoDataNodeInTheEmptyMountPoint() {
        for (int start = 0; start < 2; start++) {
            assertThatThrownBy(() -> Flare.start(settings("")).close())
                    .isInstanceOf(StartFailedException.class)
                    .hasMessageContaining("No disk is mounted at " + root.resolve("disk"));
        }
        assertThat(root.resolve("disk")).doesNotExist();
    }

    @Test
    void acceptsAnEmptyReplacementDisk() {
        assertThatCode(() -> MountRecord.requireMounted(settings(""), mounted)).doesNotThrowAnyException();
    }

    @Test
    void acceptsDataThatWasCopiedToAnotherFileSystem() throws IOException {
        Files.createFile(StoreIdentity.file(Files.createDirectories(root.resolve("disk/flare"))));

        assertThatCode(() -> MountRecord.requireMounted(settings(""), UNMOUNTED))
                .doesNotThrowAnyException();
    }

    @Test
    void forgetsTheMountAfterOneStartWithoutTheCheck() {
        MountRecord.requireMounted(settings("data.require-mounts = false"), UNMOUNTED);

        assertThatCode(() -> MountRecord.requireMounted(settings(""), UNMOUNTED))
                .doesNotThrowAnyException();
    }

    private Settings settings(String more) {
        return Settings.load(
                "flare { data-dir = \"%s/state\", roles = [data], cluster-secret = %s, admin.port = 0, data.port = 0, data.dirs = [\"%s/disk/flare\"], %s }"
                        .formatted(root, UUID.randomUUID(), root, more));
    }
}
