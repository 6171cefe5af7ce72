package flare.s3.authz;

import flare.auth.iam.UserService;
import flare.auth.policy.Acl;
import flare.auth.policy.Grant;
import flare.auth.policy.Grantee;
import flare.auth.policy.Policy;
import flare.config.S3Settings;
import flare.model.CanonicalId;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.user.UserName;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/** Checks that the users in an ACL or policy exist, so that a user created later cannot inherit a grant. */
public final class Grantees {

    private final UserService users;
    private final String rootId;

    public Grantees(UserService users, S3Settings settings) {
        this.users = users;
        this.rootId = settings.rootId();
    }

    /**
     * Checks that all grantees exist, and returns the ACL as it is stored, with root's id replaced by the empty string.
     * Fails with INVALID_ARGUMENT for an unknown id.
     */
    public CompletionStage<Acl> requireExisting(Acl acl) {
        if (!(acl instanceof Acl.Granted granted)) {
            return CompletableFuture.completedFuture(acl);
        }
        Set<String> ids = new HashSet<>();
        for (Grant grant : granted.list()) {
            if (grant.grantee() instanceof Grantee.User user && !user.id().equals(rootId)) {
                ids.add(user.id());
            }
        }
        return requireIds(ids, Fault.INVALID_ARGUMENT)
                .thenApply(known -> new Acl.Granted(granted.list().stream()
                        .map(grant -> grant.grantee().equals(new Grantee.User(rootId))
                                ? new Grant(new Grantee.User(""), grant.permission())
                                : grant)
                        .toList()));
    }

    private CompletionStage<Void> requireIds(Set<String> ids, Fault fault) {
        for (String id : ids) {
            if (!CanonicalId.isValid(id)) {
                throw unknownUser(fault, id);
            }
        }
        return users.names(ids.stream().map(CanonicalId::new).collect(Collectors.toSet()))
                .thenAccept(found -> ids.stream()
                        .filter(id -> !found.containsKey(new CanonicalId(id)))
                        .findAny()
                        .ifPresent(id -> {
                            throw unknownUser(fault, id);
                        }));
    }

    private static FlareException unknownUser(Fault fault, String id) {
        return new FlareException(fault, "No user has the id '" + id + "'");
    }

    /**
     * Fails with MALFORMED_ACCESS_POLICY if the bucket policy names a user that does not exist. A removed user whom the
     * stored policy names is accepted, so that such a policy can still be edited.
     */
    public CompletionStage<Void> requireExisting(Policy policy, Optional<Policy> stored) {
        Set<String> ids = new HashSet<>(policy.userIds());
        ids.removeAll(Set.of(rootId, ""));
        ids.removeAll(stored.map(Policy::userIds).orElse(Set.of()));
        Set<String> storedNames = stored.map(Policy::userNames).orElse(Set.of());
        Set<UserName> names = policy.userNames().stream()
                .filter(name -> !storedNames.contains(name))
                .map(UserName::new)
                .collect(Collectors.toSet());
        return requireIds(ids, Fault.MALFORMED_ACCESS_POLICY)
                .thenCompose(known -> users.existing(names))
                .thenAccept(known -> names.stream()
                        .filter(name -> !known.contains(name))
                        .findAny()
                        .ifPresent(name -> {
                            throw new FlareException(
                                    Fault.MALFORMED_ACCESS_POLICY,
                                    "Invalid principal in policy: user '" + name + "' does not exist");
                        }));
    }
}
