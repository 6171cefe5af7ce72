package flare.model.user;

import flare.model.BucketInfo.Document;
import flare.model.CanonicalId;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A user with its access keys and policies.
 *
 * @param enabled whether the user is enabled; if false, all of the user's keys are rejected
 * @param revision increases with each change and is unique across users, so it can serve as a cache key
 * @param keys indexed by access key
 * @param policies the inline policies. These are JSON documents, which the metadata layer does not parse.
 * @param attachedPolicies the names of stored or built-in policies
 * @param origin present if the user was created by a login at an identity provider
 * @param sessionSecret empty until the user first needs one
 * @param sessionGeneration the number of times that the user's sessions have been ended
 * @param sessionsEndedMillis a provider's token that was issued at or before this time gets no session; 0 if unset
 */
public record UserInfo(
        UserProfile profile,
        boolean enabled,
        Instant created,
        long revision,
        Map<String, UserKey> keys,
        Map<PolicyName, Document> policies,
        Set<PolicyName> attachedPolicies,
        Set<GroupName> groups,
        List<TrustRule> trustRules,
        Optional<ExternalIdentity> origin,
        ProviderGrants providerGrants,
        Optional<SessionSecret> sessionSecret,
        long sessionGeneration,
        long sessionsEndedMillis) {

    public static final int MAX_KEYS = 100;
    /** The maximum number of keys in a cluster below feature level 9. */
    public static final int LEGACY_MAX_KEYS = 16;

    public static final int MAX_ATTACHED_POLICIES = 16;
    public static final int MAX_GROUPS = 32;
    public static final int MAX_TRUST_RULES = 16;
    public static final int MAX_POLICIES = 16;
    public static final int MAX_POLICY_BYTES = 20 * 1024;
    /** The maximum total size of a user's policies. It is limited because the policies are read on every request. */
    public static final int MAX_ALL_POLICY_BYTES = 64 * 1024;

    public UserInfo {
        Objects.requireNonNull(profile);
        Objects.requireNonNull(created);
        keys = Collections.unmodifiableMap(new TreeMap<>(keys));
        policies = Collections.unmodifiableMap(new TreeMap<>(policies));
        attachedPolicies = Collections.unmodifiableSet(new TreeSet<>(attachedPolicies));
        groups = Collections.unmodifiableSet(new TreeSet<>(groups));
        trustRules = List.copyOf(trustRules);
    }

    /** Returns true if the user has a group, or any policy other than the default {@link PolicyName#OWN_KEYS}. */
    public boolean hasPermissions() {
        return !groups.isEmpty()
                || !policies.isEmpty()
                || !Set.of(PolicyName.OWN_KEYS).containsAll(attachedPolicies);
    }

    /** Returns the reason why all keys and sessions are rejected: an administrator or the directory has disabled the user. */
    public Optional<String> disabledReason() {
        return enabled
                ? origin.flatMap(ExternalIdentity::suspension)
                        .map(reason -> "User " + name() + " is suspended, because " + reason)
                : Optional.of("User " + name() + " is disabled");
    }

    public boolean isActive() {
        return disabledReason().isEmpty();
    }

    public boolean isFromDirectory() {
        return origin.filter(ExternalIdentity::isFromDirectory).isPresent();
    }

    public Optional<DirectoryAccount> directoryAccount() {
        return origin.flatMap(DirectoryAccount::of);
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
