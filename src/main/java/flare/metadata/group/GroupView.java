package flare.metadata.group;

import flare.metadata.RaftPeerView;
import flare.metadata.Unavailable;
import flare.model.Fault;
import flare.model.FlareException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.ratis.proto.RaftProtos.LogInfoProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.GroupInfoReply;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The current state of the Raft group, as reported by its members. The member list comes from the leader, or from the
 * local configuration if there is no leader.
 *
 * @param infos the responses of the reachable members
 */
record GroupView(
        List<RaftPeer> voters,
        List<RaftPeer> listeners,
        Map<RaftPeer, GroupInfoReply> infos,
        Optional<RaftPeer> leader) {

    private static final Logger LOG = LoggerFactory.getLogger(GroupView.class);

    static GroupView fetch(
            PeerRpc rpc,
            RaftGroupId group,
            Collection<RaftPeer> voters,
            Collection<RaftPeer> listeners,
            Executor executor) {
        Map<RaftPeer, GroupInfoReply> infos = new LinkedHashMap<>();
        query(rpc, group, voters, infos, executor);
        query(rpc, group, listeners, infos, executor);
        Optional<Map.Entry<RaftPeer, GroupInfoReply>> leader = leader(infos);
        if (leader.isEmpty()) {
            // A joining process knows only its configured peers, so also query the members that those peers report.
            List<RaftPeer> others = infos.values().stream()
                    .flatMap(info -> info.getConf().stream())
                    .flatMap(conf -> peers(conf.getPeersList(), conf.getOldPeersList()).stream())
                    .filter(peer -> !voters.contains(peer))
                    .toList();
            query(rpc, group, others, infos, executor);
            leader = leader(infos);
        }
        Optional<RaftConfigurationProto> known =
                leader.flatMap(entry -> entry.getValue().getConf());
        if (known.isEmpty()) {
            return new GroupView(List.copyOf(voters), List.copyOf(listeners), infos, Optional.empty());
        }
        List<RaftPeer> votersNow = peers(known.get().getPeersList(), known.get().getOldPeersList());
        List<RaftPeer> listenersNow = peers(known.get().getListenersList(), List.of());
        query(rpc, group, votersNow, infos, executor);
        query(rpc, group, listenersNow, infos, executor);
        return new GroupView(votersNow, listenersNow, infos, leader.map(Map.Entry::getKey));
    }

    private static Optional<Map.Entry<RaftPeer, GroupInfoReply>> leader(Map<RaftPeer, GroupInfoReply> infos) {
        return infos.entrySet().stream()
                .filter(entry -> entry.getValue().getRoleInfoProto().getRole() == RaftPeerRole.LEADER)
                .max(Comparator.comparingLong(entry -> leaderTerm(entry.getValue())));
    }

    static long leaderTerm(GroupInfoReply info) {
        return info.getRoleInfoProto().getLeaderInfo().getTerm();
    }

    private static void query(
            PeerRpc rpc,
            RaftGroupId group,
            Collection<RaftPeer> peers,
            Map<RaftPeer, GroupInfoReply> infos,
            Executor executor) {
        Map<RaftPeer, CompletableFuture<Optional<GroupInfoReply>>> requested = peers.stream()
                .filter(peer -> !infos.containsKey(peer))
                .distinct()
                .collect(Collectors.toMap(
                        Function.identity(),
                        peer -> CompletableFuture.supplyAsync(() -> info(rpc, group, peer), executor)));
        requested.forEach((peer, response) ->
                response.join().ifPresent(info -> infos.put(responder(peer, info), info)));
    }

    /**
     * Returns a copy of the peer that uses the id from its response. That id may differ from the configured id: it may
     * have a random suffix, or a new peer may have taken over the address.
     */
    private static RaftPeer responder(RaftPeer requested, GroupInfoReply info) {
        return RaftPeer.newBuilder(requested)
                .setId(info.getRoleInfoProto().getSelf().getId())
                .build();
    }

    private static Optional<GroupInfoReply> info(PeerRpc rpc, RaftGroupId group, RaftPeer peer) {
        try {
            return Optional.of(rpc.info(peer, group));
        } catch (IOException | RuntimeException e) {
            LOG.debug("Cannot get the status of {}", peer, e);
            return Optional.empty();
        }
    }

    private static List<RaftPeer> peers(List<RaftPeerProto> now, List<RaftPeerProto> before) {
        List<RaftPeer> peers = new ArrayList<>();
        now.forEach(peer -> peers.add(peer(peer)));
        before.stream()
                .map(GroupView::peer)
                .filter(peer -> !peers.contains(peer))
                .forEach(peers::add);
        return peers;
    }

    private static RaftPeer peer(RaftPeerProto peer) {
        return RaftPeer.newBuilder()
                .setId(peer.getId())
                .setAddress(peer.getAddress())
                .build();
    }

    RaftPeer requireLeader() {
        return leader.orElseThrow(() -> Unavailable.because("The Raft group has no leader"));
    }

    GroupInfoReply requireLeaderInfo() {
        return Objects.requireNonNull(infos.get(requireLeader()));
    }

    /** Returns true if the leader is in the middle of a membership change. */
    boolean isChanging() {
        return requireLeaderInfo()
                .getConf()
                .filter(conf -> conf.getOldPeersCount() > 0)
                .isPresent();
    }

    RaftPeer peer(String id) {
        return java.util.stream.Stream.concat(voters.stream(), listeners.stream())
                .filter(peer -> peer.getId().toString().equals(id))
                .findFirst()
                .orElseThrow();
    }

    /** Returns the view that results from a change, without asking the members again. */
    GroupView withMembers(List<String> voting, List<String> listening) {
        return new GroupView(
                voting.stream().map(this::peer).toList(),
                listening.stream().map(this::peer).toList(),
                infos,
                leader);
    }

    List<String> voterIds() {
        return ids(voters);
    }

    List<String> listenerIds() {
        return ids(listeners);
    }

    boolean hasMembers(Collection<String> voting, Collection<String> listening) {
        return Set.copyOf(voterIds()).equals(Set.copyOf(voting))
                && Set.copyOf(listenerIds()).equals(Set.copyOf(listening));
    }

    /** Fails with CONFLICT if the members differ from those of an earlier view. */
    void requireMembersOf(GroupView earlier) {
        if (!hasMembers(earlier.voterIds(), earlier.listenerIds())) {
            throw new FlareException(Fault.CONFLICT, "The membership was changed concurrently");
        }
    }

    private static List<String> ids(List<RaftPeer> peers) {
        return peers.stream().map(peer -> peer.getId().toString()).toList();
    }

    boolean contains(String id) {
        return java.util.stream.Stream.concat(voters.stream(), listeners.stream())
                .anyMatch(peer -> peer.getId().toString().equals(id));
    }

    /** Returns true if the leader replicates to the peer. Ratis sometimes stops replicating to a current member. */
    boolean leaderSendsTo(String id) {
        return requireLeaderInfo().getRoleInfoProto().getLeaderInfo().getFollowerInfoList().stream()
                .anyMatch(follower -> follower.getId().getId().toStringUtf8().equals(id));
    }

    /** Returns true if there is a leader with a committed entry. Lags are measured against its commit index. */
    boolean knowsLags() {
        return committedIndex() >= 0;
    }

    private long committedIndex() {
        return leader.isEmpty() ? -1 : index(requireLeaderInfo().getLogInfoProto(), true);
    }

    List<RaftPeerView> views() {
        long committed = committedIndex();
        List<RaftPeerView> views = new ArrayList<>();
        voters.forEach(peer -> views.add(view(peer, true, committed)));
        listeners.forEach(peer -> views.add(view(peer, false, committed)));
        views.sort(Comparator.comparing(RaftPeerView::id));
        return views;
    }

    private RaftPeerView view(RaftPeer peer, boolean voter, long leaderCommitted) {
        GroupInfoReply info = infos.get(peer);
        String id = peer.getId().toString();
        if (info == null) {
            return new RaftPeerView(id, peer.getAddress(), RaftPeerView.UNREACHABLE, voter, -1, -1, -1, -1);
        }
        LogInfoProto logInfo = info.getLogInfoProto();
        long applied = index(logInfo, false);
        boolean leads = leader.isPresent() && leader.get().equals(peer);
        String role = info.getRoleInfoProto().getRole().name().toLowerCase(Locale.ROOT);
        return new RaftPeerView(
                id,
                peer.getAddress(),
                leads || !role.equals(RaftPeerView.LEADER) ? role : "follower",
                voter,
                leads ? leaderTerm(info) : logInfo.getLastEntry().getTerm(),
                index(logInfo, true),
                applied,
                leaderCommitted < 0 ? -1 : Math.max(0, leaderCommitted - applied));
    }

    /**
     * Returns the commit index if {@code committed} is true, and otherwise the applied index. The result is never below
     * the applied index, although Ratis may report a lower commit index after the log was purged.
     */
    private static long index(LogInfoProto info, boolean committed) {
        TermIndexProto applied = info.getApplied();
        return committed && info.hasCommitted()
                ? Math.max(info.getCommitted().getIndex(), applied.getIndex())
                : applied.getIndex();
    }
}
