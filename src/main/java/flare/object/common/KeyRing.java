package flare.object.common;

import flare.metadata.Command;
import flare.metadata.Metadata;
import flare.metadata.Query;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.KmsErrors;
import flare.model.encryption.KmsKey;
import flare.model.encryption.MasterKey;
import flare.model.encryption.NamedKey;
import flare.model.encryption.WrappedKey;
import flare.object.CustomerKey;
import flare.object.Encryption;
import flare.object.EncryptionDefaults;
import flare.object.EncryptionKeys;
import flare.object.EncryptionSource;
import flare.object.crypto.FileKey;
import flare.object.crypto.SecretKey256;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Wraps and unwraps the data keys of objects. Each data key is wrapped with a master key, or with the client's key for
 * SSE-C. The master keys are stored in the metadata, wrapped with a file key that exists only in the key file of each
 * API process. A process that lacks the file key fetches it from the other processes. If that fails, the process can
 * still serve unencrypted objects. A static key takes the place of the key file, and is never fetched. The
 * same holds for a file key that Vault has wrapped. Thread-safe.
 */
public final class KeyRing implements EncryptionKeys {

    private static final int MAX_ATTEMPTS = 16;

    private static final int MAX_CACHED = 10_000;

    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final Metadata metadata;
    private final FileKeys fileKeys;
    private final VaultKeys vault;
    private final Peers peers;
    private final EncryptionDefaults defaults;
    private final MasterKeyFactory masterKeys;
    private final SecureRandom random = new SecureRandom();

    private volatile KeySnapshot ring = KeySnapshot.EMPTY;
    /** Recently unwrapped data keys, except for SSE-C. Unwrapping a key takes longer than decrypting a small object. */
    private final Map<WrappedKey, SecretKey256> dataKeyCache = new ConcurrentHashMap<>();

    @FunctionalInterface
    public interface Wrapper {
        WrappedKey wrap(SecretKey256 key);
    }

    /** Unwraps data keys. For SSE-C, it throws the same errors as {@link CustomerKey#unwrap}. */
    @FunctionalInterface
    public interface Unwrapper {
        SecretKey256 unwrap(WrappedKey key);
    }

    public record NewKey(SecretKey256 key, WrappedKey wrapped) {}

    public KeyRing(Metadata metadata, EncryptionSource source, Clock clock) {
        this.metadata = metadata;
        this.vault = new VaultKeys(source.vault());
        this.fileKeys = new FileKeys(source, vault, random);
        this.peers = source.peers();
        this.defaults = source.defaults();
        this.masterKeys = new MasterKeyFactory(random, clock);
    }

    /** Generates a data key. Fails with UNAVAILABLE if the key file lacks the key that decrypts the master key. */
    public CompletionStage<NewKey> newKey(Encryption encryption) {
        return wrapper(encryption).thenApply(wrapper -> {
            SecretKey256 key = SecretKey256.random(random);
            return new NewKey(key, wrapper.wrap(key));
        });
    }

    /**
     * Returns a function that wraps data keys for an encryption mode. Fails with the same errors as {@link #newKey}.
     */
    public CompletionStage<Wrapper> wrapper(Encryption encryption) {
        if (encryption.key().isPresent()) {
            SecretKey256 own = encryption.key().get().secret();
            return CompletableFuture.completedStage(key -> new WrappedKey(WrappedKey.Mode.SSE_C, "", own.wrap(key)));
        }
        String name = encryption.kms().map(KmsKey::name).orElse(MasterKey.UNNAMED);
        return loadFor(name).thenApply(found -> {
            MasterKey current = found.current(name).orElseThrow(() -> KmsErrors.notFound(name));
            if (!found.isEnabled(name)) {
                // This only saves the upload of the body. The snapshot may be stale, so the commit checks again.
                throw KmsErrors.disabled(name);
            }
            SecretKey256 master = found.master(current.id());
            fileKeys.requireStored(current);
            return key -> new WrappedKey(encryption.mode(), current.id(), master.wrap(key), encryption.kms());
        });
    }

