package flare.admin.http;

import flare.admin.KeyAdministration;
import flare.http.token.ClusterSecret;
import flare.model.KmsErrors;
import flare.model.encryption.MasterKey;
import flare.model.encryption.NamedKey;
import flare.model.encryption.WrappedKey;
import flare.object.EncryptionKeys;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Fake master keys, encrypted with a key whose file does not exist. */
final class FixedKeys implements EncryptionKeys {

    static final ClusterSecret SECRET = ClusterSecret.of("a secret that nobody guesses at all");
    static final byte[] FILE_KEY = new byte[32];

    private final List<MasterKey> keys = new ArrayList<>();

    static KeyAdministration administration() {
        return new KeyAdministration(new FixedKeys(), SECRET);
    }

    @Override
    public State known() {
        return new State(
                keys,
                List.of(),
                List.of(),
                "/data/encryption-key",
                Optional.empty(),
                false,
                List.of(),
                List.of(),
                Optional.empty(),
                Shares.NONE,
                Optional.empty());
    }

    @Override
    public void checkFile() {}

    @Override
    public CompletionStage<?> reviewProtection() {
        return state();
    }

    @Override
    public CompletionStage<?> reviewVault() {
        return state();
    }

    @Override
    public CompletionStage<Set<String>> acceptVaultKey(String fingerprint, String ciphertext) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletionStage<State> move(boolean toVault) {
        throw new UnsupportedOperationException();
    }

    @Override
    public State restoreFile() {
        return known();
    }

    @Override
    public CompletionStage<State> state() {
        return CompletableFuture.completedStage(known());
    }

    @Override
    public CompletionStage<State> rotate(boolean newFileKey) {
        keys.add(new MasterKey(
                "m" + keys.size(), "f1", "0".repeat(2 * WrappedKey.BYTES), Instant.EPOCH, MasterKey.UNNAMED));
        return state();
    }

    @Override
    public Optional<byte[]> fileKey(String fingerprint) {
        return fingerprint.equals("f1") ? Optional.of(FILE_KEY) : Optional.empty();
    }

    @Override
    public CompletionStage<List<NamedKey>> listNamed() {
        return CompletableFuture.completedStage(List.of());
    }

    @Override
    public CompletionStage<NamedKey> changeNamed(String name, NamedKey.Action action) {
        return CompletableFuture.failedStage(KmsErrors.notFound(name));
    }

    @Override
    public CompletionStage<?> addNamedVersion(String name, long version) {
        throw new UnsupportedOperationException();
    }
}
