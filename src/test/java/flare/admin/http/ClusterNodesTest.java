package flare.admin.http;

import static org.assertj.core.api.Assertions.assertThat;

import flare.admin.json.NodeHealth;
import flare.metadata.Command;
import flare.metadata.Query;
import flare.metadata.WorkerCursor;
import flare.model.DiskClass;
import flare.model.NodeId;
import flare.model.NodeState;
import flare.model.layout.Coding;
import flare.model.layout.CodingPolicy;
import flare.model.layout.FailureDomain;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.junit.jupiter.api.Test;

/** Tests state changes of data nodes, and the safeguards against likely mistakes. */
class ClusterNodesTest extends AdminPortFixture {

    private static final NodeId NODE = new NodeId(2);

    @Test
    void movesANodeToAnotherState() {
        health.set(2, healthy(3));

        HttpResponse response = setState("draining");

        assertThat(response.status().intValue()).isEqualTo(200);
        assertThat(json(response).path("id").asInt()).isEqualTo(2);
        assertThat(metadata.submitted).containsExactly(new Command.SetNodeState(NODE, NodeState.DRAINING));
    }

    @Test
    void rejectsUnforcedDrainThatWouldStopWrites() {
        HttpResponse rejected = setState("draining");

        assertThat(rejected.status().intValue()).isEqualTo(409);
        assertThat(json(rejected).path("error").asText())
                .startsWith(
                        "Cannot drain node 2: a write needs 2 usable data nodes, and only 1 would remain. Add a node");
        assertThat(metadata.submitted).isEmpty();
        assertThat(setState("draining?force=true").status().intValue()).isEqualTo(200);
    }

    @Test
    void drainsUnusableNode() {
        health.set(
                1,
                new NodeHealth(
                        NODE,
                        false,
                        true,
                        "its disk failed",
                        "",
                        50,
                        100,
                        20,
                        3,
                        "",
                        "",
                        Optional.empty(),
                        DiskClass.DEFAULT));

        assertThat(setState("draining").status().intValue()).isEqualTo(200);
    }

    @Test
    void reportsDrainThatNeedsAnotherNode() {
        health.set(2, healthy(3));

        assertThat(json(setState("draining")).path("stuck").asText())
                .isEqualTo("the drain cannot finish: it needs 3 active nodes, one per copy, but the"
                        + " cluster has 2. Add a node");
        assertThat(json(setState("active")).path("stuck").isNull()).isTrue();
    }

    @Test
    void reportsDrainThatCannotMoveStoredStripes() {
        metadata.nodes = 4;
        health.set(2, healthy(3));
        assertThat(json(setState("draining")).path("stuck").isNull()).isTrue();

        metadata.stripes = new Query.StripeCounts(Map.of(new Coding(2, 2), 8L), 8, 0, Map.of(2, 1L));

        assertThat(json(setState("draining")).path("stuck").asText())
                .contains("full 2+2 stripes: they need 4 active nodes, one per shard, but the cluster has 3");
    }

    @Test
    void rejectsDrainThatStoredStripesWouldBlockAlthoughCodingIsOff() {
        metadata.nodes = 4;
        health.set(2, healthy(3));
        metadata.stripes = new Query.StripeCounts(Map.of(new Coding(2, 2), 8L), 8, 0, Map.of(2, 1L));

        assertThat(json(setState("draining")).path("error").asText())
                .contains("the stored 2+2 stripes need 4 active nodes", "Add a node first")
                .contains("flare recode start");
        assertThat(metadata.submitted).isEmpty();

        metadata.nodes = 5;
        assertThat(setState("draining").status().intValue()).isEqualTo(200);
    }

    @Test
    void suggestsARecodeIfTheStoredStripesDoNotFit() {
        metadata.nodes = 4;
        health.set(2, healthy(3));
        metadata.setCoding(3, new CodingPolicy(Optional.of(new Coding(2, 2)), true, FailureDomain.DISK));
        metadata.stripes = new Query.StripeCounts(Map.of(new Coding(2, 1), 8L), 4, 0, Map.of(1, 1L));
        assertThat(json(setState("draining")).path("error").asText()).contains("set a narrower scheme");

        metadata.stripes = new Query.StripeCounts(Map.of(new Coding(2, 2), 8L), 8, 0, Map.of(2, 1L));
        assertThat(json(setState("draining")).path("error").asText())
                .contains("repeat the drain before coding=auto widens the scheme")
                .contains("flare recode start");
    }

    @Test
    void marksReadableNodeLostOnlyWhenForced() {
        metadata.states.put(NODE, NodeState.DRAINING);
        health.set(
                1,
                new NodeHealth(
                        NODE,
                        false,
                        true,
                        "draining",
                        "",
                        50,
                        100,
                        20,
                        3,
                        "",
                        "",
                        Optional.empty(),
                        DiskClass.DEFAULT));

        HttpResponse rejected = setState("lost");

        assertThat(rejected.status().intValue()).isEqualTo(409);
        assertThat(json(rejected).path("error").asText())
                .startsWith("Node 2 at http://127.0.0.1:9002 is responding, and its 200 copies are readable")
                .contains("'flare node drain 2'", "--force");
        assertThat(metadata.submitted).isEmpty();
        assertThat(setState("lost?force=true").status().intValue()).isEqualTo(200);
        assertThat(metadata.submitted).containsExactly(new Command.SetNodeState(NODE, NodeState.LOST));
    }

    @Test
    void marksUnresponsiveNodeLostWithoutForce() {
        health.set(
                1,
                new NodeHealth(
                        NODE,
                        false,
                        false,
                        "gave no answer",
                        "",
                        50,
                        100,
                        20,
                        3,
                        "",
                        "",
                        Optional.empty(),
                        DiskClass.DEFAULT));

        assertThat(setState("lost").status().intValue()).isEqualTo(200);
        assertThat(metadata.submitted).containsExactly(new Command.MarkLost(NODE, OptionalLong.empty()));
    }

    @Test
    void recordsThatAnOperatorMarkedAReplacedNodeLost() {
        WorkerCursor cursor = WorkerCursor.ofNodes(Set.of(NODE));
        metadata.cursors.put(WorkerCursor.REPLACED_DISKS, cursor);

        assertThat(setState("lost?force=true").status().intValue()).isEqualTo(200);
        assertThat(metadata.submitted).endsWith(new Command.SaveCursor(WorkerCursor.REPLACED_LOST, cursor, 3));
    }

    @Test
    void rejectsRemovalThatWouldStopRepair() {
        metadata.states.put(new NodeId(1), NodeState.LOST);

        HttpResponse rejected = setState("removed");

        assertThat(rejected.status().intValue()).isEqualTo(409);
        assertThat(json(rejected).path("error").asText())
                .startsWith("Cannot remove node 2: 1 of the remaining 2 nodes is lost and still has copies");
    }

    private HttpResponse setState(String state) {
        return send(LOOPBACK, HttpRequest.POST("/admin/nodes/" + NODE + "/" + state));
    }
}
