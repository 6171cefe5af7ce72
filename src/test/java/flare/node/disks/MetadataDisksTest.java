package flare.node.disks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import flare.config.Settings;
import flare.testing.ManualDisks;
import flare.util.io.DiskSet;
import flare.util.io.MetadataDirsRecord;
import flare.util.io.Volume;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MetadataDisksTest {

    @TempDir
    Path root;

    @Test
    void usesADirectoryOnlyWhileItExistsAndHasItsOwnFileSystem() throws IOException {
        Path first = Files.createDirectory(root.resolve("ssd1"));
        Path second = root.resolve("ssd2");
        Settings settings = Settings.load("flare { disks = /mnt/d1, metadata-dirs = \"" + root
                + "/ssd{1...2}\", data.disk-check-interval = 20ms }");
        try (MetadataDisks disks =
                new MetadataDisks(ManualDisks.create(root, 2), settings.node().metadataDirs(), settings.data())) {
            assertThat(inUse(disks)).containsExactly(first);
            assertThat(disks.problems().toString()).contains(second + " in flare.metadata-dirs is missing");

            Files.createDirectory(second);
            await().until(() -> disks.problems().toString().contains("shares its file system"));

            Files.move(first, root.resolve("gone"));
            await().until(() -> inUse(disks).equals(List.of(second)));
            assertThat(first).doesNotExist();
        }
    }

    @Test
    void anEmptyMountPointIsNotUsedDuringTheGracePeriod() throws IOException {
        Path ssd = Files.createDirectory(root.resolve("ssd"));
        ManualDisks data = ManualDisks.create(root, 2);
        data.setGracePeriod(Duration.ofHours(1));
        MetadataDirsRecord.add(data.directories().get(1), ssd);
        Files.move(ssd, root.resolve("unmounted"));
        Files.createDirectory(ssd);

        try (MetadataDisks disks =
                new MetadataDisks(data, List.of(ssd), Settings.load("").data())) {
            assertThat(disks.problems().toString()).contains("is empty now");
            assertThat(ssd).isEmptyDirectory();
        }
    }

    @Test
    void doesNotReturnToADirectoryOnTheFileSystemUnderItsMountPoint() throws IOException {
        Path point = root.resolve("ssd");
        Path listed = Files.createDirectories(point.resolve("flare"));
        Mount mounted = new Mount(Volume.of(listed), point, false);
        AtomicReference<Mount> mount = new AtomicReference<>(mounted);
        Settings settings = Settings.load("flare.data.disk-check-interval = 20ms");
        try (MetadataDisks disks = new MetadataDisks(
                ManualDisks.create(root, 2),
                List.of(listed),
                settings.data(),
                directory -> Objects.requireNonNull(mount.get()))) {
            Files.move(point, root.resolve("unmounted"));
            mount.set(new Mount("root", root.getRoot(), true));
            await().until(() -> inUse(disks).isEmpty());

            Files.createDirectories(listed);
            await().until(() -> disks.problems().toString().contains("mounted at " + point));
            assertThat(listed).isEmptyDirectory();

            mount.set(mounted);
            await().until(() -> inUse(disks).contains(listed));
        }
    }

    @Test
    void closeWaitsForARunningCheck() throws Exception {
        Path listed = root.resolve("ssd");
        Settings settings = Settings.load("flare.data.disk-check-interval = 20ms");
        CompletableFuture<Void> started = new CompletableFuture<>();
        CompletableFuture<Boolean> finished = new CompletableFuture<>();
        try (MetadataDisks disks = new MetadataDisks(ManualDisks.create(root, 2), List.of(listed), settings.data())) {
            disks.onChange(() -> {
                started.complete(null);
                finished.completeOnTimeout(true, 300, TimeUnit.MILLISECONDS).join();
            });
            Files.createDirectory(listed);
            started.get(1, TimeUnit.MINUTES);
        }
        assertThat(finished).isDone();
    }

    @ParameterizedTest
    @CsvSource({"'', unless flare.disks is set", "flare.disks = /ssd, one is inside the other"})
    void rejectsADirectoryWithoutDisksOrInsideOne(String disks, String reason) {
        assertThatThrownBy(() -> Settings.load("flare.metadata-dirs = /ssd/flare\n" + disks))
                .hasMessageContainingAll("flare.metadata-dirs", reason);
    }

    private static List<Path> inUse(DiskSet disks) {
        return disks.healthy().stream()
                .filter(DiskSet.Disk::metadataOnly)
                .map(DiskSet.Disk::directory)
                .toList();
    }
}
