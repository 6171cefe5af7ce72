package flare.object.common;

import static flare.object.ObjectFixture.await;
import static org.assertj.core.api.Assertions.assertThat;

import flare.metadata.ClusterSettings;
import flare.metadata.Command;
import flare.metadata.InMemoryMetadata;
import flare.metadata.Metadata;
import flare.object.Encryption;
import flare.object.EncryptionKeys;
import flare.object.EncryptionSource;
import flare.testing.ManualDisks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The split of the encryption key into shares on the disks. */
class KeySharesTest {

    private static final String KEY = "encryption-key";
    private static final String SHARE = "encryption-key.share";

    private final List<Machine> machines = new ArrayList<>();
    private Metadata metadata = store(3, 13);

    @TempDir
    Path root;

    @Test
    void anyTwoDisksOrTheDataDirectoryGiveTheKeyButNoSingleDisk() throws IOException {
        Machine server = new Machine(6);
        KeyRing.NewKey key = server.encrypt();

        assertThat(server.wholeCopies()).isZero();
        String secret = Files.readAllLines(server.dataDir.resolve(KEY)).get(2);
        for (int one = 0; one < 6; one++) {
            assertThat(server.file(one, SHARE)).content().doesNotContain(secret);
            assertThat(server.decryptsWith(key, false, one)).isFalse();
            for (int other = 0; other < one; other++) {
                assertThat(server.decryptsWith(key, false, one, other)).isTrue();
            }
        }
        assertThat(server.decryptsWith(key, true)).isTrue();
        assertThat(server.ring.known().onDataDisk()).isFalse();
    }

