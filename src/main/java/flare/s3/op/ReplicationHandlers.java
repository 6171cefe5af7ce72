package flare.s3.op;

import flare.model.BucketInfo;
import flare.model.BucketInfo.Document;
import flare.model.BucketRef;
import flare.model.Fault;
import flare.model.ObjectInfo;
import flare.model.change.Purpose;
import flare.model.replica.ReplicationStatus;
import flare.object.BucketService;
import flare.object.rules.ReplicationRule;
import flare.object.rules.ReplicationRules;
import flare.s3.authz.AuthorizedRequest;
import flare.s3.wire.Responses;
import flare.s3.wire.S3Errors;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;

/**
 * Handlers for a bucket's replication configuration. Also adds the replication status to other responses. The document
 * is stored as it was sent, so that tools such as Terraform read back exactly what they wrote.
 */
public final class ReplicationHandlers {

    private final BucketService service;
    private final BucketHandlers buckets;
    private final DocumentBody bodies;

    public ReplicationHandlers(BucketService service, BucketHandlers buckets, DocumentBody bodies) {
        this.service = service;
        this.buckets = buckets;
        this.bodies = bodies;
    }

    public CompletionStage<HttpResponse> get(BucketRef name) {
        return buckets.withBucket(name, bucket -> service.rules(bucket.id(), Purpose.REPLICATION))
                .thenApply(found -> found.orElseThrow(
                        () -> S3Errors.notConfigured(Fault.NO_REPLICATION, name, "replication configuration")))
                .thenApply(document -> Responses.xml(200, document.bytes()));
    }

    public CompletionStage<HttpResponse> put(BucketRef name, AuthorizedRequest request) {
        return bodies.read(request).thenCompose(document -> {
            ReplicationRules rules = ReplicationRules.parseNew(document);
            return buckets.withBucket(name, bucket -> store(name, bucket, rules, new Document(document)))
                    .thenApply(done -> Responses.empty(200));
        });
    }

    private CompletionStage<Void> store(BucketRef name, BucketInfo bucket, ReplicationRules rules, Document document) {
        return service.replicationTargets(bucket.name()).thenCompose(kinds -> {
            // The command rejects unknown and forbidden targets.
            for (ReplicationRule rule : rules.rules()) {
                Optional.ofNullable(kinds.get(rule.destination().target())).ifPresent(rule::requireSupportedBy);
            }
            return service.when(name.condition())
                    .setRules(bucket.id(), Purpose.REPLICATION, document, rules.subscriptions());
        });
    }

    public CompletionStage<HttpResponse> delete(BucketRef name) {
        return buckets.withBucket(
                        name, bucket -> service.when(name.condition()).removeRules(bucket.id(), Purpose.REPLICATION))
                .thenApply(done -> Responses.empty(204));
    }

    /** Adds {@code x-amz-replication-status}. Omits the header if the status cannot be read, so that the read succeeds. */
    CompletionStage<HttpResponse> withStatus(HttpResponse response, BucketRef bucket, ObjectInfo version) {
        if (version.isReplicated()) {
            return CompletableFuture.completedFuture(addStatus(response, ReplicationStatus.REPLICA));
        } else if (version.mark().replicationRevision() == 0) {
            return CompletableFuture.completedFuture(response);
        }
        return service.replicationStatus(bucket, version)
                .thenApply(found ->
                        found.map(status -> addStatus(response, status)).orElse(response))
                .exceptionally(failure -> response);
    }

    private static HttpResponse addStatus(HttpResponse response, ReplicationStatus status) {
        return response.addHeader(RawHeader.create("x-amz-replication-status", status.name()));
    }
}
