package flare.s3.authz;

import flare.iam.Principal;
import flare.s3.authn.AuthenticatedRequest;
import flare.s3.wire.RequestContent;
import flare.s3.wire.S3Request;

/** What handlers get: that it was authorised shows in its type, for only an {@link Authorizer} makes {@link Rights}. */
public record AuthorizedRequest(Principal principal, S3Request head, RequestContent content, Rights rights) {

    public static AuthorizedRequest of(AuthenticatedRequest request, Rights rights) {
        return new AuthorizedRequest(request.principal(), request.head(), request.content(), rights);
    }
}
