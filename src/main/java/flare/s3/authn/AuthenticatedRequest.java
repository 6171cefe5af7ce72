package flare.s3.authn;

import flare.iam.Principal;
import flare.s3.wire.RequestContent;
import flare.s3.wire.S3Request;

/**
 * A request that has passed an {@link Authenticator}. {@code content} is the only access to the body, so a new route or
 * payload mode cannot skip verification.
 */
public record AuthenticatedRequest(Principal principal, S3Request head, RequestContent content) {}
