package flare.admin.declare;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import flare.model.BucketName;
import flare.model.user.Change;
import flare.model.user.GroupName;
import flare.model.user.UserInfo;
import flare.model.user.UserKey;
import flare.model.user.UserName;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Withdraws the access that a declaration has given and no longer gives. It fills in the settings that the declaration
 * omits, so that the other planners make the changes. A withdrawal deletes no user or key, and never lifts a Deny.
 */
final class Withdrawals {

    private final Declaration whole;
    private final Grants grants;
    private final Set<Grant> inEffect;
    private final Set<Grant> withdrawn = new HashSet<>();

    /** The statements that are no longer declared, and that have already lost one of their principals. */
    private final Set<Grant> rewritten = new HashSet<>();

    private final Set<Grant> newMarks = new HashSet<>();

    /** The records to delete although they match the holder's state. */
    private final Set<Grant> abandoned = new HashSet<>();

    private final List<Plan.Change> first = new ArrayList<>();
    private final List<Plan.Change> last = new ArrayList<>();

    Withdrawals(Declaration whole, Grants grants) {
        this.whole = whole;
        this.grants = grants;
        this.inEffect = grants.inEffect();
        grants.recorded().forEach((grant, owner) -> {
            if (!whole.grants().containsKey(owner) || grant.isMark() || whole.gives(grant)) {
                return;
            }
            if (inEffect.contains(grant)) {
                withdrawn.add(grant);
            } else if (grant.kind() == Grant.Kind.STATEMENT) {
                rewritten.add(grant.withoutPrincipal());
            }
        });
    }

    /** @param part the subjects of the declaration that are about to be applied */
    Declaration addTo(Declaration part) {
        Map<BucketName, Declaration.Bucket> buckets = index(part.buckets(), Declaration.Bucket::name);
        Map<GroupName, Declaration.Group> groups = index(part.groups(), Declaration.Group::name);
        Map<UserName, Declaration.User> users = index(part.users(), Declaration.User::name);
        Map<BucketName, Declaration.Bucket> allBuckets = index(whole.buckets(), Declaration.Bucket::name);
        Map<GroupName, Declaration.Group> allGroups = index(whole.groups(), Declaration.Group::name);
        Map<UserName, Declaration.User> allUsers = index(whole.users(), Declaration.User::name);
        grants.buckets().keySet().forEach(name -> {
            Declaration.Bucket bare = new Declaration.Bucket(
                    name, Map.of(), Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());
            if (!allBuckets.getOrDefault(name, bare).settings().containsKey(BucketSetting.POLICY)) {
                putIfChanged(buckets, name, bare, bucket -> withdraw(bucket, grants.bucketPolicy(name)));
            }
        });
        grants.groups().forEach((name, stored) -> {
            Declaration.Group bare = new Declaration.Group(name, Optional.empty(), Optional.empty());
            Declaration.Group declared = allGroups.getOrDefault(name, bare);
            putIfChanged(
                    groups,
                    name,
                    bare,
                    group -> new Declaration.Group(
                            name,
                            declared.policies().isPresent()
                                    ? group.policies()
                                    : remaining(
                                            stored.assignedPolicies(),
                                            policy -> Grant.of(Grant.Kind.GROUP_POLICY, name, policy)),
                            declared.links().isPresent()
                                    ? group.links()
                                    : remaining(
                                            GroupPlanner.linksOf(stored),
                                            dn -> Grant.of(Grant.Kind.LDAP_LINK, name, dn))));
        });
        grants.users().forEach((name, stored) -> {
            Optional<Declaration.User> declared = Optional.ofNullable(allUsers.get(name));
            // A declared user who is not in the part has been applied completely.
            if (declared.isEmpty() || users.containsKey(name)) {
                putIfChanged(
                        users,
                        name,
                        Declaration.User.bare(name),
                        user -> declared.isEmpty() && hadCredentials(stored)
                                ? disable(user, stored)
                                : withdraw(user, stored, declared.isPresent()));
            }
        });
        return part.withSubjects(
                List.copyOf(buckets.values()), List.copyOf(groups.values()), List.copyOf(users.values()));
    }

