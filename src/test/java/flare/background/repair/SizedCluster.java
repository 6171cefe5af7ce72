package flare.background.repair;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flare.admin.DataTolerance;
import flare.admin.json.NodeHealth;
import flare.background.repair.check.DiskFsck;
import flare.background.repair.check.Scrub;
import flare.background.repair.heal.ZoneCheckWorker;
import flare.background.worker.Worker;
import flare.config.HealthSettings;
import flare.config.PlacementSettings.Strategy;
import flare.config.Settings;
import flare.data.DataNode.DiskState;
import flare.data.health.DiskSpace;
import flare.data.health.NodeMap;
import flare.data.health.NodeMapActor;
import flare.data.health.NodeView;
import flare.data.health.Probe;
import flare.metadata.Command;
import flare.metadata.Query;
import flare.metadata.WorkerCursor;
import flare.metadata.fsck.Fsck;
import flare.metadata.state.RocksState;
import flare.model.BlobId;
import flare.model.ChunkId;
import flare.model.DiskClass;
import flare.model.NodeId;
import flare.model.NodeInfo;
import flare.model.NodeState;
import flare.model.layout.Coding;
import flare.model.layout.CodingPolicy;
import flare.model.layout.FailureDomain;
import flare.placement.ActorPlacement;
import flare.placement.Candidates;
import flare.placement.ExcludedNodes;
import flare.placement.Placement;
import flare.placement.PlacementActor;
import flare.placement.SlowNodeTracker;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * A {@link World} with any number of nodes in five zones, on which every background job runs once. It uses the real
 * state machine, the real placement and the default repair settings, and stores the same data whatever its size.
 */
final class SizedCluster {

    static final int REPLICATED_OBJECTS = 12_000;
    static final int CODED_OBJECTS = 4_000;
    static final int COPIES = 3;
    static final Coding CODING = new Coding(4, 2);
    static final int STORED_COPIES = REPLICATED_OBJECTS * COPIES + CODED_OBJECTS * CODING.width();

    static final String RESTART_CHECK = "Check after a restart of all nodes";
    static final String SCRUB = "Scrub";
    static final String FSCK = "fsck of the disks";
    static final String ORPHAN_SWEEP = "Orphan sweep";

    private static final int ZONES = 5;
    private static final int REPETITIONS = 100;
    private static final Settings DEFAULTS = Settings.load("");

    private final AtomicLong nodeCalls = new AtomicLong();
    private final ActorTestKit kit;
    private final RocksState state;
    private final World world;
    private final JobCosts costs;
    private final ActorRef<PlacementActor.Command> placementActor;
    private final Placement placement;

    SizedCluster(int nodeCount, RocksState state, ActorTestKit kit) {
        this.kit = kit;
        this.state = state;
        world = new World(nodeCount, COPIES, call -> nodeCalls.incrementAndGet(), state, DEFAULTS.repair());
        costs = new JobCosts(world.metadata::calls, nodeCalls::get);
        for (NodeInfo node : nodes()) {
            String zone = "zone" + node.id().value() % ZONES;
            URI url = URI.create("http://" + zone + ".invalid:" + node.url().getPort());
            submit(new Command.UpdateNode(node.id(), url, node.incarnation() + 1));
            submit(new Command.PlaceNode(node.id(), Optional.of(zone), Optional.empty()));
        }
        submit(new Command.SetCoding(
                new CodingPolicy(Optional.of(CODING), false, FailureDomain.ZONE), OptionalLong.empty()));
        placementActor = kit.spawn(
                PlacementActor.create(Strategy.ROUND_ROBIN, new SlowNodeTracker("writes", () -> 0, NodeId::toString)));
        placement = new ActorPlacement(placementActor, kit.system());
        updateCandidates();
    }

    JobCosts runAllJobs() {
        store();
        probe();
        scan();
        reportStatus();
        replaceANode();
        assertThat(world.records())
                .allMatch(chunk -> world.good(chunk).count() == (chunk.shard().isPresent() ? 1 : COPIES));
        assertThat(Fsck.run(state, Fsck.BLOBS_PER_PASS).first()).isEmpty();
        return costs;
    }

    private void store() {
        int[][] copies = place(
                "Placing the replicated chunks",
                REPLICATED_OBJECTS,
                i -> placement.place(anyChunk(i), COPIES, ExcludedNodes.NONE));
        int[][] stripes = place(
                "Placing the stripes",
                CODED_OBJECTS,
                i -> placement.placeStripe(anyChunk(i), CODING.width(), CODING.parity(), ExcludedNodes.NONE));
        MemoryStripes coded = new MemoryStripes(world);
        costs.measure("Committing the objects", () -> {
            for (int i = 0; i < copies.length; i++) {
                world.put("replicated/" + i, 1, COPIES, copies[i]);
            }
            for (int i = 0; i < stripes.length; i++) {
                coded.put("coded/" + i, CODING, CODING.data(), stripes[i]);
            }
        });
        world.metadata.renew();
    }

    private int[][] place(String job, int count, IntFunction<CompletionStage<List<NodeId>>> request) {
        int[][] placed = new int[count][];
        costs.measure(job, () -> {
            for (int i = 0; i < count; i++) {
                placed[i] = world.blockingMetadata.await(request.apply(i)).stream()
                        .mapToInt(NodeId::value)
                        .toArray();
            }
        });
        return placed;
    }

