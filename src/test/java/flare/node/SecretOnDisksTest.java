package flare.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.admin.doctor.Finding;
import flare.admin.doctor.SecretCopiesCheck;
import flare.admin.doctor.Severity;
import flare.config.Settings;
import flare.http.token.ClusterSecret;
import flare.http.token.ClusterSecretCopies;
import flare.testing.ManualDisks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The cluster secret with {@code flare.disks}. */
class SecretOnDisksTest {

    private static final String OLD = "old-".repeat(16);
    private static final String NEW = "new-".repeat(16);

    @TempDir
    Path root;

    private ManualDisks disks;
    private Path dataDir;

    @BeforeEach
    void createDisks() throws IOException {
        disks = ManualDisks.create(root, 4);
        dataDir = root.resolve("data-dir");
    }

    @Test
    void newSecretIsOnEveryHealthyDiskAndReachesADiskThatReturns() throws IOException {
        disks.fail(0);
        ClusterSecretCopies copies = start();
        assertThat(copy(0)).doesNotExist();
        assertThat(copies.state().stored()).containsExactly(copy(1), copy(2), copy(3));

        disks.restore(0);
        copies.refresh();
        assertEverywhere(copies, Files.readString(copy(1)).strip());
        assertThat(dataDir).doesNotExist();
    }

    @Test
    void newSecretIsNotUsedUnlessEveryHealthyDiskHasIt() {
        disks.unmountUnnoticed(1);
        assertThatThrownBy(this::start).hasMessageContaining(disks.directories().get(1) + " is not available");
    }

    @Test
    void optingInGeneratesNoSecretAfterAFailedLookup() throws IOException {
        Files.createSymbolicLink(dataDir, dataDir);

        assertThatThrownBy(this::start).hasMessageContaining("Cannot keep the cluster secret");
        assertThat(copy(0)).doesNotExist();
    }

    @Test
    void generatesASecretIfTheDataDirectoryIsAFile() throws IOException {
        Files.createFile(dataDir);

        start();

        assertThat(copy(0)).isNotEmptyFile();
    }

    @Test
    void optingInCopiesTheExistingSecretAndThenIgnoresItsFile() throws IOException {
        Path original = Files.writeString(Files.createDirectory(dataDir).resolve("cluster-secret"), OLD + "\n");
        assertEverywhere(start(), OLD);

        Files.writeString(original, NEW);
        assertEverywhere(start(), OLD);
    }

    @Test
    void linksInTheDataDirectoryAreNotCopiedToTheDisks() throws IOException {
        Path target = Files.writeString(root.resolve("elsewhere"), OLD);
        Files.createSymbolicLink(Files.createDirectory(dataDir).resolve("cluster-secret"), target);
        assertThatThrownBy(this::start).hasMessageContaining("Set flare.cluster-secret-file");

        Files.createSymbolicLink(dataDir.resolve("encryption-key"), target);
        assertThatThrownBy(this::start).hasMessageContaining("Set flare.encryption.key-file");
        assertThat(disks.directories().get(0)).isEmptyDirectory();
    }

    @Test
    void configuredSecretIsNotWrittenToTheDisks() throws IOException {
        load("flare.cluster-secret = " + OLD);
        load("flare.cluster-secret-file = \"" + Files.writeString(root.resolve("secret"), OLD) + "\"");
        assertThat(disks.directories()).allSatisfy(disk -> assertThat(disk).isEmptyDirectory());
    }

    @Test
    void majorityWinsAtTheStart() throws IOException {
        write(OLD, 1, 2);
        write(OLD.substring(0, 40), 0);
        write("\0".repeat(65), 3);
        assertEverywhere(start(), OLD);
    }

    @Test
    void keepsTheSecretThatADiskBringsAlong() throws IOException {
        write(OLD, 0, 1, 2);
        write(NEW, 3);
        assertEverywhere(start(), OLD);

        Path kept = Path.of(
                copy(3) + ".replaced-" + ClusterSecret.of(NEW).fingerprints().get(0));
        assertThat(kept).hasContent(NEW);
    }

    @Test
    void newestFileWinsATieAtTheStart() throws IOException {
        write(OLD, 0, 3);
        write(NEW, 1, 2);
        Files.setLastModifiedTime(copy(0), FileTime.fromMillis(0));
        Files.setLastModifiedTime(copy(3), FileTime.fromMillis(0));
        assertEverywhere(start(), NEW);
    }

    @Test
    void invalidCopiesAreNotReplacedByANewSecret() throws IOException {
        write("short", 2);
        assertThatThrownBy(this::start).hasMessageContaining(copy(2) + " does not contain a valid secret");
        assertThat(copy(0)).doesNotExist();
    }

    @Test
    void editOfAllDisksIsLoadedEvenIfACheckInterruptsIt() throws IOException {
        write(OLD, 0);
        ClusterSecretCopies copies = start();
        String both = OLD + "\n" + NEW;
        write(both, 0);
        copies.refresh();
        write(both, 1, 2, 3);
        copies.refresh();
        copies.refresh();
        assertEverywhere(copies, both);
    }

    @Test
    void editOfAMinorityAndInvalidEditAreReverted() throws IOException {
        write(OLD, 0);
        ClusterSecretCopies copies = start();
        write(NEW, 0, 1);
        copies.refresh();
        copies.refresh();
        assertEverywhere(copies, OLD);

        write("short", 0, 1, 2, 3);
        copies.refresh();
        copies.refresh();
        assertEverywhere(copies, OLD);
    }

    @Test
    void returningDisksDoNotBringBackARemovedSecret() throws IOException {
        write(OLD, 0);
        ClusterSecretCopies copies = start();
        List.of(0, 1, 2).forEach(disks::fail);
        write(NEW, 3);
        copies.refresh();
        copies.refresh();

        List.of(0, 1, 2).forEach(disks::restore);
        copies.refresh();
        copies.refresh();
        assertEverywhere(copies, NEW);
    }

    @Test
    void doctorNamesUnusableAndExposedCopies() throws IOException {
        ClusterSecretCopies copies = start();
        assertThat(findings(copies)).extracting(Finding::severity).containsExactly(Severity.OK);

        Files.delete(copy(0));
        Files.createDirectory(copy(0));
        Files.setPosixFilePermissions(copy(1), PosixFilePermissions.fromString("rw-r--r--"));
        copies.refresh();
        assertThat(findings(copies))
                .satisfiesExactly(
                        unusable -> assertThat(unusable.value()).contains("copies on the disks: 3", copy(0).toString()),
                        exposed -> assertThat(exposed.wayOut()).contains("chmod 600 " + copy(1)));
    }

    private static List<Finding> findings(ClusterSecretCopies copies) {
        return SecretCopiesCheck.create(copies).run().toCompletableFuture().join();
    }

    private void assertEverywhere(ClusterSecretCopies copies, String text) {
        assertThat(copies.secret().fingerprints())
                .isEqualTo(ClusterSecret.of(text).fingerprints());
        for (int disk = 0; disk < 4; disk++) {
            assertThat(copy(disk)).hasContent(text);
        }
    }

    private void write(String text, int... targets) throws IOException {
        for (int disk : targets) {
            Files.writeString(copy(disk), text + "\n");
        }
    }

    private Path copy(int disk) {
        return disks.directories().get(disk).resolve("cluster-secret");
    }

    private ClusterSecretCopies start() {
        return load("").copies().orElseThrow();
    }

    private Secrets.Loaded load(String more) {
        return Secrets.load(Settings.load("flare.data-dir = \"" + dataDir + "\"\n" + more), Optional.of(disks));
    }
}
