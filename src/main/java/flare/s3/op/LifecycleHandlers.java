package flare.s3.op;

import flare.config.MinioBehavior;
import flare.config.Settings;
import flare.http.HttpDate;
import flare.model.BucketId;
import flare.model.BucketRef;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.ObjectInfo;
import flare.model.PercentCode;
import flare.model.UploadInfo;
import flare.model.lifecycle.LifecycleDays;
import flare.model.lifecycle.LifecycleRules;
import flare.model.lifecycle.LifecycleRules.Due;
import flare.object.BucketService;
import flare.s3.authz.AuthorizedRequest;
import flare.s3.route.HeaderList;
import flare.s3.wire.Responses;
import flare.s3.wire.S3Errors;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.http.javadsl.model.AttributeKey;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;

/** Handlers for a bucket's lifecycle configuration. Also adds lifecycle headers to other responses. */
public final class LifecycleHandlers {

    /** The rules in a GET response, for callers in this process. */
    public static final AttributeKey<LifecycleRules> RULES = AttributeKey.create("lifecycle", LifecycleRules.class);

    private static final Set<String> MINIMUM_SIZES =
            Set.of(LifecycleRules.DEFAULT_MINIMUM_SIZE, LifecycleRules.MINIMUM_SIZE_BY_CLASS);

    private final BucketService service;
    private final BucketHandlers buckets;
    private final LifecycleDays days;
    private final MinioBehavior minio;
    private final DocumentBody bodies;
    private final List<String> storageClasses;

    public LifecycleHandlers(BucketService service, BucketHandlers buckets, Settings settings, DocumentBody bodies) {
        this.service = service;
        this.buckets = buckets;
        this.days = new LifecycleDays(settings.lifecycle().day());
        this.minio = MinioBehavior.of(settings.s3());
        this.bodies = bodies;
        this.storageClasses = settings.s3().storageClasses();
    }

    public CompletionStage<HttpResponse> get(BucketRef name) {
        return buckets.withBucket(name, bucket -> service.lifecycle(bucket.id()))
                .thenApply(found -> {
                    LifecycleRules rules = found.orElseThrow(
                            () -> S3Errors.notConfigured(Fault.NO_LIFECYCLE, name, "lifecycle configuration"));
                    return Responses.xml(200, LifecycleXml.write(rules))
                            .addHeaders(minimumSize(rules))
                            .addAttribute(RULES, rules);
                });
    }

    public CompletionStage<HttpResponse> put(BucketRef name, AuthorizedRequest request) {
        Optional<String> header = request.head().headers().first(HeaderList.TRANSITION_SIZE);
        if (header.isPresent() && !MINIMUM_SIZES.contains(header.get())) {
            throw new FlareException(
                    Fault.INVALID_REQUEST,
                    HeaderList.TRANSITION_SIZE + " must be one of " + MINIMUM_SIZES + ", but is '" + header.get()
                            + "'");
        }
        return bodies.read(request).thenCompose(body -> {
            LifecycleXml.Document document = LifecycleXml.parse(body, minio.has(MinioBehavior.Rule.LIFECYCLE_FORMS));
            Optional<String> requested = header.or(document::minimumSize);
            LifecycleRules parsed = new LifecycleXml.Document(document.rules(), requested).toRules();
            parsed.transitions().forEach(action -> requireEnabled(action.storageClass()));
            return buckets.withBucket(
                    name,
                    bucket -> (requested.isEmpty() && parsed.hasTransitions()
                                    ? withStoredMinimumSize(bucket.id(), parsed)
                                    : CompletableFuture.completedStage(parsed))
                            .thenCompose(rules -> service.when(name.condition())
                                    .setLifecycle(bucket.id(), Optional.of(rules))
                                    .thenApply(_ -> Responses.empty(200).addHeaders(minimumSize(rules)))));
        });
    }

