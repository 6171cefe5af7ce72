package flare.admin.console;

import flare.admin.MetadataReader;
import flare.auth.policy.BucketAccess;
import flare.auth.policy.PublicAccess;
import flare.metadata.Query;
import flare.model.BucketInfo;
import flare.model.BucketName;
import flare.model.Fault;
import flare.model.FlareException;
import flare.s3.LocalClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** Reports which buckets are public, and why. */
record PublicAccessRoute(MetadataReader reader) {

    /** The number of buckets that are read at once. It bounds the memory for their documents. */
    private static final int PAGE_SIZE = 100;

    record PublicBuckets(List<String> buckets) {}

    /** {@code GET /console/public-access?bucket=…} returns {@link PublicAccess} to a user who may read the bucket policy. */
    CompletionStage<HttpResponse> explain(ConsoleRequest request, LocalClient s3) {
        BucketName name = new BucketName(request.parameter("bucket"));
        return s3.findConfig(name, "policy")
                .thenCompose(permitted -> reader.read(new Query.GetBucket(name)))
                .thenApply(found -> found.orElseThrow(
                        () -> new FlareException(Fault.NO_SUCH_BUCKET, "Bucket '" + name + "' does not exist")))
                .thenApply(bucket -> ConsoleResponses.json(200, PublicAccess.of(BucketAccess.of(bucket))));
    }

    /** {@code GET /console/public-buckets} names the public buckets among those that the user may list. */
    CompletionStage<HttpResponse> list(ConsoleRequest request, LocalClient s3) {
        return s3.listBuckets()
                .thenCompose(visible -> addPublic(Set.copyOf(visible), "", new ArrayList<>()))
                .thenApply(names -> ConsoleResponses.json(200, new PublicBuckets(names)));
    }

    private CompletionStage<List<String>> addPublic(Set<String> visible, String after, List<String> names) {
        return reader.read(new Query.ListBucketDocuments(after, PAGE_SIZE)).thenCompose(page -> {
            page.buckets().stream()
                    .filter(bucket -> visible.contains(bucket.name().value()) && isPublic(bucket))
                    .forEach(bucket -> names.add(bucket.name().value()));
            return page.next()
                    .map(next -> addPublic(visible, next, names))
                    .orElseGet(() -> CompletableFuture.completedStage(names));
        });
    }

    private static boolean isPublic(BucketInfo bucket) {
        try {
            return PublicAccess.of(BucketAccess.of(bucket)).level() != PublicAccess.Level.PRIVATE;
        } catch (FlareException unreadable) {
            // Settings that cannot be parsed make every anonymous request fail.
            return false;
        }
    }
}
