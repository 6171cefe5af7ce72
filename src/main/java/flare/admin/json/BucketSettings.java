package flare.admin.json;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * The JSON of {@code /admin/buckets/settings}.
 *
 * @param documents the S3 configuration documents, keyed by the names that {@code flare bucket set} uses
 */
public record BucketSettings(String bucket, Map<String, String> documents) {

    public BucketSettings {
        documents = Collections.unmodifiableMap(new TreeMap<>(documents));
    }
}
