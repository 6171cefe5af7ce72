package flare.admin.declare;

import flare.model.BucketInfo.Document;
import flare.model.BucketName;
import flare.model.user.AccessCredentials;
import flare.model.user.GroupName;
import flare.model.user.KeyOptions;
import flare.model.user.PolicyName;
import flare.model.user.TrustRule;
import flare.model.user.UserName;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The validated content of a declaration. An empty {@link Optional} in a component of a bucket, group or user means
 * that the declaration leaves that part unchanged.
 *
 * @param namedPolicies the JSON of each named policy
 * @param grants the grants of each named declaration that this one consists of
 * @param warnings messages about parts of the declaration that have no effect
 */
record Declaration(
        List<Bucket> buckets,
        Map<PolicyName, String> namedPolicies,
        List<Group> groups,
        List<User> users,
        List<DeclaredTarget> targets,
        List<DeclaredEncryptionKey> encryptionKeys,
        Map<String, Set<Grant>> grants,
        List<String> warnings) {

    static final Declaration EMPTY =
            new Declaration(List.of(), Map.of(), List.of(), List.of(), List.of(), List.of(), Map.of(), List.of());

    Declaration withBuckets(List<Bucket> others) {
        return withSubjects(others, groups, users);
    }

    Declaration withSubjects(List<Bucket> otherBuckets, List<Group> otherGroups, List<User> otherUsers) {
        return new Declaration(
                otherBuckets, namedPolicies, otherGroups, otherUsers, targets, encryptionKeys, grants, warnings);
    }

    Declaration withNamedPolicies(Map<PolicyName, String> others) {
        return new Declaration(buckets, others, groups, users, targets, encryptionKeys, grants, warnings);
    }

    /** Adds the grants of a part, except those that an earlier part already gives. */
    Declaration withGrants(String name, Set<Grant> ofPart) {
        Map<String, Set<Grant>> all = new TreeMap<>(grants);
        all.put(name, ofPart.stream().filter(grant -> !gives(grant)).collect(Collectors.toSet()));
        return new Declaration(buckets, namedPolicies, groups, users, targets, encryptionKeys, all, warnings);
    }

    /** Names the declaration, unless its text has done so. */
    Declaration withDefaultName(String name) {
        return grants.isEmpty() ? withGrants(name, Grant.allOf(this)) : this;
    }

    boolean gives(Grant grant) {
        return grants.values().stream().anyMatch(ofPart -> ofPart.contains(grant));
    }

    /** Adds targets, except those that this declaration defines with the same name and kind. */
    Declaration withMoreTargets(List<DeclaredTarget> more) {
        Stream<DeclaredTarget> added = more.stream()
                .filter(other -> targets.stream().noneMatch(own -> own.subject().equals(other.subject())));
        return new Declaration(
                buckets,
                namedPolicies,
                groups,
                users,
                Stream.concat(targets.stream(), added).toList(),
                encryptionKeys,
                grants,
                warnings);
    }

    /** @param settings the normalized S3 document of each named setting, or empty to remove the setting */
    record Bucket(
            BucketName name,
            Map<BucketSetting, Optional<String>> settings,
            Optional<Boolean> publicRead,
            Optional<DeclaredQuota> quota,
            Optional<DeclaredHistory> history,
            Optional<DeclaredPrefixes> prefixes) {

        /** Returns the setting's document, or empty if the declaration removes the setting or does not name it. */
        Optional<String> document(BucketSetting setting) {
            return settings.getOrDefault(setting, Optional.empty());
        }

        boolean removes(BucketSetting setting) {
            return settings.containsKey(setting) && document(setting).isEmpty();
        }
    }

    /** @param links the normalized DN that the group is linked to, or no DN */
    record Group(GroupName name, Optional<Set<PolicyName>> policies, Optional<Set<String>> links) {}

    /**
     * @param keepsExpiry true if the declaration omits the expiry, and false if it sets or removes the expiry
     * @param keepsLimit the same for the limit
     */
    record Key(AccessCredentials credentials, KeyOptions options, boolean keepsExpiry, boolean keepsLimit) {

        String accessKey() {
            return credentials.accessKey();
        }

        /** Returns the options that the key should have. Omitting an option never widens a key. */
        KeyOptions applyTo(KeyOptions current) {
            Optional<Document> wanted = keepsLimit ? current.limit() : options.limit();
            boolean isSameLimit = wanted.isPresent()
                    && current.limit()
                            .filter(old ->
                                    PolicyText.same(old.bytes(), wanted.get().bytes()))
                            .isPresent();
            return new KeyOptions(
                    options.name().or(current::name),
                    keepsExpiry ? current.expires() : options.expires(),
                    isSameLimit ? current.limit() : wanted);
        }
    }

    /** @param policies the JSON of each of the user's inline policies */
    record User(
            UserName name,
            Optional<Map<PolicyName, String>> policies,
            Optional<Set<PolicyName>> attachedPolicies,
            Optional<Set<GroupName>> groups,
            Optional<Set<TrustRule>> trust,
            Optional<List<Key>> keys,
            Optional<Boolean> enabled) {

        static User bare(UserName name) {
            return new User(
                    name,
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty());
        }

        User withEnabled(Optional<Boolean> other) {
            return new User(name, policies, attachedPolicies, groups, trust, keys, other);
        }
    }
}
