package flare.metadata.peer;

import flare.backup.BackupSource;
import flare.config.RaftSettings;
import flare.config.SessionSettings;
import flare.metadata.ClusterState;
import flare.metadata.Command;
import flare.metadata.FsckReport;
import flare.metadata.Metadata;
import flare.metadata.Query;
import flare.metadata.RaftPeers;
import flare.metadata.RaftStatus;
import flare.metadata.Referent;
import flare.metadata.Session;
import flare.metadata.Unavailable;
import flare.metadata.codec.CommandSpec;
import flare.metadata.codec.CommandSpec.Trait;
import flare.metadata.codec.CommandSpecs;
import flare.metadata.files.MetaDirectory;
import flare.metadata.group.RaftTransport;
import flare.metadata.raft.LiveState;
import flare.metadata.raft.PeerStart;
import flare.metadata.raft.RatisNode;
import flare.metadata.rows.Store;
import flare.metadata.state.RocksState;
import flare.model.ChunkId;
import flare.model.Durations;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.text.Plurals;
import flare.rocksdb.RocksLibrary;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Raft implementation of {@link Metadata}: the local peer, the actors in front of it, and the session.
 *
 * <p>Commands go through {@link MetadataActor}. Reads wait for confirmation by {@link ReadActor} and run on
 * {@link QueryThreads}. A sole voter needs no confirmation, and runs single-row lookups on the caller's thread.
 */
public final class RaftMetadata implements Metadata, AutoCloseable {

    /** @param adminPort the admin port that is advertised to other processes; empty to advertise none */
    public record Options(
            RaftSettings raft,
            SessionSettings session,
            Path directory,
            String bind,
            OptionalInt adminPort,
            RaftTransport transport) {

        public Options(RaftSettings raft, SessionSettings session, Path directory, String bind, OptionalInt adminPort) {
            this(raft, session, directory, bind, adminPort, RaftTransport.plain());
        }
    }

