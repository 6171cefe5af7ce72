package flare.admin.declare;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import flare.model.BucketName;
import flare.model.user.AccessCredentials;
import flare.model.user.GroupName;
import flare.model.user.PolicyName;
import flare.model.user.TrustRule;
import flare.model.user.UserName;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;

/**
 * A piece of access that a declaration gives. The metadata stores its {@link #key} with the name of the declaration that
 * gave it last (decision 0098).
 *
 * @param holder the name of a bucket, group, user or named policy
 * @param detail distinguishes the grants of one kind to one holder
 */
record Grant(Kind kind, String holder, String detail) {

    /** The names are stored, so they must never change. */
    enum Kind {
        PUBLIC,
        /** A {@linkplain PolicyText clause} of a bucket policy. A Deny is recorded too, but is never withdrawn. */
        STATEMENT,
        /** A clause of an inline policy. It is recorded only to recognize changes by hand. */
        INLINE_STATEMENT,
        /** The same for a named policy. */
        NAMED_STATEMENT,
        /** The setting {@code public-access-block = none}. */
        UNBLOCKED,
        GROUP_POLICY,
        /** Exists from feature level 13. */
        LDAP_LINK,
        INLINE_POLICY,
        ATTACHED_POLICY,
        MEMBERSHIP,
        TRUST_RULE,
        KEY,
        /** The setting {@code enabled = true}. */
        ENABLED,
        /** Marks a user whom a withdrawal has disabled, so that declaring the user again undoes that. */
        DISABLED_USER,
        /** Marks a key that a withdrawal has disabled, so that declaring the key again enables it. */
        DISABLED_KEY
    }

    static Grant of(Kind kind, Object holder) {
        return of(kind, holder, "");
    }

    static Grant of(Kind kind, Object holder, Object detail) {
        return new Grant(kind, holder.toString(), detail.toString());
    }

    /** A key with another secret is another grant. */
    static Grant ofKey(UserName user, AccessCredentials key) {
        return of(Kind.KEY, user, key.accessKey() + " " + fingerprint(key.secret()));
    }

    static Grant ofTrust(UserName user, TrustRule rule) {
        return of(Kind.TRUST_RULE, user, fingerprint(rule.provider() + new TreeMap<>(rule.claims())));
    }

    /** Returns the grant of one clause of the policy that this grant names. */
    Grant withClause(JsonNode clause) {
        return new Grant(
                kind,
                holder,
                detail + " " + fingerprint(PolicyText.bodyOf(clause)) + " "
                        + fingerprint(PolicyText.principalOf(clause)));
    }

    List<Grant> withClauses(Optional<byte[]> policy) {
        return PolicyText.clauses(policy).stream().map(this::withClause).toList();
    }

    /** Returns a value that the clauses of one statement share. */
    Grant withoutPrincipal() {
        return new Grant(kind, holder, detail.substring(0, detail.lastIndexOf(' ') + 1));
    }

    static Set<Grant> allOf(Declaration declaration) {
        Set<Grant> grants = new HashSet<>();
        for (Declaration.Bucket bucket : declaration.buckets()) {
            if (bucket.publicRead().orElse(false)) {
                grants.add(of(Kind.PUBLIC, bucket.name()));
            }
            if (bucket.removes(BucketSetting.PUBLIC_ACCESS_BLOCK)) {
                grants.add(of(Kind.UNBLOCKED, bucket.name()));
            }
            grants.addAll(of(Kind.STATEMENT, bucket.name())
                    .withClauses(bucket.document(BucketSetting.POLICY).map(json -> json.getBytes(UTF_8))));
        }
        declaration
                .namedPolicies()
                .forEach((name, json) ->
                        grants.addAll(of(Kind.NAMED_STATEMENT, name).withClauses(Optional.of(json.getBytes(UTF_8)))));
        for (Declaration.Group group : declaration.groups()) {
            group.policies().orElse(Set.of()).forEach(name -> grants.add(of(Kind.GROUP_POLICY, group.name(), name)));
            group.links().orElse(Set.of()).forEach(dn -> grants.add(of(Kind.LDAP_LINK, group.name(), dn)));
        }
        for (Declaration.User user : declaration.users()) {
            UserName name = user.name();
            user.policies().orElse(Map.of()).forEach((policy, json) -> {
                grants.add(of(Kind.INLINE_POLICY, name, policy));
                grants.addAll(of(Kind.INLINE_STATEMENT, name, policy).withClauses(Optional.of(json.getBytes(UTF_8))));
            });
            user.attachedPolicies()
                    .orElse(Set.of())
                    .forEach(policy -> grants.add(of(Kind.ATTACHED_POLICY, name, policy)));
            user.groups().orElse(Set.of()).forEach(group -> grants.add(of(Kind.MEMBERSHIP, name, group)));
            user.trust().orElse(Set.of()).forEach(rule -> grants.add(ofTrust(name, rule)));
            user.keys().orElse(List.of()).forEach(key -> grants.add(ofKey(name, key.credentials())));
            if (user.enabled().orElse(false)) {
                grants.add(of(Kind.ENABLED, name));
            }
        }
        return grants;
    }

    static Grant parse(String key) {
        String[] parts = key.split("/", 3);
        return new Grant(Kind.valueOf(parts[0]), parts[1], parts[2]);
    }

    String key() {
        return kind + "/" + holder + "/" + detail;
    }

    /** Returns the holder as a plan names it. */
    String subject() {
        return switch (kind) {
            case PUBLIC, STATEMENT, UNBLOCKED -> BucketPlanner.subject(new BucketName(holder));
            case GROUP_POLICY, LDAP_LINK -> GroupPlanner.subject(new GroupName(holder));
            case NAMED_STATEMENT -> GroupPlanner.subject(new PolicyName(holder));
            default -> UserPlanner.subject(new UserName(holder));
        };
    }

    boolean isMark() {
        return kind == Kind.DISABLED_USER || kind == Kind.DISABLED_KEY;
    }

    private static String fingerprint(String text) {
        return UUID.nameUUIDFromBytes(text.getBytes(UTF_8)).toString();
    }
}
