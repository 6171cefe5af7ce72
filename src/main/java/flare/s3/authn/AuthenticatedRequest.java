package flare.s3.authn;

import flare.iam.Principal;
import flare.s3.wire.RequestContent;
import flare.s3.wire.S3Request;

/**
 * A request that has passed an {@link Authenticator}. The body can be read only through {@code content}, so that no
 * handler can skip its verification.
 */
public record AuthenticatedRequest(Principal principal, S3Request head, RequestContent content) {}
