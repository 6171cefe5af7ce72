package flare.metadata.peer;

import static flare.testing.DiskFailures.await;
import static org.assertj.core.api.Assertions.assertThat;

import flare.config.Settings;
import flare.metadata.ChangeSignal;
import flare.metadata.ClusterSettings;
import flare.metadata.ClusterState;
import flare.metadata.Command;
import flare.metadata.Command.NewContent;
import flare.metadata.Commands;
import flare.metadata.FeatureLevel;
import flare.metadata.Query;
import flare.metadata.RaftStatus;
import flare.metadata.files.FoundPeer;
import flare.metadata.group.RaftTransport;
import flare.metadata.raft.LiveState;
import flare.metadata.raft.RatisNode;
import flare.metadata.rows.StoreMemory;
import flare.metadata.state.RocksState;
import flare.model.BucketId;
import flare.model.BucketName;
import flare.model.ObjectAttributes;
import flare.model.ObjectKey;
import flare.model.WriteCondition;
import flare.testing.ManualDisks;
import flare.util.io.DiskSet.Disk;
import flare.util.io.DurableFiles;
import java.io.IOException;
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
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** The metadata of one process with {@code flare.disks}, on disks that fail when the test says so. */
public final class DiskProcess implements AutoCloseable {

    static final Duration LIMIT = Duration.ofSeconds(Long.getLong("peers.limit", 90));

    final ManualDisks disks;
    final List<Throwable> failures = new CopyOnWriteArrayList<>();
    volatile String step = "";
    Optional<UUID> cluster = Optional.empty();
    Optional<String> advertise = Optional.empty();
    String settings;

