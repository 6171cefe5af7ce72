package flare.admin.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import flare.admin.json.NodeHealth;
import flare.metadata.Command;
import flare.metadata.StoreFlag;
import flare.model.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the routes for the cluster's status, Raft peers, nodes and settings. */
class ClusterRoutesTest extends AdminPortFixture {

    @Test
    void showsTheClusterItsNodesAndItsWork() {
        JsonNode status = json(get(LOOPBACK, "/admin/status"));

        assertThat(status.path("cluster").path("wantedCopies").asInt()).isEqualTo(3);
        assertThat(status.path("raft").path("leading").asBoolean()).isTrue();
        assertThat(status.path("nodes")).hasSize(3);
        assertThat(status.path("nodes").get(2).path("copies").asLong()).isEqualTo(300);
        assertThat(status.path("nodes").get(2).path("reason").asText()).isEqualTo("full");
        assertThat(status.path("nodes").get(1).path("lags").asText()).isEqualTo("reads");
        assertThat(status.path("sessions").path("live").get(0).path("process").asText())
                .isEqualTo(FixedMetadata.PROCESS);
        assertThat(status.path("counts").path("repairs").asLong()).isEqualTo(11);
        assertThat(status.path("workers").get(0).path("left").asLong()).isEqualTo(11);
        assertThat(status.path("problem").isNull()).isTrue();
        assertThat(status.path("obstacles")).isEmpty();
    }

    @Test
    void reportsNotReadyReasonsWhileMetadataIsReadable() {
        health.removeIf(NodeHealth::usable);
        metadata.sessionLive = false;

        JsonNode status = json(get(LOOPBACK, "/admin/status"));

        assertThat(status.path("problem").isNull()).isTrue();
        assertThat(status.path("obstacles"))
                .extracting(JsonNode::asText)
                .containsExactly(
                        "a write needs 2 usable data nodes, but the cluster has 0; node 3: full",
                        "this process has no live metadata session, so it cannot write");
        assertThat(get(LOOPBACK, "/admin/nodes").status().intValue()).isEqualTo(200);
    }

    @Test
    void aFullMetadataDiskIsAnObstacleButKeepsTheProcessReady() {
        metadata.shortage = Optional.of("1 % of the metadata disk is free");

        assertThat(json(get(LOOPBACK, "/admin/status"))
                        .path("obstacles")
                        .path(0)
                        .asText())
                .contains("rejects new data", "1 %");
        assertThat(get(LOOPBACK, "/health/ready").status().intValue()).isEqualTo(200);
    }

    @Test
    void showsLocalRaftStateWhenMetadataIsUnreadable() {
        metadata.leaderless = true;

        JsonNode status = json(get(LOOPBACK, "/admin/status"));

        assertThat(status.path("raft").path("term").asLong()).isEqualTo(3);
        assertThat(status.path("problem").asText()).isEqualTo("cannot read the metadata: no leader is known");
        assertThat(status.path("obstacles").path(0)).isEqualTo(status.path("problem"));
        assertThat(get(LOOPBACK, "/admin/nodes").status().intValue()).isEqualTo(503);
    }

    @Test
    void warnsOfSingleVoterWithSeveralCopies() {
        assertThat(json(get(LOOPBACK, "/admin/status")).path("warnings")).isEmpty();
        metadata.voters = Set.of("api-1");

        JsonNode status = json(get(LOOPBACK, "/admin/status"));

        assertThat(status.path("problem").isNull()).isTrue();
        assertThat(status.path("warnings").path(0).asText())
                .startsWith("the metadata has a single voter, although 3 copies of each chunk are kept")
                .contains("flare raft add");
        assertThat(text(get(LOOPBACK, "/metrics"))).contains("flare_raft_voters 1.0");
    }

    @Test
    void showsAndChangesTheRaftPeers() {
        assertThat(json(get(LOOPBACK, "/admin/raft")).path(0).path("role").asText())
                .isEqualTo("leader");

        HttpResponse added = await(port(LOOPBACK).handle(HttpRequest.POST("/admin/raft/add?peer=api-2&peer=api-3")));
        assertThat(added.status().intValue()).isEqualTo(200);
        assertThat(json(added).path(0).path("id").asText()).isEqualTo("api-1");
        HttpResponse removed = await(port(LOOPBACK).handle(HttpRequest.POST("/admin/raft/remove?peer=api-1")));
        assertThat(removed.status().intValue()).isEqualTo(409);
        assertThat(json(removed).path("error").asText()).isEqualTo("nobody would be left to vote");
        assertThat(get(LOOPBACK, "/admin/raft/add?peer=api-2").status().intValue())
                .isEqualTo(405);
    }

