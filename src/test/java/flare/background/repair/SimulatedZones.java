package flare.background.repair;

import static org.assertj.core.api.Assertions.assertThat;

import flare.admin.DataTolerance;
import flare.admin.json.NodeHealth;
import flare.metadata.Command;
import flare.metadata.Query;
import flare.model.BlobId;
import flare.model.DiskClass;
import flare.model.NodeId;
import flare.model.NodeInfo;
import flare.model.NodeState;
import flare.model.layout.ChunkRecord;
import flare.model.layout.CodingPolicy;
import flare.model.layout.FailureDomain;
import flare.model.layout.Stripe;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Turns a simulated cluster into three machines with nodes of unequal weight, and drains nodes. Checks that stripes
 * return to the zone limit (invariant E4), and that the failures that the status promises are survived (invariant E10).
 */
final class SimulatedZones {

    /** The machine and zone of each node. Two machines have more nodes than a stripe has parity shards. */
    static final String ZONES = "abcabcab";

    private final Random random;
    private final World world;
    private Optional<NodeId> draining = Optional.empty();

    long diskPromises;
    long machinePromises;

    SimulatedZones(Random random, World world) {
        this.random = random;
        this.world = world;
        for (NodeInfo node : nodes()) {
            URI url = URI.create(
                    "http://" + zone(node.id()) + ".invalid:" + node.url().getPort());
            submit(new Command.UpdateNode(node.id(), url, node.incarnation() + 1));
            submit(new Command.PlaceNode(
                    node.id(), Optional.of(zone(node.id())), Optional.of(1.0 + random.nextInt(3))));
        }
        submit(new Command.SetCoding(
                new CodingPolicy(Optional.empty(), false, FailureDomain.ZONE), OptionalLong.empty()));
    }

    static String zone(NodeId node) {
        return ZONES.substring(node.value() - 1, node.value());
    }

    /** Starts to drain a node, or ends the current drain, whether or not the node is empty. */
    void changeDrain() {
        if (draining.isPresent()) {
            endDrain();
        } else {
            NodeInfo node = nodes().get(random.nextInt(ZONES.length()));
            if (node.state() == NodeState.ACTIVE) {
                submit(new Command.SetNodeState(node.id(), NodeState.DRAINING));
                draining = Optional.of(node.id());
            }
        }
    }

    void requireDrainedAndActivate() {
        draining.ifPresent(node ->
                assertThat(world.referencedOn(node.value())).as("drained node").isEmpty());
        endDrain();
    }

    private void endDrain() {
        draining.ifPresent(node -> submit(new Command.SetNodeState(node, NodeState.ACTIVE)));
        draining = Optional.empty();
    }

    void stripesKeepTheZoneLimit() {
        for (Stripe stripe : new MemoryStripes(world).all()) {
            assertThat(stripe.nodes().stream()
                            .collect(Collectors.groupingBy(SimulatedZones::zone, Collectors.counting()))
                            .values())
                    .as("shards per zone of %s", stripe)
                    .allMatch(shards -> shards <= stripe.coding().parity());
        }
    }

    /** Removes each disk or machine that the status says may fail, and reads all data from the recorded locations. */
    void promisedFailuresAreSurvived() {
        DataTolerance promised = DataTolerance.read(
                world.metadata, world.nodes.stream().map(SimulatedZones::health).toList());
        assertThat(Math.max(promised.disks(), promised.machines())).isLessThan(SimulatedApis.WANTED);
        if (promised.disks() == 0) {
            return;
        }
        Set<BlobId> dead = Set.copyOf(world.blockingMetadata.read(new Query.ListDeadBlobs(10_000)));
        List<ChunkRecord> live = world.records().stream()
                .filter(chunk -> !dead.contains(chunk.id().blob()))
                .toList();
        diskPromises++;
        machinePromises += promised.machines();
        for (NodeInfo failed : nodes()) {
            readEverything(live, "node " + failed.id(), failed.id()::equals);
            if (promised.machines() > 0) {
                readEverything(
                        live, "machine " + failed.zone(), node -> zone(node).equals(failed.zone()));
            }
        }
    }

    /** Damage that no scrub has found yet is outside the promise, so every recorded location counts as intact. */
    private void readEverything(List<ChunkRecord> chunks, String failure, Predicate<NodeId> failed) {
        Predicate<ChunkRecord> readable =
                chunk -> chunk.nodes().stream().anyMatch(node -> world.node(node.value()).up && !failed.test(node));
        // The chunks of a freed blob have no locations.
        assertThat(chunks)
                .as("chunks without %s", failure)
                .allMatch(chunk -> chunk.shard().isPresent() || chunk.nodes().isEmpty() || readable.test(chunk));
        assertThat(Stripe.allOf(chunks))
                .as("stripes without %s", failure)
                .allMatch(stripe -> stripe.nodes().isEmpty()
                        || stripe.shards().stream().filter(readable).count() >= stripe.dataShards());
    }

    private static NodeHealth health(MemoryNode node) {
        NodeId id = new NodeId(node.number);
        return new NodeHealth(
                id, node.up, node.up, "", "", 1, 1, 0, 0, zone(id) + "/" + id, "", Optional.empty(), DiskClass.DEFAULT);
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
