package flare.object.common;

import flare.metadata.Query;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.encryption.MasterKey;
import flare.model.encryption.NamedKey;
import flare.object.crypto.SecretKey256;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The master keys as this process last read them.
 *
 * @param open the unwrapped master keys, by id
 * @param missing fingerprints of the keys that are needed to unwrap master keys but could not be found
 * @param nanos the time of the snapshot
 */
record KeySnapshot(Query.MasterKeys known, Map<String, SecretKey256> open, List<String> missing, long nanos) {

    static final KeySnapshot EMPTY = new KeySnapshot(Query.MasterKeys.NONE, Map.of(), List.of(), 0);

    /** Returns the master key that wraps new data keys for a name. */
    Optional<MasterKey> current(String name) {
        return versions(name).reduce((older, newer) -> newer);
    }

    private Stream<MasterKey> versions(String name) {
        return known.keys().stream().filter(key -> key.name().equals(name));
    }

    boolean isAvailable(String name) {
        return current(name).filter(key -> open.containsKey(key.id())).isPresent();
    }

    boolean isEnabled(String name) {
        return !known.disabled().contains(name);
    }

    NamedKey describe(String name, String defaultName) {
        return new NamedKey(
                name,
                isEnabled(name),
                name.equals(defaultName),
                isAvailable(name),
                versions(name).map(MasterKey::created).toList());
    }

    /** Returns an unwrapped master key, or throws UNAVAILABLE. */
    SecretKey256 master(String id) {
        SecretKey256 master = open.get(id);
        if (master == null) {
            throw missingKeyError();
        }
        return master;
    }

    /** Throws UNAVAILABLE unless this process has the cluster's current file key, so that it cannot introduce another. */
    void requireCurrentFileKey() {
        if (current(MasterKey.UNNAMED)
                .filter(key -> missing.contains(key.fileKey()))
                .isPresent()) {
            throw missingKeyError();
        }
    }

    /** Returns a snapshot in which the matching master keys and their file keys are missing. */
    KeySnapshot without(Predicate<MasterKey> revoked) {
        Map<String, SecretKey256> kept = new HashMap<>(open);
        Set<String> lacking = new LinkedHashSet<>(missing);
        known.keys().stream().filter(revoked).forEach(key -> {
            kept.remove(key.id());
            lacking.add(key.fileKey());
        });
        return new KeySnapshot(known, Map.copyOf(kept), List.copyOf(lacking), nanos);
    }

    /** Returns true if the current file key is in Vault. */
    boolean isInVault() {
        return current(MasterKey.UNNAMED).filter(MasterKey::isInVault).isPresent();
    }

    private FlareException missingKeyError() {
        return known.keys().stream().anyMatch(key -> key.isInVault() && missing.contains(key.fileKey()))
                ? VaultKeys.unavailable()
                : new FlareException(Fault.UNAVAILABLE, missingKeyMessage()).shownToClients();
    }

    /** The message omits the path of the key file, because clients see it. */
    String missingKeyMessage() {
        return "This API process lacks the encryption key"
                + (missing.isEmpty() ? "" : " with the fingerprint " + String.join(", ", missing))
                + ". Encrypted objects need this key, and no other process could provide it."
                + " The key file or the static key is missing or wrong. Run 'flare doctor' to see how to fix this";
    }
}
