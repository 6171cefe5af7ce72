package flare.object.write;

import flare.memory.MemoryBudget;
import flare.memory.MemoryBudget.Reservation;
import flare.metadata.Command;
import flare.metadata.Query;
import flare.model.BucketId;
import flare.model.Checksum;
import flare.model.ChecksumAlgorithm;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.ObjectInfo;
import flare.model.ObjectKey;
import flare.model.PartInfo;
import flare.model.WrappedKey;
import flare.model.WriteCondition;
import flare.object.CustomerKey;
import flare.object.Encryption;
import flare.object.MultipartService;
import flare.object.ObjectService.PutRequest;
import flare.object.common.Buckets;
import flare.object.common.Failures;
import flare.object.common.KeyRing;
import flare.object.common.ObjectEnvironment;
import flare.object.common.ObjectMetrics;
import flare.object.common.TransferAdmission;
import flare.object.crypto.SecretKey256;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/** Uploads: what can be refused is refused before the body is asked for; then {@link Upload} does the work. */
public final class WritePath {

    private static final int MD5_BYTES = 16;
    private static final double CROWDED_SHARE = 0.75;
    /** So many bytes are not sent to a bucket that is full. Of fewer the command alone decides. */
    private static final long WORTH_ASKING = 1 << 20;

    private final ObjectEnvironment environment;
    private final ObjectMetrics metrics;
    private final Buckets buckets;
    private final MemoryBudget copyBuffers;
    private final KeyRing keys;
    private final TransferAdmission admission;

    public WritePath(
            ObjectEnvironment environment,
            ObjectMetrics metrics,
            Buckets buckets,
            KeyRing keys,
            TransferAdmission admission) {
        this.admission = admission;
        this.keys = keys;
        this.environment = environment;
        this.metrics = metrics;
        this.buckets = buckets;
        this.copyBuffers = new MemoryBudget(environment.settings().roomForUploads());
    }

    /**
     * The bucket is the one that had the name when the upload was admitted, to the end: deleted and made anew while the
     * body comes, it is another (I5). So the name is looked up now, whatever is remembered.
     */
    public CompletionStage<ObjectInfo> put(PutRequest request, Source<ByteString, ?> body) {
        return put(
                request,
                store -> buckets.current(request.bucket()).thenCompose(store),
                upload -> upload.store(body),
                () -> discard(body));
    }

    /** A small body that is here already is stored without a stream, and can be stored a second time. */
    public CompletionStage<ObjectInfo> put(PutRequest request, ByteString body) {
        return put(
                request, store -> buckets.withTarget(request.bucket(), store), upload -> upload.store(body), () -> {});
    }

    public boolean isSmall(PutRequest request, ByteString body) {
        return body.size()
                        <= Math.min(
                                Upload.SMALL_BYTES,
                                UploadEncryption.plainBytes(
                                        environment.cluster().get().chunkBytes()))
                && body.size() <= environment.settings().maxObjectSize().bytes()
                && request.length().orElse((long) body.size()) == body.size();
    }

    private CompletionStage<ObjectInfo> put(
            PutRequest request,
            Function<Function<Query.WriteTarget, CompletionStage<ObjectInfo>>, CompletionStage<ObjectInfo>> inBucket,
            Function<Upload, CompletionStage<Upload.Stored>> store,
            Runnable discard) {
        UploadSpec body = new UploadSpec(request.length(), request.contentMd5(), request.checks());
        return bounded(
                body,
                discard,
                taken -> inBucket.apply(bucket -> admitted(bucket.id(), request).thenCompose(admitted -> {
                    if (bucket.encrypts() || request.encryption().isPresent()) {
                        return encrypted(admitted, request, store, taken);
                    }
                    taken.run();
                    return upload(body, store, bytes -> command(admitted, request, bytes));
                })));
    }

    /** With a key that was never used before. */
    private CompletionStage<ObjectInfo> encrypted(
            BucketId bucket,
            PutRequest request,
            Function<Upload, CompletionStage<Upload.Stored>> store,
            Runnable taken) {
        return keys.newKey(request.encryption().orElse(Encryption.BY_CLUSTER)).thenCompose(key -> {
            taken.run();
            // Chunks' checksums are of other bytes than the client's, so one of those is computed beside.
            UploadSpec body = new UploadSpec(
                            request.length(),
                            request.contentMd5(),
                            request.checks().orKeeping(ChecksumAlgorithm.CRC32C))
                    .encrypted(key.key(), key.wrapped().mode());
            return upload(body, store, bytes -> command(bucket, request.with(key.wrapped()), bytes));
        });
    }

    private static Command<ObjectInfo> command(BucketId bucket, PutRequest request, Upload.Bytes bytes) {
        Checksum checksum = bytes.checksum().orElseGet(() -> BodyCrc.of(bytes.content()));
        return new Command.PutObject(
                bucket,
                request.key(),
                bytes.size(),
                bytes.etag(),
                request.attributes(),
                request.extras().withChecksum(Optional.of(checksum)),
                bytes.content(),
                request.condition());
    }

    /** One part of an upload that is open. */
    public CompletionStage<PartInfo> putPart(MultipartService.PartRequest request, Source<ByteString, ?> source) {
        UploadSpec body = new UploadSpec(request.length(), request.contentMd5(), request.checks());
        return bounded(
                body,
                () -> discard(source),
                taken -> environment
                        .metadata()
                        .read(new Query.StatUpload(request.upload()))
                        .thenCompose(state -> {
                            if (state.open().isEmpty()) {
                                throw new FlareException(
                                        Fault.NO_SUCH_UPLOAD,
                                        "upload " + request.upload().id() + " is finished");
                            }
                            Optional<WrappedKey> key =
                                    state.open().get().extras().encryption();
                            if (key.isPresent() || request.customerKey().isPresent()) {
                                return opened(key, request.customerKey()).thenCompose(opened -> {
                                    taken.run();
                                    return part(
                                            body.encrypted(
                                                    opened, key.orElseThrow().mode()),
                                            request,
                                            source);
                                });
                            }
                            taken.run();
                            return part(body, request, source);
                        }));
    }

