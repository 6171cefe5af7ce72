package flare.admin.declare;

import static java.nio.charset.StandardCharsets.UTF_8;

import flare.admin.doctor.ProviderNameCheck;
import flare.config.oidc.OidcSettings;
import flare.model.BucketInfo.Document;
import flare.model.user.Change;
import flare.model.user.KeyOptions;
import flare.model.user.PolicyName;
import flare.model.user.TrustRule;
import flare.model.user.UserInfo;
import flare.model.user.UserKey;
import flare.model.user.UserName;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** Computes the changes to the declared users. */
final class UserPlanner {

    private final List<Declaration.User> users;
    private final GroupPlanner groups;
    private final Snapshot current;
    private final OidcSettings oidc;
    private final List<Plan.Change> changes = new ArrayList<>();
    private final Set<String> removedKeys = new HashSet<>();

    UserPlanner(List<Declaration.User> users, GroupPlanner groups, Snapshot current, OidcSettings oidc) {
        this.oidc = oidc;
        this.groups = groups;
        this.users = users;
        this.current = current;
    }

    List<Plan.Change> plan() {
        // Remove keys first, so that a key can move to another user.
        users.forEach(user -> user.keys().ifPresent(keys -> removeUnlistedKeys(user.name(), keys)));
        users.forEach(this::plan);
        return changes;
    }

    /** Returns a warning for each provider that a declared trust rule names but that is not configured. */
    List<String> warnings() {
        return users.stream()
                .flatMap(user -> user.trust().orElse(Set.of()).stream())
                .flatMap(rule -> oidc.trustWarning(rule.provider()).stream())
                .distinct()
                .toList();
    }

    /** Returns a warning for each local user without credentials whose name looks like that of a provider's user. */
    List<String> nameWarnings() {
        return users.stream()
                .filter(user -> user.keys().isEmpty() && user.trust().isEmpty())
                .map(Declaration.User::name)
                .filter(name -> existing(name)
                        .map(ProviderNameCheck::isLocalWithoutCredentials)
                        .orElse(true))
                .flatMap(name -> ProviderNameCheck.describe(name, oidc).stream())
                .map(finding -> finding.subject() + " " + finding.value() + ". " + finding.wayOut())
                .toList();
    }

    /** Orders the changes so that a key or a trust rule works only when the user has the declared permissions. */
    private void plan(Declaration.User user) {
        UserName name = user.name();
        if (existing(name).isEmpty()) {
            add(name, "create", cluster -> cluster.createUser(name));
        }
        boolean isEnabled = existing(name).map(UserInfo::enabled).orElse(true);
        boolean wantsEnabled = user.enabled().orElse(isEnabled);
        if (isEnabled && !wantsEnabled) {
            revoke(name, "disable", cluster -> cluster.enableUser(name, false));
        }
        List<TrustRule> rules = existing(name).map(UserInfo::trustRules).orElse(List.of());
        Change<TrustRule> trust =
                user.trust().map(wanted -> Change.between(rules, wanted)).orElse(Change.none());
        for (TrustRule rule : trust.remove()) {
            revoke(
                    name,
                    "remove " + describe(rule),
                    cluster -> cluster.changeTrustRules(name, Change.removing(List.of(rule))));
        }
        // Attach first, so that a policy can move from inline to attached without a gap.
        groups.planMember(user, existing(name)).ifPresent(changes::add);
        user.policies().ifPresent(policies -> planPolicies(name, policies));
        user.keys().ifPresent(keys -> planKeys(name, keys));
        for (TrustRule rule : trust.add()) {
            changes.add(new Plan.Change(
                    subject(name),
                    "add " + describe(rule),
                    cluster -> cluster.changeTrustRules(name, Change.adding(List.of(rule))),
                    oidc.trustError(rule)));
        }
        if (!isEnabled && wantsEnabled) {
            add(name, "enable", cluster -> cluster.enableUser(name, true));
        }
    }

    private static String describe(TrustRule rule) {
        return "trust rule for " + rule.provider() + " " + rule.claims();
    }

    private void removeUnlistedKeys(UserName name, List<Declaration.Key> listed) {
        for (UserKey key : keys(name).values()) {
            if (key.declared()
                    && listed.stream().noneMatch(other -> other.accessKey().equals(key.accessKey()))) {
                removedKeys.add(key.accessKey());
                revoke(name, "remove key " + key.accessKey(), cluster -> cluster.removeKey(name, key.accessKey()));
            }
        }
    }

    private void planKeys(UserName name, List<Declaration.Key> listed) {
        long count = keys(name).keySet().stream()
                .filter(key -> !removedKeys.contains(key))
                .count();
        List<Plan.Change> conflicting = new ArrayList<>();
        for (Declaration.Key key : listed) {
            UserKey old = keys(name).get(key.accessKey());
            KeyOptions before = old == null ? KeyOptions.NONE : options(old);
            KeyOptions after = key.applyTo(before);
            boolean hasSameSecret = old != null && old.credentials().equals(key.credentials());
            boolean hasSameOptions = after.equals(before);
            if (old == null) {
                count++;
            } else if (hasSameSecret && hasSameOptions && old.declared()) {
                continue;
            }
            boolean revokes = old != null && addsNoAccess(before, after);
            if (old != null
                    && !hasSameSecret
                    && !revokes
                    && keyConflict(name, key.accessKey(), 0).isEmpty()) {
                // The old secret may have leaked, so only the new options wait for the user's other changes.
                revoke(
                        name,
                        "replace the secret of key " + key.accessKey(),
                        cluster -> cluster.declareKey(name, key.credentials()));
                hasSameSecret = true;
            }
            String action = old == null
                    ? "add key "
                    : !hasSameSecret ? "replace the secret of key " : old.declared() ? "update key " : "adopt key ";
            Optional<String> conflict = keyConflict(name, key.accessKey(), old == null ? count : 0);
            // The command without options keeps the stored ones.
            Consumer<Cluster> step = hasSameOptions
                    ? cluster -> cluster.declareKey(name, key.credentials())
                    : cluster -> cluster.declareKey(name, key.credentials(), after);
            List<Plan.Change> target = conflict.isPresent() ? conflicting : changes;
            target.add(new Plan.Change(
                    subject(name), action + key.accessKey() + describe(before, after), step, conflict, revokes));
        }
        // A conflict stops the user's later changes, and must not delay those to other keys.
        changes.addAll(conflicting);
    }

