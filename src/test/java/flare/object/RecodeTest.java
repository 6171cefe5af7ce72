package flare.object;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.background.worker.Worker;
import flare.data.health.DiskSpace;
import flare.metadata.ClusterSettings;
import flare.metadata.Command;
import flare.metadata.Commands;
import flare.metadata.Query;
import flare.metadata.RecodeProgress;
import flare.metadata.RecodeProgress.Obstacle;
import flare.metadata.Referent;
import flare.metadata.WorkerCursor;
import flare.model.BlobId;
import flare.model.BucketId;
import flare.model.ByteRange;
import flare.model.ChunkId;
import flare.model.CiphertextSize;
import flare.model.NodeId;
import flare.model.NodeState;
import flare.model.ObjectAttributes;
import flare.model.ObjectInfo;
import flare.model.ObjectKey;
import flare.model.UploadRef;
import flare.model.VersionId;
import flare.model.WriteCondition;
import flare.model.layout.BlobRewrite;
import flare.model.layout.ChunkRecord;
import flare.model.layout.Coding;
import flare.model.layout.CodingPolicy;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Recoding changes no byte, keeps blobs shared, and frees nothing that a read needs (invariant E7). */
class RecodeTest extends RecodeFixture {

    @Test
    void convertsBetweenCopiesAndSchemesWithoutChangingObjects() {
        Map<String, byte[]> objects = Map.of(
                "large",
                put("large", LARGE),
                "parts",
                putInParts("parts", 5),
                "small",
                put("small", CodingPolicy.SMALL_BLOB_BYTES),
                "inline",
                put("inline", 10));
        List<ObjectInfo> before = objects.keySet().stream().map(this::head).toList();
        long replicatedBytes = diskBytes();

        for (Coding scheme : List.of(SCHEME, new Coding(2, 2))) {
            recodeTo(scheme);
            reclaim();
            assertThat(codedBytes()).isEqualTo(Map.of(scheme, 6L * LARGE));
            assertThat(progress().doneBytes()).isEqualTo(6L * LARGE);
            assertThat(diskBytes()).isLessThan(replicatedBytes * 3 / 4);
            objects.forEach(this::assertContent);
        }
        turnCodingOff();
        start();
        assertThat(progress().totalBytes()).isEqualTo(6L * LARGE);
        finish();
        reclaim();

        assertThat(codedBytes()).isEmpty();
        assertThat(diskBytes()).isEqualTo(replicatedBytes);
        assertThat(rewrites()).isEqualTo(3 * 6);
        objects.forEach(this::assertContent);
        assertThat(objects.keySet().stream().map(this::head)).containsExactlyElementsOf(before);
        assertThat(flare.metadata.commands(Command.ReplaceBlobs.class))
                .allMatch(replace -> replace.blobs().size() < 5);
    }

    @Test
    void recodesEncryptedObjectsWithoutTheirKeys() {
        Optional<CustomerKey> key = Optional.of(CustomerKey.of(ObjectFixture.randomBytes(1, CustomerKey.BYTES)));
        byte[] managed = put("sse-s3", LARGE, Optional.of(Encryption.SSE_S3));
        byte[] secret = put("sse-c", LARGE, Optional.of(new Encryption(key)));

        recodeTo(SCHEME);
        reclaim();

        assertThat(codedBytes()).isEqualTo(Map.of(SCHEME, 2 * CiphertextSize.of(LARGE)));
        assertContent("sse-s3", managed);
        assertContent(open("sse-c", key, Optional.empty()), secret);
        assertContent(
                open("sse-c", key, Optional.of(new ByteRange(190_000, 300_000))),
                Arrays.copyOfRange(secret, 190_000, 490_000));
    }

