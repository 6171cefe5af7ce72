package flare.s3.authn;

import flare.auth.iam.Accounts;
import flare.auth.iam.Accounts.Account;
import flare.auth.iam.AuditIdentity;
import flare.auth.iam.Principal;
import flare.auth.sigv4.ChunkedBody;
import flare.auth.sigv4.SignatureClaim;
import flare.auth.sigv4.SignatureRejectedException;
import flare.auth.sigv4.VerifiedRequest;
import flare.auth.sigv4.Verifier;
import flare.s3.route.BucketRoute;
import flare.s3.route.Operation;
import flare.s3.route.Router;
import flare.s3.route.ServiceRoute;
import flare.s3.wire.RequestBody;
import flare.s3.wire.RequestContent;
import flare.s3.wire.S3Request;
import flare.s3.wire.SignatureErrors;
import java.time.Clock;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Authenticates a request by the signature in its header or query, and sets up verification of its body. */
public final class SignatureAuthenticator implements Authenticator {

    public static final String PAYLOAD_HEADER = "x-amz-content-sha256";

    private final Verifier verifier;
    private final Accounts accounts;
    private final Clock clock;
    private final OpenAuthenticator unsigned = new OpenAuthenticator();

    public SignatureAuthenticator(Verifier verifier, Accounts accounts, Clock clock) {
        this.verifier = verifier;
        this.accounts = accounts;
        this.clock = clock;
    }

    @Override
    public CompletionStage<AuthenticatedRequest> authenticate(Operation operation, S3Request head, RequestBody body) {
        try {
            boolean discovery =
                    operation.route() == BucketRoute.GET_LOCATION || operation.route() == ServiceRoute.LIST_BUCKETS;
            Optional<SignatureClaim> claim = verifier.claim(
                    WireHead.of(head, body), discovery, name -> Router.isIgnored(operation.route(), name));
            if (claim.isEmpty() && operation.route() == BucketRoute.POST_OBJECT) {
                // A POST form carries its signature in its fields, so ignore any payload hash in the headers.
                return CompletableFuture.completedFuture(
                        new AuthenticatedRequest(Principal.ANONYMOUS, head, RequestContent.unverified(body)));
            }
            return claim.isEmpty()
                    ? unsigned.authenticate(operation, head, body)
                    : SessionTokens.findAccount(accounts, claim.get().accessKey(), SessionTokens.of(head))
                            .thenApply(account -> verified(claim.get(), account, head, body));
        } catch (SignatureRejectedException error) {
            throw SignatureErrors.translate(error);
        }
    }

    private AuthenticatedRequest verified(
            SignatureClaim claim, Optional<Account> account, S3Request head, RequestBody body) {
        AuditIdentity.recordClaim(head.audit(), claim.accessKey(), account);
        try {
            Instant now = clock.instant();
            VerifiedRequest verified =
                    verifier.verify(claim, account.map(Account::secret).orElse(null), now);
            Principal principal = account.orElseThrow().requireEnabled();
            S3Request withoutToken = SessionTokens.removeFrom(head.withSignedParameters());
            return new AuthenticatedRequest(
                    principal,
                    account.orElseThrow().permanentKey(claim.accessKey()),
                    withoutToken,
                    content(verified, body),
                    Optional.of(() -> verifyAgain(claim, head, now)));
        } catch (SignatureRejectedException error) {
            throw SignatureErrors.translate(error);
        }
    }

    /**
     * Verifies a long-running request against the current credentials. A signed header is checked as of the time when
     * the request was accepted, but a presigned URL must still be valid now.
     */
    private CompletionStage<Principal> verifyAgain(SignatureClaim claim, S3Request head, Instant accepted) {
        return SessionTokens.findAccount(accounts, claim.accessKey(), SessionTokens.of(head))
                .thenApply(account -> {
                    Instant time = head.headers().has("authorization") ? accepted : clock.instant();
                    try {
                        verifier.verify(claim, account.map(Account::secret).orElse(null), time);
                    } catch (SignatureRejectedException error) {
                        throw SignatureErrors.translate(error);
                    }
                    return account.orElseThrow().requireEnabled();
                });
    }

    private static RequestContent content(VerifiedRequest verified, RequestBody body) {
        return switch (verified.payload().mode()) {
            case UNSIGNED -> RequestContent.unverified(body);
            case HASHED ->
                RequestContent.hashed(
                        body, HexFormat.of().parseHex(verified.payload().text()));
            case SIGNED_CHUNKS, SIGNED_CHUNKS_WITH_TRAILER, UNSIGNED_CHUNKS_WITH_TRAILER ->
                RequestContent.chunked(body, ChunkedBody.of(verified));
        };
    }
}
