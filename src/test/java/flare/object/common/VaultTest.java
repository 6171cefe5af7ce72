package flare.object.common;

import static flare.object.ObjectFixture.await;
import static flare.object.ObjectFixture.fault;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.admin.doctor.EncryptionKeyCheck;
import flare.config.EncryptionSettings;
import flare.metadata.ClusterSettings;
import flare.metadata.Command;
import flare.metadata.FeatureLevel;
import flare.metadata.InMemoryMetadata;
import flare.metadata.Metadata;
import flare.metadata.codec.CommandSpecs;
import flare.model.Fault;
import flare.model.encryption.NamedKey;
import flare.object.Encryption;
import flare.object.EncryptionSource;
import flare.object.common.FakeTransit.Response;
import flare.testing.ManualDisks;
import flare.util.Stages;
import flare.util.io.DiskSet;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Simulates processes that share the metadata and a fake Vault. The job vault of compat/run uses a real Vault. */
class VaultTest {

    private static final Response SEALED = new Response(503, "{\"errors\":[\"Vault is sealed\"]}");

    enum Layout {
        DATA_DIRECTORY,
        KEY_ELSEWHERE,
        WHOLE_COPIES,
        SHARES
    }

    private final Metadata metadata = new InMemoryMetadata(
            new ClusterSettings(1, 1 << 20, "round-robin"), System::currentTimeMillis, FeatureLevel.VAULT);
    private final List<Machine> machines = new ArrayList<>();
    private FakeTransit vault;
    private Path token;

    @TempDir
    private Path root;

    @BeforeEach
    void startVault() throws IOException {
        vault = new FakeTransit();
        token = Files.writeString(root.resolve("token"), FakeTransit.TOKEN + "\n");
    }

    @AfterEach
    void stopVault() {
        vault.close();
    }

    @ParameterizedTest
    @EnumSource
    void aNewStoreNeverWritesOrSharesTheKey(Layout layout) throws IOException {
        Machine machine = new Machine(layout, true);
        KeyRing.NewKey key = machine.encrypt();
        await(machine.ring.changeNamed("payroll", NamedKey.Action.CREATE));
        await(machine.ring.rotate(false));
        String fileKey = await(machine.ring.rotate(true)).keys().getLast().fileKey();
        machine.ring.restoreFile();
        machine.restart(true);

        assertThat(machine.files()).isEmpty();
        assertThat(machine.ring.fileKey(fileKey)).isEmpty();
        machine.requireReadable(key);
        assertThat(machine.diagnose()).contains("Vault protects the key", "team/keys/transit/keys/store");
    }

    @Test
    void requestsDoNotCallVaultWhetherOrNotItWorks() throws IOException {
        Machine machine = new Machine(Layout.DATA_DIRECTORY, true);
        KeyRing.NewKey key = machine.encrypt();
        vault.calls.clear();
        machine.requireReadable(machine.encrypt());
        assertThat(vault.calls).isEmpty();

        vault.failure = Optional.of(SEALED);
        machine.restart(true);
        vault.calls.clear();
        machine.requireLocked(key);
        await(machine.ring.listNamed());
        assertThat(vault.calls).isEmpty();
    }

