package flare.model;

import java.util.Optional;

/**
 * A bucket as a request names it. Once the request was authorised by what the bucket says, it is that very bucket and no other,
 * whoever has the name by now (I5).
 *
 * @param authorized empty where nothing depended on the bucket: the one that has the name is meant
 */
public record BucketRef(BucketName name, Optional<BucketInfo> authorized) {

    public static BucketRef named(BucketName name) {
        return new BucketRef(name, Optional.empty());
    }

    public static BucketRef of(BucketInfo authorised) {
        return new BucketRef(authorised.name(), Optional.of(authorised));
    }

    public Optional<BucketId> id() {
        return authorized.map(BucketInfo::id);
    }

    /** The name, as messages say it. */
    @Override
    public String toString() {
        return name.toString();
    }
}
