package flare.metadata.raft;

import flare.config.RaftSettings;
import flare.metadata.RaftPeers;
import flare.metadata.RaftStatus;
import flare.metadata.Unavailable;
import flare.metadata.codec.EncodedEnvelope;
import flare.metadata.codec.EntryCodec;
import flare.metadata.codec.OutcomeCodec;
import flare.metadata.files.MetaDirectory;
import flare.metadata.files.OpenPeerFiles;
import flare.metadata.group.GroupAdmin;
import flare.metadata.group.LeadershipTransfer;
import flare.metadata.group.Membership;
import flare.metadata.group.MembershipWatch;
import flare.metadata.group.RaftMembers;
import flare.metadata.group.RaftTransport;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This process's peer of the Raft group. Proposes in process where it leads, and forwards to the leader where not. Every
 * attempt is a new call for Ratis; that a command takes effect once is the state machine's doing (I4).
 */
public final class RatisNode implements CommandLog, AutoCloseable {

    /** What is applied, how it is written down, and how it travels. */
    public record Replicated(LiveState.Opener opener, Clock clock, RaftTransport transport) {}

    private static final Logger LOG = LoggerFactory.getLogger(RatisNode.class);

    private final Membership membership;
    private final MetaDirectory directory;
    private final MetadataStateMachine stateMachine;
    private final LiveState live;
    private final ThreadGroup threads;
    private final RaftServer server;
    private final PeerFailure failure;
    private final RollbackCheck rollback;
    private final OwnDivision division;
    private final LeaderClient leaderClient;
    private final ReadIndex readIndex;
    private final GroupAdmin peers;
    private final MembershipWatch watch;
    private final LeadershipTransfer transfer;
    private final LogDiskWatch diskWatch;
    private final LogClock clock;
    private final GroupCalls calls;
    private volatile Optional<DirectoryWatch> directoryWatch = Optional.empty();
    private volatile boolean closing;

    /** @param directory the caller's until the peer is open */
    RatisNode(
            RaftSettings settings,
            RaftProperties properties,
            Membership membership,
            MetaDirectory directory,
            Replicated replicated,
            Consumer<Throwable> onFailure)
            throws IOException {
        this.membership = membership;
        this.directory = directory;
        this.live = new LiveState(directory.state(), replicated.opener());
        RaftGroupId groupId = membership.group();
        RaftPeerId own = membership.peer().getId();
        ClientId clientId = ProposerId.draw(own);
        this.clock = new LogClock(ProposerId.of(own), replicated.clock(), System::nanoTime);
        this.failure = new PeerFailure(membership.id(), directory.root(), onFailure);
        this.rollback = new RollbackCheck(groupId, own, membership.first(), replicated.transport());
        StateMachineHost host = new StateMachineHost();
        this.stateMachine = new MetadataStateMachine(
                live,
                clock,
                new SnapshotPace(
                        settings.snapshotEntries(), settings.snapshotBytes().bytes(), System::nanoTime),
                host);
        this.threads = new ThreadGroup("raft-" + membership.id());
        this.server = RaftServer.newBuilder()
                .setThreadGroup(threads)
                .setServerId(membership.peer().getId())
                .setGroup(RaftGroup.valueOf(groupId, membership.first()))
                .setProperties(properties)
                .setParameters(replicated.transport().parameters(own))
                // Formats only what was never there; the builder's default would format always.
                .setOption(RaftStorage.StartupOption.RECOVER)
                .setStateMachine(stateMachine)
                .build();
        this.division = new OwnDivision(server, groupId);
        this.leaderClient = new LeaderClient(clientId, properties, replicated.transport());
        this.calls = new GroupCalls(server, groupId, clientId, leaderClient, division::conf);
        this.readIndex = new ReadIndex(new RatisGroup(own, division::get, calls::ask), ReadIndex.LIMIT);
        this.peers = new GroupAdmin(groupId, division::conf, replicated.transport());
        this.watch = new MembershipWatch(
                new MembershipWatch.Own(
                        membership.peer(),
                        membership.own().isPlace(),
                        division::isMember,
                        division::hearsLeader,
                        () -> division.info().getCurrentTerm()),
                peers,
                host,
                membership.joins());
        this.transfer = new LeadershipTransfer(peers, server.getId(), division::leads);
        this.diskWatch = new LogDiskWatch(division, transfer::begin, System::nanoTime);
    }

