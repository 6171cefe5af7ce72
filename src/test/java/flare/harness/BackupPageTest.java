package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.SoftAssertions.assertSoftly;
import static org.awaitility.Awaitility.await;

import flare.metadata.PeerIds;
import flare.testing.FreePorts;
import flare.testing.Seed;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the commands of docs/backup.md and docs/recovery.md in a shell. Only the directories, the domain and the ports
 * differ from the pages.
 */
@Tag("slow")
class BackupPageTest {

    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final Pattern BLOCK = Pattern.compile("(?ms)^ *```sh\\n(.*?)^ *```$");
    private static final int PORTS = 24;

    private final int firstPort = FreePorts.run(PORTS);
    private final byte[] content = new Body(Seed.VALUE, 600_000).bytes();
    private final List<ServerProcess> machines = new ArrayList<>();

    @TempDir
    Path root;

    @AfterEach
    void stop() {
        machines.forEach(ServerProcess::kill);
    }

    @Test
    void restoresAServerWithSixDisks() throws Exception {
        ServerProcess server = prepare(1, 6);
        startAll();
        backUp(server);
        stop();

        run(server, commands("Export a stopped peer"));
        run(server, commands("Repair inconsistent metadata"));
        run(server, commands("On a server with several disks"));
        startAll();

        finishRestore(server);
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "needs several loopback addresses")
    @Tag("full")
    void restoresAClusterWithAListOfPeers() throws Exception {
        prepareCluster(3, 2);
        startAll();
        for (ServerProcess machine : machines) {
            eventually(() -> assertThat(machine.log()).contains("  Coding "));
            assertThat(machine.log()).contains("4+2 (auto)");
        }
        assertThat(voters(machines.get(0))).hasSize(5);
        ServerProcess restored = machines.get(1);
        backUp(restored);
        stop();

        List<String> steps = commands("On a cluster with a list of peers");
        run(restored, steps.subList(0, 1));
        run(machines.get(0), steps.subList(1, steps.size()));
        run(machines.get(2), steps.subList(1, steps.size()));
        startAll();

        finishRestore(machines.get(2));
    }

    @Test
    @Tag("full")
    @EnabledOnOs(value = OS.LINUX, disabledReason = "needs several loopback addresses")
    void recoversAClusterWithAListOfPeersFromOneMachine() throws Exception {
        prepareCluster(3, 2);
        startAll();
        ServerProcess survivor = machines.get(1);
        eventually(() -> assertThat(client(survivor).put("before", content)).isEqualTo(200));
        // The read waits until the survivor has applied the write.
        eventually(() -> assertThat(client(survivor).get("before")).hasValue(content));
        stop();
        run(machines.get(0), List.of("rm -r /mnt/disk*/meta"));

        String recover = commands("Recover the metadata").get(1);
        assertThatThrownBy(() -> run(survivor, List.of(recover.replaceFirst("--lost \\S+", ""))))
                .hasMessageContainingAll("found     voter node2.test", "as in --lost node1.test,node3.test");
        run(survivor, List.of(recover));
        List<String> steps = commands("On a cluster with a list of peers");
        run(machines.get(0), steps.subList(1, steps.size()));
        run(machines.get(2), steps.subList(1, steps.size()));
        startAll();

        eventually(() -> assertThat(voters(survivor)).hasSize(5).contains("node1.test", "node2.test", "node3.test"));
        eventually(() -> assertThat(client(survivor).put("recovered", content)).isEqualTo(200));
        for (ServerProcess each : machines) {
            eventually(() -> {
                assertThat(client(each).get("before")).hasValue(content);
                assertThat(client(each).get("recovered")).hasValue(content);
            });
        }
        run(survivor, List.of("flare fsck --disks --repair"));
    }

    @Test
    @Tag("full")
    @EnabledOnOs(value = OS.LINUX, disabledReason = "needs several loopback addresses")
    void anImportOnOneMachineTakesEffectOnlyWhenTheOtherIsMarkedLost() throws Exception {
        prepareCluster(2, 1);
        startAll();
        ServerProcess restored = machines.get(0);
        ServerProcess other = machines.get(1);
        run(restored, List.of("flare metadata export backup.tar"));
        restored.kill();
        run(restored, List.of("flare metadata import backup.tar --replace --peers node1.test,node2.test /mnt/disk1"));

        restored.start();
        eventually(() -> assertThat(voters(restored)).isNotEmpty());

        assertSoftly(softly -> {
            softly.assertThat(other.isAlive()).as("the other machine runs").isTrue();
            softly.assertThatThrownBy(
                            () -> new Socket(InetAddress.getLoopbackAddress(), firstPort).close(), "the S3 port")
                    .isInstanceOf(ConnectException.class);
            softly.assertThatThrownBy(() -> run(restored, List.of("flare user add alice")), "a new user")
                    .hasMessageContaining("[node2.test] have not joined");
        });

        run(restored, List.of("flare node lost --force $(flare node list | awk '/node2.test:/ { print $1; exit }')"));
        eventually(() -> new Socket(InetAddress.getLoopbackAddress(), firstPort).close());
        assertThat(other.awaitExit(LIMIT)).isNotZero();
        assertThat(other.log()).contains("this machine still has the old metadata");
    }

