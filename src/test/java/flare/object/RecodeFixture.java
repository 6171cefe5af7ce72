package flare.object;

import static flare.object.ObjectFixture.await;
import static org.assertj.core.api.Assertions.assertThat;

import flare.background.repair.World;
import flare.background.repair.recode.RecodeConditions;
import flare.background.repair.recode.RecodeJob;
import flare.background.repair.recode.RecodeWorker;
import flare.background.worker.BlockingMetadata;
import flare.data.DataNode.DiskState;
import flare.data.health.DiskSpace;
import flare.data.health.NodeView;
import flare.metadata.Command;
import flare.metadata.Commands;
import flare.metadata.Query;
import flare.metadata.RecodeProgress;
import flare.metadata.Referent;
import flare.metadata.WorkerCursor;
import flare.model.BlobId;
import flare.model.BucketId;
import flare.model.BucketRef;
import flare.model.ByteRange;
import flare.model.Checksum;
import flare.model.NodeId;
import flare.model.ObjectAttributes;
import flare.model.ObjectExtras;
import flare.model.ObjectInfo;
import flare.model.ObjectKey;
import flare.model.UploadRef;
import flare.model.WriteCondition;
import flare.model.layout.Coding;
import flare.model.layout.CodingPolicy;
import flare.object.service.BlobRewriter;
import flare.object.service.StreamingObjectService;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.apache.pekko.actor.ActorSystem;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;

/** Six in-memory data nodes with three copies, and a recode worker that a test runs step by step. */
abstract class RecodeFixture {

    static final Coding SCHEME = new Coding(4, 2);
    static final BucketId BUCKET_ID = new BucketId(1);
    static final BucketRef BUCKET = BucketRef.named(ObjectFixture.BUCKET);
    static final int LARGE = 600_001;

    private static final int MAX_STEPS = 200;

    @SuppressWarnings("NullAway.Init")
    private static ActorSystem system;

    final ObjectFixture flare = new ObjectFixture(system, 6, 3, StripeFixture.settings(StripeFixture.NEVER, 0));
    final StreamingObjectService service = (StreamingObjectService) flare.service;
    final BlobRewriter rewriter = service.rewriter();
    final MultipartService uploads = service.multipart();
    final BlockingMetadata metadata = new BlockingMetadata(flare.metadata, Duration.ofMinutes(1));

    final Set<NodeId> unhealthy = new HashSet<>();
    DiskSpace space = new DiskSpace(1L << 39, 1L << 40, 0, 0, "");
    List<Referent> referents = List.of();
    int maxBytesPerSecond = Integer.MAX_VALUE;
    long repaired;
    long nowNanos;
    RecodeWorker worker = newWorker();

    @BeforeAll
    static void startSystem() {
        system = ActorSystem.create("recode");
    }

    @AfterAll
    static void stopSystem() {
        system.terminate();
    }

    @AfterEach
    void assertNothingIsLeaked() {
        Awaitility.await().untilAsserted(() -> {
            assertThat(flare.metadata.inFlight()).isEmpty();
            assertThat(flare.metadata.openPins).hasValue(0);
            assertThat(flare.environment.heap().reserved()).isZero();
        });
        flare.close();
    }

    /** Creates the worker of the current term. */
    final RecodeWorker newWorker() {
        RecodeConditions conditions =
                new RecodeConditions(metadata, this::views, () -> repaired, World.SETTINGS, () -> nowNanos);
        return new RecodeWorker(
                metadata,
                RecodeJob.RECODE,
                new RecodeWorker.Services(
                        (request, cluster, rate, term) ->
                                rewriter.rewrite(request, cluster, Math.min(rate, maxBytesPerSecond), term),
                        conditions,
                        (chunks, limit) -> CompletableFuture.completedStage(referents)),
                World.SETTINGS,
                () -> nowNanos,
                flare.metadata.delegate.term());
    }

    private List<NodeView> views() {
        return metadata.read(new Query.ListNodes()).stream()
                .map(usage -> new NodeView(
                        usage.node(),
                        unhealthy.contains(usage.node().id()) ? NodeView.Health.UNHEALTHY : NodeView.Health.HEALTHY,
                        true,
                        DiskState.OK,
                        flare.unusable.contains(usage.node().id()) ? "down" : "",
                        space))
                .toList();
    }

    void turnCodingOff() {
        flare.withCluster(metadata.submit(new Command.SetCoding(CodingPolicy.OFF, OptionalLong.empty()))
                .settings());
    }

    void control(Command.WorkerAction action) {
        metadata.submit(new Command.ControlWorker(WorkerCursor.RECODE, action));
    }

    /** Starts a recode, and runs it until the next step would rewrite blobs. */
    void start() {
        control(Command.WorkerAction.START);
        stepUntil(() -> progress().phase() == RecodeProgress.Phase.REWRITING);
    }

    void finish() {
        stepUntil(() -> progress().phase() == RecodeProgress.Phase.DONE);
    }

    void recodeTo(Coding scheme) {
        flare.withCoding(scheme);
        start();
        finish();
    }

    private void stepUntil(BooleanSupplier condition) {
        for (int steps = 0; !condition.getAsBoolean(); steps++) {
            assertThat(steps).as("%s, %s", progress(), worker.stats()).isLessThan(MAX_STEPS);
            worker.step();
        }
    }

    RecodeProgress progress() {
        return RecodeProgress.of(metadata.read(new Query.GetWorker(WorkerCursor.RECODE)), Optional.empty());
    }

