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
 * Finds requests in virtual-host style that came to a host without {@code flare.s3.domain}. Their path would be read as path style:
 * an upload of {@code report.txt} would make a bucket of that name, and be answered as if the object were stored.
 *
 * <p>Such a request is refused, never served: whoever makes a bucket named like the server would get everybody's requests.
 */
public final class VirtualHostCheck {

    /** SDKs name the operation in it. */
    private static final String OPERATION = "x-id";

    private static final Set<String> OF_OBJECTS =
            Stream.of(ObjectRoute.values()).map(S3Route::operation).collect(Collectors.toUnmodifiableSet());

    private final BucketHosts hosts;
    private final BucketService buckets;

    VirtualHostCheck(BucketHosts hosts, BucketService buckets) {
        this.hosts = hosts;
        this.buckets = buckets;
    }

    /** Throws {@link FlareException} with INVALID_REQUEST where the client names an operation on an object, and the path has no key. */
    public static void requireKey(Operation operation, S3Request head) {
        Optional<String> named = head.target().parameter(OPERATION).filter(OF_OBJECTS::contains);
        if (named.isPresent() && !(operation instanceof Operation.OfObject)) {
            throw refusal("this is a " + named.get() + ", and its path names no object", head);
        }
    }

    /** The bucket that the Host names beside the one that is to be made; empty where there is no such bucket. */
    CompletionStage<Optional<BucketName>> otherBucket(BucketName made, S3Request head) {
        List<BucketName> names = head.hostBucket().isPresent() ? List.of() : hosts.mistaken(head.headers());
        CompletionStage<Optional<BucketName>> found = CompletableFuture.completedFuture(Optional.empty());
        for (BucketName name : names) {
            if (!name.equals(made)) {
                found = found.thenCompose(known -> known.isPresent()
                        ? CompletableFuture.completedFuture(known)
                        : buckets.find(name).thenApply(bucket -> bucket.map(there -> name)));
            }
        }
        return found;
    }

    static FlareException refusal(BucketName other, S3Request head) {
        return refusal("the host names the bucket " + other + ", and the path would make another", head);
    }

    private static FlareException refusal(String why, S3Request head) {
        return new FlareException(
                Fault.INVALID_REQUEST,
                why + ": at " + head.headers().first(GuardHeaders.HOST).orElse("this host")
                        + " buckets are named in the path. Use path-style addressing, or have the operator set flare.s3.domain");
    }
}
