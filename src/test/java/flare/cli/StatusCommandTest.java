package flare.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the status and space commands. */
class StatusCommandTest extends FlareCommandFixture {

    private static final Map<String, String> HEALTHY_FIELDS = Map.of(
            "verdict", "\"HEALTHY\"", "findings", "[]", "nodesWithVoters", "[]", "obstacles", "[]", "warnings", "[]");

    private static final String TOTALS = """
            {"counted":%s,"stored":{"objectBytes":2048,"olderBytes":1024,"uploadBytes":5,"blobBytes":4096,"deadBytes":7,\
            "heldBytes":940},"raw":{"totalBytes":10485760,"freeBytes":5242880,"reserveBytes":1024,"copyBytes":8192,\
            "freedCopies":2,"freedBytes":1000,"trashBytes":24,"unheardNodes":1},\
            "room":{"copies":2,"totalBytes":3145728,"freeBytes":2097152}}""";

    @Test
    void showsTheStatus() {
        response = status("""
                {"version":"0.1.0","cluster":{"id":"c","epoch":1,"featureLevel":1,"wantedCopies":3,"chunkBytes":8388608,\
                "placementStrategy":"round-robin"},"raft":{"peer":"api-1","leader":"api-1","term":3,"leading":true,\
                "appliedIndex":95,"committedIndex":96,"sessionLive":true},"nodes":[%s],"sessions":null,"counts":\
                {"objects":7,"blobs":7,"chunks":9,"deadBlobs":0,"freed":2,"pending":0,"repairs":4},"workers":\
                [{"name":"heal","state":"busy","done":1,"left":4,"perSecond":0.5,"secondsLeft":8,"note":"","alarm":null}],\
                "problem":null}""".formatted(NODE));

        assertThat(run("status")).isZero();
        assertThat(out.toString())
                .contains("cluster   c, copies 3, chunk size 8.0 MiB, round-robin")
                .contains("leader api-1, term 3, applied 95 of 96")
                .contains("7 objects, 9 chunks; 4 awaiting repair")
                .contains(
                        "3     draining  no      -     1.0     12      3.0 MiB  10 bytes  http://127.0.0.1:9002  full")
                .contains("heal    busy   1     4     0.5         8 s");
    }

    @Test
    void listsOnlyWorkersThatAreBusyWaitingPausedOrFailingUnlessAllAreRequested() {
        response = status("""
                {"version":"0.1.0","verdict":"HEALTHY","summary":"no failed checks","nodes":[],"workers":[
                {"name":"heal","state":"busy","note":""},
                {"name":"rebalance","state":"idle","note":"waiting for healing"},
                {"name":"scrub","state":"idle","note":"paused"},
                {"name":"events","state":"failing","note":""},
                {"name":"node-sync","state":"idle","note":"","alarm":"a wrong disk"},
                {"name":"lifecycle","state":"idle","note":"next pass at noon","routineNote":true},
                {"name":"reclaim","state":"done","note":""}]}""");

        assertThat(run("status")).isZero();
        assertThat(out.toString())
                .contains("heal", "rebalance", "scrub", "events", "node-sync")
                .doesNotContain("lifecycle", "reclaim")
                .contains("2 idle workers; --all shows them");

        for (String option : new String[] {"--all", "--json"}) {
            out.getBuffer().setLength(0);
            assertThat(run("status", option)).isZero();
            assertThat(out.toString()).contains("heal", "lifecycle", "reclaim").doesNotContain("idle workers");
        }
    }

    @Test
    void showsTheCodingSchemeAndTheRebuild() {
        response = status("""
                {"version":"0.1.0","cluster":{"id":"c","wantedCopies":3,"coding":"auto","codingScheme":"4+2",\
                "failureDomain":"zone"},"nodes":[%s],"survives":{"summary":"1 more disk: node 3 is unavailable"},\
                "stripes":{"bytesByScheme":{"4+2":4096,"2+2":2048},"parityBytes":4096,"missingShards":2},\
                "rebuild":{"doneBytes":1024,"totalBytes":4096,"bytesPerSecond":512,"secondsLeft":6},"workers":\
                [{"name":"heal","state":"busy","left":4,"perSecond":0.5,"secondsLeft":8,"note":""}]}""".formatted(NODE.replace("draining", "lost")));

        assertThat(run("status")).isZero();
        assertThat(out.toString())
                .contains("coding    4+2 (auto), failure domain zone, small objects in 3 copies; "
                        + "2.0 KiB stored as 2+2, 4.0 KiB stored as 4+2\n")
                .contains("survives  1 more disk: node 3 is unavailable\n")
                .contains("rebuild   1.0 KiB of 4.0 KiB, 512 bytes/s, ends in 6 s\n");
    }