    @Test
    void rewritesASharedBlobOnceAndLeavesOpenUploadsAlone() {
        byte[] bytes = put("source", LARGE);
        for (int copy = 0; copy < 6; copy++) {
            copy("source", "copy" + copy);
        }
        UploadRef upload = createUpload("sliced");
        copyPart(upload, 1, "source", new ByteRange(100, 400_000));
        flare.withCoding(SCHEME);
        start();
        assertThat(progress().totalBytes()).isBetween(LARGE / 2L, (long) LARGE);
        finish();
        assertThat(slices())
                .extracting(Query.ScannedSlice::blob)
                .hasSize(7)
                .containsOnly(slices().get(0).latest());

        recodeTo(new Coding(3, 2));
        reclaim();
        complete(upload);
        assertContent("sliced", Arrays.copyOfRange(bytes, 100, 400_100));
        recodeTo(new Coding(3, 2));
        reclaim();

        assertThat(rewrites()).isEqualTo(2);
        assertThat(metadata.read(new Query.GetCounts()).blobs()).isOne();
        assertContent("sliced", Arrays.copyOfRange(bytes, 100, 400_100));
        assertContent("copy5", bytes);
    }

    @Test
    void readThatStartedBeforeTheSwitchKeepsTheOldBlobs() {
        byte[] bytes = putInParts("parts", 3);
        long replicatedBytes = diskBytes();
        // The read has listed only the chunks of the first part so far.
        ObjectService.ObjectRead read = open("parts", Optional.empty(), Optional.empty());

        recodeTo(SCHEME);
        reclaim();

        assertThat(diskBytes()).isGreaterThan(replicatedBytes);
        assertContent(read, bytes);
        Awaitility.await().until(() -> flare.metadata.openPins.get() == 0);
        reclaim();
        assertThat(diskBytes()).isLessThan(replicatedBytes * 2 / 3);
        assertContent("parts", bytes);
    }

    @ParameterizedTest
    @ValueSource(classes = {Command.AddSuccessor.class, Command.ReplaceBlobs.class})
    void followsAnObjectThatIsRenamedAndOverwrittenDuringItsRewrite(Class<?> command) {
        byte[] bytes = put("old", LARGE);
        flare.withCoding(SCHEME);
        before(command, () -> {
            copy("old", "renamed");
            metadata.submit(Commands.putObject(
                    BUCKET_ID,
                    ObjectKey.of("old"),
                    1,
                    "e",
                    ObjectAttributes.NONE,
                    new Command.NewContent.Inline(new byte[1]),
                    WriteCondition.NONE));
        });

        start();
        finish();
        reclaim();

        assertContent("old", new byte[1]);
        assertContent("renamed", bytes);
        assertThat(rewrites()).isOne();
        assertThat(metadata.read(new Query.GetCounts()).blobs()).isOne();
        assertThat(slices().get(0).coding()).hasValue(SCHEME);
    }

    @ParameterizedTest
    @ValueSource(classes = {Query.ListChunks.class, Command.AddSuccessor.class, Command.ReplaceBlobs.class})
    void leavesNothingOfAnObjectThatIsDeletedDuringItsRewrite(Class<?> call) {
        put("key", LARGE);
        before(call, () -> {
            delete("key");
            reclaim();
        });

        recodeTo(SCHEME);

        assertThat(progress().skippedBlobs()).isZero();
        Awaitility.await().until(() -> flare.metadata.inFlight().isEmpty());
        reclaim();
        assertThat(diskBytes()).isZero();
    }

    @Test
    void newLeaderContinuesWithoutRewritingAgain() {
        byte[] bytes = put("key", LARGE);
        flare.withCoding(SCHEME);
        start();
        before(Command.ReplaceBlobs.class, flare.metadata.delegate::elect);
        assertThatThrownBy(worker::step).hasMessageContaining("term");

        worker = newWorker();
        finish();
        reclaim();

        assertThat(rewrites()).isOne();
        assertThat(metadata.read(new Query.GetCounts()).blobs()).isOne();
        assertContent("key", bytes);
    }

