package flare.node;

import flare.StartFailedException;
import flare.admin.doctor.CheckedDirectory;
import flare.config.DataSettings;
import flare.config.Settings;
import flare.data.CopyProvider;
import flare.data.DataNode;
import flare.data.DataNodeException;
import flare.data.health.Prober;
import flare.data.store.FileChunkStore;
import flare.data.store.LocalDataNode;
import flare.data.store.StoreIdentity;
import flare.data.wire.DataNodeClients;
import flare.data.wire.DataNodeServer;
import flare.data.wire.DiskPort;
import flare.data.wire.StopNotice;
import flare.data.wire.TimeLimitedProvider;
import flare.http.server.HttpServer;
import flare.http.token.ClusterSecret;
import flare.http.token.SteadyClock;
import flare.node.disks.DiskState;
import flare.node.disks.ManagedDisks;
import flare.node.process.Await;
import flare.node.process.Hosts;
import flare.node.process.ListenPort;
import flare.node.process.ShutdownStack;
import flare.util.io.WriteObstacle;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.Materializer;

/** Wires the data nodes of this process, with one chunk store and one port per directory. */
final class DataRole {

    private static final Duration NOTICE_POLL = Duration.ofMillis(20);
    private static final Duration BIND_LIMIT = Duration.ofSeconds(20);

    private final Map<UUID, LocalDataNode> nodes = new ConcurrentHashMap<>();
    private final LocalDisks disks = new LocalDisks();
    private final List<HttpServer> ports = new CopyOnWriteArrayList<>();
    private final List<URI> urls = new ArrayList<>();
    private final Map<URI, DataNode> fixedNodes = new HashMap<>();
    private final List<CheckedDirectory> checkedDirectories = new ArrayList<>();
    private final Map<Path, UUID> identities = new LinkedHashMap<>();

    private final FormerNodes former = new FormerNodes(node -> nodes.put(node.uuid(), node));

    private Optional<ManagedDisks> listed = Optional.empty();
    private double reserve;
    private Optional<StopNotice> notice = Optional.empty();
    private volatile long stopBeganNanos;

    private DataRole() {}

    static DataRole none() {
        return new DataRole();
    }

    static DataRole start(
            ActorSystem<?> system,
            Settings settings,
            Optional<ManagedDisks> listed,
            ClusterSecret secret,
            ClusterIdentity cluster,
            DataNodeClients peers,
            NodesTls tls,
            ShutdownStack shutdown) {
        DataRole role = new DataRole();
        StopNotice notice = new StopNotice(Prober.STOPPING, settings.health().interval(), System::nanoTime);
        role.notice = Optional.of(notice);
        Wiring wiring = new Wiring(system, settings, secret, cluster, role.nodes(), peers, listed);
        if (listed.isPresent()) {
            role.startListed(listed.get(), wiring, tls, shutdown);
            return role;
        }
        List<LocalDataNode> opened = new ArrayList<>();
        for (Path directory : directories(settings)) {
            LocalDataNode node = open(directory, wiring);
            shutdown.add("data node in " + directory, node);
            opened.add(node);
            role.nodes.put(node.uuid(), node);
            role.disks.add(node);
            role.identities.put(StoreIdentity.file(directory), node.uuid());
            role.checkedDirectories.add(
                    checked(node.uuid(), directory, settings.data().reserve()));
        }
        role.bindPorts(
                opened.size(),
                settings,
                shutdown,
                (index, port) ->
                        wiring.server(opened.get(index)).bind(settings.node().bind(), port, tls.certificate(), notice));
        for (int index = 0; index < opened.size(); index++) {
            role.fixedNodes.put(role.urls.get(index), opened.get(index));
        }
        return role;
    }

