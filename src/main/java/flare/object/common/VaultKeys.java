package flare.object.common;

import flare.config.VaultSettings;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.encryption.MasterKey;
import flare.object.EncryptionKeys;
import flare.object.EncryptionSource;
import flare.object.crypto.FileKey;
import flare.object.crypto.SecretKey256;
import flare.object.crypto.Transit;
import flare.util.Stages;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file keys that Vault has wrapped (decision 0110). They exist only in memory. A key is decrypted when this process
 * first sees it, and after that only by {@link #review}, so the calls to Vault do not depend on the requests of clients.
 * A refusal removes the key, but an outage does not. Thread-safe.
 */
final class VaultKeys {

    private static final Logger LOG = LoggerFactory.getLogger(VaultKeys.class);
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(5);
    private static final String NOT_CONFIGURED = "this process has no Vault settings, such as FLARE_VAULT_ADDRESS";
    private static final String UNAVAILABLE = "Encrypted objects need a key from Vault, which this API process cannot"
            + " get now. An administrator can run 'flare status' to see the cause";

    /**
     * The state of a key after a call to Vault.
     *
     * @param revoked true from a refusal until the next success
     */
    private record Outcome(Optional<SecretKey256> key, Optional<String> problem, boolean revoked, long nanos) {

        static final Outcome NONE = new Outcome(Optional.empty(), Optional.empty(), false, System.nanoTime());
    }

    private final Optional<EncryptionSource.Vault> vault;
    /** The latest outcome by fingerprint. A future is incomplete only during the first call for its key. */
    private final Map<String, CompletableFuture<Outcome>> outcomes = new ConcurrentHashMap<>();

    private @Nullable CompletableFuture<FileKey> first;
    private long firstNanos;
    private volatile Optional<String> firstProblem = Optional.empty();

    VaultKeys(Optional<EncryptionSource.Vault> vault) {
        this.vault = vault;
    }

    boolean isConfigured() {
        return vault.isPresent();
    }

    static FlareException unavailable() {
        return new FlareException(Fault.UNAVAILABLE, UNAVAILABLE).shownToClients();
    }

    /** Returns the file key of a master key in Vault. Calls Vault only if that was never tried for this key. */
    CompletionStage<Optional<SecretKey256>> obtain(MasterKey key) {
        return outcomes.computeIfAbsent(key.fileKey(), fingerprint -> decrypt(key, Outcome.NONE))
                .thenApply(Outcome::key);
    }

    Optional<SecretKey256> find(String fingerprint) {
        return outcome(fingerprint).key();
    }

    /** Returns true if this process must forget a master key. */
    boolean isRevoked(MasterKey key) {
        return key.isInVault() && outcome(key.fileKey()).revoked();
    }

    private Outcome outcome(String fingerprint) {
        CompletableFuture<Outcome> outcome = outcomes.get(fingerprint);
        return outcome == null ? Outcome.NONE : outcome.getNow(Outcome.NONE);
    }

    /** Decrypts each key again whose check is due. Returns true if a missing key has become available. */
    CompletionStage<Boolean> review(List<MasterKey> masterKeys) {
        forgetUnused(masterKeys);
        return Stages.all(MasterKey.onePerFileKey(masterKeys).stream()
                        .filter(key -> key.isInVault() && isDue(outcome(key.fileKey())))
                        .map(this::decryptAgain)
                        .toList())
                .thenApply(gained -> gained.contains(true));
    }

    private boolean isDue(Outcome last) {
        Duration interval = vault.map(own -> own.settings().checkInterval()).orElse(RETRY_INTERVAL);
        long elapsedNanos = System.nanoTime() - last.nanos();
        return elapsedNanos >= interval.toNanos()
                || (last.problem().isPresent() && elapsedNanos >= RETRY_INTERVAL.toNanos());
    }

    private CompletionStage<Boolean> decryptAgain(MasterKey key) {
        Outcome before = outcome(key.fileKey());
        return decrypt(key, before).thenApply(after -> {
            outcomes.put(key.fileKey(), CompletableFuture.completedFuture(after));
            return before.key().isEmpty() && after.key().isPresent();
        });
    }

    private CompletableFuture<Outcome> decrypt(MasterKey key, Outcome before) {
        return call(transit -> transit.decrypt(key.vault().orElseThrow(), key.fileKey()))
                .handle((secret, failure) -> {
                    if (failure == null) {
                        if (before.problem().isPresent()) {
                            LOG.info("Vault decrypts the encryption key {} again", key.fileKey());
                        }
                        return new Outcome(Optional.of(secret), Optional.empty(), false, System.nanoTime());
                    }
                    boolean refused = vault.isEmpty()
                            || FlareException.causes(failure)
                                    .anyMatch(cause -> cause instanceof Transit.Failure known && known.isRefusal());
                    Outcome after = new Outcome(
                            before.key().filter(held -> !refused),
                            Optional.of(FlareException.rootMessage(failure)),
                            refused || before.revoked(),
                            System.nanoTime());
                    if (!after.problem().equals(before.problem())) {
                        LOG.warn(
                                "Vault did not decrypt the encryption key {}, so {}: {}",
                                key.fileKey(),
                                after.key().isPresent() ? "a restart would lock the objects" : "its objects are locked",
                                after.problem().orElseThrow());
                    }
                    return after;
                });
    }

    /** Returns a new file key. A failure has the fault CONFLICT, and a message for administrators. */
    CompletableFuture<FileKey> generate() {
        return call(Transit::generate).thenApply(key -> {
            remember(key.secret());
            return key;
        });
    }

    /** Decrypts a key that another process is about to commit. Fails like {@link #generate}. */
    CompletionStage<Void> accept(String fingerprint, String ciphertext) {
        return call(transit -> transit.decrypt(ciphertext, fingerprint)).thenAccept(this::remember);
    }

    private void remember(SecretKey256 key) {
        outcomes.putIfAbsent(
                key.fingerprint(),
                CompletableFuture.completedFuture(
                        new Outcome(Optional.of(key), Optional.empty(), false, System.nanoTime())));
    }

    /** Returns the file key for a store without keys. Only a later call with {@code retry} repeats a failed attempt. */
    synchronized CompletionStage<FileKey> first(boolean retry) {
        if (first == null
                || (retry
                        && first.isCompletedExceptionally()
                        && System.nanoTime() - firstNanos >= RETRY_INTERVAL.toNanos())) {
            firstNanos = System.nanoTime();
            first = generate().handle((key, failure) -> {
                Optional<String> problem = Optional.ofNullable(failure).map(FlareException::rootMessage);
                if (problem.isPresent() && !problem.equals(firstProblem)) {
                    LOG.warn("Cannot create the encryption key with Vault: {}", problem.get());
                }
                firstProblem = problem;
                if (failure != null) {
                    throw unavailable();
                }
                return key;
            });
        }
        return first;
    }

    /** Drops the keys that these master keys no longer need, unless they are new and may be about to be committed. */
    private synchronized void forgetUnused(List<MasterKey> masterKeys) {
        first = null;
        outcomes.entrySet()
                .removeIf(entry ->
                        masterKeys.stream().noneMatch(key -> key.fileKey().equals(entry.getKey()))
                                && entry.getValue().isDone()
                                && isDue(entry.getValue().join()));
    }

    /** Returns empty if Vault is neither configured nor needed. */
    Optional<EncryptionKeys.Vault> state(List<MasterKey> masterKeys) {
        List<MasterKey> inVault =
                masterKeys.stream().filter(MasterKey::isInVault).toList();
        if (vault.isEmpty() && inVault.isEmpty()) {
            return Optional.empty();
        }
        Optional<String> problem = inVault.reversed().stream()
                .flatMap(key -> outcome(key.fileKey()).problem().stream())
                .findFirst();
        String subject = vault.map(EncryptionSource.Vault::settings)
                .map(settings ->
                        settings.keyPath() + " at " + settings.address().orElseThrow())
                .orElseGet(() -> inVault.getLast()
                        .vault()
                        .map(last -> last.mount() + "/keys/" + last.key())
                        .orElseThrow());
        return Optional.of(new EncryptionKeys.Vault(
                subject,
                masterKeys.isEmpty() || masterKeys.getLast().isInVault(),
                masterKeys.isEmpty() ? firstProblem : problem));
    }

    private interface Call<T> {
        T run(Transit transit) throws Transit.Failure;
    }

    private <T> CompletableFuture<T> call(Call<T> call) {
        if (vault.isEmpty()) {
            return CompletableFuture.failedFuture(new FlareException(Fault.CONFLICT, NOT_CONFIGURED));
        }
        VaultSettings settings = vault.get().settings();
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return call.run(new Transit(settings));
                    } catch (Transit.Failure e) {
                        throw new FlareException(Fault.CONFLICT, "Cannot use Vault: " + e.getMessage(), e);
                    }
                },
                vault.get().blocking());
    }
}