    private static ChunkId anyChunk(int number) {
        return new ChunkId(new BlobId(1, number), 0);
    }

    private void probe() {
        NodeMap map = new NodeMap(() -> {});
        long probed = nodeCalls.get() + (long) REPETITIONS * world.nodes.size();
        ActorRef<NodeMapActor.Command> actor = kit.spawn(NodeMapActor.create(
                map,
                placementActor,
                this::respondToProbe,
                new HealthSettings(Duration.ofMillis(20), Duration.ofMinutes(1), 3, 2)));
        NodeMapActor.NodesListed listed = new NodeMapActor.NodesListed(nodes());
        costs.measure(REPETITIONS + " rounds of health probes", () -> {
            actor.tell(listed);
            await().atMost(Duration.ofMinutes(2)).pollInSameThread().until(() -> nodeCalls.get() >= probed);
            kit.stop(actor, Duration.ofMinutes(1));
        });
        assertThat(map.nodes()).filteredOn(NodeView::usable).hasSize(world.nodes.size());
    }

    private CompletionStage<Probe> respondToProbe(NodeInfo node) {
        nodeCalls.incrementAndGet();
        return CompletableFuture.completedStage(
                new Probe(node.uuid(), node.incarnation(), new DiskSpace(50, 100, 5, 0, ""), DiskState.OK));
    }

    private void scan() {
        int batch = DEFAULTS.repair().batch();
        long term = world.metadata.term();
        run(RESTART_CHECK, world.startCheck(batch));
        run(ORPHAN_SWEEP, world.sweep(world.metadata));
        Worker scrub = new Scrub(
                        world.metadata,
                        world.dataNodes(),
                        new NodeMap(() -> {}),
                        DEFAULTS.scrub(),
                        DEFAULTS.repair(),
                        new SimpleMeterRegistry())
                .worker(world.blockingMetadata, term);
        run(SCRUB, scrub);
        assertThat(scrub.stats().done()).isEqualTo(STORED_COPIES);
        DiskFsck fsck = world.diskCheck(batch);
        costs.measure(FSCK, () -> {
            while (fsck.step()) {
                assertThat(fsck.report().missing()).isZero();
            }
        });
        assertThat(fsck.report().onDisks()).isEqualTo(STORED_COPIES);
        run("Zone check", new ZoneCheckWorker(world.blockingMetadata, DEFAULTS.repair(), () -> world.nowNanos, term));
        Worker rebalance = world.rebalance(world.metadata);
        run("Rebalance with nothing to move", rebalance);
        assertThat(rebalance.stats().done()).isZero();
        List<Worker> idle = List.of(world.reclaim(world.metadata), world.heal(world.metadata, placement), rebalance);
        costs.measure(
                REPETITIONS + " idle steps of reclaim, heal and rebalance",
                () -> IntStream.range(0, REPETITIONS).forEach(step -> idle.forEach(Worker::step)));
    }

    private void reportStatus() {
        List<NodeHealth> health = nodes().stream()
                .map(node -> new NodeHealth(
                        node.id(),
                        true,
                        true,
                        "",
                        "",
                        1,
                        1,
                        0,
                        0,
                        node.zone() + "/" + node.id(),
                        "",
                        Optional.empty(),
                        DiskClass.DEFAULT))
                .toList();
        costs.measure(REPETITIONS + " computations of the survivable failures", () -> {
            for (int i = 0; i < REPETITIONS; i++) {
                assertThat(DataTolerance.read(world.metadata, health)).isEqualTo(new DataTolerance(2, 1));
            }
        });
    }

    private void replaceANode() {
        NodeId replaced = new NodeId(1);
        MemoryNode node = world.node(replaced.value());
        node.up = false;
        node.copies.clear();
        submit(new Command.SetNodeState(replaced, NodeState.LOST));
        updateCandidates();
        run("Rebuilding a lost node", world.heal(world.metadata, placement));
        assertThat(world.referencedOn(replaced.value())).isEmpty();
        world.metadata.renew();
        World.untilIdle(world.reclaim(world.metadata));

        node.up = true;
        submit(new Command.SetNodeState(replaced, NodeState.ACTIVE));
        submit(new Command.ControlWorker(WorkerCursor.REBALANCE, Command.WorkerAction.START));
        run("Filling an empty node", world.rebalance(world.metadata));
        assertThat(node.copies).hasSizeGreaterThan(STORED_COPIES / world.nodes.size() * 8 / 10);
    }

    private void run(String job, Worker worker) {
        costs.measure(job, () -> World.untilIdle(worker));
        assertThat(worker.stats().alarm()).as(job).isEmpty();
    }

    private void updateCandidates() {
        placementActor.tell(new PlacementActor.CandidatesChanged(nodes().stream()
                .map(node -> Candidates.of(node.id(), node.zone(), node.weight(), node.state() == NodeState.ACTIVE))
                .toList()));
    }

    private List<NodeInfo> nodes() {
        return world.blockingMetadata.read(new Query.ListNodes()).stream()
                .map(Query.NodeUsage::node)
                .toList();
    }

    private void submit(Command<?> command) {
        world.blockingMetadata.submit(command);
    }
}
