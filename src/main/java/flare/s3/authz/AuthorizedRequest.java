package flare.s3.authz;

import flare.iam.Principal;
import flare.s3.authn.AuthenticatedRequest;
import flare.s3.wire.RequestContent;
import flare.s3.wire.S3Request;

/** The request that handlers receive. Its {@link Rights} come from an {@link Authorizer}. */
public record AuthorizedRequest(Principal principal, S3Request head, RequestContent content, Rights permissions) {

    public static AuthorizedRequest of(AuthenticatedRequest request, Rights permissions) {
        return new AuthorizedRequest(request.principal(), request.head(), request.content(), permissions);
    }
}
