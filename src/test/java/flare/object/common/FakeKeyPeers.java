package flare.object.common;

import flare.object.EncryptionKeys;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Other processes that agree with everything and hold no shares. */
public interface FakeKeyPeers extends EncryptionKeys.Peers {

    FakeKeyPeers NONE = fingerprint -> CompletableFuture.completedStage(Optional.empty());

    @Override
    default CompletionStage<Set<String>> requireVaultAccess(String fingerprint, String ciphertext) {
        return CompletableFuture.completedStage(Set.of());
    }

    @Override
    default CompletionStage<Void> requireSameStaticKey(Optional<String> fingerprint) {
        return CompletableFuture.completedStage(null);
    }

    @Override
    default CompletionStage<List<Map<String, Integer>>> shareLosses() {
        return CompletableFuture.completedStage(List.of());
    }

    @Override
    default CompletionStage<Void> announceNewKey() {
        return CompletableFuture.completedStage(null);
    }
}
