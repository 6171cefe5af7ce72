package flare.util.io;

import static org.assertj.core.api.Assertions.assertThat;

import flare.testing.ManualDisks;
import flare.util.io.DiskSet.Disk;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskCopiesTest {

    private static final byte[] CONTENT = {1, 2, 3};

    @TempDir
    Path root;

    private ManualDisks disks;
    private List<Disk> all;

    @BeforeEach
    void createDisks() throws IOException {
        disks = ManualDisks.create(root, 3);
        all = disks.healthy();
    }

    @Test
    void readsTheLastCopyFromAReadOnlyDisk() {
        DiskCopies copies = new DiskCopies(disks, "file");
        copies.write(Map.of(all.get(0), CONTENT));
        disks.makeReadOnly(0);
        disks.makeReadOnly(1);
        assertThat(copies.read().files()).containsOnlyKeys(all.get(0), all.get(2));

        copies.write(Map.of(all.get(2), CONTENT));
        assertThat(copies.read().files()).containsOnlyKeys(all.get(2));
    }

    @Test
    void writesFilesThatOnlyTheOwnerCanRead() throws IOException {
        DiskCopies copies = new DiskCopies(disks, "file");
        assertThat(writeAll(copies)).isEmpty();
        for (Disk disk : all) {
            assertThat(copies.path(disk)).hasBinaryContent(CONTENT);
            assertThat(Files.getPosixFilePermissions(copies.path(disk)))
                    .isEqualTo(PosixFilePermissions.fromString("rw-------"));
        }
    }

    @Test
    void leavesFailedUnmountedAndMissingDirectoriesUntouched() throws IOException {
        disks.fail(0);
        disks.unmountUnnoticed(1);
        Files.delete(all.get(2).directory());

        assertThat(writeAll(new DiskCopies(disks, "file"))).containsOnlyKeys(all);
        assertThat(all.get(0).directory()).isEmptyDirectory();
        assertThat(all.get(1).directory()).isEmptyDirectory();
        assertThat(all.get(2).directory()).doesNotExist();
    }

    @Test
    void hangingDiskIsReportedOnceAndDoesNotBlockTheOthers() throws Exception {
        disks.setAccessTimeout(Duration.ofSeconds(1));
        DiskCopies copies = new DiskCopies(disks, "file");
        Disk hanging = all.get(0);
        // Opening a named pipe blocks until it has a writer.
        Path pipe = copies.path(hanging);
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor())
                .isZero();
        try {
            DiskCopies.Copies found = copies.read();
            assertThat(found.files()).containsOnlyKeys(all.subList(1, 3));
            assertThat(found.failures().get(hanging)).contains("did not respond");

            assertThat(writeAll(copies)).containsKey(hanging);
            assertThat(Files.isRegularFile(pipe))
                    .as("no second call was started")
                    .isFalse();
            assertThat(disks.reported()).containsOnlyOnce(hanging);
        } finally {
            new RandomAccessFile(pipe.toFile(), "rw").close();
        }
    }

    private Map<Disk, String> writeAll(DiskCopies copies) {
        return copies.write(all.stream().collect(Collectors.toMap(disk -> disk, disk -> CONTENT)));
    }
}
