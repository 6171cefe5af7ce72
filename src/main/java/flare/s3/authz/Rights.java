package flare.s3.authz;

import flare.access.Acl;
import flare.model.BucketInfo;
import flare.model.BucketName;
import flare.model.BucketRef;
import flare.model.ObjectExtras;
import flare.model.ObjectInfo;
import flare.model.VersionLock;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * That a request may do what it asks for, and with what: made by an {@link Authorizer} only. What was authorised is what is
 * acted on: {@link #bucket(BucketName)} gives these very buckets (I5).
 *
 * @param bucket empty where nothing depended on it: for root
 * @param source of a copy
 * @param writer whose an object is that is written; empty for root
 * @param acl what it is written with; empty for none in particular
 * @param mayList whether the caller may know that a key is not there
 * @param locking asked of a lock that a document says
 * @param reading asked of the version that is sent, described or copied: another may have come since it was judged; throws
 *     ACCESS_DENIED
 * @param others rights that change what the operation does or tells, but do not decide whether it may be done
 * @param visibleBuckets the buckets that ListBuckets returns
 */
public record Rights(
        Optional<BucketInfo> bucket,
        Optional<BucketInfo> source,
        Optional<String> writer,
        Optional<Acl> acl,
        boolean mayList,
        Tagging tagging,
        Locking locking,
        Keys keys,
        Consumer<ObjectInfo> reading,
        Others others,
        VisibleBuckets visibleBuckets) {

    static final Consumer<ObjectInfo> ANY_VERSION = version -> {};

    /** Asks again once the tags are known that a document says. */
    @FunctionalInterface
    public interface Tagging {
        Tagging ANY = tags -> CompletableFuture.completedFuture(null);

        /** Fails with ACCESS_DENIED. */
        CompletionStage<Void> allow(Map<String, String> tags);
    }

    /** Asks again once the lock is known that a document says. */
    @FunctionalInterface
    public interface Locking {
        Locking ANY = lock -> CompletableFuture.completedFuture(null);

        /** Fails with ACCESS_DENIED. */
        CompletionStage<Void> allow(VersionLock lock);
    }

    /** Asks for a key that a document names. */
    @FunctionalInterface
    public interface Keys {
        Keys ANY = (key, version, etag) -> CompletableFuture.completedFuture(null);

        /**
         * Fails with ACCESS_DENIED.
         *
         * @param etag the precondition of this key, which policies see as {@code s3:if-match}
         */
        CompletionStage<Void> allowDelete(String key, Optional<String> version, Optional<String> etag);
    }

    /** Whether who asks has another right to an object of the bucket. */
    @FunctionalInterface
    public interface Others {
        Others ANY = (action, key, object) -> true;

        /** @param object if empty, the result is false where it depends on the object's tags */
        boolean allow(String action, String key, Optional<ObjectInfo> object);

        default boolean allow(String action, String key) {
            return allow(action, key, Optional.empty());
        }
    }

    public static final Rights ALL = new Rights(
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            true,
            Tagging.ANY,
            Locking.ANY,
            Keys.ANY,
            ANY_VERSION,
            Others.ANY,
            VisibleBuckets.ALL);

    /** Owner and ACL of what is written. */
    public ObjectExtras written(ObjectExtras extras) {
        ObjectExtras owned = extras.withOwner(writer);
        return acl.isPresent() ? owned.withAcl(acl.get().text()) : owned;
    }

    /** The bucket of this name: the one that was authorised, if it was asked. */
    public BucketRef bucket(BucketName name) {
        return new BucketRef(
                name,
                Stream.of(bucket, source)
                        .flatMap(Optional::stream)
                        .filter(known -> known.name().equals(name))
                        .findFirst());
    }

    Rights withBucket(BucketInfo known) {
        return new Rights(
                Optional.of(known),
                source,
                writer,
                acl,
                mayList,
                tagging,
                locking,
                keys,
                reading,
                others,
                visibleBuckets);
    }

    Rights withSource(BucketInfo known, boolean mayListSource, Consumer<ObjectInfo> readingSource) {
        return new Rights(
                bucket,
                Optional.of(known),
                writer,
                acl,
                mayListSource,
                tagging,
                locking,
                keys,
                readingSource,
                others,
                visibleBuckets);
    }

    Rights withWritten(Optional<String> owner, Optional<Acl> with) {
        return new Rights(
                bucket, source, owner, with, mayList, tagging, locking, keys, reading, others, visibleBuckets);
    }

    Rights with(boolean list, Tagging tags, Keys deletes) {
        return new Rights(bucket, source, writer, acl, list, tags, locking, deletes, reading, others, visibleBuckets);
    }

    Rights withLocking(Locking asked) {
        return new Rights(bucket, source, writer, acl, mayList, tagging, asked, keys, reading, others, visibleBuckets);
    }

    Rights withReading(Consumer<ObjectInfo> check) {
        return new Rights(bucket, source, writer, acl, mayList, tagging, locking, keys, check, others, visibleBuckets);
    }

    Rights withOthers(Others more) {
        return new Rights(bucket, source, writer, acl, mayList, tagging, locking, keys, reading, more, visibleBuckets);
    }

    Rights withVisibleBuckets(VisibleBuckets visible) {
        return new Rights(bucket, source, writer, acl, mayList, tagging, locking, keys, reading, others, visible);
    }
}
