package flare.metadata.peer;

import flare.config.RaftSettings;
import flare.config.SessionSettings;
import flare.metadata.ChangeSignal;
import flare.metadata.files.LogFiles;
import flare.metadata.group.RaftTransport;
import flare.metadata.raft.LiveState;
import flare.metadata.raft.RatisNode;
import flare.model.ByteSize;
import flare.testing.FreePorts;
import flare.util.io.DurableFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** Runs the peers of one Raft group in this JVM, with a {@link LedgerState} each. */
public final class RaftCluster implements AutoCloseable {

    public static final Duration ELECTION_MAX = Duration.ofMillis(600);
    private static final String LOOPBACK = "127.0.0.1";

    final ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "cluster");
    public final Map<String, RaftMetadata> running = new ConcurrentSkipListMap<>();
    public final Map<String, LedgerState> states = new ConcurrentHashMap<>();
    public final Map<String, Throwable> failures = new ConcurrentHashMap<>();
    /** Peers start concurrently, because a founder's first start waits for all other founders. */
    private final ExecutorService starts = Executors.newCachedThreadPool();

    private String bind = LOOPBACK;
    private final Path root;
    private final List<String> peers = new ArrayList<>();
    /** Ports of the peers that join later. */
    private final Map<String, Integer> joining = new ConcurrentHashMap<>();

    /** Supplies the opener of each peer's state. */
    Function<String, LiveState.Opener> openers = peer -> path -> {
        LedgerState state = LedgerState.open(path);
        states.put(peer, state);
        return state;
    };

    public long snapshotEntries = 100_000;
    public Duration joinSilence = Duration.ofSeconds(60);
    public Duration electionMin = Duration.ofMillis(300);
    public Duration electionMax = ELECTION_MAX;

    public RaftCluster(Path root, int size) {
        this(root, size, size > 1);
    }

    /** @param listed true to list the peers in the settings, so that others can reach them */
    private RaftCluster(Path root, int size, boolean listed) {
        this.root = root;
        for (int i = 0; i < size && listed; i++) {
            peers.add((char) ('a' + i) + "@" + LOOPBACK + ":" + FreePorts.one());
        }
    }

    /** Creates a cluster of one peer that others can join. */
    public static RaftCluster ofOne(Path root) {
        return new RaftCluster(root, 1, true);
    }

    /** Adds a joined peer to the settings of peers that start later. */
    public void name(String joined) {
        peers.add(joined + "@" + bind + ":" + joining.get(joined));
    }

    /** Starts a joining peer at a founder's address. */
    public RaftMetadata joinInPlaceOf(String founder, String name) throws IOException {
        String address = peers.stream()
                .filter(peer -> peer.startsWith(founder + "@"))
                .findFirst()
                .orElseThrow();
        joining.put(name, Integer.parseInt(address.substring(address.lastIndexOf(':') + 1)));
        return start(name);
    }

    /** Binds peers that start later to another local address. */
    public void moveTo(String address) {
        peers.replaceAll(peer -> peer.replace("@" + bind + ":", "@" + address + ":"));
        bind = address;
    }

    /** Starts a joining peer. */
    public RaftMetadata join(String name) throws IOException {
        prepareJoin(name);
        return start(name);
    }

    /** Gives a peer the settings for joining, without starting it. */
    public void prepareJoin(String name) {
        joining.put(name, FreePorts.one());
    }

    public RaftMetadata start(String peer) throws IOException {
        RaftMetadata metadata = OneDirectory.start(
                system,
                new RaftMetadata.Options(
                        settings(peer), sessions(), directory(peer), bind, OptionalInt.empty(), RaftTransport.plain()),
                new RatisNode.Replicated(
                        openers.apply(peer),
                        Clock.systemUTC(),
                        RaftTransport.plain(),
                        new ChangeSignal(System::nanoTime)),
                failure -> failures.put(peer, failure));
        running.put(peer, metadata);
        return metadata;
    }

    public CompletableFuture<RaftMetadata> startAsync(String peer) {
        CompletableFuture<RaftMetadata> started = new CompletableFuture<>();
        starts.execute(() -> {
            try {
                started.complete(start(peer));
            } catch (IOException | RuntimeException e) {
                started.completeExceptionally(e);
            }
        });
        return started;
    }

    /** Starts the peers concurrently, which founders need at their first start. */
    public void startAll(List<String> all) {
        List<CompletableFuture<RaftMetadata>> started =
                all.stream().map(this::startAsync).toList();
        started.forEach(CompletableFuture::join);
    }

    /** Stops the peers concurrently, or the last one would wait for a majority to close its session. */
    public void stopAll() {
        List<RaftMetadata> all = List.copyOf(running.values());
        running.clear();
        List<CompletableFuture<Void>> closed = all.stream()
                .map(metadata -> CompletableFuture.runAsync(() -> close(metadata)))
                .toList();
        closed.forEach(CompletableFuture::join);
    }

    public void stop(String peer) throws IOException {
        RaftMetadata metadata = running.remove(peer);
        if (metadata != null) {
            metadata.close();
        }
    }

    /** Stops a peer without closing its session, which would wait for the group. */
    public void abandon(String peer) throws IOException {
        Objects.requireNonNull(running.remove(peer)).abandon();
    }

    public Path directory(String peer) {
        return root.resolve(peer);
    }

    /** Returns true once the peer has purged the first segment of its log. */
    public boolean hasPurged(String peer) throws IOException {
        Path group = DurableFiles.children(directory(peer).resolve("raft")).stream()
                .filter(Files::isDirectory)
                .findFirst()
                .orElseThrow();
        return LogFiles.firstIndex(group.resolve("current")).orElse(0) > 0;
    }

    public Optional<String> leader() {
        return running.entrySet().stream()
                .filter(entry -> entry.getValue().status().leadingTerm().isPresent())
                .map(Map.Entry::getKey)
                .findFirst();
    }

    public RaftSettings settings(String peer) {
        return new RaftSettings(
                joining.getOrDefault(peer, 0),
                Optional.of(peer),
                peers,
                joining.containsKey(peer),
                false,
                electionMin,
                electionMax,
                Duration.ofSeconds(2),
                joinSilence,
                100_000,
                1024,
                ByteSize.mebibytes(2),
                2,
                snapshotEntries,
                ByteSize.mebibytes(256),
                ByteSize.mebibytes(1),
                0,
                ByteSize.mebibytes(8),
                ByteSize.mebibytes(8),
                ByteSize.mebibytes(8192));
    }

    public static SessionSettings sessions() {
        return new SessionSettings(
                Duration.ofMillis(100), Duration.ofSeconds(10), Duration.ofHours(1), new ByteSize(1024));
    }

    private static void close(RaftMetadata metadata) {
        try {
            metadata.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() throws IOException {
        starts.shutdownNow();
        stopAll();
        system.terminate();
    }
}
