package flare.placement;

import flare.model.BlobId;
import flare.model.ChunkId;
import flare.model.NodeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Node layouts for the tests of stripe placement. Node n is at index n - 1. */
final class StripeLayouts {

    private StripeLayouts() {}

    /** Parses weights. Spaces separate the nodes, and slashes separate the zones. */
    static List<Candidate> parse(String layout) {
        List<Candidate> nodes = new ArrayList<>();
        String[] zones = layout.split(" / ", -1);
        for (int zone = 0; zone < zones.length; zone++) {
            for (String weight : zones[zone].split(" ", -1)) {
                nodes.add(
                        Candidates.of(new NodeId(nodes.size() + 1), "zone-" + zone, Double.parseDouble(weight), true));
            }
        }
        return nodes;
    }

    /** Returns up to 16 nodes in up to 6 zones. About one node in ten is unusable. */
    static List<Candidate> random(Random random, int minNodes) {
        int zones = 1 + random.nextInt(6);
        return IntStream.rangeClosed(1, minNodes + random.nextInt(17 - minNodes))
                .mapToObj(node -> Candidates.of(
                        new NodeId(node),
                        "zone-" + random.nextInt(zones),
                        1 + random.nextInt(16),
                        random.nextInt(10) > 0))
                .toList();
    }

    static Collection<Long> countPerZone(List<Candidate> layout, Collection<NodeId> nodes) {
        return nodes.stream()
                .collect(Collectors.groupingBy(
                        node -> layout.get(node.value() - 1).zone(), Collectors.counting()))
                .values();
    }

    static ChunkId stripeId(int number) {
        return new ChunkId(new BlobId(7, number), 0);
    }
}
