package flare.cli;

import flare.admin.CodingChange;
import flare.admin.json.NodeStatus;
import flare.admin.json.Status;
import flare.admin.json.Survives;
import flare.cli.common.CommandFailedException;
import flare.cli.common.ExitCode;
import flare.cli.common.Text;
import flare.metadata.FeatureLevel;
import flare.model.layout.ActiveDisks;
import flare.model.layout.Coding;
import flare.model.layout.CodingChoice;
import flare.model.layout.CodingPolicy;
import flare.model.layout.FailureDomain;
import flare.model.layout.StripeCapacity;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The changes that protect a grown store or retire a machine. A plan is derived from the status alone, so an interrupted
 * command continues when it is run again. Does no I/O.
 *
 * @param leaving the data nodes to empty and remove
 * @param settings the settings to change together, such as {@code coding=auto}
 * @param recodes true if stored stripes are too wide for the remaining machines
 */
record LayoutPlan(List<NodeStatus> leaving, List<String> settings, boolean recodes) {
    private static final int MIN_MACHINES = CodingChange.MIN_ZONES;
    private static final int MIN_DISKS_FOR_CODING = Coding.MIN_DATA + 1;

    /** Plans the copies, coding and failure domain that added disks or machines allow. */
    static LayoutPlan toProtect(Status status) {
        Status.Cluster cluster = clusterOf(status);
        List<NodeStatus> listed = status.nodes().stream()
                .filter(node -> isActive(node) && node.directory() != null)
                .toList();
        if (listed.size() < 2) {
            return new LayoutPlan(List.of(), List.of(), false);
        }
        // The nodes of a single directory are inside what is now a disk, and would fail together with it.
        List<NodeStatus> leaving = status.nodes().stream()
                .filter(node -> !node.wasRemoved()
                        && node.directory() == null
                        && listed.stream().anyMatch(node::sharesDiskWith))
                .toList();
        List<NodeStatus> staying = staying(status, leaving);
        boolean spreads = Set.copyOf(zones(staying)).size() >= MIN_MACHINES;
        List<String> settings = List.of();
        if (cluster.wantedCopies() < Math.min(staying.size(), MIN_DISKS_FOR_CODING) && cluster.codingScheme() == null) {
            settings = List.of(staying.size() < MIN_DISKS_FOR_CODING ? "copies=2" : "coding=auto");
        } else if (spreads && cluster.codingScheme() != null && domainOf(cluster) == FailureDomain.DISK) {
            settings = List.of("failure-domain=zone");
        }
        return new LayoutPlan(leaving, settings, spreads && hasTooWideStripes(status, staying, FailureDomain.ZONE));
    }

    /** Throws {@link CommandFailedException} if the other machines would have too little space or redundancy. */
    static LayoutPlan toRetire(Status status, String machine) {
        Status.Cluster cluster = clusterOf(status);
        List<NodeStatus> leaving = status.nodes().stream()
                .filter(node -> !node.wasRemoved() && node.machine().equals(machine))
                .toList();
        List<NodeStatus> staying = staying(status, leaving);
        long machines = staying.stream().map(NodeStatus::machine).distinct().count();
        if (machines < MIN_MACHINES) {
            throw refusal("Only " + Text.count(machines, "machine")
                    + " would remain, but surviving the loss of a machine needs " + MIN_MACHINES
                    + ". Add a machine first.");
        }
        if (staying.size() < cluster.wantedCopies()) {
            throw refusal("Only " + staying.size() + " disks would remain for " + cluster.wantedCopies() + " copies.");
        }
        FailureDomain domain = domainOf(cluster);
        Optional<Coding> current = Optional.ofNullable(cluster.codingScheme()).map(LayoutPlan::parse);
        Optional<Coding> next =
                current.map(scheme -> fits(scheme, staying, domain) ? scheme : narrow(scheme, cluster, staying));
        LayoutPlan plan = new LayoutPlan(
                leaving,
                next.equals(current) ? List.of() : List.of("coding=auto"),
                hasTooWideStripes(status, staying, domain));
        plan.requireHealthy(status);
        if (leaving.stream().anyMatch(node -> node.copies() > 0)) {
            plan.requireSpace(status, next);
        }
        return plan;
    }

    boolean removes(NodeStatus node) {
        return leaving.stream().anyMatch(other -> other.id() == node.id());
    }

