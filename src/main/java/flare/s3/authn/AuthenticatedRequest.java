package flare.s3.authn;

import flare.iam.Principal;
import flare.s3.wire.RequestContent;
import flare.s3.wire.S3Request;

/**
 * What handlers get, and only an {@link Authenticator} makes: a new route or body mode can't skip the check, for {@code
 * content} is the only way to the body.
 */
public record AuthenticatedRequest(Principal principal, S3Request head, RequestContent content) {}
