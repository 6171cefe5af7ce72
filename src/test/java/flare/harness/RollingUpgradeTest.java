package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import flare.metadata.FeatureLevel;
import flare.testing.Results;
import flare.testing.Rounds;
import flare.testing.Seed;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Performs a rolling upgrade from an older build to this one under load, and rolls it back. The guarantees of
 * {@link RollingRestartTest} must hold throughout, and each build must read the other's data. Meanwhile, copies move
 * off a data node and back, so that the coordinators of both builds are exercised. After the upgrade is finished, the
 * older build must report that it is too old.
 */
class RollingUpgradeTest {

    private static final int CLIENTS = 4;
    private static final int WRITERS = 2;
    private static final int CHUNK_BYTES = 256 * 1024;
    /** The time for which each mix of builds runs under load. */
    private static final int MIXED_MILLIS = 3_000;

    private static final Duration LIMIT = Duration.ofMinutes(2);

    private final long seed = Seed.VALUE;
    private final Ledger ledger = new Ledger();

    @TempDir
    Path directory;

    @Tag("full")
    @Test
    void upgradesThreeMachines() throws Exception {
        upgradeAndRollBack(Topology.threeMachines(directory), " on three machines");
    }

    @Tag("full")
    @Test
    void upgradesSeparateRoles() throws Exception {
        upgradeAndRollBack(new Topology(directory, 3, 4, 2).set("flare.chunk-size", CHUNK_BYTES), "");
    }

    private void upgradeAndRollBack(Topology topology, String resultSuffix) throws IOException {
        String older = older();
        String newer = System.getProperty("java.class.path");
        try (topology) {
            topology.all().forEach(process -> process.classPath(older));
            topology.start();
            moveTo(newer, "upgrade" + resultSuffix, topology);
            for (int round = 0; round < Rounds.of(0, 1); round++) {
                moveTo(older, "way back" + resultSuffix, topology);
                moveTo(newer, "upgrade again" + resultSuffix, topology);
            }
            finish(topology, older);
        }
    }

    /**
     * The {@link NewerBuild} has commands, fields, values and faults that would halt the older build. While an older
     * process runs, they must be rejected, whichever node leads or receives the request.
     */
    @Tag("full")
    @Test
    void olderProcessNeverReceivesNewerFormats() throws Exception {
        String older = older();
        String newer = NewerBuild.in(directory.resolve("newer"));
        byte[] content = new byte[CHUNK_BYTES + 1];
        try (Topology topology = new Topology(directory, 3, 3, 2).set("flare.chunk-size", CHUNK_BYTES)) {
            topology.all().forEach(process -> process.classPath(older));
            topology.start();
            assertThat(client(topology.api(1)).put("kept", content)).isEqualTo(200);
            topology.restart(topology.api(1).classPath(newer));
            topology.restart(topology.api(2).classPath(newer));
            ServerProcess old = topology.api(3);
            for (ServerProcess leader : List.of(old, topology.api(1))) {
                transferLeadership(topology, leader);
                for (ServerProcess api : topology.apis()) {
                    assertThat(outcomes(api))
                            .as("%s, led by %s", api.name(), leader.name())
                            .isEqualTo(api == old ? "200 200 200 BucketNotEmpty" : "501 501 501 BucketNotEmpty");
                }
                // The leader removes the old copies.
                empty(topology, topology.data(leader == old ? 3 : 2));
                setState(topology, topology.data(leader == old ? 3 : 2), "active");
                // A restart makes the process read what it has stored.
                topology.restart(leader);
            }
            assertThat(topology.all()).allMatch(ServerProcess::isAlive);
            assertThat(client(old).get("kept")).hasValue(content);
            topology.restart(old.classPath(newer));
            raise(topology, NewerBuild.LEVEL);
            assertThat(outcomes(topology.api(1))).isEqualTo("200 200 200 Newer");
        }
    }

