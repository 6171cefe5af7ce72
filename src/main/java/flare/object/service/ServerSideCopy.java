package flare.object.service;

import flare.metadata.Command;
import flare.metadata.CommitLimit;
import flare.metadata.Query;
import flare.model.ByteRange;
import flare.model.Checksum;
import flare.model.ChecksumAlgorithm;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.ObjectExtras;
import flare.model.ObjectInfo;
import flare.model.UploadInfo;
import flare.model.WrappedKey;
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
import flare.object.common.Failures;
import flare.object.common.KeyRing;
import flare.object.common.ObjectEnvironment;
import flare.object.read.ReadPath;
import flare.object.write.WritePath;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * Copies objects and parts. A copy shares the source's bytes unless they must be encrypted with a new key; they are also read when
 * a checksum has to be computed. The command names the source version that was checked. If another version has replaced it in the
 * meantime, the copy starts again.
 */
final class ServerSideCopy {

    private static final int MAX_ATTEMPTS = 5;

    private final ObjectEnvironment environment;
    private final Buckets buckets;
    private final SourceChecksums checksums;
    private final WritePath writes;
    private final Rewrapping rewrapping;

    ServerSideCopy(ObjectEnvironment environment, Buckets buckets, ReadPath reads, WritePath writes, KeyRing keys) {
        this.writes = writes;
        this.rewrapping = new Rewrapping(environment.metadata(), keys);
        this.environment = environment;
        this.buckets = buckets;
        this.checksums = new SourceChecksums(reads, environment.materializer());
    }

    CompletionStage<Copied> copy(CopyRequest request) {
        return seeing(
                request.source(),
                seen -> (isToBeEncrypted(seen, request.encryption()) || wouldExposeHash(seen, request.encryption())
                                ? moved(request, allowed(seen))
                                : asked(request, allowed(seen))
                                        .thenCompose(checksum -> keys(request, seen)
                                                .thenCompose(keys -> submit(request, seen, checksum, keys))))
                        .thenApply(made -> new Copied(made, seen)));
    }

    private static boolean isToBeEncrypted(ObjectInfo seen, Optional<Encryption> how) {
        return how.isPresent() && seen.extras().encryption().isEmpty();
    }

    /**
     * Returns true if sharing the data would leak its MD5. A copy that shares data keeps the source's ETag, and
     * listings show ETags without the customer key. An SSE-C copy therefore shares data only with an SSE-C source whose
     * ETag is not an MD5. Earlier versions of Flare created SSE-C copies with an MD5.
     */
    private static boolean wouldExposeHash(ObjectInfo seen, Optional<Encryption> how) {
        boolean sourceIsSecret = seen.extras()
                .encryption()
                .filter(key -> key.mode() == WrappedKey.Mode.SSE_C)
                .isPresent();
        return how.flatMap(Encryption::key).isPresent()
                && !(sourceIsSecret && seen.etag().contains("-"));
    }

    /** Returns the rewrapped keys for the copy, or empty if the source's keys can be reused. */
    private CompletionStage<Optional<Command.NewKeys>> keys(CopyRequest request, ObjectInfo seen) {
        return Rewrapping.isNeedless(seen, request.encryption())
                ? CompletableFuture.completedFuture(Optional.empty())
                : rewrapping
                        .of(request.source(), seen, request.encryption().orElse(Encryption.BY_CLUSTER))
                        .thenApply(Optional::of);
    }

    /** Copies by reading the data and storing it again, encrypted. */
    private CompletionStage<ObjectInfo> moved(CopyRequest request, ObjectInfo seen) {
        ChecksumAlgorithm algorithm = request.checksum()
                .or(() -> seen.extras().checksum().map(Checksum::algorithm))
                .orElse(ChecksumAlgorithm.CRC32C);
        PutRequest put = new PutRequest(
                request.bucket(),
                request.key(),
                Optional.of(seen.size()),
                Optional.empty(),
                request.attributes().apply(seen.attributes()),
                new ObjectExtras(
                                request.tags().orElse(seen.extras().tags()),
                                Optional.empty(),
                                request.owner(),
                                request.acl())
                        .withLock(request.lock()),
                BodyChecks.NONE.orKeeping(algorithm),
                request.encryption(),
                request.condition());
        return checksums
                .read(request.source(), seen, Optional.empty())
                .thenCompose(read -> writes.put(put, bytes(read)));
    }

    private static Source<ByteString, NotUsed> bytes(ObjectRead read) {
        return read.atHand()
                .map(all -> all.isEmpty() ? Source.<ByteString>empty() : Source.single(all))
                .orElseGet(read::bytes);
    }

    private CompletionStage<ObjectInfo> submit(
            CopyRequest request, ObjectInfo seen, Optional<Checksum> checksum, Optional<Command.NewKeys> keys) {
        CommitLimit limit = CommitLimit.begin(environment.metadata(), commitTimeout());
        return limit.withTimeout(buckets.with(
                request.bucket(),
                bucket -> limit.submit(new Command.CopyObject(
                        named(request.source(), seen),
                        bucket,
                        request.key(),
                        Optional.of(request.attributes().apply(seen.attributes()))
                                .filter(wanted -> !wanted.equals(seen.attributes())),
                        // Use the tags that were authorized, because the source's may change meanwhile.
                        request.tags().or(() -> Optional.of(seen.extras().tags())),
                        checksum,
                        request.owner(),
                        request.acl(),
                        request.lock(),
                        keys,
                        request.condition()))));
    }

