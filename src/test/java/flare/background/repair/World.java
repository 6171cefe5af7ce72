package flare.background.repair;

import flare.background.repair.check.DiskFsck;
import flare.background.repair.check.DiskRepair;
import flare.background.repair.check.LostChunks;
import flare.background.repair.check.OrphanSweep;
import flare.background.repair.check.ReclaimWorker;
import flare.background.repair.check.RestartCheck;
import flare.background.repair.check.UnlocatedCopies;
import flare.background.repair.copies.BadCopyHandler;
import flare.background.repair.copies.CopyVerifier;
import flare.background.repair.heal.Copier;
import flare.background.repair.heal.HealTargets;
import flare.background.repair.heal.HealWorker;
import flare.background.repair.heal.RebalanceWorker;
import flare.background.repair.nodes.NodeWatch;
import flare.background.worker.Alarm;
import flare.background.worker.BlockingMetadata;
import flare.background.worker.Worker;
import flare.config.RepairSettings;
import flare.data.DataNode;
import flare.data.DataNodes;
import flare.metadata.ClusterSettings;
import flare.metadata.Command;
import flare.metadata.Commands;
import flare.metadata.FeatureLevel;
import flare.metadata.InMemoryMetadata;
import flare.metadata.Metadata;
import flare.metadata.Query;
import flare.metadata.state.ModelState;
import flare.metadata.state.ReplicatedState;
import flare.model.BlobId;
import flare.model.BucketId;
import flare.model.ByteSize;
import flare.model.ChunkId;
import flare.model.NodeId;
import flare.model.ObjectAttributes;
import flare.model.ObjectKey;
import flare.model.WriteCondition;
import flare.model.layout.ChunkRecord;
import flare.placement.FakePlacement;
import flare.placement.Placement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/** An in-memory cluster with a manual clock, on which tests run workers step by step. */
public final class World {

    static final BucketId BUCKET = new BucketId(1);
    public static final int CHUNK_BYTES = 64 * 1024;
    /** High enough that no step is rate-limited. */
    private static final ByteSize RATE = ByteSize.mebibytes(1024);

    public static final RepairSettings SETTINGS = settings(Duration.ofMinutes(10), Duration.ofMinutes(1));

    public final InMemoryMetadata metadata;
    public final List<MemoryNode> nodes = new ArrayList<>();
    public final BlockingMetadata blockingMetadata;
    /** The physical disks of the nodes that share one. */
    public final Map<Integer, String> disks = new HashMap<>();

    public long nowNanos;

    /** Data nodes that take the place of those in memory. */
    final Map<NodeId, DataNode> realNodes = new HashMap<>();
    /** The amount by which the leader's wall clock was set back. */
    public long setBackMillis;

    public LostChunks.ReferentSearch referents = (chunks, limit) -> CompletableFuture.completedStage(List.of());

    private final RepairSettings repair;
    private final Map<UUID, MemoryNode> byUuid = new HashMap<>();

    public World(int nodeCount, int copies) {
        this(nodeCount, copies, MemoryNode.NO_HOOKS);
    }

    public World(int nodeCount, int copies, MemoryNode.Hooks hooks) {
        this(nodeCount, copies, hooks, new ModelState(), SETTINGS);
    }

    World(int nodeCount, int copies, MemoryNode.Hooks hooks, ReplicatedState state, RepairSettings repair) {
        this.repair = repair;
        metadata = new InMemoryMetadata(
                new ClusterSettings(copies, CHUNK_BYTES, "round-robin"),
                () -> nowNanos / 1_000_000 - setBackMillis,
                FeatureLevel.SUPPORTED,
                state);
        metadata.withNodes(nodeCount);
        for (int i = 1; i <= nodeCount; i++) {
            nodes.add(new MemoryNode(i, byUuid, hooks));
        }
        blockingMetadata = new BlockingMetadata(metadata, SETTINGS.callTimeout());
    }

    private static RepairSettings settings(Duration lostAfter, Duration returnAfter) {
        return settings(RATE, Duration.ofSeconds(5), lostAfter, returnAfter);
    }

    private static RepairSettings settings(
            ByteSize rate, Duration pullTimeout, Duration lostAfter, Duration returnAfter) {
        return new RepairSettings(
                Duration.ofSeconds(2),
                rate,
                4,
                3,
                Duration.ofSeconds(5),
                pullTimeout,
                Duration.ofHours(1),
                0.05,
                20,
                Duration.ofDays(7),
                lostAfter,
                Duration.ofMinutes(1),
                returnAfter,
                Duration.ofDays(1),
                Duration.ofHours(1),
                new ByteSize(0));
    }

