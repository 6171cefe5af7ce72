package flare.model.user;

import java.time.Instant;
import java.util.Objects;
import java.util.Optional;

/**
 * An access key of a user, with its secret key and status.
 *
 * @param created the time when the key was added or, from feature level 12, when its secret key was last changed
 * @param declared true if a declaration has listed the key. A later declaration may remove only such keys.
 * @param limited true if the key has a limit (see {@link KeyOptions}). The limit is read only when this key is used.
 * @param serial distinguishes the key from a removed key with the same credentials. It is 0 for a key that was added
 *     below feature level 12.
 */
public record UserKey(
        AccessCredentials credentials,
        Instant created,
        boolean enabled,
        boolean declared,
        Optional<String> name,
        Optional<Instant> expires,
        boolean limited,
        long serial) {

    public UserKey {
        Objects.requireNonNull(credentials);
        Objects.requireNonNull(created);
    }

    public boolean isExpiredAt(Instant now) {
        return expires.isPresent() && !now.isBefore(expires.get());
    }

    public String accessKey() {
        return credentials.accessKey();
    }
}