    @Test
    void rewritesAtARateAboveTheLimitOfPekkosThrottle() {
        put("key", LARGE);
        flare.withCoding(SCHEME);
        ClusterSettings cluster =
                metadata.read(new Query.GetCluster()).orElseThrow().settings();

        BlobId blob = slices().get(0).blob();
        ObjectFixture.await(rewriter.rewrite(
                new BlobRewrite(blob, blob, LARGE), cluster, Integer.MAX_VALUE, flare.metadata.delegate.term()));

        assertThat(slices().get(0).coding()).contains(SCHEME);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void doesNotSwitchToASuccessorThatHasLostAShardSince(boolean markedLost) {
        byte[] bytes = put("key", LARGE);
        UploadRef upload = createUpload("late");
        copyPart(upload, 1, "key", new ByteRange(0, LARGE));
        BlobId old = slices().get(0).blob();
        recodeTo(new Coding(2, 1));
        complete(upload);
        NodeId holder = metadata.read(new Query.ListChunks(slices().get(0).blob(), 0, 1))
                .get(0)
                .nodes()
                .get(0);
        if (markedLost) {
            metadata.submit(new Command.SetNodeState(holder, NodeState.LOST));
        } else {
            unhealthy.add(holder);
        }

        start();
        worker.step();
        nowNanos += Duration.ofHours(1).toNanos();
        finish();

        assertThat(progress().skippedBlobs()).isOne();
        assertThat(slices().get(1).blob()).isEqualTo(old);
        assertContent("late", bytes);
    }

    @Test
    void rewriteReservesItsParityBeforeItOpensItsSource() {
        put("key", LARGE);
        flare.withCoding(SCHEME);
        start();
        CompletableFuture<Void> gate = new CompletableFuture<>();
        flare.nodes.forEach(node -> node.opensAfter = gate);

        CompletableFuture<Worker.Step> step = CompletableFuture.supplyAsync(worker::step);
        Awaitility.await().until(() -> flare.nodes.stream().anyMatch(node -> node.readsStarted.get() > 0));
        long reserved = flare.environment.heap().reserved();
        gate.complete(null);
        step.join();

        // The download, the upload and its short shards each reserve more than the blob's size.
        assertThat(reserved).isGreaterThan(3L * LARGE);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void rewritesASuccessorThatIsLostForGoodFromItsPredecessor(int nextParity) {
        byte[] bytes = put("key", LARGE);
        UploadRef upload = createUpload("late");
        copyPart(upload, 1, "key", new ByteRange(0, LARGE));
        recodeTo(new Coding(2, 1));
        complete(upload);
        for (ChunkRecord shard : metadata.read(
                        new Query.ListChunks(slices().get(0).blob(), 0, 2))
                .subList(0, 2)) {
            NodeId holder = shard.nodes().get(0);
            metadata.submit(new Command.SetNodeState(holder, NodeState.LOST));
            flare.lose(holder);
            flare.unusable.add(holder);
        }

        for (int run = 0; run < 2; run++) {
            flare.withCoding(new Coding(2, nextParity));
            start();
            worker.step();
            nowNanos += Duration.ofHours(1).toNanos();
            finish();
            assertThat(progress().skippedBlobs()).isZero();
        }
        reclaim();

        assertThat(metadata.read(new Query.GetCounts()).blobs()).isOne();
        assertContent("late", bytes);
        assertContent("key", bytes);
    }

    @Test
    void runsOnlyBetweenStartAndCancel() {
        byte[] bytes = put("key", LARGE);
        flare.withCoding(SCHEME);
        worker.step();
        assertThat(flare.metadata.commands(Command.SaveCursor.class)).isEmpty();

        start();
        before(Command.AddSuccessor.class, () -> control(Command.WorkerAction.PAUSE));
        worker.step();
        worker.step();

        assertThat(rewrites()).isOne();
        assertThat(codedBytes()).isEmpty();
        assertContent("key", bytes);
    }

    @Test
    void skipsAndNamesADamagedObject() {
        put("damaged", LARGE);
        byte[] bytes = put("sound", LARGE);
        ChunkId chunk = new ChunkId(slices().get(0).blob(), 1);
        flare.holders(chunk).forEach(node -> node.copies.remove(chunk));
        referents = List.of(new Referent.Version(
                ObjectFixture.BUCKET,
                ObjectKey.of("damaged"),
                VersionId.NULL,
                true,
                new Referent.Content(new BucketId(1), 1)));
        flare.withCoding(SCHEME);

        start();
        for (int step = 0; step < 10; step++) {
            nowNanos += Duration.ofHours(1).toNanos();
            worker.step();
        }

        assertThat(progress().phase()).isEqualTo(RecodeProgress.Phase.DONE);
        assertThat(progress().skippedBlobs()).isOne();
        assertThat(progress().skippedNames()).containsExactly("object/damaged");
        assertThat(slices())
                .extracting(Query.ScannedSlice::coding)
                .containsExactly(Optional.empty(), Optional.of(SCHEME));
        assertContent("sound", bytes);
    }

    @Test
    void keepsTheOldBlobIfTheChecksumsDiffer() {
        put("key", LARGE);
        flare.withCoding(SCHEME);
        start();
        // Only the lookup of the expected checksum sees wrong records. It precedes the read, which holds a pin.
        flare.metadata.rewriteResult = result -> result instanceof List<?> list && flare.metadata.openPins.get() == 0
                ? list.stream()
                        .map(item -> item instanceof ChunkRecord chunk
                                ? new ChunkRecord(chunk.id(), chunk.length(), chunk.crc32c() ^ 1, chunk.nodes())
                                : item)
                        .toList()
                : result;

        worker.step();

        assertThat(worker.stats().note()).contains("CRC32C");
        assertThat(rewrites()).isZero();
    }

    @Test
    void keepsTheOldBlobUntilEveryShardIsDurable() {
        put("key", LARGE);
        flare.withCoding(SCHEME);
        start();
        flare.node(2).failPutAt = 0;

        worker.step();
        assertThat(progress().obstacle()).isEqualTo(Obstacle.RETRY);
        assertThat(codedBytes()).isEmpty();

        flare.node(2).failPutAt = -1;
        finish();
        assertThat(codedBytes()).containsOnlyKeys(SCHEME);
    }

    @Test
    void shutdownAbortsARewriteWithoutSkippingTheBlob() {
        put("key", LARGE);
        flare.withCoding(SCHEME);
        start();
        rewriter.stop();

        for (int step = 0; step < 10; step++) {
            worker.step();
        }

        assertThat(rewrites()).isZero();
        assertThat(progress().obstacle()).isEqualTo(Obstacle.RETRY);
    }

    @Test
    void cancelAbortsARunningRewrite() {
        startSlowRewrite(() -> control(Command.WorkerAction.PAUSE));
        worker.step();
        assertAborted("canceled");
    }

    @Test
    void leaderChangeAbortsARunningRewrite() {
        startSlowRewrite(flare.metadata.delegate::elect);
        assertThatThrownBy(worker::step).hasMessageContaining("term");
        assertAborted("leader has changed");
    }

    @Test
    void timeoutAbortsARunningRewrite() {
        startSlowRewrite(() -> nowNanos += Duration.ofHours(1).toNanos());
        worker.step();
        assertAborted("did not finish");
    }

    @Test
    void outageAbortsARunningRewrite() {
        startSlowRewrite(() -> unhealthy.add(new NodeId(1)));
        worker.step();
        assertAborted("Too few data nodes or zones");
    }

    /** Makes the next step start a rewrite that would take ten minutes, and runs the action during that rewrite. */
    private void startSlowRewrite(Runnable action) {
        put("key", LARGE);
        flare.withCoding(SCHEME);
        start();
        maxBytesPerSecond = 1000;
        flare.metadata.beforeEachCall = call -> {
            if (call instanceof Query.GetWorker && flare.metadata.openPins.get() > 0) {
                flare.metadata.beforeEachCall = later -> {};
                action.run();
            }
        };
    }

    private void assertAborted(String reason) {
        assertThat(worker.stats().note()).contains(reason);
        Awaitility.await().until(() -> flare.metadata.openPins.get() == 0);
        assertThat(rewrites()).isZero();
    }

    @Test
    void writesCopiesToOneZoneOnlyIfThereIsNoOtherZone() {
        flare.withCoding(SCHEME);
        put("key", LARGE);
        turnCodingOff();
        for (int node = 1; node <= 6; node++) {
            moveToZone(node, node < 6 ? "a" : "b");
        }
        start();

        flare.unusable.add(new NodeId(6));
        assertWaits(Obstacle.NODES);

        moveToZone(6, "a");
        finish();
        assertThat(rewrites()).isOne();
    }

    private void moveToZone(int node, String zone) {
        metadata.submit(new Command.PlaceNode(new NodeId(node), Optional.of(zone), Optional.empty()));
    }

    @Test
    void recodesStripesThatHaveLostANode() {
        flare.withCoding(SCHEME);
        byte[] bytes = put("key", LARGE);
        NodeId lost = metadata.read(new Query.ListChunks(slices().get(0).blob(), 0, 1))
                .get(0)
                .nodes()
                .get(0);
        metadata.submit(new Command.SetNodeState(lost, NodeState.LOST));
        flare.lose(lost);
        flare.unusable.add(lost);
        flare.withCoding(new Coding(3, 2));
        start();
        assertWaits(Obstacle.REPAIR);

        nowNanos += Duration.ofHours(1).toNanos();
        finish();

        assertThat(codedBytes()).containsOnlyKeys(new Coding(3, 2));
        assertContent("key", bytes);
    }

    @Test
    void waitsForNodesSpaceAndTheOperator() {
        put("key", LARGE);
        flare.withCoding(SCHEME);
        start();

        flare.unusable.add(new NodeId(1));
        assertWaits(Obstacle.NODES);
        flare.unusable.clear();
        space = new DiskSpace(1L << 30, 1L << 40, 0, 0, "");
        assertWaits(Obstacle.SPACE);
        metadata.submit(new Command.ControlWorker("heal", Command.WorkerAction.PAUSE));
        assertWaits(Obstacle.REPAIR_PAUSED);
        metadata.submit(new Command.ControlWorker(WorkerCursor.RECLAIM, Command.WorkerAction.PAUSE));
        assertWaits(Obstacle.RESTORED);
        turnCodingOff();
        assertWaits(Obstacle.SCHEME_CHANGED);
    }

    @Test
    void waitsForRepairOnlyWhileRepairMakesProgress() {
        put("key", LARGE);
        ChunkRecord chunk = metadata.read(new Query.ListChunks(slices().get(0).blob(), 0, 1))
                .get(0);
        metadata.submit(new Command.DropCopy(chunk.id(), chunk.nodes().get(0), OptionalLong.empty()));
        flare.withCoding(SCHEME);
        start();

        for (int hour = 0; hour < 3; hour++) {
            repaired++;
            assertWaits(Obstacle.REPAIR);
            nowNanos += Duration.ofHours(1).toNanos();
        }

        assertThat(worker.step()).isEqualTo(new Worker.Step.Busy(LARGE * 3L / 2));
    }

    @Test
    void waitsUntilTheReplacedBlobsAreFreedOnceTheyUseTooMuchSpace() {
        for (int object = 0; object < 40; object++) {
            put("key" + object, 300_000);
        }
        space = new DiskSpace(8_000_000, 100_000_000, 0, 0, "");
        flare.withCoding(SCHEME);
        start();
        for (int steps = 0; steps < 50 && progress().obstacle() == Obstacle.NONE; steps++) {
            worker.step();
        }
        int before = rewrites();
        worker.step();

        assertThat(progress().obstacle()).isEqualTo(Obstacle.BACKUP);
        assertThat(rewrites()).isEqualTo(before).isBetween(1, 39);
        reclaim();
        worker.step();
        assertThat(rewrites()).isGreaterThan(before);
    }

    private void assertWaits(Obstacle obstacle) {
        assertThat(worker.step()).isInstanceOf(Worker.Step.Idle.class);
        assertThat(progress().obstacle()).isEqualTo(obstacle);
        assertThat(rewrites()).isZero();
    }

    /** Runs the action once, just before the first command or query of the given type. */
    private void before(Class<?> type, Runnable action) {
        AtomicBoolean done = new AtomicBoolean();
        flare.metadata.beforeEachCall = call -> {
            if (type.isInstance(call) && !done.getAndSet(true)) {
                action.run();
            }
        };
    }
}
