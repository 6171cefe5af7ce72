package flare.declare;

import static java.nio.charset.StandardCharsets.UTF_8;

import flare.metadata.FeatureLevel;
import flare.model.BucketInfo.Document;
import flare.model.user.AccessCredentials;
import flare.model.user.PolicyName;
import flare.model.user.UserInfo;
import flare.model.user.UserKey;
import flare.model.user.UserName;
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
    private final Snapshot current;
    private final List<Plan.Change> changes = new ArrayList<>();
    private final Set<String> removedKeys = new HashSet<>();

    UserPlanner(List<Declaration.User> users, Snapshot current) {
        this.users = users;
        this.current = current;
    }

    List<Plan.Change> plan() {
        // Remove keys first, so that a key can move to another user.
        users.forEach(user -> user.keys().ifPresent(keys -> removeUnlistedKeys(user.name(), keys)));
        users.forEach(this::plan);
        return changes;
    }

    /** Orders the changes so that a key works only when the user has the declared permissions. */
    private void plan(Declaration.User user) {
        UserName name = user.name();
        if (existing(name).isEmpty()) {
            add(name, "create", cluster -> cluster.createUser(name));
        }
        boolean isEnabled = existing(name).map(UserInfo::enabled).orElse(true);
        boolean wantsEnabled = user.enabled().orElse(isEnabled);
        if (isEnabled && !wantsEnabled) {
            add(name, "disable", cluster -> cluster.enableUser(name, false));
        }
        user.policies().ifPresent(policies -> planPolicies(name, policies));
        user.keys().ifPresent(keys -> planKeys(name, keys));
        if (!isEnabled && wantsEnabled) {
            add(name, "enable", cluster -> cluster.enableUser(name, true));
        }
    }

    private void removeUnlistedKeys(UserName name, List<AccessCredentials> listed) {
        for (UserKey key : keys(name).values()) {
            if (key.declared()
                    && listed.stream().noneMatch(other -> other.accessKey().equals(key.accessKey()))) {
                removedKeys.add(key.accessKey());
                add(name, "remove key " + key.accessKey(), cluster -> cluster.removeKey(name, key.accessKey()));
            }
        }
    }

    private void planKeys(UserName name, List<AccessCredentials> listed) {
        long count = keys(name).keySet().stream()
                .filter(key -> !removedKeys.contains(key))
                .count();
        List<Plan.Change> conflicting = new ArrayList<>();
        for (AccessCredentials key : listed) {
            UserKey old = keys(name).get(key.accessKey());
            boolean hasSameSecret = old != null && old.credentials().equals(key);
            if (old == null) {
                count++;
            } else if (hasSameSecret && old.declared()) {
                continue;
            }
            String action = old == null ? "add key " : hasSameSecret ? "adopt key " : "replace the secret of key ";
            Optional<String> conflict = keyConflict(name, key.accessKey(), old == null && count > UserInfo.MAX_KEYS);
            List<Plan.Change> target = conflict.isPresent() ? conflicting : changes;
            target.add(new Plan.Change(
                    subject(name), action + key.accessKey(), cluster -> cluster.declareKey(name, key), conflict));
        }
        // A conflict stops the user's later changes, and must not delay the replacement of another key's secret.
        changes.addAll(conflicting);
    }

    private Optional<String> keyConflict(UserName name, String accessKey, boolean exceedsLimit) {
        UserName holder = current.keyHolders().getOrDefault(accessKey, name);
        if (!holder.equals(name) && !removedKeys.contains(accessKey)) {
            return Optional.of("The key belongs to user " + holder + ". Choose another access key, or run 'flare user "
                    + "key remove " + holder + " " + accessKey + "'");
        }
        if (exceedsLimit) {
            return Optional.of("The user would have more than " + UserInfo.MAX_KEYS + " keys. Remove one first");
        }
        if (current.featureLevel() < FeatureLevel.DECLARED_KEYS) {
            return Optional.of("Declared keys need feature level " + FeatureLevel.DECLARED_KEYS
                    + ", but the cluster is at level " + current.featureLevel() + ". " + FeatureLevel.HOW_TO_RAISE);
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
                additions.add(change(name, action, cluster -> cluster.setPolicy(name, policy, Optional.of(json))));
            }
        }
        for (PolicyName policy : old.keySet()) {
            if (!listed.containsKey(policy)) {
                removals.add(change(
                        name, "remove policy " + policy, cluster -> cluster.setPolicy(name, policy, Optional.empty())));
            }
        }
        // Add first if the limits allow it, so that a renamed policy applies without a gap.
        boolean fits =
                listed.size() + removals.size() <= UserInfo.MAX_POLICIES && peakBytes <= UserInfo.MAX_ALL_POLICY_BYTES;
        changes.addAll(fits ? additions : removals);
        changes.addAll(fits ? removals : additions);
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

    private static Plan.Change change(UserName name, String action, Consumer<Cluster> step) {
        return new Plan.Change(subject(name), action, step, Optional.empty());
    }

    static String subject(UserName name) {
        return "user " + name;
    }
}
