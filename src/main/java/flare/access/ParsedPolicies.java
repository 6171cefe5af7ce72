package flare.access;

import flare.model.BucketInfo;
import flare.model.BucketInfo.Document;
import flare.model.BucketInfo.DocumentKind;
import flare.model.BucketName;
import flare.model.FlareException;
import java.util.EnumSet;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** A size-limited cache of parsed policies. The key is the policy's JSON, so an entry can never be stale. */
public final class ParsedPolicies {

    static final long MAX_BYTES = 4L << 20;

    /** The cache key. {@code bucket} is empty for a user policy. */
    private record Source(Optional<BucketName> bucket, Document json) {}

    private final Map<Source, Policy> getOrParse = new ConcurrentHashMap<>();
    private final AtomicLong bytes = new AtomicLong();

    /** Cached version of {@link Policy#ofUser}. */
    public Policy ofUser(Document json) {
        return getOrParse(new Source(Optional.empty(), json));
    }

    /** Cached version of {@link BucketAccess#of}. */
    public BucketAccess of(BucketInfo bucket) {
        return BucketAccess.of(
                bucket,
                EnumSet.allOf(DocumentKind.class),
                json -> getOrParse(new Source(Optional.of(bucket.name()), json)));
    }

    /** Throws {@link FlareException} for an invalid policy. Failures are not cached. */
    private Policy getOrParse(Source source) {
        Policy known = getOrParse.get(source);
        if (known != null) {
            return known;
        }
        byte[] json = source.json().bytes();
        Policy policy = source.bucket().isPresent()
                ? Policy.ofBucket(json, source.bucket().get())
                : Policy.ofUser(json);
        // The limit is rarely reached, so clearing the cache is simpler than tracking recent use.
        if (bytes.addAndGet(json.length) > MAX_BYTES) {
            getOrParse.clear();
            bytes.set(json.length);
        }
        getOrParse.put(source, policy);
        return policy;
    }

    int size() {
        return getOrParse.size();
    }
}
