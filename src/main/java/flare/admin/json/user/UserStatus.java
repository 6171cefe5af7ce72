package flare.admin.json.user;

import com.fasterxml.jackson.annotation.JsonInclude;
import flare.model.user.DirectoryAccount;
import flare.model.user.ExternalIdentity;
import flare.model.user.GroupName;
import flare.model.user.PolicyName;
import flare.model.user.UserInfo;
import flare.model.user.UserKey;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A user, without secret keys. Times are in ISO 8601.
 *
 * @param policies the names of the user's inline policies
 * @param attachedPolicies the named and built-in policies that are attached to the user directly
 * @param provider the identity provider through which the user logs in, or null for a local user
 * @param suspension the reason why the LDAP directory's account gives no access now
 * @param warnings warnings about a policy that was just stored; omitted from the JSON if there are none
 */
public record UserStatus(
        String name,
        String id,
        @Nullable String displayName,
        @Nullable String email,
        boolean enabled,
        String created,
        List<Key> keys,
        List<String> policies,
        List<String> attachedPolicies,
        List<String> groups,
        List<Trust> trust,
        @Nullable String provider,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String ldapDn,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String suspension,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> warnings) {

    public UserStatus {
        keys = List.copyOf(keys);
        policies = List.copyOf(policies);
        attachedPolicies = List.copyOf(attachedPolicies);
        groups = List.copyOf(groups);
        trust = List.copyOf(trust);
        warnings = warnings == null ? List.of() : List.copyOf(warnings);
    }

    public UserStatus withWarnings(List<String> messages) {
        return new UserStatus(
                name,
                id,
                displayName,
                email,
                enabled,
                created,
                keys,
                policies,
                attachedPolicies,
                groups,
                trust,
                provider,
                ldapDn,
                suspension,
                messages);
    }

    /** @param limited true if a policy narrows the key's permissions */
    public record Key(
            String accessKey,
            boolean enabled,
            String created,
            @Nullable String name,
            @Nullable String expires,
            boolean expired,
            boolean limited) {

        public static Key of(UserKey key, Instant now) {
            return new Key(
                    key.accessKey(),
                    key.enabled(),
                    key.created().toString(),
                    key.name().orElse(null),
                    key.expires().map(Instant::toString).orElse(null),
                    key.isExpiredAt(now),
                    key.limited());
        }
    }

    public static UserStatus of(UserInfo user, Instant now) {
        return new UserStatus(
                user.name().value(),
                user.id().value(),
                user.profile().displayName().orElse(null),
                user.profile().email().orElse(null),
                user.enabled(),
                user.created().toString(),
                user.keys().values().stream().map(key -> Key.of(key, now)).toList(),
                user.policies().keySet().stream().map(PolicyName::value).toList(),
                user.attachedPolicies().stream().map(PolicyName::value).toList(),
                user.groups().stream().map(GroupName::value).toList(),
                user.trustRules().stream().map(Trust::of).toList(),
                user.origin().map(ExternalIdentity::provider).orElse(null),
                user.directoryAccount().map(DirectoryAccount::dn).orElse(null),
                user.origin().flatMap(ExternalIdentity::suspension).orElse(null),
                List.of());
    }
}
