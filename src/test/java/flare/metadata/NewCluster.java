package flare.metadata;

import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.UUID;

/** Prepares a real peer for writes, as the start of a process does. */
public final class NewCluster {

    private NewCluster() {}

    /** Creates the cluster unless it exists, and raises it to the baseline feature level. */
    public static void initialize(Metadata metadata) {
        var init = new Command.InitCluster(UUID.randomUUID(), new ClusterSettings(1, 8 << 20, "round-robin"));
        ClusterState cluster = metadata.submit(init).toCompletableFuture().join();
        await().atMost(Duration.ofSeconds(30))
                .pollInterval(Duration.ofMillis(5))
                .until(() -> metadata.status().sessionLive());
        for (int level = cluster.featureLevel() + 1; level <= FeatureLevel.BASELINE; level++) {
            metadata.submit(new Command.RaiseFeatureLevel(level))
                    .toCompletableFuture()
                    .join();
        }
    }
}
