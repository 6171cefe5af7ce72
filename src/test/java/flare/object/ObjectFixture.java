package flare.object;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import flare.config.ObjectSettings;
import flare.config.ObjectSettings.Etag;
import flare.config.SessionSettings;
import flare.data.DataNode;
import flare.data.DataNodes;
import flare.metadata.ClusterSettings;
import flare.metadata.Command;
import flare.metadata.InMemoryMetadata;
import flare.model.BucketName;
import flare.model.BucketRef;
import flare.model.ByteRange;
import flare.model.ByteSize;
import flare.model.ChunkId;
import flare.model.DiskClass;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.NodeId;
import flare.model.NodeState;
import flare.model.ObjectAttributes;
import flare.model.ObjectInfo;
import flare.model.ObjectKey;
import flare.model.WriteCondition;
import flare.model.layout.Coding;
import flare.model.layout.CodingPolicy;
import flare.model.layout.FailureDomain;
import flare.object.ObjectService.ObjectRead;
import flare.object.ObjectService.PutRequest;
import flare.object.common.FakeKeyPeers;
import flare.object.common.ObjectEnvironment;
import flare.object.service.StreamingObjectService;
import flare.placement.ExcludedNodes;
import flare.placement.FakePlacement;
import flare.placement.Placement;
import flare.placement.SlowNodeTracker;
import flare.util.memory.MemoryBudget;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.stream.SystemMaterializer;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.awaitility.Awaitility;

/** An object service with in-memory data nodes and in-memory metadata. */
public final class ObjectFixture implements AutoCloseable {

    public static final int CHUNK_BYTES = 256 * 1024;
    static final int DOWNLOAD_MEBIBYTES = 64;
    public static final BucketName BUCKET = new BucketName("object");
    public static final ObjectKey KEY = ObjectKey.of("some/key");
    static final Duration LIMIT = Duration.ofSeconds(45);

    final ActorSystem system;
    public final List<MemoryDataNode> nodes = new ArrayList<>();
    final Set<NodeId> unusable = java.util.concurrent.ConcurrentHashMap.newKeySet();
    /** Nodes that were removed from the cluster. */
    private final Set<NodeId> removed = java.util.concurrent.ConcurrentHashMap.newKeySet();
    /** Nodes that health probes report as full. */
    final Set<NodeId> reportedFull = java.util.concurrent.ConcurrentHashMap.newKeySet();
    /** Nodes that health probes report as unresponsive. */
    final Set<NodeId> unresponsive = java.util.concurrent.ConcurrentHashMap.newKeySet();
    /** Nodes that count as running in this process. */
    final Set<NodeId> local = java.util.concurrent.ConcurrentHashMap.newKeySet();

    final SlowNodeTracker slowReadNodes = new SlowNodeTracker("reads", System::nanoTime, NodeId::toString);
    final SlowNodeTracker slowWriteNodes = new SlowNodeTracker("writes", System::nanoTime, NodeId::toString);
    public final RecordingMetadata metadata;
    final SimpleMeterRegistry meters = new SimpleMeterRegistry();
    public final ObjectService service;
    public final ObjectEnvironment environment;
    /** By default, rotates through all usable nodes and ignores zones. */
    volatile Placement placement = (FakePlacement) this::placeRoundRobin;

    /** The time that is added to the service's clock, so that a test can make a timeout expire without waiting. */
    final AtomicLong skippedNanos = new AtomicLong();

    private volatile ClusterSettings cluster;
    private final AtomicInteger turn = new AtomicInteger();

    static {
        Awaitility.setDefaultPollDelay(Duration.ZERO);
        Awaitility.setDefaultPollInterval(Duration.ofMillis(5));
    }

    static final int UPLOAD_MEBIBYTES = 16;

    private record Timeouts(Duration lag, Duration readStall, int hedgePercent) {
        /** A pause of the JVM cannot make a healthy node count as slow. */
        static final Timeouts LONG = new Timeouts(Duration.ofMinutes(1), Duration.ofMinutes(1), 0);

        static final Timeouts SHORT = new Timeouts(Duration.ofMillis(200), Duration.ofMillis(400), 10);

        static final Timeouts HEDGING = new Timeouts(SHORT.lag, LONG.readStall, SHORT.hedgePercent);
    }

    static ObjectSettings settings(Etag etag) {
        return settings(etag, 1, Timeouts.LONG, 0, Duration.ZERO);
    }

    /** Returns settings for tests that wait for a copy to time out, or for a hedged read. */
    static ObjectSettings shortTimeouts() {
        return withSlowDiskWait(Duration.ZERO);
    }

    /** Returns settings with which only a hedged read gets past a stalled copy in time. */
    static ObjectSettings hedgingWithoutTimeouts() {
        return settings(Etag.MD5, 1, Timeouts.HEDGING, 0, Duration.ZERO);
    }

    static ObjectSettings withReadAhead(int chunks) {
        return settings(Etag.MD5, chunks, Timeouts.LONG, 0, Duration.ZERO);
    }

