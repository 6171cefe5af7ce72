package flare.admin.http;

import static org.assertj.core.api.Assertions.assertThat;

import flare.metadata.RaftChange;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RaftRoutesTest extends AdminPortFixture {
    @Test
    void readsChangesFromTheQuery() {
        post("/admin/raft/add?peer=b&peer=c%2B1&replace=a");
        post("/admin/raft/remove?peer=b&even=true");
        post("/admin/raft/transfer");
        post("/admin/raft/transfer?peer=b");
        assertThat(metadata.raftChanges)
                .containsExactly(
                        new RaftChange.Add(List.of("b", "c+1"), Optional.of("a"), false),
                        new RaftChange.Remove(List.of("b"), true),
                        new RaftChange.Transfer(Optional.empty()),
                        new RaftChange.Transfer(Optional.of("b")));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"/admin/raft/add", "/admin/raft/remove?peer=a&peer=a", "/admin/raft/transfer?peer=a&peer=b"})
    void rejectsMissingPeerDuplicatePeerAndTwoLeaders(String target) {
        assertThat(post(target)).isEqualTo(400);
        assertThat(metadata.raftChanges).isEmpty();
    }

    @Test
    void rejectsUnknownChange() {
        assertThat(post("/admin/raft/grow?peer=a")).isEqualTo(404);
    }

    private int post(String target) {
        return send(LOOPBACK, HttpRequest.POST(target)).status().intValue();
    }
}