    private static final Logger LOG = LoggerFactory.getLogger(RaftMetadata.class);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);
    private static final AtomicInteger INSTANCES = new AtomicInteger();

    /** Queries that read only a few rows. They run on the caller's thread, because a thread switch would cost more. */
    private static final Set<Class<?>> LOOKUPS = Set.of(
            Query.GetCluster.class,
            Query.FindBucket.class,
            Query.FindWriteTarget.class,
            Query.GetBucket.class,
            Query.CheckQuota.class,
            Query.StatObject.class,
            Query.OpenObject.class);

    private final RatisNode node;
    private final FullScans scans;
    private final LiveSession session;
    private final ActorRef<MetadataActor.Message> commands;
    private final ActorRef<ReadActor.Message> reads;
    private final ActorRef<SessionKeeper.Message> keeper;
    private final ExecutorService readers = QueryThreads.start();
    private final LogDiskReserve diskReserve;
    private final AtomicBoolean checking = new AtomicBoolean();
    private final Exports exports = new Exports(System::nanoTime);
    private final Clock clock;
    /** The cluster's last known feature level, which never decreases. */
    private volatile int featureLevel = 1;

    private RaftMetadata(ActorSystem<?> system, Options options, RatisNode node, Clock clock) {
        this.node = node;
        this.scans = new FullScans(node.live(), node.directory());
        this.clock = clock;
        this.diskReserve =
                new LogDiskReserve(options.raft.reserve(), () -> freeShare(options.directory), System::nanoTime);
        this.session = new LiveSession(node::appliedIndex);
        String suffix = "-" + INSTANCES.incrementAndGet();
        this.commands = system.systemActorOf(
                MetadataActor.create(options.raft, node, session::idOrZero), "metadata" + suffix, Props.empty());
        this.reads = system.systemActorOf(
                ReadActor.create(node, options.raft.readTimeout(), System::nanoTime),
                "metadata-reads" + suffix,
                Props.empty());
        this.keeper = system.systemActorOf(
                SessionKeeper.create(
                        options.session,
                        session,
                        new SessionKeeper.Submitter() {
                            @Override
                            public <R> CompletionStage<R> submit(Command<R> command) {
                                return RaftMetadata.this.submit(command);
                            }
                        },
                        Command.OpenSession.processOf(node.peer()),
                        adminUrl(options.adminPort, node.host())),
                "session-keeper" + suffix,
                Props.empty());
    }

    public String host() {
        return node.host();
    }

    private static Optional<URI> adminUrl(OptionalInt port, String host) {
        return port.isPresent() ? Optional.of(URI.create("http://" + host + ":" + port.getAsInt())) : Optional.empty();
    }

    /** Returns true if the directory has ever been used by a peer. */
    public static boolean isUsed(Path directory) {
        return Files.exists(directory.resolve(MetaDirectory.IDENTITY));
    }

    private static double freeShare(Path directory) throws IOException {
        FileStore store = Files.getFileStore(directory);
        return (double) store.getUsableSpace() / store.getTotalSpace();
    }

    /**
     * Starts the local peer. There may be no leader and no session yet ({@link #status}).
     *
     * @param onFailure called once if the state can no longer be trusted; the process must then stop
     * @throws IOException with a message for the operator, if the directory cannot be used
     * @throws flare.config.InvalidSettingException if the settings are inconsistent
     */
    public static RaftMetadata start(ActorSystem<?> system, Options options, Clock clock, Consumer<Throwable> onFailure)
            throws IOException {
        LiveState.Opener opener = directory -> {
            RocksLibrary.load(options.directory.resolve("native"));
            return RocksState.open(
                    directory,
                    new Store.Memory(
                            options.raft.stateWriteBuffer().bytes(),
                            options.raft.stateBlockCache().bytes()));
        };
        return start(system, options, new RatisNode.Replicated(opener, clock, options.transport), onFailure);
    }

    static RaftMetadata start(
            ActorSystem<?> system, Options options, RatisNode.Replicated replicated, Consumer<Throwable> onFailure)
            throws IOException {
        RatisNode node = PeerStart.start(options.raft, options.directory, options.bind, replicated, onFailure);
        try {
            return new RaftMetadata(system, options, node, replicated.clock());
        } catch (RuntimeException | Error e) {
            node.close();
            throw e;
        }
    }

    public InetSocketAddress address() {
        return node.address();
    }

    @Override
    public <R> CompletionStage<R> submit(Command<R> command, Duration limit) {
        CompletableFuture<Object> result = new CompletableFuture<>();
        // Accept session commands even if metadata files were lost, because reads need a live session.
        boolean mustBeDurable = !CommandSpecs.of(command).is(Trait.KEEPS_SESSION);
        try {
            if (mustBeDurable) {
                rejectIfFilesLost();
            }
            Command<R> allowed = allowed(command);
            if (CommandSpecs.of(allowed).is(Trait.GROWS)) {
                rejectIfDiskFull();
            }
            commands.tell(MetadataActor.Submit.within(limit, allowed, result));
        } catch (FlareException e) {
            return CompletableFuture.failedFuture(e);
        }
        return typed(mustBeDurable ? acknowledged(result) : result);
    }

    /** Fails a committed command if metadata files were lost while it was in flight. Other failures pass unchanged. */
    private CompletableFuture<Object> acknowledged(CompletableFuture<Object> committed) {
        CompletableFuture<Object> acknowledged = new CompletableFuture<>();
        var unused = committed.whenComplete((value, failure) -> {
            if (failure != null) {
                acknowledged.completeExceptionally(failure);
            } else if (lostFiles().isPresent()) {
                acknowledged.completeExceptionally(readOnly());
            } else {
                acknowledged.complete(value);
            }
        });
        return acknowledged;
    }

    private void rejectIfFilesLost() {
        if (lostFiles().isPresent()) {
            throw readOnly();
        }
    }

    /** Creates the read-only error. It contains no file path, because S3 clients see it. */
    private static FlareException readOnly() {
        return Unavailable.because("The server is read-only because its metadata directory was deleted, moved or"
                        + " replaced. An administrator can run 'flare status' for the remedy.")
                .shownToClients();
    }

    @Override
    public Optional<String> lostFiles() {
        return node.lostFiles();
    }

    /** Adapts the command to the cluster's feature level, because an older peer stops on a command it does not know. */
    private <R> Command<R> allowed(Command<R> command) {
        CommandSpec<R, ?> spec = CommandSpecs.of(command);
        if (spec.level(command) > featureLevel) {
            featureLevel = query(new Query.GetCluster())
                    .map(ClusterState::featureLevel)
                    .orElse(featureLevel);
        }
        return spec.allowedAt(featureLevel, command);
    }

    @Override
    public Optional<String> shortage() {
        if (lostFiles().isPresent()) {
            // The directory may be gone, so its free space cannot be measured.
            return Optional.empty();
        }
        return diskReserve.rejection().map(rejection -> String.valueOf(rejection.getMessage()));
    }

    private void rejectIfDiskFull() {
        Optional<FlareException> rejection = diskReserve.rejection();
        if (rejection.isPresent()) {
            throw rejection.get();
        }
    }

    @Override
    public <R> CompletionStage<R> read(Query<R> query) {
        if (node.failed()) {
            return CompletableFuture.failedFuture(Unavailable.because("The metadata state machine has failed"));
        }
        if (node.confirmed()) {
            return LOOKUPS.contains(query.getClass())
                    ? queryInline(query)
                    : CompletableFuture.supplyAsync(() -> query(query), readers);
        }
        CompletableFuture<Void> confirmed = new CompletableFuture<>();
        reads.tell(new ReadActor.Confirm(confirmed));
        return confirmed.thenApplyAsync(ignored -> query(query), readers);
    }

    @Override
    public Session session() {
        return session;
    }

    @Override
    public RaftStatus status() {
        return node.status(session.idOrZero() != 0);
    }

    @Override
    public RaftPeers peers() {
        return node.peers();
    }

    /** Returns true if renames in the directory are durable, so that a vote survives a power loss. */
    public boolean renamesDurable() {
        return node.renamesDurable();
    }

    @Override
    public CompletionStage<FsckReport> fsck() {
        return checking(this::runFsck);
    }

    @Override
    public CompletionStage<List<Referent>> referents(Set<ChunkId> chunks, int limit) {
        return checking(() -> {
            try {
                return scans.referents(chunks, limit);
            } catch (IOException | UncheckedIOException e) {
                throw unchecked(e);
            }
        });
    }

    /** Runs a full scan. Only one may run at a time. */
    private <T> CompletionStage<T> checking(Supplier<T> walk) {
        if (!checking.compareAndSet(false, true)) {
            return CompletableFuture.failedFuture(
                    new FlareException(Fault.SLOW_DOWN, "A metadata check is already running. Wait for it to finish."));
        }
        return CompletableFuture.supplyAsync(walk, readers).whenComplete((result, failure) -> checking.set(false));
    }

    private static FlareException unchecked(Exception e) {
        return new FlareException(Fault.INTERNAL, "Cannot check the metadata: " + e.getMessage(), e);
    }

    @Override
    public CompletionStage<BackupSource> export() {
        // After this linearizable read, the local state contains everything that was committed before the call.
        return read(new Query.GetCluster()).thenApplyAsync(cluster -> exports.begin(this::runExport), readers);
    }

    private BackupSource runExport() {
        try {
            BackupSource backup = scans.export(clock.instant());
            LOG.info("Exported the metadata up to log entry {}", backup.header().index());
            return backup;
        } catch (IOException | UncheckedIOException e) {
            throw new FlareException(Fault.INTERNAL, "Cannot export the metadata: " + e.getMessage(), e);
        }
    }

    private FsckReport runFsck() {
        try {
            FsckReport report = scans.fsck();
            LOG.info(
                    "Checked {} metadata rows up to log entry {}: {}",
                    report.rows(),
                    report.index(),
                    Plurals.count(report.problems(), "problem"));
            return report;
        } catch (IOException | UncheckedIOException e) {
            throw unchecked(e);
        }
    }

    public void measure(MeterRegistry metrics) {
        Gauge.builder(
                        "flare.metadata.disk.short",
                        this,
                        metadata -> metadata.shortage().isPresent() ? 1 : 0)
                .description("1 while the metadata disk has too little free space for new writes")
                .register(metrics);
        Gauge.builder(
                        "flare.metadata.files.lost",
                        node,
                        peer -> peer.lostFiles().isPresent() ? 1 : 0)
                .description(
                        "1 while writes are rejected because the metadata directory was deleted, moved or replaced")
                .register(metrics);
        Gauge.builder("flare.snapshot.index", node, RatisNode::snapshotIndex)
                .description("Log index of the last snapshot, -1 if there is none")
                .register(metrics);
        Gauge.builder("flare.snapshot.failures", node, RatisNode::snapshotFailures)
                .description("Failed snapshots since the last successful one; the Raft log grows until one succeeds")
                .register(metrics);
    }

    /** Renews the session now. The renewal also reports this process's abandoned blobs to the leader. */
    public CompletionStage<Void> renewSession() {
        CompletableFuture<Void> renewed = new CompletableFuture<>();
        keeper.tell(new SessionKeeper.RenewNow(renewed));
        return renewed;
    }

    /** Closes the session, fails all pending commands, and stops the peer. */
    @Override
    public void close() throws IOException {
        if (!node.failed()) {
            closeSession();
        }
        exports.close();
        commands.tell(new MetadataActor.Stop());
        reads.tell(new ReadActor.Stop());
        node.close();
        readers.shutdown();
    }

    private void closeSession() {
        CompletableFuture<Void> closed = new CompletableFuture<>();
        keeper.tell(new SessionKeeper.Close(closed));
        try {
            closed.get(CLOSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            LOG.warn(
                    "Could not close the metadata session within {}. It will expire.", Durations.format(CLOSE_TIMEOUT));
        } catch (ExecutionException e) {
            LOG.warn("Could not close the metadata session. It will expire.", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private <R> CompletionStage<R> queryInline(Query<R> query) {
        try {
            return CompletableFuture.completedFuture(query(query));
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Runs a query on the local state. An unreadable row means that the state is damaged, so the peer is stopped. */
    private <R> R query(Query<R> query) {
        try {
            return node.live().read(state -> state.query(query));
        } catch (UncheckedIOException e) {
            node.stateFailed(Objects.requireNonNull(e.getCause()));
            throw Unavailable.because("The metadata state machine has failed", e);
        }
    }

    /** The cast is safe because the state machine returns a value of each command's result type. */
    @SuppressWarnings("unchecked")
    private static <R> CompletionStage<R> typed(CompletableFuture<Object> result) {
        return (CompletionStage<R>) (CompletionStage<?>) result;
    }
}