    @Test
    void showsAWaitingAndAFinishedRebuild() {
        response = status("""
                {"version":"0.1.0","nodes":[],"rebuild":{"totalBytes":4096},"workers":[{"name":"heal",\
                "state":"idle","note":"no node"}]}""");
        assertThat(run("status")).isZero();
        assertThat(out.toString()).contains("rebuild   0 bytes of 4.0 KiB, waiting: no node\n");

        response = status("""
                {"version":"0.1.0","nodes":[],"workers":[],"rebuild":{"doneBytes":4096,"bytesPerSecond":8192,\
                "workedSeconds":1,"finishedAt":"2027-01-01T12:00:00Z"}}""");
        assertThat(run("status")).isZero();

        assertThat(out.toString()).contains("rebuild   finished at 2027-01-01T12:00:00Z: 4.0 KiB in 1 s, 8.0 KiB/s\n");

        response = response.replace("4096", "0");
        assertThat(run("status")).isZero();
        assertThat(out.toString()).contains("rebuild   finished at 2027-01-01T12:00:00Z\n");
    }

    @Test
    void showsTheFreeSpaceOfASharedDiskOnce() {
        String node = NODE.replace("\"id\":3", "\"id\":%d,\"volume\":\"%s\"");
        response = status("""
                {"version":"0.1.0","nodes":[%s,%s,%s],"workers":[]}""".formatted(node.formatted(1, "a"), node.formatted(2, "b"), node.formatted(3, "a")));

        assertThat(run("status")).isZero();
        assertThat(out.toString())
                .containsPattern("\n1 .* 10 bytes ")
                .containsPattern("\n2 .* 10 bytes ")
                .containsPattern("\n3 .* same disk as node 1 ");
    }

    @Test
    void showsTheCertificate() {
        response = status("""
                {"version":"0.1.0","nodes":[],"workers":[],"certificate":{"names":["a","*.a"],\
                "notAfter":"2027-01-01T00:00:00Z","expired":true,"problem":"x.key: damaged"},"problem":null}""");
        assertThat(run("status")).isZero();
        assertThat(out.toString())
                .contains(
                        "https     a, *.a, EXPIRED on 2027-01-01T00:00:00Z; the new certificate IS NOT SERVED: x.key: damaged");
    }

    @ParameterizedTest
    @CsvSource({"HEALTHY, 0", "DEGRADED, 0", "UNHEALTHY, 1", "UNKNOWN, 3"})
    void startsWithTheVerdictAndTheFindingsAndExitsAccordingly(String verdict, int exitCode) {
        response = status("""
                {"verdict":"%s","summary":"the reason","nodes":[],"workers":[],"findings":[\
                {"check":"ready","subject":"","severity":"FAIL","value":"no live session"},\
                {"check":"status","subject":"","severity":"WARN","value":"a single voter"}]}""".formatted(verdict));

        assertThat(run("status")).isEqualTo(exitCode);
        assertThat(out.toString())
                .matches("(?s)" + verdict
                        + " +the reason\nPROBLEM   ready: no live session\nWARNING   a single voter\n.*");
        assertThat(run("status", "--json")).isEqualTo(exitCode);
        assertThat(out.toString()).contains("\"summary\" : \"the reason\"");
    }

    @Test
    void failsOnAResponseWithoutAVerdict() {
        response = "{\"nodes\":[],\"workers\":[],\"findings\":[]}";

        assertThat(run("status")).isEqualTo(1);
        assertThat(err.toString()).contains("is not a Flare admin API");
    }

    /** Adds the fields of a healthy status that the JSON lacks. */
    private static String status(String json) {
        StringBuilder fields = new StringBuilder("{");
        HEALTHY_FIELDS.forEach((name, value) -> {
            if (!json.contains('"' + name + '"')) {
                fields.append('"' + name + "\":" + value + ",");
            }
        });
        return fields + json.substring(1);
    }

    private static String space(boolean counted) {
        return """
                {"totals":%s,"history":{},"nodes":[{"id":1,"copyBytes":8192,"freedCopies":2,"freedBytes":1000,"trashBytes":24,\
                "freeBytes":-1,"totalBytes":-1}],"buckets":[{"name":"photos","owner":"","objects":7,"bytes":2048,\
                "olderVersions":2,"olderBytes":1024,"uploads":1,"uploadBytes":5}],"next":"photos",\
                "waiting":["2 copies wait on node 1: they are being deleted now"]}""".formatted(TOTALS.formatted(counted));
    }

