package flare.s3.op;

import flare.http.GuardHeaders;
import flare.model.BucketName;
import flare.model.Fault;
import flare.model.FlareException;
import flare.object.BucketService;
import flare.s3.route.BucketHosts;
import flare.s3.route.ObjectRoute;
import flare.s3.route.Operation;
import flare.s3.route.S3Route;
import flare.s3.wire.S3Request;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Detects virtual-hosted-style requests whose host is not under {@code flare.s3.domain}. Such a request would be
 * misread as path style, so an upload of {@code report.txt} would create a bucket with that name and appear to succeed.
 *
 * <p>These requests are rejected. If Flare guessed the bucket from the host name instead, a user could create a bucket
 * whose name matches the server's host name and receive everyone's path-style requests.
 */
public final class VirtualHostCheck {

    /** The query parameter in which SDKs send the operation name. */
    private static final String OPERATION = "x-id";

    private static final Set<String> OBJECT_OPERATIONS =
            Stream.of(ObjectRoute.values()).map(S3Route::operation).collect(Collectors.toUnmodifiableSet());

    private final BucketHosts hosts;
    private final BucketService buckets;

    VirtualHostCheck(BucketHosts hosts, BucketService buckets) {
        this.hosts = hosts;
        this.buckets = buckets;
    }

    /** Throws INVALID_REQUEST if the {@code x-id} parameter names an object operation but the path has no key. */
    public static void requireKey(Operation operation, S3Request head) {
        Optional<String> named = head.target().parameter(OPERATION).filter(OBJECT_OPERATIONS::contains);
        if (named.isPresent() && !(operation instanceof Operation.OfObject)) {
            throw error("The requested operation is " + named.get() + ", but its path has no object key", head);
        }
    }

    /** Looks for an existing bucket that the Host header may refer to. The bucket being created is excluded. */
    CompletionStage<Optional<BucketName>> otherBucket(BucketName created, S3Request head) {
        List<BucketName> names = head.hostBucket().isPresent() ? List.of() : hosts.candidateBuckets(head.headers());
        CompletionStage<Optional<BucketName>> found = CompletableFuture.completedFuture(Optional.empty());
        for (BucketName name : names) {
            if (!name.equals(created)) {
                found = found.thenCompose(known -> known.isPresent()
                        ? CompletableFuture.completedFuture(known)
                        : buckets.find(name).thenApply(bucket -> bucket.map(existing -> name)));
            }
        }
        return found;
    }

    static FlareException error(BucketName other, S3Request head) {
        return error(
                "The host name refers to bucket " + other + ", but the path would create a different bucket", head);
    }

    private static FlareException error(String reason, S3Request head) {
        return new FlareException(
                Fault.INVALID_REQUEST,
                reason + ". Virtual-hosted-style requests are not enabled for "
                        + head.headers().first(GuardHeaders.HOST).orElse("this host")
                        + ". Use path-style addressing, or ask the administrator to set flare.s3.domain");
    }
}
