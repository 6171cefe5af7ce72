package flare.s3.op;

import flare.config.Settings;
import flare.http.Conditions;
import flare.http.Headers;
import flare.http.RawTarget;
import flare.metadata.Query.PartPage;
import flare.model.BucketRef;
import flare.model.Checksum;
import flare.model.ChecksumAlgorithm;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.ObjectAttributes;
import flare.model.ObjectExtras;
import flare.model.ObjectInfo;
import flare.model.ObjectKey;
import flare.model.Origin;
import flare.model.PartInfo;
import flare.model.UploadId;
import flare.model.UploadRef;
import flare.model.VersionAnnouncement;
import flare.model.WriteCondition;
import flare.model.encryption.WrappedKey;
import flare.model.replica.Replica;
import flare.object.BodyChecks;
import flare.object.CustomerKey;
import flare.object.Encryption;
import flare.object.EncryptionDefaults;
import flare.object.MultipartService;
import flare.object.MultipartService.CompletedPart;
import flare.s3.authz.AuthorizedRequest;
import flare.s3.authz.WriteOptions;
import flare.s3.route.CopySource;
import flare.s3.route.HeaderList;
import flare.s3.route.Router;
import flare.s3.wire.ChecksumHeaders;
import flare.s3.wire.EncryptionHeaders;
import flare.s3.wire.KeepAliveResponses;
import flare.s3.wire.ObjectHeaders;
import flare.s3.wire.Owners;
import flare.s3.wire.RequestContent;
import flare.s3.wire.Responses;
import flare.s3.wire.S3Errors;
import flare.telemetry.CrashPoint;
import flare.util.xml.XmlElement;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpResponse;

public final class MultipartHandlers {

    /** The element limit for CompleteMultipartUpload. Each part has a number, an ETag and an optional checksum. */
    private static final int PARTS_ELEMENTS = 4 * PartInfo.MAX_NUMBER + 1;

    private final MultipartService uploads;
    private final EncryptionDefaults encryptionDefaults;
    private final BucketHandlers buckets;
    private final LifecycleHandlers lifecycles;
    private final Owners owners;
    private final Settings settings;
    private final KeepAliveResponses keepAlive;
    private final DocumentBody bodies;

    public MultipartHandlers(
            MultipartService uploads,
            BucketHandlers buckets,
            LifecycleHandlers lifecycles,
            Owners owners,
            Settings settings,
            KeepAliveResponses keepAlive,
            DocumentBody bodies,
            EncryptionDefaults encryptionDefaults) {
        this.encryptionDefaults = encryptionDefaults;
        this.uploads = uploads;
        this.buckets = buckets;
        this.lifecycles = lifecycles;
        this.owners = owners;
        this.settings = settings;
        this.keepAlive = keepAlive;
        this.bodies = bodies;
    }

    public CompletionStage<HttpResponse> create(BucketRef bucket, ObjectKey key, AuthorizedRequest request) {
        Headers headers = request.head().headers();
        WriteOptions options = WriteOptions.from(headers, request.permissions());
        ObjectAttributes attributes = options.attributes(
                request.content().contentType(), settings.object().maxUserMetadata());
        ObjectExtras extras = options.extras();
        Optional<ChecksumAlgorithm> algorithm = ChecksumHeaders.algorithm(headers);
        Checksum.Type type = UploadChecksums.type(headers, algorithm);
        WriteCondition condition = options.condition();
        Optional<Encryption> requested = options.encryption(request.head().origin());
        return buckets.withBucket(bucket, found -> {
            Optional<Encryption> encryption = encryptionDefaults.choose(found, requested);
            return uploads.create(new MultipartService.CreateRequest(
                            found.id(), key, attributes, extras, algorithm, type, encryption, condition))
                    .thenCompose(id -> {
                        HttpResponse response = UploadChecksums.addHeaders(
                                        Responses.xml(200, MultipartXml.created(bucket.name(), key, id)),
                                        algorithm,
                                        type)
                                .addHeaders(EncryptionHeaders.responseHeaders(encryption));
                        return lifecycles.addAbortHeaders(
                                response, found.id(), () -> uploads.find(new UploadRef(found.id(), key, id)));
                    });
        });
    }

