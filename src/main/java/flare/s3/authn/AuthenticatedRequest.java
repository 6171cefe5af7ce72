package flare.s3.authn;

import flare.auth.iam.Principal;
import flare.auth.sigv4.AccessKeyId;
import flare.s3.wire.RequestContent;
import flare.s3.wire.S3Request;
import java.util.Optional;

/**
 * A request that has passed an {@link Authenticator}. The body can be read only through {@code content}, so that no
 * handler can skip its verification.
 *
 * @param accessKey the permanent access key behind the request
 * @param credentialCheck empty if the request has no credentials of its own, as after a console login
 */
public record AuthenticatedRequest(
        Principal principal,
        Optional<AccessKeyId> accessKey,
        S3Request head,
        RequestContent content,
        Optional<CredentialCheck> credentialCheck) {

    public AuthenticatedRequest(Principal principal, S3Request head, RequestContent content) {
        this(principal, Optional.empty(), head, content, Optional.empty());
    }

    public AuthenticatedRequest withHead(S3Request replacement) {
        return new AuthenticatedRequest(principal, accessKey, replacement, content, credentialCheck);
    }
}
