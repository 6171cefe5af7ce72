package flare.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests the node, raft and settings commands. */
class MemberCommandsTest extends FlareCommandFixture {

    @Test
    void listsNodes() {
        response = "[" + NODE + "]";

        assertThat(run("node", "list")).isZero();
        assertThat(requests).containsExactly("GET /admin/nodes null");
        assertThat(out.toString()).startsWith("NODE  STATE").containsPattern("\n3 +draining +no +- +1.0 +12 ");
        response = response.replace("\"zone\":\"\",\"weight\":1.0", "\"zone\":\"rack-2\",\"weight\":2.5");
        assertThat(run("node", "list")).isZero();
        assertThat(out.toString()).containsPattern("\n3 +draining +no +rack-2 +2.5 +12 ");
    }

    @Test
    void showsSlowNode() {
        response = "["
                + NODE.replace("\"usable\":false", "\"usable\":true")
                        .replace("\"reason\":\"full\"", "\"reason\":null,\"lags\":\"reads and writes\"")
                + "]";
        assertThat(run("node", "list")).isZero();
        assertThat(out.toString()).contains("  slow reads and writes; other nodes are preferred");
    }

    @Test
    void addsNodeAndSetsZone() {
        response = """
                {"id":4,"uuid":"u","url":"http://h:9003","zone":"r 1","weight":2.5,"state":"active","usable":false,
                "reason":null,"copies":0,"bytes":0,"freeBytes":-1,"totalBytes":-1}""";
        assertThat(run("node", "add", "http://h:9003", "--zone", "r 1", "--weight", "2.5"))
                .isZero();
        assertThat(out.toString())
                .isEqualToNormalizingNewlines("Node 4 at http://h:9003 is active in zone r 1, weight 2.5\n");
        assertThat(run("node", "add", "http://h:9003")).isZero();
        assertThat(run("node", "set", "4", "--zone", "")).isZero();
        assertThat(run("node", "undrain", "4")).isZero();
        assertThat(requests)
                .containsExactly(
                        "POST /admin/nodes/add?url=http%3A%2F%2Fh%3A9003&zone=r%201&weight=2.5 null",
                        "POST /admin/nodes/add?url=http%3A%2F%2Fh%3A9003&zone= null",
                        "POST /admin/nodes/4/place?zone= null",
                        "POST /admin/nodes/4/active null");
        assertThat(run("node", "set", "4")).isEqualTo(2);
        assertThat(err.toString()).contains("Specify --zone, --weight or both");
    }

    @Test
    void drainsNodeAndSendsToken() {
        response = NODE;

        assertThat(run("node", "drain", "3", "--token", "swordfish")).isZero();
        assertThat(requests).containsExactly("POST /admin/nodes/3/draining Bearer swordfish");
        assertThat(out.toString())
                .isEqualToNormalizingNewlines(
                        "Node 3 is draining and holds 12 copies."
                                + " Follow the progress with 'flare status', and run 'flare node remove 3' when the node is empty.\n");
    }

    @Test
    void warnsWhenDrainCannotFinish() {
        response = NODE.replace("\"reason\":\"full\"", "\"reason\":\"full\",\"stuck\":\"3 copies need as many nodes\"");

        assertThat(run("node", "drain", "3", "--force")).isZero();
        assertThat(requests).containsExactly("POST /admin/nodes/3/draining?force=true null");
        assertThat(out.toString()).endsWith("when the node is empty.\nWARNING   3 copies need as many nodes\n");
        response = "[" + response + "]";
        assertThat(run("node", "list")).isZero();
        assertThat(out.toString()).endsWith("  full; 3 copies need as many nodes\n");
    }

    @Test
    void marksNodeAsLost() {
        response = NODE;

        assertThat(run("node", "lost", "3")).isZero();
        assertThat(run("node", "lost", "3", "--force")).isZero();
        assertThat(requests)
                .containsExactly("POST /admin/nodes/3/lost null", "POST /admin/nodes/3/lost?force=true null");
    }

    @Test
    void replacesRaftPeerAndListsPeers() {
        response = """
                [{"id":"api-4-0a1b2c3d","address":"h:8010","role":"follower","voter":true,"term":3,"committedIndex":9,\
                "appliedIndex":8,"lag":1},{"id":"api-2","address":"g:8010","role":"unreachable","voter":true,"term":-1,\
                "committedIndex":-1,"appliedIndex":-1,"lag":-1}]""";

        assertThat(run("raft", "add", "api-4", "api-5", "--replace", "api-1", "--even"))
                .isZero();
        assertThat(requests).containsExactly("POST /admin/raft/add?peer=api-4&peer=api-5&even=true&replace=api-1 null");
        assertThat(out.toString())
                .contains("api-4-0a1b2c3d  follower     yes    h:8010   3     9          8        1")
                .contains("api-2           unreachable  yes    g:8010   ?     ?          ?        ?");
    }

    @Test
    void transfersLeadershipToAnyPeer() {
        response = "[]";

        assertThat(run("raft", "transfer")).isZero();
        assertThat(requests).containsExactly("POST /admin/raft/transfer null");
    }

    @Test
    void changesTheClustersSettings() {
        response = """
                {"id":"c","epoch":1,"featureLevel":1,"wantedCopies":3,"chunkBytes":8388608,"placementStrategy":"round-robin",\
                "coding":"off","failureDomain":"disk"}""";
        assertThat(run("settings", "show")).isZero();
        assertThat(out.toString())
                .contains("copies          3")
                .contains("coding          off")
                .contains("chunk size      8.0 MiB")
                .contains("feature level   1");
        assertThat(run("settings", "set", "copies=3", "strategy=round-robin")).isZero();
        assertThat(requests)
                .containsExactly("GET /admin/settings null", "POST /admin/settings?copies=3&strategy=round-robin null");
        assertThat(run("settings", "set", "copies")).isEqualTo(2);
        assertThat(run("settings", "set")).isEqualTo(2);

        response = """
                {"id":"c","placementStrategy":"round-robin","coding":"auto","failureDomain":"disk","warning":"More copies."}""";
        assertThat(run("settings", "set", "coding=auto", "--force")).isZero();
        assertThat(requests).endsWith("POST /admin/settings?coding=auto&force=true null");
        assertThat(out.toString()).contains("Warning: More copies.");
    }
}
