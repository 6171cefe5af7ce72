package flare.s3.authz;

import flare.iam.Principal;
import flare.s3.route.Operation;
import flare.s3.wire.S3Request;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Tells whether who asks may. Asked of every request once it is authenticated and before any byte of its body is read. */
@FunctionalInterface
public interface Authorizer {

    /** For tests of what lies before and behind it. */
    Authorizer EVERYBODY = (who, what, head) -> CompletableFuture.completedFuture(Rights.ALL);

    /** Throws or fails with {@link flare.model.FlareException}: ACCESS_DENIED, or what is not there. */
    CompletionStage<Rights> authorize(Principal who, Operation what, S3Request head);
}
