package flare.object.service;

import flare.metadata.Command;
import flare.metadata.CommitLimit;
import flare.metadata.Query;
import flare.metadata.Query.PartPage;
import flare.metadata.Query.UploadPage;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.ObjectExtras;
import flare.model.ObjectInfo;
import flare.model.PartInfo;
import flare.model.UploadId;
import flare.model.UploadInfo;
import flare.model.UploadRef;
import flare.object.MultipartService;
import flare.object.common.Failures;
import flare.object.common.KeyRing;
import flare.object.common.ObjectEnvironment;
import flare.object.read.ReadPath;
import flare.object.write.WritePath;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/** Implements {@link MultipartService}. Parts are stored through the same write path as objects. */
final class StreamingMultipartService implements MultipartService {

    /** Maximum number of attempts to complete an upload while its parts are being replaced concurrently. */
    private static final int MAX_COMPLETE_ATTEMPTS = 8;

    private final ObjectEnvironment environment;
    private final ServerSideCopy copier;
    private final UnannouncedChecksum unannounced;
    private final WritePath writes;
    private final KeyRing keys;
    private final long minPartBytes;

    StreamingMultipartService(
            ObjectEnvironment environment,
            ServerSideCopy copier,
            ReadPath reads,
            WritePath writes,
            KeyRing keys,
            long minPartBytes) {
        this.keys = keys;
        this.environment = environment;
        this.copier = copier;
        this.unannounced = new UnannouncedChecksum(reads, environment.materializer());
        this.writes = writes;
        this.minPartBytes = minPartBytes;
    }

    @Override
    public CompletionStage<UploadId> create(CreateRequest request) {
        return Failures.converting(writes.precheck(request.bucket(), request.key(), request.condition()))
                .thenCompose(bucket -> withDataKey(request)
                        .thenCompose(extras -> submit(new Command.CreateUpload(
                                bucket,
                                request.key(),
                                request.attributes(),
                                extras,
                                request.algorithm(),
                                request.checksumType()))));
    }

    /** Generates the data key, if one is needed. All parts share it, and each part has its own salt. */
    private CompletionStage<ObjectExtras> withDataKey(CreateRequest request) {
        return request.encryption().isEmpty()
                ? CompletableFuture.completedStage(request.extras())
                : Failures.converting(keys.newKey(request.encryption().get()))
                        .thenApply(key -> request.extras().withEncryption(Optional.of(key.wrapped())));
    }

    @Override
    public CompletionStage<UploadInfo> find(UploadRef upload) {
        return read(new Query.StatUpload(upload))
                .thenApply(state -> state.open()
                        .orElseThrow(() -> new FlareException(
                                Fault.NO_SUCH_UPLOAD,
                                "Multipart upload " + upload.id() + " has already been completed or aborted")));
    }

    @Override
    public CompletionStage<PartInfo> putPart(PartRequest request, Source<ByteString, ?> body) {
        return writes.putPart(request, body);
    }

    @Override
    public CompletionStage<CopiedPart> copyPart(CopyPartRequest request) {
        return Failures.converting(find(request.upload()).thenCompose(upload -> copier.copyPart(request, upload)));
    }

    @Override
    public CompletionStage<ObjectInfo> complete(CompleteRequest request) {
        return complete(request, MAX_COMPLETE_ATTEMPTS).thenApply(object -> {
            if (!MultipartCompletion.matches(request, object)) {
                throw new FlareException(
                        Fault.NO_SUCH_UPLOAD,
                        "Multipart upload " + request.upload().id()
                                + " has already been completed with different parts. The object's ETag is "
                                + object.etag());
            }
            return object;
        });
    }

    /** Completes the upload. Concurrent requests may replace parts, or complete or abort the upload, at any point. */
    private CompletionStage<ObjectInfo> complete(CompleteRequest request, int attempts) {
        return read(new Query.ListParts(request.upload(), 0, PartInfo.MAX_NUMBER))
                .thenApply(page -> {
                    page.upload().extras().encryption().ifPresent(keys::requireDurable);
                    return page;
                })
                .thenCompose(page -> commit(request, page)
                        .exceptionallyCompose(
                                // A part was replaced concurrently. The new part may still match the request, so
                                // validate again.
                                failure -> FlareException.hasFault(failure, Fault.INVALID_PART) && attempts > 1
                                        ? complete(request, attempts - 1)
                                        : CompletableFuture.failedFuture(failure)))
                .exceptionallyCompose(failure -> FlareException.hasFault(failure, Fault.NO_SUCH_UPLOAD)
                        ? completed(request.upload())
                        : CompletableFuture.failedFuture(failure));
    }

    /** Throws if the request does not match the parts. Later failures are reported by the returned stage. */
    private CompletionStage<ObjectInfo> commit(CompleteRequest request, Query.PartPage page) {
        MultipartCompletion completion = new MultipartCompletion(request, page.upload(), page.parts(), minPartBytes);
        Command.CompleteUpload command = completion.command();
        CompletionStage<Void> verified = completion.hasUnannouncedChecksum()
                ? Failures.converting(unannounced.verify(request, completion.parts()))
                : CompletableFuture.completedFuture(null);
        return verified.thenCompose(
                done -> submit(environment.metadata().withCause(request.cause().get(), command)));
    }

    private CompletionStage<ObjectInfo> completed(UploadRef upload) {
        return read(new Query.StatUpload(upload))
                .thenApply(state -> state.completed().orElseThrow());
    }

    @Override
    public CompletionStage<Void> abort(UploadRef upload) {
        return submit(new Command.AbortUpload(upload)).thenAccept(done -> {});
    }

    @Override
    public CompletionStage<PartPage> parts(UploadRef upload, int after, int limit) {
        return read(new Query.ListParts(upload, after, limit));
    }

    @Override
    public CompletionStage<UploadPage> uploads(UploadsRequest request) {
        return read(new Query.ListUploads(
                request.bucket(),
                request.prefix(),
                request.delimiter(),
                new Query.UploadsMarker(request.keyMarker(), request.uploadMarker()),
                request.limit()));
    }

    private <T> CompletionStage<T> read(Query<T> query) {
        return Failures.converting(environment.metadata().read(query));
    }

    private <T> CompletionStage<T> submit(Command<T> command) {
        return Failures.converting(CommitLimit.submit(
                environment.metadata(), environment.settings().commitTimeout(), command));
    }
}
