package flare.admin.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import flare.admin.json.NodeHealth;
import flare.admin.json.Readiness;
import flare.model.DiskClass;
import flare.model.NodeId;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.junit.jupiter.api.Test;

/** Tests liveness, readiness and the reasons for not being ready. */
class HealthRoutesTest extends AdminPortFixture {

    @Test
    void isLiveAsSoonAsItResponds() {
        assertThat(get(LOOPBACK, "/health/live").status().intValue()).isEqualTo(200);
    }

    @Test
    void isReadyWhenItCanCommitAndEnoughNodesAreUsable() {
        HttpResponse response = get(LOOPBACK, "/health/ready");

        assertThat(response.status().intValue()).isEqualTo(200);
        assertThat(json(response).path("ready").asBoolean()).isTrue();
    }

    @Test
    void listsUnusableNodesWhenTooFewAreUsable() {
        health.set(
                1,
                new NodeHealth(
                        new NodeId(2),
                        false,
                        false,
                        "its disk failed",
                        "",
                        -1,
                        -1,
                        -1,
                        -1,
                        "",
                        "",
                        Optional.empty(),
                        DiskClass.DEFAULT));

        HttpResponse response = get(LOOPBACK, "/health/ready");

        assertThat(response.status().intValue()).isEqualTo(503);
        assertThat(json(response).path("reasons").get(0).asText())
                .isEqualTo(
                        "a write needs 2 usable data nodes, but the cluster has 1; node 2: its disk failed; node 3: full");
    }

    @Test
    void isNotReadyWhenMetadataTimesOut() {
        metadata.hanging = true;

        HttpResponse response = get(LOOPBACK, "/health/ready");

        assertThat(response.status().intValue()).isEqualTo(503);
        assertThat(json(response).path("reasons").get(0).asText())
                .isEqualTo("cannot read the metadata: The metadata did not respond within 200 ms ("
                        + metadata.status().describe() + ")");
    }

    @Test
    void isNotReadyWithoutALeaderOrASession() {
        metadata.leaderless = true;
        metadata.sessionLive = false;

        assertThat(json(get(LOOPBACK, "/health/ready")).path("reasons"))
                .extracting(JsonNode::asText)
                .containsExactly(
                        "cannot read the metadata: no leader is known",
                        "this process has no live metadata session, so it cannot write");
    }

    @Test
    void isNotReadyOnceItStops() {
        AdminPort port = port(LOOPBACK);
        port.stopping();

        HttpResponse response = await(port.handle(HttpRequest.GET("/health/ready")));

        assertThat(response.status().intValue()).isEqualTo(503);
        assertThat(json(response).path("reasons").get(0).asText()).isEqualTo("this process is stopping");
    }

    @Test
    void givesTheDetailsOfItsReasonsOnlyToAdministrators() {
        health.set(
                1,
                new NodeHealth(
                        new NodeId(2),
                        false,
                        false,
                        "/srv/disk2 is gone",
                        "",
                        -1,
                        -1,
                        -1,
                        -1,
                        "",
                        "",
                        Optional.empty(),
                        DiskClass.DEFAULT));

        HttpResponse anonymous = get(TOKEN, "/health/ready");
        HttpResponse withToken = await(port(TOKEN)
                .handle(HttpRequest.GET("/health/ready")
                        .addHeader(RawHeader.create("Authorization", "Bearer swordfish"))));

        assertThat(anonymous.status().intValue()).isEqualTo(503);
        assertThat(text(anonymous))
                .isEqualTo(
                        "{\"ready\":false,\"reasons\":[\"a write needs 2 usable data nodes, but the cluster has 1\"]}");
        assertThat(text(withToken)).contains("/srv/disk2 is gone");
    }

    @Test
    void hidesAReasonThatBeginsWithAPath() {
        assertThat(Readiness.of(List.of("Cannot read /srv/meta: denied"))
                        .withoutDetails()
                        .reasons())
                .containsExactly("see 'flare status' for the reason");
    }

    @Test
    void isNotReadyWhileLocalDataNodeCannotReadPacks() {
        localReasons.add("data node 1 cannot read small chunks");

        HttpResponse response = get(LOOPBACK, "/health/ready");

        assertThat(response.status().intValue()).isEqualTo(503);
        assertThat(json(response).path("reasons").get(0).asText()).isEqualTo("data node 1 cannot read small chunks");
    }

    @Test
    void keepsServingWhenAllDisksAreFullAndTheLeaderIsSlow() {
        assertThat(get(TOKEN, "/health/serving").status().intValue()).isEqualTo(503);
        serving.finishStartup();
        NodeHealth full = health.get(2);
        health.replaceAll(node -> full);
        metadata.hanging = true;

        assertThat(get(TOKEN, "/health/ready").status().intValue()).isEqualTo(503);
        assertThat(get(TOKEN, "/health/serving").status().intValue()).isEqualTo(200);
    }

    @Test
    void isNotServingOnceItStops() {
        serving.finishStartup();
        AdminPort port = port(LOOPBACK);
        port.stopping();

        HttpResponse response = await(port.handle(HttpRequest.GET("/health/serving")));

        assertThat(response.status().intValue()).isEqualTo(503);
        assertThat(json(response).path("reasons").get(0).asText()).isEqualTo("this process is stopping");
    }

    @Test
    void exposesNoPathsOrSecrets() {
        assertThat(text(get(TOKEN, "/health/live"))).isEqualTo("{\"live\":true}");
        assertThat(text(get(TOKEN, "/health/ready"))).isEqualTo("{\"ready\":true,\"reasons\":[]}");
    }
}
