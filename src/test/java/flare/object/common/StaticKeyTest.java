package flare.object.common;

import static flare.object.ObjectFixture.await;
import static flare.object.ObjectFixture.fault;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.admin.doctor.EncryptionKeyCheck;
import flare.config.Settings;
import flare.metadata.ClusterSettings;
import flare.metadata.InMemoryMetadata;
import flare.metadata.Metadata;
import flare.model.Fault;
import flare.model.encryption.KmsKey;
import flare.model.encryption.MasterKey;
import flare.model.encryption.NamedKey;
import flare.object.Encryption;
import flare.object.EncryptionSource;
import flare.object.StaticKeys;
import flare.object.crypto.KeyFile;
import flare.object.crypto.SecretKey256;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StaticKeyTest {

    private static final String FIRST = "main:" + "A".repeat(43) + "=";
    private static final String SECOND = "main:" + "E".repeat(43) + "=";
    private static final Encryption MAIN = Encryption.of(new KmsKey("main", ""));

    private final Metadata metadata =
            new InMemoryMetadata(new ClusterSettings(1, 1 << 20, "round-robin"), System::currentTimeMillis);

    @TempDir
    private Path directory;

    /** @param staticKeys empty for a process that uses the key file */
    private KeyRing process(String staticKeys) {
        return new KeyRing(
                metadata,
                new EncryptionSource(
                        directory.resolve("key"),
                        Optional.empty(),
                        List.of(),
                        Optional.empty(),
                        FakeKeyPeers.NONE,
                        Optional.of(staticKeys).filter(text -> !text.isEmpty()).map(StaticKeys::parse),
                        Optional.empty(),
                        false),
                Clock.systemUTC());
    }

    private static CompletionStage<String> unwrap(KeyRing ring, KeyRing.NewKey key) {
        return ring.unwrapper(List.of(key.wrapped()), Optional.empty())
                .thenApply(unwrapper -> unwrapper.unwrap(key.wrapped()).fingerprint());
    }

    private static String diagnose(KeyRing ring) {
        return EncryptionKeyCheck.of(await(ring.state())).toString();
    }

    @Test
    void neverStoresOrSharesTheKey() {
        KeyRing ring = process(FIRST);
        KeyRing.NewKey key = await(ring.newKey(MAIN));
        await(ring.rotate(true));
        ring.restoreFile();

        assertThat(directory).isEmptyDirectory();
        assertThat(ring.fileKey(StaticKeys.parse(FIRST).fingerprint())).isEmpty();
        assertThat(await(unwrap(process(FIRST), key))).isEqualTo(key.key().fingerprint());
    }

    @Test
    void aWrongOrMissingKeyNeverLeadsToANewOne() {
        KeyRing.NewKey key = await(process(FIRST).newKey(MAIN));
        for (KeyRing ring : List.of(process(SECOND), process(""))) {
            assertThat(Stream.of(
                            unwrap(ring, key),
                            ring.newKey(MAIN),
                            ring.newKey(Encryption.SSE_S3),
                            ring.rotate(false),
                            ring.changeNamed("other", NamedKey.Action.CREATE),
                            ring.changeNamed("main", NamedKey.Action.ROTATE)))
                    .allSatisfy(attempt -> assertThat(fault(attempt)).isEqualTo(Fault.UNAVAILABLE));
            assertThat(diagnose(ring)).contains("FAIL", "FLARE_STATIC_KEY");
            assertThat(ring.known().keys()).hasSize(2);
        }
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void movesFromAKeyFileToAStaticKeyAndThenToAnother() throws IOException {
        KeyRing.NewKey old = await(process("").newKey(Encryption.SSE_S3));
        String file = Files.readString(directory.resolve("key"));
        KeyRing ring = process(FIRST);
        KeyRing.NewKey named = await(ring.newKey(MAIN));
        assertThat(await(unwrap(process(""), named)))
                .as("a process that has not restarted yet")
                .isEqualTo(named.key().fingerprint());
        assertThat(diagnose(ring)).contains("--new-file-key");

        await(ring.rotate(true));
        assertThat(diagnose(ring)).contains("unused key files");
        assertThat(directory.resolve("key")).hasContent(file);
        Files.delete(directory.resolve("key"));
        await(process(SECOND + "," + FIRST).rotate(true));

        for (KeyRing.NewKey key : List.of(old, named)) {
            assertThat(await(unwrap(process(SECOND), key))).isEqualTo(key.key().fingerprint());
            assertThat(fault(unwrap(process(FIRST), key))).isEqualTo(Fault.UNAVAILABLE);
        }
        assertThat(diagnose(process(SECOND))).contains("can decrypt all");
    }

    @Test
    void rotatesEachNameSeparately() {
        KeyRing ring = process(FIRST);
        String named = await(ring.newKey(MAIN)).wrapped().masterKey();
        String unnamed = await(ring.newKey(Encryption.SSE_S3)).wrapped().masterKey();
        await(ring.changeNamed("main", NamedKey.Action.ROTATE));

        assertThat(await(ring.newKey(MAIN)).wrapped().masterKey()).isNotIn(named, unnamed);
        assertThat(await(ring.newKey(Encryption.SSE_S3)).wrapped().masterKey()).isEqualTo(unnamed);
    }

    @Test
    void rejectsAMalformedKeyWithoutShowingIt() {
        for (String text :
                List.of("", "main:AAAA", FIRST.replace("main", ""), FIRST.replace("main:", ""), FIRST + ",")) {
            assertThatThrownBy(() -> StaticKeys.parse(text))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageNotContaining("AAAA");
        }
    }

    @Test
    void addsADeclaredVersionOnlyOnce() {
        await(process(FIRST).newKey(Encryption.of(new KmsKey("alias/aws/s3", ""))));

        await(process(FIRST).addNamedVersion("aws/s3", 2));

        assertThat(fault(process(FIRST).addNamedVersion("aws/s3", 2))).isEqualTo(Fault.KMS_KEY_EXISTS);
    }

    @Test
    void aNamedKeyDoesNotUseTheFileKeyOfAFailedRotation() throws IOException {
        await(process("").newKey(Encryption.SSE_S3));
        SecureRandom random = new SecureRandom();
        new KeyFile(directory.resolve("key"), Optional.empty(), Optional.empty(), random)
                .add(SecretKey256.random(random));
        KeyRing ring = process("");

        await(ring.changeNamed("payroll", NamedKey.Action.CREATE));

        assertThat(ring.known().keys().stream().map(MasterKey::fileKey).distinct())
                .hasSize(1);
    }

    @Test
    void rejectsAnEmptyKeyAndAKeyInPlaceOfItsFile() {
        assertThatThrownBy(() -> Settings.load("flare.encryption { automatic = true, static-key = \"\" }"))
                .hasMessageContaining("is empty");
        assertThatThrownBy(() -> Settings.load("flare.encryption.static-key-file = \"" + FIRST + "\""))
                .hasMessageContaining("not the key itself")
                .hasMessageNotContaining("AAAA");
    }
}
