package flare.admin.declare;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import flare.model.BucketInfo.Document;
import flare.model.BucketName;
import flare.model.user.AccessCredentials;
import flare.model.user.GroupInfo;
import flare.model.user.PolicyName;
import flare.model.user.UserInfo;
import flare.model.user.UserKey;
import flare.model.user.UserName;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Keeps a start or a reload from restoring access that an operator has withdrawn. The operator has either removed a grant,
 * which then has a record but is not in effect, or has added a Deny, which is in effect but has no record.
 */
final class ManualWithdrawals {

    private final Grants grants;
    private final Set<Grant> inEffect;

    /** The grants that this declaration has given, and their subjects. */
    private final Set<Grant> own = new HashSet<>();

    private final Set<String> ownSubjects = new HashSet<>();
    private final Set<String> warnings = new LinkedHashSet<>();

    ManualWithdrawals(Declaration whole, Grants grants) {
        this.grants = grants;
        this.inEffect = grants.inEffect();
        grants.recorded().forEach((grant, owner) -> {
            if (whole.grants().containsKey(owner)) {
                own.add(grant);
                ownSubjects.add(grant.subject());
            }
        });
    }

    Declaration removeFrom(Declaration declaration) {
        Map<PolicyName, String> policies = new TreeMap<>(declaration.namedPolicies());
        policies.replaceAll(this::reduce);
        return declaration
                .withNamedPolicies(policies)
                .withSubjects(
                        declaration.buckets().stream().map(this::reduce).toList(),
                        declaration.groups().stream().map(this::reduce).toList(),
                        declaration.users().stream().map(this::reduce).toList());
    }

    Set<String> warnings() {
        return warnings;
    }

    /** A named policy cannot be empty, and one that was deleted is no longer attached to anyone. */
    private String reduce(PolicyName name, String declared) {
        Optional<byte[]> stored =
                Optional.ofNullable(grants.policies().get(name)).map(Document::bytes);
        return stored.map(json -> merge(Grant.of(Grant.Kind.NAMED_STATEMENT, name), Optional.of(declared), stored)
                        .orElse(new String(json, UTF_8)))
                .orElse(declared);
    }

    private Declaration.Bucket reduce(Declaration.Bucket bucket) {
        BucketName name = bucket.name();
        if (!grants.buckets().containsKey(name)) {
            return bucket;
        }
        Map<BucketSetting, Optional<String>> settings = new TreeMap<>(bucket.settings());
        settings.computeIfPresent(
                BucketSetting.POLICY,
                (setting, declared) ->
                        merge(Grant.of(Grant.Kind.STATEMENT, name), declared, grants.bucketPolicy(name)));
        if (bucket.removes(BucketSetting.PUBLIC_ACCESS_BLOCK)
                && isWithheld(Grant.of(Grant.Kind.UNBLOCKED, name), "Public access to bucket " + name)) {
            settings.remove(BucketSetting.PUBLIC_ACCESS_BLOCK);
        }
        Optional<Boolean> publicRead = bucket.publicRead()
                .filter(isPublic ->
                        !isPublic || !isWithheld(Grant.of(Grant.Kind.PUBLIC, name), "Public access to bucket " + name));
        return new Declaration.Bucket(name, settings, publicRead, bucket.quota(), bucket.history(), bucket.prefixes());
    }

    private Declaration.Group reduce(Declaration.Group group) {
        Optional<Set<PolicyName>> stored =
                Optional.ofNullable(grants.groups().get(group.name())).map(GroupInfo::assignedPolicies);
        return new Declaration.Group(
                group.name(),
                mergeList(Grant.Kind.GROUP_POLICY, group.name(), group.policies(), stored),
                group.links()
                        .filter(links -> links.stream()
                                .noneMatch(dn -> stored.isPresent()
                                        && isWithheld(
                                                Grant.of(Grant.Kind.LDAP_LINK, group.name(), dn),
                                                "The link of group " + group.name()))));
    }

    private Declaration.User reduce(Declaration.User user) {
        UserName name = user.name();
        Optional<UserInfo> stored = Optional.ofNullable(grants.users().get(name));
        return new Declaration.User(
                name,
                user.policies()
                        .map(declared -> stored.map(found -> mergeInline(found, declared))
                                .orElse(declared)),
                mergeList(
                        Grant.Kind.ATTACHED_POLICY,
                        name,
                        user.attachedPolicies(),
                        stored.map(UserInfo::attachedPolicies)),
                mergeList(Grant.Kind.MEMBERSHIP, name, user.groups(), stored.map(UserInfo::groups)),
                user.trust()
                        .map(rules -> rules.stream()
                                .filter(rule -> !isWithheld(Grant.ofTrust(name, rule), "A trust rule of user " + name))
                                .collect(Collectors.toCollection(LinkedHashSet::new))),
                user.keys()
                        .map(keys -> keys.stream()
                                .flatMap(key ->
                                        reduce(name, key, stored.flatMap(found -> found.key(key.accessKey()))).stream())
                                .toList()),
                user.enabled()
                        .filter(enabled -> !enabled
                                || stored.isEmpty()
                                || !isWithheld(Grant.of(Grant.Kind.ENABLED, name), "The access of user " + name)));
    }