    /** Returns the text of the worker's alarm, which must have the given kind. */
    public static String alarmOf(Worker worker, Alarm.Kind kind) {
        Alarm alarm = worker.stats().alarm().orElseThrow();
        if (alarm.kind() != kind) {
            throw new AssertionError("Expected an alarm of the kind " + kind + ", but found " + alarm);
        }
        return alarm.text();
    }

    public MemoryNode node(int number) {
        return nodes.get(number - 1);
    }

    public DataNodes dataNodes() {
        return new DataNodes() {
            @Override
            public boolean isMember(NodeId node) {
                return find(node).isPresent();
            }

            @Override
            public Optional<DataNode> find(NodeId node) {
                if (realNodes.containsKey(node)) {
                    return Optional.of(realNodes.get(node));
                }
                return node.value() <= nodes.size() ? Optional.of(node(node.value())) : Optional.empty();
            }

            @Override
            public boolean isLocal(NodeId node) {
                return false;
            }
        };
    }

    /** Returns a placement that picks the running nodes with the lowest ids. */
    public Placement placement() {
        return (FakePlacement) (chunk, copies, barred) -> CompletableFuture.completedStage(nodes.stream()
                .filter(node -> node.up && node.writable)
                .map(node -> new NodeId(node.number))
                .filter(id -> !barred.contains(id))
                .limit(copies)
                .toList());
    }

    public ReclaimWorker reclaim(Metadata through) {
        return new ReclaimWorker(
                new BlockingMetadata(through, repair.callTimeout()),
                dataNodes(),
                repair,
                () -> nowNanos,
                metadata.term());
    }

    public OrphanSweep sweep(Metadata through) {
        BlockingMetadata asked = new BlockingMetadata(through, repair.callTimeout());
        return new OrphanSweep(
                asked,
                dataNodes(),
                new UnlocatedCopies(asked, copier(asked, placement()), metadata.term()),
                repair,
                () -> nowNanos,
                metadata.term());
    }

    NodeWatch watch(Metadata through, Duration lostAfter, Duration returnAfter) {
        return new NodeWatch(
                new BlockingMetadata(through, repair.callTimeout()),
                new NodeWatch.NodeChecks(
                        id -> node(id.value()).up,
                        id -> false,
                        id -> node(id.value()).up,
                        id -> true,
                        any -> false,
                        NodeId::toString),
                Set::of,
                settings(lostAfter, returnAfter),
                () -> nowNanos,
                metadata.term());
    }

    public RestartCheck startCheck(int batch) {
        return new RestartCheck(
                blockingMetadata,
                dataNodes(),
                badCopyHandler(),
                repair.interval(),
                batch,
                () -> nowNanos,
                metadata.term());
    }

    public BadCopyHandler badCopyHandler() {
        return new BadCopyHandler(blockingMetadata, verifier());
    }

    CopyVerifier verifier() {
        return new CopyVerifier(dataNodes(), node -> true, 2, repair.callTimeout());
    }

    public DiskFsck diskCheck(int batch) {
        return diskCheck(Optional.empty(), batch);
    }

    public DiskFsck repairingCheck(int batch) {
        return diskCheck(Optional.of(new DiskRepair(badCopyHandler(), repair, pause -> {})), batch);
    }

    public DiskFsck diskCheck(Metadata through, int batch) {
        BlockingMetadata asked = new BlockingMetadata(through, repair.callTimeout());
        return new DiskFsck(asked, dataNodes(), verifier(), Optional.empty(), referents, batch);
    }

    private DiskFsck diskCheck(Optional<DiskRepair> repair, int batch) {
        return new DiskFsck(blockingMetadata, dataNodes(), verifier(), repair, referents, batch);
    }

    /** Confirms, as an operator would, that a stopped sweep may delete the orphans that it found. */
    public void resumeSweep() {
        blockingMetadata.submit(new Command.ControlWorker(OrphanSweep.NAME, Command.WorkerAction.START));
    }

    public HealWorker heal(Metadata through, Placement placement) {
        BlockingMetadata asked = new BlockingMetadata(through, repair.callTimeout());
        return new HealWorker(asked, copier(asked, placement), sight(), repair, () -> nowNanos);
    }

    public HealWorker heal(ByteSize rate) {
        return heal(settings(rate, SETTINGS.pullTimeout(), SETTINGS.lostAfter(), SETTINGS.returnAfter()));
    }

