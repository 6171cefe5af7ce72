package flare.auth.iam;

import flare.metadata.FeatureLevel;
import flare.metadata.Query;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.user.Change;
import flare.model.user.ExternalIdentity;
import flare.model.user.ExternalLogin;
import flare.model.user.PolicyName;
import flare.model.user.UserInfo;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Handles logins with a token that need not write the user's row. Below {@link FeatureLevel#REVOCATIONS}, the state machine applies
 * every login, so a client that keeps logging in would otherwise undo a concurrent removal of its user, group or policy.
 */
record UnchangedLogins(IdentityStore store, RevocationRecords revocations) {

    /** Returns true for a token login below level 12 that would change nothing except the issue time. */
    CompletionStage<Boolean> canSkip(ExternalLogin login, UserInfo user) {
        if (!login.source().mayBeOutdated() || !keepsEverything(login, user)) {
            return CompletableFuture.completedFuture(false);
        }
        return revocations
                .areNeeded()
                .thenCompose(needed -> needed ? addsNothing(login, user) : CompletableFuture.completedFuture(false));
    }

    /** Records the issue time, and returns the current user. Fails with PRECONDITION_FAILED if the user has been removed. */
    CompletionStage<UserInfo> skip(ExternalLogin login, UserInfo user) {
        return revocations
                .recordLogin(user, login.identity().issuedMillis())
                .thenCompose(recorded -> store.read(new Query.GetUser(user.id())))
                .thenApply(found -> found.orElseThrow(
                        () -> new FlareException(Fault.PRECONDITION_FAILED, "The user was removed during the login")));
    }

    /**
     * Records a cutoff if the login removes a group or policy, and returns the login to submit.
     *
     * <p>A token without an issue time keeps the time of the last login, even if that login was skipped. The token of that
     * login is therefore not superseded, and the cutoff must cover it.
     */
    CompletionStage<ExternalLogin> prepareWrite(ExternalLogin login, UserInfo user) {
        ExternalIdentity identity = login.identity();
        if (login.source() != ExternalLogin.Source.UNDATED_TOKEN || identity.issuedMillis() == 0) {
            return keepsGrants(login, user)
                    ? CompletableFuture.completedFuture(login)
                    : revocations
                            .recordReducingLogin(user, identity.issuedMillis())
                            .thenApply(done -> login);
        }
        CompletionStage<Void> recorded = keepsGrants(login, user)
                ? CompletableFuture.allOf()
                : revocations.record(user.id(), RevocationRecords.Kind.WITHDRAWAL);
        return recorded.thenCompose(done -> revocations.findLastLogin(user)).thenApply(millis -> {
            Map<String, String> claims = new HashMap<>(identity.claims());
            claims.put(ExternalIdentity.ISSUED_AT, Long.toString(millis / 1000));
            return new ExternalLogin(
                    login.profile(),
                    new ExternalIdentity(identity.provider(), identity.subject(), claims),
                    login.policies(),
                    login.groups(),
                    login.source());
        });
    }

    private static boolean keepsEverything(ExternalLogin login, UserInfo user) {
        ExternalIdentity stored = user.origin().orElseThrow();
        return (stored.issuedMillis() > 0 || login.identity().issuedMillis() == 0)
                && undatedClaims(stored).equals(undatedClaims(login.identity()))
                && login.profile().displayName().equals(user.profile().displayName())
                && login.profile().email().equals(user.profile().email())
                && keepsGrants(login, user);
    }

    private static boolean keepsGrants(ExternalLogin login, UserInfo user) {
        return login.policies().containsAll(user.providerGrants().policies())
                && login.groups().containsAll(user.providerGrants().groups());
    }

    private static Map<String, String> undatedClaims(ExternalIdentity identity) {
        Map<String, String> claims = new HashMap<>(identity.claims());
        claims.remove(ExternalIdentity.ISSUED_AT);
        return claims;
    }

    /** Claims often have names that do not exist here, and a login ignores them. */
    private CompletionStage<Boolean> addsNothing(ExternalLogin login, UserInfo user) {
        Set<PolicyName> policies =
                Change.between(user.attachedPolicies(), login.policies()).add();
        if (policies.stream().anyMatch(PolicyName::isBuiltin)) {
            return CompletableFuture.completedFuture(false);
        }
        return noneExists(policies, Query.GetPolicy::new)
                .thenCombine(
                        noneExists(Change.between(user.groups(), login.groups()).add(), Query.GetGroup::new),
                        Boolean::logicalAnd);
    }

    private <N, T> CompletionStage<Boolean> noneExists(Set<N> names, Function<N, Query<Optional<T>>> query) {
        CompletionStage<Boolean> result = CompletableFuture.completedFuture(true);
        for (N name : names) {
            result = result.thenCompose(none -> none
                    ? store.read(query.apply(name)).thenApply(Optional::isEmpty)
                    : CompletableFuture.completedFuture(false));
        }
        return result;
    }
}
