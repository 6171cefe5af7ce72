package flare.auth.oidc;

import flare.auth.iam.UserService;
import flare.auth.iam.UserService.TokenCutoffs;
import flare.model.user.ExternalIdentity;
import flare.model.user.UserInfo;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Compares the issue time of a token with the revocations of its user, so that an earlier token cannot undo them. */
record TokenAge(long issuedMillis, boolean isEstimated, TokenCutoffs cutoffs) {

    private static final Duration MIN_ASSUMED_LIFETIME = Duration.ofDays(1);

    /** @param user the user as whom the token acts, or empty before a person's first login */
    static CompletionStage<TokenAge> of(Providers.Verified token, Optional<UserInfo> user, UserService users) {
        return of(
                token,
                findIssueTime(token, user.isPresent(), users),
                users.findTokenCutoffs(token.provider().name(), token.claims().subject(), user));
    }

    /** Compares the token with the removal of the subject's former user, if there was one. */
    static CompletionStage<TokenAge> sinceRemoval(Providers.Verified token, UserService users) {
        return of(
                token,
                findIssueTime(token, false, users),
                users.findRemovalCutoffs(token.provider().name(), token.claims().subject()));
    }

    private static CompletionStage<TokenAge> of(
            Providers.Verified token, CompletionStage<Instant> issueTime, CompletionStage<TokenCutoffs> revocations) {
        return issueTime.thenCombine(
                revocations,
                (issued, cutoffs) -> new TokenAge(
                        Math.max(1, issued.toEpochMilli()),
                        token.claims().time(ExternalIdentity.ISSUED_AT).isEmpty(),
                        cutoffs));
    }

    boolean mayAddGrants() {
        return !isUndatedAfterRevocation() && issuedMillis > cutoffs.grantMillis();
    }

    /** Throws DENIED unless the token may get a session, which must be signed with the secret of the checked user row. */
    void requireNotRevoked() {
        if (isUndatedAfterRevocation()) {
            throw new OidcException(
                    OidcException.Kind.DENIED,
                    "The token has no valid claim iat, so it may have been issued before the user's sessions were ended"
                            + " or the user was removed. Configure the provider to send iat, and check its clock");
        }
        if (issuedMillis <= cutoffs.sessionMillis()) {
            throw new OidcException(
                    OidcException.Kind.DENIED,
                    "The token's claim iat does not show a time after " + Instant.ofEpochMilli(cutoffs.sessionMillis())
                            + ". Up to a minute before that time, the user's sessions were ended, the user was removed or created, or Flare was upgraded."
                            + (isEstimated
                                    ? " Request a new token in a day, or configure the provider to send iat"
                                    : " Request a new token after that time"));
        }
    }

    /** No estimate can distinguish an old token that was never used from a new one. */
    private boolean isUndatedAfterRevocation() {
        return isEstimated && cutoffs.isRevoked();
    }

    /**
     * Estimates a missing issue time from the longest lifetime that the subject's undated tokens have shown. The estimate
     * is never later than the token's first use. Without it, an upgrade alone would lock users out.
     */
    private static CompletionStage<Instant> findIssueTime(
            Providers.Verified token, boolean hasUser, UserService users) {
        Optional<Instant> issued = token.claims().time(ExternalIdentity.ISSUED_AT);
        if (issued.isPresent()) {
            return CompletableFuture.completedFuture(issued.get());
        }
        Instant expiry = token.claims().time("exp").orElseThrow();
        Duration remaining = Duration.between(token.provider().now(), expiry);
        Duration own = Collections.max(List.of(remaining, MIN_ASSUMED_LIFETIME));
        // Anyone may have an account at a public provider, and must not be able to write to the Raft log.
        Duration toStore = hasUser && own.compareTo(MIN_ASSUMED_LIFETIME) > 0 ? own : Duration.ZERO;
        return users.raiseTokenLifetime(token.provider().name(), token.claims().subject(), toStore)
                .thenApply(longest -> expiry.minus(Collections.max(List.of(longest, own))));
    }
}
