package flare.s3.op;

import flare.config.HttpSettings;
import flare.model.BucketInfo.DocumentKind;
import flare.model.BucketRef;
import flare.model.Fault;
import flare.model.FlareException;
import flare.object.BucketService;
import flare.s3.authz.AuthorizedRequest;
import flare.s3.wire.Responses;
import flare.s3.wire.S3Xml;
import flare.s3.wire.TagSet;
import flare.s3.wire.XmlElement;
import flare.s3.wire.XmlWriter;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.stream.Materializer;

/**
 * Handlers for a bucket's tags and its CORS, encryption and request payment configurations. Each document is parsed and
 * stored in Flare's own rendering, so that only validated content is stored.
 */
public final class BucketConfigHandlers {

    /** S3's limit on the number of tags of a bucket. Objects have a lower limit. */
    static final int MAX_TAGS = 50;

    private final BucketService buckets;
    private final BucketHandlers bucketHandlers;
    private final HttpSettings limits;
    private final Materializer materializer;

    public BucketConfigHandlers(
            BucketService buckets, BucketHandlers bucketHandlers, HttpSettings limits, Materializer materializer) {
        this.buckets = buckets;
        this.bucketHandlers = bucketHandlers;
        this.limits = limits;
        this.materializer = materializer;
    }

    public CompletionStage<HttpResponse> tagging(BucketRef bucket) {
        return get(bucket, DocumentKind.TAGGING, Fault.NO_SUCH_TAG_SET, "has no tags");
    }

    public CompletionStage<HttpResponse> setTagging(BucketRef bucket, AuthorizedRequest request) {
        return put(
                bucket,
                DocumentKind.TAGGING,
                request,
                document -> S3Xml.tagging(TagSet.ofDocument(document, MAX_TAGS)),
                204);
    }

    public CompletionStage<HttpResponse> deleteTagging(BucketRef bucket) {
        return delete(bucket, DocumentKind.TAGGING);
    }

    public CompletionStage<HttpResponse> cors(BucketRef bucket) {
        return get(bucket, DocumentKind.CORS, Fault.NO_SUCH_CORS, "has no CORS configuration");
    }

    public CompletionStage<HttpResponse> setCors(BucketRef bucket, AuthorizedRequest request) {
        return put(
                bucket,
                DocumentKind.CORS,
                request,
                document -> CorsRules.parse(document).document(),
                200);
    }

    public CompletionStage<HttpResponse> deleteCors(BucketRef bucket) {
        return delete(bucket, DocumentKind.CORS);
    }

    public CompletionStage<HttpResponse> encryption(BucketRef bucket) {
        return get(bucket, DocumentKind.ENCRYPTION, Fault.NO_ENCRYPTION, "has no encryption configuration");
    }

    public CompletionStage<HttpResponse> setEncryption(BucketRef bucket, AuthorizedRequest request) {
        return put(bucket, DocumentKind.ENCRYPTION, request, EncryptionRules::parse, 200);
    }

    public CompletionStage<HttpResponse> deleteEncryption(BucketRef bucket) {
        return delete(bucket, DocumentKind.ENCRYPTION);
    }

    /** Returns the request payment configuration. The bucket owner pays by default. */
    public CompletionStage<HttpResponse> requestPayment(BucketRef bucket) {
        return bucketHandlers.withBucket(
                bucket,
                found -> CompletableFuture.completedFuture(Responses.xml(
                        200,
                        found.document(DocumentKind.REQUEST_PAYMENT)
                                .orElseGet(() -> paymentDocument(Payer.BucketOwner)))));
    }

    public CompletionStage<HttpResponse> setRequestPayment(BucketRef bucket, AuthorizedRequest request) {
        return put(bucket, DocumentKind.REQUEST_PAYMENT, request, document -> paymentDocument(payer(document)), 200);
    }

    /** The constants are spelled as in the XML document. */
    enum Payer {
        BucketOwner,
        Requester
    }

    private static byte[] paymentDocument(Payer payer) {
        return XmlWriter.document(out -> {
            out.root("RequestPaymentConfiguration");
            out.element("Payer", payer.name());
        });
    }

    private static Payer payer(byte[] document) {
        String text = XmlElement.parse(document, "RequestPaymentConfiguration")
                .allowOnly("Payer")
                .only("Payer")
                .text()
                .strip();
        for (Payer payer : Payer.values()) {
            if (payer.name().equals(text)) {
                return payer;
            }
        }
        throw XmlElement.malformed("Payer must be BucketOwner or Requester, but is '" + text + "'", null);
    }

    private CompletionStage<HttpResponse> get(BucketRef bucket, DocumentKind kind, Fault missing, String message) {
        return bucketHandlers.withBucket(
                bucket,
                found -> CompletableFuture.completedFuture(Responses.xml(
                        200,
                        found.document(kind)
                                .orElseThrow(() -> new FlareException(missing, "Bucket " + bucket + " " + message)))));
    }

    /** @param normalize validates the request body and returns the document to store */
    private CompletionStage<HttpResponse> put(
            BucketRef bucket,
            DocumentKind kind,
            AuthorizedRequest request,
            UnaryOperator<byte[]> normalize,
            int status) {
        return DocumentBody.read(request, limits, materializer).thenCompose(document -> {
            Optional<byte[]> stored = Optional.of(normalize.apply(document));
            return bucketHandlers.withBucket(
                    bucket,
                    found -> buckets.setDocument(found.id(), kind, stored).thenApply(done -> Responses.empty(status)));
        });
    }

    private CompletionStage<HttpResponse> delete(BucketRef bucket, DocumentKind kind) {
        return bucketHandlers.withBucket(
                bucket,
                found -> buckets.setDocument(found.id(), kind, Optional.empty())
                        .thenApply(done -> Responses.empty(204)));
    }
}
