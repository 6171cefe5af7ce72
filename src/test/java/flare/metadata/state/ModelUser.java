package flare.metadata.state;

import flare.model.BucketInfo.Document;
import flare.model.user.ExternalIdentity;
import flare.model.user.GroupName;
import flare.model.user.PolicyName;
import flare.model.user.ProviderGrants;
import flare.model.user.SessionSecret;
import flare.model.user.TrustRule;
import flare.model.user.UserInfo;
import flare.model.user.UserKey;
import flare.model.user.UserProfile;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** A mutable copy of a user in the model. A command changes the copy, and stores it only if all checks pass. */
final class ModelUser {

    UserProfile profile;
    boolean enabled = true;
    final Instant created;
    long revision;
    final Map<String, UserKey> keys = new HashMap<>();
    final Map<String, Document> limits = new HashMap<>();
    final Map<PolicyName, Document> policies = new HashMap<>();
    /** Maps each attached policy to true if it came from the identity provider. */
    final Map<PolicyName, Boolean> attached = new TreeMap<>();
    /** Maps each group to true if it came from the identity provider. */
    final Map<GroupName, Boolean> groups = new TreeMap<>();

    final List<TrustRule> trustRules = new ArrayList<>();
    Optional<ExternalIdentity> origin = Optional.empty();
    Optional<SessionSecret> sessionSecret = Optional.empty();
    long sessionGeneration;
    long sessionsEndedMillis;
    long withdrawnMillis;

    ModelUser(UserProfile profile, Instant created) {
        this.profile = profile;
        this.created = created;
    }

    ModelUser copy() {
        ModelUser copy = new ModelUser(profile, created);
        copy.enabled = enabled;
        copy.revision = revision;
        copy.keys.putAll(keys);
        copy.limits.putAll(limits);
        copy.policies.putAll(policies);
        copy.attached.putAll(attached);
        copy.groups.putAll(groups);
        copy.trustRules.addAll(trustRules);
        copy.origin = origin;
        copy.sessionSecret = sessionSecret;
        copy.sessionGeneration = sessionGeneration;
        copy.sessionsEndedMillis = sessionsEndedMillis;
        copy.withdrawnMillis = withdrawnMillis;
        return copy;
    }

    long issuedMillis() {
        return origin.map(ExternalIdentity::issuedMillis).orElse(0L);
    }

    boolean comesFrom(String provider, String subject) {
        return origin.filter(known ->
                        known.provider().equals(provider) && known.subject().equals(subject))
                .isPresent();
    }

    UserInfo info() {
        return new UserInfo(
                profile,
                enabled,
                created,
                revision,
                keys,
                policies,
                attached.keySet(),
                groups.keySet(),
                trustRules,
                origin,
                new ProviderGrants(fromProvider(attached), fromProvider(groups)),
                sessionSecret,
                sessionGeneration,
                sessionsEndedMillis);
    }

    private static <T> Set<T> fromProvider(Map<T, Boolean> names) {
        return names.keySet().stream().filter(names::get).collect(Collectors.toSet());
    }
}
