package flare.metadata.group;

import java.io.IOException;
import java.util.List;
import org.apache.ratis.protocol.RaftPeer;

/** Records the new addresses of local peers in the Raft configuration, where joining processes look them up. */
public final class AddressChange {

    private AddressChange() {}

    /** Makes one attempt to replace each member's address with the one that {@code transport} resolves. */
    public static void attempt(GroupAdmin admin, RaftTransport transport) throws IOException {
        GroupView view = admin.client().fetchView();
        // Ratis ignores a change in which all ids and priorities stay the same, so toggle the priority of all voters.
        // This does not affect elections, because the priorities stay equal.
        boolean raised = view.requireLeaderInfo().getConf().stream()
                .flatMap(conf -> conf.getPeersList().stream())
                .anyMatch(peer -> peer.getPriority() != 0);
        List<RaftPeer> voters = view.voters().stream()
                .map(peer -> RaftPeer.newBuilder(transport.resolve(peer))
                        .setPriority(raised ? 0 : 1)
                        .build())
                .toList();
        admin.client()
                .setMembers(
                        view,
                        voters,
                        view.listeners().stream().map(transport::resolve).toList());
    }
}