    /** Rereads the keys unless the name is usable. The SSE-S3 key and the default key are created on first use. */
    private CompletionStage<KeySnapshot> loadFor(String name) {
        KeySnapshot now = ring;
        if (now.isAvailable(name) && now.isEnabled(name)) {
            return CompletableFuture.completedStage(now);
        }
        if (name.equals(MasterKey.UNNAMED)) {
            return loadOrCreate();
        }
        return refreshIfDue()
                .thenCompose(found -> found.current(name).isEmpty() && defaults.isCreatedOnUse(name)
                        ? addVersion(name, 1, MAX_ATTEMPTS)
                                .exceptionallyCompose(failure -> FlareException.hasFault(failure, Fault.KMS_KEY_EXISTS)
                                        ? refresh()
                                        : CompletableFuture.failedStage(failure))
                        : CompletableFuture.completedStage(found));
    }

    public EncryptionDefaults defaults() {
        return defaults;
    }

    /** Throws UNAVAILABLE if a restart would lose the file key that is needed to unwrap this data key. */
    public void requireDurable(WrappedKey key) {
        ring.known().keys().stream()
                .filter(master -> master.id().equals(key.masterKey()))
                .forEach(fileKeys::requireStored);
    }

    /** Returns an unwrapper for these keys. The unwrapper throws UNAVAILABLE if it lacks a required master key. */
    public CompletionStage<Unwrapper> unwrapper(Collection<WrappedKey> keys, Optional<CustomerKey> customer) {
        KeySnapshot now = ring;
        return (keys.stream()
                                .allMatch(key ->
                                        key.masterKey().isEmpty() || now.open().containsKey(key.masterKey()))
                        ? CompletableFuture.completedStage(now)
                        : loadOrCreate())
                .thenApply(found -> key -> unwrap(found, key, customer));
    }

    private SecretKey256 unwrap(KeySnapshot found, WrappedKey key, Optional<CustomerKey> customer) {
        if (key.mode() == WrappedKey.Mode.SSE_C) {
            return CustomerKey.unwrap(key, customer);
        }
        // Look the master key up first, so that no cached key outlives a revocation.
        SecretKey256 master = found.master(key.masterKey());
        SecretKey256 cached = dataKeyCache.get(key);
        if (cached != null) {
            return cached;
        }
        SecretKey256 opened = master.unwrap(key.wrapped())
                .orElseThrow(() -> new FlareException(
                        Fault.DATA_DAMAGED,
                        "The object's data key is corrupt: master key " + key.masterKey() + " cannot unwrap it"));
        if (dataKeyCache.size() >= MAX_CACHED) {
            dataKeyCache.clear();
        }
        dataKeyCache.put(key, opened);
        return opened;
    }

    private CompletionStage<KeySnapshot> loadOrCreate() {
        return refreshIfDue()
                .thenCompose(found -> found.known().keys().isEmpty()
                        ? addMasterKey(found.known(), true)
                        : CompletableFuture.completedStage(found));
    }

    private CompletionStage<KeySnapshot> refreshIfDue() {
        KeySnapshot before = ring;
        if (!before.missing().isEmpty() && System.nanoTime() - before.nanos() < PAUSE_NANOS) {
            // The other processes were just asked for the missing keys, so do not ask again yet.
            return CompletableFuture.completedStage(before);
        }
        return refresh();
    }

    private CompletionStage<KeySnapshot> refresh() {
        KeySnapshot before = ring;
        return metadata.read(new Query.GetCluster())
                .thenAccept(cluster -> cluster.ifPresent(fileKeys::follow))
                .thenCompose(followed -> metadata.read(new Query.GetMasterKeys()))
                .thenCompose(known -> unwrapMasterKeys(known, before));
    }