    @Test
    void aRevocationLocksCachedKeysUntilTheTokenIsReplaced() throws IOException {
        Machine machine = new Machine(Layout.DATA_DIRECTORY, true);
        KeyRing.NewKey key = machine.encrypt();
        machine.requireReadable(key);

        vault.token = "hvs.next";
        await(machine.ring.reviewVault());
        machine.requireLocked(key);
        assertThat(machine.diagnose())
                .contains("locked", "403", "permission denied")
                .doesNotContain(FakeTransit.TOKEN);

        vault.failure = Optional.of(SEALED);
        await(machine.ring.reviewVault());
        machine.requireLocked(key);

        vault.failure = Optional.empty();
        Files.writeString(token, vault.token);
        await(machine.ring.reviewVault());
        machine.requireReadable(key);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            503 | {"errors":["Vault is sealed"]} | Vault is sealed
            429 | {"errors":["rate limit"]}      | rate limit
            404 | no backend                     | status 404
            307 | {}                             | status 307
            200 | <html>                         | no valid key
            200 | {"data":{"plaintext":"AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA="}} | a key other than
            """)
    void anOutageMattersOnlyAfterARestart(int status, String body, String cause) throws IOException {
        Machine machine = new Machine(Layout.DATA_DIRECTORY, true);
        KeyRing.NewKey key = machine.encrypt();

        vault.failure = Optional.of(new Response(status, body));
        await(machine.ring.reviewVault());
        machine.requireReadable(key);
        machine.requireReadable(machine.encrypt());
        assertThat(machine.diagnose()).contains("a restart would lock", cause);

        machine.restart(true);
        machine.requireLocked(key);
        assertThat(machine.diagnose()).contains("are locked", cause);
        assertThat(vault.calls).doesNotContain("/redirected");

        vault.failure = Optional.empty();
        await(machine.ring.reviewVault());
        machine.requireReadable(key);
    }

    @Test
    void givesUpOnAVaultThatDoesNotRespond() throws IOException {
        Machine machine = new Machine(Layout.DATA_DIRECTORY, true);
        KeyRing.NewKey key = machine.encrypt();

        vault.timeout = Duration.ofMillis(100);
        vault.mayRespond = new CompletableFuture<>();
        machine.restart(true);

        machine.requireLocked(key);
        assertThat(machine.diagnose()).contains("are locked", "did not respond within 100 ms");
    }

    @Test
    void createsNoKeyWithoutVault() throws IOException {
        vault.failure = Optional.of(SEALED);
        Machine machine = new Machine(Layout.DATA_DIRECTORY, true);
        assertThat(fault(machine.ring.newKey(Encryption.SSE_S3))).isEqualTo(Fault.UNAVAILABLE);
        assertThat(machine.diagnose()).contains("Vault is sealed");

        vault.failure = Optional.empty();
        machine.restart(true);
        KeyRing.NewKey key = machine.encrypt();
        machine.restart(false);
        machine.requireLocked(key);
        assertThat(fault(machine.ring.rotate(true))).isEqualTo(Fault.CONFLICT);
        assertThat(fault(machine.ring.move(false))).isEqualTo(Fault.UNAVAILABLE);
        assertThat(machine.diagnose()).contains("FLARE_VAULT_ADDRESS");
        assertThat(machine.files()).isEmpty();
    }

    @Test
    void namesAnInvalidTokenFileWithoutItsContent() throws IOException {
        Files.writeString(token, "Key Value\ntoken " + FakeTransit.TOKEN);
        Machine machine = new Machine(Layout.DATA_DIRECTORY, true);

        assertThat(fault(machine.ring.reviewVault())).isEqualTo(Fault.UNAVAILABLE);
        assertThat(machine.diagnose())
                .contains(token + " must contain one line")
                .doesNotContain(FakeTransit.TOKEN);
    }

    @ParameterizedTest
    @EnumSource
    void movesAllMachinesToVaultAndBack(Layout layout) throws IOException {
        Machine first = new Machine(layout, false);
        KeyRing.NewKey key = first.encrypt();
        await(first.ring.rotate(true));
        // This machine never learns the key from before the rotation.
        Machine second = new Machine(layout, false);
        machines.forEach(machine -> machine.restart(true));
        assertThat(second.diagnose()).contains("move-key vault");
        List<Path> before = second.files();
        assertThat(before).isNotEmpty();

        await(second.ring.move(true));
        for (Machine machine : machines) {
            machine.settle();
            if (layout == Layout.KEY_ELSEWHERE) {
                assertThat(machine.diagnose()).contains("unused key files remain: " + machine.keyFile);
                Files.delete(machine.keyFile);
            }
            assertThat(machine.files()).isEmpty();
            machine.requireReadable(key);
        }

        await(first.ring.move(false));
        vault.close();
        for (Machine machine : machines) {
            machine.settle();
            machine.requireReadable(machine.encrypt());
            machine.restart(false);
            machine.requireReadable(key);
        }
        assertThat(second.files()).containsExactlyInAnyOrderElementsOf(before);
    }

    @Test
    void aMachineThatMissedTheMoveDeletesOnlyTheRetiredKeys() throws IOException {
        Machine first = new Machine(Layout.SHARES, true);
        await(first.ring.move(false));
        Machine stopped = new Machine(Layout.WHOLE_COPIES, true);
        stopped.settle();
        machines.remove(stopped);
        Path foreign = Files.writeString(stopped.keyFile, "ab".repeat(32));
        Files.writeString(foreign.resolveSibling(EncryptionSettings.SHARE_FILE + "-wait"), "bd0f84493342b81f 31616\n");
        assertThat(stopped.files()).hasSize(4);

        await(first.ring.move(true));
        stopped.restart(true);

        assertThat(stopped.files()).containsExactly(foreign);
        assertThat(stopped.diagnose()).contains("unused key files remain: " + foreign);
    }

    @Test
    void aRotationChangesTheTransitKey() throws IOException {
        Machine machine = new Machine(Layout.DATA_DIRECTORY, true);
        KeyRing.NewKey key = machine.encrypt();
        vault.keyName = "other";
        machine.restart(true);
        machine.requireReadable(key);

        await(machine.ring.rotate(true));
        vault.calls.clear();
        machine.restart(true);

        machine.requireReadable(key);
        assertThat(vault.calls).containsOnly("/v1/keys/transit/decrypt/other");
    }

    @Test
    void aFailedMoveChangesNothing() throws IOException {
        Machine first = new Machine(Layout.SHARES, false);
        KeyRing.NewKey key = first.encrypt();
        first.restart(true);
        List<Path> files = first.files();

        vault.failure = Optional.of(SEALED);
        assertThatThrownBy(() -> await(first.ring.move(true))).hasMessageContaining("Vault is sealed");
        vault.failure = Optional.empty();
        new Machine(Layout.SHARES, false).settle();
        assertThatThrownBy(() -> await(first.ring.move(true))).hasMessageContaining("no Vault settings");

        first.restart(false);
        first.requireReadable(key);
        assertThat(first.files()).isEqualTo(files);
    }

    @Test
    void keysInVaultNeedTheirFeatureLevel() throws IOException {
        Machine machine = new Machine(Layout.DATA_DIRECTORY, true);
        machine.encrypt();
        Command.SetMasterKeys set =
                new Command.SetMasterKeys(machine.ring.known().keys(), 0);

        assertThat(CommandSpecs.of(set).level(set)).isEqualTo(FeatureLevel.VAULT);
    }

    private final class Machine implements FakeKeyPeers {

        final Path home = Files.createTempDirectory(root, "machine");
        final Path keyFile;
        final Optional<Path> marker;
        final Optional<DiskSet> disks;
        KeyRing ring;

        Machine(Layout layout, boolean withVault) throws IOException {
            Path dataDir = Files.createDirectory(home.resolve("data"));
            boolean elsewhere = layout == Layout.KEY_ELSEWHERE;
            keyFile = elsewhere ? home.resolve("my.key") : dataDir.resolve(EncryptionSettings.FILE);
            marker =
                    Optional.of(dataDir.resolve(EncryptionSettings.MARKER_FILE)).filter(file -> elsewhere);
            disks = switch (layout) {
                case DATA_DIRECTORY, KEY_ELSEWHERE -> Optional.empty();
                case WHOLE_COPIES -> Optional.of(ManualDisks.create(home, 2));
                case SHARES -> Optional.of(ManualDisks.create(home, 6));
            };
            ring = start(withVault);
            machines.add(this);
        }

        private KeyRing start(boolean withVault) {
            Optional<EncryptionSource.Vault> source = withVault
                    ? Optional.of(new EncryptionSource.Vault(vault.settings(token), Runnable::run))
                    : Optional.empty();
            return new KeyRing(
                    metadata,
                    new EncryptionSource(keyFile, marker, List.of(), disks, this, Optional.empty(), source, false),
                    Clock.systemUTC());
        }

        void restart(boolean withVault) {
            ring = start(withVault);
            settle();
        }

        /** Runs the periodic tasks of a server. */
        void settle() {
            await(ring.state());
            await(ring.reviewVault());
            await(ring.reviewProtection());
            ring.checkFile();
        }

        KeyRing.NewKey encrypt() {
            return await(ring.newKey(Encryption.SSE_S3));
        }

        void requireReadable(KeyRing.NewKey key) {
            assertThat(await(unwrap(key))).isEqualTo(key.key().fingerprint());
        }

        void requireLocked(KeyRing.NewKey key) {
            assertThat(fault(unwrap(key))).isEqualTo(Fault.UNAVAILABLE);
            assertThat(fault(ring.newKey(Encryption.SSE_S3))).isEqualTo(Fault.UNAVAILABLE);
            assertThat(fault(ring.rotate(false))).isEqualTo(Fault.UNAVAILABLE);
        }

        private CompletionStage<String> unwrap(KeyRing.NewKey key) {
            return ring.unwrapper(List.of(key.wrapped()), Optional.empty())
                    .thenApply(unwrapper -> unwrapper.unwrap(key.wrapped()).fingerprint());
        }

        String diagnose() {
            return EncryptionKeyCheck.of(await(ring.state())).toString();
        }

        List<Path> files() throws IOException {
            try (Stream<Path> all = Files.walk(home)) {
                return all.filter(Files::isRegularFile).sorted().toList();
            }
        }

        private Stream<KeyRing> others() {
            return machines.stream().filter(other -> !other.equals(this)).map(other -> other.ring);
        }

        @Override
        public CompletionStage<Optional<byte[]>> fetch(String fingerprint) {
            return CompletableFuture.completedStage(others().flatMap(other -> other.fileKey(fingerprint).stream())
                    .findFirst());
        }

        @Override
        public CompletionStage<Set<String>> requireVaultAccess(String fingerprint, String ciphertext) {
            return Stages.all(others().map(other -> other.acceptVaultKey(fingerprint, ciphertext))
                            .toList())
                    .thenApply(all -> all.stream().flatMap(Set::stream).collect(Collectors.toSet()));
        }
    }
}
