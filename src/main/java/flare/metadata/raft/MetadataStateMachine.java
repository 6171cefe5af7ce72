package flare.metadata.raft;

import flare.metadata.Unavailable;
import flare.metadata.codec.EntryCodec;
import flare.metadata.codec.Outcome;
import flare.metadata.codec.OutcomeCodec;
import flare.metadata.files.LogGap;
import flare.metadata.files.RatisProperties;
import flare.metadata.files.Snapshots;
import flare.metadata.raft.CommandLog.Committed;
import flare.metadata.rows.DamagedStateException;
import flare.metadata.state.ReplicatedState.Position;
import flare.model.Durations;
import flare.telemetry.CrashPoint;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ratis' side of the replicated state.
 *
 * <p>Ratis applies again from its last snapshot at a start; the state knows its own position and entries up to it are
 * passed over. Everything is applied from the bytes of the log, on the leader too, so that no peer sees anything else.
 * After a failed apply nothing more is applied or answered: the process must stop.
 */
final class MetadataStateMachine extends BaseStateMachine {

    /** What the state machine needs from the one who starts it. */
    interface Host {
        /** Ratis' directory is formatted or recovered; nothing was voted yet. */
        void storageReady() throws IOException;

        /**
         * What was kept is readable. Throws if this peer must not vote with it.
         *
         * @param current Ratis' directory of the group's log
         * @param last the last entry there is
         */
        void reaches(Path current, long last) throws IOException;

        /** Enough was applied since the last snapshot: replaying it would make the next start slow. */
        void snapshotDue();

        /** Returns false if a loss of files forbids a snapshot: nothing may be created at the path of a deleted directory. */
        boolean allowsSnapshot() throws IOException;

        /** Whether another peer still needs the log that a snapshot would purge. */
        boolean isBringingUpAPeer();

        /** Another peer leads, or this one. */
        void ledBy(RaftPeerId leader);

        /** Those whose majority decides now, as {@link ProposerId} names them. */
        List<Long> voters();

        /** Ratis closed the state: this process is stopping, or it is no member any more. */
        void closed();

        /** Answers another peer. */
        CompletableFuture<Message> asked(Message question);

        /** The state can't be trusted any more. */
        void failed(Throwable cause);
    }

    private static final Logger LOG = LoggerFactory.getLogger(MetadataStateMachine.class);

    private final LiveState live;
    private final LogClock clock;
    private final Host host;
    private final SnapshotPace pace;
    private final LateCalls lateCalls = new LateCalls(RatisProperties.REQUEST_TIMEOUT, System::nanoTime);
    private final Snapshots snapshots = new Snapshots();
    private final NavigableMap<Long, CompletableFuture<Void>> waiting = new TreeMap<>();
    private volatile long appliedIndex = -1;
    private volatile boolean failed;

    MetadataStateMachine(LiveState live, LogClock clock, SnapshotPace pace, Host host) {
        this.live = live;
        this.clock = clock;
        this.pace = pace;
        this.host = host;
    }

    /** The last index whose effects are in the state. */
    long appliedIndex() {
        return appliedIndex;
    }

    /** Completes once {@link #appliedIndex} has reached {@code index}. */
    CompletableFuture<Void> applied(long index) {
        synchronized (waiting) {
            if (failed) {
                return CompletableFuture.failedFuture(Unavailable.because("the metadata state failed"));
            }
            if (index <= appliedIndex) {
                return CompletableFuture.completedFuture(null);
            }
            return waiting.computeIfAbsent(index, i -> new CompletableFuture<>());
        }
    }

    // ---- start, snapshots -------------------------------------------------------------------------------------------

    @Override
    public void initialize(RaftServer server, RaftGroupId group, RaftStorage storage) throws IOException {
        super.initialize(server, group, storage);
        getLifeCycle().startAndTransition(() -> {
            host.storageReady();
            snapshots.init(storage);
            live.open(snapshots.latest());
            Path current = storage.getStorageDir().getCurrentDir().toPath();
            host.reaches(current, LogGap.close(current, live.state(), snapshots));
            Snapshots.Snapshot latest = snapshots.latest();
            if (latest != null) {
                setLastAppliedTermIndex(termIndex(latest.position()));
            }
            appliedIndexIs(live.state().applied());
        });
    }

