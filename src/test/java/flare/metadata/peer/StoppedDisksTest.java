package flare.metadata.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.cli.FlareCommand;
import flare.metadata.files.LogFiles;
import flare.metadata.files.MetaDirectory;
import flare.metadata.files.MetaDirectory.Identity;
import flare.metadata.files.PeerRecord;
import flare.metadata.files.PeerRecord.Origin;
import flare.metadata.files.RestoreRecord;
import flare.metadata.files.RestoredGroup;
import flare.metadata.recovery.MetadataRecovery;
import flare.metadata.recovery.StoppedDisks;
import flare.metadata.state.ReplicatedState.Position;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the checks that precede a recovery or an import, on peer directories that no server has used. */
class StoppedDisksTest {

    private static final UUID CLUSTER = new UUID(0, 1);
    private static final UUID OTHER_CLUSTER = new UUID(0, 2);

    @TempDir
    Path root;

    @Test
    void onlyNewDirectoriesAreMadePrivate() throws IOException {
        Path disk = diskWithPeer("a", CLUSTER, 10);
        Path meta = disk.resolve("meta");
        assertThat(permissions(meta)).isEqualTo("rwx------");
        try (StoppedDisks disks = StoppedDisks.lock(List.of(disk))) {
            assertThat(permissions(disks.createWorkDirectory(disk))).isEqualTo("rwx------");
        }

        Files.setPosixFilePermissions(meta, PosixFilePermissions.fromString("rwxr-x---"));
        MetaDirectory.open(meta).close();
        assertThat(permissions(meta)).isEqualTo("rwxr-x---");
    }

    @Test
    void theDataNodesDecideWhichClusterIsRecovered() throws IOException {
        Path own = diskWithPeer("a", CLUSTER, 10);
        Path foreign = diskWithPeer("b", OTHER_CLUSTER, 99);
        try (StoppedDisks disks = StoppedDisks.lock(List.of(own, foreign))) {
            assertThatThrownBy(() -> MetadataRecovery.inspect(disks, Optional.empty()))
                    .hasMessageContaining("different clusters");

            Files.writeString(own.resolve("identity"), "cluster " + CLUSTER + "\n");
            MetadataRecovery recovery = MetadataRecovery.inspect(disks, Optional.empty());
            assertThat(recovery.survivors())
                    .extracting(MetadataRecovery.Survivor::id)
                    .containsExactly("a");
            assertThat(recovery.warnings()).singleElement().asString().contains(foreign.toString());
        }
    }

    @Test
    void aPeerThatCannotStartDoesNotCountTowardAMajority() throws IOException {
        for (String file : List.of("local-peer", "expected-index")) {
            Path disk = diskWithPeer(file, CLUSTER, 10);
            try (StoppedDisks disks = StoppedDisks.lock(List.of(disk))) {
                assertThatThrownBy(() -> MetadataRecovery.inspect(disks, Optional.empty())
                                .check(Set.of()))
                        .hasMessageContaining("no recovery is needed");

                Files.writeString(disk.resolve("meta").resolve(file), "99\n");
                MetadataRecovery recovery = MetadataRecovery.inspect(disks, Optional.empty());
                recovery.check(Set.of());
                assertThat(recovery.survivors().get(0).damage().orElseThrow()).contains(file);
            }
        }
    }

    @Test
    void refusesPeersFromBeforeARecordedRestoreUntilTheRecordsAreDeleted() throws IOException {
        Path disk = diskWithPeer("a", CLUSTER, 10);
        // The damage leaves no majority, and hides the peer's origin.
        Files.writeString(disk.resolve("meta/local-peer"), "damaged");
        Files.writeString(disk.resolve("identity"), "cluster " + CLUSTER + "\n");
        Path dataDir = Files.createDirectory(root.resolve("data"));
        recordRestore(dataDir, OTHER_CLUSTER);
        try (StoppedDisks disks = StoppedDisks.lock(List.of(disk))) {
            for (Path directory : List.of(disk, dataDir)) {
                Path record = recordRestore(directory, CLUSTER);
                assertThatThrownBy(() -> MetadataRecovery.inspect(disks, Optional.of(dataDir))
                                .check(Set.of()))
                        .hasMessageContainingAll("was replaced by a restore", record.toString());

                Files.delete(record);
                MetadataRecovery.inspect(disks, Optional.of(dataDir)).check(Set.of());
            }
        }
    }

    @Test
    void doesNotCompleteAnInterruptedRecoveryAfterALaterRestore() throws IOException {
        Path disk = diskWithPeer("a", CLUSTER, 10);
        Files.move(disk.resolve("meta"), disk.resolve("meta.restoring"));
        Files.writeString(disk.resolve("identity"), "cluster " + CLUSTER + "\n");
        Path record = recordRestore(root, CLUSTER);
        try (StoppedDisks disks = StoppedDisks.lock(List.of(disk))) {
            assertThat(MetadataRecovery.inspect(disks, Optional.of(root)).completeInterrupted())
                    .isFalse();

            Files.delete(record);
            assertThat(MetadataRecovery.inspect(disks, Optional.of(root)).completeInterrupted())
                    .isTrue();
        }
    }

    @Test
    void skipsADiskWithAFailingLockFileButNotOneInUse() throws IOException {
        Path good = diskWithPeer("a", CLUSTER, 10);
        Path failing = root.resolve("b");
        Files.createDirectories(failing.resolve("lock"));
        try (StoppedDisks disks = StoppedDisks.lock(List.of(failing, good))) {
            assertThat(disks.disks()).containsExactly(good);
            assertThat(disks.warnings()).singleElement().asString().contains("Cannot lock " + failing);
            assertThatThrownBy(() -> StoppedDisks.lock(List.of(good))).hasMessageContaining("in use");
        }
    }

    @Test
    void anImportOverExistingMetadataNeedsConfirmation() throws IOException {
        Path disk = diskWithPeer("a", CLUSTER, 10);
        Path backup = Files.createFile(root.resolve("backup.tar"));
        StringWriter errors = new StringWriter();
        int status = FlareCommand.create()
                .setErr(new PrintWriter(errors, true))
                .execute("metadata", "import", backup.toString(), disk.toString());
        assertThat(status).isEqualTo(1);
        assertThat(errors.toString()).contains(disk.resolve("meta").toString(), "add --replace");
    }

    private static Path recordRestore(Path directory, UUID cluster) throws IOException {
        RestoreRecord record = RestoreRecord.in(directory, new Origin(cluster, 1, RestoredGroup.newId(Instant.now())));
        record.write();
        return record.file();
    }

    private Path diskWithPeer(String id, UUID cluster, long index) throws IOException {
        Path disk = root.resolve(id);
        Identity identity = new Identity(id, cluster);
        try (MetaDirectory directory = MetaDirectory.open(disk.resolve("meta"))) {
            Path group = directory.raft().resolve(identity.group().toString());
            Files.createDirectories(group.resolve("sm/snapshot.1_" + index));
            LogFiles.begin(
                    Files.createDirectories(group.resolve("current")), new Position(1, index), identity, "127.0.0.1:1");
            new PeerRecord(0, Optional.of(new Origin(cluster, 0, identity.group()))).write(directory.root());
            directory.writeIdentity(identity);
        }
        return disk;
    }

    private static String permissions(Path directory) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(directory));
    }
}