    private CompletionStage<KeySnapshot> addMasterKey(Query.MasterKeys known, boolean acceptConcurrent) {
        return fileKeys.latest(known.keys()).thenCompose(fileKey -> {
            List<MasterKey> keys = new ArrayList<>(known.keys());
            keys.add(masterKeys.create(MasterKey.UNNAMED, fileKey));
            return set(keys, known.revision(), acceptConcurrent);
        });
    }

    /** Adds the first or a further master key of a name, and retries after a concurrent change. */
    private CompletionStage<KeySnapshot> addVersion(String name, long maxVersions, int attempts) {
        return refresh()
                .thenCompose(found -> {
                    long versions = found.known().versions(name);
                    if (versions >= maxVersions) {
                        throw new FlareException(Fault.KMS_KEY_EXISTS, "The KMS key '" + name + "' already exists");
                    } else if (versions == 0 && maxVersions > 1) {
                        throw KmsErrors.notFound(name);
                    }
                    found.requireCurrentFileKey();
                    found.current(MasterKey.UNNAMED).ifPresent(fileKeys::requireStored);
                    List<MasterKey> keys = new ArrayList<>(found.known().keys());
                    // After a failed rotation, the newest key in the file is in no backup.
                    return found.current(MasterKey.UNNAMED)
                            .flatMap(fileKeys::findFor)
                            .map(CompletableFuture::completedStage)
                            .orElseGet(() -> fileKeys.latest(keys))
                            .thenCompose(wrappingKey -> {
                                if (keys.isEmpty()) {
                                    keys.add(masterKeys.create(MasterKey.UNNAMED, wrappingKey));
                                }
                                keys.add(masterKeys.create(name, wrappingKey));
                                return set(keys, found.known().revision(), false);
                            });
                })
                .exceptionallyCompose(failure -> attempts > 1 && FlareException.hasFault(failure, Fault.CONFLICT)
                        ? addVersion(name, maxVersions, attempts - 1)
                        : CompletableFuture.failedStage(failure));
    }

    /**
     * Stores the master keys. Fails with CONFLICT if another process has updated them first, unless
     * {@code acceptConcurrent} is true, in which case the other process's keys are used.
     */
    private CompletionStage<KeySnapshot> set(List<MasterKey> keys, long revision, boolean acceptConcurrent) {
        return metadata.submit(new Command.SetMasterKeys(keys, revision))
                .exceptionallyCompose(failure -> acceptConcurrent && FlareException.hasFault(failure, Fault.CONFLICT)
                        ? CompletableFuture.completedStage(new Command.Done())
                        : CompletableFuture.failedStage(failure))
                .thenCompose(done -> refresh())
                // Distribute the key before it encrypts anything, in case this process's disk fails.
                .thenCompose(found -> peers.announceNewKey().thenApply(announced -> found));
    }

    /** Unwraps the master keys. A key that is already unwrapped stays usable even if its file key disappears. */
    private CompletionStage<KeySnapshot> unwrapMasterKeys(Query.MasterKeys known, KeySnapshot before) {
        Map<String, SecretKey256> open = new HashMap<>(ring.open());
        CompletionStage<List<String>> missing = CompletableFuture.completedStage(new ArrayList<>());
        for (MasterKey example : MasterKey.onePerFileKey(known.keys())) {
            String fileKey = example.fileKey();
            missing = missing.thenCombine(fileKeys.obtain(example), (missingSoFar, wrappingKey) -> {
                if (wrappingKey.isEmpty()) {
                    missingSoFar.add(fileKey);
                }
                known.keys().stream()
                        .filter(key -> key.fileKey().equals(fileKey) && !open.containsKey(key.id()))
                        .forEach(key -> wrappingKey
                                .flatMap(found -> found.unwrap(HexFormat.of().parseHex(key.wrapped())))
                                .ifPresent(master -> open.put(key.id(), master)));
                return missingSoFar;
            });
        }
        return missing.thenApply(missingKeys ->
                publish(new KeySnapshot(known, Map.copyOf(open), List.copyOf(missingKeys), System.nanoTime()), before));
    }