    boolean isInstallingSnapshot() {
        return getLifeCycleState() != LifeCycle.State.RUNNING;
    }

    /** Snapshots that failed since one was taken. */
    int snapshotFailures() {
        return pace.failuresInARow();
    }

    /** The index of the last snapshot, -1 before the first: the log is kept from there on. */
    long snapshotIndex() {
        Snapshots.Snapshot latest = snapshots.latest();
        return latest == null ? -1 : latest.position().index();
    }

    @Override
    public StateMachineStorage getStateMachineStorage() {
        return snapshots;
    }

    @Override
    public long takeSnapshot() throws IOException {
        Position position = live.state().applied();
        long replayed = getLastAppliedTermIndex().getIndex();
        Snapshots.Snapshot latest = snapshots.latest();
        boolean stillReplaying = position.index() > replayed;
        if (failed || stillReplaying || position.index() <= 0 || !host.allowsSnapshot()) {
            return latest == null ? -1 : latest.position().index();
        }
        if (latest == null || latest.position().index() < position.index()) {
            takeSnapshot(position);
        }
        pace.taken();
        return position.index();
    }

    private void takeSnapshot(Position position) throws IOException {
        try {
            snapshots.take(live.state());
        } catch (DamagedStateException e) {
            throw fail(e);
        } catch (UncheckedIOException e) {
            // Ratis would stop the peer.
            throw notTaken(position, new IOException(e.getMessage(), e));
        } catch (IOException e) {
            throw notTaken(position, e);
        }
    }

    private IOException notTaken(Position position, IOException failure) {
        Duration pause = pace.failed();
        LOG.warn(
                "no snapshot was taken at index {}, {} in a row failed, and the log grows until one is; the next try"
                        + " is in {}",
                position.index(),
                pace.failuresInARow(),
                Durations.format(pause),
                failure);
        return failure;
    }

    /** Called before Ratis puts a new snapshot in the place of the old one; it sends it again where this throws. */
    @Override
    public void pause() {
        try {
            snapshots.syncIncoming();
        } catch (IOException e) {
            // Ratis goes on to publish; what is not on disk must not be built on.
            throw fail(e);
        }
        if (getLifeCycleState() != LifeCycle.State.PAUSED) {
            getLifeCycle().transition(LifeCycle.State.PAUSING);
            getLifeCycle().transition(LifeCycle.State.PAUSED);
        }
    }

    /** Called on the applier's thread after a snapshot was installed. */
    @Override
    public void reinitialize() throws IOException {
        snapshots.restoring(true);
        try {
            snapshots.reload();
            Snapshots.Snapshot installed = Objects.requireNonNull(snapshots.latest(), "no snapshot was installed");
            LOG.info("installing snapshot at {}", installed.position());
            if (installed.position().index() > appliedIndex) {
                live.replaceBy(installed);
            }
            setLastAppliedTermIndex(termIndex(installed.position()));
            appliedIndexIs(live.state().applied());
            getLifeCycle().transition(LifeCycle.State.STARTING);
            getLifeCycle().transition(LifeCycle.State.RUNNING);
        } catch (IOException | RuntimeException e) {
            throw fail(e);
        } finally {
            snapshots.restoring(false);
        }
    }

    @Override
    public void notifyLeaderChanged(RaftGroupMemberId member, RaftPeerId leader) {
        super.notifyLeaderChanged(member, leader);
        if (leader != null) {
            host.ledBy(leader);
        }
    }

    @Override
    public void close() {
        live.close();
        failWaiting();
        host.closed();
    }

    // ---- entries ----------------------------------------------------------------------------------------------------

    /** Nobody asks this way; Ratis' reads serve only to hear of a commit. */
    @Override
    public CompletableFuture<Message> query(Message request) {
        return CompletableFuture.completedFuture(Message.EMPTY);
    }

    /** Questions of peers to each other; none is about the state. */
    @Override
    public CompletableFuture<Message> queryStale(Message request, long minIndex) {
        return host.asked(request);
    }

