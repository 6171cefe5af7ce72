package flare.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the commands for background work and consistency checks. */
@Tag("slow")
class WorkCommandsTest extends FlareCommandFixture {

    @Test
    void rebalances() {
        response = """
                {"state":"moving","nodes":[{"id":2,"bytes":31457280,"shareBytes":20971520},
                {"id":3,"bytes":0,"shareBytes":10485760},{"id":4,"bytes":0,"shareBytes":0}]}""";
        assertThat(run("rebalance", "status")).isZero();
        assertThat(out.toString())
                .contains("about 10.0 MiB left to move")
                .contains("150.0 %")
                .containsPattern("3 +0 bytes +10.0 MiB +0.0 %")
                .containsPattern("4 +0 bytes +0 bytes +-");

        response = "{\"state\":\"called_off\",\"nodes\":[]}";
        assertThat(run("rebalance", "cancel")).isZero();
        assertThat(out.toString()).contains("canceled until 'flare rebalance start'");
        assertThat(run("rebalance", "start")).isZero();
        assertThat(requests)
                .containsExactly(
                        "GET /admin/rebalance null",
                        "POST /admin/rebalance/cancel null",
                        "POST /admin/rebalance/start null");
        assertThat(run("rebalance")).isEqualTo(2);
    }

    @Test
    void reclaims() {
        response = """
                {"complete":false,"copiesDeleted":5,"orphansDeleted":2,"trashBytes":2048,"left":["node 3 does not answer"]}""";

        assertThat(run("reclaim")).isEqualTo(1);
        assertThat(out.toString())
                .contains("Deleted 5 copies", "Freed 2.0 KiB")
                .contains("Not reclaimed: node 3 does not answer");
    }

    @Test
    void showsPausesAndResumesRepair() {
        response = """
                {"state":"paused","lacking":7,"pulling":1,"freed":3,"workers":[{"name":"orphan-sweep","state":"idle",\
                "done":0,"left":0,"perSecond":0.0,"secondsLeft":null,"note":"stopped","alarm":"too many"}]}""";

        assertThat(run("repair", "status")).isZero();
        assertThat(out.toString())
                .contains("PAUSED until 'flare repair resume'")
                .contains("7 awaiting repair, 1 copy in flight, 3 awaiting deletion")
                .contains("ALARM: too many");
        assertThat(run("repair", "pause", "--json")).isZero();
        assertThat(run("repair", "resume")).isZero();
        assertThat(run("repair", "resume", "--orphans")).isZero();
        assertThat(requests)
                .containsExactly(
                        "GET /admin/repair null",
                        "POST /admin/repair/pause null",
                        "POST /admin/repair/resume null",
                        "POST /admin/repair/resume?orphans=true null");
    }

    @Test
    void showsScrubbing() {
        response = """
                {"state":"running","byHand":true,"pass":{"started":"2026-01-02T00:00:00Z","ended":null,"copies":5,\
                "bytes":5242880,"corrupt":1,"missing":2,"kept":1,"damaged":0,"unanswered":4},"last":\
                {"started":"2026-01-01T00:00:00Z","ended":"2026-01-01T01:00:00Z","copies":9,"bytes":9437184,"corrupt":0,\
                "missing":0,"kept":0,"damaged":0,"unanswered":0},"heldCopies":10,"heldBytes":10485760,\
                "bytesPerSecond":1048576,"next":null}""";

        assertThat(run("scrub", "status")).isZero();
        assertThat(out.toString())
                .contains("state     running, started manually")
                .contains("data      10 copies, 10.0 MiB; scrub rate 1.0 MiB/s")
                .contains(
                        "since 2026-01-02T00:00:00Z: 5 copies, 5.0 MiB; 1 corrupt, 2 missing, 1 bad but kept (no known good copy),"
                                + " 4 unreachable")
                .contains(
                        "last      2026-01-01T00:00:00Z to 2026-01-01T01:00:00Z: 9 copies, 9.0 MiB; 0 corrupt, 0 missing");
        assertThat(run("scrub", "start")).isZero();
        assertThat(run("scrub", "pause")).isZero();
        assertThat(run("scrub", "resume", "--json")).isZero();
        assertThat(requests)
                .containsExactly(
                        "GET /admin/scrub null",
                        "POST /admin/scrub/start null",
                        "POST /admin/scrub/pause null",
                        "POST /admin/scrub/resume null");
        response = response.replaceFirst("\"damaged\":0", "\"damaged\":1");
        assertThat(run("scrub", "status")).isEqualTo(1);
        assertThat(out.toString()).contains("1 CHUNKS WITHOUT A GOOD COPY");
    }