    /** A key whose secret was replaced by hand stays in the list, because the planner would otherwise remove it. */
    private Optional<Declaration.Key> reduce(UserName user, Declaration.Key key, Optional<UserKey> stored) {
        Optional<AccessCredentials> current = stored.map(UserKey::credentials);
        if (current.equals(Optional.of(key.credentials()))
                || !isWithheld(Grant.ofKey(user, key.credentials()), "The declared secret of key " + key.accessKey())) {
            return Optional.of(key);
        }
        return current.map(
                credentials -> new Declaration.Key(credentials, key.options(), key.keepsExpiry(), key.keepsLimit()));
    }

    /** @param stored empty if the holder does not exist */
    private <T> Optional<Set<T>> mergeList(
            Grant.Kind kind, Object holder, Optional<Set<T>> declared, Optional<Set<T>> stored) {
        if (declared.isEmpty() || stored.isEmpty()) {
            return declared;
        }
        Set<T> merged = new LinkedHashSet<>();
        for (T value : declared.get()) {
            Grant grant = Grant.of(kind, holder, value);
            String label = kind == Grant.Kind.MEMBERSHIP ? "Group " : "Policy ";
            if (grants.onlyDenies(grant) || !isWithheld(grant, label + value + " of " + grant.subject())) {
                merged.add(value);
            }
        }
        for (T value : stored.get()) {
            Grant grant = Grant.of(kind, holder, value);
            if (!merged.contains(value) && grants.hasDeny(grant) && isAddedDeny(grant)) {
                merged.add(value);
            }
        }
        return Optional.of(merged);
    }

    private Map<PolicyName, String> mergeInline(UserInfo user, Map<PolicyName, String> declared) {
        Map<PolicyName, String> merged = new LinkedHashMap<>();
        declared.forEach((name, json) -> merge(
                        Grant.of(Grant.Kind.INLINE_STATEMENT, user.name(), name),
                        Optional.of(json),
                        Optional.ofNullable(user.policies().get(name)).map(Document::bytes))
                .ifPresent(result -> merged.put(name, result)));
        user.policies().forEach((name, stored) -> {
            Grant grant = Grant.of(Grant.Kind.INLINE_POLICY, user.name(), name);
            if (!declared.containsKey(name) && grants.hasDeny(grant) && isAddedDeny(grant)) {
                merged.put(name, new String(stored.bytes(), UTF_8));
            }
        });
        return merged;
    }

    /**
     * Merges a policy clause by clause, with the records as the common base. An Allow that was added by hand is kept only
     * together with a withdrawal, because it is then probably the narrower form of the withdrawn one.
     */
    private Optional<String> merge(Grant policy, Optional<String> text, Optional<byte[]> stored) {
        Optional<byte[]> declared = text.map(json -> json.getBytes(UTF_8));
        Set<Grant> given = Set.copyOf(policy.withClauses(declared));
        String description = "A statement of " + policy.subject();
        Predicate<JsonNode> isWithheld =
                clause -> PolicyText.allows(clause) && isWithheld(policy.withClause(clause), description);
        boolean hasWithdrawal = PolicyText.clauses(declared).stream().anyMatch(isWithheld);
        Optional<byte[]> current = PolicyText.without(stored, PolicyText::isPublicRead);
        Optional<byte[]> added = PolicyText.without(current, clause -> {
            Grant grant = policy.withClause(clause);
            return given.contains(grant)
                    || (PolicyText.allows(clause) ? !hasWithdrawal || !isAdded(grant) : !isAddedDeny(grant));
        });
        if (!hasWithdrawal && added.isEmpty()) {
            return text;
        }
        Optional<byte[]> merged = PolicyText.concat(PolicyText.without(declared, isWithheld), added);
        boolean isUnchanged = Set.copyOf(policy.withClauses(merged)).equals(Set.copyOf(policy.withClauses(current)));
        return (isUnchanged ? current : merged).map(json -> new String(json, UTF_8));
    }

    /** Returns true if the grant was added by other means after this declaration was applied to its holder. */
    private boolean isAdded(Grant grant) {
        return ownSubjects.contains(grant.subject()) && !own.contains(grant);
    }

    private boolean isAddedDeny(Grant grant) {
        if (isAdded(grant)) {
            warnings.add("A Deny was added to " + grant.subject()
                    + " by hand, and is kept. Add it to the declaration, or" + " remove it with 'flare apply'");
        }
        return isAdded(grant);
    }

    private boolean isWithheld(Grant grant, String description) {
        boolean isWithheld = grants.recorded().containsKey(grant) && !inEffect.contains(grant);
        if (isWithheld) {
            warnings.add(description + " was withdrawn by hand, and is not restored. Remove it from the declaration, or"
                    + " restore it with 'flare apply'");
        }
        return isWithheld;
    }
}
