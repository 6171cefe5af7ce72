package flare.s3.authn;

import flare.auth.iam.Principal;
import flare.auth.sigv4.AccessKeyId;
import flare.model.BucketName;
import flare.s3.authn.PostPolicy.AllowedLength;
import flare.telemetry.audit.AuditEntry;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Authenticates POST forms, whose signature is in the form fields instead of the request headers. */
@FunctionalInterface
public interface Forms {

    /** The result of authenticating a form. {@code accessKey} and {@code algorithm} are empty if the form has no signature. */
    record Signed(
            Principal signer, Optional<AccessKeyId> accessKey, AllowedLength length, Optional<String> algorithm) {}

    /**
     * Throws or fails with {@link flare.model.FlareException} if the policy or the signature is invalid.
     *
     * @param sender the principal of the HTTP request, used if the form itself is unsigned
     * @param fields the form fields by lower-case name, with the file name already substituted in {@code key}
     */
    CompletionStage<Signed> check(Principal sender, BucketName bucket, Map<String, String> fields, AuditEntry audit);
}