    /** Deletes the copies of dead blobs, except those that a running read may need. */
    void reclaim() {
        long term = flare.metadata.delegate.term();
        for (List<BlobId> dead = deadBlobs(); !dead.isEmpty(); dead = deadBlobs()) {
            dead.forEach(blob -> metadata.submit(new Command.FreeBlob(blob, 1000, term)));
        }
        // The first renewal frees abandoned copies, and the read mark lags one renewal behind.
        for (int renewal = 0; renewal < 3; renewal++) {
            flare.metadata.delegate.renew();
        }
        long below = metadata.read(new Query.ListSessions()).lowestReadMark();
        for (int node = 1; node <= flare.nodes.size(); node++) {
            for (Command.FreedCopy copy :
                    metadata.read(new Query.ListFreed(new NodeId(node), Optional.empty(), 1000))) {
                if (copy.index() < below) {
                    flare.node(node).copies.remove(copy.chunk());
                    metadata.submit(new Command.ClearFreed(List.of(copy)));
                }
            }
        }
    }

    private List<BlobId> deadBlobs() {
        return metadata.read(new Query.ListDeadBlobs(1000));
    }

    long diskBytes() {
        return flare.nodes.stream()
                .flatMap(node -> node.copies.values().stream())
                .mapToLong(copy -> copy.length)
                .sum();
    }

    Map<Coding, Long> codedBytes() {
        return metadata.read(new Query.GetStripeCounts()).bytesByScheme();
    }

    List<Query.ScannedSlice> slices() {
        return metadata.read(new Query.ScanSlices(Query.SlicePosition.START, 1000))
                .slices();
    }

    int rewrites() {
        return flare.metadata.commands(Command.AddSuccessor.class).size();
    }

    byte[] put(String key, int size) {
        return put(key, size, Optional.empty());
    }

    byte[] put(String key, int size, Optional<Encryption> encryption) {
        byte[] bytes = ObjectFixture.randomBytes(key.hashCode() + size, size);
        ObjectService.PutRequest request = new ObjectService.PutRequest(
                BUCKET,
                ObjectKey.of(key),
                Optional.of((long) size),
                Optional.empty(),
                ObjectAttributes.NONE,
                ObjectExtras.NONE,
                BodyChecks.NONE,
                encryption,
                WriteCondition.NONE);
        await(service.put(request, ObjectFixture.body(bytes)));
        return bytes;
    }

    void copy(String from, String to) {
        Command.CopySource source = new Command.CopySource(
                BUCKET_ID, ObjectKey.of(from), Optional.empty(), head(from).version());
        metadata.submit(Commands.copyObject(
                source,
                BUCKET_ID,
                ObjectKey.of(to),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                WriteCondition.NONE));
    }

    void delete(String key) {
        await(service.delete(Requests.current(ObjectFixture.BUCKET, ObjectKey.of(key)), WriteCondition.NONE, false));
    }

    ObjectInfo head(String key) {
        return metadata.read(new Query.StatObject(BUCKET_ID, ObjectKey.of(key)));
    }

    UploadRef createUpload(String key) {
        return new UploadRef(
                BUCKET_ID,
                ObjectKey.of(key),
                await(uploads.create(new MultipartService.CreateRequest(
                        BUCKET_ID,
                        ObjectKey.of(key),
                        ObjectAttributes.NONE,
                        ObjectExtras.NONE,
                        Optional.empty(),
                        Checksum.Type.COMPOSITE,
                        Optional.empty(),
                        WriteCondition.NONE))));
    }

    /** Stores a multipart object with large parts, and returns its content. */
    byte[] putInParts(String key, int parts) {
        byte[] bytes = ObjectFixture.randomBytes(parts, parts * LARGE);
        UploadRef upload = createUpload(key);
        for (int part = 0; part < parts; part++) {
            await(uploads.putPart(
                    new MultipartService.PartRequest(
                            upload,
                            part + 1,
                            Optional.of((long) LARGE),
                            Optional.empty(),
                            BodyChecks.NONE,
                            Optional.empty()),
                    ObjectFixture.body(Arrays.copyOfRange(bytes, part * LARGE, (part + 1) * LARGE))));
        }
        complete(upload);
        return bytes;
    }

    void copyPart(UploadRef upload, int number, String from, ByteRange range) {
        Command.CopySource source = new Command.CopySource(
                BUCKET_ID, ObjectKey.of(from), Optional.empty(), head(from).version());
        metadata.submit(
                new Command.CopyPart(upload, number, source, range, Optional.empty(), Optional.empty(), List.of()));
    }

    void complete(UploadRef upload) {
        List<Command.PartRef> parts = metadata.read(new Query.ListParts(upload, 0, 1000)).parts().stream()
                .map(part -> new Command.PartRef(part.number(), part.version()))
                .toList();
        metadata.submit(new Command.CompleteUpload(
                upload, parts, "etag-" + parts.size(), Optional.empty(), WriteCondition.NONE, Optional.empty()));
    }

    ObjectService.ObjectRead open(String key, Optional<CustomerKey> customerKey, Optional<ByteRange> range) {
        return await(service.get(
                new ObjectService.VersionRef(BUCKET, ObjectKey.of(key), Optional.empty(), customerKey), info -> range));
    }

    void assertContent(String key, byte[] expected) {
        assertContent(open(key, Optional.empty(), Optional.empty()), expected);
    }

    void assertContent(ObjectService.ObjectRead read, byte[] expected) {
        assertThat(Arrays.mismatch(await(flare.read(read)).toArray(), expected))
                .as("first wrong byte of %s", read.info().key())
                .isEqualTo(-1);
    }
}
