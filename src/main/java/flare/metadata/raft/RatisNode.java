package flare.metadata.raft;

import flare.config.RaftSettings;
import flare.metadata.ChangeSignal;
import flare.metadata.MetadataSize;
import flare.metadata.RaftStatus;
import flare.metadata.codec.EncodedEnvelope;
import flare.metadata.files.MetaDirectory;
import flare.metadata.group.GroupAdmin;
import flare.metadata.group.Membership;
import flare.metadata.group.RaftMembers;
import flare.metadata.group.RaftTransport;
import flare.metadata.group.SeedPort;
import flare.metadata.ratis.ElectionThreads;
import flare.metadata.ratis.FailedApplier;
import flare.metadata.ratis.ListenerTimer;
import flare.metadata.ratis.LogAppenders;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Clock;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The local Raft peer. Connects a Ratis server to the state machine, and starts and stops them. */
public final class RatisNode implements CommandLog, AutoCloseable {

    /** The replicated state, the clock that timestamps Raft log entries, and the transport between peers. */
    public record Replicated(LiveState.Opener opener, Clock clock, RaftTransport transport, ChangeSignal changes) {}

    private static final Logger LOG = LoggerFactory.getLogger(RatisNode.class);

    private final Membership membership;
    private final MetaDirectory directory;
    private final MetadataStateMachine stateMachine;
    private final LiveState live;
    private final ThreadGroup threads;
    private final RaftServer server;
    private final PeerFailure failure;
    private final CommitRecorder commits;
    private final RollbackWatch rollbackWatch;
    private final Votes votes;
    private final LocalDivision division;
    private final LeaderClient leaderClient;
    private final ReadIndex readIndex;
    private final ReadConfirmation confirmation;
    private final GroupAdmin peers;
    private volatile UnaryOperator<String> checks = id -> "";
    private final LogSpaceWatch logSpace;
    private final PeerWatches watches;
    private final Proposer proposer;
    private final LocalGroup local;
    private final GroupCalls calls;
    private volatile boolean closing;

    /** Creates the peer. The caller remains responsible for closing {@code directory} until {@link #open} succeeds. */
    RatisNode(
            RaftSettings settings,
            RaftProperties properties,
            Membership membership,
            MetaDirectory directory,
            Replicated replicated,
            LocalGroup local,
            Consumer<Throwable> onFailure)
            throws IOException {
        this.membership = membership;
        this.directory = directory;
        this.live = new LiveState(directory.state(), replicated.opener());
        RaftGroupId groupId = membership.group();
        RaftPeerId own = membership.peer().getId();
        ClientId clientId = ProposerId.newClientId(own);
        this.local = local;
        LogClock clock = local.clock();
        this.failure = new PeerFailure(onFailure);
        StateMachineHost host = new StateMachineHost(this, settings, membership, replicated, local);
        this.stateMachine =
                new MetadataStateMachine(live, clock, SnapshotPace.staggered(settings, membership.id()), host);
        this.threads = new ThreadGroup("raft-" + membership.id());
        this.votes = new Votes(directory, membership.identity(), this::division, this::allowsVote, failure);
        host.guardStorage(properties);
        LogAppenders appenders = new LogAppenders(System::nanoTime);
        this.server = RaftServer.newBuilder()
                .setThreadGroup(threads)
                .setServerId(membership.peer().getId())
                .setGroup(RaftGroup.valueOf(
                        groupId,
                        membership.initialPeers().stream()
                                .map(replicated.transport()::resolve)
                                .toList()))
                .setProperties(properties)
                .setParameters(appenders.attachTo(replicated
                        .transport()
                        .parameters(
                                own,
                                directory.current(membership.identity()),
                                this::isDurable,
                                () -> division().find(),
                                votes)))
                // RECOVER formats the directory only if it looks new. The default option would always format it.
                .setOption(RaftStorage.StartupOption.RECOVER)
                .setStateMachine(stateMachine)
                .build();
        this.division = new LocalDivision(server, groupId);
        this.commits = new CommitRecorder(directory, membership.identity(), division, local);
        this.rollbackWatch = new RollbackWatch(host.rollback(), commits, division, failure);
        this.leaderClient = new LeaderClient(clientId, properties, replicated.transport());
        this.calls = new GroupCalls(server, groupId, clientId, leaderClient, division::conf, appenders);
        this.readIndex = new ReadIndex(
                new RatisGroup(own, division::get, calls::query, local, appenders),
                ReadIndex.TIMEOUT,
                ReadIndex.HEDGE_DELAY);
        this.confirmation = new ReadConfirmation(division, stateMachine, failure, local, readIndex, calls, this);
        this.peers = new GroupAdmin(groupId, own.toString(), division::conf, replicated.transport());
        this.logSpace = new LogSpaceWatch(
                settings, directory.current(membership.identity()), directory.state(), live, stateMachine, host);
        this.watches = new PeerWatches(
                membership,
                directory,
                division,
                stateMachine,
                failure,
                peers,
                calls,
                local,
                appenders,
                settings.joinSilence());
        this.proposer = new Proposer(division, calls, clock, failure, watches);
    }