    @Test
    void showsAndPausesLifecycleExpiration() {
        response = """
                {"state":"expiring","buckets":3,"waiting":["photos","logs"],"midnight":"2026-01-02T00:00:00Z","last":\
                {"ended":"2026-01-01T00:05:00Z","objects":5,"noncurrent":4,"deleteMarkers":3,"uploads":2,"transitions":1}}""";
        assertThat(run("lifecycle", "status")).isZero();
        assertThat(out.toString())
                .contains("lifecycle expiring")
                .contains("buckets   3 with rules; pending: photos, logs")
                .contains("last run  ended 2026-01-01T00:05:00Z, expired 5 objects, 4 noncurrent versions,"
                        + " 3 delete markers, 2 uploads; transitioned 1 version");
        response = response.replace("\"midnight", "\"waitingBuckets\":3,\"midnight");
        assertThat(run("lifecycle", "status")).isZero();
        assertThat(out.toString()).contains("pending: photos, logs ... and 1 more bucket");
        response = response.replace("expiring", "paused").replaceFirst(",\"last\".*", "}");
        assertThat(run("lifecycle", "pause")).isZero();
        assertThat(out.toString()).contains("PAUSED until 'flare lifecycle resume'");
        assertThat(run("lifecycle", "resume")).isZero();
        assertThat(requests)
                .containsExactly(
                        "GET /admin/lifecycle null",
                        "GET /admin/lifecycle null",
                        "POST /admin/lifecycle/pause null",
                        "POST /admin/lifecycle/resume null");
    }

    @Test
    void waitsForRebalanceAndScrub() {
        String rebalance = "{\"state\":\"%s\",\"nodes\":[]}";
        responses.add(rebalance.formatted("moving"));
        responses.add(rebalance.formatted("moving"));
        response = rebalance.formatted("balanced");
        assertThat(run("rebalance", "start", "--wait")).isZero();
        assertThat(requests)
                .containsExactly(
                        "POST /admin/rebalance/start null",
                        "GET /admin/rebalance null",
                        "GET /admin/rebalance null",
                        "GET /admin/rebalance null");
        response = rebalance.formatted("called_off");
        assertThat(run("rebalance", "start", "--wait")).isEqualTo(1);

        String scrub = "{\"state\":\"%s\",\"manual\":true,\"heldCopies\":1,\"heldBytes\":1,\"bytesPerSecond\":1}";
        response = scrub.formatted("ordered");
        assertThat(run("scrub", "status")).isZero();
        assertThat(out.toString()).contains("state     starting").doesNotContain("ordered", "called_off");
        responses.add("{}");
        responses.add(scrub.formatted("ordered"));
        String last = "\"last\":{\"started\":\"a\",\"ended\":\"b\",\"copies\":9,\"unanswered\":%d},\"heldCopies\"";
        response = scrub.formatted("waiting").replace("\"heldCopies\"", last.formatted(0));
        assertThat(run("scrub", "start", "--wait")).isZero();
        assertThat(out.toString()).contains("state     waiting");
        response = scrub.formatted("waiting").replace("\"heldCopies\"", last.formatted(1));
        assertThat(run("scrub", "start", "--wait")).as("a copy was not read").isEqualTo(1);
    }

    @Test
    void waitsUntilADrainedNodeIsEmptyUnlessItsCopiesCantMove() {
        String empty = NODE.replace("\"copies\":12", "\"copies\":0");
        responses.addAll(List.of(NODE, "[" + NODE + "]", "[" + empty + "]"));
        response = empty;
        assertThat(run("node", "drain", "3", "--wait")).isZero();
        assertThat(out.toString()).contains("Node 3 is draining and holds 0 copies");
        responses.add(NODE);
        response = "[" + NODE.replace("\"copies\":12", "\"copies\":12,\"stuck\":\"too few nodes\"") + "]";
        assertThat(run("node", "drain", "3", "--wait")).isEqualTo(1);
        assertThat(err.toString()).contains("too few nodes");
    }

    @Test
    void showsFsckResult() {
        response = "{\"index\":9,\"rows\":70,\"problems\":0,\"first\":[]}";
        assertThat(run("fsck")).isZero();
        assertThat(requests).singleElement().asString().startsWith("POST /admin/fsck ");
        assertThat(out.toString()).isEqualTo("Checked 70 metadata rows up to log entry 9: no problems\n");
        response = "{\"index\":9,\"rows\":70,\"problems\":2,\"first\":[\"blobs: recorded are 3\"]}";
        assertThat(run("fsck")).isEqualTo(1);
        assertThat(out.toString())
                .endsWith("blobs: recorded are 3\nChecked 70 metadata rows up to log entry 9: 2 problems"
                        + " (the first 1 are shown)\n");
    }

    @Test
    void fsckFailsIfAPeerWasNotChecked() {
        response = "{\"index\":9,\"rows\":70,\"problems\":0,\"first\":[],\"peers\":[\"a\",\"b\"],"
                + "\"incomplete\":[\"peer c does not respond\"]}";
        assertThat(run("fsck")).isEqualTo(1);
        assertThat(out.toString()).contains("incomplete: peer c does not respond\n", "on 2 peers: no problems");
    }

