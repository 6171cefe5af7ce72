package flare.s3.op;

import flare.http.Conditions;
import flare.http.Headers;
import flare.model.BucketRef;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.ObjectInfo;
import flare.model.ObjectKey;
import flare.model.WriteCondition;
import flare.object.ObjectService;
import flare.object.ObjectService.VersionRef;
import flare.s3.authz.AuthorizedRequest;
import flare.s3.authz.RequestPermissions;
import flare.s3.route.RenameSource;
import flare.s3.wire.Responses;
import flare.s3.wire.S3Errors;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** Handles <a href="https://docs.aws.amazon.com/AmazonS3/latest/API/API_RenameObject.html">RenameObject</a>. */
public record RenameHandler(ObjectService objects) {

    public CompletionStage<HttpResponse> rename(BucketRef bucket, ObjectKey key, AuthorizedRequest request) {
        Headers headers = request.head().headers();
        if (headers.has("if-modified-since") || headers.has("if-unmodified-since")) {
            throw new FlareException(
                    Fault.NOT_IMPLEMENTED, "Conditions on the destination's time are not implemented. Use If-Match");
        }
        RenameSource source = RenameSource.parse(headers, bucket.name());
        VersionRef object = new VersionRef(bucket, source.key(), Optional.empty());
        WriteCondition condition = Conditions.of(headers).forWrite();
        Consumer<ObjectInfo> check = CopyHandler.sourceCheck(request, RenameSource.HEADER + "-");
        long token = headers.first(RenameSource.TOKEN)
                .filter(text -> !text.isBlank())
                .map(text -> hash(text + "\n" + source.key().text()))
                .orElse(0L);
        LongFunction<CompletionStage<HttpResponse>> submit =
                version -> objects.rename(new ObjectService.RenameRequest(object, version, key, condition, token))
                        .thenApply(done -> Responses.empty(200))
                        .exceptionally(failure -> {
                            throw nameMissingSource(S3Errors.of(failure), version, source);
                        });
        return CompletableFuture.allOf(source.otherMeanings().stream()
                        .map(other -> requireAbsent(bucket, other, source, request.permissions())
                                .toCompletableFuture())
                        .toArray(CompletableFuture<?>[]::new))
                .thenCompose(unambiguous -> find(object))
                .thenCompose(found -> {
                    try {
                        found.ifPresent(check.andThen(this::requireEncryptedIfAutomatic));
                    } catch (FlareException error) {
                        // Without a version, only a retry succeeds. Its source may have been written again.
                        return token == 0 || error.fault() != Fault.PRECONDITION_FAILED
                                ? CompletableFuture.failedFuture(error)
                                : submit.apply(0)
                                        .exceptionallyCompose(noRetry -> CompletableFuture.failedFuture(error));
                    }
                    return submit.apply(found.map(ObjectInfo::version).orElse(0L));
                });
    }

    /** The state machine checks the bucket's rules, but does not know this setting of the server. */
    private void requireEncryptedIfAutomatic(ObjectInfo source) {
        if (objects.encryptionDefaults().automatic()
                && source.extras().encryption().isEmpty()) {
            throw new FlareException(
                    Fault.INVALID_REQUEST,
                    "The object is not encrypted, but the server now encrypts all new objects. A rename cannot change"
                            + " its encryption, so copy it to the new key and delete it");
        }
    }

    /** The error would otherwise name the key in the request's path, which is the destination. */
    private static FlareException nameMissingSource(FlareException error, long version, RenameSource source) {
        return error.fault() == Fault.NO_SUCH_KEY && version == 0 ? error.with("Key", source.key()) : error;
    }

    /** A wrong guess would move another object than the client meant. The error reveals only a key that the caller may read. */
    private CompletionStage<Void> requireAbsent(
            BucketRef bucket, String other, RenameSource source, RequestPermissions permissions) {
        return find(new VersionRef(bucket, ObjectKey.of(other), Optional.empty()))
                .thenAccept(found -> {
                    if (found.isPresent() && permissions.otherActions().allow("s3:GetObject", other, found)) {
                        throw FlareException.ofArgument(
                                RenameSource.HEADER,
                                other,
                                "The source could be the key '" + other + "' or '"
                                        + source.key().text() + "'. Send /" + bucket.name()
                                        + "/KEY, with %20 for a space and %2B for a plus sign");
                    }
                });
    }

    private CompletionStage<Optional<ObjectInfo>> find(VersionRef object) {
        return objects.head(object).thenApply(Optional::of).exceptionally(failure -> {
            FlareException error = S3Errors.of(failure);
            if (error.fault() != Fault.NO_SUCH_KEY) {
                throw error;
            }
            return Optional.empty();
        });
    }

    /** Never returns 0, which stands for a request without a token. */
    private static long hash(String text) {
        return UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8)).getLeastSignificantBits();
    }
}