    private CompletionStage<PartInfo> part(
            UploadSpec body, MultipartService.PartRequest request, Source<ByteString, ?> source) {
        return upload(
                body,
                upload -> upload.store(source),
                bytes -> new Command.PutPart(
                        request.upload(),
                        request.number(),
                        bytes.size(),
                        bytes.etag(),
                        bytes.checksum(),
                        bytes.content()));
    }

    /** The key that an upload was begun with. */
    private CompletionStage<SecretKey256> opened(Optional<WrappedKey> key, Optional<CustomerKey> given) {
        CustomerKey.requireForPart(key, given);
        return keys.opening(key.stream().toList(), given).thenApply(opening -> {
            SecretKey256 opened = opening.open(key.orElseThrow());
            keys.requireDurable(key.orElseThrow());
            return opened;
        });
    }

    /**
     * Runs one of a bounded number of uploads.
     *
     * @param act told to call what it is given once it takes the body, which is discarded otherwise
     */
    private <T> CompletionStage<T> bounded(
            UploadSpec body, Runnable discard, Function<Runnable, CompletionStage<T>> act) {
        Reservation memory;
        try {
            Optional<FlareException> invalid = refusal(body);
            if (invalid.isPresent()) {
                throw invalid.get();
            }
            memory = admit(body);
        } catch (FlareException e) {
            discard.run();
            return CompletableFuture.failedFuture(e);
        }
        AtomicBoolean taken = new AtomicBoolean();
        return act.apply(() -> taken.set(true))
                .whenComplete((info, failure) -> {
                    if (!taken.get()) {
                        discard.run();
                    }
                })
                .whenComplete((info, failure) -> {
                    metrics.uploads.decrementAndGet();
                    memory.close();
                })
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(Failures.named(failure)));
    }

    /** Counts one more upload, unless it answers why not. */
    private Reservation admit(UploadSpec spec) {
        int maxUploads = environment.settings().maxUploads();
        try {
            if (metrics.uploads.incrementAndGet() > maxUploads) {
                throw new FlareException(
                                Fault.SLOW_DOWN,
                                "there are " + maxUploads
                                        + " uploads in flight already, the most that max-uploads allows")
                        .shownToClients();
            }
            return admission.admitUpload(spec.length());
        } catch (FlareException refusal) {
            metrics.uploads.decrementAndGet();
            throw refusal;
        }
    }

    /** Whether there are soon too many uploads. */
    public boolean isCrowded() {
        return admission.isHeapUnderPressure()
                || metrics.uploads.get()
                        > CROWDED_SHARE * environment.settings().maxUploads();
    }

    private Optional<FlareException> refusal(UploadSpec request) {
        long maxBytes = environment.settings().maxObjectSize().bytes();
        if (request.length().orElse(0L) > maxBytes) {
            return Optional.of(new FlareException(
                            Fault.ENTITY_TOO_LARGE,
                            request.length().get() + " bytes were announced, at most " + maxBytes + " are allowed")
                    .with("ProposedSize", request.length().get())
                    .with("MaxSizeAllowed", maxBytes));
        }
        if (request.contentMd5().isPresent() && request.contentMd5().get().length != MD5_BYTES) {
            return Optional.of(new FlareException(
                    Fault.INVALID_DIGEST,
                    "an MD5 has " + MD5_BYTES + " bytes, not "
                            + request.contentMd5().get().length));
        }
        return Optional.empty();
    }

    /** An early look at the condition spares a body that would be refused. */
    private CompletionStage<BucketId> admitted(BucketId bucket, PutRequest request) {
        CompletionStage<BucketId> admitted = admitted(bucket, request.key(), request.condition());
        return request.length().filter(length -> length >= WORTH_ASKING).isEmpty()
                ? admitted
                : admitted.thenCompose(id -> environment
                                .metadata()
                                .read(new Query.CheckQuota(
                                        id, request.key(), request.length().get())))
                        .thenApply(enough -> bucket);
    }

    public CompletionStage<BucketId> admitted(BucketId bucket, ObjectKey key, WriteCondition condition) {
        if (condition.isNone()) {
            return CompletableFuture.completedFuture(bucket);
        }
        return environment.metadata().read(new Query.StatObject(bucket, key)).handle((info, failure) -> {
            if (failure != null && !Failures.is(Fault.NO_SUCH_KEY, failure)) {
                throw Failures.named(failure);
            }
            if (!WriteConditions.hold(condition, Optional.ofNullable(info))) {
                throw WriteConditions.refusal(condition, Optional.ofNullable(info), key);
            }
            return bucket;
        });
    }

    private <T> CompletionStage<T> upload(
            UploadSpec body,
            Function<Upload, CompletionStage<Upload.Stored>> store,
            Function<Upload.Bytes, Command<T>> command) {
        Upload upload = new Upload(environment, metrics, new OutstandingBytes(copyBuffers), body);
        return store.apply(upload)
                .thenCompose(stored -> upload.commit(stored, command).whenComplete((info, failure) -> {
                    if (failure == null) {
                        metrics.uploaded(stored.body().length());
                    }
                }));
    }

    private void discard(Source<ByteString, ?> body) {
        body.runWith(Sink.cancelled(), environment.materializer());
    }
}
