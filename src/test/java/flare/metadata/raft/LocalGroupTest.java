package flare.metadata.raft;

import static org.assertj.core.api.Assertions.assertThat;

import flare.metadata.PeerIds;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.impl.ServerImplUtils;
import org.junit.jupiter.api.Test;

class LocalGroupTest {

    private static final long INDEX = 10;
    private static final List<RaftPeer> LOCAL = peers("a", PeerIds.local("a", 1), PeerIds.local("a", 2));
    private static final List<RaftPeer> MIXED = peers("a", PeerIds.local("a", 1), "b");

    private final LocalGroup group = new LocalGroup("a", Clock.systemUTC(), Path.of("data"), true, List::of);

    @Test
    void onlyTheLatestLeaderConfirmsReadsAlone() {
        RaftConfiguration conf = conf(LOCAL, List.of());
        group.elected(1);
        assertThat(group.isLatestLeader(1, conf, INDEX)).isTrue();
        group.elected(2);
        group.elected(1);
        assertThat(group.isLatestLeader(1, conf, INDEX)).isFalse();
        assertThat(group.isLatestLeader(2, conf, INDEX)).isTrue();
    }

    @Test
    void noLeaderConfirmsAloneWhileAnotherProcessMayBeElected() {
        group.elected(1);
        assertThat(group.isLatestLeader(1, conf(MIXED, List.of()), INDEX)).isFalse();
        assertThat(group.isLatestLeader(1, conf(LOCAL, MIXED), INDEX)).isFalse();
        assertThat(group.isLatestLeader(1, conf(LOCAL, List.of()), INDEX - 1)).isFalse();
    }

    private static RaftConfiguration conf(List<RaftPeer> voters, List<RaftPeer> previous) {
        return ServerImplUtils.newRaftConfiguration(voters, peers("listener"), INDEX, previous, List.of());
    }

    private static List<RaftPeer> peers(String... ids) {
        return Stream.of(ids)
                .map(id -> RaftPeer.newBuilder()
                        .setId(id)
                        .setStartupRole(id.equals("listener") ? RaftPeerRole.LISTENER : RaftPeerRole.FOLLOWER)
                        .build())
                .toList();
    }
}