    boolean isEmpty() {
        return leaving.isEmpty() && settings.isEmpty() && !recodes;
    }

    List<String> describe() {
        List<String> steps = new ArrayList<>();
        if (!leaving.isEmpty()) {
            steps.add("move "
                    + Text.bytes(leaving.stream().mapToLong(NodeStatus::bytes).sum()) + " off the data nodes "
                    + leaving.stream().map(node -> Integer.toString(node.id())).collect(Collectors.joining(", ")));
        }
        if (!settings.isEmpty()) {
            steps.add("set " + String.join(" ", settings));
        }
        if (recodes) {
            steps.add("recode the objects, which outdates earlier metadata backups");
        }
        return steps;
    }

    /** Returns the scheme that {@code auto} will choose for the new failure domain, if it differs from the current one. */
    Optional<Coding> changedScheme(Status status) {
        Status.Cluster cluster = clusterOf(status);
        return settings.contains("failure-domain=zone") && "auto".equals(cluster.coding())
                ? CodingChange.disks(staying(status, leaving))
                        .bestScheme(FailureDomain.ZONE)
                        .filter(best -> !best.toString().equals(cluster.codingScheme()))
                : Optional.empty();
    }

    /** Throws {@link CommandFailedException} if a plan of {@link #toProtect} could not finish. */
    void requireFeasible(Status status) {
        if (clusterOf(status).featureLevel() < FeatureLevel.LOCAL_PEERS) {
            throw refusal("This needs feature level " + FeatureLevel.LOCAL_PEERS + ". " + FeatureLevel.HOW_TO_RAISE);
        }
        requireHealthy(status);
        for (NodeStatus node : status.nodes()) {
            if (!node.readable() && node.copies() > 0) {
                throw refusal("Data node " + node.id() + " on " + node.machine()
                        + " holds data but cannot be read. See 'flare status'.");
            }
        }
        List<NodeStatus> staying = staying(status, leaving);
        int copies = clusterOf(status).wantedCopies();
        if (staying.size() < copies || hasTooWideStripes(status, staying, FailureDomain.DISK)) {
            throw refusal("The stored copies or stripes need more than " + staying.size() + " disks. Add disks first.");
        }
        if (!settings.isEmpty() && clusterOf(status).codingScheme() == null) {
            ActiveDisks disks = CodingChange.disks(staying);
            int raised = Math.max(
                    copies,
                    disks.bestScheme(FailureDomain.DISK).map(Coding::parity).orElse(1) + 1);
            long bytes = status.nodes().stream().mapToLong(NodeStatus::bytes).sum() / copies;
            // The data of a leaving node frees its space on the disk that contains the node.
            long capacityBytes = staying.stream()
                    .mapToLong(node -> Math.min(
                            bytes,
                            capacityOf(node, staying)
                                    + leaving.stream()
                                                    .filter(node::sharesDiskWith)
                                                    .mapToLong(NodeStatus::bytes)
                                                    .sum()
                                            / countSharing(node, staying)))
                    .sum();
            if (capacityBytes < bytes * raised) {
                throw refusal("The disks cannot hold " + raised + " copies of " + Text.bytes(bytes)
                        + ". Add disks or delete data first.");
            }
        }
    }

    /** Returns true if the stored data and the metadata survive the largest failure that the hardware allows for. */
    static boolean isProtected(Status status) {
        Survives survives = status.survives();
        List<NodeStatus> nodes = staying(status, List.of());
        if (survives == null || nodes.isEmpty()) {
            return false;
        }
        // Directories that share a file system, as in a trial, may never be reported to survive a machine.
        boolean isTrial = nodes.stream().anyMatch(node -> countSharing(node, nodes) > 1);
        // A volume id starts with the boot id, which containers on one host share.
        long kernels = nodes.stream()
                .map(node -> String.valueOf(node.volume()).split("/", 2)[0])
                .distinct()
                .count();
        if (!isTrial
                && kernels >= MIN_MACHINES
                && kernels == Set.copyOf(zones(nodes)).size()) {
            return survives.machines() > 0;
        }
        // With two disks, the metadata has only one voter.
        return nodes.size() > 2 ? survives.directories() > 0 : !Objects.equals(survives.dataDisks(), 0) || isTrial;
    }

    private static long capacityOf(NodeStatus node, List<NodeStatus> nodes) {
        return node.bytes() + Math.max(0, node.freeBytes() - node.reserveBytes()) / countSharing(node, nodes);
    }

