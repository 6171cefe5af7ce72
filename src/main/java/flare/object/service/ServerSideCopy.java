package flare.object.service;

import flare.metadata.Command;
import flare.metadata.CommitLimit;
import flare.metadata.Query;
import flare.model.BucketId;
import flare.model.ByteRange;
import flare.model.Cause;
import flare.model.Checksum;
import flare.model.ChecksumAlgorithm;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.ObjectExtras;
import flare.model.ObjectInfo;
import flare.model.UploadInfo;
import flare.model.encryption.WrappedKey;
import flare.object.BodyChecks;
import flare.object.CustomerKey;
import flare.object.Encryption;
import flare.object.MultipartService;
import flare.object.MultipartService.CopiedPart;
import flare.object.MultipartService.CopyPartRequest;
import flare.object.ObjectService.Copied;
import flare.object.ObjectService.CopyRequest;
import flare.object.ObjectService.CopySource;
import flare.object.ObjectService.ObjectRead;
import flare.object.ObjectService.PutRequest;
import flare.object.common.Buckets;
import flare.object.common.ClassChoice;
import flare.object.common.KeyRing;
import flare.object.common.ObjectEnvironment;
import flare.object.read.ReadPath;
import flare.object.write.WritePath;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * Copies objects and parts. A copy shares the source's stored data unless the data must be encrypted with a new key
 * or belongs in another disk class.
 * Shared data is read only if a checksum has to be computed. The commit command specifies the source version that was
 * checked. If another version has replaced it in the meantime, the copy starts again.
 */
final class ServerSideCopy {

    private static final int MAX_ATTEMPTS = 5;

    private final ObjectEnvironment environment;
    private final Buckets buckets;
    private final SourceChecksums checksums;
    private final WritePath writes;
    private final KeyRewrapper rewrapper;
    private final ClassChoice classes;

    ServerSideCopy(ObjectEnvironment environment, Buckets buckets, ReadPath reads, WritePath writes, KeyRing keys) {
        this.writes = writes;
        this.classes = new ClassChoice(environment);
        this.rewrapper = new KeyRewrapper(environment.metadata(), keys);
        this.environment = environment;
        this.buckets = buckets;
        this.checksums = new SourceChecksums(reads, environment.materializer());
    }

    CompletionStage<Copied> copy(CopyRequest request) {
        return withSource(
                request.source(),
                sourceInfo -> mayShare(request, checkSize(sourceInfo))
                        .thenCompose(shares -> shares
                                ? requestedChecksum(request, sourceInfo)
                                        .thenCompose(checksum -> keys(request, sourceInfo)
                                                .thenCompose(keys -> submit(request, sourceInfo, checksum, keys)))
                                : copyData(request, sourceInfo))
                        .thenApply(created -> new Copied(created, sourceInfo)));
    }

    private CompletionStage<Boolean> mayShare(CopyRequest request, ObjectInfo sourceInfo) {
        boolean needsNewKey =
                needsEncryption(sourceInfo, request.encryption()) || wouldExposeHash(sourceInfo, request.encryption());
        return needsNewKey || !classes.hasClasses()
                ? CompletableFuture.completedFuture(!needsNewKey)
                : buckets.current(request.bucket())
                        .thenCompose(target -> classes.mayShare(
                                sourceInfo, target.id(), request.attributes().apply(sourceInfo.attributes())));
    }

    private static boolean needsEncryption(ObjectInfo sourceInfo, Optional<Encryption> encryption) {
        return encryption.isPresent() && sourceInfo.extras().encryption().isEmpty();
    }

    /**
     * Returns true if sharing the source's data would leak the MD5 of an SSE-C copy. A copy that shares data keeps the
     * source's ETag, and anyone who can list the bucket sees ETags without needing the customer key. Sharing is
     * therefore safe only if the source also uses SSE-C and its ETag is not an MD5. SSE-C copies that were made by
     * earlier versions of Flare can have an MD5 ETag.
     */
    private static boolean wouldExposeHash(ObjectInfo sourceInfo, Optional<Encryption> encryption) {
        boolean sourceIsSecret = sourceInfo
                .extras()
                .encryption()
                .filter(key -> key.mode() == WrappedKey.Mode.SSE_C)
                .isPresent();
        return encryption.flatMap(Encryption::key).isPresent()
                && !(sourceIsSecret && sourceInfo.etag().contains("-"));
    }

    private CompletionStage<Optional<Command.NewKeys>> keys(CopyRequest request, ObjectInfo sourceInfo) {
        return KeyRewrapper.canReuseKeys(sourceInfo, request.encryption())
                ? CompletableFuture.completedFuture(Optional.empty())
                : rewrapper
                        .rewrap(
                                request.source(),
                                sourceInfo,
                                request.encryption().orElse(Encryption.SSE_S3))
                        .thenApply(Optional::of);
    }

