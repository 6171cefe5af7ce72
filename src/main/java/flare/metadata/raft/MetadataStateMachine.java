package flare.metadata.raft;

import flare.metadata.Command;
import flare.metadata.ProvisionalGap;
import flare.metadata.codec.EntryCodec;
import flare.metadata.codec.Envelope;
import flare.metadata.codec.Outcome;
import flare.metadata.files.LogGap;
import flare.metadata.files.Snapshots;
import flare.metadata.raft.CommandLog.Committed;
import flare.metadata.rows.DamagedStateException;
import flare.metadata.state.ReplicatedState.Position;
import flare.model.FlareException;
import flare.model.text.Durations;
import flare.telemetry.CrashPoint;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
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
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Adapts the replicated state to the Ratis state machine interface.
 *
 * <p>At startup Ratis replays the log from the last snapshot, and entries that the state already contains are skipped.
 * Entries are always decoded from the log's bytes, even on the leader, so that all peers apply the same data. After a
 * failed apply, the state machine rejects all further work and the process must stop.
 */
final class MetadataStateMachine extends BaseStateMachine {

    private static final Logger LOG = LoggerFactory.getLogger(MetadataStateMachine.class);

    private final LiveState live;
    private final LogClock clock;
    private final StateMachineCallbacks host;
    private final SnapshotPace pace;
    private final SnapshotTaker taker;
    private final IncomingProposals proposals;
    private final Snapshots snapshots = new Snapshots();
    private final AppliedIndex applied = new AppliedIndex();
    private volatile long applyThreadId;
    private volatile boolean isTakingSnapshot;

    MetadataStateMachine(LiveState live, LogClock clock, SnapshotPace pace, StateMachineCallbacks host) {
        this.live = live;
        this.clock = clock;
        this.pace = pace;
        this.host = host;
        this.taker = new SnapshotTaker(snapshots, host::snapshotDue);
        this.proposals = new IncomingProposals(live, clock, host);
    }

    long appliedIndex() {
        return applied.get();
    }

    /**
     * Returns the CPU time of the apply thread, which stops increasing while the thread hangs. Returns -1 if the time is
     * unknown or a snapshot is being installed.
     */
    long applyCpuNanos() {
        if (isInstallingSnapshot()) {
            // A peer that is elected now must step down, because the other voters can serve much sooner.
            return -1;
        }
        if (isTakingSnapshot) {
            // The thread waits for a flush, which may be slow. A hung disk also stalls the log.
            return System.nanoTime();
        }
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        return applyThreadId > 0 && threads.isThreadCpuTimeSupported() ? threads.getThreadCpuTime(applyThreadId) : -1;
    }

    long awaitedIndex() {
        return applied.awaited();
    }

    /** Completes once {@link #appliedIndex} has reached {@code index}. */
    CompletableFuture<Void> applied(long index) {
        return applied.reached(index);
    }

    @Override
    public void initialize(RaftServer server, RaftGroupId group, RaftStorage storage) throws IOException {
        super.initialize(server, group, storage);
        getLifeCycle().startAndTransition(() -> {
            host.storageReady();
            snapshots.init(storage);
            live.open(snapshots.latest());
            Path current = storage.getStorageDir().getCurrentDir().toPath().normalize();
            host.logRecovered(current, LogGap.close(current, live.state(), snapshots));
            Snapshots.Snapshot latest = snapshots.latest();
            if (latest != null) {
                setLastAppliedTermIndex(termIndex(latest.position()));
            }
            applied.advance(live.state().applied().index());
        });
    }

    boolean isInstallingSnapshot() {
        return getLifeCycleState() != LifeCycle.State.RUNNING;
    }

    /** Returns true while a snapshot is being installed, and for a while after a snapshot has failed. */
    boolean isSnapshotPostponed() {
        return isInstallingSnapshot() || pace.isBackingOff();
    }

    int snapshotFailures() {
        return pace.consecutiveFailures();
    }

    /** Returns the index of the last snapshot, or -1 if there is none. Earlier log entries may be purged. */
    long snapshotIndex() {
        Snapshots.Snapshot latest = snapshots.latest();
        return latest == null ? -1 : latest.position().index();
    }

