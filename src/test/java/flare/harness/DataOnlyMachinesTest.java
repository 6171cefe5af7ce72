package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import flare.cli.common.ExitCode;
import flare.testing.FreePorts;
import flare.testing.Seed;
import flare.util.io.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Three full machines and data-only ones, each a process with its own loopback address and the same variables. */
@Tag("slow")
@EnabledOnOs(OS.LINUX)
class DataOnlyMachinesTest {

    private static final int FULL = 3;
    private static final int DATA_ONLY = Integer.getInteger("storm.data-only-machines", 9);
    private static final int PORTS = 20;
    private static final int DATA_PORT_OFFSET = 16;
    private static final int MEASURED_WRITES = 50;
    private static final Duration WRITE_PERIOD = Duration.ofMillis(500);
    private static final int[] SIZES = {1, 70_000, 600_000};
    private static final Duration LIMIT = Duration.ofMinutes(4);
    private static final Pattern SOCKET_BYTES = Pattern.compile("bytes_(?:sent|received):(\\d+)");

    private final int firstPort = FreePorts.run(PORTS);
    private final ServerProcess.Ports ports =
            new ServerProcess.Ports(firstPort, firstPort + 1, firstPort + 2, firstPort + DATA_PORT_OFFSET);
    private final List<ServerProcess> machines = new ArrayList<>();
    private final Ledger ledger = new Ledger();

    @TempDir
    Path root;

    @BeforeEach
    void publishNames() throws IOException {
        Files.write(
                root.resolve("hosts"),
                IntStream.rangeClosed(1, FULL + DATA_ONLY)
                        .mapToObj(number -> "127.0.0." + number + " node" + number + ".test")
                        .toList());
    }

    @AfterEach
    void stop() throws IOException {
        machines.forEach(ServerProcess::kill);
        for (ServerProcess machine : machines) {
            Files.writeString(Path.of("target", "DataOnlyMachinesTest-" + machine.name() + ".log"), machine.log());
        }
    }

    @Test
    void joinsAClusterThatStartsLaterAndRetires() throws IOException {
        ServerProcess data = prepare(4, 2).arguments(List.of("--data-only")).start();
        awaitLog(data, "node1.test, node2.test, node3.test: no response on the admin port");
        assertThat(data.isReady()).isFalse();
        ServerProcess first = startFullMachines().getFirst();
        data.awaitReady();
        Admin.awaitUsableNodes(first, FULL + 2);
        write(first, "object", 8);

        assertThat(nodesOn(first, data))
                .hasSize(2)
                .allMatch(node -> node.path("zone").asText().equals(data.name()));
        assertThat(sumCopies(first, data)).isPositive();
        assertThat(RunningCommand.run(first, "machine list")).containsPattern("node4.test .* 0 +data only");
        assertThat(RunningCommand.run(data, "status")).contains("HEALTHY", "data only");
        assertThat(new RunningCommand(data, "machine list").awaitExit(1))
                .contains("a machine with metadata: node1.test");
        // The command reports another reason while a voter responds slowly.
        eventually(() -> assertThat(new RunningCommand(first, "machine retire node3").awaitExit(1))
                .contains("Only 2 machines with metadata would remain"));
        assertHoldsOnlyData(data);

        assertThat(RunningCommand.run(first, "machine retire node4")).contains("is retired. Stop its server");
        data.kill();
        verifyAll(first);
    }

