package flare.s3.authz;

import flare.iam.Principal;
import flare.s3.authn.AuthenticatedRequest;
import flare.s3.wire.RequestContent;
import flare.s3.wire.S3Request;

/** The request that handlers receive. Its {@link RequestPermissions} come from an {@link Authorizer}. */
public record AuthorizedRequest(
        Principal principal, S3Request head, RequestContent content, RequestPermissions permissions) {

    public static AuthorizedRequest of(AuthenticatedRequest request, RequestPermissions permissions) {
        return new AuthorizedRequest(request.principal(), request.head(), request.content(), permissions);
    }
}