    /**
     * The leader stamps the log's time in place of the proposer's; everything else is as proposed. What its proposer has given
     * up is refused.
     */
    @Override
    public TransactionContext startTransaction(RaftClientRequest request) throws IOException {
        byte[] proposed = request.getMessage().getContent().toByteArray();
        clock.heard(ProposerId.of(request.getClientId()), EntryCodec.stampOf(proposed));
        byte[] stamped =
                EntryCodec.stamp(proposed, clock.now(host.voters(), live.state().stampMillis()));
        TransactionContext transaction = TransactionContext.newBuilder()
                .setStateMachine(this)
                .setClientRequest(request)
                .setLogData(UnsafeByteOperations.unsafeWrap(stamped))
                .build();
        if (lateCalls.isLate(request.getClientId(), request.getCallId())) {
            transaction.setException(new IOException("the proposal came too late: its proposer waits for it no more"));
        }
        return transaction;
    }

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
        LogEntryProto entry = Objects.requireNonNull(transaction.getLogEntry());
        Position position = new Position(entry.getTerm(), entry.getIndex());
        Message answer = Message.EMPTY;
        ByteString data = entry.getStateMachineLogEntry().getLogData();
        if (position.index() > appliedIndex) {
            answer = apply(position, data);
        }
        updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
        if (pace.isDueAfter(data.size()) && (pace.isOverdue() || !host.isBringingUpAPeer())) {
            host.snapshotDue();
        }
        return CompletableFuture.completedFuture(answer);
    }

    /** Entries without commands: a leader's first, and configurations. */
    @Override
    public void notifyTermIndexUpdated(long term, long index) {
        if (index > appliedIndex) {
            refuseIfFailed();
            try {
                live.state().skip(new Position(term, index));
            } catch (IOException | RuntimeException e) {
                throw fail(e);
            }
            appliedIndexIs(new Position(term, index));
        }
        updateLastAppliedTermIndex(term, index);
    }

    /**
     * The log could not be written or synced. What the disk has of it is not known any more, and a sync that is tried
     * again proves nothing: the process stops, and a restart reads what is really there.
     */
    @Override
    public void notifyLogFailed(Throwable cause, @Nullable LogEntryProto entry) {
        fail(cause);
    }

    private Message apply(Position position, ByteString data) {
        refuseIfFailed();
        try {
            EntryCodec.Entry entry = EntryCodec.decode(data.asReadOnlyByteBuffer());
            List<Outcome> outcomes = live.apply(position, entry.time(), entry.commands());
            CrashPoint.ENTRY_APPLIED.reached();
            appliedIndexIs(position);
            return new Answer(new Committed(position.index(), outcomes));
        } catch (IOException | RuntimeException e) {
            throw fail(e);
        }
    }

    private void refuseIfFailed() {
        if (failed) {
            throw new IllegalStateException("the metadata state failed; nothing more is applied");
        }
    }

    private IllegalStateException fail(Throwable cause) {
        failed = true;
        LOG.error("the metadata state failed at index {}; this process must stop", appliedIndex, cause);
        failWaiting();
        host.failed(cause);
        return new IllegalStateException("the metadata state failed", cause);
    }

    private void failWaiting() {
        List<CompletableFuture<Void>> lost;
        synchronized (waiting) {
            failed = true;
            lost = List.copyOf(waiting.values());
            waiting.clear();
        }
        lost.forEach(future -> future.completeExceptionally(Unavailable.because("the metadata state is closed")));
    }

    private void appliedIndexIs(Position position) {
        List<CompletableFuture<Void>> reached;
        synchronized (waiting) {
            appliedIndex = position.index();
            Map<Long, CompletableFuture<Void>> head = waiting.headMap(position.index(), true);
            reached = List.copyOf(head.values());
            head.clear();
        }
        reached.forEach(future -> future.complete(null));
    }

    private static TermIndex termIndex(Position position) {
        return TermIndex.valueOf(position.term(), position.index());
    }

    /** Outcomes on their way back: the objects themselves in this process, bytes only for another. */
    static final class Answer implements Message {
        private final Committed committed;

        private Answer(Committed committed) {
            this.committed = committed;
        }

        Committed committed() {
            return committed;
        }

        @Override
        public ByteString getContent() {
            return UnsafeByteOperations.unsafeWrap(OutcomeCodec.encodeAll(committed.outcomes()));
        }

        @Override
        public int size() {
            return 0;
        }
    }
}
