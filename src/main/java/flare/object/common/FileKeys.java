package flare.object.common;

import flare.config.EncryptionSettings;
import flare.metadata.ClusterSettings;
import flare.metadata.ClusterState;
import flare.metadata.FeatureLevel;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.encryption.MasterKey;
import flare.model.layout.Coding;
import flare.object.EncryptionKeys.Peers;
import flare.object.EncryptionKeys.Shares;
import flare.object.EncryptionKeys.State;
import flare.object.EncryptionSource;
import flare.object.StaticKeys;
import flare.object.crypto.FileKey;
import flare.object.crypto.KeyCopies;
import flare.object.crypto.KeyFile;
import flare.object.crypto.KeyProtection;
import flare.object.crypto.KeyStorage;
import flare.object.crypto.RetiredKeyFiles;
import flare.object.crypto.SecretKey256;
import flare.util.io.DiskCopies;
import flare.util.io.DiskSet;
import flare.util.io.IoReason;
import flare.util.io.Volume;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file keys, which unwrap the master keys. They are loaded from this process's key file or fetched from another
 * process. This class also tracks which of them a restart would lose. Thread-safe.
 *
 * <p>A static key or a key from Vault is never passed to {@link KeyStorage}, which is the only way to a disk or to
 * another process.
 */
final class FileKeys {

    private static final Logger LOG = LoggerFactory.getLogger(FileKeys.class);

    private final Supplier<KeyStorage> newStorage;
    private final RetiredKeyFiles retiredFiles;
    private final VaultKeys vault;
    private final Optional<StaticKeys> staticKeys;
    private final List<Path> chunks;
    private final Optional<DiskSet> disks;
    /** The unused key files and shares on the disks. Empty unless the key file is configured to be elsewhere. */
    private final List<DiskCopies> unused;

    private final Peers peers;
    /** Fingerprints of the keys in memory. This set can be read even while {@link #file} is blocked on disk I/O. */
    private final Set<String> inMemory = ConcurrentHashMap.newKeySet();

    /** Replaced after a move to Vault, so that it cannot write the retired keys back from memory. */
    private volatile KeyStorage file;

    private volatile Optional<KeyProtection> protection = Optional.empty();
    private volatile List<String> leftovers = List.of();
    private Set<String> retired = Set.of();
    private volatile List<Path> unusedCopies = List.of();
    private volatile List<Map<String, Integer>> otherMachines = List.of();
    private List<String> lastLogged = List.of();

    FileKeys(EncryptionSource source, VaultKeys vault, SecureRandom random) {
        Optional<DiskCopies> copies = source.disks().map(set -> new DiskCopies(set, EncryptionSettings.FILE));
        Optional<DiskCopies> shares = source.disks().map(set -> new DiskCopies(set, EncryptionSettings.SHARE_FILE));
        boolean elsewhere = source.marker().isPresent();
        this.newStorage = () -> copies.isPresent() && !elsewhere
                ? new KeyCopies(copies.get(), shares.orElseThrow(), source.keyFile(), random)
                : new KeyFile(source.keyFile(), source.marker(), source.disks(), random);
        this.file = newStorage.get();
        this.retiredFiles = new RetiredKeyFiles(source.keyFile(), source.marker(), source.disks());
        this.vault = vault;
        this.unused =
                elsewhere ? Stream.concat(copies.stream(), shares.stream()).toList() : List.of();
        this.staticKeys = source.staticKeys();
        this.disks = source.disks();
        this.chunks = source.chunks();
        this.peers = source.peers();
    }

    /** Derives from the store's settings how many failures the keys must survive. Does not wait for a disk. */
    KeyProtection follow(ClusterState cluster) {
        ClusterSettings settings = cluster.settings();
        int parity = settings.coding().scheme().map(Coding::parity).orElse(0);
        KeyProtection next = new KeyProtection(
                cluster.featureLevel() >= FeatureLevel.KEY_SHARES,
                Math.max(settings.wantedCopies() - 1, parity),
                otherMachines);
        protection = Optional.of(next);
        file.setProtection(next);
        return next;
    }

    /** Like {@link #follow}, but first asks the other machines for their shares if this one has too few alone. */
    CompletionStage<?> review(ClusterState cluster) {
        int disksToSplit = disks.filter(
                        set -> unused.isEmpty() && !file.contents().stored().isEmpty())
                .map(set -> set.directories().size())
                .orElse(0);
        if (!follow(cluster)
                .needsOtherMachines(disksToSplit, file.contents().shares().losses())) {
            otherMachines = List.of();
            return CompletableFuture.completedStage(cluster);
        }
        return peers.shareLosses().thenAccept(others -> {
            otherMachines = others;
            follow(cluster);
        });
    }

    /** Returns a key that belongs in the key file, and therefore never a static key. */
    Optional<SecretKey256> find(String fingerprint) {
        return file.find(fingerprint);
    }