    /** Returns the requested checksum, or empty to keep the source's. */
    private CompletionStage<Optional<Checksum>> asked(CopyRequest request, ObjectInfo seen) {
        Optional<ChecksumAlgorithm> algorithm = request.checksum();
        return algorithm.isEmpty()
                ? CompletableFuture.completedFuture(Optional.empty())
                : checksums
                        .of(request.source(), seen, Optional.empty(), algorithm.get())
                        .thenApply(Optional::of);
    }

    /** Copies a range of an object into a part. Computes its checksum if the upload has an algorithm. */
    CompletionStage<CopiedPart> copyPart(CopyPartRequest request, UploadInfo upload) {
        return seeing(request.source(), seen -> {
            ByteRange range = request.range().apply(seen).orElseGet(() -> whole(seen));
            allowed(range.length());
            Optional<WrappedKey> key = upload.extras().encryption();
            CustomerKey.requireForPart(key, request.customerKey());
            Optional<Encryption> how = key.map(any -> new Encryption(request.customerKey()));
            if (isToBeEncrypted(seen, how)) {
                return movedPart(request, upload, seen, range);
            }
            CompletionStage<Optional<Checksum>> checksum = upload.algorithm().isEmpty()
                    ? CompletableFuture.completedFuture(Optional.empty())
                    : checksums
                            .of(
                                    request.source(),
                                    seen,
                                    Optional.of(range),
                                    upload.algorithm().get())
                            .thenApply(Optional::of);
            CompletionStage<List<WrappedKey>> keys = Rewrapping.isNeedless(seen, how)
                    ? CompletableFuture.completedFuture(List.of())
                    : rewrapping
                            .of(request.source(), seen, how.orElse(Encryption.BY_CLUSTER))
                            .thenApply(Command.NewKeys::content);
            return checksum.thenCombine(
                            keys,
                            (known, anew) -> new Command.CopyPart(
                                    request.upload(),
                                    request.number(),
                                    named(request.source(), seen),
                                    range,
                                    opaqueEtag(request, seen, range),
                                    known,
                                    anew))
                    .thenCompose(command -> CommitLimit.submit(environment.metadata(), commitTimeout(), command))
                    .thenApply(part -> new CopiedPart(part, seen, key.map(WrappedKey::mode)));
        });
    }

    /** Returns a substitute ETag for an SSE-C part that copies a whole object, so that ListParts leaks no MD5. */
    private static Optional<String> opaqueEtag(CopyPartRequest request, ObjectInfo seen, ByteRange range) {
        return request.customerKey().isPresent() && range.length() == seen.size()
                ? Optional.of(String.format("%032x-1", seen.version()))
                : Optional.empty();
    }

    private CompletionStage<CopiedPart> movedPart(
            CopyPartRequest request, UploadInfo upload, ObjectInfo seen, ByteRange range) {
        MultipartService.PartRequest part = new MultipartService.PartRequest(
                request.upload(),
                request.number(),
                Optional.of(range.length()),
                Optional.empty(),
                upload.algorithm().map(BodyChecks.NONE::orKeeping).orElse(BodyChecks.NONE),
                request.customerKey());
        return checksums
                .read(request.source(), seen, Optional.of(range))
                .thenCompose(read -> writes.putPart(part, bytes(read)))
                .thenApply(made ->
                        new CopiedPart(made, seen, upload.extras().encryption().map(WrappedKey::mode)));
    }

    private ObjectInfo allowed(ObjectInfo source) {
        allowed(source.size());
        return source;
    }

    private void allowed(long bytes) {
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

    private static Command.CopySource named(CopySource source, ObjectInfo seen) {
        return new Command.CopySource(source.bucket(), source.key(), source.version(), seen.version());
    }

    /** Converts the error for a delete marker, which S3 reports as an invalid request if it is a copy source. */
    private static CompletionStage<ObjectInfo> ofSource(Throwable failure) {
        return CompletableFuture.failedFuture(
                Failures.is(Fault.METHOD_NOT_ALLOWED, failure)
                        ? new FlareException(
                                Fault.INVALID_REQUEST,
                                "The source of a copy cannot be a delete marker: "
                                        + FlareException.unwrap(failure).getMessage(),
                                failure)
                        : failure);
    }

    /** Runs an action on the current source version, and retries if the source changes in the meantime. */
    private <T> CompletionStage<T> seeing(CopySource source, Function<ObjectInfo, CompletionStage<T>> act) {
        return attempt(source, act, MAX_ATTEMPTS);
    }

    private <T> CompletionStage<T> attempt(
            CopySource source, Function<ObjectInfo, CompletionStage<T>> act, int attempts) {
        return environment
                .metadata()
                .read(new Query.StatObject(source.bucket(), source.key(), source.version()))
                .exceptionallyCompose(ServerSideCopy::ofSource)
                .thenCompose(seen -> {
                    source.check().accept(seen);
                    CustomerKey.require(seen.extras().encryption(), source.customerKey());
                    return act.apply(seen);
                })
                .handle((result, failure) -> {
                    if (failure == null) {
                        return CompletableFuture.completedFuture(result);
                    }
                    return attempts > 1 && Failures.is(Fault.CONFLICT, failure)
                            ? attempt(source, act, attempts - 1).toCompletableFuture()
                            : CompletableFuture.<T>failedFuture(failure);
                })
                .thenCompose(Function.identity());
    }
}
