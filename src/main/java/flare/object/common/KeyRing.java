package flare.object.common;

import flare.metadata.Command;
import flare.metadata.Metadata;
import flare.metadata.Query;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.MasterKey;
import flare.model.WrappedKey;
import flare.object.CustomerKey;
import flare.object.Encryption;
import flare.object.EncryptionKeys;
import flare.object.EncryptionSource;
import flare.object.crypto.SecretKey256;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Wraps and unwraps the data keys of objects. Each data key is wrapped with a master key, or with the client's key for
 * SSE-C. The master keys are stored in the metadata, wrapped with a file key that exists only in the key file of each
 * API process. A process that lacks the file key fetches it from the others. Without it, the process still serves
 * unencrypted objects. Thread-safe.
 */
public final class KeyRing implements EncryptionKeys {

    /** The feature level that introduced encryption. */
    private static final int LEVEL = 4;

    private static final int MAX_REMEMBERED = 10_000;

    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final Metadata metadata;
    private final FileKeys fileKeys;
    private final Others others;
    private final Clock clock;
    private final SecureRandom random = new SecureRandom();

    private volatile Ring ring = new Ring(new Query.MasterKeys(List.of(), 0), Map.of(), List.of(), 0);
    private volatile boolean levelReached;
    /** Recently unwrapped SSE-S3 data keys. Unwrapping a key takes longer than decrypting a small object. */
    private final Map<WrappedKey, SecretKey256> lately = new ConcurrentHashMap<>();

    /**
     * A snapshot of the master keys.
     *
     * @param open the unwrapped master keys, by id
     * @param missing fingerprints of the file keys that are neither in the key file nor in memory
     * @param nanos the time of the snapshot
     */
    private record Ring(Query.MasterKeys known, Map<String, SecretKey256> open, List<String> missing, long nanos) {

        Optional<MasterKey> current() {
            return known.keys().isEmpty()
                    ? Optional.empty()
                    : Optional.of(known.keys().get(known.keys().size() - 1));
        }
    }

    /** Wraps data keys with the master key or the client's key. */
    @FunctionalInterface
    public interface Wrapping {
        WrappedKey wrap(SecretKey256 key);
    }

    /** Unwraps data keys. Throws like {@link CustomerKey#open}. */
    @FunctionalInterface
    public interface Opening {
        SecretKey256 open(WrappedKey key);
    }

    /** A newly generated data key, and its wrapped form for the metadata. */
    public record NewKey(SecretKey256 key, WrappedKey wrapped) {}

    public KeyRing(Metadata metadata, EncryptionSource source, Clock clock) {
        this.metadata = metadata;
        this.fileKeys = new FileKeys(source, random);
        this.others = source.others();
        this.clock = clock;
    }

    /** Generates a data key. Fails with NOT_IMPLEMENTED below the feature level, or UNAVAILABLE without a file key. */
    public CompletionStage<NewKey> newKey(Encryption how) {
        return wrapping(how).thenApply(wrapping -> {
            SecretKey256 key = SecretKey256.random(random);
            return new NewKey(key, wrapping.wrap(key));
        });
    }

    /** Returns a wrapper for the requested encryption. Fails like {@link #newKey}. */
    public CompletionStage<Wrapping> wrapping(Encryption how) {
        if (how.key().isPresent()) {
            SecretKey256 own = how.key().get().secret();
            return atLevel().thenApply(reached -> key -> new WrappedKey(WrappedKey.Mode.SSE_C, "", own.wrap(key)));
        }
        Ring now = ring;
        return (now.current().filter(key -> now.open().containsKey(key.id())).isPresent()
                        ? CompletableFuture.completedStage(now)
                        : loaded())
                .thenApply(found -> {
                    String id = found.current().orElseThrow().id();
                    SecretKey256 master = master(found, id);
                    fileKeys.requireStored(found.current().orElseThrow());
                    return key -> new WrappedKey(WrappedKey.Mode.SSE_S3, id, master.wrap(key));
                });
    }

    /** Throws UNAVAILABLE if a restart would lose this key. Used for writes with an existing key, such as parts. */
    public void requireDurable(WrappedKey key) {
        ring.known().keys().stream()
                .filter(master -> master.id().equals(key.masterKey()))
                .forEach(fileKeys::requireStored);
    }

