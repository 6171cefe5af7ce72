package flare.admin.http;

import flare.admin.BucketDocuments;
import flare.admin.json.BucketSettings;
import flare.model.BucketName;
import flare.model.Fault;
import flare.model.FlareException;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.Query;

/**
 * {@code GET /admin/buckets/settings?bucket=…}, {@code PUT} with {@code &setting=…} and S3's document as the body, {@code DELETE}
 * without one.
 */
final class BucketSettingsRoute {

    static final String PATH = "/admin/buckets/settings";

    private BucketSettingsRoute() {}

    /** Empty for another method. */
    static Optional<CompletionStage<BucketSettings>> answer(
            String method, Query query, byte[] body, BucketDocuments documents) {
        return switch (method) {
            case "GET" -> Optional.of(documents.of(bucket(query)));
            case "PUT" -> Optional.of(documents.put(bucket(query), needed(query, "setting"), body));
            case "DELETE" -> Optional.of(documents.remove(bucket(query), needed(query, "setting")));
            default -> Optional.empty();
        };
    }

    private static BucketName bucket(Query query) {
        return new BucketName(needed(query, "bucket"));
    }

    private static String needed(Query query, String name) {
        return query.get(name)
                .filter(value -> !value.isEmpty())
                .orElseThrow(
                        () -> new FlareException(Fault.INVALID_ARGUMENT, "which " + name + "? the parameter names it"));
    }
}
