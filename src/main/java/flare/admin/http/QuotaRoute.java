package flare.admin.http;

import flare.admin.AdminOperations;
import flare.admin.json.BucketQuota;
import flare.model.BucketName;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.Quota;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.Query;

/** {@code POST /admin/buckets/quota?bucket=…[&max-bytes=…][&max-objects=…]}: without either the bucket has no quota. */
final class QuotaRoute {

    static final String PATH = "/admin/buckets/quota";

    private static final String BUCKET = "bucket";
    private static final String MAX_BYTES = "max-bytes";
    private static final String MAX_OBJECTS = "max-objects";

    private QuotaRoute() {}

    static CompletionStage<BucketQuota> set(Query query, AdminOperations operations) {
        Map<String, String> values = query.toMap();
        Set<String> unknown = new TreeSet<>(values.keySet());
        unknown.removeAll(Set.of(BUCKET, MAX_BYTES, MAX_OBJECTS));
        if (!unknown.isEmpty() || !values.containsKey(BUCKET)) {
            throw new FlareException(
                    Fault.INVALID_ARGUMENT,
                    unknown.isEmpty()
                            ? "which bucket? the parameter bucket names it"
                            : "there is no parameter " + unknown + " here: bucket, max-bytes and max-objects are");
        }
        return operations.setQuota(
                new BucketName(values.get(BUCKET)), new Quota(limit(values, MAX_BYTES), limit(values, MAX_OBJECTS)));
    }

    private static Optional<Long> limit(Map<String, String> values, String name) {
        String text = values.get(name);
        if (text == null) {
            return Optional.empty();
        }
        if (!text.matches("[0-9]{1,18}") || Long.parseLong(text) == 0) {
            throw new FlareException(
                    Fault.INVALID_ARGUMENT, name + " = " + text + " is not allowed: a whole number from 1 on is");
        }
        return Optional.of(Long.parseLong(text));
    }
}
