package flare.s3.op;

import flare.config.HttpSettings;
import flare.http.RawTarget;
import flare.model.BucketRef;
import flare.model.FlareException;
import flare.model.change.FeedRetention;
import flare.s3.authz.AuthorizedRequest;
import flare.s3.authz.Authorizer;
import flare.s3.route.BucketRoute;
import flare.s3.route.Operation;
import flare.s3.wire.Responses;
import flare.s3.wire.XmlWriter;
import flare.sync.events.listen.ChangeFeed;
import flare.sync.events.listen.FeedQuery;
import flare.util.Json;
import flare.util.xml.XmlElement;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;

/** Reads and configures a bucket's change feed, which is an extension of S3 (docs/change-feed.md). */
public final class FeedHandlers {

    private static final String ROOT = "ChangeFeedConfiguration";
    private static final String RETENTION = "Retention";
    private static final int MAX_WAIT_SECONDS = 30;

    private final ChangeFeed feed;
    private final BucketHandlers buckets;
    private final Authorizer authorizer;
    private final DocumentBody bodies;
    private final Duration maxSilence;

    public FeedHandlers(
            ChangeFeed feed, BucketHandlers buckets, Authorizer authorizer, DocumentBody bodies, HttpSettings http) {
        this.feed = feed;
        this.buckets = buckets;
        this.authorizer = authorizer;
        this.bodies = bodies;
        this.maxSilence = http.idleTimeout().dividedBy(2);
    }

    public CompletionStage<HttpResponse> read(BucketRef name, AuthorizedRequest request) {
        RawTarget target = request.head().target();
        FeedQuery query = new FeedQuery(
                target.parameter("after").orElse(FeedQuery.OLDEST).strip(),
                target.parameter("prefix").orElse(""),
                PageSizes.parse("limit", target.parameter("limit"), FeedQuery.MAX_LIMIT),
                parseWait(target));
        Operation operation = new Operation.OfBucket(BucketRoute.LIST_CHANGES, name.name());
        ChangeAccess access = new ChangeAccess(authorizer, operation, request);
        return buckets.withBucket(name, bucket -> feed.read(bucket, query, access, access::redactForFeed))
                .thenApply(page -> HttpResponse.create()
                        .addHeader(RawHeader.create("Cache-Control", "no-store"))
                        .withEntity(ContentTypes.APPLICATION_JSON, Json.bytes(page)));
    }

    public CompletionStage<HttpResponse> getConfig(BucketRef name) {
        return buckets.withBucket(name, feed::getRetention)
                .thenApply(retention -> Responses.xml(200, document(new FeedRetention(retention))));
    }

    public CompletionStage<HttpResponse> putConfig(BucketRef name, AuthorizedRequest request) {
        return buckets.withBucket(
                name,
                bucket -> bodies.read(request)
                        .thenCompose(body -> feed.setRetention(
                                bucket, Optional.of(parse(body).duration()), name.condition()))
                        .thenApply(done -> Responses.empty(200)));
    }

    public CompletionStage<HttpResponse> deleteConfig(BucketRef name) {
        return buckets.withBucket(
                name,
                bucket -> feed.setRetention(bucket, Optional.empty(), name.condition())
                        .thenApply(done -> Responses.empty(204)));
    }

    static FeedRetention parse(byte[] document) {
        String text = XmlElement.parse(document, ROOT).allowOnly(RETENTION).value(RETENTION);
        try {
            return FeedRetention.parse(text);
        } catch (IllegalArgumentException e) {
            throw FlareException.ofArgument(RETENTION, text, String.valueOf(e.getMessage()));
        }
    }

    static byte[] document(FeedRetention retention) {
        return XmlWriter.document(ROOT, xml -> xml.element(RETENTION, retention.text()));
    }

    private Duration parseWait(RawTarget target) {
        String seconds = target.parameter("wait")
                .filter(text -> !text.isEmpty())
                .orElse("0")
                .replaceFirst("(?<=[0-9])s$", "");
        Duration wait = Duration.ofSeconds(PageSizes.parse("wait", Optional.of(seconds), MAX_WAIT_SECONDS));
        return wait.compareTo(maxSilence) < 0 ? wait : maxSilence;
    }
}
