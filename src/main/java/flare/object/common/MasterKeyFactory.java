package flare.object.common;

import flare.model.encryption.MasterKey;
import flare.object.crypto.FileKey;
import flare.object.crypto.SecretKey256;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;

/** Creates master keys, and wraps them with a file key. */
record MasterKeyFactory(SecureRandom random, Clock clock) {

    MasterKey create(String name, FileKey fileKey) {
        return wrap(name, SecretKey256.random(random), fileKey, clock.instant());
    }

    /**
     * Returns all master keys under another file key, and a new one for SSE-S3 if the limit allows it. A master key that
     * cannot be unwrapped is left unchanged, in case its file key is found later.
     *
     * @param retired the file keys whose files may be deleted, if the new file key is in Vault
     */
    List<MasterKey> rewrap(KeySnapshot found, FileKey fileKey, Collection<String> retired) {
        List<MasterKey> keys = new ArrayList<>();
        for (MasterKey key : found.known().keys()) {
            SecretKey256 master = found.open().get(key.id());
            keys.add(master == null ? key : wrap(key.name(), master, fileKey, key.created()));
        }
        if (keys.size() < MasterKey.MAX_KEYS || !found.isAvailable(MasterKey.UNNAMED)) {
            keys.add(create(MasterKey.UNNAMED, fileKey));
        }
        // The list is stored only once, because all master keys share one row.
        MasterKey last = keys.removeLast();
        keys.add(new MasterKey(
                last.id(),
                last.fileKey(),
                last.wrapped(),
                last.created(),
                last.name(),
                last.vault().map(wrapping -> wrapping.withRetired(retired))));
        return keys;
    }

    private static MasterKey wrap(String name, SecretKey256 master, FileKey fileKey, Instant created) {
        return new MasterKey(
                master.fingerprint(),
                fileKey.secret().fingerprint(),
                HexFormat.of().formatHex(fileKey.secret().wrap(master)),
                created,
                name,
                fileKey.vault());
    }
}
