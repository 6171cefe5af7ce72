package flare.s3.form;

import flare.auth.iam.Principal;
import flare.config.ObjectSettings;
import flare.config.Settings;
import flare.http.Headers;
import flare.model.BucketRef;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.ObjectKey;
import flare.model.replica.ReplicaHeader;
import flare.object.ObjectService;
import flare.object.ObjectService.PutRequest;
import flare.s3.authn.Forms;
import flare.s3.authn.PostPolicy.AllowedLength;
import flare.s3.authn.SessionTokens;
import flare.s3.authz.AuthorizedRequest;
import flare.s3.authz.Authorizer;
import flare.s3.authz.WriteOptions;
import flare.s3.minio.LeadingSlashes;
import flare.s3.route.AmzHeaders;
import flare.s3.route.HeaderList;
import flare.s3.route.ObjectRoute;
import flare.s3.route.Operation;
import flare.s3.wire.Causes;
import flare.s3.wire.ChecksumHeaders;
import flare.s3.wire.ObjectHeaders;
import flare.s3.wire.S3Request;
import flare.s3.wire.TagSet;
import flare.telemetry.CrashPoint;
import flare.telemetry.audit.AuditEntry;
import flare.telemetry.audit.AuditField;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/** Handles PostObject. The key defaults to the file name, so that {@code curl -F file=@x.zip} works. */
public final class FormHandler {

    private static final String FILENAME = "${filename}";
    private final ObjectService objects;
    private final LeadingSlashes slashes;
    private final Forms forms;
    private final Authorizer authorizer;
    private final ObjectSettings limits;
    private final AmzHeaders amzHeaders;
    private final Materializer materializer;

    public FormHandler(
            ObjectService objects,
            LeadingSlashes slashes,
            Forms forms,
            Authorizer authorizer,
            Settings settings,
            Materializer materializer) {
        this.objects = objects;
        this.slashes = slashes;
        this.forms = forms;
        this.authorizer = authorizer;
        this.limits = settings.object();
        this.amzHeaders =
                new AmzHeaders(settings.s3().ignoredHeaders(), settings.s3().storageClasses());
        this.materializer = materializer;
    }

    public CompletionStage<HttpResponse> post(BucketRef bucket, AuthorizedRequest request) {
        request.content().length();
        return FormUpload.parse(request.content(), materializer).thenCompose(form -> store(bucket, request, form));
    }

    private CompletionStage<HttpResponse> store(BucketRef bucket, AuthorizedRequest request, FormUpload form) {
        return CompletableFuture.completedFuture(form)
                .thenCompose(parsed -> slashes.resolve(bucket.name(), ObjectKey.of(key(parsed))))
                .thenCompose(key -> prepare(bucket, key, request, form))
                .whenComplete((put, error) -> {
                    if (error != null) {
                        form.file().runWith(Sink.cancelled(), materializer);
                    }
                })
                .thenCompose(prepared -> objects.put(prepared.put(), prepared.bytes())
                        .thenApply(stored -> {
                            CrashPoint.BEFORE_RESPONSE.reached();
                            String url = request.head().url(bucket.name(), stored.key());
                            return prepared.response().render(bucket.name(), stored, url);
                        }));
    }

    /** A validated and authorized upload whose file has not been read yet. */
    private record PreparedUpload(PutRequest put, Source<ByteString, ?> bytes, FormResponse response) {}

