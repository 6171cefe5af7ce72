package flare.metadata.state;

import flare.metadata.ClusterSettings;
import flare.metadata.ClusterState;
import flare.metadata.Command;
import flare.metadata.HandlerTable;
import flare.metadata.codec.ValueCodec;
import flare.metadata.rows.ClassRows;
import flare.metadata.rows.EntryBatch;
import flare.metadata.rows.Family;
import flare.metadata.rows.Keys;
import flare.model.DiskClass;
import flare.model.Fault;
import flare.model.layout.Coding;
import flare.model.layout.CodingPolicy;
import java.util.HashMap;
import java.util.Map;

/** Applies changes to the cluster's erasure coding policy. */
final class CodingCommands {

    static final HandlerTable<CodingCommands> HANDLERS =
            new HandlerTable<CodingCommands>().on(Command.SetCoding.class, CodingCommands::set);

    private final ApplyContext entry;
    private final EntryBatch batch;
    private final ClusterCommands cluster;
    private final WorkerCommands workers;

    CodingCommands(ApplyContext entry, ClusterCommands cluster, WorkerCommands workers) {
        this.entry = entry;
        this.batch = entry.batch();
        this.cluster = cluster;
        this.workers = workers;
    }

    ClusterState set(Command.SetCoding set) {
        set.term().ifPresent(entry::requireTerm);
        ClusterState state = cluster.requireCodingLevel();
        ClusterSettings old = state.settings();
        CodingPolicy policy = set.policy();
        boolean sameDomain = policy.domain() == old.coding().domain();
        ApplyContext.require(
                set.term().isEmpty() || (old.coding().auto() && sameDomain),
                Fault.CONFLICT,
                () -> "Cannot store the automatic coding scheme, because an operator changed the coding settings");
        policy.scheme().ifPresent(scheme -> requireNodes(scheme, policy.zoneLimit(scheme)));
        int copies =
                Math.max(old.wantedCopies(), policy.scheme().map(Coding::parity).orElse(0) + 1);
        if (copies != old.wantedCopies()) {
            new ClassRows(batch).requireDisksForCopies(copies);
            workers.copiesChanged();
        }
        if (!sameDomain) {
            workers.nodesChanged();
        }
        ClusterSettings changed = new ClusterSettings(copies, old.chunkBytes(), old.placementStrategy(), policy)
                .withDeclared(old.declared());
        ClusterState after = new ClusterState(state.clusterId(), state.featureLevel(), state.epoch(), changed);
        batch.put(Family.META, Keys.CLUSTER, ValueCodec.encode(after));
        return after;
    }

    /** Requires enough nodes for a full stripe. LOST nodes count, because they are expected to return or be replaced. */
    private void requireNodes(Coding scheme, int zoneLimit) {
        Map<String, Integer> nodesByZone = new HashMap<>();
        new ClassRows(batch)
                .members(DiskClass.DEFAULT)
                .forEach(node -> nodesByZone.merge(node.getZone(), 1, Integer::sum));
        int nodes = nodesByZone.values().stream().mapToInt(count -> count).sum();
        ApplyContext.require(
                nodes >= scheme.width(),
                Fault.CONFLICT,
                () -> "The coding scheme " + scheme + " requires " + scheme.width()
                        + " data nodes, but the cluster has " + nodes
                        + ", not counting draining nodes. Add nodes or choose a narrower scheme.");
        int slots = nodesByZone.values().stream()
                .mapToInt(count -> Math.min(count, zoneLimit))
                .sum();
        ApplyContext.require(
                slots >= scheme.width(),
                Fault.CONFLICT,
                () -> "The coding scheme " + scheme + " requires " + scheme.width() + " data nodes with at most "
                        + zoneLimit + " in each zone, but the cluster's zones provide only " + slots
                        + ". Add nodes in other zones, choose a narrower scheme, or set failure-domain=disk.");
    }
}
