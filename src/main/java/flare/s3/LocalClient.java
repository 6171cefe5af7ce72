package flare.s3;

import flare.auth.iam.Login;
import flare.http.ProxySigns;
import flare.metadata.Query.ObjectPage;
import flare.model.BucketName;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.PercentCode;
import flare.model.lifecycle.LifecycleRules;
import flare.model.target.TargetKind;
import flare.model.target.TargetName;
import flare.object.rules.NotificationRules;
import flare.s3.op.BucketHandlers;
import flare.s3.op.ConfigDocuments;
import flare.s3.op.LifecycleHandlers;
import flare.s3.op.ListHandlers;
import flare.s3.wire.Responses;
import flare.s3.wire.S3Xml;
import flare.s3.wire.XmlWriter;
import flare.util.Hashes;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.AttributeKeys;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpMethod;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.RemoteAddress;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * Typed S3 operations for the console and the admin API, performed on behalf of one login.
 *
 * <p>Each call passes through {@link S3Endpoint}, so it is authorized, limited, counted and logged exactly like a remote request.
 * Listings and errors come back as response attributes, so no XML is parsed. An S3 error fails the stage with {@link S3Exception}.
 */
public final class LocalClient {

    /**
     * The client's headers that are forwarded, because policy conditions depend on them. Other headers, such as
     * preconditions and ranges, must not be forwarded.
     */
    private static final Set<String> FORWARDED_HEADERS =
            Stream.concat(Stream.of("user-agent"), ProxySigns.HEADERS.stream()).collect(Collectors.toUnmodifiableSet());

    /** The subresource for notification rules. S3 has no call that deletes it, so clients store an empty document. */
    private static final String NOTIFICATION = "notification";

    private static final String NO_NOTIFICATIONS = "<NotificationConfiguration/>";

    private static final Duration READ_TIMEOUT = Duration.ofSeconds(20);

    /** @param modified the modification time in the format of an S3 listing */
    public record Item(String key, long size, String modified, String etag) {}

    public record Page(List<Item> items, boolean truncated) {}

    private final ActorSystem<?> system;
    private final S3Endpoint endpoint;
    private final Login login;
    private final HttpRequest template;

    /** @param request the incoming request. All calls use its source address and TLS state. */
    public LocalClient(ActorSystem<?> system, S3Endpoint endpoint, Login login, HttpRequest request) {
        this.system = system;
        this.endpoint = endpoint;
        this.login = login;
        this.template = request.withMethod(HttpMethods.GET)
                .withEntity(HttpEntities.EMPTY)
                .withHeaders(StreamSupport.stream(request.getHeaders().spliterator(), false)
                        .filter(header -> FORWARDED_HEADERS.contains(header.lowercaseName()))
                        .toList());
    }

    /** Returns a client with root's permissions, for callers that have already checked admin access. */
    public static LocalClient forOperator(ActorSystem<?> system, S3Endpoint endpoint) {
        RemoteAddress loopback = RemoteAddress.create(InetAddress.getLoopbackAddress());
        HttpRequest request = HttpRequest.create().addAttribute(AttributeKeys.remoteAddress, loopback);
        return new LocalClient(system, endpoint, Login.OPERATOR, request);
    }

    /** Lists one page of objects in key order. An empty {@code after} starts at the first key. */
    public CompletionStage<Page> list(BucketName bucket, String prefix, String after) {
        String query = "?list-type=2&encoding-type=url&prefix=" + PercentCode.encodePath(prefix)
                + (after.isEmpty() ? "" : "&start-after=" + PercentCode.encodePath(after));
        return call(template, "/" + bucket + query)
                .thenApply(response ->
                        page(response.getAttribute(ListHandlers.LISTING).orElseThrow()));
    }

    /** Returns the names of the buckets that the login may list. */
    public CompletionStage<List<String>> listBuckets() {
        return listBuckets("/", new ArrayList<>());
    }

    private CompletionStage<List<String>> listBuckets(String target, List<String> names) {
        return call(template, target).thenCompose(response -> {
            S3Xml.BucketPage page =
                    response.getAttribute(BucketHandlers.LISTING).orElseThrow();
            page.buckets().forEach(bucket -> names.add(bucket.name().value()));
            return page.token()
                    .map(token -> listBuckets("/?continuation-token=" + PercentCode.encodeQuery(token), names))
                    .orElseGet(() -> CompletableFuture.completedStage(names));
        });
    }

    /** Opens an object. The caller must run or cancel the returned source. */
    public CompletionStage<Source<ByteString, ?>> get(BucketName bucket, String key) {
        return call(template, "/" + bucket + "/" + PercentCode.encodePath(key))
                .thenApply(response -> response.entity().getDataBytes());
    }

