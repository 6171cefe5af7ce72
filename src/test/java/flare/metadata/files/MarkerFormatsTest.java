package flare.metadata.files;

import static org.assertj.core.api.Assertions.assertThat;

import flare.metadata.files.PeerRecord.Origin;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Fixes the names and contents of the files that protect the metadata. A changed name or format would disable them. */
class MarkerFormatsTest {

    private static final Origin ORIGIN =
            new Origin(new UUID(1, 2), 3, UUID.fromString("018bcfe5-6800-7000-8000-000000000005"));
    private static final String RECORD = """
            flare-local-peer 1
            port 0
            cluster 00000000-0000-0001-0000-000000000002
            epoch 3
            group 018bcfe5-6800-7000-8000-000000000005
            crc32c 138583f3
            """;

    @TempDir
    Path root;

    @Test
    void readsAndWritesTheRecordOfARestore() throws IOException {
        Path file = Files.writeString(root.resolve("meta.restored-00000000-0000-0001-0000-000000000002"), RECORD);
        RestoreRecord record = RestoreRecord.in(root, ORIGIN);
        assertThat(RestoreRecord.findIn(root)).containsExactly(record);
        assertThat(record.time()).isEqualTo(Instant.parse("2023-11-14T22:13:20Z"));

        Files.delete(file);
        record.write();
        assertThat(Files.readString(file)).isEqualTo(RECORD);
    }

    @Test
    void readsTheRecordOfALocalPeer() throws IOException {
        Files.writeString(root.resolve("local-peer"), RECORD);

        assertThat(PeerRecord.read(root)).contains(new PeerRecord(0, Optional.of(ORIGIN)));
    }

    @Test
    void recordsOtherVotersInAnEmptyFile() throws IOException {
        try (MetaDirectory directory = MetaDirectory.open(root)) {
            new StoredConfiguration(directory, "a", true, false).recordOtherVoters();
        }

        assertThat(root.resolve("other-voters")).isEmptyFile();
    }
}
