package flare.admin;

import flare.admin.json.NodeHealth;
import flare.metadata.Metadata;
import flare.metadata.Query;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The failures that the status promises for the data nodes alone. Gives tests in other packages access to them. */
public record DataTolerance(int disks, int machines) {

    public static DataTolerance read(Metadata metadata, List<NodeHealth> health) {
        MetadataReader reader = new MetadataReader(metadata, Duration.ofMinutes(1));
        Optional<Survival.Tolerance> data = new SurvivalReader(reader)
                .read(
                        reader.read(new Query.GetCluster()),
                        new ClusterNodes(
                                        reader,
                                        () -> health,
                                        (node, state) -> CompletableFuture.completedStage(node),
                                        0)
                                .list(),
                        reader.read(new Query.GetStripeCounts()))
                .join()
                .data();
        return data.map(known -> new DataTolerance(known.disks(), known.machines()))
                .orElse(new DataTolerance(0, 0));
    }
}
