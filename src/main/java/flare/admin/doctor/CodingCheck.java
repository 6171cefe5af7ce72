package flare.admin.doctor;

import flare.data.health.NodeView;
import flare.metadata.Metadata;
import flare.metadata.Query;
import flare.model.DiskClass;
import flare.model.layout.Coding;
import flare.model.layout.CodingPolicy;
import flare.model.layout.FailureDomain;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Checks that new objects get full stripes and that stored stripes are complete. Silent in a cluster without either. */
public final class CodingCheck {

    private static final String NAME = "coding";
    private static final String NEW_OBJECTS = "new objects";
    private static final String STORED = "stored stripes";

    private CodingCheck() {}

    public static Check create(Metadata metadata, Supplier<List<NodeView>> nodes) {
        return Check.of(
                NAME,
                () -> metadata.read(new Query.GetCluster())
                        .thenCombine(
                                metadata.read(new Query.GetStripeCounts()),
                                (cluster, stripes) -> findings(
                                        cluster.map(state -> state.settings().coding())
                                                .orElse(CodingPolicy.OFF),
                                        stripes,
                                        nodes.get().stream()
                                                .filter(view -> view.usable()
                                                        && view.node().diskClass() == DiskClass.DEFAULT)
                                                .toList())));
    }

    static List<Finding> findings(CodingPolicy policy, Query.StripeCounts stripes, List<NodeView> usable) {
        List<Finding> findings = new ArrayList<>();
        policy.scheme().ifPresent(scheme -> findings.add(newObjects(policy, scheme, usable)));
        if (policy.auto() && policy.scheme().isEmpty()) {
            findings.add(Finding.warn(
                    NAME,
                    NEW_OBJECTS,
                    "stored as copies, because no scheme fits the data nodes",
                    "Erasure coding needs at least 3 data nodes, and 3 zones with failure-domain=zone"));
        }
        if (!stripes.stripesByTolerance().isEmpty()) {
            findings.add(stored(stripes));
        }
        return findings;
    }

    private static Finding newObjects(CodingPolicy policy, Coding scheme, List<NodeView> usable) {
        List<String> zones = usable.stream().map(view -> view.node().zone()).toList();
        int slots = policy.slots(scheme, zones);
        if (slots < scheme.width()) {
            int data = slots - scheme.parity();
            return Finding.warn(
                    NAME,
                    NEW_OBJECTS,
                    "the usable nodes can hold " + slots + " of the " + scheme.width() + " shards of " + scheme
                            + ", so objects are stored as "
                            + (data < Coding.MIN_DATA ? "copies" : new Coding(data, scheme.parity())),
                    "These objects take more space. Fix the unusable data nodes or add one, then run 'flare recode start'");
        }
        long zoneCount = zones.stream().distinct().count();
        if (policy.domain() == FailureDomain.DISK
                && zoneCount > 1
                && zones.stream().collect(Collectors.groupingBy(zone -> zone, Collectors.counting())).values().stream()
                        .anyMatch(count -> count > scheme.parity())) {
            return Finding.warn(
                    NAME,
                    NEW_OBJECTS,
                    scheme + " with failure-domain=disk: if a zone fails, objects may be unreadable",
                    "With at least 3 zones, run 'flare settings set failure-domain=zone'");
        }
        return Finding.ok(NAME, NEW_OBJECTS, scheme + " on " + usable.size() + " usable nodes");
    }

    private static Finding stored(Query.StripeCounts stripes) {
        long unreadable = stripes.stripesByTolerance().entrySet().stream()
                .filter(entry -> entry.getKey() < 0)
                .mapToLong(entry -> entry.getValue())
                .sum();
        if (unreadable > 0) {
            return Finding.fail(
                    NAME,
                    STORED,
                    "stripes with too few shards to be rebuilt: " + unreadable,
                    "Run 'flare fsck --disks' to list the affected objects");
        }
        return stripes.missingShards() > 0
                ? Finding.warn(
                        NAME,
                        STORED,
                        "missing shards: " + stripes.missingShards(),
                        "Repair rebuilds them. If the number does not fall, see 'flare repair status'")
                : Finding.ok(NAME, STORED, "no shard is recorded as missing");
    }
}
