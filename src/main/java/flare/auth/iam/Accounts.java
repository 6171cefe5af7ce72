package flare.auth.iam;

import flare.auth.sigv4.AccessKeyId;
import flare.auth.sigv4.SecretKey;
import flare.model.Fault;
import flare.model.FlareException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Looks up the principal and the secret key for an access key. */
@FunctionalInterface
public interface Accounts {

    /** @param disabledReason the reason why the key is disabled or expired, or empty if it is valid */
    record Account(
            Principal principal, SecretKey secret, Optional<String> disabledReason, Optional<VerifiedSession> session) {

        /** Creates the account of a permanent access key. */
        public Account(Principal principal, SecretKey secret, Optional<String> disabledReason) {
            this(principal, secret, disabledReason, Optional.empty());
        }

        /** Returns the key that signed a request, or the parent key of a session. A web identity has neither. */
        public Optional<AccessKeyId> permanentKey(AccessKeyId signedWith) {
            if (session.isEmpty()) {
                return Optional.of(signedWith);
            }
            return session.get().claims().parent() instanceof SessionClaims.ParentKey parent
                    ? Optional.of(parent.accessKey())
                    : Optional.empty();
        }

        /**
         * Returns the principal, or throws {@link FlareException} with UNKNOWN_ACCESS_KEY if the key is disabled. Call
         * this only after verifying the secret key, because the error message reveals why the access key is disabled.
         */
        public Principal requireEnabled() {
            if (disabledReason.isPresent()) {
                throw new FlareException(Fault.UNKNOWN_ACCESS_KEY, disabledReason.get());
            }
            return principal;
        }
    }

    /**
     * Looks up an access key. Fails with UNAVAILABLE instead of returning a result that could be stale, because a
     * deleted key must never be accepted (invariant I11 in invariants.md).
     */
    CompletionStage<Optional<Account>> find(AccessKeyId accessKey);

    /**
     * Verifies a session token, and returns the account of its temporary access key. The caller must still verify the
     * request's signature with the account's secret key. Fails with INVALID_TOKEN, EXPIRED_TOKEN or UNAVAILABLE.
     */
    default CompletionStage<Account> findTemporary(AccessKeyId accessKey, String sessionToken) {
        return CompletableFuture.failedFuture(
                new FlareException(Fault.INVALID_TOKEN, "Temporary credentials are not accepted here"));
    }
}
