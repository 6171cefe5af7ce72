package flare.s3.op;

import flare.http.Headers;
import flare.http.RawTarget;
import flare.model.BucketInfo;
import flare.model.BucketInfo.DocumentKind;
import flare.model.BucketName;
import flare.model.Fault;
import flare.model.FlareException;
import flare.object.BucketService;
import flare.s3.minio.DefaultCors;
import flare.s3.route.PreflightRoute;
import flare.s3.wire.ObjectHeaders;
import flare.s3.wire.Responses;
import flare.s3.wire.S3Errors;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies a bucket's CORS rules: handles preflight requests, which are never signed, and adds CORS response headers.
 * This is not access control, because only browsers enforce these headers.
 */
public final class Cors {

    private static final Logger LOG = LoggerFactory.getLogger(Cors.class);
    private static final String ORIGIN = "origin";
    private static final String HEADERS = "access-control-request-headers";
    private static final HttpHeader VARY =
            RawHeader.create("Vary", "Origin, Access-Control-Request-Headers, Access-Control-Request-Method");

    private final BucketService buckets;

    private final DefaultCors byDefault;

    public Cors(BucketService buckets, DefaultCors byDefault) {
        this.byDefault = byDefault;
        this.buckets = buckets;
    }

    public Cors withoutDefault() {
        return new Cors(buckets, new DefaultCors(List.of()));
    }

    /** Returns true for an allowed preflight of ListBuckets or STS, which have no bucket. */
    public boolean isServicePreflight(String method, RawTarget target, Headers headers) {
        return method.equals(PreflightRoute.METHOD) && target.rawPath().equals("/") && byDefault.allows(headers);
    }

    public CompletionStage<HttpResponse> preflight(BucketName bucket, Headers headers) {
        String origin = headers.first(ORIGIN)
                .orElseThrow(() -> new FlareException(
                        Fault.BAD_PREFLIGHT, "Insufficient information. Origin request header needed."));
        String method = headers.first(PreflightRoute.REQUEST_METHOD_HEADER).orElse("null");
        if (!CorsRules.METHODS.contains(method)) {
            throw new FlareException(Fault.BAD_PREFLIGHT, "Invalid Access-Control-Request-Method: " + method);
        }
        CorsRules.Request request = new CorsRules.Request(origin, method, requestedHeaders(headers));
        return buckets.find(bucket).thenApply(found -> {
            if (found.flatMap(Cors::rules).isEmpty() && byDefault.allows(headers)) {
                return DefaultCors.preflight(headers);
            }
            BucketInfo info = found.orElseThrow(() -> S3Errors.noSuchBucket(bucket));
            CorsRules rules = rules(info)
                    .orElseThrow(() -> new FlareException(
                            Fault.CORS_FORBIDDEN, "CORSResponse: CORS is not enabled for this bucket."));
            CorsRules.Rule rule = rules.findMatch(request)
                    .orElseThrow(
                            () -> new FlareException(
                                    Fault.CORS_FORBIDDEN,
                                    "CORSResponse: This CORS request is not allowed. This is usually because the evaluation of"
                                            + " Origin, request method / Access-Control-Request-Method or"
                                            + " Access-Control-Request-Headers are not whitelisted by the resource's CORS spec."));
            HttpResponse response = Responses.empty(200).addHeaders(responseHeaders(rule, request));
            return request.headers().isEmpty()
                    ? response
                    : response.addHeader(RawHeader.create(
                            "Access-Control-Allow-Headers",
                            ObjectHeaders.asLatin1(String.join(", ", request.headers()))));
        });
    }

    /**
     * Returns the CORS headers for any response to the request, including errors, or none if no rule matches. The
     * lookup runs concurrently with the operation.
     */
    public CompletionStage<List<HttpHeader>> headers(Optional<BucketName> bucket, String method, Headers headers) {
        Optional<String> origin = headers.first(ORIGIN);
        if (origin.isEmpty() || bucket.isEmpty()) {
            return CompletableFuture.completedFuture(byDefault.headers(headers));
        }
        CorsRules.Request request = new CorsRules.Request(
                origin.get(),
                headers.first(PreflightRoute.REQUEST_METHOD_HEADER).orElse(method),
                requestedHeaders(headers));
        return buckets.find(bucket.get())
                .thenApply(found -> found.flatMap(Cors::rules)
                        .map(rules -> rules.findMatch(request)
                                .map(rule -> responseHeaders(rule, request))
                                .orElse(List.of()))
                        .orElseGet(() -> byDefault.headers(headers)))
                .exceptionally(failure -> {
                    LOG.debug(
                            "Cannot read the CORS rules of bucket {}; responding without CORS headers",
                            bucket.get(),
                            failure);
                    return List.of();
                });
    }

    /** Returns true if a rule of the bucket allows the method for the origin. */
    public CompletionStage<Boolean> allows(BucketName bucket, String origin, String method) {
        return buckets.find(bucket)
                .thenApply(found -> found.flatMap(Cors::rules)
                        .flatMap(rules -> rules.findMatch(new CorsRules.Request(origin, method, List.of())))
                        .isPresent());
    }

    private static Optional<CorsRules> rules(BucketInfo bucket) {
        return bucket.document(DocumentKind.CORS).map(CorsRules::parse);
    }

    private static List<HttpHeader> responseHeaders(CorsRules.Rule rule, CorsRules.Request request) {
        List<HttpHeader> headers = new ArrayList<>();
        headers.add(RawHeader.create(
                "Access-Control-Allow-Origin",
                rule.allowsAnyOrigin() ? CorsRules.ANY : ObjectHeaders.asLatin1(request.origin())));
        headers.add(RawHeader.create("Access-Control-Allow-Methods", String.join(", ", rule.methods())));
        if (!rule.exposed().isEmpty()) {
            headers.add(RawHeader.create("Access-Control-Expose-Headers", String.join(", ", rule.exposed())));
        }
        rule.maxAgeSeconds()
                .ifPresent(
                        seconds -> headers.add(RawHeader.create("Access-Control-Max-Age", Integer.toString(seconds))));
        if (!rule.allowsAnyOrigin()) {
            headers.add(RawHeader.create("Access-Control-Allow-Credentials", "true"));
        }
        headers.add(VARY);
        return headers;
    }

    private static List<String> requestedHeaders(Headers headers) {
        return Stream.of(headers.joined(HEADERS).orElse("").split(",", -1))
                .filter(name -> !name.isBlank())
                .map(name -> name.strip().toLowerCase(Locale.ROOT))
                .toList();
    }
}
