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
 * The metadata of this process: its Raft peer, the actors in front of it, and its session.
 *
 * <p>Commands go through {@link MetadataActor}. Reads of a peer that is alone and leads need no confirmation and, where
 * they look up single rows, run on the caller's thread; all others wait for {@link ReadActor} and run on the blocking
 * dispatcher.
 */
public final class RaftMetadata implements Metadata, AutoCloseable {

    /**
     * How a process takes part in the metadata.
     *
     * @param adminPort told to the other processes, at the host by which its peer is reached; empty: they are told none
     */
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
    private static final Duration CLOSE_LIMIT = Duration.ofSeconds(5);
    private static final AtomicInteger INSTANCES = new AtomicInteger();

    private final RatisNode node;
    private final FullScans walks;
    private final LiveSession session;
    private final ActorRef<MetadataActor.Message> commands;
    private final ActorRef<ReadActor.Message> reads;
    private final ActorRef<SessionKeeper.Message> keeper;
    private final ExecutorService readers = QueryThreads.start();
    private final LogDiskReserve room;
    private final AtomicBoolean checking = new AtomicBoolean();
    private final Exports exports = new Exports(System::nanoTime);
    private final Clock clock;
    /** The cluster's, as far as this process knows: it only rises. */
    private volatile int featureLevel = 1;