    /** It may have no leader yet. What it throws leaves it half open: see {@link #abandon}. */
    void open(RaftMembers members) throws IOException {
        server.start();
        endListenersTimer();
        OpenPeerFiles files = new OpenPeerFiles(directory, membership.identity());
        directoryWatch = Optional.of(new DirectoryWatch(directory, files, division, stateMachine, failure));
        directoryWatch.get().start();
        begin(members);
    }

    private void endListenersTimer() throws IOException {
        if (division.info().isListener()) {
            ListenerTimer.end(threads);
        }
    }

    private void begin(RaftMembers members) {
        // The port may be any free one.
        peers.reachAt(RaftPeer.newBuilder(membership.peer())
                .setAddress(membership.own().host() + ":" + address().getPort())
                .build());
        watch.start();
        diskWatch.start();
        // A lone voter can only vote for itself. The doctor warns when it gets other voters.
        if (!division.isAlone()) {
            directory.voteWarning().ifPresent(LOG::warn);
        }
        boolean asSet = members.joins()
                || division.conf().getAllPeers().stream()
                        .allMatch(peer -> members.all().stream()
                                .anyMatch(member ->
                                        member.id().equals(peer.getId().toString())));
        if (!asSet) {
            LOG.info(
                    "the group's members are {}; flare.raft.peers, {}, only founded it",
                    division.conf().getAllPeers(),
                    members.all());
        }
    }

    /** Stops the peer and leaves the directory open; after a start that failed it is the caller's. */
    void abandon() throws IOException {
        closing = true;
        if (directoryWatch.isPresent()) {
            directoryWatch.get().close();
        }
        watch.close();
        diskWatch.close();
        peers.close();
        leaderClient.close();
        server.close();
        live.close();
    }

    public String peer() {
        return membership.id();
    }

    /** By which other peers reach this one. */
    public String host() {
        return membership.own().host();
    }

    /** Where other peers reach this one. */
    public InetSocketAddress address() {
        return server.getServerRpc().getInetSocketAddress();
    }

    /** Whether the state can't be trusted any more. */
    public boolean failed() {
        return failure.happened();
    }

    /** The state can't be read: nothing is proposed, confirmed or led here any more, and the process must stop. */
    public void stateFailed(Throwable cause) {
        LOG.error("the metadata state can't be read; this process must stop", cause);
        failure.tell(cause);
    }

