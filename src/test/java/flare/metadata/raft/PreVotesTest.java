package flare.metadata.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flare.metadata.files.StoppedPeer;
import flare.metadata.peer.RaftCluster;
import flare.metadata.state.ReplicatedState.Position;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.MetadataProto;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs one follower. The test sends the messages of its leader and of the candidates. */
@Tag("slow")
class PreVotesTest {

    private static final Duration LIMIT = Duration.ofSeconds(60);

    @TempDir
    Path root;

    @Test
    void grantsPreVotesToEverySuitableCandidateWhileTheLeaderIsSilent() throws Exception {
        try (RaftCluster cluster = new RaftCluster(root, 4)) {
            cluster.startAll(List.of("a", "b", "c", "d"));
            await().atMost(LIMIT)
                    .until(() -> cluster.running.values().stream()
                            .allMatch(peer -> peer.status().sessionLive()));
            cluster.stop("a");
            cluster.stopAll();
            StoppedPeer stored = StoppedPeer.read(cluster.directory("a")).orElseThrow();
            // The follower must not become a candidate itself.
            cluster.electionMin = Duration.ofSeconds(3);
            cluster.electionMax = Duration.ofDays(20);
            cluster.joinSilence = Duration.ofDays(21);
            int port = cluster.start("a").address().getPort();

            try (VoteRequests requests =
                    new VoteRequests("a", port, stored.identity().group())) {
                requests.awaitVoter();
                long term = stored.last().term() + 100;
                Position last = append(requests, term, stored.last());
                await().atMost(LIMIT).until(() -> requests.wouldGrant("b", last));

                assertThat(requests.wouldGrant("c", last))
                        .as("a second candidate")
                        .isTrue();
                assertThat(requests.wouldGrant("c", stored.last()))
                        .as("a shorter log")
                        .isFalse();
                assertThat(requests.wouldGrant("x", last)).as("not a member").isFalse();

                // The leader's message must be measurably later than the grant.
                Thread.sleep(200);
                assertThat(requests.wouldGrant("c", append(requests, term, last)))
                        .as("the leader is back")
                        .isFalse();
            }
        }
    }

    private static Position append(VoteRequests requests, long term, Position previous) throws Exception {
        LogEntryProto entry = LogEntryProto.newBuilder()
                .setTerm(term)
                .setIndex(previous.index() + 1)
                .setMetadataEntry(MetadataProto.newBuilder().setCommitIndex(previous.index()))
                .build();
        assertThat(requests.append("d", previous, entry)).isTrue();
        return new Position(term, entry.getIndex());
    }
}
