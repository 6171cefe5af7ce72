package flare.metadata.files;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.apache.ratis.io.MD5Hash;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class SnapshotDigestsTest {

    @TempDir
    Path directory;

    /** The input and its digest are a common test vector. */
    @Test
    void recordsTheMd5OfAWholeFile() throws IOException {
        Files.writeString(directory.resolve("1.sst"), "a".repeat(1_000_000));
        SnapshotDigests.write(directory, Optional.empty());

        assertThat(SnapshotDigests.read(directory).byName())
                .containsEntry("1.sst", MD5Hash.newInstance("7707d6ae4e027c70eea2a935c2296f21"));
    }

    /** A deleted file keeps its space for as long as it is mapped. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void leavesNoFileMappedIntoMemory() throws IOException {
        Files.writeString(directory.resolve("1.sst"), "rows");

        SnapshotDigests.write(directory, Optional.empty()).digests().verify(directory);

        assertThat(Files.readAllLines(Path.of("/proc/self/maps")))
                .filteredOn(mapping -> mapping.contains(directory.toString()))
                .isEmpty();
    }
}
