package flare.harness;

import static flare.harness.RunningCommand.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import flare.testing.FreePorts;
import flare.testing.Seed;
import flare.util.Json;
import flare.util.io.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Grows one store as docs/growing.md describes, under a verified load. */
@Tag("slow")
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs the addresses in 127.0.0.0/8")
class GrowthTest {
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final Body ENCRYPTED = new Body(Seed.VALUE, 400_000);

    private final int firstPort = FreePorts.run(40);
    private final List<ServerProcess> machines = new CopyOnWriteArrayList<>();
    private final Set<Path> mounts = new HashSet<>();
    private final Ledger ledger = new Ledger();
    private final Writers writers = Writers.verifying(ledger, new int[] {100, 20_000, 600_000});
    private final ObjectClient client = new ObjectClient(() -> machines.stream()
            .filter(ServerProcess::isAlive)
            .findFirst()
            .orElse(machines.get(0))
            .object("/"));

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path root;

    @AfterEach
    void stop() throws IOException {
        machines.forEach(ServerProcess::kill);
        writers.stop();
        for (Path volume : mounts) {
            Programs.run("umount", "-l", volume.toString());
        }
    }

    @Test
    void aDirectoryBecomesAClusterThatSurvivesItsFirstMachine() throws IOException {
        ServerProcess first = startWithData(machine(1));
        first.kill();
        ServerProcess second = inCluster(machine(2), 1).start();
        inCluster(machine(3), 1).start();
        inCluster(first, 1).start();
        protect(second, 3, "node1.test, node2.test, node3.test count as one machine");
        awaitSurvivesMachine(second);

        for (ServerProcess machine : machines) {
            assertThat(run(machine, "repair status")).contains("heal");
            assertThat(run(machine, "status --all")).contains("heal");
            assertThat(run(machine, "reclaim")).contains("Deleted");
            assertThat(machine.log()).doesNotContain("Copy the file encryption-key");
        }

        RunningCommand trace =
                new RunningCommand(second, "trace --status 404 --for 5s").awaitOutput("Tracing node1.test");
        assertThat(client.get("missing")).isEmpty();
        assertThat(trace.awaitExit(0)).containsPattern("node1.test:\\d+  404 NoSuchKey  GetObject  object/missing");
        assertThat(Admin.get(second, "/admin/doctor").findValuesAsText("subject"))
                .contains("from node1.test to node2.test", "from node2.test to node3.test");
        assertThat(new RunningCommand(second, "machine retire node1").awaitExit(1))
                .contains("Only 2 machines would remain");

        first.kill();
        write();
        verifyAll();
    }

    @Test
    @Tag("full")
    void growsToFourMachinesWithKillsAndRetiresTheFirst() throws IOException {
        ServerProcess original = machine(1);
        Optional.ofNullable(System.getProperty("storm.old-classes")).ifPresent(original::classPath);
        startWithData(original).kill();
        ServerProcess first = machine(1).withDisks(6).start();
        machines.remove(original);
        restartAfter(first, "Adding Raft peer");
        protect(first, 6, "4+2 (auto)");
        assertThat(run(first, "status")).contains("4+2");
        write();

        first.kill();
        ServerProcess second = inCluster(machine(2), 2).start();
        ServerProcess third = inCluster(machine(3), 2).start();
        inCluster(first, 6).start();
        restartAfter(first, "Recorded the new addresses");
        restartAfter(second, "Adding Raft peer");
        protect(second, 10, "failure domain zone");
        awaitSurvivesMachine(second);

        inCluster(machine(4), 2).start().awaitReady();
        Admin.awaitUsableNodes(second, 12);
        run(second, "settings set coding=6+2");
        write();
        run(second, "settings set coding=auto");
        RunningCommand retire = new RunningCommand(third, "machine retire node1").awaitOutput("Waiting for the data");
        second.kill();
        second.start().awaitReady();
        retire.awaitOutput("Stop its server now");
        first.stop();
        retire.awaitExit(0);
        assertThat(run(second, "machine list")).doesNotContain("node1");
        awaitSurvivesMachine(second);

        third.kill();
        write();
        verifyAll();
    }

