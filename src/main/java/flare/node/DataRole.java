package flare.node;

import flare.StartFailedException;
import flare.admin.doctor.CheckedDirectory;
import flare.config.Settings;
import flare.data.DataNode;
import flare.data.DataNodeException;
import flare.data.store.FileChunkStore;
import flare.data.store.LocalDataNode;
import flare.data.store.StoreIdentity;
import flare.data.wire.DataNodeClients;
import flare.data.wire.DataNodeServer;
import flare.http.server.HttpServer;
import flare.http.token.ClusterSecret;
import flare.http.token.SteadyClock;
import java.net.URI;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.Materializer;

/** Wires the data nodes of this process, with one chunk store and one port per directory. */
final class DataRole {

    private static final int PACKS_SINCE = 4;

    private static final Duration BIND_LIMIT = Duration.ofSeconds(20);

    private final Map<UUID, LocalDataNode> nodes = new LinkedHashMap<>();
    private final LocalDisks disks = new LocalDisks();
    private final List<HttpServer> ports = new CopyOnWriteArrayList<>();
    private final List<URI> urls = new ArrayList<>();
    private final List<CheckedDirectory> checkedDirectories = new ArrayList<>();
    private final Map<Path, UUID> identities = new LinkedHashMap<>();

    private DataRole() {}

    static DataRole none() {
        return new DataRole();
    }

    static DataRole start(
            ActorSystem<?> system,
            Settings settings,
            ClusterSecret secret,
            ClusterIdentity cluster,
            DataNodeClients peers,
            NodesTls tls,
            ShutdownStack shutdown) {
        DataRole role = new DataRole();
        List<LocalDataNode> opened = new ArrayList<>();
        for (Path directory : directories(settings)) {
            LocalDataNode node = open(system, settings, directory, cluster, peers);
            shutdown.add("data node in " + directory, node);
            opened.add(node);
            role.nodes.put(node.uuid(), node);
            role.disks.add(node);
            role.identities.put(StoreIdentity.file(directory), node.uuid());
            role.checkedDirectories.add(new CheckedDirectory(
                    "data node " + node.uuid(),
                    directory,
                    "flare.data.reserve",
                    settings.data().reserve()));
        }
        Duration limit = settings.node().shutdownLimit();
        shutdown.add("data node ports", () -> role.stopPorts(limit));
        int port = settings.data().port();
        for (LocalDataNode node : opened) {
            DataNodeServer server = new DataNodeServer(
                    system,
                    node,
                    secret,
                    (id, level) -> {
                        node.store().adoptCluster(id);
                        cluster.learn(id);
                        adoptLevel(node, level);
                    },
                    settings.data(),
                    new SteadyClock());
            HttpServer bound = ListenPort.DATA.awaitBound(
                    port, server.bind(settings.node().bind(), port, tls.certificate()), BIND_LIMIT);
            role.ports.add(bound);
            role.urls.add(URI.create(settings.nodesTls().scheme() + "://"
                    + Hosts.reachable(settings.node().bind()) + ":" + bound.port()));
            port = port == 0 ? 0 : port + 1;
        }
        return role;
    }

    /** Stops all ports in parallel, because each port may take the entire shutdown timeout to stop. */
    private void stopPorts(Duration limit) throws Exception {
        CompletableFuture<?>[] stopped = ports.stream()
                .map(port -> port.stop(limit).toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new);
        Await.stopped(CompletableFuture.allOf(stopped), limit.plus(limit));
    }

    private static List<Path> directories(Settings settings) {
        if (!settings.node().disks().isEmpty()) {
            return settings.node().disks();
        }
        if (!settings.data().dirs().isEmpty()) {
            return settings.data().dirs();
        }
        return IntStream.rangeClosed(1, settings.data().nodes())
                .mapToObj(number -> settings.node().dataDir().resolve("data-" + number))
                .toList();
    }

    private static LocalDataNode open(
            ActorSystem<?> system, Settings settings, Path directory, ClusterIdentity cluster, DataNodeClients peers) {
        try {
            FileChunkStore store = FileChunkStore.open(directory, Optional.empty(), settings.data(), Clock.systemUTC());
            try {
                store.cluster().ifPresent(cluster::learn);
                return new LocalDataNode(
                        store,
                        order -> peers.at(order.sourceUuid(), order.sourceUrl()),
                        Materializer.matFromSystem(system.classicSystem()));
            } catch (RuntimeException | Error e) {
                store.close();
                throw e;
            }
        } catch (DataNodeException e) {
            throw new StartFailedException(String.valueOf(e.getMessage()), e);
        }
    }

    /** Returns this process's data nodes, which can be called without HTTP. */
    Map<UUID, DataNode> nodes() {
        return Map.copyOf(nodes);
    }

    List<URI> urls() {
        return List.copyOf(urls);
    }

    /** Returns the URLs at which other processes reach the data nodes, given this process's {@code host}. */
    List<URI> urlsAt(String host) {
        return urls.stream()
                .map(url -> URI.create(url.getScheme() + "://" + Hosts.reachable(host) + ":" + url.getPort()))
                .toList();
    }

    List<CheckedDirectory> checkedDirectories() {
        return List.copyOf(checkedDirectories);
    }

    /** Returns the identity file of each data node, with the node's id. */
    Map<Path, UUID> identities() {
        return Collections.unmodifiableMap(identities);
    }

    LocalDisks disks() {
        return disks;
    }

    /** Records the cluster id in each data directory that does not have one yet. */
    void adoptCluster(UUID id) {
        nodes.values().forEach(node -> node.store().adoptCluster(id));
    }

    /** Enables the storage formats of a feature level. Older versions of Flare may then be unable to open the disks. */
    void adoptLevel(int level) {
        nodes.values().forEach(node -> adoptLevel(node, level));
    }

    private static void adoptLevel(LocalDataNode node, int level) {
        if (level >= PACKS_SINCE) {
            node.store().packSmallChunks();
        }
    }
}
