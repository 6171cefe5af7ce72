package flare.metadata.peer;

import flare.config.RaftSettings;
import flare.config.SessionSettings;
import flare.metadata.ChangeSignal;
import flare.metadata.Command;
import flare.metadata.FsckReport;
import flare.metadata.Metadata;
import flare.metadata.MetadataSize;
import flare.metadata.PeerIds;
import flare.metadata.Query;
import flare.metadata.RaftPeerView;
import flare.metadata.RaftPeers;
import flare.metadata.RaftStatus;
import flare.metadata.Referent;
import flare.metadata.Session;
import flare.metadata.backup.BackupSource;
import flare.metadata.backup.StoreSnapshot;
import flare.metadata.files.MetaDirectory;
import flare.metadata.group.RaftTransport;
import flare.metadata.group.VoterPlan;
import flare.metadata.raft.LiveState;
import flare.metadata.raft.RatisNode;
import flare.metadata.rows.StoreMemory;
import flare.metadata.state.ReplicatedState;
import flare.metadata.state.RocksState;
import flare.model.BucketId;
import flare.model.ChunkId;
import flare.model.FlareException;
import flare.model.text.Durations;
import flare.util.io.DiskSet;
import flare.util.rocksdb.RocksLibrary;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Raft implementation of {@link Metadata}: this process's {@link Peers}, the actors in front of them, and the
 * session. Commands go through {@link CommandGate}, and queries through {@link LinearizableReads}.
 */
public final class RaftMetadata implements Metadata, AutoCloseable {

    /** @param adminPort the admin port that is advertised to other processes; empty to advertise none */
    public record Options(
            RaftSettings raft,
            SessionSettings session,
            Path directory,
            String bind,
            OptionalInt adminPort,
            RaftTransport transport) {}

    /**
     * The options for a process with {@code flare.disks}.
     *
     * @param cluster the cluster that the process is known to belong to
     * @param otherPorts the process's other ports, which may not be bound yet
     * @param onStep receives a phrase such as "is waiting for the disks" while the start is delayed
     * @param advertise this machine's name if the cluster is configured with {@code flare.peers}
     */
    public record Disks(
            DiskSet set,
            Optional<UUID> cluster,
            Set<Integer> otherPorts,
            Consumer<String> onStep,
            Optional<String> advertise) {

        static final Disks NONE = new Disks(DiskSet.NONE, Optional.empty(), Set.of(), step -> {}, Optional.empty());
    }

