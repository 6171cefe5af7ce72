package flare.metadata.raft;

import flare.metadata.RaftStatus;
import flare.metadata.Unavailable;
import flare.metadata.ratis.ElectionThreads;
import flare.metadata.ratis.LogAppenders;
import flare.metadata.ratis.ReplicationWatch;
import flare.model.FlareException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;

/** The local peer's current role and view of the Raft group (a "division" in Ratis). */
final class LocalDivision {

    /**
     * A leader that is silent for this long is considered inactive. This is much longer than the heartbeat interval.
     */
    private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(3);

    private final RaftServer server;
    private final RaftGroupId group;

    LocalDivision(RaftServer server, RaftGroupId group) {
        this.server = server;
        this.group = group;
    }

    /** Returns the Ratis division. Fails with UNAVAILABLE if the server has stopped. */
    RaftServer.Division get() {
        try {
            return server.getDivision(group);
        } catch (IOException e) {
            throw Unavailable.because("The Raft peer is stopped", e);
        }
    }

    /** Returns the Ratis division, or empty if the server has not created it or has stopped. */
    Optional<RaftServer.Division> find() {
        try {
            return Optional.of(get());
        } catch (FlareException stopped) {
            return Optional.empty();
        }
    }

    DivisionInfo info() {
        return get().getInfo();
    }

    RaftConfiguration conf() {
        return get().getRaftConf();
    }

    RaftPeerId own() {
        return server.getId();
    }

    /** Returns the other voters and listeners. */
    List<RaftPeer> others() {
        RaftConfiguration conf = conf();
        return Stream.of(RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER)
                .flatMap(role -> conf.getAllPeers(role).stream())
                .filter(peer -> !peer.getId().equals(own()))
                .toList();
    }

    /** Closes the connection to a peer, which may take a few seconds. The next request opens a new one. */
    void disconnect(RaftPeerId peer) {
        server.getServerRpc().handleException(peer, new IOException("The peer has a new address"), true);
    }

    boolean isMember() {
        return conf().getPeer(own(), RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER) != null;
    }

    /** Returns true if this peer is the sole voter and no configuration change is in progress. */
    boolean isSoleVoter() {
        RaftConfiguration conf = conf();
        return conf.getPreviousPeers().isEmpty() && conf.getCurrentPeers().size() == 1 && conf.getPeer(own()) != null;
    }

    /**
     * Returns true if the leader was heard from recently. Checking for a known leader id is not enough, because a
     * removed listener still remembers its last leader.
     */
    boolean hasActiveLeader() {
        DivisionInfo info = info();
        return info.isLeader()
                || (info.getLeaderId() != null
                        && info.getRoleInfoProto()
                                        .getFollowerInfo()
                                        .getLeaderInfo()
                                        .getLastRpcElapsedTimeMs()
                                < LEADER_TIMEOUT.toMillis());
    }

    /** Returns true if Ratis could not write the vote file. It then never starts an election again. */
    boolean hasUnstoredTerm() throws IOException {
        RaftServer.Division division = get();
        if (isTermStored(division)) {
            return false;
        }
        // A slow write is not a failure. Ratis changes and stores the term either under this lock or on an election
        // thread, which it starts under this lock.
        synchronized (division) {
            return new ElectionThreads(division.getThreadGroup()).list().isEmpty() && !isTermStored(division);
        }
    }

    private boolean isTermStored(RaftServer.Division division) throws IOException {
        return division.getInfo().getCurrentTerm() <= storedTerm();
    }

    /** Returns the term that Ratis has last read from the vote file or written to it. */
    long storedTerm() throws IOException {
        return get().getRaftStorage().getMetadataFile().getMetadata().getTerm();
    }

    long committed() {
        return get().getRaftLog().getLastCommittedIndex();
    }

    RaftStatus status(boolean failed, MetadataStateMachine stateMachine, boolean sessionLive) {
        DivisionInfo info = info();
        long term = info.getCurrentTerm();
        // A leader is ready once it has applied the first entry of its term. Check that the term has not changed.
        boolean leads = !failed && info.isLeader() && info.isLeaderReady() && info.getCurrentTerm() == term;
        return new RaftStatus(
                own().toString(),
                Optional.ofNullable(info.getLeaderId()).map(RaftPeerId::toString),
                term,
                leads ? OptionalLong.of(term) : OptionalLong.empty(),
                stateMachine.appliedIndex(),
                committed(),
                sessionLive,
                conf().getCurrentPeers().stream()
                        .map(peer -> peer.getId().toString())
                        .collect(Collectors.toSet()),
                stateMachine.awaitedIndex());
    }

    StallWatch.Progress progress(long applied) {
        return new StallWatch.Progress(leads(), appended(), flushed(), committed(), applied);
    }

    /** Returns empty unless this peer is the leader. */
    Optional<ReplicationWatch.Replication> replication(LogAppenders appenders) {
        return Optional.of(info())
                .filter(DivisionInfo::isLeader)
                .map(info -> new ReplicationWatch.Replication(
                        info.getCurrentTerm(),
                        committed(),
                        others().stream().map(peer -> peer.getId().toString()).toList(),
                        appenders.progress()));
    }

    /** Returns true if this peer is the leader and there are other voters that could take over. */
    boolean leads() {
        return info().isLeader() && !isSoleVoter();
    }

    long appended() {
        return get().getRaftLog().getNextIndex() - 1;
    }

    long flushed() {
        return get().getRaftLog().getFlushIndex();
    }
}