    private boolean isSnapshotOverdue() {
        Snapshots.Snapshot latest = snapshots.latest();
        return pace.isOverdue(
                latest == null ? 0 : latest.digests().bytes(),
                Runtime.getRuntime().maxMemory());
    }

    @Override
    public StateMachineStorage getStateMachineStorage() {
        return snapshots;
    }

    @Override
    public long takeSnapshot() throws IOException {
        Position position = live.state().applied();
        long replayed = getLastAppliedTermIndex().getIndex();
        boolean stillReplaying = position.index() > replayed;
        if (!applied.isStopped() && !stillReplaying && position.index() > 0 && host.allowsSnapshot()) {
            takeSnapshot(position);
        }
        return snapshotIndex();
    }

    private void takeSnapshot(Position position) throws IOException {
        isTakingSnapshot = true;
        try {
            if (taker.isIdle()) {
                pace.begun();
            }
            if (host.isStopping()) {
                taker.finish(live.state());
            } else if (taker.advance(live.state())) {
                pace.taken();
            }
        } catch (DamagedStateException e) {
            throw fail(e);
        } catch (UncheckedIOException e) {
            // Convert to a checked exception, because Ratis stops the peer on an unchecked one.
            throw snapshotFailed(position, new IOException(e.getMessage(), e));
        } catch (IOException e) {
            throw snapshotFailed(position, e);
        } finally {
            isTakingSnapshot = false;
        }
    }

    private IOException snapshotFailed(Position position, IOException failure) {
        Duration pause = pace.failed();
        LOG.warn(
                "Cannot take a snapshot at index {} ({} consecutive failures). The Raft log grows until a "
                        + "snapshot succeeds. Retrying in {}.",
                position.index(),
                pace.consecutiveFailures(),
                Durations.format(pause),
                failure);
        return failure;
    }

    /** Called before Ratis installs a received snapshot. If this throws, the leader sends the snapshot again. */
    @Override
    public void pause() {
        try {
            snapshots.syncIncoming();
        } catch (IOException e) {
            // Stop the process, because Ratis could otherwise publish a snapshot that is not durable.
            throw fail(e);
        }
        if (getLifeCycleState() != LifeCycle.State.PAUSED) {
            getLifeCycle().transition(LifeCycle.State.PAUSING);
            getLifeCycle().transition(LifeCycle.State.PAUSED);
        }
    }

    /** Called on the apply thread after a snapshot was installed. */
    @Override
    public void reinitialize() throws IOException {
        snapshots.restoring(true);
        try {
            taker.discard();
            snapshots.reload();
            Snapshots.Snapshot installed = Objects.requireNonNull(snapshots.latest(), "No snapshot was installed");
            LOG.info("Installing the leader's snapshot at {}", installed.position());
            if (installed.position().index() > applied.get()) {
                live.replaceBy(installed);
            }
            setLastAppliedTermIndex(termIndex(installed.position()));
            applied.advance(live.state().applied().index());
            getLifeCycle().transition(LifeCycle.State.STARTING);
            getLifeCycle().transition(LifeCycle.State.RUNNING);
            host.changed();
        } catch (IOException | RuntimeException e) {
            throw fail(e);
        } finally {
            snapshots.restoring(false);
        }
    }