    @Test
    void showsSpaceUsage() {
        response = space(true);
        assertThat(run("space", "--after", "a b", "--limit", "7")).isZero();
        assertThat(requests.get(0)).startsWith("GET /admin/space?limit=7&after=a%20b ");
        assertThat(out.toString())
                .contains(
                        "stored    2.0 KiB in objects, 1.0 KiB in noncurrent versions, 5 bytes in incomplete uploads\n")
                .contains("940 bytes of unused ranges in partly referenced blobs; 7 bytes unreferenced\n")
                .contains("8.0 KiB in copies, 1000 bytes in 2 copies to be deleted, 24 bytes in the trash\n")
                .contains("5.0 MiB free of 10.0 MiB, including 1.0 KiB reserved; no report yet from 1 node\n")
                .contains("usable    2.0 MiB available of 3.0 MiB, with copies=2\n")
                .containsPattern("\n1 +8.0 KiB +1000 bytes +24 bytes +\\? +\\?\n")
                .containsPattern("\nphotos +7 +2.0 KiB +2 +1.0 KiB +1 +5 bytes\n")
                .contains("Continue with --after photos\n")
                .contains("PENDING   2 copies wait on node 1");
    }

    @Test
    void hidesSizesThatAreNotCountedYet() {
        response = space(false);
        assertThat(run("space")).isZero();
        assertThat(out.toString())
                .contains("stored    still being counted")
                .containsPattern("\nphotos +7 +\\? +2 +\\? +1 +\\?\n");
        response = status("""
                {"version":"0.1.0","raft":null,"nodes":[],"workers":[],"problem":null,"space":%s}""".formatted(TOTALS.formatted(true)));
        assertThat(run("status")).isZero();
        assertThat(out.toString())
                .contains("role      data only")
                .contains(
                        "space     3.0 KiB stored, 8.0 KiB on data nodes; 2.0 MiB available; 1.0 KiB being reclaimed");
    }

    @Test
    void predictsNoEndIfDataCannotBeRebuilt() {
        response = status("""
                {"version":"0.1.0","nodes":[],"verdict":"UNHEALTHY","rebuild":{"doneBytes":1024,\
                "totalBytes":4096,"bytesPerSecond":512,"secondsLeft":6},"workers":[{"name":"heal","state":"idle",\
                "left":4,"perSecond":0.5,"secondsLeft":8,"note":"","alarm":"some data cannot be rebuilt"}]}""");

        assertThat(run("status")).isEqualTo(1);
        assertThat(out.toString())
                .contains("ALARM: some data cannot be rebuilt\n")
                .contains("rebuild   1.0 KiB of 4.0 KiB, stopped")
                .doesNotContain("ends in", "bytes/s", "0.5", "8 s");
    }

    @Test
    void showsTheAgeOfTheLastBackupAndTheProgressOfTheNext() {
        response = status("""
                {"version":"0.1.0","nodes":[],"workers":[{"name":"backup","state":"busy","done":1024,"left":3072,\
                "perSecond":512,"note":""}],"backup":{"schedule":{"destination":"/nas","intervalSeconds":86400},\
                "lastGood":{"destination":"/nas","number":3,"time":"","ageSeconds":40},\
                "running":{"destination":"/nas","doneBytes":1024,"totalBytes":4096}}}""");

        assertThat(run("status")).isZero();
        assertThat(out.toString())
                .contains("backup    40 s old, at /nas, every 1 d; running: 1.0 KiB of 4.0 KiB", "3.0 KiB");
    }

    @Test
    void showsNoBackupLineIfTheStoreHasNoBackups() {
        response = status("""
                {"version":"0.1.0","nodes":[],"workers":[],"backup":{"rehearsal":false}}""");

        assertThat(run("status")).isZero();
        assertThat(out.toString()).doesNotContain("backup");
    }

    @Test
    void showsTheSizesOfTransitions() {
        response = status("""
                {"version":"0.1.0","nodes":[],"workers":[{"name":"transition","state":"busy","done":2048,"left":-1,\
                "perSecond":1024,"note":""}]}""");

        assertThat(run("status")).isZero();
        assertThat(out.toString()).containsPattern("2.0 KiB +\\? +1.0 KiB");
    }

    @Test
    void showsTheDirectoriesOfListedDisksAndTheSizesOfARecode() {
        response = status("""
                {"version":"0.1.0","nodes":[%s],"workers":[{"name":"recode","state":"busy","done":2048,"left":4096,\
                "perSecond":1024,"note":""}]}""".formatted(NODE.replace("\"id\":3", "\"id\":3,\"directory\":\"/mnt/disk3\"")));

        assertThat(run("status")).isZero();
        assertThat(out.toString()).contains("DIRECTORY", ":9002  /mnt/disk3  full", "2.0 KiB  4.0 KiB  1.0 KiB");
    }
}
