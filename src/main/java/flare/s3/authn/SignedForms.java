package flare.s3.authn;

import flare.auth.iam.Accounts;
import flare.auth.iam.Accounts.Account;
import flare.auth.iam.AuditIdentity;
import flare.auth.iam.Principal;
import flare.auth.sigv4.FormClaim;
import flare.auth.sigv4.SignatureRejectedException;
import flare.auth.sigv4.Verifier;
import flare.model.BucketName;
import flare.s3.authn.PostPolicy.AllowedLength;
import flare.s3.route.HeaderList;
import flare.s3.wire.SignatureErrors;
import flare.telemetry.audit.AuditEntry;
import java.time.Clock;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Authenticates a form by its signed policy. A form without a policy uses the principal of the HTTP request. */
public final class SignedForms implements Forms {

    private final Verifier verifier;
    private final Accounts accounts;
    private final Clock clock;

    public SignedForms(Verifier verifier, Accounts accounts, Clock clock) {
        this.verifier = verifier;
        this.accounts = accounts;
        this.clock = clock;
    }

    @Override
    public CompletionStage<Signed> check(
            Principal sender, BucketName bucket, Map<String, String> fields, AuditEntry audit) {
        try {
            Optional<FormClaim> claim = verifier.formClaim(fields);
            Optional<String> token = Optional.ofNullable(fields.get(HeaderList.SECURITY_TOKEN))
                    .map(String::strip)
                    .filter(text -> !text.isEmpty());
            return claim.isEmpty()
                    ? CompletableFuture.completedFuture(
                            new Signed(sender, Optional.empty(), AllowedLength.ANY, Optional.empty()))
                    : SessionTokens.findAccount(accounts, claim.get().accessKey(), token)
                            .thenApply(signer -> {
                                AuditIdentity.recordClaim(audit, claim.get().accessKey(), signer);
                                Signed signed = verified(claim.get(), signer, bucket, fields);
                                AuditIdentity.record(audit, signed.signer());
                                return signed;
                            });
        } catch (SignatureRejectedException error) {
            throw SignatureErrors.translate(error);
        }
    }

    private Signed verified(FormClaim claim, Optional<Account> signer, BucketName bucket, Map<String, String> fields) {
        try {
            String policy =
                    verifier.verifyForm(claim, signer.map(Account::secret).orElse(null));
            Principal principal = signer.orElseThrow().requireEnabled();
            AllowedLength length = PostPolicyParser.parse(policy).check(fields, bucket, clock.instant());
            return new Signed(
                    principal,
                    signer.orElseThrow().permanentKey(claim.accessKey()),
                    length,
                    Optional.of(claim.algorithm()));
        } catch (SignatureRejectedException error) {
            throw SignatureErrors.translate(error);
        }
    }
}