    public CompletionStage<HttpResponse> putPart(BucketRef bucket, ObjectKey key, AuthorizedRequest request) {
        Headers headers = request.head().headers();
        int number = partNumber(request);
        Optional<CustomerKey> customerKey = customerKey(request);
        RequestContent content = request.content();
        return matchingUpload(bucket, key, request)
                .thenCompose(upload -> uploads.find(upload).thenCompose(info -> {
                    MultipartService.PartRequest put = new MultipartService.PartRequest(
                            upload,
                            number,
                            content.length(),
                            ObjectHeaders.contentMd5(headers),
                            ChecksumHeaders.of(headers, content, info.algorithm()),
                            customerKey);
                    Optional<WrappedKey> encryption = info.extras().encryption();
                    return uploads.putPart(put, content.bytes()).thenApply(part -> {
                        CrashPoint.BEFORE_RESPONSE.reached();
                        HttpResponse response = Responses.empty(200)
                                .addHeader(ObjectHeaders.etag(part.etag()))
                                .addHeaders(EncryptionHeaders.responseHeaders(encryption, customerKey));
                        return ChecksumHeaders.addTo(response, part.checksum());
                    });
                }));
    }

    public CompletionStage<HttpResponse> copyPart(BucketRef bucket, ObjectKey key, AuthorizedRequest request) {
        Headers headers = request.head().headers();
        int number = partNumber(request);
        CopySource source = CopySource.parse(headers.first(Router.COPY_SOURCE).orElseThrow());
        Optional<CopyRange> range = headers.first(HeaderList.COPY_RANGE).map(CopyRange::parse);
        Origin origin = request.head().origin();
        Optional<CustomerKey> customerKey = customerKey(request);
        Optional<CustomerKey> sourceKey = EncryptionHeaders.sourceKey(headers, origin);
        BucketRef sourceBucket = request.permissions().bucket(source.bucket());
        CopyHeaders early = new CopyHeaders();
        Consumer<ObjectInfo> check = CopyHandler.sourceCheck(request).andThen(info -> early.set(info, List.of()));
        CompletionStage<HttpResponse> response = buckets.withBucket(
                        sourceBucket,
                        from -> matchingUpload(bucket, key, request)
                                .thenCompose(upload -> uploads.copyPart(new MultipartService.CopyPartRequest(
                                        upload,
                                        number,
                                        CopyHandler.toServiceSource(from, source, check, sourceKey),
                                        info -> range.map(bytes -> bytes.within(info.size())),
                                        customerKey))))
                .thenApply(copied -> {
                    CrashPoint.BEFORE_RESPONSE.reached();
                    return Responses.xml(200, MultipartXml.copiedPart(copied.part()))
                            .addHeaders(CopyHandler.sourceVersion(copied.source()))
                            .addHeaders(EncryptionHeaders.responseHeaders(copied.encryption(), customerKey));
                });
        return keepAlive.respond(
                request.head(),
                response,
                () -> encryptionHeaders(bucket, key, request)
                        .thenCompose(ofUpload -> early.send()
                                .thenApply(ofSource -> Stream.concat(ofSource.stream(), ofUpload.stream())
                                        .toList())));
    }

    private CompletionStage<List<HttpHeader>> encryptionHeaders(
            BucketRef bucket, ObjectKey key, AuthorizedRequest request) {
        return uploadRef(bucket, key, request)
                .thenCompose(uploads::find)
                .thenApply(upload ->
                        EncryptionHeaders.responseHeaders(upload.extras().encryption(), customerKey(request)));
    }

