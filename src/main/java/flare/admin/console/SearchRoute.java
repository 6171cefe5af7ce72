package flare.admin.console;

import flare.model.BucketName;
import flare.s3.LocalClient;
import flare.s3.LocalClient.Item;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.jspecify.annotations.Nullable;

/**
 * {@code GET /console/search?bucket=…&prefix=…&contains=…&after=…} searches for objects. An object matches if the part
 * of its key after the prefix contains the search text, ignoring case. This requires a full scan, so each request scans
 * for a limited time and returns the key to resume from.
 */
final class SearchRoute {

    private static final Duration TIME_LIMIT = Duration.ofSeconds(2);
    private static final int MAX_MATCHES = 1_000;

    /** The matches, the number of keys scanned, and the key to resume after (null if the scan is complete). */
    record Found(List<Match> objects, long looked, @Nullable String next) {}

    record Match(String key, long size, String lastModified, String etag) {}

    private final LocalClient s3;
    private final BucketName bucket;
    private final String prefix;
    private final String contains;
    private final long startNanos = System.nanoTime();
    private final List<Match> found = new ArrayList<>();
    private long scanned;

    private SearchRoute(LocalClient s3, BucketName bucket, String prefix, String contains) {
        this.s3 = s3;
        this.bucket = bucket;
        this.prefix = prefix;
        this.contains = contains.toLowerCase(Locale.ROOT);
    }

    static CompletionStage<HttpResponse> handle(ConsoleRequest request, LocalClient s3) {
        BucketName bucket = new BucketName(request.parameter("bucket"));
        String contains = request.parameter("contains");
        if (contains.isEmpty()) {
            throw new ConsoleException(400, "The parameter 'contains' is required");
        }
        return new SearchRoute(s3, bucket, request.parameter("prefix"), contains)
                .scan(request.parameter("after"))
                .thenApply(result -> ConsoleResponses.json(200, result));
    }

    private CompletionStage<Found> scan(String after) {
        return s3.list(bucket, prefix, after).thenCompose(page -> {
            for (Item item : page.items()) {
                scanned++;
                if (item.key()
                        .substring(prefix.length())
                        .toLowerCase(Locale.ROOT)
                        .contains(contains)) {
                    found.add(new Match(item.key(), item.size(), item.modified(), '"' + item.etag() + '"'));
                }
                if (found.size() == MAX_MATCHES) {
                    return result(item.key());
                }
            }
            if (!page.truncated()) {
                return result(null);
            }
            String last = page.items().getLast().key();
            boolean timedOut = System.nanoTime() - startNanos > TIME_LIMIT.toNanos();
            return timedOut ? result(last) : scan(last);
        });
    }

    private CompletionStage<Found> result(@Nullable String next) {
        return CompletableFuture.completedStage(new Found(found, scanned, next));
    }
}