    /** Starts the peer, which may not have a leader yet. If this throws, the caller must call {@link #abandon}. */
    void open(RaftMembers members, List<RaftPeer> moved) throws IOException {
        if (!membership.joins()) {
            commits.forgetEarlierCluster();
        }
        // Ratis keeps the first address that it learns for a peer, so these take precedence over those in the log.
        server.getServerRpc().addRaftPeers(moved);
        server.start();
        stopListenerTimer();
        votes.peerStarted();
        watches.watchDirectory(logSpace);
        // Use the bound port, because the configured port may be 0.
        peers.setAddress(RaftPeer.newBuilder(membership.peer())
                .setAddress(membership.own().host() + ":" + address().getPort())
                .build());
        watches.start();
        commits.start();
        rollbackWatch.start();
        local.add(this);
        if (!local.hasDisks()) {
            StartupNotes.log(division, members);
        }
    }

    private boolean isDurable(long index) {
        return !failed() && index <= division.flushed();
    }

    private boolean allowsVote(RequestVoteRequestProto request) {
        return rollbackWatch.allowsVote(request);
    }

    private void stopListenerTimer() throws IOException {
        if (division.info().isListener()) {
            ListenerTimer.stop(threads);
        }
    }

    /** Stops the peer without closing the directory, which the caller still owns after a failed start. */
    void abandon() throws IOException {
        closing = true;
        local.remove(this);
        commits.stop();
        rollbackWatch.stop();
        division.find().ifPresent(FailedApplier::watch);
        if (failed()) {
            // Stop the heartbeats first, because the other steps may wait for the disk.
            watches.stopGroupChecks();
            server.close();
        }
        watches.close();
        peers.close();
        leaderClient.close();
        server.close();
        live.close();
        // Keep the directory locked until no election can overwrite a vote of the peer's next run.
        new ElectionThreads(threads).awaitEnd(ChronoUnit.CENTURIES.getDuration());
    }

    public String peer() {
        return membership.id();
    }

    /** Returns the host name at which other peers reach this peer. */
    public String host() {
        return membership.own().host();
    }

    public InetSocketAddress address() {
        return server.getServerRpc().getInetSocketAddress();
    }

    public boolean failed() {
        return failure.happened();
    }

    /**
     * Reports that the metadata state cannot be read. The peer stops proposing commands, confirming that reads are up
     * to date, and acting as leader. The peer must then be closed.
     */
    public void stateFailed(Throwable cause) {
        LOG.error("Cannot read the metadata state. Stopping this Raft peer.", cause);
        failure.report(cause);
    }

    /** Makes the peer fail for a reason that it cannot detect itself, such as the failure of its disk. */
    public void fail(Throwable cause) {
        failure.report(cause);
    }