    private CompletionStage<ObjectInfo> copyData(CopyRequest request, ObjectInfo sourceInfo) {
        ChecksumAlgorithm algorithm = request.checksum()
                .or(() -> sourceInfo.extras().checksum().map(Checksum::algorithm))
                .orElse(ChecksumAlgorithm.CRC32C);
        PutRequest put = new PutRequest(
                request.bucket(),
                request.key(),
                Optional.of(sourceInfo.size()),
                Optional.empty(),
                request.attributes().apply(sourceInfo.attributes()),
                new ObjectExtras(
                                request.tags().orElse(sourceInfo.extras().tags()),
                                Optional.empty(),
                                request.owner(),
                                request.acl())
                        .withLock(request.lock()),
                BodyChecks.NONE.orStoring(algorithm),
                request.encryption(),
                request.condition());
        return writes.putCopy(put, readOnDemand(request.source(), sourceInfo, Optional.empty()));
    }

    /**
     * Opens the source only when the upload asks for its first byte, and therefore has its memory. A source that was
     * opened earlier could hold the memory of a reconstruction while the upload waits for that same memory.
     */
    private Source<ByteString, ?> readOnDemand(CopySource source, ObjectInfo sourceInfo, Optional<ByteRange> range) {
        return Source.lazyCompletionStageSource(
                        () -> checksums.read(source, sourceInfo, range).thenApply(ServerSideCopy::bytes))
                .mapError(CompletionException.class, FlareException::unwrap);
    }

    private static Source<ByteString, NotUsed> bytes(ObjectRead read) {
        return read.buffered()
                .map(all -> all.isEmpty() ? Source.<ByteString>empty() : Source.single(all))
                .orElseGet(read::bytes);
    }

    private CompletionStage<ObjectInfo> submit(
            CopyRequest request, ObjectInfo sourceInfo, Optional<Checksum> checksum, Optional<Command.NewKeys> keys) {
        CommitLimit limit = CommitLimit.begin(environment.metadata(), commitTimeout());
        Function<BucketId, Command<ObjectInfo>> copy = bucket -> new Command.CopyObject(
                toCommandSource(request.source(), sourceInfo),
                bucket,
                request.key(),
                Optional.of(request.attributes().apply(sourceInfo.attributes()))
                        .filter(wanted -> !wanted.equals(sourceInfo.attributes())),
                // Use the tags that the source had when the request was authorized, because they may change
                // before the commit.
                request.tags().or(() -> Optional.of(sourceInfo.extras().tags())),
                checksum,
                request.owner(),
                request.acl(),
                request.lock(),
                keys,
                request.condition());
        Optional<Cause> cause = request.bucket().causeOfCommit();
        return limit.withTimeout(buckets.with(
                request.bucket(), id -> limit.submit(environment.metadata().withCause(cause, copy.apply(id)))));
    }

    /** Returns the requested checksum, or empty to keep the source's. */
    private CompletionStage<Optional<Checksum>> requestedChecksum(CopyRequest request, ObjectInfo sourceInfo) {
        Optional<ChecksumAlgorithm> algorithm = request.checksum();
        return algorithm.isEmpty()
                ? CompletableFuture.completedFuture(Optional.empty())
                : checksums
                        .of(request.source(), sourceInfo, Optional.empty(), algorithm.get())
                        .thenApply(Optional::of);
    }

    /** Copies a range of an object into a part. Computes its checksum if the upload has an algorithm. */
    CompletionStage<CopiedPart> copyPart(CopyPartRequest request, UploadInfo upload) {
        return withSource(
                request.source(),
                sourceInfo -> classes.mayShare(sourceInfo, request.upload().bucket(), upload.attributes())
                        .thenCompose(sameClass -> copyPart(request, upload, sourceInfo, sameClass)));
    }

