package flare.s3.authn;

import flare.s3.route.Operation;
import flare.s3.wire.RequestBody;
import flare.s3.wire.S3Request;
import java.util.concurrent.CompletionStage;

/** Tells who asks, before any byte of the body is asked for. Whether they may is {@code Authorizer}'s to say. */
@FunctionalInterface
public interface Authenticator {

    /** Throws or fails with {@link flare.model.FlareException}: what is wrong with the signature. */
    CompletionStage<AuthenticatedRequest> authenticate(Operation operation, S3Request head, RequestBody body);
}