    public boolean isSoleVoter() {
        return division.isSoleVoter();
    }

    public boolean isJoining() {
        return watches.isJoining();
    }

    public PeerCondition condition() {
        DivisionInfo info = division.info();
        return new PeerCondition(
                info.isLeader(),
                division.hasActiveLeader(),
                watches.isStalled(),
                info.getCurrentTerm(),
                appliedIndex());
    }

    public GroupMembers members() {
        return GroupMembers.of(membership.identity().group(), division.conf(), appliedIndex());
    }

    /** Serves this peer's view of the group at a second address. */
    public SeedPort openSeedPort(InetSocketAddress address, RaftTransport transport) throws IOException {
        return SeedPort.open(address, server, transport);
    }

    /** Describes lost metadata files and the remedy. No write may be acknowledged while files are lost. */
    public Optional<String> lostFiles() {
        // Any other peer acknowledges no more entries, and stops.
        return watches.directory().flatMap(DirectoryWatch::problem).filter(problem -> isSoleVoter());
    }

    public LiveState live() {
        return live;
    }

    public MetaDirectory directory() {
        return directory;
    }

    public long appliedIndex() {
        return stateMachine.appliedIndex();
    }

    /** Returns a committed index that covers every change that a peer of this process has applied. */
    public long processAppliedIndex() {
        return local.advanceChangedIndex(appliedIndex());
    }

    public UUID group() {
        return membership.identity().group();
    }

    /** Returns the fraction of the peer's disk that was free at the last measurement, if there was one. */
    public Optional<Double> freeShare() {
        return logSpace.freeShare();
    }

    public MetadataSize size() {
        return logSpace.size();
    }

    public int snapshotFailures() {
        return stateMachine.snapshotFailures();
    }

    public long snapshotIndex() {
        return stateMachine.snapshotIndex();
    }

    public RaftStatus status(boolean sessionLive) {
        return division.status(failed(), stateMachine, sessionLive);
    }

    @Override
    public CompletionStage<Committed> propose(List<EncodedEnvelope> commands) {
        return proposer.propose(commands);
    }

    @Override
    public long nanosPerCommand() {
        return live.nanosPerCommand();
    }

    /** Returns true if {@link #confirm} would complete immediately. */
    public boolean confirmed() {
        return confirmation.confirmed();
    }

    /** Completes when all entries committed before the call are applied on this peer. Fails without a leader. */
    public CompletionStage<Void> confirm() {
        return confirmation.confirm();
    }

    /** Takes a final snapshot, so that the next start has nothing to replay. */
    @Override
    public void close() throws IOException {
        if (!failed() && !local.hasOnlyLocalVoters(division.conf())) {
            watches.transferLeadership();
        }
        try (directory) {
            if (!failed()) {
                commits.finish();
            }
            abandon();
        }
    }

    /** Sets the handler for other members' requests to check the metadata. It gets the id of the check. */
    public void respondToChecks(UnaryOperator<String> handler) {
        checks = handler;
    }

    Message handleCheck(String id) {
        return Message.valueOf(checks.apply(id));
    }

    public GroupAdmin peers() {
        return peers;
    }

    boolean isClosing() {
        return closing;
    }

    PeerFailure failure() {
        return failure;
    }

    LocalDivision division() {
        return division;
    }

    Votes votes() {
        return votes;
    }

    CommitRecorder commits() {
        return commits;
    }

    LogSpaceWatch logSpace() {
        return logSpace;
    }

    PeerWatches watches() {
        return watches;
    }

    LeaderClient leaderClient() {
        return leaderClient;
    }

    CompletableFuture<Message> handleReadIndex(Message request) {
        return failed() || closing ? CompletableFuture.completedFuture(Message.EMPTY) : readIndex.handle(request);
    }

    GroupCalls calls() {
        return calls;
    }
}
