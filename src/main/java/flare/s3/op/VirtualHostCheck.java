package flare.s3.op;

import flare.auth.iam.Principal;
import flare.http.GuardHeaders;
import flare.model.BucketName;
import flare.model.Fault;
import flare.model.FlareException;
import flare.object.BucketService;
import flare.s3.authn.AuthenticatedRequest;
import flare.s3.route.BucketHosts;
import flare.s3.route.BucketRoute;
import flare.s3.route.ObjectRoute;
import flare.s3.route.Operation;
import flare.s3.route.S3Route;
import flare.s3.route.ServerNames;
import flare.s3.wire.S3Request;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rejects virtual-hosted-style requests whose host is not under {@code flare.s3.domain}. Such a request would be
 * misread as path style, so the first segment of its key would select another bucket.
 *
 * <p>A host that starts with the name of an existing bucket is taken for a virtual host, unless it is a name of this
 * server or has served a path-style request before that bucket existed. The metadata records such hosts, so creating a
 * bucket never disables an endpoint. See decision 0096.
 */
public final class VirtualHostCheck {

    private static final Logger LOG = LoggerFactory.getLogger(VirtualHostCheck.class);

    /** The query parameter in which SDKs send the operation name. */
    private static final String OPERATION = "x-id";

    private static final Set<String> OBJECT_OPERATIONS =
            Stream.of(ObjectRoute.values()).map(S3Route::operation).collect(Collectors.toUnmodifiableSet());

    /** Limits the hosts that one process records, because clients choose them. Anonymous clients may use half. */
    private static final int MAX_ENDPOINTS = 512;

    /** Limits the delay of a read while the metadata accepts no writes. */
    private static final Duration RECORD_WAIT = Duration.ofSeconds(1);

    private final ServerNames names;
    private final BucketService buckets;
    private final Set<String> endpoints = ConcurrentHashMap.newKeySet();
    private final Set<String> recording = ConcurrentHashMap.newKeySet();

    public VirtualHostCheck(ServerNames names, BucketService buckets) {
        this.names = names;
        this.buckets = buckets;
    }

    /** Throws INVALID_REQUEST if the {@code x-id} parameter names an object operation but the path has no key. */
    public static void requireKey(Operation operation, S3Request head) {
        Optional<String> named = head.target().parameter(OPERATION).filter(OBJECT_OPERATIONS::contains);
        if (named.isPresent() && !(operation instanceof Operation.OfObject)) {
            throw error("The requested operation is " + named.get() + ", but its path has no object key", head);
        }
    }

    /** Runs the handler, or fails with INVALID_REQUEST if the host refers to a bucket that the path does not name. */
    public CompletionStage<HttpResponse> guard(
            Operation operation, AuthenticatedRequest request, Supplier<CompletionStage<HttpResponse>> handler) {
        S3Request head = request.head();
        String host = BucketHosts.name(head.headers());
        if (head.hostBucket().isPresent() || endpoints.contains(host) || names.probablyContains(host)) {
            return handler.get();
        }
        List<BucketName> candidates = BucketHosts.candidateBuckets(host);
        boolean namesSameBucket =
                operation.inBucket().filter(candidates::contains).isPresent();
        if (candidates.isEmpty() || (namesSameBucket && operation.route() != BucketRoute.CREATE_BUCKET)) {
            return handler.get();
        }
        return buckets.isEndpoint(host).thenCompose(recorded -> {
            if (recorded) {
                if (endpoints.size() < MAX_ENDPOINTS) {
                    endpoints.add(host);
                }
                return handler.get();
            }
            return findExisting(candidates).thenCompose(existing -> {
                if (existing.isPresent() && !namesSameBucket) {
                    throw error("The host name refers to bucket " + existing.get() + ", but the path does not", head);
                }
                // A virtual-hosted listing has no bucket either, and an empty upload looks like a repeated creation.
                boolean provesPathStyle =
                        existing.isEmpty() && operation.inBucket().isPresent();
                return handler.get()
                        .thenCompose(
                                response -> provesPathStyle && response.status().isSuccess()
                                        ? record(host, request.principal()).thenApply(done -> response)
                                        : CompletableFuture.completedStage(response));
            });
        });
    }

    private CompletionStage<Optional<BucketName>> findExisting(List<BucketName> candidates) {
        CompletionStage<Optional<BucketName>> found = CompletableFuture.completedStage(Optional.empty());
        for (BucketName name : candidates) {
            found = found.thenCompose(earlier -> earlier.isPresent()
                    ? CompletableFuture.completedStage(earlier)
                    : buckets.find(name).thenApply(bucket -> bucket.map(info -> name)));
        }
        return found;
    }

    /** Never fails. After a failed write, the next request tries again. */
    private CompletionStage<?> record(String host, Principal principal) {
        int limit = principal instanceof Principal.Anonymous ? MAX_ENDPOINTS / 2 : MAX_ENDPOINTS;
        if (endpoints.size() + recording.size() >= limit || !recording.add(host)) {
            return CompletableFuture.completedStage(null);
        }
        return buckets.recordEndpoint(host)
                .handle((done, failure) -> {
                    if (failure == null) {
                        endpoints.add(host);
                    } else {
                        LOG.debug("Cannot record the endpoint {}", host, failure);
                    }
                    return recording.remove(host);
                })
                .toCompletableFuture()
                .copy()
                .completeOnTimeout(false, RECORD_WAIT.toMillis(), TimeUnit.MILLISECONDS);
    }

    private static FlareException error(String reason, S3Request head) {
        return new FlareException(
                Fault.INVALID_REQUEST,
                reason + ". Virtual-hosted-style requests are not enabled for "
                        + head.headers().first(GuardHeaders.HOST).orElse("this host")
                        + ". Use path-style addressing, or ask the administrator to list the server's host name in"
                        + " flare.s3.domain (FLARE_DOMAIN)");
    }
}