    private RaftMetadata(ActorSystem<?> system, Options options, RatisNode node, Clock clock) {
        this.node = node;
        this.walks = new FullScans(node.live(), node.directory());
        this.clock = clock;
        this.room = new LogDiskReserve(options.raft.reserve(), () -> freeShare(options.directory), System::nanoTime);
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

    /** By which other processes reach this one: as {@code flare.raft.peers} has it, where it is named there. */
    public String host() {
        return node.host();
    }

    private static Optional<URI> adminUrl(OptionalInt port, String host) {
        return port.isPresent() ? Optional.of(URI.create("http://" + host + ":" + port.getAsInt())) : Optional.empty();
    }

    /** Whether a peer has been here, whoever it was. */
    public static boolean isUsed(Path directory) {
        return Files.exists(directory.resolve(MetaDirectory.IDENTITY));
    }

    private static double freeShare(Path directory) throws IOException {
        FileStore store = Files.getFileStore(directory);
        return (double) store.getUsableSpace() / store.getTotalSpace();
    }

    /**
     * Starts this process's part; the group may have no leader and the process no session yet ({@link #status}). Throws
     * {@link IOException} with a sentence if the directory can't be used, {@link flare.config.InvalidSettingException} if
     * the settings contradict themselves.
     *
     * @param onFailure called once when the state can't be trusted any more: the process must stop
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

    /** Where the Raft port listens. */
    public InetSocketAddress address() {
        return node.address();
    }

    @Override
    public <R> CompletionStage<R> submit(Command<R> command, Duration limit) {
        CompletableFuture<Object> result = new CompletableFuture<>();
        // Reads need a live session, so its commands go on after a loss of files.
        boolean mustBeDurable = !CommandSpecs.of(command).is(Trait.KEEPS_SESSION);
        try {
            if (mustBeDurable) {
                refuseAfterLoss();
            }
            Command<R> allowed = allowed(command);
            if (CommandSpecs.of(allowed).is(Trait.GROWS)) {
                refuseWithoutRoom();
            }
            commands.tell(MetadataActor.Submit.within(limit, allowed, result));
        } catch (FlareException e) {
            return CompletableFuture.failedFuture(e);
        }
        return typed(mustBeDurable ? acknowledged(result) : result);
    }

    /** Withholds the result of a command that was in flight when the files were lost. Failures pass through unwrapped. */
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

    private void refuseAfterLoss() {
        if (lostFiles().isPresent()) {
            throw readOnly();
        }
    }

    /** S3 clients see this error, so it names no path. */
    private static FlareException readOnly() {
        return Unavailable.because("The server is read-only because its metadata directory was deleted, moved or"
                        + " replaced. An administrator can run 'flare status' for the remedy.")
                .shownToClients();
    }

    @Override
    public Optional<String> lostFiles() {
        return node.lostFiles();
    }

    /** As all processes of the cluster know it: nothing else may reach the log, where an older one would stop at it. */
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
            // There may be no directory to measure.
            return Optional.empty();
        }
        return room.refusal().map(refusal -> String.valueOf(refusal.getMessage()));
    }

    private void refuseWithoutRoom() {
        Optional<FlareException> refusal = room.refusal();
        if (refusal.isPresent()) {
            throw refusal.get();
        }
    }

    @Override
    public <R> CompletionStage<R> read(Query<R> query) {
        if (node.failed()) {
            return CompletableFuture.failedFuture(Unavailable.because("the metadata state failed"));
        }
        if (node.confirmed()) {
            return isLookup(query) ? answer(query) : CompletableFuture.supplyAsync(() -> query(query), readers);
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

    /** Whether the directory makes renames durable by itself, so that a vote is not forgotten in a power loss. */
    public boolean renamesDurable() {
        return node.renamesDurable();
    }

    @Override
    public CompletionStage<FsckReport> fsck() {
        return checking(this::checked);
    }

    @Override
    public CompletionStage<List<Referent>> referents(Set<ChunkId> chunks, int limit) {
        return checking(() -> {
            try {
                return walks.referents(chunks, limit);
            } catch (IOException | UncheckedIOException e) {
                throw unchecked(e);
            }
        });
    }

    /** One walk over all rows at a time. */
    private <T> CompletionStage<T> checking(Supplier<T> walk) {
        if (!checking.compareAndSet(false, true)) {
            return CompletableFuture.failedFuture(
                    new FlareException(Fault.SLOW_DOWN, "a check of the metadata is under way: wait for its end"));
        }
        return CompletableFuture.supplyAsync(walk, readers).whenComplete((result, failure) -> checking.set(false));
    }

    private static FlareException unchecked(Exception e) {
        return new FlareException(Fault.INTERNAL, "the metadata can't be checked: " + e.getMessage(), e);
    }

    @Override
    public CompletionStage<BackupSource> export() {
        // Once this is answered, everything committed before is in this process's state.
        return read(new Query.GetCluster()).thenApplyAsync(cluster -> exports.begin(this::exported), readers);
    }

    private BackupSource exported() {
        try {
            BackupSource backup = walks.export(clock.instant());
            LOG.info("Exported the metadata up to entry {}", backup.header().index());
            return backup;
        } catch (IOException | UncheckedIOException e) {
            throw new FlareException(Fault.INTERNAL, "the metadata can't be exported: " + e.getMessage(), e);
        }
    }

    private FsckReport checked() {
        try {
            FsckReport report = walks.fsck();
            LOG.info(
                    "{} rows of the metadata up to entry {} were checked: {} problems",
                    report.rows(),
                    report.index(),
                    report.problems());
            return report;
        } catch (IOException | UncheckedIOException e) {
            throw unchecked(e);
        }
    }

    /** Registers what is to be known of snapshots. */
    public void measure(MeterRegistry metrics) {
        Gauge.builder(
                        "flare.metadata.disk.short",
                        this,
                        metadata -> metadata.shortage().isPresent() ? 1 : 0)
                .description("1 while the metadata's disk has too little room for anything new")
                .register(metrics);
        Gauge.builder(
                        "flare.metadata.files.lost",
                        node,
                        peer -> peer.lostFiles().isPresent() ? 1 : 0)
                .description("1 while writes are refused because the metadata directory was deleted, moved or replaced")
                .register(metrics);
        Gauge.builder("flare.snapshot.index", node, RatisNode::snapshotIndex)
                .description("Log index of the last snapshot, -1 before the first: the log is kept from there on")
                .register(metrics);
        Gauge.builder("flare.snapshot.failures", node, RatisNode::snapshotFailures)
                .description("Snapshots that failed since one was taken: the log grows until one is")
                .register(metrics);
    }

    /** Renews the session at once; completes when the abandoned blobs known now are reported. */
    public CompletionStage<Void> renewSession() {
        CompletableFuture<Void> renewed = new CompletableFuture<>();
        keeper.tell(new SessionKeeper.RenewNow(renewed));
        return renewed;
    }

    /** Closes the session, refuses what has no outcome, and stops the peer. */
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
            closed.get(CLOSE_LIMIT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            LOG.warn("the session was not closed within {}; it will expire", Durations.format(CLOSE_LIMIT));
        } catch (ExecutionException e) {
            LOG.warn("the session was not closed; it will expire", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Queries that look up a handful of rows: cheaper than a change of threads. */
    private static boolean isLookup(Query<?> query) {
        return query instanceof Query.GetCluster
                || query instanceof Query.FindBucket
                || query instanceof Query.FindWriteTarget
                || query instanceof Query.GetBucket
                || query instanceof Query.CheckQuota
                || query instanceof Query.StatObject
                || query instanceof Query.OpenObject;
    }

    private <R> CompletionStage<R> answer(Query<R> query) {
        try {
            return CompletableFuture.completedFuture(query(query));
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** A row that can't be read is damage: what this process knows can't be trusted any more, also where it leads. */
    private <R> R query(Query<R> query) {
        try {
            return node.live().read(state -> state.query(query));
        } catch (UncheckedIOException e) {
            node.stateFailed(Objects.requireNonNull(e.getCause()));
            throw Unavailable.because("the metadata state failed", e);
        }
    }

    /** The state machine answers each command with a value of its result type. */
    @SuppressWarnings("unchecked")
    private static <R> CompletionStage<R> typed(CompletableFuture<Object> result) {
        return (CompletionStage<R>) (CompletionStage<?>) result;
    }
}