    private Optional<SecretKey256> findStatic(String fingerprint) {
        return staticKeys.flatMap(keys -> keys.find(fingerprint));
    }

    /** Returns the file key of a master key, if this process has it. */
    Optional<FileKey> findFor(MasterKey key) {
        String fingerprint = key.fileKey();
        Optional<SecretKey256> secret = key.isInVault()
                ? vault.find(fingerprint)
                : findStatic(fingerprint).or(() -> find(fingerprint));
        return secret.map(found -> new FileKey(found, key.vault().map(wrapping -> wrapping.withRetired(List.of()))));
    }

    /** Returns a file key from memory, the file, Vault or another process. A key from a process is added to the file. */
    CompletionStage<Optional<SecretKey256>> obtain(MasterKey masterKey) {
        if (masterKey.isInVault()) {
            return vault.obtain(masterKey);
        }
        String fingerprint = masterKey.fileKey();
        Optional<SecretKey256> own = findFor(masterKey).map(FileKey::secret);
        CompletionStage<Optional<SecretKey256>> found = own.isPresent()
                ? CompletableFuture.completedStage(own)
                : peers.fetch(fingerprint).thenApply(given -> received(fingerprint, given));
        return found.thenApply(key -> {
            key.ifPresent(present -> inMemory.add(fingerprint));
            return key;
        });
    }

    private synchronized Optional<SecretKey256> received(String fingerprint, Optional<byte[]> given) {
        Optional<SecretKey256> key = given.filter(bytes -> bytes.length == SecretKey256.BYTES)
                .map(SecretKey256::of)
                .filter(one -> one.fingerprint().equals(fingerprint));
        try {
            if (key.isPresent()) {
                file.add(key.get());
            }
        } catch (IOException e) {
            // Reads can still use the key from memory, and state() reports that the key is missing from the file.
            LOG.error("Cannot store the encryption key {} in {}: {}", fingerprint, file.path(), IoReason.of(e));
        }
        return key;
    }

    /**
     * Returns the file key with which to wrap a new master key. On failure, the exception's message is sent to S3
     * clients, so the file path appears only in the exception's cause.
     */
    CompletionStage<FileKey> latest(List<MasterKey> masterKeys) {
        if (masterKeys.isEmpty() && vault.isConfigured()) {
            return vault.first(false);
        }
        return CompletableFuture.completedStage(
                isInVault(masterKeys)
                        ? findFor(masterKeys.getLast()).orElseThrow(VaultKeys::unavailable)
                        : FileKey.local(latestLocal(masterKeys)));
    }

    private static boolean isInVault(List<MasterKey> masterKeys) {
        return !masterKeys.isEmpty() && masterKeys.getLast().isInVault();
    }

    private synchronized SecretKey256 latestLocal(List<MasterKey> masterKeys) {
        if (staticKeys.isPresent()) {
            // Only an explicit rotation changes the file key, because other processes may not have the static key yet.
            return masterKeys.isEmpty()
                    ? staticKeys.get().current()
                    : findFor(masterKeys.getLast()).orElseThrow().secret();
        }
        try {
            check(masterKeys);
            return file.latest();
        } catch (IOException e) {
            LOG.error("Cannot use the encryption key file {}: {}", file.path(), IoReason.of(e));
            throw new FlareException(
                            Fault.UNAVAILABLE,
                            "The server cannot use its encryption key file. See the server log for details.",
                            e)
                    .shownToClients();
        }
    }

    /** Returns the key that replaces all other file keys: the static key, or else a new key that is already stored. */
    SecretKey256 replacement(SecureRandom random) {
        if (staticKeys.isPresent()) {
            return staticKeys.get().current();
        }
        SecretKey256 key = SecretKey256.random(random);
        store(key);
        return key;
    }

    /** Writes all in-memory keys to the key file. Call this only at an operator's request. */
    synchronized void store(SecretKey256 last) {
        try {
            file.restore(last);
        } catch (IOException e) {
            throw new FlareException(
                    Fault.CONFLICT,
                    "Cannot write the encryption key file " + file.path() + ": " + IoReason.of(e)
                            + ". Its directory must exist and be writable by the server. Under systemd, add it to"
                            + " ReadWritePaths=. If the key file is damaged, move it elsewhere and try again.",
                    e);
        }
    }

    /** Throws UNAVAILABLE if a restart would lose the key that decrypts this master key, because it is not on disk. */
    void requireStored(MasterKey key) {
        if (key.isInVault()) {
            if (vault.isRevoked(key)) {
                throw VaultKeys.unavailable();
            }
        } else if (findStatic(key.fileKey()).isEmpty()
                && !file.confirmedContents().stored().contains(key.fileKey())) {
            throw new FlareException(
                            Fault.UNAVAILABLE,
                            "Encrypted writes are suspended because the server's key file lacks the key "
                                    + key.fileKey()
                                    + ". An administrator can run 'flare doctor' to see how to fix this.")
                    .shownToClients();
        }
    }