    /**
     * Replaces the snapshot, without the keys that Vault has refused.
     *
     * @param before the snapshot from before the keys were read. A newer one that was published since then is kept.
     */
    @SuppressWarnings("ReferenceEquality")
    private synchronized KeySnapshot publish(KeySnapshot found, KeySnapshot before) {
        boolean isOvertaken =
                ring != before && ring.known().revision() > found.known().revision();
        KeySnapshot next = (isOvertaken ? ring : found).without(vault::isRevoked);
        if (!next.open().keySet().containsAll(ring.open().keySet())) {
            dataKeyCache.clear();
        }
        ring = next;
        return next;
    }

    /** Reads the metadata only while the store has no keys, so that a revocation needs no Raft leader. */
    @Override
    public CompletionStage<?> reviewVault() {
        KeySnapshot now = ring;
        if (now.known().keys().isEmpty()) {
            return vault.isConfigured() ? createFirstKeyInVault() : CompletableFuture.completedStage(now);
        }
        return vault.review(now.known().keys()).thenCompose(gained -> {
            KeySnapshot current = dropRevoked();
            return gained ? unwrapMasterKeys(current.known(), current) : CompletableFuture.completedStage(current);
        });
    }

    private synchronized KeySnapshot dropRevoked() {
        return publish(ring, ring);
    }

    /** Binds a new store to Vault, so that a later start without the settings cannot create a key file instead. */
    private CompletionStage<KeySnapshot> createFirstKeyInVault() {
        return refresh()
                .thenCompose(found -> found.known().keys().isEmpty()
                        ? vault.first(true).thenCompose(created -> loadOrCreate())
                        : CompletableFuture.completedStage(found));
    }

    @Override
    public CompletionStage<Set<String>> acceptVaultKey(String fingerprint, String ciphertext) {
        return vault.accept(fingerprint, ciphertext).thenApply(accepted -> fileKeys.stored());
    }

    @Override
    public CompletionStage<State> state() {
        return refreshIfDue().thenApply(this::checkState);
    }

    @Override
    public State known() {
        return fileKeys.state(ring.known().keys());
    }

    @Override
    public void checkFile() {
        List<MasterKey> keys = ring.known().keys();
        if (!keys.isEmpty()) {
            fileKeys.check(keys);
        }
    }

    @Override
    public CompletionStage<?> reviewProtection() {
        return ring.known().keys().isEmpty()
                ? CompletableFuture.completedStage(true)
                : metadata.read(new Query.GetCluster()).thenCompose(cluster -> fileKeys.review(cluster.orElseThrow()));
    }

    private State checkState(KeySnapshot found) {
        fileKeys.check(found.known().keys());
        return fileKeys.state(found.known().keys());
    }

    /** Does not read the metadata, so that the key file can be restored even while there is no Raft leader. */
    @Override
    public State restoreFile() {
        KeySnapshot now = ring;
        State before = checkState(now);
        if (before.memoryOnly().isEmpty()) {
            return before;
        }
        SecretKey256 newest = now.known().keys().stream()
                .flatMap(key -> fileKeys.find(key.fileKey()).stream())
                .reduce((older, newer) -> newer)
                .orElseThrow();
        fileKeys.store(newest);
        return checkState(now);
    }

    @Override
    public CompletionStage<State> rotate(boolean newFileKey) {
        return loadOrCreate()
                .thenCompose(found -> {
                    rejectIfOnlyInMemory(found);
                    if (newFileKey) {
                        return rewrap(found, found.isInVault(), Set.of());
                    }
                    if (found.isInVault()) {
                        found.requireCurrentFileKey();
                    }
                    if (!found.missing().isEmpty()) {
                        throw new FlareException(
                                Fault.UNAVAILABLE,
                                found.missingKeyMessage()
                                        + ". If no copy of the key is left, run 'flare encryption rotate-key "
                                        + "--new-file-key' so that new objects can be encrypted.");
                    }
                    return addMasterKey(found.known(), false);
                })
                .thenApply(this::checkState);
    }