    @Test
    @Tag("full")
    void theFirstMachineRejoinsOnlyWithItsOwnStoreOrEmptyDisks() throws IOException {
        ServerProcess first = startWithData(machine(1));
        first.kill();
        ServerProcess second = inCluster(machine(2), 1).start();
        ServerProcess third = inCluster(machine(3), 1).start();
        inCluster(first, 1).start();
        protect(second, 3, "2+1 (auto)");
        awaitSurvivesMachine(second);
        writers.stop();

        first.kill();
        first.unsetEnvironment("FLARE_ADVERTISE");
        first.withoutArguments().withDisks(2).start().awaitExit(LIMIT);
        assertThat(first.log()).contains("has grown into a cluster with node2.test, node3.test");

        wipe(first);
        first.withoutArguments().withDisks(1).start().awaitReady().kill();
        inCluster(first, 1).start().awaitExit(LIMIT);
        assertThat(first.log()).contains("Both node1.test and node2.test already hold a store");

        wipe(first);
        first.start().awaitReady();
        awaitSurvivesMachine(second);
        assertThat(run(second, "raft status")).doesNotContain("api-1");
        third.kill();
        await().atMost(LIMIT).ignoreExceptions().until(() -> client.exists("encrypted"));
        verifyAll();
    }

    private static void wipe(ServerProcess machine) throws IOException {
        for (Path disk : machine.disks()) {
            Programs.run("find", disk.toString(), "-mindepth", "1", "-delete");
        }
        DurableFiles.deleteTree(machine.directory());
    }

    private ServerProcess machine(int number) throws IOException {
        String address = "127.0.0.1" + number;
        for (int disk = 1; disk <= (number == 1 ? 6 : 2); disk++) {
            mount(root.resolve("node" + number + "-disk" + disk));
        }
        Path hosts = root.resolve("hosts");
        Files.writeString(
                hosts, address + " node" + number + ".test\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        ServerProcess machine = new ServerProcess("node" + number, root.resolve("node" + number))
                .at(address, new ServerProcess.Ports(firstPort, firstPort + 1, firstPort + 2, firstPort + 28))
                .jvm("-Djdk.net.hosts.file=" + hosts)
                .set("flare.repair.interval", "500ms");
        machines.add(machine);
        return machine;
    }

    private void mount(Path volume) throws IOException {
        Files.createDirectories(volume);
        if (!mounts.contains(volume)) {
            try {
                Programs.run("mount", "-t", "tmpfs", "-o", "size=2g", "tmpfs", volume.toString());
            } catch (IOException e) {
                assumeTrue(false, "this host does not allow mounts: " + e.getMessage());
            }
            mounts.add(volume);
        }
    }

    private ServerProcess inCluster(ServerProcess machine, int disks) {
        return machine.withoutArguments()
                .environment("FLARE_CLUSTER_SECRET", Topology.SECRET)
                .environment("FLARE_ADVERTISE", machine.name() + ".test")
                .arguments(List.of("--peers", "node{1...3}.test"))
                .withDisks(disks);
    }

    private ServerProcess startWithData(ServerProcess server) throws IOException {
        server.withDisks(1).start().awaitReady();
        assertThat(client.send("PUT", "/object/encrypted", ENCRYPTED.bytes(), "x-amz-server-side-encryption", "AES256")
                        .statusCode())
                .isEqualTo(200);
        writers.start(2, Seed.VALUE, client);
        write();
        return server;
    }

    /** Runs the load at full speed for a moment. It continues slowly afterward. */
    private void write() {
        writers.throttle(false);
        ledger.awaitMore(30);
        writers.throttle(true);
    }

    private void protect(ServerProcess server, int nodes, String result) throws IOException {
        machines.forEach(ServerProcess::awaitReady);
        Admin.awaitUsableNodes(server, nodes);
        assertThat(run(server, "protect")).contains(result);
    }

    private static void restartAfter(ServerProcess server, String logged) {
        await().atMost(LIMIT).until(() -> server.log().contains(logged));
        server.kill();
        server.start();
    }

    /** The status counts these processes as one machine, so check that each has its disks and a minority of the votes. */
    private static void awaitSurvivesMachine(ServerProcess server) {
        await().atMost(LIMIT)
                .pollInterval(Duration.ofSeconds(1))
                .ignoreExceptionsInstanceOf(IOException.class)
                .untilAsserted(() -> {
                    JsonNode survives = Admin.status(server).path("survives");
                    assertThat(survives.path("disks").asInt())
                            .as("%s", survives)
                            .isPositive()
                            .isEqualTo(survives.path("normalDisks").asInt());
                    JsonNode all = Json.mapper().readTree(run(server, "machine list --json"));
                    int voters = all.findValues("voters").stream()
                            .mapToInt(JsonNode::asInt)
                            .sum();
                    assertThat(all).allSatisfy(machine -> {
                        assertThat(machine.path("usableDisks")).isEqualTo(machine.path("disks"));
                        assertThat(2 * machine.path("voters").asInt()).isLessThan(voters);
                    });
                });
    }

    private void verifyAll() throws IOException {
        writers.stop();
        assertThat(ledger.wrongReads()).isEmpty();
        for (String key : ledger.keys()) {
            assertThat(ledger.verify(key, client.get(key))).isEmpty();
        }
        assertThat(client.get("encrypted").map(ENCRYPTED::is)).contains(true);
    }
}