    /** Creates the parts of a data node. */
    private record Wiring(
            ActorSystem<?> system,
            Settings settings,
            ClusterSecret secret,
            ClusterIdentity cluster,
            Map<UUID, DataNode> local,
            DataNodeClients peers,
            Optional<ManagedDisks> listed) {

        LocalDataNode node(FileChunkStore store) {
            return new LocalDataNode(store, this::source, Materializer.matFromSystem(system.classicSystem()));
        }

        /** Returns the node from which a copy is fetched. A node in this process is called without HTTP. */
        private CopyProvider source(DataNode.PullRequest request) {
            DataNode node = local.get(request.sourceUuid());
            return node == null
                    ? peers.at(request.sourceUuid(), request.sourceUrl())
                    : new TimeLimitedProvider(node, settings.data().stallTimeout(), Materializer.matFromSystem(system));
        }

        DataNodeServer server(LocalDataNode node) {
            return new DataNodeServer(
                    system,
                    node,
                    secret,
                    id -> {
                        node.store().adoptCluster(id);
                        cluster.learn(id);
                        listed.ifPresent(disks -> disks.adoptCluster(id));
                        node.store().packSmallChunks();
                    },
                    settings.data(),
                    new SteadyClock());
        }
    }

    /** Binds a port for each listed directory, whether or not its disk is in service. */
    private void startListed(ManagedDisks managed, Wiring wiring, NodesTls tls, ShutdownStack shutdown) {
        Settings settings = wiring.settings();
        listed = Optional.of(managed);
        reserve = settings.data().reserve();
        managed.cluster().ifPresent(wiring.cluster()::learn);
        List<DiskPort> slots = managed.directories().stream()
                .map(directory -> new DiskPort(wiring.system()))
                .collect(Collectors.toCollection(ArrayList::new));
        former.open(managed, shutdown, directory -> open(directory, wiring)).forEach(node -> {
            DiskPort port = new DiskPort(wiring.system());
            port.serve(wiring.server(node));
            slots.add(port);
        });
        managed.onChange(() -> follow(managed, slots, wiring));
        follow(managed, slots, wiring);
        bindPorts(
                slots.size(),
                settings,
                shutdown,
                (index, port) -> slots.get(index)
                        .bind(
                                new InetSocketAddress(settings.node().bind(), port),
                                settings.data(),
                                tls.certificate(),
                                notice.orElseThrow()));
    }

    /**
     * Updates the local data nodes to match the disks that can be read. A call to any other node
     * goes to its port, which rejects the call.
     */
    private synchronized void follow(ManagedDisks managed, List<DiskPort> slots, Wiring wiring) {
        List<DiskState> states = managed.states();
        Map<UUID, LocalDataNode> online = new HashMap<>();
        for (int index = 0; index < states.size(); index++) {
            DiskState state = states.get(index);
            Optional<DiskState.Online> readable = state.online().or(state::readOnly);
            if (readable.isEmpty()) {
                slots.get(index).reject(state.describeFailure());
                continue;
            }
            FileChunkStore store = readable.get().store();
            LocalDataNode node = nodes.get(store.uuid());
            if (node == null || !node.store().equals(store)) {
                node = wiring.node(store);
                slots.get(index).serve(wiring.server(node));
            }
            online.put(node.uuid(), node);
        }
        nodes.putAll(online);
        nodes.keySet().removeIf(node -> !online.containsKey(node) && !former.contains(node));
        disks.follow(states, online);
    }

    private void bindPorts(
            int count,
            Settings settings,
            ShutdownStack shutdown,
            BiFunction<Integer, Integer, CompletionStage<HttpServer>> bind) {
        Duration limit = settings.node().shutdownLimit();
        shutdown.add("data node ports", () -> stopPorts(limit));
        for (int index = 0; index < count; index++) {
            int port = settings.data().port() == 0 ? 0 : settings.data().port() + index;
            HttpServer bound = ListenPort.DATA.awaitBound(port, bind.apply(index, port), BIND_LIMIT);
            ports.add(bound);
            urls.add(URI.create(settings.nodesTls().scheme() + "://"
                    + Hosts.reachable(settings.node().bind()) + ":" + bound.port()));
        }
    }

    /** Makes other processes stop choosing these data nodes. Call it as the first step of a shutdown. */
    void announceStop() {
        stopBeganNanos = System.nanoTime();
        notice.ifPresent(StopNotice::announce);
    }