    synchronized void check(List<MasterKey> masterKeys) {
        if (isInVault(masterKeys)) {
            deleteRetired(MasterKey.retiredFileKeys(masterKeys));
            if (masterKeys.stream().allMatch(MasterKey::isInVault)) {
                return;
            }
        }
        KeyStorage.Contents contents = file.check(masterKeys.stream()
                .filter(key -> !key.isInVault())
                .map(MasterKey::fileKey)
                .toList());
        unusedCopies =
                unused.stream().flatMap(copies -> existing(copies).stream()).toList();
        List<String> memoryOnly = memoryOnly(masterKeys);
        if (memoryOnly.equals(lastLogged)) {
            return;
        }
        lastLogged = memoryOnly;
        if (memoryOnly.isEmpty()) {
            LOG.info(
                    "The encryption key file {} contains all required keys again. Encrypted writes are accepted.",
                    file.path());
        } else {
            LOG.error(
                    "The encryption key {} is only in memory: {}. Do not restart this process. Encrypted writes are"
                            + " suspended. Mount the key's disk, put the file back, or run 'flare encryption restore-key'.",
                    String.join(", ", memoryOnly),
                    contents.problem().orElse("it is not in " + file.path()));
        }
    }

    private void deleteRetired(Set<String> fingerprints) {
        RetiredKeyFiles.Result result = retiredFiles.delete(fingerprints);
        leftovers = result.remaining();
        if (result.deletedAny() || !fingerprints.equals(retired)) {
            retired = fingerprints;
            KeyStorage empty = newStorage.get();
            protection.ifPresent(empty::setProtection);
            file = empty;
        }
    }

    /** Returns the fingerprints of the keys in this process's files, including keys from earlier rotations. */
    synchronized Set<String> stored() {
        return file.check(List.of()).stored();
    }

    private static List<Path> existing(DiskCopies copies) {
        return copies.read().files().entrySet().stream()
                .filter(copy -> copy.getValue().isPresent())
                .map(copy -> copies.path(copy.getKey()))
                .toList();
    }

    /** Returns the fingerprints of the keys that decrypt these master keys but would be lost on restart. */
    List<String> memoryOnly(List<MasterKey> masterKeys) {
        return notStored(masterKeys).stream().filter(inMemory::contains).toList();
    }

    private List<String> notStored(List<MasterKey> masterKeys) {
        Set<String> stored = file.contents().stored();
        return masterKeys.stream()
                .filter(key -> !key.isInVault() || vault.find(key.fileKey()).isEmpty())
                .map(MasterKey::fileKey)
                .distinct()
                .filter(fingerprint ->
                        !stored.contains(fingerprint) && findStatic(fingerprint).isEmpty())
                .toList();
    }

    State state(List<MasterKey> masterKeys) {
        KeyStorage.Contents contents = file.contents();
        Set<Path> copies = new LinkedHashSet<>(unused.isEmpty() ? contents.copies() : unusedCopies);
        if (staticKeys.isPresent() && !contents.stored().isEmpty()) {
            copies.addAll(contents.shares().files());
            contents.shares().wholeKey().ifPresent(copies::add);
            if (contents.shares().files().isEmpty()) {
                copies.add(file.path());
            }
        }
        return new State(
                masterKeys,
                notStored(masterKeys),
                memoryOnly(masterKeys),
                contents.copies().stream().findFirst().orElseGet(file::path).toString(),
                contents.problem(),
                !contents.copies().isEmpty() || contents.shares().onOneVolume() || isFileOnDataDisk(),
                isInVault(masterKeys)
                        ? leftovers
                        : copies.stream().map(Path::toString).toList(),
                contents.copyProblems(),
                staticKeys.map(StaticKeys::fingerprint),
                new Shares(
                        contents.shares().files().stream().map(Path::toString).toList(),
                        contents.shares().losses()),
                vault.state(masterKeys));
    }

    /** Does not access a disk in {@code flare.disks}, because the disk may hang. */
    private boolean isFileOnDataDisk() {
        if (disks.isEmpty()) {
            return chunks.stream().anyMatch(directory -> isOnSameDisk(directory, file.path()));
        }
        String volume = unused.isEmpty() ? "" : Volume.of(file.path());
        return !volume.isEmpty()
                && disks.get().healthy().stream().anyMatch(disk -> disk.volume().equals(volume));
    }

    private static boolean isOnSameDisk(Path one, Path other) {
        try {
            return Files.getFileStore(one).equals(Files.getFileStore(other));
        } catch (IOException missing) {
            return false;
        }
    }
}
