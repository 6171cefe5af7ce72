package flare.s3.authz;

import flare.auth.iam.Principal;
import flare.s3.route.Operation;
import flare.s3.wire.S3Request;
import java.util.concurrent.CompletionStage;

/** Checks the permissions for every request, after authentication and before the body is read. */
@FunctionalInterface
public interface Authorizer {

    /** Throws or fails with {@link flare.model.FlareException}: ACCESS_DENIED, or a not-found fault. */
    CompletionStage<RequestPermissions> authorize(Principal principal, Operation operation, S3Request head);
}
