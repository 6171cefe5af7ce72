package flare.data.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Holes stand in for pages that are not cached, because the kernel caches a hole only once it has been read. */
class CachedPagesTest {

    private static final int MIB = 1 << 20;

    @TempDir
    Path directory;

    private Path file;

    @BeforeEach
    void writeFile() throws IOException {
        String type = Files.getFileStore(directory).type();
        assumeTrue(
                Set.of("ext4", "xfs", "btrfs", "tmpfs", "overlay").contains(type), "needs a local Linux file system");
        assumeTrue(
                CachedPages.mayCallMincore(Path.of("/proc/self/status"), System.getenv("FLARE_ALLOW_MINCORE")),
                "needs the system call mincore");
        file = Files.write(directory.resolve("file"), new byte[8 * MIB]);
    }

    @Test
    void isEmptyIfTheEndOfTheFileIsNotCached() throws IOException {
        setLength(64 * MIB);

        try (Disk.DiskFile open = new LocalDisk().open(file)) {
            assertThat(open.cachedPages(0)).isEmpty();
            assertThat(mappings()).doesNotContain(file.toString());
        }
    }

    @Test
    void noticesPagesThatHaveLeftTheCache() throws IOException {
        try (Disk.DiskFile open = new LocalDisk().open(file);
                CachedPages pages = open.cachedPages(100).orElseThrow()) {
            assertThat(pages.contains(7 * MIB + 1, MIB - 1)).isTrue();
            assertThat(pages.contains(7 * MIB + 1, MIB)).as("past the end").isFalse();

            setLength(4 * MIB);
            setLength(8 * MIB);

            assertThat(pages.contains(7 * MIB + 1, MIB - 1)).isFalse();
            assertThat(pages.contains(1, MIB)).isTrue();
        }
    }

    @Test
    void removesTheMappingOnClose() throws IOException {
        try (Disk.DiskFile open = new LocalDisk().open(file)) {
            CachedPages pages = open.cachedPages(0).orElseThrow();
            assertThat(mappings()).contains(file.toString());

            pages.close();
            pages.close();

            assertThat(mappings()).doesNotContain(file.toString());
            assertThat(pages.contains(0, MIB)).isFalse();
        }
    }

    @Test
    void avoidsMincoreUnderASystemCallFilterUnlessItIsAllowed() throws IOException {
        Path status = directory.resolve("status");
        assertThat(CachedPages.mayCallMincore(status, null)).as("unknown").isFalse();

        Files.writeString(status, "Name:\tjava\nSeccomp:\t2\nSeccomp_filters:\t0\n");
        assertThat(CachedPages.mayCallMincore(status, null)).isFalse();
        assertThat(CachedPages.mayCallMincore(status, "true")).isTrue();

        Files.writeString(status, "Name:\tjava\nSeccomp:\t0\n");
        assertThat(CachedPages.mayCallMincore(status, null)).isTrue();
    }

    private void setLength(long length) throws IOException {
        try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
            open.setLength(length);
        }
    }

    private static String mappings() throws IOException {
        return Files.readString(Path.of("/proc/self/maps"));
    }
}
