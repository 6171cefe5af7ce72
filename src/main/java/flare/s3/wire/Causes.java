package flare.s3.wire;

import flare.auth.iam.Principal;
import flare.auth.sigv4.AccessKeyId;
import flare.model.BucketRef;
import flare.model.Cause;
import flare.s3.route.Operation;
import java.util.Optional;

/** Describes a request for the change log and the history. */
public final class Causes {
    private Causes() {}

    /** Adds the request to the bucket reference as the cause of any change that the request makes. */
    public static BucketRef attach(
            BucketRef bucket, Principal sender, Optional<AccessKeyId> accessKey, S3Request request) {
        if (request.method().equals("GET") || request.method().equals("HEAD")) {
            return bucket;
        }
        return bucket.withCause(new Cause(
                name(sender),
                accessKey.map(AccessKeyId::text).orElse(""),
                request.origin().address() == null ? "" : request.origin().toString(),
                request.info().id(),
                request.info().operation().map(Operation::name).orElse(""),
                request.headers().first("user-agent").orElse(""),
                Optional.empty()));
    }

    private static String name(Principal sender) {
        if (sender instanceof Principal.User user) {
            return user.info().name().value();
        }
        return sender instanceof Principal.Root ? "root" : "";
    }
}