    private static long countSharing(NodeStatus node, List<NodeStatus> nodes) {
        return Math.max(1, nodes.stream().filter(node::sharesDiskWith).count());
    }

    private void requireHealthy(Status status) {
        for (NodeStatus node : staying(status, leaving)) {
            if (!node.readable()) {
                throw refusal("Data node " + node.id() + " on " + node.machine() + " is not healthy (" + node.reason()
                        + "). Repair or replace it first.");
            }
        }
    }

    private static Coding narrow(Coding scheme, Status.Cluster cluster, List<NodeStatus> staying) {
        return CodingChange.disks(staying)
                .bestScheme(domainOf(cluster))
                .filter(best -> "auto".equals(cluster.coding()) && best.parity() >= scheme.parity())
                .orElseThrow(() -> refusal("The other machines cannot hold the stripes of coding " + scheme
                        + ". Add disks, or choose a narrower scheme with 'flare settings set coding=SCHEME'."));
    }

    private void requireSpace(Status status, Optional<Coding> scheme) {
        double neededBytes =
                status.nodes().stream().mapToLong(NodeStatus::bytes).sum();
        if (recodes) {
            double factor = scheme.map(Coding::spaceFactor)
                    .orElse((double) clusterOf(status).wantedCopies());
            for (Map.Entry<String, Long> stored : storedSchemes(status).entrySet()) {
                neededBytes += stored.getValue()
                        * Math.max(0, factor - parse(stored.getKey()).spaceFactor());
            }
        }
        List<NodeStatus> staying = staying(status, leaving);
        // A disk holds at most one copy of each chunk.
        double oneCopyBytes = neededBytes / clusterOf(status).wantedCopies();
        List<StripeCapacity.Disk> disks = staying.stream()
                .map(node -> new StripeCapacity.Disk(node.zone(), capacityOf(node, staying)))
                .toList();
        CodingPolicy policy = new CodingPolicy(scheme, false, domainOf(clusterOf(status)));
        double capacityBytes = scheme.map(coding ->
                        StripeCapacity.usableBytes(disks, coding, policy.zoneLimit(coding)) * coding.spaceFactor())
                .orElseGet(() -> disks.stream()
                        .mapToDouble(disk -> Math.min((double) disk.bytes(), Math.ceil(oneCopyBytes)))
                        .sum());
        if (capacityBytes < neededBytes) {
            throw refusal("The data needs " + Text.bytes((long) neededBytes) + ", but the other machines can hold only "
                    + Text.bytes((long) capacityBytes) + ". Add disks or delete data first.");
        }
    }

    private static boolean hasTooWideStripes(Status status, List<NodeStatus> nodes, FailureDomain domain) {
        return storedSchemes(status).keySet().stream().anyMatch(scheme -> !fits(parse(scheme), nodes, domain));
    }

    private static Map<String, Long> storedSchemes(Status status) {
        return status.stripes() == null ? Map.of() : status.stripes().bytesByScheme();
    }

    private static boolean fits(Coding scheme, List<NodeStatus> nodes, FailureDomain domain) {
        return new CodingPolicy(Optional.of(scheme), false, domain).slots(scheme, zones(nodes)) >= scheme.width();
    }

    private static List<NodeStatus> staying(Status status, List<NodeStatus> leaving) {
        return status.nodes().stream()
                .filter(node -> isActive(node) && !leaving.contains(node))
                .toList();
    }

    private static boolean isActive(NodeStatus node) {
        return node.state().equals("active");
    }

    private static List<String> zones(List<NodeStatus> nodes) {
        return nodes.stream().map(NodeStatus::zone).toList();
    }

    private static Coding parse(String scheme) {
        return CodingChoice.parse(scheme).scheme().orElseThrow();
    }

    private static FailureDomain domainOf(Status.Cluster cluster) {
        return "zone".equals(cluster.failureDomain()) ? FailureDomain.ZONE : FailureDomain.DISK;
    }

    private static Status.Cluster clusterOf(Status status) {
        return Optional.ofNullable(status.cluster())
                .orElseThrow(() -> refusal("The server cannot read the metadata. Check 'flare status'."));
    }

    static CommandFailedException refusal(String reason) {
        return new CommandFailedException(ExitCode.FAILURE, "Nothing was changed. " + reason);
    }
}