    /** Returns an unwrapper for these keys, which throws UNAVAILABLE if a required master key is not available. */
    public CompletionStage<Opening> opening(Collection<WrappedKey> keys, Optional<CustomerKey> customer) {
        Ring now = ring;
        return (keys.stream()
                                .allMatch(key ->
                                        key.masterKey().isEmpty() || now.open().containsKey(key.masterKey()))
                        ? CompletableFuture.completedStage(now)
                        : loaded())
                .thenApply(found -> key -> open(found, key, customer));
    }

    private SecretKey256 open(Ring found, WrappedKey key, Optional<CustomerKey> customer) {
        if (key.mode() == WrappedKey.Mode.SSE_C) {
            return CustomerKey.open(key, customer);
        }
        SecretKey256 remembered = lately.get(key);
        if (remembered != null) {
            return remembered;
        }
        SecretKey256 opened = master(found, key.masterKey())
                .unwrap(key.wrapped())
                .orElseThrow(() -> new FlareException(
                        Fault.DATA_DAMAGED,
                        "The object's data key is corrupt: master key " + key.masterKey() + " cannot unwrap it"));
        if (lately.size() >= MAX_REMEMBERED) {
            lately.clear();
        }
        lately.put(key, opened);
        return opened;
    }

    private SecretKey256 master(Ring found, String id) {
        SecretKey256 master = found.open().get(id);
        if (master == null) {
            throw new FlareException(Fault.UNAVAILABLE, lacking(found.missing())).shownToClients();
        }
        return master;
    }

    /** Returns the message for a missing file key. Clients see it, so it does not contain the file's path. */
    private static String lacking(List<String> missing) {
        return "This API process lacks the encryption key "
                + (missing.isEmpty() ? "" : "with the fingerprint " + String.join(", ", missing) + " ")
                + "that encrypted objects need, and no other process could provide it. Run 'flare doctor' to "
                + "see how to fix this";
    }

    private CompletionStage<Boolean> atLevel() {
        if (levelReached) {
            return CompletableFuture.completedStage(true);
        }
        return metadata.read(new Query.GetCluster()).thenApply(cluster -> {
            int level = cluster.map(state -> state.featureLevel()).orElse(1);
            if (level < LEVEL) {
                throw new FlareException(
                        Fault.NOT_IMPLEMENTED,
                        "Encryption requires feature level " + LEVEL + ", but the cluster is at level " + level
                                + " because it may still run an older version of Flare. The level rises automatically"
                                + " once all API processes are upgraded. To raise it now, run 'flare settings set "
                                + "feature-level=" + LEVEL + "'.");
            }
            levelReached = true;
            return true;
        });
    }

    /** Loads the current master keys, and creates the first one if there is none. */
    private CompletionStage<Ring> loaded() {
        return looked().thenCompose(found -> found.known().keys().isEmpty()
                ? atLevel().thenCompose(reached -> added(found.known(), true))
                : CompletableFuture.completedStage(found));
    }

    private CompletionStage<Ring> looked() {
        Ring before = ring;
        if (!before.missing().isEmpty() && System.nanoTime() - before.nanos() < PAUSE_NANOS) {
            // The other processes were asked very recently.
            return CompletableFuture.completedStage(before);
        }
        return lookedAgain();
    }

    private CompletionStage<Ring> lookedAgain() {
        return metadata.read(new Query.GetMasterKeys()).thenCompose(this::opened);
    }

    private CompletionStage<Ring> added(Query.MasterKeys known, boolean orOthers) {
        List<MasterKey> keys = new ArrayList<>(known.keys());
        keys.add(another(fileKeys.latest()));
        return set(keys, known.revision(), orOthers);
    }

    private MasterKey another(SecretKey256 outer) {
        SecretKey256 master = SecretKey256.random(random);
        return wrapped(master.fingerprint(), master, outer, clock.instant());
    }

    private static MasterKey wrapped(String id, SecretKey256 master, SecretKey256 outer, Instant created) {
        return new MasterKey(id, outer.fingerprint(), HexFormat.of().formatHex(outer.wrap(master)), created);
    }

