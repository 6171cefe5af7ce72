package flare.model.encryption;

import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * A cluster-wide key that wraps the data keys of objects. The master key is itself wrapped by a file key, which every
 * API node keeps in a file outside the metadata, or gets from Vault.
 *
 * @param id the id by which objects refer to this key
 * @param fileKey the fingerprint of the file key that wraps this key
 * @param wrapped the wrapped key in hexadecimal
 * @param name the named key of which this is a version, or {@link #UNNAMED}
 * @param vault the encrypted file key, if Vault has wrapped it
 */
public record MasterKey(
        String id, String fileKey, String wrapped, Instant created, String name, Optional<VaultWrapping> vault) {

    /** The name of the master keys for SSE-S3. */
    public static final String UNNAMED = "";

    /** The limit for all master keys, which share one row. */
    public static final int MAX_KEYS = 1_000;

    public static final int MAX_ID_LENGTH = 64;

    public MasterKey {
        if (id.isEmpty() || id.length() > MAX_ID_LENGTH || fileKey.isEmpty() || fileKey.length() > MAX_ID_LENGTH) {
            throw new IllegalArgumentException("Invalid master key id '" + id + "' or fingerprint '" + fileKey + "'");
        }
        if (wrapped.length() != 2 * WrappedKey.BYTES) {
            throw new IllegalArgumentException("Master key " + id + " has an invalid length: " + wrapped.length());
        }
        if (!name.isEmpty()) {
            KmsKey.requireName(name);
        }
        created = Instant.ofEpochMilli(Objects.requireNonNull(created).toEpochMilli());
    }

    /** Creates a master key whose file key is not in Vault. */
    public MasterKey(String id, String fileKey, String wrapped, Instant created, String name) {
        this(id, fileKey, wrapped, created, name, Optional.empty());
    }

    public boolean isInVault() {
        return vault.isPresent();
    }

    /** Returns the first master key of each file key. */
    public static List<MasterKey> onePerFileKey(List<MasterKey> keys) {
        Set<String> seen = new HashSet<>();
        return keys.stream().filter(key -> seen.add(key.fileKey)).toList();
    }

    /** Returns the fingerprints of the file keys that Vault has replaced, except those that a master key still needs. */
    public static Set<String> retiredFileKeys(List<MasterKey> keys) {
        Set<String> retired = new TreeSet<>();
        keys.forEach(key -> key.vault.ifPresent(wrapping -> retired.addAll(wrapping.retired())));
        keys.forEach(key -> retired.remove(key.fileKey));
        return retired;
    }

    public boolean isNamed() {
        return !name.isEmpty();
    }

    @Override
    public String toString() {
        return "master key " + id + " under key " + fileKey;
    }
}