    /**
     * Returns the XML or JSON document of a bucket subresource, such as {@code cors}. Lifecycle rules include their
     * minimum size, so that {@link #putConfig} can restore it.
     */
    public CompletionStage<String> getConfig(BucketName bucket, String subresource) {
        return config(HttpMethods.GET, bucket, subresource, new byte[0]);
    }

    /** Like {@link #getConfig}, but returns empty if the setting was never set. */
    public CompletionStage<Optional<String>> findConfig(BucketName bucket, String subresource) {
        return getConfig(bucket, subresource)
                .thenApply(document -> Optional.of(document)
                        .filter(found -> !subresource.equals(NOTIFICATION)
                                || !found.equals(normalizeConfig(bucket, NOTIFICATION, NO_NOTIFICATIONS))))
                .exceptionallyCompose(failure -> isUnset(failure)
                        ? CompletableFuture.completedStage(Optional.empty())
                        : CompletableFuture.failedStage(failure));
    }

    /** S3 reports a setting that was never set as 404, with an error code specific to that setting. */
    private static boolean isUnset(Throwable failure) {
        return FlareException.unwrap(failure) instanceof S3Exception error
                && error.status() == 404
                && error.fault() != Fault.NO_SUCH_BUCKET;
    }

    /**
     * Returns what {@link #getConfig} would return after {@link #putConfig} with this document. It sends no request.
     * Throws {@link FlareException} if the document is invalid.
     */
    public static String normalizeConfig(BucketName bucket, String subresource, String document) {
        byte[] normalized = ConfigDocuments.normalize(bucket, subresource, document.getBytes(StandardCharsets.UTF_8));
        return new String(normalized, StandardCharsets.UTF_8);
    }

    /** Parses a lifecycle configuration. Throws {@link FlareException} if the document is invalid. */
    public static LifecycleRules parseLifecycle(String document) {
        return ConfigDocuments.parseLifecycle(document.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns one page of the bucket's change feed as JSON. */
    public CompletionStage<String> readChanges(BucketName bucket, Map<String, String> parameters) {
        StringBuilder query = new StringBuilder("changes");
        parameters.forEach((name, value) -> query.append('&')
                .append(PercentCode.encodePath(name))
                .append('=')
                .append(PercentCode.encodePath(value)));
        return getConfig(bucket, query.toString());
    }

    /** Parses notification rules that may use the given targets. Throws {@link FlareException} if they are invalid. */
    public static NotificationRules parseNotifications(String document, Map<TargetName, TargetKind> targets) {
        return ConfigDocuments.parseNotifications(document.getBytes(StandardCharsets.UTF_8), targets);
    }

    public CompletionStage<?> createBucket(BucketName bucket) {
        return call(template.withMethod(HttpMethods.PUT), "/" + bucket);
    }

    public CompletionStage<?> putConfig(BucketName bucket, String subresource, byte[] document) {
        return config(HttpMethods.PUT, bucket, subresource, document);
    }

    public CompletionStage<?> deleteConfig(BucketName bucket, String subresource) {
        return subresource.equals(NOTIFICATION)
                ? putConfig(bucket, NOTIFICATION, NO_NOTIFICATIONS.getBytes(StandardCharsets.UTF_8))
                : config(HttpMethods.DELETE, bucket, subresource, new byte[0]);
    }

    private CompletionStage<String> config(HttpMethod method, BucketName bucket, String subresource, byte[] body) {
        // S3 requires Content-MD5 for some documents.
        HttpRequest request = template.withMethod(method)
                .withEntity(HttpEntities.create(body))
                .addHeader(RawHeader.create(
                        "Content-MD5",
                        Base64.getEncoder().encodeToString(Hashes.md5().digest(body))));
        return call(request, "/" + bucket + "?" + subresource)
                .thenCompose(response -> response.entity()
                        .toStrict(READ_TIMEOUT.toMillis(), system)
                        .thenApply(entity -> response.getAttribute(LifecycleHandlers.RULES)
                                .map(rules -> ByteString.fromArray(ConfigDocuments.exportLifecycle(rules)))
                                .orElse(entity.getData())
                                .utf8String()));
    }

    private CompletionStage<HttpResponse> call(HttpRequest request, String target) {
        return endpoint.serveInternal(request, target, login).thenApply(response -> {
            Optional<FlareException> error = response.getAttribute(Responses.ERROR);
            if (error.isPresent()) {
                throw new S3Exception(error.get());
            }
            return response;
        });
    }

    private static Page page(ObjectPage listing) {
        List<Item> items = listing.objects().stream()
                .map(object -> new Item(
                        object.key().text(), object.size(), XmlWriter.iso(object.lastModified()), object.etag()))
                .toList();
        return new Page(items, listing.next().isPresent());
    }
}