    /** Stores the master keys. If {@code orOthers} is true, a concurrent update by another process is accepted too. */
    private CompletionStage<Ring> set(List<MasterKey> keys, long seen, boolean orOthers) {
        return metadata.submit(new Command.SetMasterKeys(keys, seen))
                .exceptionallyCompose(failure -> orOthers && Failures.is(Fault.CONFLICT, failure)
                        ? CompletableFuture.completedStage(new Command.Done())
                        : CompletableFuture.failedStage(failure))
                .thenCompose(done -> lookedAgain())
                // Distribute the key before it encrypts anything, in case this process's disk fails.
                .thenCompose(found -> others.tell().thenApply(told -> found));
    }

    /** Unwraps the master keys. Keys that were unwrapped before stay usable even if the file has lost its key. */
    private CompletionStage<Ring> opened(Query.MasterKeys known) {
        Map<String, SecretKey256> open = new HashMap<>(ring.open());
        CompletionStage<List<String>> missing = CompletableFuture.completedStage(new ArrayList<>());
        for (String fileKey :
                known.keys().stream().map(MasterKey::fileKey).distinct().toList()) {
            missing = missing.thenCombine(fileKeys.obtain(fileKey), (so, outer) -> {
                if (outer.isEmpty()) {
                    so.add(fileKey);
                }
                known.keys().stream()
                        .filter(key -> key.fileKey().equals(fileKey))
                        .forEach(key -> outer.flatMap(
                                        found -> found.unwrap(HexFormat.of().parseHex(key.wrapped())))
                                .ifPresent(master -> open.put(key.id(), master)));
                return so;
            });
        }
        return missing.thenApply(lacking -> {
            Ring found = new Ring(known, Map.copyOf(open), List.copyOf(lacking), System.nanoTime());
            ring = found;
            return found;
        });
    }

    @Override
    public CompletionStage<State> state() {
        return looked().thenApply(this::checked);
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

    private State checked(Ring found) {
        fileKeys.check(found.known().keys());
        return fileKeys.state(found.known().keys());
    }

    /** Uses only what is in memory, so that it also works while the metadata has no leader. */
    @Override
    public State restoreFile() {
        Ring now = ring;
        State before = checked(now);
        if (before.memoryOnly().isEmpty()) {
            return before;
        }
        SecretKey256 newest = now.known().keys().stream()
                .flatMap(key -> fileKeys.find(key.fileKey()).stream())
                .reduce((older, newer) -> newer)
                .orElseThrow();
        fileKeys.store(newest);
        return checked(now);
    }

    @Override
    public CompletionStage<State> rotate(boolean newFileKey) {
        return loaded().thenCompose(found -> {
                    refuseIfOnlyInMemory(found);
                    if (newFileKey) {
                        return rewrapped(found);
                    }
                    if (!found.missing().isEmpty()) {
                        throw new FlareException(
                                Fault.UNAVAILABLE,
                                lacking(found.missing())
                                        + ". If no copy of the key is left, run 'flare encryption rotate-key "
                                        + "--new-file-key' so that new objects can be encrypted.");
                    }
                    return added(found.known(), false);
                })
                .thenApply(this::checked);
    }

    /** Rotation would recreate the file as a side effect, possibly on an empty mount point. */
    private void refuseIfOnlyInMemory(Ring found) {
        fileKeys.check(found.known().keys());
        if (!fileKeys.memoryOnly(found.known().keys()).isEmpty()) {
            throw new FlareException(
                    Fault.CONFLICT,
                    "Cannot rotate: the current key is only in memory. Do not restart this process. First mount the"
                            + " key's disk, put the key file back, or run 'flare encryption restore-key'.");
        }
    }

    /** Rewraps all master keys with a new file key. A key that cannot be unwrapped is kept for later recovery. */
    private CompletionStage<Ring> rewrapped(Ring found) {
        SecretKey256 outer = SecretKey256.random(random);
        fileKeys.store(outer);
        List<MasterKey> keys = new ArrayList<>();
        for (MasterKey key : found.known().keys()) {
            SecretKey256 master = found.open().get(key.id());
            keys.add(master == null ? key : wrapped(key.id(), master, outer, key.created()));
        }
        keys.add(another(outer));
        return set(keys, found.known().revision(), false);
    }

    @Override
    public Optional<byte[]> fileKey(String fingerprint) {
        return fileKeys.find(fingerprint).map(SecretKey256::bytes);
    }
}
