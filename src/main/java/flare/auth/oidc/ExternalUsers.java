package flare.auth.oidc;

import flare.auth.iam.UserService;
import flare.model.CanonicalId;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.user.ExternalLogin;
import flare.model.user.ProviderGrants;
import flare.model.user.UserInfo;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Creates and updates the users of people from a provider. A user is found only by provider and subject. */
final class ExternalUsers {

    private final UserService users;

    ExternalUsers(UserService users) {
        this.users = users;
    }

    /**
     * Completes a login in the browser, whose claims are all that the provider knows. Returns the user with the groups
     * and policies of these claims. Fails with DENIED if the user has no permissions.
     */
    CompletionStage<UserInfo> logIn(Providers.Verified token) {
        return find(token)
                .thenCompose(known -> checkPerson(token, known)
                        .thenCompose(checked -> store(ClaimMapping.ofBrowserLogin(token), known)));
    }

    /**
     * Works like {@link #logIn} for a token that was sent to STS. Many providers leave claims out of such tokens, so a
     * missing claim must not change the user. It must not confirm earlier permissions either, because some providers
     * omit the claim when a person has lost all groups.
     */
    CompletionStage<UserInfo> logInWithToken(Providers.Verified token) {
        return findUnlessRemoved(token)
                .thenCompose(known -> checkPerson(token, known).thenCompose(checked -> storeToken(token, known)))
                // The cutoffs are read again, because the sessions may have been ended during the login.
                .thenCompose(user -> TokenAge.of(token, Optional.of(user), users)
                        .thenAccept(TokenAge::requireNotRevoked)
                        .thenApply(checked -> user));
    }

    /** Rejects a removed person's earlier token before the login writes to the Raft log. */
    private CompletionStage<Optional<UserInfo>> findUnlessRemoved(Providers.Verified token) {
        return find(token)
                .thenCompose(known -> known.isPresent()
                        ? CompletableFuture.completedFuture(known)
                        : TokenAge.of(token, known, users)
                                .thenAccept(TokenAge::requireNotRevoked)
                                .thenCompose(checked -> TokenAge.sinceRemoval(token, users))
                                .thenAccept(TokenAge::requireNotRevoked)
                                .thenApply(checked -> known));
    }

    private CompletionStage<Void> checkPerson(Providers.Verified token, Optional<UserInfo> known) {
        known.ifPresent(user -> ProviderChanges.requireSamePerson(token, user));
        return known.isEmpty() ? checkFirstLogin(token) : CompletableFuture.allOf();
    }

    /**
     * Rejects a person without access before the login is submitted. Anyone may have an account at a public provider, and
     * must not be able to write to the Raft log.
     */
    private CompletionStage<Void> checkFirstLogin(Providers.Verified token) {
        ClaimMapping mapping = ClaimMapping.ofBrowserLogin(token);
        ExternalLogin login = mapping.toLogin(newId(), false);
        return users.policies()
                .containsAny(new ProviderGrants(login.policies(), login.groups()))
                .thenCompose(hasGrants -> {
                    if (!hasGrants) {
                        throw noPermissions(mapping);
                    }
                    return rejectUnconfirmedDenies(mapping, Optional.empty());
                })
                .thenCompose(checked ->
                        token.provider().changes().rejectRenaming(token.claims().subject(), users))
                .thenCompose(checked -> rejectDisabledLocalUser(login));
    }

    /** Declaring a person as disabled before the first login creates a local user with that name. */
    private CompletionStage<Void> rejectDisabledLocalUser(ExternalLogin login) {
        return users.find(login.profile().name())
                .thenAccept(holder ->
                        holder.filter(user -> user.origin().isEmpty()).ifPresent(ExternalUsers::requireEnabled));
    }

    private CompletionStage<UserInfo> storeToken(Providers.Verified token, Optional<UserInfo> existing) {
        return TokenAge.of(token, existing, users).thenCompose(age -> {
            ClaimMapping mapping = ClaimMapping.ofToken(token, existing, age);
            existing.ifPresentOrElse(user -> rejectOmissions(mapping, user), age::requireNotRevoked);
            return store(mapping, existing).thenCompose(user -> requireClaimedDenies(mapping, user));
        });
    }

    private CompletionStage<Optional<UserInfo>> find(Providers.Verified token) {
        return users.findByOrigin(token.provider().name(), token.claims().subject());
    }

    private static void rejectOmissions(ClaimMapping mapping, UserInfo user) {
        mapping.omittedClaims(user.providerGrants()).stream().findFirst().ifPresent(claim -> {
            String advice = mapping.explainOmission(claim)
                    .orElse("Request a token with that claim. If the provider has withdrawn these permissions,"
                            + " log in to the console once, or ask an administrator to remove them in Flare");
            throw denied("The token lacks the claim '" + claim + "', from which user " + user.name()
                    + " has permissions. " + advice);
        });
    }

