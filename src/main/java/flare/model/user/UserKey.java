package flare.model.user;

import java.time.Instant;
import java.util.Objects;

/** An access key of a user, with its secret key and status. */
public record UserKey(AccessCredentials credentials, Instant created, boolean enabled) {

    public UserKey {
        Objects.requireNonNull(credentials);
        Objects.requireNonNull(created);
    }

    public String accessKey() {
        return credentials.accessKey();
    }
}
