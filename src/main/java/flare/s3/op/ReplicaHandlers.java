package flare.s3.op;

import flare.http.Headers;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.VersionLock;
import flare.model.replica.Replica;
import flare.model.replica.ReplicaHeader;
import flare.object.ObjectService;
import flare.object.ObjectService.VersionRef;
import flare.s3.authz.AuthorizedRequest;
import flare.s3.wire.LockHeaders;
import flare.s3.wire.ObjectHeaders;
import flare.s3.wire.ReplicaHeaders;
import flare.s3.wire.Responses;
import flare.s3.wire.TagSet;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** Handles the replica writes that have no content. */
public final class ReplicaHandlers {

    private static final List<String> CONDITIONS = List.of("if-match", "if-none-match", "if-unmodified-since");

    private final ObjectService objects;

    public ReplicaHandlers(ObjectService objects) {
        this.objects = objects;
    }

    public static boolean isReplicaWrite(AuthorizedRequest request) {
        return request.head().headers().has(ReplicaHeader.NAME);
    }

    /** Adds a delete marker, or removes an imported version if the request has a version id. */
    public CompletionStage<HttpResponse> delete(VersionRef object, AuthorizedRequest request) {
        Headers headers = request.head().headers();
        ReplicaHeaders.rejectAny(headers, CONDITIONS);
        Replica replica = replica(headers);
        if (object.version().isPresent()) {
            requireSameId(object, replica);
        }
        return objects.deleteAsReplica(object, replica).thenApply(ObjectHandlers::deleted);
    }

    /** Responds with the resulting lock, so that the sender can see which of its changes were ignored. */
    public CompletionStage<HttpResponse> amend(VersionRef object, AuthorizedRequest request) {
        Headers headers = request.head().headers();
        Replica replica = replica(headers);
        requireSameId(object, replica);
        return objects.amendReplica(object, replica, TagSet.ofHeader(headers)).thenApply(info -> {
            VersionLock lock = info.extras().lock();
            return Responses.empty(200)
                    .addHeaders(ObjectHeaders.version(info))
                    .addHeaders(LockHeaders.responseHeaders(lock.retention(), lock.legalHold()));
        });
    }

    private static Replica replica(Headers headers) {
        return ReplicaHeaders.of(headers)
                .orElseThrow(() -> new FlareException(
                        Fault.INVALID_REQUEST, "This request requires the header " + ReplicaHeader.NAME))
                .replica();
    }

    /** The request is authorized for the id in the query, so the header must not name another version. */
    private static void requireSameId(VersionRef object, Replica replica) {
        if (object.version().filter(replica.id()::equals).isEmpty()) {
            throw new FlareException(
                    Fault.INVALID_ARGUMENT,
                    "The versionId parameter must be " + replica.id() + ", the id in " + ReplicaHeader.NAME);
        }
    }
}
