package flare.admin.json;

import flare.model.Quota;
import org.jspecify.annotations.Nullable;

/** The JSON of {@code POST /admin/buckets/quota}: the bucket's new quota. A null limit means unlimited. */
public record BucketQuota(
        String bucket, @Nullable Long maxBytes, @Nullable Long maxObjects) {

    public static BucketQuota of(String bucket, Quota quota) {
        return new BucketQuota(
                bucket, quota.maxBytes().orElse(null), quota.maxObjects().orElse(null));
    }
}
