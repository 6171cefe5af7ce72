package flare.admin.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import flare.admin.LocalProcess;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.junit.jupiter.api.Test;

/** Tests the admin API of a process without metadata: a data-only process or one that is starting. */
class LocalProcessTest extends AdminPortFixture {

    @Test
    void dataOnlyProcessRefersToAnApiProcess() {
        AdminPort port = new AdminPort(
                kit.system(),
                LOOPBACK,
                LocalProcess.dataOnly(
                        () -> CompletableFuture.completedStage(List.of("data-1: its disk failed")), List.of()),
                doctor,
                exporter());

        HttpResponse ready = await(port.handle(HttpRequest.GET("/health/ready")));
        HttpResponse reclaim = await(port.handle(HttpRequest.POST("/admin/reclaim")));

        assertThat(ready.status().intValue()).isEqualTo(503);
        assertThat(reclaim.status().intValue()).isEqualTo(400);
        assertThat(json(reclaim).path("error").asText()).contains("Send the request to an API process");
    }

    @Test
    void reportsCurrentStartupStep() {
        AdminPort port = new AdminPort(
                kit.system(),
                LOOPBACK,
                LocalProcess.starting(() -> "waits for the other founders"),
                doctor,
                exporter());

        HttpResponse ready = await(port.handle(HttpRequest.GET("/health/ready")));
        HttpResponse status = await(port.handle(HttpRequest.GET("/admin/status")));
        HttpResponse reclaim = await(port.handle(HttpRequest.POST("/admin/reclaim")));

        assertThat(ready.status().intValue()).isEqualTo(503);
        assertThat(json(ready).path("reasons").get(0).asText())
                .isEqualTo("this process is starting: it waits for the other founders");
        assertThat(json(status).path("problem").asText()).contains("waits for the other founders");
        for (String path : List.of("/admin/nodes", "/admin/raft", "/admin/users")) {
            HttpResponse response = await(port.handle(HttpRequest.GET(path)));
            assertThat(response.status().intValue()).as(path).isEqualTo(503);
            assertThat(json(response).path("error").asText()).contains("waits for the other founders");
        }
        assertThat(reclaim.status().intValue()).isEqualTo(503);
    }

    @Test
    void dataOnlyProcessReportsProblemOnlyWhenNotReady() {
        List<String> reasons = new ArrayList<>();
        AdminPort port = new AdminPort(
                kit.system(),
                LOOPBACK,
                LocalProcess.dataOnly(() -> CompletableFuture.completedStage(List.copyOf(reasons)), List.of()),
                doctor,
                exporter());
        JsonNode healthy = json(await(port.handle(HttpRequest.GET("/admin/status"))));
        reasons.add("data-1: its disk failed");
        JsonNode failing = json(await(port.handle(HttpRequest.GET("/admin/status"))));

        assertThat(healthy.path("problem").isNull()).isTrue();
        assertThat(healthy.path("raft").isNull()).isTrue();
        assertThat(failing.path("problem").asText()).isEqualTo("data-1: its disk failed");
        for (String path : List.of("/admin/nodes", "/admin/space")) {
            HttpResponse elsewhere = await(port.handle(HttpRequest.GET(path)));
            assertThat(elsewhere.status().intValue()).as(path).isEqualTo(400);
            assertThat(json(elsewhere).path("error").asText()).contains("Send the request to an API process");
        }
    }
}
