package flare.metadata.raft;

import flare.metadata.ratis.LogAppenders;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;

/** The Ratis implementation of the group view that {@link ReadIndex} needs. */
final class RatisGroup implements ReadIndex.Group {

    private final RaftPeerId own;
    private final Supplier<RaftServer.Division> division;
    private final BiFunction<RaftPeer, Message, CompletionStage<Message>> sender;
    private final LocalGroup local;
    private final LogAppenders appenders;

    RatisGroup(
            RaftPeerId own,
            Supplier<RaftServer.Division> division,
            BiFunction<RaftPeer, Message, CompletionStage<Message>> sender,
            LocalGroup local,
            LogAppenders appenders) {
        this.own = own;
        this.division = division;
        this.sender = sender;
        this.local = local;
        this.appenders = appenders;
    }

    @Override
    public RaftPeerId own() {
        return own;
    }

    @Override
    public long term() {
        return division.get().getInfo().getCurrentTerm();
    }

    @Override
    public Optional<ReadIndex.Leading> leading() {
        DivisionInfo info = division.get().getInfo();
        long term = info.getCurrentTerm();
        RaftConfiguration conf = division.get().getRaftConf();
        boolean settled = conf.getPreviousPeers().isEmpty() && conf.getPeer(own) != null;
        // Read the term again, in case this peer was elected in a later term during the checks.
        if (!settled || !info.isLeader() || !info.isLeaderReady() || info.getCurrentTerm() != term) {
            return Optional.empty();
        }
        List<RaftPeer> others = conf.getCurrentPeers().stream()
                .filter(peer -> !peer.getId().equals(own))
                .toList();
        return Optional.of(
                new ReadIndex.Leading(term, division.get().getRaftLog().getLastCommittedIndex(), others));
    }

    @Override
    public Optional<RaftPeer> leader() {
        RaftPeerId leader = division.get().getInfo().getLeaderId();
        return Optional.ofNullable(leader)
                .filter(peer -> !peer.equals(own))
                .map(peer -> division.get().getRaftConf().getPeer(peer));
    }

    @Override
    public CompletionStage<Message> query(RaftPeer peer, Message request) {
        return findLocal(peer)
                .<CompletionStage<Message>>map(node -> node.handleReadIndex(request))
                .orElseGet(() -> sender.apply(peer, request));
    }

    @Override
    public boolean isLocal(RaftPeer peer) {
        return findLocal(peer).isPresent();
    }

    private Optional<RatisNode> findLocal(RaftPeer peer) {
        return local.find(peer.getId())
                .filter(node -> node.group()
                        .equals(division.get().getMemberId().getGroupId().getUuid()));
    }

    @Override
    public void announceCommit(String follower, long index) {
        appenders.announceCommit(follower, index);
    }
}
