package flare.admin.http;

import static org.assertj.core.api.Assertions.assertThat;

import flare.admin.LocalProcess;
import flare.admin.json.NodeHealth;
import flare.metadata.Query;
import flare.model.DiskClass;
import flare.model.NodeId;
import flare.model.NodeState;
import flare.model.layout.Coding;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.junit.jupiter.api.Test;

/** Tests the content of {@code /metrics}. */
class MetricsExporterTest extends AdminPortFixture {

    @Test
    void exportsClusterMetrics() {
        String scraped = text(get(LOOPBACK, "/metrics"));

        assertThat(scraped)
                .contains("flare_node_copies{node=\"3\"} 300.0")
                .contains("flare_node_usable{node=\"3\"} 0.0")
                .contains("flare_repair_queue 11.0")
                .contains("flare_raft_applied_index 95.0")
                .contains("jvm_memory_used_bytes");
    }

    @Test
    void toleratedFailuresFollowTheStoredStripesAndTheNodes() {
        health.clear();
        for (int node = 1; node <= 3; node++) {
            health.add(new NodeHealth(
                    new NodeId(node),
                    true,
                    true,
                    "",
                    "",
                    50,
                    100,
                    20,
                    3,
                    "boot/" + node,
                    "",
                    Optional.empty(),
                    DiskClass.DEFAULT));
        }
        assertThat(text(get(LOOPBACK, "/metrics")))
                .contains(
                        "flare_survives_data_disks 2.0",
                        "flare_survives_metadata_disks 0.0",
                        "flare_rebuild_left_bytes 0.0",
                        "flare_survives_disks 0.0");

        metadata.stripes = new Query.StripeCounts(Map.of(new Coding(2, 2), 8L), 8, 1, Map.of(1, 1L, 2, 5L));
        assertThat(text(get(LOOPBACK, "/metrics")))
                .contains(
                        "flare_survives_data_disks 1.0",
                        "flare_coding_missing_shards 1.0",
                        "flare_coding_data_bytes 8.0");

        metadata.states.put(new NodeId(2), NodeState.LOST);
        assertThat(text(get(LOOPBACK, "/metrics")))
                .contains("flare_survives_data_disks 0.0", "flare_rebuild_seconds_left -1.0")
                .doesNotContain("flare_rebuild_left_bytes 0.0");
    }

    @Test
    void exportsNaNInsteadOfStaleValuesWhenMetadataIsUnreadable() {
        AdminPort port = port(LOOPBACK);
        await(port.handle(HttpRequest.GET("/metrics")));
        metadata.leaderless = true;

        String scraped = text(await(port.handle(HttpRequest.GET("/metrics"))));

        assertThat(scraped)
                .contains("flare_repair_queue NaN")
                .contains("flare_raft_term 3.0")
                .doesNotContain("flare_node_copies{");
    }

    @Test
    void exportsAPrefixOnlyAfterItsCount() {
        assertThat(text(get(LOOPBACK, "/metrics")))
                .contains("flare_prefix_bytes{bucket=\"a-bucket\",folder=\"logs/\",prefix=\"logs/\"} 423.0");
        metadata.counted = false;
        assertThat(text(get(LOOPBACK, "/metrics"))).doesNotContain("flare_prefix_bytes{");
    }

    @Test
    void exportsSpaceTotalsAndFirstBuckets() {
        assertThat(text(get(LOOPBACK, "/metrics")))
                .contains("flare_space_stored_object_bytes 5000.0")
                .contains("flare_space_stored_older_bytes 600.0")
                .contains("flare_space_held_bytes 20.0")
                .contains("flare_space_usable_total_bytes 80.0")
                .contains("flare_node_trash_bytes{node=\"3\"} 7.0")
                .contains("flare_bucket_bytes{bucket=\"a-bucket\"} 4670.0")
                .contains("flare_bucket_bytes{bucket=\"b-bucket\"} 4670.0")
                .contains("flare_bucket_metrics_truncated 1.0")
                .doesNotContain("bucket=\"c-bucket\"");
    }

    @Test
    void dataOnlyProcessExportsItsDisksAndNoClusterMetrics() {
        AdminPort port = new AdminPort(
                kit.system(),
                LOOPBACK,
                LocalProcess.dataOnly(() -> CompletableFuture.completedStage(List.of()), List.of()),
                doctor,
                exporter());

        String scraped = text(await(port.handle(HttpRequest.GET("/metrics"))));

        assertThat(scraped)
                .contains("flare_disk_free_bytes{uuid=\"a\"} 40.0")
                .contains("flare_disk_total_bytes{uuid=\"a\"} 100.0")
                .contains("flare_disk_chunks{uuid=\"a\"} 7.0")
                .contains("flare_disk_state{state=\"full\",uuid=\"a\"} 1.0")
                .contains("flare_disk_state{state=\"unknown\",uuid=\"b\"} 1.0")
                .doesNotContain("flare_disk_free_bytes{uuid=\"b\"}")
                .doesNotContain("flare_raft")
                .doesNotContain("NaN");
    }
}
