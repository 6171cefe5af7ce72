package flare.s3.authn;

import flare.s3.route.Operation;
import flare.s3.wire.RequestBody;
import flare.s3.wire.S3Request;
import java.util.concurrent.CompletionStage;

/** Identifies the principal of a request before its body is read. Permissions are checked by {@code Authorizer}. */
@FunctionalInterface
public interface Authenticator {

    /** Throws or fails with {@link flare.model.FlareException} if the signature is invalid. */
    CompletionStage<AuthenticatedRequest> authenticate(Operation operation, S3Request head, RequestBody body);
}
