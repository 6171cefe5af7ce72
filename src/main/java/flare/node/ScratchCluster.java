package flare.node;

import flare.config.Settings;
import flare.node.process.ShutdownStack;
import flare.util.DaemonThreads;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * A scratch store with three members in this process. They call each other over loopback connections, so a warm-up also
 * runs the code for replication, forwarding to the leader and erasure coding.
 */
final class ScratchCluster {

    private static final int MEMBERS = 3;
    private static final Duration START_LIMIT = Duration.ofMinutes(2);

    private ScratchCluster() {}

    /** Starts the members and returns their S3 endpoints. Closing {@code shutdown} stops them, also during the start. */
    static List<URI> start(ScratchStore store, ShutdownStack shutdown, Consumer<Throwable> onFailure)
            throws IOException, InterruptedException {
        CompletionService<Node> starts =
                new ExecutorCompletionService<>(start -> DaemonThreads.start("flare-warm-up-start", start));
        for (Settings member : settings(store, freePorts())) {
            ShutdownStack components = new ShutdownStack();
            shutdown.add("member of the scratch cluster", components);
            // A new cluster waits for all its members, so they must start concurrently.
            var _ = starts.submit(() -> Node.start(member, components, onFailure));
        }
        List<URI> endpoints = new ArrayList<>();
        while (endpoints.size() < MEMBERS) {
            Future<Node> started = starts.poll(START_LIMIT.toSeconds(), TimeUnit.SECONDS);
            if (started == null) {
                throw new IOException("The scratch cluster did not start within " + START_LIMIT.toSeconds() + " s");
            }
            try {
                endpoints.add(started.get().objectPort().orElseThrow());
            } catch (ExecutionException e) {
                throw new IOException("Cannot start the scratch cluster", e.getCause());
            }
        }
        return endpoints;
    }

    private static List<Settings> settings(ScratchStore store, List<Integer> raftPorts) {
        String secret = UUID.randomUUID().toString();
        List<String> peers = IntStream.range(0, MEMBERS)
                .mapToObj(index -> name(index) + "@127.0.0.1:" + raftPorts.get(index))
                .toList();
        return IntStream.range(0, MEMBERS)
                .mapToObj(index -> store.settings(Map.of(
                        "flare.data-dir",
                        store.directory().resolve(name(index)).toString(),
                        "flare.cluster-secret",
                        secret,
                        "flare.coding",
                        "2+1",
                        "flare.raft.peers",
                        peers,
                        "flare.raft.peer",
                        name(index),
                        "flare.raft.port",
                        raftPorts.get(index))))
                .toList();
    }

    private static String name(int index) {
        return "warm-up-" + (index + 1);
    }

    /** The members must know each other's Raft ports in advance, so they cannot bind port 0. */
    private static List<Integer> freePorts() throws IOException {
        List<ServerSocket> sockets = new ArrayList<>();
        try {
            while (sockets.size() < MEMBERS) {
                sockets.add(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
            }
            return sockets.stream().map(ServerSocket::getLocalPort).toList();
        } finally {
            for (ServerSocket socket : sockets) {
                socket.close();
            }
        }
    }
}
