package flare.s3;

import flare.http.Headers;
import flare.http.SettingPreconditions;
import flare.model.BucketInfo;
import flare.model.BucketInfo.DocumentKind;
import flare.model.BucketRef;
import flare.model.setting.SettingRef;
import flare.model.setting.SettingRef.Kind;
import flare.object.BucketService;
import flare.s3.route.BucketRoute;
import flare.s3.wire.S3Errors;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** Adds the ETag to the read of a bucket's setting, and the precondition to its write. This is an extension of S3. */
final class ConditionalSettings {

    /** The subresources that are stored as a document. */
    private static final Map<String, DocumentKind> DOCUMENTS = Map.of(
            "policy", DocumentKind.POLICY,
            "acl", DocumentKind.ACL,
            "ownershipControls", DocumentKind.OWNERSHIP_CONTROLS,
            "publicAccessBlock", DocumentKind.PUBLIC_ACCESS_BLOCK,
            "tagging", DocumentKind.TAGGING,
            "cors", DocumentKind.CORS,
            "requestPayment", DocumentKind.REQUEST_PAYMENT,
            "encryption", DocumentKind.ENCRYPTION,
            "flare-class", DocumentKind.DISK_CLASS,
            "website", DocumentKind.WEBSITE);

    private static final Map<String, Kind> OTHERS = Map.of(
            "versioning", Kind.VERSIONING,
            "object-lock", Kind.OBJECT_LOCK,
            "lifecycle", Kind.LIFECYCLE,
            "notification", Kind.NOTIFICATION,
            "replication", Kind.REPLICATION,
            "flare-feed", Kind.FEED);

    private final BucketService buckets;
    private final SettingPreconditions preconditions;

    ConditionalSettings(BucketService buckets) {
        this.buckets = buckets;
        this.preconditions = new SettingPreconditions(buckets::etag);
    }

    /** Calls the handler of any bucket route. A handler that writes a setting must submit {@link BucketRef#condition}. */
    CompletionStage<HttpResponse> handle(
            BucketRoute route,
            BucketRef bucket,
            Headers headers,
            Function<BucketRef, CompletionStage<HttpResponse>> handler) {
        Optional<SettingRef> setting = route.rule().selector().flatMap(name -> settingOf(bucket, name));
        if (setting.isEmpty()) {
            return handler.apply(bucket);
        }
        if (!route.rule().method().equals("GET")) {
            return preconditions
                    .check(setting.get(), headers)
                    .exceptionallyCompose(failure ->
                            requireExisting(bucket).thenCompose(exists -> CompletableFuture.failedStage(failure)))
                    .thenCompose(condition -> handler.apply(bucket.withCondition(condition)));
        }
        return preconditions
                .etagHeader(setting.get())
                .thenCompose(etag -> reload(bucket)
                        .thenCompose(handler)
                        .thenApply(response -> etag.map(response::addHeader).orElse(response)));
    }

    private static Optional<SettingRef> settingOf(BucketRef bucket, String subresource) {
        String name = bucket.name().value();
        return Optional.ofNullable(DOCUMENTS.get(subresource))
                .map(kind -> new SettingRef(Kind.DOCUMENT, name, kind.name()))
                .or(() -> Optional.ofNullable(OTHERS.get(subresource)).map(kind -> new SettingRef(kind, name)));
    }

    /** A missing bucket takes precedence over a failed precondition (RFC 9110 section 13.2.1). */
    private CompletionStage<BucketInfo> requireExisting(BucketRef bucket) {
        return buckets.find(bucket.name())
                .thenApply(found -> found.orElseThrow(() -> S3Errors.noSuchBucket(bucket.name())));
    }

    /** Replaces the settings that were read for the authorization, because they are older than the ETag. */
    private CompletionStage<BucketRef> reload(BucketRef bucket) {
        if (bucket.authorized().isEmpty()) {
            return CompletableFuture.completedStage(bucket);
        }
        return buckets.find(bucket.name())
                .thenApply(found ->
                        found.map(BucketInfo::id).equals(bucket.id()) ? BucketRef.of(found.orElseThrow()) : bucket);
    }
}
