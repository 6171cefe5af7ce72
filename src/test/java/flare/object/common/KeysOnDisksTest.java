package flare.object.common;

import static flare.object.ObjectFixture.await;
import static flare.object.ObjectFixture.fault;
import static org.assertj.core.api.Assertions.assertThat;

import flare.metadata.ClusterSettings;
import flare.metadata.InMemoryMetadata;
import flare.metadata.Metadata;
import flare.model.Fault;
import flare.model.encryption.MasterKey;
import flare.object.Encryption;
import flare.object.EncryptionKeys.State;
import flare.object.EncryptionSource;
import flare.testing.ManualDisks;
import flare.util.io.DiskSet;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Whole copies of the encryption key on the disks, as needed when every disk has a copy of the data. Each new
 * {@link KeyRing} stands for a restart.
 */
class KeysOnDisksTest {

    private static final int DISKS = 4;

    private final Metadata metadata =
            new InMemoryMetadata(new ClusterSettings(DISKS, 1 << 20, "round-robin"), System::currentTimeMillis);

    @TempDir
    Path root;

    private ManualDisks disks;
    private Path dataDir;

    @BeforeEach
    void createDisks() throws IOException {
        disks = ManualDisks.create(root, DISKS);
        dataDir = root.resolve("data-dir");
    }

    @Test
    void anySingleDiskHasTheKeyAfterItsFirstUse() {
        KeyRing.NewKey key = newKey(start());

        for (int survivor = 0; survivor < DISKS; survivor++) {
            assertDecrypts(startWithOnly(survivor), key);
        }
        assertThat(dataDir).doesNotExist();
    }

    @Test
    void keyIsNotUsedUntilEveryHealthyDiskHasIt() {
        KeyRing ring = start();
        disks.unmountUnnoticed(2);

        assertThat(fault(ring.newKey(Encryption.SSE_S3))).isEqualTo(Fault.UNAVAILABLE);
        assertThat(await(ring.state()).keys()).isEmpty();

        disks.fail(2);
        assertDecrypts(start(), newKey(ring));
        assertThat(copy(2)).doesNotExist();
    }

    @Test
    void crashBetweenDisksIsCompletedAtTheNextStart() throws IOException {
        String key = "ab".repeat(32);
        Files.writeString(copy(1), key + "\n");
        Files.writeString(copy(2).resolveSibling("encryption-key.tmp"), "# The encr");

        newKey(start());
        for (int disk = 0; disk < DISKS; disk++) {
            assertThat(keys(disk)).containsExactly(key);
        }
    }

    @Test
    void newAndWipedDisksGetTheKeyFromMemory() throws IOException {
        disks.fail(3);
        KeyRing ring = start();
        KeyRing.NewKey key = newKey(ring);
        for (int disk = 0; disk < 3; disk++) {
            Files.delete(copy(disk));
        }
        disks.restore(3);

        ring.checkFile();
        assertThat(ring.known().copies()).hasSize(DISKS);
        assertThat(ring.known().missing()).isEmpty();
        assertThat(ring.known().onDataDisk()).isTrue();
        assertDecrypts(startWithOnly(3), key);
    }

    @Test
    void diskThatMissedARotationGetsTheNewKey() throws IOException {
        KeyRing ring = start();
        KeyRing.NewKey key = newKey(ring);
        disks.fail(0);
        await(ring.rotate(true));
        disks.restore(0);

        await(start().state());
        assertThat(keys(0)).hasSize(2).isEqualTo(keys(1));
        assertDecrypts(startWithOnly(0), key);
    }

    @Test
    void requiredKeySpreadsFromOneDiskAndOutdatedMajorityDoesNotBringBackTheOldKey() throws IOException {
        KeyRing ring = start();
        KeyRing.NewKey key = newKey(ring);
        List.of(0, 1, 2).forEach(disks::fail);
        String fileKey = await(ring.rotate(true)).keys().get(0).fileKey();
        Files.writeString(copy(3), keys(3).get(1));
        List.of(0, 1, 2).forEach(disks::restore);

        assertThat(await(start().rotate(false)).keys())
                .extracting(MasterKey::fileKey)
                .containsOnly(fileKey);
        assertDecrypts(startWithOnly(0), key);
    }

    @Test
    void removedKeyDoesNotSpreadFromAReturningDisk() throws IOException {
        KeyRing ring = start();
        newKey(ring);
        disks.fail(0);
        await(ring.rotate(true));
        String kept = keys(1).get(1);
        for (int disk = 1; disk < DISKS; disk++) {
            Files.writeString(copy(disk), kept + "\n");
        }
        disks.restore(0);
        Files.delete(copy(3));

        await(start().rotate(false));
        for (int disk = 1; disk < DISKS; disk++) {
            assertThat(keys(disk)).containsExactly(kept);
        }
        assertThat(keys(0)).endsWith(kept);
    }

    @Test
    void repairsTruncatedAndCorruptCopiesAndSavesTheDamagedFile() throws IOException {
        KeyRing.NewKey key = newKey(start());
        String good = keys(3).get(0);
        Files.writeString(copy(0), good.substring(0, 40));
        Files.writeString(copy(1), (good.startsWith("0") ? "1" : "0") + good.substring(1));
        Files.write(copy(2), new byte[] {(byte) 0xC3, 0, 0});

        KeyRing ring = start();
        assertDecrypts(ring, key);
        ring.checkFile();
        for (int disk = 0; disk < DISKS; disk++) {
            assertThat(keys(disk)).endsWith(good);
        }
        assertThat(keys(3)).containsExactly(good);

        Files.writeString(copy(0), good.substring(0, 20));
        ring.checkFile();
        try (Stream<Path> files = Files.list(disks.directories().get(0))) {
            assertThat(files.filter(file -> file.toString().contains("encryption-key.damaged-")))
                    .map(Files::readString)
                    .containsExactlyInAnyOrder(good.substring(0, 40), good.substring(0, 20));
        }
    }

