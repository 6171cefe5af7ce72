package flare.metadata.ratis;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.StreamSupport;
import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.util.AwaitForSignal;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replicates the log to one follower, and avoids several ways in which Ratis 3.3.0 keeps a follower from catching up.
 *
 * <p>Ratis discards the entries that it has collected for a request if a heartbeat becomes due meanwhile. Reads on
 * followers trigger heartbeats, so the longer the backlog is, the less likely it is to be sent. This class sends the
 * entries that were collected until then.
 *
 * <p>A former leader's log may end with entries that the new leader does not have. The new leader finds the last common
 * entry by going back one index per rejection. Ratis keeps pipelining meanwhile, and the rejection of a pipelined request
 * restarts the search at the end of the follower's log. After a rejection, this class sends one entry at a time (a
 * probe) until the follower accepts one.
 */
final class CatchUpAppender extends GrpcLogAppender {

    private static final Logger LOGGER = LoggerFactory.getLogger(CatchUpAppender.class);
    private static final Duration RETRY_DELAY = Duration.ofMillis(500);
    /** A follower counts as serving reads for this long after it has asked for a read index. */
    private static final Duration READER_PERIOD = Duration.ofSeconds(10);

    /** The next index according to the last rejection. */
    private volatile long probeIndex = RaftLog.INVALID_LOG_INDEX;

    private volatile long lowestProbeIndex = Long.MAX_VALUE;
    private volatile int snapshotChunks;

    /** Only the appender's thread uses this field. */
    private boolean collecting;

    private final LogAppenders appenders;
    private final WakeSignal wake = new WakeSignal(this);
    private final AppendPace pace;
    private volatile long readsUntilNanos;
    /** True while the thread waits for the next check of deferred entries. New entries need not wake it. */
    private volatile boolean defers;
    /** The index that a read on the follower waits for. */
    private final AtomicLong awaitedCommit = new AtomicLong(RaftLog.INVALID_LOG_INDEX);

    CatchUpAppender(RaftServer.Division server, LeaderState leader, FollowerInfo follower, LogAppenders appenders) {
        super(server, leader, follower);
        this.appenders = appenders;
        this.pace = new AppendPace(appenders::nanoTime);
        this.readsUntilNanos = appenders.nanoTime();
    }

    @Override
    public void run() throws IOException {
        appenders.add(this);
        try {
            runWithRetries();
        } finally {
            appenders.remove(this);
        }
    }

    /** Ratis restarts the failed appender of a member. It drops that of a joining peer, but leaves the join pending. */
    private void runWithRetries() throws IOException {
        for (int attempt = 1; isRunning(); attempt++) {
            try {
                super.run();
                return;
            } catch (IOException | RuntimeException | Error e) {
                if (!isRunning() || isMember()) {
                    throw e;
                }
                if (attempt == 1) {
                    LOGGER.warn("Cannot replicate to joining Raft peer {}, retrying", getFollowerId(), e);
                }
                LockSupport.parkNanos(RETRY_DELAY.toNanos());
            }
        }
    }

    private boolean isMember() {
        return getServer().getRaftConf().getPeer(getFollowerId(), RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER) != null;
    }

    FollowerProgress progress() {
        return new FollowerProgress(
                getFollowerId().toString(),
                getLeaderState().isFollowerBootstrapping(getFollower()),
                getFollower().getMatchIndex(),
                snapshotChunks);
    }

    SparePeers.Candidate candidate(RaftConfiguration conf) {
        return new SparePeers.Candidate(
                getFollowerId().toString(), conf.getPeer(getFollowerId()) != null, servesReads(), pace.appendNanos());
    }

    private boolean servesReads() {
        return appenders.nanoTime() - readsUntilNanos < 0;
    }

    @Override
    public AwaitForSignal getEventAwaitForSignal() {
        return wake;
    }

    /** Ratis calls this for each new entry, commit and reply. */
    @Override
    public void notifyLogAppender() {
        pace.acknowledged(getFollower().getMatchIndex());
        if (!defers || servesReads() || getHeartbeatWaitTimeMs() <= 0) {
            wake.signal();
        }
    }

    @Override
    public long getWaitTimeMs() {
        // A signal must not be dropped between reading the state and choosing a long wait.
        defers = false;
        long delay = super.hasAppendEntries() ? delayNanos() : 0;
        defers = delay > 0;
        long millis = super.getWaitTimeMs();
        return delay > 0 ? Math.min(millis, Math.ceilDiv(delay, TimeUnit.MILLISECONDS.toNanos(1))) : millis;
    }

