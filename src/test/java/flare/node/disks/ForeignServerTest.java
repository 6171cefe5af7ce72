package flare.node.disks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.config.Settings;
import flare.metadata.files.MetaDirectory;
import flare.metadata.files.PeerRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Directories that hold metadata and key files, but no data node (invariant D1). */
class ForeignServerTest {

    private static final UUID OWN = UUID.randomUUID();
    private static final DiskRecord FIRST_START = DiskRecord.create(Optional.empty());
    private static final DiskRecord STORE = DiskRecord.create(Optional.of(OWN));

    @TempDir
    private Path disk;

    @Test
    void firstStartLeavesTheDataDirectoryOfAnotherServerUnchanged(@TempDir Path root) throws IOException {
        writePeer("meta", "api-1");
        Files.writeString(disk.resolve("cluster-secret"), "secret");
        Files.writeString(disk.resolve("encryption-key"), "key");
        Settings settings = Settings.load(
                "flare { data-dir = \"%1$s/state\", disks = [\"%1$s/new\", \"%2$s\"], data.disk-check-timeout = 1m }"
                        .formatted(root, disk));

        try (ManagedDisks disks = new ManagedDisks(settings)) {
            assertThatThrownBy(disks::start).hasMessageContainingAll(disk.toString(), "another Flare server");
        }

        assertThat(disk.toFile().list()).containsExactlyInAnyOrder("meta", "cluster-secret", "encryption-key");
        assertThat(root).isEmptyDirectory();
    }

    @ParameterizedTest
    @ValueSource(strings = {"meta", "meta.retired-1"})
    void refusesMetadataThatDoesNotRecordThisCluster(String name) throws IOException {
        writePeer(name, "api-1");
        assertRefused(FIRST_START, STORE, withDisk(STORE));

        writeOrigin(name, 8010, UUID.randomUUID());
        assertRefused(FIRST_START, STORE, withDisk(STORE));

        writeOrigin(name, 8010, OWN);
        assertAccepted(STORE, withDisk(STORE));
    }

    @Test
    void refusesTheDataDirectoryOfAnotherServerWithDisks() throws IOException {
        DiskRecord other = DiskRecord.create(Optional.of(UUID.randomUUID()));
        other.write(disk.resolve("disks-" + other.set()));

        assertRefused(FIRST_START, STORE, withDisk(STORE));
    }

    @Test
    void acceptsAnImportUntilAnotherServerHasStartedIt() throws IOException {
        writePeer("meta", "api-1");
        writeOrigin("meta", 0, UUID.randomUUID());
        Files.writeString(disk.resolve("encryption-key"), "key");
        assertAccepted(FIRST_START);
        assertRefused(STORE);

        Files.writeString(disk.resolve("cluster-secret"), "secret");
        assertRefused(FIRST_START);
    }

    @Test
    void acceptsTheRemainsOfAWipeOnlyAtARecordedPath() throws IOException {
        Files.createFile(Files.createDirectories(disk.resolve("meta/raft")).resolve("log_inprogress_7"));
        Files.writeString(disk.resolve("cluster-secret"), "secret");

        assertAccepted(withDisk(STORE));
        assertRefused(FIRST_START, STORE);
    }

    @Test
    void acceptsASecretOnlyAtARecordedPathInTheDataDirectoryOrWithOwnMetadata() throws IOException {
        Files.writeString(disk.resolve("cluster-secret"), "secret");
        assertRefused(FIRST_START, STORE);
        assertAccepted(withDisk(STORE));
        DiskContent dataDir = DiskContent.of(disk, Mount::of).acceptingDataDir(disk);
        assertThat(DiskRules.findRefusal(disk, FIRST_START, Map.of(disk, dataDir)))
                .isEmpty();

        writePeer("meta", "api-1");
        writeOrigin("meta", 8010, OWN);
        assertAccepted(STORE);
    }

    @Test
    void acceptsTheOwnDataDirectory(@TempDir Path other) throws IOException {
        writePeer("meta", "api-1");
        DiskContent content = DiskContent.of(disk, Mount::of);

        assertThat(DiskRules.findRefusal(disk, STORE, Map.of(disk, content.acceptingDataDir(disk))))
                .isEmpty();
        assertThat(DiskRules.findRefusal(disk, STORE, Map.of(disk, content.acceptingDataDir(other))))
                .isPresent();
    }

    private void writePeer(String name, String peer) throws IOException {
        try (MetaDirectory directory = MetaDirectory.open(disk.resolve(name))) {
            directory.writeIdentity(new MetaDirectory.Identity(peer, UUID.randomUUID()));
        }
    }

    private void writeOrigin(String name, int port, UUID cluster) throws IOException {
        new PeerRecord(port, Optional.of(new PeerRecord.Origin(cluster, 0, UUID.randomUUID())))
                .write(disk.resolve(name));
    }

    private DiskRecord withDisk(DiskRecord record) {
        return record.withNode(disk, UUID.randomUUID(), Path.of("/"), false, List.of(disk));
    }

    private void assertRefused(DiskRecord... records) {
        assertThat(records)
                .allSatisfy(record -> assertThat(refusal(record).orElse("")).contains("another Flare server"));
    }

    private void assertAccepted(DiskRecord... records) {
        assertThat(records).allSatisfy(record -> assertThat(refusal(record)).isEmpty());
    }

    private Optional<String> refusal(DiskRecord record) {
        return DiskRules.findRefusal(disk, record, Map.of(disk, DiskContent.of(disk, Mount::of)));
    }
}