    /**
     * Unlike S3, MinIO and Ceph transition objects of any size, so a minimum applies only on request. It then survives
     * edits by clients that do not know the header.
     */
    private CompletionStage<LifecycleRules> withStoredMinimumSize(BucketId bucket, LifecycleRules parsed) {
        return service.lifecycle(bucket)
                .thenApply(stored -> new LifecycleRules(
                        parsed.rules(),
                        stored.filter(LifecycleRules::hasTransitions)
                                .map(LifecycleRules::minimumSize)
                                .orElse(LifecycleRules.NO_MINIMUM_SIZE)));
    }

    private void requireEnabled(String storageClass) {
        if (!storageClasses.contains(storageClass)) {
            throw new FlareException(
                    Fault.NOT_IMPLEMENTED,
                    "Transitions to " + storageClass
                            + " are not enabled. Add the class to flare.s3.storage-classes, which is "
                            + storageClasses);
        }
    }

    public CompletionStage<HttpResponse> delete(BucketRef name) {
        return buckets.withBucket(
                        name, bucket -> service.when(name.condition()).setLifecycle(bucket.id(), Optional.empty()))
                .thenApply(done -> Responses.empty(204));
    }

    /** Returns the header for the minimum transition size. Terraform polls until it has the expected value. */
    private static List<HttpHeader> minimumSize(LifecycleRules rules) {
        return rules.minimumSize().equals(LifecycleRules.NO_MINIMUM_SIZE)
                ? List.of()
                : List.of(RawHeader.create(HeaderList.TRANSITION_SIZE, rules.minimumSize()));
    }

    /** Adds {@code x-amz-expiration} if a rule expires the object. Omits the header if the rules cannot be read. */
    CompletionStage<HttpResponse> withExpiration(HttpResponse response, BucketRef bucket, ObjectInfo object) {
        if (object.mark().rulesRevision() == 0 || !object.mark().latest()) {
            return CompletableFuture.completedFuture(response);
        }
        return service.lifecycle(bucket, object.mark().rulesRevision())
                .thenApply(rules -> rules.flatMap(known -> known.ofCurrent(LifecycleRules.Version.of(object), days))
                        .map(due -> response.addHeaders(List.of(expiration(due))))
                        .orElse(response))
                .exceptionally(failure -> response);
    }

    /**
     * If a lifecycle rule will abort the upload, adds headers with the abort date and the rule's id. The headers are
     * only informational, so they are omitted if the rules cannot be read.
     *
     * @param upload called only if the bucket has a rule that aborts uploads
     */
    CompletionStage<HttpResponse> addAbortHeaders(
            HttpResponse response, BucketId bucket, Supplier<CompletionStage<UploadInfo>> upload) {
        return service.lifecycle(bucket)
                .thenCompose(rules -> rules.filter(LifecycleRules::abortsUploads)
                                .isEmpty()
                        ? CompletableFuture.completedFuture(Optional.<Due>empty())
                        : upload.get()
                                .thenApply(info -> rules.orElseThrow().ofUpload(info.key(), info.created(), days)))
                .thenApply(due -> response.addHeaders(
                        due.map(LifecycleHandlers::abortHeaders).orElse(List.of())))
                .exceptionally(failure -> response);
    }

    private static List<HttpHeader> abortHeaders(Due due) {
        String id = due.rule().id();
        boolean printable = id.chars().allMatch(c -> c >= ' ' && c <= '~');
        return List.of(
                RawHeader.create("x-amz-abort-date", HttpDate.format(due.at())),
                RawHeader.create("x-amz-abort-rule-id", printable ? id : PercentCode.encodeQuery(id)));
    }

    private static HttpHeader expiration(Due due) {
        return RawHeader.create(
                "x-amz-expiration",
                "expiry-date=\"" + HttpDate.format(due.at()) + "\", rule-id=\""
                        + PercentCode.encodeQuery(due.rule().id()) + "\"");
    }
}
