package flare.cli;

import flare.admin.CodingChange;
import flare.admin.json.ClassStatus;
import flare.admin.json.NodeStatus;
import flare.admin.json.Status;
import flare.admin.json.Survives;
import flare.cli.common.CommandFailedException;
import flare.cli.common.Text;
import flare.model.DiskClass;
import flare.model.layout.Coding;
import flare.model.layout.CodingChoice;
import flare.model.layout.CodingPolicy;
import flare.model.layout.FailureDomain;
import flare.model.layout.StripeCapacity;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The changes that retire a machine. A plan is derived from the status alone, so an interrupted
 * command continues when it is run again. Does no I/O.
 *
 * @param leaving the data nodes to empty and remove
 * @param settings the settings to change together, such as {@code coding=auto}
 * @param recodes true if stored stripes are too wide for the remaining machines
 */
record LayoutPlan(List<NodeStatus> leaving, List<String> settings, boolean recodes) {
    static final int MIN_MACHINES = CodingChange.MIN_ZONES;

    /** Throws {@link CommandFailedException} if the other machines would have too little space or redundancy. */
    static LayoutPlan toRetire(Status status, String machine) {
        Status.Cluster cluster = clusterOf(status);
        List<NodeStatus> leaving = status.nodes().stream()
                .filter(node -> !node.wasRemoved() && node.machine().equals(machine))
                .toList();
        requireDeclaredClass(status, leaving);
        List<NodeStatus> staying = inDefaultClass(staying(status, leaving));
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

    List<String> describe() {
        List<String> steps = new ArrayList<>();
        if (!leaving.isEmpty()) {
            steps.add("move "
                    + Text.bytes(leaving.stream().mapToLong(NodeStatus::bytes).sum())
                    + (leaving.size() == 1 ? " off data node " : " off the data nodes ")
                    + leaving.stream().map(node -> Integer.toString(node.id())).collect(Collectors.joining(", ")));
        }
        if (!settings.isEmpty()) {
            steps.add("set " + String.join(" ", settings));
        }
        if (recodes) {
            steps.add("recode the objects");
        }
        return steps;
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

    /** Returns true if uploads have stored stripes that are too wide for the active nodes. */
    static boolean needsRecode(Status status) {
        return hasTooWideStripes(status, inDefaultClass(staying(status, List.of())), domainOf(clusterOf(status)));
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
        double neededBytes = inDefaultClass(status.nodes()).stream()
                .mapToLong(NodeStatus::bytes)
                .sum();
        if (recodes) {
            double factor = scheme.map(Coding::spaceFactor)
                    .orElse((double) clusterOf(status).wantedCopies());
            for (Map.Entry<String, Long> stored : storedSchemes(status).entrySet()) {
                neededBytes += stored.getValue()
                        * Math.max(0, factor - parse(stored.getKey()).spaceFactor());
            }
        }
        List<NodeStatus> staying = inDefaultClass(staying(status, leaving));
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
        Map<String, Long> stored = new HashMap<>(
                status.stripes() == null ? Map.of() : status.stripes().bytesByScheme());
        declaredClass(status)
                .map(declared -> declared.room().codingScheme())
                .filter(scheme -> !scheme.equals(clusterOf(status).codingScheme()))
                .ifPresent(stored::remove);
        return stored;
    }

    private static Optional<ClassStatus> declaredClass(Status status) {
        return status.classes().stream().filter(own -> !own.takesUnassigned()).findFirst();
    }

    private static List<NodeStatus> inDefaultClass(List<NodeStatus> nodes) {
        return NodeStatus.inClass(nodes, DiskClass.DEFAULT);
    }

    /** The data of the declared disk class must fit on its other disks as it is. */
    private static void requireDeclaredClass(Status status, List<NodeStatus> leaving) {
        long movedBytes = leaving.stream()
                .filter(node -> node.diskClass() != null)
                .mapToLong(NodeStatus::bytes)
                .sum();
        if (movedBytes == 0) {
            return;
        }
        ClassStatus declared = declaredClass(status).orElseThrow();
        List<NodeStatus> staying = NodeStatus.inClass(staying(status, leaving), DiskClass.parse(declared.name()));
        boolean fits = Set.copyOf(zones(staying)).size()
                        >= Math.min(MIN_MACHINES, declared.room().copies())
                && staying.size() >= declared.room().copies()
                && Optional.ofNullable(declared.room().codingScheme())
                        .map(scheme -> fits(parse(scheme), staying, domainOf(clusterOf(status))))
                        .orElse(true)
                && staying.stream()
                                .mapToLong(node -> capacityOf(node, staying) - node.bytes())
                                .sum()
                        >= movedBytes;
        if (!fits) {
            throw refusal("The " + declared.name()
                    + " disks of the other machines cannot hold the data of their class. Add such disks first.");
        }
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
        return new CommandFailedException("Nothing was changed. " + reason);
    }
}
