package flare.admin.json;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * The JSON of {@code /admin/buckets/settings}.
 *
 * @param documents the S3 configuration documents, keyed by the names that {@code flare bucket set} uses
 * @param prefixes the declared prefixes, with the usage of their first folders
 */
public record BucketSettings(String bucket, Map<String, String> documents, List<PrefixSpace> prefixes) {

    public BucketSettings {
        documents = Collections.unmodifiableMap(new TreeMap<>(documents));
        // The previous release sends no prefixes.
        prefixes = List.copyOf(Objects.requireNonNullElse(prefixes, List.of()));
    }

    public BucketSettings withPrefixes(PrefixSpace.All all) {
        return new BucketSettings(bucket, documents, all.prefixes());
    }
}
