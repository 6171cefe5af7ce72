package flare.object.common;

import static flare.object.ObjectFixture.await;
import static flare.object.ObjectFixture.fault;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.metadata.ClusterSettings;
import flare.metadata.InMemoryMetadata;
import flare.metadata.Metadata;
import flare.model.Fault;
import flare.model.encryption.WrappedKey;
import flare.object.CustomerKey;
import flare.object.Encryption;
import flare.object.EncryptionSource;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Simulates processes that have their own key files and share the metadata. */
class KeyRingTest {

    private static final ClusterSettings SETTINGS = new ClusterSettings(1, 1 << 20, "round-robin");

    private final Metadata metadata = new InMemoryMetadata(SETTINGS, System::currentTimeMillis);
    private final List<KeyRing> reachable = new ArrayList<>();
    private int told;

    @TempDir
    private Path directory;

    private KeyRing process(String name) {
        return process(name, metadata);
    }

    private KeyRing process(String name, Metadata with) {
        return new KeyRing(
                with,
                new EncryptionSource(
                        directory.resolve(name),
                        Optional.of(directory.resolve(name + ".location")),
                        List.of(),
                        Optional.empty(),
                        new FakeKeyPeers() {
                            @Override
                            public CompletionStage<Optional<byte[]>> fetch(String fingerprint) {
                                return CompletableFuture.completedStage(reachable.stream()
                                        .flatMap(other -> other.fileKey(fingerprint).stream())
                                        .findFirst());
                            }

                            @Override
                            public CompletionStage<Void> announceNewKey() {
                                told++;
                                return CompletableFuture.completedStage(null);
                            }
                        },
                        Optional.empty(),
                        Optional.empty(),
                        false),
                Clock.systemUTC());
    }

    private static WrappedKey wrapped(KeyRing ring) {
        return await(ring.newKey(Encryption.SSE_S3)).wrapped();
    }

    private static String opened(KeyRing ring, WrappedKey key) {
        return await(ring.unwrapper(List.of(key), Optional.empty())).unwrap(key).fingerprint();
    }

    @Test
    void createsFirstKeyOnDemandAndDistributesItBeforeUse() {
        KeyRing ring = process("a");
        assertThat(await(ring.state()).keys()).isEmpty();
        assertThat(directory.resolve("a")).doesNotExist();

        KeyRing.NewKey made = await(ring.newKey(Encryption.SSE_S3));
        assertThat(told).isPositive();
        assertThat(opened(ring, made.wrapped())).isEqualTo(made.key().fingerprint());
        assertThat(opened(process("a"), made.wrapped()))
                .as("after a restart")
                .isEqualTo(made.key().fingerprint());
    }

    @Test
    void aProcessGetsTheKeyFromAnotherAndKeepsIt() {
        KeyRing first = process("a");
        WrappedKey key = wrapped(first);
        reachable.add(first);
        String fingerprint = opened(process("b"), key);

        reachable.clear();
        assertThat(opened(process("b"), key)).isEqualTo(fingerprint);
    }

    @Test
    void processWithoutKeyReportsItAndCreatesNoOther() throws Exception {
        KeyRing first = process("a");
        WrappedKey key = wrapped(first);
        KeyRing alone = process("b");

        assertThat(fault(alone.unwrapper(List.of(key), Optional.empty()).thenApply(opening -> opening.unwrap(key))))
                .isEqualTo(Fault.UNAVAILABLE);
        assertThat(fault(alone.newKey(Encryption.SSE_S3))).isEqualTo(Fault.UNAVAILABLE);
        assertThat(fault(alone.rotate(false))).isEqualTo(Fault.UNAVAILABLE);
        assertThat(await(alone.state()).missing()).hasSize(1);
        assertThat(directory.resolve("b")).doesNotExist();
        CustomerKey own = CustomerKey.of(new byte[CustomerKey.BYTES]);
        assertThat(await(alone.newKey(new Encryption(Optional.of(own))))
                        .wrapped()
                        .mode())
                .isEqualTo(WrappedKey.Mode.SSE_C);

        Files.copy(directory.resolve("a"), directory.resolve("b"));
        assertThat(opened(process("b"), key)).isEqualTo(opened(first, key));
    }

    @Test
    void objectsOfOlderMasterKeysStayReadable() {
        KeyRing ring = process("a");
        KeyRing other = process("a");
        WrappedKey old = wrapped(ring);
        String fingerprint = opened(ring, old);
        wrapped(other);

        assertThat(await(ring.rotate(false)).keys()).hasSize(2);
        WrappedKey rotated = wrapped(ring);
        assertThat(rotated.masterKey()).isNotEqualTo(old.masterKey());
        assertThat(opened(ring, old)).isEqualTo(fingerprint);
        assertThat(opened(other, rotated)).as("by one that did not know yet").isEqualTo(opened(ring, rotated));
    }