    static ObjectSettings withWriteQuorum(int writeQuorum) {
        return settings(Etag.MD5, 1, Timeouts.LONG, writeQuorum, Duration.ZERO);
    }

    static ObjectSettings withSlowDiskWait(Duration wait) {
        return settings(Etag.MD5, 1, Timeouts.SHORT, 0, wait);
    }

    private static ObjectSettings settings(
            Etag etag, int readAhead, Timeouts timeouts, int writeQuorum, Duration slowDiskWait) {
        return new ObjectSettings(
                new ByteSize(CHUNK_BYTES),
                Math.max(1, writeQuorum),
                writeQuorum,
                new ByteSize(4096),
                etag,
                ByteSize.mebibytes(64),
                ByteSize.mebibytes(5),
                ByteSize.mebibytes(32),
                new ByteSize(2048),
                4,
                ByteSize.mebibytes(UPLOAD_MEBIBYTES),
                ByteSize.mebibytes(DOWNLOAD_MEBIBYTES),
                2,
                readAhead,
                new ByteSize(100 * 1024),
                timeouts.lag(),
                slowDiskWait,
                Duration.ofMillis(400),
                timeouts.readStall(),
                Duration.ofMillis(50),
                timeouts.hedgePercent());
    }

    public static ObjectFixture of(ActorSystem system, int nodes, int copies) {
        return new ObjectFixture(system, nodes, copies, settings(Etag.MD5));
    }

    static ObjectFixture withShortTimeouts(ActorSystem system, int nodes, int copies) {
        return new ObjectFixture(system, nodes, copies, shortTimeouts());
    }

    ObjectFixture(ActorSystem system, int nodeCount, int copies, ObjectSettings settings) {
        this(system, nodeCount, copies, settings, CHUNK_BYTES);
    }

    ObjectFixture(ActorSystem system, int nodeCount, int copies, ObjectSettings settings, int chunkBytes) {
        this.system = system;
        this.cluster = new ClusterSettings(copies, chunkBytes, "round-robin");
        this.metadata =
                new RecordingMetadata(new InMemoryMetadata(cluster, System::currentTimeMillis).withNodes(nodeCount));
        for (int number = 1; number <= nodeCount; number++) {
            nodes.add(new MemoryDataNode(number));
        }
        SessionSettings session = new SessionSettings(
                Duration.ofSeconds(1), Duration.ofSeconds(10), Duration.ofSeconds(60), new ByteSize(1024));
        this.environment = new ObjectEnvironment(
                metadata,
                new CurrentPlacement(),
                new Nodes(),
                unresponsive::contains,
                _ -> reportedFull.size(),
                slowReadNodes,
                slowWriteNodes,
                settings,
                new MemoryBudget(settings.clientBudget()),
                session,
                () -> cluster,
                new EncryptionSource(
                        keyFile(),
                        Optional.empty(),
                        List.of(),
                        Optional.empty(),
                        FakeKeyPeers.NONE,
                        Optional.empty(),
                        Optional.empty(),
                        false),
                meters,
                () -> System.nanoTime() + skippedNanos.get(),
                SystemMaterializer.get(system).materializer());
        this.service = new StreamingObjectService(environment);
    }

    /** Turns on erasure coding for later uploads. */
    public ObjectFixture withCoding(Coding scheme) {
        CodingPolicy policy = new CodingPolicy(Optional.of(scheme), false, FailureDomain.DISK);
        return withCluster(await(metadata.submit(new Command.SetCoding(policy, OptionalLong.empty())))
                .settings());
    }

    /** Replaces the cluster settings that later uploads see, without changing the metadata. */
    ObjectFixture withCluster(ClusterSettings settings) {
        cluster = settings;
        return this;
    }