    public HealWorker heal(Duration pullTimeout) {
        return heal(settings(RATE, pullTimeout, SETTINGS.lostAfter(), SETTINGS.returnAfter()));
    }

    private HealWorker heal(RepairSettings settings) {
        return new HealWorker(
                blockingMetadata, copier(blockingMetadata, placement(), settings), sight(), settings, () -> nowNanos);
    }

    private HealTargets.NodeChecks sight() {
        return new HealTargets.NodeChecks(
                id -> node(id.value()).up, id -> node(id.value()).up && node(id.value()).writable, id -> "");
    }

    private Copier copier(BlockingMetadata asked, Placement placement) {
        return copier(asked, placement, repair);
    }

    private Copier copier(BlockingMetadata asked, Placement placement, RepairSettings settings) {
        return new Copier(
                asked,
                dataNodes(),
                placement,
                new Copier.Sources(id -> node(id.value()).up, id -> false),
                settings,
                metadata.term());
    }

    public RebalanceWorker rebalance(Metadata through) {
        return rebalance(through, () -> 0);
    }

    /** @param healed number of copies that healing has moved off leaving nodes */
    public RebalanceWorker rebalance(Metadata through, LongSupplier healed) {
        BlockingMetadata asked = new BlockingMetadata(through, repair.callTimeout());
        return new RebalanceWorker(
                asked,
                copier(asked, placement()),
                new RebalanceWorker.Conditions(
                        id -> node(id.value()).up, id -> disks.getOrDefault(id.value(), ""), healed),
                repair,
                () -> nowNanos,
                metadata.term());
    }

    /** Runs the worker until it is idle, and fails if it never is. */
    public static void untilIdle(Worker worker) {
        for (int i = 0; i < 10_000; i++) {
            Worker.Step step = worker.step();
            if (step instanceof Worker.Step.Idle) {
                return;
            }
        }
        throw new AssertionError(worker.name() + " never rests: " + worker.stats());
    }

    /** Writes the chunks of a blob to the given nodes. */
    public List<ChunkRecord> write(BlobId blob, int chunks, int... on) {
        List<ChunkRecord> records = new ArrayList<>();
        for (int ordinal = 0; ordinal < chunks; ordinal++) {
            ChunkId id = new ChunkId(blob, ordinal);
            List<NodeId> placed = new ArrayList<>();
            for (int number : on) {
                node(number).copies.put(id, new MemoryNode.Copy(0, CHUNK_BYTES, crc(id)));
                placed.add(new NodeId(number));
            }
            records.add(new ChunkRecord(id, CHUNK_BYTES, crc(id), placed));
        }
        return records;
    }

    public static int crc(ChunkId chunk) {
        return chunk.hashCode() | 1;
    }

    public BlobId put(String key, int chunks, int wanted, int... on) {
        BlobId blob = metadata.session().newBlob();
        commit(key, blob, wanted, write(blob, chunks, on));
        metadata.session().settle(blob);
        return blob;
    }

    void commit(String key, BlobId blob, int wanted, List<ChunkRecord> chunks) {
        blockingMetadata.submit(Commands.putObject(
                BUCKET,
                ObjectKey.of(key),
                chunks.stream().filter(chunk -> !chunk.isParity()).count() * CHUNK_BYTES,
                "etag",
                ObjectAttributes.NONE,
                new Command.NewContent.Blob(blob, wanted, chunks),
                WriteCondition.NONE));
    }

    public void delete(String key) {
        blockingMetadata.submit(Commands.deleteObject(BUCKET, ObjectKey.of(key), WriteCondition.NONE));
    }

    public List<ChunkRecord> records() {
        return blockingMetadata.read(new Query.ScanChunks(Optional.empty(), 1_000_000));
    }

    /** Returns the nodes whose copy is recorded and intact. */
    public Stream<MemoryNode> good(ChunkRecord record) {
        return record.nodes().stream().map(id -> node(id.value())).filter(node -> isGood(record, node));
    }

    static boolean isGood(ChunkRecord record, MemoryNode node) {
        MemoryNode.Copy copy = node.copies.get(record.id());
        return copy != null && copy.crc32c() == record.crc32c();
    }

    public Set<ChunkId> referencedOn(int number) {
        Set<ChunkId> referenced = new HashSet<>();
        for (ChunkRecord record : records()) {
            if (record.nodes().contains(new NodeId(number))) {
                referenced.add(record.id());
            }
        }
        return referenced;
    }

    public List<Command.FreedCopy> freed(int number) {
        return blockingMetadata.read(new Query.ListFreed(new NodeId(number), Optional.empty(), 10_000));
    }
}
