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
 * The master keys as this process can open them. They are in the metadata, wrapped by a key that is only in a file of each API process; a
 * process that lacks that key asks the others. Without any key of its own it serves what is not encrypted. Thread-safe.
 */
public final class KeyRing implements EncryptionKeys {

    /** The feature level that brings encryption. */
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
    /** Keys of objects that were read lately, none of a client's: to open one takes longer than to decrypt a small object. */
    private final Map<WrappedKey, SecretKey256> lately = new ConcurrentHashMap<>();

    /**
     * @param open those that this process can use, by id
     * @param missing fingerprints of the file keys that it has neither in its file nor in memory
     * @param nanos when that was found out
     */
    private record Ring(Query.MasterKeys known, Map<String, SecretKey256> open, List<String> missing, long nanos) {

        Optional<MasterKey> current() {
            return known.keys().isEmpty()
                    ? Optional.empty()
                    : Optional.of(known.keys().get(known.keys().size() - 1));
        }
    }

    /** Gives keys of objects to whoever is to read them. */
    @FunctionalInterface
    public interface Wrapping {
        WrappedKey wrap(SecretKey256 key);
    }

    /** Refuses as {@link CustomerKey#open}. */
    @FunctionalInterface
    public interface Opening {
        SecretKey256 open(WrappedKey key);
    }

    /** A key that was never used, and its form for the metadata. */
    public record NewKey(SecretKey256 key, WrappedKey wrapped) {}

    public KeyRing(Metadata metadata, EncryptionSource source, Clock clock) {
        this.metadata = metadata;
        this.fileKeys = new FileKeys(source, random);
        this.others = source.others();
        this.clock = clock;
    }

    /** Fails with NOT_IMPLEMENTED below the feature level, with UNAVAILABLE if the key is not in this process's file. */
    public CompletionStage<NewKey> newKey(Encryption how) {
        return wrapping(how).thenApply(wrapping -> {
            SecretKey256 key = SecretKey256.random(random);
            return new NewKey(key, wrapping.wrap(key));
        });
    }

    /** Fails as {@link #newKey}. */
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

    /** Throws UNAVAILABLE if a restart would lose this key. For writes under an existing key, such as that of a multipart upload. */
    public void requireDurable(WrappedKey key) {
        ring.known().keys().stream()
                .filter(master -> master.id().equals(key.masterKey()))
                .forEach(fileKeys::requireStored);
    }

    /**
     * For all of these keys. Fails with UNAVAILABLE where this process lacks what opens one of them.
     *
     * @param customer the key that the client sent
     */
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
                        "the key that this is encrypted with was changed: master key " + key.masterKey()
                                + " does not open it"));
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

    /** Clients read it, too: where the file is, the doctor says. */
    private static String lacking(List<String> missing) {
        return "this API process lacks the encryption key "
                + (missing.isEmpty() ? "" : "with the fingerprint " + String.join(", ", missing) + " ")
                + "that encrypted objects need, and no other process gave it: 'flare doctor' says what to do";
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
                        "encryption needs feature level " + LEVEL + " and the cluster is of level " + level
                                + ", since an older version of Flare may still run in it. Once all API processes are"
                                + " upgraded the level rises by itself, or at once by 'flare settings set feature-level="
                                + LEVEL + "'");
            }
            levelReached = true;
            return true;
        });
    }

    /** The master keys as they are now; the first one is made if there is none. */
    private CompletionStage<Ring> loaded() {
        return looked().thenCompose(found -> found.known().keys().isEmpty()
                ? atLevel().thenCompose(reached -> added(found.known(), true))
                : CompletableFuture.completedStage(found));
    }

    private CompletionStage<Ring> looked() {
        Ring before = ring;
        if (!before.missing().isEmpty() && System.nanoTime() - before.nanos() < PAUSE_NANOS) {
            // The others were asked just now.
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

    /** @param orOthers whether those will do that another process set at the same moment */
    private CompletionStage<Ring> set(List<MasterKey> keys, long seen, boolean orOthers) {
        return metadata.submit(new Command.SetMasterKeys(keys, seen))
                .exceptionallyCompose(failure -> orOthers && Failures.is(Fault.CONFLICT, failure)
                        ? CompletableFuture.completedStage(new Command.Done())
                        : CompletableFuture.failedStage(failure))
                .thenCompose(done -> lookedAgain())
                // Before anything is encrypted under it: this process's disk may be the next to fail.
                .thenCompose(found -> others.tell().thenApply(told -> found));
    }

    /** What this process could open before it still can, though its file may lack the key by now. */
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
                                        + ". If there is no copy left, a new file key lets at least new"
                                        + " objects be encrypted: 'flare encryption rotate-key --new-file-key'");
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

    /** All master keys that can be opened get another wrapping; one that can't stays as it is, for the day its key is found. */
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