    @Test
    void unreadableCopyIsReportedWhileEncryptedWritesContinue() throws IOException {
        KeyRing ring = start();
        newKey(ring);
        Files.delete(copy(0));
        Files.createDirectory(copy(0));

        State state = await(ring.state());
        assertThat(state.copyProblems()).singleElement().asString().contains(copy(0).toString());
        assertThat(state.file()).isEqualTo(copy(1).toString());
        assertThat(state.copies()).hasSize(DISKS - 1);
        assertDecrypts(ring, newKey(ring));
    }

    @Test
    void keyThatNoHealthyDiskHasSuspendsEncryptedWrites() {
        KeyRing ring = start();
        newKey(ring);
        List.of(0, 1, 2, 3).forEach(disks::fail);

        assertThat(await(ring.state()).memoryOnly()).hasSize(1);
        assertThat(fault(ring.newKey(Encryption.SSE_S3))).isEqualTo(Fault.UNAVAILABLE);
    }

    @Test
    void optingInCopiesAllKeysFromTheDataDirectory() throws IOException {
        Path original = Files.createDirectory(dataDir).resolve("encryption-key");
        KeyRing before = start(original, Optional.empty(), Optional.empty());
        KeyRing.NewKey key = newKey(before);
        await(before.rotate(true));

        await(start().state());
        assertThat(copy(2)).hasSameTextualContentAs(original);
        Files.delete(original);
        assertDecrypts(startWithOnly(2), key);
    }

    @Test
    void firstEncryptedWriteAfterOptingInFindsTheKeyOnTheDisks() throws IOException {
        newKey(start(Files.createDirectory(dataDir).resolve("encryption-key"), Optional.empty(), Optional.empty()));

        KeyRing.NewKey key = newKey(start());

        assertDecrypts(startWithOnly(2), key);
    }

    @Test
    void keyOfAnotherStoreInTheDataDirectoryIsNeitherCopiedNorUsed() throws IOException {
        String foreign = "ab".repeat(32);
        Path original = Files.writeString(Files.createDirectory(dataDir).resolve("encryption-key"), foreign + "\n");

        KeyRing ring = start();
        await(ring.state());
        assertThat(copy(0)).doesNotExist();
        assertDecrypts(startWithOnly(0), newKey(ring));
        assertThat(keys(0)).hasSize(1).doesNotContain(foreign);

        for (int disk = 0; disk < DISKS; disk++) {
            Files.delete(copy(disk));
        }
        assertThat(await(start().state()).missing()).hasSize(1);
        assertThat(copy(0)).doesNotExist();
        assertThat(original).hasContent(foreign);
    }

    @Test
    void configuredKeyFileStaysOffTheDisksAndItsLossIsDetectedWithoutTheDataDirectory() throws IOException {
        Path keyFile = root.resolve("key");
        disks.fail(3);
        KeyRing ring = startWith(keyFile);
        newKey(ring);
        disks.restore(3);
        ring.checkFile();
        for (int disk = 0; disk < DISKS; disk++) {
            assertThat(copy(disk)).doesNotExist();
        }

        Files.delete(keyFile);
        List.of(0, 1, 2).forEach(disks::fail);
        assertThat(await(startWith(keyFile).state()).fileProblem()).contains(keyFile + " no longer exists");
    }

    @Test
    void listsCopiesThatRemainAfterTheKeyWasMoved() throws IOException {
        newKey(start());
        Path keyFile = Files.move(copy(0), root.resolve("key"));

        State state = await(startWith(keyFile).state());
        assertThat(state.file()).isEqualTo(keyFile.toString());
        assertThat(state.copies()).hasSize(DISKS - 1).contains(copy(1).toString());
    }

    private KeyRing start() {
        return start(dataDir.resolve("encryption-key"), Optional.empty(), Optional.of(disks));
    }

    private KeyRing startWithOnly(int disk) {
        return start(
                root.resolve("lost").resolve("encryption-key"),
                Optional.empty(),
                Optional.of(new ManualDisks(List.of(disks.directories().get(disk)))));
    }

    private KeyRing startWith(Path keyFile) {
        return start(keyFile, Optional.of(dataDir.resolve("encryption-key.location")), Optional.of(disks));
    }

    private KeyRing start(Path keyFile, Optional<Path> marker, Optional<DiskSet> set) {
        return new KeyRing(
                metadata,
                new EncryptionSource(
                        keyFile, marker, List.of(), set, FakeKeyPeers.NONE, Optional.empty(), Optional.empty(), false),
                Clock.systemUTC());
    }

    private static KeyRing.NewKey newKey(KeyRing ring) {
        return await(ring.newKey(Encryption.SSE_S3));
    }

    private static void assertDecrypts(KeyRing ring, KeyRing.NewKey key) {
        KeyRing.Unwrapper unwrapper = await(ring.unwrapper(List.of(key.wrapped()), Optional.empty()));
        assertThat(unwrapper.unwrap(key.wrapped()).fingerprint())
                .isEqualTo(key.key().fingerprint());
    }

    private Path copy(int disk) {
        return disks.directories().get(disk).resolve("encryption-key");
    }

    private List<String> keys(int disk) throws IOException {
        return Files.readAllLines(copy(disk)).stream()
                .filter(line -> !line.startsWith("#"))
                .toList();
    }
}
