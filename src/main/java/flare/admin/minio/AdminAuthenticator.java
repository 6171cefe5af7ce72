package flare.admin.minio;

import flare.auth.iam.Accounts;
import flare.auth.iam.Accounts.Account;
import flare.auth.iam.AuditIdentity;
import flare.auth.iam.Principal;
import flare.auth.sigv4.Payload;
import flare.auth.sigv4.PayloadMode;
import flare.auth.sigv4.SecretKey;
import flare.auth.sigv4.SignatureClaim;
import flare.auth.sigv4.SignatureRejectedException;
import flare.auth.sigv4.Verifier;
import flare.model.Fault;
import flare.model.FlareException;
import flare.s3.authn.SessionTokens;
import flare.s3.authn.SignatureAuthenticator;
import flare.s3.authn.WireHead;
import flare.s3.wire.RequestBody;
import flare.s3.wire.RequestContent;
import flare.s3.wire.S3Request;
import flare.s3.wire.SignatureErrors;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HexFormat;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Authenticates a request by its Authorization header, in any region. Presigned URLs are rejected, because applications
 * hand them out for object keys that their users choose.
 */
final class AdminAuthenticator {

    /** The authenticated sender, and the body, which can be read only together with its verification. */
    record Sender(
            Principal principal,
            SecretKey secret,
            RequestContent content,
            Supplier<CompletionStage<Principal>> current) {}

    private final Verifier verifier;
    private final Accounts accounts;
    private final InstantSource clock;

    AdminAuthenticator(Verifier verifier, Accounts accounts, InstantSource clock) {
        this.verifier = verifier;
        this.accounts = accounts;
        this.clock = clock;
    }

    CompletionStage<Sender> authenticate(S3Request head, RequestBody body) {
        Optional<String> hash = head.headers().first(SignatureAuthenticator.PAYLOAD_HEADER);
        if (!head.headers().has("authorization") || hash.isEmpty()) {
            throw new FlareException(
                    Fault.ACCESS_DENIED,
                    "Access denied: requests to MinIO's admin API must be signed, with the headers Authorization and "
                            + SignatureAuthenticator.PAYLOAD_HEADER);
        }
        try {
            Payload payload = new Payload(hash.get());
            SignatureClaim claim = verifier.claimInAnyRegion(WireHead.of(head, body), payload);
            return SessionTokens.findAccount(accounts, claim.accessKey(), SessionTokens.of(head))
                    .thenApply(found -> {
                        AuditIdentity.recordClaim(head.audit(), claim.accessKey(), found);
                        Account account = verify(claim, found, clock.instant());
                        AuditIdentity.record(head.audit(), account.requireEnabled());
                        return new Sender(
                                account.requireEnabled(),
                                account.secret(),
                                content(payload, body),
                                () -> authenticateAgain(claim, head));
                    });
        } catch (SignatureRejectedException error) {
            throw SignatureErrors.translate(error);
        }
    }

    /** Verifies the signature with the account as it is now. The age of the request does not matter any more. */
    private CompletionStage<Principal> authenticateAgain(SignatureClaim claim, S3Request head) {
        return SessionTokens.findAccount(accounts, claim.accessKey(), SessionTokens.of(head))
                .thenApply(found -> verify(claim, found, head.arrived()).requireEnabled());
    }

    private Account verify(SignatureClaim claim, Optional<Account> account, Instant time) {
        try {
            verifier.verify(claim, account.map(Account::secret).orElse(null), time);
            return account.orElseThrow();
        } catch (SignatureRejectedException error) {
            throw SignatureErrors.translate(error);
        }
    }

    private static RequestContent content(Payload payload, RequestBody body) {
        if (payload.mode().isChunked()) {
            throw new FlareException(
                    Fault.INVALID_REQUEST,
                    "MinIO's admin API does not accept aws-chunked bodies. Sign the body's hash");
        }
        return payload.mode() == PayloadMode.HASHED
                ? RequestContent.hashed(body, HexFormat.of().parseHex(payload.text()))
                : RequestContent.unverified(body);
    }
}