    private static Path keyFile() {
        try {
            Path directory = Files.createTempDirectory("flare-keys");
            directory.toFile().deleteOnExit();
            Path file = directory.resolve("encryption-key");
            file.toFile().deleteOnExit();
            return file;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public record Dropped(ChunkId chunk, NodeId node) {}

    /** Returns the copies that were dropped as damaged. */
    public List<Dropped> dropped() {
        return metadata.commands(Command.DropCopy.class).stream()
                .map(drop -> new Dropped(drop.chunk(), drop.node()))
                .toList();
    }

    private CompletionStage<List<NodeId>> placeRoundRobin(ChunkId chunk, int copies, ExcludedNodes barred) {
        List<NodeId> order = new ArrayList<>();
        for (int number = 1; number <= nodes.size(); number++) {
            order.add(new NodeId(number));
        }
        Collections.rotate(order, -turn.getAndIncrement());
        order.removeIf(barred::contains);
        order.removeAll(unusable);
        return CompletableFuture.completedFuture(List.copyOf(order.subList(0, Math.min(copies, order.size()))));
    }

    /** Delegates to {@link #placement}, which a test may replace at any time. */
    private final class CurrentPlacement implements Placement {
        @Override
        public Placement in(DiskClass diskClass) {
            return this;
        }

        @Override
        public CompletionStage<List<NodeId>> place(ChunkId chunk, int copies, ExcludedNodes excluded) {
            return placement.place(chunk, copies, excluded);
        }

        @Override
        public CompletionStage<List<NodeId>> placeStripe(
                ChunkId first, int count, int zoneLimit, ExcludedNodes excluded) {
            return placement.placeStripe(first, count, zoneLimit, excluded);
        }

        @Override
        public CompletionStage<Integer> stripeSlots(int zoneLimit) {
            return placement.stripeSlots(zoneLimit);
        }
    }

    private final class Nodes implements DataNodes {
        @Override
        public boolean isMember(NodeId node) {
            return find(node).isPresent();
        }

        @Override
        public Optional<DataNode> find(NodeId node) {
            return removed.contains(node) ? Optional.empty() : Optional.of(nodes.get(node.value() - 1));
        }

        @Override
        public boolean isLocal(NodeId node) {
            return local.contains(node);
        }
    }

    /** Marks a node as lost, so that it is no longer read or written. */
    void lose(NodeId node) {
        removed.add(node);
    }

    /** Removes a node. Fails if it still has live copies. */
    void remove(NodeId node) {
        await(metadata.submit(new Command.SetNodeState(node, NodeState.REMOVED)));
        removed.add(node);
    }

    public MemoryDataNode node(int number) {
        return nodes.get(number - 1);
    }

    List<MemoryDataNode> holders(ChunkId chunk) {
        return nodes.stream().filter(node -> node.copies.containsKey(chunk)).toList();
    }

    public static byte[] randomBytes(long seed, int length) {
        byte[] bytes = new byte[length];
        new Random(seed).nextBytes(bytes);
        return bytes;
    }

    /** Returns a body whose buffers align with neither blocks nor chunks. */
    public static Source<ByteString, ?> body(byte[] bytes) {
        return body(bytes, 10_007);
    }

    static Source<ByteString, ?> body(byte[] bytes, int pieceBytes) {
        ByteString all = ByteString.fromArray(bytes);
        return Source.range(0, (bytes.length + pieceBytes - 1) / pieceBytes - 1)
                .map(piece -> all.slice(piece * pieceBytes, Math.min(bytes.length, (piece + 1) * pieceBytes)));
    }

    public static PutRequest request(long length) {
        return Requests.put(
                BucketRef.named(BUCKET),
                KEY,
                length < 0 ? Optional.empty() : Optional.of(length),
                Optional.empty(),
                ObjectAttributes.NONE,
                WriteCondition.NONE);
    }

    public ObjectInfo put(byte[] bytes) {
        return await(service.put(request(bytes.length), body(bytes)));
    }

    ObjectRead open(Optional<ByteRange> range) {
        return await(service.get(Requests.current(BUCKET, KEY), info -> range));
    }

    public byte[] get() {
        return get(Optional.empty());
    }

    public byte[] get(Optional<ByteRange> range) {
        return await(read(open(range))).toArray();
    }

    public CompletionStage<ByteString> read(ObjectRead open) {
        return open.bytes().runWith(Sink.fold(ByteString.emptyByteString(), ByteString::concat), system);
    }

    /** Waits for the result, and rethrows a failure unwrapped. */
    public static <T> T await(CompletionStage<T> stage) {
        try {
            return stage.toCompletableFuture().get(LIMIT.toSeconds(), TimeUnit.SECONDS);
        } catch (ExecutionException | CompletionException e) {
            Throwable cause = FlareException.unwrap(e);
            throw cause instanceof RuntimeException failure ? failure : new IllegalStateException(cause);
        } catch (InterruptedException | TimeoutException e) {
            throw new AssertionError("no answer within " + LIMIT, e);
        }
    }

    public static Fault fault(CompletionStage<?> stage) {
        FlareException failure = catchThrowableOfType(FlareException.class, () -> await(stage));
        assertThat(failure).as("a failure is expected").isNotNull();
        return failure.fault();
    }

    Fault putFault(byte[] bytes) {
        return fault(service.put(request(bytes.length), body(bytes)));
    }

    /** Asserts that nothing was committed, and that the blob was abandoned with all started copies after they ended. */
    void assertAbandoned() {
        Awaitility.await().untilAsserted(() -> assertThat(metadata.inFlight()).isEmpty());
        assertThat(metadata.commands(Command.PutObject.class)).isEmpty();
        assertThat(metadata.settled).isEmpty();
        for (int number = 1; number <= nodes.size(); number++) {
            NodeId node = new NodeId(number);
            for (ChunkId chunk : node(number).copies.keySet()) {
                assertThat(metadata.abandoned.get(chunk.blob()))
                        .as("copy of %s on node %s", chunk, node)
                        .anyMatch(record ->
                                record.id().equals(chunk) && record.nodes().contains(node));
            }
        }
        assertThat(service.head(Requests.current(BUCKET, KEY)))
                .as("no object")
                .failsWithin(LIMIT)
                .withThrowableOfType(ExecutionException.class);
    }

    @Override
    public void close() {
        meters.close();
    }
}
