package flare.object.crypto;

import flare.model.encryption.VaultWrapping;
import java.util.Optional;

/**
 * A key that wraps master keys.
 *
 * @param vault present if Vault has wrapped the key, which then must never reach a disk or another process
 */
public record FileKey(SecretKey256 secret, Optional<VaultWrapping> vault) {

    /** Returns a static key, or a key from the key file. */
    public static FileKey local(SecretKey256 secret) {
        return new FileKey(secret, Optional.empty());
    }
}