    /** The old file key no longer unwraps anything in the metadata, and every process stores the new one. */
    @Test
    void newFileKeyUnwrapsAllMasterKeys() throws Exception {
        KeyRing first = process("a");
        KeyRing second = process("b");
        reachable.addAll(List.of(first, second));
        WrappedKey old = wrapped(first);
        String fingerprint = opened(second, old);
        Files.copy(directory.resolve("a"), directory.resolve("leaked"));

        await(first.rotate(true));
        assertThat(await(second.state()).missing()).isEmpty();
        reachable.clear();
        assertThat(opened(process("b"), old)).isEqualTo(fingerprint);
        assertThat(wrapped(process("b")).masterKey()).isNotEqualTo(old.masterKey());
        assertThat(await(process("leaked").state()).missing()).hasSize(1);
    }

    @Test
    void encryptsNewObjectsAfterFileKeyIsLost() throws Exception {
        WrappedKey lost = wrapped(process("a"));
        Files.delete(directory.resolve("a"));
        KeyRing after = process("a");

        await(after.rotate(true));
        WrappedKey rotated = wrapped(after);
        assertThat(opened(process("a"), rotated)).isEqualTo(opened(after, rotated));
        assertThat(fault(after.unwrapper(List.of(lost), Optional.empty()).thenApply(opening -> opening.unwrap(lost))))
                .isEqualTo(Fault.UNAVAILABLE);
    }

    @Test
    void restoringAnOlderCopyOfTheFileKeepsEveryKeyAndTheNewestLast() throws Exception {
        KeyRing ring = process("a");
        Path file = directory.resolve("a");
        wrapped(ring);
        String older = Files.readString(file);
        await(ring.rotate(true));
        String complete = Files.readString(file);

        Files.writeString(file, older);
        assertThat(await(ring.state()).memoryOnly()).hasSize(1);
        assertThat(fault(ring.newKey(Encryption.SSE_S3))).isEqualTo(Fault.UNAVAILABLE);
        assertThat(fault(ring.rotate(false))).isEqualTo(Fault.CONFLICT);
        assertThat(fault(ring.rotate(true))).isEqualTo(Fault.CONFLICT);
        assertThat(file).hasContent(older);

        assertThat(ring.restoreFile().missing()).isEmpty();
        assertThat(file).hasContent(complete);
    }

    @Test
    void aDamagedFileSuspendsWritesUntilItIsRepairedAndIsNeverOverwritten() throws Exception {
        KeyRing ring = process("a");
        Path file = directory.resolve("a");
        WrappedKey key = wrapped(ring);
        String fingerprint = opened(ring, key);
        String good = Files.readString(file);

        Files.writeString(file, "damaged");
        ring.checkFile();
        assertThat(ring.known().fileProblem().orElseThrow()).contains("line 1");
        assertThat(fault(ring.newKey(Encryption.SSE_S3))).isEqualTo(Fault.UNAVAILABLE);
        assertThat(opened(ring, key)).isEqualTo(fingerprint);
        assertThatThrownBy(ring::restoreFile).hasMessageContaining("If the key file is damaged, move it elsewhere");
        assertThat(file).hasContent("damaged");

        Files.writeString(file, good);
        ring.checkFile();
        assertThat(wrapped(ring).masterKey()).isEqualTo(key.masterKey());
    }

    /** The directory of a key file that has disappeared may be an empty mount point. */
    @Test
    void aKeyFromAnotherProcessDoesNotRecreateAFileThatHasDisappeared() throws Exception {
        KeyRing first = process("a");
        KeyRing second = process("b");
        reachable.add(first);
        WrappedKey key = wrapped(first);
        String fingerprint = opened(second, key);
        Files.delete(directory.resolve("b"));

        await(first.rotate(true));
        KeyRing restarted = process("b");

        for (KeyRing ring : List.of(second, restarted)) {
            assertThat(await(ring.state()).memoryOnly()).hasSize(1);
            assertThat(opened(ring, key)).isEqualTo(fingerprint);
            assertThat(fault(ring.newKey(Encryption.SSE_S3))).isEqualTo(Fault.UNAVAILABLE);
        }
        assertThat(directory.resolve("b")).doesNotExist();
        second.restoreFile();
        assertThat(directory.resolve("b")).hasSameTextualContentAs(directory.resolve("a"));
    }

    /** If both start concurrently, one creates the key and the other adopts it. */
    @Test
    void twoProcessesAgreeOnOneFirstKey() {
        KeyRing first = process("a");
        KeyRing second = process("b");
        reachable.addAll(List.of(first, second));
        CompletionStage<KeyRing.NewKey> one = first.newKey(Encryption.SSE_S3);
        CompletionStage<KeyRing.NewKey> other = second.newKey(Encryption.SSE_S3);

        assertThat(await(one).wrapped().masterKey())
                .isEqualTo(await(other).wrapped().masterKey());
    }
}
