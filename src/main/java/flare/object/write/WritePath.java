package flare.object.write;

import flare.metadata.ClusterSettings;
import flare.metadata.Command;
import flare.metadata.Query;
import flare.model.BucketId;
import flare.model.BucketInfo.Document;
import flare.model.Checksum;
import flare.model.ChecksumAlgorithm;
import flare.model.DiskClass;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.ObjectInfo;
import flare.model.ObjectKey;
import flare.model.PartInfo;
import flare.model.UploadInfo;
import flare.model.WriteCondition;
import flare.model.encryption.WrappedKey;
import flare.object.CustomerKey;
import flare.object.Encryption;
import flare.object.MultipartService;
import flare.object.ObjectService.PutRequest;
import flare.object.common.Buckets;
import flare.object.common.ClassChoice;
import flare.object.common.Failures;
import flare.object.common.KeyRing;
import flare.object.common.ObjectEnvironment;
import flare.object.common.ObjectMetrics;
import flare.object.common.TransferAdmission;
import flare.object.crypto.SecretKey256;
import flare.util.memory.MemoryBudget;
import flare.util.memory.MemoryBudget.Reservation;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * Entry point for uploads of objects and parts. It checks limits, preconditions and quota before it reads the body,
 * obtains the encryption key, and then runs an {@link Upload}.
 */
public final class WritePath {

    private static final int MD5_BYTES = 16;
    private static final double PRESSURE_THRESHOLD = 0.75;
    /** Uploads of at least this size get an early quota check. The commit checks the quota for every upload. */
    private static final long QUOTA_CHECK_BYTES = 1 << 20;

    private final ObjectEnvironment environment;
    private final ObjectMetrics metrics;
    private final Buckets buckets;
    private final MemoryBudget copyBuffers;
    private final KeyRing keys;
    private final TransferAdmission admission;
    private final ParityMemory parityMemory;
    private final ClassChoice classes;
    private final Map<DiskClass, CodingPause> codingPauses = new ConcurrentHashMap<>();

    public WritePath(
            ObjectEnvironment environment,
            ObjectMetrics metrics,
            Buckets buckets,
            KeyRing keys,
            TransferAdmission admission) {
        this.admission = admission;
        this.parityMemory = new ParityMemory(admission.coding(), environment);
        this.classes = new ClassChoice(environment);
        this.keys = keys;
        this.environment = environment;
        this.metrics = metrics;
        this.buckets = buckets;
        this.copyBuffers = new MemoryBudget(environment.settings().uploadBudget());
    }

    public CompletionStage<ObjectInfo> put(PutRequest request, Source<ByteString, ?> body) {
        return put(request, new Body.Streamed(body, environment.materializer()));
    }

    /** Stores the data of a server-side copy. The source must open nothing until it is run (invariant E11). */
    public CompletionStage<ObjectInfo> putCopy(PutRequest request, Source<ByteString, ?> source) {
        return put(request, Body.Streamed.ofCopy(source, environment.materializer()));
    }

    /** Stores a body for which {@link #isSmall} returns true, without a stream. */
    public CompletionStage<ObjectInfo> put(PutRequest request, ByteString body) {
        return put(request, new Body.Buffered(body));
    }

    public boolean isSmall(PutRequest request, ByteString body) {
        return body.size()
                        <= Math.min(
                                Upload.SMALL_BYTES,
                                UploadEncryption.Enabled.plainBytes(
                                        environment.cluster().get().chunkBytes()))
                && body.size() <= environment.settings().maxObjectSize().bytes()
                && request.length().orElse((long) body.size()) == body.size();
    }

    /**
     * Resolves the bucket and stores the object in it. An upload stays bound to the bucket id that it started with,
     * because a bucket that is deleted and recreated in the meantime is a different bucket (invariant I5). A buffered
     * body may use a cached bucket id, because the upload can be retried if the id is stale. A streamed body cannot be
     * retried, so it bypasses the cache. So does automatic encryption, where no commit would reveal a stale default.
     */
    private CompletionStage<ObjectInfo> put(PutRequest request, Body body) {
        UploadSpec spec = new UploadSpec(request.length(), request.contentMd5(), request.checks());
        return withAdmission(
                spec,
                body,
                () -> body instanceof Body.Buffered && !keys.defaults().automatic()
                        ? buckets.withTarget(request.bucket(), target -> putInto(target, request, spec, body))
                        : buckets.current(request.bucket())
                                .thenCompose(target -> putInto(target, request, spec, body)));
    }

    private CompletionStage<ObjectInfo> putInto(
            Query.WriteTarget target, PutRequest request, UploadSpec spec, Body body) {
        Optional<Encryption> encryption =
                keys.defaults().choose(target.encryption().map(Document::bytes), request.encryption());
        BucketId bucket = target.id();
        return precheck(bucket, request)
                .thenCompose(_ -> classes.choose(bucket, request.attributes()))
                .thenCompose(diskClass -> encryption.isPresent()
                        ? putEncrypted(bucket, request, encryption.get(), diskClass, body)
                        : upload(spec.in(diskClass), body, stored -> command(bucket, request, stored)));
    }

