package flare.s3.op;

import flare.model.BucketInfo.DocumentKind;
import flare.model.BucketRef;
import flare.model.DiskClass;
import flare.model.Fault;
import flare.s3.authz.AuthorizedRequest;
import flare.s3.web.WebsiteConfig;
import flare.s3.wire.Responses;
import flare.s3.wire.S3Errors;
import flare.s3.wire.S3Xml;
import flare.s3.wire.TagSet;
import flare.s3.wire.XmlWriter;
import flare.util.xml.XmlElement;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/**
 * Handlers for a bucket's tags, its disk class, its import mark and its CORS, encryption, website and request payment configurations.
 * Each document is parsed and serialized again before it is stored, so that only validated content is stored.
 */
public final class BucketConfigHandlers {

    /** S3's limit on the number of tags of a bucket. Objects have a lower limit. */
    static final int MAX_TAGS = 50;

    private static final int MAX_SOURCE_LENGTH = 2048;

    private final BucketHandlers buckets;
    private final DocumentBody bodies;

    public BucketConfigHandlers(BucketHandlers buckets, DocumentBody bodies) {
        this.buckets = buckets;

        this.bodies = bodies;
    }

    public CompletionStage<HttpResponse> tagging(BucketRef bucket) {
        return get(bucket, DocumentKind.TAGGING, Fault.NO_SUCH_TAG_SET, "tags");
    }

    public CompletionStage<HttpResponse> setTagging(BucketRef bucket, AuthorizedRequest request) {
        return put(
                bucket,
                DocumentKind.TAGGING,
                request,
                document -> S3Xml.tagging(TagSet.ofDocument(document, MAX_TAGS)),
                204);
    }

    public CompletionStage<HttpResponse> cors(BucketRef bucket) {
        return get(bucket, DocumentKind.CORS, Fault.NO_SUCH_CORS, "CORS configuration");
    }

    public CompletionStage<HttpResponse> setCors(BucketRef bucket, AuthorizedRequest request) {
        return put(
                bucket,
                DocumentKind.CORS,
                request,
                document -> CorsRules.parse(document).document(),
                200);
    }

    public CompletionStage<HttpResponse> encryption(BucketRef bucket) {
        return get(bucket, DocumentKind.ENCRYPTION, Fault.NO_ENCRYPTION, "encryption configuration");
    }

    public CompletionStage<HttpResponse> setEncryption(BucketRef bucket, AuthorizedRequest request) {
        return put(bucket, DocumentKind.ENCRYPTION, request, EncryptionRules::parse, 200);
    }

    public CompletionStage<HttpResponse> website(BucketRef bucket) {
        return get(bucket, DocumentKind.WEBSITE, Fault.NO_WEBSITE, "website configuration");
    }

    public CompletionStage<HttpResponse> setWebsite(BucketRef bucket, AuthorizedRequest request) {
        return put(bucket, DocumentKind.WEBSITE, request, WebsiteConfig::normalize, 200);
    }

    public CompletionStage<HttpResponse> requestPayment(BucketRef name) {
        return buckets.respond(name, bucket -> {
            Optional<byte[]> document = bucket.document(DocumentKind.REQUEST_PAYMENT);
            return Responses.xml(200, document.orElseGet(() -> paymentDocument("BucketOwner")));
        });
    }

    public CompletionStage<HttpResponse> setRequestPayment(BucketRef bucket, AuthorizedRequest request) {
        return put(bucket, DocumentKind.REQUEST_PAYMENT, request, document -> paymentDocument(payer(document)), 200);
    }

    public CompletionStage<HttpResponse> diskClass(BucketRef bucket) {
        return get(bucket, DocumentKind.DISK_CLASS, Fault.NO_SUCH_CONFIGURATION, "disk class");
    }

    public CompletionStage<HttpResponse> setDiskClass(BucketRef bucket, AuthorizedRequest request) {
        return put(bucket, DocumentKind.DISK_CLASS, request, BucketConfigHandlers::normalizeClass, 200);
    }

    static byte[] normalizeClass(byte[] document) {
        DiskClass kind = DiskClass.parse(XmlElement.parse(document, "DiskClassConfiguration")
                .allowOnly("Class")
                .value("Class"));
        return XmlWriter.document("DiskClassConfiguration", out -> out.element("Class", kind.label()));
    }

    public CompletionStage<HttpResponse> importMark(BucketRef bucket) {
        return get(bucket, DocumentKind.IMPORT, Fault.NO_SUCH_CONFIGURATION, "import mark");
    }

    public CompletionStage<HttpResponse> setImportMark(BucketRef bucket, AuthorizedRequest request) {
        return put(bucket, DocumentKind.IMPORT, request, BucketConfigHandlers::normalizeMark, 200);
    }

    private static byte[] normalizeMark(byte[] document) {
        String source = XmlElement.parse(document, "Import").allowOnly("Source").value("Source");
        if (source.isEmpty() || source.length() > MAX_SOURCE_LENGTH) {
            throw XmlElement.malformed(
                    "Source must have 1 to " + MAX_SOURCE_LENGTH + " characters, but has " + source.length());
        }
        return XmlWriter.document("Import", out -> out.element("Source", source));
    }

    private static byte[] paymentDocument(String payer) {
        return XmlWriter.document("RequestPaymentConfiguration", out -> out.element("Payer", payer));
    }

    private static String payer(byte[] document) {
        String text = XmlElement.parse(document, "RequestPaymentConfiguration")
                .allowOnly("Payer")
                .value("Payer");
        if (!text.equals("BucketOwner") && !text.equals("Requester")) {
            throw XmlElement.malformed("Payer must be BucketOwner or Requester, but is '" + text + "'");
        }
        return text;
    }

    private CompletionStage<HttpResponse> get(BucketRef name, DocumentKind kind, Fault missing, String description) {
        return buckets.respond(name, bucket -> {
            Optional<byte[]> document = bucket.document(kind);
            return Responses.xml(200, document.orElseThrow(() -> S3Errors.notConfigured(missing, name, description)));
        });
    }

    /** @param normalize validates the request body and returns the document to store */
    private CompletionStage<HttpResponse> put(
            BucketRef bucket,
            DocumentKind kind,
            AuthorizedRequest request,
            UnaryOperator<byte[]> normalize,
            int status) {
        return bodies.read(request)
                .thenApply(normalize)
                .thenCompose(stored -> buckets.setDocument(bucket, kind, stored, status));
    }
}