    /** Adds the changes that a declaration cannot express. Call it after {@link #addTo}. */
    Plan addTo(Plan plan) {
        return new Plan(
                Stream.of(first, plan.changes(), last).flatMap(List::stream).toList(), plan.warnings());
    }

    /** Returns the changes to the records of each declaration, given the state after the plan was executed. */
    Map<String, Change<String>> recordChanges(Grants after) {
        Set<Grant> now = after.inEffect();
        Map<String, Change<String>> changes = new TreeMap<>();
        whole.grants().forEach((name, declared) -> {
            Set<String> add = Stream.concat(declared.stream(), newMarks.stream())
                    .filter(grant ->
                            now.contains(grant) && !name.equals(after.recorded().get(grant)))
                    .map(Grant::key)
                    .collect(Collectors.toSet());
            // A declared grant that is not in effect keeps its record, which shows that it was withdrawn by hand.
            Set<String> remove = after.recorded().entrySet().stream()
                    .filter(record -> record.getValue().equals(name) || isMarkOfDeclaredUser(record.getKey()))
                    .map(Map.Entry::getKey)
                    .filter(grant -> !whole.gives(grant))
                    .filter(grant -> !now.contains(grant)
                            || abandoned.contains(grant)
                            || grant.kind() == Grant.Kind.ENABLED
                            || grant.kind() == Grant.Kind.UNBLOCKED)
                    .map(Grant::key)
                    .collect(Collectors.toSet());
            changes.put(name, new Change<>(add, remove));
        });
        return changes;
    }

    private boolean isMarkOfDeclaredUser(Grant grant) {
        return grant.isMark()
                && whole.users().stream().anyMatch(user -> user.name().value().equals(grant.holder()));
    }

    /** Also matches a clause in which the removal of a user has replaced the declared name with an id. */
    private boolean isWithdrawn(BucketName bucket, JsonNode clause) {
        Grant grant = Grant.of(Grant.Kind.STATEMENT, bucket).withClause(clause);
        String principal = PolicyText.principalOf(clause);
        boolean isId = !principal.equals("*") && !principal.startsWith("arn:");
        return PolicyText.allows(clause)
                && (withdrawn.contains(grant) || (isId && rewritten.contains(grant.withoutPrincipal())));
    }

    private Declaration.Bucket withdraw(Declaration.Bucket bucket, Optional<byte[]> stored) {
        Predicate<JsonNode> isWithdrawn = clause -> isWithdrawn(bucket.name(), clause);
        Map<BucketSetting, Optional<String>> settings = new TreeMap<>(bucket.settings());
        if (PolicyText.clauses(stored).stream().anyMatch(isWithdrawn)) {
            settings.put(
                    BucketSetting.POLICY,
                    PolicyText.without(stored, isWithdrawn).map(json -> new String(json, UTF_8)));
        }
        Optional<Boolean> publicRead = withdrawn.contains(Grant.of(Grant.Kind.PUBLIC, bucket.name()))
                ? Optional.of(false)
                : bucket.publicRead();
        return new Declaration.Bucket(
                bucket.name(), settings, publicRead, bucket.quota(), bucket.history(), bucket.prefixes());
    }

    private boolean hadCredentials(UserInfo user) {
        return user.keys().values().stream()
                        .anyMatch(key -> withdrawn.contains(Grant.ofKey(user.name(), key.credentials())))
                || user.trustRules().stream().anyMatch(rule -> withdrawn.contains(Grant.ofTrust(user.name(), rule)));
    }

    /** Disables the whole user, because the declared credentials may have been used to create further keys. */
    private Declaration.User disable(Declaration.User user, UserInfo stored) {
        Grant mark = Grant.of(Grant.Kind.DISABLED_USER, user.name());
        if (!stored.enabled()) {
            return user;
        }
        if (grants.recorded().containsKey(mark)) {
            // An operator has enabled the user since the withdrawal, and now manages the user by hand.
            withdrawn.stream()
                    .filter(grant -> grant.subject().equals(mark.subject()))
                    .forEach(abandoned::add);
            return user;
        }
        newMarks.add(mark);
        return user.withEnabled(Optional.of(false));
    }

