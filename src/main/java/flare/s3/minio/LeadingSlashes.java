package flare.s3.minio;

import flare.config.MinioBehavior;
import flare.http.Headers;
import flare.model.BucketInfo;
import flare.model.BucketInfo.DocumentKind;
import flare.model.BucketName;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.ObjectAttributes;
import flare.model.ObjectKey;
import flare.model.replica.ReplicaHeader;
import flare.object.BucketService;
import flare.s3.route.CopySource;
import flare.s3.route.HeaderList;
import flare.s3.route.ObjectRoute;
import flare.s3.route.Operation;
import flare.s3.route.RenameSource;
import flare.s3.route.Router;
import flare.s3.wire.S3Request;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Maps the key {@code /a//b} to {@code a/b}, as MinIO does. A bucket gets this rule when it is created and keeps it
 * whatever the settings are, so no stored key can become unreachable. Keys are mapped before the authorization, so that
 * another spelling cannot evade a Deny.
 */
public final class LeadingSlashes {

    /** Selects the rule in CreateBucket, and reports it in HeadBucket. Older versions ignore the header. */
    public static final String HEADER = "x-flare-leading-slashes";

    public static final String DROP = "drop";
    public static final String KEEP = "keep";

    private static final List<String> REPLICA_HEADERS = List.of(
            ReplicaHeader.NAME,
            HeaderList.META_PREFIX + ObjectAttributes.SOURCE_STAMP,
            ObjectAttributes.DELETION_STAMP_HEADER);

    private final BucketService buckets;

    public LeadingSlashes(BucketService buckets) {
        this.buckets = buckets;
    }

    /** A request whose key and copy source are the stored keys. */
    public record Resolved(Operation operation, S3Request head) {}

    public static boolean areDroppedIn(BucketInfo bucket) {
        return bucket.documents().containsKey(DocumentKind.NO_LEADING_SLASHES);
    }

    /** Returns true if a CreateBucket request is to create a bucket with the rule. */
    public static boolean areDroppedInNewBucket(Headers headers, MinioBehavior minio) {
        String choice = headers.first(HEADER).orElse(minio.has(MinioBehavior.Rule.LEADING_SLASHES) ? DROP : KEEP);
        if (!choice.equals(DROP) && !choice.equals(KEEP)) {
            throw FlareException.ofArgument(HEADER, choice, HEADER + " must be " + DROP + " or " + KEEP);
        }
        return choice.equals(DROP);
    }

    /** Reads the bucket only if the key starts with a slash. */
    public CompletionStage<ObjectKey> resolve(BucketName bucket, ObjectKey key) {
        String text = key.text();
        return text.startsWith("/")
                ? buckets.find(bucket)
                        .thenApply(found ->
                                found.filter(LeadingSlashes::areDroppedIn).isPresent() ? drop(text) : key)
                : CompletableFuture.completedFuture(key);
    }

    /** A key that has only slashes stays as it is, because a key cannot be empty. */
    private static ObjectKey drop(String key) {
        String rest = key.replaceAll("/+", "/").substring(1);
        return ObjectKey.of(rest.isEmpty() ? key : rest);
    }

    public CompletionStage<Resolved> resolve(Operation operation, S3Request head) {
        if (!(operation instanceof Operation.OfObject object)) {
            return CompletableFuture.completedFuture(new Resolved(operation, head));
        }
        return resolve(object.bucket(), object.key())
                .thenCombine(
                        object.route() == ObjectRoute.RENAME_OBJECT
                                ? resolveRenameSource(object.bucket(), head)
                                : resolveSource(head),
                        (key, resolvedHead) -> {
                            // The source of a replica may have both spellings as separate objects.
                            if (!key.equals(object.key())
                                    && REPLICA_HEADERS.stream().anyMatch(head.headers()::has)) {
                                throw new FlareException(
                                        Fault.INVALID_ARGUMENT,
                                        "Bucket " + object.bucket()
                                                + " drops leading slashes, so it cannot store a replica of the key '"
                                                + object.key().text()
                                                + "'. Use a bucket that keeps them (docs/minio-compatibility.md)");
                            }
                            return new Resolved(
                                    new Operation.OfObject(object.route(), object.bucket(), key), resolvedHead);
                        });
    }

    private CompletionStage<S3Request> resolveRenameSource(BucketName bucket, S3Request head) {
        if (!head.headers().has(RenameSource.HEADER)) {
            return CompletableFuture.completedFuture(head);
        }
        ObjectKey sent = RenameSource.parse(head.headers(), bucket).key();
        boolean hasPlus =
                head.headers().first(RenameSource.HEADER).orElseThrow().contains("+");
        return resolve(bucket, sent).thenApply(key -> {
            if (key.equals(sent)) {
                return head;
            }
            String source = new CopySource(bucket, key, Optional.empty()).header();
            // A plus sign that was ambiguous must stay so.
            return head.withHeaders(
                    head.headers().with(RenameSource.HEADER, hasPlus ? source.replace("%2B", "+") : source));
        });
    }

    private CompletionStage<S3Request> resolveSource(S3Request head) {
        return head.headers()
                .first(Router.COPY_SOURCE)
                .map(CopySource::parse)
                .map(source -> resolve(source.bucket(), source.key())
                        .thenApply(key -> key.equals(source.key())
                                ? head
                                : head.withHeaders(head.headers()
                                        .with(
                                                Router.COPY_SOURCE,
                                                new CopySource(source.bucket(), key, source.version()).header()))))
                .orElseGet(() -> CompletableFuture.completedFuture(head));
    }
}