    public CompletionStage<HttpResponse> complete(BucketRef bucket, ObjectKey key, AuthorizedRequest request) {
        Headers headers = request.head().headers();
        Optional<Long> size = headers.first(HeaderList.OBJECT_SIZE).map(MultipartHandlers::parseSize);
        Optional<BodyChecks.Expected> checksum = ChecksumHeaders.expected(headers);
        Optional<Checksum.Type> type = ChecksumHeaders.type(headers);
        Optional<CustomerKey> customerKey = customerKey(request);
        Optional<Replica> replica =
                WriteOptions.from(headers, request.permissions()).replica();
        return bodies.readUnverified(request).thenCompose(document -> {
            List<CompletedPart> parts = parseParts(document);
            VersionAnnouncement announcement = new VersionAnnouncement();
            CompletionStage<HttpResponse> completed = matchingUpload(bucket, key, request)
                    .thenCompose(upload -> {
                        WriteCondition condition = Conditions.of(headers).forWrite();
                        return uploads.complete(new MultipartService.CompleteRequest(
                                upload,
                                parts,
                                checksum,
                                type,
                                size,
                                customerKey,
                                condition,
                                replica,
                                bucket.with(announcement)::causeOfCommit));
                    })
                    .thenCompose(stored -> {
                        requireAnnounced(announcement, stored);
                        // Check the encryption headers against the completed object. On a retry, they could not be
                        // checked earlier, because the upload no longer exists.
                        EncryptionHeaders.requireMatch(headers, stored.extras());
                        if (stored.extras().checksum().isPresent()) {
                            CustomerKey.requireForPart(stored.extras().encryption(), customerKey);
                        }
                        CrashPoint.BEFORE_RESPONSE.reached();
                        String url = request.head().url(bucket.name(), key);
                        HttpResponse response = Responses.xml(200, MultipartXml.completed(bucket.name(), url, stored))
                                .addHeaders(ObjectHeaders.version(stored))
                                .addHeaders(EncryptionHeaders.responseHeaders(stored, customerKey));
                        return lifecycles.withExpiration(response, bucket, stored);
                    });
            return keepAlive.respond(
                    request.head(),
                    completed,
                    () -> encryptionHeaders(bucket, key, request)
                            .thenCompose(known -> replica.isPresent()
                                    ? CompletableFuture.completedStage(known)
                                    : buckets.announceVersion(bucket, announcement, known)));
        });
    }

    /** Fails if a concurrent request has completed the upload, so that the client repeats this one and gets the id. */
    private static void requireAnnounced(VersionAnnouncement announcement, ObjectInfo stored) {
        if (!announcement.close().orElse(stored.versionId()).equals(stored.versionId())) {
            throw new FlareException(Fault.UNAVAILABLE, "Another request has completed this upload. Try again")
                    .shownToClients();
        }
    }

    private static List<CompletedPart> parseParts(byte[] document) {
        List<XmlElement> listed = document.length == 0
                ? List.of()
                : XmlElement.parse(document, "CompleteMultipartUpload", PARTS_ELEMENTS)
                        .allowOnly("Part")
                        .all("Part");
        if (listed.isEmpty()) {
            throw new FlareException(Fault.INVALID_REQUEST, "CompleteMultipartUpload must name at least one part");
        }
        if (listed.size() > PartInfo.MAX_NUMBER) {
            throw new FlareException(
                    Fault.INVALID_ARGUMENT,
                    "An upload can have at most " + PartInfo.MAX_NUMBER + " parts, but the request lists "
                            + listed.size());
        }
        return listed.stream()
                .map(part -> new CompletedPart(
                        parsePartNumber(part.value("PartNumber")),
                        part.value("ETag").replace("\"", ""),
                        UploadChecksums.ofPart(part)))
                .toList();
    }

    public CompletionStage<HttpResponse> abort(BucketRef bucket, ObjectKey key, AuthorizedRequest request) {
        return uploadRef(bucket, key, request).thenCompose(uploads::abort).thenApply(done -> Responses.empty(204));
    }

    public CompletionStage<HttpResponse> listParts(BucketRef bucket, ObjectKey key, AuthorizedRequest request) {
        RawTarget target = request.head().target();
        int limit = PageSizes.parse(
                "max-parts", target.parameter("max-parts"), settings.http().maxListPage());
        int after = PageSizes.marker("part-number-marker", target.parameter("part-number-marker"), PartInfo.MAX_NUMBER);
        return uploadRef(bucket, key, request)
                .thenCompose(upload -> uploads.parts(upload, after, Math.max(1, limit))
                        .thenApply(page -> limit > 0 ? page : new PartPage(page.upload(), List.of(), false))
                        .thenApply(page -> hideSecretChecksums(page, request))
                        .thenCompose(page -> {
                            Optional<String> owner = page.upload().extras().owner();
                            return owners.resolve(Stream.of(owner))
                                    .thenApply(named -> Responses.xml(
                                            200,
                                            MultipartXml.parts(bucket.name(), page, named.of(owner), after, limit)))
                                    .thenCompose(response -> lifecycles.addAbortHeaders(
                                            response,
                                            upload.bucket(),
                                            () -> CompletableFuture.completedFuture(page.upload())));
                        }));
    }