    /** Returns the loss of files that the next start needs, with its remedy. No write may be acknowledged meanwhile. */
    public Optional<String> lostFiles() {
        return directoryWatch.flatMap(DirectoryWatch::problem);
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

    public int snapshotFailures() {
        return stateMachine.snapshotFailures();
    }

    public long snapshotIndex() {
        return stateMachine.snapshotIndex();
    }

    public RaftStatus status(boolean sessionLive) {
        DivisionInfo info = division.info();
        long term = info.getCurrentTerm();
        // Ready: the first entry of its own term is applied. The term is read again, since it may have changed between.
        boolean leads = !failure.happened() && info.isLeader() && info.isLeaderReady() && info.getCurrentTerm() == term;
        return new RaftStatus(
                membership.id(),
                Optional.ofNullable(info.getLeaderId()).map(RaftPeerId::toString),
                term,
                leads ? OptionalLong.of(term) : OptionalLong.empty(),
                stateMachine.appliedIndex(),
                division.get().getRaftLog().getLastCommittedIndex(),
                sessionLive,
                division.conf().getCurrentPeers().stream()
                        .map(peer -> peer.getId().toString())
                        .collect(Collectors.toSet()));
    }

    @Override
    public CompletionStage<Committed> propose(List<EncodedEnvelope> commands) {
        ByteString bytes = UnsafeByteOperations.unsafeWrap(EntryCodec.encode(clock.ownMillis(), commands));
        DivisionInfo info = division.info();
        RaftPeerId leader = info.isLeader() ? server.getId() : info.getLeaderId();
        if (failure.happened() || leader == null) {
            return CompletableFuture.failedFuture(Unavailable.because("no leader of the metadata log is known"));
        }
        return calls.append(bytes, leader).thenApply(this::committed);
    }

    @Override
    public long nanosACommand() {
        return live.nanosACommand();
    }

    @Override
    public boolean confirmed() {
        // Alone, nobody else can have committed anything. A listener may have applied, and shown, what this peer has
        // not yet.
        return !failure.happened()
                && division.isAlone()
                && division.info().isLeaderReady()
                && stateMachine.appliedIndex() >= division.get().getRaftLog().getLastCommittedIndex();
    }

    /**
     * Where no read index is to be had, as while members change or some are of an older version, an empty entry does as well:
     * proposed after the call and applied here, it shows that whoever proposed it led the group then.
     */
    @Override
    public CompletionStage<Void> confirm() {
        if (confirmed()) {
            return CompletableFuture.completedFuture(null);
        }
        CompletionStage<Long> index = readIndex
                .find()
                .exceptionallyComposeAsync(failure -> propose(List.of()).thenApply(Committed::index));
        return index.thenCompose(needed -> {
            CompletableFuture<Void> applied = stateMachine.applied(needed);
            if (!applied.isDone() && !division.info().isLeader()) {
                calls.learnCommit();
            }
            return applied;
        });
    }

    /** Leaves a snapshot, so that the next start has nothing to replay. */
    @Override
    public void close() throws IOException {
        transfer.finish();
        abandon();
        directory.close();
    }

    private Committed committed(RaftClientReply reply) {
        directoryWatch.ifPresent(DirectoryWatch::checkLogDirectory);
        if (!reply.isSuccess()) {
            throw Unavailable.because("the metadata log did not take an entry", reply.getException());
        }
        if (reply.getMessage() instanceof MetadataStateMachine.Answer answer) {
            return answer.committed();
        }
        try {
            ByteString outcomes = reply.getMessage().getContent();
            return new Committed(reply.getLogIndex(), OutcomeCodec.decodeAll(outcomes.asReadOnlyByteBuffer()));
        } catch (IOException e) {
            // Committed, but what came of it can't be read here: asked again, it is answered from the kept results.
            throw Unavailable.because("the outcomes of entry " + reply.getLogIndex() + " can't be read", e);
        }
    }

    /** Whether a vote is kept through a power loss without more ado. */
    public boolean renamesDurable() {
        return directory.renamesDurable();
    }

    public RaftPeers peers() {
        return peers;
    }

    private final class StateMachineHost implements MetadataStateMachine.Host, MembershipWatch.Events {
        private final ProposerId.Voters voters = new ProposerId.Voters();

        @Override
        public void storageReady() throws IOException {
            directory.initialised(membership.identity());
        }

        @Override
        public void reaches(Path current, long last) throws IOException {
            directory.requireExpectedIndex(last);
            rollback.check(current, last);
        }

        @Override
        public boolean allowsSnapshot() throws IOException {
            // Ratis also stops by itself, when it cannot rename a deleted segment.
            return directoryWatch.isEmpty()
                    || directoryWatch
                            .get()
                            .allowsSnapshot(() -> closing || !division.info().isAlive());
        }

        @Override
        public void ledBy(RaftPeerId leader) {
            leaderClient.ledBy(leader);
        }

        @Override
        public List<Long> voters() {
            return voters.of(division.conf());
        }

        @Override
        public CompletableFuture<Message> asked(Message question) {
            return failure.happened() || closing
                    ? CompletableFuture.completedFuture(Message.EMPTY)
                    : readIndex.answer(question);
        }

        @Override
        public void snapshotDue() {
            calls.takeSnapshot();
        }

        @Override
        public boolean isBringingUpAPeer() {
            return CatchUp.isUnderWay(division.info(), snapshotIndex());
        }

        @Override
        public void joining() throws IOException {
            directory.setJoining(true);
        }

        @Override
        public void joined() throws IOException {
            directory.setJoining(false);
        }

        @Override
        public void closed() {
            if (!closing && !failure.happened()) {
                watch.ended();
            }
        }

        @Override
        public void removed() {
            failure.removed();
        }

        @Override
        public void broken() {
            failure.broken();
        }

        @Override
        public void failed(Throwable cause) {
            failure.tell(cause);
        }
    }
}