    @Test
    @Tag("full")
    void mistakesAreExplainedAndChangedDisksAreUsed() throws IOException {
        List<ServerProcess> full = startFullMachines();
        ServerProcess first = full.getFirst();
        ServerProcess data = prepareDataOnly(4, 1)
                .environment("FLARE_CLUSTER_SECRET", "another-secret-another-secret-another")
                .start();
        awaitLog(data, "the cluster secret is different");
        assertThat(new RunningCommand(data, "doctor").awaitExit(1)).contains("the cluster secret is different");
        data.kill();
        data.environment("FLARE_CLUSTER_SECRET", Topology.SECRET).start().awaitReady();
        Admin.awaitUsableNodes(first, FULL + 1);
        write(first, "object", 12);

        // The new disk comes first, so the old one moves to a port that the cluster does not know.
        data.stop();
        data.withoutArguments()
                .arguments(List.of(disk(data, 2).toString(), disk(data, 1).toString()))
                .start()
                .awaitReady();
        Admin.awaitUsableNodes(first, FULL + 2);

        JsonNode replaced = nodesOn(first, data).getFirst();
        assertThat(replaced.path("copies").asLong()).isPositive();
        Files.move(disk(data, 1), root.resolve("failed-disk"));
        Files.createDirectory(disk(data, 1));
        eventually(() -> assertThat(nodesOn(first, data))
                .filteredOn(node -> node.path("usable").asBoolean())
                .hasSize(2)
                .noneMatch(node -> node.path("id").equals(replaced.path("id"))));
        awaitRepaired(first);

        ServerProcess third = full.getLast();
        third.stop();
        third.environment("FLARE_DATA_ONLY", "true").start();
        assertThat(third.awaitExit(LIMIT)).isEqualTo(ExitCode.MISCONFIGURED);
        assertThat(third.log()).contains("node3.test, is in flare.peers");
        third.environment("FLARE_PEERS", "node{1...2}.test").start();
        assertThat(third.awaitExit(LIMIT)).isEqualTo(ExitCode.MISCONFIGURED);
        assertThat(third.log()).contains(disk(third, 1) + " holds metadata");
        third.environment("FLARE_DATA_ONLY", "false").start().awaitReady();
        verifyAll(third);

        // Without the option, the machine keeps its data and gets the metadata.
        data.stop();
        data.environment("FLARE_DATA_ONLY", "false").start().awaitReady();
        verifyAll(data);
    }

    @Test
    @Tag("full")
    void manyMachinesAddNoRaftTrafficAndSurviveALossUnderLoad() throws Exception {
        List<ServerProcess> full = startFullMachines();
        ServerProcess first = full.getFirst();
        // Moving data would add log entries of its own.
        RunningCommand.run(first, "rebalance cancel");
        write(first, "warm", 10);
        long aloneBytes = measureRaftBytesPerWrite(first, "alone");
        List<ServerProcess> data = IntStream.rangeClosed(FULL + 1, FULL + DATA_ONLY)
                .mapToObj(number -> prepareDataOnly(number, 1).start().awaitReady())
                .toList();
        Admin.awaitUsableNodes(first, FULL + DATA_ONLY);
        write(first, "warm-again", 3 * DATA_ONLY);
        awaitRepaired(first);
        long joinedBytes = measureRaftBytesPerWrite(first, "joined");
        assertThat(Admin.get(first, "/admin/raft")).hasSize(FULL);
        RunningCommand.run(first, "rebalance start");

        ServerProcess lost = data.getFirst();
        ServerProcess retired = data.getLast();
        try (Writers writers = Writers.verifying(ledger, SIZES)) {
            writers.start(2, Seed.VALUE, client(full.get(1)));
            ledger.awaitMore(30);
            for (ServerProcess machine : data) {
                assertThat(sumCopies(first, machine)).as(machine.name()).isPositive();
                assertHoldsOnlyData(machine);
            }
            lost.kill();
            DurableFiles.deleteTree(lost.directory());
            ledger.awaitMore(10);
            RunningCommand.run(
                    first, "node lost " + nodesOn(first, lost).getFirst().path("id"));
            eventually(() -> assertThat(sumCopies(first, lost)).isZero());
            RunningCommand.run(first, "machine retire " + lost.name());
            RunningCommand.run(first, "machine retire " + retired.name());
            retired.stop();
            ledger.awaitMore(10);
        }
        assertThat(ledger.wrongReads()).isEmpty();
        awaitRepaired(first);
        assertThat(RunningCommand.run(first, "machine list")).doesNotContain(lost.name(), retired.name());
        RunningCommand.run(first, "fsck --disks");
        awaitLog(retired.start(), "this machine was retired");

        data.get(1).kill();
        verifyAll(first);
        assertThat(joinedBytes).isBetween(1L, aloneBytes * 5 / 4);
    }

    /**
     * Counts the bytes on all Raft connections in both directions. The writes follow a fixed schedule, because heartbeats
     * and background work depend on the time.
     */
    @SuppressWarnings("SystemOut") // measurement
    private long measureRaftBytesPerWrite(ServerProcess server, String prefix) throws Exception {
        long firstIndex = Admin.status(server).at("/raft/appliedIndex").asLong();
        long before = countRaftBytes();
        long startNanos = System.nanoTime();
        for (int number = 1; number <= MEASURED_WRITES; number++) {
            put(server, prefix + number, 70_000);
            Sleep.millis(Math.max(
                    0,
                    WRITE_PERIOD
                            .multipliedBy(number)
                            .minusNanos(System.nanoTime() - startNanos)
                            .toMillis()));
        }
        long bytes = (countRaftBytes() - before) / MEASURED_WRITES;
        Duration took = Duration.ofNanos(System.nanoTime() - startNanos);
        long entries = Admin.status(server).at("/raft/appliedIndex").asLong() - firstIndex;
        System.out.println(prefix + ": " + bytes + " Raft bytes per write, " + entries + " log entries in " + took);
        return bytes;
    }