    /**
     * Removes the part checksums of an SSE-C upload, unless the request has the customer key. The checksums reveal
     * information about the plaintext.
     */
    private static PartPage hideSecretChecksums(PartPage page, AuthorizedRequest request) {
        ObjectExtras extras = page.upload().extras();
        if (page.upload().algorithm().isEmpty() || !EncryptionHeaders.needsCustomerKey(extras)) {
            return page;
        }
        Optional<CustomerKey> key = customerKey(request);
        if (key.isPresent()) {
            CustomerKey.require(extras.encryption(), key);
            return page;
        }
        List<PartInfo> parts = page.parts().stream()
                .map(part -> new PartInfo(
                        part.number(), part.version(), part.size(), part.etag(), part.lastModified(), Optional.empty()))
                .toList();
        return new PartPage(page.upload(), parts, page.truncated());
    }

    public CompletionStage<HttpResponse> listUploads(BucketRef bucket, AuthorizedRequest request) {
        UploadsQuery query = UploadsQuery.parse(
                bucket, request.head().target(), settings.http().maxListPage());
        return buckets.withBucket(bucket, found -> uploads.uploads(query.request(found.id())))
                .thenCompose(page -> owners.resolve(page.uploads().stream()
                                .map(upload -> upload.extras().owner()))
                        .thenApply(named -> Responses.xml(200, MultipartXml.uploads(query, page, named))));
    }

    private CompletionStage<UploadRef> uploadRef(BucketRef bucket, ObjectKey key, AuthorizedRequest request) {
        UploadId id =
                UploadId.parse(request.head().target().parameter("uploadId").orElse(""));
        return buckets.withBucket(
                bucket, found -> CompletableFuture.completedFuture(new UploadRef(found.id(), key, id)));
    }

    /** Returns a reference to the upload. If the request has an SSE-S3 header, checks that it matches the upload. */
    private CompletionStage<UploadRef> matchingUpload(BucketRef bucket, ObjectKey key, AuthorizedRequest request) {
        Headers headers = request.head().headers();
        CompletionStage<UploadRef> ref = uploadRef(bucket, key, request);
        if (!headers.has(HeaderList.ENCRYPTION)) {
            return ref;
        }
        return ref.thenCompose(upload -> uploads.find(upload)
                .thenAccept(info -> EncryptionHeaders.requireMatch(headers, info.extras()))
                .exceptionallyCompose(failure -> S3Errors.of(failure).fault() == Fault.NO_SUCH_UPLOAD
                        ? CompletableFuture.completedFuture(null)
                        : CompletableFuture.failedFuture(failure))
                .thenApply(checked -> upload));
    }

    private static Optional<CustomerKey> customerKey(AuthorizedRequest request) {
        return EncryptionHeaders.of(request.head().headers(), request.head().origin())
                .flatMap(Encryption::key);
    }

    private static int partNumber(AuthorizedRequest request) {
        return parsePartNumber(request.head().target().parameter("partNumber").orElse(""));
    }

    static int parsePartNumber(String text) {
        boolean digits = !text.isEmpty() && text.length() <= 5 && text.chars().allMatch(c -> c >= '0' && c <= '9');
        int number = digits ? Integer.parseInt(text) : 0;
        if (number < 1 || number > PartInfo.MAX_NUMBER) {
            throw S3Errors.invalid("partNumber", text, "an integer between 1 and " + PartInfo.MAX_NUMBER);
        }
        return number;
    }

    private static long parseSize(String text) {
        if (text.isEmpty() || text.length() > 18 || !text.chars().allMatch(c -> c >= '0' && c <= '9')) {
            throw S3Errors.invalid(HeaderList.OBJECT_SIZE, text, "a non-negative integer");
        }
        return Long.parseLong(text);
    }
}
