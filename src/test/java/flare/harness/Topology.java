package flare.harness;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import flare.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.condition.OS;

/** The processes of a deployment on loopback: a server with disks, a list of peers, or separate API and data nodes. */
final class Topology implements AutoCloseable {

    static final String SECRET = "0123456789abcdef0123456789abcdef0123456789abcdef";
    private static final Duration LEADER_LIMIT = Duration.ofSeconds(30);

    private final List<ServerProcess> apis = new ArrayList<>();
    private final List<ServerProcess> datas = new ArrayList<>();

    Topology(List<ServerProcess> servers) {
        apis.addAll(servers);
    }

    /** Creates API nodes that form one Raft group, and data nodes. */
    Topology(Path directory, int apiNodes, int dataNodes, int copies) {
        for (int i = 1; i <= dataNodes; i++) {
            datas.add(new ServerProcess("data-" + i, directory.resolve("data-" + i))
                    .set("flare.roles.0", "data")
                    .set("flare.data.nodes", 1)
                    .set("flare.cluster-secret", SECRET));
        }
        for (int i = 1; i <= apiNodes; i++) {
            ServerProcess api = new ServerProcess("api-" + i, directory.resolve("api-" + i))
                    .set("flare.roles.0", "api")
                    .set("flare.copies", copies)
                    .set("flare.cluster-secret", SECRET);
            for (int d = 0; d < dataNodes; d++) {
                api.set(
                        "flare.data-nodes." + d,
                        "http://127.0.0.1:" + datas.get(d).ports().data());
            }
            apis.add(api);
        }
        if (apiNodes > 1) {
            joinPeers();
        }
    }

    /** Creates the deployment of {@code flare server DIR...}. */
    static Topology sixDisks(Path directory) {
        return new Topology(List.of(new ServerProcess("server", directory.resolve("server"))
                .withPortsForDisks(6)
                .withDisks(6)));
    }

    /** Creates the deployment of {@code flare server --peers}, with two disks on each machine. */
    static Topology threeMachines(Path directory) throws IOException {
        assumeTrue(OS.LINUX.isCurrentOs(), "needs the addresses in 127.0.0.0/8");
        return machines(directory, List.of("127.0.0.1", "127.0.0.2", "127.0.0.3"));
    }

    static Topology machines(Path directory, List<String> addresses) throws IOException {
        int first = FreePorts.run(20);
        ServerProcess.Ports ports = new ServerProcess.Ports(first, first + 1, first + 2, first + 16);
        Path hostsFile = directory.resolve("hosts");
        List<String> hosts = new ArrayList<>();
        List<ServerProcess> machines = new ArrayList<>();
        for (String address : addresses) {
            String name = "node" + (machines.size() + 1);
            hosts.add(address + " " + name + ".test");
            machines.add(new ServerProcess(name, directory.resolve(name))
                    .at(address, ports)
                    .jvm("-Djdk.net.hosts.file=" + hostsFile)
                    .environment("FLARE_CLUSTER_SECRET", SECRET)
                    .environment("FLARE_ADVERTISE", name + ".test")
                    .environment("FLARE_REQUIRE_MOUNTS", "false")
                    .arguments(List.of("--peers", "node{1..." + addresses.size() + "}.test"))
                    .withDisks(2));
        }
        Files.write(hostsFile, hosts);
        return new Topology(machines);
    }

    /** Returns a client that uses the running API nodes in turn. */
    ObjectClient client() {
        AtomicInteger turn = new AtomicInteger();
        return new ObjectClient(() -> {
            List<ServerProcess> running =
                    apis.stream().filter(ServerProcess::isAlive).toList();
            List<ServerProcess> nodes = running.isEmpty() ? apis : running;
            return nodes.get(turn.getAndIncrement() % nodes.size()).object("/");
        });
    }

    void joinPeers() {
        String[] peers = apis.stream()
                .map(api -> api.name() + "@127.0.0.1:" + api.ports().raft())
                .toArray(String[]::new);
        for (ServerProcess api : apis) {
            api.set("flare.raft.peer", api.name());
            for (int i = 0; i < peers.length; i++) {
                api.set("flare.raft.peers." + i, peers[i]);
            }
        }
    }

    /** Sets a setting on every process. */
    Topology set(String key, Object value) {
        all().forEach(process -> process.set(key, value));
        return this;
    }

    /** Makes faults also hit snapshots. With the default interval, a test would end before the first snapshot. */
    Topology withFrequentSnapshots() {
        return set("flare.raft.snapshot-entries", 400);
    }

    Topology start() {
        all().forEach(ServerProcess::start);
        awaitReady();
        return this;
    }

    void awaitReady() {
        datas.forEach(ServerProcess::awaitLive);
        apis.forEach(ServerProcess::awaitReady);
    }

    /** Restarts the process and waits until it is up. */
    void restart(ServerProcess process) {
        process.stop();
        start(process);
    }

    /** Starts the process and waits until it is up. */
    void start(ServerProcess process) {
        process.start();
        if (datas.contains(process)) {
            process.awaitLive();
        } else {
            process.awaitReady();
        }
    }

    /**
     * Rejoins a process that lost its metadata under a new id, replacing its old voter, as described in
     * docs/manual-configuration.md.
     */
    void rejoinAsNewPeer(ServerProcess api, String peer, ServerProcess other) throws IOException {
        api.set("flare.raft.peer", peer)
                .set("flare.raft.join", true)
                .unset("flare.raft.peers." + apis.indexOf(api))
                .start();
        PeerChangeTest.awaitMember(api, peer);
        Admin.post(other, "/admin/raft/add?peer=" + peer + "&replace=" + api.name());
    }

    /** Waits for a Raft leader and returns its process. */
    ServerProcess awaitLeader() {
        long deadline = System.nanoTime() + LEADER_LIMIT.toNanos();
        while (System.nanoTime() < deadline) {
            for (ServerProcess api : apis) {
                if (Admin.leads(api)) {
                    return api;
                }
            }
            Sleep.millis(100);
        }
        throw new IllegalStateException("no leader within " + LEADER_LIMIT);
    }

    ServerProcess api(int number) {
        return apis.get(number - 1);
    }

    ServerProcess data(int number) {
        return datas.get(number - 1);
    }

    List<ServerProcess> apis() {
        return List.copyOf(apis);
    }

    List<ServerProcess> datas() {
        return List.copyOf(datas);
    }

    List<ServerProcess> all() {
        return Stream.concat(datas.stream(), apis.stream()).collect(Collectors.toList());
    }

    @Override
    public void close() {
        all().forEach(ServerProcess::close);
    }
}
