package flare.s3.op;

import flare.config.HttpSettings;
import flare.http.RawTarget;
import flare.metadata.Query.ObjectPage;
import flare.model.BucketInfo;
import flare.model.BucketRef;
import flare.model.ObjectInfo;
import flare.model.replica.ReplicaHeader;
import flare.object.ObjectService;
import flare.s3.authz.AuthorizedRequest;
import flare.s3.wire.Owners;
import flare.s3.wire.Responses;
import flare.s3.wire.XmlWriter;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.model.AttributeKey;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;

/** Handles ListObjects, ListObjectsV2 and ListObjectVersions. */
public final class ListHandlers {

    /** Attaches the listing to a ListObjects response, so that in-process callers need not parse the XML. */
    public static final AttributeKey<ObjectPage> LISTING = AttributeKey.create("listing", ObjectPage.class);

    /**
     * Confirms that a version listing has the details for an import. This is a header, because MinIO's Go client rejects
     * unknown elements at the top of a version listing.
     */
    private static final RawHeader DETAILED = RawHeader.create("x-flare-replica", "1");

    private final ObjectService objects;
    private final BucketHandlers buckets;
    private final Owners owners;
    private final HttpSettings limits;

    public ListHandlers(ObjectService objects, BucketHandlers buckets, Owners owners, HttpSettings limits) {
        this.objects = objects;
        this.buckets = buckets;
        this.owners = owners;
        this.limits = limits;
    }

    public CompletionStage<HttpResponse> objects(
            ListQuery.Version version, BucketRef bucket, AuthorizedRequest request) {
        RawTarget target = request.head().target();
        ListQuery query = ListQuery.parse(version, bucket, target, limits.maxListPage());
        BiConsumer<XmlWriter, ObjectInfo> extension =
                MinioListing.elements(version, target, request.permissions().otherActions());
        return objects.list(query.request())
                .thenCompose(listing -> owners.resolve(query.withOwner() ? owners(listing.objects()) : Stream.empty())
                        .thenApply(named -> Responses.xml(200, ListXml.listing(query, listing, named, extension))
                                .addAttribute(LISTING, listing)));
    }

    public CompletionStage<HttpResponse> versions(BucketRef bucket, AuthorizedRequest request) {
        RawTarget target = request.head().target();
        VersionsQuery query = VersionsQuery.parse(bucket, target, limits.maxListPage());
        boolean detailed = MinioListing.isRequested(target)
                && request.permissions().otherActions().allowReplicate();
        return objects.listVersions(query.request())
                .thenCompose(listing -> owners.resolve(owners(listing.versions()))
                        .thenApply(named -> Responses.xml(200, ListXml.versions(query, listing, named, detailed))))
                .thenCompose(response -> detailed
                        ? objects.epoch()
                                .thenCompose(epoch -> buckets.respond(
                                        bucket,
                                        info -> response.addHeader(DETAILED).addHeader(identify(info, epoch))))
                        : CompletableFuture.completedFuture(response));
    }

    /**
     * Returns the bucket's identity. It includes the creation time, because a rebuilt cluster assigns the same ids again. It
     * includes the epoch, because a restore of the metadata can lose replicas.
     */
    private static RawHeader identify(BucketInfo bucket, int epoch) {
        return RawHeader.create(
                ReplicaHeader.BUCKET_ID,
                bucket.id().value() + "-" + bucket.created().toEpochMilli() + (epoch == 0 ? "" : "-" + epoch));
    }

    private static Stream<Optional<String>> owners(List<ObjectInfo> versions) {
        return versions.stream().map(version -> version.extras().owner());
    }
}
