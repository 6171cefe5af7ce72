package flare.admin;

import static flare.model.text.Plurals.count;

import flare.admin.json.NodeStatus;
import flare.metadata.ClusterState;
import flare.model.ByteSize;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.NodeId;
import flare.model.NodeState;
import flare.model.layout.ActiveDisks;
import flare.model.layout.Coding;
import flare.model.layout.CodingChoice;
import flare.model.layout.CodingPolicy;
import flare.model.layout.CopyIncrease;
import flare.model.layout.FailureDomain;
import flare.model.layout.StripeCapacity;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;

/** A request to change the erasure coding settings. An empty component is not specified by the request. */
public record CodingChange(Optional<CodingChoice> choice, Optional<FailureDomain> domain) {

    /** The number of zones from which a cluster spreads its stripes over zones by default. */
    public static final int MIN_ZONES = 3;

    /**
     * Returns the policy to store. Fails with CONFLICT, and a message that names the remedy, if the cluster cannot use
     * the requested settings.
     *
     * @param storedBytes the logical size of the data on the data nodes
     */
    CodingPolicy resolve(ClusterState cluster, List<NodeStatus> nodes, long storedBytes) {

        CodingPolicy current = cluster.settings().coding();
        List<NodeStatus> members = nodes.stream()
                .filter(node -> !node.wasRemoved() && !node.state().equals("draining"))
                .toList();
        CodingChoice wanted = choice.orElse(CodingChoice.of(current));
        FailureDomain resolved = resolveDomain(current, wanted, members);
        ActiveDisks disks = disks(nodes);
        Optional<Coding> scheme = wanted.auto() ? autoScheme(disks, resolved) : wanted.scheme();
        CodingPolicy policy = new CodingPolicy(scheme, wanted.auto(), resolved);
        if (scheme.isPresent()) {
            requireSlots(policy, scheme.get(), members);
            if (resolved == FailureDomain.ZONE && current.domain() != resolved) {
                requireSpace(
                        StripeCapacity.usableBytes(disks.sizes(), scheme.get(), policy.zoneLimit(scheme.get())),
                        storedBytes);
            }
        } else if (wanted.auto() && choice.isEmpty() && current.scheme().isPresent()) {
            throw conflict("No coding scheme fits the data nodes with this failure domain: the cluster has "
                    + count(members.size(), "data node") + " in " + count(zones(members), "zone")
                    + ". Add nodes, or assign zones with 'flare node set ID --zone NAME'");
        }
        return policy;
    }

    private static Optional<Coding> autoScheme(ActiveDisks disks, FailureDomain domain) {
        Optional<NodeId> unhealthy = disks.unhealthyNode();
        if (unhealthy.isPresent()) {
            throw conflict("Cannot choose a scheme for coding=auto while the active node " + unhealthy.get()
                    + " is not healthy. Wait until it is healthy, run 'flare node lost " + unhealthy.get()
                    + "' if it will not return, or set a fixed scheme");
        }
        return disks.bestScheme(domain);
    }

    /** Fails with CONFLICT if the copies that a scheme adds to the existing data would not fit. */
    static void requireSpaceForCopies(Coding scheme, CopyIncrease increase, List<NodeStatus> nodes) {
        ActiveDisks disks = disks(nodes);
        if (!disks.canHold(increase)) {
            throw conflict("Coding " + scheme + " " + increase.describe() + ". The healthy data nodes have "
                    + new ByteSize(disks.availableBytes()).format() + " available and cannot hold " + increase.to()
                    + " copies on different nodes. Add disks, delete data, or use --force, which can fill the disks"
                    + " and stop all writes");
        }
    }

    /** Returns the failure domain to store. A default is chosen only when erasure coding is turned on. */
    private FailureDomain resolveDomain(CodingPolicy current, CodingChoice wanted, List<NodeStatus> members) {
        boolean zoneByDefault = CodingChoice.of(current).isOff() && zones(members) >= MIN_ZONES;
        if (zoneByDefault && choice.isEmpty() && domain.equals(Optional.of(FailureDomain.DISK))) {
            throw conflict("Erasure coding is off, and turning it on selects failure-domain=zone in a cluster with "
                    + count(zones(members), "zone") + ". Set both together: "
                    + "'flare settings set coding=auto failure-domain=disk'");
        }
        return domain.orElse(zoneByDefault && !wanted.isOff() ? FailureDomain.ZONE : current.domain());
    }

    private static void requireSlots(CodingPolicy policy, Coding scheme, List<NodeStatus> members) {
        if (members.size() < scheme.width()) {
            throw conflict("Coding " + scheme + " needs " + scheme.width()
                    + " data nodes, one per shard, but the cluster has " + members.size()
                    + ". Add nodes, or choose a narrower scheme or coding=auto");
        }
        int slots = policy.slots(scheme, members.stream().map(NodeStatus::zone).toList());
        if (slots < scheme.width()) {
            throw conflict("Coding " + scheme + " with failure-domain=zone allows at most "
                    + count(scheme.parity(), "shard") + " of a stripe per zone, so the data nodes in "
                    + count(zones(members), "zone") + " can hold only " + slots + " of its " + scheme.width()
                    + " shards. Add zones, choose a narrower scheme, or set failure-domain=disk");
        }
    }

    private static void requireSpace(long usableBytes, long storedBytes) {
        if (usableBytes < storedBytes) {
            throw conflict("With failure-domain=zone, the zones can hold only " + new ByteSize(usableBytes).format()
                    + ", but " + new ByteSize(storedBytes).format()
                    + " are stored. Add disks to the smaller zones, or set failure-domain=disk");
        }
    }

    public static ActiveDisks disks(List<NodeStatus> nodes) {
        return new ActiveDisks(nodes.stream()
                .map(node -> new ActiveDisks.Node(
                        new NodeId(node.id()),
                        node.zone(),
                        NodeState.valueOf(node.state().toUpperCase(Locale.ROOT)),
                        node.readable(),
                        Objects.requireNonNullElse(node.volume(), ""),
                        node.totalBytes(),
                        node.freeBytes() - node.reserveBytes(),
                        node.bytes()))
                .toList());
    }

    private static long zones(List<NodeStatus> nodes) {
        return nodes.stream().map(NodeStatus::zone).distinct().count();
    }

    private static FlareException conflict(String message) {
        return new FlareException(Fault.CONFLICT, message);
    }
}
