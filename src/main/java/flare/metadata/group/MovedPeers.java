package flare.metadata.group;

import flare.metadata.group.RaftMembers.Member;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftGroupId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The current addresses of the peers on another machine that was a standalone server before. The old entries of the Raft
 * log have loopback addresses for these peers. Ratis keeps the first address that it learns, so a peer that replays those
 * entries must get the current addresses first. Thread-safe.
 */
public final class MovedPeers {
    private static final Logger LOG = LoggerFactory.getLogger(MovedPeers.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final RaftMembers configured;
    private volatile List<Member> moved = List.of();

    public MovedPeers(RaftMembers configured) {
        this.configured = configured;
    }

    public List<Member> all() {
        return moved;
    }

    public Optional<String> addressOf(String peer) {
        return moved.stream()
                .filter(member -> member.id().equals(peer))
                .map(Member::address)
                .findFirst();
    }

    /** Takes the addresses from the current members of the group. */
    public void learn(List<Member> members) {
        moved = members.stream()
                .filter(member -> configured.byName() && member.process().equals(RaftMembers.ALONE))
                .filter(member -> !member.host().equals(configured.own().host()))
                .toList();
    }

    /** Takes the addresses from the first listed machine that has them. Blocks, and returns false if none responds. */
    public boolean fetch(RaftGroupId group, RaftTransport transport) throws IOException {
        if (!configured.byName()) {
            return true;
        }
        try (PeerRpc rpc = new PeerRpc(TIMEOUT, transport)) {
            for (Member seed : configured.others()) {
                List<Member> members = fetchMembers(rpc, seed, group);
                if (members.stream().anyMatch(member -> member.host().equals(seed.host()))) {
                    learn(members);
                    return true;
                }
            }
        }
        return false;
    }

    /** Returns no members if the machine does not respond, or does not run the group. */
    static List<Member> fetchMembers(PeerRpc rpc, Member seed, RaftGroupId group) {
        try {
            return rpc.info(seed.toPeer(), group).getConf().stream()
                    .flatMap(conf -> Stream.concat(conf.getPeersList().stream(), conf.getListenersList().stream()))
                    .map(peer -> Member.at(peer.getId().toStringUtf8(), peer.getAddress()))
                    .toList();
        } catch (IOException | RuntimeException e) {
            LOG.debug("Cannot get the members from {}", seed, e);
            return List.of();
        }
    }
}