    private CompletionStage<ObjectInfo> putEncrypted(
            BucketId bucket, PutRequest request, Encryption encryption, DiskClass diskClass, Body body) {
        return keys.newKey(encryption).thenCompose(key -> {
            // The chunk checksums cover the ciphertext, so the object's checksum must be computed separately.
            UploadSpec spec = new UploadSpec(
                            request.length(),
                            request.contentMd5(),
                            request.checks().orStoring(ChecksumAlgorithm.CRC32C))
                    .encrypted(key.key(), key.wrapped().mode());
            return upload(spec.in(diskClass), body, stored -> command(bucket, request.with(key.wrapped()), stored));
        });
    }

    private Command<ObjectInfo> command(BucketId bucket, PutRequest request, Upload.Description stored) {
        Checksum checksum = stored.checksum().orElseGet(() -> BodyCrc.of(stored.content()));
        Command.PutObject put = new Command.PutObject(
                bucket,
                request.key(),
                stored.size(),
                stored.etag(),
                request.attributes(),
                request.extras().withChecksum(Optional.of(checksum)),
                stored.content(),
                request.condition(),
                request.replica());
        return environment.metadata().withCause(request.bucket().causeOfCommit(), put);
    }

    public CompletionStage<PartInfo> putPart(MultipartService.PartRequest request, Source<ByteString, ?> source) {
        return putPart(request, new Body.Streamed(source, environment.materializer()));
    }

    /** Like {@link #putCopy}, for a part. */
    public CompletionStage<PartInfo> putPartCopy(MultipartService.PartRequest request, Source<ByteString, ?> source) {
        return putPart(request, Body.Streamed.ofCopy(source, environment.materializer()));
    }

    private CompletionStage<PartInfo> putPart(MultipartService.PartRequest request, Body body) {
        UploadSpec spec = new UploadSpec(request.length(), request.contentMd5(), request.checks());
        return withAdmission(
                spec,
                body,
                () -> environment
                        .metadata()
                        .read(new Query.StatUpload(request.upload()))
                        .thenCompose(state -> {
                            if (state.open().isEmpty()) {
                                throw new FlareException(
                                        Fault.NO_SUCH_UPLOAD,
                                        "Multipart upload " + request.upload().id()
                                                + " has already been completed or aborted");
                            }
                            UploadInfo open = state.open().get();
                            return classes.choose(request.upload().bucket(), open.attributes())
                                    .thenCompose(diskClass -> withUploadKey(
                                            spec.in(diskClass), open.extras().encryption(), request.customerKey()));
                        })
                        .thenCompose(partSpec -> upload(
                                partSpec,
                                body,
                                stored -> new Command.PutPart(
                                        request.upload(),
                                        request.number(),
                                        stored.size(),
                                        stored.etag(),
                                        stored.checksum(),
                                        stored.content()))));
    }

    /**
     * Stores the bytes of an existing blob as a new blob, and submits the command that records it. The bytes are not
     * encrypted again. If {@code command} throws, the new blob is abandoned.
     */
    public <T> CompletionStage<T> rewrite(
            long size,
            ClusterSettings cluster,
            Source<ByteString, ?> storedBytes,
            Function<Command.NewContent.Blob, Command<T>> command) {
        return rewrite(size, cluster, Body.Streamed.ofCopy(storedBytes, environment.materializer()), command);
    }

    /** Rewrites a blob that is in memory. A small one needs no stream. */
    public <T> CompletionStage<T> rewrite(
            ClusterSettings cluster, ByteString storedBytes, Function<Command.NewContent.Blob, Command<T>> command) {
        return storedBytes.size() <= Math.min(Upload.SMALL_BYTES, cluster.chunkBytes())
                ? rewrite(storedBytes.size(), cluster, new Body.Buffered(storedBytes), command)
                : rewrite(storedBytes.size(), cluster, Source.single(storedBytes), command);
    }

    private <T> CompletionStage<T> rewrite(
            long size, ClusterSettings cluster, Body body, Function<Command.NewContent.Blob, Command<T>> command) {
        UploadSpec spec = UploadSpec.ofRewrite(size, cluster);
        Reservation memory = admission.admitUpload(spec.length());
        return CompletableFuture.completedFuture(spec)
                .thenCompose(admitted -> {
                    Upload upload = newUpload(admitted);
                    return upload.store(body, admission)
                            .thenCompose(stored -> upload.commit(
                                    stored, written -> command.apply((Command.NewContent.Blob) written.content())));
                })
                .whenComplete((result, failure) -> memory.close());
    }

    private CompletionStage<UploadSpec> withUploadKey(
            UploadSpec spec, Optional<WrappedKey> key, Optional<CustomerKey> customerKey) {
        if (key.isEmpty() && customerKey.isEmpty()) {
            return CompletableFuture.completedFuture(spec);
        }
        CustomerKey.requireForPart(key, customerKey);
        WrappedKey wrapped = key.orElseThrow();
        return keys.unwrapper(List.of(wrapped), customerKey).thenApply(unwrapper -> {
            SecretKey256 dataKey = unwrapper.unwrap(wrapped);
            keys.requireDurable(wrapped);
            return spec.encrypted(dataKey, wrapped.mode());
        });
    }