    private CompletionStage<PreparedUpload> prepare(
            BucketRef bucket, ObjectKey key, AuthorizedRequest request, FormUpload form) {
        try {
            Headers sent = HeaderList.withoutBlank(Headers.of(form.fields()));
            // The session token of a signed form is needed only to verify the signature.
            Headers fields = sent.has("policy") ? SessionTokens.removeFrom(sent) : sent;
            amzHeaders.check(fields, ObjectRoute.PUT_OBJECT);
            if (fields.has(ReplicaHeader.NAME)) {
                throw new FlareException(
                        Fault.NOT_IMPLEMENTED, "The field " + ReplicaHeader.NAME + " is not implemented for forms");
            }
            FormResponse response = FormResponse.of(fields);

            AuditEntry audit = request.head().audit().set(AuditField.KEY, key.text());
            Map<String, String> tags = tags(fields);
            Map<String, String> policyFields = new HashMap<>(form.fields());
            policyFields.put("key", key(form));
            Optional<String> contentType =
                    fields.first("content-type").or(form::contentType).or(() -> Optional.of(guessContentType(key)));
            Operation putObject = new Operation.OfObject(ObjectRoute.PUT_OBJECT, bucket.name(), key);
            return forms.check(request.principal(), bucket.name(), policyFields, audit)
                    .thenCompose(signed -> authorizer
                            .authorize(signed.signer(), putObject, head(request, fields, tags, signed))
                            .thenApply(permissions -> {
                                WriteOptions options = WriteOptions.from(fields, permissions);
                                PutRequest put = new PutRequest(
                                        Causes.attach(
                                                permissions.bucket(bucket.name()),
                                                signed.signer(),
                                                signed.algorithm().isPresent()
                                                        ? signed.accessKey()
                                                        : request.accessKey(),
                                                request.head()),
                                        key,
                                        Optional.empty(),
                                        ObjectHeaders.contentMd5(fields),
                                        options.attributes(contentType, limits.maxUserMetadata()),
                                        options.extras().withTags(tags),
                                        ChecksumHeaders.ofForm(fields),
                                        options.encryption(request.head().origin()),
                                        options.condition());
                                return new PreparedUpload(put, enforceLength(signed.length(), form.file()), response);
                            }));
        } catch (FlareException error) {
            return CompletableFuture.failedFuture(error);
        }
    }

    private static String guessContentType(ObjectKey key) {
        return Objects.requireNonNullElse(
                URLConnection.guessContentTypeFromName(key.text()), "application/octet-stream");
    }

    private static S3Request head(
            AuthorizedRequest request, Headers fields, Map<String, String> tags, Forms.Signed signed) {
        boolean checked = !(request.principal() instanceof Principal.Anonymous);
        return request.head().ofForm(FormHead.of(request.head().headers(), checked, fields, tags), signed.algorithm());
    }

    /** Returns the object key. As in S3, a form with a policy must have a key field. */
    private static String key(FormUpload form) {
        Headers fields = HeaderList.withoutBlank(Headers.of(form.fields()));
        if (fields.has("policy") && !fields.has("key")) {
            throw FlareException.ofArgument(
                    "key", "", "A form with a policy must have a field named 'key' before the field 'file'");
        }
        return fields.first("key").orElse(FILENAME).replace(FILENAME, baseName(form.filename()));
    }

    /**
     * Enforces the policy's length range. An empty element is appended to mark the end of the file, so that the minimum
     * length is checked only if the stream completes normally.
     */
    private static Source<ByteString, ?> enforceLength(AllowedLength allowed, Source<ByteString, ?> file) {
        if (allowed.equals(AllowedLength.ANY)) {
            return file;
        }
        AtomicLong bytes = new AtomicLong();
        return file.map(Optional::of)
                .concat(Source.single(Optional.<ByteString>empty()))
                .mapConcat(piece -> {
                    if (piece.isEmpty()) {
                        allowed.require(bytes.get());
                        return List.of();
                    }
                    allowed.requireNotAbove(bytes.addAndGet(piece.get().size()));
                    return List.of(piece.get());
                });
    }

    /** Parses the tags. A form sends them as an XML document, whereas PutObject uses a URL-encoded header. */
    private static Map<String, String> tags(Headers fields) {
        return fields.first("tagging")
                .map(document -> TagSet.ofDocument(document.getBytes(StandardCharsets.UTF_8)))
                .orElse(Map.of());
    }

    /** Strips the directory, which some browsers include in the file name. */
    private static String baseName(String filename) {
        return filename.substring(Math.max(filename.lastIndexOf('/'), filename.lastIndexOf('\\')) + 1);
    }
}