    private Declaration.User withdraw(Declaration.User user, UserInfo stored, boolean isDeclared) {
        UserName name = user.name();
        stored.keys().values().forEach(key -> planKey(user, key));
        Grant mark = Grant.of(Grant.Kind.DISABLED_USER, name);
        boolean returns = isDeclared && isMarked(mark);
        if (user.enabled().equals(Optional.of(false))) {
            abandoned.add(mark);
        }
        return new Declaration.User(
                name,
                user.policies()
                        .or(() -> remaining(
                                        stored.policies().keySet(),
                                        policy -> Grant.of(Grant.Kind.INLINE_POLICY, name, policy))
                                .map(kept -> stored.policies().entrySet().stream()
                                        .filter(policy -> kept.contains(policy.getKey()))
                                        .collect(Collectors.toMap(
                                                Map.Entry::getKey,
                                                policy -> new String(
                                                        policy.getValue().bytes(), UTF_8))))),
                user.attachedPolicies()
                        .or(() -> remaining(
                                stored.attachedPolicies(),
                                policy -> Grant.of(Grant.Kind.ATTACHED_POLICY, name, policy))),
                user.groups()
                        .or(() -> remaining(stored.groups(), group -> Grant.of(Grant.Kind.MEMBERSHIP, name, group))),
                user.trust().or(() -> remaining(stored.trustRules(), rule -> Grant.ofTrust(name, rule))),
                user.keys(),
                user.enabled().or(() -> returns ? Optional.of(true) : Optional.empty()));
    }

    private void planKey(Declaration.User user, UserKey key) {
        Grant mark = Grant.of(Grant.Kind.DISABLED_KEY, user.name(), key.accessKey());
        if (user.keys().isEmpty() && withdrawn.contains(Grant.ofKey(user.name(), key.credentials()))) {
            newMarks.add(mark);
            first.add(enableKey(user.name(), key.accessKey(), false));
        } else if (isMarked(mark)
                && user.keys().orElse(List.of()).stream()
                        .anyMatch(listed -> listed.accessKey().equals(key.accessKey()))) {
            last.add(enableKey(user.name(), key.accessKey(), true));
        }
    }

    private static Plan.Change enableKey(UserName user, String accessKey, boolean enabled) {
        return new Plan.Change(
                UserPlanner.subject(user),
                (enabled ? "enable key " : "disable key ") + accessKey,
                cluster -> cluster.enableKey(user, accessKey, enabled),
                Optional.empty(),
                !enabled);
    }

    private boolean isMarked(Grant mark) {
        return grants.recorded().containsKey(mark) && inEffect.contains(mark);
    }

    /** Returns the stored values without the withdrawn ones, or empty if that would change nothing. */
    private <T> Optional<Set<T>> remaining(Collection<T> stored, Function<T, Grant> grantOf) {
        Set<T> kept = new HashSet<>();
        for (T value : stored) {
            Grant grant = grantOf.apply(value);
            if (!withdrawn.contains(grant)) {
                kept.add(value);
            } else if (grants.hasDeny(grant)) {
                kept.add(value);
                last.add(new Plan.Change(
                        grant.subject(),
                        "withdraw " + value,
                        cluster -> {},
                        Optional.of("It is no longer declared, but has a Deny. Declare it again, or declare "
                                + (grant.kind() == Grant.Kind.LDAP_LINK ? "ldap-dn = none" : "a list without it"))));
            }
        }
        return kept.size() == stored.size() ? Optional.empty() : Optional.of(kept);
    }

    private static <N, T> void putIfChanged(Map<N, T> subjects, N name, T bare, UnaryOperator<T> change) {
        T before = subjects.getOrDefault(name, bare);
        T after = change.apply(before);
        if (!after.equals(before)) {
            subjects.put(name, after);
        }
    }

    private static <N, T> Map<N, T> index(List<T> subjects, Function<T, N> name) {
        Map<N, T> byName = new LinkedHashMap<>();
        subjects.forEach(subject -> byName.put(name.apply(subject), subject));
        return byName;
    }
}