    private long delayNanos() {
        if (servesReads()
                || isProbing()
                || !isMember()
                || !appenders.isSpare(getServer(), getFollowerId().toString())) {
            return 0;
        }
        return pace.delayNanos(
                getFollower().getNextIndex(), lastIndex(), getRaftLog().getLastCommittedIndex());
    }

    private long lastIndex() {
        return getRaftLog().getNextIndex() - 1;
    }

    @Override
    public Iterable<InstallSnapshotRequestProto> newInstallSnapshotRequests(String requestId, SnapshotInfo snapshot) {
        Iterable<InstallSnapshotRequestProto> requests = super.newInstallSnapshotRequests(requestId, snapshot);
        return () -> StreamSupport.stream(requests.spliterator(), false)
                .map(this::count)
                .iterator();
    }

    private InstallSnapshotRequestProto count(InstallSnapshotRequestProto request) {
        snapshotChunks = request.getSnapshotChunk().getDone()
                ? 0
                : request.getSnapshotChunk().getRequestIndex() + 1;
        return request;
    }

    /**
     * Schedules a heartbeat with the commit index. It is deferred while appends are pending, because the follower would
     * not advance its commit index then.
     */
    void announceCommit(long index) {
        readsUntilNanos = appenders.nanoTime() + READER_PERIOD.toNanos();
        if (getFollower().getCommitIndex() < index) {
            awaitedCommit.accumulateAndGet(index, Math::max);
            notifyLogAppender();
        }
    }

    @Override
    public boolean shouldSendAppendEntries() {
        long awaited = awaitedCommit.get();
        if (getFollower().getCommitIndex() < awaited
                && getFollower().getMatchIndex() >= awaited
                && !hasPendingDataRequests()
                && awaitedCommit.compareAndSet(awaited, RaftLog.INVALID_LOG_INDEX)) {
            triggerHeartbeat();
        }
        // The superclass also returns true whenever the gRPC stream is closed. It reopens the stream only to send a
        // request, so the appender would busy-wait until the next heartbeat.
        return hasAppendEntries() || getHeartbeatWaitTimeMs() <= 0;
    }

    @Override
    public boolean hasAppendEntries() {
        return !awaitsProbe() && super.hasAppendEntries() && delayNanos() == 0;
    }

    /** Ratis stops collecting entries when this time has halved, and discards them unless it is positive. */
    @Override
    public long getHeartbeatWaitTimeMs() {
        long millis = super.getHeartbeatWaitTimeMs();
        return collecting ? Math.max(1, millis) : millis;
    }

    /** Returns null if there is nothing to send. */
    @Override
    public @Nullable AppendEntriesRequestProto newAppendEntriesRequest(long callId, boolean heartbeat)
            throws RaftLogIOException {
        if (heartbeat || getHeartbeatWaitTimeMs() <= 0) {
            return super.newAppendEntriesRequest(callId, true);
        }
        AppendEntriesRequestProto request = hasAppendEntries() ? collect(callId) : null;
        if (request == null || request.getEntriesCount() == 0) {
            return request;
        }
        pace.sent(lastIndex());
        return isProbing()
                ? request.toBuilder()
                        .clearEntries()
                        .addEntries(request.getEntries(0))
                        .build()
                : request;
    }

    @Override
    protected long getNextIndexForInconsistency(long requestFirstIndex, long replyNextIndex) {
        long next = super.getNextIndexForInconsistency(requestFirstIndex, replyNextIndex);
        probeIndex = next;
        if (next < lowestProbeIndex) {
            lowestProbeIndex = next;
            // The search makes progress, so skip the backoff that Ratis applies after each rejection.
            getFollower().getErrorState().updateErrorCount(false);
        }
        return next;
    }

    private @Nullable AppendEntriesRequestProto collect(long callId) throws RaftLogIOException {
        collecting = true;
        try {
            return super.newAppendEntriesRequest(callId, false);
        } finally {
            collecting = false;
        }
    }

    private boolean awaitsProbe() {
        return isProbing() && hasPendingDataRequests();
    }

    private boolean isProbing() {
        return getFollower().getMatchIndex() < probeIndex;
    }
}