    @Override
    public CompletableFuture<Void> flush(long logIndex) {
        try {
            host.beforeLogSync();
            return CompletableFuture.completedFuture(null);
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    @Override
    public void notifyLeaderChanged(RaftGroupMemberId member, RaftPeerId leader) {
        super.notifyLeaderChanged(member, leader);
        clock.leaderChanged();
        if (leader != null) {
            host.leaderChanged(leader);
        }
        host.changed();
    }

    @Override
    public void notifyNotLeader(Collection<TransactionContext> pending) {
        host.changed();
    }

    @Override
    public void notifyConfigurationChanged(long term, long index, RaftConfigurationProto configuration) {
        try {
            host.configurationApplied(LogEntryProto.newBuilder()
                    .setTerm(term)
                    .setIndex(index)
                    .setConfigurationEntry(configuration)
                    .build());
        } catch (IOException e) {
            throw fail(e);
        }
    }

    @Override
    public void close() {
        taker.discard();
        live.close();
        applied.failWaiting();
        host.closed();
    }

    /** Returns an empty message, because Flare uses Ratis reads only to learn the commit index. */
    @Override
    public CompletableFuture<Message> query(Message request) {
        return CompletableFuture.completedFuture(Message.EMPTY);
    }

    /** Handles the requests of the {@link ReadIndex} protocol, which do not read the replicated state. */
    @Override
    public CompletableFuture<Message> queryStale(Message request, long minIndex) {
        return host.handleQuery(request);
    }

    @Override
    public TransactionContext startTransaction(RaftClientRequest request) throws IOException {
        return proposals.admit(this, request);
    }

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
        LogEntryProto entry = Objects.requireNonNull(transaction.getLogEntry());
        Position position = new Position(entry.getTerm(), entry.getIndex());
        applyThreadId = Thread.currentThread().threadId();
        Message reply = Message.EMPTY;
        ByteString data = entry.getStateMachineLogEntry().getLogData();
        if (position.index() > applied.get()) {
            reply = apply(position, data);
        }
        updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
        if (pace.isDueAfter(data.size()) && (isSnapshotOverdue() || !host.isFollowerCatchingUp())) {
            host.snapshotDue();
        }
        return CompletableFuture.completedFuture(reply);
    }

    /** Handles entries without commands: a new leader's first entry and configuration changes. */
    @Override
    public void notifyTermIndexUpdated(long term, long index) {
        if (index > applied.get()) {
            requireNotFailed();
            try {
                live.state().skip(new Position(term, index));
            } catch (IOException | RuntimeException e) {
                throw fail(e);
            }
            applied.advance(index);
            host.changed();
        }
        updateLastAppliedTermIndex(term, index);
    }

    /**
     * Stops the process after a failed log write or sync. The contents of the disk are then unknown, and retrying the
     * sync would prove nothing. A restart reads what is actually on disk.
     */
    @Override
    public void notifyLogFailed(Throwable cause, @Nullable LogEntryProto entry) {
        // The message of Ratis's own exception omits the system's error.
        fail(
                cause.getCause() instanceof IOException
                        ? new IOException(cause.getMessage() + ": " + FlareException.rootMessage(cause), cause)
                        : cause);
    }

    private Message apply(Position position, ByteString data) {
        requireNotFailed();
        try {
            EntryCodec.Entry entry = EntryCodec.decode(data.asReadOnlyByteBuffer());
            List<Outcome> outcomes = live.apply(position, entry.time(), entry.commands());
            CrashPoint.ENTRY_APPLIED.reached();
            applied.advance(position.index());
            if (!entry.commands().stream().allMatch(MetadataStateMachine::isPlainRenewal)) {
                host.changed();
            }
            if (live.state().lastChangeLogIndex() == position.index()) {
                host.changeLogUpdated();
            }
            // The proposer expects no outcome for a command that the leader has added.
            long added = entry.commands().stream()
                    .filter(each -> ProvisionalGap.isSavedBy(each.command()))
                    .count();
            return new AppliedReply(
                    new Committed(position.index(), outcomes.subList(0, outcomes.size() - (int) added)));
        } catch (IOException | RuntimeException e) {
            throw fail(e);
        }
    }

    private static boolean isPlainRenewal(Envelope envelope) {
        return envelope.command() instanceof Command.RenewSession renewal
                && renewal.abandoned().isEmpty();
    }

    private void requireNotFailed() {
        if (applied.isStopped()) {
            throw new IllegalStateException("The metadata state machine has failed and applies no more entries");
        }
    }

    private IllegalStateException fail(Throwable cause) {
        applied.stop();
        // The host reports a disk failure, which needs no stack trace.
        LOG.atLevel(cause instanceof IOException ? Level.DEBUG : Level.ERROR)
                .setCause(cause)
                .log("The metadata state machine failed at log index {}. Stopping this Raft peer.", applied.get());
        applied.failWaiting();
        host.failed(cause);
        return new IllegalStateException("The metadata state machine has failed", cause);
    }

    private static TermIndex termIndex(Position position) {
        return TermIndex.valueOf(position.term(), position.index());
    }
}