    @Test
    void anExistingStoreIsConvertedOnlyAtLevel13AndKeepsItsEarlierKeys() throws IOException {
        metadata = store(3, 12);
        Machine server = new Machine(6);
        KeyRing.NewKey key = server.encrypt();
        await(server.ring.rotate(true));
        server.settle();
        String before = Files.readString(server.file(0, KEY));
        assertThat(server.wholeCopies()).isEqualTo(6);
        assertThat(server.file(0, SHARE)).doesNotExist();
        assertThat(server.dataDir).isEmptyDirectory();

        server.disks.fail(5);
        await(metadata.submit(new Command.RaiseFeatureLevel(13)));
        server.settle();
        assertThat(server.wholeCopies()).isOne();
        server.disks.restore(5);
        Files.delete(server.dataDir.resolve(KEY));
        server.restart();

        assertThat(server.wholeCopies()).isZero();
        assertThat(server.dataDir.resolve(KEY)).hasContent(before);
        assertThat(server.decryptsWith(key, false, 0, 5)).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"1, 1", "2, 2", "3, 3", "3, 1", "4, 4", "6, 6"})
    void keepsWholeCopiesIfTheDataSurvivesMoreFailuresThanTheShares(int disks, int copies) throws IOException {
        metadata = store(copies, 13);
        Machine server = new Machine(disks);
        KeyRing.NewKey key = server.encrypt();
        server.settle();

        assertThat(server.wholeCopies()).isEqualTo(disks);
        assertThat(server.decryptsWith(key, false, disks - 1)).isTrue();
        assertThat(server.ring.known().onDataDisk()).isTrue();
    }

    @Test
    void deletesNoCopyUntilEnoughSharesAreStored() throws IOException {
        metadata = store(3, 12);
        Machine server = new Machine(4);
        server.encrypt();
        Path obstacle = Files.createDirectories(server.file(2, SHARE + ".tmp").resolve("full"));

        await(metadata.submit(new Command.RaiseFeatureLevel(13)));
        server.settle();
        assertThat(server.wholeCopies()).isEqualTo(4);

        Files.delete(obstacle);
        server.settle();
        assertThat(server.wholeCopies()).isZero();
    }

    @Test
    void replacementsAndDamagedSharesCombineWithADiskThatWasAway() throws IOException {
        Machine server = new Machine(6);
        KeyRing.NewKey key = server.encrypt();
        server.disks.fail(0);
        Files.delete(server.dataDir.resolve(KEY));
        Files.delete(server.file(1, SHARE));
        String share = Files.readString(server.file(2, SHARE)).strip();
        Files.writeString(server.file(2, SHARE), share.replaceFirst(".$", share.endsWith("0") ? "1" : "0"));
        Files.copy(server.file(4, SHARE), server.file(3, SHARE), StandardCopyOption.REPLACE_EXISTING);

        server.restart();

        assertThat(server.wholeCopies()).isZero();
        assertThat(server.decryptsWith(key, false, 0, 1)).isTrue();
        assertThat(server.decryptsWith(key, false, 0, 2)).isTrue();
        assertThat(server.decryptsWith(key, false, 3, 4)).isTrue();
    }

    @Test
    void theLastHealthyShareCombinesWithOneOnAReadOnlyDisk() throws IOException {
        Machine server = new Machine(4);
        server.encrypt();
        Files.delete(server.dataDir.resolve(KEY));
        List.of(0, 1).forEach(server.disks::fail);
        server.disks.makeReadOnly(2);

        server.restart();

        assertThat(server.ring.known().missing()).isEmpty();
    }

    @Test
    void wholeCopiesReturnIfDisksStayAwayForLongerThanTheGracePeriod() throws IOException {
        Machine server = new Machine(4);
        KeyRing.NewKey key = server.encrypt();
        server.disks.fail(3);
        server.restart();
        assertThat(server.wholeCopies()).isZero();

        server.disks.setGracePeriod(Duration.ZERO);
        server.settle();
        assertThat(server.decryptsWith(key, false, 0)).isTrue();

        server.disks.restore(3);
        server.settle();
        assertThat(server.wholeCopies()).isZero();
    }

    @Test
    void theGracePeriodContinuesAfterARestart() throws Exception {
        Machine server = new Machine(4);
        server.encrypt();
        server.disks.setGracePeriod(Duration.ofMillis(800));
        server.disks.fail(3);
        for (int run = 0; run < 2; run++) {
            server.restart();
            Thread.sleep(450);
            server.settle();
        }
        assertThat(server.wholeCopies()).isEqualTo(3);

        server.disks.restore(3);
        server.settle();
        for (int disk = 0; disk < 4; disk++) {
            assertThat(server.file(disk, SHARE + "-wait")).doesNotExist();
        }
    }

    @Test
    void aDataDirectoryOnAListedDiskGetsNoWholeKey() throws IOException {
        Machine server = new Machine(4);
        server.dataDir = Files.createDirectory(server.file(0, "state"));
        server.restart();
        server.encrypt();

        assertThat(server.dataDir).isEmptyDirectory();
    }

    @Test
    void theKeysOfAnotherStoreStayInTheDataDirectory() throws IOException {
        Machine server = new Machine(4);
        String foreign = "ab".repeat(32);
        Files.writeString(server.dataDir.resolve(KEY), foreign);
        KeyRing.NewKey key = server.encrypt();
        server.restart();

        assertThat(server.dataDir.resolve(KEY)).content().contains(foreign);
        assertThat(server.decryptsWith(key, true)).isTrue();
        assertThat(server.ring.known().shares().losses()).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"3, 2, 0", "2, 3, 0", "2, 2, 2", "3, 1, 1"})
    void theSharesOfOtherMachinesCount(int count, int disks, int wholeCopies) throws IOException {
        for (int i = 0; i < count; i++) {
            new Machine(disks);
        }
        Machine first = machines.get(0);
        KeyRing.NewKey key = first.encrypt();
        first.settle();
        assertThat(first.wholeCopies()).as("while no other machine has the key").isEqualTo(disks);

        machines.forEach(Machine::settle);
        machines.forEach(Machine::settle);

        for (Machine machine : machines) {
            assertThat(machine.wholeCopies()).isEqualTo(wholeCopies);
            assertThat(machine.decryptsWith(
                            key, false, IntStream.range(0, disks).toArray()))
                    .isTrue();
        }
    }

    private static Metadata store(int copies, int level) {
        return new InMemoryMetadata(
                new ClusterSettings(copies, 1 << 20, "round-robin"), System::currentTimeMillis, level);
    }

    private KeyRing ring(Path dataDir, ManualDisks disks, EncryptionKeys.Peers peers) {
        return new KeyRing(
                metadata,
                new EncryptionSource(
                        dataDir.resolve(KEY),
                        Optional.empty(),
                        List.of(),
                        Optional.of(disks),
                        peers,
                        Optional.empty(),
                        Optional.empty(),
                        false),
                Clock.systemUTC());
    }

    private final class Machine implements FakeKeyPeers {

        final ManualDisks disks;
        Path dataDir;
        KeyRing ring;

        Machine(int count) throws IOException {
            Path home = Files.createTempDirectory(root, "machine");
            disks = ManualDisks.create(home, count);
            disks.setGracePeriod(Duration.ofDays(1));
            dataDir = Files.createDirectory(home.resolve("data-dir"));
            ring = ring(dataDir, disks, this);
            machines.add(this);
        }

        KeyRing.NewKey encrypt() {
            return await(ring.newKey(Encryption.SSE_S3));
        }

        void restart() {
            ring = ring(dataDir, disks, this);
            settle();
        }

        /** Runs the periodic tasks of a server. */
        void settle() {
            await(ring.state());
            await(ring.reviewProtection());
            ring.checkFile();
        }

        Path file(int disk, String name) {
            return disks.directories().get(disk).resolve(name);
        }

        long wholeCopies() {
            return disks.directories().stream()
                    .filter(disk -> Files.exists(disk.resolve(KEY)))
                    .count();
        }

        /** Starts a server on copies of the surviving directories. */
        boolean decryptsWith(KeyRing.NewKey key, boolean withDataDir, int... survivors) throws IOException {
            Path home = Files.createTempDirectory(root, "survivors");
            ManualDisks left = ManualDisks.create(home, Math.max(1, survivors.length));
            for (int i = 0; i < survivors.length; i++) {
                for (String name : List.of(KEY, SHARE)) {
                    if (Files.exists(file(survivors[i], name))) {
                        Files.copy(
                                file(survivors[i], name),
                                left.directories().get(i).resolve(name));
                    }
                }
            }
            if (withDataDir) {
                Files.copy(dataDir.resolve(KEY), home.resolve(KEY));
            }
            KeyRing survivor = ring(home, left, NONE);
            return await(survivor.state()).missing().isEmpty()
                    && await(survivor.unwrapper(List.of(key.wrapped()), Optional.empty()))
                            .unwrap(key.wrapped())
                            .fingerprint()
                            .equals(key.key().fingerprint());
        }

        @Override
        public CompletionStage<Optional<byte[]>> fetch(String fingerprint) {
            return CompletableFuture.completedStage(others().flatMap(other -> other.fileKey(fingerprint).stream())
                    .findFirst());
        }

        @Override
        public CompletionStage<List<Map<String, Integer>>> shareLosses() {
            return CompletableFuture.completedStage(
                    others().map(other -> other.known().shares().losses()).toList());
        }

        private Stream<KeyRing> others() {
            return machines.stream().filter(other -> other != this).map(other -> other.ring);
        }
    }
}
