package flare.s3.op;

import flare.auth.policy.AccessRequest;
import flare.config.MinioBehavior;
import flare.config.Settings;
import flare.http.RawTarget;
import flare.model.BucketInfo;
import flare.model.BucketInfo.Document;
import flare.model.BucketInfo.DocumentKind;
import flare.model.BucketRef;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.VersionAnnouncement;
import flare.object.BucketService;
import flare.s3.authz.Authorization;
import flare.s3.authz.AuthorizedRequest;
import flare.s3.authz.VisibleBuckets;
import flare.s3.minio.LeadingSlashes;
import flare.s3.minio.MinioDocuments;
import flare.s3.route.ServiceRoute;
import flare.s3.wire.ObjectHeaders;
import flare.s3.wire.Owners;
import flare.s3.wire.Responses;
import flare.s3.wire.S3Errors;
import flare.s3.wire.S3Xml;
import flare.s3.wire.TagSet;
import flare.util.xml.XmlElement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.http.javadsl.model.AttributeKey;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;

/** Handlers that list, create and delete buckets and configure versioning. */
public final class BucketHandlers {

    /** The listed buckets, for callers in this process. */
    public static final AttributeKey<S3Xml.BucketPage> LISTING = AttributeKey.create("buckets", S3Xml.BucketPage.class);

    private static final int MAX_BUCKETS = 10_000;
    /** The only region in which S3 returns 200 if the owner creates an existing bucket again. */
    private static final String LEGACY_REGION = "us-east-1";

    private final BucketService buckets;
    private final Owners owners;
    private final NewBucketConfig initialConfig;
    private final Settings settings;
    private final MinioBehavior minio;
    private final DocumentBody bodies;

    public BucketHandlers(
            BucketService buckets,
            Owners owners,
            NewBucketConfig initialConfig,
            Settings settings,
            DocumentBody bodies) {
        this.buckets = buckets;
        this.owners = owners;
        this.initialConfig = initialConfig;
        this.settings = settings;
        this.minio = MinioBehavior.of(settings.s3());
        this.bodies = bodies;
    }

    /** Looks up the bucket and runs the action on it. Fails with NO_SUCH_BUCKET. */
    <T> CompletionStage<T> withBucket(BucketRef name, Function<BucketInfo, CompletionStage<T>> action) {
        return name.authorized()
                .map(action)
                .orElseGet(() -> buckets.find(name.name())
                        .thenApply(found -> found.orElseThrow(() -> S3Errors.noSuchBucket(name.name())))
                        .thenCompose(action));
    }

    /**
     * Adds the new version id to the headers that a slow write sends before its commit. Fails if the commit has already
     * started. The client then waits for the normal response.
     */
    CompletionStage<List<HttpHeader>> announceVersion(
            BucketRef name, VersionAnnouncement announcement, List<HttpHeader> others) {
        return withBucket(
                        name,
                        bucket -> bucket.versioning() == BucketInfo.Versioning.ENABLED
                                ? buckets.acceptsAnnouncedVersions()
                                : CompletableFuture.completedStage(false))
                .thenApply(announces -> {
                    List<HttpHeader> all = new ArrayList<>(others);
                    if (announces) {
                        all.addAll(ObjectHeaders.version(
                                Optional.of(announcement.announce().orElseThrow())));
                    }
                    return all;
                });
    }

    CompletionStage<HttpResponse> respond(BucketRef name, Function<BucketInfo, HttpResponse> response) {
        return withBucket(name, response.andThen(CompletableFuture::completedFuture));
    }

    CompletionStage<HttpResponse> setDocument(BucketRef name, DocumentKind kind, byte[] document, int status) {
        return withBucket(
                        name,
                        bucket -> buckets.when(name.condition()).setDocument(bucket.id(), kind, Optional.of(document)))
                .thenApply(done -> Responses.empty(status));
    }

    public CompletionStage<HttpResponse> deleteDocument(BucketRef name, DocumentKind kind) {
        return withBucket(
                        name, bucket -> buckets.when(name.condition()).setDocument(bucket.id(), kind, Optional.empty()))
                .thenApply(done -> Responses.empty(204));
    }

