package flare.node;

import flare.metadata.ClusterSettings;
import flare.metadata.Metadata;
import flare.model.NodeState;

/** The current redundancy of a store, as its banner announces it. */
record Redundancy(ClusterSettings cluster, int voters, long dataNodes) {

    static Redundancy of(KnownNodes nodes, Metadata metadata) {
        return new Redundancy(
                nodes.clusterSettings(),
                metadata.status().voters().size(),
                nodes.map().nodes().stream()
                        .filter(view -> view.node().state() != NodeState.REMOVED)
                        .count());
    }

    String describeCoding() {
        String copies = cluster.wantedCopies() == 1 ? "1 copy" : cluster.wantedCopies() + " copies";
        return cluster.coding()
                .scheme()
                .map(scheme -> scheme + (cluster.coding().auto() ? " (auto)" : "") + ", small objects in " + copies)
                .orElse("off, all objects in " + copies);
    }

    String describeMetadata() {
        return voters == 1 ? "1 voter" : voters + " voters";
    }

    /** Returns true for two copies on two disks, because a write needs a majority of its copies. */
    boolean needsBothDisks() {
        return dataNodes == 2 && cluster.wantedCopies() == 2;
    }
}