    private CompletionStage<CopiedPart> copyPart(
            CopyPartRequest request, UploadInfo upload, ObjectInfo sourceInfo, boolean sameClass) {
        ByteRange range = request.range().apply(sourceInfo).orElseGet(() -> whole(sourceInfo));
        checkSize(range.length());
        Optional<WrappedKey> key = upload.extras().encryption();
        CustomerKey.requireForPart(key, request.customerKey());
        Optional<Encryption> encryption = key.map(own -> new Encryption(request.customerKey(), own.kms()));
        if (!sameClass || needsEncryption(sourceInfo, encryption)) {
            return copyPartData(request, upload, sourceInfo, range);
        }
        CompletionStage<Optional<Checksum>> checksum = upload.algorithm().isEmpty()
                ? CompletableFuture.completedFuture(Optional.empty())
                : checksums
                        .of(
                                request.source(),
                                sourceInfo,
                                Optional.of(range),
                                upload.algorithm().get())
                        .thenApply(Optional::of);
        CompletionStage<List<WrappedKey>> keys = KeyRewrapper.canReuseKeys(sourceInfo, encryption)
                ? CompletableFuture.completedFuture(List.of())
                : rewrapper
                        .rewrap(request.source(), sourceInfo, encryption.orElse(Encryption.SSE_S3))
                        .thenApply(Command.NewKeys::content);
        return checksum.thenCombine(
                        keys,
                        (known, newKeys) -> new Command.CopyPart(
                                request.upload(),
                                request.number(),
                                toCommandSource(request.source(), sourceInfo),
                                range,
                                opaqueEtag(request, sourceInfo, range),
                                known,
                                newKeys))
                .thenCompose(command -> CommitLimit.submit(environment.metadata(), commitTimeout(), command))
                .thenApply(part -> new CopiedPart(part, sourceInfo, key));
    }

    /**
     * Returns a substitute ETag for an SSE-C part that is a copy of a whole object. The part would otherwise keep the
     * source's ETag, and ListParts could reveal the MD5 of the data.
     */
    private static Optional<String> opaqueEtag(CopyPartRequest request, ObjectInfo sourceInfo, ByteRange range) {
        return request.customerKey().isPresent() && range.length() == sourceInfo.size()
                ? Optional.of(String.format("%032x-1", sourceInfo.version()))
                : Optional.empty();
    }

    private CompletionStage<CopiedPart> copyPartData(
            CopyPartRequest request, UploadInfo upload, ObjectInfo sourceInfo, ByteRange range) {
        MultipartService.PartRequest part = new MultipartService.PartRequest(
                request.upload(),
                request.number(),
                Optional.of(range.length()),
                Optional.empty(),
                upload.algorithm().map(BodyChecks.NONE::orStoring).orElse(BodyChecks.NONE),
                request.customerKey());
        return writes.putPartCopy(part, readOnDemand(request.source(), sourceInfo, Optional.of(range)))
                .thenApply(created ->
                        new CopiedPart(created, sourceInfo, upload.extras().encryption()));
    }

    private ObjectInfo checkSize(ObjectInfo source) {
        checkSize(source.size());
        return source;
    }

    private void checkSize(long bytes) {
        long maxBytes = environment.settings().maxCopySize().bytes();
        if (bytes > maxBytes) {
            throw new FlareException(
                    Fault.INVALID_REQUEST,
                    "The specified copy source is larger than the maximum allowable size for a copy source: " + maxBytes
                            + " bytes (flare.max-copy-size). It has " + bytes + " bytes, so copy it in parts.");
        }
    }

    private static ByteRange whole(ObjectInfo source) {
        if (source.size() == 0) {
            throw new FlareException(Fault.INVALID_REQUEST, "A part cannot be copied from an empty object");
        }
        return new ByteRange(0, source.size());
    }

    private Duration commitTimeout() {
        return environment.settings().commitTimeout();
    }

    private static Command.CopySource toCommandSource(CopySource source, ObjectInfo sourceInfo) {
        return new Command.CopySource(source.bucket(), source.key(), source.version(), sourceInfo.version());
    }

    /** If the source is a delete marker, converts the error to INVALID_REQUEST, as S3 does. */
    private static CompletionStage<ObjectInfo> convertSourceError(Throwable failure) {
        return CompletableFuture.failedFuture(
                FlareException.hasFault(failure, Fault.METHOD_NOT_ALLOWED)
                        ? new FlareException(
                                Fault.INVALID_REQUEST,
                                "The source of a copy cannot be a delete marker: "
                                        + FlareException.unwrap(failure).getMessage(),
                                failure)
                        : failure);
    }

    /** Runs an action on the current source version, and retries if the source changes in the meantime. */
    private <T> CompletionStage<T> withSource(CopySource source, Function<ObjectInfo, CompletionStage<T>> action) {
        return attempt(source, action, MAX_ATTEMPTS);
    }

    private <T> CompletionStage<T> attempt(
            CopySource source, Function<ObjectInfo, CompletionStage<T>> action, int attempts) {
        return environment
                .metadata()
                .read(new Query.StatObject(source.bucket(), source.key(), source.version()))
                .exceptionallyCompose(ServerSideCopy::convertSourceError)
                .thenCompose(sourceInfo -> {
                    source.check().accept(sourceInfo);
                    CustomerKey.require(sourceInfo.extras().encryption(), source.customerKey());
                    return action.apply(sourceInfo);
                })
                .exceptionallyCompose(failure -> attempts > 1 && FlareException.hasFault(failure, Fault.CONFLICT)
                        ? attempt(source, action, attempts - 1)
                        : CompletableFuture.failedFuture(failure));
    }
}