    public CompletionStage<HttpResponse> list(AuthorizedRequest request, VisibleBuckets visible) {
        RawTarget target = request.head().target();
        String prefix = target.parameter("prefix").orElse("");
        String scope = "buckets\0" + prefix;
        int limit = PageSizes.parse("max-buckets", target.parameter("max-buckets"), MAX_BUCKETS);
        String after = target.parameter("continuation-token")
                .filter(token -> !token.isEmpty())
                .map(token -> ContinuationToken.decodeText(token, scope))
                .orElse("");
        if (limit == 0) {
            throw FlareException.ofArgument("max-buckets", "0", "max-buckets must be between 1 and " + MAX_BUCKETS);
        }
        String serverRegion = settings.s3().region();
        Optional<String> region = ServiceRoute.LIST_BUCKETS.rule().parameters().stream()
                        .anyMatch(name -> target.parameter(name).isPresent())
                ? Optional.of(serverRegion)
                : Optional.empty();
        Owners.Owner caller = owners.of(request.principal());
        if (!target.parameter("bucket-region").orElse(serverRegion).equals(serverRegion)) {
            S3Xml.BucketPage empty = new S3Xml.BucketPage(List.of(), region, prefix, Optional.empty());
            return CompletableFuture.completedFuture(Responses.xml(200, S3Xml.buckets(caller, empty)));
        }

        return visible.list(buckets, prefix, after, limit).thenApply(page -> {
            Optional<String> token = page.next().map(next -> ContinuationToken.encodeText(next, scope));
            S3Xml.BucketPage listed = new S3Xml.BucketPage(page.buckets(), region, prefix, token);
            return Responses.xml(200, S3Xml.buckets(caller, listed)).addAttribute(LISTING, listed);
        });
    }

    public CompletionStage<HttpResponse> create(BucketRef name, AuthorizedRequest request) {
        return readConfiguration(request).thenCompose(configuration -> {
            Map<String, String> tags = configuration.tags();
            CompletionStage<Void> allowed = tags.isEmpty()
                    ? CompletableFuture.completedFuture(null)
                    : request.permissions().tagCheck().allow(tags);
            return allowed.thenCompose(done -> initialConfig.of(request, tags))
                    .thenCompose(documents -> createBucket(name, configuration.region(), documents, request))
                    .thenApply(done -> Responses.empty(200)
                            .addHeader(RawHeader.create("Location", "/" + name))
                            .addHeader(arn(name)));
        });
    }

    /** @param region the region that the client asked for, which is the server's unless the body names another */
    private record Configuration(String region, Map<String, String> tags) {}

    private CompletionStage<Configuration> readConfiguration(AuthorizedRequest request) {
        return bodies.read(request)
                .thenApply(body -> body.length == 0
                        ? new Configuration(settings.s3().region(), Map.of())
                        : parseConfiguration(body));
    }

    private static HttpHeader arn(BucketRef bucket) {
        return RawHeader.create(
                "x-amz-bucket-arn", AccessRequest.bucketArn(bucket.name().value()));
    }

    private CompletionStage<Void> createBucket(
            BucketRef name, String region, Map<DocumentKind, Document> documents, AuthorizedRequest request) {
        return buckets.create(
                        name.name(),
                        request.principal().owner().orElse(""),
                        documents,
                        Authorization.enablesObjectLock(request.head().headers()))
                .<Void>thenApply(id -> null)
                .exceptionallyCompose(failure -> {
                    boolean alreadyOwned = S3Errors.of(failure).fault() == Fault.BUCKET_ALREADY_OWNED
                            && region.equals(LEGACY_REGION)
                            && !requiresNewBucket(request);
                    return alreadyOwned
                            ? withBucket(name, bucket -> {
                                NewBucketConfig.requireSame(
                                        bucket, documents, request.head().headers());
                                return CompletableFuture.completedFuture(null);
                            })
                            : CompletableFuture.failedFuture(failure);
                });
    }

    /** With {@code If-None-Match: *}, a client learns in every region that the bucket existed. S3 has no such header. */
    private static boolean requiresNewBucket(AuthorizedRequest request) {
        return request.head().headers().joined("if-none-match").equals(Optional.of("*"));
    }

