package flare.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.util.io.MetadataDirsRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class OfflinePathsTest {

    private static final Path LATEST = Path.of("latest");

    @TempDir
    Path root;

    @Test
    void findsTheNewestBackupButNeverChoosesBetweenClusters() throws IOException {
        List<Path> disks = List.of(root.resolve("d1"), root.resolve("d2"), root.resolve("missing"));
        assertThatThrownBy(() -> OfflinePaths.backup(LATEST, disks)).hasMessageContaining("no scheduled backup");

        Path older = backup("d2", "metadata-0123abcd-node2-20260101T000000Z.tar");
        Path newest = backup("d1", "metadata-0123abcd-api-1-20260102T000000Z.tar");
        backup("d2", "metadata-0123abcd-api-1-partial");
        backup("d2", "metadata-0123abcd-api-1-29990101T000000Z.tar");
        assertThat(OfflinePaths.backup(LATEST, disks)).isEqualTo(newest);
        assertThat(OfflinePaths.backup(older.resolveSibling(""), disks)).isEqualTo(older);

        backup("d2", "metadata-ffffffff-api-1-20260103T000000Z.tar");
        assertThatThrownBy(() -> OfflinePaths.backup(LATEST, disks)).hasMessageContaining("[0123abcd, ffffffff]");
    }

    @Test
    void findsThePeersInRecordedMetadataDirectoriesButNotThroughACopiedDisk() throws IOException {
        Path disk = Files.createDirectory(root.resolve("disk"));
        Path meta = Files.createDirectories(root.resolve("ssd/meta"));
        Files.writeString(meta.resolve("identity"), "peer");
        MetadataDirsRecord.add(disk, root.resolve("ssd"));
        Path copy = Files.createDirectory(root.resolve("copy"));
        Files.copy(disk.resolve("meta.dirs"), copy.resolve("meta.dirs"));

        assertThat(new CommandLine(new SetAsideCommand()).execute(copy.toString()))
                .isNotZero();
        assertThat(new CommandLine(new SetAsideCommand()).execute("--confirm", copy.toString()))
                .isZero();
        assertThat(meta).exists();

        assertThat(new CommandLine(new SetAsideCommand()).execute("--confirm", disk.toString()))
                .isZero();
        assertThat(meta).doesNotExist();
    }

    @Test
    void setAsideNeedsAConfirmationAndKeepsTheFiles() throws IOException {
        Path identity =
                Files.writeString(Files.createDirectory(root.resolve("meta")).resolve("identity"), "peer");

        assertThat(new CommandLine(new SetAsideCommand()).execute(root.toString()))
                .isNotZero();
        assertThat(identity).exists();

        assertThat(new CommandLine(new SetAsideCommand()).execute("--confirm", root.toString()))
                .isZero();
        assertThat(identity).doesNotExist();
        assertThat(root).isDirectoryRecursivelyContaining("glob:**/meta.retired-*/identity");
    }

    private Path backup(String disk, String name) throws IOException {
        return Files.createFile(Files.createDirectories(root.resolve(disk).resolve("meta.backups"))
                .resolve(name));
    }
}