    /** Stops all ports in parallel, because each port may take the entire shutdown timeout to stop. */
    private void stopPorts(Duration limit) throws Exception {
        long startNanos = System.nanoTime();
        // Leave a part of the limit for the transfers that are still in flight when the ports close.
        long noticeNanos = limit.toNanos() / 10 * 9;
        while (notice.filter(StopNotice::isPending).isPresent() && System.nanoTime() - stopBeganNanos < noticeNanos) {
            Await.pause(NOTICE_POLL);
        }
        Duration left = limit.minusNanos(Math.min(noticeNanos, System.nanoTime() - startNanos));
        CompletableFuture<?>[] stopped = ports.stream()
                .map(port -> port.stop(left).toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new);
        Await.stopped(CompletableFuture.allOf(stopped), limit.plus(limit));
    }

    private static List<Path> directories(Settings settings) {
        if (!settings.data().dirs().isEmpty()) {
            return settings.data().dirs();
        }
        return IntStream.rangeClosed(1, settings.data().nodes())
                .mapToObj(number -> settings.node().dataDir().resolve("data-" + number))
                .toList();
    }

    private static LocalDataNode open(Path directory, Wiring wiring) {
        try {
            FileChunkStore store = openStore(directory, wiring.settings().data());
            try {
                store.cluster().ifPresent(wiring.cluster()::learn);
                return wiring.node(store);
            } catch (RuntimeException | Error e) {
                store.close();
                throw e;
            }
        } catch (DataNodeException e) {
            throw new StartFailedException(String.valueOf(e.getMessage()), e);
        }
    }

    private static FileChunkStore openStore(Path directory, DataSettings settings) {
        try {
            return FileChunkStore.open(directory, Optional.empty(), Optional.empty(), settings, Clock.systemUTC());
        } catch (DataNodeException e) {
            WriteObstacle obstacle = WriteObstacle.causing(e)
                    .filter(found -> Files.exists(StoreIdentity.file(directory)))
                    .orElseThrow(() -> e);
            return FileChunkStore.openReadOnly(
                    directory,
                    Optional.empty(),
                    settings,
                    "it was " + obstacle.adjective() + " at the start. Correct that, and restart Flare");
        }
    }

    /** Returns a live view of this process's data nodes, which can be called without HTTP. */
    Map<UUID, DataNode> nodes() {
        return Collections.unmodifiableMap(nodes);
    }

    /** Returns the node that has this URL for as long as the process runs. A listed disk can be replaced, so it has none. */
    Optional<DataNode> findFixedNode(URI url) {
        return Optional.ofNullable(fixedNodes.get(url));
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

    /** Returns the directories of the data nodes, without listed disks that are out of service. */
    List<CheckedDirectory> checkedDirectories() {
        Stream<CheckedDirectory> online = listedDisks().stream()
                .flatMap(state -> state.online().stream())
                .map(disk -> checked(disk.store().uuid(), disk.disk().directory(), reserve));
        return Stream.concat(checkedDirectories.stream(), online).toList();
    }

    private static CheckedDirectory checked(UUID node, Path directory, double reserve) {
        return new CheckedDirectory("data node " + node, directory, "flare.data.reserve", reserve);
    }

    /** Returns the state of each directory in {@code flare.disks}. */
    List<DiskState> listedDisks() {
        return listed.map(ManagedDisks::states).orElse(List.of());
    }

    /** Returns the identity file of each data node, with the node's id. */
    Map<Path, UUID> identities() {
        return Collections.unmodifiableMap(identities);
    }

    FormerNodes former() {
        return former;
    }

    LocalDisks disks() {
        return disks;
    }

    /** Records the cluster id in each data directory that does not have one yet. */
    void adoptCluster(UUID id) {
        if (listed.isPresent()) {
            listed.get().adoptCluster(id);
            listed.get().awaitRecordStored();
        } else {
            nodes.values().forEach(node -> node.store().adoptCluster(id));
        }
    }

    /** Enables packs on the disks that lack them, such as new ones. Repeated calls are cheap. */
    void enablePacks() {
        nodes.values().forEach(node -> node.store().packSmallChunks());
    }
}
