package flare.admin.declare;

import flare.model.user.AccessCredentials;
import flare.model.user.UserInfo;
import flare.model.user.UserKey;
import flare.model.user.UserName;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Keeps a start or a reload from restoring public access or credentials that an operator has withdrawn. Such a grant has
 * a record, but is no longer in effect.
 */
final class ManualWithdrawals {

    private final Grants grants;
    private final Set<Grant> inEffect;
    private final List<String> warnings = new ArrayList<>();

    ManualWithdrawals(Grants grants) {
        this.grants = grants;
        this.inEffect = grants.inEffect();
    }

    Declaration removeFrom(Declaration declaration) {
        return declaration.withSubjects(
                declaration.buckets().stream().map(this::reduce).toList(),
                declaration.groups(),
                declaration.users().stream().map(this::reduce).toList());
    }

    List<String> warnings() {
        return warnings;
    }

    private Declaration.Bucket reduce(Declaration.Bucket bucket) {
        boolean staysPrivate = bucket.publicRead().orElse(false)
                && grants.bucketPolicies().containsKey(bucket.name())
                && isWithheld(Grant.of(Grant.Kind.PUBLIC, bucket.name()), "Public access to bucket " + bucket.name());
        return staysPrivate
                ? new Declaration.Bucket(
                        bucket.name(), bucket.settings(), Optional.empty(), bucket.quota(), bucket.history())
                : bucket;
    }

    private Declaration.User reduce(Declaration.User user) {
        UserName name = user.name();
        Optional<UserInfo> stored = Optional.ofNullable(grants.users().get(name));
        return new Declaration.User(
                name,
                user.policies(),
                user.attachedPolicies(),
                user.groups(),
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

    private boolean isWithheld(Grant grant, String description) {
        boolean isWithheld = grants.recorded().containsKey(grant) && !inEffect.contains(grant);
        if (isWithheld) {
            warnings.add(description + " was withdrawn by hand, and is not restored. Remove it from the declaration, or"
                    + " restore it with 'flare apply'");
        }
        return isWithheld;
    }
}
