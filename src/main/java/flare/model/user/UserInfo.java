package flare.model.user;

import flare.model.BucketInfo.Document;
import flare.model.CanonicalId;
import java.time.Instant;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A user with its access keys and policies.
 *
 * @param enabled whether the user is enabled; if false, all of the user's keys are rejected
 * @param revision increases with each change and is unique across users, so it can serve as a cache key
 * @param keys indexed by access key
 * @param policies JSON documents, which the metadata layer does not parse
 */
public record UserInfo(
        UserProfile profile,
        boolean enabled,
        Instant created,
        long revision,
        Map<String, UserKey> keys,
        Map<PolicyName, Document> policies) {

    public static final int MAX_KEYS = 16;
    public static final int MAX_POLICIES = 16;
    public static final int MAX_POLICY_BYTES = 20 * 1024;
    /** The maximum total size of a user's policies. It is limited because the policies are read on every request. */
    public static final int MAX_ALL_POLICY_BYTES = 64 * 1024;

    public UserInfo {
        Objects.requireNonNull(profile);
        Objects.requireNonNull(created);
        keys = Collections.unmodifiableMap(new TreeMap<>(keys));
        policies = Collections.unmodifiableMap(new TreeMap<>(policies));
    }

    public Optional<UserKey> key(String accessKey) {
        return Optional.ofNullable(keys.get(accessKey));
    }

    public CanonicalId id() {
        return profile.id();
    }

    public UserName name() {
        return profile.name();
    }
}