    private final ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "disks");
    private final Path root;
    private final Map<Path, FaultyState> states = new ConcurrentHashMap<>();
    private final Map<Path, Duration> startDelays = new ConcurrentHashMap<>();
    private final List<FaultyState> opened = new CopyOnWriteArrayList<>();
    private volatile Optional<RaftMetadata> metadata = Optional.empty();
    private volatile Optional<BucketId> bucket = Optional.empty();

    /** @param settings the contents of the section {@code flare.raft} */
    public DiskProcess(Path root, int count, String settings) throws IOException {
        this.root = root;
        this.settings = settings;
        List<Path> directories = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            directories.add(Files.createDirectories(root.resolve("disk-" + i)));
        }
        this.disks = new ManualDisks(directories);
    }

    /** Starts the process, and waits until it is ready. */
    public void start() throws Exception {
        open();
        initialize();
        await().atMost(LIMIT).until(() -> metadata().notReadyReasons().isEmpty());
    }

    public void open() throws IOException {
        StoreMemory.SharedCache cache = new StoreMemory.SharedCache(1);
        StoreMemory memory = new StoreMemory(16 << 20, 1 << 20, Optional.of(cache));
        LiveState.Opener opener = directory -> {
            Path disk = root.resolve(root.relativize(directory).getName(0));
            new CompletableFuture<Boolean>()
                    .completeOnTimeout(
                            true, startDelays.getOrDefault(disk, Duration.ZERO).toMillis(), TimeUnit.MILLISECONDS)
                    .join();
            FaultyState state = new FaultyState(RocksState.open(directory, memory));
            states.put(disk, state);
            opened.add(state);
            return state;
        };
        metadata = Optional.of(RaftMetadata.start(
                system,
                options(),
                new RaftMetadata.Disks(disks, cluster, Set.of(), waiting -> step = waiting, advertise),
                new RatisNode.Replicated(
                        opener, Clock.systemUTC(), RaftTransport.plain(), new ChangeSignal(System::nanoTime)),
                cache,
                failures::add));
    }

    RaftSupervisor supervise() throws IOException {
        return RaftSupervisor.start(
                system,
                options(),
                Optional.of(new RaftMetadata.Disks(disks, cluster, Set.of(), waiting -> step = waiting, advertise)),
                Clock.systemUTC(),
                failures::add);
    }

    void startWithoutDisks() throws Exception {
        metadata = Optional.of(OneDirectory.start(system, options(), Clock.systemUTC(), failures::add));
        initialize();
    }

    RaftMetadata.Options options() {
        Settings all = Settings.load(
                "flare.cluster-secret = " + "s".repeat(40) + ", flare.raft { reserve = 0, " + settings + " }");
        return new RaftMetadata.Options(
                all.raft(), all.session(), formerDirectory(), "127.0.0.1", OptionalInt.empty(), RaftTransport.plain());
    }

    void initialize() throws Exception {
        ClusterState state = get(metadata()
                .submit(new Command.InitCluster(UUID.randomUUID(), new ClusterSettings(1, 8 << 20, "round-robin"))));
        cluster = Optional.of(state.clusterId());
        await().atMost(LIMIT).until(() -> metadata().status().sessionLive());
        for (int level = state.featureLevel() + 1; level <= FeatureLevel.SUPPORTED; level++) {
            raiseTo(level);
        }
        bucket = get(metadata().read(new Query.FindBucket(new BucketName("object"))));
    }

    private void raiseTo(int level) throws Exception {
        try {
            get(metadata().submit(new Command.RaiseFeatureLevel(level)));
        } catch (ExecutionException e) {
            // Another process of the cluster may have raised it first.
            if (get(metadata().read(new Query.GetCluster())).orElseThrow().featureLevel() < level) {
                throw e;
            }
        }
    }

    RaftMetadata metadata() {
        return metadata.orElseThrow();
    }

    Path formerDirectory() {
        return root.resolve("data").resolve("meta");
    }

    public Path meta(int disk) {
        return disks.directories().get(disk).resolve("meta");
    }

    Optional<String> peerOn(int disk) {
        return FoundPeer.in(meta(disk)).id();
    }

    /** Returns the indexes of the disks that hold a voter. */
    public List<Integer> votingDisks() {
        Set<String> voters = metadata().status().voters();
        return IntStream.range(0, disks.directories().size())
                .filter(disk -> peerOn(disk).filter(voters::contains).isPresent())
                .boxed()
                .toList();
    }

    /** Waits until the group has this many voters, and all of them are on healthy disks of this process. */
    public void awaitVoters(int count) {
        await().atMost(LIMIT).untilAsserted(() -> {
            List<Integer> healthy = disks.healthy().stream().map(Disk::index).toList();
            assertThat(metadata().status().voters()).hasSize(count);
            assertThat(votingDisks()).hasSize(count).isSubsetOf(healthy);
            assertThat(metadata().status().leadingTerm()).isPresent();
        });
    }

    public int leaderDisk() {
        return await().atMost(LIMIT)
                .until(
                        () -> {
                            RaftStatus status = metadata().status();
                            return votingDisks().stream()
                                    .filter(disk -> status.leadingTerm().isPresent()
                                            && peerOn(disk).equals(Optional.of(status.peer())))
                                    .findAny();
                        },
                        Optional::isPresent)
                .orElseThrow();
    }

    FaultyState state(int disk) {
        return Objects.requireNonNull(states.get(disks.directories().get(disk)));
    }

    /** Makes the peer that now runs on a disk fail with I/O errors. */
    public void breakPeer(int disk) {
        state(disk).breakDisk();
    }

    public void hangPeer(int disk) {
        state(disk).hang();
    }

    void releasePeer(int disk) {
        state(disk).release();
    }

    public void delayPeer(int disk, Duration perEntry) {
        state(disk).delayEachEntry(perEntry);
    }

    void delayStart(int disk, Duration delay) {
        startDelays.put(disks.directories().get(disk), delay);
    }

    public void failDisk(int disk) {
        disks.fail(disk);
    }

    /** Deletes a disk's metadata, although its peer may be writing to it. */
    public void wipe(int disk) {
        await().atMost(LIMIT)
                .pollDelay(Duration.ZERO)
                .ignoreExceptions()
                .untilAsserted(() -> DurableFiles.deleteTree(meta(disk)));
    }

    public CompletionStage<?> submitPut(String key, long value) {
        return metadata()
                .submit(Commands.putObject(
                        bucket.orElseThrow(),
                        ObjectKey.of(key),
                        1,
                        Long.toString(value),
                        ObjectAttributes.NONE,
                        new NewContent.Inline(new byte[1]),
                        WriteCondition.NONE));
    }

    public void put(String key, long value) throws Exception {
        get(submitPut(key, value));
    }

    public long read(String key) throws Exception {
        return Long.parseLong(get(metadata().read(new Query.StatObject(bucket.orElseThrow(), ObjectKey.of(key))))
                .etag());
    }

    static <T> T get(CompletionStage<T> result) throws Exception {
        return result.toCompletableFuture().get(LIMIT.toSeconds(), TimeUnit.SECONDS);
    }

    /** Stops without closing the session, which would wait for a majority. */
    public void abandon() throws IOException {
        metadata().abandon();
        metadata = Optional.empty();
    }

    public void stop() throws IOException {
        opened.forEach(FaultyState::release);
        if (metadata.isPresent()) {
            metadata.get().close();
        }
        metadata = Optional.empty();
    }

    @Override
    public void close() throws IOException {
        stop();
        system.terminate();
    }
}
