package flare.auth.iam;

import flare.auth.iam.UserService.KeyHolder;
import flare.metadata.Query;
import flare.model.CanonicalId;
import flare.model.user.SharedPolicy;
import flare.model.user.UserInfo;
import flare.model.user.UserKey;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Reads a user together with its policies, as authentication needs it. */
final class AccountReader {

    private final IdentityStore store;
    private final SharedPolicyCache cache = new SharedPolicyCache();

    AccountReader(IdentityStore store) {
        this.store = store;
    }

    CompletionStage<Optional<KeyHolder>> findAccessKey(String accessKey) {
        return readAccount(withPolicies -> new Query.FindAccessKey(accessKey, withPolicies))
                .thenApply(found -> found.map(account -> keyHolder(account, accessKey)));
    }

    private static KeyHolder keyHolder(Query.Account account, String accessKey) {
        UserInfo user = account.user();
        UserKey key = user.key(accessKey)
                .filter(known -> known.limited() == account.keyLimit().isPresent())
                .orElseThrow(() -> new IllegalStateException("The index row of access key " + accessKey
                        + " does not match the keys of user " + user.name()));
        Restrictions restrictions = Restrictions.ofKey(account.keyLimit(), key.expires());
        return new KeyHolder(key, new Principal.User(user, account.policies(), restrictions));
    }

    CompletionStage<Optional<Principal.User>> findPrincipal(CanonicalId id) {
        return readAccount(withPolicies -> new Query.GetAccount(id, withPolicies))
                .thenApply(found -> found.map(
                        account -> new Principal.User(account.user(), account.policies(), Restrictions.NONE)));
    }

    /**
     * Reads an account and adds its cached policies. On a cache miss the whole query is repeated, so that the key, the
     * user and the policies always come from one snapshot.
     */
    private CompletionStage<Optional<Query.Account>> readAccount(
            Function<Boolean, Query<Optional<Query.Account>>> query) {
        return store.read(query.apply(false)).thenCompose(found -> {
            if (found.filter(AccountReader::hasSharedPolicies).isEmpty()) {
                return CompletableFuture.completedFuture(found);
            }
            Optional<Query.Account> cached =
                    cache.get(found.get()).map(policies -> withPolicies(found.get(), policies));
            return cached.isPresent()
                    ? CompletableFuture.completedFuture(cached)
                    : store.read(query.apply(true))
                            .thenApply(again -> again.map(account -> withPolicies(account, cache.put(account))));
        });
    }

    private static boolean hasSharedPolicies(Query.Account account) {
        return !account.user().attachedPolicies().isEmpty()
                || !account.user().groups().isEmpty();
    }

    private static Query.Account withPolicies(Query.Account account, List<SharedPolicy> policies) {
        return new Query.Account(account.user(), account.keyLimit(), account.policyVersion(), policies);
    }
}