    static void transferLeadership(Topology topology, ServerProcess to) {
        // The request is rejected during an election, and while the peer is catching up after a restart.
        await().atMost(LIMIT)
                .pollInterval(Duration.ofSeconds(1))
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> {
                    Admin.post(topology.api(2), "/admin/raft/transfer?peer=" + to.name());
                    return Admin.leads(to);
                });
    }

    /** Returns the results of using a newer command, value and field, and the error from a rejected bucket deletion. */
    private static String outcomes(ServerProcess api) throws IOException {
        ObjectClient client = client(api);
        String versioning = "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>";
        String cors = "<CORSConfiguration><CORSRule><AllowedMethod>GET</AllowedMethod>"
                + "<AllowedOrigin>*</AllowedOrigin></CORSRule></CORSConfiguration>";
        String tags = "<Tagging><TagSet><Tag><Key>a</Key><Value>b</Value></Tag></TagSet></Tagging>";
        List<String> outcomes = new ArrayList<>();
        for (String[] put : List.of(
                new String[] {"/object?versioning", versioning},
                new String[] {"/object?cors", cors},
                new String[] {"/object/kept?tagging", tags})) {
            outcomes.add(Integer.toString(client.send("PUT", put[0], put[1].getBytes(StandardCharsets.UTF_8))
                    .statusCode()));
        }
        String refusal = client.send("DELETE", "/object", new byte[0]).body();
        outcomes.add(refusal.replaceFirst("(?s).*<Code>(\\w+)</Code>.*", "$1"));
        return String.join(" ", outcomes);
    }

    @Test
    @Tag("full")
    void aStartWithAWrongClockExpiresNothingAndCanBeRolledBack() throws IOException {
        assumeTrue(FakeClock.isInstalled(), "the package faketime is not installed");
        try (ServerProcess server = new ServerProcess("server", directory.resolve("server")).classPath(older())) {
            FakeClock clock = FakeClock.of(server);
            UnexpiredData.prepare(server);
            UnexpiredData data = new UnexpiredData(server.start().awaitReady());
            server.stop();

            clock.wrongBy(Duration.ofDays(400));
            server.classPath(System.getProperty("java.class.path")).start().awaitReady();
            assertThat(data.findLost()).isEmpty();
            clock.wrongBy(Duration.ZERO);
            await().atMost(Duration.ofMinutes(1))
                    .ignoreExceptions()
                    .until(() -> Admin.post(server, "/admin/metadata/reset-time")
                            .path("changed")
                            .asBoolean());
            server.kill();

            server.classPath(older()).start().awaitReady();
            assertThat(data.findLost()).isEmpty();
        }
    }

    static String older() {
        String older = System.getProperty("storm.old-classes", "");
        assumeTrue(!older.isEmpty(), "no older build is given: bin/upgrade makes one and runs this test");
        return older;
    }

    private static ObjectClient client(ServerProcess api) {
        return new ObjectClient(() -> api.object("/"));
    }

    private static void raise(Topology topology, int to) throws IOException {
        int level = Admin.get(topology.api(1), "/admin/settings")
                .path("featureLevel")
                .asInt();
        while (level < to) {
            level++;
            String raise = "/admin/settings?feature-level=" + level;
            // The request is rejected while an older process that did not shut down cleanly still counts as live.
            await().atMost(LIMIT)
                    .pollInterval(Duration.ofSeconds(1))
                    .ignoreExceptionsInstanceOf(IOException.class)
                    .until(() -> Admin.post(topology.api(1), raise) != null);
        }
    }

    private void finish(Topology topology, String older) throws IOException {
        raise(topology, FeatureLevel.SUPPORTED);
        if (!topology.datas().isEmpty()) {
            empty(topology, topology.data(4));
        }
        assertThat(KillStormTest.verifyAll(
                        ledger, new ObjectClient(() -> topology.api(2).object("/"))))
                .as("finished, seed %d", seed)
                .isEmpty();
        ServerProcess left = topology.api(3);
        left.stop();
        left.classPath(older).start();
        assertThat(left.awaitExit(LIMIT)).isNotZero();
        // Builds differ in the capitalization of this message.
        assertThat(left.logTail()).containsIgnoringCase("start a newer version on this node");
    }

    private static void empty(Topology topology, ServerProcess node) throws IOException {
        setState(topology, node, "draining");
        await().atMost(LIMIT)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> Admin.nodeOf(topology.api(1), node).path("copies").asLong() == 0);
    }

    private static void setState(Topology topology, ServerProcess node, String state) throws IOException {
        int id = Admin.nodeOf(topology.api(1), node).path("id").asInt();
        Admin.post(topology.api(1), "/admin/nodes/" + id + "/" + state);
    }

    /** Only the deployment with separate roles has a data node to spare. */
    private static void setStateOfSpareNode(Topology topology, String state) throws IOException {
        if (!topology.datas().isEmpty()) {
            setState(topology, topology.data(4), state);
        }
    }

    private void moveTo(String classPath, String what, Topology topology) throws IOException {
        List<ObjectClient> nodes = topology.apis().stream()
                .map(api -> new ObjectClient(() -> api.object("/")))
                .toList();
        try (RetryingClients clients = new RetryingClients(topology);
                Writers writers = Writers.verifying(ledger, Writers.sizesAround(CHUNK_BYTES))) {
            clients.start(CLIENTS, seed);
            writers.start(WRITERS, seed, topology.client());
            Sleep.millis(MIXED_MILLIS);
            boolean drained = false;
            for (ServerProcess process : topology.all()) {
                drained = !drained;
                setStateOfSpareNode(topology, drained ? "draining" : "active");
                process.stop();
                writers.throttle(true);
                clients.throttle(true);
                topology.start(process.classPath(classPath));
                writers.throttle(false);
                clients.throttle(false);
                Sleep.millis(MIXED_MILLIS);
            }
            setStateOfSpareNode(topology, "active");
            writers.stop();
            clients.stop();
            List<String> wrong = new ArrayList<>();
            for (ObjectClient node : nodes) {
                wrong.addAll(KillStormTest.verifyAll(ledger, node));
            }
            JsonNode metadata = Admin.post(topology.api(1), "/admin/fsck");
            Results.of("E8 " + what)
                    .with("seed", seed)
                    .with("processes", topology.all().size())
                    .with("clients", clients.summary())
                    .with("acknowledged", ledger.acknowledged())
                    .with("of unknown outcome", ledger.unknown())
                    .with("lost or torn", wrong.size())
                    .record();
            assertThat(clients.failures()).as("%s, seed %d", what, seed).isEmpty();
            assertThat(wrong).as("%s, seed %d", what, seed).isEmpty();
            assertThat(metadata.path("problems").asInt()).as("%s", metadata).isZero();
        }
    }
}