    private long countRaftBytes() throws Exception {
        String filter = "dport >= :" + ports.raft() + " and dport < :" + ports.data();
        Process sockets = new ProcessBuilder("ss", "-tinH", filter).start();
        String output = new String(sockets.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(sockets.waitFor()).isZero();
        return SOCKET_BYTES
                .matcher(output)
                .results()
                .mapToLong(bytes -> Long.parseLong(bytes.group(1)))
                .sum();
    }

    private List<ServerProcess> startFullMachines() {
        List<ServerProcess> full = IntStream.rangeClosed(1, FULL)
                .mapToObj(number -> prepare(number, 1).start())
                .toList();
        full.forEach(ServerProcess::awaitReady);
        return full;
    }

    private ServerProcess prepareDataOnly(int number, int disks) {
        return prepare(number, disks).environment("FLARE_DATA_ONLY", "true").jvm("-Xmx128m");
    }

    private ServerProcess prepare(int number, int disks) {
        String name = "node" + number + ".test";
        Path directory = root.resolve(name);
        ServerProcess machine = new ServerProcess(name, directory)
                .at("127.0.0." + number, ports)
                .jvm("-Djdk.net.hosts.file=" + root.resolve("hosts"))
                .set("flare.repair.interval", "1s")
                .set("flare.raft.read-timeout", "30s")
                .set("flare.health.timeout", "30s")
                .environment("FLARE_REQUIRE_MOUNTS", "false")
                .environment("FLARE_PEERS", "node{1...3}.test")
                .environment("FLARE_ADVERTISE", name)
                .environment("FLARE_CLUSTER_SECRET", Topology.SECRET)
                .arguments(List.of(directory + "/disk{1..." + disks + "}"));
        machines.add(machine);
        return machine;
    }

    private static Path disk(ServerProcess machine, int number) {
        return machine.directory().resolve("disk" + number);
    }

    private static void assertHoldsOnlyData(ServerProcess machine) throws IOException {
        for (Path directory : List.of(machine.directory(), disk(machine, 1))) {
            try (Stream<Path> files = Files.list(directory)) {
                assertThat(files.map(file -> file.getFileName().toString()))
                        .isNotEmpty()
                        .noneMatch(name -> name.equals("meta") || name.startsWith("encryption-key"));
            }
        }
    }

    private static List<JsonNode> nodesOn(ServerProcess server, ServerProcess machine) throws IOException {
        return Admin.get(server, "/admin/nodes").findParents("url").stream()
                .filter(node -> node.path("url").asText().contains("//" + machine.name() + ":"))
                .toList();
    }

    private static long sumCopies(ServerProcess server, ServerProcess machine) throws IOException {
        return nodesOn(server, machine).stream()
                .mapToLong(node -> node.path("copies").asLong())
                .sum();
    }

    private static void awaitRepaired(ServerProcess server) {
        eventually(() -> assertThat(
                        Admin.get(server, "/admin/repair").path("lacking").asLong(-1))
                .isZero());
    }

    private void write(ServerProcess server, String prefix, int count) throws IOException {
        for (int number = 0; number < count; number++) {
            put(server, prefix + number, SIZES[number % SIZES.length]);
        }
    }

    private void put(ServerProcess server, String key, int size) throws IOException {
        Body body = new Body(Seed.VALUE + key.hashCode(), size);
        assertThat(client(server).put(key, body.bytes())).isEqualTo(200);
        ledger.acknowledge(key, Optional.of(body));
    }

    private void verifyAll(ServerProcess server) throws IOException {
        ObjectClient client = client(server);
        for (String key : ledger.keys()) {
            assertThat(ledger.verify(key, client.get(key))).isEmpty();
        }
    }

    private static ObjectClient client(ServerProcess server) {
        return new ObjectClient(() -> server.object("/"));
    }

    private static void awaitLog(ServerProcess machine, String text) {
        eventually(() -> assertThat(machine.log()).contains(text));
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().atMost(LIMIT)
                .pollInterval(Duration.ofMillis(500))
                .ignoreExceptionsInstanceOf(IOException.class)
                .untilAsserted(assertion);
    }
}