    /**
     * Validates the upload, reserves memory for it and runs it. Rejects the upload if too many uploads are running or
     * there is not enough memory. Afterwards, releases the memory and discards the body if it was not read.
     */
    private <T> CompletionStage<T> withAdmission(UploadSpec spec, Body body, Supplier<CompletionStage<T>> upload) {
        Reservation memory;
        try {
            validate(spec);
            memory = admit(spec);
        } catch (FlareException e) {
            body.discard();
            return CompletableFuture.failedFuture(e);
        }
        // Call the supplier inside a stage, so that the cleanup below also runs if the supplier throws.
        return CompletableFuture.completedFuture(upload)
                .thenCompose(Supplier::get)
                .whenComplete((result, failure) -> body.discard())
                .whenComplete((result, failure) -> {
                    metrics.uploads.decrementAndGet();
                    memory.close();
                })
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(Failures.convert(failure)));
    }

    private Reservation admit(UploadSpec spec) {
        int maxUploads = environment.settings().maxUploads();
        try {
            if (metrics.uploads.incrementAndGet() > maxUploads) {
                throw new FlareException(Fault.SLOW_DOWN, "Too many concurrent uploads: max-uploads is " + maxUploads)
                        .shownToClients();
            }
            return admission.admitUpload(spec.length());
        } catch (FlareException e) {
            metrics.uploads.decrementAndGet();
            throw e;
        }
    }

    /** Returns true if the number of uploads or their memory use is close to the limit. */
    public boolean isUnderPressure() {
        return admission.isHeapUnderPressure()
                || admission.isCodingUnderPressure()
                || metrics.uploads.get()
                        > PRESSURE_THRESHOLD * environment.settings().maxUploads();
    }

    private void validate(UploadSpec request) {
        long maxBytes = environment.settings().maxObjectSize().bytes();
        if (request.length().orElse(0L) > maxBytes) {
            throw new FlareException(
                            Fault.ENTITY_TOO_LARGE,
                            "Your proposed upload of " + request.length().get()
                                    + " bytes exceeds the maximum allowed size of " + maxBytes + " bytes")
                    .with("ProposedSize", request.length().get())
                    .with("MaxSizeAllowed", maxBytes);
        }
        if (request.contentMd5().isPresent() && request.contentMd5().get().length != MD5_BYTES) {
            throw new FlareException(
                    Fault.INVALID_DIGEST,
                    "The Content-MD5 is invalid: expected " + MD5_BYTES + " bytes, got "
                            + request.contentMd5().get().length);
        }
    }

    /** Checks preconditions and quota early, to avoid receiving a body that the commit would reject. */
    private CompletionStage<BucketId> precheck(BucketId bucket, PutRequest request) {
        CompletionStage<BucketId> checked = precheck(bucket, request.key(), request.condition());
        return request.length().filter(length -> length >= QUOTA_CHECK_BYTES).isEmpty()
                ? checked
                : checked.thenCompose(id -> checkQuota(new Query.CheckQuota(
                                id, request.key(), request.length().get())))
                        .thenApply(enough -> bucket);
    }

    /** Contacts the leader only before a rejection. If stale state wrongly accepts an upload, the commit rejects it. */
    private CompletionStage<Boolean> checkQuota(Query.CheckQuota query) {
        return environment
                .metadata()
                .readStale(query)
                .exceptionallyCompose(rejected -> environment.metadata().read(query));
    }

    public CompletionStage<BucketId> precheck(BucketId bucket, ObjectKey key, WriteCondition condition) {
        if (condition.isNone()) {
            return CompletableFuture.completedFuture(bucket);
        }
        return environment.metadata().read(new Query.StatObject(bucket, key)).handle((info, failure) -> {
            if (failure != null && !FlareException.hasFault(failure, Fault.NO_SUCH_KEY)) {
                throw Failures.convert(failure);
            }
            if (!WriteConditions.areMet(condition, Optional.ofNullable(info))) {
                throw WriteConditions.failure(condition, Optional.ofNullable(info), key);
            }
            return bucket;
        });
    }

    private <T> CompletionStage<T> upload(
            UploadSpec spec, Body body, Function<Upload.Description, Command<T>> command) {
        Upload upload = newUpload(spec);
        return upload.store(body, admission)
                .thenCompose(stored -> upload.commit(stored, command).whenComplete((info, failure) -> {
                    if (failure == null) {
                        metrics.uploaded(stored.body().length());
                    }
                }));
    }

    private Upload newUpload(UploadSpec spec) {
        CodingPause pause = codingPauses.computeIfAbsent(spec.diskClass(), _ -> new CodingPause(environment.nanos()));
        return new Upload(environment, metrics, parityMemory, pause, new OutstandingBytes(copyBuffers), spec);
    }
}
