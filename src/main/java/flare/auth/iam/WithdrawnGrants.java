package flare.auth.iam;

import flare.metadata.WorkerCursor;
import flare.model.CanonicalId;
import flare.model.user.GroupName;
import flare.model.user.PolicyName;
import flare.model.user.ProviderGrants;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;

/** Stores when an administrator last withdrew each policy and group from a user, for {@link LoginRepair}. */
record WithdrawnGrants(CursorStore cursors) {

    private static final String MILLIS = "millis";

    CompletionStage<Void> record(CanonicalId user, ProviderGrants grants, long millis) {
        CompletionStage<Void> all = CompletableFuture.allOf();
        for (String key : Stream.concat(
                        grants.policies().stream().map(policy -> key(user, policy)),
                        grants.groups().stream().map(group -> key(user, group)))
                .toList()) {
            all = all.thenCompose(previous -> cursors.save(key, new WorkerCursor("", Map.of(MILLIS, millis))));
        }
        return all;
    }

    /** Returns the subset of {@code grants} that was withdrawn at or after the given time. */
    CompletionStage<ProviderGrants> findSince(CanonicalId user, ProviderGrants grants, long millis) {
        return findSince(grants.policies(), policy -> key(user, policy), millis)
                .thenCombine(findSince(grants.groups(), group -> key(user, group), millis), ProviderGrants::new);
    }

    private <N> CompletionStage<Set<N>> findSince(Set<N> names, Function<N, String> key, long millis) {
        CompletionStage<Set<N>> result = CompletableFuture.completedFuture(new HashSet<>());
        for (N name : names) {
            result = result.thenCombine(cursors.read(key.apply(name)), (found, stored) -> {
                if (stored.number(MILLIS) >= millis) {
                    found.add(name);
                }
                return found;
            });
        }
        return result;
    }

    private static String key(CanonicalId user, PolicyName policy) {
        return "policy/" + user.value() + "/" + policy.value();
    }

    private static String key(CanonicalId user, GroupName group) {
        return "group/" + user.value() + "/" + group.value();
    }
}