    @Test
    void addsNodeAndSetsZoneAndWeight() {
        AdminPort port = port(LOOPBACK);
        HttpResponse added = await(port.handle(HttpRequest.POST("/admin/nodes/add?url=http://h:9003&zone=r%201")));
        assertThat(json(added).path("id").asInt()).isEqualTo(3);
        HttpResponse silent =
                await(port.handle(HttpRequest.POST("/admin/nodes/add?url=http://h:9001&zone=r%201&weight=2.5")));
        assertThat(silent.status().intValue()).isEqualTo(503);
        assertThat(json(silent).path("error").asText()).isEqualTo("nobody answers at http://h:9001r 12.5");

        assertThat(json(await(port.handle(HttpRequest.POST("/admin/nodes/2/place?zone=&weight=2"))))
                        .path("id")
                        .asInt())
                .isEqualTo(2);
        assertThat(metadata.submitted)
                .containsExactly(new Command.PlaceNode(new NodeId(2), Optional.of(""), Optional.of(2.0)));
    }

    @ParameterizedTest
    @CsvSource({
        "/admin/nodes/add, Invalid url ''",
        "/admin/nodes/add?url=h:9000, Invalid url 'h:9000'; expected a URL with a port",
        "/admin/nodes/add?url=http://h, Invalid url 'http://h'",
        "/admin/nodes/add?url=http://h:9003&weight=much, Invalid weight 'much'; expected a number greater than 0",
        "/admin/nodes/2/place, Nothing to change: specify a zone"
    })
    void rejectsInvalidNodeParameters(String target, String message) {
        HttpResponse rejected = await(port(LOOPBACK).handle(HttpRequest.POST(target)));
        assertThat(rejected.status().intValue()).isEqualTo(400);
        assertThat(json(rejected).path("error").asText()).startsWith(message);
    }

    @Test
    void explainsWhyNodeCannotBeRemoved() {
        HttpResponse response = send(LOOPBACK, HttpRequest.POST("/admin/nodes/2/removed"));

        assertThat(response.status().intValue()).isEqualTo(409);
        assertThat(json(response).path("error").asText()).isEqualTo("node 2 still holds 12 copies");
    }

    @Test
    void listsTheValidPlacementStrategies() {
        HttpResponse response = send(LOOPBACK, HttpRequest.POST("/admin/settings?strategy=random"));
        assertThat(response.status().intValue()).isEqualTo(400);
        assertThat(json(response).path("error").asText()).contains("'random'", "round-robin or consistent-hash");
    }

    @Test
    void showsAndChangesTheClustersSettings() {
        assertThat(json(get(LOOPBACK, "/admin/settings")).path("wantedCopies").asInt())
                .isEqualTo(3);
        assertThat(send(LOOPBACK, HttpRequest.POST("/admin/settings?copies=2&strategy=consistent-hash"))
                        .status()
                        .intValue())
                .isEqualTo(200);
        assertThat(metadata.submitted)
                .containsExactly(
                        StoreFlag.CHOSEN_COPIES.set(),
                        new Command.SetClusterSettings(Optional.of(2), Optional.of("consistent-hash")));
        for (String wrong : List.of("", "?copies=many", "?colour=red", "?feature-level=2&copies=2")) {
            assertThat(send(LOOPBACK, HttpRequest.POST("/admin/settings" + wrong))
                            .status()
                            .intValue())
                    .as(wrong)
                    .isEqualTo(400);
        }
    }

    @Test
    void raisesFeatureLevelOnceAllVotersSupportIt() {
        HttpResponse rejected = send(LOOPBACK, HttpRequest.POST("/admin/settings?feature-level=2"));
        assertThat(rejected.status().intValue()).isEqualTo(409);
        assertThat(json(rejected).path("error").asText())
                .isEqualTo(
                        "Cannot raise the feature level to 2, because these voters are down or do not support it: api-2, api-3. Start them with a version that supports it, or remove them");
        assertThat(metadata.submitted).isEmpty();

        metadata.voters = Set.of("api-1");
        HttpResponse raised = send(LOOPBACK, HttpRequest.POST("/admin/settings?feature-level=2"));
        assertThat(raised.status().intValue()).isEqualTo(200);
        assertThat(metadata.submitted).containsExactly(new Command.RaiseFeatureLevel(2));
    }
}
