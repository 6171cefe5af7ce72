package flare.data.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Checks that the fake disk loses the same data in a crash as was measured on ext4 and xfs. */
class ForgetfulDiskTest {

    private static final Path TEMPORARY = Path.of("/temporary");
    private static final Path FILE = Path.of("/file");
    private static final Path ROOT = Path.of("/");

    private final ForgetfulDisk disk = new ForgetfulDisk(new Random(1));

    private void write(boolean syncFile, boolean syncDirectory) throws IOException {
        try (Disk.DiskFile file = disk.create(TEMPORARY)) {
            ByteBuffer bytes = ByteBuffer.wrap(new byte[1000]);
            while (bytes.hasRemaining()) {
                file.write(bytes);
            }
            if (syncFile) {
                file.sync();
            }
        }
        disk.rename(TEMPORARY, FILE);
        if (syncDirectory) {
            disk.syncDirectory(ROOT);
        }
        disk.crash();
    }

    @Test
    void withoutAFileSyncTheFileIsEmpty() throws IOException {
        write(false, true);
        assertThat(disk.size(FILE)).isZero();
    }

    @Test
    void withoutADirectorySyncTheNameIsLost() throws IOException {
        write(true, false);
        assertThat(disk.exists(FILE)).isFalse();
    }

    @Test
    void withBothEverythingIsThere() throws IOException {
        write(true, true);
        assertThat(disk.size(FILE)).isEqualTo(1000);
    }

    @Test
    void anySubsetOfUnsyncedPagesMaySurvive() throws IOException {
        boolean hole = false;
        for (int i = 0; i < 50; i++) {
            Path path = Path.of("/file-" + i);
            try (Disk.DiskFile file = disk.create(path)) {
                append(file, 20_000);
            }
            disk.syncDirectory(ROOT);
            disk.crashAtRandom();
            byte[] left = disk.bytes(path);
            hole |= left.length == 20_000 && left[0] == 0 && left[19_999] == 1;
        }
        assertThat(hole).isTrue();
    }

    @Test
    void afterAFailedSyncOnlyRewrittenPagesAreSaved() throws IOException {
        try (Disk.DiskFile file = disk.create(FILE)) {
            disk.syncDirectory(ROOT);
            append(file, 10_000);
            disk.failSyncs(true);
            assertThatThrownBy(file::sync).isInstanceOf(IOException.class);
            disk.failSyncs(false);
            file.overwrite(ByteBuffer.wrap(new byte[] {1}), 5_000);
            file.sync();
        }
        assertThat(disk.bytes(FILE)[0]).as("as long as the power is on").isEqualTo((byte) 1);
        disk.crash();
        byte[] left = disk.bytes(FILE);
        assertThat(left).hasSize(10_000);
        assertThat(new byte[] {left[0], left[5_000], left[9_999]}).containsExactly(0, 1, 0);
    }

    private static void append(Disk.DiskFile file, int length) throws IOException {
        byte[] ones = new byte[length];
        Arrays.fill(ones, (byte) 1);
        ByteBuffer bytes = ByteBuffer.wrap(ones);
        while (bytes.hasRemaining()) {
            file.write(bytes);
        }
    }

    @Test
    void nothingOpenedBeforeACrashWorksAfterIt() throws IOException {
        try (Disk.DiskFile file = disk.create(FILE)) {
            disk.crash();
            assertThatThrownBy(() -> file.write(ByteBuffer.allocate(1))).hasMessage("opened before the crash");
        }
    }
}
