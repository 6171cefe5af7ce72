package flare.admin.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Map;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.junit.jupiter.api.Test;

/** Tests the routes for background work and consistency checks. */
class WorkerRoutesTest extends AdminPortFixture {

    @Test
    void showsStartsAndCancelsRebalance() {
        JsonNode shown = json(send(LOOPBACK, HttpRequest.GET("/admin/rebalance")));
        assertThat(shown.path("state").asText()).isEqualTo("moving");
        assertThat(shown.path("nodes").get(0).path("shareBytes").asLong()).isEqualTo(20 << 20);
        assertThat(json(send(LOOPBACK, HttpRequest.POST("/admin/rebalance/start")))
                        .path("state")
                        .asText())
                .isEqualTo("balanced");
        assertThat(json(send(LOOPBACK, HttpRequest.POST("/admin/rebalance/cancel")))
                        .path("state")
                        .asText())
                .isEqualTo("called_off");
    }

    @Test
    void reclaimsNow() {
        JsonNode result = json(send(LOOPBACK, HttpRequest.POST("/admin/reclaim")));

        assertThat(result.path("complete").asBoolean()).isTrue();
        assertThat(result.path("copiesDeleted").asLong()).isEqualTo(12);
    }

    @Test
    void showsPausesAndResumesRepair() {
        assertThat(json(get(LOOPBACK, "/admin/repair")).path("lacking").asLong())
                .isEqualTo(5);
        assertThat(json(send(LOOPBACK, HttpRequest.POST("/admin/repair/pause")))
                        .path("state")
                        .asText())
                .isEqualTo("paused");
        Map<String, Integer> resumptions = Map.of("", 0, "?orphans=false", 0, "?orphans=true", 1);
        resumptions.forEach((query, expected) -> assertThat(
                        json(send(LOOPBACK, HttpRequest.POST("/admin/repair/resume" + query)))
                                .path("lacking")
                                .asInt())
                .isEqualTo(expected));
        assertThat(send(LOOPBACK, HttpRequest.POST("/admin/repair/resume?orphans=yes"))
                        .status()
                        .intValue())
                .isEqualTo(400);
        assertThat(get(LOOPBACK, "/admin/repair/pause").status().intValue()).isEqualTo(405);
        assertThat(send(LOOPBACK, HttpRequest.POST("/admin/repair/stop"))
                        .status()
                        .intValue())
                .isEqualTo(404);
    }

    @Test
    void showsAndControlsScrub() {
        assertThat(json(get(LOOPBACK, "/admin/scrub")).path("heldCopies").asLong())
                .isEqualTo(7);
        Map.of("start", "ordered", "pause", "paused", "resume", "running").forEach((action, state) -> {
            JsonNode response = json(send(LOOPBACK, HttpRequest.POST("/admin/scrub/" + action)));
            assertThat(response.path("state").asText()).isEqualTo(state);
            assertThat(response.path("manual").asBoolean()).isTrue();
        });
        assertThat(get(LOOPBACK, "/admin/scrub/start").status().intValue()).isEqualTo(405);
        assertThat(send(LOOPBACK, HttpRequest.POST("/admin/scrub/stop"))
                        .status()
                        .intValue())
                .isEqualTo(404);
    }

    @Test
    void showsPausesAndResumesLifecycle() {
        JsonNode shown = json(get(LOOPBACK, "/admin/lifecycle"));
        assertThat(shown.path("buckets").asLong()).isEqualTo(3);
        assertThat(shown.path("last").path("noncurrent").asLong()).isEqualTo(4);
        assertThat(json(send(LOOPBACK, HttpRequest.POST("/admin/lifecycle/pause")))
                        .path("state")
                        .asText())
                .isEqualTo("paused");
        assertThat(json(send(LOOPBACK, HttpRequest.POST("/admin/lifecycle/resume")))
                        .path("state")
                        .asText())
                .isEqualTo("waiting");
        assertThat(get(LOOPBACK, "/admin/lifecycle/pause").status().intValue()).isEqualTo(405);
        assertThat(send(LOOPBACK, HttpRequest.POST("/admin/lifecycle/start"))
                        .status()
                        .intValue())
                .isEqualTo(404);
    }

    @Test
    void runsMetadataFsck() {
        JsonNode result = json(send(LOOPBACK, HttpRequest.POST("/admin/fsck")));

        assertThat(result.toString())
                .isEqualTo(
                        "{\"index\":7,\"rows\":70,\"problems\":1,\"first\":[\"a problem\"],\"peers\":[],\"incomplete\":[]}");
        assertThat(get(LOOPBACK, "/admin/fsck").status().intValue()).isEqualTo(405);
    }

    @Test
    void streamsOneLinePerDiskComparisonStep() {
        HttpResponse response = send(LOOPBACK, HttpRequest.POST("/admin/fsck/disks"));

        assertThat(response.entity().getContentType().toString()).isEqualTo("application/x-ndjson");
        List<String> lines = text(response).lines().toList();
        assertThat(lines).hasSize(2);
        assertThat(lines.get(0)).contains("\"finished\":false", "\"chunks\":8", "\"first\":[]");
        assertThat(lines.get(1))
                .contains("\"finished\":true", "\"missing\":1", "node 2 lacks its copy")
                .contains("\"damaged\":[{\"bucket\":\"photos\",\"key\":\"cat\",\"version\":\"null\",\"newest\":true");
        assertThat(text(send(LOOPBACK, HttpRequest.POST("/admin/fsck/disks/repair"))))
                .contains("\"repaired\":1");
        assertThat(get(LOOPBACK, "/admin/fsck/disks").status().intValue()).isEqualTo(405);
    }

    @Test
    void returnsDoctorFindings() {
        JsonNode report = json(get(LOOPBACK, "/admin/doctor"));

        assertThat(report.path("worst").asText()).isEqualTo("FAIL");
        assertThat(report.path("findings").path(0).path("value").asText()).isEqualTo("data-1: its disk failed");
    }
}
