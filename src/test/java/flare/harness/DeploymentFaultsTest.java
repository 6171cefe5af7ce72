package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import flare.testing.Seed;
import flare.util.io.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs the same faults on each way to form the Raft group, as far as it claims to survive them, under verified load. */
@Tag("full")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class DeploymentFaultsTest {

    enum Deployment {
        DATA_DIR,
        ONE_DISK,
        DATA_DIRS,
        RAFT_PEERS,
        DISKS,
        DISKS_WITH_RAFT_PEERS,
        PEERS,
        METADATA_DIRS
    }

    private static final Duration LIMIT = Duration.ofMinutes(2);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private final Ledger ledger = new Ledger();

    @ParameterizedTest
    @EnumSource(Deployment.class)
    void losesNoAcknowledgedWrite(Deployment deployment) throws Exception {
        try (Topology topology = create(deployment)
                        .withFrequentSnapshots()
                        .set("flare.backup.schedule", "always")
                        .set("flare.backup.interval", "10s");
                Writers writers = Writers.verifying(ledger, new int[] {0, 100, 20_000, 600_000})) {
            writers.start(2, Seed.VALUE, topology.start().client());
            ledger.awaitMore(50);

            topology.all().forEach(ServerProcess::kill);
            topology.start();
            ledger.awaitMore(50);
            if (topology.api(1).disks().size() > 1) {
                loseTheLeadersDisk(topology, deployment);
            }
            if (topology.apis().size() > 1) {
                loseTheLeadersMachine(topology, deployment);
            }
            writers.stop();
            verify(topology);

            // A restore with flare.raft.peers needs other settings. MetadataRestoreTest covers it.
            if (topology.apis().size() == 1 || deployment == Deployment.PEERS) {
                restoreTheLatestBackup(topology, deployment);
                verify(topology);
            }
        }
    }

    private Topology create(Deployment deployment) throws IOException {
        return switch (deployment) {
            case DATA_DIR -> new Topology(List.of(server("a")));
            case ONE_DISK -> new Topology(List.of(server("a").withDisks(1)));
            case DATA_DIRS ->
                new Topology(List.of(
                        server("a").set("flare.data.dirs.0", Files.createDirectory(directory.resolve("chunks")))));
            case RAFT_PEERS ->
                withRaftPeers(server -> server.set("flare.data.nodes", 1).set("flare.copies", 3));
            case DISKS -> Topology.sixDisks(directory);
            case DISKS_WITH_RAFT_PEERS -> withRaftPeers(server -> server.withDisks(2));
            case PEERS -> Topology.threeMachines(directory);
            case METADATA_DIRS ->
                Topology.sixDisks(directory)
                        .set("flare.metadata-dirs", Files.createDirectory(directory.resolve("ssd")));
        };
    }

    private ServerProcess server(String name) {
        return new ServerProcess(name, directory.resolve(name)).withPortsForDisks(3);
    }

    private Topology withRaftPeers(UnaryOperator<ServerProcess> storage) {
        Topology topology = new Topology(
                Stream.of("a", "b", "c").map(this::server).map(storage).toList());
        topology.joinPeers();
        return topology.set("flare.cluster-secret", Topology.SECRET);
    }

    /** The disk vanishes while the server runs. A data disk then counts as replaced, and is rebuilt. */
    private void loseTheLeadersDisk(Topology topology, Deployment deployment) throws IOException {
        awaitVoters(topology, 5);
        Path disk = await().atMost(LIMIT)
                .ignoreExceptions()
                .until(
                        () -> Path.of(members(topology)
                                        .filter(peer ->
                                                peer.path("role").asText().equals("leader"))
                                        .findAny()
                                        .orElseThrow()
                                        .required("directory")
                                        .asText())
                                .resolveSibling(""),
                        found -> deployment != Deployment.METADATA_DIRS || found.endsWith("ssd"));
        Files.move(disk, directory.resolve("away"));
        ledger.awaitMore(100);
        awaitVoters(topology, 5);
        await().atMost(LIMIT)
                .pollInterval(Duration.ofSeconds(1))
                .ignoreExceptions()
                .until(() -> Admin.status(topology.api(1)).required("nodes").findParents("url").stream()
                        .allMatch(node -> node.path("usable").asBoolean()
                                || node.path("state").asText().equals("removed")));
    }

    /** The machine is killed, and returns without its metadata. */
    private void loseTheLeadersMachine(Topology topology, Deployment deployment) throws IOException {
        ServerProcess lost = topology.awaitLeader();
        lost.kill();
        ledger.awaitMore(100);
        for (Path disk : lost.disks()) {
            DurableFiles.deleteTree(disk.resolve("meta"));
        }
        if (deployment == Deployment.RAFT_PEERS) {
            topology.rejoinAsNewPeer(lost, "joined", topology.awaitLeader());
        } else {
            lost.start();
        }
        topology.awaitReady();
        awaitVoters(topology, deployment == Deployment.RAFT_PEERS ? 3 : 5);
        ledger.awaitMore(50);
    }

    private void restoreTheLatestBackup(Topology topology, Deployment deployment) throws IOException {
        ServerProcess first = topology.api(1);
        long backups = countBackups(first);
        // The first of the two may have begun before the last write.
        await().atMost(LIMIT).until(() -> countBackups(first) >= backups + 2);
        topology.all().forEach(ServerProcess::kill);
        for (ServerProcess server : topology.all()) {
            List<String> command = new ArrayList<>(
                    server.equals(first)
                            ? List.of(
                                    "import",
                                    "latest",
                                    "--replace",
                                    "--peer",
                                    (deployment == Deployment.PEERS ? "node1.test@node1.test:" : "api-1@127.0.0.1:")
                                            + first.ports().raft())
                            : List.of("set-aside", "--confirm"));
            if (server.disks().contains(server.directory())) {
                command.add("--dir");
            }
            server.disks().forEach(disk -> command.add(disk.toString()));
            command.addAll(
                    0,
                    List.of(
                            Path.of(System.getProperty("java.home"), "bin", "java")
                                    .toString(),
                            "-XX:TieredStopAtLevel=1",
                            "-Dflare.data-dir=" + server.directory(),
                            "-cp",
                            SharedClasses.ofThisBuild().classPath(),
                            "flare.Flare",
                            "metadata"));
            assertThat(Programs.run(command.toArray(String[]::new))).contains("retired");
        }
        topology.start();
    }

    private static long countBackups(ServerProcess server) throws IOException {
        return server.log()
                .lines()
                .filter(line -> line.contains("Backed up the metadata"))
                .count();
    }

    private static void awaitVoters(Topology topology, int count) {
        await().atMost(LIMIT)
                .pollInterval(Duration.ofSeconds(1))
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(members(topology)
                                .filter(peer -> peer.path("voter").asBoolean())
                                .map(peer -> peer.path("role").asText()))
                        .hasSize(count)
                        .containsOnly("leader", "follower"));
    }

    private static Stream<JsonNode> members(Topology topology) throws IOException {
        return Admin.get(topology.api(1), "/admin/raft").findParents("role").stream();
    }

    private void verify(Topology topology) {
        ObjectClient client = topology.client();
        for (String key : ledger.keys()) {
            await(key).pollDelay(Duration.ZERO).until(() -> ledger.readBack(key, client));
        }
        assertThat(ledger.wrongReads()).isEmpty();
    }
}
