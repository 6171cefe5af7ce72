package flare.model.user;

import java.time.Instant;
import java.util.Objects;

/**
 * An access key of a user, with its secret key and status.
 *
 * @param declared true if a declaration has listed the key. A later declaration may remove only such keys.
 */
public record UserKey(AccessCredentials credentials, Instant created, boolean enabled, boolean declared) {

    public UserKey {
        Objects.requireNonNull(credentials);
        Objects.requireNonNull(created);
    }

    public String accessKey() {
        return credentials.accessKey();
    }
}
