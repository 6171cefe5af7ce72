package flare.admin.doctor;

import flare.data.health.NodeView;
import flare.metadata.Metadata;
import flare.metadata.Query;
import flare.metadata.WorkerCursor;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.NodeId;
import flare.model.NodeInfo;
import flare.model.NodeState;
import flare.model.layout.Machine;
import flare.model.text.Plurals;
import flare.object.Quorum;
import flare.telemetry.SyncTimes;
import flare.util.Futures;
import flare.util.Stages;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Probes every data node from this process, and checks that there are enough nodes for the configured copy count. */
public final class NodesCheck implements Check {

    private static final String NAME = "data node";
    private static final String COPIES = "copies";
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final Metadata metadata;
    private final Supplier<List<DataNodeReport.Node>> nodes;
    private final int writeQuorum;
    private final Clock clock;

    /** @param writeQuorum the configured write quorum, or 0 for a majority of the wanted copies */
    public NodesCheck(Metadata metadata, Supplier<List<DataNodeReport.Node>> nodes, int writeQuorum, Clock clock) {
        this.metadata = metadata;
        this.nodes = nodes;
        this.writeQuorum = writeQuorum;
        this.clock = clock;
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public CompletionStage<List<Finding>> run() {
        return check(true);
    }

    @Override
    public CompletionStage<List<Finding>> runQuickly() {
        return check(false);
    }

    private CompletionStage<List<Finding>> check(boolean measureSyncs) {
        List<DataNodeReport.Node> all = nodes.get().stream()
                .filter(node -> node.info().state() != NodeState.REMOVED)
                .toList();
        return metadata.read(new Query.GetCluster())
                .thenCombine(Stages.inParallel(all, node -> checkNode(node, measureSyncs)), (cluster, ofNodes) -> {
                    List<Finding> found = new ArrayList<>();
                    cluster.ifPresent(state -> found.add(copies(state.settings().wantedCopies(), all)));
                    ofNodes.forEach(found::addAll);
                    return found;
                });
    }

    private Finding copies(int wanted, List<DataNodeReport.Node> all) {
        List<DataNodeReport.Node> usable =
                all.stream().filter(node -> node.unusable().isEmpty()).toList();
        Set<String> zones = usable.stream().map(node -> node.info().zone()).collect(Collectors.toSet());
        int quorum = Quorum.of(wanted, writeQuorum);
        String value = Plurals.count(wanted, "copy") + " wanted, " + usable.size() + " of "
                + Plurals.count(all.size(), "node") + " usable, in " + Plurals.count(zones.size(), "zone");
        if (usable.size() < quorum) {
            return Finding.fail(
                    COPIES,
                    "the cluster",
                    value,
                    "Writes need " + Plurals.count(quorum, "usable node") + ". See the findings for the data nodes");
        }
        if (usable.size() < wanted) {
            return Finding.warn(
                    COPIES,
                    "the cluster",
                    value,
                    "New chunks get fewer copies than configured. Fix the unusable data nodes or add one");
        }
        if (wanted > 1 && machinesMayHoldSeveralCopies(usable)) {
            return Finding.warn(
                    COPIES,
                    "the cluster",
                    value,
                    "One machine may hold all copies of a chunk. Give each machine its own zone with 'flare"
                            + " node set ID --zone NAME'");
        }
        boolean zonesMatter = wanted > 1 && zones.stream().anyMatch(zone -> !zone.isEmpty());
        return zonesMatter && zones.size() < wanted
                ? Finding.warn(
                        COPIES,
                        "the cluster",
                        value,
                        "A zone failure would lose several copies of a chunk. Spread the nodes over " + wanted
                                + " zones")
                : Finding.ok(COPIES, "the cluster", value);
    }

    /**
     * Returns true if the nodes that have no zone run on several machines, and one of those machines runs more than one
     * node. Placement may then put several copies of a chunk on that machine.
     */
    private static boolean machinesMayHoldSeveralCopies(List<DataNodeReport.Node> usable) {
        List<Machine> machines = usable.stream()
                .map(DataNodeReport.Node::info)
                .filter(node -> node.zone().isEmpty())
                .map(node -> Machine.of(node.url()))
                .toList();
        long different = machines.stream().distinct().count();
        return different > 1 && different < machines.size();
    }

    private CompletionStage<List<Finding>> checkNode(DataNodeReport.Node node, boolean measureSyncs) {
        String subject = node.info().id() + " at " + node.info().url()
                + (node.directory().isEmpty() ? "" : " (" + node.directory() + ")");
        if (node.info().state() == NodeState.LOST) {
            return metadata.read(new Query.GetWorker(WorkerCursor.REPLACED_DISKS))
                    .thenApply(replaced -> List.of(
                            lost(subject, node.info().id(), replaced.cursor().nodes())));
        }
        long sentMillis = clock.millis();
        CompletableFuture<DataNodeReport> health = withTimeout(node.health()).toCompletableFuture();
        CompletionStage<List<Finding>> findings = health.handle((report, failure) -> {
            if (report == null) {
                return List.of(Finding.fail(
                        NAME,
                        subject,
                        "does not respond: " + reason(failure),
                        isRejection(failure)
                                ? "The node rejected the request. Make sure that both processes use "
                                        + "the same flare.cluster-secret. If a different node responds, check"
                                        + " the address and that the correct disk is mounted. If the original"
                                        + " disk is gone, run 'flare node lost "
                                        + node.info().id() + "'"
                                : "Start the node or check the network. If its disk is gone, run " + "'flare node lost "
                                        + node.info().id() + "'"));
            }
            return findings(node, subject, report, report.clockMillis() - (sentMillis + clock.millis()) / 2);
        });
        return !measureSyncs || node.measure().isEmpty()
                ? findings
                : findings.thenCombine(
                        measureFsync(subject, node.measure().get()),
                        (before, syncs) -> health.isCompletedExceptionally()
                                ? before
                                : Stream.concat(before.stream(), Stream.of(syncs))
                                        .toList());
    }

    private static Finding lost(String subject, NodeId node, Set<NodeId> replaced) {
        return replaced.contains(node)
                ? Finding.warn(
                        NAME,
                        subject,
                        "lost, because its disk was replaced",
                        "Flare removes the node when no data awaits a rebuild. Keep the old disk until then")
                : Finding.warn(
                        NAME,
                        subject,
                        "lost",
                        "Restart the node or bring its disk back if possible. Otherwise, wait until repair has finished and run 'flare node remove "
                                + node + "'");
    }

    private static CompletionStage<Finding> measureFsync(String subject, Supplier<CompletionStage<SyncTimes>> measure) {
        return withTimeout(measure)
                .handle((times, failure) -> times == null
                        ? Finding.warn(
                                DiskCheck.SYNC,
                                "data node " + subject,
                                "not measured: " + reason(failure),
                                "See the node's log")
                        : DiskCheck.syncs("data node " + subject, times));
    }

    private static <T> CompletionStage<T> withTimeout(Supplier<CompletionStage<T>> request) {
        return Futures.withTimeout(Futures.attempt(request), TIMEOUT);
    }

    private static List<Finding> findings(
            DataNodeReport.Node node, String subject, DataNodeReport report, long offsetMillis) {
        List<Finding> findings = new ArrayList<>();
        findings.add(state(node, subject, report));
        findings.add(ClockFinding.of(subject, offsetMillis));
        if (report.quarantined() > 0) {
            findings.add(
                    Finding.warn(
                            NAME,
                            subject,
                            Plurals.count(report.quarantined(), "corrupt copy is", "corrupt copies are")
                                    + " quarantined",
                            "Check the disk (smartctl). Delete the node's .corrupt files after a full scrub has found no damage"));
        }
        return findings;
    }

    private static Finding state(DataNodeReport.Node node, String subject, DataNodeReport report) {
        String state = node.info().state().name().toLowerCase(Locale.ROOT) + ", disk " + report.disk();
        return switch (report.disk()) {
            case "failed" -> Finding.fail(NAME, subject, state, failedDiskRemedy(node.info()));
            case "full" -> Finding.fail(NAME, subject, state, "Add a node, or delete objects and run 'flare reclaim'");
            case DataNodeReport.PACKS_NOT_READY ->
                Finding.fail(
                        NAME,
                        subject,
                        state,
                        "Wait until the node has loaded its pack index. If this persists, see the node's log");
            default -> usability(node, subject, state, report.disk().equals(DataNodeReport.FILLING));
        };
    }

    private static Finding usability(DataNodeReport.Node node, String subject, String state, boolean filling) {
        if (node.info().state() != NodeState.ACTIVE) {
            return Finding.ok(NAME, subject, state);
        }
        if (node.unusable().isPresent()) {
            return Finding.warn(
                    NAME,
                    subject,
                    state + ", not used for new copies: " + node.unusable().get(),
                    "If this persists, see the logs of this process and of the node");
        }
        return filling
                ? Finding.warn(
                        NAME,
                        subject,
                        state,
                        "The node stops accepting new copies when its free space drops to "
                                + "flare.data.reserve. Add a node or delete objects")
                : Finding.ok(NAME, subject, state);
    }

    private static String failedDiskRemedy(NodeInfo node) {
        String copies = node.state() == NodeState.DRAINING
                ? "Its copies are being recreated on other nodes"
                : "Its copies will be recreated on other nodes after flare.repair.drain-after, or "
                        + "immediately with 'flare node drain " + node.id() + "'";
        return "See the log for the cause. If you can correct it, such as a read-only mount, do so, and restart the"
                + " node unless its disk is listed in flare.disks. If you cannot, replace the disk. " + copies + "; "
                + NodeView.failedDiskInstructions(node.id()) + ". A replacement disk joins as a new node";
    }

    private static boolean isRejection(@Nullable Throwable failure) {
        return failure != null && FlareException.hasFault(failure, Fault.ACCESS_DENIED);
    }

    private static String reason(@Nullable Throwable failure) {
        if (failure == null) {
            return "empty response";
        }
        Throwable cause = FlareException.unwrap(failure);
        return cause.getMessage() == null ? cause.getClass().getSimpleName() : cause.getMessage();
    }
}