    @Test
    void reportsErrorThatFollowsStatus200() {
        response = "\n\n{\"error\":\"the metadata can't be checked: row 7\"}";
        assertThat(run("fsck")).isEqualTo(1);
        assertThat(err.toString()).contains("the metadata can't be checked: row 7");
    }

    @Test
    void showsDiskComparison() {
        String line = """
                {"finished":%s,"error":%s,"chunks":8,"ofChunks":9,"copies":16,"onDisks":15,"inFlight":0,"missing":%d,"lost":0,\
                "doubtful":0,"orphans":2,"unlocated":0,"foreign":0,"notAsked":[%s],"first":["chunk 1/0: node 2 lacks its copy"],\
                "damaged":[{"bucket":"photos","key":"cat","version":"null","newest":true,"upload":null,"part":0}]}
                """;
        String begun = line.formatted("false", "null", 0, "");
        response = begun + line.formatted("true", "null", 1, "");
        assertThat(run("fsck", "--disks")).isEqualTo(1);
        assertThat(requests).singleElement().asString().startsWith("POST /admin/fsck/disks ");
        assertThat(out.toString())
                .startsWith("damaged: photos/cat (version null)\nchunk 1/0: node 2 lacks its copy\n"
                        + "Checked 8 chunks: 16 copies recorded")
                .contains("Missing copies: 1, lost stripes or chunks: 0\n")
                .contains("2 orphans")
                .doesNotContain("not counted", "Do not delete")
                .contains("flare fsck --disks --repair");

        response = begun + line.formatted("true", "null", 1, "").replace("\"lost\"", "\"repaired\":1,\"lost\"");
        assertThat(run("fsck", "--disks", "--repair")).isZero();
        assertThat(requests).last().asString().startsWith("POST /admin/fsck/disks/repair ");
        assertThat(out.toString()).endsWith("Queued for healing: 1 copy. See 'flare repair status'.\n");
        assertThat(run("fsck", "--repair")).isEqualTo(2);
        assertThat(err.toString()).contains("flare metadata import --repair");

        response = begun + line.formatted("true", "null", 0, "");
        assertThat(run("fsck", "--disks", "--json"))
                .as("orphans wait for the sweep")
                .isZero();
        assertThat(out.toString()).contains("\"orphans\" : 2");

        response = begun + line.formatted("true", "null", 0, "\"node 3 is lost\"");
        assertThat(run("fsck", "--disks")).isEqualTo(1);
        assertThat(out.toString())
                .contains("incomplete: node 3 is lost\n")
                .contains(
                        "lost stripes or chunks: 0\nThe check is incomplete: copies on nodes that could not be checked")
                .contains("Do not delete the damaged objects");

        response = begun.replace("cat", "dog") + line.formatted("true", "null", 1, "");
        assertThat(run("fsck", "--disks")).isEqualTo(1);
        assertThat(out.toString()).contains("damaged: photos/dog", "Damaged objects, versions and parts: 2");

        response = begun + line.formatted("false", "\"no leader\"", 0, "");
        assertThat(run("fsck", "--disks")).isEqualTo(1);
        assertThat(err.toString()).contains("failed after 8 chunks: no leader");
        assertThat(out.toString())
                .as("found before")
                .endsWith("damaged: photos/cat (version null)\nchunk 1/0: node 2 lacks its copy\n");

        response = begun;
        assertThat(run("fsck", "--disks")).isEqualTo(1);
        assertThat(err.toString()).contains("ended its response early");
    }

    @Test
    void showsDoctorFindingsAndExitsWith1OnFailure() {
        response = """
                {"verdict":"DEGRADED","summary":"failed checks: data node","worst":"FAIL","findings":[\
                {"check":"fsync","subject":"metadata in /x","severity":"OK","value":"1.00 ms","wayOut":null},\
                {"check":"data node","subject":"3 at u","severity":"FAIL","value":"does not answer","wayOut":"start it"}]}""";
        assertThat(run("doctor")).isEqualTo(1);
        assertThat(requests).singleElement().asString().startsWith("GET /admin/doctor?scope=cluster ");
        assertThat(out.toString()).isEqualTo("""
                        DEGRADED  failed checks: data node
                        FAIL  data node, 3 at u: does not answer
                              -> start it
                        2 checks, 1 passed
                        """);
        assertThat(run("doctor", "--all")).isEqualTo(1);
        assertThat(out.toString()).contains("OK    fsync, metadata in /x: 1.00 ms\n");
        response = response.replace("FAIL", "WARN");
        assertThat(run("doctor", "--json")).isZero();
        assertThat(out.toString()).contains("\"wayOut\" : \"start it\"");
    }
}
