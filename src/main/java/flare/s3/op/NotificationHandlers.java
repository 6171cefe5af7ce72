package flare.s3.op;

import flare.model.BucketInfo;
import flare.model.BucketRef;
import flare.model.change.Purpose;
import flare.object.BucketService;
import flare.object.rules.NotificationRules;
import flare.s3.authz.AuthorizedRequest;
import flare.s3.wire.Responses;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** Handlers for a bucket's notification configuration. An empty configuration turns notifications off. */
public final class NotificationHandlers {

    private final BucketService service;
    private final BucketHandlers buckets;
    private final DocumentBody bodies;

    public NotificationHandlers(BucketService service, BucketHandlers buckets, DocumentBody bodies) {
        this.service = service;
        this.buckets = buckets;
        this.bodies = bodies;
    }

    public CompletionStage<HttpResponse> get(BucketRef name) {
        return buckets.withBucket(name, bucket -> service.rules(bucket.id(), Purpose.NOTIFICATION))
                .thenApply(stored -> stored.map(NotificationRules::decode).orElse(NotificationRules.NONE))
                .thenApply(rules -> Responses.xml(200, NotificationXml.write(rules)));
    }

    public CompletionStage<HttpResponse> put(BucketRef name, AuthorizedRequest request) {
        return bodies.read(request)
                .thenCompose(document -> buckets.withBucket(name, bucket -> store(name, bucket, document)))
                .thenApply(done -> Responses.empty(200));
    }

    private CompletionStage<Void> store(BucketRef name, BucketInfo bucket, byte[] document) {
        return service.notificationTargets(bucket).thenCompose(targets -> {
            NotificationRules rules = NotificationXml.parse(document, targets);
            return rules.rules().isEmpty()
                    ? service.when(name.condition()).removeRules(bucket.id(), Purpose.NOTIFICATION)
                    : service.when(name.condition())
                            .setRules(bucket.id(), Purpose.NOTIFICATION, rules.encode(), rules.destinations());
        });
    }
}