    private static boolean addsNoAccess(KeyOptions before, KeyOptions after) {
        return (before.limit().isEmpty() || before.limit().equals(after.limit()))
                && !after.expires().orElse(Instant.MAX).isAfter(before.expires().orElse(Instant.MAX));
    }

    private KeyOptions options(UserKey key) {
        return new KeyOptions(
                key.name(),
                key.expires(),
                Optional.ofNullable(current.keyLimits().get(key.accessKey())));
    }

    private static String describe(KeyOptions before, KeyOptions after) {
        List<String> parts = new ArrayList<>();
        if (!after.name().equals(before.name())) {
            parts.add("name " + after.name().orElseThrow());
        }
        if (!after.expires().equals(before.expires())) {
            parts.add("expires " + after.expires().map(Instant::toString).orElse("never"));
        }
        if (!after.limit().equals(before.limit())) {
            parts.add(after.limit().isPresent() ? "new limit" : "no limit");
        }
        return parts.isEmpty() ? "" : " (" + String.join(", ", parts) + ")";
    }

    /** @param count the user's number of keys after adding this one, or 0 if the key is not new */
    private Optional<String> keyConflict(UserName name, String accessKey, long count) {
        UserName holder = current.keyHolders().getOrDefault(accessKey, name);
        if (!holder.equals(name) && !removedKeys.contains(accessKey)) {
            return Optional.of("The key belongs to user " + holder + ". Choose another access key, or run 'flare user "
                    + "key remove " + holder + " " + accessKey + "'");
        }
        if (existing(name).flatMap(UserInfo::origin).isPresent()) {
            return Optional.of("The user logs in through an identity provider, so its keys cannot be"
                    + " declared. Use 'flare user key add', or declare another user");
        }
        if (count > UserInfo.MAX_KEYS) {
            return Optional.of("The user would have more than " + UserInfo.MAX_KEYS + " keys. Remove one first");
        }
        return Optional.empty();
    }

    private void planPolicies(UserName name, Map<PolicyName, String> listed) {
        Map<PolicyName, Document> old = existing(name).map(UserInfo::policies).orElse(Map.of());
        List<Plan.Change> additions = new ArrayList<>();
        List<Plan.Change> removals = new ArrayList<>();
        int peakBytes =
                old.values().stream().mapToInt(policy -> policy.bytes().length).sum();
        for (Map.Entry<PolicyName, String> entry : listed.entrySet()) {
            PolicyName policy = entry.getKey();
            byte[] json = entry.getValue().getBytes(UTF_8);
            Document stored = old.get(policy);
            if (stored == null || !PolicyText.same(stored.bytes(), json)) {
                peakBytes += Math.max(0, json.length - (stored == null ? 0 : stored.bytes().length));
                String action = (stored == null ? "add policy " : "replace policy ") + policy;
                additions.add(setPolicy(name, action, policy, Optional.of(json)));
            }
        }
        for (PolicyName policy : old.keySet()) {
            if (!listed.containsKey(policy)) {
                removals.add(setPolicy(name, "remove policy " + policy, policy, Optional.empty()));
            }
        }
        // Add first if the limits allow it, so that a renamed policy applies without a gap.
        boolean fits =
                listed.size() + removals.size() <= UserInfo.MAX_POLICIES && peakBytes <= UserInfo.MAX_ALL_POLICY_BYTES;
        changes.addAll(fits ? additions : removals);
        changes.addAll(fits ? removals : additions);
    }

    private Plan.Change setPolicy(UserName name, String action, PolicyName policy, Optional<byte[]> json) {
        Optional<byte[]> stored =
                existing(name).map(user -> user.policies().get(policy)).map(Document::bytes);
        return change(name, action, cluster -> cluster.setPolicy(name, policy, json))
                .orNarrow("policy " + policy, stored, json, (cluster, left) -> cluster.setPolicy(name, policy, left));
    }

    private Optional<UserInfo> existing(UserName name) {
        return Optional.ofNullable(current.users().get(name));
    }

    private Map<String, UserKey> keys(UserName name) {
        return existing(name).map(UserInfo::keys).orElse(Map.of());
    }

    private void add(UserName name, String action, Consumer<Cluster> step) {
        changes.add(change(name, action, step));
    }

    private void revoke(UserName name, String action, Consumer<Cluster> step) {
        changes.add(new Plan.Change(subject(name), action, step, Optional.empty(), true));
    }

    private static Plan.Change change(UserName name, String action, Consumer<Cluster> step) {
        return new Plan.Change(subject(name), action, step, Optional.empty());
    }

    static String subject(UserName name) {
        return "user " + name;
    }
}