    private CompletionStage<UserInfo> store(ClaimMapping mapping, Optional<UserInfo> existing) {
        return rejectUnconfirmedDenies(mapping, existing)
                .thenCompose(checked -> existing.map(
                                user -> unlessSuperseded(mapping, user, () -> update(mapping, user)))
                        .orElseGet(() -> create(mapping)))
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(translate(failure, mapping)))
                .thenApply(user -> {
                    requireEnabled(user);
                    if (!user.hasPermissions()) {
                        throw noPermissions(mapping);
                    }
                    return user;
                });
    }

    /**
     * Fails if a claim that the provider has withheld could select a Deny. The user then keeps the groups and policies
     * that have a Deny, and loses the other unconfirmed ones, so that existing keys gain no access.
     */
    private CompletionStage<Void> rejectUnconfirmedDenies(ClaimMapping mapping, Optional<UserInfo> existing) {
        return UnconfirmedDenies.find(mapping, existing, users.policies()).thenCompose(denies -> {
            if (denies.equals(ProviderGrants.NONE)) {
                return CompletableFuture.allOf();
            }
            CompletionStage<?> withdrawn = CompletableFuture.allOf();
            if (existing.isPresent()) {
                ExternalLogin withdrawal =
                        mapping.toWithdrawal(newId(), existing.get().providerGrants(), denies);
                withdrawn = unlessSuperseded(mapping, existing.get(), () -> users.logInExternal(withdrawal));
            }
            return withdrawn.thenRun(() -> {
                throw denied("Cannot determine whether a Deny applies to you. " + mapping.describePermissionClaims());
            });
        });
    }

    /** A token that is too old to add groups or policies must not get a session that lacks their Deny. */
    private CompletionStage<UserInfo> requireClaimedDenies(ClaimMapping mapping, UserInfo user) {
        return UnconfirmedDenies.existIn(mapping.unappliedGrants(user), users.policies())
                .thenApply(lacksDeny -> {
                    if (lacksDeny) {
                        throw denied("The token names a group or policy with a Deny, but is too old to add it to user "
                                + user.name() + ". Request a new token, or log in to the console");
                    }
                    return user;
                });
    }

    private CompletionStage<UserInfo> create(ClaimMapping mapping) {
        CanonicalId id = newId();
        ExternalLogin login = mapping.toLogin(id, false);
        return users.logInExternal(login)
                .exceptionallyCompose(failure -> FlareException.hasFault(failure, Fault.USER_ALREADY_EXISTS)
                        ? rejectDisabledLocalUser(login)
                                .thenCompose(checked -> users.logInExternal(mapping.toLogin(id, true)))
                        : CompletableFuture.failedFuture(failure));
    }

    /** Skips the step for a token that is older than the last login. The state machine also checks that. */
    private static CompletionStage<UserInfo> unlessSuperseded(
            ClaimMapping mapping, UserInfo user, Supplier<CompletionStage<UserInfo>> step) {
        return mapping.isOlderThan(user.origin().orElseThrow().issuedMillis())
                ? CompletableFuture.completedFuture(user)
                : step.get();
    }

    /** A login that grants too many policies or groups fails, but still removes those that it no longer grants. */
    private CompletionStage<UserInfo> update(ClaimMapping mapping, UserInfo user) {
        // The id is new, because the login creates another user if this one is removed in the meantime.
        CanonicalId id = newId();
        ExternalLogin withdrawal = mapping.toWithdrawal(id, user.providerGrants(), ProviderGrants.NONE);
        if (mapping.mayOnlyRemove()) {
            return users.logInExternal(withdrawal);
        }
        return CompletableFuture.completedFuture(mapping)
                .thenCompose(claims -> users.logInExternal(claims.toLogin(id, false)))
                .exceptionallyCompose(failure -> isOverLimit(failure)
                        ? users.logInExternal(withdrawal).thenCompose(done -> CompletableFuture.failedFuture(failure))
                        : CompletableFuture.failedFuture(failure));
    }

    /** Returns true if the login has too many groups or policies for one command or for one user. */
    private static boolean isOverLimit(Throwable failure) {
        return FlareException.unwrap(failure) instanceof OidcException
                || FlareException.hasFault(failure, Fault.LIMIT_EXCEEDED);
    }

    private static CanonicalId newId() {
        return CanonicalId.random(new SecureRandom());
    }

    static void requireEnabled(UserInfo user) {
        if (!user.enabled()) {
            throw denied("User " + user.name() + " is disabled");
        }
    }

    private static Throwable translate(Throwable failure, ClaimMapping mapping) {
        if (FlareException.hasFault(failure, Fault.PRECONDITION_FAILED)) {
            return denied("Your user was removed, and the token's claim iat does not show a later time. Request a new"
                    + " token, or log in to the console");
        }
        if (FlareException.hasFault(failure, Fault.NO_SUCH_USER)) {
            return denied("Your user was removed during the login");
        }
        return FlareException.hasFault(failure, Fault.ACCESS_DENIED) ? noPermissions(mapping) : failure;
    }

    private static OidcException noPermissions(ClaimMapping mapping) {
        return denied("Your account has no permissions on this server. " + mapping.describePermissionClaims()
                + " Ask an administrator to map one of your groups to a group that exists in Flare, or to"
                + " give you a policy."
                + (mapping.mayBeOutdated() ? " If permissions were withdrawn, only a newer token restores them." : ""));
    }

    private static OidcException denied(String message) {
        return new OidcException(OidcException.Kind.DENIED, message);
    }
}