    private void prepareCluster(int count, int disks) throws IOException {
        Files.writeString(root.resolve("hosts"), "127.0.0.1 node1.test\n127.0.0.2 node2.test\n127.0.0.3 node3.test\n");
        for (int number = 1; number <= count; number++) {
            ServerProcess machine = prepare(number, disks);
            machine.jvm("-Djdk.net.hosts.file=" + root.resolve("hosts"))
                    .environment("FLARE_REQUIRE_MOUNTS", "false")
                    .environment("FLARE_CLUSTER_SECRET", "0123456789abcdef0123456789abcdef")
                    .environment("FLARE_ADVERTISE", machine.name())
                    .arguments(List.of("--peers", "node{1..." + count + "}.test"));
        }
    }

    private void backUp(ServerProcess machine) throws Exception {
        eventually(() -> assertThat(client(machine).put("before", content)).isEqualTo(200));
        run(machine, commands("docs/backup.md", "Back up the metadata"));
        eventually(() -> assertThat(client(machine).put("after", content)).isEqualTo(200));
    }

    private void finishRestore(ServerProcess machine) throws Exception {
        assertThat(Set.copyOf(voters(machine))).hasSameSizeAs(machines);
        eventually(() -> {
            List<String> voters = voters(machine);
            assertThat(voters).hasSize(5);
            assertThat(Set.copyOf(voters)).hasSameSizeAs(machines);
        });
        eventually(() -> assertThat(client(machine).put("restored", content)).isEqualTo(200));
        run(machine, commands("Finish the restore"));
        for (ServerProcess each : machines) {
            eventually(() -> {
                assertThat(client(each).get("before")).hasValue(content);
                assertThat(client(each).get("restored")).hasValue(content);
                assertThat(client(each).get("after")).isEmpty();
            });
        }
    }

    private ServerProcess prepare(int number, int disks) {
        ServerProcess machine = new ServerProcess("node" + number + ".test", root.resolve("node" + number + "/state"))
                .at(
                        "127.0.0." + number,
                        new ServerProcess.Ports(firstPort, firstPort + 1, firstPort + 2, firstPort + 16))
                .set("flare.repair.interval", "500ms");
        machines.add(machine);
        return machine.arguments(List.of(mounts(machine) + "/disk{1..." + disks + "}"));
    }

    private void startAll() {
        machines.stream().filter(machine -> !machine.isAlive()).forEach(ServerProcess::start);
        machines.forEach(ServerProcess::awaitReady);
    }

    private static List<String> commands(String heading) throws IOException {
        return commands("docs/recovery.md", heading);
    }

    /** Returns the shell blocks between a heading and the next one. */
    private static List<String> commands(String page, String heading) throws IOException {
        List<String> blocks = Stream.of(Files.readString(Path.of(page)).split("(?m)^##+ ", -1))
                .filter(section -> section.startsWith(heading + "\n"))
                .flatMap(section -> BLOCK.matcher(section).results())
                .map(block -> block.group(1))
                .toList();
        assertThat(blocks).as(heading).isNotEmpty();
        return blocks;
    }

    private void run(ServerProcess machine, List<String> blocks) throws Exception {
        String admin = machine.admin("").toString();
        String script = String.join("\n", blocks)
                .replace("/mnt/", mounts(machine) + "/")
                .replace("{1...4}", "{1...2}")
                .replace(".example.com", ".test")
                .replace("http://127.0.0.1:8001", admin);
        SharedClasses classes = SharedClasses.ofThisBuild();
        String launcher =
                "flare() { '%s/bin/java' -XX:TieredStopAtLevel=1 -XX:+UseSerialGC '%s' -Djdk.net.hosts.file=hosts -Dflare.raft.port=%d flare.Flare \"$@\"; }\n"
                        .formatted(
                                System.getProperty("java.home"),
                                String.join("' '", classes.jvmOptions()),
                                machine.ports().raft());
        Path output = root.resolve("output");
        ProcessBuilder builder = new ProcessBuilder("sh", "-ec", launcher + script)
                .directory(root.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment()
                .putAll(Map.of(
                        "CLASSPATH",
                        classes.classPath(),
                        "FLARE_ADMIN",
                        admin,
                        "FLARE_DATA_DIR",
                        machine.directory().toString(),
                        "FLARE_ADVERTISE",
                        machine.name()));
        Process shell = builder.start();
        try {
            boolean succeeded = shell.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS) && shell.exitValue() == 0;
            assertThat(succeeded).as("%s%n%s", script, Files.readString(output)).isTrue();
        } finally {
            shell.descendants().forEach(ProcessHandle::destroyForcibly);
            shell.destroyForcibly();
        }
    }

    /** Returns the process of each voter. */
    private static List<String> voters(ServerProcess machine) throws IOException {
        return Admin.send(machine.adminRequest("/admin/raft")).findParents("voter").stream()
                .filter(peer -> peer.path("voter").asBoolean())
                .map(peer -> PeerIds.processOf(peer.path("id").asText()))
                .toList();
    }

    private static Path mounts(ServerProcess machine) {
        return machine.directory().resolveSibling("mnt");
    }

    private static ObjectClient client(ServerProcess machine) {
        return new ObjectClient(() -> machine.object("/"));
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().atMost(LIMIT)
                .pollInterval(Duration.ofMillis(250))
                .ignoreExceptionsInstanceOf(IOException.class)
                .untilAsserted(assertion);
    }
}