    private Configuration parseConfiguration(byte[] document) {
        XmlElement configuration = requireSupported(XmlElement.parse(document, "CreateBucketConfiguration"));
        requireRegion(configuration);
        return new Configuration(
                configuration
                        .optionalValue("LocationConstraint")
                        .filter(region -> !region.isEmpty())
                        .orElse(settings.s3().region()),
                configuration
                        .child("Tags")
                        .map(set -> TagSet.of(set, BucketConfigHandlers.MAX_TAGS))
                        .orElse(Map.of()));
    }

    /** Rejects unknown elements and the elements that request a directory bucket. */
    private static XmlElement requireSupported(XmlElement configuration) {
        for (String element : List.of("Location", "Bucket")) {
            if (configuration.child(element).isPresent()) {
                throw new FlareException(
                        Fault.NOT_IMPLEMENTED, element + " in CreateBucketConfiguration is not implemented");
            }
        }
        return configuration.allowOnly("LocationConstraint", "Tags");
    }

    private void requireRegion(XmlElement configuration) {
        Optional<String> requested = configuration.optionalValue("LocationConstraint");
        if (requested.isPresent()
                && !requested.get().equals(settings.s3().region())
                && !minio.has(MinioBehavior.Rule.ANY_REGION)) {
            throw new FlareException(
                            Fault.INVALID_LOCATION,
                            "Invalid location constraint '" + requested.get() + "'; this server's region is "
                                    + settings.s3().region())
                    .with("LocationConstraint", requested.get());
        }
    }

    public CompletionStage<HttpResponse> head(BucketRef name) {
        HttpHeader alias = RawHeader.create("x-amz-access-point-alias", "false");
        return respond(
                name,
                bucket -> Responses.empty(200)
                        .addHeader(arn(name))
                        .addHeader(alias)
                        .addHeaders(
                                LeadingSlashes.areDroppedIn(bucket)
                                        ? List.of(RawHeader.create(LeadingSlashes.HEADER, LeadingSlashes.DROP))
                                        : List.of()));
    }

    public CompletionStage<HttpResponse> delete(BucketRef name) {
        return withBucket(name, bucket -> buckets.delete(bucket.id()).thenApply(done -> Responses.empty(204)));
    }

    public CompletionStage<HttpResponse> location(BucketRef name) {
        String region = settings.s3().region();
        return respond(name, bucket -> Responses.xml(200, S3Xml.location(region)));
    }

    public CompletionStage<HttpResponse> versioning(BucketRef name) {
        return respond(name, bucket -> Responses.xml(200, S3Xml.versioning(bucket.versioning())));
    }

    public CompletionStage<HttpResponse> setVersioning(BucketRef name, AuthorizedRequest request) {
        return bodies.read(request).thenCompose(document -> {
            boolean enabled = parseVersioning(document) == BucketInfo.Versioning.ENABLED;
            return withBucket(name, bucket -> buckets.when(name.condition()).setVersioning(bucket.id(), enabled))
                    .exceptionallyCompose(failure -> CompletableFuture.failedFuture(withS3Message(failure)))
                    .thenApply(done -> Responses.empty(200));
        });
    }

    static BucketInfo.Versioning parseVersioning(byte[] document) {
        XmlElement root = MinioDocuments.parseVersioning(document);
        String mfaDelete = root.optionalValue("MfaDelete").orElse("");
        if (mfaDelete.equals("Enabled")) {
            throw new FlareException(Fault.NOT_IMPLEMENTED, "MfaDelete is not implemented");
        }
        if (!mfaDelete.isEmpty() && !mfaDelete.equalsIgnoreCase("Disabled")) {
            throw XmlElement.malformed("MfaDelete must be Enabled or Disabled, but is '" + mfaDelete + "'");
        }
        return switch (root.value("Status")) {
            case "Enabled" -> BucketInfo.Versioning.ENABLED;
            case "Suspended" -> BucketInfo.Versioning.SUSPENDED;
            default -> throw XmlElement.malformed("Status must be Enabled or Suspended");
        };
    }

    /**
     * Replaces the error message with S3's exact wording. Terraform tries to suspend versioning before it destroys a
     * bucket, and ignores the failure only if it has this message.
     */
    private static Throwable withS3Message(Throwable failure) {
        if (S3Errors.of(failure).fault() != Fault.INVALID_BUCKET_STATE) {
            return failure;
        }
        return new FlareException(
                Fault.INVALID_BUCKET_STATE,
                "An Object Lock configuration is present on this bucket, so the versioning state cannot be changed.",
                failure);
    }
}