    @Override
    public CompletionStage<State> move(boolean toVault) {
        return refresh()
                .thenCompose(found -> {
                    rejectIfOnlyInMemory(found);
                    found.requireCurrentFileKey();
                    return rewrap(found, toVault, toVault ? fileKeys.stored() : Set.of());
                })
                .thenApply(this::checkState);
    }

    /**
     * Rejects a rotation if a required key is in memory but not in the key file. The file's disk may be unmounted, and
     * rotation would then create a new key file in the empty mount point.
     */
    private void rejectIfOnlyInMemory(KeySnapshot found) {
        fileKeys.check(found.known().keys());
        if (!fileKeys.memoryOnly(found.known().keys()).isEmpty()) {
            throw new FlareException(
                    Fault.CONFLICT,
                    "Cannot rotate: the current key is only in memory. Do not restart this process. First mount the"
                            + " key's disk, put the key file back, or run 'flare encryption restore-key'.");
        }
    }

    /**
     * Rewraps all master keys with a new file key.
     *
     * @param unused further keys whose files may be deleted once the new key is in Vault
     */
    private CompletionStage<KeySnapshot> rewrap(KeySnapshot found, boolean inVault, Set<String> unused) {
        List<MasterKey> keys = found.known().keys();
        Set<String> retired = new TreeSet<>(unused);
        retired.addAll(MasterKey.retiredFileKeys(keys));
        keys.stream().filter(key -> !key.isInVault()).forEach(key -> retired.add(key.fileKey()));
        CompletionStage<FileKey> replacement = inVault
                ? vault.generate()
                        .thenCompose(key -> peers.requireVaultAccess(
                                        key.secret().fingerprint(),
                                        key.vault().orElseThrow().ciphertext())
                                .thenApply(stored -> {
                                    // A machine that joined after a rotation lacks the earlier keys that the others
                                    // have.
                                    retired.addAll(stored);
                                    return key;
                                }))
                : peers.requireSameStaticKey(known().staticKey())
                        .thenApply(same -> FileKey.local(fileKeys.replacement(random)));
        return replacement.thenCompose(
                key -> set(masterKeys.rewrap(found, key, retired), found.known().revision(), false));
    }

    @Override
    public Optional<byte[]> fileKey(String fingerprint) {
        // Looking for such a key would make the storage read the disks, and spread any leftover key file.
        boolean isInVault = ring.known().keys().stream()
                .anyMatch(key -> key.isInVault() && key.fileKey().equals(fingerprint));
        return isInVault ? Optional.empty() : fileKeys.find(fingerprint).map(SecretKey256::bytes);
    }

    @Override
    public CompletionStage<List<NamedKey>> listNamed() {
        return refresh()
                .thenApply(found -> found.known().keys().stream()
                        .filter(MasterKey::isNamed)
                        .map(MasterKey::name)
                        .distinct()
                        .sorted()
                        .map(name -> found.describe(name, defaults.keyName()))
                        .toList());
    }

    @Override
    public CompletionStage<NamedKey> changeNamed(String name, NamedKey.Action action) {
        return CompletableFuture.completedStage(name)
                .thenApply(given -> FlareException.validated(() -> KmsKey.requireName(given)))
                .thenCompose(valid -> switch (action) {
                    case CREATE, ROTATE ->
                        addVersion(name, action == NamedKey.Action.CREATE ? 1 : Long.MAX_VALUE, MAX_ATTEMPTS);
                    case DISABLE, ENABLE ->
                        metadata.submit(new Command.EnableNamedKey(name, action == NamedKey.Action.ENABLE))
                                .thenCompose(done -> refresh());
                })
                .thenApply(found -> found.describe(name, defaults.keyName()));
    }

    @Override
    public CompletionStage<?> addNamedVersion(String name, long version) {
        return addVersion(name, version, MAX_ATTEMPTS);
    }
}
