package flare.metadata.raft;

import flare.metadata.group.RaftMembers.Member;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.server.RaftConfiguration;

/**
 * The members of the Raft group, as one peer knows them.
 *
 * @param isFinal true if this configuration is committed and no change is in progress
 */
public record GroupMembers(UUID group, List<Member> voters, List<Member> listeners, boolean isFinal) {

    public GroupMembers {
        voters = List.copyOf(voters);
        listeners = List.copyOf(listeners);
    }

    static GroupMembers of(UUID group, RaftConfiguration conf, long appliedIndex) {
        return new GroupMembers(
                group,
                members(conf, RaftPeerRole.FOLLOWER),
                members(conf, RaftPeerRole.LISTENER),
                conf.getPreviousPeers().isEmpty() && conf.getLogEntryIndex() <= appliedIndex);
    }

    private static List<Member> members(RaftConfiguration conf, RaftPeerRole role) {
        return conf.getAllPeers(role).stream()
                .map(peer -> Member.at(peer.getId().toString(), peer.getAddress()))
                .toList();
    }

    public List<Member> all() {
        return Stream.concat(voters.stream(), listeners.stream()).toList();
    }

    public List<String> ids() {
        return all().stream().map(Member::id).toList();
    }

    public List<String> voterIds() {
        return voters.stream().map(Member::id).toList();
    }
}
