package flare.admin.doctor;

import flare.data.health.NodeView;
import flare.model.NodeState;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Checks that the weights of the data nodes match their disk sizes. The operator sets the weights, and a small disk
 * with the weight of a large one fills up long before the others.
 */
public final class WeightsCheck implements Check {

    private static final String NAME = "weight";

    /** A node is reported if its capacity per unit of weight is below this fraction of the cluster's average. */
    private static final double MIN_CAPACITY_FRACTION = 0.5;

    private final Supplier<CompletionStage<Integer>> copies;
    private final Supplier<List<NodeView>> nodes;

    /** @param copies supplies the number of copies per chunk, or of shards per stripe with erasure coding */
    public WeightsCheck(Supplier<CompletionStage<Integer>> copies, Supplier<List<NodeView>> nodes) {
        this.copies = copies;
        this.nodes = nodes;
    }

    /** A node, its capacity in bytes (nodes on the same disk split the disk's capacity), and its effective weight. */
    private record Load(NodeView node, double capacity, double share) {}

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public CompletionStage<List<Finding>> run() {
        return copies.get()
                .thenApply(wanted -> nodes.get().stream()
                        .collect(Collectors.groupingBy(
                                view -> view.node().diskClass(), TreeMap::new, Collectors.toList()))
                        .values()
                        .stream()
                        .flatMap(sameClass -> findings(wanted, sameClass).stream())
                        .toList());
    }

    private List<Finding> findings(int wantedCopies, List<NodeView> all) {
        // The nodes of a grown store's first directory are about to be removed, and need no weights.
        List<NodeView> known = all.stream()
                .filter(view -> !view.isInsideListedDisk(all))
                // An unmounted disk reports the size of the file system that holds its mount point.
                .filter(view -> !view.diskFailed())
                .filter(view -> view.node().state() == NodeState.ACTIVE
                        && view.space().totalBytes() > 0
                        && view.node().weight() > 0)
                .toList();
        Map<String, Long> onVolume = known.stream()
                .map(WeightsCheck::volume)
                .collect(Collectors.groupingBy(Function.identity(), Collectors.counting()));
        // Unless there are more nodes than copies per chunk, every node stores all data regardless of its weight.
        boolean holdAll = known.size() <= wantedCopies;
        List<Load> loads = known.stream()
                .map(view -> new Load(
                        view,
                        (double) view.space().totalBytes() / onVolume.getOrDefault(volume(view), 1L),
                        holdAll ? 1 : view.node().weight()))
                .toList();
        double average = capacityPerShare(loads);
        List<Load> small = loads.stream()
                .filter(load -> load.capacity < MIN_CAPACITY_FRACTION * average * load.share)
                .toList();
        double fair = capacityPerShare(
                loads.stream().filter(load -> !small.contains(load)).toList());
        List<Finding> findings = new ArrayList<>();
        small.forEach(load -> findings.add(tooSmall(load, fair, holdAll)));
        if (findings.isEmpty() && !loads.isEmpty()) {
            findings.add(Finding.ok(NAME, "the cluster", "the weights of the data nodes match their disk sizes"));
        }
        return findings;
    }

    private static double capacityPerShare(List<Load> loads) {
        return loads.stream().mapToDouble(Load::capacity).sum()
                / loads.stream().mapToDouble(Load::share).sum();
    }

    private static String volume(NodeView view) {
        return view.space().volume().isEmpty()
                ? "of node " + view.node().id()
                : view.space().volume();
    }

    private static Finding tooSmall(Load load, double fair, boolean holdsAll) {
        String id = load.node.node().id().toString();
        long percent = Math.round(100 * load.capacity / (fair * load.share));
        BigDecimal weight = new BigDecimal(load.capacity / fair).round(new MathContext(2));
        return Finding.warn(
                NAME,
                id + " at " + load.node.node().url(),
                "its disk will fill up first: for each byte that it must store, it has only " + percent
                        + " % as much capacity as the other nodes have on average",
                holdsAll
                        ? "This node stores a copy or shard of everything because the number of nodes does not"
                                + " exceed the number of copies or shards. Add a node or give this node a larger disk"
                        : "Run 'flare node set " + id + " --weight " + weight.toPlainString()
                                + "'. A simple rule is to use each node's disk size in TB as its weight");
    }
}