    private static final Logger LOG = LoggerFactory.getLogger(RaftMetadata.class);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);
    private static final AtomicInteger INSTANCES = new AtomicInteger();

    private static final int MAX_LOCAL_PEERS = VoterPlan.peerLimit(1);
    /** With a smaller share of the write buffer, a local peer would flush after every few entries. */
    private static final long MIN_WRITE_BUFFER_BYTES = 8 << 20;

    private final Peers peers;
    private final boolean founder;
    private final StoreMemory.SharedCache cache;
    private final LiveSession session;
    private final LinearizableReads reads;
    private final ActorRef<SessionKeeper.Message> keeper;
    private final CommandGate gate;
    private final MetadataScans scans;
    private final ChangeSignal changes;

    private RaftMetadata(
            ActorSystem<?> system,
            Options options,
            Peers peers,
            StoreMemory.SharedCache cache,
            RatisNode.Replicated replicated) {
        this.peers = peers;
        this.founder = !options.raft().join()
                && !PeerIds.isLocal(peers.serving().node().peer());
        this.changes = replicated.changes();
        this.cache = cache;
        this.session = new LiveSession(peers::appliedIndex);
        String suffix = "-" + INSTANCES.incrementAndGet();
        ActorRef<MetadataActor.Message> commands = system.systemActorOf(
                MetadataActor.create(options.raft, MetadataActor.PIPELINE_THRESHOLD, peers, session::idOrZero),
                "metadata" + suffix,
                Props.empty());
        this.reads = new LinearizableReads(system, "metadata-reads" + suffix, peers, options.raft.readTimeout());
        this.gate = new CommandGate(
                peers, reads, new LogDiskReserve(options.raft.reserve(), peers::freeShare, System::nanoTime), commands);
        this.scans = new MetadataScans(peers, reads, replicated.clock());
        this.keeper = system.systemActorOf(
                SessionKeeper.create(
                        options.session,
                        session,
                        changes,
                        new SessionKeeper.Submitter() {
                            @Override
                            public <R> CompletionStage<R> submit(Command<R> command) {
                                return RaftMetadata.this.submit(command);
                            }
                        },
                        Command.OpenSession.processOf(peers.process()),
                        adminUrl(options.adminPort, node().host())),
                "session-keeper" + suffix,
                Props.empty());
    }

    RatisNode node() {
        return peers.serving().node();
    }

    boolean hasSession() {
        return session.idOrZero() != 0;
    }

    private static Optional<URI> adminUrl(OptionalInt port, String host) {
        return port.isPresent() ? Optional.of(URI.create("http://" + host + ":" + port.getAsInt())) : Optional.empty();
    }

    /** Returns the number of voters that a store reaches at least, given the number of disks of each machine. */
    public static int expectedVoters(List<Integer> disks) {
        return VoterPlan.expectedVoters(disks);
    }

    /** Returns true if all members that should vote do so. */
    public static boolean hasPlannedVoters(List<RaftPeerView> members) {
        return VoterPlan.isReached(members);
    }

    /** Returns true if the directory has ever been used by a peer. */
    public static boolean isUsed(Path directory) {
        return Files.exists(directory.resolve(MetaDirectory.IDENTITY));
    }

    /**
     * Starts the peers on the disks, and the one in the options' directory if it still exists. The peers share the block
     * cache and divide the write buffer. There may be no leader and no session yet ({@link #status}).
     *
     * @param onFailure called once if no peer can or may run any more; the process must then stop
     * @throws IOException with a message for the operator, if a directory cannot be used
     * @throws flare.config.InvalidSettingException if the settings are inconsistent
     */
    public static RaftMetadata start(
            ActorSystem<?> system,
            Options options,
            Disks disks,
            Clock clock,
            ChangeSignal changes,
            Consumer<Throwable> onFailure)
            throws IOException {
        int localPeers = Math.clamp(disks.set.directories().size(), 1, MAX_LOCAL_PEERS);

        StoreMemory.SharedCache cache = new StoreMemory.SharedCache(localPeers);
        long total = StoreMemory.orDefault(options.raft.stateWriteBuffer());
        long share = total / localPeers;
        StoreMemory memory = new StoreMemory(
                Math.max(share, Math.min(total, MIN_WRITE_BUFFER_BYTES)),
                options.raft.stateBlockCache().bytes(),
                Optional.of(cache));
        LiveState.Opener opener = directory -> {
            RocksLibrary.load(options.directory);
            return RocksState.open(directory, memory);
        };
        RatisNode.Replicated replicated = new RatisNode.Replicated(opener, clock, options.transport, changes);
        return start(system, options, disks, replicated, cache, onFailure);
    }

    static RaftMetadata start(
            ActorSystem<?> system,
            Options options,
            Disks disks,
            RatisNode.Replicated replicated,
            StoreMemory.SharedCache cache,
            Consumer<Throwable> onFailure)
            throws IOException {
        Peers peers = LocalPeers.start(options, disks, replicated, onFailure);
        try {
            return new RaftMetadata(system, options, peers, cache, replicated);
        } catch (RuntimeException | Error e) {
            peers.close();
            throw e;
        }
    }

    /** Returns false if this process has started with a peer that joined an existing group. */
    public boolean isFounder() {
        return founder;
    }

    /** Returns the reasons why the local peers keep this process from being ready. */
    public List<String> notReadyReasons() {
        return peers.notReadyReasons();
    }

    /** Returns true once this process has added the peers that its disks allow. */
    public boolean hasSettled() {
        return peers.hasSettled();
    }

    public InetSocketAddress address() {
        return node().address();
    }

    @Override
    public <R> CompletionStage<R> submit(Command<R> command, Duration limit) {
        return gate.submit(command, limit);
    }

    @Override
    public Optional<String> lostFiles() {
        return gate.lostFiles();
    }

    @Override
    public MetadataSize size() {
        return peers.serving().node().size();
    }

    @Override
    public Optional<String> shortage() {
        return gate.shortage();
    }

    @Override
    public <R> CompletionStage<R> read(Query<R> query) {
        return reads.read(query);
    }

    @Override
    public <R> CompletionStage<R> readStale(Query<R> query) {
        return peers.serving().queryWithoutBlocking(query);
    }

    @Override
    public <R> CompletionStage<R> readStaleBlocking(Query<R> query) {
        return peers.serving().queryBlocking(query);
    }

    @Override
    public boolean isLogged(BucketId bucket) {
        return needsCause(state -> state.isLogged(bucket));
    }

    @Override
    public boolean recordsAuthors(BucketId bucket) {
        return needsCause(state -> state.recordsAuthors(bucket));
    }

    private boolean needsCause(Predicate<ReplicatedState> condition) {
        try {
            return peers.serving().node().live().read(condition::test);
        } catch (FlareException closed) {
            // The peer is being replaced. The command may still succeed, so submit it without its cause.
            return false;
        }
    }

    @Override
    public Session session() {
        return session;
    }

    @Override
    public RaftStatus status() {
        return peers.choose().node().status(session.idOrZero() != 0);
    }

    @Override
    public ChangeSignal changes() {
        return changes;
    }

    @Override
    public RaftPeers peers() {
        return peers.choose().node().peers();
    }

    @Override
    public CompletionStage<FsckReport> fsck() {
        return scans.fsck();
    }

    @Override
    public CompletionStage<List<Referent>> referents(Set<ChunkId> chunks, int limit) {
        return scans.referents(chunks, limit);
    }

    @Override
    public CompletionStage<StoreSnapshot> snapshot() {
        return scans.snapshot();
    }

    @Override
    public CompletionStage<BackupSource> export() {
        return scans.export();
    }

    /** Closes the session, fails all pending commands, and stops the peers. */
    @Override
    public void close() throws IOException {
        if (!peers.choose().node().failed()) {
            closeSession();
        }
        abandon();
    }

    /** Like {@link #close}, but leaves the session to expire, because closing it needs a log entry. */
    void abandon() throws IOException {
        keeper.tell(new SessionKeeper.Stop());
        scans.close();
        gate.stop();
        reads.stop();
        try (cache) {
            peers.close();
        }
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

    /** Initializes the classes of the metadata state, without opening it. */
    public static void preloadState() {
        RocksState.preload();
    }
}
